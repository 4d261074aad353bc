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

struct invocation;

/* Fills `out` with the options for the installed instance that writes the journal with this number.
 * Returns a number that is the same for all journals of its consumer group, or -1 if the journal
 * belongs to no instance. */
typedef int instance_options_fn(const void *self, int journal, struct invocation *out);

/* What the commands have in common. A zeroed struct gives them no folder and no option. */
struct invocation {
    const char *folder;
    ARRAY(const char *) words;
    ARRAY(const char *) secrets; /* "VARIABLE=value", for the environment of a started program */
    struct arena arena;

    /* These are NULL if the user has named the settings. */
    instance_options_fn *instance_options;
    int (*journal_of_row)(const void *self, int row); /* see store_journal_of_row */
    const void *self;
};

/* Takes the name by which the monitor was started. After ./bin/monitor, as in a checkout, the
 * printed commands begin with ./bin/ too. An installed program has no path or an absolute one, and
 * then they have none. */
void invocation_set_name(struct invocation *i, const char *name);

/* Adds an option such as -c or --events. The journals must come last. */
void invocation_add(struct invocation *i, const char *option, const char *value);

/* Adds the settings of this program, except those of the web UI and the chat. `given` has the words
 * of its -c, -F, -s and -X. */
void invocation_add_settings(struct invocation *i, const struct config *cfg,
                             const struct arg_list *given);

void invocation_release(struct invocation *i);

/* Appends a command for a shell, which is safe to print. `arguments` are appended as they are. `i`
 * may be NULL. */
void command_print(const struct invocation *i, const char *program, const char *arguments,
                   struct strbuf *out);

/* The same for a command that needs the settings of the tracker which writes a journal. */
void command_print_for(const struct invocation *i, int journal, const char *program,
                       const char *arguments, struct strbuf *out);

/* Returns the number that instance_options_fn has for the journal, or -1. */
int command_group_of(const struct invocation *i, int journal);

/* Words for people around a command of the monitor, such as HINT("see ", "overdue", " for a list").
 * The commands are only the arguments. Each member may be NULL. */
struct hint {
    const char *before, *command, *after, *next_command;
};
#define HINT(...) ((struct hint){.before = __VA_ARGS__})

/* Appends the words, and gives each command the options that it needs. `i` may be NULL. */
void command_add_hint(const struct invocation *i, struct hint hint, struct strbuf *out);

/* Starts the program at `path` as shell_command_start_program does, with both of its outputs in
 * `output`. It leaves out the arguments that are NULL. */
pid_t command_start(const struct invocation *i, const char *path, const char *const *arguments,
                    size_t count, int input, int output);
