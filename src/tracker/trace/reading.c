#include "tracker/trace/reading.h"

#include <inttypes.h>
#include <stdio.h>

#include "record/damaged_range.h"
#include "record/lines/journal_line_write.h"
#include "record/log/log_event.h"

/* With timestamp and key, so much of a value is enough to tell a record from another topic's. */
#define MARK_BYTES 64

/* The hash in the mark of a damaged record. The mark's time is that of the gap. State files have
 * it. */
#define UNREAD_HASH 1

static struct record_mark mark_of(const struct message *m)
{
    struct message beginning = *m;

    if (beginning.value_len > MARK_BYTES)
        beginning.value_len = MARK_BYTES;
    return message_mark(&beginning);
}

struct reading reading_make(const char *topic, int32_t partition,
                            const struct checkpoint_entry *journaled)
{
    struct reading r = {.topic = topic, .partition = partition, .low = -1, .high = -1};

    r.next = r.read_to = journaled->next;
    r.last = (struct record_mark){r.next - 1, journaled->timestamp_ms, journaled->hash};
    r.epoch = journaled->epoch;
    return r;
}

struct journal_mark reading_mark(const struct reading *r)
{
    return (struct journal_mark){
        .topic = r->topic,
        .partition = r->partition,
        .next = r->next,
        .timestamp_ms = r->last.timestamp_ms,
        .hash = r->last.hash,
        .epoch = r->epoch,
        .rewind_end = -1,
        .checked.offset = -1,
    };
}

/* ---- Starting and stopping ---- */

static void start(struct reading *r, enum reading_state state, int64_t offset,
                  const struct trace_env *env)
{
    r->state = state;
    r->was_refused = r->has_answered = r->is_at_end = false;
    env->cluster->start(env->cluster->self, r->topic, r->partition, offset);
}

static void forget_hold(struct reading *r)
{
    r->held_ms = 0;
    r->is_held = false;
}

void reading_pause(struct reading *r, struct trace_env *env)
{
    if (r->state != READING_WAITING)
        env->cluster->stop(env->cluster->self, r->topic, r->partition);
    r->state = READING_WAITING;
    r->stopped_round = env->round;
    r->is_at_end = false;
    forget_hold(r);
}

static void check(struct reading *r, const struct trace_env *env)
{
    if (r->next > 0)
        start(r, READING_CHECKING, r->next - 1, env);
    else
        start(r, READING_RUNNING, 0, env);
}

/* Continues at an offset before which Kafka has no record. */
static void jump(struct reading *r, int64_t offset, const struct trace_env *env)
{
    r->next = r->read_to = offset;
    r->last = (struct record_mark){.offset = offset - 1, .timestamp_ms = -1};
    start(r, READING_RUNNING, offset, env);
}

/* Writes a line and logs an event about the offsets [from, to). */
static void note_range(struct reading *r, enum journal_kind kind, int64_t from, int64_t to,
                       struct trace_env *env)
{
    const struct range_line line = {
        .kind = kind,
        .timestamp_ms = env->wall_ms,
        .topic = r->topic,
        .partition = r->partition,
        .from = from,
        .to = to,
        .is_recreated = kind == JOURNAL_REPLAY,
    };
    char place[300]; /* as the line's error, since the log omits lines with the same one */

    journal_line_write_range(&line, &env->lines);
    r->is_unmarked = true;
    snprintf(place, sizeof(place), "topic %s, partition %" PRId32, r->topic, r->partition);
    log_with(env->log, kind == JOURNAL_GAP ? EVENT_OFFSETS_EXPIRED : EVENT_TOPIC_RECREATED, place,
             LOG_TEXT("topic", r->topic), LOG_INT("partition", r->partition), LOG_INT("from", from),
             LOG_INT("to", to));
}

/* The partition holds other records than those that have lines. The known offsets may be those of
 * the old topic, so it begins at 0, and Kafka's refusal of that shows if records are gone. */
static void begin_again(struct reading *r, struct trace_env *env)
{
    note_range(r, JOURNAL_REPLAY, 0, r->next, env);
    r->epoch++;
    env->has_new_epoch = true;
    r->low = r->high = -1;
    jump(r, 0, env);
}

static void restart(struct reading *r, struct trace_env *env)
{
    /* After a change of leader the end may be too low for a moment, so the broker that is fetched
     * from has to agree. */
    bool has_shrunk = r->high < r->next && r->was_refused;

    if (has_shrunk) {
        begin_again(r, env);
    } else if (r->next < 0) {
        jump(r, r->low, env);
    } else if (r->low > r->read_to) {
        note_range(r, JOURNAL_GAP, r->next, r->low, env);
        jump(r, r->low, env);
    } else if (r->low >= r->next) { /* the last record is gone, and none after it */
        start(r, READING_RUNNING, r->low, env);
    } else {
        check(r, env);
    }
}

/* The partition has more than came before its end. If that lasts, a transaction may be open, or the
 * broker does not answer. Starting again makes a broker that answers report the end once more. */
