#pragma once

#include "base/err.h"
#include "base/field_list.h"
#include "base/strbuf.h"
#include "monitor/index/index_file.h"
#include "monitor/read/journal_files.h"

/* The folder in which the indexes of all journals of a user lie:
 *
 *     3f0c...9a/                  a hash of the journal's absolute path
 *         journal                 a text file with that path
 *         81a3...07-5be1...c4.db  the index of the journal, or of one of its rotated files
 *
 * The first part of an index's name comes from the inode and the first bytes of its file, so it
 * stays the same when rotation renames the file. The second part is a hash of monitor.fields, so
 * that monitors with different fields do not replace each other's indexes. Only the owner may read
 * any of it, and all of it may be deleted at any time. */

struct index_folder {
    char *path;                      /* NULL: there is no index */
    const struct field_list *fields; /* borrowed */
};

/* Chooses the folder by the setting monitor.index_folder and the environment. Creates nothing. */
void index_folder_init(struct index_folder *d, const char *setting,
                       const struct field_list *fields);
void index_folder_release(struct index_folder *d);

/* Appends the path that the index of this file has or would have. The file must be open. */
void index_folder_path_of(const struct index_folder *d, const struct journal_file *file,
                          struct strbuf *out);

/* Opens the index of the file, as index_file_open does. Also returns NULL if the file no longer has
 * the lines that were indexed. */
struct index_file *index_folder_open(const struct index_folder *d, const struct journal_file *file,
                                     struct index_state *state);

/* Creates the folder, and takes the lock that a monitor needs to write indexes. Returns 1 with
 * `*fd`, which holds the lock until it is closed; 0 if another monitor has it; or -1 with `e`. */
int index_folder_lock(const struct index_folder *d, int *fd, struct err *e);

/* Creates the folder for the indexes of this journal. Returns 0, or -1 with `e`. */
int index_folder_add(const struct index_folder *d, const char *journal, struct err *e);

/* Removes the indexes of all files that are gone, of whichever journal. Needs the lock. */
void index_folder_sweep(const struct index_folder *d);
