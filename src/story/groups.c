#include "story/groups.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"

#define JUMPS_MAX  1000 /* of one group; a job that runs every minute may add one each time */
#define JUMP_HABIT 8    /* after so many commits in a row, the group works without members */

static const struct group_position nowhere = {.commit = GROUP_COMMIT_NONE};

const char *service_state_name(enum service_state state)
{
    static const char *const names[] = {
        [SERVICE_RESENT] = "resent",     [SERVICE_REFUSED] = "refused",
        [SERVICE_RETRYING] = "retrying", [SERVICE_UNKNOWN] = "unknown",
        [SERVICE_MISSED] = "missed",     [SERVICE_WAITING] = "waiting",
        [SERVICE_TAKEN] = "taken",
    };

    return names[state];
}

void groups_release(struct groups *g)
{
    ARRAY_EACH (group, &g->all) {
        free((*group)->topics.items);
        free((*group)->positions.items);
        free((*group)->gaps.items);
        free((*group)->jumps.items);
        free((*group)->moves.items);
        free((*group)->deferred.items);
    }
    free(g->all.items);
    hash_table_release(&g->by_name);
    *g = (struct groups){0};
}

const struct group *groups_find(const struct groups *g, const char *name)
{
    return name ? hash_table_find(&g->by_name, name, strlen(name)) : NULL;
}

struct group *groups_get(struct groups *g, const char *name)
{
    size_t len = strlen(name);
    struct group *group = hash_table_get(&g->by_name, name, len, sizeof(*group) + len + 1);

    if (g->by_name.count == g->all.count)
        return group;
    memcpy(group->name, name, len + 1);
    group->facts.pace.members = -1;
    *array_add(&g->all) = group;
    return group;
}

/* ---- what a line says ---- */

static struct group_topic *find_topic(const struct group *g, const struct topic *topic)
{
    ARRAY_EACH (t, &g->topics) {
        if (t->topic == topic->number)
            return t;
    }
    return NULL;
}

static struct group_position *get_position(struct group *g, const struct partition_log *log)
{
    while (g->positions.count <= (size_t)log->number)
        *array_add(&g->positions) = nowhere;
    return &g->positions.items[log->number];
}

/* Joins the gap with those that it touches. Returns where the known gaps of its log ended. */
static int64_t add_gap(struct group *g, struct group_gap gap)
{
    int64_t known = -1;
    size_t kept = 0;

    ARRAY_EACH (other, &g->gaps) {
        if (other->log == gap.log)
            known = MAX(known, other->to);
        if (other->log == gap.log && other->to >= gap.from && other->from <= gap.to)
            gap = (struct group_gap){gap.log, MIN(gap.from, other->from), MAX(gap.to, other->to)};
        else
            g->gaps.items[kept++] = *other;
    }
    g->gaps.count = kept;
    *array_add(&g->gaps) = gap;
    return known;
}

/* Joins the jump with the one that it continues. */
static void add_jump(struct group *g, struct group_jump jump)
{
    ARRAY_EACH (earlier, &g->jumps) {
        if (earlier->log != jump.log || earlier->to != jump.from)
            continue;
        earlier->to = jump.to;
        earlier->commits += jump.commits;
        return;
    }
    if (g->jumps.count == JUMPS_MAX) {
        g->jumps.count--;
        memmove(g->jumps.items, g->jumps.items + 1, g->jumps.count * sizeof(jump));
    }
    *array_add(&g->jumps) = jump;
}

static void note_commit(struct group *g, struct partition_log *log,
                        const struct trace_position *now, struct group_look *look)
{
    struct group_position *p = get_position(g, log);
    struct group_commit before = p->commit;
    int64_t from = group_commit_waits_from(&before);
    bool had_moved = look->has_moved;
    bool has_advanced;

    if (now->commit < now->first) {
        int64_t known = add_gap(g, (struct group_gap){log->number, now->commit, now->first});

        if (before.offset >= 0 && look->at_ms > before.seen_ms && now->first > known)
            p->missed_ms = look->at_ms;
        partition_log_move(log, MAX(now->commit, MIN(known, now->first)), now->first);
    }
    group_commit_note(&p->commit, now->commit, now->end, -1, look);
    has_advanced =
        before.offset >= 0 && p->commit.offset > before.offset && look->at_ms >= g->facts.line_ms;
    /* A consumer also commits when it leaves, so the group must have been empty before. */
    if (has_advanced && look->members == 0 && g->facts.pace.members == 0)
        add_jump(g, (struct group_jump){log->number, before.offset, p->commit.offset, 1});
    if (has_advanced)
        *array_add(&g->moves) = (struct group_move){.log = log->number,
                                                    .commit = before.offset,
                                                    .from = from,
                                                    .to = from + (now->commit - before.offset),
                                                    .since_ms = before.since_ms,
                                                    .at_ms = look->at_ms,
                                                    .begins_line = !had_moved};
    /* Without a commit, the time of a record says whether it waits. */
    if ((before.offset < 0) != (p->commit.offset < 0) ||
        group_commit_is_beyond(&before) != group_commit_is_beyond(&p->commit))
        partition_log_move(log, 0, INT64_MAX);
    else
        partition_log_move(log, before.offset, p->commit.offset);
}