static void watch_end(struct reading *r, const struct trace_env *env)
{
    if (r->read_to >= r->high)
        forget_hold(r);
    else if (r->is_at_end && r->held_ms == 0)
        r->held_ms = env->now_ms;
    else if (r->is_at_end && !r->is_held && env->now_ms - r->held_ms >= OPEN_TRANSACTION_MIN_MS)
        start(r, READING_RUNNING, r->read_to, env);
}

void reading_place(struct reading *r, const struct cluster_range *range, struct trace_env *env)
{
    if (range->answer != CLUSTER_OK)
        return;
    r->low = range->low;
    r->high = range->high;
    if (r->state == READING_WAITING && env->round > r->stopped_round)
        restart(r, env);
    else
        watch_end(r, env);
}

/* ---- What comes ---- */

static void refuse(struct reading *r, struct trace_env *env)
{
    reading_pause(r, env);
    r->was_refused = true;
}

/* After a crash, only the timestamp of the last record is known. The next check gets its hash. */
static void confirm(struct reading *r, const struct record_mark *found)
{
    r->state = READING_RUNNING;
    r->is_unmarked |= r->last.hash != found->hash;
    r->last = *found;
}

/* A damaged record can be read after a repair. That of a new topic would be newer than the gap. */
static bool is_last_record(const struct reading *r, const struct record_mark *found)
{
    if (r->last.hash == UNREAD_HASH)
        return found->timestamp_ms <= r->last.timestamp_ms;
    return record_mark_is_same(found, &r->last);
}

/* `m` is the first record from r->last.offset on, or, if `is_end`, the end of the partition. */
static void take_checked(struct reading *r, const struct message *m, bool is_end,
                         struct trace_env *env)
{
    struct record_mark found = mark_of(m);

    if (is_end && m->offset < r->next)
        refuse(r, env);
    else if (is_end || m->offset >= r->next)
        start(r, READING_COMPARING, r->low > 0 ? r->low : 0, env);
    else if (is_last_record(r, &found))
        confirm(r, &found);
    else
        begin_again(r, env);
}

/* Our last record is gone. Compaction may have removed it, or a new topic has the marker of a
 * transaction there. `m` is the partition's first record: in a new topic it is the younger. */
static void take_compared(struct reading *r, const struct message *m, bool is_end,
                          struct trace_env *env)
{
    if (!is_end && m->offset < r->next && m->timestamp_ms > r->last.timestamp_ms)
        begin_again(r, env);
    else
        start(r, READING_RUNNING, r->next, env);
}

/* A damaged batch cannot be compared, and is no sign of another log. */
static void take_damage(struct reading *r, int64_t to, struct trace_env *env)
{
    const struct damaged_range gap = {r->partition, r->next, to};

    if (r->state != READING_RUNNING) {
        start(r, READING_RUNNING, r->next, env);
        return;
    }
    journal_line_write_range(&(struct range_line){.kind = JOURNAL_GAP,
                                                  .timestamp_ms = env->wall_ms,
                                                  .topic = r->topic,
                                                  .partition = r->partition,
                                                  .from = gap.from,
                                                  .to = to,
                                                  .cause = DAMAGE_GAP_CAUSE},
                             &env->lines);
    damaged_range_log_skip(&gap, r->topic, env->log);
    jump(r, to, env);
    r->last = (struct record_mark){to - 1, env->wall_ms, UNREAD_HASH};
    r->is_unmarked = true;
}

static void take_end(struct reading *r, int64_t end, int64_t now_ms)
{
    if (end > r->read_to) {
        r->read_to = end;
        forget_hold(r);
    }
    r->is_at_end = true;
    r->is_held = r->held_ms > 0 && now_ms - r->held_ms >= OPEN_TRANSACTION_MIN_MS;
}

bool reading_take(struct reading *r, enum cluster_read result, const struct message *m,
                  struct trace_env *env)
{
    bool is_end = result == CLUSTER_READ_END;

    if (r->state == READING_WAITING)
        return false;
    r->has_answered = true;
    if (result == CLUSTER_READ_DOUBT)
        check(r, env);
    else if (result == CLUSTER_READ_OUT_OF_RANGE)
        refuse(r, env);
    else if (result == CLUSTER_READ_DAMAGED)
        take_damage(r, m->offset, env);
    else if (result != CLUSTER_READ_RECORD && !is_end)
        reading_pause(r, env);
    else if (r->state == READING_CHECKING)
        take_checked(r, m, is_end, env);
    else if (r->state == READING_COMPARING)
        take_compared(r, m, is_end, env);
    else if (is_end)
        take_end(r, m->offset, env->now_ms);
    else
        return m->offset >= r->next;
    return false;
}

void reading_advance(struct reading *r, const struct message *m)
{
    r->next = r->read_to = m->offset + 1;
    r->last = mark_of(m);
    r->is_unmarked = true;
    r->is_at_end = false;
    forget_hold(r);
}

int64_t reading_lag(const struct reading *r)
{
    if (r->high < 0 || r->read_to < 0)
        return -1;
    return r->high > r->read_to && !r->is_held ? r->high - r->read_to : 0;
}
