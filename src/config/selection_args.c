#include "config/selection_args.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>

#include "base/duration.h"
#include "base/list.h"
#include "base/rfc3339.h"
#include "base/utf8.h"
#include "config/usage.h"
#include "config/value.h"
#include "record/dismissal.h"
#include "record/field_filter.h"

#define FILE_MAX_BYTES ((size_t)SELECTION_PLACES_MAX * DISMISSAL_PLACE_SIZE)

static struct arg row(struct selection_args *a, enum selection_key key, const char *operand,
                      const char *help)
{
    struct arg arg = arg_texts(selection_option_name(key), operand, &a->values[key], help);

    arg.kind = key == SELECT_SERVICE ? ARG_ANY_TEXT : ARG_TEXT;
    return arg;
}

void selection_args_add(struct selection_args *a, struct arg_table *table)
{
    const struct arg args[] = {
        row(a, SELECT_CAUSE, "TEXT",
            "Select those whose cause or error contains TEXT. A `#` in TEXT matches any word that "
            "contains a digit."),
        row(a, SELECT_EXACT_CAUSE, "TEXT",
            "Select those whose whole cause is TEXT. The commands that `monitor --refused "
            "--by-cause` prints have this option."),
        row(a, SELECT_SERVICE, "NAME",
            "Select those of this consumer group. In a trace, an empty NAME selects those whose "
            "service is not known."),
        row(a, SELECT_REASON, "CODE",
            "Select those with this reason. CODE is DESERIALIZE, VALIDATE, NULL_VALUE, TOO_LARGE, "
            "PROCESS, TIMEOUT, or OTHER for any other reason."),
        row(a, SELECT_FIELD, "NAME=VALUE",
            "Select by a field of monitor.fields. One of the order's records must have had VALUE, "
            "as in `Country=FR`. The monitor takes it with `--overdue` and `--status`, too."),
        arg_texts("after", "WHEN", &a->after,
                  "Select those that were refused at or after WHEN. WHEN is an age such as `2h`, a "
                  "local time such as `2026-12-26 14:00`, or a time with a zone such as "
                  "`2026-12-26T13:00:00Z`."),
        arg_texts("before", "WHEN", &a->before, "Select those that were refused before WHEN."),
        row(a, SELECT_PLACE, "POSITION",
            "Select the dead letter or record at this position. An example is `'orders-dlq/0 "
            "@17'`."),
        arg_texts("refusals", "FILE|-", &a->files,
                  "Select by the positions in FILE, one on each line. With `-`, read them from "
                  "standard input. The limit is 100,000 positions."),
    };

    arg_table_add(table, args, sizeof(args) / sizeof(*args));
}

unsigned selection_args_uses(const char *option)
{
    if (list_has("status, overdue", option))
        return FOR_ORDERS;
    if (strcmp(option, "field") == 0)
        return FOR_ORDERS | FOR_REFUSALS | FOR_ACTIONS;
    if (list_has("order, cause, exact-cause, service, reason, after, before, refusal, refusals",
                 option))
        return FOR_REFUSALS | FOR_ACTIONS;
    return 0;
}

void selection_args_add_help(unsigned uses, struct strbuf *out)
{
    struct selection_args unused = {0};
    struct arg_table table = {0};

    selection_args_add(&unused, &table);
    for (int i = 0; i < table.count; i++)
        if (selection_args_uses(table.args[i].name) & uses)
            usage_add_option(&table.args[i], false, out);
    free(table.args);
}

/* ---- times ---- */

static bool read_local_time(const char *text, int64_t *ms)
{
    static const char *const forms[] = {"%Y-%m-%d", "%Y-%m-%d %H:%M", "%Y-%m-%d %H:%M:%S",
                                        "%Y-%m-%dT%H:%M", "%Y-%m-%dT%H:%M:%S"};

    for (size_t i = 0; i < sizeof(forms) / sizeof(*forms); i++) {
        struct tm tm = {.tm_isdst = -1};
        const char *end = strptime(text, forms[i], &tm);
        int day = tm.tm_mday;

        if (!end || *end)
            continue;
        *ms = (int64_t)mktime(&tm) * 1000;
        /* mktime makes March 2 of February 30, and would take 26-12-28 for the year 26. */
        return tm.tm_mday == day && tm.tm_year > 0;
    }
    return false;
}

/* A repeated option means "or", so the widest limit counts. */
static int read_limit(const struct arg_list *given, bool is_after, int64_t now_ms,
                      int64_t *limit_ms, struct err *e)
{
    ARRAY_EACH (text, given) {
        int64_t ms;

        if (duration_read(*text, strlen(*text), &ms) == 0)
            ms = now_ms - ms;
        else if (rfc3339_parse(*text, strlen(*text), &ms) < 0 && !read_local_time(*text, &ms))
            return err_set(e, ERR_USAGE,
                           "--%s %s: expected an age such as 2h, or a time such as '2026-12-26 "
                           "14:00' or 2026-12-26T13:00:00Z",
                           is_after ? "after" : "before", value_quote(*text).text);
        if (!*limit_ms || (ms < *limit_ms) == is_after)
            *limit_ms = MAX(ms, 1); /* 0 would mean no limit */
    }
    return 0;
}

/* ---- places ---- */