/* The deferred records belong to the newest commit that can be believed. */
static void note_deferred(struct group *g, struct partition_log *log, int64_t position,
                          int64_t seen_ms, const struct deferred_set *deferred)
{
    const struct group_commit *c = &get_position(g, log)->commit;
    int64_t changed;

    if (c->offset != position || c->seen_ms != seen_ms)
        return;
    changed = group_deferrals_replace(&g->deferred, log->number, deferred);
    if (changed >= 0)
        partition_log_move(log, changed, position);
}

/* The position of a tracker with deferred records stands for its commit. */
static void note_position(struct group *g, struct partition_log *log, struct trace_position now,
                          struct group_look *look)
{
    struct deferred_set deferred = {0};

    now.commit = trace_position_read(&now, &deferred);
    note_commit(g, log, &now, look);
    note_deferred(g, log, now.commit, look->at_ms, &deferred);
    deferred_set_release(&deferred);
}

static struct group_topic *note_topic(struct group *g, const struct topic *topic,
                                      struct group_topic seen)
{
    struct group_topic *t = find_topic(g, topic);

    if (!t) {
        t = array_add(&g->topics);
        t->topic = topic->number;
        t->first_seen_ms = INT64_MAX;
    }
    t->first_seen_ms = MIN(t->first_seen_ms, seen.first_seen_ms);
    if (seen.last_seen_ms >= t->last_seen_ms)
        t->is_left = seen.is_left;
    t->last_seen_ms = MAX(t->last_seen_ms, seen.last_seen_ms);
    t->has_commit |= seen.has_commit;
    return t;
}

static void note_first(struct group *g, struct partition_log *log, int64_t first)
{
    struct group_position *p = get_position(g, log);

    p->first = MAX(p->first, first);
    if (first <= log->first)
        return;
    partition_log_move(log, log->first, first);
    log->first = first;
    log->is_changed = true;
}

static void add_topic(struct group *g, struct topics *topics, const struct trace_group_topic *line,
                      struct group_look *look)
{
    struct topic *topic = topics_get(topics, line->name);
    struct group_topic *t = note_topic(g, topic,
                                       (struct group_topic){.is_left = line->is_left,
                                                            .first_seen_ms = line->first_seen_ms,
                                                            .last_seen_ms = look->at_ms});

    for (size_t i = 0; i < line->partition_count; i++) {
        const struct trace_position *now = &line->partitions[i];
        struct partition_log *log = topics_get_log(topics, topic, (int32_t)i, now->epoch);

        note_first(g, log, now->first);
        if (now->commit < 0)
            continue; /* the last one stays, also when Kafka has expired it */
        t->has_commit = true;
        note_position(g, log, *now, look);
    }
}

static enum group_end end_of(const struct trace_group *line)
{
    if (line->retired == trace_group_deleted)
        return GROUP_END_DELETED;
    if (line->retired == trace_group_replaced)
        return GROUP_END_REPLACED;
    if (line->retired == trace_group_abandoned)
        return GROUP_END_ABANDONED;
    return line->retired == trace_group_ignored ? GROUP_END_IGNORED : GROUP_END_NONE;
}

static void take_newest(struct group_facts *facts, const struct trace_group *line)
{
    const struct trace_internal_place *oldest = &line->internal_oldest;

    facts->line_ms = line->timestamp_ms;
    facts->is_denied = line->is_denied;
    facts->end = end_of(line);
    utf8_copy(facts->replaced_by, GROUP_TEXT_SIZE, line->replaced_by ? line->replaced_by : "");
    facts->internal = (struct group_internal){.waiting = line->internal_waiting,
                                              .partition = oldest->partition,
                                              .commit = oldest->commit,
                                              .since_ms = oldest->since_ms};
    utf8_copy(facts->internal.topic, GROUP_TEXT_SIZE, oldest->topic ? oldest->topic : "");
}

