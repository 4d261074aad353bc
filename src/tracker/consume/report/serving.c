/* Each of these proves that a partition is served:
 *
 * - Kafka says that no order waits in it.
 * - A tracker's commit of it has changed.
 * - This tracker has its orders in hand. If they do not get on, holding.c says why.
 *
 * A partition in which orders have waited for two minutes without a proof is unserved, and its
 * holder says how bad that is. A stranger's commit is no proof, and its orders still count as
 * waiting. An outage of Kafka would leave every partition without a proof, so only the time counts
 * in which Kafka can be reached. The lack of answers is a cause of its own. So is a damaged batch,
 * which is certain at once.
 *
 * A tracker whose orders all fail changes its commits, too. retry_growth.c finds that out. */

#include "tracker/consume/report/serving.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/stable_hash.h"
#include "base/time_units.h"
#include "base/utf8.h"
#include "record/log/log_event.h"
#include "text/format.h"
#include "text/plural.h"
#include "tracker/consume/consume_internal.h"

#define UNSERVED_MS (2 * MINUTE_MS)
#define DENIED_MS   MINUTE_MS
#define SKIPPED_MS  CENSUS_INTERVAL_MS /* a stranger that has left by then needs no page */
#define REPEAT_MS   MINUTE_MS          /* between two log lines with the same cause */
#define LOOK_MS     1000

static struct served_partition *partition_of(struct consume *c, size_t number)
{
    struct serving *s = &c->serving;

    while (s->partitions.count <= number)
        *array_add(&s->partitions) =
            (struct served_partition){.answered_ms = c->env.now_ms, .position = -1};
    return &s->partitions.items[number];
}

static bool has_started(const struct lane *lane)
{
    return lane->position >= 0;
}

static void forget_wait(struct served_partition *p)
{
    p->since_ms = p->waited_ms = 0;
    p->is_skipped = p->had_new_start = false;
}

static void prove(struct served_partition *p)
{
    forget_wait(p);
    p->has_proof = true;
}

/* ---- who is a tracker? ---- */

/* The name in the state file is "tracker-" and 16 hexadecimal digits. */
static bool has_static_id_of_ours(const struct census_member *m)
{
    static const char word[] = "tracker-";
    const size_t len = sizeof(word) - 1;

    return strncmp(m->id, word, len) == 0 && strspn(m->id + len, "0123456789abcdef") == 16;
}

static bool is_named_as_tracker(const struct census *census, const struct census_member *m)
{
    if (strcmp(m->client_id, DEFAULT_CLIENT_ID) == 0)
        return true;
    return strcmp(m->client_id, census->client_id) == 0 || has_static_id_of_ours(m);
}

static bool has_commit_of_colleague(const struct census_partition *seen)
{
    return seen->author == COMMIT_BY_TRACKER || seen->author == COMMIT_BY_OLD_TRACKER;
}

/* A holder is a tracker if the holder has a tracker's name, or if another tracker wrote the
 * partition's last commit. So a stranger that commits nothing is noticed only by the tracker that
 * wrote that commit. If no tracker wrote it, all trackers notice the stranger. A tracker whose user
 * has chosen its ids looks like a stranger until its first commit. */
static enum unserved_cause find_holder(const struct census *census,
                                       const struct census_partition *seen)
{
    if (!census->knows_holders)
        return UNSERVED_BY_UNKNOWN;
    if (!seen->holder)
        return UNSERVED_BY_NOBODY;
    if (seen->holder == census->us)
        return UNSERVED_BY_US;
    if (is_named_as_tracker(census, seen->holder) || has_commit_of_colleague(seen))
        return UNSERVED_BY_COLLEAGUE;
    return UNSERVED_BY_STRANGER;
}

static bool shows_colleague(const struct consume *c, const struct census *census)
{
    for (size_t i = 0; i < census->member_count; i++)
        if (&census->members[i] != census->us && is_named_as_tracker(census, &census->members[i]))
            return true;
    for (size_t i = 0; i < census->count; i++) {
        enum unserved_cause holder = c->serving.partitions.items[i].holder;

        if (holder == UNSERVED_BY_COLLEAGUE)
            return true;
        if (holder == UNSERVED_BY_UNKNOWN && has_commit_of_colleague(&census->partitions[i]))
            return true;
    }
    return false;
}

