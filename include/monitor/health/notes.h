#pragma once

#include "monitor/health/alarm.h"

/* A note is something that the verdict says to people without changing its level: that the topic
 * has never had a record, or that processing is simulated. The exit status of --check, the status
 * of /health and the metrics do not depend on notes. --check, --once, the screen, the page and
 * --json show all of them, so a new note needs only a constant here and a row in notes.c. Pure.
 *
 * /health needs no key, so the text of a note names no order and no customer. */

/* In the order in which they are shown. */
enum note_kind {
    NOTE_NOTIFY_FAILS,
    NOTE_NO_TRACKER,
    NOTE_DAMAGED_GIVE_UP,
    NOTE_INCIDENT,
    NOTE_EMPTY_TOPIC,
    NOTE_UNREAD_TOPIC,
    NOTE_OPEN_TRANSACTION,
    NOTE_TOPIC_PROBLEM,
    NOTE_UNREADABLE_RECORDS,
    NOTE_SHOP_CHANGED,
    NOTE_NO_SERVICES,
    NOTE_DENIED_GROUPS,
    NOTE_LEFT_TOPIC,
    NOTE_RETRYING,
    NOTE_CONFLICT,
    NOTE_COMMIT_ROOM,
    NOTE_OPEN_REFUSALS,
    NOTE_OVERDUE_ORDERS,
    NOTE_EARLY_FINAL,
    NOTE_MISSING_FINAL,
    NOTE_SINGLE_EVENTS,
    NOTE_SEVERAL_ORDERS,
    NOTE_NO_STORE,
    NOTE_STORE_GIVEN_UP,
    NOTE_UNREAD_FILE,
    NOTE_DELETED_FILE,
    NOTE_NO_HISTORY,
    NOTE_EXPIRED_REFUSALS,
    NOTE_HIDDEN_REFUSALS,
    NOTE_MISSING_LINES,
    NOTE_UNREAD_DISMISSALS,
    NOTE_UNREAD_GROUPS,
    NOTE_UNKNOWN_REFUSALS,
    NOTE_ASSUMED,
    NOTE_UNREAD_LINES,
    NOTE_UNKNOWN_STATUS,
    NOTE_SIMULATED,
    NOTE_HISTORY_CUT,
    NOTE_PAST_REFUSALS,
    NOTE_PAST_DELAY,
    NOTE_PROGRESS,
    NOTE_KINDS,
};

struct note_rule {
    const char *name; /* for programs */
    /* Writes the text, as whole sentences without the last full stop, and returns true, if there is
     * something to say. With several trackers, `f` are the figures of all together.
     * It writes the other texts only if
     * they differ. */
    bool (*find)(const struct figures *f, struct alarm *note);
    const char *chat_text; /* what a chat gets if the text is about files; or NULL */
    bool is_doubt;         /* the rules may pass for the wrong reason: nobody says "All is well" */
    bool needs_history;    /* a part of the history could give it wrongly */
    bool is_on_screen;     /* the screen and --once say it in a place of their own */
};
extern const struct note_rule note_rules[NOTE_KINDS];

/* There is at most one note of each kind. */
struct notes {
    struct alarm items[NOTE_KINDS];
    int count;
};

/* Replaces `notes` by those that apply now. */
void notes_take(struct notes *notes, const struct figures *f);

/* Returns the note of this kind, or NULL. */
const struct alarm *notes_find(const struct notes *notes, enum note_kind kind);
