#pragma once

#include <stdint.h>

#include "base/json_writer.h"
#include "record/letters/lead.h"

/* The members `hold` and `last_hold` of a log line: why the tracker holds orders. The top of
 * tracker/consume/report/holding.c says how it chooses the reason. Times are wall clock. Pure. */

/* A few refusals are the usual answer to a burst. A quota matters when a record waits so long. */
#define HOLD_QUOTA_WAIT_MS 20000

/* After so long, failures are no longer put down to a deployment or to chance. */
#define HOLD_GRACE_MS 30000

struct cJSON;

/* The most important one first. */
enum hold_reason {
    HOLD_NONE,
    HOLD_PAUSED,      /* by a person */
    HOLD_JOURNAL,     /* it cannot be written */
    HOLD_UNREACHABLE, /* the handler gets no request */
    HOLD_FAILING,     /* it gets them, but no order succeeds */
    HOLD_MEMORY,      /* that of the deferred records is full */
    HOLD_QUOTA,       /* the endpoint wants fewer orders */
    HOLD_RATE,        /* processor.max_rate */
    HOLD_BUSY,        /* the handler works on as many as it can */
    HOLD_RETRY,       /* some orders wait for their next attempt */
};
#define HOLD_REASONS (HOLD_RETRY + 1)

/* What many orders have in common with the failing ones behind which they wait. */
enum hold_shared { SHARED_NOTHING, SHARED_BY_KEY, SHARED_BY_PARTITION };

/* A plain value. Zeroed, it says that no order is held. */
struct hold {
    enum hold_reason reason;
    int64_t since_ms;
    int64_t until_ms;  /* when the wait is to end, or when the hold has ended; 0: not known */
    int64_t records;   /* unfinished ones: in Kafka, in the windows, and deferred */
    int64_t waited_ms; /* by the oldest record that needs the handler; of a quota the peak */
    int status;        /* the HTTP status of `error`; 0: it has none */
    enum lead lead;    /* of `error` */
    enum hold_shared shared;
    bool is_down;           /* the handler counts as down */
    bool may_be_deployment; /* with it: it answers as an endpoint does that restarts */
    bool is_unanswered;     /* the attempt of that oldest record has been open for a minute */
    bool is_hanging;        /* hanging requests take the places for which other orders wait */
    char error[360];        /* the latest one, as the log may have it; "": there is none */
};

struct hold_report {
    struct hold present;
    struct hold ended; /* the last one, if that was a short time ago */
};

#define HOLD_FAULTS_MAX 32

/* What shows that an outage is over, also one that an earlier run or another tracker has seen. */
struct hold_evidence {
    int64_t worked_ms;  /* the handler's last success; 0: none */
    int64_t unfinished; /* records that still need the handler; -1: not known */

    /* About the orders of those records. A log STORED BY 0.13.0 does not say it. */
    bool knows_orders;
    int64_t all_failing_ms; /* the latest of their first failures; 0: one has not failed */
    int fault_count;
    uint32_t faults[HOLD_FAULTS_MAX]; /* of their last errors: see record/letters/fault.h */
};

bool hold_evidence_has_fault(const struct hold_evidence *e, uint32_t fault);

/* Adds the fault of an error, unless that is empty or known, or there is no room. */
void hold_evidence_add_error(struct hold_evidence *e, const char *error);

/* Returns "quota", or NULL for HOLD_NONE. */
const char *hold_reason_name(enum hold_reason reason);

/* True for the reasons that stop all orders. The tracker reports them at once. */
bool hold_stops_all(enum hold_reason reason);

/* True for those of them that are the fault of the handler. */
bool hold_is_outage(enum hold_reason reason);

/* True if the command cannot start, and no order has waited for it yet. */
bool hold_is_only_bad_start(const struct hold *hold);

/* True if new orders wait for something other than their turn at a handler that works. */
bool hold_keeps_new_orders(const struct hold *h);

/* True while the failures may still turn out to be no outage. */
bool hold_is_in_grace(const struct hold *h, int64_t now_ms);

/* Writes those of the two members of the metadata that have a reason. */
void hold_report_write(const struct hold_report *r, struct json_writer *w);

/* A reason that this version does not know is read as HOLD_NONE. */
void hold_report_read(struct hold_report *r, const struct cJSON *metadata);

/* Writes, or reads, the member `evidence`. Reading returns false if there is none. */
void hold_evidence_write(const struct hold_evidence *e, struct json_writer *w);
bool hold_evidence_read(struct hold_evidence *e, const struct cJSON *metadata);
