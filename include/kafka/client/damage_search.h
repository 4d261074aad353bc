#pragma once

#include "kafka/client/kafka_internal.h"
#include "kafka/client/offset_probe.h"
#include "record/damaged_range.h"

/* Finds out, for every reader, where a damaged batch ends.
 *
 * librdkafka reports such a batch with its first offset, and then parses on at a wrong byte. So
 * nothing that follows in that partition can be trusted: no record, no error, and not the position
 * (2.0.2 and 2.16). A reader has to stop the partition, and start it again at an offset of its own.
 * If the wrong bytes look like an old message with a size below 4, librdkafka even aborts, before
 * any callback could prevent that: see docs/reference/troubleshooting.md.
 *
 * The batch's own header cannot be trusted either. But a broker answers each offset inside a
 * batch with that whole batch, so a binary search finds the first offset that gets another
 * answer. */

/* When the search is over, range.to is -1 only if Kafka has not answered. If range.to equals
 * range.from, the damage is gone: it arose on the network, or another replica leads now. */
struct damage_search {
    struct damaged_range range;
    bool is_over;
    int64_t began_ms;
    int64_t asked;
    int64_t batch;              /* its first offset; -1: the damage is not confirmed yet */
    int64_t inside;             /* the highest offset that is known to get this batch, */
    int64_t outside;            /* and the lowest that gets something else; -1: none is known */
    struct probe_answer beyond; /* what that one gets */
};

/* `m` is the error for which kafka_is_damage was true, and `position` the offset that the reader
 * wanted next. That may lie inside the batch. */
struct damaged_range damage_search_range(const rd_kafka_message_t *m, int64_t position);

struct damage_search damage_search_begin(const struct damaged_range *at);

/* Never waits. Returns true when the search is over. `probe` is of offset_probe_new_for_search. */
bool damage_search_turn(struct damage_search *s, struct offset_probe *probe);

/* Blocks for a whole search with a client of its own, and sets d->to. Any thread may call it. */
void damage_search_run(struct damaged_range *d, const struct config *cfg, const char *topic);
