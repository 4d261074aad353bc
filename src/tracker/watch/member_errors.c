#include "tracker/watch/member_errors.h"

#include <stdlib.h>
#include <string.h>

#include "base/utf8.h"

#define MAX_BYTES ((size_t)64 << 20)
#define TEXT_SIZE 1024 /* more than a tracker sends */

struct place {
    int64_t partition, offset;
};

static struct place place_of(const struct deferred_error *error)
{
    return (struct place){error->record.partition, error->record.offset};
}

static size_t bytes_of(const struct member_error *m)
{
    return sizeof(*m) + m->texts.cap;
}

static void add_text(struct strbuf *texts, const char *text)
{
    char cut[TEXT_SIZE];

    strbuf_add(texts, cut, utf8_copy(cut, sizeof(cut), text) + 1);
}

static void copy_texts(struct member_error *m)
{
    add_text(&m->texts, m->error.text);
    if (m->error.summary) {
        add_text(&m->texts, m->error.summary);
        m->error.summary = m->texts.data + strlen(m->texts.data) + 1;
    }
    m->error.text = m->texts.data;
}

void member_errors_add(struct member_errors *all, const struct deferred_error *error)
{
    const struct place place = place_of(error);
    struct member_error *m = member_errors_find(all, place.partition, place.offset);

    /* An interrupted attempt has no error, and leaves the last one as it is. */
    if (m && !*error->text && m->error.record.timestamp_ms == error->record.timestamp_ms) {
        m->error.may_be_booked = m->is_new = true;
        return;
    }
    if (m)
        member_errors_remove(all, m);
    while (all->bytes >= MAX_BYTES)
        member_errors_remove(all, all->all.first);
    m = hash_table_get(&all->by_place, &place, sizeof(place), sizeof(*m));
    *m = (struct member_error){.error = *error, .is_new = true};
    copy_texts(m);
    queue_add(&all->all, m);
    all->bytes += bytes_of(m);
}

struct member_error *member_errors_find(const struct member_errors *all, int64_t partition,
                                        int64_t offset)
{
    const struct place place = {partition, offset};

    return hash_table_find(&all->by_place, &place, sizeof(place));
}

void member_errors_remove(struct member_errors *all, struct member_error *m)
{
    const struct place place = place_of(&m->error);

    all->bytes -= bytes_of(m);
    strbuf_release(&m->texts);
    queue_remove(&all->all, m);
    hash_table_remove(&all->by_place, &place, sizeof(place));
}

void member_errors_release(struct member_errors *all)
{
    while (!queue_is_empty(&all->all))
        member_errors_remove(all, all->all.first);
    hash_table_release(&all->by_place);
}
