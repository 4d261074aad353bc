#include "settings/header_list.h"

#include <string.h>
#include <strings.h>

#include "base/blank.h"
#include "base/utf8.h"

/* RFC 9110, section 5.6.2 */
static const char name_letters[] =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789!#$%&'*+-.^_`|~";

/* These describe the order, or how its bytes travel. */
static const char *const owned_names[] = {
    "connection", "content-encoding", "content-length", "expect",  "keep-alive",
    "te",         "traceparent",      "tracestate",     "trailer", "transfer-encoding",
    "upgrade"};
static const char *const owned_prefixes[] = {"ce-", "order-"};

/* ---- reading ---- */

/* Returns the colon after the name with which the text begins, or NULL. */
static const char *find_colon(const char *text)
{
    const char *name = text + blank_at_start(text, strlen(text));
    const char *end = name + strspn(name, name_letters);
    const char *colon = end + strspn(end, " ");

    return end > name && *colon == ':' ? colon : NULL;
}

/* True for a comma that the name of a header follows. The scheme of a URL is no such name. */
static bool is_separator(const char *text)
{
    const char *colon = *text == ',' ? find_colon(text + 1) : NULL;

    return colon && strncmp(colon, "://", 3) != 0;
}

static void set_trimmed(struct strbuf *out, const char *text, size_t len)
{
    text = blank_trim(text, &len);
    strbuf_reset(out);
    strbuf_add(out, text, len);
}

static void split(const char *line, struct listed_header *h)
{
    const char *colon = find_colon(line);
    const char *value = colon ? colon + 1 : line;

    set_trimmed(&h->name, line, colon ? (size_t)(colon - line) : 0);
    set_trimmed(&h->value, value, strlen(value));
}

void header_list_release_one(struct listed_header *h)
{
    strbuf_release(&h->name);
    strbuf_release(&h->value);
}

bool header_list_next(const char **rest, struct listed_header *h)
{
    const char *at = *rest;
    LOCAL_STRBUF line = {0};

    if (!*at)
        return false;
    while (*at && !is_separator(at)) {
        if (*at == '\\' && is_separator(at + 1))
            at++;
        strbuf_addc(&line, *at++);
    }
    *rest = *at ? at + 1 : at;
    split(strbuf_text(&line), h);
    return true;
}

bool header_list_has(const char *list, const char *name)
{
    LOCAL_LISTED_HEADER h = {0};

    while (header_list_next(&list, &h))
        if (strcasecmp(strbuf_text(&h.name), name) == 0)
            return true;
    return false;
}

bool header_list_is_public(const char *name)
{
    return strcasecmp(name, "content-type") == 0 || strcasecmp(name, "idempotency-key") == 0;
}

static int count_headers(const char *list)
{
    LOCAL_LISTED_HEADER h = {0};
    int count = 0;

    while (header_list_next(&list, &h))
        count++;
    return count;
}

/* ---- checking ---- */

static bool is_name(const char *name)
{
    return *name && !name[strspn(name, name_letters)];
}

static bool is_owned(const char *name)
{
    for (size_t i = 0; i < sizeof(owned_names) / sizeof(owned_names[0]); i++)
        if (strcasecmp(name, owned_names[i]) == 0)
            return true;
    for (size_t i = 0; i < sizeof(owned_prefixes) / sizeof(owned_prefixes[0]); i++)
        if (strncasecmp(name, owned_prefixes[i], strlen(owned_prefixes[i])) == 0)
            return true;
    return false;
}

static bool has_control_character(const char *text)
{
    for (const char *p = text; *p; p++)
        if ((unsigned char)*p < ' ' || *p == '\x7f')
            return true;
    return false;
}

/* Until a header has a name and a value, errors give its number: the name may be a secret that
 * was written in the wrong place. */
static int check_header(const char *list, const char *name, const char *value, struct err *e)
{
    int number = count_headers(list) + 1;
    bool is_empty = value[blank_at_start(value, strlen(value))] == '\0';
    bool is_key = strcasecmp(name, "idempotency-key") == 0;

    if (number > HEADER_LIST_MAX)
        return err_set(e, ERR_USAGE, "too many headers (allowed: up to %d)", HEADER_LIST_MAX);
    if (!is_name(name))
        return err_set(e, ERR_USAGE,
                       "header %d has no valid name (allowed: Name: value, as in x-api-key: abc)",
                       number);
    if (is_key && !is_empty)
        return err_set(
            e, ERR_USAGE,
            "%s: belongs to the protocol, and cannot be set; an empty value leaves it out", name);
    if (!is_key && is_empty)
        return err_set(e, ERR_USAGE, "header %d has no value", number);
    if (is_owned(name))
        return err_set(e, ERR_USAGE, "%.64s: belongs to the protocol, and cannot be set", name);
    if (header_list_has(list, name))
        return err_set(e, ERR_USAGE, "%.64s: given twice", name);
    if (has_control_character(value))
        return err_set(e, ERR_USAGE,
                       "%.64s: the value has a line break or another control character in it",
                       name);
    if (!utf8_valid(value, strlen(value), NULL))
        return err_set(e, ERR_USAGE, "%.64s: the value is not valid UTF-8", name);
    return 0;
}

static int check_size(size_t bytes, struct err *e)
{
    if (bytes <= HEADER_LIST_MAX_BYTES)
        return 0;
    return err_set(e, ERR_USAGE, "the headers are too long (allowed: up to %d bytes together)",
                   HEADER_LIST_MAX_BYTES);
}

/* ---- writing ---- */

bool header_list_add_pair(struct strbuf *list, const char *name, const char *value)
{
    if (!is_name(name))
        return false;
    if (list->len > 0) /* a backslash at the end of the last value must not touch the comma */
        strbuf_adds(list, list->data[list->len - 1] == '\\' ? " , " : ", ");
    strbuf_addf(list, "%s: ", name);
    for (const char *p = value; *p; p++) {
        if (is_separator(p))
            strbuf_addc(list, '\\');
        strbuf_addc(list, *p);
    }
    return true;
}

int header_list_add(struct strbuf *list, const char *name, const char *value, struct err *e)
{
    if (check_size(strlen(value), e) < 0 || check_header(strbuf_text(list), name, value, e) < 0)
        return -1;
    header_list_add_pair(list, name, value);
    return check_size(list->len, e);
}

int header_list_add_line(struct strbuf *list, const char *line, struct err *e)
{
    LOCAL_LISTED_HEADER h = {0};

    split(line, &h);
    return header_list_add(list, strbuf_text(&h.name), strbuf_text(&h.value), e);
}

int header_list_check(const char *list, struct err *e)
{
    LOCAL_LISTED_HEADER h = {0};
    LOCAL_STRBUF checked = {0};

    if (check_size(strlen(list), e) < 0)
        return -1;
    while (header_list_next(&list, &h))
        if (header_list_add(&checked, strbuf_text(&h.name), strbuf_text(&h.value), e) < 0)
            return -1;
    return 0;
}
