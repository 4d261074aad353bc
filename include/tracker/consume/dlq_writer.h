#pragma once

#include "tracker/consume/lane.h"

/* Writes the dead letter of a record that has failed for good, and sends it until Kafka
 * acknowledges it. Without dead letters the record is dropped, or the tracker stops, as the user
 * chose. */

/* Gives the record up. Its reason and its error are in the slot. */
void dlq_writer_give_up(struct lane *lane, struct slot *slot, struct lane_env *env);

/* Sends the dead letter of the record, for the first time or again. */
void dlq_writer_send(struct lane *lane, struct slot *slot, struct lane_env *env);

/* Takes a report of the sink with a tag of this lane. One on an abandoned record is ignored. */
void dlq_writer_reported(struct lane *lane, struct lane_env *env, const struct sink_report *r);
