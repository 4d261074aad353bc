#pragma once

#include <pthread.h>

#include "base/array.h"
#include "record/lines/journal_line_write.h"
#include "record/log/crash_cause.h"
#include "tracker/consume/report/failure_news.h"
#include "tracker/consume/report/unfinished.h"
#include "tracker/processor/command/command.h"

/* What a person sees if both output streams of the tracker are one terminal:
 *
 *         | KeyError: 'vat'                                                  standard error
 *     21:07:13  ERROR  the handler crashed (exit status 1): KeyError: 'vat'  news
 *         Repair it. The tracker restarts the handler by itself.
 *     21:07:43  ERROR  8 more crashes: KeyError: 'vat'                       a reminder
 *     21:08:02  the handler works again                                      the end
 *     processed 40  retrying 0  refused 1  unconfirmed 0                     the status area
 *     refused: unknown product LAMP-9
 *
 *   view.c           chooses between news and reminders, and writes them
 *   view_command.c   words how a command has ended, and what it has printed in place of an answer
 *   view_stderr.c    shows the command's standard error
 *   view_orders.c    words what happens to orders, and decides when the handler works again
 *   view_status.c    words the status area, and knows which causes still hold
 *   view_log.c       words the other entries of the log
 *
 * The console adds the processed orders. No stored text depends on the view. Any thread may log;
 * all other functions are for the flow's thread. None waits for the terminal. */

#define VIEW_REMINDER_MS 30000
#define VIEW_TROUBLES    16
#define VIEW_BLOCKS      1024
#define VIEW_OUTCOMES    64

/* Each has limits of its own, so that a flood of refusals hides no outage. */
enum view_subject { VIEW_HANDLER, VIEW_REFUSALS, VIEW_REPEATS, VIEW_OTHERS, VIEW_SUBJECTS };

/* One failure in words. Texts need not be safe to print. */
struct view_report {
    enum view_subject subject;
    enum log_level level;
    const char *one, *many;      /* static; what a reminder counts, such as "crash" and "crashes" */
    const char *cause;           /* tells the kinds of failure apart, and is in the reminder */
    const char *headline;        /* NULL: it is only counted */
    const char *quote;           /* a line that the handler has written; may be NULL */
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
    bool has_others; /* the count includes other words than `cause` */
    int64_t count;   /* that no line has shown yet */
    int64_t since_ms, seen_ms;
};

/* The standard error of one worker. */
struct view_stream {
    struct strbuf block;       /* lines that are safe to print, and not shown yet */
    int64_t begun_ms, line_ms; /* of its first and its last line */
    struct crash_cause cause;
};

struct view_stderr {
    ARRAY(struct view_stream) streams; /* by worker */
    struct view_block {
        uint64_t hash;
        int64_t shown_ms;
    } known[VIEW_BLOCKS];
    char error[CRASH_LINE_SIZE]; /* the last line that has sounded like one */
    int64_t error_ms;
    int64_t flood_end_ms; /* both counts are of the time until then */
    int64_t shown_lines, cut_lines;
};

/* What the second row of the status area may show. */
struct view_cause {
    int64_t number;    /* a later cause has a higher one; 0: the place is unused */
    const char *label; /* static, such as "refused" */
    const char *hint;  /* static; it follows the text even if that is cut; may be NULL */
    char text[400];    /* safe to print */
};

struct view_status {
    int64_t processed, refused, unconfirmed; /* the events that have their journal line */
    int64_t last_number;
    struct view_fault {
        uint64_t fault; /* of the error as the flow keeps it */
        struct view_cause cause;
    } failures[ERROR_TALLY_CAUSES];
    /* The latest refused or unconfirmed events that were not processed since. */
    struct view_event {
        uint64_t place, event; /* two hashes, by either of which it is recognized */
        struct view_cause cause;
    } outcomes[VIEW_OUTCOMES];
};

/* The caller sets the first part, and zeroes the rest. Times are monotonic. */
struct view {
    int fd;
    bool has_colors;
    bool has_status_area;
    const struct clock *clock;
    enum processor_kind handler;
    const char *url; /* processor.url as the user has written it */
    int64_t stop_ms; /* how long a stop waits for orders */
    pthread_mutex_t lock;

    struct view_ledger {
        struct failure_news news;
        struct view_trouble troubles[VIEW_TROUBLES];
        int64_t reminder_ms; /* 0: none is due */
    } ledgers[VIEW_SUBJECTS];
    bool is_stopping;
    struct view_stderr errors;
    struct view_status status;

