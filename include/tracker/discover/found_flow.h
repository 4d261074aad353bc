#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/array.h"
#include "base/hash_table.h"
#include "order/order_format.h"
#include "order/status/ending.h"
#include "order/status/status_words.h"
#include "order/status/wait_estimate.h"

/* The newest events of the topics that discovery has joined, put together order by order, and the
 * figures that follow from them. It only counts: flow.c and endings.c draw the conclusions.
 * Pure. */

struct found_topic;

/* A status on a topic. */
struct found_step {
    struct found_topic *topic;
    const char *status; /* as the first such record spells it */
    const char *label;
    enum status_meaning meaning;
    enum ending ending; /* set by the caller */

    /* How many orders ... */
    size_t orders;    /* reach it */
    size_t begin;     /* have nothing before it */
    size_t settled;   /* have gone on, or have had the chance to */
    size_t go_on;     /* reach another step after it */
    size_t come_home; /* do so on the topic where the search began */
    double position;  /* the usual number of events before it */
    int64_t wait_ms;  /* nearly all that go on do so within this time */
    int64_t first_ms; /* when the first order reached it */
    struct wait_sample waits;

    const struct found_order *counted_in; /* the order that was counted last */
    ARRAY(int64_t) waits_ms;              /* while counting */
};

struct found_event {
    uint32_t order, part; /* sample_codes; 0 if the record has none */
    struct found_step *step;
    int64_t time_ms;
    int32_t partition;
    int64_t offset;
    bool is_waiting; /* its topic has services, and none has taken it */
    size_t visit;    /* how many events the order had on this topic before */
    const char *id, *part_id, *customer, *total, *currency;
    const char **kinds; /* see discovery_read_kinds */
    bool goes_on;       /* found_flow_count has counted its wait */
    int64_t wait_ms;
};

/* The events of one order, the oldest first. */
struct found_order {
    struct found_event *begin, *end;
};

/* Begins zeroed. */
struct found_flow {
    ARRAY(struct found_event) events;
    ARRAY(struct found_order) orders;
    ARRAY(struct found_step *) steps; /* after found_flow_count: by their positions */
    struct hash_table steps_by_name;
    struct arena texts;
    int64_t complete_from_ms; /* before this time, some events are missing; set by the caller */
};

void found_flow_release(struct found_flow *f);

/* Adds a record of the topic, with what was read in it. */
void found_flow_add(struct found_flow *f, struct found_topic *t, const struct message *m,
                    const struct order_facts *facts, bool is_waiting, const char **kinds);

/* Puts the events together as orders. Those with equal times are in no certain order yet. */
void found_flow_gather(struct found_flow *f);

/* Returns the usual time from an order's first event on `from` to its first on `to`, which may be
 * negative; INT64_MAX if no order has both. */
int64_t found_flow_delay_ms(const struct found_flow *f, const struct found_topic *from,
                            const struct found_topic *to);

#define FOUND_SKEW_MS 10000 /* as the setting `follows` allows */

/* Does what that setting will do: moves the events on `to` that are a little before their order's
 * first one on `from` behind it. */
void found_flow_follow(struct found_flow *f, const struct found_topic *from,
                       const struct found_topic *to);

/* True if most orders on `to` are also on `from`, and nearly all of these were there first. */
bool found_flow_always_precedes(const struct found_flow *f, const struct found_topic *from,
                                const struct found_topic *to);

/* True if most orders of the topic get one of its statuses again and again, as they take new steps
 * on other topics. */
bool found_flow_is_echo(const struct found_flow *f, const struct found_topic *t);

/* True if the first amount of most orders on `t` differs from their first on `start`. */
bool found_flow_has_other_totals(const struct found_flow *f, const struct found_topic *start,
                                 const struct found_topic *t);

/* Fills in the figures of the steps. It needs the rank of each topic, and leaves out the topics
 * that set no status. */
void found_flow_count(struct found_flow *f, const struct found_topic *start, int64_t now_ms);

/* Returns how many orders have had a step for which `fits` is true when they reach `s`. */
size_t found_flow_count_after(const struct found_flow *f, const struct found_step *s,
                              bool (*fits)(const struct found_step *earlier,
                                           const struct found_step *s));
