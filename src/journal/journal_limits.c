/* Which old files does the journal still need? The monitor knows a deferred record only from its
 * lines, and a give-up would miss the record without them. So those files stay beyond the limits.
 * If a full disk takes them, the state file says so for as long as that matters. */

#include "journal/journal_internal.h"

#include <string.h>
#include <sys/param.h>

/* The time of a deferred record is rounded up to a second, and that of a file may be rounded
 * down. */
#define ROUNDING_MS 2000

void journal_limits_begin(struct journal *j)
{
    j->keeper = (struct keeper){.path = j->file.path,
                                .max_bytes = j->options.keep_mb * KEEPER_JOURNAL_BYTES,
                                .max_days = j->options.keep_days,
                                .log = j->options.log};
    keeper_begin(&j->keeper, j->written.keep_mb > 0);
    j->opened_ms = clock_wall_ms(j->options.clock);
}

/* Call it with the lock. Each run writes the lines of its deferred records again, so the files of
 * earlier runs are missed only until then. */
static void note_deleted(struct journal *j, int64_t to_ms)
{
    if (to_ms < j->opened_ms && j->partitions.count > 0 && j->last_written >= j->renewing_batch)
        to_ms = 0;
    if (to_ms == j->written.deleted_to_ms)
        return;
    j->written.deleted_to_ms = to_ms;
    j->is_unsaved = true;
    j->must_save = true;
}

void journal_limits_update(struct journal *j)
{
    note_deleted(j, j->written.deleted_to_ms);
}

void journal_note_partitions(struct journal *j, const int32_t *partitions, size_t count)
{
    pthread_mutex_lock(&j->lock);
    if (j->partitions.count == 0)
        j->renewing_batch = j->last_batch;
    j->partitions.count = 0;
    for (size_t i = 0; i < count; i++)
        *array_add(&j->partitions) = partitions[i];
    if (j->written.deleted_to_ms > 0)
        j->is_unsaved = true;
    pthread_mutex_unlock(&j->lock);
}

/* The entry of a partition that has moved keeps its deferred offsets, perhaps for ever. */
static bool has_partition(const struct journal *j, const struct checkpoint_entry *entry)
{
    if (strcmp(entry->topic, j->options.topic) != 0)
        return false;
    ARRAY_EACH (partition, &j->partitions)
        if (*partition == entry->partition)
            return true;
    return j->partitions.count == 0;
}

/* Returns INT64_MAX if no record is deferred. */
static int64_t deferred_since_ms(struct journal *j)
{
    int64_t since_ms = INT64_MAX;

    pthread_mutex_lock(&j->lock);
    for (size_t i = 0; i < j->written.entry_count; i++) {
        const struct checkpoint_entry *entry = &j->written.entries[i];

        if (entry->deferred.count == 0 || !has_partition(j, entry))
            continue;
        DEFERRED_EACH (d, &entry->deferred)
            since_ms = MIN(since_ms, d->since_ms - ROUNDING_MS);
    }
    pthread_mutex_unlock(&j->lock);
    return since_ms;
}

void journal_limits_delete(struct journal *j)
{
    int64_t needed_ms = deferred_since_ms(j);
    int64_t lost_ms = keeper_delete(&j->keeper, needed_ms, clock_wall_ms(j->options.clock));

    if (lost_ms > 0)
        log_plain(j->options.log, EVENT_FILES_RETRYING_DELETED, NULL);
    pthread_mutex_lock(&j->lock);
    lost_ms = MAX(lost_ms, j->written.deleted_to_ms);
    note_deleted(j, lost_ms >= needed_ms ? lost_ms : 0);
    pthread_mutex_unlock(&j->lock);
}
