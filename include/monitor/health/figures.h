#pragma once

#include <stddef.h>
#include <stdint.h>

#include "history/files/completeness.h"
#include "history/liveness/liveness.h"
#include "monitor/counts/flow_summary.h"
#include "monitor/health/alarm.h"
#include "monitor/health/notes.h"
#include "settings/settings.h"
#include "text/format.h"

#define FIGURES_MINUTE 60 /* seconds */

/* Every figure that the monitor shows, computed once from the flow summary for the screen and all
 * reports. An unknown count or time is -1, an unknown rate or share NAN; never 0. Times are in
 * milliseconds, ages count back from `now_ms`. */

/* ---- health: each rule finds a level and gives the reason in words ---- */

#define REFUSED_WARN_AT_ONCE 1

#define ALARMS_GUIDE "docs/reference/alarms.md" /* it has a heading for each rule */

/* What the figures, and the texts about them, take from the monitor's settings. */
struct figures_settings {
    double success_warn; /* percent */
    double success_crit;
    int64_t latency_warn_ms;
    int64_t latency_crit_ms;
    int64_t refused_warn_ms; /* a refusal is open for so long: WARN; 0: never */
    double dlq_crit;         /* percent of the orders */
    enum incident_alarm incidents;
    int64_t silence_ms; /* no line for so long after a steady flow: WARN */
    int64_t stale_ms;   /* neither event nor log line for so long: CRIT */
    const char *topic;  /* as long as the files name none, like the next one */
    const char *group;
    bool is_topic_set;            /* `topic` is the user's choice, and not the default */
    const char *contact;          /* who helps; NULL: nobody is named */
    const char *alarms_guide;     /* where alarms.md is; NULL: ALARMS_GUIDE */
    const char *notify_error;     /* why monitor.notify_url gets nothing; NULL or "": it works */
    int (*offset_at)(int64_t ms); /* seconds from UTC to the local time then; NULL: UTC */
};

struct health {
    enum level level;       /* the worst alarm that counts */
    enum level at_once;     /* the highest one of the alarms */
    int absent;             /* rules that do not apply */
    int passed;             /* rules that were judged and found OK */
    int64_t stale_since_ms; /* what happened to orders since then may be unknown; 0: all is known */
    struct alarm alarms[HEALTH_RULES];
    int ranking[HEALTH_RULES]; /* the rules, worst alarm first */
    int reason;                /* the rule that explains `level` */
    struct notes notes;        /* they do not change `level` */
};

/* ---- figures ---- */

enum flow_state {
    FLOW_WAITING, /* nothing read yet */
    FLOW_LIVE,
    FLOW_IDLE,    /* no events, tracker alive, lag 0 */
    FLOW_QUIET,   /* no events, tracker alive, lag unknown */
    FLOW_STUCK,   /* no events, tracker alive, lag above 0 */
    FLOW_STOPPED, /* the log says that the tracker stopped; from here on, it has ended */
    FLOW_GONE,    /* the tracker ended, and the log does not say so */
    FLOW_STALE,   /* neither events nor log lines */
};

struct figure_window {
    int64_t received, failed, dlq; /* records */
    int64_t given_up;              /* those of the failed ones that a person has given up */
    int64_t retried;               /* attempts after the first one */
    double success;                /* a share from 0 to 1 */
};

/* The success rate that people see: figures_success.c has the rule. The counts are of events. */
struct figure_success {
    double percent;  /* rounded down to hundredths; NAN: there is no rate */
    bool is_minimum; /* some events may have fared better than they are counted */
    int64_t seconds; /* of the period; -1: the counts are those of the last records */
    int64_t processed, refused, failing;
};

struct figure_latency {
    uint64_t count; /* of the last 60 complete seconds */
    int64_t p50;
    int64_t p95; /* -1 below 20 samples */
    int64_t p99; /* -1 below 100 samples */
    int64_t max;
};

enum trend { TREND_UNKNOWN, TREND_STEADY, TREND_DRAINING, TREND_GROWING };

