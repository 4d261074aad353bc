#include "tracker/consume/damage.h"

#include <string.h>
#include <sys/param.h>

#include "record/commits/reset_command.h"
#include "tracker/consume/consume_internal.h"
#include "tracker/consume/lane_lines.h"
#include "tracker/consume/position/takeover.h"

#define LOOK_MS 1000

/* ---- going on ---- */

/* A lane reads before its start only to get its deferred records: see takeover.h. */
static bool has_unfinished(const struct lane *lane, const struct damaged_range *d)
{
    const struct deferred_offset *unread = lane->deferred.next_unread;

    return d->to > lane->expected || (unread && unread->offset < d->to);
}

static bool may_pass(const struct consume *c, const struct lane *lane,
                     const struct damaged_range *d)
{
    if (d->to < 0)
        return false;
    return c->policy.lane.watches || !has_unfinished(lane, d) ||
           d->to <= MIN(lane->damage.moved_to, lane->expected);
}

/* The line of a gap follows those of the records before it. */
static bool can_write(const struct consume *c, const struct lane *lane)
{
    if (lane->is_revoked || lane->is_ending || lane->has_stopped)
        return false;
    return lane->slots.count == 0 && !c->is_journal_blocked;
}

static void pass(struct consume *c, struct lane *lane, const struct damaged_range *d)
{
    if (has_unfinished(lane, d))
        damaged_range_log_skip(d, c->policy.topic, c->ports.log);
    takeover_pass_damage(lane, &c->env, d);
    if (d->to > lane->expected)
        lane_lines_write_damage(lane, &c->env, d->to);
    lane->position = MAX(lane->position, d->to);
    c->ports.source->pass_damage(c->ports.source->self, lane->partition);
}

static const struct damaged_range *find(const struct source_trouble *t, int32_t partition)
{
    for (size_t i = 0; i < t->damaged_count; i++)
        if (t->damaged[i].partition == partition)
            return &t->damaged[i];
    return NULL;
}

static void serve_lane(struct consume *c, struct lane *lane, const struct damaged_range *d)
{
    int64_t since_ms = lane->damage.since_ms;

    lane->damage.since_ms = 0;
    if (!d)
        return;
    lane->is_caught_up = false;
    if (!may_pass(c, lane, d)) {
        lane->damage.since_ms = since_ms ? since_ms : c->env.now_ms;
        lane->damage.range = *d;
    } else if (can_write(c, lane)) {
        pass(c, lane, d);
    }
}

void damage_serve(struct consume *c)
{
    const struct source *s = c->ports.source;
    struct source_trouble trouble;

    if (c->env.now_ms < c->damage_due_ms || c->phase > CONSUME_DRAINING || !s->trouble)
        return;
    c->damage_due_ms = c->env.now_ms + LOOK_MS;
    trouble = s->trouble(s->self);
    for (size_t i = 0; i < c->lane_count; i++)
        serve_lane(c, c->lanes[i], find(&trouble, c->lanes[i]->partition));
}

/* ---- waiting ---- */

/* The command would also skip the orders before the batch that have no outcome yet. An offset
 * before the lane's start would repeat orders. */
static void write_command(const struct consume *c, const struct lane *lane, struct unserved *u)
{
    LOCAL_STRBUF command = {0};
    bool has_orders = lane->slots.count > 0 || lane->deferred.waitlist->count > 0;

    if (lane->damage.range.to < 0 || has_orders || lane->has_stopped)
        return;
    reset_command_add(&command, c->policy.broker, c->policy.lane.group, c->policy.topic,
                      lane->partition, MAX(lane->damage.range.to, lane->expected));
    if (command.len < sizeof(u->command))
        memcpy(u->command, command.data, command.len + 1);
}

static void add_lane(const struct consume *c, const struct lane *lane, struct unserved *u)
{
    const struct source *s = c->ports.source;
    const struct damaged_range *d = &lane->damage.range;
    int64_t high = s->high_watermark(s->self, lane->partition);

    if (u->partition_count++ == 0)
        write_command(c, lane, u);
    u->since_ms = MIN(u->since_ms, lane_wall_ms(&c->env, lane->damage.since_ms));
    u->records += MAX(MAX(high, d->to) - lane_next_new(lane), 0);
    if (u->listed < UNSERVED_LISTED)
        u->partitions[u->listed++] =
            (struct unserved_partition){d->partition, d->from, MAX(d->to, 0)};
}

bool damage_report(const struct consume *c, struct unserved *u)
{
    struct unserved found = {.cause = UNSERVED_DAMAGED, .since_ms = c->env.wall_ms};

    for (size_t i = 0; i < c->partition_end; i++)
        if (c->lane_of[i] && c->lane_of[i]->damage.since_ms)
            add_lane(c, c->lane_of[i], &found);
    if (found.partition_count == 0)
        return false;
    *u = found;
    return true;
}
