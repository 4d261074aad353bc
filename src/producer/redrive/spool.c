#include "producer/redrive/spool.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "base/disk.h"

/* When the records in memory reach this size in total, they go to a file in $TMPDIR or /var/tmp. */
#define MEMORY_BYTES ((size_t)16 << 20)

/* A record is the number of its headers, and then its parts: key, value, and name and value of each
 * header. A part is its length, which is -1 for null, its bytes, and a NUL. */

static void add_number(struct strbuf *out, int64_t n)
{
    strbuf_add(out, (const char *)&n, sizeof(n));
}

static void add_part(struct strbuf *out, const char *bytes, size_t len)
{
    add_number(out, bytes ? (int64_t)len : -1);
    if (bytes)
        strbuf_add(out, bytes, len);
    strbuf_addc(out, '\0');
}

static int64_t take_number(const char **at)
{
    int64_t n;

    memcpy(&n, *at, sizeof(n));
    *at += sizeof(n);
    return n;
}

static const char *take_part(const char **at, size_t *len)
{
    int64_t n = take_number(at);
    const char *bytes = n < 0 ? NULL : *at;

    *len = n < 0 ? 0 : (size_t)n;
    *at += *len + 1;
    return bytes;
}

static void move_to_file(struct spool *s)
{
    if (s->file_bytes == 0)
        s->fd = disk_temporary(NULL);
    if (s->fd >= 0 && disk_write(s->fd, s->newest.data, s->newest.len) == s->newest.len) {
        s->file_bytes += (int64_t)s->newest.len;
        strbuf_reset(&s->newest);
        return;
    }
    s->stays_in_memory = true;
    /* The disk may be full, and others need the room. */
    if (s->file_bytes == 0)
        disk_close(&s->fd);
    else if (ftruncate(s->fd, s->file_bytes) < 0)
        return; /* then it is freed at the end of the run */
}

struct spooled spool_add(struct spool *s, const struct message *m)
{
    size_t begin;

    if (s->newest.len >= MEMORY_BYTES && !s->stays_in_memory)
        move_to_file(s);
    begin = s->newest.len;
    add_number(&s->newest, (int64_t)m->header_count);
    add_part(&s->newest, m->key, m->key_len);
    add_part(&s->newest, m->value, m->value_len);
    for (const struct header *h = m->headers; h && h < m->headers + m->header_count; h++) {
        add_part(&s->newest, h->name, strlen(h->name));
        add_part(&s->newest, h->value, h->value_len);
    }
    return (struct spooled){s->file_bytes + (int64_t)begin, s->newest.len - begin};
}

static const char *load(const struct spool *s, struct spooled where, struct arena *arena)
{
    LOCAL_STRBUF bytes = {0};

    if (where.at >= s->file_bytes)
        return arena_strndup(arena, s->newest.data + (where.at - s->file_bytes), where.len);
    errno = EIO; /* for a file that ends too early */
    if (disk_read_range(s->fd, where.at, where.at + (int64_t)where.len, &bytes) < 0 ||
        bytes.len < where.len)
        return NULL;
    return arena_strndup(arena, bytes.data, bytes.len);
}

int spool_read(const struct spool *s, struct spooled where, struct arena *arena,
               struct message *out, struct err *e)
{
    const char *at = load(s, where, arena);
    struct header *headers;
    size_t name_len;

    if (!at)
        return err_set(e, ERR_RUNTIME, "a temporary file cannot be read: %s", strerror(errno));
    out->header_count = (size_t)take_number(&at);
    out->headers = headers = arena_alloc(arena, (out->header_count + 1) * sizeof(*headers));
    out->key = take_part(&at, &out->key_len);
    out->value = take_part(&at, &out->value_len);
    for (struct header *h = headers; h < headers + out->header_count; h++) {
        h->name = take_part(&at, &name_len);
        h->value = take_part(&at, &h->value_len);
    }
    return 0;
}

void spool_release(struct spool *s)
{
    if (s->file_bytes > 0)
        disk_close(&s->fd);
    strbuf_release(&s->newest);
    *s = (struct spool){0};
}
