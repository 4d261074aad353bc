#pragma once

#include "monitor/health/rule.h"

/* What dlq.c, which judges the refusals, shares with dlq_words.c. */

enum dlq_kind {
    DLQ_NONE_LATELY,
    DLQ_NONE_OPEN_LATELY, /* in a trace */
    DLQ_NO_LETTER_TOPIC,
    DLQ_MAY_BE_UNKNOWN,
    DLQ_NOT_COUNTED,
    DLQ_PARTIAL,
    DLQ_HOLE,
    DLQ_AT_WATCHER,
    DLQ_FLOOD_AT_MEMBER,
    DLQ_NOT_IN_STORE_YET,
    DLQ_ALL_PROCESSED,
    DLQ_ALL_DEALT_WITH,
    DLQ_LATE_LETTERS,
    DLQ_UNWRITTEN,
    DLQ_IN_DELETED_FILE,
    DLQ_BOOKED_LATE, /* it has a booking, and `count` includes the others */
    /* These have a cause. */
    DLQ_REFUSED,
    DLQ_OPEN_TOO_LONG,
};

void dlq_word(const struct figures *f, const struct problem *p, struct problem_words *w);
void dlq_name_part(const struct problem *p, struct problem_names *out);