/* ---- a census ---- */

static void take_holder(const struct consume *c, struct served_partition *p,
                        enum unserved_cause holder, const struct census_member *member)
{
    /* One rebalance, or one question without an answer, must not end a page. */
    if (holder == UNSERVED_BY_UNKNOWN && p->holder == UNSERVED_BY_STRANGER &&
        c->env.now_ms - p->stranger_ms < UNSERVED_MS)
        return;
    p->holder = holder;
    if (holder == UNSERVED_BY_STRANGER)
        p->stranger_ms = c->env.now_ms;
    if (holder == UNSERVED_BY_COLLEAGUE)
        p->colleague_ms = c->env.now_ms;
    *p->member = '\0';
    if (member)
        snprintf(p->member, sizeof(p->member), "%.64s on %.45s", member->client_id, member->host);
}

/* Another program's commit drops the deferred offsets, which only the journal then has. */
static int64_t count_deferred(const struct consume *c, const struct census_partition *seen,
                              int32_t partition)
{
    const struct journal_port *journal = c->ports.journal;

    if (seen->author != COMMIT_BY_OTHERS)
        return seen->deferred;
    return (int64_t)journal->position(journal->self, partition).deferred.count;
}

/* A commit without a tracker's metadata that was there before this tracker is a reset by hand, or
 * that of the program which the trackers have replaced. */
static void take_commit(struct served_partition *p, const struct census_partition *seen,
                        int64_t deferred)
{
    bool has_changed = seen->position != p->committed || seen->text_hash != p->text_hash;
    bool is_of_tracker = seen->position >= 0 && seen->author != COMMIT_BY_OTHERS;

    if (p->was_seen && has_changed && is_of_tracker)
        prove(p);
    if (!p->was_seen || is_of_tracker || seen->position < p->position) {
        p->position = seen->position;
        p->deferred = deferred;
    }
    if (!p->is_skipped) /* retention must not end that alarm */
        p->position = MAX(p->position, seen->low);
    p->is_skipped = seen->position > p->position;
}

/* A tracker may retry for hours without a new commit, so its deferred records do not count. */
static int64_t count_open(const struct served_partition *p, int64_t end)
{
    bool lacks_tracker = p->holder == UNSERVED_BY_STRANGER || p->holder == UNSERVED_BY_NOBODY;

    return MAX(end - p->position, 0) + (lacks_tracker ? p->deferred : 0);
}

static void take_wait(struct served_partition *p, const struct census_partition *seen,
                      int64_t now_ms)
{
    /* A tracker replaces such a commit at once, so a stranger may still be at work. */
    bool is_foreign = seen->position >= 0 && seen->author == COMMIT_BY_OTHERS;

    if (count_open(p, seen->end) == 0 || seen->lacks_schema) {
        forget_wait(p);
        p->has_proof |= !is_foreign;
    } else if (p->since_ms == 0) {
        p->since_ms = now_ms;
    } else {
        p->waited_ms += p->silent_ms;
    }
}

static bool may_have_colleague(const struct served_partition *p)
{
    return p->holder == UNSERVED_BY_COLLEAGUE || p->holder == UNSERVED_BY_UNKNOWN;
}

/* The trackers of a group share their pauses and their handler. */
static bool shares_our_hold(const struct consume *c, const struct served_partition *p)
{
    if (!may_have_colleague(p) || p->is_skipped)
        return false;
    return c->pause.until_ms > 0 || c->holding.report.present.is_down;
}

/* ---- a colleague that only retries ---- */

/* In a quiet shop, a colleague has its five failures long before our handler counts as down. */
static bool is_stopped_too(const struct consume *c)
{
    const struct lane_env *env = &c->env;

    if (c->pause.until_ms > 0 || hold_is_outage(c->holding.report.present.reason))
        return true;
    return MIN(env->schedule.failed_in_a_row, (int64_t)env->deferred.retrying) >= RETRY_GROWTH_MIN;
}

/* The hashes of their names. */
struct working_trackers {
    ARRAY(uint64_t) all;
};

static bool is_working(const struct working_trackers *working, uint64_t tracker_hash)
{
    ARRAY_EACH (hash, &working->all) {
        if (*hash == tracker_hash)
            return true;
    }
    return false;
}

