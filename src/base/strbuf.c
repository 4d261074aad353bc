#include "base/strbuf.h"

#include <assert.h>
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

void strbuf_reserve(struct strbuf *sb, size_t extra)
{
    size_t need = sb->len + extra + 1;
    size_t cap = sb->cap ? sb->cap : 64;

    if (need <= sb->cap)
        return;
    while (cap < need)
        cap += cap / 2;
    sb->data = mem_realloc_array(sb->data, cap, 1);
    sb->cap = cap;
    sb->data[sb->len] = '\0';
}

/* This function and strbuf_addc run very often, so both avoid the call of strbuf_reserve. */
void strbuf_add(struct strbuf *sb, const char *bytes, size_t len)
{
    if (sb->len + len >= sb->cap)
        strbuf_reserve(sb, len);
    if (len)
        memcpy(sb->data + sb->len, bytes, len);
    sb->len += len;
    sb->data[sb->len] = '\0';
}

void strbuf_adds(struct strbuf *sb, const char *text)
{
    strbuf_add(sb, text, strlen(text));
}

void strbuf_addc(struct strbuf *sb, char c)
{
    if (sb->len + 1 >= sb->cap)
        strbuf_reserve(sb, 1);
    sb->data[sb->len++] = c;
    sb->data[sb->len] = '\0';
}

void strbuf_addf(struct strbuf *sb, const char *fmt, ...)
{
    size_t room;
    va_list ap;
    int n;

    strbuf_reserve(sb, 0); /* or the first text would always be formatted twice */
    room = sb->cap - sb->len;
    va_start(ap, fmt);
    n = vsnprintf(sb->data + sb->len, room, fmt, ap);
    va_end(ap);
    assert(n >= 0);
    if ((size_t)n >= room) {
        strbuf_reserve(sb, (size_t)n);
        va_start(ap, fmt);
        vsnprintf(sb->data + sb->len, (size_t)n + 1, fmt, ap);
        va_end(ap);
    }
    sb->len += (size_t)n;
}

void strbuf_add_number(struct strbuf *sb, double number, bool is_float)
{
    char text[40];
    int digits = is_float ? 6 : 15; /* 17 are enough for every number */

    do
        snprintf(text, sizeof(text), "%.*g", digits, number);
    while (++digits <= 17 &&
           (is_float ? strtof(text, NULL) != (float)number : strtod(text, NULL) != number));
    strbuf_adds(sb, text);
}

int strbuf_add_file(struct strbuf *sb, const char *path, size_t max, const char *purpose,
                    struct err *e)
{
    FILE *f = fopen(path, "re");
    size_t before = sb->len;
    char block[16384];
    size_t n;
    int rc = 0;

    if (!f)
        return err_set(e, ERR_USAGE, "%s", strerror(errno));
    while (sb->len - before <= max && (n = fread(block, 1, sizeof(block), f)) > 0)
        strbuf_add(sb, block, n);
    if (ferror(f))
        rc = err_set(e, ERR_USAGE, "%s", strerror(errno));
    else if (sb->len - before > max)
        rc = err_set(e, ERR_USAGE, "larger than %zu bytes, too large for %s", max, purpose);
    fclose(f);
    return rc;
}

void strbuf_cut(struct strbuf *sb, size_t len)
{
    assert(len <= sb->len);
    sb->len = len;
    if (sb->data)
        sb->data[len] = '\0';
}

const char *strbuf_text(const struct strbuf *sb)
{
    return sb->data ? sb->data : "";
}

char *strbuf_take(struct strbuf *sb)
{
    char *data;

    strbuf_reserve(sb, 0);
    data = sb->data;
    *sb = (struct strbuf){0};
    return data;
}

void strbuf_reset(struct strbuf *sb)
{
    strbuf_cut(sb, 0);
}

void strbuf_release(struct strbuf *sb)
{
    free(sb->data);
    *sb = (struct strbuf){0};
}
