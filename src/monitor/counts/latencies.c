/* Each second has a histogram for each end of a latency. On a healthy day no line waits, and both
 * would be the same. So a second gets its histogram of the answers only with the first line that
 * has waited or has no answer, as a copy of the other one. */

#include "monitor/counts/latencies.h"

#include <string.h>
#include <sys/param.h>

static void add(struct latency_sum *sum, int64_t ms)
{
    histogram_add(&sum->histogram, ms);
    sum->max = MAX(sum->max, ms);
}

void latencies_count(struct latencies *l, const struct journal_line *line)
{
    int64_t second = line->timestamp_ms / 1000;
    struct latency_second *to_line = &l->to_line[(uint64_t)second % LATENCIES_SECONDS];
    struct latency_second *to_answer = &l->to_answer[(uint64_t)second % LATENCIES_SECONDS];
    bool has_answer = !journal_line_is_unanswered(line);

    if (to_line->second > second)
        return;
    if (to_line->second < second) {
        memset(to_line, 0, sizeof(*to_line));
        to_line->second = second;
    }
    if ((line->line_wait_ms > 0 || !has_answer) && to_answer->second != second)
        *to_answer = *to_line;
    add(&to_line->sum, line->latency_ms);
    if (has_answer && to_answer->second == second)
        add(&to_answer->sum, journal_line_answer_latency(line));
}

void latencies_sum(const struct latencies *l, enum latency_end end, int64_t now_ms, int seconds,
                   struct latency_sum *out)
{
    int64_t now = now_ms / 1000;

    *out = (struct latency_sum){.max = -1};
    for (int i = 0; i < LATENCIES_SECONDS; i++) {
        const struct latency_second *s = &l->to_line[i];

        if (s->second >= now || s->second < now - seconds || s->sum.histogram.count == 0)
            continue;
        if (end == LATENCY_TO_ANSWER && l->to_answer[i].second == s->second)
            s = &l->to_answer[i];
        histogram_merge(&out->histogram, &s->sum.histogram);
        out->max = MAX(out->max, s->sum.max);
    }
}