    /* Of view_orders.c. */
    int64_t waiting; /* the events that are read and unfinished */
    struct unfinished_tally open;
    int64_t count_due_ms;  /* of `open` */
    bool has_failed_start; /* that was the last failure, so no order is to blame */
    bool has_recovered;    /* a success suggests that, and no failure has followed */
    struct failure_news recoveries;
    char last_error[400]; /* of an order that may still fail; or "" */
    int last_status;      /* of that response; or 0 */

    /* Of view_command.c. */
    bool awaits_suspect;       /* the last news was a crash */
    enum ignored_kind ignored; /* why a line of the command was no answer */
    char json_fault[80];       /* of the last such line that was IGNORED_BROKEN */
};

/* ---- view.c ---- */

/* Writes whole lines that are safe to print. */
void view_write(struct view *v, const struct strbuf *lines);

/* Each shows a sentence: with the time, without it, or below the last news. */
void view_say(struct view *v, enum log_level level, const char *text);
void view_say_plain(struct view *v, const char *text);
void view_say_more(struct view *v, const char *text);

/* Returns the columns of the terminal. */
int view_width(const struct view *v);

/* Shows a failure and returns true, or counts it for the next reminder. */
bool view_report(struct view *v, const struct view_report *r);

/* Shows the counts of a subject now. */
void view_remind(struct view *v, enum view_subject subject);

/* Both are about the troubles that last until `end`, which may be NULL. After view_end, their next
 * failure is news again. */
bool view_has_trouble(struct view *v, enum view_subject subject, const struct log_event *end);
void view_end(struct view *v, enum view_subject subject, const struct log_event *end);

/* Call it in each turn. */
void view_tick(struct view *v, bool is_stopping);

/* Shows the lines and counts that remain, and removes the status area. Call it when the workers
 * have ended. */
void view_close(struct view *v);

/* ---- view_command.c ---- */

struct command_observer view_command_observer(struct view *v);

/* Appends why a line of the command was no answer. */
void view_command_add_verdict(const struct view *v, enum ignored_kind kind, struct strbuf *out);

/* Says which order a crash has hit, if that crash was news. */
void view_command_name_suspect(struct view *v, const char *order);

/* ---- view_stderr.c ---- */

/* `error_line` of a struct command_observer. */
void view_stderr_take(void *view, size_t worker, const char *line, size_t len);

/* Each shows the blocks that are held: those that are due, all, or all for the last time. */
void view_stderr_tick(struct view *v);
void view_stderr_flush(struct view *v);
void view_stderr_close(struct view *v);

/* Takes a plain line of standard output, where some languages print the cause of a crash. */
void view_stderr_note_output(struct view *v, size_t worker, const struct strbuf *line);

/* Shows the last block of a process, and appends the line that may say why it has ended. */
void view_stderr_end_process(struct view *v, size_t worker, struct strbuf *cause);

/* Returns a recent line that sounds like an error, or NULL. It is borrowed until the next line. */
const char *view_stderr_recent_error(const struct view *v);

/* ---- view_orders.c ---- */

/* Call it in each turn, before view_tick. It keeps the status area up to date. */
void view_count_orders(struct view *v, const struct consume *c);

void view_attempt(struct view *v, const struct seen_attempt *a);

/* Counts an outcome, and reports it if the event is refused or unconfirmed. */
void view_outcome(struct view *v, const struct record_line *line);

/* Like view_report, for a failure of the handler. `is_of_start`: it has read no order. */
bool view_failure(struct view *v, struct view_report r, bool is_of_start);

/* Says that the handler works again, if that is due. */
void view_orders_tick(struct view *v);

/* Appends a stored error as the view shows it. */
void view_add_error(const struct view *v, const char *error, struct strbuf *out);

/* If the status suggests a wrong setting, appends which one to check and returns true. */
bool view_add_setting(const struct view *v, int status, struct strbuf *out);

/* ---- view_status.c ---- */

/* Notes how an `error` that the flow keeps is worded. `hint` is as in struct view_cause. */
void view_status_note_failure(struct view *v, const char *error, const char *text,
                              const char *hint);

/* Returns that wording, or NULL. It is borrowed until the next failure. */
const struct view_cause *view_status_find_failure(const struct view *v, const char *error);

/* Counts an event. `text` is its cause, and NULL if the handler has confirmed its success. */
void view_status_note_outcome(struct view *v, const struct record_line *line, const char *text,
                              const char *hint);

/* Appends the rows, each with its newline, for a terminal of this width. */
void view_status_add_rows(const struct view *v, int width, struct strbuf *out);

/* These two put the rows on the terminal, and take them off it. */
void view_status_show(struct view *v);
void view_status_close(struct view *v);

/* ---- view_log.c ---- */

/* `write` of a struct log. */
void view_log(void *view, const struct log_entry *entry);
