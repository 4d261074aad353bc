#pragma once

#include "history/files/journal_files.h"
#include "history/store/tables/store_tables.h"

/* The loader reads the journals into the tables. store_round.c has its steps. */

/* A row of the table `files`, and the file that it stands for now. */
struct store_file {
    int64_t number;
    int64_t journal;           /* its row in `journals` */
    int64_t first_ms, last_ms; /* of its first line, and of the newest that was read */
    uint64_t head;             /* a hash of the first line */
    uint64_t stamp;            /* of inode, size and time, when the file was last looked at */
    uint64_t shape;            /* of inode and size alone */
    bool is_packed, is_read, is_trace;
    int64_t read_to;           /* in the uncompressed text */
    int64_t mark_at, mark_len; /* the end of the last line that was read, */
    uint64_t mark;             /* and a hash of its last bytes */
    uint32_t checksum;         /* of the bytes on disk that were read; see line_file_checksum */

    struct journal_file *file; /* NULL: it is not among those of this monitor */
};

/* The next row of the table `records` for one log. */
struct unsaved_records {
    int64_t line;
    struct strbuf bytes;
    struct stored_record last;
};

/* What file_summaries.c counts. The first kind is about a status, and the others about a topic. */
enum mention_kind {
    MENTION_STATUS,
    MENTION_READABLE,
    MENTION_UNREADABLE,
    MENTION_COPY,
    MENTION_SEVERAL_ORDERS,
    MENTION_KINDS,
};

struct file_summary {
    int64_t file;
    struct groups groups;
    ARRAY(int64_t) mentions[MENTION_KINDS]; /* since they were last saved, by number */
};

/* See store_groups.c. */
struct tallied_groups {
    struct group_keys known[FIELD_LIST_MAX];
    unsigned crowded; /* a bit for each field */
    bool needs_review;
    struct group_keys of_order;
};

/* A hash table of the ids that the index lacks: see store_add_ids.c. */
struct waiting_ids {
    struct waiting_id *slots; /* NULL: we do not know which ids wait */
    size_t size;              /* a power of 2 */
    int64_t first;            /* the number of the first one; the others follow without gaps */
    uint32_t count;
    uint32_t saved; /* so many are in the tables `ids` and `stale` */
    struct db_batch rows;
};

struct store_loader {
    struct store_listener listener; /* may be zeroed */
    struct file_summary file_summary;
    bool has_settled; /* some guests have been matched, and a new line may change that */
    bool has_values;  /* the table `by_value` is in use */

    /* A round reads the files as far as they go at its start, and then derives the orders. */
    bool is_in_round;
    bool knows_holes;      /* of this round */
    int64_t round_ms;      /* monotonic: when the last one began */
    int64_t listed_ms;     /* the same by the wall clock */
    int64_t as_of_ms;      /* that time of the last round that has ended; 0 after store_doubt */
    uint64_t signature;    /* of the journals then */
    int64_t journal_bytes; /* their size when the last round began */
    struct journal_files listed;
    int64_t compare_ms; /* monotonic: from when on a file with a new time is compared again */
    ARRAY(struct store_file) files; /* the oldest first */
    bool has_no_file;               /* at the last listing */
    bool has_leaving;  /* a file is gone, but its rows stay until the end of this round */
    bool is_caught_up; /* that round has ended, so the next one drops them */
    struct losses losses;
    uint64_t cut_names;     /* a hash of the listing for which `status.cut_ms` was found */
    int64_t states_due_ms;  /* monotonic: when to read the state files again */
    int64_t joined_version; /* of the table `extents`, when store_holes_find last found no gap */
    int64_t round_bytes, round_orders, done_orders;
    struct line_file *text; /* of the file that is being read */
    int64_t text_file, text_offset;
    bool is_at_point;
    struct waiting_ids waiting_ids;

    /* Of the present transaction. */
    int64_t deadline_ms;
    struct hash_table recent_orders;
    ARRAY(struct unsaved_pack *) unsaved_packs;
    ARRAY(struct unsaved_records) unsaved_records; /* by the number of the log */
    struct hash_table extents;
    ARRAY(struct extent *) unsaved_extents;
    struct word_changes words;
    struct hash_table tallies;
    ARRAY(struct tally_change *) changes;
    struct slot_changes slots;
    struct tallied_groups groups;
    struct hash_table steps;
    ARRAY(struct step_list *) step_lists;
    struct story story;

    /* For store_read_line. */
    struct line_file *reader; /* of the line that was read last */
    int64_t reader_file, reader_offset;
};

static inline bool store_has_time(const struct store *s)
{
    return !s->db.error && clock_mono_ms(s->options.clock) < s->loader->deadline_ms;
}

/* ---- store_round.c ---- */

/* The first is for a database that is closed, and the second for one that another program has
 * written to. */
void store_loader_reset(struct store *s);
void store_loader_reload(struct store *s);
void store_loader_free(struct store_loader *loader);

/* Makes a new round due, in which all files are compared again. */
void store_loader_look_again(struct store *s);

bool store_round_has_any_file(struct store *s);
bool store_round_is_due(const struct store *s, int64_t now_ms);

/* Works until the deadline. Returns true at the end of the round. */
bool store_round_work(struct store *s);

/* From now on until the end of the round, the store has only a part of what it should have. */
void store_doubt(struct store *s);

/* Writes what waits in memory into the tables. */
void store_save(struct store *s);

/* ---- store_files.c and store_read.c ---- */

/* Lists the files of the journals, and removes from the store what is no longer in them. */
void store_files_list(struct store *s);
void store_files_drop_gone(struct store *s); /* the same, but new files get no row */
void store_files_release(struct store *s);
void store_files_save(struct store *s, const struct store_file *f);
void store_files_drop(struct store *s, struct store_file *f);

