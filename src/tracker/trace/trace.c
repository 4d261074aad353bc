#include "tracker/trace/trace.h"

#include <stdlib.h>
#include <string.h>

#include "base/json_writer.h"
#include "base/mem.h"
#include "record/log/log_event.h"

#define TURN_MS        100
#define SHORT_TURN_MS  10   /* while a round may end, or the trace may catch up */
#define URGENT_MS      200  /* from the beginning of a round to that of an urgent one */
#define CHECK_MS       1500 /* how long the groups of a round wait for checks of partitions */
#define FULL_MS        5    /* to sleep while the journal catches up */
#define GROUPS_LATE_MS 20000
#define NOTES_MS       3600000 /* they also say when Kafka last listed each group */
#define RELEASE_MS     300
#define BATCH_BYTES    ((size_t)256 << 10)
#define BUSY_BYTES     ((size_t)8 << 10)

void trace_init(struct trace *t, const struct trace_options *options)
{
    int64_t now_ms = clock_mono_ms(options->clock);

    *t = (struct trace){
        .options = *options,
        .env = {.cluster = options->cluster,
                .log = options->log,
                .now_ms = now_ms,
                .wall_ms = clock_wall_ms(options->clock)},
        .survey = {.cluster = options->cluster, .settings = options->settings},
        .survey_began_ms = now_ms - TRACE_SURVEY_MS,
        .file_number = options->journal->file_number(options->journal->self),
        .progress_ms = now_ms,
        .started_ms = now_ms,
        .metrics_ms = now_ms,
    };
    traced_topics_init(&t->topics, options->settings, options->journaled, &t->survey);
    t->topics.redrive_group = options->redrive_group;
    if (options->journaled->groups)
        followed_groups_restore(&t->groups, options->journaled->groups, &t->survey, &t->topics);
}

bool trace_release(struct trace *t)
{
    if (t->surveying && !async_call_end(t->surveying, RELEASE_MS))
        return false;
    survey_release(&t->survey);
    followed_groups_release(&t->groups);
    traced_topics_release(&t->topics);
    recorder_release(&t->options.recorder);
    strbuf_release(&t->env.lines);
    return true;
}

static void read_clock(struct trace *t)
{
    t->env.now_ms = clock_mono_ms(t->options.clock);
    t->env.wall_ms = clock_wall_ms(t->options.clock);
}

/* ---- The journal ---- */

/* Hands the lines over, with the marks of the partitions that they are about. */
static void submit(struct trace *t)
{
    const struct journal_port *j = t->options.journal;
    struct journal_mark *marks = NULL;
    size_t count = 0;

    if (t->env.lines.len == 0)
        return;
    for (size_t i = 0; i < t->topics.count; i++) {
        struct traced_topic *topic = t->topics.items[i];

        for (size_t k = 0; k < topic->reading_count; k++) {
            if (!topic->partitions[k].is_unmarked)
                continue;
            marks = mem_realloc_array(marks, count + 1, sizeof(*marks));
            marks[count++] = reading_mark(&topic->partitions[k]);
            topic->partitions[k].is_unmarked = false;
        }
    }
    t->last_batch = j->submit(j->self, &t->env.lines, marks, count);
    free(marks);
}

static void pause_all(struct trace *t)
{
    for (size_t i = 0; i < t->topics.count; i++)
        for (size_t k = 0; k < t->topics.items[i]->partition_count; k++)
            reading_pause(&t->topics.items[i]->partitions[k], &t->env);
}

/* Stops reading while the journal is blocked. Returns 0, or -1 with `e` if it has failed. */
static int check_journal(struct trace *t, struct err *e)
{
    const struct journal_port *j = t->options.journal;
    struct err why;
    enum journal_state state = j->state(j->self, &why);

    if (state == JOURNAL_FAILED)
        return err_set(e, ERR_RUNTIME, "the journal has failed: %s", why.text);
    if (state == JOURNAL_BLOCKED && !t->is_blocked) {
        log_with(t->env.log, EVENT_JOURNAL_BLOCKED, why.text,
                 LOG_TEXT("remedy", "make room on the disk, or correct the path"));
        pause_all(t);
    }
    if (state == JOURNAL_RUNNING && t->is_blocked)
        log_plain(t->env.log, EVENT_JOURNAL_UNBLOCKED, NULL);
    t->is_blocked = state == JOURNAL_BLOCKED;
    if (t->is_blocked)
        t->progress_ms = t->env.now_ms;
    return 0;
}

