#include "indexing.h"

#include <poll.h>
#include <stdio.h>

#include "base/stop.h"

#define ROUND_EVERY_MS 10000
#define RETRY_MS       300000 /* after a failure: each attempt may fill a disk for a moment */
#define LOCK_MS        200
#define SAY_EVERY      20 /* percent */

int indexing_percent(const struct indexing *x)
{
    return x->indexer.has_new_file ? indexer_percent(&x->indexer) : 100;
}

/* One turn of the indexer, with the progress lines. */
static enum indexer_result work(struct indexing *x, struct err *e)
{
    enum indexer_result result = indexer_turn(&x->indexer, e);
    int percent = indexing_percent(x);

    if (x->has_failed)
        return result;
    if (percent < 100 && !x->is_announced) {
        fprintf(stderr, "monitor: indexing the journals in %s\n", x->indexer.folder->path);
        x->said_percent = 0;
    } else if (percent < 100 && percent >= x->said_percent + SAY_EVERY) {
        fprintf(stderr, "monitor: indexing, %d %% done\n", percent);
        x->said_percent = percent;
    } else if (result == INDEXER_DONE && x->is_announced) {
        fputs("monitor: the index is complete\n", stderr);
    }
    x->is_announced = percent < 100;
    return result;
}

bool indexing_turn(struct indexing *x)
{
    int64_t now_ms = clock_mono_ms(x->indexer.trackers->clock);
    struct err e = {0};
    enum indexer_result result;

    if (now_ms < x->next_round_ms)
        return false;
    result = work(x, &e);
    if (result == INDEXER_WORKING)
        return true;
    if (result == INDEXER_FAILED && !x->has_failed)
        fprintf(stderr,
                "monitor: the index cannot be written, so searches take longer: %s; "
                "monitor.index_folder names another folder, or none with \"-\"\n",
                e.text);
    if (result == INDEXER_DONE && x->has_failed)
        fputs("monitor: the index is complete\n", stderr);
    if (result != INDEXER_LOCKED_OUT)
        x->has_failed = result == INDEXER_FAILED;
    x->next_round_ms = now_ms + (result == INDEXER_FAILED ? RETRY_MS : ROUND_EVERY_MS);
    return false;
}

static int check_journals(const struct trackers *trackers, struct err *e)
{
    struct journal_files files = {0};
    int rc = trackers_open_files(trackers, "--index", &files, e);

    fputs(strbuf_text(&files.problems), stderr);
    journal_files_release(&files);
    return rc;
}

int indexing_run(const struct index_folder *folder, const struct trackers *trackers, struct err *e)
{
    struct indexing x = {.indexer = {.folder = folder, .trackers = trackers}};
    enum indexer_result result = INDEXER_WORKING;
    bool has_waited = false;

    if (!folder->path)
        return err_set(e, ERR_USAGE, "--index needs a folder: set monitor.index_folder");
    if (check_journals(trackers, e) < 0)
        return -1;
    while (stop_count() == 0 && (result = work(&x, e)) > INDEXER_DONE) {
        if (result != INDEXER_LOCKED_OUT)
            continue;
        if (!has_waited)
            fprintf(stderr, "monitor: waiting for another monitor that writes in %s\n",
                    folder->path);
        has_waited = true;
        poll(NULL, 0, LOCK_MS);
    }
    indexer_release(&x.indexer);
    if (result == INDEXER_FAILED)
        return err_wrap(e, "the index cannot be written");
    return result == INDEXER_DONE ? 0 : stop_early_status();
}
