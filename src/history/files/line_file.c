/* A gzip file is a series of members, and a member is a header, blocks, and a checksum. A block may
 * begin at any bit, and refers to the 32 KiB of text before it. So unpacking can continue at any
 * block if that bit and that text are known; zlib's example zran.c explains the method. */

#include "history/files/line_file.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>
#include <zlib.h>

#include "base/disk.h"
#include "base/mem.h"
#include "base/stop.h"

#define BLOCK          ((size_t)1 << 20)
#define LINE_MAX_BYTES ((size_t)64 << 20)
#define INPUT_BYTES    ((size_t)16 << 10)
#define WINDOW_BYTES   (1U << MAX_WBITS)
#define TRAILER_BYTES  8 /* after the blocks of a member */

/* For inflateReset2. */
#define WITH_HEADER    (16 + MAX_WBITS)
#define WITHOUT_HEADER (-MAX_WBITS)

/* The parts of z_stream.data_type after inflate with Z_BLOCK. */
#define UNUSED_BITS 7
#define LAST_BLOCK  64
#define BLOCK_ENDED 128

struct gzip {
    z_stream stream;
    struct strbuf input;
    bool has_jumped; /* into this member, so zlib does not expect its trailer */
    bool has_ended;
    const char *error; /* reported once the text before it has been returned */
};

static bool begins_member(int fd, int64_t position)
{
    unsigned char magic[2];

    return pread(fd, magic, 2, position) == 2 && magic[0] == 0x1f && magic[1] == 0x8b;
}

struct line_file *line_file_open(int fd)
{
    struct line_file *f = mem_alloc(sizeof(*f));

    f->fd = fd;
    if (!begins_member(fd, 0))
        return f;
    f->gzip = mem_alloc(sizeof(*f->gzip));
    if (inflateInit2(&f->gzip->stream, WITH_HEADER) != Z_OK)
        mem_die();
    return f;
}

void line_file_close(struct line_file *f)
{
    if (!f)
        return;
    if (f->gzip) {
        inflateEnd(&f->gzip->stream);
        strbuf_release(&f->gzip->input);
        free(f->gzip);
    }
    disk_close(&f->fd);
    line_reader_release(&f->text);
    free(f);
}

void line_file_set_fd(struct line_file *f, int fd)
{
    disk_close(&f->fd);
    f->fd = fd;
}

int64_t line_file_position(const struct line_file *f)
{
    return f->position - (f->gzip ? f->gzip->stream.avail_in : 0);
}

/* ---- reading ---- */

static bool is_between_blocks(const struct gzip *g)
{
    return (g->stream.data_type & (BLOCK_ENDED | LAST_BLOCK)) == BLOCK_ENDED;
}

/* As gzip does, this ignores other bytes after the last member. */
static void next_member(struct line_file *f)
{
    struct gzip *g = f->gzip;

    f->position = line_file_position(f) + (g->has_jumped ? TRAILER_BYTES : 0);
    g->stream.avail_in = 0;
    g->stream.data_type = 0;
    g->has_jumped = false;
    g->has_ended = !begins_member(f->fd, f->position);
    inflateReset2(&g->stream, WITH_HEADER);
}

/* Unpacks up to the end of a block, of the input at hand, or of the room for the output. */
static void unpack_some(struct line_file *f)
{
    struct gzip *g = f->gzip;
    int code;

    if (g->stream.avail_in == 0) {
        strbuf_reset(&g->input);
        if (disk_read(f->fd, f->position, INPUT_BYTES, &g->input) < 0) {
            g->error = strerror(errno);
            return;
        }
        f->position += (int64_t)g->input.len;
        g->stream.next_in = (Bytef *)g->input.data;
        g->stream.avail_in = (uInt)g->input.len;
    }
    code = inflate(&g->stream, Z_BLOCK);
    if (code == Z_STREAM_END)
        next_member(f);
    else if (code == Z_BUF_ERROR && g->input.len == 0)
        g->error = "the compressed file is cut off";
    else if (code == Z_MEM_ERROR)
        mem_die();
    else if (code != Z_OK && code != Z_BUF_ERROR)
        g->error = "the compressed file is damaged";
}

/* Returns how many bytes it has appended to the text. */
static size_t unpack(struct line_file *f, size_t min, size_t max)
{
    struct gzip *g = f->gzip;
    struct strbuf *text = &f->text.text;
    size_t n = 0;

    strbuf_reserve(text, max);
    g->stream.next_out = (Bytef *)text->data + text->len;
    g->stream.avail_out = (uInt)max;
    while (!g->has_ended && !g->error && n < max && !(n >= min && is_between_blocks(g))) {
        unpack_some(f);
        n = max - g->stream.avail_out;
    }
    text->len += n;
    text->data[text->len] = '\0';
    return n;
}

