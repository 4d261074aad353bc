#pragma once

#include "monitor/health/figures.h"
#include "monitor/store/store.h"
#include "monitor/web/httpd.h"
#include "monitor/web/login.h"

/* What the monitor answers to each HTTP request. */

/* Everything that the answers are made of. */
struct site {
    struct store *store;
    const struct field_list *fields;
    struct login login;
    struct acting *acting; /* NULL: the page is read-only */
    bool shows_messages;   /* monitor.show_message */
    bool is_in_past; /* --since reads the oldest lines first, and has not reached the end yet */
    /* Computes the figures and the answers of the store from all lines read so far. */
    const struct figures *(*take)(void *self);
    void *self;
};

/* Answers one request. `self` is a struct site: this is a function for httpd_open. */
void routes_answer(void *self, const struct httpd_request *r, struct httpd_answer *answer);
