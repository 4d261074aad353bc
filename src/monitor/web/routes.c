/* The routes of `monitor --listen`:
 *
 *   /metrics, /health    for Prometheus and probes; open to all
 *   the page's files     open to all, since they hold no data
 *   data_routes          what the page and programs ask for; these need the key
 *   /acting/…            the only ones that change something: see acting.h
 *
 * Without a key there is no page, and only the first two exist. */

#include "monitor/web/routes.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "monitor/health/health.h"
#include "monitor/report/list_report.h"
#include "monitor/report/openmetrics.h"
#include "monitor/report/overview_report.h"
#include "monitor/report/refused_list.h"
#include "monitor/report/report.h"
#include "monitor/report/services_report.h"
#include "monitor/report/search_report.h"
#include "monitor/web/acting.h"
#include "monitor/store/store_routes.h"
#include "monitor/web/list_request.h"
#include "monitor/web/page_files.h"

#define DAY_MS     INT64_C(86400000)
#define UNRESERVED "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~"

static int percent_of(const struct site *site)
{
    return MIN(store_status(site->store)->percent, 99);
}

static void answer_later(const struct site *site, struct httpd_answer *answer)
{
    answer->status = 202;
    answer->type = "application/json";
    strbuf_addf(&answer->body, "{\"percent\":%d}\n", percent_of(site));
}

static void answer_services(struct site *site, const struct httpd_request *r,
                            struct httpd_answer *answer)
{
    const struct figures *f = site->take(site->self);

    (void)r;

    answer->type = "application/json";
    if (f->services)
        services_report(f->services, f->now_ms, true, &answer->body);
    else
        httpd_refuse(answer, 404, "the journal has no line of a trace");
}

static void answer_refusals(struct site *site, const struct httpd_request *r,
                            struct httpd_answer *answer)
{
    const char *by = httpd_argument(r, "by");
    const struct figures *f = site->take(site->self);

    answer->type = "application/x-ndjson";
    if (by && strcmp(by, "cause") == 0)
        refused_list_causes(f->inbox, NULL, health_knows_refusals(&f->health), NULL, true,
                            &answer->body);
    else
        refused_list(f->inbox, f->now_ms - DAY_MS, NULL, true, &answer->body);
}

static void answer_search(struct site *site, const char *id, bool wants_json,
                          struct httpd_answer *answer)
{
    const struct figures *f = site->take(site->self);
    struct search found;

    store_search(site->store, id, f->since_ms, &found);
    answer->status = found.orders.count > 0 ? 200 : 404;
    answer->type = found.orders.count > 0 || wants_json ? "application/json" : NULL;
    if (answer->type) {
        search_report_object(&found, &store_status(site->store)->problems, site->shows_messages,
                             f->now_ms, f->settings->offset_at, &answer->body);
    } else {
        strbuf_adds(&answer->body, strbuf_text(&store_status(site->store)->problems));
        search_report_text(&found, 0, f->now_ms, f->settings->offset_at, &answer->body);
    }
    search_release(&found);
}

static void answer_order(struct site *site, const struct httpd_request *r,
                         struct httpd_answer *answer)
{
    const char *id = httpd_argument(r, "id");

    if (!id || !*id)
        httpd_refuse(answer, 400, "name the order: /order?id=ID");
    else
        answer_search(site, id, r->accept && strcmp(r->accept, "application/json") == 0, answer);
}

static void answer_overdue(struct site *site, const struct httpd_request *r,
                           struct httpd_answer *answer)
{
    const char *first = httpd_argument(r, "first");
    size_t rows = first ? strtoul(first, NULL, 10) : SIZE_MAX;
    const struct figures *f = site->take(site->self);
    const struct answers *a = store_answers(site->store);
    struct order_list list;

    answer->type = "application/x-ndjson";
    a->list(a->self, LIST_OLDEST(rows, .only_overdue = true), &list);
    report_list(&list, f->now_ms, NULL, true, &answer->body);
    order_list_release(&list);
}

