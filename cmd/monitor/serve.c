/* --listen: one loop reads the files and answers the requests, so each answer covers everything
 * that was read so far. */

#include "run.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/stop.h"
#include "base/time_units.h"
#include "monitor/web/acting.h"
#include "monitor/web/list_request.h"
#include "monitor/web/routes.h"
#include "base/standard.h"

/* The first answer waits for up to this many unread bytes. They take only a moment to read. */
#define AWAITED_BYTES ((int64_t)4 << 20)
#define FIRST_MS      500 /* and for so long for the store */

#define KEYS_EVERY_MS 1000

#define NO_PAGE "; outside a terminal, the web UI needs an access key: set monitor.page_key"

static const struct figures *take_figures(void *self)
{
    struct monitor *m = self;

    monitor_take(m);
    return &m->figures;
}

static void answer_request(void *self, const struct httpd_request *r, struct httpd_answer *answer)
{
    struct site *site = self;

    monitor_catch_up(site->self);
    routes_answer(site, r, answer);
}

static const struct web_route *find_route(const struct httpd_request *r)
{
    const struct question *q = question_of_request(r);

    return q ? &q->route : NULL;
}

/* A wrong value of `by` leads to the route without groups, whose rows have another form. */
static int check_grouping(const struct question *chosen, const char *by, struct err *e)
{
    if (!by || !*by || chosen->route.by)
        return 0;
    EACH_QUESTION (q) {
        if (q->route.by && strcmp(q->route.path, chosen->route.path) == 0)
            return err_set(e, ERR_USAGE, "by must be %s", q->route.by);
    }
    return 0;
}

static void serve(struct site *site, const struct httpd_request *r, const char *type,
                  struct httpd_answer *answer)
{
    struct monitor *m = site->self;
    const struct question *q = question_of_request(r);
    enum list_purpose purpose = q->filters & FOR_ORDERS     ? LIST_OF_ORDERS
                                : q->filters & FOR_REFUSALS ? LIST_OF_REFUSALS
                                                            : LIST_OF_FAILURES;
    struct request request = {.max_rows = SIZE_MAX, .is_from_route = true};
    LOCAL_LIST_REQUEST list = {0};
    struct reply reply = {.body = &answer->body};
    struct err e = {0};
    int days = 0;

    monitor_take(m);
    if ((q->filters & (FOR_REFUSALS | FOR_DEFERRED)) && store_check_watcher(m->store, &e) < 0) {
        httpd_refuse(answer, 409, e.text);
        return;
    }
    if (q->filters && list_request_read(&list, site, r, purpose, m->figures.now_ms, &e) < 0) {
        httpd_refuse(answer, 400, e.text);
        return;
    }
    if (q->route.takes_days && list_request_read_days(r, &days, &e) < 0) {
        httpd_refuse(answer, 400, e.text);
        return;
    }
    if (q->route.takes_first && list_request_read_first(r, &request.max_rows, &e) < 0) {
        httpd_refuse(answer, 400, e.text);
        return;
    }
    if (check_grouping(q, httpd_argument(r, "by"), &e) < 0) {
        httpd_refuse(answer, 400, e.text);
        return;
    }
    request.since_ms = days ? m->figures.now_ms - days * DAY_MS : 0;
    request.operand = q->route.operand ? httpd_argument(r, q->route.operand) : NULL;
    request.selection = list.spec.selection;
    answer->type = type;
    if (q->json(m, &request, &reply, &e) < 0)
        httpd_refuse(answer, 404, e.text);
    strbuf_release(&reply.remarks);
}

void serve_object(struct site *site, const struct httpd_request *r, struct httpd_answer *answer)
{
    serve(site, r, "application/json", answer);
}

void serve_lines(struct site *site, const struct httpd_request *r, struct httpd_answer *answer)
{
    serve(site, r, "application/x-ndjson", answer);
}

static void print_address(const struct endpoint *at, const char *key)
{
    char host[260];

    snprintf(host, sizeof(host), strchr(at->host, ':') ? "[%s]" : "%s", at->host);
    if (strcmp(host, "0.0.0.0") == 0 || strcmp(host, "[::]") == 0) /* all addresses: our name */
        gethostname(host, sizeof(host) - 1);
    standard_say("monitor: the page is at http://%s:%s/?key=%s\n", host, at->port, key);
}

