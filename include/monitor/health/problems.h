#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/arena.h"
#include "base/array.h"
#include "monitor/health/rule.h"

/* The present problems in words, for the page and the chat. A problem is a rule together with its
 * service, status or cause. The rules judge them: see rule.h. Pure. */

/* Where a problem comes from: the number of its rule, or this one for a note. */
#define PROBLEM_OF_NOTE HEALTH_RULES
#define PROBLEM_SOURCES (HEALTH_RULES + 1)

struct worded_problem {
    int source;
    enum alarm_id id;
    const char *key;  /* "services/shipping": the same for as long as the problem lasts */
    const char *name; /* for later messages, so without counts: "shipping is stuck" */
    const char *end;  /* says that things work again: "The service shipping keeps up again" */
    const char *list; /* the page's address of its orders: "?orders&waits_for=shipping"; or NULL */

    /* Its `level`, `text` and `count`. With LEVEL_OK, it is only a note. With `is_repeat`, it is
     * not worth a message of its own, but it is not over either. */
    struct health_finding finding;
    bool has_widened; /* as in struct problem; only the parts of a rule have it */

    /* From this time of the wall clock on, the source may leave the problem out although it goes
     * on. 0: never. */
    int64_t reported_until_ms;
};

/* A zeroed struct is empty. It owns all texts, which are not safe to print. */
struct problems {
    ARRAY(struct worded_problem) all;   /* by source, and the worst of each source first */
    ARRAY(struct worded_problem) quiet; /* these get no message */
    ARRAY(uint64_t) hidden;             /* the hashes of the keys of problems_hide */
    bool is_blind[PROBLEM_SOURCES];     /* it cannot judge now, so what it lacks may still go on */
    int64_t listed[PROBLEM_SOURCES];    /* how many were added, also beyond PROBLEMS_LISTED */
    struct arena arena;
};

/* Replaces the list by the problems of the figures, which must have their health. */
void problems_take(struct problems *list, const struct figures *f);
void problems_release(struct problems *list);

/* Finds what the problem with this key costs the shop, if the figures still have it. That asks the
 * store. */
void problems_weigh(const struct figures *f, int source, const char *key, struct stake *out);

/* For the sources: adds a copy. Add the worst first, because only PROBLEMS_LISTED are kept. */
void problems_add(struct problems *list, const struct worded_problem *p);

/* For the sources: the problem with this key is not listed, but it may go on. */
void problems_hide(struct problems *list, const char *key);

/* Returns the problem, or NULL. */
const struct worded_problem *problems_find(const struct problems *list, const char *key);

/* For an earlier problem that the list lacks: true if it may go on nevertheless. */
bool problems_may_hide(const struct problems *list, const struct worded_problem *earlier);