static void answer_routes(struct site *site, const struct httpd_request *r,
                          struct httpd_answer *answer)
{
    const char *first = httpd_argument(r, "first");
    struct route_table table;

    answer->type = "application/json";
    store_routes(site->store, &table);
    report_routes(&table, first ? strtoul(first, NULL, 10) : SIZE_MAX,
                  &store_answers(site->store)->inbox, &answer->body);
    route_table_release(&table);
}

static void answer_json(struct site *site, const struct httpd_request *r,
                        struct httpd_answer *answer)
{
    (void)r;
    answer->type = "application/json";
    report_json(site->take(site->self), &answer->body);
}

static void answer_overview(struct site *site, const struct httpd_request *r,
                            struct httpd_answer *answer)
{
    (void)r;
    site->take(site->self);
    answer->type = "application/json";
    overview_report(store_answers(site->store), site->fields, &answer->body);
}

static void answer_list(struct site *site, const struct httpd_request *r,
                        struct httpd_answer *answer)
{
    const struct answers *a = store_answers(site->store);
    const struct store_status *status = store_status(site->store);
    bool is_csv = strcmp(r->path, "/list.csv") == 0;
    struct httpd_arguments arguments;
    struct list_request request;
    struct selection selection;
    struct order_list list;
    struct err e = {0};

    httpd_arguments(r, &arguments);
    if (list_request_read(&request, &arguments, site->fields, is_csv, &e) < 0) {
        httpd_refuse(answer, 400, e.text);
        return;
    }
    site->take(site->self);
    selection = list_query_selection(&request.query);
    if (status->is_complete && field_gaps_check(&a->field_gaps, &selection, &e) < 0) {
        httpd_refuse(answer, 400, e.text);
        return;
    }
    request.query.needs_common = !is_csv;
    a->list(a->self, &request.query, &list);
    if (is_csv && (!status->is_complete || store_must_recover(site->store))) {
        httpd_refuse(answer, 503,
                     status->failure.kind != ERR_NONE
                         ? status->failure.text
                         : "the journals are still being read, so the file would lack orders");
    } else if (is_csv) {
        struct csv csv = csv_begin(&answer->body, request.has_decimal_comma);

        answer->type = "text/csv; charset=utf-8";
        answer->disposition = request.query.of_refusals ? "attachment; filename=refused.csv"
                                                        : "attachment; filename=orders.csv";
        list_report_csv(&list, &request.query, request.offset_s, &csv);
    } else {
        answer->type = "application/json";
        list_report_json(&list, &request.query, a, &answer->body);
    }
    order_list_release(&list);
}

static void answer_acting(struct site *site, const struct httpd_request *r,
                          struct httpd_answer *answer)
{
    (void)r;
    acting_answer_state(site->acting, answer);
}

static const struct {
    const char *path;
    void (*answer)(struct site *site, const struct httpd_request *r, struct httpd_answer *answer);
    bool needs_history; /* without it, the answer would be wrong and could not say so */
} data_routes[] = {
    {"/json", answer_json, false},        {"/overdue", answer_overdue, true},
    {"/order", answer_order, true},       {"/refused", answer_refusals, true},
    {"/services", answer_services, true}, {"/overview", answer_overview, false},
    {"/routes", answer_routes, true},     {"/list", answer_list, true},
    {"/list.csv", answer_list, false},    {"/acting", answer_acting, false},
};

/* Returns false if there is nothing at this path. */
static bool answer_data(struct site *site, const struct httpd_request *r,
                        struct httpd_answer *answer)
{
    const struct store_status *status = store_status(site->store);

