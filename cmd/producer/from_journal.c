/* --from-journal: sends the journal's copies of refused records whose dead letters are gone.
 *
 *     list the open refusals --> look for their dead letters in Kafka --> send the others
 *
 * There is no progress in Kafka for these. Only the file of actions keeps the next run from sending
 * them again, so the job stops if it cannot write there. */

#include "redrive_job.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/clock.h"
#include "base/stable_hash.h"
#include "base/stop.h"
#include "base/utf8.h"
#include "kafka/kafka_sink.h"
#include "letter_search.h"

#define WAIT_MS 20

struct copier {
    struct redrive_job *job;
    struct letter_search letters;
    struct hash_table origins; /* of the records that were sent */
    int64_t with_letter;       /* refusals whose dead letter exists */
    struct kafka_sink *kafka;  /* NULL in a dry run */
    struct sink sink;
    int64_t began_ms, reported_ms; /* monotonic */
    bool has_failed;               /* nothing more is sent */
    struct arena arena;
};

/* ---- sending ---- */

static void take_report(struct copier *c, const struct sink_report *report)
{
    struct redrive_counts *counts = &c->job->total.counts;

    c->reported_ms = clock_now_ms();
    send_log_end(c->job->sends, report);
    counts->acknowledged += report->status == SINK_OK;
    if (report->status != SINK_OK && counts->failed++ < REDRIVE_NAMED)
        fprintf(stderr, "producer: a copy was not acknowledged: %s\n", report->text);
}

/* Waits a moment and records what has arrived. Returns false if it is useless to wait longer. */
static bool serve(struct copier *c)
{
    const struct config *cfg = c->job->cfg;
    struct sink_report report;

    stop_wait(c->job->wake_fd, -1, WAIT_MS);
    while (c->sink.next_report(c->sink.self, &report))
        take_report(c, &report);
    c->has_failed |= !send_log_save(c->job->sends);
    if (c->sink.in_flight(c->sink.self) == 0)
        c->reported_ms = clock_now_ms();
    return stop_count() < 2 && clock_now_ms() - c->reported_ms <=
                                   MAX(cfg->producer.flush_timeout_ms, c->job->options->timeout_ms);
}

static bool may_send(const struct copier *c)
{
    int64_t sent = c->job->total.counts.sent;
    int64_t rate = c->job->policy.rate;

    if (rate > 0 && clock_now_ms() < c->began_ms + sent * 1000 / rate)
        return false;
    return c->sink.in_flight(c->sink.self) == 0 ||
           (uint64_t)sent - c->sink.first_tag(c->sink.self) < REDRIVE_WINDOW;
}

static void send_copy(struct copier *c, const struct refusal *r, struct message m)
{
    struct redrive_job *job = c->job;
    uint64_t tag = (uint64_t)job->total.counts.sent;
    enum send_result result = SEND_FULL;
    struct sink_report failure = {0};

    m.topic = r->topic;
    m.partition = job->policy.record.to ? -1 : (int32_t)r->record.partition;
    if (job->policy.record.edited)
        redrive_record_edit(&m, job->policy.record.edited, &c->arena);
    while (result == SEND_FULL && !c->has_failed && stop_count() == 0) {
        if (may_send(c))
            result = c->sink.send(c->sink.self, &m, tag, &failure);
        if (result == SEND_FULL && !serve(c))
            c->has_failed = true;
    }
    if (result == SEND_FAILED)
        take_report(c, &failure);
    if (result == SEND_TAKEN) {
        send_log_begin(job->sends, tag, r);
        job->total.counts.sent++;
    }
}

static void flush(struct copier *c)
{
    while (c->sink.in_flight(c->sink.self) > 0) {
        if (!serve(c)) {
            fprintf(stderr,
                    "producer: %zu had no answer in time and may be sent again by the next run\n",
                    c->sink.in_flight(c->sink.self));
            c->has_failed = true;
            return;
        }
    }
}

/* ---- one refusal ---- */

static int restore(struct copier *c, const struct refusal *r, struct message *out, struct err *e)
{
    const struct order_format format = redrive_format_of(&c->job->policy.record, r->topic);
    const struct journal_copy copy = history_read_copy(c->job->history, r, &c->arena);

    *out = (struct message){.topic = r->topic};
    if (!r->topic)
        return err_set(e, ERR_RUNTIME, "the journal does not say from which topic it is");
    return journal_copy_restore(&copy, &format, &c->arena, out, e);
}

static void report_unsendable(struct copier *c, const struct refusal *r, const char *why)
{
    const char *name = r->id ? r->id : r->place;
    LOCAL_STRBUF text = {0};

    printable_add(&text, name, strlen(name), SIZE_MAX);
    if (c->job->total.unsendable++ < REDRIVE_NAMED)
        fprintf(stderr, "producer: %s cannot be sent: %s\n", strbuf_text(&text), why);
}