/* How many bytes, as they are on disk, have yet to be read. */
int64_t store_files_unread(const struct store *s);

#define MARK_BYTES 1024

/* Reads for the rest of the slice. Returns true if all files have been read. */
bool store_read(struct store *s);

/* ---- store_add_facts.c and store_add_offsets.c ---- */

/* Takes a line about a record. The tables have it only after store_facts_save. */
void store_facts_add(struct store *s, const struct store_file *file, int64_t offset,
                     const struct journal_line *line);
void store_facts_save(struct store *s);

void offset_index_add(struct store *s, const struct fact *f, int64_t skipped, int64_t pack,
                      int64_t order);
void offset_index_save(struct store *s);

/* ---- store_add_ids.c ---- */

/* Returns the number of this key, which is added if it is new, and makes it stale. The tables have
 * that only after store_ids_save. A new key that is asked for again before gets a second number. */
int64_t store_ids_get(struct store *s, const char *key);
void store_ids_save(struct store *s);

/* Lets store_ids_find know all ids. Only then may an id be dropped. */
void store_ids_index(struct store *s);
void store_ids_drop(struct store *s, int64_t n);

/* Frees the hash table, which the tables may no longer fit. The ids must be saved. */
void store_ids_forget(struct store *s);

/* ---- file_summaries.c ---- */

/* The two `add` functions write into the summary of this file. */
void file_summary_open(struct store *s, const struct store_file *f);
void file_summary_save(struct store *s);
void file_summary_release(struct store *s);

void file_summary_add_fact(struct store *s, const struct fact *f, const struct journal_line *line);

/* Takes a line about the topics or about a group, also for the catalog. */
void file_summary_add_state(struct store *s, const struct store_file *f, int64_t offset,
                            const struct fact_line *line);

void file_summaries_drop(struct store *s, int64_t file);
void file_summaries_sum_up(struct store *s);

/* ---- store_digests.c ---- */

/* True if the next lines of the file need a digest. store_digests_add takes that of the lines from
 * `from` up to where the file is read now. */
bool store_digests_want(struct store *s, const struct store_file *f);
void store_digests_add(struct store *s, const struct store_file *f, int64_t from,
                       const struct digest *d);
void store_digests_drop_rotated(struct store *s);

/* ---- store_holes.c ---- */

/* Takes a line about a record or a range of offsets. The table has it after store_holes_save. */
void store_holes_add_line(struct store *s, const struct store_file *f,
                          const struct journal_line *line);
void store_holes_save(struct store *s);

/* Call the first before the files are listed, and the second when they have been read. That fills
 * the `holes` of the status. */
void store_holes_read_states(struct store *s);
void store_holes_find(struct store *s);

/* ---- store_losses.c ---- */

/* True if a file has open refusals or waiting records. store_losses_note remembers them for a
 * week. */
bool store_losses_has_any(struct store *s, const struct store_file *gone);
void store_losses_note(struct store *s, const struct store_file *gone);

/* Adds the losses of the store at `path`, as far as that store can be read. */
void store_losses_inherit(void *store, const char *path);

/* At the end of a round: forgets the old ones and those that are back, and sums up. */
void store_losses_sum_up(struct store *s);

/* ---- store_join.c ---- */

/* Notes a new line. A guest may belong to another order than its own, and a host may draw
 * guests. */
enum match_role { MATCH_NONE, MATCH_HOST, MATCH_GUEST };
enum match_role store_join_note(struct store *s, const struct fact *f, const char *key);
void store_join_note_pack(struct store *s, int64_t line); /* only with `has_values` */
void store_join_note_order(struct store *s, const char *key);

/* Works for the rest of the slice. Returns true if all lines have their order. */
bool store_join(struct store *s);

/* ---- store_changes.c ---- */

/* Makes the orders stale that a change of the rules, the services or the dismissals concerns. */
void store_changes_find(struct store *s);

/* ---- store_actions.c ---- */

/* Reads the files of dismissals and of actions again if they have changed, and makes the orders of
 * new lines stale. Returns true if the change may concern any other order with a failure, too. */
bool store_actions_read(struct store *s);

/* ---- store_derive.c ---- */

/* Works for the rest of the slice. Returns true if no order is stale. */
bool store_derive(struct store *s);

/* Removes the derived rows of the stale orders, which stay stale. */
void store_derive_nothing(struct store *s);

/* ---- store_tallies.c ---- */

/* `by` is 1 to add an order, and -1 to take it out. */
void store_tally_past(struct store *s, const void *bytes, size_t len, int64_t kind, int by);
void store_tally_groups(struct store *s, const void *bytes, size_t len,
                        const struct group_keys *groups, int by);
void store_tally_kind(struct store *s, int64_t status, int64_t kind, int by);
void store_tally_order(struct store *s, int64_t status, double total, const char *currency, int by);
void store_tally_route(struct store *s, int64_t route, int64_t status, int by);
void store_tally_fields(struct store *s, const char *names, int by);
void store_tallies_save(struct store *s);

/* ---- store_groups.c ---- */

/* The next three functions need it in the same transaction. */
void store_groups_load(struct store *s);

/* Returns the tallied groups of an order with these names. They stay until the next call. */
const struct group_keys *store_groups_of(struct store *s, const char *names);
void store_groups_note_change(struct store *s, const char *names_before, const char *names_now);

/* Call the first after store_tallies_save, and then the second if no order is stale. */
void store_groups_save(struct store *s);
void store_groups_review(struct store *s);

void store_groups_release(struct tallied_groups *g);

/* ---- store_erase.c ---- */

/* After a round: removes what is left of deleted journal files from all files of the cache. */
void store_erase(struct store *s);
