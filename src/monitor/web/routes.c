/* The routes of `monitor --listen`:
 *
 *   /metrics, /health    for Prometheus and probes; open to all
 *   the page's files     open to all, since they hold no data
 *   the other routes     what the page and programs ask for; these need the key
 *   /acting/…            the only ones that change something: see acting.h
 *
 * Without a key there is no page, and only the first two exist. The routes are rows of the
 * table of questions in cmd/monitor. */

#include "monitor/web/routes.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/url.h"
#include "monitor/health/health.h"
#include "monitor/health/held_back.h"
#include "monitor/health/retried.h"
#include "monitor/report/incidents_report.h"
#include "monitor/report/list_report.h"
#include "monitor/report/openmetrics.h"
#include "monitor/report/overview_report.h"
#include "monitor/report/report.h"
#include "monitor/report/search_report.h"
#include "monitor/web/acting.h"
#include "monitor/web/list_request.h"
#include "monitor/web/page_files.h"

static int percent_of(const struct site *site)
{
    return MIN(store_status(site->store)->completeness.percent, 99);
}

static void answer_later(const struct site *site, struct httpd_answer *answer)
{
    answer->status = 202;
    answer->type = "application/json";
    strbuf_addf(&answer->body, "{\"percent\":%d}\n", percent_of(site));
}

static void answer_search(struct site *site, const char *id, bool wants_json,
                          struct httpd_answer *answer)
{
    const struct figures *f = site->take(site->self);
    LOCAL_STRBUF doubts = {0}, held = {0}, retried = {0};
    struct search found;

    holes_report(&store_status(site->store)->holes, NULL, &doubts);
    held_back_add_doubt(f, &held);
    if (held.len > 0)
        strbuf_addf(&doubts, "%s\n", held.data);
    store_search(site->store, id, f->since_ms, &found);
    retried_add_found(f, &found, &retried);
    answer->status = found.orders.count > 0 ? 200 : 404;
    answer->type = found.orders.count > 0 || wants_json ? "application/json" : NULL;
    if (answer->type) {
        search_report_object(&found, strbuf_text(&retried), strbuf_text(&doubts),
                             site->shows_messages, f->now_ms, f->settings->offset_at,
                             &answer->body);
    } else {
        strbuf_adds(&answer->body, strbuf_text(&doubts));
        search_report_text(&found, strbuf_text(&retried), 0, f->now_ms, f->settings->offset_at,
                           &answer->body);
    }
    search_release(&found);
}

void routes_order(struct site *site, const struct httpd_request *r, struct httpd_answer *answer)
{
    const char *id = httpd_argument(r, "id");

    if (!id || !*id)
        httpd_refuse(answer, 400, "name the order: /order?id=ID");
    else
        answer_search(site, id, r->accept && strcmp(r->accept, "application/json") == 0, answer);
}

/* The reader may be in another time zone than the monitor. */
static int64_t midnight_of(const struct site *site, const struct httpd_request *r)
{
    const char *text = httpd_argument(r, "midnight");
    int64_t ms;

    if (text && rfc3339_parse(text, strlen(text), &ms) == 0)
        return ms;
    return store_answers(site->store)->orders.midnight_ms;
}

void routes_overview(struct site *site, const struct httpd_request *r, struct httpd_answer *answer)
{
    const struct figures *f = site->take(site->self);

    answer->type = "application/json";
    overview_report(store_answers(site->store), f, site->fields, midnight_of(site, r),
                    &answer->body);
}

void routes_chart(struct site *site, const struct httpd_request *r, struct httpd_answer *answer)
{
    struct traffic_chart chart;
    struct err e = {0};
    int days = 1;

    if (list_request_read_days(r, &days, &e) < 0) {
        httpd_refuse(answer, 400, e.text);
        return;
    }
    site->take(site->self);
    store_chart(site->store, days, &chart);
    answer->type = "application/json";
    incidents_report_chart(&chart, &answer->body);
    free(chart.periods.items);
}

void routes_causes(struct site *site, const struct httpd_request *r, struct httpd_answer *answer)
{
    const struct answers *a = store_answers(site->store);
    int64_t now_ms = site->take(site->self)->now_ms;
    LOCAL_LIST_REQUEST request = {0};
    LOCAL_INBOX_PART part = {0};
    struct err e = {0};

    answer->type = "application/json";
    if (list_request_read(&request, site, r, LIST_OF_REFUSALS, now_ms, &e) < 0)
        httpd_refuse(answer, 400, e.text);
    else if (store_check_watcher(site->store, &e) < 0)
        httpd_refuse(answer, 409, e.text);
    else
        overview_report_causes(inbox_select(&a->inbox, &request.spec.selection, &part),
                               midnight_of(site, r), &answer->body);
}

/* A CSV file has no place for a note, except in its name. */
static const char *name_csv(bool of_refusals, const struct completeness *completeness)
{
    if (completeness->has_hole)
        return of_refusals ? "attachment; filename=refused-incomplete.csv"
                           : "attachment; filename=orders-incomplete.csv";
    return of_refusals ? "attachment; filename=refused.csv" : "attachment; filename=orders.csv";
}

static bool is_list_of_inbox(const struct list_spec *spec)
{
    return spec->of_refusals || spec->retrying;
}

