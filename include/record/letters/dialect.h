#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "order/order_format.h"
#include "record/letters/explanation.h"

/* A copy is a record on a retry or dead letter topic. Each framework has a dialect of its own in
 * which a copy says where it came from and why it failed. All functions here are pure. */

#define DIALECT_TEXT_MAX_BYTES 1024
#define DIALECT_CONNECT        "connect"
#define DIALECT_HAND_MADE      "hand-made"
#define DIALECT_SMALLRYE_RETRY "smallrye-retry"

/* What a copy says about itself. Texts are valid UTF-8, lie in the arena, and are NULL if the copy
 * does not have them. */
struct copy_facts {
    const char *dialect;   /* such as "spring" or "hand-made"; NULL if the copy says nothing */
    const char *topic;     /* of the original */
    bool is_topic_certain; /* a member called "topic", for example, may mean anything */
    int32_t partition;     /* -1 unless both partition and offset are known */
    int64_t offset;        /* the same */
    const char *group;     /* the consumer group that gave up */
    const char *error;     /* see record/letters/cause.h */
    const char *raw_error; /* the same, but not decoded */
    const char *summary;   /* of one of our trackers: see explanation.h */
    bool may_be_booked;    /* likewise */
    bool is_unconfirmed;   /* likewise */
    const char *stack;     /* its stack trace as it is, of any length, and borrowed from the copy */
    size_t stack_len;
    const char *exception; /* the class of the exception's cause */
    int attempts;          /* that have failed; 0 if unknown */
    const char *wrapped;   /* the bytes of the original value, if the copy's value only wraps it */
    size_t wrapped_len;
    const char *wrapped_key; /* the original key, if the wrapper has it */
};

/* Reads the headers of a copy and, if they are in no known dialect, its value. */
void dialect_read(const struct message *copy, struct arena *arena, struct copy_facts *facts);

/* Returns the summary, and as the detail the stack trace or a long error. */
struct explanation dialect_explain(const struct copy_facts *facts, struct arena *arena);

/* For a copy that names a topic which the caller does not follow. Returns true if the copy
 * certainly belongs to that topic. Otherwise removes topic and place from the facts, so that the
 * copy is matched by its content: no refusal may be hidden because of a guess. */
bool dialect_settle_other_topic(struct copy_facts *facts);

/* Reads the order in a copy, by the format of the topic that the original is on. `original` becomes
 * the copy with the key and value of the original, as far as they are known. Returns false if no id
 * can be read; `order` is then empty. */
bool dialect_read_order(const struct message *copy, const struct copy_facts *facts,
                        const struct order_format *format, struct arena *arena,
                        struct message *original, struct order_facts *order);

/* A copy that names no topic need not be of the topic whose format has read it. The first function
 * says whether `order` lacks something that a record of this format has. The second says whether
 * the format of another topic has then read more of the same copy. */
bool dialect_order_is_partial(const struct order_facts *order, const struct order_format *format);
bool dialect_order_is_fuller(const struct order_facts *other, const struct order_facts *order);

/* True if dialect_read_order could find an original with this stable_hash inside the copy's value,
 * with whichever format. */
bool dialect_wraps(const struct message *copy, uint64_t hash);

/* True if a known dialect adds a header of this name when a record fails. */
bool dialect_is_failure_header(const char *name);
