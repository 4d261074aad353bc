#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "monitor/index/index_folder.h"
#include "monitor/read/journal_files.h"

/* Reads one file of a journal, block by block, and writes its index. */

#define INDEX_BLOCK_BYTES ((size_t)256 << 10) /* a search unpacks that in about a millisecond */

struct index_writer;

/* Continues the index that the file has, if that is possible, or begins a new one. Borrows both
 * arguments. The caller has the lock of the folder. */
struct index_writer *index_writer_new(const struct index_folder *folder,
                                      const struct journal_file *file);

/* Blocks that were not written yet are dropped. */
void index_writer_free(struct index_writer *w);

/* Reads one block, and writes after every few. Returns 1 if more remains, or -1 with `e` if the
 * index cannot be written. Returns 0 at the end, and also if the file or its index was replaced
 * meanwhile. */
int index_writer_step(struct index_writer *w, struct err *e);

/* How many bytes of the file, as it is on disk, are done. */
int64_t index_writer_position(const struct index_writer *w);
