#include "monitor.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/rng.h"
#include "base/stop.h"
#include "config/reference.h"
#include "monitor/report/report.h"

#define COOKIE       "order-monitor-" /* the beginning of its name */
#define MIN_KEY      16
#define MAX_SEARCHES 64
#define HOUR_MS      INT64_C(3600000)
#define FORGET_MS    15000 /* an open page asks every five seconds */

/* The story of one order, or the refused orders of the last day, for all browsers that ask about it
 * at the same time. */
struct search {
    char *id;        /* "": the refused orders */
    int64_t from_ms; /* monotonic: when it began */
    int64_t to_ms;   /* and until when it is kept */
    struct order_search orders;
    bool is_done;
    struct err e;
    struct search *next; /* those that came later */
};

struct page {
    struct monitor *m;
    char *key; /* of monitor.page_key; NULL: there is no page */
    struct search *searches;
};

/* ---- the files of the page ---- */

/* NOLINTBEGIN(bugprone-macro-parentheses): a name cannot have them */
#define FILE_OF_PAGE(name, path)                                            \
    extern const char name[];                                               \
    __asm__(".section .rodata\n" #name ": .incbin \"cmd/monitor/page/" path \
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

/* ---- the key ---- */

/* The time it takes says nothing about the key but its length. */
static bool is_key(const struct page *p, const char *given, size_t len)
{
    int differs = 0;

    if (len != strlen(p->key))
        return false;
    for (size_t i = 0; i < len; i++)
        differs |= given[i] ^ p->key[i];
    return !differs;
}

/* libmicrohttpd 1.0 reads no cookie after one that is not as the standard wants it, and a browser
 * sends those of all programs on the host. 44da7ca1 has the port in the name of its cookie. */
static bool has_key(const struct page *p, const struct httpd_request *r)
{
    const char *at = r->cookie;
    const char *key = httpd_argument(r, "key");
    bool has = key && is_key(p, key, strlen(key));

    while (!has && at && (at = strstr(at, COOKIE)) && (at = strchr(at, '=')))
        has = is_key(p, at + 1, strcspn(at + 1, "; "));
    return has;
}

static int take_key(struct page *p, const char *setting, struct err *e)
{
    struct strbuf key = {0};
    int rc = reference_expand(setting, false, &key, e);
    bool is_good = key.len >= MIN_KEY && key.len <= 200;

    for (size_t i = 0; i < key.len; i++) /* a cookie can have all other characters */
        is_good &= key.data[i] > ' ' && key.data[i] <= '~' && !strchr("\",;\\", key.data[i]);
    if (rc == 0 && !is_good)
        err_set(e, ERR_USAGE, "needs 16 to 200 letters, digits and signs of ASCII but \" , ; \\");
    p->key = strbuf_take(&key);
    return rc == 0 && is_good ? 0 : err_wrap(e, "monitor.page_key");
}

/* A monitor on a terminal that has no key makes one for this run and prints the address. */
static int open_page(struct page *p, const struct endpoint *at, struct err *e)
{
    const char *setting = p->m->cfg->monitor.page_key;
    uint64_t random[2];
    char host[260];

    if (*setting)
        return take_key(p, setting, e);
    if (!isatty(STDERR_FILENO))
        return 0;
    if (getentropy(random, sizeof(random)) < 0)
        return err_set(e, ERR_RUNTIME, "no random key for the page");
    if (asprintf(&p->key, "%016" PRIx64 "%016" PRIx64, random[0], random[1]) < 0)
        mem_die();
    snprintf(host, sizeof(host), strchr(at->host, ':') ? "[%s]" : "%s", at->host);
    if (strcmp(host, "0.0.0.0") == 0 || strcmp(host, "[::]") == 0) /* all addresses: our name */
        gethostname(host, sizeof(host) - 1);
    fprintf(stderr, "monitor: the orders are at http://%s:%s/?key=%s until it ends\n", host,
            at->port, p->key);
    return 0;
}

/* ---- searches ---- */

static bool continue_search(struct page *p, struct search *s)
{
    const struct trackers *t = &p->m->trackers;
    const char *id = *s->id ? s->id : NULL;

    if (!s->orders.trackers &&
        order_search_begin(&s->orders, t, id,
                           id ? t->since_ms : clock_wall_ms(t->clock) - 24 * HOUR_MS, &s->e) < 0)
        return false;
    s->orders.takes_similar = true;
    return order_search_turn(&s->orders);
}

/* Searches for orders for 20 ms, one after the other. A search that no browser asks about any more
 * ends. Returns true if more remains. */
static bool run_searches(struct page *p)
{
    int64_t now = clock_mono_ms(p->m->clock);
    struct search **at = &p->searches;

    while (*at) {
        struct search *s = *at;

        if (now > s->to_ms || now > s->from_ms + HOUR_MS) { /* who asks gets a new one */
            *at = s->next;
            order_search_release(&s->orders);
            free(s->id);
            free(s);
            continue;
        }
        if (!s->is_done) {
            s->is_done = !continue_search(p, s);
            if (s->is_done && !*s->id) /* the list itself cannot say what it lacks */
                fputs(strbuf_text(&s->orders.files.problems), stderr);
            return true;
        }
        at = &s->next;
    }
    return false;
}

/* A story goes on while somebody reads it. */
static void on_new_line(void *self, const struct tail_line *line)
{
    const struct page *p = self;

    for (struct search *s = p->searches; s; s = s->next)
        order_search_line(&s->orders, line);
}

/* Returns the search for this order, a new one if there is none, or NULL if there are too many. */
static struct search *search_for(struct page *p, const char *id)
{
    struct search **at = &p->searches;
    int count = 0;

    for (; *at; at = &(*at)->next, count++)
        if (strcmp((*at)->id, id) == 0)
            return *at;
    if (count == MAX_SEARCHES)
        return NULL;
    *at = mem_alloc(sizeof(**at));
    (*at)->id = mem_strdup(id);
    (*at)->from_ms = clock_mono_ms(p->m->clock);
    return *at;
}

static void refuse(struct httpd_answer *answer, int status, const char *why)
{
    answer->status = status;
    answer->type = NULL;
    strbuf_addf(&answer->body, "%s\n", why);
}

static void answer_search(struct page *p, const char *id, bool wants_json,
                          struct httpd_answer *answer)
{
    struct search *s = search_for(p, id);
    struct story *found;

    if (!s) {
        refuse(answer, 503, "too many searches, try again");
        return;
    }
    s->to_ms = clock_mono_ms(p->m->clock) + (*id ? FORGET_MS : HOUR_MS);
    found = s->orders.story.count ? &s->orders.story : &s->orders.customer;
    answer->status = found->is_customer ? 404 : 200; /* there is no such order */
    answer->type = *id ? "application/json" : "application/x-ndjson";
    if (s->e.kind) {
        s->to_ms = 0; /* the next one who asks tries again */
        refuse(answer, 503, s->e.text);
    } else if (!s->is_done) {
        answer->status = 202;
        strbuf_addf(&answer->body, "{\"percent\":%d}\n",
                    s->orders.trackers ? order_search_percent(&s->orders) : 0);
    } else if (!*id) {
        refused_list(s->orders.refused, NULL, true, &answer->body);
    } else if (found->count && (wants_json || !found->is_customer)) {
        monitor_take(p->m);
        story_object(found, &s->orders.customer, clock_wall_ms(p->m->clock), &answer->body);
    } else if (wants_json) {
        order_search_object(&s->orders, &answer->body);
    } else {
        answer->type = NULL;
        strbuf_adds(&answer->body, strbuf_text(&s->orders.files.problems));
        order_search_text(&s->orders, &answer->body);
    }
}

/* ---- requests ---- */

/* Keeps the key in a cookie and leads to the address without it, which can be sent to others. */
static void answer_key(const struct page *p, const struct httpd_request *r,
                       struct httpd_answer *answer)
{
    const char *order = httpd_argument(r, "order");

    answer->status = 303;
    /* A browser sends the cookies of a host to all its ports, and behind a proxy or in a container
     * several monitors may have one port. So the name is made of the key. */
    strbuf_addf(&answer->cookie, COOKIE "%016" PRIx64 "=%s; Path=/; HttpOnly; SameSite=Strict",
                rng_hash(0, p->key, strlen(p->key)), p->key);
    strbuf_adds(&answer->location, order && *order                ? "./?order="
                                   : httpd_argument(r, "refused") ? "./?refused"
                                                                  : "./");
    for (; order && *order; order++)
        strbuf_addf(&answer->location, "%%%02X", (unsigned char)*order);
}

/* What shows orders needs the key. Returns false if there is nothing at this path. */
static bool answer_data(struct page *p, const struct httpd_request *r, struct httpd_answer *answer)
{
    bool is_order = strcmp(r->path, "/order") == 0;
    bool is_overdue = strcmp(r->path, "/overdue") == 0;
    bool is_refused = strcmp(r->path, "/refused") == 0;
    const char *first = httpd_argument(r, "first");
    const char *id = is_refused ? "" : httpd_argument(r, "id");

    if (!is_order && !is_overdue && !is_refused && strcmp(r->path, "/json") != 0)
        return false;
    if (!has_key(p, r)) {
        refuse(answer, 401, "this needs the key of monitor.page_key");
    } else if (is_order && (!id || !*id)) {
        refuse(answer, 400, "name the order: /order?id=ID");
    } else if (is_order || is_refused) {
        answer_search(p, id, r->accept && strcmp(r->accept, "application/json") == 0, answer);
    } else if (is_overdue) {
        answer->type = "application/x-ndjson";
        monitor_take(p->m);
        report_overdue(p->m->trackers.order_table, first ? strtoul(first, NULL, 10) : SIZE_MAX,
                       p->m->figures.now_ms, NULL, true, &answer->body);
    } else {
        answer->type = "application/json";
        monitor_take(p->m);
        report_json(&p->m->figures, &answer->body);
    }
    return true;
}

static bool answer_file(const struct page *p, const struct httpd_request *r,
                        struct httpd_answer *answer)
{
    const char *key = httpd_argument(r, "key");

    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
        if (strcmp(r->path, files[i].path) != 0)
            continue;
        if (i == 0 && key && is_key(p, key, strlen(key))) {
            answer_key(p, r, answer);
            return true;
        }
        answer->status = i == 0 && key ? 401 : 200;
        answer->type = files[i].type;
        strbuf_adds(&answer->body, files[i].text);
        return true;
    }
    return false;
}

