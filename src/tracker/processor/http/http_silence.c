#include "tracker/processor/http/http_silence.h"

#include <sys/param.h>

#define UNANSWERED_MAX 10
#define TRIAL_GAP_MS   30000

bool http_silence_is_outage(const struct http_silence *s)
{
    return s->unanswered == UNANSWERED_MAX;
}

bool http_silence_allows_request(const struct http_silence *s, int64_t now_ms)
{
    return !http_silence_is_outage(s) || now_ms >= s->trial_ms;
}

void http_silence_note(struct http_silence *s, const struct attempt_result *r, int64_t now_ms)
{
    bool is_unanswered = r->kind == ATTEMPT_REJECT && r->hint == HINT_NO_ANSWER;

    if (is_unanswered)
        s->unanswered = MIN(s->unanswered + 1, UNANSWERED_MAX);
    else if (r->status > 0 && r->status < 500)
        s->unanswered = 0;
    if (is_unanswered || r->status > 0) /* without a connection, no order was at risk */
        s->trial_ms = now_ms + TRIAL_GAP_MS;
}
