#include "monitor/report/sql_doubts.h"

#include <ctype.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/list.h"
#include "base/utf8.h"

#define WARNING "monitor: --sql: "

/* The columns of the views that are times. */
#define TIMES "time, since, refused, oldest_waiting"

static const char comparisons[] = "<, <=, >, >=, =, ==, !=, <>, between, like, in";

/* ---- the words of a query ---- */

struct token {
    char text[64]; /* without its quotes; a name is in small letters */
    bool is_text;  /* it had single quotes */
};

struct tokens {
    struct token *items;
    size_t count, capacity;
};

static const char *after(const char *at, const char *end)
{
    const char *found = strstr(at, end);

    return found ? found + strlen(end) : at + strlen(at);
}

static size_t token_len(const char *at)
{
    size_t len = 0;

    if (strchr("'\"`[", *at))
        return (size_t)(after(at + 1, (char[]){*at == '[' ? ']' : *at, '\0'}) - at);
    if (strchr("<>=!", *at))
        return strspn(at, "<>=!");
    while (isalnum((unsigned char)at[len]) || at[len] == '_')
        len++;
    return len ? len : 1;
}

/* The name of a table before that of a column is left out. */
static void add_token(struct tokens *all, const char *at, size_t len)
{
    size_t quotes = len > 1 && strchr("'\"`[", *at);
    struct token *t;

    if (*at == '.' && all->count > 0) {
        all->count--;
        return;
    }
    t = array_add(all);
    t->is_text = *at == '\'';
    for (size_t i = 0; i < len - 2 * quotes && i < sizeof(t->text) - 1; i++)
        t->text[i] = t->is_text ? at[i + quotes] : (char)tolower((unsigned char)at[i + quotes]);
}

static void split(const char *at, struct tokens *all)
{
    while (*(at += strspn(at, " \t\r\n"))) {
        size_t len = token_len(at);

        if (strncmp(at, "--", 2) == 0 || strncmp(at, "/*", 2) == 0) {
            at = after(at, *at == '-' ? "\n" : "*/");
            continue;
        }
        add_token(all, at, len);
        at += len;
    }
}

/* A place before the first token has wrapped around, and so is after the last one. */
static const struct token *token_at(const struct tokens *all, size_t i)
{
    static const struct token none;

    return i < all->count ? &all->items[i] : &none;
}

static bool is_one_of(const struct tokens *all, size_t i, const char *words)
{
    return i < all->count && !all->items[i].is_text && list_has(words, all->items[i].text);
}

/* ---- times ---- */

/* Returns the token after the call whose name is at this place. */
static size_t after_call(const struct tokens *all, size_t i)
{
    int depth = 0;

    do {
        i++;
        depth += is_one_of(all, i, "(") - is_one_of(all, i, ")");
    } while (depth > 0 && i < all->count);
    return i + 1;
}

/* True if the token begins a time that does not sort like "2026-03-02T08:00:00.000Z". */
static bool is_other_time(const struct tokens *all, size_t i)
{
    const char *text = token_at(all, i)->text;
    const char *format = token_at(all, i + 2)->text;

    if (is_one_of(all, i, "(, select"))
        return is_other_time(all, i + 1);
    if (is_one_of(all, i, "strftime"))
        return strchr(format, ' ') || strstr(format, "%s");
    if (is_one_of(all, i, "datetime, unixepoch, julianday, current_timestamp"))
        return true;
    if (is_one_of(all, i, "date")) { /* as in date('now') || ' 08:00' */
        i = after_call(all, i);
        return *token_at(all, i)->text == '|' && *token_at(all, i + 2)->text == ' ';
    }
    if (!isdigit((unsigned char)*text))
        return false;
    return (strspn(text, "0123456789-") == strlen("2026-03-02") && text[10] == ' ') ||
           (strspn(text, "0123456789") == 2 && text[2] == ':') || /* a time of day */
           strspn(text, "0123456789") >= strlen("1000000000");    /* seconds since 1970 */
}

/* Returns the first token of the value or the call that ends with this token. */
static size_t start_of_value(const struct tokens *all, size_t i)
{
    int depth = is_one_of(all, i, ")");

    if (depth == 0)
        return i;
    while (depth > 0 && i-- > 0)
        depth += is_one_of(all, i, ")") - is_one_of(all, i, "(");
    return i - 1;
}

/* A name may stand for such a time, as in "datetime('now') AS cutoff". */
static bool means_other_time(const struct tokens *all, size_t at)
{
    for (size_t i = 0; i < all->count; i++)
        if (is_one_of(all, i, "as") && is_one_of(all, i + 1, token_at(all, at)->text))
            return is_other_time(all, start_of_value(all, i - 1));
    return is_other_time(all, at);
}

