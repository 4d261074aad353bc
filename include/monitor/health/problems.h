#pragma once

#include <stdint.h>

#include "base/arena.h"
#include "base/array.h"
#include "monitor/health/rule.h"

/* The present problems in words, for the page and the chat. A problem is a rule together with its
 * service, status or cause. The rules judge them: see rule.h. One with `is_repeat` is not
 * worth a message of its own, but it is not over either. Pure. */

/* A zeroed struct is empty. It owns all texts, which are not safe to print. */
struct problems {
    ARRAY(struct alarm) all;         /* by source, and the worst of each source first */
    ARRAY(struct alarm) quiet;       /* these get no message */
    ARRAY(uint64_t) hidden;          /* the hashes of the keys of problems_hide */
    bool is_blind[PROBLEM_SOURCES];  /* it cannot judge now, so what it lacks may still go on */
    int64_t listed[PROBLEM_SOURCES]; /* how many were added, also beyond PROBLEMS_LISTED */
    struct arena arena;
};

/* Replaces the list by the problems of the figures, which must have their health. */
void problems_take(struct problems *list, const struct figures *f);
void problems_release(struct problems *list);

/* Finds what the problem with this key costs the shop, if the figures still have it. That asks the
 * store. */
void problems_weigh(const struct figures *f, int source, const char *key, struct stake *out);

/* For the sources: adds a copy. Add the worst first, because only PROBLEMS_LISTED are kept. */
void problems_add(struct problems *list, const struct alarm *p);

/* For the sources: the problem with this key is not listed, but it may go on. */
void problems_hide(struct problems *list, const char *key);

/* Returns the problem, or NULL. */
const struct alarm *problems_find(const struct problems *list, const char *key);

/* For an earlier problem that the list lacks: true if it may go on nevertheless. */
bool problems_may_hide(const struct problems *list, const struct alarm *earlier);
