#include "base/scan.h"

#include <errno.h>
#include <float.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

int scan_begin(struct scan *s, const char *text, size_t len)
{
    *s = (struct scan){.reader = {.start = text,
                                  .end = text + len,
                                  .max_depth = SCAN_MAX_DEPTH - 1,
                                  .rules = JSON_LENIENT},
                       .is_first = true};
    s->p = json_read_space(&s->reader, text);
    if (s->p == s->reader.end || (*s->p != '{' && *s->p != '['))
        return -1;
    s->close = *s->p++ == '{' ? '}' : ']';
    return 0;
}

static bool take(struct scan *s, char c)
{
    if (s->p == s->reader.end || *s->p != c)
        return false;
    s->p++;
    return true;
}

int scan_next(struct scan *s, struct scan_value *key, struct scan_value *value)
{
    struct json_node n;

    if (s->is_first || !take(s, ',')) { /* mostly, the comma follows at once */
        s->p = json_read_space(&s->reader, s->p);
        if (take(s, s->close))
            return json_read_space(&s->reader, s->p) == s->reader.end ? 0 : -1;
        if (!s->is_first && !take(s, ','))
            return -1;
    }
    s->is_first = false;
    s->p = json_read_child(&s->reader, s->p, &n, s->close == '}');
    if (!s->p)
        return -1;
    *key = (struct scan_value){
        .kind = n.name ? JSON_STRING : JSON_NONE, .text = n.name, .len = n.name_len};
    *value = (struct scan_value){.kind = n.kind, .text = n.text, .len = n.text_len};
    return 1;
}

bool scan_member(struct scan *s, const char *name, size_t len, struct scan_value *value)
{
    const char *p = s->p;
    struct json_node n;

    if (s->close != '}' || (size_t)(s->reader.end - p) < len + 4 || memcmp(p, ",\"", 2) != 0 ||
        memcmp(p + 2 + len, "\":", 2) != 0 || memcmp(p + 2, name, len) != 0)
        return false;
    p = json_read_child(&s->reader, p + len + 4, &n, false);
    if (!p)
        return false;
    s->p = p;
    *value = (struct scan_value){n.kind, n.text, n.text_len};
    return true;
}

/* Most names differ in their first letter, so this does without strlen. */
bool scan_is(const struct scan_value *v, const char *name)
{
    size_t i = 0;

    if (v->kind != JSON_STRING)
        return false;
    while (i < v->len && name[i] && name[i] == v->text[i])
        i++;
    return i == v->len && !name[i];
}

struct scan_value scan_find(const struct scan_value *object, const char *name)
{
    struct scan s;
    struct scan_value key, value;

    if (object->kind == JSON_OBJECT && scan_begin(&s, object->text, object->len) == 0)
        while (scan_next(&s, &key, &value) == 1)
            if (scan_is(&key, name))
                return value;
    return (struct scan_value){0};
}

/* A number in an object or array is followed by a byte that ends it, so it needs no copy. */
int scan_int(const struct scan_value *v, int64_t *out)
{
    char *end;
    long long n = 0;
    size_t digits = 0;

    if (v->kind != JSON_NUMBER)
        return -1;
    for (; v->len <= 18 && digits < v->len && (unsigned)(v->text[digits] - '0') < 10; digits++)
        n = n * 10 + (v->text[digits] - '0');
    if (digits == v->len) { /* strtoll takes several times as long */
        *out = n;
        return 0;
    }
    errno = 0;
    n = strtoll(v->text, &end, 10);
    if (errno || end != v->text + v->len)
        return -1;
    *out = n;
    return 0;
}

/* A price has so few digits that both they and their power of ten are exact as doubles. One
 * division then gives what strtod does, in a fifth of the time. */
static bool read_price(const struct scan_value *v, double *out)
{
    int64_t digits = 0;
    int64_t scale = 0;

    if (v->len > DBL_DIG || FLT_EVAL_METHOD != 0)
        return false;
    for (const char *c = v->text; c < v->text + v->len; c++) {
        if (*c != '.' && (*c < '0' || *c > '9'))
            return false;
        scale = *c == '.' ? 1 : 10 * scale;
        digits = *c == '.' ? digits : 10 * digits + (*c - '0');
    }
    *out = (double)digits / (double)(scale ? scale : 1);
    return true;
}

int scan_number(const struct scan_value *v, double *out)
{
    if (v->kind != JSON_NUMBER)
        return -1;
    if (!read_price(v, out))
        *out = strtod(v->text, NULL);
    return isfinite(*out) ? 0 : -1;
}

size_t scan_text(const struct scan_value *v, char *out, size_t cap)
{
    size_t len = v->kind == JSON_NONE || v->kind == JSON_NULL ? 0 : v->len;

    return json_copy_text(v->text, len, v->kind == JSON_STRING, out, cap);
}
