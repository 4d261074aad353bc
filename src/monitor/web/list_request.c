#include "monitor/web/list_request.h"

#include <math.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/list.h"
#include "base/rfc3339.h"
#include "base/utf8.h"
#include "config/value.h"

#define PAGES_MAX       1000000
#define OFFSET_MAX_MINS 1440
#define DAYS_MAX        400

/* The arguments that a page's address has besides its filters. Scripts add `_` against caches. */
#define NO_CONDITIONS \
    "refused, sort, page, rows, column, utc_offset, utc_before, decimal_comma, no_common, key, _"
#define OF_VIEWS "orders, retrying, by, days, first"

static bool is(const struct httpd_pair *a, const char *name)
{
    return strcmp(a->name, name) == 0;
}

/* ---- how the list is shown ---- */

static int read_whole(const struct httpd_pair *a, long min, long max, long *number, struct err *e)
{
    char *end;

    *number = strtol(a->value, &end, 10);
    if (end == a->value || *end || *number < min || *number > max)
        return err_set(e, ERR_USAGE, "%s must be a number from %ld to %ld", a->name, min, max);
    return 0;
}

/* The presence of a flag sets it, so `open=false` would select the opposite of what it says. */
static int check_flag(const struct httpd_pair *a, struct err *e)
{
    bool is_on;

    if (value_read_bool(a->value, &is_on, NULL) < 0 || is_on)
        return 0;
    return err_set(e, ERR_USAGE, "%s takes no value; to turn it off, leave it out", a->name);
}

static int read_sort(const char *value, struct list_spec *q, struct err *e)
{
    static const char *const names[] = {[SORT_ID] = "id",
                                        [SORT_STATUS] = "status",
                                        [SORT_CUSTOMER] = "customer",
                                        [SORT_SINCE] = "since",
                                        [SORT_TOTAL] = "total"};

    q->is_descending = *value == '-';
    for (q->sort = SORT_ID; q->sort <= SORT_TOTAL; q->sort++)
        if (strcmp(value + q->is_descending, names[q->sort]) == 0)
            return 0;
    return err_set(e, ERR_USAGE, "sort must be id, status, customer, since or total");
}

/* The value is the key of a cause, unless it only says yes or no, as that of a flag may. */
static int read_retrying(const struct httpd_pair *a, struct list_spec *q, struct err *e)
{
    bool is_on;

    q->retrying = value_read_bool(a->value, &is_on, NULL) < 0 ? a->value : "";
    return check_flag(a, e);
}

static int read_response(const struct httpd_pair *a, struct list_spec *q, struct err *e)
{
    q->response = cause_response_read(a->value);
    return *q->response.text ? 0 : err_set(e, ERR_USAGE, "response: " CAUSE_RESPONSE_EXPECTED);
}

static int read_zone_change(const struct httpd_pair *a, struct csv_zone *z, struct err *e)
{
    const char *comma = strchr(a->value, ',');
    const struct httpd_pair offset = {.name = a->name, .value = comma ? comma + 1 : ""};
    int64_t at_ms;
    long minutes;

    if (!comma || rfc3339_parse(a->value, (size_t)(comma - a->value), &at_ms) < 0)
        return err_set(e, ERR_USAGE,
                       "utc_before: expected a time and minutes, as in 2026-10-25T01:00:00Z,120");
    if (z->change_count == CSV_ZONE_CHANGES ||
        (z->change_count > 0 && at_ms >= z->changes[z->change_count - 1].at_ms))
        return err_set(e, ERR_USAGE, "utc_before: expected at most %d times, the newest first",
                       CSV_ZONE_CHANGES);
    if (read_whole(&offset, -OFFSET_MAX_MINS, OFFSET_MAX_MINS, &minutes, e) < 0)
        return -1;
    z->changes[z->change_count++] = (struct csv_zone_change){at_ms, (int)minutes * 60};
    return 0;
}

