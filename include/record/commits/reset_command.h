#pragma once

#include <stdint.h>

#include "base/strbuf.h"

/* Appends the shell command that moves a group's commit of one partition to `offset`. Pure. */
void reset_command_add(struct strbuf *out, const char *broker, const char *group, const char *topic,
                       int32_t partition, int64_t offset);
