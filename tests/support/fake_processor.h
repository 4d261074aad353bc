#pragma once

#include <stddef.h>
#include <stdint.h>

#include "port/processor.h"

/* A processor that answers as the test says. */

/* The answer to one attempt. Zeroed: it succeeds immediately. */
struct fake_answer {
    enum result_kind kind;
    bool later;       /* answered by next_result after `after_ms`; */
    int64_t after_ms; /* if < 0: only when the test calls fake_processor_answer */
    bool is_full;     /* the attempt is not accepted */
    int64_t retry_after_ms;
    bool is_over_quota;
    bool is_alone;
    bool was_interrupted;
    bool is_unsent;
    int status;
    int64_t handler_ms;
    enum result_hint hint;
    enum record_reason reason; /* 0: RECORD_PROCESS */
    const char *text;          /* NULL: "attempt N failed" */
};

struct fake_attempt {
    struct attempt attempt;
    struct fake_answer answer;
    int64_t due_ms;
};

struct fake_processor {
    /* The answer to the n-th attempt, counted from 0. After the last step each attempt gets
     * `otherwise`. */
    const struct fake_answer *steps;
    size_t step_count;
    struct fake_answer otherwise;
    /* If set, this function decides instead. */
    struct fake_answer (*decide)(void *ctx, const struct attempt *a);
    void *decide_ctx;

    size_t starts;
    size_t cancels;
    bool ignores_cancel;          /* answers cancelled attempts, too */
    struct fake_attempt *pending; /* in the order of their start */
    size_t pending_count;
};

struct processor fake_processor_port(struct fake_processor *p);

/* The next call of next_result answers the oldest attempt that waits for the test; the second
 * function: that for the record at `offset`. */
void fake_processor_answer(struct fake_processor *p, enum result_kind kind);
void fake_processor_answer_at(struct fake_processor *p, int64_t offset, enum result_kind kind);

void fake_processor_release(struct fake_processor *p);
