/* Finds the lines that belong to the history and that the store cannot get. There are three ways:
 *
 *   a file cannot be opened     the listing says so
 *   a file ends too early       reading has noted the error in its row
 *   a file is not there         the offsets before and after it do not join
 *
 * For the last, the table `extents` has the offsets that each file covers in each partition. The
 * journal's state file says where the last extent should end. All this follows from the files that
 * are there, so a new store finds the same holes. The oldest files may go without making one.
 * Nor do offsets that a change of the consumer group has left out, if the log shows that change.
 *
 * Journals of early versions and of other programs leave out offsets without saying so. An extent
 * with such gaps inside proves nothing about its ends. Nor does one of a single offset, unless a
 * handler has answered or a trace has written it: both came with a full account of offsets. A line
 * about lost records does not say what another tracker has processed before them, so it counts as
 * such a gap. */

#include "history/store/load/store_loader.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "history/files/group_change.h"
#include "journal/state_file.h"

#define STATE_EVERY_MS 1000

/* ---- the extents ---- */

struct extent_key {
    int64_t file, partition;
    char topic[TOPIC_SIZE];
};

/* The offsets [first, next) of the lines since the last save. */
struct extent {
    struct extent_key key;
    int64_t first, next;
    bool has_gaps, is_exact;
    int64_t begin_ms; /* of its first line */
    int64_t last_ms;  /* of its newest record */

    /* If records were lost: of the record before the first loss, and of the line about the last. */
    int64_t before_loss_ms, loss_ms;
};

static struct extent *get_extent(struct store *s, const struct store_file *f,
                                 const struct journal_line *line, int64_t first)
{
    size_t len = line->topic.kind == JSON_STRING ? MIN(line->topic.len, TOPIC_SIZE - 1) : 0;
    struct extent_key key;
    struct extent *x;

    key.file = f->number;
    key.partition = line->partition;
    memcpy(key.topic, len ? line->topic.text : "", len);
    x = hash_table_get(&s->loader->extents, &key, offsetof(struct extent_key, topic) + len,
                       sizeof(*x));
    if (s->loader->extents.count > s->loader->unsaved_extents.count) {
        memcpy(&x->key, &key, offsetof(struct extent_key, topic) + len);
        x->first = x->next = first;
        x->begin_ms = line->timestamp_ms;
        *array_add(&s->loader->unsaved_extents) = x;
    }
    return x;
}

static int64_t record_ms_of(const struct journal_line *line)
{
    if (line->kafka_timestamp_ms <= 0)
        return line->timestamp_ms;
    return MIN(line->kafka_timestamp_ms, line->timestamp_ms);
}

void store_holes_add_line(struct store *s, const struct store_file *f,
                          const struct journal_line *line)
{
    bool is_record = line->kind == JOURNAL_MESSAGE;
    int64_t from = is_record ? line->offset - line->skipped : line->gap_from;
    int64_t to = is_record ? line->offset + 1 : line->gap_to;
    struct extent *x;

    if (line->is_late) /* the deferred line has its offset */
        return;
    from -= MIN(line->elsewhere, MAX(from, 0));
    if (line->kind == JOURNAL_REPLAY) { /* the offsets begin again, so it joins any earlier line */
        to = from;
        from = 0;
    }
    x = get_extent(s, f, line, from);
    x->has_gaps |= from > x->next || line->kind == JOURNAL_GAP;
    x->is_exact |= line->processor.kind == JSON_STRING;
    x->first = MIN(x->first, from);
    x->next = MAX(x->next, to);
    if (is_record || line->is_deferred)
        x->last_ms = MAX(x->last_ms, record_ms_of(line));
    if (line->kind != JOURNAL_GAP)
        return;
    if (!x->loss_ms)
        x->before_loss_ms = x->last_ms;
    x->loss_ms = line->timestamp_ms;
}

