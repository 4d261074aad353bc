#pragma once

#include <stdint.h>

#include "record/actions/action.h"

/* A dismissal says that nobody will repair a refused record, and a later action can take it back.
 * This module finds the dismissal that holds, among the lines of the file of dismissals. Pure. */

#define DISMISSAL_PLACE_SIZE 288

/* Writes the place of a record as dismissals name it: "orders/0 @17". */
void dismissal_place(char out[DISMISSAL_PLACE_SIZE], const char *topic, int32_t partition,
                     int64_t offset);

/* Returns the dismissal of a dead letter as it was at `until_ms`, or NULL if there was none or it
 * was taken back. */
const struct action *dismissals_of_dead_letter(const struct actions *all, const char *place,
                                               int64_t until_ms);

/* The same for a record that this service has refused. A service that is NULL equals any other. */
const struct action *dismissals_of_record(const struct actions *all, const char *place,
                                          const char *service, int64_t until_ms);
