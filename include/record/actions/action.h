#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/array.h"
#include "base/err.h"
#include "base/hash_table.h"
#include "base/strbuf.h"
#include "record/stored_words.h"

/* An action is what a person has done about an order: who, when and why. Actions are lines in two
 * files beside the journal (journal/action_file.h). Pure. */

enum action_kind {
    ACTION_DISMISSED, /* nobody will repair a refused record */
    ACTION_REOPENED,  /* takes that back */
    ACTION_SENT,      /* Kafka has acknowledged a refused record that was sent again */
    ACTION_REPLACED,  /* a newer twin was sent instead of a refused record, to `sent_to` */
    ACTION_CLOSED,    /* an order was settled by hand */
    ACTION_UNCLOSED,  /* takes that back */
    ACTION_NOTED,
    ACTION_ASSUMED_DISMISSED, /* a person has looked after a success that is only assumed */
    ACTION_ASSUMED_REOPENED,  /* takes that back */
    ACTION_LOSSES_DISMISSED,  /* nobody will repair the refusals of the files deleted so far */
    /* The tracker of the journal reads these, and does what they say. */
    ACTION_GIVEN_UP, /* a deferred record gets no further attempt */
    ACTION_RETRIED,  /* a deferred record gets an attempt now; without a record, all of them do */
    ACTION_PAUSED,   /* no attempt begins */
    ACTION_RESUMED,  /* takes that back */
    /* No unfinished event of an order gets an attempt: see record/actions/order_rule.h. */
    ACTION_ORDER_GIVEN_UP,
    ACTION_ORDER_RESUMED, /* takes that back */
};
#define ACTION_KINDS (ACTION_ORDER_RESUMED + 1)

/* Released programs refuse a file of dismissals that has any other line, so there are two files. */
enum action_file {
    FILE_OF_DISMISSALS, /* dismissed and reopened */
    FILE_OF_ACTIONS,    /* all other kinds; readers skip those that they do not know */
};

/* A text that a line lacks is NULL. Texts are not safe to print. */
struct action {
    enum action_kind kind;
    int64_t at_ms;
    const char *by, *note;
    const char *id;     /* of the order */
    int source;         /* set by actions_add: the number of its file */
    bool is_name_typed; /* nothing has checked `by` */
    bool is_received;   /* it was written on another machine: see tracker.actions_topic */

    /* Of ACTION_SENT. */
    bool is_edited, is_from_journal;
    const char *sent_to; /* the place of the new record */

    /* Of an action about a refused record. For the places, see dismissal_place. */
    const char *record, *dead_letter; /* a line has at least one of them */
    const char *service, *status, *cause;
    int64_t failed_ms; /* the action is not about a later failure; a send may have 0 */

    /* Of an action for the tracker. One about a deferred record also has `record`, `id`, `status`,
     * and in `cause` the latest error, masked as in the log. */
    int64_t record_ms;  /* the record's timestamp, since a recreated topic has the same places */
    int64_t until_ms;   /* of ACTION_PAUSED */
    const char *bounds; /* of ACTION_ORDER_GIVEN_UP, once they are found: see packed_bounds.h */

    /* Of the tracker for which an action is meant, or of a send with --to: see action_sends_for. */
    const char *group;    /* kafka.consumer_group */
    const char *only_for; /* the service whose retry topic has got the record */

    const char *topic; /* of an action about a whole order: one on which it has a record */
    int64_t event_ms;  /* of ACTION_CLOSED: the time of the newest record that the order had then */

    /* Set by actions_add. */
    uint64_t hash;             /* of this line and all before it in its file */
    const char *present_group; /* see struct action_source */
};

/* Returns "dismissed", "sent again", and so on. */
const char *action_kind_name(enum action_kind kind);

#define ACTION_NOTE_MAX 2000 /* characters */
#define ACTION_NAME_MAX 100

#define ACTION_PAUSE_MAX_MS INT64_C(86400000)

/* A handler may quote the words of a give-up, so they count only at the beginning of an error. Both
 * functions accept NULL. The first returns what follows "given up by hand: ", or NULL. */
const char *action_given_up_cause(const char *error);
bool action_is_unlisted_error(const char *error);

/* True if the `len` bytes of an error say that a person has given its record up. */
bool action_is_given_up_error(const char *error, size_t len);

/* True for the kinds that the tracker reads. */
bool action_is_for_tracker(enum action_kind kind);

/* Each of those kinds is about deferred events, about a pause or its end, or about the rule for an
 * order or its end. The last are parts of a closing or an unclosing, so no list shows them. */
