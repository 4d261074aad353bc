#pragma once

#include <pthread.h>

#include "record/lines/journal_line_write.h"
#include "tracker/consume/failure_news.h"
#include "tracker/processor/command/command.h"

/* What a person sees if both output streams of the tracker are one terminal:
 *
 *     21:07:13  ERROR  the handler crashed (exit status 1); 3 orders wait       news
 *         | SyntaxError: expected ':'
 *         Repair it. The tracker starts it again by itself.
 *     21:07:43  ERROR  8 more crashes: SyntaxError: expected ':'                a reminder
 *     21:08:02  the handler works again                                         the end
 *
 *   view.c           chooses between news and reminders, and writes them
 *   view_handler.c   words what happens to the handler and to orders
 *   view_log.c       words the other entries of the log
 *
 * The console adds the processed orders. No stored text depends on the view. Any thread may log;
 * all other functions are for the flow's thread. None waits for the terminal. */

struct consume;

#define VIEW_REMINDER_MS 30000
#define VIEW_TROUBLES    16

/* Each has limits of its own, so that a flood of refusals hides no outage. */
enum view_subject { VIEW_HANDLER, VIEW_REFUSALS, VIEW_OTHERS, VIEW_SUBJECTS };

/* One failure in words. Texts need not be safe to print. */
struct view_report {
    enum view_subject subject;
    enum log_level level;
    const char *one, *many; /* static; what a reminder counts, such as "crash" and "crashes" */
    const char *cause;      /* tells the kinds of failure apart, and is in the reminder */
    const char *headline;
    const char *lines;           /* that the handler has written; may be NULL */
    const char *remedy;          /* may be NULL */
    bool is_of_new_order;        /* it is news even if its cause is known */
    const struct log_event *end; /* the failure lasts until this event; may be NULL */
};

/* A kind of failure that has not ended. `one` is NULL in an unused place. */
struct view_trouble {
    enum log_level level;
    const char *one, *many;
    const struct log_event *end;
    uint64_t hash;
    char cause[200];
    bool has_others; /* the count includes causes that have found no place */
    int64_t count;   /* that no line has shown yet */
    int64_t since_ms, seen_ms;
};

/* The caller sets the first part, and zeroes the rest. Times are monotonic. */
struct view {
    int fd;
    bool has_colors;
    const struct clock *clock;
    enum processor_kind handler;
    int64_t stop_ms;  /* how long a stop waits for orders */
    int64_t waiting;  /* the orders that are read and unfinished; the caller keeps it current */
    int64_t retrying; /* those of them that have failed; likewise */
    pthread_mutex_t lock;

    struct view_ledger {
        struct failure_news news;
        struct view_trouble troubles[VIEW_TROUBLES];
        int64_t reminder_ms; /* 0: none is due */
    } ledgers[VIEW_SUBJECTS];
    bool is_stopping;

    /* Of view_handler.c. */
    bool is_handler_down;    /* as opposed to single orders that fail */
    bool has_recovered;      /* which no line has said yet */
    bool awaits_suspect;     /* the last news was a crash */
    const char *ignored;     /* static; why a line of the command was no answer, or NULL */
    bool has_ignored_answer; /* such a line began with a brace, since the last timeout */
    struct failure_news recoveries;
};

/* ---- view.c ---- */

/* Each shows a sentence: with the time, without it, or below the last news. */
void view_say(const struct view *v, enum log_level level, const char *text);
void view_say_plain(const struct view *v, const char *text);
void view_say_more(const struct view *v, const char *text);

/* Shows a failure and returns true, or counts it for the next reminder. */
bool view_report(struct view *v, const struct view_report *r);

/* Both are about the troubles that last until `end`, which may be NULL. After view_end, their next
 * failure is news again. */
bool view_has_trouble(struct view *v, enum view_subject subject, const struct log_event *end);
void view_end(struct view *v, enum view_subject subject, const struct log_event *end);

/* Call it in each turn. view_flush shows the counts that remain. */
void view_tick(struct view *v, bool is_stopping);
void view_flush(struct view *v);

/* ---- view_handler.c ---- */

struct command_observer view_observer(struct view *v);
void view_count_orders(struct view *v, const struct consume *c); /* call it in each turn */
void view_attempt(struct view *v, const struct seen_attempt *a);
void view_refusal(struct view *v, const struct record_line *line);
void view_ignored_line(struct view *v, const char *line);
void view_show_recovery(struct view *v);

/* Appends a stored error as the view shows it. */
void view_add_error(const struct view *v, const char *error, struct strbuf *out);

/* ---- view_log.c ---- */

/* `write` of a struct log. */
void view_log(void *view, const struct log_entry *entry);
