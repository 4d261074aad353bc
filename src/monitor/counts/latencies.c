#include "monitor/counts/latencies.h"

#include <string.h>
#include <sys/param.h>

void latencies_count(struct latencies *l, int64_t at_ms, int64_t latency_ms)
{
    int64_t second = at_ms / 1000;
    struct latency_second *s = &l->seconds[(uint64_t)second % LATENCIES_SECONDS];

    if (s->second > second)
        return;
    if (s->second < second) {
        memset(s, 0, sizeof(*s));
        s->second = second;
    }
    histogram_add(&s->sum.histogram, latency_ms);
    s->sum.max = MAX(s->sum.max, latency_ms);
}

void latencies_sum(const struct latencies *l, int64_t now_ms, int seconds, struct latency_sum *out)
{
    int64_t now = now_ms / 1000;

    *out = (struct latency_sum){.max = -1};
    for (int i = 0; i < LATENCIES_SECONDS; i++) {
        const struct latency_second *s = &l->seconds[i];

        if (s->second >= now || s->second < now - seconds || s->sum.histogram.count == 0)
            continue;
        histogram_merge(&out->histogram, &s->sum.histogram);
        out->max = MAX(out->max, s->sum.max);
    }
}