static int add_place(struct selection_args *a, const char *text, struct err *e)
{
    char topic[250], partition[10], offset[19], rest;
    char place[DISMISSAL_PLACE_SIZE];

    if (sscanf(text, " %249[A-Za-z0-9._-]/%9[0-9] @%18[0-9] %c", topic, partition, offset, &rest) !=
        3)
        return err_set(e, ERR_USAGE,
                       "%s: expected TOPIC/PARTITION @OFFSET, as in 'orders-dlq/0 @17'",
                       value_quote(text).text);
    if (a->places.count == SELECTION_PLACES_MAX)
        return err_set(e, ERR_USAGE, "a selection may have at most %d positions",
                       SELECTION_PLACES_MAX);
    dismissal_place(place, topic, (int32_t)strtol(partition, NULL, 10), strtoll(offset, NULL, 10));
    *array_add(&a->places) = arena_strdup(&a->arena, place);
    return 0;
}

static int read_text(const char *path, struct strbuf *text, struct err *e)
{
    char block[BUFSIZ];
    size_t len;

    if (strcmp(path, "-") != 0)
        return strbuf_add_file(text, path, FILE_MAX_BYTES, "a selection", e);
    while (text->len <= FILE_MAX_BYTES && (len = fread(block, 1, sizeof(block), stdin)) > 0)
        strbuf_add(text, block, len);
    if (text->len > FILE_MAX_BYTES)
        return err_set(e, ERR_USAGE, "too large for a selection");
    return ferror(stdin) ? err_set(e, ERR_USAGE, "%s", strerror(errno)) : 0;
}

/* An empty file is an error, because a selection without values has all refusals. */
static int read_places(struct selection_args *a, const char *path, struct err *e)
{
    LOCAL_STRBUF text = {0};
    size_t before = a->places.count;
    char *rest;

    if (read_text(path, &text, e) < 0)
        return -1;
    utf8_from_marked(&text, true);
    if (strlen(strbuf_text(&text)) != text.len)
        return err_set(e, ERR_USAGE, "this is not a text file");
    rest = text.data;
    for (const char *line; (line = strsep(&rest, "\r\n"));)
        if (line[strspn(line, " \t")] && add_place(a, line, e) < 0)
            return -1;
    return a->places.count > before ? 0 : err_set(e, ERR_USAGE, "the list is empty");
}

/* ---- all together ---- */

static int check_reason(const char *text, struct err *e)
{
    LOCAL_STRBUF names = {0};

    if (strcmp(text, record_reason_name(record_reason_find(text, strlen(text)))) == 0)
        return 0;
    for (int i = RECORD_REASON_NONE + 1; i < RECORD_REASON_COUNT; i++)
        strbuf_addf(&names, "%s, ", record_reason_name((enum record_reason)i));
    return err_set(e, ERR_USAGE, "--reason %s: unknown reason; allowed: %s%s", text, names.data,
                   record_reason_name(RECORD_REASON_NONE));
}

static int read_fields(struct selection_args *a, const struct config *cfg, struct selection *out,
                       struct err *e)
{
    struct field_list *fields = arena_alloc(&a->arena, sizeof(*fields));

    field_list_parse(fields, cfg->monitor.fields);
    out->fields = fields;
    ARRAY_EACH (filter, &a->values[SELECT_FIELD]) {
        if (field_filter_check(fields, *filter, e) < 0)
            return err_wrap(e, "--field %s", value_quote(*filter).text);
    }
    return 0;
}

int selection_args_read(struct selection_args *a, const struct config *cfg, int64_t now_ms,
                        struct selection *out, struct err *e)
{
    *out = (struct selection){.trace = &cfg->trace};
    if (a->values[SELECT_FIELD].count > 0 && read_fields(a, cfg, out, e) < 0)
        return -1;
    ARRAY_EACH (reason, &a->values[SELECT_REASON]) {
        if (check_reason(*reason, e) < 0)
            return -1;
    }
    ARRAY_EACH (place, &a->values[SELECT_PLACE]) {
        if (add_place(a, *place, e) < 0)
            return err_wrap(e, "--refusal");
    }
    ARRAY_EACH (path, &a->files) {
        if (read_places(a, *path, e) < 0)
            return err_wrap(e, "--refusals %s", *path);
    }
    for (enum selection_key key = 0; key < SELECT_KEYS; key++)
        out->values[key] =
            (struct selection_values){a->values[key].items, (size_t)a->values[key].count};
    out->values[SELECT_PLACE] = selection_sort_places(a->places.items, a->places.count);
    if (read_limit(&a->after, true, now_ms, &out->after_ms, e) < 0 ||
        read_limit(&a->before, false, now_ms, &out->before_ms, e) < 0)
        return -1;
    if (out->before_ms && out->after_ms > out->before_ms)
        return err_set(e, ERR_USAGE,
                       "--after is later than --before, so nothing would be selected");
    return 0;
}

void selection_args_release(struct selection_args *a)
{
    for (enum selection_key key = 0; key < SELECT_KEYS; key++)
        free(a->values[key].items);
    free(a->after.items);
    free(a->before.items);
    free(a->files.items);
    free(a->places.items);
    arena_release(&a->arena);
    *a = (struct selection_args){0};
}
