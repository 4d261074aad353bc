#pragma once

#include <stdint.h>

#include "base/arena.h"
#include "record/message.h"
#include "tracker/watch/awaited.h"
#include "tracker/watch/watched_refusal.h"

/* The dead letters of a watched group, by the records that they are about. record/letters/dialect.h
 * reads them. One that names no place is about a record with the same value and key.
 *
 * Memory is bounded, however many dead letters there are: each partition has a window of offsets
 * whose dead letters are kept. When a record lies outside, the window moves, and the dead letter
 * topic has to be read again. Pure. */

struct letter_window {
    int64_t first;
    int64_t needed_from;                 /* no record before it is waiting for its answer */
    int64_t journaled;                   /* the offset of the last record with a line; -1: none */
    bool has_moved;                      /* since the dead letters were last read */
    const struct deferred_set *deferred; /* by the group; borrowed for one round; may be NULL */
    struct awaited awaited;              /* it stays when the window moves */
};

/* The caller sets the first two members. */
struct watched_letters {
    const char *topic; /* with the orders */
    const char *group;

    int64_t own, foreign;   /* dead letters that may be of this group and topic, and the others */
    int64_t without_place;  /* of `own` */
    int64_t late;           /* of `own`: they came after their record had its line */
    int32_t late_partition; /* the record of the latest one; -1 if it names none */
    int64_t late_offset;

    struct letter_window *windows;
    int window_count;
    struct watched_refusal **by_place;
    void *by_value; /* a tree of tsearch */
    int64_t by_value_count;
    uint64_t *taken; /* the hashes of the latest records that were not refused */
    uint64_t taken_count;
    struct arena arena;
};

void watched_letters_release(struct watched_letters *l);

/* Forgets the dead letters in the windows, before they are read again. Each window moves up to its
 * next record, so that one reading serves all partitions. */
void watched_letters_begin(struct watched_letters *l, int partition_count);

/* Takes a dead letter with its headers. `is_new`: it was written while the tracker was running, and
 * is read for the first time. */
void watched_letters_add(struct watched_letters *l, const struct message *letter, bool is_new);

/* Returns true if the record lies in the window. Otherwise moves the window there, unless it has
 * just moved to an earlier record. The partition must be one of watched_letters_begin. */
bool watched_letters_reach(struct watched_letters *l, const struct message *m);

/* For a record in the window that is deferred: keeps its dead letter wherever the window moves. */
void watched_letters_await(struct watched_letters *l, const struct message *m, int64_t now_ms);

/* For a record that is awaited or in the window, and is about to get its outcome: returns true and
 * fills `r` if it was refused. `by_value`: dead letters without a place count, too. */
bool watched_letters_take(struct watched_letters *l, const struct message *m, bool by_value,
                          struct watched_refusal *r);
