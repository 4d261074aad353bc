#include "record/commits/deferred_set.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/varint.h"
#include "record/commits/word_number.h"

#define TIME_MARK   '.'
#define SECONDS_MAX (INT64_MAX / 4000) /* so that sums of times do not overflow */

/* ---- the set ---- */

/* Returns the index of the first entry whose offset is at least `offset`. */
static size_t place_of(const struct deferred_set *s, int64_t offset)
{
    size_t from = 0;
    size_t to = s->all.count;

    while (from < to) {
        size_t middle = (from + to) / 2;

        if (s->all.items[middle].offset < offset)
            from = middle + 1;
        else
            to = middle;
    }
    return from;
}

static struct deferred_offset *find(const struct deferred_set *s, int64_t offset)
{
    size_t i = place_of(s, offset);

    return i < s->all.count && s->all.items[i].offset == offset ? &s->all.items[i] : NULL;
}

static bool is_open(const struct deferred_offset *d)
{
    return d && d->since_ms != DEFERRED_FINISHED;
}

static void insert(struct deferred_set *s, struct deferred_offset d)
{
    size_t i = place_of(s, d.offset);
    size_t later = s->all.count - i;

    *array_add(&s->all) = d;
    memmove(&s->all.items[i + 1], &s->all.items[i], later * sizeof(d));
    s->all.items[i] = d;
    s->count++;
}

static void finish(struct deferred_set *s, struct deferred_offset *d)
{
    struct deferred_set open;

    d->since_ms = DEFERRED_FINISHED;
    if (--s->count > s->all.count / 2)
        return;
    open = deferred_set_copy(s, SIZE_MAX);
    deferred_set_release(s);
    *s = open;
}

void deferred_set_change(struct deferred_set *s, struct deferred_offset change)
{
    struct deferred_offset *d = find(s, change.offset);

    if (!is_open(&change)) {
        if (is_open(d))
            finish(s, d);
    } else if (is_open(d)) {
        if (!(d->marks & DEFERRED_PENDING))
            change.since_ms = MIN(d->since_ms, change.since_ms);
        *d = change;
    } else if (d) {
        *d = change;
        s->count++;
    } else {
        insert(s, change);
    }
}

void deferred_set_cut(struct deferred_set *s, int64_t from)
{
    for (size_t end = place_of(s, from); s->all.count > end; s->all.count--)
        s->count -= is_open(&s->all.items[s->all.count - 1]);
}

bool deferred_set_has(const struct deferred_set *s, int64_t offset)
{
    return is_open(find(s, offset));
}

int64_t deferred_set_since_ms(const struct deferred_set *s, int64_t offset)
{
    const struct deferred_offset *d = find(s, offset);

    return is_open(d) ? d->since_ms : 0;
}

unsigned deferred_set_marks(const struct deferred_set *s, int64_t offset)
{
    const struct deferred_offset *d = find(s, offset);

    return is_open(d) ? d->marks : 0;
}

const struct deferred_offset *deferred_set_next(const struct deferred_set *s,
                                                const struct deferred_offset *d)
{
    for (size_t i = d ? (size_t)(d - s->all.items) + 1 : 0; i < s->all.count; i++)
        if (is_open(&s->all.items[i]))
            return &s->all.items[i];
    return NULL;
}

bool deferred_set_fits(const struct deferred_set *s, int64_t commit, int64_t next)
{
    const struct deferred_offset *first = deferred_set_next(s, NULL);

    for (size_t i = place_of(s, next); i < s->all.count; i++)
        if (is_open(&s->all.items[i]))
            return false;
    return first && first->offset == commit;
}

struct deferred_set deferred_set_copy(const struct deferred_set *s, size_t max)
{
    struct deferred_set copy = {0};

    DEFERRED_EACH (d, s) {
        if (copy.count == max)
            break;
        *array_add(&copy.all) = *d;
        copy.count++;
    }
    return copy;
}

void deferred_set_release(struct deferred_set *s)
{
    free(s->all.items);
    *s = (struct deferred_set){0};
}

/* ---- the word ---- */

/* Each number says how many offsets lie between the last deferred one and the next. So an offset
 * usually takes one character. A number after TIME_MARK changes the time of those that follow. */

static void add_time_change(struct strbuf *out, int64_t seconds)
{
    strbuf_addc(out, TIME_MARK);
    word_number_add(out, seconds < 0 ? 2 * (uint64_t)-seconds - 1 : 2 * (uint64_t)seconds);
}

int64_t deferred_set_write(const struct deferred_set *s, int64_t step_s, size_t room,
                           struct strbuf *out)
{
    const int64_t step_ms = 1000 * step_s;
    const size_t begin = out->len;
    int64_t last_offset = -1;
    int64_t last_s = 0;

    DEFERRED_EACH (d, s) {
        int64_t since_s = MIN((d->since_ms + step_ms - 1) / step_ms * step_s, SECONDS_MAX);
        size_t fitting = out->len;

        if (since_s != last_s)
            add_time_change(out, since_s - last_s);
        word_number_add(out, (uint64_t)(d->offset - last_offset - 1));
        if (out->len - begin > room) {
            strbuf_cut(out, fitting);
            return d->offset;
        }
        last_offset = d->offset;
        last_s = since_s;
    }
    return -1;
}

static bool read_time_change(const char **at, const char *end, int64_t *since_s)
{
    uint64_t n;

    if (!word_number_read(at, end, &n) || n > 2 * SECONDS_MAX)
        return false;
    *since_s += varint_signed(n);
    return *since_s >= 0 && *since_s <= SECONDS_MAX;
}

static bool read_offsets(struct deferred_set *s, const char *at, const char *end)
{
    int64_t offset = -1;
    int64_t since_s = 0;
    uint64_t between;

    while (at < end) {
        bool has_time = *at == TIME_MARK;

        at += has_time;
        if (has_time && !read_time_change(&at, end, &since_s))
            return false;
        if (!word_number_read(&at, end, &between) || between >= (uint64_t)(INT64_MAX - 1 - offset))
            return false;
        offset += (int64_t)between + 1;
        *array_add(&s->all) = (struct deferred_offset){offset, 1000 * since_s, 0};
        s->count++;
    }
    return true;
}

int deferred_set_read(struct deferred_set *s, const char *word, size_t len)
{
    if (len == 0 || read_offsets(s, word, word + len))
        return 0;
    deferred_set_release(s);
    return -1;
}
