#pragma once

#include "record/filters/selection.h"

/* The file of --refusals. It has one of three forms:
 *
 * - a position on each line;
 * - a CSV table from `monitor --csv --sql`, with a column `dead_letter` or `record`, or with only
 *   one position in each row;
 * - the CSV table of the page's refusals. That has no positions, so it selects by SELECT_ROW: see
 *   file_rows.h.
 *
 * A spreadsheet may have saved a table in its own way. Pure. */

/* Changes `text` while it reads, and borrows `path` for messages. An empty file is an error,
 * because a selection without values has all refusals. Returns 0, or -1 with ERR_USAGE. */
int selection_file_read(struct selection_reader *reader, const char *path, struct strbuf *text,
                        struct err *e);
