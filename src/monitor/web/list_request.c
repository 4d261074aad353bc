#include "monitor/web/list_request.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/rfc3339.h"
#include "record/field_filter.h"

#define PAGES_MAX       1000000
#define OFFSET_MAX_MINS 1440

_Static_assert(LIST_NAMES_MAX >= HTTPD_ARGUMENTS_MAX, "each argument may be an id");

static int read_amount(const struct httpd_pair *a, double *amount, struct err *e)
{
    char *end;

    *amount = strtod(a->value, &end);
    if (end == a->value || *end || !isfinite(*amount))
        return err_set(e, ERR_USAGE, "%s must be a number, such as 12.50", a->name);
    return 0;
}

static int read_whole(const struct httpd_pair *a, long min, long max, long *number, struct err *e)
{
    char *end;

    *number = strtol(a->value, &end, 10);
    if (end == a->value || *end || *number < min || *number > max)
        return err_set(e, ERR_USAGE, "%s must be a number from %ld to %ld", a->name, min, max);
    return 0;
}

static int read_time(const struct httpd_pair *a, int64_t *ms, struct err *e)
{
    if (rfc3339_parse(a->value, strlen(a->value), ms) < 0)
        return err_set(e, ERR_USAGE, "%s must be a time, such as 2026-11-22T00:00:00Z", a->name);
    return 0;
}

static int read_sort(const char *value, struct list_query *q, struct err *e)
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

static int read_filter(const char *filter, struct list_query *q, struct err *e)
{
    q->filters[q->filter_count++] = filter;
    return field_filter_check(q->fields, filter, e) < 0 ? err_wrap(e, "field") : 0;
}

static bool is(const struct httpd_pair *a, const char *name)
{
    return strcmp(a->name, name) == 0;
}

/* Takes an argument whose value cannot be wrong. */
static void read_choice(const struct httpd_pair *a, struct list_request *out)
{
    struct list_query *q = &out->query;

    q->of_refusals |= is(a, "refused");
    q->only_open |= is(a, "open");
    q->only_overdue |= is(a, "overdue");
    out->has_decimal_comma |= is(a, "decimal_comma");
    if (is(a, "status"))
        q->statuses[q->status_count++] = a->value;
    else if (is(a, "id"))
        q->ids[q->id_count++] = a->value;
    else if (is(a, "customer"))
        q->customer = a->value;
    else if (is(a, "waits_for"))
        q->waits_for = a->value;
    else if (is(a, "cause"))
        q->causes[q->cause_count++] = a->value;
    else if (is(a, "like"))
        q->shape = a->value;
    else if (is(a, "service"))
        q->services[q->service_count++] = a->value;
}

int list_request_read(struct list_request *out, const struct httpd_arguments *arguments,
                      const struct field_list *fields, bool is_csv, struct err *e)
{
    struct list_query *q = &out->query;
    long page = 1;
    long rows = LIST_PAGE_ROWS;
    long offset_mins = 0;
    int rc = 0;

    *out = (struct list_request){
        .query = {.min = NAN, .max = NAN, .fields = fields, .needs_sums = !is_csv}};
    for (size_t i = 0; i < arguments->count && rc == 0; i++) {
        const struct httpd_pair *a = &arguments->items[i];

        if (is(a, "from") || is(a, "to"))
            rc = read_time(a, is(a, "to") ? &q->to_ms : &q->from_ms, e);
        else if (is(a, "min") || is(a, "max"))
            rc = read_amount(a, is(a, "max") ? &q->max : &q->min, e);
        else if (is(a, "field"))
            rc = read_filter(a->value, q, e);
        else if (is(a, "sort"))
            rc = read_sort(a->value, q, e);
        else if (is(a, "page"))
            rc = read_whole(a, 1, PAGES_MAX, &page, e);
        else if (is(a, "rows"))
            rc = read_whole(a, 0, LIST_PAGE_ROWS, &rows, e);
        else if (is(a, "utc_offset"))
            rc = read_whole(a, -OFFSET_MAX_MINS, OFFSET_MAX_MINS, &offset_mins, e);
        else
            read_choice(a, out);
    }
    if (rc < 0)
        return -1;
    q->max_rows = is_csv ? LIST_CSV_ROWS : (size_t)rows;
    q->skip = (size_t)(page - 1) * (is_csv ? 0 : q->max_rows);
    out->offset_s = (int)offset_mins * 60;
    return 0;
}
