/* A round has these steps:
 *
 *   check     Every few seconds: is the topic there, and still the same one?
 *   send      The actions for trackers first, then the reports, then a block of the other actions.
 *   receive   Actions go into the files. Reports go into the news, for a watcher.
 *   save      The positions.
 *
 * A position moves only after Kafka or the disk has the lines. So a kill may repeat a line, which
 * its receivers recognize, but never loses one. */

#include "tracker/relay/courier.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/time_units.h"
#include "tracker/relay/outbox.h"

#define WAIT_MS     200 /* for a record; the files are looked at as often */
#define CHECK_MS    3000
#define RETRY_MS    500
#define REFUSED_MS  3000  /* in its place, if somebody has to repair the cause */
#define SAVE_MS     10000 /* if only reports were read */
#define ROUND_BYTES ((size_t)4 << 20)
#define RECORD_COST 200 /* in addition to its value */

static bool is_watcher(const struct courier *c)
{
    return c->state.role == ROLE_WATCHER;
}

static bool is_due(const struct courier *c, const struct courier_task *task)
{
    return c->is_last || clock_mono_ms(c->clock) >= task->due_ms;
}

static void fail(const struct courier *c, struct courier_task *task, const struct err *e)
{
    task->error = *e;
    task->due_ms = clock_mono_ms(c->clock) + (e->kind == ERR_USAGE ? REFUSED_MS : RETRY_MS);
}

static void save_in_this_round(struct courier *c)
{
    c->is_unsaved = true;
    c->saving.due_ms = 0;
}

/* ---- check ---- */

static void begin_again(struct courier *c)
{
    c->state.read = c->checked = (struct read_position){0};
    c->state.recreated_ms = clock_wall_ms(c->clock);
    c->next = 0;
    c->news.was_recreated = true;
    save_in_this_round(c);
}

/* A new topic may have grown past our position already. But then even its first record is newer
 * than all that we had read at the last check. */
static bool is_recreated(const struct courier *c, const struct action_topic_offsets *now)
{
    if (now->end < c->state.read.next)
        return true;
    if (c->checked.newest_ms == 0)
        return false;
    return now->first_newer == now->first && now->first < c->checked.next;
}

static int check(struct courier *c, struct err *e)
{
    struct action_topic_offsets now;

    if (clock_mono_ms(c->clock) < c->check_due_ms)
        return 0;
    if (c->topic.find_offsets(c->topic.self, c->checked.newest_ms, &now, e) < 0)
        return -1;
    if (is_recreated(c, &now))
        begin_again(c);
    c->checked = c->state.read;
    c->next = MAX(c->next, now.first);
    c->end = now.end;
    c->check_due_ms = clock_mono_ms(c->clock) + CHECK_MS;
    return 0;
}

/* ---- send ---- */

static int64_t write_records(const struct courier *c, const struct strbuf *records, struct err *e)
{
    return records->len > 0 ? c->topic.write(c->topic.self, c->key.data, records, e) : 0;
}

/* Returns 1 if the stream has more, 0, or -1 with `e`. */
static int send_stream(struct courier *c, enum relay_stream stream, struct err *e)
{
    struct sent_position *position = &c->state.sent[stream];
    struct outbox o = {.journal = c->journal, .stream = stream, .position = *position};
    int more = outbox_fill(&o, clock_wall_ms(c->clock), e);
    int64_t end = more < 0 ? -1 : write_records(c, &o.records, e);

    strbuf_release(&o.records);
    if (end < 0)
        return -1;
    c->is_unsaved |= o.position.cursor.offset != position->cursor.offset;
    *position = o.position;
    if (end > 0)
        save_in_this_round(c);
    if (o.newest_ms > 0 && stream == STREAM_FOR_TRACKERS) {
        c->news.sent_ms = MAX(c->news.sent_ms, o.newest_ms);
        c->news.sent_to = end;
        c->news.sent_bytes = position->cursor.offset;
    }
    return more;
}

/* A command may have many lines, and counts as sent only with its last one. */
static int send_for_trackers(struct courier *c, struct err *e)
{
    int more;

    while ((more = send_stream(c, STREAM_FOR_TRACKERS, e)) > 0)
        ;
    if (more < 0)
        c->news.sent_ms = 0;
    return more;
}

