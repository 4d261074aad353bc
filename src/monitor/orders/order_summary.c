#include <stdio.h>
#include <string.h>

#include "base/duration.h"
#include "base/list.h"
#include "base/utf8.h"
#include "monitor/orders/order_summary.h"
#include "monitor/text/format.h"

/* The statuses of a report: their names, limits and order. */

#define FINAL_PLACES 8  /* of ORDER_TABLE_OTHER, so that done orders are known as such */
#define USUAL_COUNT  20 /* so many orders must have left a status to know how long is usual */
#define LOADED_MS    10 /* orders that leave a status faster were loaded from a file */
#define HOUR_MS      3600000

static bool is_final(const struct order_summary *r, const char *label)
{
    return *r->final_statuses ? status_is_listed(r->final_statuses, label) : status_is_final(label);
}

/* Reads the next limit of order.overdue_after. */
static bool next_limit(const char **rest, char label[STATUS_SIZE], int64_t *ms)
{
    const char *item;
    size_t len, name_len;

    while (list_next(rest, &item, &len)) {
        if (duration_read_named(item, len, &name_len, ms) < 0)
            continue;
        status_label(item, name_len, label);
        return true;
    }
    return false;
}

/* A duration without a name is for all statuses that have none of their own. */
static int64_t limit_of(const struct order_summary *r, const char *label)
{
    const char *rest = r->overdue_after;
    char name[STATUS_SIZE];
    int64_t ms, limit_ms = 0;

    while (next_limit(&rest, name, &ms)) {
        if (*name && status_is_same(name, label))
            return ms;
        if (!*name)
            limit_ms = ms;
    }
    return limit_ms;
}

static bool is_of_topic(const struct status_summary *s, const char *topic)
{
    return s->is_final || strcmp(s->topic, topic) == 0;
}

/* Finds the status with this name, or adds it. Of several spellings it has the last one by the
 * alphabet, which prefers small letters. */
uint8_t order_summary_add_status(struct order_summary *r, const char *name, const char *topic)
{
    struct status_summary *s = r->statuses;
    struct status_summary *end = s + r->status_count;
    char label[STATUS_SIZE];

    for (int i = 0; i < r->status_count; i++) /* most names came before */
        if (strcmp(r->statuses[i].name, name) == 0 && is_of_topic(&r->statuses[i], topic))
            return (uint8_t)i;
    status_label(name, strlen(name), label);
    if (!*label || list_has("null, none, undefined", label)) /* as programs write "no value" */
        return LIFE_NO_STATUS;
    while (s < end && !(status_is_same(s->label, label) && is_of_topic(s, topic)))
        s++;
    if (s == end) {
        if (!is_final(r, label) && !status_is_listed(r->overdue_after, label) &&
            status_is_event(name))
            return LIFE_NO_STATUS;
        if (r->status_count >= ORDER_TABLE_OTHER - (is_final(r, label) ? 0 : FINAL_PLACES))
            return ORDER_TABLE_OTHER;
        s->is_final = is_final(r, label);
        s->limit_ms = limit_of(r, label);
        utf8_copy(s->topic, sizeof(s->topic), s->is_final ? "" : topic);
        r->status_count++;
    }
    if (strcmp(name, s->name) > 0) {
        utf8_copy(s->name, sizeof(s->name), name);
        utf8_copy(s->label, sizeof(s->label), label);
    }
    return (uint8_t)(s - r->statuses);
}

int order_summary_add_currency(struct order_summary *r, const char *name)
{
    int i = 0;

    while (i < r->currency_count && strcasecmp(r->currencies[i], name) != 0)
        i++;
    if (i == ORDER_TABLE_CURRENCIES)
        return -1;
    if (i == r->currency_count)
        for (char *c = r->currencies[r->currency_count++]; *name; name++)
            *c++ = *name >= 'a' && *name <= 'z' ? (char)(*name - 'a' + 'A') : *name;
    return i;
}

void order_summary_init(struct order_summary *r, const char *final_statuses,
                        const char *overdue_after)
{
    r->final_statuses = final_statuses ? final_statuses : "";
    r->overdue_after = overdue_after ? overdue_after : "";
    for (int i = ORDER_TABLE_OTHER; i < ORDER_TABLE_STATUSES; i++) {
        struct status_summary *s = &r->statuses[i];

        utf8_copy(s->name, sizeof(s->name), i == LIFE_NO_STATUS ? "no status yet" : "other");
        utf8_copy(s->label, sizeof(s->label), s->name);
        s->limit_ms = limit_of(r, s->label);
    }
}

/* ---- when all orders are in it ---- */