/* The later events of a poison order are deferred behind it, and a commit does not tell them from
 * failing ones. So a record that a tracker has finished in any partition speaks for all of them. */
static void find_working(struct consume *c, const struct census *census,
                         struct working_trackers *working)
{
    for (size_t i = 0; i < census->count; i++) {
        const struct census_partition *seen = &census->partitions[i];

        if (seen->end < 0 || is_working(working, seen->tracker_hash))
            continue;
        if (retry_growth_shows_finish(&partition_of(c, i)->growth, seen->position, seen->deferred))
            *array_add(&working->all) = seen->tracker_hash;
    }
}

/* The census after our own stop still shows what has failed during it. */
static void take_growth(const struct consume *c, struct served_partition *p,
                        const struct census_partition *seen, bool has_finished)
{
    const struct retry_sight sight = {.position = seen->position,
                                      .deferred = seen->deferred,
                                      .last_deferred = seen->last_deferred,
                                      .now_ms = c->env.now_ms,
                                      .passed_ms = p->silent_ms};
    bool is_shared = is_stopped_too(c) || c->serving.was_stopped_too;

    if (seen->author == COMMIT_BY_OTHERS)
        p->growth = (struct retry_growth){0};
    else if (has_finished || is_shared || !may_have_colleague(p))
        retry_growth_restart(&p->growth, &sight);
    else
        retry_growth_note(&p->growth, &sight);
}

/* ---- a partition of a census ---- */

static void take_partition(struct consume *c, const struct census *census, size_t number,
                           const struct working_trackers *working)
{
    const struct census_partition *seen = &census->partitions[number];
    const struct lane *lane = rebalance_lane_of(c, (int32_t)number);
    struct served_partition *p = partition_of(c, number);
    bool has_finished = is_working(working, seen->tracker_hash);
    bool had_proof = p->has_proof;

    take_holder(c, p, lane ? UNSERVED_BY_US : find_holder(census, seen), seen->holder);
    if (seen->end < 0)
        return;
    if (!lane)
        take_commit(p, seen, count_deferred(c, seen, (int32_t)number));
    else if (!has_started(lane)) /* otherwise the lane knows better than its last commit */
        p->position = MAX(seen->position, seen->low);
    take_wait(p, seen, c->env.now_ms);
    if (shares_our_hold(c, p))
        forget_wait(p);
    take_growth(c, p, seen, has_finished);
    if (may_have_colleague(p) && !has_finished && retry_growth_is_undecided(&p->growth))
        p->has_proof = had_proof; /* or a restart of this tracker would end that alarm */
    p->answered_ms = c->env.now_ms;
    p->silent_ms = 0;
    p->was_seen = census->is_member;
    p->committed = seen->position;
    p->text_hash = seen->text_hash;
    p->end = seen->end;
}

/* ---- our own lanes ---- */

static bool is_held_by_flow(const struct consume *c, const struct lane *lane)
{
    if (lane->slots.count > 0 || lane_is_memory_full(lane, &c->env))
        return true;
    return c->pause.until_ms > 0 || c->is_journal_blocked || !consume_has_room(c);
}

static void look_at_lane(struct consume *c, const struct lane *lane)
{
    struct served_partition *p = partition_of(c, (size_t)lane->partition);

    if (p->lane_epoch != lane->epoch) {
        if (!p->had_new_start) /* or a group that keeps rebalancing would hide every stop */
            forget_wait(p);
        p->had_new_start = true;
        p->has_proof = false;
        p->lane_epoch = lane->epoch;
        p->lane_position = lane->position;
    }
    if (!has_started(lane))
        return;
    if (lane->position != p->lane_position || is_held_by_flow(c, lane))
        prove(p);
    if (lane->damage.since_ms) { /* this wait has its own cause, and must not outlast it */
        forget_wait(p);
        p->has_proof = false;
    }
    p->has_proof |= p->had_new_start && lane->is_caught_up;
    p->lane_position = lane->position;
    p->position = lane_next_new(lane);
    p->deferred = (int64_t)lane->watermark.deferred.count;
    p->was_seen = true;
    /* The next holder is not to blame for the records that we have deferred. */
    retry_growth_restart(&p->growth, &(struct retry_sight){.position = lane->watermark.durable,
                                                           .deferred = p->deferred,
                                                           .now_ms = c->env.now_ms});
}

