#pragma once

#include <stddef.h>

#include "tracker/processor/command/exchange.h"
#include "tracker/processor/command/worker.h"

/* Finds where one answer of a command ends and the next begins. The protocol asks for one answer on
 * each line, but some programs print several answers on a line, one answer on several lines, or no
 * line end at all. All of these are understood. Pure. */

/* Takes the next text that may be an answer, and reads it into `answer`. Returns as
 * worker_next_line does. */
int framing_next_answer(struct worker_lines *l, struct exchange_answer *answer, const char **text,
                        size_t *len);

/* Ends the last line of a process that has ended. Returns true if the line lacked its newline. */
bool framing_end_line(struct line_reader *reader);
