#pragma once

#include <stdint.h>

#include "base/json_writer.h"
#include "record/letters/lead.h"

/* The member `deferred` of a line of metrics. Times are wall clock. Pure. */

#define DEFERRED_LASTING_MS  60000
#define DEFERRED_MANY_EVENTS 20 /* of one order; they suggest that order.id_path is wrong */
#define DEFERRED_MANY_ORDERS 5  /* fewer may all be poison */

struct cJSON;

struct deferred_metrics {
    bool is_known; /* the tracker has a handler, or has deferred records */
    bool is_full;  /* their memory */
    bool drops;    /* an order that is given up becomes no dead letter */
    int64_t records;
    int64_t failing; /* those of them with a failed attempt; -1: STORED BY 0.16.0 */
    int64_t orders;
    int64_t lasting; /* the orders that have been deferred for DEFERRED_LASTING_MS */
    /* The most events with other keys that have waited as long behind a failing event of their
     * order. */
    int64_t behind_one_id;
    int64_t since_ms; /* of the oldest record; 0: there is none */
    int64_t until_ms; /* when that one is given up; 0: not known */
    char error[360];  /* the most frequent one; "": there is none */
    enum lead lead;   /* of that error */
};

/* Writes, or reads, that member of the metadata. */
void deferred_metrics_write(const struct deferred_metrics *m, struct json_writer *w);
void deferred_metrics_read(struct deferred_metrics *m, const struct cJSON *metadata);

/* True if five orders have been retrying for a minute, or one for ten minutes, or if one holds up
 * many events. */
bool deferred_metrics_need_person(const struct deferred_metrics *m, int64_t wall_ms);
