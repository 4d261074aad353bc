/* A cache must never cost the journal its room. So the store leaves a reserve on its disk, and asks
 * before each transaction how much it may grow. If other files eat into the reserve, the store
 * fails as well, and store.c removes it. */

#include "history/store/file/store_home.h"

#include <errno.h>
#include <string.h>
#include <sys/param.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define RESERVE_BYTES ((int64_t)1 << 30)
#define RESERVE_SHARE 4                    /* a small disk keeps a quarter */
#define TIGHT_BYTES   ((int64_t)128 << 20) /* one transaction needs less */
#define MEMORY_BYTES  ((int64_t)160 << 20) /* a container that needs more may get killed */
#define MB            1000000

static const char beyond_limit[] = "it would be larger than monitor.index_max_mb";

int64_t store_space_on_disk(const char *path)
{
    struct statvfs disk;

    if (statvfs(path, &disk) < 0 || disk.f_blocks == 0) /* some file systems state no size */
        return INT64_MAX / 2;
    return (int64_t)(disk.f_bavail * disk.f_frsize) -
           MIN(RESERVE_BYTES, (int64_t)(disk.f_blocks * disk.f_frsize) / RESERVE_SHARE);
}

const char *store_space_temporary_folder(void)
{
    const char *folder = db_temporary_folder();

    return folder && store_space_on_disk(folder) > 2 * MEMORY_BYTES ? folder : NULL;
}

/* Stores that nobody uses go first. */
static int64_t make_room(const struct store *s)
{
    int64_t room = store_space_on_disk(s->home->disk);

    if (room >= TIGHT_BYTES || !s->status.path)
        return room;
    store_folder_sweep(s->home->path, NULL, NULL);
    return store_space_on_disk(s->home->disk);
}

void store_space_limit(struct store *s)
{
    const char *why = "it would need more than 160 MiB of memory";
    int64_t size = db_size(&s->db);
    int64_t limit = MEMORY_BYTES;

    if (s->home->disk) {
        why = "its disk is nearly full";
        limit = size + make_room(s) / 2; /* a new page is written twice: first into the log */
    }
    if (s->options.max_mb > 0 && s->options.max_mb * MB < limit) {
        why = beyond_limit;
        limit = s->options.max_mb * MB;
    }
    if (limit < size)
        db_fail(&s->db, DB_FULL, why);
    db_limit(&s->db, limit, why);
}

/* ---- a store that has outgrown monitor.index_max_mb ---- */

/* Such a store is removed, and a health check ends long before its successor is as large. So the
 * lock file keeps the limit that was too small, as its length. */
static void keep_outgrown(struct store *s, bool is_outgrown)
{
    s->status.is_outgrown = is_outgrown;
    if (s->home->lock_fd >= 0 &&
        ftruncate(s->home->lock_fd, is_outgrown ? s->options.max_mb : 0) < 0)
        db_fail(&s->db, DB_FAILED, strerror(errno));
}

void store_space_recall(struct store *s)
{
    struct stat lock;

    if (s->options.max_mb > 0 && fstat(s->home->lock_fd, &lock) == 0)
        s->status.is_outgrown = lock.st_size >= s->options.max_mb;
}

void store_space_note_error(struct store *s)
{
    if (strcmp(s->db.why, beyond_limit) == 0)
        keep_outgrown(s, true);
}

void store_space_note_fit(struct store *s)
{
    if (s->status.is_outgrown && !s->skips_history && !s->db.error)
        keep_outgrown(s, false);
}
