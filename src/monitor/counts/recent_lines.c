#include "monitor/counts/recent_lines.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "monitor/counts/flow_summary.h"
#include "order/status/status_words.h"
#include "text/money.h"

const char *row_text(const struct row *row, char buffer[ROW_TEXT_SIZE])
{
    const struct journal_order *o = &row->order;
    char label[STATUS_SIZE];
    char value[32] = "";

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

/* The row `i`, counted from the oldest one. */
static struct row **row_at(const struct ring *r, size_t i)
{
    return &r->rows[r->first + i];
}

void ring_release(struct ring *r)
{
    for (size_t i = 0; i < r->count; i++)
        free(*row_at(r, i));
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
