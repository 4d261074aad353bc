#include "config/value.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/duration.h"
#include "base/json_path.h"
#include "base/list.h"
#include "base/regex.h"
#include "base/strbuf.h"
#include "base/url.h"
#include "base/utf8.h"
#include "settings/field_list.h"
#include "settings/limit_list.h"
#include "record/message.h"

static const char name_letters[] =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";

enum {
    BROKERS_LONGEST = 4096,
    PORT_MAX = 65535,
    URL_LONGEST = 4095,
    LIST_LONGEST = 4095,
    COMMAND_LONGEST = 4095,
    FILTER_LONGEST = 65536,
    QUOTED_LONGEST = 90,
};

/* ---- For messages ---- */

/* A blank would hide what is wrong with the text, so these are written as in YAML. */
static void escape_spacing(const struct strbuf *text, struct strbuf *out)
{
    for (const char *at = strbuf_text(text); *at; at++) {
        if (*at >= '\t' && *at <= '\r')
            strbuf_addf(out, "\\%c", "tnvfr"[*at - '\t']);
        else
            strbuf_addc(out, *at);
    }
}

struct value_quoted value_quote(const char *text)
{
    struct value_quoted q;
    LOCAL_STRBUF masked = {0};
    LOCAL_STRBUF escaped = {0};
    LOCAL_STRBUF shown = {0};
    bool is_whole;

    url_mask_in_words(&masked, text);
    escape_spacing(&masked, &escaped);
    is_whole =
        printable_add_marked(&shown, escaped.data, escaped.len, QUOTED_LONGEST) == escaped.len;
    snprintf(q.text, sizeof(q.text), "\"%s%s\"", strbuf_text(&shown), is_whole ? "" : "...");
    return q;
}

struct value_quoted value_name(const char *text)
{
    struct value_quoted name;
    size_t len = strlen(text);

    if (len == 0 || len >= sizeof(name.text) || strspn(text, name_letters) != len)
        return value_quote(text);
    memcpy(name.text, text, len + 1);
    return name;
}

void value_add_range(struct strbuf *out, int64_t min, int64_t max)
{
    if (max == INT64_MAX)
        strbuf_addf(out, "%" PRId64 " or more", min);
    else
        strbuf_addf(out, "%" PRId64 " to %" PRId64, min, max);
}

static int refuse(const char *text, const char *why, int64_t min, int64_t max, struct err *e)
{
    LOCAL_STRBUF allowed = {0};

    value_add_range(&allowed, min, max);
    return err_set(e, ERR_USAGE, "%s %s (allowed: %s)", value_quote(text).text, why,
                   strbuf_text(&allowed));
}

/* ---- Numbers ---- */

#define WHOLE      "-?(0|[1-9][0-9]*)" /* no leading zero */
#define PREFIXED   "^(\\+|-?0)[0-9]+"  /* as 007 and +5, which look like numbers */
#define PREFIX_WHY "has a + or a 0 before its digits"

int value_read_int(const char *text, int64_t min, int64_t max, int64_t *out, struct err *e)
{
    intmax_t n;

    if (!regex_matches(text, "^" WHOLE "$", NULL, 0))
        return refuse(
            text, regex_matches(text, PREFIXED "$", NULL, 0) ? PREFIX_WHY : "is not a whole number",
            min, max, e);
    errno = 0;
    n = strtoimax(text, NULL, 10);
    if (errno == ERANGE || n < min || n > max)
        return refuse(text, "is out of range", min, max, e);
    *out = n;
    return 0;
}

int value_read_number(const char *text, int64_t min, int64_t max, double *out, struct err *e)
{
    double n = strtod(text, NULL); /* no program sets the locale of numbers */

    if (!regex_matches(text, "^" WHOLE "([.][0-9]+)?(e[-+]?[0-9]+)?$", NULL, 0))
        return refuse(text, regex_matches(text, PREFIXED, NULL, 0) ? PREFIX_WHY : "is not a number",
                      min, max, e);
    if (!(n >= (double)min && n <= (double)max))
        return refuse(text, "is out of range", min, max, e);
    *out = n;
    return 0;
}

