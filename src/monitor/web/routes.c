/* The routes of `monitor --listen`:
 *
 *   /metrics, /health                   for Prometheus and probes; open to all
 *   /, /page.css, /page.js              the page; open to all, since these files hold no data
 *   /json, /overdue, /order, /refused   what the script of the page asks for; these need the key
 *   /services                           the services of a trace; needs the key, too
 *
 * Without a key there is no page, and only the first two exist. The files of the page are in
 * src/monitor/web/page/, and the assembler makes them a part of the program. */

#include "monitor/web/routes.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "monitor/report/openmetrics.h"
#include "monitor/report/refused_list.h"
#include "monitor/report/report.h"
#include "monitor/report/services_report.h"
#include "monitor/report/story_report.h"

/* ---- the files of the page ---- */

/* NOLINTBEGIN(bugprone-macro-parentheses): a name cannot have them */
#define FILE_OF_PAGE(name, path)                                                \
    extern const char name[];                                                   \
    __asm__(".section .rodata\n" #name ": .incbin \"src/monitor/web/page/" path \
            "\"\n.byte 0\n.previous\n")
/* NOLINTEND(bugprone-macro-parentheses) */

FILE_OF_PAGE(page_html, "index.html");
FILE_OF_PAGE(page_css, "page.css");
FILE_OF_PAGE(page_js, "page.js");

static const struct {
    const char *path, *type, *text;
} files[] = {
    {"/", "text/html; charset=utf-8", page_html},
    {"/page.css", "text/css; charset=utf-8", page_css},
    {"/page.js", "text/javascript; charset=utf-8", page_js},
};

/* ---- requests ---- */

#define DAY_MS INT64_C(86400000)

static void refuse(struct httpd_answer *answer, int status, const char *why)
{
    answer->status = status;
    answer->type = NULL;
    strbuf_addf(&answer->body, "%s\n", why);
}

static void answer_later(struct httpd_answer *answer, int percent)
{
    answer->status = 202;
    strbuf_addf(&answer->body, "{\"percent\":%d}\n", percent);
}

/* Returns false, with the answer, while a trace's history is read: any line may change a state. */
static bool knows_services(const struct site *site, struct httpd_answer *answer)
{
    int percent = trackers_percent(site->trackers);

    if (percent == 100 || !services_are_traced(site->trackers->services))
        return true;
    answer->type = "application/json";
    answer_later(answer, percent);
    return false;
}

static void answer_services(struct site *site, struct httpd_answer *answer)
{
    const struct figures *f = site->take(site->self);

    answer->type = "application/json";
    if (f->services)
        services_report(f->services, f->now_ms, true, &answer->body);
    else
        refuse(answer, 404, "the journal has no line of a trace");
}

static void answer_refusals(struct site *site, bool by_cause, struct httpd_answer *answer)
{
    const struct figures *f = site->take(site->self);

    answer->type = "application/x-ndjson";
    if (!f->inbox->is_complete && !site->trackers->skips_history)
        answer_later(answer, MIN(trackers_percent(site->trackers), 99));
    else if (by_cause)
        refused_list_causes(f->inbox, NULL, true, &answer->body);
    else
        refused_list(f->inbox, f->now_ms - DAY_MS, NULL, true, &answer->body);
}

static void answer_search(struct site *site, const char *id, bool wants_json,
                          struct httpd_answer *answer)
{
    struct search *s = searches_ask(&site->searches, id);
    struct story *found;

    if (!s) {
        refuse(answer, 503, "too many searches, try again");
        return;
    }
    found = s->orders.story.count ? &s->orders.story : &s->orders.customer;
    answer->status = found->is_customer ? 404 : 200; /* there is no such order */
    answer->type = "application/json";
    if (s->e.kind) {
        refuse(answer, 503, s->e.text);
    } else if (!s->is_done) {
        answer_later(answer, s->orders.trackers ? order_search_percent(&s->orders) : 0);
    } else if (found->count && (wants_json || !found->is_customer)) {
        site->take(site->self);
        story_object(found, &s->orders.customer, clock_wall_ms(site->trackers->clock),
                     &answer->body);
    } else if (wants_json) {
        order_search_object(&s->orders, &answer->body);
    } else {
        answer->type = NULL;
        strbuf_adds(&answer->body, strbuf_text(&s->orders.files.problems));
        order_search_text(&s->orders, &answer->body);
    }
}

