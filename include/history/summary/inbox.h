#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/strbuf.h"
#include "history/summary/common_values.h"
#include "history/summary/inbox_cause.h"
#include "history/summary/service_summary.h"
#include "story/refusal.h"
#include "text/money.h"
#include "history/summary/retrying.h"

/* The inbox: the open refusals by service and cause, and the commands that deal with them. The
 * store fills it. Pure. Texts are not safe to print. */

/* A record that counts as processed although the user's code has never said so. */
struct assumption {
    const char *id; /* NULL: it has none */
    const char *status;
    const char *names; /* of its order: see order_names.h */
    double total;      /* NAN: unknown */
    struct record_place record;
    int journal;
    bool is_open;       /* otherwise a person has dismissed it */
    bool is_by_setting; /* false: a 2xx has confirmed nothing, and there is no dead letter topic */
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
    "and actions (docs/guides/machines.md)"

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
    size_t lost_rules;  /* see record/earlier/lost_rule.h */

    bool has_several_groups; /* among the journals */

    /* Set by inbox_sum_up. */
    int64_t open;
    int64_t oldest_ms;                /* the first failure of the oldest open refusal; 0: none */
    bool has_several_services;        /* among the causes, before inbox_select */
    const struct inbox_cause *causes; /* the one with the latest refusal first */
    size_t cause_count;
    const struct inbox_cause *entries; /* the same as shown: similar causes are one entry */
    size_t entry_count;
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
#define LOCAL_INBOX_PART [[gnu::cleanup(inbox_reset)]] struct inbox

/* Makes an empty part, to which the caller adds refusals that the selection has. */
void inbox_begin_part(const struct inbox *all, const struct selection *selection,
                      struct inbox *part);

/* Returns an assumption as a selection sees it. The result borrows `place`. */
struct selectable inbox_selectable(const struct assumption *a, char place[DISMISSAL_PLACE_SIZE]);

/* What the orders of a cause have in common, or with NULL those of all refusals. That asks the
 * store, and takes some milliseconds. */
void inbox_find_common(const struct inbox *box, const struct inbox_cause *c,
                       struct common_values *out);

/* Returns how many orders were refused since a time, in the journal with this number or with -1 in
 * all. `unprocessed` gets those of them with a refusal that is open or dismissed. */
int64_t inbox_count_orders(const struct inbox *s, int64_t since_ms, int journal,
                           int64_t *unprocessed);

/* Appends what `cut_ms` means for the refusals, without the last full stop. */
void inbox_add_cut(const struct inbox *s, int utc_offset, struct strbuf *out);
