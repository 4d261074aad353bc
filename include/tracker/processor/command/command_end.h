#pragma once

#include <stdint.h>

#include "base/strbuf.h"
#include "tracker/processor/command/ignored_line.h"

/* How a process of the user's command has ended. Pure. */

enum command_end_kind {
    COMMAND_NOT_STARTED, /* the tracker could not make a process */
    COMMAND_EXITED,
    COMMAND_SIGNALED,
    /* The tracker has killed it for these reasons. */
    COMMAND_CLOSED_INPUT,
    COMMAND_CLOSED_OUTPUT,
    COMMAND_TOO_SLOW,
};

/* Why a process may have been too slow. This is a guess, and only for messages. */
enum command_silence {
    SILENCE_UNEXPLAINED,
    SILENCE_NO_ANSWERS, /* the command has printed something, but never an answer */
    SILENCE_UNREAD,     /* the process has not read its first request */
    SILENCE_OF_ONE,     /* only the other workers have ever answered */
    SILENCE_UNFLUSHED,
};

struct command_end {
    enum command_end_kind kind;
    int status;    /* COMMAND_EXITED */
    int signal;    /* COMMAND_SIGNALED */
    bool has_read; /* some of its input, so it has started */
    bool is_idle;  /* it seems to have ended because no order came; a guess */
    /* Only for the observer. */
    bool has_worked;           /* this or another process has answered a request */
    bool has_overtaken;        /* it has answered a request after its oldest open one */
    enum ignored_kind ignored; /* what it has printed in place of an answer to that one */
    /* COMMAND_TOO_SLOW. */
    int64_t timeout_ms;
    enum command_silence silence;
};

/* Appends words such as "ended with exit status 1". Errors store them, so they never change. */
void command_end_add_words(const struct command_end *end, struct strbuf *out);

/* Returns that guess in words, which errors store, too. For SILENCE_UNEXPLAINED and
 * SILENCE_NO_ANSWERS, it returns NULL. */
const char *command_end_advice(const struct command_end *end);