/* Each file gets the whole state, so that older files can be deleted. */
static void write_state(struct trace *t)
{
    const struct journal_port *j = t->options.journal;
    unsigned file_number = j->file_number(j->self);
    bool is_new_file = file_number != t->file_number;

    t->file_number = file_number;
    if (is_new_file || (t->topics.has_changed && t->topics.has_listed))
        traced_topics_write(&t->topics, &t->env);
    if (is_new_file)
        followed_groups_write(&t->groups, &t->env);
}

static void note_groups(struct trace *t)
{
    const struct journal_port *j = t->options.journal;
    LOCAL_STRBUF notes = {0};

    if (!t->groups.is_unnoted && t->env.now_ms - t->noted_ms < NOTES_MS)
        return;
    followed_groups_note(&t->groups, &notes);
    j->note_groups(j->self, strbuf_text(&notes));
    t->noted_ms = t->env.now_ms;
}

/* ---- The survey ---- */

static void note_groups_answered(struct trace *t)
{
    if (t->groups_ms == 0 && followed_groups_reading(&t->groups) == 0)
        log_with(t->env.log, EVENT_TRACE_NO_GROUPS, NULL,
                 LOG_INT("visible_groups", (int64_t)t->survey.visible_groups));
    if (t->are_groups_late)
        log_plain(t->env.log, EVENT_TRACE_GROUPS_AVAILABLE, NULL);
    t->are_groups_late = false;
    t->groups_ms = t->env.now_ms;
}

static void take_topics(struct trace *t)
{
    const struct journal_port *j = t->options.journal;
    struct new_topics *new_topics = &t->topics.new_topics;

    t->has_added_topic = traced_topics_take_survey(&t->topics, &t->survey, !t->is_blocked, &t->env);
    t->groups_wait_ms = t->env.now_ms + CHECK_MS;
    if (new_topics->is_unnoted)
        j->note_old_topics(j->self, strbuf_text(&new_topics->old_hashes));
    new_topics->is_unnoted = false;
}

static void take_groups(struct trace *t)
{
    t->groups_wait_ms = 0;
    /* With a new epoch, nobody knows whether the commits are about the old or the new records. */
    if (t->has_added_topic || t->env.has_new_epoch || t->is_blocked) {
        survey_repeat(&t->survey);
        t->has_goals = false;
        t->is_survey_urgent |= !t->is_blocked;
        return;
    }
    write_state(t);
    followed_groups_take_survey(&t->groups, &t->survey, &t->topics, &t->env);
    note_groups(t);
    if (!t->survey.has_all_groups)
        return;
    note_groups_answered(t);
    /* The ends were asked for after the commits. So whoever has read up to them knows all dead
     * letters that a service wrote before these commits. */
    if (!t->has_goals)
        t->has_goals = traced_topics_set_goals(&t->topics);
}

static void begin_survey(struct trace *t)
{
    t->survey.now_ms = t->survey_began_ms = t->env.now_ms;
    t->survey.wall_ms = t->env.wall_ms;
    t->survey.must_list = t->is_survey_urgent;
    t->is_survey_urgent = false;
    t->env.has_new_epoch = false;
    t->env.round++;
    if (!t->options.is_without_thread)
        t->surveying = async_call_begin(survey_run, &t->survey, -1);
    if (t->surveying)
        return;
    survey_run(&t->survey);
    take_topics(t);
}

