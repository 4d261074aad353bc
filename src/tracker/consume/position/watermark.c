#include "tracker/consume/position/watermark.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

void watermark_init(struct watermark *w)
{
    *w = (struct watermark){.mark = {.next = -1, .timestamp_ms = -1, .rewind_end = -1},
                            .durable = -1,
                            .last.offset = -1};
}

static void drop_batches(struct watermark *w, size_t count)
{
    if (count == 0)
        return;
    for (size_t i = 0; i < count; i++)
        free(w->batches[i].changes.list.items);
    w->batch_count -= count;
    memmove(w->batches, w->batches + count, w->batch_count * sizeof(*w->batches));
}

void watermark_release(struct watermark *w)
{
    drop_batches(w, w->batch_count);
    free(w->batches);
    free(w->changes.list.items);
    deferred_set_release(&w->deferred);
    confirmed_release(&w->confirmed);
    *w = (struct watermark){0};
}

void watermark_begin(struct watermark *w, int64_t start)
{
    drop_batches(w, w->batch_count);
    w->durable = start;
}

void watermark_defer(struct watermark *w, struct deferred_offset d)
{
    *array_add(&w->changes.list) = d;
}

void watermark_finish(struct watermark *w, int64_t offset)
{
    watermark_defer(w, (struct deferred_offset){offset, DEFERRED_FINISHED, 0});
}

bool watermark_has_news(const struct watermark *w)
{
    return w->mark.next >= 0 || w->changes.list.count > 0 || w->mark.takes_over;
}

struct journal_mark watermark_mark(const struct watermark *w)
{
    struct journal_mark mark = w->mark;

    mark.changes = w->changes.list.items;
    mark.change_count = w->changes.list.count;
    return mark;
}

void watermark_add(struct watermark *w, uint64_t batch, int64_t next)
{
    struct record_mark last = w->batch_count > 0 ? w->batches[w->batch_count - 1].last : w->last;

    w->batches = mem_realloc_array(w->batches, w->batch_count + 1, sizeof(*w->batches));
    w->batches[w->batch_count++] =
        (struct watermark_batch){.batch = batch, .next = next, .last = last};
}

/* Late lines leave the position where it is. */
void watermark_hand_over(struct watermark *w, uint64_t batch)
{
    int64_t before = w->batch_count > 0 ? w->batches[w->batch_count - 1].next : w->durable;
    struct watermark_batch *b;

    watermark_add(w, batch, w->mark.next >= 0 ? w->mark.next : before);
    b = &w->batches[w->batch_count - 1];
    b->changes = w->changes;
    if (w->mark.next >= 0)
        b->last = (struct record_mark){
            .offset = w->mark.next - 1, .timestamp_ms = w->mark.timestamp_ms, .hash = w->mark.hash};
    w->changes = (struct deferred_changes){0};
    w->mark.next = -1;
    w->mark.processor = NULL;
    w->mark.begins_again = false;
    w->mark.takes_over = false;
}

int64_t watermark_take_durable(struct watermark *w, uint64_t batch)
{
    size_t n = 0;

    for (; n < w->batch_count && w->batches[n].batch <= batch; n++) {
        w->durable = w->batches[n].next;
        w->last = w->batches[n].last;
        ARRAY_EACH (change, &w->batches[n].changes.list)
            deferred_set_change(&w->deferred, *change);
    }
    drop_batches(w, n);
    return n > 0 ? w->durable : -1;
}

bool watermark_is_durable(const struct watermark *w)
{
    return w->batch_count == 0 && !watermark_has_news(w);
}

int64_t watermark_remaining(const struct watermark *w)
{
    int64_t next = w->mark.next;

    if (next < 0 && w->batch_count > 0)
        next = w->batches[w->batch_count - 1].next;
    return next > w->durable ? next - w->durable : 0;
}
