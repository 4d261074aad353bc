#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "base/strbuf.h"
#include "monitor/index/file_mark.h"
#include "monitor/read/line_file.h"

/* The index of one file of a journal, which is one SQLite database. The journal file is divided
 * into blocks of whole lines, numbered from 0. The index has the point at which each block begins,
 * for each key (search_keys.h) the blocks that have it, and for each series the block with its last
 * line. The last block goes on to the end of the file, however far that grows. */

struct index_state {
    int64_t blocks;
    struct file_mark mark; /* of the journal file, when the last block was added */
    bool is_finished;      /* the file was read to what was then its end */
    bool has_failed;       /* the file has an error, which only a search of all of it can report */
};

struct index_block {
    struct line_point point;
    struct strbuf keys;
    int64_t refusal_ms; /* the time of its latest refusal; INT64_MIN if it has none */
    uint64_t *series;   /* of its lines, each once */
    size_t series_count;
};

struct index_file;

/* Opens an index for reading. Returns NULL if it is missing, damaged, or of another version. */
struct index_file *index_file_open(const char *path, struct index_state *state);
void index_file_close(struct index_file *f);

/* These four return 0, or -1 if the index cannot be read; a damaged one will not open again.
 * `wanted` has an element for each block that the index had when it was opened. */

/* Sets the elements of the blocks that have one of the keys, as struct search_keys has them. */
int index_file_find(struct index_file *f, const char *keys, bool *wanted);

/* Sets the elements of the blocks that have a refusal since that time. */
int index_file_find_refusals(struct index_file *f, int64_t since_ms, bool *wanted);

/* Sets the elements of the blocks that have the last line of a series. */
int index_file_find_series(struct index_file *f, bool *wanted);

/* Reads the point of a block. `point` is zeroed or has an earlier one. */
int index_file_point(struct index_file *f, int64_t block, struct line_point *point);

/* Stores the last `count` of the blocks that `state` counts, and the state, all or nothing. If
 * these are all blocks, it replaces the index. Otherwise the first of them replaces the last block
 * of the index. Returns 0; 1 if the index is not there any more as it was; or -1 with `e`. */
int index_file_write(const char *path, const struct index_state *state,
                     const struct index_block *blocks, size_t count, struct err *e);

void index_file_remove(const char *path);
