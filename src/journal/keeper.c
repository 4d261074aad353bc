/* Renaming   The present file is renamed when it has a tenth of `max_bytes`, and with `max_days`
 *            when a new day begins in UTC. A file that was begun without tracker.keep_mb is renamed
 *            at once, so that the limit applies to all further lines, and to none before.
 *
 * Deleting   The oldest files go until the limit and the disk have room for one more. Only files
 *            that were begun and rotated under the limit count, because our manifests set it, and a
 *            new manifest must not delete a user's history. `max_days` applies to all files.
 *
 * What stays The files that the caller needs, unless the orders would stop for lack of room. And
 *            the newest rotated file, which a start needs after a crash during the rotation. That
 *            one goes only by its age, and after the writer has left it for good. */

#include "journal/keeper.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/array.h"
#include "base/disk.h"
#include "base/time_units.h"
#include "journal/folder/journal_folder.h"
#include "journal/state_file.h"
#include "record/log/log_event.h"

#define SPARE_PERCENT 2 /* of the disk, to keep free if there is no limit on the size */

/* Returns -1. */
static int report(struct keeper *k, const char *doing, const char *path, const char *why)
{
    struct err e = {0};

    err_set(&e, ERR_RUNTIME, "%s %s: %s", doing, path, why);
    if (strcmp(e.text, k->reported.text) != 0)
        log_with(
            k->log, EVENT_FILES_NOT_LIMITED, e.text,
            LOG_TEXT("remedy", "name a regular file, in a folder that the tracker may change"));
    k->reported = e;
    return -1;
}

static int find_files(struct keeper *k, struct old_files *files)
{
    if (old_files_find(files, k->path, OLD_DELETABLE) < 0)
        return report(k, "listing the folder of", k->path, strerror(errno));
    return 0;
}

bool keeper_is_on(const struct keeper *k)
{
    return k->max_bytes > 0 || k->max_days > 0;
}

void keeper_begin(struct keeper *k, bool was_limited)
{
    struct stat st;

    if (stat(k->path, &st) < 0)
        return;
    k->is_limited = k->max_bytes > 0 && (was_limited || st.st_size == 0);
    k->day = (int64_t)st.st_mtime * 1000 / DAY_MS;
}

/* ---- renaming ---- */

bool keeper_is_due(const struct keeper *k, int64_t bytes, int64_t now_ms)
{
    if (bytes <= 0)
        return false;
    if (k->max_days > 0 && now_ms / DAY_MS != k->day)
        return true;
    return k->max_bytes > 0 && (!k->is_limited || bytes >= k->max_bytes / KEEPER_FILES);
}

int keeper_rename(struct keeper *k, int64_t now_ms)
{
    LOCAL_OLD_FILES files = {0};
    LOCAL_STRBUF name = {0};
    struct stat st;

    if (lstat(k->path, &st) == 0 && S_ISLNK(st.st_mode))
        return report(k, "renaming", k->path, "it is a symbolic link");
    if (find_files(k, &files) < 0)
        return -1;
    old_files_next_name(&files, k->path, k->is_limited, now_ms, &name);
    if (rename(k->path, name.data) < 0)
        return report(k, "renaming", k->path, strerror(errno));
    log_with(k->log, EVENT_FILES_ROTATED, NULL, LOG_TEXT("file", name.data));
    k->is_limited = k->max_bytes > 0;
    k->day = now_ms / DAY_MS;
    return 0;
}

/* ---- deleting ---- */

/* Returns how many bytes the disk lacks for the rest of the present file, and for one more. The
 * disk is nearly full if that is above 0. */
static int64_t lacking_bytes(const struct keeper *k)
{
    int64_t file_bytes = k->max_bytes / KEEPER_FILES;
    struct statvfs disk;
    struct stat present;
    int64_t wanted;

    if (stat(k->path, &present) < 0 || statvfs(k->path, &disk) < 0 || disk.f_blocks == 0)
        return 0;
    if (file_bytes > 0)
        wanted = MAX(file_bytes - present.st_size, 0) + file_bytes;
    else
        wanted = (int64_t)(disk.f_blocks * disk.f_frsize) / 100 * SPARE_PERCENT;
    return wanted - (int64_t)(disk.f_bavail * disk.f_frsize);
}

static bool has_expired(const struct keeper *k, const struct old_file *file, int64_t now_ms)
{
    return k->max_days > 0 && now_ms - file->written_ms > k->max_days * DAY_MS;
}

/* Returns the setting by which the file may be deleted, or NULL. */
static const char *exceeded_setting(const struct keeper *k, const struct old_file *file,
                                    bool needs_room, int64_t now_ms)
{
    if (has_expired(k, file, now_ms))
        return "tracker.keep_days";
    if (k->max_bytes > 0 && file->number > 0 && needs_room)
        return "tracker.keep_mb";
    return NULL;
}

