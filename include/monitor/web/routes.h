#pragma once

#include "history/store/store.h"
#include "monitor/health/figures.h"
#include "monitor/web/httpd.h"
#include "monitor/web/login.h"

/* What the monitor answers to each HTTP request. */

struct site;

typedef void route_fn(struct site *site, const struct httpd_request *r,
                      struct httpd_answer *answer);

enum route_kind {
    ROUTE_NEEDS_KEY,
    ROUTE_NEEDS_HISTORY, /* also the key; without all history the answer would be wrong */
    ROUTE_IS_OPEN,       /* to all, for Prometheus and probes */
};

/* The part of a question that says how it is served. The program has the table of questions. */
struct web_route {
    const char *path;
    route_fn *answer;
    enum route_kind kind;
    const char *by;      /* the value of this argument, if two routes have the same path */
    unsigned filters;    /* see enum filter_use; of two uses, the argument `refused` chooses one */
    bool takes_days;     /* the argument `days` limits its answer to the latest ones */
    bool takes_first;    /* the argument `first` limits the number of its rows */
    const char *operand; /* an argument that has the name of a filter, but is none here; or NULL */
};

/* Everything that the answers are made of. */
struct site {
    struct store *store;
    const struct field_list *fields;
    const struct trace_settings *trace;
    struct login login;
    struct acting *acting; /* NULL: the page is read-only */
    bool shows_messages;   /* monitor.show_message */
    bool is_in_past; /* --since reads the oldest lines first, and has not reached the end yet */
    /* Computes the figures and the answers of the store from all lines read so far. */
    const struct figures *(*take)(void *self);
    void *self;
    /* Returns NULL if there is no such route. */
    const struct web_route *(*find)(const struct httpd_request *r);
};

/* Answers one request. `self` is a struct site: this is a function for httpd_open. */
void routes_answer(void *self, const struct httpd_request *r, struct httpd_answer *answer);

/* The answers that exist only over HTTP, or have a form of their own there. */
route_fn routes_health, routes_metrics, routes_order;
route_fn routes_list, routes_list_csv, routes_overview, routes_chart, routes_causes, routes_acting;
