#pragma once

#include <stdint.h>

#include "base/log.h"
#include "config/config.h"
#include "kafka/onlooker/watch.h"
#include "port/processor.h"
#include "tracker/processor/command/command.h"
#include "tracker/processor/http/http.h"
#include "tracker/processor/simulate.h"

/* The processor that processor.kind selects. Zero it before processors_open. */
struct processors {
    struct command_observer observer; /* the caller may set it */
    struct simulate simulate;
    struct command *command;
    struct http *http;
    struct watch *watch;
};

/* Changes the settings as the processor needs them; call it once, after they are loaded. For an
 * endpoint it replaces the references (config/reference.h). For processor.kind: watch it notes the
 * group to watch, and names another group for the tracker. For a command it puts a UTF-8 locale
 * into the environment if there is none. Returns 0, or -1 with `e`. */
int processors_complete_settings(struct config *cfg, struct err *e);

/* Returns processor.url with its references, whose values may be secret, or "". */
const char *processors_written_url(void);

/* Checks that this build has the processor, and that its completed settings are usable. Returns 0,
 * or -1 with `e`. */
int processors_check(const struct config *cfg, struct err *e);

/* Repeats both steps on a copy, with the files as they are now. Returns 0, or -1 with `e`. */
int processors_check_again(const struct config *cfg, struct err *e);

/* Opens the processor after processors_check and fills `port`, which is valid until
 * processors_close. `cfg` and `log` must outlive it. When there are results, `wake_fd` or
 * command_wake_fd becomes readable. Returns 0, or -1 with `e`. */
int processors_open(struct processors *p, const struct config *cfg, int wake_fd,
                    const struct log *log, struct processor *port, struct err *e);

/* Waits until `deadline_ms` (monotonic) for running processes, then kills them. Frees all. */
void processors_close(struct processors *p, int64_t deadline_ms);
