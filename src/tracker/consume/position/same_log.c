#include "tracker/consume/position/same_log.h"

#include "record/log/log_event.h"

#define UNANSWERED_LOGGED 5 /* probes without an answer, of 1 to 5 s, until that is logged */

enum finding {
    FOUND_NOT_YET,
    FOUND_SAME,
    FOUND_NONE,  /* Kafka holds no record there: it was deleted, or it is another log */
    FOUND_OTHER, /* Kafka holds another record there */
};

struct same_log same_log_begin(const struct same_log *before)
{
    return (struct same_log){.last.offset = -1,
                             .compacted = before->compacted,
                             .after_compacted = before->after_compacted};
}

/* Finds the last record that was taken. Returns false if its line must be written first. */
static bool find_newest(const struct lane *lane, const struct journal_port *j,
                        struct record_mark *newest)
{
    struct checkpoint_entry entry;

    if (lane->slots.count > 0) {
        *newest = message_mark(&slots_at(&lane->slots, lane->slots.count - 1)->message);
        return true;
    }
    if (lane->watermark.mark.next >= 0)
        return false;
    entry = j->position(j->self, lane->partition);
    *newest = placement_last(&lane->placement, &entry);
    if (!record_mark_is_known(newest) || lane->same_log.last.offset >= newest->offset)
        *newest = lane->same_log.last;
    return true;
}

/* True if the lane has begun again because this record is gone, with the same one after it. */
static bool is_compacted(struct same_log *check, const struct record_mark *taken,
                         const struct record_mark *after)
{
    if (record_mark_is_same(&check->compacted, taken) &&
        record_mark_is_same(&check->after_compacted, after))
        return true;
    check->compacted = *taken;
    check->after_compacted = *after;
    return false;
}

/* What it means that Kafka holds `found`, or nothing, where a record was taken. */
static enum finding judge(struct same_log *check, const struct record_mark *taken,
                          enum probe_result result, const struct record_mark *found)
{
    /* Retention has deleted it. Or the log is shorter: then the next fetch fails. */
    if (result == PROBE_OUT_OF_RANGE)
        return FOUND_SAME;
    /* It cannot be compared any more. To begin again would repeat every order. */
    if (result == PROBE_DAMAGED && found->offset <= taken->offset)
        return FOUND_SAME;
    if (result == PROBE_RECORD && found->offset == taken->offset)
        return record_mark_is_same(found, taken) ? FOUND_SAME : FOUND_OTHER;
    return is_compacted(check, taken, found) ? FOUND_SAME : FOUND_NONE;
}

/* Looks for a record that was taken. If none is known, the record before the start takes its place:
 * another tracker has processed it. */
static enum finding look_for(struct lane *lane, const struct lane_env *env,
                             struct record_mark *taken)
{
    struct same_log *check = &lane->same_log;
    bool is_known = record_mark_is_known(taken);
    int64_t offset = is_known ? taken->offset : lane->position - 1;
    struct record_mark found;
    enum probe_result result;

    if (offset < 0)
        return FOUND_SAME;
    /* The group may have been moved past a batch at which librdkafka aborts. */
    if (!is_known && lane->position == lane->damage.moved_to)
        return FOUND_SAME;
    check->lost = *taken;
    result = env->source->probe(env->source->self, lane->partition, offset, &found);
    check->is_asking = result == PROBE_OPEN;
    /* The first answers may come late when a broker has just come back. */
    if (result == PROBE_NO_ANSWER && ++check->unanswered % UNANSWERED_LOGGED == 0)
        log_with(env->log, EVENT_OFFSETS_CHECK_DELAYED, NULL, LOG_INT("partition", lane->partition),
                 LOG_INT("from", offset), LOG_INT("to", offset + 1));
    if (result == PROBE_OPEN || result == PROBE_NO_ANSWER)
        return FOUND_NOT_YET;
    check->unanswered = 0;
    if (is_known)
        return judge(check, taken, result, &found);
    if (found.offset == offset)
        *taken = found;
    return FOUND_SAME;
}

/* First the newest record of the last check: if the log was replaced since, the newest one may be
 * of the new log already. That one may also be gone because it is old. */
static enum finding look_for_both(struct lane *lane, const struct lane_env *env,
                                  struct record_mark *newest)
{
    struct same_log *check = &lane->same_log;

    if (record_mark_is_known(&check->last) && !check->is_last_there &&
        check->last.offset != newest->offset) {
        enum finding found = look_for(lane, env, &check->last);

        if (found == FOUND_NOT_YET || found == FOUND_OTHER)
            return found;
        check->is_last_there = true;
    }
    return look_for(lane, env, newest);
}

/* All records that were taken get their lines first: nobody can read those of the old log again. */
static void begin_again(struct lane *lane, struct lane_env *env)
{
    lane_end(lane, env);
    if (!lane_is_idle(lane))
        return;
    lane->placement.last = lane->same_log.lost;
    /* A watch has abandoned its window, and must not continue after a record of it. */
    lane->placement.has_last = !env->policy->watches || lane->same_log.lost.offset < lane->position;
    env->source->set_same_log(env->source->self, lane->partition, false);
}

bool same_log_check(struct lane *lane, struct lane_env *env, const struct journal_port *j)
{
    const struct source *s = env->source;
    struct same_log *check = &lane->same_log;
    struct record_mark newest;

    check->is_asking = false;
    if (!s->must_check_log(s->self, lane->partition))
        return !check->is_replaced; /* the source may pause its checks before the lane is idle */
    if (!check->is_replaced && !find_newest(lane, j, &newest))
        return false;
    switch (check->is_replaced ? FOUND_OTHER : look_for_both(lane, env, &newest)) {
    case FOUND_NOT_YET:
        break;
    case FOUND_SAME:
        *check = same_log_begin(check);
        check->last = newest;
        s->set_same_log(s->self, lane->partition, true);
        return true;
    case FOUND_NONE:
    case FOUND_OTHER:
        check->is_replaced = true;
        begin_again(lane, env);
        break;
    }
    return false;
}
