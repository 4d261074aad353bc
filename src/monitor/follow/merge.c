/* Journals can be larger than the memory, so they are read twice. The first pass notes for each
 * line which offsets it is about and where it is in its file. These entries are sorted, and the
 * second pass copies the lines in that order. */

#include "monitor/follow/merge.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/mem.h"
#include "base/standard.h"
#include "base/stop.h"
#include "base/strbuf.h"
#include "history/files/line_file.h"
#include "monitor/counts/partition.h"
#include "record/lines/journal_line.h"

#define OUTPUT_BYTES ((size_t)64 << 10) /* at a time */

/* One line, which is about the offsets [from, to) of a partition. */
struct merge_entry {
    const struct partition *partition;
    uint32_t source;     /* index in `files` */
    uint32_t len;        /* without newline */
    uint32_t generation; /* how often the topic had been recreated */
    bool is_message;     /* false: the line is about a gap or skipped offsets */
    bool is_deferred;
    bool is_late; /* it does not show that the offsets before it have their lines */
    int64_t from, to;
    int64_t skipped; /* offsets before `from` that hold no record */
    int64_t at;      /* file offset of the first byte */
    int64_t timestamp_ms;
};

/* A journal line says that the topic was recreated. */
struct recreation {
    const struct partition *partition;
    int64_t timestamp_ms;
};

struct merge_source {
    int fd;            /* to read its lines again */
    int64_t malformed; /* lines that are not journal lines */
    bool is_settled;   /* it is a temporary copy, or cannot get one */
};

struct merge {
    struct journal_files files;
    struct merge_source *sources; /* for each of the files */
    int64_t since_ms;
    struct partition_table partitions;
    struct merge_entry *entries;
    size_t entry_count, entry_cap;
    struct recreation *recreations;
    size_t recreation_count;
};

/* ---- reading ---- */

static void add_line(void *self, const struct file_line *text)
{
    struct merge *m = self;
    struct journal_line line;
    struct merge_entry entry = {
        .source = (uint32_t)m->files.at, .len = (uint32_t)text->len, .at = text->offset};
    size_t topic_len;
    bool is_record;

    if (journal_line_parse(&line, text->text, text->len) < 0) {
        m->sources[entry.source].malformed++;
        return;
    }
    is_record = line.kind == JOURNAL_MESSAGE || line.is_deferred;
    if (line.kind == JOURNAL_STATE || (is_record && line.timestamp_ms < m->since_ms))
        return;
    topic_len = line.topic.kind == JSON_STRING ? line.topic.len : 0;
    entry.partition = partition_get(&m->partitions, line.topic.text, topic_len, line.partition);
    entry.timestamp_ms = line.timestamp_ms;
    entry.is_message = line.kind == JOURNAL_MESSAGE;
    entry.is_deferred = line.is_deferred;
    entry.is_late = line.is_late;
    entry.from = is_record ? line.offset : line.gap_from;
    entry.to = is_record ? line.offset + 1 : line.gap_to;
    entry.skipped = line.is_deferred ? line.offset - line.gap_from : line.skipped;
    if (line.kind == JOURNAL_REPLAY && line.is_recreated) {
        m->recreations =
            mem_realloc_array(m->recreations, m->recreation_count + 1, sizeof(*m->recreations));
        m->recreations[m->recreation_count++] =
            (struct recreation){.partition = entry.partition, .timestamp_ms = line.timestamp_ms};
    }
    if (line.kind == JOURNAL_REPLAY)
        return;
    if (m->entry_count == m->entry_cap) {
        m->entry_cap = m->entry_cap ? 2 * m->entry_cap : 4096;
        m->entries = mem_realloc_array(m->entries, m->entry_cap, sizeof(*m->entries));
    }
    m->entries[m->entry_count++] = entry;
}

/* Lines are read a second time when they are written, so a compressed file is unpacked first. An
 * unfinished last line is ignored: the tracker is still writing it. */
