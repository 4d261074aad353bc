#pragma once

#include <stddef.h>
#include <sys/types.h>

#include "base/arena.h"
#include "base/array.h"
#include "base/strbuf.h"
#include "config/args.h"

/* Makes every command that the monitor prints or starts. Such a command must find the journals and
 * the settings of this monitor, and anybody may read it: on the page, or in the output of ps. So
 * its words never have a secret. */

/* What the commands have in common. A zeroed struct gives them no folder and no option. */
struct invocation {
    const char *folder;
    ARRAY(const char *) words;
    ARRAY(const char *) secrets; /* "VARIABLE=value", for the environment of a started program */
    struct arena arena;
};

/* Takes the name by which the monitor was started. After ./bin/monitor, as in a checkout, the
 * printed commands begin with ./bin/ too. An installed program has no path or an absolute one, and
 * then they have none. */
void invocation_set_name(struct invocation *i, const char *name);

/* Adds an option such as -c or --events. */
void invocation_add(struct invocation *i, const char *option, const char *value);

/* Adds the settings of this program. `given` has the words of its -c, -F, -s and -X. */
void invocation_add_settings(struct invocation *i, const struct config *cfg,
                             const struct arg_list *given);

void invocation_release(struct invocation *i);

/* Appends a command for a shell, which is safe to print. `arguments` are appended as they are. `i`
 * may be NULL. */
void command_print(const struct invocation *i, const char *program, const char *arguments,
                   struct strbuf *out);

/* Appends a text for people that names commands such as "monitor refused", and gives each the
 * options that it needs. `i` may be NULL. */
void command_add_hint(const struct invocation *i, const char *text, struct strbuf *out);

/* Starts the program at `path` as shell_command_start_program does, with both of its outputs in
 * `output`. It leaves out the arguments that are NULL. */
pid_t command_start(const struct invocation *i, const char *path, const char *const *arguments,
                    size_t count, int input, int output);