/* ---- Words ---- */

int value_read_bool(const char *text, bool *out, struct err *e)
{
    bool is_true = regex_matches(text, "^(true|yes|on|1)$", NULL, 0);

    if (!is_true && !regex_matches(text, "^(false|no|off|0)$", NULL, 0))
        return err_set(e, ERR_USAGE, "%s is neither true nor false (allowed: true, false)",
                       value_quote(text).text);
    *out = is_true;
    return 0;
}

int value_read_choice(const char *text, const char *const *choices, unsigned *out, struct err *e)
{
    LOCAL_STRBUF all = {0};

    for (unsigned i = 0; choices[i]; i++) {
        if (strcasecmp(text, choices[i]) == 0) {
            *out = i;
            return 0;
        }
        strbuf_addf(&all, "%s%s", i ? ", " : "", choices[i]);
    }
    return err_set(e, ERR_USAGE, "%s is not a known choice (allowed: %s)", value_quote(text).text,
                   strbuf_text(&all));
}

/* ---- Texts ---- */

int value_check_text(const char *text, int64_t min, int64_t max, struct err *e)
{
    size_t len = strlen(text);

    if (len < (size_t)min || len > (size_t)max)
        return err_set(e, ERR_USAGE, "%s is too %s (allowed: %" PRId64 " to %" PRId64 " bytes)",
                       value_quote(text).text, len < (size_t)min ? "short" : "long", min, max);
    if (!utf8_valid(text, len, NULL))
        return err_set(e, ERR_USAGE, "%s is not valid UTF-8", value_quote(text).text);
    if (regex_matches(text, "[[:cntrl:]]", NULL, 0))
        return err_set(e, ERR_USAGE, "%s has control characters in it (allowed: text on one line)",
                       value_quote(text).text);
    return 0;
}

int value_check_duration(const char *text, struct err *e)
{
    int64_t ms;

    if (!*text || duration_read(text, strlen(text), &ms) == 0)
        return 0;
    return err_set(e, ERR_USAGE,
                   "%s is not a duration, as in 90m, 4h, 1d12h (at most " DURATION_LONGEST ")",
                   value_quote(text).text);
}

int value_check_topic(const char *text, struct err *e)
{
    bool is_reserved = strcmp(text, ".") == 0 || strcmp(text, "..") == 0;

    if (message_is_topic_name(text, strlen(text)) && !is_reserved)
        return 0;
    return err_set(e, ERR_USAGE,
                   "%s is not a topic name (allowed: 1 to %d of a-z A-Z 0-9 . _ - but not . or ..)",
                   value_quote(text).text, TOPIC_MAX_BYTES);
}

int value_check_optional_topic(const char *text, struct err *e)
{
    return *text ? value_check_topic(text, e) : 0;
}

int value_check_unquoted(const char *text, int64_t max, struct err *e)
{
    if (value_check_text(text, 0, max, NULL) == 0)
        return 0;
    return err_set(
        e, ERR_USAGE,
        "is too long, or is not a single line of text (allowed: up to %" PRId64 " bytes)", max);
}

/* Returns true if the text is [protocol://]host[:port], with a protocol of Kafka. An IPv6
 * address is in brackets; no other host contains a colon. */
static bool is_broker(const char *text)
{
    static const char form[] = "^((sasl_)?(plaintext|ssl)://)?"
                               "(\\[[^][:space:]]+\\]|[^:[[:space:]][^:[:space:]]*)"
                               "(:([1-9][0-9]{0,4}))?$";
    regmatch_t parts[7];

    return regex_matches(text, form, parts, 7) &&
           (parts[6].rm_so < 0 || atoi(text + parts[6].rm_so) <= PORT_MAX);
}

