#include "base/json_reader.h"

#include <ctype.h>
#include <endian.h>
#include <math.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/utf8.h"

/* ---- characters of a string ---- */

/* Signed, so that the bytes above 0x7f are below 0x20, too. */
typedef signed char sixteen [[gnu::vector_size(16)]];

/* Returns the index of the first byte that is not 0, or 16. */
static inline int first_mark(sixteen marks)
{
    uint64_t halves[2];

    memcpy(halves, &marks, sizeof(marks));
    if (halves[0])
        return __builtin_ctzll(le64toh(halves[0])) / 8;
    if (halves[1])
        return 8 + __builtin_ctzll(le64toh(halves[1])) / 8;
    return 16;
}

/* Returns the first byte in [p, end) that is not plain, or `end` if all are. Plain are all ASCII
 * characters but the quote, the backslash and the control characters before the blank. */
static inline const char *skip_plain(const char *p, const char *end)
{
    for (; end - p >= 16; p += 16) {
        sixteen c;
        int at;

        memcpy(&c, p, sizeof(c));
        at = first_mark((sixteen)((c < 0x20) | (c == '"') | (c == '\\')));
        if (at < 16)
            return p + at;
    }
    while (p < end && (signed char)*p >= 0x20 && *p != '"' && *p != '\\')
        p++;
    return p;
}

/* True where skip_quoted must stop. `next` is the byte after `c`. This serves for one byte, and for
 * sixteen with a result for each. */
#define ENDS_QUOTED(c, next) (((c) < 0x20) | (((c) == '\\') ^ ((next) == '"')))

/* Like skip_plain, but also passes \". A journal line holds its record as a string, in which every
 * eighth byte is such a quote. Each pair of neighbors is judged by itself: a backslash must be
 * followed by a quote, and a quote must follow a backslash. So this stops at the first of two
 * backslashes, and never needs to count them. `p` is not within an escape. */
static const char *skip_quoted(const char *p, const char *end)
{
    if (p == end || *p == '"')
        return p;
    for (; end - p > 16; p += 16) {
        sixteen c, next;
        int at;

        memcpy(&c, p, sizeof(c));
        memcpy(&next, p + 1, sizeof(next));
        at = first_mark((sixteen)ENDS_QUOTED(c, next));
        if (at < 16) {
            p += at;
            break;
        }
    }
    while (end - p > 1 && !ENDS_QUOTED((signed char)p[0], p[1]))
        p++;
    /* A plain byte or an escaped quote is passed, even if the string or the text ends after it. */
    return p + ((signed char)*p >= 0x20 && *p != '\\');
}

/* The character that a letter after a backslash stands for; 0 if there is none. */
static const unsigned char letters[256] = {
    ['"'] = '"',  ['\\'] = '\\', ['/'] = '/',  ['b'] = '\b',
    ['f'] = '\f', ['n'] = '\n',  ['r'] = '\r', ['t'] = '\t',
};

/* Reads \uXXXX. Returns its length, 6, or 0 when the text is something else. */
static size_t read_unit(const char *p, const char *end, uint32_t *unit)
{
    char digits[5] = "";

    if (end - p < 6 || p[0] != '\\' || p[1] != 'u')
        return 0;
    memcpy(digits, p + 2, 4);
    if (strspn(digits, "0123456789abcdefABCDEF") != 4)
        return 0;
    *unit = (uint32_t)strtoul(digits, NULL, 16);
    return 6;
}

static bool is_surrogate(uint32_t code)
{
    return code >= 0xd800 && code <= 0xdfff;
}

/* Reads the escape sequence that begins with the backslash at `p`; a surrogate pair counts as one.
 * Returns its length in bytes and fills `code`, which may be 0 or a lone surrogate. Returns 0 when
 * the sequence is not valid (RFC 8259). */
static size_t read_escape(const char *p, const char *end, uint32_t *code)
{
    uint32_t low;
    size_t n;

    if (end - p >= 2 && letters[(unsigned char)p[1]]) {
        *code = letters[(unsigned char)p[1]];
        return 2;
    }
    n = read_unit(p, end, code);
    if (n && *code >= 0xd800 && *code < 0xdc00 && read_unit(p + n, end, &low) && low >= 0xdc00 &&
        low < 0xe000) {
        *code = 0x10000 + ((*code - 0xd800) << 10) + (low - 0xdc00);
        n += 6;
    }
    return n;
}

