#include "monitor/index/indexer.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/mem.h"

#define SLICE_MS 20

/* A search reads this much about as fast as it opens an index. A journal that still grows may have
 * more, so that its index is not written for every few lines. */
#define ROTATED_MIN_BYTES ((int64_t)64 << 10)
#define JOURNAL_MIN_BYTES ((int64_t)1 << 20)

void indexer_release(struct indexer *x)
{
    index_writer_free(x->writer);
    journal_files_release(&x->files);
    free(x->from);
    if (x->is_in_round)
        disk_close(&x->lock_fd);
    *x = (struct indexer){.folder = x->folder, .trackers = x->trackers};
}

/* Returns the place on disk from which the file must be read, or -1 if its index is good enough. */
static int64_t find_work(const struct index_folder *folder, const struct journal_file *file)
{
    int64_t min = strcmp(file->path, file->journal) == 0 ? JOURNAL_MIN_BYTES : ROTATED_MIN_BYTES;
    struct index_state state;
    struct index_file *index = index_folder_open(folder, file, &state);
    bool has_index = index != NULL;
    LOCAL_STRBUF path = {0};

    index_file_close(index);
    if (!has_index && file->st.st_size >= min)
        return 0;
    if (!has_index) { /* it may have had one before it was cut */
        index_folder_path_of(folder, file, &path);
        index_file_remove(path.data);
        return -1;
    }
    if (state.has_failed || (state.is_finished && file->st.st_size - state.mark.size < min))
        return -1;
    return state.mark.is_packed ? 0 : state.mark.read_to;
}

/* Returns true if any file needs work. */
static bool plan(struct indexer *x)
{
    x->from = mem_realloc_array(x->from, x->files.count + 1, sizeof(*x->from));
    x->all = 0;
    for (size_t i = 0; i < x->files.count; i++) {
        x->from[i] = find_work(x->folder, &x->files.items[i]);
        x->has_new_file |= x->from[i] == 0;
        if (x->from[i] >= 0)
            x->all += MAX(x->files.items[i].st.st_size - x->from[i], 1);
    }
    return x->all > 0;
}

/* Where a journal cannot be opened, the searches say so. The files that are open get indexes. */
static enum indexer_result begin_round(struct indexer *x, struct err *e)
{
    struct err ignored = {0};
    int rc;

    if (!x->folder->path)
        return INDEXER_DONE;
    trackers_open_files(x->trackers, "index", &x->files, &ignored);
    if (access(x->folder->path, W_OK) < 0 && !plan(x)) /* there is nothing to sweep either */
        return INDEXER_DONE;
    rc = index_folder_lock(x->folder, &x->lock_fd, e);
    if (rc <= 0)
        return rc < 0 ? INDEXER_FAILED : INDEXER_LOCKED_OUT;
    x->is_in_round = true;
    index_folder_sweep(x->folder);
    plan(x);
    return INDEXER_WORKING;
}

static enum indexer_result step(struct indexer *x, struct err *e)
{
    const struct journal_file *file;
    int rc;

    while (x->files.at < x->files.count && x->from[x->files.at] < 0)
        x->files.at++;
    if (x->files.at == x->files.count)
        return INDEXER_DONE;
    file = &x->files.items[x->files.at];
    if (!x->writer && index_folder_add(x->folder, file->journal, e) < 0)
        return INDEXER_FAILED;
    if (!x->writer)
        x->writer = index_writer_new(x->folder, file);
    rc = index_writer_step(x->writer, e);
    if (rc == 0) {
        x->done += file->st.st_size - x->from[x->files.at++];
        index_writer_free(x->writer);
        x->writer = NULL;
    }
    return rc < 0 ? INDEXER_FAILED : INDEXER_WORKING;
}

enum indexer_result indexer_turn(struct indexer *x, struct err *e)
{
    const struct clock *clock = x->trackers->clock;
    int64_t until = clock_mono_ms(clock) + SLICE_MS;
    bool has_begun = x->is_in_round;
    enum indexer_result result = has_begun ? INDEXER_WORKING : begin_round(x, e);

    /* The turn that begins a round does no more, so that the caller can announce the round. */
    while (has_begun && (result = step(x, e)) == INDEXER_WORKING && clock_mono_ms(clock) < until)
        ;
    if (result != INDEXER_WORKING)
        indexer_release(x);
    return result;
}

int indexer_percent(const struct indexer *x)
{
    int64_t done = x->done;

    if (!x->is_in_round)
        return 100;
    if (x->writer)
        done += MAX(index_writer_position(x->writer) - x->from[x->files.at], 0);
    return done < x->all ? (int)(done * 100 / x->all) : 99;
}
