#include "text/line_wrap.h"

#include <string.h>
#include <sys/param.h>

#include "text/paragraph.h"
#include "text/screen.h"

#define INDENT 4 /* of the rows in which a long line continues */

size_t line_wrap_end(const char *line, size_t len, size_t at, int room, bool ascii)
{
    size_t column = 0;
    size_t word = 0;
    int used = 0;
    struct cell c;

    for (size_t next; at < len; at = next) {
        next = at + text_next(line + at, len - at, ascii, &c);
        if (line[at] == ' ' && used > room / 2) {
            word = at;
            column = line[at - 1] == ' ' ? at : column;
        }
        if (used + c.width > room && used > 0)
            return column ? column : word ? word : at;
        used += c.width;
    }
    return len;
}

/* A line with columns continues under the last one that leaves enough room. A line that begins with
 * a long text is a title or a sentence, and has no columns. */
int line_wrap_indent(const char *line, size_t len, int width, bool ascii)
{
    int indent = INDENT;

    for (size_t at = 2; at < len; at++) {
        int x;

        if (line[at] == ' ' || line[at - 1] != ' ' || line[at - 2] != ' ')
            continue;
        x = text_width(line, at, ascii);
        if (x > width * 2 / 3 || (indent == INDENT && *line != ' ' && x > width / 3))
            break;
        indent = x;
    }
    return indent;
}

/* ---- rows for a terminal ---- */

static bool is_program(const char *word, size_t len)
{
    static const char *const programs[] = {"monitor", "producer", "tracker"};
    const char *slash = memrchr(word, '/', len);
    const char *name = slash ? slash + 1 : word;

    len -= (size_t)(name - word);
    for (size_t i = 0; i < sizeof(programs) / sizeof(*programs); i++)
        if (len == strlen(programs[i]) && memcmp(name, programs[i], len) == 0)
            return true;
    return false;
}

/* A command that begins a column takes the rest of its line. */
static bool is_command(const char *line, const char *word)
{
    size_t len = strcspn(word, " ");

    if (word > line && (word < line + 2 || word[-2] != ' '))
        return false;
    return is_program(word, len) && strstr(word + len, " -");
}

/* Moves the end of the row that starts at `at` out of a command, or out of a word that a row has
 * room for. */
static size_t keep_piece(const char *line, size_t at, size_t end, int width)
{
    const char *piece = line + at + strspn(line + at, " ");

    for (const char *first = piece; piece < line + end; piece += strspn(piece, " ")) {
        const char *after =
            is_command(line, piece) ? strchr(piece, '\0') : paragraph_end_of_piece(piece);
        size_t len = (size_t)(after - piece);
        bool is_too_long = !memchr(piece, ' ', len) && text_width(piece, len, false) > width;

        if (after <= line + end)
            piece = after;
        else if (is_too_long)
            return end;
        else if (piece == first || (is_command(line, piece) && at == 0))
            return (size_t)(after - line);
        else
            return (size_t)(piece - line);
    }
    return end;
}

static void add_rows(struct strbuf *out, const char *line, size_t len, int width)
{
    int indent = line_wrap_indent(line, len, width, false);

    for (size_t at = 0; at < len; at += strspn(line + at, " ")) {
        int x = at > 0 ? indent : 0;
        size_t last = line_wrap_end(line, len, at, MAX(width - x, 1), false);
        size_t end = keep_piece(line, at, last, width - INDENT);
        size_t shown = end;

        while (shown > at && line[shown - 1] == ' ')
            shown--;
        if (x + text_width(line + at, shown - at, false) > width)
            x = MIN(x, INDENT);
        strbuf_addf(out, "%s%*s%.*s", at > 0 ? "\n" : "", x, "", (int)(shown - at), line + at);
        at = end;
    }
}

void line_wrap_add(struct strbuf *out, const char *lines, int width)
{
    LOCAL_STRBUF line = {0};

    while (*lines) {
        size_t len = strcspn(lines, "\n");

        if (width == 0 || text_width(lines, len, false) <= width) {
            strbuf_add(out, lines, len);
        } else {
            strbuf_reset(&line);
            strbuf_add(&line, lines, len);
            add_rows(out, line.data, len, width);
        }
        lines += len;
        if (*lines)
            strbuf_addc(out, *lines++);
    }
}

bool line_wrap_fits(const char *lines, int width)
{
    for (; *lines; lines += *lines == '\n') {
        size_t len = strcspn(lines, "\n");

        if (text_width(lines, len, false) > width)
            return false;
        lines += len;
    }
    return true;
}
