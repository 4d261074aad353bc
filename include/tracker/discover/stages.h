#pragma once

#include <stdint.h>

#include "tracker/discover/discover.h"

/* The stages of discovery, which discover.c calls in turn. A function that takes the options reads
 * the cluster, and returns 0, or -1 with `e`. All others are pure. */

#define DISCOVERY_TIMEOUT_MS 15000 /* for an answer of Kafka */

/* Shows a line to the person who waits. */
[[gnu::format(printf, 2, 3)]] void discovery_say(const struct discover_options *o, const char *fmt,
                                                 ...);

/* ---- message_types.c ---- */

/* With a descriptor file, sets the `message_type` of each topic with plain Protobuf. */
int discovery_choose_message_types(const struct discover_options *o, struct discovery *d,
                                   struct err *e);

/* ---- start.c ---- */

/* Returns how much the names in a topic speak for orders: 0 if they do not. A weak start counts
 * only if another topic has its ids. */
#define DISCOVERY_WEAK_START 1
int discovery_start_score(const struct found_topic *t);

bool discovery_is_anything_called_order(const struct discovery *d);

/* Sets `d->start` and the field of its `match`, unless no topic has orders. */
int discovery_choose_start(const struct discover_options *o, struct discovery *d, struct err *e);

/* Fills `d->ids` from the start. */
int discovery_read_ids(const struct discover_options *o, struct discovery *d, struct err *e);

/* ---- known_id.c ---- */

/* If the id of the start is a saga's or a framework's, moves the start to the id that people know,
 * if there is one. */
int discovery_prefer_known_id(const struct discover_options *o, struct discovery *d, struct err *e);

/* ---- rivals.c ---- */

/* If the topics come in families, such as prod.orders and dev.orders, moves the start to the family
 * that is meant, and marks the others. If it cannot tell, there is no start, and `twins` has the
 * choices. */
void discovery_choose_family(struct discovery *d, bool is_start_given);

/* Gives an objection to the topics whose records contradict those of the start with the same
 * ids. */
void discovery_find_look_alikes(struct discovery *d);

/* The same for one topic that has its `match`. It also objects if the topic belongs to a topic with
 * an objection. Returns true if there is one. */
bool discovery_is_look_alike(const struct discovery *d, struct found_topic *t);

/* ---- joins.c ---- */

/* Decides about all other topics, once `start` and `ids` are set: which have the same orders, and
 * which have copies of their records. */
void discovery_follow_orders(struct discovery *d);

/* For a topic such as payment-failed, returns the topic with orders that has another outcome of the
 * same step, such as payment-completed; or NULL. */
const struct found_topic *discovery_other_outcome(const struct discovery *d,
                                                  const struct found_topic *t);

/* Traces the empty topics that have such another outcome, once that has its paths. */
void discovery_join_empty_outcomes(struct discovery *d);

/* ---- parts.c ---- */

/* Traces the topics that have no order ids, but the ids of the parts on a traced topic. */
void discovery_join_replies(struct discovery *d);

/* Sets the `part` of a topic that has its guess, if a field is the id of one. */
void discovery_find_part(struct found_topic *t);

/* Sets the `part` of a topic in which some records have only the id of a saga. */
void discovery_find_saga(struct found_topic *t);

/* Returns the field with the number that customers know, or NULL. */
const struct sample_field *discovery_find_number(const struct found_topic *t, bool is_start);

/* ---- copies.c ---- */

/* True if its name or its records suggest a retry or dead letter topic. */
bool discovery_may_have_copies(const struct found_topic *t);

/* Returns true if the topic has copies, and traces it if these are copies of orders. */
bool discovery_test_for_copies(struct discovery *d, struct found_topic *t);

/* Finds the services in the names of retry and dead letter topics, and tells the two kinds apart.
 * The groups must be known. */
void discovery_explain_copies(struct discovery *d);

/* ---- paths.c ---- */

/* Gives each topic with orders its `guess`. */
int discovery_guess_formats(const struct discover_options *o, struct discovery *d, struct err *e);

/* Finds parts, numbers and spellings, and sets the `paths` of each topic with orders. It needs
 * their guesses. */
void discovery_choose_paths(struct discovery *d);

/* Fills `d->fields`, once the topics have their ranks. */
void discovery_propose_fields(struct discovery *d);

/* ---- kinds.c ---- */

/* The first needs the paths. The second returns a record's value for each of `d->kind_fields`, or
 * NULL if it has none. The third needs the endings and `d->fields`. */
void discovery_list_kind_fields(struct discovery *d);
const char **discovery_read_kinds(struct discovery *d, const struct message *m,
                                  const struct order_facts *facts, struct arena *scratch);
void discovery_choose_kind(struct discovery *d, int64_t now_ms);

/* True if the kinds wait for clearly different times in the step. */
bool discovery_separates_kinds(const struct discovery *d, const struct found_step *step);

/* ---- groups.c ---- */

/* Fills `d->groups`. */
int discovery_list_groups(const struct discover_options *o, struct discovery *d, struct err *e);

/* ---- flow.c ---- */

/* Adds the newest events of the topics with orders to `d->flow`. */
int discovery_read_flow(const struct discover_options *o, struct discovery *d, struct err *e);

/* Ranks the topics, decides which set no status and which follow another, and counts the steps. It
 * needs the groups. */
void discovery_judge_flow(struct discovery *d, int64_t now_ms);

/* True if neither the records of the topic nor its name, such as order-shipped, give a status. */
bool discovery_lacks_status(const struct found_topic *t);

/* True if the records of the topic have no timestamps, and nothing takes their place. */
bool discovery_lacks_time(const struct found_topic *t);

/* ---- endings.c ---- */

/* Gives each step of `d->flow` its ending. */
void discovery_guess_endings(struct discovery *d);
