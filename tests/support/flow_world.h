#pragma once

#include <stddef.h>
#include <stdint.h>

#include "support/fake_clock.h"
#include "support/fake_journal.h"
#include "support/fake_log.h"
#include "support/fake_processor.h"
#include "support/fake_sink.h"
#include "support/fake_source.h"
#include "support/test.h"
#include "tracker/consume/consume.h"
#include "base/time_units.h"

#define WORLD_MAX_OFFSET 4096
#define WORLD_RUN        77 /* of the tracker from which a world inherits */

/* What the witness knows about a record, besides the batch of its outcome. */
struct world_record {
    uint32_t deferred_in; /* the batch of its first deferred line, 0: it has none */
    int attempts;
    int64_t ahead;     /* of a redriven record: how many offsets earlier it was the first time */
    bool has_ended;    /* it has an outcome, perhaps in a line that is not handed over yet */
    bool is_inherited; /* another tracker has deferred it */
    bool is_given_up;  /* by a person */
    bool is_elsewhere; /* another tracker has finished it */
};

/* The flow with fakes around it, and a witness that reads every journal line and checks every
 * stored offset. */
struct world {
    struct fake_clock clock;
    struct fake_source source;
    struct fake_sink sink;
    struct fake_processor processor;
    struct fake_journal journal;
    struct fake_log log;
    struct clock clock_port;
    struct source source_port;
    struct sink sink_port;
    struct processor processor_port;
    struct journal_port journal_port;
    struct log log_port;
    struct directives directives;
    int64_t paused_to_ms; /* wall clock */
    struct consume_policy policy;
    struct consume c;
    bool is_begun;
    struct arena arena; /* of the headers of redriven records */

    size_t scanned;                                           /* batches read by the witness */
    uint64_t journaled_in[FAKE_PARTITIONS][WORLD_MAX_OFFSET]; /* number of the batch, 0: not yet */
    int64_t last_journaled[FAKE_PARTITIONS];                  /* offset after the last line */
    size_t lines, processed, dead_lettered, dropped;          /* only lines with an outcome count */
    size_t late;                                              /* those of them that are late */
    struct world_record records[FAKE_PARTITIONS][WORLD_MAX_OFFSET];
    struct processor witnessed_port; /* what the flow gets instead of `processor_port` */
};

/* For cmocka: a world with usual settings, and retry.keep_trying: off. A test changes them before
 * world_begin. */
int world_set_up(void **state);
int world_tear_down(void **state);

/* Creates the flow. world_end releases it before the test ends. */
void world_begin(struct world *w);
void world_end(struct world *w);

/* Sets retry.keep_trying. The journal then keeps its positions as a real one does. */
void world_keep_trying(struct world *w, int64_t ms);

/* Sets retry.keep_trying to `off`. */
void world_count_attempts(struct world *w);

/* Another tracker has finished the records before `next`, except the deferred ones. */
void world_inherit(struct world *w, int32_t partition, int64_t next,
                   const struct deferred_set *deferred);

/* Adds valid orders to a partition. */
void world_add_orders(struct world *w, int32_t partition, int count);

/* Makes the last record of a partition one that a redrive has sent for an earlier offset. */
void world_make_redriven(struct world *w, int32_t partition, int64_t first_offset);

/* A person acts. A retry with offset -1 is for all records, and a pause of 0 ms resumes. */
void world_give_up(struct world *w, int32_t partition, int64_t offset);
void world_retry_now(struct world *w, int32_t partition, int64_t offset);
void world_pause(struct world *w, int64_t ms);

/* Fails if a person has forbidden this attempt. The witness of a world that keeps trying calls
 * it. */
void world_check_attempt(const struct world *w, const struct message *m);

/* Begins with `count` orders in partition 0 and runs until they have their lines. */
void world_begin_with_orders(struct world *w, int count);

/* One turn of the loop. Returns how long it may sleep, in milliseconds. */
int world_turn(struct world *w);

/* Runs turns until none is due immediately. */
void world_settle(struct world *w);

/* Runs for this time of the fake clock. */
void world_run_for(struct world *w, int64_t ms);

/* Runs until the flow ends. Returns the milliseconds this took; fails after `limit_ms`. */
int64_t world_run_to_end(struct world *w, int64_t limit_ms);

int64_t world_committed(const struct world *w, int32_t partition);

/* For `decide` of the processor: every attempt in partition 0 fails and is to be retried. */
struct fake_answer world_fail_in_partition_0(void *ctx, const struct attempt *a);