size_t json_copy_text(const char *text, size_t len, bool is_string, char *out, size_t cap)
{
    const char *end = text + len;
    size_t used = 0;

    while (text < end && used + 1 < cap) {
        size_t room = cap - 1 - used;
        size_t left = (size_t)(end - text);
        const char *next = skip_plain(text, left > room ? text + room : end);
        size_t n = (size_t)(next - text);
        const char *from = text;
        char character[4];
        uint32_t code;

        if (n == 0 && is_string && *text == '\\') {
            next += read_escape(text, end, &code);
            n = utf8_encode(code == 0 || is_surrogate(code) ? 0xfffd : code, character);
            from = character;
        } else if (n == 0) {
            n = utf8_decode(text, left, &code);
            n = n ? n : 1; /* an invalid byte is copied as it is */
            next += n;
        }
        if (n > room)
            break;
        memcpy(out + used, from, n);
        used += n;
        text = next;
    }
    out[used] = '\0';
    return used;
}

/* ---- values ---- */

const char *json_kind_name(const struct json_node *n)
{
    static const char *const names[] = {
        [JSON_NULL] = "null",        [JSON_FALSE] = "a boolean", [JSON_TRUE] = "a boolean",
        [JSON_NUMBER] = "a number",  [JSON_STRING] = "a string", [JSON_ARRAY] = "an array",
        [JSON_OBJECT] = "an object",
    };

    return names[n->kind];
}

/* As in the header, each read_... and pass_... takes the position where it starts and returns the
 * position after what it read, or NULL after an error. */

static const char *read_value(struct json_reader *r, const char *p, struct json_node *n);

/* Fills the error. Always returns NULL, for `return refuse(...)`. Cold: if it were inlined, reading
 * good orders would take 1 % more. */
[[gnu::cold]] static const char *refuse(struct json_reader *r, const char *at, const char *what)
{
    err_set(r->e, ERR_RUNTIME, "%s", what);
    r->failed_at = at;
    return NULL;
}

static const char *refuse_end(struct json_reader *r)
{
    return refuse(r, r->end, r->start == r->end ? "empty value" : "unexpected end of JSON");
}

/* For a character at `p` that is not the expected one, `wanted`. */
static const char *refuse_byte(struct json_reader *r, const char *p, const char *wanted)
{
    uint32_t code;

    if (p == r->end)
        return refuse_end(r);
    if (utf8_decode(p, (size_t)(r->end - p), &code) == 0)
        return refuse(r, p, "invalid UTF-8");
    if (code == 0)
        return refuse(r, p, "NUL byte");
    if (code > 0x20 && code < 0x7f)
        err_set(r->e, ERR_RUNTIME, "expected %s, got '%c'", wanted, *p);
    else
        err_set(r->e, ERR_RUNTIME, "expected %s, got U+%04X", wanted, (unsigned)code);
    r->failed_at = p;
    return NULL;
}

/* For a backslash at `p` that does not begin a valid escape. */
static const char *refuse_escape(struct json_reader *r, const char *p)
{
    if (r->end - p < 2)
        return refuse_end(r);
    if (p[1] != 'u')
        return refuse(r, p, "unknown escape");
    p += 2;
    while (p < r->end && isxdigit((unsigned char)*p))
        p++;
    return refuse_byte(r, p, "four hexadecimal digits");
}

static bool is_at(const struct json_reader *r, const char *p, char c)
{
    return p < r->end && *p == c;
}

static bool is_digit_at(const struct json_reader *r, const char *p)
{
    return p < r->end && *p >= '0' && *p <= '9';
}

static bool is_space(char c)
{
    return c <= ' ' && (c == ' ' || c == '\n' || c == '\r' || c == '\t');
}

const char *json_read_space(struct json_reader *r, const char *p)
{
    for (; p < r->end && is_space(*p); p++)
        r->must_change = true;
    return p;
}

static inline const char *pass_digits(struct json_reader *r, const char *p)
{
    if (!is_digit_at(r, p))
        return refuse_byte(r, p, "a digit");
    while (is_digit_at(r, p))
        p++;
    return p;
}

/* A shorter number without an exponent always fits into a double. */
#define ALWAYS_FINITE_LEN 300

static const char *read_number(struct json_reader *r, const char *p, struct json_node *n)
{
    bool has_exponent;

    n->kind = JSON_NUMBER;
    n->text = p;
    p += is_at(r, p, '-');
    if (is_at(r, p, '0') && is_digit_at(r, p + 1))
        return refuse(r, n->text, "number with a leading zero");
    p = pass_digits(r, p);
    if (p && is_at(r, p, '.'))
        p = pass_digits(r, p + 1);
    has_exponent = p && (is_at(r, p, 'e') || is_at(r, p, 'E'));
    if (has_exponent)
        p = pass_digits(r, p + 1 + (is_at(r, p + 1, '+') || is_at(r, p + 1, '-')));
    if (!p)
        return NULL;
    n->text_len = (size_t)(p - n->text);
    if (r->rules == JSON_STRICT && (has_exponent || n->text_len >= ALWAYS_FINITE_LEN) &&
        !isfinite(strtod(arena_strndup(r->arena, n->text, n->text_len), NULL)))
        r->has_infinite = true;
    return p;
}

