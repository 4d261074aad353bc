#pragma once

#include "actions/doubts.h"

/* What a person was asked with --ask, and has answered. Pure. */

enum answer {
    ANSWER_HOLD,
    ANSWER_SEND,
    ANSWER_NEWEST, /* only for DOUBT_TWIN */
};

/* There is a question for each doubt. A series of --edit has one more, which comes last. */
#define QUESTION_OUTDATED DOUBTS
#define QUESTIONS         (DOUBTS + 1)

/* A series asks about these doubts even without --ask. */
#define SERIES_DOUBTS (DOUBT_BIT(DOUBT_STALE) | DOUBT_BIT(DOUBT_BOOKED))

/* A zeroed struct holds back each record with a doubt. */
struct consent {
    enum answer answers[QUESTIONS];
    unsigned waived;         /* the set of doubts that need no answer */
    bool asks_outdated;      /* an outdated event needs an answer */
    struct hash_table asked; /* the doubts of each refusal at that time */
};

/* Sets up the questions for a series of --edit. Without --ask, they are only about events that are
 * outdated, or may be outdated or booked. */
void consent_begin_series(struct consent *c, bool asks_all);

/* Returns the set of questions that the refusal needs. */
unsigned consent_find_questions(const struct consent *c, const struct doubt_facts *facts,
                                const struct refusal *r);

/* Notes that the questions are about this refusal, too. */
void consent_cover(struct consent *c, const struct doubt_facts *facts, const struct refusal *r);

/* Returns why the refusal must not be sent, or OBJECTION_NONE. */
enum objection consent_objection(const struct consent *c, const struct doubt_facts *facts,
                                 const struct refusal *r);

void consent_release(struct consent *c);