/* A typing error in the setting must not go unnoticed: that order would never be overdue. */
static void find_unknown_limit(struct order_summary *r)
{
    const char *rest = r->overdue_after;
    char name[STATUS_SIZE];
    int64_t ms;

    while (!*r->unknown_limit && r->orders && next_limit(&rest, name, &ms)) {
        int i = 0;

        while (i < ORDER_TABLE_STATUSES && *name && !status_is_same(r->statuses[i].label, name))
            i++;
        if (i == ORDER_TABLE_STATUSES)
            utf8_copy(r->unknown_limit, sizeof(r->unknown_limit), name);
    }
}

/* A limit needs orders that left the status, and most must leave it. */
static void fill_status(const struct order_summary *r, struct status_summary *s)
{
    s->median_ms = histogram_median(&s->stays);
    s->p95_ms = histogram_quantile(&s->stays, 0.95);
    s->is_last = !s->is_final && histogram_share_staying(&s->stays, &s->waits) > 0.5;
    if (!*r->overdue_after && s->stays.count >= USUAL_COUNT && s->p95_ms >= LOADED_MS &&
        !s->is_last)
        s->limit_ms = 3 * s->p95_ms;
}

/* In the order in which orders reach them, final ones last. */
static bool comes_before(const struct status_summary *a, const struct status_summary *b)
{
    double x = (double)a->steps_before / (double)(a->visits + !a->visits);
    double y = (double)b->steps_before / (double)(b->visits + !b->visits);

    if (a->is_final != b->is_final)
        return b->is_final;
    if (x != y)
        return x < y;
    return strcmp(a->name, b->name) ? strcmp(a->name, b->name) < 0 : strcmp(a->topic, b->topic) < 0;
}

static void show(struct order_summary *r, int status)
{
    int at = r->shown_count++;

    for (; at > 0 && comes_before(&r->statuses[status], &r->statuses[r->shown[at - 1]]); at--)
        r->shown[at] = r->shown[at - 1];
    r->shown[at] = status;
}

static void add_topic(char name[STATUS_SIZE], const char *topic)
{
    char plain[STATUS_SIZE];

    memcpy(plain, name, sizeof(plain));
    snprintf(name, STATUS_SIZE, "%.120s (%.120s)", plain, topic);
    utf8_trim(name);
}

static void tell_namesakes_apart(struct order_summary *r)
{
    bool has_namesake[ORDER_TABLE_STATUSES] = {false};

    for (int i = 0; i < r->status_count; i++)
        for (int k = 0; k < r->status_count && *r->statuses[i].topic; k++)
            has_namesake[i] |= k != i && status_is_same(r->statuses[i].label, r->statuses[k].label);
    for (int i = 0; i < r->status_count; i++) {
        if (!has_namesake[i])
            continue;
        add_topic(r->statuses[i].name, r->statuses[i].topic);
        add_topic(r->statuses[i].label, r->statuses[i].topic);
    }
}

void order_summary_finish(struct order_summary *r)
{
    r->open = r->orders - r->done;
    for (int i = 0; i < ORDER_TABLE_STATUSES; i++)
        fill_status(r, &r->statuses[i]);
    for (int i = 0; i < LIFE_NO_STATUS; i++)
        if (r->statuses[i].visits || r->statuses[i].orders)
            show(r, i);
    if (r->shown_count && r->statuses[LIFE_NO_STATUS].orders)
        show(r, LIFE_NO_STATUS);
    for (int i = 0; i < r->currency_count; i++)
        if (r->in_currency[i] > r->in_currency[r->main_currency])
            r->main_currency = i;
    find_unknown_limit(r);
    tell_namesakes_apart(r);
}

bool order_summary_may_be_final(const struct order_summary *r, const struct status_summary *s,
                                int64_t now_ms)
{
    return !*r->overdue_after && s < r->statuses + ORDER_TABLE_OTHER && s->overdue >= USUAL_COUNT &&
           s->overdue * 10 >= s->visits && now_ms - s->oldest_since_ms > HOUR_MS;
}

void order_summary_longest_overdue(const struct order_summary *r, int64_t now_ms, char *out,
                                   size_t size)
{
    const struct status_summary *first = r->statuses;

    for (const struct status_summary *s = r->statuses; s < r->statuses + ORDER_TABLE_STATUSES; s++)
        if (s->overdue && (!first->overdue || s->oldest_since_ms < first->oldest_since_ms))
            first = s;
    snprintf(out, size, "%s, %s %s ago%s", first->oldest_id, first->label,
             format_wait(now_ms - first->oldest_since_ms).text,
             order_summary_may_be_final(r, first, now_ms)
                 ? " (if orders end there, set order.final_statuses)"
                 : "");
    utf8_trim(out);
}

void order_summary_first_overdue(const struct order_summary *r, int64_t now_ms, char *out,
                                 size_t size)
{
    char longest[200];

    order_summary_longest_overdue(r, now_ms, longest, sizeof(longest));
    snprintf(out, size, "%s order%s overdue: %s", format_count(r->overdue).text,
             r->overdue == 1 ? " is" : "s are", longest);
    utf8_trim(out);
}
