#pragma once

#include "port/processor.h"
#include "record/letters/lead.h"

/* What the handler has answered lately, for the log. No decision about an order depends on it.
 * Times are monotonic. Pure. */

/* Longer than the pause of most quotas, which are for a minute. */
#define RECENT_ANSWERS_QUOTA_MS 120000

struct recent_error {
    int status;
    enum lead lead;
    char text[360];
};

#define RECENT_ANSWERS_TURNED_AWAY 5

/* The first few new orders that have not got past a gateway or a login, as with 502 or 401, or on
 * which a command has crashed. */
struct turned_away {
    int count;
    uint32_t orders[RECENT_ANSWERS_TURNED_AWAY]; /* their hashes */
    int64_t first_ms;
};

/* Begins zeroed. */
struct recent_answers {
    int64_t success_ms;
    int64_t failures;               /* attempts since then */
    int64_t first_ms, last_ms;      /* of those attempts */
    struct recent_error error;      /* of the latest failure, also after a success */
    bool is_absent;                 /* it was a 429, 502 or 503, as in a deployment */
    bool is_quota;                  /* it was the answer of a quota */
    struct turned_away turned_away; /* since the handler has last worked */

    struct recent_error quota_error; /* the latest such answer */
    int64_t quota_to_ms;             /* so long it may still hold orders */
    int64_t promised_ms; /* by then the quota has to let an order pass; 0: one has passed */
};

void recent_answers_note_success(struct recent_answers *a, int64_t now_ms);

/* `does_waiting_help`: the handler has lately accepted an order that it had refused before. */
void recent_answers_note_failure(struct recent_answers *a, const struct attempt_result *r,
                                 bool does_waiting_help, int64_t now_ms);

/* Call it after that function, if the failure was the first one of its record. */
void recent_answers_note_new_order(struct recent_answers *a, const struct attempt_result *r,
                                   uint32_t order);

/* True if a quota may be what orders wait for. */
bool recent_answers_show_quota(const struct recent_answers *a, int64_t now_ms);

/* True while a quota explains that no order succeeds. */
bool recent_answers_excuse_failures(const struct recent_answers *a, int64_t now_ms);
