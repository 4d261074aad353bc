#pragma once

#include "history/files/journal_files.h"

/* A monitor that was running at a rotation remembers the lines before it. One that starts later
 * must read them from the rotated files, or an alarm would end with the rotation. These functions
 * choose the files and where to begin in them. They open no rotated file if the current one is
 * enough. `current` is its descriptor, or -1. The caller releases `out`, which begins zeroed. */

/* The rules judge the last 15 minutes of a journal, and in a slow flow its last 100 records. */
void rotated_open_journal(struct journal_files *out, const char *path, int current, int64_t now_ms);

/* An outage is logged only when it begins, and no record gets a line while it lasts. So the log is
 * needed back to the last record of the journal at `journal`, but for a week at most.
 * `asked_ms` may reach further back, up to a week. */
void rotated_open_log(struct journal_files *out, const char *path, int current, const char *journal,
                      int64_t asked_ms, int64_t now_ms);

/* A compressed file can only be read from its beginning. True for a line of the journal that is
 * neither recent nor among the last ones of such a file, and so need not be parsed. */
bool rotated_is_before_end(const struct journal_files *files, const struct file_line *line,
                           int64_t now_ms);

/* True for an old line of the log that no rule needs. Most lines are such, and it parses none. */
bool rotated_is_outdated(const struct file_line *log_line, int64_t now_ms);
