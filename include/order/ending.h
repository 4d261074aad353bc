#pragma once

/* How an order has ended, if it has. */

enum ending { ENDING_OPEN, ENDING_DONE, ENDING_FAILED };
#define ENDING_COUNT (ENDING_FAILED + 1)

static inline const char *ending_name(enum ending ending)
{
    static const char *const names[ENDING_COUNT] = {"open", "done", "failed"};

    return names[ending];
}