/* Keeps the key in a cookie and leads to the same address without it, which can be sent to others:
 * they are asked for the key. */
static void answer_key(const struct site *site, const struct httpd_request *r,
                       struct httpd_answer *answer)
{
    const char *order = httpd_argument(r, "order");

    answer->status = 303;
    login_add_cookie(&site->login, &answer->cookie);
    strbuf_adds(&answer->location, order && *order                ? "./?order="
                                   : httpd_argument(r, "refused") ? "./?refused"
                                                                  : "./");
    for (; order && *order; order++)
        strbuf_addf(&answer->location, "%%%02X", (unsigned char)*order);
}

/* What shows orders needs the key. Returns false if there is nothing at this path. */
static bool answer_data(struct site *site, const struct httpd_request *r,
                        struct httpd_answer *answer)
{
    bool is_order = strcmp(r->path, "/order") == 0;
    bool is_overdue = strcmp(r->path, "/overdue") == 0;
    bool is_refused = strcmp(r->path, "/refused") == 0;
    bool is_services = strcmp(r->path, "/services") == 0;
    const char *first = httpd_argument(r, "first");
    const char *id = httpd_argument(r, "id");
    const char *by = httpd_argument(r, "by");

    if (!is_order && !is_overdue && !is_refused && !is_services && strcmp(r->path, "/json") != 0)
        return false;
    if (!login_allows(&site->login, r)) {
        refuse(answer, 401, "this needs the key of monitor.page_key");
    } else if (is_order && (!id || !*id)) {
        refuse(answer, 400, "name the order: /order?id=ID");
    } else if ((is_order || is_refused || is_services) && !knows_services(site, answer)) {
        return true;
    } else if (is_services) {
        answer_services(site, answer);
    } else if (is_refused) {
        answer_refusals(site, by && strcmp(by, "cause") == 0, answer);
    } else if (is_order) {
        answer_search(site, id, r->accept && strcmp(r->accept, "application/json") == 0, answer);
    } else if (is_overdue) {
        const struct figures *f = site->take(site->self);

        answer->type = "application/x-ndjson";
        report_overdue(site->trackers->order_table, first ? strtoul(first, NULL, 10) : SIZE_MAX,
                       f->now_ms, NULL, true, &answer->body);
    } else {
        answer->type = "application/json";
        report_json(site->take(site->self), &answer->body);
    }
    return true;
}

static bool answer_file(const struct site *site, const struct httpd_request *r,
                        struct httpd_answer *answer)
{
    const char *key = httpd_argument(r, "key");

    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
        if (strcmp(r->path, files[i].path) != 0)
            continue;
        if (i == 0 && key && login_is_key(&site->login, key, strlen(key))) {
            answer_key(site, r, answer);
            return true;
        }
        answer->status = i == 0 && key ? 401 : 200;
        answer->type = files[i].type;
        strbuf_adds(&answer->body, files[i].text);
        return true;
    }
    return false;
}

void routes_answer(void *self, const struct httpd_request *r, struct httpd_answer *answer)
{
    struct site *site = self;
    /* Whoever names OpenMetrics can read it, so the weights of the types do not matter. */
    bool is_open = r->accept && strcasestr(r->accept, "application/openmetrics-text");

    if (strcmp(r->path, "/metrics") == 0) {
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
        refuse(answer, 404,
               site->login.key
                   ? "only /, /metrics and /health"
                   : "only /metrics and /health; the setting monitor.page_key adds a page with "
                     "the orders");
    }
}