static const char *pass_escape(struct json_reader *r, const char *p)
{
    uint32_t code;
    size_t n = read_escape(p, r->end, &code);

    if (n == 0)
        return refuse_escape(r, p);
    if (r->rules != JSON_STRICT) {
        r->must_change |= is_surrogate(code);
        return p + n;
    }
    if (code == 0)
        return refuse(r, p, "\\u0000 in a string");
    if (is_surrogate(code))
        return refuse(r, p, "lone surrogate escape");
    return p + n;
}

static const char *pass_character(struct json_reader *r, const char *p)
{
    uint32_t code;
    size_t n = r->rules == JSON_LENIENT ? 1 : utf8_decode(p, (size_t)(r->end - p), &code);

    return n ? p + n : refuse(r, p, "invalid UTF-8");
}

static const char *read_rest_of_string(struct json_reader *r, const char *p, const char **text,
                                       size_t *len)
{
    char *copy;

    for (;;) {
        p = skip_quoted(p, r->end);
        if (p == r->end)
            return refuse_end(r);
        if (*p == '"')
            break;
        if ((unsigned char)*p < 0x20)
            return refuse(r, p, *p ? "control character in a string" : "NUL byte");
        p = *p == '\\' ? pass_escape(r, p) : pass_character(r, p);
        if (!p)
            return NULL;
    }
    *len = (size_t)(p - *text);
    if (r->arena && memchr(*text, '\\', *len)) {
        copy = arena_alloc(r->arena, *len + 1);
        *len = json_copy_text(*text, *len, true, copy, *len + 1);
        *text = copy;
    }
    return p + 1;
}

/* Nearly all names and most strings are short and plain, and a call would cost as much as they. */
[[gnu::always_inline]] static inline const char *read_string(struct json_reader *r, const char *p,
                                                             const char **text, size_t *len)
{
    const char *end = skip_plain(p + 1, r->end);

    *text = p + 1;
    *len = (size_t)(end - *text);
    return is_at(r, end, '"') ? end + 1 : read_rest_of_string(r, end, text, len);
}

static const char *read_literal(struct json_reader *r, const char *p, struct json_node *n,
                                const char *word, enum json_kind kind)
{
    size_t len = strlen(word);
    size_t left = (size_t)(r->end - p);

    if (memcmp(p, word, left < len ? left : len) != 0)
        return refuse_byte(r, p, "a value");
    if (left < len)
        return refuse_end(r);
    n->kind = kind;
    n->text = p;
    n->text_len = len;
    return p + len;
}

static const char *read_name(struct json_reader *r, const char *p, struct json_node *n)
{
    p = json_read_space(r, p);
    if (!is_at(r, p, '"'))
        return refuse_byte(r, p, "a member's name");
    p = read_string(r, p, &n->name, &n->name_len);
    if (!p)
        return NULL;
    p = json_read_space(r, p);
    return is_at(r, p, ':') ? p + 1 : refuse_byte(r, p, "':'");
}

const char *json_read_child(struct json_reader *r, const char *p, struct json_node *n,
                            bool is_member)
{
    *n = (struct json_node){0};
    if (is_member)
        p = read_name(r, p, n);
    return p ? read_value(r, p, n) : NULL;
}

static const char *read_container(struct json_reader *r, const char *p, struct json_node *n,
                                  char close)
{
    struct json_node **link = &n->child;
    struct json_node scratch = {0}; /* for each child, when there is no tree */

    if (++r->depth > r->max_depth) {
        err_set(r->e, ERR_RUNTIME, "nested deeper than %d", r->max_depth);
        r->failed_at = p;
        return NULL;
    }
    n->kind = close == '}' ? JSON_OBJECT : JSON_ARRAY;
    n->text = p;
    p = json_read_space(r, p + 1);
    if (!is_at(r, p, close)) {
        for (;; p++) {
            struct json_node *child = r->arena ? arena_alloc(r->arena, sizeof(*child)) : &scratch;

            p = json_read_child(r, p, child, close == '}');
            if (!p)
                return NULL;
            *link = child;
            link = &child->next;
            p = json_read_space(r, p);
            if (!is_at(r, p, ','))
                break;
        }
        if (!is_at(r, p, close))
            return refuse_byte(r, p, close == '}' ? "',' or '}'" : "',' or ']'");
    }
    if (!r->arena)
        n->child = NULL;
    r->depth--;
    n->text_len = (size_t)(p + 1 - n->text);
    return p + 1;
}