int value_check_brokers(const char *text, struct err *e)
{
    LOCAL_STRBUF list = {0};

    if (strchr(text, '@'))
        return err_set(
            e, ERR_USAGE,
            "has a login, which belongs in kafka.properties (see docs/reference/security.md)");
    if (value_check_text(text, 1, BROKERS_LONGEST, e) < 0)
        return -1;
    strbuf_adds(&list, text);
    for (char *rest = list.data, *broker; (broker = strsep(&rest, ","));) {
        broker += strspn(broker, " ");
        if (!is_broker(broker))
            return err_set(e, ERR_USAGE,
                           "%s %s (allowed: host:port without kafka://, comma-separated, port 1 "
                           "to %d)",
                           value_quote(text).text,
                           *broker || !strchr(text, ',') ? "is not a list of brokers"
                                                         : "has an extra comma",
                           PORT_MAX);
    }
    return 0;
}

/* The path of a socket has at most 107 bytes, for struct sockaddr_un. */
int value_check_url(const char *text, struct err *e)
{
    static const char form[] = "^(https?://[^/?#: ][^ ]*|unix:/[^: ]{0,106}(:/[^ ]*)?)$";

    if (value_check_unquoted(text, URL_LONGEST, e) < 0)
        return -1;
    if (*text == '\0' || strncmp(text, "${", 2) == 0 || regex_matches(text, form, NULL, 0))
        return 0;
    return err_set(e, ERR_USAGE,
                   "is not a URL (allowed: http://host/path, https://host/path, "
                   "unix:/path/to/socket:/url/path)");
}

#define PAGE_URL_LONGEST 200

/* No chat takes one of these characters for the end of a link. */
int value_check_page_url(const char *text, struct err *e)
{
    static const char form[] =
        "^https?://([a-z0-9._-]+|\\[[0-9a-f:.]+])(:[0-9]+)?(/[a-z0-9._~%/-]*)?$";

    if (*text == '\0' || (strlen(text) <= PAGE_URL_LONGEST && regex_matches(text, form, NULL, 0)))
        return 0;
    return err_set(
        e, ERR_USAGE,
        "is not a valid URL for the web UI (allowed: https://host/path or http://host/path in at "
        "most %d ASCII characters, without a login and without ?key=)",
        PAGE_URL_LONGEST);
}

static int check_lines(const char *text, int64_t max, struct err *e)
{
    LOCAL_STRBUF line = {0};

    for (const char *p = text; *p; p++)
        strbuf_addc(&line, *p == '\n' || *p == '\t' ? ' ' : *p);
    return value_check_text(strbuf_text(&line), 0, max, e);
}

int value_check_command(const char *text, struct err *e)
{
    if (check_lines(text, COMMAND_LONGEST, NULL) == 0)
        return 0;
    return err_set(e, ERR_USAGE,
                   "is too long, or has a control character or invalid UTF-8 (allowed: up to %d "
                   "bytes, with Unix line ends)",
                   COMMAND_LONGEST);
}

int value_check_filter(const char *text, struct err *e)
{
    return check_lines(text, FILTER_LONGEST, e);
}

#define CHOICE_LONGEST 16384

/* A oneof may have more cases than one path has room for. */
static bool is_choice_of_paths(const char *text)
{
    struct json_path path;
    const char *item;
    size_t len;

    if (!strstr(text, "which:") || value_check_text(text, 0, CHOICE_LONGEST, NULL) < 0)
        return false;
    while (list_next(&text, &item, &len)) {
        LOCAL_STRBUF one = {0};

        strbuf_add(&one, item, len);
        if (!json_path_parse(&path, strbuf_text(&one)))
            return false;
    }
    return true;
}

