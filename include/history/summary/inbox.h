#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/strbuf.h"
#include "history/summary/common_values.h"
#include "history/summary/service_summary.h"
#include "story/refusal.h"
#include "text/money.h"
#include "history/summary/retrying.h"

/* The inbox: the open refusals by service and cause, and the commands that deal with them. The
 * store fills it. Pure. Texts are not safe to print. */

/* So many causes of one service must have the same shape before they are shown as one entry. Fewer
 * are easy to read, and more likely to be different faults. */
#define INBOX_SIMILAR_MIN 5

/* The open refusals of one service that have the same cause, or in an entry similar ones. The
 * summary of a refusal takes the place of its error, and each response is apart, except in
 * `error_causes`. */
struct inbox_cause {
    const char *text;     /* for people: a word with digits that all refusals share is kept */
    const char *title;    /* of an entry that has a culprit, else NULL: see inbox_title */
    const char *cause;    /* as cause_make writes it; it does not change while refusals come */
    const char *response; /* selects them too, with SELECT_CAUSE; or NULL: see cause_response.h */
    const char *masked;   /* `text` for a chat, or for a route that needs no key */
    bool is_private;      /* `cause` may quote an order */
    enum selection_key filter;       /* which selects these refusals by `cause` */
    bool is_shape;                   /* `cause` is the shape of several causes */
    const char *service;             /* NULL: not known */
    const struct refusal **refusals; /* the latest first: the first one is the example */
    size_t open;                     /* their number, at least 1 */
    int64_t orders;                  /* an order may have several refused events */
    int64_t first_ms, latest_ms;
    struct money_sum value; /* each order counts once */
};

/* A record that counts as processed although the user's code has never said so. */
struct assumption {
    const char *id; /* NULL: it has none */
    const char *status;
    const char *names; /* of its order: see order_names.h */
    double total;      /* NAN: unknown */
    struct record_place record;
    int journal;
    bool is_open; /* otherwise a person has dismissed it */
    int64_t assumed_ms;
    const char *why;
};

/* An event that was processed although its order was given up: see story_booked_late. */
struct late_booking {
    const char *id, *status; /* the status may be "" */
    int journal;
    int64_t at_ms;
};

/* An inbox that lacks old refusals has only so many assumptions, and only open ones. */
#define INBOX_LATEST_ASSUMPTIONS 5

/* A zeroed struct is empty. It owns all that it points to. */
#define INBOX_IS_AT_WATCHER \
    "for refused and retrying orders, use the monitor of the group's watcher"
#define INBOX_GO_TO_WATCHER                                                                      \
    "use the journal of the group's watcher; with tracker.actions_topic, only that journal has " \
    "all orders "                                                                                \
    "and actions (docs/machines.md)"

struct inbox {
    ARRAY(struct refusal *) refusals;         /* see enum store_scope; the latest first */
    ARRAY(struct assumption) assumptions;     /* the latest first */
    int64_t unconfirmed;                      /* the number of all open ones */
    ARRAY(struct late_booking) late_bookings; /* of the last days; the latest first */
    struct retrying retrying; /* empty after inbox_select, whose filters are those of refusals */
    int64_t dismissed;
    bool is_complete; /* as completeness_is_whole says */
    int64_t cut_ms;   /* the tracker has deleted the lines before this time; or 0 */
    bool is_trace;
    bool is_at_watcher; /* see store_lacks_watcher; nothing then counts as open or retrying */
    char problem[400];  /* why dismissals are missing; "" if none are */
    size_t lost_rules;  /* see record/actions/lost_rule.h */

    bool has_several_groups; /* among the journals */

    /* Set by inbox_sum_up. */
    int64_t open;
    int64_t oldest_ms;                /* the first failure of the oldest open refusal; 0: none */
    bool has_several_services;        /* among the causes, before inbox_select */
    const struct inbox_cause *causes; /* the one with the latest refusal first */
    size_t cause_count;
    const struct inbox_cause *entries; /* the same for people: similar causes are one entry */
    size_t entry_count;
    const struct inbox_cause *error_causes; /* the same for scripts, by the errors alone */
    size_t error_cause_count;
    bool has_summaries; /* before inbox_select; --exact-cause may then select more than one entry */

    /* Set by the store, or NULL. The function says what the orders of some refusals have in
     * common. */
    const struct field_list *fields;
    void (*find_common)(void *store, const struct refusal *const *refusals, size_t count,
                        struct selection_values filters, struct common_values *out);
    void *store;

    struct selection selection; /* set by inbox_select */
    struct inbox_commands {
        const struct invocation *invocation; /* borrowed; may be NULL */
        int64_t since_ms;                    /* the inbox lacks older refusals; 0: it lacks none */
    } commands;
    struct arena arena;
};

/* Empties the inbox, but keeps what its commands need. */
void inbox_reset(struct inbox *box);

/* Sorts the refusals, and groups the open ones. */
void inbox_sum_up(struct inbox *s);

/* Returns the inbox itself if the selection has everything. Otherwise it fills `part`, which begins
 * zeroed, and returns that. It borrows from `all` and `selection`. */
const struct inbox *inbox_select(const struct inbox *all, const struct selection *selection,
                                 struct inbox *part);
#define LOCAL_INBOX_PART __attribute__((cleanup(inbox_reset))) struct inbox

/* Returns the filter that selects the entry of a refusal by refusal_entry. */
enum selection_key inbox_entry_filter(const struct inbox *s, const struct refusal *r);

/* Returns an assumption as a selection sees it. The result borrows `place`. */
struct selectable inbox_selectable(const struct assumption *a, char place[DISMISSAL_PLACE_SIZE]);

/* What the orders of a cause have in common, or with NULL those of all refusals. That asks the
 * store, and takes some milliseconds. */
void inbox_find_common(const struct inbox *box, const struct inbox_cause *c,
                       struct common_values *out);

/* True if a # in the text of the cause stands for something, and is not just part of the error. */
bool inbox_cause_varies(const struct inbox_cause *c);

/* What heads an entry in the inbox, on the screen and on the page: see culprit.h. It may quote an
 * order, so it is not for alarms. */
static inline const char *inbox_title(const struct inbox_cause *c)
{
    return c->title ? c->title : c->text;
}

/* As inbox_cause_varies, for the title. */
bool inbox_title_varies(const struct inbox_cause *c);

/* Returns CUT_MARK if the text of the cause is only its beginning, and otherwise "". */
const char *inbox_cut_mark(const struct inbox_cause *c);

/* Returns how many orders were refused since a time, in the journal with this number or with -1 in
 * all. `unprocessed` gets those of them with a refusal that is open or dismissed. */
int64_t inbox_count_orders(const struct inbox *s, int64_t since_ms, int journal,
                           int64_t *unprocessed);

/* Appends what `cut_ms` means for the refusals, without the last full stop. */
void inbox_add_cut(const struct inbox *s, int utc_offset, struct strbuf *out);