/* ---- the report ---- */

static enum unserved_cause cause_of_partition(const struct served_partition *p, int64_t now_ms)
{
    bool has_left_colleague = p->holder != UNSERVED_BY_COLLEAGUE && p->colleague_ms > 0 &&
                              now_ms - p->colleague_ms < UNSERVED_MS;

    if (p->is_skipped && p->waited_ms >= SKIPPED_MS)
        return UNSERVED_SKIPPED;
    if (p->waited_ms >= UNSERVED_MS) /* a new holder is not to blame for a colleague's pause */
        return has_left_colleague ? UNSERVED_BY_UNKNOWN : p->holder;
    if (p->silent_ms >= UNSERVED_MS)
        return UNSERVED_NO_ANSWER;
    return retry_growth_is_alarming(&p->growth) ? UNSERVED_ONLY_RETRIED : UNSERVED_NONE;
}

static enum unserved_cause cause_of_denial(const struct serving *s, enum source_denial denial)
{
    switch (denial) {
    case DENIAL_OF_GROUP:
        return UNSERVED_JOIN_DENIED;
    case DENIAL_OF_READING:
        return UNSERVED_READ_DENIED;
    case DENIAL_OF_TOPIC:
        return s->has_seen_topic ? UNSERVED_TOPIC_GONE : UNSERVED_TOPIC_UNKNOWN;
    case DENIAL_NONE:
        break;
    }
    return UNSERVED_NONE;
}

static int64_t count_waiting(const struct served_partition *p)
{
    return p->since_ms ? count_open(p, p->end) : 0;
}

static int64_t find_beginning(const struct served_partition *p, enum unserved_cause cause)
{
    if (cause == UNSERVED_NO_ANSWER)
        return p->answered_ms;
    return cause == UNSERVED_ONLY_RETRIED ? p->growth.since_ms : p->since_ms;
}

static void add_partition(const struct consume *c, size_t number, struct unserved *u)
{
    const struct served_partition *p = &c->serving.partitions.items[number];
    enum unserved_cause cause = cause_of_partition(p, c->env.now_ms);

    if (cause == UNSERVED_NONE || cause < u->cause)
        return;
    if (cause > u->cause) {
        *u = (struct unserved){.cause = cause, .since_ms = c->env.wall_ms};
        utf8_copy(u->member, sizeof(u->member), p->member);
    }
    u->since_ms = MIN(u->since_ms, lane_wall_ms(&c->env, find_beginning(p, cause)));
    if (cause == UNSERVED_SKIPPED)
        u->records += p->committed - p->position;
    else if (cause == UNSERVED_ONLY_RETRIED)
        u->records += count_waiting(p) + p->deferred;
    else if (cause != UNSERVED_NO_ANSWER)
        u->records += count_waiting(p);
    u->partition_count++;
    if (u->listed < UNSERVED_LISTED)
        u->partitions[u->listed++] =
            (struct unserved_partition){.partition = (int32_t)number, .offset = p->position};
}

static void add_denial(const struct consume *c, enum source_denial denial, struct unserved *u)
{
    const struct serving *s = &c->serving;

    *u = (struct unserved){.cause = cause_of_denial(s, denial),
                           .since_ms = lane_wall_ms(&c->env, s->denied_ms)};
    ARRAY_EACH (p, &s->partitions) {
        if (c->env.now_ms - p->answered_ms < DENIED_MS)
            u->records += count_waiting(p);
    }
}

static void make_report(struct consume *c, struct source_trouble trouble)
{
    struct serving *s = &c->serving;
    struct unserved *u = &s->report.unserved;
    bool has_all_proofs = true;

    s->report = (struct served_report){.is_known = true};
    for (size_t i = 0; i < s->partitions.count; i++) {
        struct served_partition *p = &s->partitions.items[i];

        if (cause_of_partition(p, c->env.now_ms))
            p->has_proof = false;
        has_all_proofs &= p->has_proof;
        add_partition(c, i, u);
    }
    if (u->cause < UNSERVED_DAMAGED)
        damage_report(c, u);
    if (s->denied_ms && c->env.now_ms - s->denied_ms >= DENIED_MS)
        add_denial(c, trouble.denial, u);
    if (u->cause)
        utf8_copy(u->error, sizeof(u->error), trouble.error);
    u->is_simulated = !c->policy.lane.processor;
    s->report.is_served = has_all_proofs && !s->denied_ms && !u->cause;
    s->report.has_colleague = s->has_colleague && !s->denied_ms;
}

