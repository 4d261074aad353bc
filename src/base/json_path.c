#include "base/json_path.h"

#include <stdlib.h>
#include <string.h>

#include "base/blank.h"
#include "base/utf8.h"

#define INDEX_MAX_DIGITS 9

/* Returns the `index` of a step. A short name has a NUL after it. */
static int32_t index_of(const char *name, size_t len)
{
    if (len == 1 && *name == '*')
        return JSON_STEP_EACH;
    if (len == 0 || len > INDEX_MAX_DIGITS || (len > 1 && name[0] == '0') ||
        strspn(name, "0123456789") != len)
        return -1;
    return atoi(name);
}

/* Copies the name at `text` up to `end` as a step. In a pointer, ~1 is a slash, ~0 a tilde. */
static bool add_step(struct json_path *path, size_t *used, const char *text, const char *end,
                     bool is_pointer)
{
    char *name = path->names + *used;
    size_t len = 0;

    if (path->count == JSON_PATH_MAX_STEPS || (text == end && !is_pointer))
        return false;
    for (; text < end; text++) {
        char c = *text;

        if (is_pointer && c == '~') {
            if (++text == end || (*text != '0' && *text != '1'))
                return false;
            c = *text == '1' ? '/' : '~';
        }
        name[len++] = c;
    }
    path->steps[path->count++] =
        (struct json_step){.at = (uint8_t)*used, .len = (uint8_t)len, .index = index_of(name, len)};
    *used += len;
    return true;
}

/* Adds [0], ['name'] or [*]. Returns the position after it, or NULL. */
static const char *add_bracket(struct json_path *path, size_t *used, const char *text,
                               bool takes_each)
{
    const char *name = text + 1;
    bool is_quoted = *name == '\'' || *name == '"';
    const char *end = is_quoted ? strchr(name + 1, *name) : strchr(name, ']');
    int32_t index;

    if (!end || end[is_quoted] != ']' || !add_step(path, used, name + is_quoted, end, false))
        return NULL;
    index = path->steps[path->count - 1].index;
    if (!is_quoted && index < 0 && !(takes_each && index == JSON_STEP_EACH))
        return NULL;
    return end + is_quoted + 1;
}

static bool has_rare_blank_around(const char *text, size_t len)
{
    size_t at_end = blank_at_end(text, len);

    return !utf8_is_ascii(text, blank_at_start(text, len)) ||
           !utf8_is_ascii(text + len - at_end, at_end);
}

static bool parse_trimmed(struct json_path *path, const char *text, size_t len, bool takes_each)
{
    char copy[JSON_PATH_MAX_BYTES + 1];
    size_t used = 0;
    bool is_pointer;

    *path = (struct json_path){0};
    if (len == 0 || len > JSON_PATH_MAX_BYTES)
        return false;
    memcpy(copy, text, len);
    copy[len] = '\0';
    is_pointer = *copy == '/';
    text = copy + is_pointer;
    if (text[0] == '$' && (text[1] == '.' || text[1] == '[') && !is_pointer)
        text += text[1] == '.' ? 2 : 1;
    do {
        if (*text != '[' || is_pointer) {
            const char *end = text + strcspn(text, is_pointer ? "/" : ".[");

            if (!add_step(path, &used, text, end, is_pointer))
                return false;
            text = end;
        }
        while (text && *text == '[' && !is_pointer)
            text = add_bracket(path, &used, text, takes_each);
    } while (text && *text++ == (is_pointer ? '/' : '.'));
    return text && text[-1] == '\0';
}

static bool parse(struct json_path *path, const char *text, size_t len, bool takes_each)
{
    bool had_rare_blank = has_rare_blank_around(text, len);
    bool is_path;

    text = blank_trim(text, &len);
    is_path = parse_trimmed(path, text, len, takes_each);
    path->had_rare_blank = had_rare_blank;
    return is_path;
}

bool json_path_parse(struct json_path *path, const char *text)
{
    return parse(path, text, strlen(text), false);
}

bool json_path_parse_each(struct json_path *path, const char *text)
{
    return parse(path, text, strlen(text), true);
}

bool json_path_parse_padded(struct json_path *path, const char *text, size_t len)
{
    while (len > 0 && *text == ' ')
        text++, len--;
    while (len > 0 && text[len - 1] == ' ')
        len--;
    return has_rare_blank_around(text, len) && parse_trimmed(path, text, len, true);
}

bool json_path_has_padded_name(const struct json_path *path, size_t step, const char *name,
                               size_t len)
{
    const struct json_step *s = &path->steps[step];
    size_t own_len = s->len;
    const char *own = blank_trim(path->names + s->at, &own_len);

    name = blank_trim(name, &len);
    return len == own_len && memcmp(name, own, len) == 0;
}

/* A comma in ['a,b'] belongs to the name. */
static const char *find_comma(const char *text)
{
    for (; *text && *text != ','; text++) {
        bool is_quoted = *text == '[' && (text[1] == '\'' || text[1] == '"');
        const char *end = is_quoted ? strchr(text + 2, text[1]) : NULL;

        text = end ? end : text;
    }
    return text;
}

bool json_path_next(const char **rest, struct json_path *path)
{
    const char *end = *rest ? find_comma(*rest) : NULL;

    if (!end)
        return false;
    if (!parse(path, *rest, (size_t)(end - *rest), false))
        path->count = 0;
    *rest = *end ? end + 1 : NULL;
    return true;
}

bool json_path_is_list(const char *text)
{
    struct json_path path;

    for (int count = 0; json_path_next(&text, &path); count++)
        if (path.count == 0 || count == JSON_PATH_MAX_ALTERNATIVES)
            return false;
    return true;
}
