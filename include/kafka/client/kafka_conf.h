#pragma once

#include "base/log.h"
#include "config/config.h"

/* The user's librdkafka properties, and the library's version. */

/* Logs which settings file shows a secret to all users, and which of the user's librdkafka
 * properties probably do not do what was meant. Removes those that variables KAFKA_PROPERTIES_*
 * have set and that are not for us: such a variable may belong to another program. Call it once,
 * before any client is created. `commits`: the program commits the offsets of what it reads. */
void kafka_conf_review(struct config *cfg, bool commits, const struct log *log);

/* The version of librdkafka that is in use, as text. */
const char *kafka_library_version(void);
