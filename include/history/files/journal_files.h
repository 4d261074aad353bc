#pragma once

#include <stddef.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "base/err.h"
#include "base/strbuf.h"
#include "history/files/completeness.h"
#include "history/files/line_file.h"
#include "history/files/file_line.h"

/* All files of the journals that the monitor was given: the journals themselves and what rotation
 * has made of them, also if it was compressed with gzip. */

struct journal_file {
    char *path;
    char *journal;        /* the path of the journal to which it belongs */
    int fd;               /* -1 once it was read */
    struct stat st;       /* when it was opened */
    uint64_t first_bytes; /* their hash, after journal_file_put_aside */
    bool is_gzip;
    int64_t begin;     /* a plain file is read from here, */
    int64_t end;       /* and up to here; 0: to its end */
    int64_t last_part; /* for the caller: where the last lines of a compressed file's text begin */

    /* For journal_files_sort. */
    bool is_journal;
    int64_t first_ms; /* time of the first line; -1 if unknown */
    struct strbuf head;
};

struct journal_files {
    int64_t since_ms; /* set by the caller: a file that is older than this makes no hole */
    struct journal_file *items;
    size_t count;
    struct holes holes;     /* the files that are left out, or that end too early */
    size_t at;              /* the file that is being read */
    struct line_file *text; /* NULL before it is opened */
    int64_t offset;         /* of the next line in it */
};

/* Opens the files of one journal and adds them, except those that it has already. Returns 0, or -1
 * with `e`; a rotated file that cannot be opened does not keep the others out. The caller releases
 * `f`, which begins zeroed, in any case. Each file that is left out is among the `holes`. */
int journal_files_add(struct journal_files *f, const char *journal, struct err *e);

/* The same without the journal itself. */
int journal_files_add_rotated(struct journal_files *f, const char *journal, struct err *e);

/* True if `path` is a rotated file of the journal, and older than all its others that are open. */
bool journal_files_begin_after(const struct journal_files *f, const char *journal,
                               const char *path);

/* Adds a file that the caller has opened as the first one. It is read up to `end`. */
void journal_files_begin_with(struct journal_files *f, const char *path, int fd, int64_t end);

void journal_files_release(struct journal_files *f);

/* A deleted file keeps its room on the disk for as long as it is open. So whoever may wait closes
 * it with the first function. The second returns a new descriptor, or -1 if the file has gone. It
 * follows a rotation, and sets `*is_packed_now` if that has compressed the file. */
void journal_file_put_aside(struct journal_file *file);
int journal_file_open_again(const struct journal_file *file, bool *is_packed_now);

/* True if the file is the journal itself, and no rotated file. */
bool journal_file_is_current(const struct journal_file *file);

/* True if the file was written at or after that time. */
bool journal_file_is_since(const struct journal_file *file, int64_t since_ms);

/* Sorts the files by the time of their lines. Removes `journal` itself, copies, and files without
 * lines since `since_ms`. */
void journal_files_sort(struct journal_files *f, const char *journal, int64_t since_ms);

/* Returns the time at which the remaining history of a journal begins, or 0 if no file can be read.
 * It goes by the files alone, so it does not matter who has deleted the older ones. */
int64_t journal_files_beginning(const char *journal);

/* The same if the tracker has deleted older files, and otherwise 0. */
int64_t journal_files_cut_ms(const char *journal);

/* Before the reading: removes all files but those from `first` to before `end`. */
void journal_files_keep(struct journal_files *f, size_t first, size_t end);

/* Reads the next block of at most a megabyte and passes its lines on, which are of the file `at`.
 * Returns false when all is read. An error is noted in `holes`. */
bool journal_files_read(struct journal_files *f, const struct line_sink *sink);

/* The same, for 20 ms. */
bool journal_files_poll(struct journal_files *f, const struct clock *clock,
                        const struct line_sink *sink);

/* How many bytes of the files, as they are on disk, were read. `size`, which may be NULL, gets that
 * of all. */
int64_t journal_files_position(const struct journal_files *f, int64_t *size);