void store_holes_save(struct store *s)
{
    ARRAY_EACH (each, &s->loader->unsaved_extents) {
        const struct extent *x = *each;

        db_run(&s->db,
               "INSERT INTO extents VALUES (?, ?, ?, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11)"
               " ON CONFLICT (file, topic, part)"
               " DO UPDATE SET has_gaps = has_gaps OR ?6 OR ?4 > next, first = min(first, ?4),"
               " is_exact = is_exact OR ?11,"
               " next = max(next, ?5), last_ms = max(last_ms, ?7), loss_ms = max(loss_ms, ?9),"
               " before_loss_ms = CASE WHEN ?9 AND NOT loss_ms THEN max(last_ms, ?8)"
               " ELSE before_loss_ms END",
               DB_INT(x->key.file), DB_TEXT(x->key.topic), DB_INT(x->key.partition),
               DB_INT(x->first), DB_INT(x->next), DB_INT(x->has_gaps), DB_INT(x->last_ms),
               DB_INT(x->before_loss_ms), DB_INT(x->loss_ms), DB_INT(x->begin_ms),
               DB_INT(x->is_exact));
    }
    s->loader->unsaved_extents.count = 0;
    hash_table_release(&s->loader->extents);
}

/* ---- files that are not there ---- */

/* How far the extents of a partition reach so far. */
struct reach {
    char topic[TOPIC_SIZE];
    int64_t partition, next;
    int64_t file_ms; /* when the file with the last of them begins */
    int64_t last_ms; /* of its newest record */
    bool is_vague;
};

/* The gaps of one journal. The largest one names them all. */
struct gaps {
    struct store_journal *journal;
    struct reach before;
    int64_t to;
    int64_t after_ms; /* when the newest file before a gap begins */
    int64_t until_ms; /* 0: there is none */
};

static bool is_between(int64_t ms, int64_t from_ms, int64_t to_ms)
{
    return ms > 0 && from_ms <= ms && ms <= to_ms;
}

/* A change of the group makes a gap in each partition, and a hole is looked at in each round. So
 * the log is read only for a gap that is new, and only until one remains unexplained. */
static bool follows_group_change(struct gaps *all, int64_t from_ms, int64_t to_ms)
{
    struct store_journal *j = all->journal;
    int64_t found_ms;

    if (is_between(j->group_changed_ms, from_ms, to_ms))
        return true;
    if (!j->log || all->until_ms || j->unexplained_ms == from_ms)
        return false;
    found_ms = group_change_find(j->log, from_ms, to_ms);
    if (found_ms)
        j->group_changed_ms = found_ms;
    else
        j->unexplained_ms = from_ms;
    return found_ms > 0;
}

/* After a reset, or in a recreated topic, the higher offsets are in the older file. Those between
 * are still to come. The file after the gap begins at `until_ms`, and has its first line of this
 * partition at `end_ms`. A later change of the group cannot have made the gap. */
static void add_gap(struct gaps *all, const struct reach *before, int64_t to, int64_t until_ms,
                    int64_t end_ms)
{
    if (before->is_vague || to <= before->next || until_ms < before->file_ms)
        return;
    if (follows_group_change(all, MAX(before->last_ms, before->file_ms), end_ms))
        return;
    if (!all->until_ms || to - before->next > all->to - all->before.next) {
        all->before = *before;
        all->to = to;
    }
    all->after_ms = MAX(all->after_ms, before->file_ms);
    all->until_ms = MAX(all->until_ms, MAX(until_ms, 1));
}

/* Returns when the first file of a journal after this time begins, or else the present. */
static int64_t next_file_ms(const struct store *s, int64_t journal, int64_t ms)
{
    ARRAY_EACH (f, &s->loader->files) {
        if (f->journal == journal && f->first_ms > ms)
            return f->first_ms;
    }
    return s->loader->listed_ms;
}

/* Returns when the current file of a journal begins, or INT64_MAX if it has no line. */
static int64_t current_file_ms(const struct store *s, int64_t journal)
{
    ARRAY_EACH (f, &s->loader->files) {
        if (f->file && f->journal == journal && journal_file_is_current(f->file))
            return f->first_ms;
    }
    return INT64_MAX;
}

