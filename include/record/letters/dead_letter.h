#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "record/message.h"

/* A record for the dead letter topic: key, value and headers of the original, byte for byte, and
 * headers with the reason. Some of these have the names of KIP-1191, `__dlq.errors.*`. */

/* What a dead letter omits when the topic refuses a larger one. Each form also omits what the forms
 * before it omit, and has headers that say so. With topic and group names of usual length, the last
 * form is smaller than 4 KiB. */
enum dead_letter_form {
    DEAD_LETTER_WHOLE,
    DEAD_LETTER_WITHOUT_VALUE,
    DEAD_LETTER_WITHOUT_HEADERS, /* of the original; the error text is shorter, too */
    DEAD_LETTER_WITHOUT_KEY,
};

struct dead_letter_facts {
    const char *group;
    const char *error;                  /* written as printable text of 1 KiB at most */
    const char *summary;                /* see explanation.h; may be NULL */
    const char *order_id;               /* may be NULL */
    int64_t closed_ms;                  /* of the closing that has given the record up; or 0 */
    bool may_be_booked, is_unconfirmed; /* see struct explanation */
    enum record_reason reason;
    int attempts;
    int64_t first_failure_ms; /* wall clock */
    int64_t last_failure_ms;
    enum dead_letter_form form;
};

/* Fills `out` for `topic`. Headers and texts live in `arena`; key and value are borrowed from `m`.
 * Those of its headers that have names of ours are replaced. */
void dead_letter_build(const struct message *m, const struct dead_letter_facts *facts,
                       const char *topic, struct arena *arena, struct message *out);

/* Our tracker has taken the names of its headers from the share groups. */
enum dead_letter_writer { WRITER_OTHER, WRITER_TRACKER, WRITER_SHARE_GROUP };
enum dead_letter_writer dead_letter_writer_of(const struct message *m);

/* By these two, a redrive finds the closing of an order without a journal or a schema. */
#define DEAD_LETTER_ORDER_ID "dlq.order-id"
#define DEAD_LETTER_CLOSED   "dlq.closed-ms"

/* Returns one of them, or NULL. A dead letter STORED BY 0.13.0 can have them among the headers of
 * the original, and such a one does not count. */
const struct header *dead_letter_find_own(const struct message *m, const char *name);

/* True if it says in a header that the handler may have stored the record. In a dead letter that
 * was STORED BY 0.15.0, only the error says that: see booked.h. */
bool dead_letter_may_be_booked(const struct message *m);
bool dead_letter_is_unconfirmed(const struct message *m);

/* True if dead_letter_build writes headers of this name. */
bool dead_letter_writes(const char *name);

/* True if a dead letter with these headers omits a part of the record: it cannot be sent again. */
bool dead_letter_is_partial(const struct header *headers, size_t count);
