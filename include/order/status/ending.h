#pragma once

/* How an order has ended, if it has. No event closes an order: only a person does. */

enum ending { ENDING_OPEN, ENDING_DONE, ENDING_FAILED, ENDING_CLOSED };
#define ENDING_COUNT (ENDING_CLOSED + 1)

static inline const char *ending_name(enum ending ending)
{
    static const char *const names[ENDING_COUNT] = {"open", "done", "failed", "closed"};

    return names[ending];
}
