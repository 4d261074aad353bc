#pragma once

#include <stdint.h>

#include "base/arena.h"
#include "base/array.h"
#include "base/err.h"
#include "base/strbuf.h"

/* How much of the history an answer covers. This is judged here and nowhere else: verdict, reports,
 * metrics, screen, page and redrive only pass the result on. Pure. */

/* Lines that belong to the history, but that the monitor cannot get. A zeroed struct is empty. */
struct holes {
    ARRAY(const char *) texts; /* each names a file, and says why */
    int64_t until_ms;          /* such lines may have begun or ended anything before this time */
    struct arena arena;
};

/* The `until_ms` of a file that is older than all readable ones. The counts lack its orders, but it
 * can have ended none of the others. So the rules judge as if it had been deleted. */
#define HOLE_HIDES_NOTHING 0

[[gnu::format(printf, 3, 4)]] void holes_add(struct holes *h, int64_t until_ms, const char *fmt,
                                             ...);
void holes_release(struct holes *h);

/* Appends a line for standard error about each, except about one that `failure` names already. That
 * may be NULL. */
void holes_report(const struct holes *h, const struct err *failure, struct strbuf *out);

/* What was still open when its journal file left, during the last week. */
struct losses {
    int64_t refusals, waiting;
};

enum completeness_level {
    COMPLETENESS_WHOLE,   /* nothing is missing but the lines of the last moment */
    COMPLETENESS_HOLE,    /* all is read that will be, and that is not all */
    COMPLETENESS_READING, /* the answer will be better in a while */
    COMPLETENESS_MISSING, /* there is no journal or no store, so the answer is empty */
};

#define COMPLETENESS_WHY_SIZE 600

/* A zeroed struct is whole. */
struct completeness {
    enum completeness_level level;
    char why[COMPLETENESS_WHY_SIZE]; /* of a hole, or of what is missing; otherwise "" */
    int percent;                     /* of the reading; 100 only if it has ended */

    /* The answers have all that the journals said at this time, so a rule judges as of it. If
     * there is no such time, they are partial. */
    int64_t as_of_ms;
    bool is_partial;

    /* These hold at any level, so a hole is known while the rest is being read. */
    bool has_hole;
    int64_t hole_until_ms; /* as in struct holes */
    bool is_recent_only;   /* --no-history has left out the older orders */
    bool lacks_store;
    bool is_outgrown; /* the history needs more than monitor.index_max_mb */
    struct losses losses;
};

/* What the store knows of itself. The pointers are borrowed. */
struct completeness_facts {
    const char *no_store;   /* why there is none; or NULL */
    const char *no_journal; /* why not one file can be opened; or NULL */
    const struct holes *holes;
    int64_t as_of_ms;
    bool is_far_behind;
    int percent;
    bool is_recent_only;
    bool is_outgrown;
    struct losses losses;
};

struct completeness completeness_judge(const struct completeness_facts *facts);

/* "whole", "hole", "reading" or "missing", for programs. */
const char *completeness_name(const struct completeness *c);

static inline bool completeness_is_whole(const struct completeness *c)
{
    return c->level == COMPLETENESS_WHOLE;
}

/* True if the store has all that it can get, so that waiting would not help. */
static inline bool completeness_is_read(const struct completeness *c)
{
    return c->level != COMPLETENESS_READING && !c->lacks_store;
}

/* True if a line that cannot be read may have changed what the others say. */
static inline bool completeness_hole_may_hide(const struct completeness *c)
{
    return c->hole_until_ms != HOLE_HIDES_NOTHING;
}

/* True if the rules may raise an alarm by the answers. */
static inline bool completeness_can_judge(const struct completeness *c)
{
    return !c->is_partial;
}

/* Returns a count of the store's for a graph or an alert, or -1 if it would look like a recovery. A
 * hole may stay for weeks, and alerts must still fire for what is known. So only a zero is left out
 * then. Whoever asks with --no-history wants the counts of the latest orders, and gets them. */
int64_t completeness_count(const struct completeness *c, int64_t count);

/* Appends a sentence without its full stop about the losses, if there are any. */
void completeness_add_losses(const struct completeness *c, struct strbuf *out);
