#pragma once

#include "config/args.h"

/* `monitor --help`, `monitor help NAME` and their other spellings, from the table of questions.
 * This is the function `answer_help` of struct arg_program. */
int help_answer(const struct arg_program *program, const struct arg *args, struct strbuf *out,
                struct err *e);
