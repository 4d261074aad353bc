#include "base/terminal.h"

#include <stdint.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/utf8.h"

struct guard {
    FILE *raw;          /* NULL: the stream is no terminal */
    struct strbuf held; /* the end of the last write, which only the next bytes explain */
};

static struct guard output, error;

/* ---- escapes ---- */

/* Unlike printable_is, this lets through what is merely invisible, such as the joiners of emoji. */
static bool is_control(uint32_t code)
{
    if (code < ' ')
        return code != '\n' && code != '\t';
    if (code >= 0x7f && code <= 0x9f)
        return true;
    /* Separators of lines, and what changes the direction of the text after it. */
    return (code >= 0x2028 && code <= 0x202e) || (code >= 0x2066 && code <= 0x2069);
}

void terminal_escape(struct strbuf *out, const char *text, size_t len)
{
    for (size_t at = 0, used; at < len; at += used ? used : 1) {
        bool ends_line = text[at] == '\r' && at + 1 < len && text[at + 1] == '\n';
        uint32_t code = 0;

        used = utf8_decode(text + at, len - at, &code);
        if (used == 0)
            strbuf_addf(out, "\\x%02x", (unsigned char)text[at]);
        else if (is_control(code) && !ends_line)
            strbuf_addf(out, "\\u%04x", code);
        else
            strbuf_add(out, text + at, used);
    }
}

/* ---- the streams ---- */

#ifdef __GLIBC__

/* A write may end within a character, or between the two bytes of a line end. */
static size_t undecided_len(const struct strbuf *text)
{
    uint32_t code;

    for (size_t len = 1; len < 4 && len <= text->len; len++) {
        const char *start = text->data + text->len - len;

        if ((unsigned char)*start < 0x80)
            return len == 1 && *start == '\r';
        if ((unsigned char)*start >= 0xc0)
            return utf8_decode(start, len, &code) == 0 ? len : 0;
    }
    return 0;
}

/* The C library holds the lock of the stream meanwhile. To it, 0 means an error. */
static ssize_t write_escaped(void *self, const char *bytes, size_t len)
{
    struct guard *g = self;
    LOCAL_STRBUF text = {0}, shown = {0};
    size_t decided;

    strbuf_add(&text, strbuf_text(&g->held), g->held.len);
    strbuf_add(&text, bytes, len);
    decided = text.len - undecided_len(&text);
    strbuf_reset(&g->held);
    strbuf_add(&g->held, text.data + decided, text.len - decided);
    terminal_escape(&shown, text.data, decided);
    if (fwrite(strbuf_text(&shown), 1, shown.len, g->raw) != shown.len || fflush(g->raw) != 0)
        return 0;
    return (ssize_t)len;
}

static FILE *guarded(struct guard *g, FILE *raw, int buffering)
{
    FILE *stream;

    if (!isatty(fileno(raw)))
        return raw;
    stream = fopencookie(g, "w", (cookie_io_functions_t){.write = write_escaped});
    if (!stream)
        mem_die();
    setvbuf(stream, NULL, buffering, 0);
    g->raw = raw;
    return stream;
}

#endif

void terminal_guard(void)
{
#ifdef __GLIBC__
    stdout = guarded(&output, stdout, _IOLBF);
    stderr = guarded(&error, stderr, _IONBF);
#endif
}

FILE *terminal_raw_output(void)
{
    return output.raw ? output.raw : stdout;
}

FILE *terminal_raw_error(void)
{
    return error.raw ? error.raw : stderr;
}
