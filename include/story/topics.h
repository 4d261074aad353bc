#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/array.h"
#include "base/hash_table.h"
#include "record/lines/trace_line.h"
#include "settings/trace_settings.h"
#include "record/message.h"

/* The topics and partitions that the journals name, and the rules of each topic. Both are numbered
 * from 0 as they appear, and keep their addresses. Pure. */

/* A partition in one epoch: the records to which its offsets referred at that time. */
struct partition_log {
    struct topic *topic;
    int number;
    int32_t partition;
    int32_t epoch;
    bool is_replaced; /* the partition has a later epoch */
    int64_t first;    /* Kafka has deleted the records before this offset */

    /* Until the store has saved it: the records whose state at a service may have changed. */
    bool is_changed;
    int64_t moved_from, moved_to;
};

/* What the settings of a trace say about the statuses of a topic. */
struct topic_rules {
    int rank;                 /* its place in the settings, from 1; 0: they do not name it */
    char status[256];         /* of a record that has none; "": the name of the topic */
    char follows[TOPIC_SIZE]; /* this and the next one: see story_sort.c */
    bool tolerates_skew;
    bool sets_no_status;
    bool has_final;
    char final[TRACE_LIST_SIZE]; /* a list; it replaces the known words */
    char done[TRACE_LIST_SIZE], failed[TRACE_LIST_SIZE], failed_attempts[TRACE_LIST_SIZE];
    bool has_confirmed; /* false: no status is new */
    size_t confirmed_count;
    uint64_t confirmed[CONFIRMED_MAX]; /* the status_key of each */
};

#define NEW_TOPICS_MAX 8 /* beside one traced topic; the next ones follow when these are settled */

/* As struct trace_new_topic. */
struct untraced_topic {
    char name[TOPIC_SIZE], service[100];
};

/* What the journals say about a topic. The store saves these bytes as they are. */
struct topic_facts {
    char name[TOPIC_SIZE];
    bool has_orders, has_copies; /* in a trace */
    bool is_dropped;             /* the trace has stopped reading it */
    int64_t lacks_oldest_ms;     /* of the first list of topics that says so; 0: none does */
    bool has_several_orders;     /* in one record */

    /* As in the newest list of topics: see struct trace_line_topic. A missing text is "". */
    int journal;
    int64_t listed_ms;
    enum topic_role role;
    char source[TOPIC_SIZE], service[256], problem[400], redrive_group[256];
    struct topic_rules rules;
    bool has_guessed_endings;
    size_t new_topic_count;
    struct untraced_topic new_topics[NEW_TOPICS_MAX];

    /* The newest records, as far as none of them can be read as an order. */
    struct {
        int64_t count;
        int64_t newest_ms;   /* of their lines */
        int64_t readable_ms; /* of the newest line about a record that could be read; 0: none */
        char error[200];     /* of the newest one */
    } unreadable;
};

struct topic {
    struct topic_facts facts;
    int number;
    bool is_changed; /* since the store has saved it */
    ARRAY(struct partition_log *) logs;
    struct topic_rules own_rules; /* by the monitor's settings */
};

struct topics {
    const struct trace_settings *settings; /* borrowed; may be NULL */
    ARRAY(struct topic *) all;
    ARRAY(struct partition_log *) logs;
    struct hash_table by_name, by_place;
};

void topics_release(struct topics *t);

/* The `get` functions add what is not there yet. topics_find returns NULL for that, and for
 * NULL. */
struct topic *topics_get(struct topics *t, const char *name);
struct topic *topics_find(const struct topics *t, const char *name);
struct partition_log *topics_get_log(struct topics *t, struct topic *topic, int32_t partition,
                                     int32_t epoch);

/* Takes the list of topics from the journal with this number. */
void topics_add_list(struct topics *t, const struct trace_line_topics *list, int journal);

/* Takes the line of a record or a copy, and returns the log in which that lies. */
struct partition_log *topics_add_record(struct topics *t, const struct journal_line *line);

/* The monitor's settings count if they name the topic. Otherwise the journal has the rules. */
const struct topic_rules *topic_rules_of(const struct topic *topic);

/* The same for the `service` of a retry or dead letter topic. Returns NULL if it has none. */
const char *topics_service_of(const struct topics *t, const struct topic *topic);

/* Takes `sets_status` and the lists of statuses as the monitor's settings of the topic. */
void topic_take_endings(struct topic *topic, const struct trace_topic *set);

/* True while the monitor's settings of a trace, or else the journals, say "endings: guessed". */
bool topics_have_guessed_endings(const struct topics *t);

/* True if the trace reads the topic for the events of orders. */
bool topic_is_traced(const struct topic *topic);

/* Notes that the records in [from, to), or [to, from), may have another state now. */
void partition_log_move(struct partition_log *log, int64_t from, int64_t to);
