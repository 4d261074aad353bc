#pragma once

#include <stdint.h>

#include "base/arena.h"
#include "base/array.h"
#include "base/strbuf.h"

/* Names, lists and orders the files that belong to a journal or a log. The name of a rotated file
 * says whether tracker.keep_mb applies to it, so no list has to survive a crash:
 *
 *   tracker.events.20261231T221500.123Z.7  the seventh that was begun and rotated under it
 *   tracker.events.20261231-221500.123     any other file that the tracker has rotated
 *
 * A first number above 1 shows that the tracker has deleted files. If no such name would remain, an
 * empty file, the mark, keeps that fact. It has the number and the time of the deleted
 * file. It needs no room on a full disk:
 *
 *   tracker.events.deleted.7.state
 *
 * Times are those of the wall clock. */

/* ---- names.c ---- */

/* A side file is named JOURNAL.ENDING. A row has that ending, and a regular expression for what may
 * follow it. A new side file needs only its row. */
#define SIDE_FILES(ROW)                          \
    ROW(SIDE_STATE, "state", "")                 \
    ROW(SIDE_RELAY, "relay", "")                 \
    ROW(SIDE_DISMISSED, "dismissed", "")         \
    ROW(SIDE_ACTIONS, "actions", "")             \
    ROW(SIDE_MARK, "deleted.", "[0-9]+[.]state") \
    ROW(SIDE_TORN, "torn-", "[^/]*")

#define SIDE_FILE_KIND(kind, ending, rest) kind,
enum side_file { SIDE_FILES(SIDE_FILE_KIND) };

/* Returns the path, which it appends to `out`. */
const char *side_file_path(const char *journal, enum side_file kind, struct strbuf *out);

/* A state file shows that a tracker uses the journal. */
bool side_file_exists(const char *journal, enum side_file kind);

/* The length without the suffix: of "run/tracker-1" in "run/tracker-1.events". */
size_t file_name_stem_len(const char *path);

bool file_name_is_packed(const char *path);
bool file_name_is_backup(const char *path);

/* True for a side file, a pid file and a compressed file, also as a backup or a temporary file. */
bool file_name_is_no_journal(const char *path);

/* True for tracker.events.1, tracker-20261127.events and tracker.events.old. */
bool file_name_is_rotated(const char *path, const char *journal);

/* True if the rotated file `a` of the journal at `path` has older lines than `b`. Their numbers or
 * dates decide, since compressing or copying a file may change its time. */
bool file_name_is_older(const char *path, const char *a, const char *b);

/* True if the names leave out a number between the rotated file `older` and `newer`, which may be
 * the journal at `path` itself. Dates never tell that, since a day may have no file. */
bool file_name_skips_number(const char *path, const char *older, const char *newer);

/* ---- old_files.c ---- */

struct old_file {
    const char *path;
    const char *plain;   /* the path before it was compressed, */
    const char *packing; /* and the rest, such as ".gz" or "" */
    bool is_regular;
    bool is_spared; /* it is read, but never deleted: a backup, a link, perhaps a stranger's log */
    int64_t bytes;
    int64_t written_ms; /* when it got its last line */
    int64_t written_ns; /* the fraction of that second */
    int64_t ended_ms;   /* when it was rotated, or else `written_ms` */
    int64_t number;     /* from 1 if tracker.keep_mb applies to it, else 0 */
};

/* Begins zeroed. */
struct old_files {
    struct old_file *items;
    size_t count, capacity;
    int64_t limited_bytes;         /* of all files to which tracker.keep_mb applies */
    struct old_file first_limited; /* the oldest of those; or zeroed */
    int64_t last_number;           /* also of a deleted file */
    struct old_file mark;          /* zeroed if there is none */
    struct arena arena;
};

enum old_files_choice {
    OLD_UNSORTED,  /* all rotated files */
    OLD_ROTATED,   /* the same, and from here on the one that has ended first is the first */
    OLD_DELETABLE, /* without those that are spared */
    OLD_TORN,      /* the files with torn ends */
};

/* Leaves out the journals of other trackers, which have a state file. Returns 0, or -1 with
 * errno. */
int old_files_find(struct old_files *files, const char *path, enum old_files_choice choice);

/* Appends the name for the next rotated file. It sorts after all `files`, even if the clock was set
 * back. */
void old_files_next_name(const struct old_files *files, const char *path, bool is_limited,
                         int64_t now_ms, struct strbuf *name);

/* Call it before `file` is deleted. Leaves a durable mark if that is needed. Returns 0, or -1 with
 * errno. */
int old_files_mark(struct old_files *files, const char *path, const struct old_file *file);

/* True if the tracker has ever deleted a file. */
bool old_files_are_cut(const struct old_files *files);

/* True if the tracker has deleted a later file. A hole would follow this one, so it is no part of
 * the history. */
bool old_file_is_cut_off(const struct old_files *files, const char *path,
                         const struct old_file *file);

void old_files_release(struct old_files *files);
#define LOCAL_OLD_FILES [[gnu::cleanup(old_files_release)]] struct old_files
