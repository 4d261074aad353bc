#pragma once

#include "base/err.h"
#include "base/log.h"
#include "config/config.h"
#include "record/lines/checkpoint.h"
#include "record/log/log_event.h"

/* A group whose orders code has processed is not simulated: its next orders would count as
 * processed, and nobody would have had them. */

/* What was done with the orders of a group before a tracker joins it. */
struct group_past {
    char processor[CHECKPOINT_PROCESSOR_SIZE]; /* as in struct checkpoint */
    int64_t records; /* before the committed offsets, as far as the topic still holds them */
    bool has_begun;  /* it has committed an offset of the topic */
};

/* Returns -1 with `e`, which says what to do, if a tracker with these settings would simulate
 * orders of a group whose orders `processor` has processed; else 0. Pure. */
int group_allows(const struct config *cfg, const char *processor, struct err *e);

/* Returns the warning for a tracker that may join: EVENT_GROUP_UNKNOWN, EVENT_GROUP_SIMULATED or
 * EVENT_NONE. Pure. */
enum log_event_id group_judge(enum processor_kind kind, const struct group_past *past);

/* Adds what Kafka tells within some seconds about the group of the settings to `past`. Returns
 * false without an answer. */
bool group_ask_past(const struct config *cfg, struct group_past *past);

/* Nothing replaces ${...} in the name of a group, and a new group gets all old orders again. So
 * such a name needs commits. The check returns 1 if it has some, 0 if Kafka has not answered within
 * some seconds, or -1 with `e`. */
bool group_has_placeholder(const struct config *cfg);
int group_check_name(const struct config *cfg, struct err *e);

/* Asks Kafka about the group of the settings, unless `recorded`, the processor in the state file,
 * says enough. Waits for some seconds at most, or until a stop is requested. Logs the warning, and
 * returns 0, or -1 with `e`, see group_allows. */
int group_check(const struct config *cfg, const char *recorded, const struct log *log,
                struct err *e);
