#include "tracker/processor/simulate.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/rng.h"

struct simulate_pending {
    struct simulate_pending *next;
    int64_t due_ms;
    struct attempt_result result;
};

/* Returns a number in [0, 1) that depends only on partition, offset and `salt`. */
static double draw(const struct message *m, uint64_t salt)
{
    uint64_t x = rng_mix((uint64_t)(uint32_t)m->partition ^ salt << 32);

    x = rng_mix(x ^ (uint64_t)m->offset);
    return (double)(x >> 11) * 0x1.0p-53;
}

static void decide(const struct simulate *s, const struct attempt *a, struct attempt_result *r)
{
    *r = (struct attempt_result){.tag = a->tag,
                                 .kind = ATTEMPT_OK,
                                 .reason = RECORD_PROCESS,
                                 .handler_ms = s->settings.latency_ms};
    if (s->settings.only_partition >= 0 && a->message->partition != s->settings.only_partition)
        return;
    if (draw(a->message, 0) < s->settings.permanent_rate) {
        r->kind = ATTEMPT_REJECT;
        snprintf(r->text, sizeof(r->text), "simulated permanent failure");
    } else if (draw(a->message, (uint64_t)a->number) < s->settings.transient_rate) {
        r->kind = ATTEMPT_RETRY;
        snprintf(r->text, sizeof(r->text), "simulated transient failure (attempt %d)", a->number);
    }
}

static enum attempt_start start(void *self, const struct attempt *a, int64_t now_ms,
                                struct attempt_result *r)
{
    struct simulate *s = self;
    struct simulate_pending *p;

    decide(s, a, r);
    if (s->settings.latency_ms == 0)
        return ATTEMPT_ANSWERED;
    p = mem_alloc(sizeof(*p));
    *p = (struct simulate_pending){.due_ms = now_ms + s->settings.latency_ms, .result = *r};
    *(s->oldest ? &s->newest->next : &s->oldest) = p;
    s->newest = p;
    return ATTEMPT_TAKEN;
}

/* All attempts take the same time, so the oldest is due first. */
static int next_result(void *self, int64_t now_ms, struct attempt_result *r)
{
    struct simulate *s = self;
    struct simulate_pending *p = s->oldest;

    if (!p || p->due_ms > now_ms)
        return 0;
    *r = p->result;
    s->oldest = p->next;
    free(p);
    return 1;
}

static int64_t deadline_ms(void *self)
{
    const struct simulate *s = self;

    return s->oldest ? s->oldest->due_ms : INT64_MAX;
}

struct processor simulate_processor(struct simulate *s)
{
    return (struct processor){
        .self = s,
        .start = start,
        .next_result = next_result,
        .deadline_ms = deadline_ms,
    };
}

void simulate_release(struct simulate *s)
{
    struct attempt_result r;

    while (next_result(s, INT64_MAX, &r))
        ;
}
