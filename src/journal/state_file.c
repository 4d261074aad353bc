#include "journal/state_file.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "base/disk.h"
#include "journal/folder/journal_folder.h"

#define STATE_MAX_BYTES ((int64_t)16 << 20)

int state_file_read(const char *journal, struct checkpoint *s, struct err *e)
{
    LOCAL_STRBUF path = {0};
    LOCAL_STRBUF text = {0};
    LOCAL_FD fd = -1;

    side_file_path(journal, SIDE_STATE, &path);
    fd = open(path.data, O_RDONLY | O_CLOEXEC | O_NONBLOCK); /* do not wait for a named pipe */
    if (fd < 0 && errno == ENOENT)
        return 0;
    if (fd < 0 || disk_read_range(fd, 0, STATE_MAX_BYTES, &text) < 0)
        return err_set(e, ERR_RUNTIME, "%s: %s", path.data, strerror(errno));
    if (checkpoint_decode(s, strbuf_text(&text), text.len, e) < 0)
        return err_wrap(e, "%s", path.data);
    return 1;
}

/* Writes over the file. Spaces cover the rest of a longer text, so a crash leaves no half of it. */
static int overwrite(const char *path, struct strbuf *text)
{
    LOCAL_FD fd = open(path, O_WRONLY | O_CLOEXEC | O_NONBLOCK);
    struct stat st;

    if (fd < 0 || fstat(fd, &st) < 0)
        return -1;
    while ((int64_t)text->len < st.st_size)
        strbuf_addc(text, ' ');
    return disk_write(fd, text->data, text->len) < text->len ? -1 : fsync(fd);
}

int state_file_write(const char *journal, const struct checkpoint *s, struct err *e)
{
    LOCAL_STRBUF path = {0};
    LOCAL_STRBUF text = {0};
    int rc = 0;

    side_file_path(journal, SIDE_STATE, &path);
    checkpoint_encode(s, &text);
    if (disk_replace(path.data, &text, FILE_MODE) < 0 || disk_sync_folder(path.data) < 0) {
        int why = errno;
        /* A folder may allow no new file, and a file mounted by itself is not replaced. */
        bool is_refused =
            why == EACCES || why == EPERM || why == EROFS || why == EBUSY || why == EISDIR;

        rc = is_refused ? overwrite(path.data, &text) < 0 : -1;
        if (rc != 0)
            err_set(e, ERR_RUNTIME, "%s: %s", path.data, strerror(why));
    }
    return rc;
}

/* ---- which file it describes ---- */

static int hash_tail(int fd, int64_t length, uint64_t *hash)
{
    char tail[CHECKPOINT_TAIL_BYTES];
    size_t want = length < (int64_t)sizeof(tail) ? (size_t)length : sizeof(tail);
    ssize_t n = pread(fd, tail, want, (off_t)(length - (int64_t)want));

    if (n != (ssize_t)want)
        return -1;
    *hash = checkpoint_hash(tail, want);
    return 0;
}

/* Leaves "" if the kernel does not say it. */
static void read_boot_id(char id[CHECKPOINT_BOOT_SIZE])
{
    LOCAL_FD fd = open("/proc/sys/kernel/random/boot_id", O_RDONLY | O_CLOEXEC);
    ssize_t n = fd < 0 ? 0 : read(fd, id, CHECKPOINT_BOOT_SIZE - 1);

    id[n > 0 ? n : 0] = '\0';
}

int state_file_identify(int fd, struct checkpoint *state)
{
    struct stat st;

    if (fstat(fd, &st) < 0)
        return -1;
    state->device = st.st_dev;
    state->inode = st.st_ino;
    state->length = st.st_size;
    read_boot_id(state->boot_id);
    return hash_tail(fd, st.st_size, &state->tail_hash);
}

bool state_file_matches(int fd, const struct checkpoint *s)
{
    struct stat st;
    uint64_t hash;

    if (fstat(fd, &st) < 0 || st.st_size < s->length)
        return false;
    if (s->length == 0)
        return st.st_dev == s->device && st.st_ino == s->inode;
    return hash_tail(fd, s->length, &hash) == 0 && hash == s->tail_hash;
}

bool state_file_is_before_boot(const struct checkpoint *s)
{
    char now[CHECKPOINT_BOOT_SIZE];

    read_boot_id(now);
    return !s->is_clean && *s->boot_id && *now && strcmp(s->boot_id, now) != 0;
}

bool state_file_is_in_use(const char *journal, int fd)
{
    struct checkpoint s = {0};
    struct stat st;
    bool is_in_use = fstat(fd, &st) == 0 && state_file_read(journal, &s, NULL) > 0 && !s.is_clean &&
                     *s.boot_id && !state_file_is_before_boot(&s) && s.device == st.st_dev &&
                     s.inode == st.st_ino;

    checkpoint_release(&s);
    return is_in_use;
}