void groups_add(struct groups *g, struct topics *topics, const struct trace_group *line)
{
    struct group *group = groups_get(g, line->name);
    struct group_look look = {.at_ms = line->timestamp_ms, .members = line->members, .wait_ms = -1};

    group->is_changed = true;
    for (size_t i = 0; i < line->topic_count; i++) {
        struct trace_group_topic topic = line->topics[i];

        topic.is_left |= line->retired != NULL; /* a new group of its name may read other topics */
        add_topic(group, topics, &topic, &look);
    }
    if (line->timestamp_ms < group->facts.line_ms)
        return;
    take_newest(&group->facts, line);
    group->facts.has_run |= look.members > 0 || (look.members < 0 && look.has_moved);
    group_pace_note(&group->facts.pace, &look);
}

/* ---- what many lines say ---- */

/* Repeats the first look that has shown a commit, and the last one. */
static void repeat_looks(struct group_commit *c, int64_t commit, int64_t end, int64_t first_ms,
                         int64_t last_ms)
{
    if (commit < 0)
        return;
    group_commit_note(c, commit, end, -1, &(struct group_look){.at_ms = first_ms});
    group_commit_note(c, commit, end, -1, &(struct group_look){.at_ms = last_ms});
}

static void join_position(struct group *g, struct partition_log *log, const struct group *from)
{
    const struct group_position *later = group_position(from, log);
    struct deferred_set deferred = group_deferrals_of(&from->deferred, log->number);
    struct group_position *p = get_position(g, log);
    const struct group_commit *c = &later->commit;

    repeat_looks(&p->commit, c->beyond, 0, c->beyond_since_ms, c->beyond_ms);
    repeat_looks(&p->commit, c->offset, c->end, c->since_ms, c->seen_ms);
    if (c->offset >= 0)
        note_deferred(g, log, c->offset, c->seen_ms, &deferred);
    deferred_set_release(&deferred);
    p->missed_ms = MAX(p->missed_ms, later->missed_ms);
    note_first(g, log, later->first);
}

/* The later lines cannot know since when the commit of their first line had been there. */
static void join_move(struct group *g, struct group_move move)
{
    const struct group_commit *before =
        (size_t)move.log < g->positions.count ? &g->positions.items[move.log].commit : NULL;

    if (before && move.commit == before->offset && move.since_ms == before->seen_ms) {
        move.to += group_commit_waits_from(before) - move.from;
        move.from = group_commit_waits_from(before);
        move.since_ms = before->since_ms;
    }
    *array_add(&g->moves) = move;
}

static void join_facts(struct group *g, const struct group *later)
{
    const struct group_pace before = g->facts.pace;
    struct group_pace *pace = &g->facts.pace;
    bool has_run = g->facts.has_run;

    g->facts = later->facts;
    g->facts.has_run |= has_run;
    pace->had_members |= before.had_members;
    pace->to_end += before.to_end;
    pace->before_end += before.before_end;
    if (pace->members == 0 && !pace->empty_since_ms)
        pace->empty_since_ms = before.empty_since_ms;
    if (later->moves.count == 0)
        pace->commits_without_members = before.commits_without_members;
    ARRAY_EACH (move, &later->moves)
        join_move(g, *move);
}

void groups_join(struct groups *g, struct topics *topics, const struct group *later)
{
    struct group *group = groups_get(g, later->name);

    group->is_changed = true;
    if (later->facts.line_ms >= group->facts.line_ms)
        join_facts(group, later);
    ARRAY_EACH (t, &later->topics)
        note_topic(group, topics->all.items[t->topic], *t);
    for (size_t i = 0; i < MIN(later->positions.count, topics->logs.count); i++)
        join_position(group, topics->logs.items[i], later);
    ARRAY_EACH (gap, &later->gaps)
        add_gap(group, *gap);
    ARRAY_EACH (jump, &later->jumps)
        add_jump(group, *jump);
}

void group_thin_moves(struct group *g, group_waiting_since *find, void *self)
{
    struct group_move *moves = g->moves.items;
    size_t from = g->moves.count; /* the moves that stay gather at the end */
    size_t line_end = from;
    int lines = 0;

    ARRAY_EACH (move, &g->moves)
        lines += move->begins_line;
    if (lines < 3 * GROUP_PACE_SAMPLES)
        return;
    lines = 0;
    for (size_t i = from; i-- > 0 && lines < GROUP_PACE_SAMPLES;) {
        if (find(self, &moves[i]) >= 0)
            moves[--from] = moves[i];
        if (moves[i].begins_line && from < line_end) {
            moves[from].begins_line = true;
            line_end = from;
            lines++;
        }
    }
    g->moves.count -= from;
    memmove(moves, moves + from, g->moves.count * sizeof(*moves));
}

