#pragma once

#include "base/arena.h"
#include "kafka/member/kafka_member.h"
#include "port/census.h"

/* Makes the censuses of port/census.h, and finds out what Kafka denies. It outlasts the members of
 * a source, since a member that Kafka denies something may be replaced again and again. */

/* Begins zeroed. */
struct group_census {
    struct census census;                /* the last one */
    struct arena arena;                  /* of its lists and texts */
    int64_t began_ms;                    /* of the last query, or of the one in progress */
    int64_t ended_ms;                    /* of the last query; 0: there was none */
    int64_t first_ms;                    /* when the first one is due */
    bool is_urgent;                      /* the next one comes sooner than usual */
    rd_kafka_resp_err_t failure;         /* why the last one lacks partitions, or 0 */
    rd_kafka_resp_err_t denial;          /* the last denial since one has had an answer, or 0 */
    struct kafka_error_note join, other; /* the last errors of any member */
    struct strbuf words;                 /* of a denial */
};

/* Returns the answer when a census is complete, else NULL. Both stay valid until the next call.
 * `opened_ms` is when the member was opened. Never waits. */
const struct offset_answer *group_census_turn(struct group_census *g, struct kafka_member *m,
                                              int64_t opened_ms);

/* Takes the errors that the consumer has had since the last call. */
void group_census_take_errors(struct group_census *g, struct kafka_consumer *c);

/* The group has accepted the member, which now has the partitions of `c`. */
void group_census_note_assignment(struct group_census *g, const struct kafka_consumer *c);

/* As in `struct source`. `m` is NULL between two members. */
struct source_trouble group_census_trouble(struct group_census *g, struct kafka_member *m,
                                           const struct config *cfg);

void group_census_release(struct group_census *g);
