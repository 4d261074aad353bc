/* The catalog sums up all lines, and a line cannot be taken out of such a sum. So the store also
 * keeps what each file alone says about topics, groups and statuses. That is the file's summary:
 *
 *   headings   its lists of topics, and its first line about each group, as they are
 *   groups     what was learned of each group from this file alone
 *   mentions   how many of its records have each status, lie in each topic, and so on
 *
 * When logrotate deletes the oldest of 30 files, file_summaries_sum_up makes the catalog again from
 * the other 29 summaries, and reads no journal. A group's heading ties its summary to the one
 * before: it shows what the group did between the two files. */

#include "history/store/load/store_loader.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* ---- the summary of the file that is being read ---- */

void file_summary_release(struct store *s)
{
    groups_release(&s->loader->file_summary.groups);
    for (int kind = 0; kind < MENTION_KINDS; kind++)
        free(s->loader->file_summary.mentions[kind].items);
    s->loader->file_summary = (struct file_summary){0};
}

void file_summary_save(struct store *s)
{
    struct file_summary *c = &s->loader->file_summary;

    offset_index_save(s); /* the moves of the groups refer to them */
    store_catalog_save_groups(s, c->file, &c->groups);
    for (int kind = 0; kind < MENTION_KINDS; kind++) {
        ARRAY_EACH (count, &c->mentions[kind]) {
            if (*count > 0)
                db_run(&s->db,
                       "INSERT INTO mentions VALUES (?, ?, ?, ?4)"
                       " ON CONFLICT (kind, n, file) DO UPDATE SET count = count + ?4",
                       DB_INT(kind), DB_INT(count - c->mentions[kind].items), DB_INT(c->file),
                       DB_INT(*count));
            *count = 0;
        }
    }
}

void file_summary_open(struct store *s, const struct store_file *f)
{
    if (s->loader->file_summary.file == f->number)
        return;
    file_summary_save(s);
    file_summary_release(s);
    s->loader->file_summary.file = f->number;
    store_catalog_load_groups(s, f->number, &s->loader->file_summary.groups);
}

static void mention(struct file_summary *c, enum mention_kind kind, int number)
{
    while (c->mentions[kind].count <= (size_t)number)
        *array_add(&c->mentions[kind]) = 0;
    c->mentions[kind].items[number]++;
}

void file_summary_add_fact(struct store *s, const struct fact *f, const struct journal_line *line)
{
    struct file_summary *c = &s->loader->file_summary;
    int topic = f->log->topic->number;

    mention(c, MENTION_STATUS, status_number(f->status));
    if (f->kind == FACT_RECORD)
        mention(c, line->error.kind == JSON_STRING ? MENTION_UNREADABLE : MENTION_READABLE, topic);
    if (f->kind == FACT_COPY)
        mention(c, MENTION_COPY, topic);
    if (line->order_count > 1)
        mention(c, MENTION_SEVERAL_ORDERS, topic);
}

static bool is_ignored(const struct store *s, const char *group)
{
    return s->options.trace && trace_settings_ignores(s->options.trace, group);
}

/* Adds a line to the catalog. Returns true with `group` if the line is about one. */
static bool add_to_catalog(struct store *s, const struct store_file *f,
                           const struct journal_line *line, struct trace_group *group)
{
    struct trace_line_topics topics;

    if (line->trace == TRACE_TOPICS) {
        trace_line_read_topics(line, &s->loader->story.arena, &topics);
        topics_add_list(&s->catalog->topics, &topics, (int)f->journal);
        return false;
    }
    if (trace_line_read_group(line, &s->loader->story.arena, group) < 0)
        return false;
    if (!is_ignored(s, group->name))
        groups_add(&s->catalog->groups, &s->catalog->topics, group);
    return true;
}

/* A summary has the ignored groups, too, since that setting may change. */
void file_summary_add_state(struct store *s, const struct store_file *f, int64_t offset,
                            const struct fact_line *line)
{
    struct groups *groups = &s->loader->file_summary.groups;
    size_t known = groups->all.count;
    struct trace_group group;

    if (add_to_catalog(s, f, &line->parsed, &group))
        groups_add(groups, &s->catalog->topics, &group);
    if (line->parsed.trace == TRACE_TOPICS)
        statuses_judge(&s->catalog->statuses);
    if (line->parsed.trace == TRACE_TOPICS || groups->all.count > known)
        db_run(&s->db, "INSERT INTO headings VALUES (?, ?)", DB_INT(LINE_NUMBER(f->number, offset)),
               DB_BLOB(line->text, line->len));
}