static int read_text(struct line_file *f, size_t min, size_t max, struct err *e)
{
    ssize_t n;

    line_reader_drop(&f->text);
    if (f->text.text.len > LINE_MAX_BYTES)
        return err_set(e, ERR_RUNTIME, "a line has more than 64 MiB; the rest is left out");
    n = f->gzip ? (ssize_t)unpack(f, min, max) : disk_read(f->fd, f->position, min, &f->text.text);
    if (n < 0)
        return err_set(e, ERR_RUNTIME, "%s", strerror(errno));
    if (n == 0 && f->gzip && f->gzip->error)
        return err_set(e, ERR_RUNTIME, "%s", f->gzip->error);
    f->position += f->gzip ? 0 : n;
    f->end += n;
    return n > 0;
}

int line_file_read(struct line_file *f, size_t max, struct err *e)
{
    return read_text(f, max, max, e);
}

int line_file_read_to_point(struct line_file *f, size_t min, struct err *e)
{
    return read_text(f, min, min + 2 * BLOCK, e);
}

/* ---- points ---- */

bool line_file_point(const struct line_file *f, struct line_point *p)
{
    size_t begun = f->text.text.len - f->text.taken;
    Bytef window[WINDOW_BYTES];
    uInt len = 0;
    uLongf packed_len = compressBound(WINDOW_BYTES);

    *p = (struct line_point){.offset = f->end - (int64_t)begun};
    if (!f->gzip || f->end == 0)
        return true;
    if (!is_between_blocks(f->gzip) || f->gzip->error)
        return false;
    inflateGetDictionary(&f->gzip->stream, window, &len);
    if (begun > len) /* the beginning of the line is taken from the window */
        return false;
    p->bit = line_file_position(f) * 8 - (f->gzip->stream.data_type & UNUSED_BITS);
    p->begun = (int64_t)begun;
    strbuf_reserve(&p->window, packed_len);
    if (compress2((Bytef *)p->window.data, &packed_len, window, len, Z_BEST_SPEED) != Z_OK)
        mem_die();
    p->window.len = packed_len;
    p->window.data[packed_len] = '\0';
    return true;
}

static int seek_block(struct line_file *f, const struct line_point *p)
{
    struct gzip *g = f->gzip;
    int used_bits = (int)(p->bit % 8);
    Bytef window[WINDOW_BYTES];
    uLongf len = sizeof(window);
    unsigned char first;

    if (uncompress(window, &len, (const Bytef *)strbuf_text(&p->window), p->window.len) != Z_OK ||
        p->begun < 0 || p->begun > (int64_t)len || p->bit <= 0 ||
        pread(f->fd, &first, 1, p->bit / 8) != 1)
        return -1;
    inflateReset2(&g->stream, WITHOUT_HEADER);
    inflatePrime(&g->stream, 8 - used_bits, first >> used_bits);
    inflateSetDictionary(&g->stream, window, (uInt)len);
    g->stream.avail_in = 0;
    g->has_jumped = true;
    g->has_ended = false;
    g->error = NULL;
    f->position = p->bit / 8 + 1;
    f->end = p->offset + p->begun;
    line_reader_reset(&f->text);
    strbuf_add(&f->text.text, (const char *)window + len - p->begun, (size_t)p->begun);
    return 0;
}

int line_file_seek(struct line_file *f, const struct line_point *p)
{
    if (f->gzip)
        return seek_block(f, p);
    if (p->offset < 0)
        return -1;
    line_reader_reset(&f->text);
    f->position = f->end = p->offset;
    return 0;
}

/* ---- a whole file ---- */

int line_file_unpack(int fd, struct err *e)
{
    struct line_file *f = line_file_open(fd);
    const struct strbuf *text = &f->text.text;
    int out = disk_temporary(e);
    int rc = out < 0 ? -1 : 1;

    while (rc > 0 && stop_count() == 0) {
        line_reader_reset(&f->text);
        rc = line_file_read(f, BLOCK, e);
        if (rc > 0 && disk_write(out, text->data, text->len) < text->len)
            rc = err_set(e, ERR_RUNTIME, "no room for the uncompressed content: %s",
                         strerror(errno));
    }
    if (rc < 0 && out >= 0) {
        close(out);
        out = -1;
    }
    line_file_close(f);
    lseek(out, 0, SEEK_SET);
    return out;
}

uint32_t line_file_checksum_add(uint32_t checksum, const char *bytes, size_t len)
{
    return (uint32_t)crc32(checksum, (const unsigned char *)bytes, (unsigned)len);
}

int64_t line_file_checksum(int fd, int64_t len)
{
    LOCAL_STRBUF block = {0};
    uint32_t checksum = 0;

    for (int64_t at = 0; at < len; at += (int64_t)block.len) {
        strbuf_reset(&block);
        if (disk_read(fd, at, MIN((size_t)(len - at), BLOCK), &block) <= 0)
            return -1;
        checksum = line_file_checksum_add(checksum, block.data, block.len);
    }
    return checksum;
}
