/* The blocks are collected in memory and written in batches, so that the index is locked only for
 * moments. The last block of a batch is still empty: it is the first one of the next batch. */

#include "monitor/index/index_writer.h"

#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/mem.h"
#include "monitor/orders/search_keys.h"

#define BATCH_BLOCKS 128

struct index_writer {
    const struct index_folder *folder;
    const struct journal_file *file;
    struct strbuf path;
    struct line_file *text;
    struct index_state state; /* as it is with the blocks below */
    struct index_block blocks[BATCH_BLOCKS];
    size_t count;
};

static void release_blocks(struct index_writer *w, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        strbuf_release(&w->blocks[i].keys);
        strbuf_release(&w->blocks[i].point.window);
        free(w->blocks[i].series);
    }
}

/* A compressed file is always read from its start, so that its checksum is checked. */
struct index_writer *index_writer_new(const struct index_folder *folder,
                                      const struct journal_file *file)
{
    struct index_writer *w = mem_alloc(sizeof(*w));
    struct index_file *index = index_folder_open(folder, file, &w->state);
    struct line_point *point = &w->blocks[0].point;

    w->folder = folder;
    w->file = file;
    w->text = line_file_open(dup(file->fd));
    w->blocks[w->count++].refusal_ms = INT64_MIN;
    index_folder_path_of(folder, file, &w->path);
    if (!index || w->state.mark.is_packed ||
        index_file_point(index, w->state.blocks - 1, point) < 0 ||
        line_file_seek(w->text, point) < 0) {
        point->offset = 0;
        w->state = (struct index_state){.blocks = 1};
        file_mark_take(&w->state.mark, file->fd, w->text->gzip, 0);
    }
    w->state.is_finished = false;
    index_file_close(index);
    return w;
}

void index_writer_free(struct index_writer *w)
{
    if (!w)
        return;
    release_blocks(w, w->count);
    line_file_close(w->text);
    strbuf_release(&w->path);
    free(w);
}

int64_t index_writer_position(const struct index_writer *w)
{
    return line_file_position(w->text);
}

static void add_series(struct index_block *b, uint64_t series)
{
    for (size_t i = 0; i < b->series_count; i++)
        if (b->series[i] == series)
            return;
    b->series = mem_realloc_array(b->series, b->series_count + 1, sizeof(*b->series));
    b->series[b->series_count++] = series;
}

static void add_line(struct index_writer *w, const char *text, size_t len)
{
    struct index_block *block = &w->blocks[w->count - 1];
    struct journal_line line;
    uint64_t series;
    bool is_read;

    for (; len > 0 && *text == '\0'; len--) /* a hole, which a search skips, too */
        text++;
    if (len == 0)
        return;
    is_read = journal_line_parse(&line, text, len) == 0;
    search_keys_of_line(is_read ? &line : NULL, w->folder->fields, &block->keys);
    if (is_read && search_keys_is_refusal(&line))
        block->refusal_ms = MAX(block->refusal_ms, line.timestamp_ms);
    if (is_read && (series = search_keys_series(&line)))
        add_series(block, series);
}

/* Reads on, and begins a new block if that is possible there. Returns as line_file_read does. */
static int read_lines(struct index_writer *w)
{
    struct line_reader *lines = &w->text->text;
    int rc = line_file_read_to_point(w->text, INDEX_BLOCK_BYTES, NULL);
    struct line_point point;
    bool has_lines = false;
    const char *text;
    size_t len;

    for (; line_reader_next(lines, &text, &len); has_lines = true)
        add_line(w, text, len);
    if (has_lines && line_file_point(w->text, &point)) {
        w->blocks[w->count++] = (struct index_block){.point = point, .refusal_ms = INT64_MIN};
        w->state.blocks++;
    }
    /* A last line without a newline. In a plain file it may grow, and each search reads it. */
    if (rc == 0 && w->text->gzip)
        add_line(w, lines->text.data + lines->taken, lines->text.len - lines->taken);
    return rc;
}

/* The mark of a plain file ends before an unfinished line, which a tracker's recovery cuts off. */
static int take_mark(struct index_writer *w)
{
    bool is_packed = w->text->gzip;
    int64_t read_to =
        is_packed ? line_file_position(w->text) : w->blocks[w->count - 1].point.offset;

    return file_mark_take(&w->state.mark, w->file->fd, is_packed, read_to);
}

int index_writer_step(struct index_writer *w, struct err *e)
{
    int rc = read_lines(w);

    if (!file_mark_holds(&w->state.mark, w->file->fd) || take_mark(w) < 0)
        return 0;
    w->state.is_finished = rc <= 0;
    w->state.has_failed = rc < 0;
    if (!w->state.is_finished && w->count < BATCH_BLOCKS)
        return 1;
    rc = index_file_write(w->path.data, &w->state, w->blocks, w->count, e);
    if (rc != 0)
        return rc < 0 ? -1 : 0;
    release_blocks(w, w->count - 1);
    w->blocks[0] = w->blocks[w->count - 1];
    w->count = 1;
    return !w->state.is_finished;
}
