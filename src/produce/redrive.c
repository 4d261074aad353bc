#include "produce/redrive.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "produce/redrive_settle.h"

#define MAX_SLEEP_MS  200
#define FULL_SLEEP_MS 10              /* a report wakes the caller earlier */
#define BURST         500             /* max. steps in a turn */
#define CATCH_UP_US   INT64_C(200000) /* max. time to catch up with the rate */

/* Kafka's own error may blame the cluster, if the user may write to no topic at all. */
static const char NO_WRITE[] =
    "no WRITE permission; allow this user WRITE on that topic (kafka-acls), or use another user";

void redrive_init(struct redrive *r, const struct redrive_policy *policy,
                  const struct dead_letters *letters, const struct sink *sink,
                  const struct log *log, int64_t now_ms)
{
    *r = (struct redrive){
        .policy = *policy, .letters = letters, .sink = sink, .log = log, .due_us = now_ms * 1000};
}

/* ---- storing ---- */

/* A progress that refers to the saved sends cannot describe any others. */
static void save_sends(struct redrive *r)
{
    struct redrive_witness *w = &r->policy.witness;

    if (!w->save || w->save(w->self))
        return;
    w->save = NULL;
    r->is_unsaved = r->policy.must_save;
    for (size_t i = 0; i < r->partition_count; i++) {
        r->is_unsaved |= r->partitions[i].is_brief;
        if (!r->partitions[i].is_brief)
            r->partitions[i].sends = NULL;
    }
    if (r->is_unsaved)
        redrive_stop(r);
}

/* Stores what was settled; at first what was committed before, so that it does not expire. */
static void store_progress(struct redrive *r)
{
    if (!r->has_begun || r->policy.is_dry)
        return;
    save_sends(r);
    for (size_t i = 0; i < r->partition_count; i++)
        r->partitions[i].settled = r->partitions[i].next;
    for (uint64_t tag = r->next_tag; tag-- > r->first_tag;) { /* the oldest in flight counts */
        const struct redrive_sent *s = &r->window[tag % REDRIVE_WINDOW];

        if (!s->is_reported)
            r->partitions[s->partition].settled = s->offset;
    }
    for (size_t i = 0; i < r->partition_count; i++) {
        struct redrive_partition *p = &r->partitions[i];
        LOCAL_STRBUF text = {0};
        int64_t first;

        if (p->settled <= p->stored)
            continue;
        redrive_partition_describe(p, p->settled, &text, &first);
        /* A longer description becomes shorter when the records in flight are acknowledged. */
        if (text.len <= REDRIVE_PROGRESS_MAX_BYTES) {
            r->letters->store(r->letters->self, p->partition, first, strbuf_text(&text));
            p->stored = p->settled;
        }
    }
}

/* ---- the start ---- */

static int begin(struct redrive *r, struct err *e)
{
    struct dead_letter_partition *list;
    size_t count = r->has_begun ? 0 : r->letters->partitions(r->letters->self, &list);

    if (count == 0)
        return 0;
    r->partitions = mem_alloc_array(count, sizeof(*r->partitions));
    for (size_t i = 0; i < count; i++) {
        if (redrive_partition_begin(&r->partitions[r->partition_count++], &list[i], r->log, e) < 0)
            return -1;
        r->partitions[i].sends = r->policy.witness.save ? r->policy.record.journal.sends : NULL;
    }
    r->letters->begin(r->letters->self);
    r->has_begun = true;
    return 0;
}

/* ---- records with several dead letters ---- */

/* A value of `sent_records`. Two services may have refused the same record. Both get it again when
 * it is sent once. */
struct record_state {
    bool is_sent;    /* or in flight */
    bool has_failed; /* at least once */
};

static struct record_state state_of(const struct redrive *r, uint64_t identity)
{
    const struct hash_table *all = r->policy.sent_records;
    const struct record_state *state =
        all ? hash_table_find(all, &identity, sizeof(identity)) : NULL;

    return state ? *state : (struct record_state){0};
}

static void set_sent(struct redrive *r, uint64_t identity, bool is_sent)
{
    struct record_state *state;

    if (!identity || !r->policy.sent_records)
        return;
    state = hash_table_get(r->policy.sent_records, &identity, sizeof(identity), sizeof(*state));
    state->is_sent = is_sent;
    state->has_failed |= !is_sent;
}

/* ---- reports ---- */

