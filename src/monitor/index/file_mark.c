#include "monitor/index/file_mark.h"

#include <sys/param.h>
#include <sys/stat.h>

#include "base/disk.h"
#include "base/stable_hash.h"

#define HASHED_BYTES 4096

/* Bytes that cannot be read are left out, which gives another hash. */
static uint64_t hash_before(int fd, int64_t end)
{
    LOCAL_STRBUF bytes = {0};

    disk_read_range(fd, MAX(end - HASHED_BYTES, 0), end, &bytes);
    return stable_hash(0, strbuf_text(&bytes), bytes.len);
}

uint64_t file_mark_head(int fd)
{
    return hash_before(fd, HASHED_BYTES);
}

int file_mark_take(struct file_mark *m, int fd, bool is_packed, int64_t read_to)
{
    struct stat st;

    if (fstat(fd, &st) < 0)
        return -1;
    *m = (struct file_mark){.is_packed = is_packed,
                            .size = st.st_size,
                            .changed_ns = (int64_t)((uint64_t)st.st_mtim.tv_sec * 1000000000 +
                                                    (uint64_t)st.st_mtim.tv_nsec),
                            .read_to = read_to,
                            .hash = hash_before(fd, read_to)};
    return 0;
}

bool file_mark_holds(const struct file_mark *m, int fd)
{
    struct file_mark now;

    if (m->read_to < 0 || file_mark_take(&now, fd, m->is_packed, m->read_to) < 0 ||
        now.hash != m->hash)
        return false;
    if (now.size == m->size)
        return now.changed_ns == m->changed_ns;
    return !m->is_packed;
}
