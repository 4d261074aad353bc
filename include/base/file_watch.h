#pragma once

#include <stdint.h>

/* Checks whether an open file still has its path. A program that only writes does not notice when
 * its file is deleted, and all it writes from then on is lost with the file. */

enum file_presence {
    FILE_IN_PLACE, /* or no check is due yet, or the file cannot be checked */
    FILE_DELETED,  /* or replaced by another file */
    FILE_RENAMED,  /* FILE_RENAMED_MS ago, time enough for a rotation to send its SIGHUP */
};

#define FILE_WATCH_MS   1000
#define FILE_RENAMED_MS 10000

/* All times are monotonic. */
struct file_watch {
    int64_t due_ms;     /* when the next check is due */
    int64_t renamed_ms; /* when the file was first seen renamed; -1 if it is in place */
};

/* Starts watching a file that was just opened. */
void file_watch_begin(struct file_watch *w, int64_t now_ms);

/* Checks the file, at most once every FILE_WATCH_MS. FILE_RENAMED is returned once every
 * FILE_RENAMED_MS until file_watch_begin is called for a new file. */
enum file_presence file_watch_check(struct file_watch *w, const char *path, int fd, int64_t now_ms);

/* Checks at once whether the file has lost its last name. */
bool file_watch_is_deleted(int fd);