/* Recursive for nested values, at most max_depth deep. */
static const char *read_value(struct json_reader *r, const char *p, struct json_node *n)
{
    p = json_read_space(r, p);
    if (p == r->end)
        return refuse_end(r);
    switch (*p) {
    case '{':
        return read_container(r, p, n, '}');
    case '[':
        return read_container(r, p, n, ']');
    case '"':
        n->kind = JSON_STRING;
        return read_string(r, p, &n->text, &n->text_len);
    case 't':
        return read_literal(r, p, n, "true", JSON_TRUE);
    case 'f':
        return read_literal(r, p, n, "false", JSON_FALSE);
    case 'n':
        return read_literal(r, p, n, "null", JSON_NULL);
    default:
        if (*p == '-' || is_digit_at(r, p))
            return read_number(r, p, n);
        return refuse_byte(r, p, "a value");
    }
}

bool json_tree_read(struct json_tree *tree, const char *bytes, size_t len, enum json_rules rules,
                    int max_depth, struct arena *arena, struct err *e)
{
    struct err why;
    struct json_reader r = {.start = bytes,
                            .end = bytes + len,
                            .rules = rules,
                            .max_depth = max_depth,
                            .arena = arena,
                            .e = &why};
    struct json_node *root = arena_alloc(arena, sizeof(*root));
    bool has_mark = utf8_mark_len(bytes, len) > 0;
    const char *p =
        has_mark ? refuse(&r, bytes, "byte order mark") : json_read_child(&r, bytes, root, false);

    p = p ? json_read_space(&r, p) : NULL;
    if (p && p < r.end)
        p = refuse(&r, p, "more after the JSON value");
    else if (p && r.has_infinite)
        p = refuse(&r, r.end, "a number is too large to be finite");
    if (p)
        *tree = (struct json_tree){.root = root, .is_compact = !r.must_change};
    else if (r.failed_at < r.end)
        err_set(e, ERR_RUNTIME, "%s at byte %zu", why.text, (size_t)(r.failed_at - bytes));
    else
        err_set(e, ERR_RUNTIME, "%s", why.text);
    return p;
}

static const struct json_node *find_member(const struct json_node *object, const char *name,
                                           size_t len)
{
    const struct json_node *found = NULL;

    for (const struct json_node *n = object->child; n; n = n->next)
        if (n->name_len == len && memcmp(n->name, name, len) == 0)
            found = n;
    return found;
}

static const struct json_node *find_padded_member(const struct json_node *object,
                                                  const struct json_path *path, size_t step)
{
    const struct json_node *found = NULL;

    for (const struct json_node *n = object->child; n; n = n->next)
        if (json_path_has_padded_name(path, step, n->name, n->name_len))
            found = n;
    return found;
}

const struct json_node *json_tree_step(const struct json_node *parent, const struct json_path *path,
                                       size_t step)
{
    int32_t index = path->steps[step].index;
    const struct json_node *n;

    if (parent->kind == JSON_OBJECT && path->had_rare_blank)
        return find_padded_member(parent, path, step);
    if (parent->kind == JSON_OBJECT)
        return find_member(parent, path->names + path->steps[step].at, path->steps[step].len);
    n = parent->kind == JSON_ARRAY && index >= 0 ? parent->child : NULL;
    while (n && index-- > 0)
        n = n->next;
    return n;
}

const struct json_node *json_tree_find(const struct json_node *root, const struct json_path *path)
{
    const struct json_node *n = root;

    for (size_t i = 0; n && i < path->count; i++)
        n = json_tree_step(n, path, i);
    return n;
}

void json_minify(const char *bytes, size_t len, struct strbuf *out)
{
    bool is_in_string = false;
    char *to;

    strbuf_reserve(out, len);
    to = out->data + out->len;
    for (const char *p = bytes; p < bytes + len; p++) {
        uint32_t code;
        size_t n = *p == '\\' ? read_escape(p, bytes + len, &code) : 0;

        is_in_string ^= *p == '"';
        if (n > 0) {
            to = mempcpy(to, is_surrogate(code) ? "\\ufffd" : p, n);
            p += n - 1;
        } else if (is_in_string || !is_space(*p)) {
            *to++ = *p;
        }
    }
    *to = '\0';
    out->len = (size_t)(to - out->data);
}