/* `before` and `next` are the tokens on both sides of a time of ours. */
static bool is_compared_wrongly(const struct tokens *all, size_t before, size_t next)
{
    next += is_one_of(all, next, "not");
    if (is_one_of(all, next, comparisons) && means_other_time(all, next + 1))
        return true;
    if (is_one_of(all, next, "between")) {
        while (next < all->count && !is_one_of(all, next, "and"))
            next++;
        return means_other_time(all, next + 1);
    }
    return is_one_of(all, before, comparisons) &&
           means_other_time(all, start_of_value(all, before - 1));
}

static void check_times(const struct tokens *all, struct strbuf *out)
{
    LOCAL_STRBUF times = {0};

    strbuf_adds(&times, TIMES);
    for (size_t i = 0; i < all->count; i++) {
        const char *name = all->items[i].text;
        bool is_extreme = is_one_of(all, i - 2, "min, max") && is_one_of(all, i + 1, ")");
        size_t next = is_extreme ? i + 2 : i + 1;

        if (!is_one_of(all, i, times.data) || is_one_of(all, i + 1, "("))
            continue;
        if (is_one_of(all, next, "as"))
            strbuf_addf(&times, ", %s", token_at(all, next + 1)->text);
        if (!is_compared_wrongly(all, is_extreme ? i - 3 : i - 1, next))
            continue;
        strbuf_addf(out,
                    WARNING
                    "the result may be wrong, because %s is a text such as "
                    "2026-03-02T08:00:00.000Z, and is compared with a time in another form; "
                    "compare datetime(%s), or datetime(%s, 'localtime') for a local time\n",
                    name, name, name);
        return;
    }
}

static bool is_our_time(const struct token *t)
{
    return strspn(t->text, "0123456789-") == strlen("2026-03-02") && t->text[10] == 'T';
}

/* The same mistake the other way round. */
static void check_datetimes(const struct tokens *all, struct strbuf *out)
{
    for (size_t i = 0; i < all->count; i++) {
        size_t next = is_one_of(all, i, "datetime") ? after_call(all, i) : 0;
        bool is_left = is_one_of(all, next, comparisons) && is_our_time(token_at(all, next + 1));
        bool is_right = is_one_of(all, i - 1, comparisons) && is_our_time(token_at(all, i - 2));

        if (next > 0 && (is_left || is_right)) {
            strbuf_adds(out, WARNING "the result may be wrong, because datetime() has a space "
                                     "where the other time has a T; compare datetime() of both\n");
            return;
        }
    }
}

/* ---- money ---- */

/* True for 1042317.69999987, which is within a rounding error of an amount of money. */
static bool has_dust(const struct sql_cell *cell)
{
    const char *point = cell->is_number ? strchr(cell->text, '.') : NULL;
    double mils = point ? 1000 * strtod(cell->text, NULL) : 0;

    return point && strspn(point + 1, "0123456789") > 4 &&
           fabs(mils - round(mils)) < 1e-9 * fmax(fabs(mils), 1);
}

static void check_sums(const struct tokens *all, const struct sql_result *result,
                       struct strbuf *out)
{
    bool has_sum = false;

    for (size_t i = 0; i < all->count; i++)
        has_sum |= is_one_of(all, i, "sum, total") && is_one_of(all, i + 1, "(");
    ARRAY_EACH (cell, &result->cells) {
        if (!has_sum || !has_dust(cell))
            continue;
        strbuf_addf(out,
                    WARNING "the last digits of %s are a floating-point rounding error; round a "
                            "sum of money, as in round(sum(total), 3)\n",
                    cell->text);
        return;
    }
}

/* ---- all ---- */

static void check_quotes(const struct sql_result *result, struct strbuf *out)
{
    const char *names = result->quoted_texts ? result->quoted_texts : "";

    for (const char *end; (end = strchr(names, '\n')); names = end + 1) {
        strbuf_adds(out, WARNING "no column is named ");
        printable_add(out, names, (size_t)(end - names), SIZE_MAX);
        strbuf_adds(out, ", so that is taken as a text; write a text in single quotes\n");
    }
}

void sql_doubts_write(const char *query, const struct sql_result *result, struct strbuf *out)
{
    struct tokens all = {0};

    split(query, &all);
    check_quotes(result, out);
    check_times(&all, out);
    check_datetimes(&all, out);
    check_sums(&all, result, out);
    free(all.items);
}
