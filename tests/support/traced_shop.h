#pragma once

#include "monitor/health/health.h"
#include "record/lines/trace_line.h"
#include "support/stored_journal.h"

/* A trace as the monitor sees it. A test writes the lines of the journal with the real writers, at
 * times that it chooses, and asks what a user would ask. Texts that these functions return are
 * valid until the next question. */

#define SHOP_START_MS   INT64_C(1795341600000) /* 2026-11-22T10:00:00Z */
#define SHOP_PARTITIONS 3
#define SECONDS(n)      ((n)*INT64_C(1000))
#define MINUTES(n)      ((n)*INT64_C(60000))
#define HOURS(n)        ((n)*INT64_C(3600000))

struct shop_topic {
    const char *name;
    int32_t epoch;
    int64_t first[SHOP_PARTITIONS], end[SHOP_PARTITIONS];
};

struct traced_shop {
    int64_t now_ms;
    struct shop_topic topics[8];
    struct strbuf journal;
    struct stored_journal stored;
    struct flow_summary *flow;
    struct figures figures;
    struct strbuf answer;
};

extern struct traced_shop shop;

/* For EACH_TEST. The trace has been running since a day before SHOP_START_MS. */
int shop_begin(void **state);
int shop_end(void **state);

/* Forgets what was read, and reads these lines instead. `options` may be NULL. */
void shop_read(const char *lines, const struct store_options *options);

struct shop_topic *shop_topic(const char *name);

/* Writes the list of topics, which ends with one without a name. */
#define SHOP_TOPICS(...) shop_topics((const struct trace_line_topic[]){__VA_ARGS__, {0}})
void shop_topics(const struct trace_line_topic *topics);

struct shop_record {
    const char *topic;
    const char *id;     /* NULL: none can be read */
    const char *status; /* default: the topic */
    const char *value;  /* default: made of id and status */
    const char *json;   /* written as order_full */
    const char *key;
    const char *part, *number, *customer;
    const char *total; /* in EUR */
    bool is_tombstone;
    bool keeps_value;  /* in the journal, for monitor.fields */
    const char *error; /* why the trace cannot read it */
    int32_t partition;
    int64_t ago_ms;     /* how old the record is when the trace reads it */
    int64_t own_ago_ms; /* how old it is then by its own time; 0: it has none */
    bool lacks_timestamp;
    uint16_t event;  /* stands for the id of the event; 0: it has none */
    int64_t skipped; /* offsets before it that have no record */
    int64_t offset;  /* set by shop_record */
};

#define RECORD(...) shop_record((struct shop_record){.topic = __VA_ARGS__})
struct shop_record shop_record(struct shop_record r);

/* Writes a copy with the key and the value of `of`. With `.topic = NAMED`, it names that record. */
#define NAMED "(that of the record)"
#define DEAD_LETTER(to, of, ...) \
    shop_copy(to, of, (struct trace_copy){.role = TOPIC_DEAD_LETTER, __VA_ARGS__})
#define RETRY(to, of, ...) shop_copy(to, of, (struct trace_copy){.role = TOPIC_RETRY, __VA_ARGS__})
void shop_copy(const char *topic, struct shop_record of, struct trace_copy says);

/* Writes where a group is in a topic: a commit for each partition, which is 0 if it is left out. */
#define AT_END  (-2)
#define NOWHERE (-1)
#define DENIED  (-2) /* as `members`: Kafka refuses to describe the group */
#define GROUP(name, members, topic, ...) \
    shop_group(name, members, topic, (const int64_t[SHOP_PARTITIONS]){__VA_ARGS__})
void shop_group(const char *name, int members, const char *topic, const int64_t *commits);

/* The same with further members of the line, or for a topic that the group has left. */
#define GROUP_WITH(name, members, topic, commit, ...)                                      \
    shop_group_line(name, members, topic, (const int64_t[SHOP_PARTITIONS]){commit}, false, \
                    (struct trace_group){__VA_ARGS__})
#define GROUP_LEFT(name, members, topic, commit)                                          \
    shop_group_line(name, members, topic, (const int64_t[SHOP_PARTITIONS]){commit}, true, \
                    (struct trace_group){0})
void shop_group_line(const char *name, int members, const char *topic, const int64_t *commits,
                     bool is_left, struct trace_group line);

/* Computes figures and verdict, for a trace that runs and has nothing left to read. */
const struct figures *shop_take(void);

const struct service *shop_service(const char *name);

/* The line of --check. */
const char *shop_check(void);

/* The states of an order's events: "mail waiting, payment taken; shipping refused". */
const char *shop_states(const char *id);

const char *shop_headline(const char *id);

/* What --order, /order, --services and --refused print. */
const char *shop_story(const char *id, bool as_json);
const char *shop_services(bool as_json);
const char *shop_refusals(bool as_json);

/* What --retrying prints. `cause` may be NULL. */
const char *shop_retrying(const char *cause, bool as_json);

#define assert_has(text, part)   shop_assert_has(text, part, true, __LINE__)
#define assert_lacks(text, part) shop_assert_has(text, part, false, __LINE__)
void shop_assert_has(const char *text, const char *part, bool is_wanted, int line);
