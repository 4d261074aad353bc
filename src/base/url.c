#include "base/url.h"

#include <string.h>
#include <sys/param.h>

#include "base/regex.h"

#define UNRESERVED "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~"

void url_add_encoded(struct strbuf *out, const char *text)
{
    while (*text) {
        size_t plain = strspn(text, UNRESERVED);

        strbuf_add(out, text, plain);
        text += plain;
        if (*text)
            strbuf_addf(out, "%%%02X", (unsigned char)*text++);
    }
}

bool url_read_login_literally(struct strbuf *url)
{
    const char *scheme = strstr(strbuf_text(url), "://");
    const char *login = scheme ? scheme + 3 : strbuf_text(url);
    const char *at = memrchr(login, '@', strcspn(login, "/?#"));
    LOCAL_STRBUF before = {0};

    if (!at || !memchr(login, '%', (size_t)(at - login)))
        return false;
    strbuf_adds(&before, url->data);
    at = before.data + (at - url->data);
    strbuf_reset(url);
    for (const char *p = before.data; *p; p++)
        strbuf_addf(url, "%c%s", *p, *p == '%' && p < at ? "25" : "");
    return true;
}

/* ---- the secrets of one URL ---- */

/* Returns the length of the reference (in a command, also a variable) that begins the text, or
 * 0. */
static size_t reference_len(const char *text)
{
    size_t len = strncmp(text, "${", 2) == 0 ? strcspn(text, "}&") : 0;

    return len > 0 && text[len] == '}' ? len + 1 : 0;
}

/* Like strcspn, but no character within a reference counts. */
static size_t len_before(const char *text, const char *ends)
{
    size_t len = 0;

    while (text[len] && !strchr(ends, text[len]))
        len += MAX(reference_len(text + len), 1);
    return len;
}

static bool part_matches(const char *text, size_t len, const char *pattern)
{
    LOCAL_STRBUF part = {0};

    strbuf_add(&part, text, len);
    return regex_matches(strbuf_text(&part), pattern, NULL, 0);
}

/* Returns true for a part of a path that may be a key, as in the URLs of webhooks: it does not
 * consist of words as people choose them, with up to two digits, and of numbers with up to four. */
static bool may_be_key(const char *text, size_t len)
{
    return !part_matches(text, len,
                         "^([^a-z0-9]*([a-z]{1,20}[0-9]{0,2}|[0-9]{1,4})([^a-z0-9]|$))*"
                         "[^a-z0-9]*$");
}

/* Appends the part, or SECRET_MASK for a secret that is no reference. Returns what follows it. */
static const char *add_part(struct strbuf *out, const char *text, size_t len, bool is_secret)
{
    if (is_secret && len > 0 && reference_len(text) != len)
        strbuf_adds(out, SECRET_MASK);
    else
        strbuf_add(out, text, len);
    return text + len;
}

static bool may_have_url(const char *text, size_t len)
{
    return memchr(text, '@', len) || memmem(text, len, "://", strlen("://"));
}

/* Neither the = that end a key in Base64 nor the query of another URL make it a name. */
static bool has_name(const char *text, size_t name_len, size_t len)
{
    if (may_have_url(text, name_len))
        return false;
    if (name_len + strspn(text + name_len, "=") < len)
        return true;
    return name_len + 1 == len && !may_be_key(text, name_len);
}

/* `text` is empty, or begins with one of ? & #. A # may have been meant as a part of a value, so
 * what follows it is masked, too. Without a query, #E1234 is the code of an error. */
static void add_query(struct strbuf *out, const char *text)
{
    bool has_query = *text != '#';

    while (*text) {
        bool is_code = !has_query && *text == '#';
        size_t name_len = len_before(text + 1, "=&#");
        size_t len = len_before(text + 1, "&#");

        strbuf_addc(out, *text++);
        if (has_name(text, name_len, len)) {
            strbuf_add(out, text, name_len + 1);
            text = add_part(out, text + name_len + 1, len - name_len - 1, true);
        } else {
            text = add_part(out, text, len, !is_code || may_have_url(text, len));
        }
    }
}

/* Appends host, path and query. Returns "", or the "://" of the next URL in a list. */
static const char *add_address(struct strbuf *out, const char *text)
{
    for (bool is_path = false;; is_path = true) {
        size_t len = len_before(text, "/?#");
        bool is_before_next = len > 0 && strncmp(text + len - 1, "://", 3) == 0;

        len -= is_before_next;
        text = add_part(out, text, len, is_path && may_be_key(text, len));
        if (is_before_next)
            return text;
        if (*text != '/')
            break;
        strbuf_addc(out, *text++);
    }
    add_query(out, text);
    return "";
}

