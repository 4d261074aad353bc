/* Looks at the oldest or the newest records of a topic. Nothing is saved for that, so the answer
 * does not depend on the sequence in which the store has read its lines. */

#include "history/store/ask/store_asker.h"

#include <stdlib.h>

struct sampled {
    const struct partition_log *log;
    struct stored_record record;
};

static int by_time(const void *left, const void *right)
{
    const struct sampled *a = left;
    const struct sampled *b = right;

    if (a->record.record_ms != b->record.record_ms)
        return COMPARE(a->record.record_ms, b->record.record_ms);
    if (a->record.offset != b->record.offset)
        return COMPARE(a->record.offset, b->record.offset);
    if (a->log->partition != b->log->partition)
        return COMPARE(a->log->partition, b->log->partition);
    return COMPARE(a->log->epoch, b->log->epoch);
}

/* A tombstone or a record that cannot be read says nothing about the path of the status. */
static void count_record(struct store *s, const struct sampled *r, struct arena *arena,
                         struct status_sample *out)
{
    struct db_rows rows =
        db_select(&s->db, "SELECT facts FROM packs WHERE line = ?", DB_INT(r->record.pack));

    while (db_next(&rows)) {
        struct pack_reader pack = store_facts_open(s, &rows, arena);
        const struct fact *f = store_facts_next(&pack);

        while (f && (f->log != r->log || f->offset != r->record.offset))
            f = store_facts_next(&pack);
        if (!f || fact_is(f, FACT_IS_TOMBSTONE) || fact_is(f, FACT_IS_UNREAD))
            continue;
        out->with += fact_has_own_status(f);
        out->without += !fact_has_own_status(f);
    }
}

struct status_sample store_sample_statuses(void *store, const struct topic *topic, size_t count,
                                           bool of_newest)
{
    ARRAY(struct sampled) all = {0};
    struct status_sample sample = {0};
    struct arena arena = {0};

    ARRAY_EACH (log, &topic->logs) {
        LOCAL_RECORDS records = {store, (*log)->number, .to = INT64_MAX, .is_backwards = of_newest};
        const struct stored_record *r;

        for (size_t i = 0; i < count && (r = offset_index_next(&records)); i++)
            *array_add(&all) = (struct sampled){*log, *r};
    }
    array_sort(&all, by_time);
    for (size_t i = 0; i < count && i < all.count; i++)
        count_record(store, &all.items[of_newest ? all.count - 1 - i : i], &arena, &sample);
    arena_release(&arena);
    free(all.items);
    return sample;
}