    for (size_t i = 0; i < sizeof(data_routes) / sizeof(data_routes[0]); i++) {
        if (strcmp(r->path, data_routes[i].path) != 0)
            continue;
        if (!login_allows(&site->login, r))
            httpd_refuse(answer, 401, "this needs the key of monitor.page_key");
        else if (data_routes[i].needs_history && status->failure.kind != ERR_NONE)
            httpd_refuse(answer, 503, status->failure.text);
        else if (data_routes[i].needs_history && (site->is_in_past || !status->is_complete))
            answer_later(site, answer);
        else
            data_routes[i].answer(site, r, answer);
        if (data_routes[i].needs_history && answer->status != 401 &&
            store_must_recover(site->store)) {
            strbuf_reset(&answer->body);
            answer_later(site, answer);
        }
        return true;
    }
    return false;
}

/* ---- the page ---- */

static void add_encoded(struct strbuf *out, const char *text)
{
    for (const char *p = text; *p; p++)
        strbuf_addf(out, strchr(UNRESERVED, *p) ? "%c" : "%%%02X", (unsigned char)*p);
}

/* Keeps the key in a cookie and leads to the same address without it, which can be sent to others:
 * they are asked for the key. */
static void answer_key(const struct site *site, const struct httpd_request *r,
                       struct httpd_answer *answer)
{
    struct httpd_arguments arguments;
    char separator = '?';

    answer->status = 303;
    login_add_cookie(&site->login, &answer->cookie);
    strbuf_adds(&answer->location, "./");
    httpd_arguments(r, &arguments);
    for (const struct httpd_pair *a = arguments.items; a < arguments.items + arguments.count; a++) {
        if (strcasecmp(a->name, "key") == 0)
            continue;
        strbuf_addc(&answer->location, separator);
        add_encoded(&answer->location, a->name);
        strbuf_adds(&answer->location, *a->value ? "=" : "");
        add_encoded(&answer->location, a->value);
        separator = '&';
    }
}

static bool answer_file(const struct site *site, const struct httpd_request *r,
                        struct httpd_answer *answer)
{
    const struct page_file *file = page_file_find(r->path);
    const char *key = strcmp(r->path, "/") == 0 ? httpd_argument(r, "key") : NULL;

    if (!file)
        return false;
    if (key && login_is_key(&site->login, key, strlen(key))) {
        answer_key(site, r, answer);
        return true;
    }
    answer->status = key ? 401 : 200;
    answer->type = file->type;
    strbuf_adds(&answer->body, file->text);
    return true;
}

void routes_answer(void *self, const struct httpd_request *r, struct httpd_answer *answer)
{
    struct site *site = self;
    /* Whoever names OpenMetrics can read it, so the weights of the types do not matter. */
    bool is_open = r->accept && strcasestr(r->accept, "application/openmetrics-text");

    if (r->body) {
        acting_answer_post(site->acting, r, answer);
    } else if (site->is_in_past &&
               (strcmp(r->path, "/metrics") == 0 || strcmp(r->path, "/health") == 0)) {
        answer->status = 503;
        strbuf_addf(&answer->body, "%s reading history, %d %% done\n", level_names[LEVEL_UNKNOWN],
                    percent_of(site));
    } else if (strcmp(r->path, "/metrics") == 0) {
        answer->type = is_open ? "application/openmetrics-text; version=1.0.0; charset=utf-8"
                               : "text/plain; version=0.0.4; charset=utf-8";
        openmetrics_write(site->take(site->self), is_open ? METRICS_OPENMETRICS : METRICS_CLASSIC,
                          &answer->body);
    } else if (strcmp(r->path, "/health") == 0) {
        const struct figures *f = site->take(site->self);

        /* WARN is no reason to restart a tracker or take it out of service. */
        if (f->health.level != LEVEL_OK && f->health.level != LEVEL_WARN)
            answer->status = 503;
        report_check(f, &answer->body);
    } else if (!site->login.key ||
               !(answer_data(site, r, answer) || answer_file(site, r, answer))) {
        httpd_refuse(
            answer, 404,
            site->login.key
                ? "only /, /metrics and /health"
                : "only /metrics and /health; the setting monitor.page_key adds a page with "
                  "the orders");
    }
}
