#include "record/commits/confirmed.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define RANGES_MAX    (RANGE_WORD_SIZE / 2) /* a range takes two characters at least */
#define INHERITED_MAX 16                    /* so that the word does not grow with each restart */

void confirmed_release(struct confirmed *c)
{
    free(c->ranges.items);
    *c = (struct confirmed){0};
}

void confirmed_inherit(struct confirmed *c, const struct range_word *word, int64_t unfinished)
{
    struct range_reader r = range_reader_of(word);

    while (range_reader_next(&r) && r.range.from < unfinished) {
        if (c->ranges.count == INHERITED_MAX)
            array_remove(&c->ranges, c->ranges.items);
        *array_add(&c->ranges) = (struct offset_range){r.range.from, MIN(r.range.to, unfinished)};
        c->has_news = true;
    }
}

/* Returns how many ranges begin at the offset or before it. Only a deferred record is not the
 * newest one. */
static size_t count_up_to(const struct confirmed *c, int64_t offset)
{
    size_t count = c->ranges.count;

    while (count > 0 && c->ranges.items[count - 1].from > offset)
        count--;
    return count;
}

static void insert_range(struct confirmed *c, size_t i, int64_t offset)
{
    size_t later = c->ranges.count - i;

    *array_add(&c->ranges) = (struct offset_range){0};
    memmove(&c->ranges.items[i + 1], &c->ranges.items[i], later * sizeof(*c->ranges.items));
    c->ranges.items[i] = (struct offset_range){offset, offset + 1};
}

static void join_next(struct confirmed *c, size_t i)
{
    struct offset_range *range = &c->ranges.items[i];

    if (i + 1 == c->ranges.count || range[1].from != range->to)
        return;
    range->to = range[1].to;
    array_remove(&c->ranges, range + 1);
}

void confirmed_add(struct confirmed *c, int64_t offset)
{
    size_t i;

    if (offset >= c->end)
        return;
    i = count_up_to(c, offset);
    if (i > 0 && offset <= c->ranges.items[i - 1].to) {
        i--;
        c->ranges.items[i].to = MAX(c->ranges.items[i].to, offset + 1);
    } else if (c->ranges.count < RANGES_MAX) {
        insert_range(c, i, offset);
    } else {
        return;
    }
    join_next(c, i);
    c->has_news = true;
}

bool confirmed_take_news(struct confirmed *c, struct range_word *word)
{
    if (!c->has_news)
        return false;
    *word = range_word_of(c->ranges.items, c->ranges.count);
    c->has_news = false;
    return true;
}
