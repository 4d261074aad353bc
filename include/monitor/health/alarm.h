#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/strbuf.h"
#include "monitor/health/alarm_id.h"
#include "text/format.h"

/* An alarm is a problem that a rule has found, with its words and its names. The verdict, the
 * screen, the reports, the banner and the chat all get this one type. A note is an alarm that does
 * not count for the verdict. Pure. */

struct figures;

enum level { LEVEL_OK, LEVEL_UNKNOWN, LEVEL_WARN, LEVEL_CRIT, LEVELS }; /* in order of severity */

/* Alarms of the same level are listed in this order. */
enum {
    HEALTH_DISK, /* a full one is the cause of the others */
    HEALTH_FRESHNESS,
    HEALTH_PROCESSOR, /* before the rules that fail because of it */
    HEALTH_PROGRESS,
    HEALTH_SERVICES,
    HEALTH_SUCCESS,
    HEALTH_ERRORS,
    HEALTH_DLQ,
    HEALTH_ASSUMED,
    HEALTH_LATENCY,
    HEALTH_INTEGRITY,
    HEALTH_INCIDENTS,
    HEALTH_OVERDUE,
    HEALTH_READER,
    HEALTH_SETUP,
    HEALTH_RULES,
};

/* Where an alarm comes from: the number of its rule, or this one for a note. */
#define PROBLEM_OF_NOTE HEALTH_RULES
#define PROBLEM_SOURCES (HEALTH_RULES + 1)

/* What a rule finds, without any text. A rule that finds nothing wrong returns one too, with
 * LEVEL_OK, whose kind says why all is well. */
struct problem {
    int kind; /* each rule has an enum of its own */
    enum level level;
    bool counts;        /* for the verdict */
    enum level at_once; /* up to this level the verdict rises without delay: struct verdict */

    int64_t since_ms; /* wall clock; 0: unknown */
    int64_t until_ms; /* if it is over; else 0 */
    int64_t ends_ms;  /* if a person has planned its end; else 0 */
    int64_t count;    /* the orders concerned */
    bool is_halt;     /* it keeps orders from being handled */
    bool waits;       /* they wait since then */
    bool is_minimum;  /* there may be more of them */
    bool is_of_group; /* each tracker of the consumer group counts the same ones */
    int64_t records;  /* another number, if the words of the kind name one */

    bool is_unseen;   /* since then, the monitor cannot see what becomes of orders */
    bool is_over;     /* it was an alarm, and now is a note */
    bool is_symptom;  /* it has a cause, which another rule may find */
    bool is_repeat;   /* another alarm says it better: screen and page leave this one out */
    bool is_unjudged; /* it is OK only because there was nothing to judge by */
    bool is_absent;   /* the rule does not apply; then it is a repeat, too */
    bool is_blind;    /* a file cannot be read: the verdict is at least UNKNOWN */

    /* It has spread from a part of the shop to more of it. The chat gets one message about that. */
    bool has_widened;

    /* From this time on, its rule may leave it out although it goes on. 0: never. */
    int64_t reported_until_ms;

    /* What it is about. The kind says which of these are set. They point into the figures, and
     * end with them. */
    const struct service *service;
    const struct inbox_cause *cause;
    const struct late_booking *booking;
    int64_t more_bookings;
    const struct incident *incident;
    const struct status_summary *status;
    double value, limit;
};

#define ALARM_PART_SIZE 600

/* What a chat gets where the other words do not suit it. Texts are constants, or NULL. */
struct chat_wording {
    const char *what;    /* instead of one that only an operator understands */
    const char *remedy;  /* instead of one that needs a terminal; may be "" */
    const char *subject; /* instead of the rule's */
    enum alarm_id id;    /* it decides how the end is announced */
};

struct alarm {
    struct problem problem; /* of a note, only `kind` is set: see enum note_kind */
    int source;

    /* Only the lists of problems.h and concerns.h set the first three. Each may be NULL. */
    const char *key;       /* "services/shipping": the same for as long as the problem lasts */
    const char *name;      /* for later messages, so without counts: "shipping is stuck" */
    const char *end;       /* says that things work again: "The service shipping keeps up again" */
    const char *list;      /* the page's address of its orders: "?orders&waits_for=shipping" */
    const char *chat_list; /* the same without the words of an error, if `list` may have them */

    /* Of several trackers: see joint_alarm.h. */
    const struct figures *tracker; /* the worst one; NULL if the figures of all are worse */
    bool is_joint;                 /* the texts and the count are also about other trackers */
    char trackers[104];            /* the names before the texts; "": they are about all */

    char text[720];        /* room for the reason of an outage and its remedy */
    char screen_text[800]; /* the same with keys instead of shell commands */
    char short_text[720];  /* of a note: the same without the options of commands */

    size_t screen_facts_len; /* so much of it says what has happened, and why */
    const char *screen_hint; /* what the screen says after that if room is short; or NULL */

    /* The parts of `text`, as in struct problem_words; "" or 0 where it has none. A note has
     * only `what`, which is its text for the banner. */
    char what[ALARM_PART_SIZE], cause[ALARM_PART_SIZE], remedy[ALARM_PART_SIZE];
    char banner_remedy[ALARM_PART_SIZE]; /* without commands */
    size_t remedy_at; /* where `text` has the "; " before the remedy; 0: nowhere */
    struct chat_wording chat;
    char chat_text[ALARM_PART_SIZE]; /* `cause`, or a note's `short_text`, without its quote */
    char chat_redrive[ALARM_PART_SIZE];
    char service[256];
    const void *about; /* see struct problem_words; it is only compared, within the same figures */
    int64_t sum_since_ms, sum_count; /* see struct problem_words */
    uint64_t fault;                  /* see fault.h; 0: it is no outage */
};

struct alarm alarm_of(const struct figures *f, int rule, const struct problem *p);

/* An alarm that is one phrase, and that no rule has found. */
[[gnu::format(printf, 2, 3)]] struct alarm alarm_make(enum level level, const char *fmt, ...);

/* Puts the names of some trackers among several before the texts of their alarm. */
void alarm_name_trackers(struct alarm *found, const char *names);

/* Takes the shell commands out of `cause` and `remedy`, for the banner of the web UI. */
void alarm_drop_commands(struct alarm *found);

/* Appends " since 14:05, 12 orders wait", as far as that is known, or a planned end as in " until
 * 14:30". `moment` writes a time. */
void alarm_add_extent(const struct figures *f, const struct alarm *found,
                      struct text_buffer (*moment)(const struct figures *f, int64_t ms),
                      struct strbuf *out);

/* Like printf, for a part of an alarm. */
struct alarm_part {
    char text[ALARM_PART_SIZE];
};
[[gnu::format(printf, 1, 2)]] struct alarm_part alarm_part(const char *fmt, ...);
