#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/strbuf.h"
#include "monitor/orders/service_summary.h"
#include "monitor/orders/setbacks.h"
#include "record/journal_line.h"

/* What the services of a trace have done with the orders. A service is a consumer group that reads
 * a topic with orders. The journal has only facts, and this is where they become states:
 *
 *   trace.record   topic_table   20 bytes for each record, however many services read it
 *   trace.group    group_table   one commit for each service and partition
 *   trace.copy     copy_table   matched with their originals, and joined to setbacks
 *
 * Lines may come in any order, and twice. Nothing is stored for a record at a service: its state is
 * computed when somebody asks. Screen, page, reports and the search all ask here. Pure. */

struct services;

/* The table remembers three records for each of `max_orders`, and a copy for every fifth. Of older
 * records it keeps the number, so that what waits is still counted. */
struct services *services_new(int64_t max_orders);
void services_free(struct services *s);

/* Makes a table that gets only the records of some orders, at most `max_orders`, with their copies
 * and the states of groups and topics. Whether a service is stuck depends on the other records,
 * too, so it asks `all` about that, which it borrows and which may still lack older lines. */
struct services *services_new_part(const struct services *all, int64_t max_orders);

/* Leaves out the groups for which `is_ignored` returns true. Call it before the first line. */
void services_ignore(struct services *s, bool (*is_ignored)(const void *self, const char *group),
                     const void *self);

/* Takes a line of any kind. */
void services_add(struct services *s, const struct journal_line *line);

/* True once a line of a trace was added. `s` may be NULL. */
bool services_are_traced(const struct services *s);

/* The time of the newest line about a group; 0 if there is none. */
int64_t services_groups_ms(const struct services *s);

/* Sums up all lines. `known_until_ms` is the present, or the time at which the trace has stopped to
 * see the groups. The result belongs to `s`; it is valid until the next call, or the next line. Of
 * a million orders it may be two seconds old. */
const struct service_summary *services_take(struct services *s, int64_t now_ms,
                                            int64_t known_until_ms);

/* The result of the last services_take. The functions below use it, too. */
const struct service_summary *services_last(const struct services *s);

/* True if a record of the order with this id is refused. `s` may be NULL. */
bool services_have_refused(const struct services *s, const char *order);

/* The state of one record at one service. */
struct service_visit {
    const struct service *service;
    enum service_state state;
    const struct setback *setback; /* the service's own, or one of which it is a suspect; or NULL */
    /* Only of a record that waits: */
    bool is_stuck;   /* the service does not keep up in its partition */
    bool is_beyond;  /* because its commit is beyond the end */
    bool is_excused; /* the service commits one offset less than it should, so it has the record */
    bool is_undecided; /* only in a part: these three depend on lines that `all` has not read yet */
};

/* Returns the services that read the record of this line, by name, and their number. The caller
 * frees the array. */
struct service_visit *services_of(const struct services *s, const struct journal_line *line,
                                  size_t *count);

/* Returns the refusal whose dead letter is the copy of this line, if services_of has no
 * place for it: its original is not known, or no service could have written it. */
const struct setback *services_stray_of(const struct services *s, const struct journal_line *line);

/* Appends "shipping", "one of billing, mail", or "an unknown service". */
void services_add_owner(const struct services *s, const struct setback *setback,
                        struct strbuf *out);