/* ---- all summaries ---- */

/* A status keeps its number, because the numbers have no gaps. */
void file_summaries_drop(struct store *s, int64_t file)
{
    db_run(&s->db, "DELETE FROM groups WHERE file = ?", DB_INT(file));
    db_run(&s->db, "DELETE FROM mentions WHERE file = ?", DB_INT(file));
    db_run(&s->db,
           "UPDATE statuses SET name = NULL"
           " WHERE name NOT IN ('" STATUS_CLOSED "', '" STATUS_UNPROCESSED "')"
           " AND n NOT IN (SELECT n FROM mentions WHERE kind = ?)",
           DB_INT(MENTION_STATUS));
    store_set_state(&s->db, "summed_up", 0);
}

static int64_t count_mentions(struct store *s, enum mention_kind kind, const struct topic *t)
{
    return db_number(&s->db, "SELECT sum(count) FROM mentions WHERE kind = ? AND n = ?",
                     DB_INT(kind), DB_INT(t->number));
}

/* Leaves what the remaining records say about the topic. The headings add the rest. */
static void reset_topic(struct store *s, struct topic *t)
{
    int64_t readable = count_mentions(s, MENTION_READABLE, t);
    int64_t unreadable = count_mentions(s, MENTION_UNREADABLE, t);
    struct topic_facts facts = {.has_orders = readable + unreadable > 0,
                                .has_copies = count_mentions(s, MENTION_COPY, t) > 0,
                                .has_several_orders =
                                    count_mentions(s, MENTION_SEVERAL_ORDERS, t) > 0};

    memcpy(facts.name, t->facts.name, sizeof(facts.name));
    if (unreadable > 0)
        facts.unreadable = t->facts.unreadable;
    facts.unreadable.count = MIN(facts.unreadable.count, unreadable);
    facts.unreadable.readable_ms = readable > 0 ? t->facts.unreadable.readable_ms : 0;
    t->facts = facts;
    t->is_changed = true;
    ARRAY_EACH (log, &t->logs) {
        (*log)->first = 0;
        (*log)->is_changed = true;
        partition_log_move(*log, 0, INT64_MAX);
    }
}

static void add_headings(struct store *s, const struct store_file *f)
{
    struct db_rows rows =
        db_select(&s->db, "SELECT text FROM headings WHERE line >= ? AND line < ? ORDER BY line",
                  LINES_OF(f->number));

    while (db_next(&rows)) {
        size_t len;
        const char *text = db_blob(&rows, &len);
        struct journal_line line;
        struct trace_group group;

        if (text && journal_line_parse(&line, text, len) == 0)
            add_to_catalog(s, f, &line, &group);
        else
            db_fail(&s->db, DB_DAMAGED, "a saved line is invalid");
        arena_reset(&s->loader->story.arena);
    }
}

static void add_groups(struct store *s, const struct store_file *f)
{
    struct groups of_file = {0};
    struct groups ignored = {0}; /* they still show what Kafka has deleted */

    store_catalog_load_groups(s, f->number, &of_file);
    ARRAY_EACH (g, &of_file.all)
        groups_join(is_ignored(s, (*g)->name) ? &ignored : &s->catalog->groups, &s->catalog->topics,
                    *g);
    groups_release(&of_file);
    groups_release(&ignored);
}

void file_summaries_sum_up(struct store *s)
{
    file_summary_save(s);
    groups_release(&s->catalog->groups);
    db_run(&s->db, "DELETE FROM groups WHERE file = ?", DB_INT(ALL_FILES));
    ARRAY_EACH (t, &s->catalog->topics.all)
        reset_topic(s, *t);
    ARRAY_EACH (f, &s->loader->files) {
        add_headings(s, f);
        add_groups(s, f);
    }
    statuses_judge(&s->catalog->statuses);
}