/* No file can be missing after the current one. */
static void add_gap_at_end(struct gaps *all, const struct reach *last,
                           const struct checkpoint *state, int64_t current_ms)
{
    for (size_t i = 0; last->file_ms < current_ms && i < state->entry_count; i++) {
        const struct checkpoint_entry *entry = &state->entries[i];

        if (entry->partition == last->partition && strcmp(entry->topic, last->topic) == 0)
            add_gap(all, last, entry->next - entry->elsewhere, current_ms, INT64_MAX);
    }
}

static struct gaps find_gaps(struct store *s, int64_t journal, struct store_journal *j)
{
    const struct checkpoint *state = &j->state;
    struct db_rows rows =
        db_select(&s->db,
                  "SELECT topic, part, first, next, has_gaps"
                  " OR (next - first < 2 AND NOT is_trace AND NOT is_exact),"
                  " first_ms, begin_ms, extents.last_ms FROM extents JOIN files ON n = file"
                  " WHERE journal = ? ORDER BY 1, 2, 3",
                  DB_INT(journal));
    int64_t current_ms = current_file_ms(s, journal);
    struct reach reach = {.partition = -1};
    struct gaps all = {.journal = j};

    while (db_next(&rows)) {
        const char *topic = db_text(&rows);
        int64_t partition = db_int(&rows);
        int64_t first = db_int(&rows);
        int64_t next = db_int(&rows);
        bool is_vague = db_int(&rows);
        int64_t file_ms = db_int(&rows);
        int64_t begin_ms = db_int(&rows);

        if (partition != reach.partition || strcmp(topic, reach.topic) != 0) {
            add_gap_at_end(&all, &reach, state, current_ms);
            reach = (struct reach){.partition = partition, .next = first};
            strncpy(reach.topic, topic, sizeof(reach.topic) - 1);
        }
        if (!is_vague)
            add_gap(&all, &reach, first, file_ms, begin_ms);
        reach.next = MAX(reach.next, next);
        reach.is_vague = is_vague;
        reach.file_ms = file_ms;
        reach.last_ms = db_int(&rows);
    }
    add_gap_at_end(&all, &reach, state, current_ms);
    return all;
}

/* Names the rotated file that begins at this time. If several files do, the first is named: a later
 * file may follow the gap, and must stay. */
static const char *name_file_at(const struct store *s, int64_t journal, int64_t ms)
{
    ARRAY_EACH (f, &s->loader->files) {
        bool is_rotated = f->file && !journal_file_is_current(f->file);

        if (is_rotated && f->journal == journal && f->first_ms == ms)
            return f->file->path;
    }
    return "the rotated file before them";
}

static void add_gaps(struct store *s, size_t number, bool names_them)
{
    struct store_journal *j = &s->journals.items[number];
    int64_t journal = store_catalog_journal(s, number);
    struct gaps found = find_gaps(s, journal, j);

    if (found.until_ms && names_them)
        holes_add(&s->status.holes, found.until_ms,
                  "%s: the lines of %s/%" PRId64 " @%" PRId64 " to @%" PRId64
                  " are missing; restore their file, or move %s and all older files away",
                  j->path, found.before.topic, found.before.partition, found.before.next,
                  found.to - 1, name_file_at(s, journal, found.after_ms));
    s->status.holes.until_ms = MAX(s->status.holes.until_ms, found.until_ms);
}

/* Extents only grow, so no gap can open while there are the same ones. A file that cannot be read
 * explains the gaps that it leaves. */
static void find_missing_files(struct store *s)
{
    int64_t version = db_number(&s->db, "SELECT count(*) + (sum(file) << 20) FROM extents", );
    bool is_explained = s->status.holes.until_ms != HOLE_HIDES_NOTHING;

    if (version == s->loader->joined_version && !is_explained)
        return;
    for (size_t i = 0; i < s->journals.count; i++)
        add_gaps(s, i, !is_explained);
    s->loader->joined_version = s->status.holes.until_ms == HOLE_HIDES_NOTHING ? version : 0;
}

/* Whoever copies the files of a running tracker may get a state that is newer than the journal. */
static bool is_ahead_of_journal(const struct store_journal *j)
{
    struct stat st;

    return stat(j->path, &st) == 0 && st.st_size > 0 && st.st_size < j->state.length;
}