struct figure_lag {
    int64_t messages;
    int64_t hidden;        /* so many of them are behind an open transaction */
    int64_t max_partition; /* the one with the largest lag; -1: none, or unknown */
    int64_t max_messages;  /* its lag */
    int64_t age_ms;        /* of the metrics line that has the lag */
    enum trend trend;
    double clear_seconds; /* until the lag is 0; NAN while it does not shrink */
    bool is_outdated;     /* a newer metrics line is overdue, so more records may wait by now */
    bool is_outpaced;     /* it grows although offsets advance: see take_trend */
    bool is_frozen; /* above 0 over TRACKER_LOG_READINGS metrics lines, while no offset advanced */
};

struct figure_partition {
    const struct partition *partition;
    const char *tracker; /* the one that wrote its newest line; NULL if it has no name */
    const char *topic;
    const char *group; /* that read it; NULL or "" if unknown */
    int64_t number;
    int64_t offset; /* the largest one with a line */
    int64_t received_total, failed_total, gaps, dups;
    int64_t lag;
    int64_t high_watermark;
    double per_second; /* over 60 s, as are the next two */
    double success;
    int64_t failed;
    int64_t age_ms;
    int64_t behind_ms; /* age of the order recorded last; 0 if none waits after it */
};

struct figures {
    const struct flow_summary *flow; /* the source */
    int64_t now_ms;
    const char *name;         /* of the tracker; NULL if these are the figures of several */
    bool is_part;             /* of one tracker among several */
    struct figures *trackers; /* of several: the figures of each */
    int tracker_count;        /* 0 if there is only one */
    enum flow_state state;
    int64_t ahead_ms; /* how far the newest event is in the future: clocks disagree; 0 up to 2 s */
    bool is_catching_up; /* the journal was not yet read to its end */
    double read_share;   /* of the journal */
    int64_t read_bytes;  /* of `read_size`: the newest lines until all are read, then the history */
    int64_t read_size;
    struct completeness completeness; /* of the answers about orders */
    const char *store_given_up; /* why a temporary store is used, or NULL; set by the caller */
    int64_t groups_seen_ms;     /* until when a trace has seen its groups */

    double rate_10s, rate_60s,
        rate_15m;       /* per second; NAN until one complete second was observed */
    int minute_seconds; /* of the last 60, those that were observed */
    int64_t peak;       /* records in the busiest second of the last 15 minutes */
    double vs_hour_ago; /* the last 5 minutes, compared with an hour before: 0.04 is 4 % more */
    double bytes_per_second;
    double mean_bytes; /* of a record */

    struct figure_window last_10s, minute, quarter;
    struct figure_window total; /* of the whole journal, or since `since_ms` */
    int64_t ok;                 /* records of `total` that did not fail */
    bool totals_complete;       /* false: the totals are minimums, as some history is not counted */
    int64_t since_ms;           /* as in the flow summary */
    int64_t span_ms;            /* from the first event to the newest */
    int64_t journal_bytes;
    int64_t disk_free; /* bytes, where the journal is; of several trackers unknown */

    struct figure_success success_rate;

    bool is_simulated; /* the last started tracker has no code; as in the flow summary if unknown */
    double success_last;  /* of the last FLOW_SUMMARY_LAST records, of a day at most */
    int64_t latency_last; /* of those since the last start or outage: p95, or -1 below 20 */
    int last_count;       /* how many these are */
    int last_given_up;    /* those that a person has given up */
    int64_t first_failed_ms, last_failed_ms; /* of their other failures; 0: there is none */
    bool has_dropped;                        /* one of these has no dead letter */
    double late_share;   /* of the orders that `latency.p99`, or else `latency_last`, is about */
    bool are_late_apart; /* many late ones of the last records came before the latest run */
    bool is_backlog;     /* the newest order was made before the last start of the tracker */

    struct figure_latency latency; /* until the outcome, without timeouts */
    int64_t latency_resolution_ms; /* 1, or 1000 if all timestamps are whole seconds */

    struct order_report orders;                /* of the last 60 complete seconds */
    const struct order_summary *order_summary; /* NULL: there are no answers, or this is_part */
    const struct service_summary *services; /* NULL unless it is a trace: figures_take_services */
    const struct inbox *inbox;              /* of all trackers; never NULL */
    const struct incidents *incidents;      /* NULL like `order_summary` */
    int64_t order_count;
    double mean_items, top_share; /* items per order; share of the most frequent item */
    double skewed;                /* share of orders with a timestamp later than their line's */
    int64_t largest_skew_ms;

