#include "journal/recovery.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/line_reader.h"
#include "journal/folder/journal_folder.h"
#include "journal/journal_file.h"
#include "journal/state_file.h"
#include "record/lines/journal_line.h"
#include "record/message.h"

#define BLOCK_BYTES ((size_t)1 << 18)
#define TAIL_BYTES  ((int64_t)4 << 20)

struct recovery {
    const char *path;
    struct checkpoint *state;
    struct recovery_report *report;

    /* The file that is being read. */
    int64_t doubt_from;    /* bytes from here on may not have been synced, see recovery.h */
    int64_t end;           /* where the trusted part ends; -1: no broken line was found */
    int64_t lines_dropped; /* readable lines after `end` */
    bool may_lack_lines;   /* the file does not begin where the state file ends */
};

/* ---- reading lines ---- */

/* The lines that are missing before this one may have deferred records. */
static void note_missing_lines(struct checkpoint_entry *p, const struct journal_line *line)
{
    int64_t from = line->kind == JOURNAL_MESSAGE ? line->offset - line->skipped : line->gap_from;

    if (!line->is_late && from - line->elsewhere > MAX(p->next, p->committed))
        p->known_from = from;
}

/* A takeover moves the position without a line, so only its late lines show how far it has come. A
 * start that did not know this would give their records a second outcome without a warning. */
static void note_missing_takeover(struct checkpoint_entry *p, const struct journal_line *line)
{
    if (!line->is_late || line->kind == JOURNAL_REPLAY || line->offset < p->next)
        return;
    p->next = p->known_from = line->offset + 1;
    p->timestamp_ms = line->kafka_timestamp_ms;
    p->hash = 0;
}

static void apply_to_entry(const struct recovery *r, const struct journal_line *line)
{
    char topic[TOPIC_SIZE];
    struct checkpoint_entry *p;

    scan_text(&line->topic, topic, sizeof(topic));
    p = checkpoint_find(r->state, topic, line->partition);
    if (r->may_lack_lines) {
        note_missing_lines(p, line);
        note_missing_takeover(p, line);
    }
    /* A start that skips offsets may have taken over deferred ones, of which no line tells yet. */
    if (line->kind == JOURNAL_GAP)
        p->known_from = line->gap_to;
    checkpoint_apply(p, line);
}

static void apply_line(struct recovery *r, const char *text, size_t len, int64_t at)
{
    struct journal_line line;
    bool is_read = journal_line_parse(&line, text, len) == 0;

    r->report->scanned_lines++;
    /* A full disk may have taken the first lines of code, and no state file that names it. */
    if (is_read && line.processor.kind == JSON_STRING && *r->state->processor)
        scan_text(&line.processor, r->state->processor, sizeof(r->state->processor));
    if (r->end >= 0) {
        r->lines_dropped += is_read;
    } else if (is_read && line.kind == JOURNAL_STATE) {
        return; /* it is about no partition */
    } else if (is_read) {
        r->state->had_order |= line.kind == JOURNAL_MESSAGE && !line.is_failed && !line.is_skipped;
        apply_to_entry(r, &line);
    } else if (at >= r->doubt_from) {
        r->end = at;
    } else if (r->report->broken_lines++ == 0) {
        r->report->first_broken_at = at;
    }
}

/* Reads a file of `size` bytes from the offset `from` to its end. Returns the offset after the last
 * trusted line, or -1 with errno. These lines count as journaled, so they must be durable: they are
 * synced, and read from the disk and not from the page cache, which after a failed fsync may hold
 * what the disk never got. */
static int64_t read_lines(struct recovery *r, int fd, int64_t from, int64_t size, bool is_trusted)
{
    struct line_reader block = {0};
    int64_t at = from;      /* offset of the block */
    int64_t line_at = from; /* offset of the current line */
    const char *line;
    size_t len;
    ssize_t n;

    if (fsync(fd) < 0)
        return -1;
    posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
    r->doubt_from = from > size - RECOVERY_UNSYNCED_BYTES ? from : size - RECOVERY_UNSYNCED_BYTES;
    r->end = is_trusted ? -1 : from;
    r->lines_dropped = 0;
    while ((n = disk_read(fd, at + (int64_t)block.text.len, BLOCK_BYTES, &block.text)) > 0) {
        r->report->scanned_bytes += n;
        while (line_reader_next(&block, &line, &len)) {
            apply_line(r, line, len, line_at);
            line_at = at + (int64_t)block.taken;
        }
        if (block.text.len - block.taken > RECOVERY_LINE_MAX)
            block.text.data[block.text.len - 1] = '\0'; /* so the rest of it cannot be parsed */
        /* No line has a zero byte, but a damaged file system may leave a gigabyte of them. */
        if (block.text.len > block.taken && block.text.data[block.text.len - 1] == '\0')
            block.taken = block.text.len - 1;
        at += (int64_t)block.taken;
        line_reader_drop(&block);
    }
    line_reader_release(&block);
    if (n < 0)
        return -1;
    return r->end >= 0 ? r->end : line_at;
}