/* After an error that is not the record's own, nothing more is sent to its topic. */
static void fail_one(struct redrive *r, const struct redrive_sent *sent,
                     const struct sink_report *report)
{
    struct redrive_partition *p = &r->partitions[sent->partition];
    struct redrive_topic *t = &r->topics[sent->topic];
    bool is_topic_error = report->status == SINK_ERROR;

    r->counts.failed++;
    redrive_count_at(&t->failed, p, sent->offset);
    redrive_partition_reopen(p, sent->offset);
    set_sent(r, sent->identity, false);
    if (t->failed.count == 1 || (is_topic_error && t->state != REDRIVE_TOPIC_UNAVAILABLE))
        utf8_copy(t->why, sizeof(t->why), report->is_denied ? NO_WRITE : report->text);
    if (is_topic_error)
        t->state = REDRIVE_TOPIC_UNAVAILABLE;
}

/* When a second dead letter is the oldest in the window, the fate of its record is known. */
static void advance_window(struct redrive *r)
{
    for (; r->first_tag < r->next_tag; r->first_tag++) {
        const struct redrive_sent *s = &r->window[r->first_tag % REDRIVE_WINDOW];

        if (!s->is_reported && !s->is_second)
            return;
        r->partitions[s->partition].in_flight -= s->is_second;
        if (s->is_second && state_of(r, s->identity).has_failed)
            redrive_partition_reopen(&r->partitions[s->partition], s->offset);
    }
}

static void take_reports(struct redrive *r)
{
    struct sink_report report;

    while (r->sink && r->sink->next_report(r->sink->self, &report)) {
        struct redrive_sent *sent = &r->window[report.tag % REDRIVE_WINDOW];

        sent->is_reported = true;
        r->partitions[sent->partition].in_flight--;
        if (r->policy.witness.reported)
            r->policy.witness.reported(r->policy.witness.self, &report);
        if (report.status == SINK_OK)
            r->counts.acknowledged++;
        else
            fail_one(r, sent, &report);
    }
    advance_window(r);
}

/* ---- reading ---- */

/* A second dead letter of a record has no line of its own: see read_actions. */
static void pass_held(struct redrive *r, struct redrive_partition *p)
{
    struct redrive_traits afterwards = r->record.traits;
    const char *named = afterwards.original_place;

    afterwards.is_recorded =
        p->sends && (!r->is_held_twice || (!r->policy.record.to && named &&
                                           strcmp(named, redrive_record_origin(&r->record)) == 0));
    redrive_partition_pass(p, &afterwards);
}

/* Holds a record that has to be sent, and settles all others. */
static void take_message(struct redrive *r, size_t partition, struct message *m)
{
    struct redrive_partition *p = &r->partitions[partition];
    uint64_t identity;

    arena_reset(&r->arena);
    r->is_held_twice = false;
    r->letters->read_headers(r->letters->self, m, &r->arena);
    redrive_record_judge(&r->policy.record, m, &r->arena, &r->record);
    if (redrive_settle(r, p, m->offset)) {
        redrive_partition_advance(p, m->offset + 1);
        r->letters->release(r->letters->self, m);
        return;
    }
    identity = redrive_record_identity(&r->record);
    r->is_held_twice = state_of(r, identity).is_sent;
    pass_held(r, p);
    redrive_record_build(&r->record, &r->arena, &r->held);
    if (r->policy.record.edited)
        redrive_record_edit(&r->held, r->policy.record.edited, &r->arena);
    r->held_as = (struct redrive_sent){.partition = partition,
                                       .topic = redrive_topic_of_record(r),
                                       .offset = m->offset,
                                       .identity = identity,
                                       .is_second = r->is_held_twice};
    if (r->policy.record.to) {
        r->held.topic = r->policy.record.to;
        r->held.partition = -1;
    }
}

static bool read_partition(struct redrive *r, size_t partition)
{
    struct redrive_partition *p = &r->partitions[partition];
    struct message m;

    switch (r->letters->fetch(r->letters->self, p->partition, &m)) {
    case FETCH_NOTHING:
        return false;
    case FETCH_END:
        /* After compaction this may be beyond our end. If a new leader lags it is before our end,
         * and the missing records still come. */
        redrive_partition_advance(p, m.offset);
        return true;
    case FETCH_MESSAGE:
        break;
    }
    if (m.offset >= p->next && m.offset < p->end) {
        take_message(r, partition, &m);
    } else {
        redrive_partition_advance(p, m.offset);
        r->letters->release(r->letters->self, &m);
    }
    return true;
}

/* Returns true if the partition can be read now. It is given up when its description has no room
 * for another open dead letter: without a description, the next run would send all again. */
static bool may_read(struct redrive *r, struct redrive_partition *p)
{
    enum redrive_room room = p->is_read ? REDRIVE_ROOM_NONE : redrive_partition_room(p);

    if (room == REDRIVE_ROOM_LITTLE)
        store_progress(r);
    if (p->is_read || room != REDRIVE_ROOM_NONE)
        return !p->is_read && !r->is_ended;
    if (p->in_flight == 0) {
        p->is_read = true;
        redrive_count_at(&r->full, p, p->next);
    }
    return false;
}

