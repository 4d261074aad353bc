#pragma once

#include "config/config.h"
#include "order/detect/order_detect.h"

/* Prints what --detect has found, in a topic or in a file. */

#define PROPOSAL_SAMPLE_MAX 1000 /* records */

/* Returns 0, or -1 with `e` if the output would spoil the settings file to which it goes. */
int proposal_check_output(const struct config *cfg, struct err *e);

/* `sample` has the records that `detect` has seen. Returns 0; 1 if there was nothing to look at; or
 * -1 with `e`. */
int proposal_print(const struct config *cfg, struct order_detect *detect,
                   struct other_events *sample, struct order_source source, struct err *e);