/* ---- the files ---- */

/* Reads the lines from the offset `from` on, and moves aside what is not trusted. */
static int recover_file(struct recovery *r, int fd, int64_t from, bool is_trusted, struct err *e)
{
    struct stat st;
    int64_t end = fstat(fd, &st) < 0 ? -1 : read_lines(r, fd, from, st.st_size, is_trusted);

    if (end < 0)
        return err_set(e, ERR_RUNTIME, "%s: %s", r->path, strerror(errno));
    if (end == st.st_size)
        return 0;
    if (journal_file_move_end(r->path, fd, end, st.st_size, &r->report->torn_path, e) < 0)
        return -1;
    r->report->torn_bytes += st.st_size - end;
    r->report->torn_lines += r->lines_dropped;
    return 0;
}

/* A rotation has renamed the journal, and the tracker ended before it opened the new file. Returns
 * a descriptor of the file that the state file describes, or -1 if it is not there. */
static int find_renamed(const struct recovery *r)
{
    char *path = realpath(r->path, NULL);
    LOCAL_OLD_FILES files = {0};

    old_files_find(&files, path ? path : r->path, OLD_UNSORTED);
    free(path);
    ARRAY_EACH (file, &files) {
        int fd =
            *file->packing ? -1 : open(file->path, O_RDWR | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);

        if (fd >= 0 && state_file_matches(fd, r->state))
            return fd;
        disk_close(&fd);
    }
    return -1;
}

/* The state files up to 44da7ca1 do not name the processor. The lines do since f785677a, which also
 * began to write saved_ms. */
static void find_processor(struct checkpoint *s, int fd)
{
    struct line_reader tail = {0};
    struct journal_line line;
    const char *text;
    size_t len;

    if (*s->processor)
        return;
    disk_read_range(fd, s->length > TAIL_BYTES ? s->length - TAIL_BYTES : 0, s->length, &tail.text);
    while (line_reader_next(&tail, &text, &len)) {
        if (journal_line_parse(&line, text, len) < 0)
            continue;
        if (line.processor.kind == JSON_STRING)
            scan_text(&line.processor, s->processor, sizeof(s->processor));
        else if (!*s->processor && s->saved_ms && line.has_outcome && !line.is_failed)
            strcpy(s->processor, CHECKPOINT_SIMULATE);
    }
    line_reader_release(&tail);
}

/* ---- the whole recovery ---- */

/* Reads what follows the state file, which a power loss may have damaged: then all of it is moved
 * aside, if a file for it can be made. Without a state file, or with one of an unknown file, the
 * whole journal counts. */
static int recover(struct recovery *r, int fd, struct err *e)
{
    bool is_trusted = !state_file_is_before_boot(r->state) || !disk_folder_allows(r->path, W_OK);
    LOCAL_FD renamed = -1;

    if (r->report->had_state && state_file_matches(fd, r->state))
        return recover_file(r, fd, r->state->length, is_trusted, e);
    renamed = r->report->had_state ? find_renamed(r) : -1;
    r->may_lack_lines = renamed < 0;
    if (renamed < 0)
        return recover_file(r, fd, 0, true, e);
    find_processor(r->state, renamed);
    if (journal_lock_take(renamed) < 0) { /* the tracker still runs, and knows of no rotation */
        journal_lock_refuse(renamed, e);
        return err_wrap(e, "%s, which has been renamed", r->path);
    }
    if (recover_file(r, renamed, r->state->length, is_trusted, e) < 0)
        return -1;
    return recover_file(r, fd, 0, is_trusted, e);
}

int recovery_run(const char *path, int fd, struct checkpoint *state, struct recovery_report *report,
                 struct err *e)
{
    struct recovery r = {.path = path, .state = state, .report = report};
    struct err why = {0};
    int rc = state_file_read(path, state, &why);

    report->had_state = rc > 0;
    report->was_clean = rc > 0 && state->is_clean;
    if (rc < 0) {
        strbuf_adds(&report->state_error, why.text);
        checkpoint_release(state);
    }
    rc = recover(&r, fd, e);
    if (rc == 0 && state_file_identify(fd, state) < 0)
        rc = err_set(e, ERR_RUNTIME, "%s: %s", path, strerror(errno));
    if (rc == 0)
        find_processor(state, fd);
    return rc;
}

void recovery_report_release(struct recovery_report *report)
{
    strbuf_release(&report->torn_path);
    strbuf_release(&report->state_error);
    *report = (struct recovery_report){0};
}