static int delete_file(struct keeper *k, const struct old_file *file, const char *setting)
{
    if (unlink(file->path) < 0 && errno != ENOENT)
        return report(k, "deleting", file->path, strerror(errno));
    log_with(k->log, EVENT_FILES_DELETED, NULL, LOG_TEXT("file", file->path),
             LOG_INT("bytes", file->bytes), LOG_TEXT("setting", setting));
    return 0;
}

static int delete_torn(struct keeper *k, int64_t after_ms, int64_t to_ms, const char *setting)
{
    LOCAL_OLD_FILES all_torn = {0};

    if (old_files_find(&all_torn, k->path, OLD_TORN) < 0)
        return report(k, "listing the folder of", k->path, strerror(errno));
    ARRAY_EACH (torn, &all_torn)
        if (torn->ended_ms > after_ms && torn->ended_ms <= to_ms)
            delete_file(k, torn, setting);
    return 0;
}

/* The mark comes first, so that a crash cannot hide the deletion. But a disk that has no room even
 * for a name gets it only from the deletion. */
static int delete_rotated(struct keeper *k, struct old_files *files, const struct old_file *file,
                          const char *setting)
{
    bool is_marked = old_files_mark(files, k->path, file) == 0;

    if (!is_marked && !disk_is_full(errno))
        return report(k, "noting the deletion of", file->path, strerror(errno));
    if (delete_file(k, file, setting) < 0)
        return -1;
    if (!is_marked && old_files_mark(files, k->path, file) < 0)
        report(k, "noting the deletion of", file->path, strerror(errno));
    return 0;
}

static void name_earlier(struct keeper *k, const struct old_files *files)
{
    k->has_named_earlier = true;
    ARRAY_EACH (file, files)
        if (file->number == 0)
            log_with(k->log, EVENT_FILES_EARLIER, NULL, LOG_TEXT("file", file->path),
                     LOG_INT("bytes", file->bytes));
}

int64_t keeper_delete(struct keeper *k, int64_t needed_ms, int64_t now_ms)
{
    LOCAL_OLD_FILES files = {0};
    int64_t lacking = lacking_bytes(k);
    int64_t kept_ms = 0; /* the torn files up to then belong to a file that stays */
    int64_t lost_ms = 0;

    if (find_files(k, &files) < 0)
        return 0;
    if (k->is_limited && !k->has_named_earlier)
        name_earlier(k, &files);
    if (files.count == 0 && files.mark.path && k->max_days > 0) /* no file would take them along */
        delete_torn(k, 0, now_ms - k->max_days * DAY_MS, "tracker.keep_days");
    for (size_t i = 0; i < files.count; i++) {
        const struct old_file *file = &files.items[i];
        bool is_at_limit = files.limited_bytes + k->max_bytes / KEEPER_FILES > k->max_bytes;
        const char *setting = exceeded_setting(k, file, is_at_limit || lacking > 0, now_ms);
        bool is_needed = file->written_ms >= needed_ms;

        if (i + 1 == files.count && (is_needed || k->needs_newest || !has_expired(k, file, now_ms)))
            break;
        if (!setting) {
            kept_ms = file->ended_ms;
            continue;
        }
        if (is_needed && lacking <= 0)
            break;
        if (delete_torn(k, kept_ms, file->ended_ms, setting) < 0 ||
            delete_rotated(k, &files, file, setting) < 0)
            break; /* a later file would leave a hole in the history */
        lacking -= file->bytes;
        if (file->number > 0)
            files.limited_bytes -= file->bytes;
        if (is_needed)
            lost_ms = MAX(lost_ms, file->written_ms);
    }
    return lost_ms;
}

/* ---- for readers ---- */

enum keeper_outlook keeper_outlook(const char *path, int64_t bytes, int64_t free_bytes)
{
    [[gnu::cleanup(checkpoint_release)]] struct checkpoint state = {0};
    LOCAL_OLD_FILES files = {0};
    int64_t growth;

    if (state_file_read(path, &state, NULL) <= 0)
        return KEEPER_MAY_FILL_DISK;
    if (state.deleted_to_ms > 0)
        return KEEPER_DELETED_NEEDED;
    if (state.keep_mb <= 0 || old_files_find(&files, path, OLD_UNSORTED) < 0)
        return KEEPER_MAY_FILL_DISK;
    growth = state.keep_mb * KEEPER_JOURNAL_BYTES - files.limited_bytes - bytes;
    if (growth < 0) /* the tracker cannot keep the limit */
        return KEEPER_MAY_FILL_DISK;
    return growth <= free_bytes ? KEEPER_FITS : KEEPER_MAY_FILL_DISK;
}
