#pragma once

#include <stddef.h>

#include "base/arena.h"
#include "order/order_format.h"

/* Copies that a service writes without a framework. Their facts are in headers, or in a JSON
 * wrapper around the original value, under names that the authors made up. record/letters/dialect.h
 * is the way to read them. All functions here are pure. */

enum copy_field {
    COPY_TOPIC,
    COPY_PARTITION,
    COPY_OFFSET,
    COPY_GROUP,
    COPY_ERROR,
    COPY_EXCEPTION,
    COPY_ATTEMPTS,
    COPY_FIELD_COUNT,
};

/* Returns the header whose name says best that it has this field, or NULL. */
const struct header *hand_made_find(const struct header *headers, size_t count,
                                    enum copy_field field);

/* True if a header's name says that it is about the original: x-original-topic, sourceTopic. */
bool hand_made_names_original(const struct header *h);

/* Returns the bytes of a text in base64 with either alphabet, in the arena, or NULL. */
const char *hand_made_from_base64(const char *encoded, size_t text_len, struct arena *arena,
                                  size_t *len);

/* What is in the value of a copy. */
struct wrapper {
    const struct header *members; /* texts and numbers, named as in "error.message" */
    size_t member_count;          /* 0 if the value says nothing about a failure */
    const char *value;            /* of the original; NULL if nothing is wrapped */
    size_t value_len;
    const char *key; /* of the original, or NULL */
};

/* The result lies in the arena and in the copy's value. */
struct wrapper hand_made_unwrap(const struct message *copy, struct arena *arena);
