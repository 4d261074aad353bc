#include "monitor/counts/recent_lines.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/json_doc.h"
#include "base/mem.h"
#include "base/utf8.h"
#include "monitor/counts/flow_summary.h"
#include "order/status/status_words.h"
#include "record/log/crash_cause.h"
#include "text/money.h"

#define PASSAGE_GAP_MS 2000 /* a longer pause ends a passage */
#define PASSAGE_BYTES  16384

/* ---- a row ---- */

static void word_passage(const struct passage *p, char buffer[ROW_TEXT_SIZE])
{
    const struct crash_cause cause = crash_cause_of_lines(p->text.data);

    if (p->lines == 1)
        snprintf(buffer, ROW_TEXT_SIZE, "stderr: %s", cause.text);
    else
        snprintf(buffer, ROW_TEXT_SIZE, "stderr, %d lines: %s", p->lines, cause.text);
}

const char *row_text(const struct row *row, char buffer[ROW_TEXT_SIZE])
{
    const struct journal_order *o = &row->order;
    char label[STATUS_SIZE];
    char value[32] = "";

    if (row->passage.lines > 0) {
        word_passage(&row->passage, buffer);
        return buffer;
    }
    if (!row->has_order)
        return row->text;
    status_label(o->status, strlen(o->status), label);
    if (o->has_total)
        snprintf(value, sizeof(value), "%9.*f %s",
                 money_decimals(o->total, currency_decimals(o->currency)), o->total, o->currency);
    snprintf(buffer, ROW_TEXT_SIZE, "%.150s\t%s\t%.70s", label, value, o->customer);
    utf8_trim(buffer);
    return buffer;
}

struct row row_copy(const struct row *row)
{
    struct row copy = *row;

    copy.passage.text = (struct strbuf){0};
    if (row->passage.lines > 0)
        strbuf_adds(&copy.passage.text, row->passage.text.data);
    return copy;
}

void row_release(struct row *row)
{
    strbuf_release(&row->passage.text);
}

/* ---- a list ---- */

/* The row `i`, counted from the oldest one. */
static struct row **row_at(const struct ring *r, size_t i)
{
    return &r->rows[r->first + i];
}

void ring_release(struct ring *r)
{
    for (size_t i = 0; i < r->count; i++) {
        row_release(*row_at(r, i));
        free(*row_at(r, i));
    }
    free(r->rows);
}

const struct ring *recent_lines_ring(const struct flow_summary *d, bool is_log)
{
    d = d->whole ? d->whole : d;
    return is_log ? &d->logs : &d->events;
}

struct row *recent_lines_add(struct flow_summary *d, bool is_log, int64_t at_ms,
                             const struct place *place)
{
    struct flow_summary *all = d->whole ? d->whole : d;
    struct ring *r = is_log ? &all->logs : &all->events;
    size_t i = r->count;
    struct row *row;

    if (!r->rows)
        r->rows = mem_alloc_array(r->kept * (JOURNALS_MAX + 1), sizeof(*r->rows));
    if (r->count < r->kept * (size_t)(all->part_count + !all->part_count)) {
        row = mem_alloc(sizeof(*row));
        r->count++;
    } else {
        row = *row_at(r, 0);
        row_release(row);
        i--;
        if (++r->first == r->kept) { /* the room for further trackers stays untouched */
            memmove(r->rows, row_at(r, 0), i * sizeof(*r->rows));
            r->first = 0;
        }
    }
    for (; i > 0 && (*row_at(r, i - 1))->at_ms > at_ms; i--) {
        if ((*row_at(r, i - 1))->place.tracker == place->tracker) /* it keeps its order */
            break;
        *row_at(r, i) = *row_at(r, i - 1);
    }
    *row_at(r, i) = row;
    *row = (struct row){.at_ms = at_ms, .place = *place};
    row->place.is_log = is_log;
    r->total++;
    return row;
}

/* ---- the log ---- */

/* Returns false if the list has newer metrics, of another tracker. */
static bool remove_metrics(struct ring *r, const struct log_line *line, const struct place *place)
{
    for (size_t i = r->count; i-- > 0;) {
        struct row *row = *row_at(r, i);

        if (!row->is_metrics)
            continue;
        if (row->place.tracker != place->tracker && row->at_ms > line->timestamp_ms)
            return false;
        free(row);
        memmove(row_at(r, i), row_at(r, i + 1), (--r->count - i) * sizeof(*r->rows));
        break;
    }
    return true;
}

/* Returns the passage that a line continues, or NULL. Workers that crash together mix their lines.
 */
static struct passage *find_passage(const struct ring *r, int tracker, int worker, int64_t at_ms)
{
    for (size_t i = r->count; i-- > 0;) {
        struct row *row = *row_at(r, i);
        struct passage *p = &row->passage;

        if (row->place.tracker != tracker || row->is_metrics)
            continue;
        if (p->lines == 0)
            return NULL;
        if (p->worker == worker)
            return at_ms - p->last_ms <= PASSAGE_GAP_MS && p->text.len < PASSAGE_BYTES ? p : NULL;
    }
    return NULL;
}

/* Returns the worker that has written the line to standard error, or -1 for any other line. */
static int worker_of(const struct log_line *line)
{
    int64_t worker = json_doc_integer(json_doc_get(line->metadata, "worker"), -1);

    return line->event == EVENT_PROCESSOR_STDERR && worker <= INT16_MAX ? (int)MAX(worker, -1) : -1;
}

static void extend_passage(struct passage *p, const struct log_line *line)
{
    printable_add_marked(&p->text, line->error, strlen(line->error), PASSAGE_BYTES);
    strbuf_addc(&p->text, '\n');
    p->lines++;
    p->last_ms = line->timestamp_ms;
}

void recent_lines_add_log(struct flow_summary *d, const struct log_line *line, const char *summary,
                          const struct place *place)
{
    struct ring *r = d->whole ? &d->whole->logs : &d->logs;
    bool is_metrics = line->event == EVENT_TRACKER_METRICS;
    int worker = worker_of(line);
    struct passage *begun =
        worker < 0 ? NULL : find_passage(r, place->tracker, worker, line->timestamp_ms);
    struct row *row;

    if (begun) {
        extend_passage(begun, line);
        return;
    }
    if (is_metrics && !remove_metrics(r, line, place))
        return;
    row = recent_lines_add(d, true, line->timestamp_ms, place);
    row->level = line->level;
    row->is_metrics = is_metrics;
    row->passage.worker = worker;
    if (worker < 0)
        utf8_copy(row->text, sizeof(row->text), summary);
    else
        extend_passage(&row->passage, line);
}

/* ---- reading a list ---- */

/* True for a gap of one tracker whose first offset another tracker has recorded. */
static bool is_recorded_elsewhere(const struct flow_summary *d, const struct row *row)
{
    if (d->part_count == 0 || row->kind != ROW_GAP)
        return false;
    for (size_t i = 0; i < d->partitions.count; i++) {
        const struct partition *p = d->partitions.items[i];

        if (p->number == row->partition && offset_gaps_is_missing(&p->offsets, row->offset))
            return false;
    }
    return true;
}

const struct row *recent_lines_next(const struct flow_summary *d, bool is_log, size_t *at)
{
    const struct ring *r = recent_lines_ring(d, is_log);

    while (*at < r->count) {
        const struct row *row = *row_at(r, r->count - ++*at);

        if (!is_recorded_elsewhere(d, row))
            return row;
    }
    return NULL;
}