bool action_is_about_events(enum action_kind kind);
bool action_is_about_pause(enum action_kind kind);
bool action_is_order_rule(enum action_kind kind);

/* True if an action of this kind says nothing without a note. */
bool action_needs_note(enum action_kind kind);

/* Checks the note and the name of a new action, and removes a blank note. Returns 0, or -1 with
 * ERR_USAGE. */
int action_check(struct action *a, size_t note_max, struct err *e);

/* Appends the line and its newline. */
void action_write(const struct action *a, struct strbuf *out);

/* Reads a line of either file. The texts of `a` point into it. Returns 1, 0 for a kind that this
 * version does not know or for a rule without a topic, or -1 if the line is damaged or NULL. */
struct cJSON;
int action_read(const struct cJSON *line, struct action *a);

enum action_file action_file_of(enum action_kind kind);

/* False if this text is certainly no line for the tracker. Most lines are those of redrives, and
 * parsing them all would take seconds. */
bool action_may_be_for_tracker(const char *line, size_t len);

/* Returns a hash that all copies of an action share, even after its note was edited. */
uint64_t action_identity(const struct action *a);

/* Returns a copy with all its texts in the arena; NULL for NULL. */
const struct action *action_copy(const struct action *a, struct arena *arena);

/* A file, and how much of it has been added. Each hash is of the lines from the first one on. */
struct action_source {
    int number;
    const char *present_group; /* the one that its tracker has now; borrowed, may be NULL */
    uint64_t added;
    uint64_t passed; /* set it to 0 to read the file again */
    size_t unread;   /* lines that are no action */
};

/* A line was added, or has replaced its twin. */
struct action_change {
    const struct action *action;
    uint64_t hash; /* of struct actions, before the change */
};

/* The lines of some files. An action about an order or for a tracker is here once, even if several
 * files have it, and a rule with bounds stands for the same rule without. A zeroed struct has
 * none. */
struct actions {
    struct action_source source;            /* of the next lines */
    const struct hash_table *only_sends_of; /* places, to leave out all other lines; or NULL */

    ARRAY(const struct action *) lines; /* as they were added */
    ARRAY(struct action_change) changes;
    uint64_t hash; /* of all lines; it does not depend on which file has grown first */
    int64_t newest_ms;
    struct hash_table by_place, by_order;
    struct hash_table by_order_of_records; /* one order may have thousands of those */
    struct hash_table for_trackers;        /* by action_identity, without the rules */
    const struct action *last_of_kind[ACTION_KINDS];
    struct arena arena;
};

/* Takes the next whole lines of `source`, and adds those after the ones that it has added before.
 * Returns how many of the new ones cannot be read. If `passed` differs from `added` at the end of
 * the file, somebody has edited it, and nothing was added. */
size_t actions_add(struct actions *all, enum action_file file, const char *text, size_t len);
void actions_release(struct actions *all);

/* The time for a new line. The newest line decides, also after the clock was set back. */
int64_t actions_next_ms(const struct actions *all, int64_t now_ms);

struct action_link {
    const struct action *action;
    struct action_link *older;
};

/* Return the newest action that names this place in any role, or that is about this whole order;
 * NULL if there is none. */
const struct action_link *actions_at(const struct actions *all, const char *place);
const struct action_link *actions_of_order(const struct actions *all, const char *id);

/* The same for the actions about single records of the order. */
const struct action_link *actions_of_records(const struct actions *all, const char *id);

/* Returns the newest send up to `until_ms` of the dead letter or the refused record at this place,
 * or NULL. A recreated topic has the same places again, so compare the times, too. */
const struct action *actions_sent(const struct actions *all, const char *place, int64_t until_ms);

/* True for a send of the dead letter or the record at this place that counts for a redrive of this
 * group, and for this service. A send with --to counts only for the group that has made it, and on
 * a retry topic only for the service of that topic. NULL for either means any. */
bool action_sends_for(const struct action *a, const char *place, const char *group,
                      const char *service);

/* True if `place`, which may be NULL, is this topic or a place on it. */
bool action_place_is_on(const char *place, const char *topic);

/* True if the send has written to this topic. */
bool action_went_to(const struct action *send, const char *topic);

/* True if the send has gone to another topic than that of its record. */
bool action_is_diverted(const struct action *send);

/* True for a send that has put the record at this place on its own topic again, where all its
 * readers get it. actions_sent_back returns the newest one, or NULL. */
bool action_sends_back(const struct action *a, const char *place);
const struct action *actions_sent_back(const struct actions *all, const char *place);

/* Returns the newest send that has written a record to this place, or NULL. */
const struct action *actions_sent_to(const struct actions *all, const char *place);
