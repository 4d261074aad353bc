#pragma once

#include "record/lines/journal_line.h"
#include "tracker/consume/consume.h"

/* With `no_answer: reject`, no order may be sent twice. But a restart repeats an order whose dead
 * letter Kafka has not acknowledged, and those that have finished behind it. This remembers one
 * such order and their number, even after an outage has cost the tracker its partitions. Begins
 * zeroed. */
struct unwritten_letter {
    char name[ORDER_ID_SIZE + 48]; /* "8 orders, among them order A-1"; "": there is none */
    int32_t partition;
    int64_t offset;
};

/* Call it in each turn. Returns the name, or NULL. */
const char *unwritten_letter_find(struct unwritten_letter *l, const struct consume *c);

/* Call it for each record that gets its outcome. */
void unwritten_letter_settle(struct unwritten_letter *l, const struct message *m);
