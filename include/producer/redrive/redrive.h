#pragma once

#include <stddef.h>
#include <stdint.h>

#include "actions/earlier.h"
#include "base/clock.h"
#include "base/log.h"
#include "port/cluster_facts.h"
#include "port/dead_letters.h"
#include "port/originals.h"
#include "port/sink.h"
#include "producer/redrive/consent.h"
#include "producer/redrive/edited_records.h"
#include "producer/redrive/redrive_outlook.h"
#include "producer/redrive/redrive_plan.h"
#include "record/lines/checkpoint.h"

/* One run of `producer --redrive`. src/producer/redrive/redrive.c tells how it works. */

struct redrive_policy {
    struct redrive_letter_policy letter; /* each source has its own topic, source and service */
    const char *broker;                  /* kafka.broker, for people */
    const char *progress_group;          /* likewise */
    bool takes_all_groups;               /* also send dead letters of other consumer groups */
    struct selection selection;
    const struct edited_records *edited; /* of --edit, once they are chosen; or NULL */
    bool from_journal;                   /* send the refusals whose dead letters are gone */
    const char *to_service;              /* whose retry topic `letter.to` is; may be NULL */
    const struct consent *consent; /* NULL in the dry runs that find the questions or an edit */
    bool is_edit;                  /* --edit; also in those runs */
    bool is_series; /* the edited records are events of one order: none is sent unless all can be */
    bool skips_outdated;
    bool with_earlier;   /* see redrive_earlier.c */
    bool sends_diverted; /* see REDRIVE_DIVERTED */
    struct action who;   /* the name and the note for the file of actions */
    bool must_save;      /* stop if the sends cannot be recorded there */
    int64_t max;         /* records to send; 0: no limit */
    int64_t rate;        /* records per second; 0: no limit */
    bool is_dry;         /* count, but send and store nothing */
};

/* All are borrowed, and must outlive the redrive. */
struct redrive_ports {
    const struct dead_letter_topics *topics;
    const struct originals *originals;
    const struct cluster_facts *cluster; /* may be NULL without a journal */
    const struct sink *sink;             /* may be NULL for a dry run */
    const struct log *log;
    const struct clock *clock;
    /* Is called once the plan has entries, and returns 0, or -1 with `e`. May be NULL. */
    int (*read_facts)(void *self, struct doubt_facts *out, struct err *e);
    void *self;
};

/* A dead letter topic. The journal's copies count as one more source, which has no partitions. */
struct redrive_source {
    struct redrive_letter_policy policy;
    struct redrive_tally tally;
    struct err error;  /* why it could not be used to the end */
    struct err damage; /* becomes `error` at the end, so that the other dead letters are sent */
    enum dead_letters_access access;

    struct dead_letters letters;
    bool is_open;
    bool has_entries;
    ARRAY(struct redrive_partition) partitions;
    size_t next_partition; /* the next one to read */
    int64_t *refused_ms;   /* by partition: the latest time of a dead letter so far */
    struct message held;   /* was read, and waits until its topic is found; no handle: none */
    struct redrive_partition *held_in;
};

/* See redrive_earlier.c. */
struct redrive_earlier {
    struct earlier_index index;
    struct hash_table added;    /* the keys of the refusals that are sent only as earlier ones */
    struct strbuf remarks;      /* for people; complete when the doubts are */
    const struct refusal *next; /* of an edit: the first that its order has left; or NULL */
};

enum redrive_stage {
    REDRIVE_PLANNING,
    REDRIVE_SENDING,
    REDRIVE_ENDING, /* nothing more is sent, but reports still come in */
};

/* Max. records in flight: after a crash, at most so many are sent twice. */
#define REDRIVE_WINDOW 1000

struct redrive {
    struct redrive_policy policy;
    struct redrive_ports ports;
    enum redrive_stage stage;
    struct arena arena; /* for one record */

    /* The result. */
    ARRAY(struct redrive_source *) sources;
    struct redrive_source *copies; /* the last of them with `from_journal`; else NULL */
    struct redrive_outlook outlook;
    struct doubt_facts facts;
    struct doubts doubts; /* for which it holds records back */
    int64_t superseded;   /* refusals: see struct redrive_entry */
    int64_t with_letter;  /* refusals that `from_journal` leaves out: their dead letter exists */
    int64_t held_events;  /* left to the next run, because an earlier event of their order is */
    struct err other_cluster; /* why the whole run has been refused */
    struct err unread;        /* why originals could not be read */
    struct err unrecorded;    /* why the sends are no longer recorded */
    bool is_unsaved;          /* it has ended for that reason */

    /* Planning. */
    struct redrive_plan plan;
    struct redrive_earlier earlier;
    size_t next_source;
    struct hash_table failed_sends; /* the places of sent records that have a dead letter again */
    char cluster_id[CHECKPOINT_CLUSTER_SIZE]; /* of the Kafka that is written to; may be "" */
    bool knows_cluster;                       /* it has been asked for */
    struct order_list maybe_passed;           /* see refusal_may_be_passed */
    struct order_list refusals;               /* with `from_journal`: all open ones */
    struct hash_table sought, found_letters;  /* see redrive_copies.c */

    /* Sending. The tag of a record is the place of its entry in the plan. */
    size_t first, end; /* the entries before the first are settled, and it sends none from `end` */
    int64_t in_flight;
    int64_t due_us;      /* when to send the next record; monotonic, as are the next two */
    int64_t answered_ms; /* when the last report came, or the wait for one began */
    int64_t asked_ms;    /* when the journal was last read thoroughly */
    int64_t version;     /* how often it has had news */
    bool has_answer, is_taking_back;

    /* Recording. */
    struct redrive_sends sends;
    ARRAY(struct redrive_entry *) unsaved;
    int64_t saved_ms; /* the time in the latest lines */
};

void redrive_init(struct redrive *r, const struct redrive_policy *policy,
                  const struct redrive_ports *ports);

/* Adds a dead letter topic, before the first turn. For the other two texts, see struct
 * redrive_letter_policy. With `from_journal`, the redrive finds its topics itself. */
void redrive_add_source(struct redrive *r, const char *topic, const char *source,
                        const char *service);

/* Does the next steps. Returns how many milliseconds the caller may sleep, 200 at most; or -1 with
 * `e` if the run cannot continue. The error of one dead letter topic is only noted in its source.
 * The turn that fetches the originals blocks. */
int redrive_turn(struct redrive *r, struct err *e);

/* True if nothing more is read or sent, and everything sent is reported. */
bool redrive_is_done(const struct redrive *r);

/* Ends the sending; reports still come in. */
void redrive_stop(struct redrive *r);

/* Stores how far the run came, and closes the topics. Records without a report stay open. Call no
 * further turn. */
void redrive_end(struct redrive *r);

/* Returns the sums of all sources. */
struct redrive_counts redrive_counts(const struct redrive *r);
int64_t redrive_total(const struct redrive *r, enum redrive_fate fate);

/* Accepts a zeroed struct. */
void redrive_release(struct redrive *r);
