#include "monitor/read/line_file.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <zlib.h>

#include "base/disk.h"
#include "base/mem.h"
#include "base/stop.h"

#define BLOCK          ((size_t)1 << 20)
#define LINE_MAX_BYTES ((size_t)64 << 20)

struct line_file *line_file_open(int fd)
{
    struct line_file *f = mem_alloc(sizeof(*f));

    *f = (struct line_file){.gzip = gzdopen(fd, "rb")};
    if (!f->gzip)
        mem_die();
    return f;
}

void line_file_close(struct line_file *f)
{
    if (!f)
        return;
    gzclose_r(f->gzip);
    line_reader_release(&f->text);
    free(f);
}

int line_file_read(struct line_file *f, size_t max, struct err *e)
{
    struct strbuf *text = &f->text.text;
    const char *why;
    int code;
    int n;

    line_reader_drop(&f->text);
    if (text->len > LINE_MAX_BYTES)
        return err_set(e, ERR_RUNTIME, "a line has more than 64 MiB; the rest is left out");
    strbuf_reserve(text, max);
    n = gzread(f->gzip, text->data + text->len, (unsigned)max);
    if (n > 0) {
        text->len += (size_t)n;
        text->data[text->len] = '\0';
        return 1;
    }
    /* zlib reports a file that is cut off only after its last bytes, and not as a failed read. */
    why = gzerror(f->gzip, &code);
    if (code == Z_OK || code == Z_STREAM_END)
        return 0;
    return err_set(e, ERR_RUNTIME, "%s",
                   code == Z_ERRNO       ? strerror(errno)
                   : code == Z_BUF_ERROR ? "the compressed file is cut off"
                                         : why);
}

int64_t line_file_position(const struct line_file *f)
{
    return gzoffset(f->gzip);
}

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