/* Returns as send_stream does. A closing follows its dismissals, as it does on the disk. */
static int send_all(struct courier *c, struct err *e)
{
    int more;

    if (send_for_trackers(c, e) < 0 || write_records(c, &c->reports, e) < 0)
        return -1;
    strbuf_release(&c->reports);
    more = send_stream(c, STREAM_OF_DISMISSALS, e);
    return more != 0 ? more : send_stream(c, STREAM_OF_OTHERS, e);
}

/* Returns true if more is to be sent at once. */
static bool try_sending(struct courier *c)
{
    struct err e = {0};
    int more;

    if (!is_due(c, &c->writing))
        return false;
    more = send_all(c, &e);
    c->writing = (struct courier_task){0};
    if (more < 0)
        fail(c, &c->writing, &e);
    return more > 0;
}

/* ---- receive ---- */

static void take_error(struct courier_news *news, struct deferred_error error)
{
    error.text = arena_strdup(&news->arena, error.text);
    error.summary = arena_strdup(&news->arena, error.summary);
    *array_add(&news->errors) = error;
}

/* The sender's clock counts only for a record that may have been in the topic for long. */
static void take_status(struct courier *c, const struct member_status *s, const struct message *m)
{
    int64_t wall_ms = clock_wall_ms(c->clock);
    bool was_missed = !c->has_read && m->offset >= c->state.read.next;

    *array_add(&c->news.statuses) = (struct heard_status){
        *s, c->has_read ? wall_ms : MIN(wall_ms, m->timestamp_ms), was_missed};
}

/* Each new action is stamped later than all others, so one from next year would spoil them all. */
static enum relay_kind judge_action(const struct courier *c, const struct action *a)
{
    if (a->at_ms > clock_wall_ms(c->clock) + DAY_MS)
        return RELAY_DAMAGED;
    if (action_is_for_tracker(a->kind) && strcmp(a->group, c->state.group) != 0)
        return RELAY_FOREIGN;
    return RELAY_ACTION;
}

static void take_new(struct courier *c, const struct relay_record *r, int64_t offset)
{
    enum relay_kind kind = r->kind == RELAY_ACTION ? judge_action(c, &r->action) : r->kind;

    if (kind == RELAY_ACTION) {
        arrivals_add(&c->arrivals, &r->action);
        c->news.has_action |= action_is_for_tracker(r->action.kind);
    } else if (kind == RELAY_STATUS) {
        c->news.has_outage |= hold_is_outage(r->status.hold.reason);
    } else if (kind == RELAY_DAMAGED) {
        c->news.damaged++;
        c->news.damaged_offset = offset;
    } else if (kind == RELAY_FOREIGN) {
        c->news.foreign++;
    }
}

static void take_record(struct courier *c, const struct message *m)
{
    struct relay_record r = {.kind = RELAY_FOREIGN};

    if (m->key_len == c->key.len && memcmp(m->key, c->key.data, m->key_len) == 0)
        relay_record_read(&r, m->value, m->value_len);
    if (r.kind == RELAY_ERROR && is_watcher(c))
        take_error(&c->news, r.error);
    else if (r.kind == RELAY_STATUS && is_watcher(c))
        take_status(c, &r.status, m);
    else if (m->offset >= c->state.read.next)
        take_new(c, &r, m->offset);
    relay_record_release(&r);
}

/* The times of its records are unknown, and is_recreated must not take them for newer ones. A
 * watcher reads the topic again at each start, but reports a batch only once. */
static void skip_batch(struct courier *c, struct read_position *to, int64_t end)
{
    int64_t from = MAX(to->next, c->state.read.next);

    if (end <= from)
        return;
    to->newest_ms = MAX(to->newest_ms, clock_wall_ms(c->clock));
    c->news.batch = (struct damaged_range){.from = from, .to = end};
    c->news.damaged += end - from;
    c->news.damaged_offset = end - 1;
}