/* Reads one record, from another partition each time. Returns false if no partition has one. */
static bool read_one(struct redrive *r)
{
    for (size_t i = 0; i < r->partition_count; i++) {
        size_t partition = (r->next_partition + i) % r->partition_count;

        if (may_read(r, &r->partitions[partition]) && read_partition(r, partition)) {
            r->next_partition = partition + 1;
            return true;
        }
    }
    return false;
}

/* ---- sending ---- */

static void drop_held(struct redrive *r)
{
    if (r->held.handle)
        r->letters->release(r->letters->self, &r->held);
    r->held.handle = NULL;
}

static void note_held(struct redrive *r)
{
    set_sent(r, r->held_as.identity, true);
    r->headerless += r->record.may_lack_headers && r->held.header_count == 0;
    r->unjudged += !r->record.traits.journal_ms;
}

static void settle_held(struct redrive *r, enum redrive_fate fate)
{
    if (fate == REDRIVE_SEND)
        note_held(r);
    redrive_count_letter(r, fate);
    redrive_partition_advance(&r->partitions[r->held_as.partition], r->held.offset + 1);
    drop_held(r);
}

static void enter_window(struct redrive *r)
{
    r->window[r->next_tag++ % REDRIVE_WINDOW] = r->held_as;
    r->partitions[r->held_as.partition].in_flight++;
}

static void settle_second(struct redrive *r)
{
    enter_window(r);
    advance_window(r);
    settle_held(r, REDRIVE_RESENT);
}

static void note_sent(struct redrive *r)
{
    if (r->policy.witness.taken)
        r->policy.witness.taken(r->policy.witness.self, &r->record, r->next_tag);
    enter_window(r);
    r->counts.sent++;
    if (r->policy.max > 0 && r->counts.sent >= r->policy.max)
        r->is_ended = true;
}

static void use_rate(struct redrive *r, int64_t now_ms)
{
    int64_t now_us = now_ms * 1000;

    if (r->policy.rate <= 0)
        return;
    if (r->due_us < now_us - CATCH_UP_US)
        r->due_us = now_us - CATCH_UP_US;
    r->due_us += 1000000 / r->policy.rate;
}

/* Returns 0 if the held record was sent or refused, or how many milliseconds it has to wait. */
static int send_held(struct redrive *r, int64_t now_ms)
{
    int64_t wait_ms = (r->due_us - now_ms * 1000 + 999) / 1000;
    struct sink_report failure;

    if (wait_ms > 0)
        return wait_ms < MAX_SLEEP_MS ? (int)wait_ms : MAX_SLEEP_MS;
    switch (r->sink->send(r->sink->self, &r->held, r->next_tag, &failure)) {
    case SEND_FULL:
        return FULL_SLEEP_MS;
    case SEND_TAKEN:
        note_sent(r);
        use_rate(r, now_ms);
        settle_held(r, REDRIVE_SEND);
        break;
    case SEND_FAILED:
        settle_held(r, REDRIVE_SEND);
        fail_one(r, &r->held_as, &failure);
        break;
    }
    return 0;
}

static int find_topic(struct redrive *r, struct redrive_topic *t)
{
    struct err e = {0};
    int found = r->letters->find_topic(r->letters->self, t->name, &e);

    if (found == 0)
        return MAX_SLEEP_MS; /* the answer wakes the caller earlier */
    t->state = found > 0 ? REDRIVE_TOPIC_THERE : REDRIVE_TOPIC_UNAVAILABLE;
    if (found < 0)
        utf8_copy(t->why, sizeof(t->why), e.text);
    return 0;
}

static void leave_held(struct redrive *r, struct redrive_topic *t)
{
    struct redrive_partition *p = &r->partitions[r->held_as.partition];

    r->counts.failed++;
    redrive_count_at(&t->failed, p, r->held.offset);
    /* A rule would also cover later dead letters that name this topic and go to another one. */
    if (r->policy.record.takes_foreign)
        redrive_partition_leave(p, r->held.offset, &r->record.traits, "");
    else
        redrive_partition_leave_all(p, r->held.offset, REDRIVE_BY_TOPIC, &r->record.traits);
    settle_held(r, REDRIVE_NO_TOPIC);
}

/* Returns 0 if the held record is settled or the state of its topic has changed, or how many
 * milliseconds it has to wait. */
static int serve_held(struct redrive *r, int64_t now_ms)
{
    struct redrive_topic *t = &r->topics[r->held_as.topic];

    if (t->state == REDRIVE_TOPIC_UNKNOWN)
        return find_topic(r, t);
    if (t->state == REDRIVE_TOPIC_UNAVAILABLE)
        leave_held(r, t);
    else if (r->is_held_twice)
        settle_second(r);
    else if (r->policy.is_dry)
        settle_held(r, REDRIVE_SEND);
    else
        return send_held(r, now_ms);
    return 0;
}