static void answer(void *self, const struct httpd_request *r, struct httpd_answer *answer)
{
    struct page *p = self;
    struct monitor *m = p->m;
    /* Whoever names OpenMetrics can read it, so the weights of the types do not matter. */
    bool is_open = r->accept && strcasestr(r->accept, "application/openmetrics-text");

    if (strcmp(r->path, "/metrics") == 0) {
        monitor_take(m);
        answer->type = is_open ? "application/openmetrics-text; version=1.0.0; charset=utf-8"
                               : "text/plain; version=0.0.4; charset=utf-8";
        openmetrics_write(&m->figures, is_open ? METRICS_OPENMETRICS : METRICS_CLASSIC,
                          &answer->body);
    } else if (strcmp(r->path, "/health") == 0) {
        monitor_take(m);
        /* WARN is no reason to restart a tracker or take it out of service. */
        if (m->figures.health.level != LEVEL_OK && m->figures.health.level != LEVEL_WARN)
            answer->status = 503;
        report_check(&m->figures, &answer->body);
    } else if (!p->key || !(answer_data(p, r, answer) || answer_file(p, r, answer))) {
        refuse(answer, 404,
               p->key ? "only /, /metrics and /health"
                      : "only /metrics and /health; the setting monitor.page_key adds a page with "
                        "the orders");
    }
}

/* Each answer covers everything read so far. */
int page_serve(struct monitor *m, const struct endpoint *at, struct err *e)
{
    struct page p = {.m = m};
    int listening = endpoint_listen(at, e);
    struct httpd *h = listening < 0 ? NULL : httpd_open(listening, m->clock, answer, &p, e);
    int rc;

    if (!h)
        return err_wrap(e, "--listen %s:%s", at->host, at->port);
    while (stop_count() == 0 && trackers_poll(&m->trackers) == 0) {
        /* the first answer must not be computed from half-read files */
    }
    m->trackers.also = (struct tail_sink){.line = on_new_line, .self = &p};
    rc = open_page(&p, at, e);
    if (rc == 0)
        fprintf(stderr, "monitor: serving %s/metrics and /health on %s port %s\n",
                p.key ? "/, " : "", at->host, at->port);
    while (rc == 0 && stop_count() == 0) {
        int wait_ms = trackers_poll(&m->trackers);

        httpd_wait(h, run_searches(&p) ? 0 : wait_ms);
    }
    httpd_close(h);
    for (struct search *s = p.searches; s; s = s->next)
        s->to_ms = 0;
    run_searches(&p); /* frees them */
    free(p.key);
    return rc;
}
