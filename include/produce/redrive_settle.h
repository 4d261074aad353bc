#pragma once

#include "produce/redrive.h"

/* Decides about the dead letter that a redrive has just read, which is its member `record`. */

/* Returns false if the dead letter has to be sent. Otherwise it counts it, and leaves it open or
 * passes it. */
bool redrive_settle(struct redrive *r, struct redrive_partition *p, int64_t offset);

/* Counts the dead letter, and tells the witness. */
void redrive_count_letter(struct redrive *r, enum redrive_fate fate);
void redrive_count_at(struct redrive_place *place, const struct redrive_partition *p,
                      int64_t offset);

/* Returns the index of the topic to which the dead letter would go, and adds that if it is new. */
size_t redrive_topic_of_record(struct redrive *r);
