/* Where the store lives, and what happens when it cannot live there:
 *
 * The file is deleted or damaged:      build it again; store_check.c looks for hidden damage.
 * It has no room to grow:              remove it, and continue in a temporary store.
 * It cannot be opened:                 continue in a temporary store.
 * Its writer makes no progress:        likewise; that monitor may have been stopped with Ctrl+Z.
 * The temporary store fails, too:      say so, and try again later. */

#include "history/store/file/store_home.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/mem.h"
#include "history/store/tables/store_tables.h"

#define STALLED_MS      10000
#define RETRY_MS        INT64_C(300000) /* each attempt reads the journals again, */
#define RETRY_DOUBLINGS 4               /* so the pauses grow */
#define REPAIRS_MAX     2

struct store_home *store_home_new(const struct store_options *options)
{
    struct store_home *home = mem_alloc(sizeof(*home));

    home->lock_fd = -1;
    home->path = store_folder_path(options);
    return home;
}

void store_home_free(struct store_home *home)
{
    free(home->path);
    free(home);
}

void store_home_close(struct store *s)
{
    store_check_cancel(s);
    db_close(&s->db);
    disk_close(&s->home->lock_fd);
    s->home->lock_fd = -1;
    s->home->busy_since_ms = 0;
}

/* A store with only a part of the lines is not worth keeping. */
void store_home_choose(struct store *s)
{
    s->status.path = s->options.since_ms || s->skips_history ? NULL : s->home->path;
    s->status.lacks_room = false;
    *s->status.warning = '\0';
}

void store_connect(struct store *s, const char *path)
{
    db_open(&s->db, path);
    store_facts_add_table(s);
    store_names_add_table(s);
}

void store_home_open(struct store *s)
{
    if (s->status.failure.kind != ERR_NONE) /* there may be room now */
        store_home_choose(s);
    s->status.failure = (struct err){0};
    s->home->disk = s->status.path ? s->home->path : store_space_temporary_folder();
    if (!s->status.path) {
        store_connect(s, s->home->disk ? "" : NULL);
        return;
    }
    s->home->lock_fd = store_folder_claim(s->home->path, &s->options);
    if (s->home->lock_fd >= 0 && stat(s->home->path, &s->home->opened) == 0)
        store_connect(s, s->home->path);
    else
        db_fail(&s->db, disk_is_full(errno) ? DB_FULL : DB_FAILED,
                errno == ENOLCK ? "its file system cannot lock files" : strerror(errno));
    store_space_recall(s);
}

bool store_home_was_deleted(const struct store *s)
{
    return s->home->lock_fd >= 0 && !disk_is_file_at(s->home->path, &s->home->opened);
}

void store_home_give_up(struct store *s)
{
    struct store_status *status = &s->status;
    bool can_repair = s->db.error == DB_DAMAGED && s->home->repairs++ < REPAIRS_MAX;

    store_space_note_error(s);
    if (status->path && s->db.error != DB_FAILED)
        store_folder_remove(s->home->path);
    if (!can_repair && status->path) {
        status->lacks_room = s->db.error == DB_FULL;
        snprintf(status->warning, sizeof(status->warning), "%.280s: %s", s->home->path, s->db.why);
        status->path = NULL;
    } else if (!can_repair) {
        const char *remedy = status->is_outgrown
                                 ? "raise monitor.index_max_mb"
                                 : "make room, or name another folder in monitor.index_folder";

        err_set(&status->failure, ERR_RUNTIME,
                "the monitor cannot write its store: %s%sa temporary one: %s; %s", status->warning,
                *status->warning ? "; " : "", s->db.why, remedy);
        s->home->retry_ms = clock_mono_ms(s->options.clock) + (RETRY_MS << s->home->failures);
        s->home->failures = MIN(s->home->failures + 1, RETRY_DOUBLINGS);
    }
}

void store_home_wait_for_writer(struct store *s, int64_t now_ms)
{
    int64_t version = db_number(&s->db, "PRAGMA data_version", );

    if (!s->home->busy_since_ms || version != s->home->busy_version)
        s->home->busy_since_ms = now_ms;
    s->home->busy_version = version;
    if (now_ms - s->home->busy_since_ms > STALLED_MS)
        db_fail(&s->db, DB_FAILED, "another monitor has locked it, and makes no progress");
}