static void answer_list(struct site *site, const struct httpd_request *r, bool is_csv,
                        struct httpd_answer *answer)
{
    const struct answers *a = store_answers(site->store);
    const struct store_status *status = store_status(site->store);
    int64_t now_ms = site->take(site->self)->now_ms;
    LOCAL_LIST_REQUEST request = {0};
    struct order_list list;
    struct err e = {0};

    if (list_request_read(&request, site, r, is_csv ? LIST_AS_CSV : LIST_EITHER, now_ms, &e) < 0) {
        httpd_refuse(answer, 400, e.text);
        return;
    }
    if (is_list_of_inbox(&request.spec) && store_check_watcher(site->store, &e) < 0) {
        httpd_refuse(answer, 409, e.text);
        return;
    }
    a->list(a->self, &request.spec, &list);
    if (list.lacks_incident && completeness_is_read(&status->completeness)) {
        httpd_refuse(answer, 404, UNKNOWN_INCIDENT);
    } else if (is_csv &&
               (!completeness_is_read(&status->completeness) || store_must_recover(site->store))) {
        httpd_refuse(answer, 503,
                     status->completeness.lacks_store
                         ? status->completeness.why
                         : "the journals are still being read, so the file would lack orders");
    } else if (is_csv) {
        struct csv csv = csv_begin(&answer->body, request.has_decimal_comma);

        answer->type = "text/csv; charset=utf-8";
        answer->disposition = name_csv(request.spec.of_refusals, &status->completeness);
        csv.zone = request.zone;
        list_report_csv(&list, &request.spec, &csv);
    } else {
        answer->type = "application/json";
        list_report_json(&list, &request.spec, answer->ignored.data, a, &answer->body);
    }
    order_list_release(&list);
}

void routes_list(struct site *site, const struct httpd_request *r, struct httpd_answer *answer)
{
    answer_list(site, r, false, answer);
}

void routes_list_csv(struct site *site, const struct httpd_request *r, struct httpd_answer *answer)
{
    answer_list(site, r, true, answer);
}

void routes_acting(struct site *site, const struct httpd_request *, struct httpd_answer *answer)
{
    acting_answer_state(site->acting, answer);
}

void routes_metrics(struct site *site, const struct httpd_request *r, struct httpd_answer *answer)
{
    /* Whoever names OpenMetrics can read it, so the weights of the types do not matter. */
    bool is_open = r->accept && strcasestr(r->accept, "application/openmetrics-text");

    answer->type = is_open ? "application/openmetrics-text; version=1.0.0; charset=utf-8"
                           : "text/plain; version=0.0.4; charset=utf-8";
    openmetrics_write(site->take(site->self), is_open ? METRICS_OPENMETRICS : METRICS_CLASSIC,
                      &answer->body);
}

void routes_health(struct site *site, const struct httpd_request *r, struct httpd_answer *answer)
{
    const struct figures *f = site->take(site->self);

    /* WARN is no reason to restart a tracker or take it out of service. */
    if (f->health.level != LEVEL_OK && f->health.level != LEVEL_WARN)
        answer->status = 503;
    if (site->login.key && login_allows(&site->login, r))
        report_check(f, &answer->body);
    else
        report_open_check(f, &answer->body);
}

/* ---- when a route may answer ---- */

static void answer_open(struct site *site, const struct web_route *route,
                        const struct httpd_request *r, struct httpd_answer *answer)
{
    if (!site->is_in_past) {
        route->answer(site, r, answer);
        return;
    }
    answer->status = 503;
    strbuf_addf(&answer->body, "%s reading history, %d %%\n", level_names[LEVEL_UNKNOWN],
                percent_of(site));
}

static void answer_data(struct site *site, const struct web_route *route,
                        const struct httpd_request *r, struct httpd_answer *answer)
{
    const struct store_status *status = store_status(site->store);
    bool needs_history = route->kind == ROUTE_NEEDS_HISTORY;

    if (!login_allows(&site->login, r)) {
        httpd_refuse(answer, 401, "this needs the key of monitor.page_key");
        return;
    }
    if (needs_history && status->completeness.lacks_store)
        httpd_refuse(answer, 503, status->completeness.why);
    else if (needs_history && (site->is_in_past || !completeness_is_read(&status->completeness)))
        answer_later(site, answer);
    else
        route->answer(site, r, answer);
    answer->completeness = completeness_name(&status->completeness);
    if (needs_history && store_must_recover(site->store)) {
        strbuf_reset(&answer->body);
        answer_later(site, answer);
    }
}

/* ---- the page ---- */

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
        url_add_encoded(&answer->location, a->name);
        strbuf_adds(&answer->location, *a->value ? "=" : "");
        url_add_encoded(&answer->location, a->value);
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
    const struct web_route *route = site->find(r);

    if (route)
        list_request_name_ignored(route, r, &answer->ignored);
    if (r->body)
        acting_answer_post(site->acting, r, answer);
    else if (route && route->kind == ROUTE_IS_OPEN)
        answer_open(site, route, r, answer);
    else if (!site->login.key)
        httpd_refuse(answer, 404,
                     "only /metrics and /health; the setting monitor.page_key adds the web UI with "
                     "the orders");
    else if (route)
        answer_data(site, route, r, answer);
    else if (!answer_file(site, r, answer))
        httpd_refuse(answer, 404, "only /, /metrics and /health");
}