/* A monitor on a terminal that has no key makes one for this run and prints the address. */
static int choose_key(struct login *login, const char *setting, const struct endpoint *at,
                      struct err *e)
{
    if (*setting)
        return login_use_setting(login, "monitor.page_key", setting, e);
    if (!isatty(STDERR_FILENO))
        return 0;
    if (login_use_random(login, e) < 0)
        return -1;
    print_address(at, login->key);
    return 0;
}

static int begin_acting(const struct monitor *m, struct site *site, struct httpd *h, struct err *e)
{
    const struct options *o = m->options;
    const struct tracker_sources sources = {o->sources, o->source_count};

    if (options_check_acting(o, e) < 0)
        return err_wrap(e, "monitor.operator_key");
    site->acting = acting_open(site, m->cfg, &o->settings, sources, m->clock, e);
    if (!site->acting)
        return -1;
    httpd_take_posts(h, ACTING_POSTS);
    return 0;
}

/* The first answer must not be computed from half-read files. But --since may ask for weeks, and
 * nobody should wait for these without an answer. Returns false if it has left them for later. */
static bool read_to_present(struct trackers *t)
{
    while (stop_count() == 0 && trackers_poll(t) == 0)
        if (t->since_ms && trackers_flow(t)->events_reader.behind > AWAITED_BYTES)
            return false;
    return true;
}

/* Names the files that are left out, each time that they change. */
static void report_problems(const struct store *store, struct strbuf *reported)
{
    LOCAL_STRBUF lines = {0};

    holes_report(&store_status(store)->holes, NULL, &lines);
    if (strcmp(strbuf_text(&lines), strbuf_text(reported)) == 0)
        return;
    standard_say("%s", strbuf_text(&lines));
    strbuf_reset(reported);
    strbuf_adds(reported, strbuf_text(&lines));
}

/* SIGHUP ends a monitor, and a container may have no way to send a signal. So the files of the keys
 * are read again without a request. */
static void renew_keys(struct site *site, int64_t now_ms, int64_t *due_ms)
{
    LOCAL_STRBUF news = {0};

    if (now_ms < *due_ms)
        return;
    *due_ms = now_ms + KEYS_EVERY_MS;
    login_renew(&site->login, acting_login(site->acting), &news);
    standard_say("%s", strbuf_text(&news));
}

int serve_run(struct monitor *m, struct err *e)
{
    const struct endpoint *at = &m->options->endpoint;
    struct site site = {.store = m->store,
                        .fields = &m->fields,
                        .trace = &m->cfg->trace,
                        .shows_messages = m->cfg->monitor.show_message,
                        .take = take_figures,
                        .self = m,
                        .find = find_route};
    int listening = endpoint_listen(at, e);
    struct httpd *h =
        listening < 0 ? NULL : httpd_open(listening, m->clock, answer_request, &site, e);
    LOCAL_STRBUF problems = {0};
    int64_t keys_due_ms = 0;
    int rc;

    if (!h)
        return err_wrap(e, "--listen %s:%s", at->host, at->port);
    while (stop_count() == 0 && trackers_poll_logs(&m->trackers))
        ;
    monitor_update_store(m, FIRST_MS);
    site.is_in_past = !read_to_present(&m->trackers);
    rc = choose_key(&site.login, m->cfg->monitor.page_key, at, e);
    if (rc == 0 && *m->cfg->monitor.operator_key)
        rc = begin_acting(m, &site, h, e);
    if (rc == 0)
        rc = monitor_begin_notify(m, e);
    if (rc == 0)
        standard_say("monitor: serving %s/metrics and /health on %s port %s%s\n",
                     site.login.key ? "/, " : "", at->host, at->port,
                     site.login.key ? "" : NO_PAGE);
    while (rc == 0 && stop_count() == 0) {
        int wait_ms = monitor_poll(m);

        site.is_in_past &= m->is_behind;
        report_problems(m->store, &problems);
        monitor_notify(m);
        renew_keys(&site, clock_mono_ms(m->clock), &keys_due_ms);
        httpd_wait(h, wait_ms);
        acting_poll(site.acting);
    }
    httpd_close(h);
    acting_close(site.acting);
    login_release(&site.login);
    return rc;
}
