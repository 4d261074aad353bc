#pragma once

#include "config/config.h"
#include "history/store/ask/store_routes.h"
#include "history/store/store.h"

/* Writes how the orders end into the settings file, which stays the only place that says so. Both
 * functions append their report to `out`, and return 0, or -1 with `e`. They change nothing if a
 * signal has come, or if the store must be built again. */

struct ending_owner {
    const struct config *cfg;
    struct store *store;
    const char *command; /* that starts the monitor with these settings */
};

/* Grants the wishes in `c`, or prints on standard error why it cannot. The caller releases `c`. */
int ending_change_correct(const struct ending_owner *o, struct correction *c, struct strbuf *out,
                          struct err *e);

/* Confirms the endings in `table`. `remarks` gets whole lines for standard error. */
int ending_change_confirm(const struct config *cfg, struct store *store,
                          const struct route_table *table, struct strbuf *out,
                          struct strbuf *remarks, struct err *e);
