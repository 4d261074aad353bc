#pragma once

#include <stddef.h>

/* What became of a record. */
enum record_outcome { RECORD_PROCESSED, RECORD_DEAD_LETTERED, RECORD_DROPPED };
#define RECORD_OUTCOME_COUNT (RECORD_DROPPED + 1)

/* The name of an outcome in the journal and in JSON, which must not change: "dead_lettered". */
const char *record_outcome_name(enum record_outcome outcome);

/* The same for people: "dead-lettered". */
const char *record_outcome_word(enum record_outcome outcome);

/* Why a record failed. */
enum record_reason {
    RECORD_REASON_NONE, /* it did not fail, or nobody knows why; its name is OTHER */
    RECORD_DESERIALIZE,
    RECORD_VALIDATE,
    RECORD_NULL_VALUE,
    RECORD_TOO_LARGE,
    RECORD_PROCESS,
    RECORD_TIMEOUT,
};
#define RECORD_REASON_COUNT (RECORD_TIMEOUT + 1)

const char *record_reason_name(enum record_reason reason);

/* The reason with this name, or RECORD_REASON_NONE if there is none. */
enum record_reason record_reason_find(const char *name, size_t len);