#define REFERENCE "[$][{][^}]*[}]"

/* Returns the @ after the login, or NULL. A password may have / ? and #, which no URL allows. */
static const char *find_at(const char *text)
{
    static const char host[] =
        "^([^:@]|" REFERENCE "|[[][^]]*])*(:([0-9]*|" REFERENCE ")(,.*:)?)?$";
    size_t host_len = len_before(text, "/?#");
    size_t before_path = len_before(text, "/");
    const char *at = memrchr(text, '@', before_path);

    if (!strchr(text, '@'))
        return NULL;
    if (at && !memchr(text, '=', (size_t)(at - text))) /* so it is in no value of a query */
        return at;
    if (part_matches(text, host_len, host)) /* or a user and a password that begins with digits */
        return part_matches(text, host_len, ":[0-9]*$") ? at : NULL;
    if (!at)
        at = memrchr(text, '@', len_before(text, "?"));
    return at ? at : strrchr(text, '@');
}

/* The first @ may be in the user, as in me@shop.example:pass/word@host. */
static const char *find_login_end(const char *text)
{
    const char *at = find_at(text);
    const char *later = at ? find_at(at + 1) : NULL;

    return later ? later : at;
}

/* Lists of proxies have the form HOST:PORT:USER:PASSWORD. Returns where USER begins, or 0. */
static size_t len_before_late_login(const char *text)
{
    size_t host_len = strcspn(text, ":/?[");
    size_t port_len = text[host_len] == ':' ? strspn(text + host_len + 1, "0123456789") : 0;
    size_t len = host_len + 1 + port_len;

    return port_len > 0 && text[len] == ':' && text[len + 1] ? len + 1 : 0;
}

/* Appends what follows the scheme. `at` is the @ after the login, or NULL. Returns the same as
 * add_address. */
static const char *add_login_and_address(struct strbuf *out, const char *text, const char *at)
{
    static const char without_secret[] = "^([^:?]*:|" REFERENCE ":)?" REFERENCE "$";
    static const char with_query[] = "[?].*=|(^[^:]*|@[^:]*|:[0-9]+)[?]";
    size_t len;

    if (at) {
        size_t login_len = (size_t)(at - text);

        add_part(out, text, login_len, !part_matches(text, login_len, without_secret));
        strbuf_addc(out, '@');
        /* The ? is in the password, or the @ is in a value. Neither reading may show a secret. */
        if (part_matches(text, login_len, with_query)) {
            add_query(out, add_part(out, at + 1, len_before(at + 1, "&"), true));
            return "";
        }
        text = at + 1;
    }
    len = len_before_late_login(text);
    if (len == 0)
        return add_address(out, text);
    strbuf_add(out, text, len);
    strbuf_adds(out, SECRET_MASK);
    return "";
}

/* `text` has nothing but one URL, or a list of URLs. It begins after the scheme, or at the ? of a
 * query. The functions below only find out where URLs begin and end. */
static void add_url(struct strbuf *out, const char *text)
{
    while (*(text = add_login_and_address(out, text, find_login_end(text))))
        text = add_part(out, text, strlen("://"), false);
}

/* ---- URLs in a text ---- */

/* Returns the length of a URL in a longer text. ' ` | and ; usually end it, but it may have them
 * in its login and in its query. */
static size_t guess_len(const char *text)
{
    size_t word_len = strcspn(text, " \t\r\n\"<>");
    const char *query = memchr(text, '?', word_len);
    const char *known = memrchr(text, '@', MIN(word_len, strcspn(text, "/?")));
    const char *value = query ? memrchr(query, '=', word_len - (size_t)(query - text)) : NULL;

    if (value)
        known = value;
    if (!known)
        known = text;
    return (size_t)(known - text) + strcspn(known, " \t\r\n\"<>'`|;");
}

/* Returns what follows the URL. */
static const char *add_url_of_len(struct strbuf *out, const char *text, size_t len)
{
    LOCAL_STRBUF url = {0};

    strbuf_add(&url, text, len);
    add_url(out, strbuf_text(&url));
    return text + len;
}

/* Returns the quote of the shell that is open at `at`, or 0. */
static char find_open_quote(const char *command, const char *at)
{
    char quote = 0;

    for (const char *p = command; p < at; p++) {
        if (*p == '\\' && quote != '\'')
            p++;
        else if (*p == quote)
            quote = 0;
        else if (!quote && (*p == '\'' || *p == '"'))
            quote = *p;
    }
    return quote;
}

