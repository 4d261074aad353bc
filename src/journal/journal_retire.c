#include "journal/journal_retire.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/rfc3339.h"
#include "journal/folder/journal_folder.h"
#include "journal/journal_file.h"
#include "journal/state_file.h"
#include "settings/trace_settings.h"

#define FOLDER_MODE 0750

static void note_file(struct trace_names *names, const char *path)
{
    if (access(path, F_OK) == 0)
        trace_names_add(names, path, strlen(path));
}

/* A tracker that processes orders needs its journal to know what it has done. */
static int check_owner(const char *path, struct err *e)
{
    struct checkpoint state = {0};
    int rc = 0;

    if (state_file_read(path, &state, NULL) <= 0)
        rc = err_set(e, ERR_USAGE,
                     "%s.state is missing or damaged, so %s may not be the journal of a trace; if "
                     "it is, move it and its rotated files to another folder first",
                     path, path);
    else if (!state.group || strcmp(state.group, CHECKPOINT_TRACE) != 0)
        rc = err_set(e, ERR_USAGE, "%s is not the journal of a trace", path);
    checkpoint_release(&state);
    return rc;
}

static int make_folder(const char *path, int64_t wall_ms, struct strbuf *folder, struct err *e)
{
    char now[RFC3339_SIZE];

    rfc3339_format(wall_ms, now);
    strbuf_addf(folder, "%.*sold-trace-", (int)(disk_file_name(path) - path), path);
    for (const char *p = now; *p; p++)
        if (*p != ':')
            strbuf_addc(folder, *p);
    if (mkdir(folder->data, FOLDER_MODE) < 0)
        return err_set(e, ERR_RUNTIME, "creating %s: %s", folder->data, strerror(errno));
    return 0;
}

static int move_files(const struct trace_names *files, const char *folder, struct err *e)
{
    for (size_t i = 0; i < files->count; i++) {
        LOCAL_STRBUF target = {0};

        strbuf_addf(&target, "%s/%s", folder, disk_file_name(files->items[i]));
        if (rename(files->items[i], target.data) < 0)
            return err_set(e, ERR_RUNTIME, "moving %s to %s: %s", files->items[i], folder,
                           strerror(errno));
    }
    return 0;
}

int journal_retire(const char *path, int64_t wall_ms, struct strbuf *folder, struct err *e)
{
    LOCAL_FD fd = open(path, O_WRONLY | O_CLOEXEC | O_NONBLOCK);
    struct trace_names files = {0};
    LOCAL_OLD_FILES old = {0};
    LOCAL_STRBUF state = {0};
    int rc = 0;

    if (fd < 0 && errno != ENOENT)
        return err_set(e, ERR_RUNTIME, "%s: %s", path, strerror(errno));
    if (fd >= 0 && journal_lock_take(fd) < 0)
        return errno == EWOULDBLOCK
                   ? err_set(e, ERR_IN_USE, "%s: a tracker still writes to it; stop that first",
                             path)
                   : err_set(e, ERR_RUNTIME, "%s: %s", path, strerror(errno));
    if (old_files_find(&old, path, OLD_UNSORTED) < 0 && errno != ENOENT)
        rc = err_set(e, ERR_RUNTIME, "looking for older files of %s: %s", path, strerror(errno));
    ARRAY_EACH (file, &old)
        note_file(&files, file->path);
    if (old.mark.path)
        note_file(&files, old.mark.path);
    /* The journal is last: until it has moved, its lock keeps other trackers out. */
    note_file(&files, side_file_path(path, SIDE_STATE, &state));
    note_file(&files, path);
    if (rc == 0 && files.count > 0)
        rc = check_owner(path, e) < 0 || make_folder(path, wall_ms, folder, e) < 0 ||
                     move_files(&files, folder->data, e) < 0
                 ? -1
                 : 1;
    trace_names_release(&files);
    return rc;
}
