#pragma once

#include <stdint.h>

/* A series of similar events, such as retries, which the rules judge as one. Pure. */

#define ACTIVITY_SPELL_MS (INT64_C(15) * 60 * 1000)

/* Something that happens again and again. It is over when it has not happened for 15 minutes. */
struct spell {
    int64_t first_ms, last_ms; /* 0: never */
    int64_t count;
    char why[600]; /* the reason of the last time, and the remedy if there is one, by the log */
};

/* Adds `count` cases that belong to the time `at_ms`. After ACTIVITY_SPELL_MS without one, a new
 * spell begins. */
void spell_add(struct spell *s, int64_t at_ms, int64_t count);