    struct figure_lag lag;
    int64_t gaps, dups, rewinds; /* totals: see partition.h */
    int64_t gaps_15m;
    bool has_large_gap; /* one of gaps_15m has more than FLOW_SUMMARY_LARGE_GAP offsets */
    bool is_rewound;    /* a partition was rewound and has not caught up yet */

    int64_t event_age_ms, log_age_ms, stop_age_ms;
    int64_t start_age_ms;      /* since the last start of the tracker; -1: unknown */
    bool has_failed;           /* the tracker (of several: any) stopped because of an error */
    enum writer_state writer;  /* of several: THERE if any is, else GONE if any is */
    int64_t gone_age_ms;       /* since the tracker ended without a stop line; -1: it did not */
    int64_t kafka_down_ms;     /* for how long Kafka has been unavailable; -1: it is not */
    int64_t processor_down_ms; /* the age of `liveness.down_ms`; -1: there is none */

    /* from the last metrics line */
    struct processor_metrics processor;
    bool needs_workers; /* all are busy, and orders wait: processor.workers is too small */
    double arriving;    /* new records in Kafka per second; rate_10s has those that are done */

    const struct retry_report *retries; /* NULL unless the tracker's latest metrics have it */

    /* That of several trackers has no hold: see figures_holder. */
    struct liveness liveness;

    const struct pause_report *pause; /* NULL unless this one tracker runs and is paused */

    /* The tracker, or one of several, is paused or was so until a moment ago. That explains why
     * orders wait, and what the log says about the handler may be from before the pause. */
    bool is_excused;

    int64_t silence_ms; /* since a steady flow broke off: see take_silence; -1: it did not */
    double rate_before_silence; /* events per second in the 10 s before; NAN without a silence */
    int64_t errors_60s;
    int64_t log_interval_ms;               /* between the last two metrics lines */
    const struct log_metrics *log_metrics; /* the last ones; NULL after a stop, and of several */

    struct reader events_reader, log_reader;
    int64_t read_lag_ms; /* for how long the monitor has been behind; -1: all is read */

    struct figure_partition *partitions; /* by number */
    int partition_count;

    const struct figures_settings *settings; /* borrowed */
    struct health health;
};

/* Computes all figures except `health`, which health_take fills; for a whole also those of each
 * tracker. `f` must be zeroed or filled by an earlier call; release it with figures_release. It
 * borrows from `d` and is valid until the next line is counted there. */
void figures_take(struct figures *f, const struct flow_summary *d,
                  const struct figures_settings *settings, int64_t now_ms);
void figures_release(struct figures *f);

/* Judges the services of a trace, and adds them to the figures of all trackers and of each. Call
 * it between figures_take and health_take. Does nothing for a journal that is no trace. */
void figures_take_services(struct figures *f, struct answers *answers);

/* Computes the figures as they were when the tracker ended. Tiles and charts show these from then
 * on: a minute later, when somebody comes to look, the current time windows are empty. `now` are
 * the current figures; `at_stop` is as `f` above. Returns `at_stop`, or `now` while a tracker runs
 * or when the flow summary no longer has the last seconds before the end. */
const struct figures *figures_take_at_stop(struct figures *at_stop, const struct figures *now);

/* The figures of each tracker, with only one tracker `f`; NULL after the last one. */
const struct figures *figures_tracker(const struct figures *f, int i);

/* The topic that a tracker reads, by its log. Returns NULL if that is unknown or it has ended. */
const char *figures_topic_of(const struct figures *tracker);

/* Returns the partition with the newest journal line, or NULL if there is no line. With a topic,
 * only its partitions count. */
const struct partition *figures_newest_partition(const struct figures *f, const char *topic);

/* The present pause of a tracker, or NULL. A stopped tracker counts only if none runs. */
const struct pause_report *figures_any_pause(const struct figures *f);

/* Returns the tracker whose hold is shown: that of the alarm about the handler, or else the one
 * with the most important reason. NULL if no running tracker holds orders. */
const struct figures *figures_holder(const struct figures *f);

/* True for a watcher to which the trackers do not say why they hold orders. */
bool figures_lack_reasons(const struct figures *tracker);

/* True if orders wait, and none has got an outcome in the last minute. Older successes then say
 * nothing about the present. */