/* A password in a command may have any character, as in me:"a b"@host or me:$(cat file)@host. */
static size_t guess_len_in_command(const char *url)
{
    const char *at = memrchr(url, '@', strcspn(url, "/"));
    size_t len = guess_len(url);

    if (len_before_late_login(url) > 0)
        len = MAX(len, strcspn(url, " \t\r\n"));
    return at ? MAX(len, (size_t)(at - url) + guess_len(at)) : len;
}

/* In a command, quotes let a query have any character, even a blank. */
static size_t len_in_command(const char *command, const char *url)
{
    char quote = find_open_quote(command, url);
    size_t guessed = *url == '?' ? guess_len(url) : guess_len_in_command(url);
    size_t len = 0;

    if (!quote || !memchr(url, '?', guessed))
        return guessed;
    while (url[len] && url[len] != quote)
        len += url[len] == '\\' && quote == '"' && url[len + 1] ? 2 : 1;
    return MAX(len, guessed);
}

static bool begins_query(const char *at, bool is_command)
{
    if (*at != '?')
        return false;
    if (is_command) /* jq has .a?==1 */
        return at[1] != '=' && at[1 + strspn(at + 1, UNRESERVED "%$[]")] == '=';
    return at[1 + strcspn(at + 1, "=&# \t\r\n\"'`<>|;")] == '=';
}

static void add_text(struct strbuf *out, const char *whole, bool is_command)
{
    for (const char *text = whole; *text;) {
        bool has_scheme = strncmp(text, "://", 3) == 0;

        if (!has_scheme && !begins_query(text, is_command)) {
            strbuf_addc(out, *text++);
            continue;
        }
        if (has_scheme)
            text = add_part(out, text, strlen("://"), false);
        text =
            add_url_of_len(out, text, is_command ? len_in_command(whole, text) : guess_len(text));
    }
}

/* The scheme was forgotten or misspelt, or is in a reference. A command has a blank before its
 * first URL, and processor.path begins with / or ?. */
static bool is_url_without_scheme(const char *text)
{
    size_t len = len_before(text, "?");

    if (!*text || strchr("/?", *text) || len_before(text, " ") < len)
        return false;
    if (memchr(text, ':', reference_len(text))) /* ${HOME}/handler is a command */
        return true;
    return regex_matches(text, "^[^ ]*:[^ ]*@[^ ]*$|^[^?=]*[?][^ ]*=", NULL, 0);
}

/* What remains of the scheme, as in http//me:secret@host, must not pass for a host with a path. */
static void add_url_without_scheme(struct strbuf *out, const char *text)
{
    const char *at = memrchr(text, '@', len_before(text, "?"));

    if (at && text + len_before(text, ":") < at)
        text = add_login_and_address(out, text, at);
    add_url(out, text);
}

void url_mask(struct strbuf *out, const char *text)
{
    regmatch_t scheme;

    /* unix:/path/to/socket:/url/path */
    if (regex_matches(text, "^(( *[a-z0-9+._-]*|" REFERENCE ")://|unix:/[^:?]*:?)", &scheme, 1))
        add_url(out, add_part(out, text, (size_t)scheme.rm_eo, false));
    else if (is_url_without_scheme(text))
        add_url_without_scheme(out, text);
    else if (strchr(text, ' ') || strstr(text, "://"))
        add_text(out, text, true);
    else
        strbuf_adds(out, text);
}

void url_mask_in_text(struct strbuf *out, const char *text)
{
    if (*text == '/')
        text = add_url_of_len(out, text, guess_len(text));
    add_text(out, text, false);
}

/* ---- secrets that somebody repeats without their URL ---- */

void url_each_secret(const char *url, void (*take)(void *ctx, const char *secret, size_t len),
                     void *ctx)
{
    LOCAL_STRBUF shown = {0};

    url_mask(&shown, url);
    for (const char *at = strchr(url, '?'); at; at = strchr(at + 1, '&')) {
        size_t len = strcspn(at + 1, "&");
        size_t name_len = strcspn(at + 1, "=&");
        size_t skipped = has_name(at + 1, name_len, len) ? name_len + 1 : 0;

        take(ctx, at + 1 + skipped, len - skipped);
    }
    for (size_t len; *url; url += len + (url[len] != '\0')) {
        len = strcspn(url, ":/@?&=#");
        if (!memmem(strbuf_text(&shown), shown.len, url, len))
            take(ctx, url, len);
    }
}