static void serve_survey(struct trace *t)
{
    int64_t since_ms = t->env.now_ms - t->survey_began_ms;

    if (t->surveying && async_call_is_over(&t->surveying, 0))
        take_topics(t);
    else if (!t->surveying && !t->groups_wait_ms &&
             since_ms >= (t->is_survey_urgent ? URGENT_MS : TRACE_SURVEY_MS))
        begin_survey(t);
    /* A check that is in progress may still find a new epoch. */
    if (t->groups_wait_ms &&
        (t->env.now_ms >= t->groups_wait_ms || !traced_topics_are_checking(&t->topics)))
        take_groups(t);
    if (!t->are_groups_late && !t->is_blocked &&
        t->env.now_ms - (t->groups_ms ? t->groups_ms : t->started_ms) >= GROUPS_LATE_MS) {
        log_plain(t->env.log, EVENT_TRACE_GROUPS_UNAVAILABLE, NULL);
        t->are_groups_late = true;
    }
}

/* ---- Records ---- */

static void take_record(struct trace *t, struct traced_topic *topic, struct reading *r,
                        const struct message *m)
{
    if (!recorder_write(&t->options.recorder, &t->topics, topic, r, m, &t->env)) {
        reading_pause(r, &t->env);
        return;
    }
    if (t->options.recorder.named_group)
        followed_groups_note_named(&t->groups, t->options.recorder.named_group, t->options.settings,
                                   &t->env);
    reading_advance(r, m);
    t->records++;
    t->progress_ms = t->env.now_ms;
}

static void take_result(struct trace *t, enum cluster_read result, const struct message *m,
                        const struct err *why)
{
    struct traced_topic *topic = t->recent;
    struct reading *r;

    if (!topic || strcmp(topic->name, m->topic) != 0)
        topic = t->recent = traced_topics_find(&t->topics, m->topic);
    r = &topic->partitions[m->partition]; /* only what was started comes */
    if (reading_take(r, result, m, &t->env))
        take_record(t, topic, r, m);
    if (result == CLUSTER_READ_DENIED)
        traced_topics_set_problem(&t->topics, topic, TOPIC_DENIED, &t->env);
    else if (topic->problem == TOPIC_DENIED &&
             (result == CLUSTER_READ_RECORD || result == CLUSTER_READ_END))
        traced_topics_set_problem(&t->topics, topic, TOPIC_READABLE, &t->env);
    if (result == CLUSTER_READ_FAILED)
        log_with(t->env.log, EVENT_KAFKA_PARTITION_ERROR, why->text, LOG_TEXT("topic", m->topic),
                 LOG_INT("partition", m->partition));
    t->env.has_new_epoch |= r->was_refused && r->high < r->next; /* the next round will find it */
    t->is_survey_urgent |= r->was_refused || t->env.has_new_epoch;
    t->has_goals &= !t->env.has_new_epoch;
}

/* Reads until nothing comes at once, or the batch is full. */
static void read_records(struct trace *t)
{
    const struct cluster *c = t->env.cluster;
    int timeout_ms =
        t->surveying || t->is_survey_urgent || !t->is_caught_up ? SHORT_TURN_MS : TURN_MS;
    enum cluster_read result;
    struct message m;
    struct err why;

    while (t->env.lines.len < BATCH_BYTES &&
           (result = c->read(c->self, &m, timeout_ms, &why)) != CLUSTER_READ_NOTHING) {
        if (timeout_ms > 0)
            read_clock(t);
        timeout_ms = 0;
        take_result(t, result, &m, &why);
        if (t->env.lines.len >= BUSY_BYTES && t->env.lines.cap < BATCH_BYTES) /* grow only once */
            strbuf_reserve(&t->env.lines, BATCH_BYTES);
        if (result != CLUSTER_READ_RECORD && result != CLUSTER_READ_END)
            break; /* starting and stopping take time */
    }
}

/* ---- Metrics ---- */

static int64_t lag_of(const struct traced_topic *topic)
{
    int64_t sum = topic->is_known ? 0 : -1;

    for (size_t k = 0; k < topic->partition_count && sum >= 0 && !topic->problem; k++) {
        int64_t lag = reading_lag(&topic->partitions[k]);

        sum = lag < 0 ? -1 : sum + lag;
    }
    return sum;
}

