/* The parts of a time are put into the form of RFC 3339, whose reader then checks their values. */

#include "base/written_time.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/rfc3339.h"

#define TEXT_SIZE 128
#define DIGITS    "0123456789"
#define CAPITALS  "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define NAME_MIN  3 /* letters of a zone's name; PM is none */

/* For strptime. The names are English, since the programs keep the C locale for times. */
static const struct form {
    const char *before_clock, *after_zone;
} forms[] = {
    {"%Y-%m-%dT", ""}, {"%Y-%m-%d ", ""},    {"%Y/%m/%d ", ""},    {"%a, %d %b %Y ", ""},
    {"%d %b %Y ", ""}, {"%a %b %d %Y ", ""}, {"%a %b %d ", " %Y"},
};

struct part {
    const char *text;
    int len;
};

/* Takes the next characters that are in `set`, and skips the blanks after them. */
static struct part take(const char **p, const char *set)
{
    struct part part = {*p, (int)strspn(*p, set)};

    *p += part.len;
    *p += strspn(*p, " ");
    return part;
}

static bool is_word(struct part part, const char *word)
{
    return (size_t)part.len == strlen(word) && strncmp(part.text, word, strlen(word)) == 0;
}

static bool is_sign(char c)
{
    return c == '+' || c == '-';
}

/* A name beside an offset says the same again. Returns false if the offset is unknown. */
static bool take_zone(const char **p, struct part *offset)
{
    struct part name = take(p, CAPITALS);

    if (!is_sign(**p)) {
        *offset = (struct part){"Z", 1};
        return is_word(name, "UTC") || is_word(name, "GMT") || is_word(name, "UT") ||
               is_word(name, "Z");
    }
    *offset = take(p, "+-:" DIGITS);
    if (name.len == 0) /* Go calls some zones -03 */
        name = take(p, is_sign(**p) ? "+-" DIGITS : CAPITALS);
    return name.len == 0 || name.len >= NAME_MIN;
}

/* A comment may follow, or the monotonic clock of Go. */
static bool is_end(const char *p)
{
    return !*p || *p == '(' || strncmp(p, "m=", 2) == 0;
}

static bool read_form(const char *text, const struct form *form, int64_t *wall_ms)
{
    struct tm date = {0};
    const char *p = strptime(text, form->before_clock, &date);
    struct part clock, offset;
    char standard[2 * TEXT_SIZE];

    if (!p)
        return false;
    clock = take(&p, ":." DIGITS);
    if (!take_zone(&p, &offset))
        return false;
    p = strptime(p, form->after_zone, &date);
    if (!p || !is_end(p))
        return false;
    /* The year is not padded, so one of two digits is refused. */
    snprintf(standard, sizeof(standard), "%d-%02d-%02dT%.*s%.*s", date.tm_year + 1900,
             date.tm_mon + 1, date.tm_mday, clock.len, clock.text, offset.len, offset.text);
    return rfc3339_parse(standard, strlen(standard), wall_ms) == 0;
}

int written_time_parse(const char *text, size_t len, int64_t *wall_ms)
{
    char copy[TEXT_SIZE];

    if (len >= sizeof(copy) || !memchr(text, ':', len) || memchr(text, '\0', len))
        return -1;
    memcpy(copy, text, len);
    copy[len] = '\0';
    for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++)
        if (read_form(copy, &forms[i], wall_ms))
            return 0;
    return -1;
}