static int read_files(struct merge *m, struct err *e)
{
    m->sources = mem_alloc_array(m->files.count + 1, sizeof(*m->sources));
    for (size_t i = 0; i < m->files.count; i++) {
        struct journal_file *file = &m->files.items[i];

        if (file->is_gzip)
            file->fd = line_file_unpack(file->fd, e);
        if (file->fd < 0)
            return err_wrap(e, "%s", file->path);
        m->sources[i].fd = dup(file->fd);
    }
    while (stop_count() == 0 &&
           journal_files_read(&m->files, &(struct line_sink){.line = add_line, .self = m}))
        ;
    for (size_t i = 0; i < m->files.count; i++)
        if (m->sources[i].malformed)
            fprintf(stderr,
                    "monitor: %s: %" PRId64 " lines are not journal lines and are left out\n",
                    m->files.items[i].path, m->sources[i].malformed);
    return 0;
}

/* ---- the order ---- */

static int compare_numbers(int64_t a, int64_t b)
{
    return (a > b) - (a < b);
}

/* Lines about the same offsets come together, the newest first. But the deferred line that has the
 * record's place comes before its repeats, since the output would have a gap without it. */
static int compare_entries(const void *left, const void *right)
{
    const struct merge_entry *a = left;
    const struct merge_entry *b = right;
    const struct partition *p = a->partition;
    const struct partition *q = b->partition;
    const int results[] = {
        p == q ? 0 : strcmp(p->topic, q->topic),
        compare_numbers(p->number, q->number),
        compare_numbers(a->generation, b->generation),
        compare_numbers(a->from, b->from),
        compare_numbers(a->is_message, b->is_message),
        compare_numbers(a->to, b->to),
        compare_numbers(a->is_deferred && a->is_late, b->is_deferred && b->is_late),
        compare_numbers(b->timestamp_ms, a->timestamp_ms),
        compare_numbers(b->source, a->source),
        compare_numbers(b->at, a->at),
    };

    for (size_t i = 0; i < sizeof(results) / sizeof(results[0]); i++) {
        if (results[i])
            return results[i];
    }
    return 0;
}

static bool has_same_offsets(const struct merge_entry *a, const struct merge_entry *b)
{
    return a->partition == b->partition && a->generation == b->generation && a->from == b->from &&
           a->to == b->to && a->is_message == b->is_message;
}

/* ---- writing ---- */

/* How far the report on standard error has come. */
struct reported {
    const struct merge_entry *last;   /* the entry written last; NULL before the first */
    const struct merge_entry *placed; /* the last one that is not late; likewise */
    int64_t next;                     /* the offset expected next */
    int64_t twice_from, twice_to;     /* duplicates that are not reported yet; -1: none */
};

static void report_offsets(const char *what, const struct partition *p, int64_t from, int64_t to)
{
    fprintf(stderr, "%s: topic %s partition %" PRId32 " offsets %" PRId64 " to %" PRId64 "\n", what,
            p->topic, p->number, from, to - 1);
}

static void report_duplicates(struct reported *r)
{
    if (r->twice_to > r->twice_from)
        report_offsets("duplicates", r->last->partition, r->twice_from, r->twice_to);
    r->twice_from = r->twice_to = -1;
}

static bool is_in_same_log(const struct merge_entry *before, const struct merge_entry *entry)
{
    return before && before->partition == entry->partition &&
           before->generation == entry->generation;
}

static void report_gap(struct reported *r, const struct merge_entry *entry, int64_t skipped)
{
    bool is_new = !is_in_same_log(r->placed, entry);

    if (!is_new && entry->from - skipped > r->next)
        report_offsets("gap", entry->partition, r->next, entry->from - skipped);
    if (is_new || entry->to > r->next)
        r->next = entry->to;
    r->placed = entry;
}

/* Reports an entry before it is written. The `count` entries from it on have its offsets. */
static void report(struct reported *r, const struct merge_entry *entry, size_t count)
{
    int64_t skipped = 0;
    bool has_place = false;

    for (size_t i = 0; i < count; i++) {
        skipped = entry[i].skipped > skipped ? entry[i].skipped : skipped;
        has_place |= !entry[i].is_late;
    }
    if (!is_in_same_log(r->last, entry) || count == 1 || r->twice_to != entry->from)
        report_duplicates(r);
    if (has_place)
        report_gap(r, entry, skipped);
    if (count > 1 && entry->is_message) {
        r->twice_from = r->twice_from < 0 ? entry->from : r->twice_from;
        r->twice_to = entry->to;
    }
    r->last = entry;
}

