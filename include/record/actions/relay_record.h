#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "record/actions/action.h"
#include "record/actions/directives.h"
#include "record/log/hold_report.h"

/* The records in tracker.actions_topic. Each is one JSON object: an action as its file has it, or a
 * report of a tracker for the watcher. docs/reference/internals.md describes them. Pure. */

#define RELAY_RECORD_MAX_BYTES 65536
#define MEMBER_ID_SIZE         320

/* What a deferred line of a tracker says, masked as in its log. */
struct deferred_error {
    struct directive_record record;
    const char *text;
    const char *summary;     /* may be NULL */
    int64_t until_ms;        /* 0: not known */
    int64_t next_attempt_ms; /* 0: soon */
    bool may_be_booked;
};

/* A tracker's answer to the actions, and its reason for holding orders. A plain value. */
struct member_status {
    char tracker[64];            /* the id in its state file */
    char member[MEMBER_ID_SIZE]; /* Kafka's id for it; "": it is not in the group */
    int64_t obeys_to;            /* it obeys all actions before this offset of the topic */
    struct directive_hits hits;  /* since its last status */
    struct hold hold;
    int64_t worked_ms; /* as in struct hold_evidence */
    bool is_paused;
    bool gives_up_orders; /* see record/actions/order_rule.h */
};

enum relay_kind {
    RELAY_ACTION,
    RELAY_ERROR,
    RELAY_STATUS,
    RELAY_GREETING, /* shows a watcher that it may write */
    RELAY_FOREIGN,  /* of another group, program or version */
    RELAY_DAMAGED,
};

/* Only the member of its kind is set. Texts point into `document`. */
struct relay_record {
    enum relay_kind kind;
    struct action action;
    struct deferred_error error;
    struct member_status status;
    struct cJSON *document;
};

/* Appends the key of all records of this group. */
void relay_record_write_key(const char *topic, const char *group, struct strbuf *out);

/* Each appends a record and a newline. A very long note is cut. */
void relay_record_write_action(const struct action *a, struct strbuf *out);
void relay_record_write_error(const struct deferred_error *error, struct strbuf *out);
void relay_record_write_status(const struct member_status *status, struct strbuf *out);
void relay_record_write_greeting(struct strbuf *out);

/* Reads any bytes. `value` may be NULL. */
void relay_record_read(struct relay_record *r, const char *value, size_t len);
void relay_record_release(struct relay_record *r);