void group_learn_waits(struct group *g, group_waiting_since *find, void *self)
{
    int64_t waits_ms[GROUP_PACE_SAMPLES];
    int64_t longest_ms = -1;
    size_t count = 0;

    for (size_t i = g->moves.count; i-- > 0 && count < GROUP_PACE_SAMPLES;) {
        const struct group_move *move = &g->moves.items[i];
        int64_t oldest_ms = find(self, move);

        if (oldest_ms >= 0)
            longest_ms = MAX(longest_ms, move->at_ms - MAX(oldest_ms, move->since_ms));
        if (move->begins_line && longest_ms >= 0) {
            waits_ms[count++] = longest_ms;
            longest_ms = -1;
        }
    }
    while (count > 0)
        group_pace_add_wait(&g->facts.pace, waits_ms[--count]);
    g->moves.count = 0;
}

/* ---- what follows from it ---- */

const struct group_topic *group_reads(const struct group *g, const struct topic *topic)
{
    const struct group_topic *t =
        topic && g->facts.end != GROUP_END_IGNORED ? find_topic(g, topic) : NULL;

    return t && (t->has_commit || t->last_seen_ms == g->facts.line_ms) ? t : NULL;
}

bool group_still_reads(const struct group *g, const struct topic *topic)
{
    const struct group_topic *t = group_reads(g, topic);

    return t && !t->is_left;
}

bool group_has_committed(const struct group *g)
{
    ARRAY_EACH (t, &g->topics) {
        if (t->has_commit)
            return true;
    }
    return false;
}

bool groups_is_ignored(const struct groups *g, const struct trace_settings *settings,
                       const char *name)
{
    const struct group *group = groups_find(g, name);

    return (group && group->facts.end == GROUP_END_IGNORED) ||
           (settings && trace_settings_ignores(settings, name));
}

const struct group_position *group_position(const struct group *g, const struct partition_log *log)
{
    return (size_t)log->number < g->positions.count ? &g->positions.items[log->number] : &nowhere;
}

/* A group without a commit may have begun at the end, so it owes only the records that came after
 * the trace first saw it. If the trace may not read the commits, no record is known to be owed. */
struct group_debt group_debt(const struct group *g, const struct partition_log *log)
{
    const struct group_commit *c = &group_position(g, log)->commit;
    const struct group_topic *t = find_topic(g, log->topic);
    struct group_debt debt = {.offset = MAX(c->offset, 0)};

    if (!t || t->is_left || g->facts.is_denied || log->topic->facts.is_dropped)
        debt.offset = INT64_MAX;
    else if (c->offset < 0 && !group_commit_is_beyond(c))
        debt.since_ms = t->first_seen_ms;
    debt.waits_from = log->is_replaced ? INT64_MAX : MAX(debt.offset, log->first);
    return debt;
}

/* No commit will finish a deferred record of a log that Kafka has replaced. */
static enum service_state state_below_commit(const struct group *g, const struct partition_log *log,
                                             int64_t offset)
{
    if (!group_deferrals_find(&g->deferred, log->number, offset))
        return SERVICE_TAKEN;
    return log->is_replaced ? SERVICE_MISSED : SERVICE_RETRYING;
}

enum service_state group_state_of(const struct group *g, const struct partition_log *log,
                                  int64_t offset, int64_t record_ms)
{
    struct group_debt debt;

    ARRAY_EACH (gap, &g->gaps) {
        if (gap->log == log->number && offset >= gap->from && offset < gap->to)
            return SERVICE_MISSED;
    }
    if (offset < group_position(g, log)->commit.offset)
        return state_below_commit(g, log, offset);
    debt = group_debt(g, log);
    if (offset < debt.offset || record_ms < debt.since_ms)
        return SERVICE_UNKNOWN;
    return offset < debt.waits_from ? SERVICE_MISSED : SERVICE_WAITING;
}

int64_t group_count_deferred(const struct group *g, const struct partition_log *log)
{
    return group_deferrals_count(&g->deferred, log->number, group_position(g, log)->commit.offset);
}

bool group_may_have_skipped(const struct group *g, const struct partition_log *log, int64_t offset)
{
    ARRAY_EACH (jump, &g->jumps) {
        if (jump->log == log->number && offset >= jump->from && offset < jump->to)
            return g->facts.has_run && jump->commits < JUMP_HABIT;
    }
    return false;
}
