#pragma once

#include <stdint.h>

#include "history/liveness/carryover.h"
#include "history/liveness/past_outages.h"
#include "history/liveness/period.h"
#include "base/tally.h"
#include "record/commits/commit_room.h"
#include "record/log/deferred_metrics.h"
#include "record/log/hold_report.h"
#include "record/log/log_line.h"
#include "record/log/pause_report.h"
#include "record/log/relay_report.h"
#include "record/log/retry_report.h"
#include "record/log/served_report.h"
#include "record/log/watch_report.h"

/* What the log of one tracker says about it: whether it runs, its latest metrics, and which of
 * Kafka, the handler and the journal is unavailable. Pure. All times are wall clock. */

#define TRACKER_LOG_READINGS  6
#define TRACKER_LOG_OUTAGE_MS 10000 /* a shorter outage is forgotten when it is over */

/* The lag in one metrics line of the log. */
struct lag_reading {
    int64_t at_ms;
    int64_t lag; /* without what an open transaction hides, or what is finished behind a retry */
    int64_t offsets; /* sum over the partitions: it grows while the tracker advances */
};

struct tracker_log {
    int64_t newest_ms;   /* 0: no line so far */
    int64_t started_ms;  /* the last start of the tracker; 0: not in the lines read */
    int64_t stopped_ms;  /* when the tracker stopped; 0 unless the newest line says so */
    bool has_failed;     /* it stopped because of an error, */
    char failure[240];   /* which is this */
    struct period kafka; /* since when it is unavailable, and why; this ends with the outage */
    struct period kafka_at_stop; /* that outage, if the last run was stopped in it */
    struct period processor;     /* of this run only; others ask liveness.h instead */
    int64_t processor_said_ms;   /* of the last line about that outage, other than metrics */
    bool may_be_deployment;      /* each of these lines has said so */
    bool is_unfit;               /* the last one was about records that do not fit the settings */
    int64_t resumed_ms;       /* when an outage of any length, or a long retry, last ended; or 0 */
    struct period journal;    /* since when it cannot be written, and why */
    struct period outage;     /* the last one that is over: `why` is "Kafka was unavailable", and
                                * `count` is that of its parts */
    int64_t down_ms;          /* the end of the tracker's last run, while it starts again; else 0 */
    int64_t revoked_ms;       /* when it last lost partitions, or started without one */
    int64_t group_changed_ms; /* its last start with another consumer group than before; or 0 */
    int64_t begin_ms;         /* the first start of the tracker; 0: not in the lines read */
    bool is_registry_down;    /* then `processor` is about the schema registry */
    bool is_unassigned;       /* the outage is a refusal: Kafka does not let the tracker read */
    bool is_assigned;         /* it got partitions after that */
    struct period retries;    /* failed attempts */
    int64_t other_failure_ms; /* of the last failure that was not the handler's answer; 0: none */
    struct period skips;      /* records that were not processed, or are again, by the log */
    int64_t moved_ms;         /* of the last offsets.skipped; 0: none */
    int64_t expired_to[LOG_METRICS_PARTITIONS]; /* by partition, modulo their number */
    int64_t dlq_lost_ms;    /* when the dead letter topic was found to be a new one; 0: never */
    int64_t expiring_ms;    /* when retention last came close to orders that wait; 0: never */
    int64_t only_simulated; /* orders in the user's format that the handler has not got; or 0 */
    char simulated_remedy[600];
    int errors_in_a_row;
    char error[240];                   /* the text of the newest ERROR line */
    size_t error_words_len;            /* so much of it comes before the members of that line */
    enum log_event_id error_event;     /* of that line */
    const struct period *error_outage; /* the outage that it reports; NULL: none */
    bool is_error_of_handler; /* the newest ERROR line, even a count, is about its outage */
    int64_t fatal_ms;         /* of the last FATAL line; 0: none */
    struct tally errors;      /* ERROR lines per second */
    struct log_metrics metrics;
    struct retry_report retry_report; /* of the same line */
    struct deferred_metrics deferred; /* likewise */
    struct hold_report holds;         /* of that line, or of a later one about them */
    struct carryover carryover;
    struct past_outages past_outages;
    int64_t handler_back_ms;          /* of a processor.available since the last metrics; or 0 */
    bool reports_holds;               /* this run does, by its start or by such a report */
    struct commit_rooms commit_rooms; /* of this run */
    struct pause_report pause;        /* it outlasts a stop */
    int64_t pause_ended_ms;           /* of the last pause that is over; 0: there was none */
    bool is_metrics_early;            /* the next line of metrics answers an action of a person */
    bool keeps_trying; /* by its start, or by that line: the tracker defers an order that fails */
    bool gives_up_orders;                              /* likewise: record/actions/order_rule.h */
    struct lag_reading readings[TRACKER_LOG_READINGS]; /* newest last */
    int reading_count;
    int64_t metrics_ms;    /* of the last metrics line; 0: none */
    int64_t caught_up_ms;  /* of the last one without lag; 0: none */
    double arriving;       /* new records per second between the last two; NAN: unknown */
    char group[250];       /* the tracker's consumer group; "": unknown */
    char topic[250];       /* the one that it reads; "": unknown */
    char kind[16];         /* its processor.kind; "": unknown */
    char others[120];      /* members of the group, such as "order-tracker on 10.0.0.5"; "": none */
    bool has_watch_report; /* the tracker watches, and has reported on the group in this run: */
    struct watch_report watch;
    struct relay_report relay;     /* of this run */
    struct served_report served;   /* likewise */
    struct unserved last_unserved; /* of any run, until all partitions are seen to be served */
};

/* Takes the next line of the log. `summary` is what log_line_summary makes of it. */
void tracker_log_take(struct tracker_log *log, const struct log_line *line, const char *summary);

/* Writes the outage that goes on, with an `until_ms` of 0. Returns false if there is none. */
bool tracker_log_outage(const struct tracker_log *log, enum outage_subject subject,
                        struct past_outage *out);

/* Returns since when an open transaction has hidden records, if that has lasted for
 * OPEN_TRANSACTION_NOTE_MS by the last metrics of this run. Otherwise 0. */
int64_t tracker_log_held_since(const struct tracker_log *log);

/* Returns the time between the last two regular lines of metrics, or -1. */
int64_t tracker_log_interval_ms(const struct tracker_log *log);

/* True if the next line of metrics is overdue. Without an interval, that takes `stale_ms`. */
bool tracker_log_is_outdated(const struct tracker_log *log, int64_t stale_ms, int64_t now_ms);

/* True if the last metrics are of a run that goes on, and are not outdated. */
bool tracker_log_is_current(const struct tracker_log *log, int64_t stale_ms, int64_t now_ms);

/* True if there was lag over all readings, and no offset has advanced. */
bool tracker_log_is_frozen(const struct tracker_log *log);

/* Returns since when attempts have failed after the success at `success_ms`, or 0. */
int64_t tracker_log_failing_since(const struct tracker_log *log, int64_t success_ms,
                                  int64_t now_ms);