/* A forgotten pager must not keep the room of a deleted file, and a slow script must still get its
 * lines. If there is no room for a copy, the file stays open. */
static void copy_deleted_files(void *merge)
{
    struct merge *m = merge;

    for (size_t i = 0; i < m->files.count; i++) {
        struct merge_source *source = &m->sources[i];
        struct stat st;
        int copy;

        if (source->is_settled || fstat(source->fd, &st) < 0 || st.st_nlink > 0)
            continue;
        source->is_settled = true;
        if (m->files.items[i].is_gzip || lseek(source->fd, 0, SEEK_SET) < 0)
            continue;
        copy = line_file_unpack(dup(source->fd), &(struct err){0});
        if (copy < 0)
            continue;
        close(source->fd);
        source->fd = copy;
    }
}

/* Empties `lines`. Returns 0, or what standard_output_failed returns. */
static int print_lines(struct merge *m, struct strbuf *lines, struct err *e)
{
    int rc = standard_print_patiently(lines, copy_deleted_files, m, e);

    strbuf_reset(lines);
    return rc;
}

/* Adds the line to those that wait to be printed. Returns 0, -1 with `e`, or the result of
 * print_lines. */
static int write_line(struct merge *m, const struct merge_entry *entry, struct strbuf *lines,
                      struct err *e)
{
    const char *path = m->files.items[entry->source].path;
    int fd = m->sources[entry->source].fd;
    size_t end = lines->len + entry->len;

    if (disk_read(fd, entry->at, (size_t)entry->len + 1, lines) == (ssize_t)entry->len)
        strbuf_addc(lines, '\n'); /* the last line of the file has none */
    if (lines->len != end + 1 || lines->data[end] != '\n')
        return err_set(e, ERR_RUNTIME, "%s: was changed while it was read", path);
    return lines->len < OUTPUT_BYTES ? 0 : print_lines(m, lines, e);
}

/* Writes the first of all lines with the same offsets. Returns as write_line. */
static int write_all(struct merge *m, struct err *e)
{
    struct reported reported = {.twice_from = -1, .twice_to = -1};
    LOCAL_STRBUF lines = {0};
    int rc = 0;

    for (size_t i = 0, next; rc == 0 && i < m->entry_count && stop_count() == 0; i = next) {
        next = i + 1;
        while (next < m->entry_count && has_same_offsets(&m->entries[i], &m->entries[next]))
            next++;
        report(&reported, &m->entries[i], next - i);
        rc = write_line(m, &m->entries[i], &lines, e);
    }
    if (rc == 0)
        report_duplicates(&reported);
    return rc == 0 ? print_lines(m, &lines, e) : rc;
}

int merge_run(const struct trackers *t, struct err *e)
{
    struct merge m = {.since_ms = t->since_ms};
    int rc = trackers_open_files(t, "--merge", &m.files, e);
    LOCAL_STRBUF holes = {0};

    if (rc == 0)
        rc = read_files(&m, e);
    holes_report(&m.files.holes, e, &holes);
    fputs(strbuf_text(&holes), stderr);
    if (rc == 0 && stop_count() == 0) {
        /* How many lines before each entry say that its topic was recreated. Several trackers may
         * record the same recreation; the order of the generations is right anyway. */
        for (struct merge_entry *at = m.entries; at < m.entries + m.entry_count; at++)
            for (size_t i = 0; i < m.recreation_count; i++)
                at->generation += m.recreations[i].partition == at->partition &&
                                  m.recreations[i].timestamp_ms <= at->timestamp_ms;
        if (m.entry_count)
            qsort(m.entries, m.entry_count, sizeof(*m.entries), compare_entries);
        rc = write_all(&m, e);
    }
    journal_files_release(&m.files);
    partition_table_release(&m.partitions);
    free(m.sources); /* their descriptors end with the program */
    free(m.entries);
    free(m.recreations);
    return rc != 0 ? rc : stop_count() > 0 ? stop_early_status() : holes.len > 0;
}
