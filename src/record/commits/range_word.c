#include "record/commits/range_word.h"

#include <stdlib.h>
#include <string.h>

#include "record/commits/word_number.h"

struct range_word range_word_of(const struct offset_range *ranges, size_t count)
{
    struct range_word word = {0};
    LOCAL_STRBUF text = {0};
    size_t fitting = 0;

    for (size_t i = 0; i < count; i++) {
        int64_t last_to = i > 0 ? ranges[i - 1].to : 0;

        word_number_add(&text, (uint64_t)(ranges[i].from - last_to));
        word_number_add(&text, (uint64_t)(ranges[i].to - ranges[i].from));
        if (text.len >= sizeof(word.text))
            break;
        fitting = text.len;
    }
    memcpy(word.text, strbuf_text(&text), fitting);
    return word;
}

struct range_word range_word_of_marked(const struct deferred_set *set, enum deferred_mark mark)
{
    ARRAY(struct offset_range) ranges = {0};
    struct range_word word;

    DEFERRED_EACH (d, set) {
        if (!(d->marks & mark))
            continue;
        if (ranges.count > 0 && ranges.items[ranges.count - 1].to == d->offset)
            ranges.items[ranges.count - 1].to++;
        else
            *array_add(&ranges) = (struct offset_range){d->offset, d->offset + 1};
    }
    word = range_word_of(ranges.items, ranges.count);
    free(ranges.items);
    return word;
}

struct range_reader range_reader_of(const struct range_word *word)
{
    return (struct range_reader){.at = word->text, .end = word->text + strlen(word->text)};
}

bool range_reader_next(struct range_reader *r)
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

void range_word_mark(const struct range_word *word, struct deferred_set *set,
                     enum deferred_mark mark)
{
    struct range_reader r = range_reader_of(word);

    ARRAY_EACH (d, &set->all) {
        while (d->offset >= r.range.to)
            if (!range_reader_next(&r))
                return;
        if (d->offset >= r.range.from)
            d->marks |= mark;
    }
}

bool range_word_has(const struct range_word *word, int64_t offset)
{
    struct range_reader r = range_reader_of(word);

    while (range_reader_next(&r))
        if (offset < r.range.to)
            return offset >= r.range.from;
    return false;
}