static int read_form(struct list_request *out, const struct httpd_arguments *arguments, bool is_csv,
                     struct err *e)
{
    struct list_spec *q = &out->spec;
    long page = 1;
    long rows = LIST_PAGE_ROWS;
    long offset_mins = 0;
    bool skips_common = is_csv;
    int rc = 0;

    for (size_t i = 0; i < arguments->count && rc == 0; i++) {
        const struct httpd_pair *a = &arguments->items[i];

        q->of_refusals |= is(a, "refused");
        out->has_decimal_comma |= is(a, "decimal_comma");
        skips_common |= is(a, "no_common");
        if (is(a, "refused") || (is_csv && is(a, "decimal_comma")))
            rc = check_flag(a, e);
        else if (is(a, "retrying"))
            rc = read_retrying(a, q, e);
        else if (is(a, "response"))
            rc = read_response(a, q, e);
        else if (is(a, "sort"))
            rc = read_sort(a->value, q, e);
        else if (is(a, "page"))
            rc = read_whole(a, 1, PAGES_MAX, &page, e);
        else if (is(a, "rows"))
            rc = read_whole(a, 0, LIST_PAGE_ROWS, &rows, e);
        else if (is(a, "utc_offset"))
            rc = read_whole(a, -OFFSET_MAX_MINS, OFFSET_MAX_MINS, &offset_mins, e);
        else if (is(a, "utc_before"))
            rc = read_zone_change(a, &out->zone, e);
    }
    if (rc < 0)
        return -1;
    q->needs_sums = !is_csv;
    q->needs_common = !skips_common;
    q->max_rows = is_csv ? LIST_CSV_ROWS : (size_t)rows;
    q->skip = is_csv ? 0 : (size_t)(page - 1) * q->max_rows;
    out->zone.offset_s = (int)offset_mins * 60;
    return 0;
}

int list_request_read_days(const struct httpd_request *r, int *days, struct err *e)
{
    const struct httpd_pair a = {.name = "days", .value = httpd_argument(r, "days")};
    long number;

    if (!a.value)
        return 0;
    if (read_whole(&a, 1, DAYS_MAX, &number, e) < 0)
        return -1;
    *days = (int)number;
    return 0;
}

/* Scripts also write 50.0, and -1 or a huge number for all rows. */
int list_request_read_first(const struct httpd_request *r, size_t *max_rows, struct err *e)
{
    const char *text = httpd_argument(r, "first");
    double number;
    char *end;

    if (!text)
        return 0;
    number = strtod(text, &end);
    if (end == text || end[strspn(end, " ")] || number != floor(number) || number < -1)
        return err_set(e, ERR_USAGE,
                       "the parameter \"first\" must be a whole number: 0 or more, or -1 for all");
    *max_rows = number < 0 || number > INT32_MAX ? SIZE_MAX : (size_t)number;
    return 0;
}

/* ---- which rows it has ---- */

static int refuse_condition(const struct httpd_pair *a, const char *why, struct err *e)
{
    LOCAL_STRBUF name = {0};

    printable_add(&name, a->name, strlen(a->name), 100);
    return err_set(e, ERR_USAGE, "the condition \"%s\" %s, so nothing is selected",
                   strbuf_text(&name), why);
}

static int add_value(struct selection_reader *reader, enum selection_key key,
                     const struct httpd_pair *a, struct err *e)
{
    if (!filter_table[key].operand && check_flag(a, e) < 0)
        return -1;
    if (filter_table[key].last_in_url)
        reader->values[key].count = 0;
    return selection_reader_add(reader, key, a->value, e) < 0 ? err_wrap(e, "%s", a->name) : 0;
}

static int read_filter(struct list_request *out, const struct httpd_pair *a,
                       enum list_purpose purpose, struct err *e)
{
    const bool is_action = purpose == LIST_TO_ACT_ON;
    enum selection_key key = filter_of_argument(a->name);
    unsigned use = out->spec.of_refusals ? FOR_REFUSALS : FOR_ORDERS;