int64_t trace_lag(const struct trace *t)
{
    int64_t sum = 0;

    for (size_t i = 0; i < t->topics.count && sum >= 0; i++) {
        int64_t lag = lag_of(t->topics.items[i]);

        sum = lag < 0 ? -1 : sum + lag;
    }
    return sum;
}

static void write_open_transaction(const struct trace *t, struct json_writer *w)
{
    struct open_transaction all = {0};

    for (size_t i = 0; i < t->topics.count; i++) {
        const struct traced_topic *topic = t->topics.items[i];

        for (size_t k = 0; k < topic->partition_count; k++) {
            const struct reading *r = &topic->partitions[k];

            if (r->is_held)
                open_transaction_add(&all, topic->name, r->partition, t->env.now_ms - r->held_ms,
                                     r->high - r->read_to);
        }
    }
    open_transaction_write(&all, w);
}

void trace_write_metrics(const struct trace *t, struct strbuf *out)
{
    const struct journal_port *j = t->options.journal;
    struct json_writer w = json_writer_on(out);
    int64_t now_ms = t->env.now_ms;

    json_begin_object(&w, NULL);
    json_int(&w, "uptime_seconds", (now_ms - t->started_ms) / 1000);
    json_int(&w, "records_journaled", t->records);
    json_bool(&w, "caught_up", t->is_caught_up);
    json_known(&w, "groups_age_ms", t->groups_ms ? now_ms - t->groups_ms : -1);
    json_int(&w, "fsync_ms_max", j->take_fsync_ms_max(j->self));
    json_begin_array(&w, "topics");
    for (size_t i = 0; i < t->topics.count; i++) {
        const struct traced_topic *topic = t->topics.items[i];

        json_begin_object(&w, NULL);
        json_string(&w, "name", topic->name);
        json_known(&w, "lag", topic->problem ? -1 : lag_of(topic));
        json_end_object(&w);
    }
    json_end_array(&w);
    write_open_transaction(t, &w);
    json_number(
        &w, "messages_per_second",
        1000.0 * (double)(t->records - t->metrics_records) / (double)(now_ms - t->metrics_ms), 2);
    json_known(&w, "lag", trace_lag(t));
    json_end_object(&w);
}

/* The trace has caught up when it has reached its goals, and their lines are durable. */
static bool check_goals(struct trace *t)
{
    const struct journal_port *j = t->options.journal;

    if (!t->has_goals) {
        t->goal_batch = 0;
    } else if (t->goal_batch == 0 && traced_topics_are_at_goals(&t->topics)) {
        t->goal_batch = t->last_batch;
        j->flush_soon(j->self);
    }
    return t->goal_batch > 0 && j->durable(j->self) >= t->goal_batch;
}

static void report(struct trace *t)
{
    bool has_caught_up = !t->is_caught_up && check_goals(t);
    LOCAL_STRBUF text = {0};

    t->is_caught_up |= has_caught_up;
    if (!has_caught_up && t->env.now_ms - t->metrics_ms < t->options.metrics_interval_ms)
        return;
    trace_write_metrics(t, &text);
    log_with(t->env.log, EVENT_TRACKER_METRICS, NULL, LOG_JSON(NULL, text.data));
    t->metrics_ms = t->env.now_ms;
    t->metrics_records = t->records;
}

/* ---- A turn ---- */

int trace_turn(struct trace *t, struct err *e)
{
    const struct journal_port *j = t->options.journal;
    bool is_full = j->buffered_bytes(j->self) >= t->options.max_buffered_bytes;

    read_clock(t);
    if (check_journal(t, e) < 0)
        return -1;
    serve_survey(t);
    write_state(t);
    /* A blocked journal has stopped all partitions. Then `read` only serves the client. */
    if (is_full && !t->is_blocked)
        j->flush_soon(j->self);
    else
        read_records(t);
    traced_topics_note_held(&t->topics, !t->is_caught_up, &t->env);
    write_state(t);
    submit(t);
    report(t);
    return is_full ? FULL_MS : 0;
}
