#pragma once

#include <stdint.h>

#include "history/store/store.h"
#include "story/copy_match.h"

/* What a redrive and its preview ask the store. */

/* It owns the answers of the functions below. The caller sets `store` in a zeroed struct. */
struct store_failures {
    struct store *store;
    const struct story *story; /* of the failure that was found last */
    ARRAY(struct kept_story *) stories;
};

/* Both end all answers so far. Call the first for each dead letter, and the second at the end. An
 * order may have thousands of dead letters, so the first saves a long story for the next one. */
void store_failures_reset(struct store_failures *f);
void store_failures_release(struct store_failures *f);

/* ---- failures that the journal has ---- */

/* A recreated topic has each place again, so a place may have several failures. */
struct failure_query {
    const char *place;                                      /* of the dead letter */
    bool is_record;                                         /* it is that of the record instead */
    int64_t since_ms;                                       /* leaves out older lines */
    bool (*accepts)(void *ctx, const struct fact *failure); /* NULL accepts any */
    void *ctx;
};

/* Returns the newest accepted fact, which has a refusal, or NULL. */
const struct fact *store_failures_find(struct store_failures *f, const struct failure_query *q);

/* Returns the failure with this dead letter, or without one of this record, at this time. `id` is
 * that of its order, or NULL. */
const struct fact *store_failures_find_known(struct store_failures *f, const char *place,
                                             bool is_record, int64_t refused_ms, const char *id);

/* For the failure that was found last, if its topic is unproved. A service may write the record
 * again in its own way, and add an error. Returns the record on the source that the dead letter
 * equals as JSON apart from added members, if no other record of the order does; or NULL. A story
 * cannot tell that, since it has no values. */
const struct fact *store_failures_find_equal(struct store_failures *f, const struct fact *failure);

/* Reads a fact's line into the arena, or returns NULL if it is gone. */
const struct fact_line *store_failures_read(struct store_failures *f, int64_t line,
                                            struct arena *arena);

/* True if the journal has a later dead letter at the place of this refusal's. */
bool store_failures_is_replaced(struct store_failures *f, const struct refusal *r);

/* ---- what the journal knows around a dead letter ---- */

/* Says what a trace has read at a place, as the topic was when a dead letter was written. `id` is
 * that of the dead letter's order, or NULL. */
enum place_evidence store_failures_look_at(struct store_failures *f, const char *place,
                                           int64_t written_ms, const char *id);

/* The same for the place that a refusal's dead letter names, if its record is not known. */
enum place_evidence store_failures_place_of(struct store_failures *f, const struct refusal *r);

/* Of two shops with this id, that with the topic of `place` decides. `place` may be NULL. */
bool store_failures_is_order_closed(struct store_failures *f, const char *id, const char *place);

/* Visits the story of each shop that has an order with this id. */
void store_failures_visit_order(struct store_failures *f, const char *id,
                                void (*visit)(void *ctx, const struct story *story), void *ctx);

/* True if the order has a line about this place that is accepted. NULL accepts any. */
bool store_failures_has_record(struct store_failures *f, const char *id, struct record_place place,
                               bool (*accepts)(void *ctx, const struct fact *line), void *ctx);

/* Matches a dead letter that the trace has not read yet, or whose topic is unproved. With a topic,
 * the result has an original only if that is certain. */
struct copy_match store_failures_match(struct store_failures *f, struct copy_clues clues,
                                       const struct letter_names *names);

/* Visits each line about a record on the topic that has a key. That reads the whole store. */
void store_failures_visit_records(struct store_failures *f, const char *topic,
                                  void (*visit)(void *ctx, const struct fact *record), void *ctx);