    if (key == SELECT_KEYS)
        return is_action && !list_has(NO_CONDITIONS, a->name)
                   ? refuse_condition(a, "is not known", e)
                   : 0;
    if (filter_table[key].uses & (purpose == LIST_OF_FAILURES ? FOR_DEFERRED : use))
        return add_value(&out->reader, key, a, e);
    return is_action ? refuse_condition(a, "does not apply to refusals", e) : 0;
}

/* An empty list would look like good news if the journals cannot answer a filter. */
static int check_journals(const struct site *site, const struct list_spec *q, struct err *e)
{
    const struct selection *s = &q->selection;

    if (q->retrying && site->trace->topic_count > 0)
        return err_set(e, ERR_USAGE,
                       "retrying: a trace has no such list; use the monitor of the tracker that "
                       "processes the orders");
    if (selection_uses(s, SELECT_REASON) && site->trace->topic_count > 0)
        return err_set(e, ERR_USAGE, "reason: the journal of a trace has no reasons; use cause");
    if (!completeness_is_read(&store_status(site->store)->completeness) ||
        field_gaps_check(&store_answers(site->store)->field_gaps, s, e) == 0)
        return 0;
    e->kind = ERR_USAGE;
    return -1;
}

int list_request_read(struct list_request *out, const struct site *site,
                      const struct httpd_request *r, enum list_purpose purpose, int64_t now_ms,
                      struct err *e)
{
    struct selection *s = &out->spec.selection;
    bool is_action = purpose == LIST_TO_ACT_ON;
    struct httpd_arguments arguments;

    httpd_arguments(r, &arguments);
    out->spec.of_refusals = purpose == LIST_OF_REFUSALS || is_action;
    if ((purpose == LIST_EITHER || purpose == LIST_AS_CSV) &&
        read_form(out, &arguments, purpose == LIST_AS_CSV, e) < 0)
        return -1;
    out->reader = (struct selection_reader){
        .selection = {.trace = site->trace, .fields = site->fields}, .now_ms = now_ms};
    for (size_t i = 0; i < arguments.count; i++)
        if (read_filter(out, &arguments.items[i], purpose, e) < 0)
            return -1;
    selection_reader_finish(&out->reader);
    *s = out->reader.selection;
    if (selection_has_reversed_times(s))
        return err_set(e, ERR_USAGE, "the range of times ends before it begins");
    if (selection_has_reversed_totals(s))
        return err_set(e, ERR_USAGE, "the range of values ends before it begins");
    if (!is_action)
        store_find_ids(site->store, s, &out->reader.arena);
    return check_journals(site, &out->spec, e);
}

void list_request_name_ignored(const struct web_route *route, const struct httpd_request *r,
                               struct strbuf *out)
{
    struct httpd_arguments arguments;
    unsigned use = route->filters;
    bool of_refusals = false;
    bool of_retrying = false;

    httpd_arguments(r, &arguments);
    for (const struct httpd_pair *a = arguments.items; a < arguments.items + arguments.count; a++) {
        of_refusals |= is(a, "refused");
        of_retrying |= is(a, "retrying");
    }
    if (use == (FOR_ORDERS | FOR_REFUSALS))
        use = of_refusals ? FOR_REFUSALS : FOR_ORDERS;
    for (const struct httpd_pair *a = arguments.items; a < arguments.items + arguments.count; a++) {
        enum selection_key key = filter_of_argument(a->name);

        if (key == SELECT_KEYS ? !use || list_has(NO_CONDITIONS ", " OF_VIEWS, a->name)
                               : filter_table[key].uses & use)
            continue;
        if (route->operand && is(a, route->operand))
            continue;
        if (key == SELECT_RESPONSE && of_retrying && route->filters == (FOR_ORDERS | FOR_REFUSALS))
            continue;
        if (!list_has(strbuf_text(out), a->name))
            strbuf_addf(out, "%s%s", out->len > 0 ? ", " : "", a->name);
    }
}

void list_request_release(struct list_request *r)
{
    selection_reader_release(&r->reader);
}
