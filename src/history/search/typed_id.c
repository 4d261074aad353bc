#include "history/search/typed_id.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/fold.h"
#include "base/mem.h"
#include "base/utf8.h"

#define LAST_GROUP_LEN 12 /* of a UUID */

static const char digits[] = "0123456789";

/* Reads one character in lower case, and returns how many bytes it has. */
static size_t read_lower(const char *text, size_t len, uint32_t *code)
{
    size_t used;

    *code = (unsigned char)*text;
    if (*code < 0x80) {
        *code |= *code >= 'A' && *code <= 'Z' ? 0x20 : 0;
        return 1;
    }
    *code = ' ';
    used = utf8_decode(text, len, code);
    /* Japanese keyboards write wide letters and digits. */
    *code = utf8_lower(*code > 0xff00 && *code < 0xff5f ? *code - 0xfee0 : fold_digit(*code));
    return used ? used : 1;
}

static bool begins_with_digit(const char *text, size_t len)
{
    uint32_t code;

    read_lower(text, len, &code);
    return code >= '0' && code <= '9';
}

static void simple_id_make(struct simple_id *out, const char *id, size_t len)
{
    bool is_first = true; /* of a number */
    size_t n = 0;

    for (size_t used; len > 0 && n < ORDER_ID_SIZE - 4; id += used, len -= used) {
        uint32_t code;

        used = read_lower(id, len, &code);
        if (code == '0' && is_first && used < len && begins_with_digit(id + used, len - used))
            continue;
        if ((code >= '0' && code <= '9') || (code >= 'a' && code <= 'z'))
            out->text[n++] = (char)code;
        else if (code >= 0xc0 && code >> 8 != 0x20 && printable_is(code)) /* U+20..: dashes */
            n += utf8_encode(code, out->text + n);
        else
            continue;
        is_first = code < '0' || code > '9';
    }
    out->text[n] = '\0';
    out->len = n;
}

/* People leave out the letters of CUST-11579, and the year of 2026-0118. So each part of an id that
 * begins with a number and goes on to the end is an ending. Writes the next one, and returns false
 * if there is none. `*rest` begins as the id. */
static bool simple_id_next_ending(struct simple_id *out, const char **rest)
{
    const char *number = strpbrk(*rest, digits);

    if (!number)
        return false;
    simple_id_make(out, number, strlen(number));
    *rest = number + strspn(number, digits);
    return true;
}

/* The last groups of a UUID are an ending, too, whether or not they begin with a number. */
static bool ends_in_groups(const char *id, const struct simple_id *typed)
{
    struct simple_id groups;

    for (const char *dash = id; (dash = strchr(dash, '-')); dash++) {
        size_t len = strlen(dash + 1);

        if (len < LAST_GROUP_LEN || strspn(dash + 1, "0123456789abcdefABCDEF-") < len)
            continue;
        simple_id_make(&groups, dash + 1, len);
        if (strcmp(groups.text, typed->text) == 0)
            return true;
    }
    return false;
}

static void add_reading(struct typed_id *t, const char *text, size_t len, bool may_be_ending)
{
    struct id_reading reading = {.may_be_ending = may_be_ending};

    simple_id_make(&reading.id, text, len);
    if (reading.id.len == 0)
        return;
    t->readings = mem_realloc_array(t->readings, t->count + 1, sizeof(*t->readings));
    t->readings[t->count++] = reading;
}

void typed_id_init(struct typed_id *t, const char *typed)
{
    *t = (struct typed_id){0};
    add_reading(t, typed, strlen(typed), true);
    for (const char *word = typed, *end; *word && t->count > 0; word = end + !!*end) {
        size_t len = strcspn(word, " #:/=&");

        end = word + len;
        /* Only the last word may be an id without a number. */
        if (*end ? strcspn(word, digits) < len : word > typed)
            add_reading(t, word, len, word > typed && word[-1] == '#');
    }
}

void typed_id_release(struct typed_id *t)
{
    free(t->readings);
    *t = (struct typed_id){0};
}

static bool is_meant(const struct id_reading *r, const struct simple_id *whole, const char *id)
{
    struct simple_id ending;

    if (r->id.len > whole->len || strcmp(whole->text + whole->len - r->id.len, r->id.text) != 0)
        return false;
    if (r->id.len == whole->len)
        return true;
    if (r->may_be_ending && ends_in_groups(id, &r->id))
        return true;
    while (r->may_be_ending && simple_id_next_ending(&ending, &id))
        if (strcmp(ending.text, r->id.text) == 0)
            return true;
    return false;
}

enum id_meaning typed_id_means(const struct typed_id *t, const char *id)
{
    struct simple_id whole;

    simple_id_make(&whole, id, strlen(id));
    for (size_t i = 0; i < t->count; i++) {
        const struct id_reading *r = &t->readings[i];

        if (is_meant(r, &whole, id))
            return ID_MEANT;
        if (i == 0 && strncmp(whole.text, r->id.text, r->id.len) == 0)
            return ID_BEGUN;
    }
    return ID_NOT_MEANT;
}

/* Returns what follows the mark, or NULL without one. */
static const char *split_at_mark(const char *typed, size_t *head_len)
{
    const char *mark = strstr(typed, "…") ? "…" : "...";
    const char *at;

    /* Most dots are no marks. An ASCII screen has one in front, or as short_id writes it. */
    if (!strstr(typed, mark) && (*typed == '.' || strlen(typed) == strlen("8f3a.c1")))
        mark = ".";
    at = strstr(typed, mark);
    if (!at || strcmp(typed, mark) == 0)
        return NULL;
    *head_len = (size_t)(at - typed);
    return at + strlen(mark);
}

bool typed_id_is_shortened(const char *typed)
{
    return split_at_mark(typed, &(size_t){0}) != NULL;
}

bool typed_id_shortens(const char *typed, const char *id)
{
    size_t head_len = 0, len = strlen(id);
    const char *tail = split_at_mark(typed, &head_len);

    if (!tail || head_len + strlen(tail) >= len)
        return false;
    return strncasecmp(id, typed, head_len) == 0 && strcasecmp(id + len - strlen(tail), tail) == 0;
}