static int refuse_path(const char *text, struct err *e)
{
    if (strstr(text, "[*]"))
        return err_set(e, ERR_USAGE,
                       "%s has [*], which only monitor.fields takes; [0] is the first element",
                       value_quote(text).text);
    if (strchr(text, ','))
        return err_set(e, ERR_USAGE,
                       "%s is not a list of paths (allowed: up to %d paths with a comma between "
                       "them, as in order.id, orderId; each has up to %d names and %d bytes)",
                       value_quote(text).text, JSON_PATH_MAX_ALTERNATIVES, JSON_PATH_MAX_STEPS,
                       JSON_PATH_MAX_BYTES);
    return err_set(e, ERR_USAGE,
                   "%s is not a path (allowed: up to %d names with dots, as payload.order.id, or a "
                   "JSON Pointer, as /payload/order.id, where ~1 is a slash and ~0 a tilde)",
                   value_quote(text).text, JSON_PATH_MAX_STEPS);
}

int value_check_path(const char *text, struct err *e)
{
    if (value_check_text(text, 0, strchr(text, ',') ? LIST_LONGEST : JSON_PATH_MAX_BYTES, e) < 0)
        return -1;
    if (*text && !json_path_is_list(text))
        return refuse_path(text, e);
    return 0;
}

/* Released versions skip an empty element of this list, so their settings may have one. */
int value_check_status_path(const char *text, struct err *e)
{
    struct json_path path;

    if (is_choice_of_paths(text))
        return 0;
    if (json_path_parse(&path, text))
        return value_check_text(text, 0, JSON_PATH_MAX_BYTES, e);
    return value_check_path(text, e);
}

int value_check_names(const char *text, struct err *e)
{
    const char *name;
    size_t len;

    if (value_check_text(text, 0, LIST_LONGEST, e) < 0)
        return -1;
    for (const char *rest = text; list_next(&rest, &name, &len);)
        if (len == 0)
            return err_set(e, ERR_USAGE,
                           "%s has nothing before or after a comma (allowed: a list, as in "
                           "delivered, cancelled)",
                           value_quote(text).text);
    return 0;
}

int value_check_fields(const char *text, struct err *e)
{
    struct field_list list;
    const char *item;
    size_t len;

    if (value_check_text(text, 0, LIST_LONGEST, e) < 0)
        return -1;
    for (const char *rest = text; list_next(&rest, &item, &len);) {
        LOCAL_STRBUF one = {0};

        strbuf_add(&one, item, len);
        if (!field_list_parse(&list, strbuf_text(&one)))
            return err_set(e, ERR_USAGE,
                           "%s is not a field (allowed: NAME=PATH, as in E-mail=customer.email, "
                           "Parcel=parcels[*].code; a name has up to %d bytes, and a path up to %d "
                           "names and %d bytes)",
                           value_quote(one.data).text, FIELD_NAME_SIZE - 1, JSON_PATH_MAX_STEPS,
                           JSON_PATH_MAX_BYTES);
    }
    if (field_list_parse(&list, text))
        return 0;
    return err_set(e, ERR_USAGE,
                   "%s is not a list of fields (allowed: up to %d times NAME=PATH with %d "
                   "different names, and a comma between them)",
                   value_quote(text).text, FIELD_PLACES_MAX, FIELD_LIST_MAX);
}

int value_check_durations(const char *text, struct err *e)
{
    const char *item;
    struct limit limit;
    size_t len;

    if (value_check_names(text, e) < 0)
        return -1;
    for (const char *rest = text; list_next(&rest, &item, &len);) {
        LOCAL_STRBUF shown = {0};

        if (limit_read(item, len, &limit))
            continue;
        strbuf_add(&shown, item, len);
        return err_set(
            e, ERR_USAGE,
            "%s is not a time limit (examples: 2h, or paid 30m, shipped 1d12h, packed 3wd, created "
            "5d for invoice; the units and \"for\" are in lower case; at most " DURATION_LONGEST
            " or %dwd)",
            value_quote(shown.data).text, LIMIT_WORKING_DAYS_MAX);
    }
    return 0;
}