/* Moves `to` past what it has read. Returns 1 if Kafka has answered, 0, or -1 with `e`. */
static int read_records(struct courier *c, int wait_ms, struct read_position *to, struct err *e)
{
    size_t bytes = 0;

    while (bytes < ROUND_BYTES) {
        struct message m = {0};
        enum action_topic_read got =
            c->topic.read(c->topic.self, to->next, bytes > 0 ? 0 : wait_ms, &m, e);

        if (got == ACTION_TOPIC_ERROR)
            return -1;
        if (got == ACTION_TOPIC_NOTHING)
            break;
        if (m.offset < to->next) { /* the topic seems to be a new one */
            c->check_due_ms = 0;
            break;
        }
        bytes += m.value_len + RECORD_COST;
        if (got == ACTION_TOPIC_DAMAGED)
            skip_batch(c, to, m.offset);
        to->next = m.offset;
        if (got != ACTION_TOPIC_RECORD)
            break;
        take_record(c, &m);
        to->next++;
        to->newest_ms = MAX(to->newest_ms, m.timestamp_ms);
    }
    return bytes > 0;
}

static int receive(struct courier *c, int wait_ms, struct err *e)
{
    struct read_position to = {c->next, c->state.read.newest_ms};
    int answered = read_records(c, wait_ms, &to, e);

    if (c->arrivals.waiting.count > 0)
        save_in_this_round(c);
    if (arrivals_store(&c->arrivals, e) < 0) {
        c->news.has_action = false;
        c->news.foreign = c->news.damaged = 0; /* they come again */
        return -1;
    }
    c->next = to.next;
    if (to.next > c->state.read.next) {
        c->state.read = to;
        c->is_unsaved = true;
    }
    if (answered > 0) {
        c->reading = (struct courier_task){0};
        c->has_read |= c->next >= c->end;
    }
    if (c->has_read && !c->state.is_complete) {
        c->state.is_complete = true;
        save_in_this_round(c);
    }
    return answered;
}

/* ---- the round ---- */

static void fail_reading(struct courier *c, const struct err *e)
{
    fail(c, &c->reading, e);
    c->check_due_ms = 0;
}

static void exchange(struct courier *c)
{
    bool can_read = is_due(c, &c->reading);
    struct err e = {0};
    bool has_more;

    c->is_idle = !can_read;
    if (!can_read)
        return;
    if (check(c, &e) < 0) {
        fail_reading(c, &e);
        return;
    }
    has_more = try_sending(c);
    if (receive(c, has_more ? 0 : WAIT_MS, &e) < 0)
        fail_reading(c, &e);
}

static void save(struct courier *c)
{
    struct err e = {0};

    if (!c->is_unsaved || !is_due(c, &c->saving))
        return;
    c->saving = (struct courier_task){.due_ms = clock_mono_ms(c->clock) + SAVE_MS};
    c->is_unsaved = relay_file_write(c->journal, &c->state, &e) < 0;
    if (c->is_unsaved)
        fail(c, &c->saving, &e);
}

static void release_news(struct courier_news *news)
{
    free(news->errors.items);
    free(news->statuses.items);
    free(news->members.items);
    arena_release(&news->arena);
    *news = (struct courier_news){0};
}

void courier_run_round(struct courier *c)
{
    release_news(&c->news);
    if (c->wants_members)
        c->topic.list_members(c->topic.self, &c->news.members, &c->news.no_members);
    if (!c->is_last)
        exchange(c);
    else if (c->reading.error.kind == ERR_NONE)
        try_sending(c);
    save(c);
}

/* A watcher keeps the reports only in memory, so it reads them all again. */
void courier_init(struct courier *c, const char *journal, const struct relay_state *state,
                  struct action_topic topic, const struct clock *clock)
{
    *c = (struct courier){.journal = journal,
                          .topic = topic,
                          .clock = clock,
                          .state = *state,
                          .checked = state->read,
                          .is_unsaved = true};
    c->next = is_watcher(c) ? 0 : state->read.next;
    c->arrivals =
        (struct arrivals){.journal = journal, .group = c->state.group, .keeps_all = is_watcher(c)};
    relay_record_write_key(state->topic, state->group, &c->key);
}

void courier_release(struct courier *c)
{
    release_news(&c->news);
    arrivals_release(&c->arrivals);
    strbuf_release(&c->reports);
    strbuf_release(&c->key);
}
