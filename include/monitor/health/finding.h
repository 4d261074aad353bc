#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "monitor/health/figures.h"

/* How the rules word what they have found. Pure. */

/* A finding that is one phrase, such as "no gap in 15 min". */
struct health_finding finding_make(enum level level, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));

/* A rule that has nothing to judge by raises no alarm, but it has not passed either. */
struct health_finding finding_unjudged(struct health_finding found);

/* The finding of a rule that needs the whole history, while the store has only a part of it. */
struct health_finding finding_partial(void);

/* Puts the name of one tracker among several before the text of its finding. */
void finding_name_tracker(struct health_finding *found, const struct figures *tracker);

/* The parts of a finding for people who do not know the program. The texts are borrowed, and all
 * but `what` may be NULL or "". The page shows times in the reader's time zone, and hides commands
 * from those who cannot run them. So no part has a time of day, and only the remedy has
 * commands. */
struct alarm {
    enum level level;
    const char *what;
    int64_t since_ms;    /* wall clock; 0: unknown */
    int64_t until_ms;    /* if it is over; else 0 */
    bool waits;          /* orders wait since then: the lag, or `count` for the service */
    int64_t count;       /* the orders concerned; `what` names them unless they wait */
    bool is_minimum;     /* there may be more of them */
    const char *service; /* of a trace */
    const char *cause;
    const char *remedy;
    /* What a chat gets instead, if the remedy has a command with the text of an order. A chat
     * replaces some characters, and so would break the quoting of that command. */
    const char *chat_remedy;
};

/* Makes a finding with the text "WHAT since 14:05, 12 orders wait: CAUSE; REMEDY". */
struct health_finding finding_alarm(const struct figures *f, struct alarm alarm);

/* Appends the text of a finding as a chat may have it. */
void finding_add_for_chat(const struct health_finding *found, struct strbuf *out);

/* Like printf, for a part of an alarm. */
struct alarm_part {
    char text[FINDING_PART_SIZE];
};
struct alarm_part finding_part(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

/* Returns "at least " if more orders may wait than the lag says, and otherwise "". */
const char *finding_at_least(const struct figures *f);