/* A tracker writes its state after the lines. So a state that was read before the listing is never
 * ahead of the listed files, however old it is. */
void store_holes_read_states(struct store *s)
{
    if (s->loader->round_ms < s->loader->states_due_ms)
        return;
    s->loader->states_due_ms = s->loader->round_ms + STATE_EVERY_MS;
    ARRAY_EACH (j, &s->journals) {
        checkpoint_release(&j->state);
        /* Perhaps only its owner has the right to read it. */
        if (state_file_read(j->path, &j->state, NULL) < 0 || is_ahead_of_journal(j))
            checkpoint_release(&j->state);
        relay_file_read(j->path, &j->relay, NULL);
    }
}

/* ---- all holes ---- */

/* Returns up to when the rest of a damaged file may have had lines. */
static int64_t end_of_cut(const struct store *s, const struct store_file *f)
{
    bool has_no_line = f->first_ms < 0;

    if (has_no_line &&
        journal_files_begin_after(&s->loader->listed, f->file->journal, f->file->path))
        return HOLE_HIDES_NOTHING;
    return next_file_ms(s, f->journal, f->first_ms);
}

static void find_cut_files(struct store *s)
{
    ARRAY_EACH (f, &s->loader->files) {
        struct db_rows rows = db_select(
            &s->db, "SELECT problem FROM files WHERE n = ? AND problem NOTNULL", DB_INT(f->number));

        if (f->file && db_next(&rows))
            holes_add(&s->status.holes, end_of_cut(s, f), "%s: %s", f->file->path, db_text(&rows));
    }
}

/* The time of a file is rounded up to a second, and copying the file makes it later still. But its
 * lines end where the next file begins. */
static int64_t end_of_unread(const struct store *s)
{
    int64_t until_ms = s->loader->listed.holes.until_ms;
    int64_t next_ms = INT64_MAX;

    if (until_ms == HOLE_HIDES_NOTHING)
        return until_ms;
    ARRAY_EACH (f, &s->loader->files) {
        next_ms = f->first_ms;
        if (next_ms >= until_ms - 1000)
            break;
    }
    return MAX(MIN(until_ms, next_ms), 1);
}

void store_holes_find(struct store *s)
{
    const struct holes *listed = &s->loader->listed.holes;

    holes_release(&s->status.holes);
    ARRAY_EACH (text, &listed->texts)
        holes_add(&s->status.holes, end_of_unread(s), "%s", *text);
    if (!s->db.handle)
        return;
    store_holes_save(s);
    find_cut_files(s);
    if (!s->skips_history)
        find_missing_files(s);
}

/* ---- the times that are not covered ---- */

/* Lost records came after the last one that was read, and before their loss was noticed. */
static void leave_out_losses(struct store *s, struct traffic *t)
{
    struct db_rows rows = db_select(
        &s->db,
        "SELECT topic, loss_ms, max(before_loss_ms, (SELECT ifnull(max(last_ms), 0) FROM extents"
        " WHERE topic = x.topic AND part = x.part AND next <= x.first AND last_ms < x.loss_ms))"
        " FROM extents x WHERE loss_ms", );

    while (db_next(&rows)) {
        const struct topic *topic = topics_find(&s->catalog->topics, db_text(&rows));
        int64_t to_ms = db_int(&rows);
        int64_t from_ms = db_int(&rows);

        if (from_ms > 0 && !(topic && topic->facts.has_copies && !topic->facts.has_orders))
            traffic_leave_out(t, from_ms, to_ms);
    }
}

/* Between two files that follow each other, the pause is short or lies in the night. So all longer
 * ones up to the end of the holes are left out. */
void store_holes_leave_out(struct store *s, struct traffic *t)
{
    leave_out_losses(s, t);
    ARRAY_EACH (f, &s->loader->files) {
        int64_t next_ms = next_file_ms(s, f->journal, f->first_ms);

        if (f->last_ms < s->status.holes.until_ms && next_ms - f->last_ms > SLOT_MS)
            traffic_leave_out(t, f->last_ms, next_ms);
    }
}