/* Sends the held record, or reads the next one. Returns 0, or how many milliseconds to wait. */
static int step(struct redrive *r, int64_t now_ms)
{
    if (r->next_tag - r->first_tag == REDRIVE_WINDOW)
        return FULL_SLEEP_MS;
    if (!r->held.handle && !read_one(r))
        return MAX_SLEEP_MS;
    return r->held.handle ? serve_held(r, now_ms) : 0;
}

/* ---- the run ---- */

int redrive_turn(struct redrive *r, int64_t now_ms, struct err *e)
{
    int wait_ms = 0;

    if (r->letters->serve(r->letters->self, e) < 0 || begin(r, e) < 0)
        return -1;
    take_reports(r);
    for (int i = 0; i < BURST && wait_ms == 0 && !r->is_ended; i++)
        wait_ms = step(r, now_ms);
    store_progress(r);
    return r->is_ended && wait_ms == 0 ? MAX_SLEEP_MS : wait_ms;
}

bool redrive_is_done(const struct redrive *r)
{
    if (r->held.handle || r->first_tag < r->next_tag)
        return false;
    for (size_t i = 0; i < r->partition_count && !r->is_ended; i++)
        if (!r->partitions[i].is_read)
            return false;
    return r->is_ended || r->has_begun;
}

void redrive_end(struct redrive *r)
{
    drop_held(r);
    for (; r->first_tag < r->next_tag; r->first_tag++) {
        const struct redrive_sent *s = &r->window[r->first_tag % REDRIVE_WINDOW];

        if (!s->is_reported)
            redrive_partition_reopen(&r->partitions[s->partition], s->offset);
    }
    store_progress(r);
}

void redrive_stop(struct redrive *r)
{
    r->is_ended = true;
    drop_held(r);
}

int64_t redrive_topic_count(const struct redrive_topic *t, enum redrive_fate fate)
{
    int64_t count = 0;

    for (int reason = 0; reason < RECORD_REASON_COUNT; reason++)
        count += t->counts[reason][fate];
    return count;
}

static int compare_names(const void *a, const void *b)
{
    return strcmp(((const struct redrive_topic *)a)->name, ((const struct redrive_topic *)b)->name);
}

void redrive_write_table(struct redrive *r, struct strbuf *out)
{
    static const char *const fates[REDRIVE_FATES] = {
        [REDRIVE_SEND] = "to send",
        [REDRIVE_NO_TOPIC] = "undeliverable",
        [REDRIVE_OVER_LIMIT] = "over --max-replays",
        [REDRIVE_NO_VALUE] = "incomplete",
        [REDRIVE_DISMISSED] = "dismissed",
        [REDRIVE_OUTDATED] = "outdated",
        [REDRIVE_UNJUDGED] = "not in the journal",
        [REDRIVE_RESENT] = "sent again already",
        [REDRIVE_CLOSED] = "closed",
        [REDRIVE_ALTERED] = "not the original",
        [REDRIVE_UNTRACED] = "topic unknown",
        [REDRIVE_OTHER_PROGRAM] = "of another program",
        [REDRIVE_FOREIGN] = "not a dead letter",
    };

    if (r->topic_count > 0)
        qsort(r->topics, r->topic_count, sizeof(*r->topics), compare_names);
    strbuf_addf(out, "%9s  %-11s  %-18s  topic\n", "records", "reason", "");
    for (int reason = 0; reason < RECORD_REASON_COUNT; reason++)
        for (size_t i = 0; i < r->topic_count; i++)
            for (int fate = 0; fate < REDRIVE_FATES; fate++)
                if (r->topics[i].counts[reason][fate] > 0)
                    strbuf_addf(out, "%9" PRId64 "  %-11s  %-18s  %s\n",
                                r->topics[i].counts[reason][fate],
                                record_reason_name((enum record_reason)reason), fates[fate],
                                r->topics[i].name);
}

int64_t redrive_in_flight(const struct redrive *r)
{
    return r->sink ? (int64_t)r->sink->in_flight(r->sink->self) : 0;
}

void redrive_release(struct redrive *r)
{
    for (size_t i = 0; i < r->partition_count; i++)
        redrive_partition_release(&r->partitions[i]);
    for (size_t i = 0; i < r->topic_count; i++)
        free(r->topics[i].name);
    strbuf_release(&r->altered.names);
    free(r->topics);
    free(r->partitions);
    arena_release(&r->arena);
    *r = (struct redrive){0};
}
