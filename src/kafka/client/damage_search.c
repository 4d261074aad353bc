#include "kafka/client/damage_search.h"

#include <poll.h>
#include <sys/param.h>

#include "base/stop.h"

#define TURN_MS 5
#define CALM_MS 1000 /* a search after which the reader tries the same offset takes so long */

struct damaged_range damage_search_range(const rd_kafka_message_t *m, int64_t position)
{
    return (struct damaged_range){m->partition, MAX(m->offset, position), -1};
}

struct damage_search damage_search_begin(const struct damaged_range *at)
{
    return (struct damage_search){.range = {at->partition, at->from, -1},
                                  .began_ms = clock_now_ms(),
                                  .asked = at->from,
                                  .batch = -1};
}

static void end_at(struct damage_search *s, int64_t to)
{
    s->range.to = to;
    s->is_over = true;
}

static void enter_batch(struct damage_search *s, int64_t batch, int64_t offset)
{
    s->batch = batch;
    s->inside = MAX(batch, offset);
    s->outside = -1;
    s->asked = s->inside + 1;
}

static void leave_batch(struct damage_search *s)
{
    if (s->beyond.result == PROBE_DAMAGED)
        enter_batch(s, s->beyond.found.offset, s->outside);
    else if (s->beyond.result == PROBE_OUT_OF_RANGE) /* the log has changed meanwhile */
        end_at(s, -1);
    else
        end_at(s, MAX(s->outside, s->beyond.found.offset));
}

static void narrow(struct damage_search *s, const struct probe_answer *a)
{
    if (a->result == PROBE_DAMAGED && a->found.offset == s->batch) {
        s->inside = s->asked;
    } else {
        s->outside = s->asked;
        s->beyond = *a;
    }
    if (s->outside == s->inside + 1) {
        leave_batch(s);
    } else if (s->outside >= 0) {
        s->asked = s->inside + (s->outside - s->inside) / 2;
    } else {
        s->asked = s->inside + (s->inside - s->batch) + 1;
        if (a->high > s->inside)
            s->asked = MIN(s->asked, a->high);
    }
}

bool damage_search_turn(struct damage_search *s, struct offset_probe *probe)
{
    while (!s->is_over) {
        struct probe_answer a = offset_probe_ask(probe, s->range.partition, s->asked, s->began_ms);

        if (a.result == PROBE_OPEN)
            return false;
        if (a.result == PROBE_NO_ANSWER)
            end_at(s, -1);
        else if (s->batch >= 0)
            narrow(s, &a);
        else if (a.result == PROBE_DAMAGED)
            enter_batch(s, a.found.offset, s->asked);
        else
            end_at(s, s->range.from);
    }
    return s->range.to > s->range.from || clock_now_ms() - s->began_ms >= CALM_MS;
}

void damage_search_run(struct damaged_range *d, const struct config *cfg, const char *topic)
{
    struct offset_probe *probe = offset_probe_new_for_search(cfg, topic, -1);
    struct damage_search s = damage_search_begin(d);

    while (!damage_search_turn(&s, probe) && stop_count() == 0)
        poll(NULL, 0, TURN_MS);
    offset_probe_free(probe);
    d->to = s.range.to;
}
