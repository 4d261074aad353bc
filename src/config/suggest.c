#include "config/suggest.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "base/list.h"

enum {
    LONGEST = 64,  /* only so many letters of a word are compared */
    BEGINNING = 3, /* fewer letters do not count as the beginning of a word */
    STEM = 4,
};

static bool same(char a, char b)
{
    return tolower((unsigned char)a) == tolower((unsigned char)b);
}

/* The optimal string alignment distance. */
static size_t distance(const char *a, size_t a_len, const char *b, size_t b_len)
{
    size_t d[LONGEST + 1][LONGEST + 1]; /* between the first i letters of a and j of b */

    for (size_t i = 0; i <= a_len; i++) {
        for (size_t j = 0; j <= b_len; j++) {
            d[i][j] = i + j;
            if (i == 0 || j == 0)
                continue;
            d[i][j] = MIN(d[i - 1][j], d[i][j - 1]) + 1;
            d[i][j] = MIN(d[i][j], d[i - 1][j - 1] + !same(a[i - 1], b[j - 1]));
            if (i > 1 && j > 1 && same(a[i - 1], b[j - 2]) && same(a[i - 2], b[j - 1]))
                d[i][j] = MIN(d[i][j], d[i - 2][j - 2] + 1);
        }
    }
    return d[a_len][b_len];
}

static size_t edits(const char *asked, const char *known, size_t len)
{
    size_t asked_len = strnlen(asked, LONGEST);
    size_t d = distance(asked, asked_len, known, MIN(len, LONGEST));

    if (d > 1 && asked_len >= BEGINNING && asked_len < len &&
        strncasecmp(asked, known, asked_len) == 0)
        return 1;
    if (d > 2 && len > STEM && asked_len <= len + 2 && strncasecmp(asked, known, len - 1) == 0)
        return 2; /* another ending, as in "retries" for "retry" */
    return d;
}

static void keep_if_nearer(struct suggestion *s, const char *known, size_t len, size_t d)
{
    if (s->word && d >= s->distance)
        return;
    s->word = known;
    s->word_len = len;
    s->distance = d;
}

void suggest_consider(struct suggestion *s, const char *known, size_t len)
{
    keep_if_nearer(s, known, len, edits(s->asked, known, len));
}

static const char *last_name(const char *path, size_t len)
{
    const char *dot = memrchr(path, '.', len);

    return dot ? dot + 1 : path;
}

void suggest_consider_path(struct suggestion *s, const char *known, size_t len)
{
    const char *name = last_name(known, len);
    size_t by_name =
        edits(last_name(s->asked, strlen(s->asked)), name, len - (size_t)(name - known));

    suggest_consider(s, known, len);
    keep_if_nearer(s, known, len, by_name + 1);
}

bool suggest_is_near(const struct suggestion *s)
{
    size_t limit = strnlen(s->asked, LONGEST) / 3;

    return s->word && s->distance <= MAX(limit, 1);
}

int suggest_refuse(const struct suggestion *s, const char *what, const char *prefix, struct err *e)
{
    if (!suggest_is_near(s))
        return err_set(e, ERR_USAGE, "%s", what);
    return err_set(e, ERR_USAGE, "%s (did you mean %s%.*s?)", what, prefix, (int)s->word_len,
                   s->word);
}

const char *suggest_program_of(const char *option)
{
    if (strcmp(option, "redrive") == 0)
        return "producer";
    if (list_has("preflight, drain, detect, discover", option))
        return "tracker";
    if (list_has("retrying, retry-now, give-up, pause, resume, dismiss", option))
        return "monitor";
    return NULL;
}
