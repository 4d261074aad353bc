#pragma once

#include "base/err.h"
#include "monitor/follow/trackers.h"

/* Merges the journals of several trackers into one. */

/* --merge: writes the lines of all journals and their rotated files to standard output: one
 * partition after the other, in offset order, each offset once, of several lines the newest. Lines
 * about gaps and skipped offsets are kept, those about rewinds are not. The offsets of a recreated
 * topic follow those of the old topic.
 *
 * Reports on standard error the offsets without a line, the offsets with several lines, and the
 * files that journal_files_add leaves out. Needs 64 bytes of memory per line, and room for the
 * unpacked content of compressed files (disk_temporary). Returns the exit status, which is 1 if a
 * file was left out, or -1 with `e`. */
int merge_run(const struct trackers *t, struct err *e);