bool figures_lack_outcomes(const struct figures *f);

/* True if a refusal of that time or later is open; for a part, in its own journal. One that a
 * person has given up does not count. */
bool figures_have_open_refusal(const struct figures *f, int64_t since_ms);

/* When the latest outage of any tracker has ended, or a retry that held up its journal; or 0. */
int64_t figures_resumed_ms(const struct figures *f);

/* Returns the report of the i-th tracker if that watches another group, or NULL. */
const struct watch_report *figures_watch_report(const struct figures *f, int i);

/* True if a tracker that watches may miss refusals. With the second, some orders that count as
 * successes are only known to be taken. */
bool figures_may_lack_refusals(const struct figures *f);
bool figures_only_takes(const struct figures *f);

/* True if more orders may wait than the lag says. */
bool figures_may_lack_waiting(const struct figures *f);

/* True if the store lacks a part of the history, or may lack what has happened lately. The second
 * needs `health`. */
bool figures_lack_history(const struct figures *f);
bool figures_lack_recent_orders(const struct figures *f);

/* Seconds from UTC to the local time at that moment. */
static inline int figures_offset(const struct figures *f, int64_t ms)
{
    return f->settings->offset_at ? f->settings->offset_at(ms) : 0;
}

/* The local time of day, with the date if that is far from now: see format_moment. */
static inline struct text_buffer figures_moment(const struct figures *f, int64_t ms,
                                                enum precision to)
{
    return format_moment(ms, to, f->now_ms, figures_offset(f, ms));
}

/* Milliseconds from `at_ms` to `now_ms`; 0 if `at_ms` is in the future. */
static inline int64_t figures_age(int64_t now_ms, int64_t at_ms)
{
    return now_ms > at_ms ? now_ms - at_ms : 0;
}

/* The same, but -1 if `at_ms` is 0, which means never. */
static inline int64_t figures_age_or_unknown(int64_t now_ms, int64_t at_ms)
{
    return at_ms ? figures_age(now_ms, at_ms) : -1;
}

/* The shorter one of two ages; -1 only if both are unknown. */
static inline int64_t figures_min_known(int64_t a, int64_t b)
{
    return a < 0 || (b >= 0 && b < a) ? b : a;
}

/* A step of figures_take: what the log says, and whether the tracker lives. Of several
 * trackers, also what only the journal of each one shows. */
void figures_take_log(struct figures *f, const struct flow_summary *d);

/* The last step of figures_take. */
void figures_take_success(struct figures *f);

/* The state for the screen. Programs get IDLE or QUIET also while orders wait, and people HELD. */
const char *figures_state_word(const struct figures *f);

/* For people, by the enum of the same name. */
extern const char *const flow_state_names[]; /* "LIVE" */
extern const char *const trend_texts[];      /* "shrinking" */

/* One row per figure: its name in --json, its place in a struct, its format. -1, NAN and NULL mean
 * unknown. */

/* The type of the struct member; macros in figures.c derive it. */
enum figure_type {
    FIGURE_INT64,
    FIGURE_DOUBLE,
    FIGURE_BOOL,
    FIGURE_TEXT,
    FIGURE_STATE,
    FIGURE_LEVEL,
    FIGURE_TREND,
    FIGURE_LOCK,
};

/* The format in --json. */
enum figure_form {
    AS_IT_IS,
    AS_SECONDS, /* 1.2 for 1204 ms */
    AS_TIME,    /* RFC 3339 for milliseconds since 1970; 0 is unknown */
    AS_RATE,    /* 46.2 */
    AS_SHARE,   /* 0.998213 */
    AS_CHANGE,  /* 0.0400 */
    AS_MEAN,    /* 1.25 */
};

struct figure {
    const char *name; /* NULL ends a table */
    enum figure_type type;
    size_t at; /* offset of the member */
    enum figure_form form;
};

extern const struct figure figures_of_flow[], figures_of_latency[], figures_of_lag[],
    figures_of_processor[], figures_of_orders[], figures_of_tracker[],
    figures_of_reader[];                           /* of struct figures */
extern const struct figure figures_of_success[];   /* of struct figure_success */
extern const struct figure figures_of_window[];    /* of struct figure_window */
extern const struct figure figures_of_partition[]; /* of struct figure_partition */
