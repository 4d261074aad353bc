#include "record/damaged_range.h"

#include <inttypes.h>

#include "base/strbuf.h"
#include "base/utf8.h"
#include "record/log/log_event.h"

struct damage_words damaged_range_words(const struct damaged_range *d, const char *topic)
{
    struct damage_words words = {0};
    LOCAL_STRBUF text = {0};

    if (topic)
        strbuf_addf(&text, "topic %s, ", topic);
    strbuf_addf(&text, "partition %" PRId32 " has a damaged batch at ", d->partition);
    if (d->to > 0 && d->to - 1 > d->from)
        strbuf_addf(&text, "offsets %" PRId64 " to %" PRId64, d->from, d->to - 1);
    else
        strbuf_addf(&text, "offset %" PRId64, d->from);
    utf8_copy(words.text, sizeof(words.text), text.data);
    return words;
}

void damaged_range_log_skip(const struct damaged_range *d, const char *topic, const struct log *log)
{
    log_with(log, EVENT_OFFSETS_DAMAGED, damaged_range_words(d, topic).text,
             LOG_TEXT("topic", topic), LOG_INT("partition", d->partition), LOG_INT("from", d->from),
             LOG_INT("to", d->to));
}