static void log_unserved(const struct consume *c)
{
    const struct unserved *u = &c->serving.report.unserved;
    int64_t waiting = unserved_waiting(u);
    LOCAL_STRBUF text = {0};
    LOCAL_STRBUF remedy = {0};

    unserved_add_what(u, &text);
    if (waiting > 0)
        strbuf_addf(&text, ", %s record%s", format_count(waiting).text,
                    ONE_OR_MANY(waiting, " waits", "s wait"));
    strbuf_adds(&text, ": ");
    unserved_add_cause(u, &text);
    unserved_add_remedy(u, &remedy);
    log_with(c->ports.log, EVENT_PARTITION_UNSERVED, text.data, LOG_TEXT("remedy", remedy.data));
}

/* The terminal reminds of the last line, so its numbers are renewed. */
static void log_change(struct consume *c)
{
    struct serving *s = &c->serving;
    const struct unserved *u = &s->report.unserved;
    bool is_outdated = u->records > 0 && c->env.now_ms - s->logged_ms >= REPEAT_MS;
    uint64_t command = *u->command ? stable_hash(0, u->command, strlen(u->command)) : 0;

    if (u->cause == s->logged && command == s->logged_command && !is_outdated)
        return;
    if (u->cause)
        log_unserved(c);
    else if (s->report.is_served)
        log_plain(c->ports.log, EVENT_PARTITION_SERVED, NULL);
    else
        return;
    s->logged = u->cause;
    s->logged_command = command;
    s->logged_ms = c->env.now_ms;
}

/* ---- use ---- */

/* A process that was frozen has not asked Kafka, either. */
static void count_silence(struct consume *c, bool could_answer)
{
    struct serving *s = &c->serving;
    int64_t passed_ms = c->env.now_ms - s->looked_ms;

    s->looked_ms = c->env.now_ms;
    if (!could_answer || passed_ms > CENSUS_INTERVAL_MS)
        return;
    ARRAY_EACH (p, &s->partitions)
        p->silent_ms += passed_ms;
}

void serving_take_census(struct consume *c, const struct census *census)
{
    struct serving *s = &c->serving;
    struct working_trackers working = {0};

    if (census->count == 0 || c->policy.lane.watches)
        return;
    count_silence(c, true);
    s->has_seen_topic = true;
    s->partitions.count = MIN(s->partitions.count, census->count); /* if it was recreated */
    find_working(c, census, &working);
    for (size_t i = 0; i < census->count; i++)
        take_partition(c, census, i, &working);
    free(working.all.items);
    s->was_stopped_too = is_stopped_too(c);
    s->has_colleague = shows_colleague(c, census);
    s->due_ms = 0;
}

void serving_observe(struct consume *c)
{
    struct serving *s = &c->serving;
    struct source_trouble trouble;

    if (c->env.now_ms < s->due_ms || c->policy.lane.watches || !c->ports.source->trouble)
        return;
    s->due_ms = c->env.now_ms + LOOK_MS;
    s->has_seen_topic |= c->policy.topic_partitions > 0 || c->policy.has_read_topic;
    if (s->partitions.count == 0)
        partition_of(c, (size_t)MAX(c->policy.topic_partitions - 1, 0));
    for (size_t i = 0; i < c->lane_count; i++)
        look_at_lane(c, c->lanes[i]);
    trouble = c->ports.source->trouble(c->ports.source->self);
    if (trouble.denial == DENIAL_NONE)
        s->denied_ms = 0;
    else if (s->denied_ms == 0)
        s->denied_ms = c->env.now_ms;
    count_silence(c, !trouble.is_down && !trouble.denial);
    make_report(c, trouble);
    log_change(c);
}

bool serving_lacks_end(const struct consume *c, int32_t partition)
{
    const struct serving *s = &c->serving;

    if (!s->report.is_known || (size_t)partition >= s->partitions.count)
        return false;
    return c->env.now_ms - s->partitions.items[partition].answered_ms >= UNSERVED_MS;
}