static void take_copy(struct copier *c, struct refusal r)
{
    struct redrive_job *job = c->job;
    uint64_t identity = r.origin ? stable_hash(0, r.origin, strlen(r.origin)) : 0;
    char place[DISMISSAL_PLACE_SIZE];
    struct message record;
    struct err why = {0};

    arena_reset(&c->arena);
    if (restore(c, &r, &record, &why) < 0) {
        report_unsendable(c, &r, why.text);
        return;
    }
    r.topic = job->policy.record.to ? job->policy.record.to : r.topic;
    preview_add(&job->outlook.preview, &r, PREVIEW_SEND);
    if (job->edit)
        edit_offer(job->edit, &record, identity, refusal_position(&r, place), r.wording);
    if (identity && hash_table_find(&c->origins, &identity, sizeof(identity)))
        return;
    hash_table_get(&c->origins, &identity, sizeof(identity), 1);
    if (c->kafka)
        send_copy(c, &r, record);
    else
        job->total.counts.sent++;
}

static void take_refusal(struct copier *c, const struct refusal *r)
{
    struct redrive_job *job = c->job;
    enum preview_fate fate = preview_fate_of(r, job->policy.skips_outdated);
    char letter[DISMISSAL_PLACE_SIZE];
    const struct selectable listed = refusal_selectable(r, letter);

    if (!selection_has(&job->policy.selection, &listed))
        return;
    job->has_matches = true;
    outlook_match(&job->outlook, &job->policy.selection, &listed);
    if (fate != PREVIEW_RESENT && letter_search_has(&c->letters, r))
        c->with_letter++;
    else if (fate == PREVIEW_SEND || fate == PREVIEW_NO_LETTER)
        take_copy(c, *r);
    else
        preview_add(&job->outlook.preview, r, fate);
}

/* ---- all of them ---- */

static int oldest_first(const void *left, const void *right)
{
    const struct refusal *a = ((const struct list_row *)left)->refusal;
    const struct refusal *b = ((const struct list_row *)right)->refusal;

    return a->first_ms != b->first_ms ? COMPARE(a->first_ms, b->first_ms)
                                      : strverscmp(a->place, b->place);
}

static int open_sink(struct copier *c, struct err *e)
{
    static const struct kafka_sink_options options = {
        .linger_ms = "5", .topic_wait_ms = "3000", .leaves_topics = true};

    c->kafka = kafka_sink_open(c->job->cfg, &options, c->job->wake_fd, c->job->log, e);
    if (!c->kafka)
        return -1;
    c->sink = kafka_sink_port(c->kafka);
    c->began_ms = c->reported_ms = clock_now_ms();
    return 0;
}

/* Returns the exit status. */
static int take_all(struct copier *c, const struct order_list *open)
{
    struct redrive_job *job = c->job;
    const struct redrive_total *total = &job->total;
    int64_t max = job->policy.max > 0 ? job->policy.max : INT64_MAX;

    ARRAY_EACH (row, &open->rows) {
        if (!c->has_failed && stop_count() == 0 && total->counts.sent < max)
            take_refusal(c, row->refusal);
    }
    if (c->kafka)
        flush(c);
    if (c->with_letter > 0)
        strbuf_addf(&job->remarks,
                    "%" PRId64 " left out: Kafka still has the dead letter, which a run without "
                    "--from-journal sends\n",
                    c->with_letter);
    if (total->counts.sent > 0)
        strbuf_adds(&job->remarks,
                    "a copy has the key and the value, but lacks the headers of the original\n");
    strbuf_adds(&job->searched, history_path(job->history, 0));
    job->has_total = true;
    return c->kafka && (c->has_failed || total->counts.failed > 0 || total->unsendable > 0);
}

int redrive_job_send_copies(struct redrive_job *job, struct err *e)
{
    struct copier c = {.job = job};
    struct order_list open;
    int status = -1;

    if (!history_is_whole(job->history)) /* that file may say that a refusal is closed */
        return err_set(e, ERR_RUNTIME, "nothing was sent: %s", history_problem(job->history));
    history_list_open(job->history, &open);
    array_sort(&open.rows, oldest_first);
    if (letter_search_run(&c.letters, job, &open, e) == 0 &&
        (job->policy.is_dry || open_sink(&c, e) == 0))
        status = take_all(&c, &open);
    kafka_sink_close(c.kafka);
    letter_search_release(&c.letters);
    hash_table_release(&c.origins);
    arena_release(&c.arena);
    order_list_release(&open);
    return status;
}
