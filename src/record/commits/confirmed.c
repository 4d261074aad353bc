#include "record/commits/confirmed.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "record/commits/word_number.h"

#define RANGES_MAX    (CONFIRMED_WORD_SIZE / 2) /* a range takes two characters at least */
#define INHERITED_MAX 16 /* so that the word does not grow with each restart */

struct reader {
    const char *at, *end;
    struct confirmed_range range; /* the one that was read last */
};

static struct reader reader_of(const struct confirmed_word *word)
{
    return (struct reader){.at = word->text, .end = word->text + strlen(word->text)};
}

/* Returns false at the end of the word, and where it cannot be read. */
static bool read_range(struct reader *r)
{
    uint64_t left = (uint64_t)(INT64_MAX - r->range.to);
    uint64_t between, length;

    if (!word_number_read(&r->at, r->end, &between) || !word_number_read(&r->at, r->end, &length))
        return false;
    if (between > left || length > left - between)
        return false;
    r->range.from = r->range.to + (int64_t)between;
    r->range.to = r->range.from + (int64_t)length;
    return true;
}

bool confirmed_word_has(const struct confirmed_word *word, int64_t offset)
{
    struct reader r = reader_of(word);

    while (read_range(&r))
        if (offset < r.range.to)
            return offset >= r.range.from;
    return false;
}

void confirmed_release(struct confirmed *c)
{
    free(c->ranges.items);
    *c = (struct confirmed){0};
}

void confirmed_inherit(struct confirmed *c, const struct confirmed_word *word, int64_t unfinished)
{
    struct reader r = reader_of(word);

    while (read_range(&r) && r.range.from < unfinished) {
        if (c->ranges.count == INHERITED_MAX)
            array_remove(&c->ranges, c->ranges.items);
        *array_add(&c->ranges) =
            (struct confirmed_range){r.range.from, MIN(r.range.to, unfinished)};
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

    *array_add(&c->ranges) = (struct confirmed_range){0};
    memmove(&c->ranges.items[i + 1], &c->ranges.items[i], later * sizeof(*c->ranges.items));
    c->ranges.items[i] = (struct confirmed_range){offset, offset + 1};
}

static void join_next(struct confirmed *c, size_t i)
{
    struct confirmed_range *range = &c->ranges.items[i];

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

static void write_word(const struct confirmed *c, struct confirmed_word *word)
{
    LOCAL_STRBUF text = {0};
    size_t fitting = 0;
    int64_t last_to = 0;

    ARRAY_EACH (range, &c->ranges) {
        word_number_add(&text, (uint64_t)(range->from - last_to));
        word_number_add(&text, (uint64_t)(range->to - range->from));
        if (text.len >= sizeof(word->text))
            break;
        fitting = text.len;
        last_to = range->to;
    }
    memcpy(word->text, strbuf_text(&text), fitting);
    word->text[fitting] = '\0';
}

bool confirmed_take_news(struct confirmed *c, struct confirmed_word *word)
{
    if (!c->has_news)
        return false;
    write_word(c, word);
    c->has_news = false;
    return true;
}
