#include "base/url.h"

#include <string.h>
#include <strings.h>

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

/* ---- secrets ---- */

/* Returns the length of the reference (in a command, also a variable) that begins the text, or
 * 0. */
static size_t reference_len(const char *text, size_t len)
{
    const char *end = len > 2 && memcmp(text, "${", 2) == 0 ? memchr(text, '}', len) : NULL;

    return end ? (size_t)(end - text) + 1 : 0;
}

/* `text` begins with user and password if `at`, the @ after them, is not NULL. Appends SECRET_MASK
 * for them, unless the password, or all of it, is a reference. Returns the rest of the text. */
static const char *mask_login(struct strbuf *out, const char *text, const char *at)
{
    static const char safe[] = "^([^:]*:|[$][{][^}]*[}]:)?[$][{][^}]*[}]$";
    LOCAL_STRBUF login = {0};

    strbuf_add(&login, text, at ? (size_t)(at - text) : 0);
    if (!at || regex_matches(login.data, safe, NULL, 0))
        return text;
    strbuf_adds(out, SECRET_MASK);
    return at;
}

/* Characters that end a URL in a longer text, such as a command. */
#define URL_ENDS " \t\r\n\"'`<>|;"

/* Returns true for a part of a path that may be a key, as in the URLs of webhooks: it does not
 * consist of words as people choose them, with up to two digits, and of numbers with up to four. */
static bool may_be_key(const char *text, size_t len)
{
    static const char words[] =
        "^([^a-z0-9]*([a-z]{1,20}[0-9]{0,2}|[0-9]{1,4})([^a-z0-9]|$))*[^a-z0-9]*$";
    LOCAL_STRBUF part = {0};

    strbuf_add(&part, text, len);
    return !regex_matches(part.data, words, NULL, 0);
}

/* Appends host, path and query of a URL, or only the query, with SECRET_MASK for what may be a
 * secret, unless it is a reference. Returns what follows them. */
static const char *add_address(struct strbuf *out, const char *text, bool is_query)
{
    bool is_path = false;

    for (;;) {
        size_t len = is_query ? strcspn(text, "=&#" URL_ENDS) : 0;
        bool is_secret;

        if (is_query && text[len] == '=') { /* the name of a value */
            strbuf_add(out, text, len + 1);
            text += len + 1;
        }
        len = reference_len(text, strlen(text));
        len += strcspn(text + len, is_query ? "&#" URL_ENDS : "/?#" URL_ENDS);
        is_secret = len > 0 && (is_query || (is_path && may_be_key(text, len)));
        if (is_secret && reference_len(text, len) != len)
            strbuf_adds(out, SECRET_MASK);
        else
            strbuf_add(out, text, len);
        text += len;
        if (!*text || !strchr(is_query ? "&" : "/?", *text))
            return text;
        is_path = true;
        is_query |= *text == '?';
        strbuf_addc(out, *text++);
    }
}

/* Lists of proxies have the form HOST:PORT:USER:PASSWORD. Appends SECRET_MASK for what follows such
 * a port. Returns the rest of the text. */
static const char *mask_login_after_port(struct strbuf *out, const char *text)
{
    size_t host_len = strcspn(text, ":/[" URL_ENDS);
    size_t port_len = text[host_len] == ':' ? strspn(text + host_len + 1, "0123456789") : 0;
    size_t len = host_len + 1 + port_len;

    if (port_len == 0 || text[len] != ':')
        return text;
    strbuf_add(out, text, len + 1);
    strbuf_adds(out, SECRET_MASK);
    return text + strcspn(text, " \t\r\n");
}

/* Returns the @ after the login, or NULL. A password may have a slash, which no URL allows. */
static const char *find_login_end(const char *text)
{
    size_t len = strcspn(text, "/");
    const char *at = memrchr(text, '@', len);
    const char *colon = memrchr(text, ':', len);

    if (at || !colon || colon + 1 + strspn(colon + 1, "0123456789") == text + len)
        return at;
    return memrchr(text, '@', strcspn(text, URL_ENDS));
}

void url_mask(struct strbuf *out, const char *text)
{
    const char *scheme = strstr(text, "://");
    const char *colon = strchr(text, ':');
    bool is_socket = colon && strncasecmp(text, "unix:/", strlen("unix:/")) == 0;

    /* A URL without "://": its scheme was forgotten or misspelt, or is in a reference. */
    if (!scheme && colon && !strchr(text, ' ') && *text != '/' && !is_socket) {
        bool has_reference = colon < text + reference_len(text, strlen(text));

        text = mask_login(out, text, strrchr(colon, '@'));
        if (has_reference)
            text = add_address(out, text, false);
    }
    if (is_socket) { /* unix:/path/to/socket:/url/path */
        size_t len = strlen("unix:") + strcspn(colon + 1, ":");

        strbuf_add(out, text, len);
        if (text[len] == ':')
            strbuf_addc(out, text[len++]);
        text = add_address(out, text + len, false);
    }
    while ((scheme = strstr(text, "://"))) {
        strbuf_add(out, text, (size_t)(scheme + 3 - text));
        text = mask_login(out, scheme + 3, find_login_end(scheme + 3));
        text = mask_login_after_port(out, text);
        text = add_address(out, text, false);
    }
    strbuf_adds(out, text);
}

void url_mask_in_text(struct strbuf *out, const char *text)
{
    if (*text == '/')
        text = add_address(out, text, false);
    for (const char *at; *(at = text + strcspn(text, ":?"));) {
        bool is_url = strncmp(at, "://", 3) == 0;
        const char *next = at + (is_url ? 3 : 1);

        strbuf_add(out, text, (size_t)(next - text));
        text = next;
        if (is_url)
            text = mask_login(out, text, memrchr(text, '@', strcspn(text, "/" URL_ENDS)));
        if (is_url || (*at == '?' && text[strcspn(text, "=&#" URL_ENDS)] == '='))
            text = add_address(out, text, !is_url);
    }
    strbuf_adds(out, text);
}
