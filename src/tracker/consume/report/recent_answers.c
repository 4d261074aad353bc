/* The one definition of a quota's answer. A 429 always is one. A 503 may also mean that the
 * endpoint is down, so it is one only if it names a short wait, or if waiting has just helped.
 *
 * A quota lets orders pass sooner or later. After a 429, it has two minutes for that. After a 503,
 * it has the time that the first such answer has named. Later, the handler is failing. */

#include "tracker/consume/report/recent_answers.h"

#include <sys/param.h>

#include "base/utf8.h"
#include "tracker/consume/answer.h"

#define ATTEMPT_MS 5000 /* for the attempt after a wait, and its answer */

static bool is_quota(const struct attempt_result *r, bool does_waiting_help)
{
    if (r->is_over_quota)
        return true;
    if (r->hint != HINT_BUSY || r->retry_after_ms > RECENT_ANSWERS_QUOTA_MS)
        return false;
    return r->retry_after_ms > 0 || does_waiting_help;
}

void recent_answers_note_success(struct recent_answers *a, int64_t now_ms)
{
    if (a->promised_ms > 0 && now_ms > a->promised_ms) { /* those were the answers of an outage */
        a->is_quota = false;
        a->quota_to_ms = 0;
    }
    a->success_ms = now_ms;
    a->failures = 0;
    a->turned_away.count = 0;
    a->promised_ms = 0;
}

void recent_answers_note_failure(struct recent_answers *a, const struct attempt_result *r,
                                 bool does_waiting_help, int64_t now_ms)
{
    if (a->failures++ == 0)
        a->first_ms = now_ms;
    a->last_ms = now_ms;
    a->error.status = r->status;
    utf8_copy(a->error.text, sizeof(a->error.text), answer_logged_text(r));
    a->is_absent = r->hint == HINT_BUSY || r->hint == HINT_NO_SERVICE;
    a->is_quota = is_quota(r, does_waiting_help);
    if (!a->is_quota)
        return;
    a->quota_error = a->error;
    a->quota_to_ms = now_ms + MIN(r->retry_after_ms, RECENT_ANSWERS_QUOTA_MS) + ATTEMPT_MS;
    if (a->promised_ms == 0)
        a->promised_ms = r->is_over_quota ? now_ms + RECENT_ANSWERS_QUOTA_MS : a->quota_to_ms;
}

static bool is_turned_away(const struct recent_answers *a, const struct attempt_result *r)
{
    if (r->has_met_crash || r->hint == HINT_REJECTS_ALL)
        return true;
    if (r->kind == ATTEMPT_UNAVAILABLE)
        return r->hint != HINT_NO_ANSWER;
    return a->is_absent && !a->is_quota;
}

void recent_answers_note_new_order(struct recent_answers *a, const struct attempt_result *r,
                                   uint32_t order)
{
    struct turned_away *t = &a->turned_away;

    if (t->count == RECENT_ANSWERS_TURNED_AWAY || !is_turned_away(a, r))
        return;
    for (int i = 0; i < t->count; i++)
        if (t->orders[i] == order)
            return;
    if (t->count == 0)
        t->first_ms = a->last_ms;
    t->orders[t->count++] = order;
}

bool recent_answers_show_quota(const struct recent_answers *a, int64_t now_ms)
{
    return a->is_quota || now_ms < a->quota_to_ms;
}

bool recent_answers_excuse_failures(const struct recent_answers *a, int64_t now_ms)
{
    return a->is_quota && now_ms < a->promised_ms;
}
