#include "settings/limit_list.h"

#include <ctype.h>
#include <string.h>

#include "base/blank.h"
#include "base/duration.h"
#include "base/list.h"
#include "base/time_units.h"

#define FOR "for"

static bool read_working_days(const char *word, size_t len, int64_t *ms)
{
    size_t digits = 0;
    int days = 0;

    while (digits < len && isdigit((unsigned char)word[digits]) && days <= LIMIT_WORKING_DAYS_MAX)
        days = 10 * days + (word[digits++] - '0');
    if (days == 0 || days > LIMIT_WORKING_DAYS_MAX || len != digits + 2 ||
        memcmp(word + digits, "wd", 2) != 0)
        return false;
    *ms = days * DAY_MS;
    return true;
}

static size_t without_last_blanks(const char *text, size_t len)
{
    return len - blank_at_end(text, len);
}

static size_t without_last_word(const char *text, size_t len)
{
    while (len > 0 && blank_at_end(text, len) == 0)
        len--;
    return len;
}

/* Reads the status and the time, which are the first `len` bytes. */
static bool read_head(size_t len, struct limit *out)
{
    size_t end = without_last_blanks(out->text, len);
    size_t begin = without_last_word(out->text, end);

    out->status_len = without_last_blanks(out->text, begin);
    out->is_working_time = read_working_days(out->text + begin, end - begin, &out->ms);
    return out->is_working_time || duration_read(out->text + begin, end - begin, &out->ms) == 0;
}

bool limit_read(const char *text, size_t len, struct limit *out)
{
    const char *end = text + len;

    *out = (struct limit){.text = text, .len = len, .kind = end};
    /* A status may have the word, too: "ready for pickup 2d". */
    for (const char *at = text; (at = memmem(at, (size_t)(end - at), FOR, strlen(FOR))); at++) {
        const char *after = at + strlen(FOR);
        size_t gap = blank_at_start(after, (size_t)(end - after));
        bool is_word = gap > 0 && blank_at_end(text, (size_t)(at - text)) > 0;

        if (!is_word || !read_head((size_t)(at - text), out))
            continue;
        out->kind = after + gap;
        out->kind_len = (size_t)(end - out->kind);
        return out->kind_len > 0;
    }
    return read_head(len, out);
}

bool limit_list_next(const char **rest, struct limit *out)
{
    const char *item;
    size_t len;

    while (list_next(rest, &item, &len))
        if (limit_read(item, len, out))
            return true;
    return false;
}
