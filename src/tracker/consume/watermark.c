#include "tracker/consume/watermark.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

void watermark_init(struct watermark *w)
{
    *w = (struct watermark){.mark = {.next = -1, .timestamp_ms = -1, .rewind_end = -1},
                            .durable = -1,
                            .last.offset = -1};
}

void watermark_release(struct watermark *w)
{
    free(w->batches);
    *w = (struct watermark){0};
}

void watermark_add(struct watermark *w, uint64_t batch, int64_t next)
{
    struct record_mark last = w->batch_count > 0 ? w->batches[w->batch_count - 1].last : w->last;

    w->batches = mem_realloc_array(w->batches, w->batch_count + 1, sizeof(*w->batches));
    w->batches[w->batch_count++] =
        (struct watermark_batch){.batch = batch, .next = next, .last = last};
}

void watermark_hand_over(struct watermark *w, uint64_t batch)
{
    watermark_add(w, batch, w->mark.next);
    w->batches[w->batch_count - 1].last = (struct record_mark){
        .offset = w->mark.next - 1, .timestamp_ms = w->mark.timestamp_ms, .hash = w->mark.hash};
    w->mark.next = -1;
    w->mark.processor = NULL;
    w->mark.begins_again = false;
}

int64_t watermark_take_durable(struct watermark *w, uint64_t batch)
{
    size_t n = 0;

    for (; n < w->batch_count && w->batches[n].batch <= batch; n++) {
        w->durable = w->batches[n].next;
        w->last = w->batches[n].last;
    }
    if (n == 0)
        return -1;
    w->batch_count -= n;
    memmove(w->batches, w->batches + n, w->batch_count * sizeof(*w->batches));
    return w->durable;
}

bool watermark_is_durable(const struct watermark *w)
{
    return w->batch_count == 0 && w->mark.next < 0;
}

int64_t watermark_remaining(const struct watermark *w)
{
    int64_t next = w->mark.next;

    if (next < 0 && w->batch_count > 0)
        next = w->batches[w->batch_count - 1].next;
    return next > w->durable ? next - w->durable : 0;
}
