#pragma once

#include "tracker/consume/lane.h"

/* The journal lines of a lane. Each goes into env->lines, and the lane's watermark notes what it
 * changes. A line is late if slot->line.is_late is set: the record then has an earlier line at its
 * place in the order of the offsets, perhaps in the journal of another tracker. */

/* Writes the line with the outcome of a settled record. Unless the line is late, the lane takes the
 * handle of the record's message. */
void lane_lines_write_outcome(struct lane *lane, struct slot *slot, struct lane_env *env);

/* Returns why the next line of the record calls it pending. */
enum pending_reason lane_lines_pending(const struct slot *slot, const struct lane_env *env);

/* Writes the line of a record that is deferred. All its further lines are late. */
void lane_lines_write_deferred(struct lane *lane, struct slot *slot, struct lane_env *env);

/* Writes the outcome of a deferred record that neither Kafka nor the lane has any more. */
void lane_lines_write_lost(struct lane *lane, struct lane_env *env, int64_t offset,
                           const char *why);

/* Writes the gap for a damaged batch that ends before `to`. The window is empty. */
void lane_lines_write_damage(struct lane *lane, struct lane_env *env, int64_t to);

/* Gives the last record with a line back to the source, and keeps its hash. */
void lane_lines_release_last(struct lane *lane, const struct lane_env *env);

/* Returns the hash of the last record that got a line since the last call, or 0. */
uint64_t lane_lines_take_hash(struct lane *lane, const struct lane_env *env);
