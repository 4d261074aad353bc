/* Shows what the workers of a command write to standard error. The lines that a worker writes
 * together are a block, such as a traceback. A block is held for a moment, because it is only
 * counted if the terminal has had it before. */

#include "tracker/view/view.h"

#include <stdlib.h>
#include <string.h>

#include "base/stable_hash.h"
#include "base/time_units.h"
#include "base/utf8.h"
#include "text/format.h"
#include "text/paragraph.h"
#include "text/plain_line.h"
#include "text/plural.h"

#define QUIET_MS    200   /* such a pause ends a block */
#define HELD_MS     1000  /* and so does this age, */
#define BLOCK_BYTES 65536 /* or this size */
#define LINE_BYTES  1000
#define KNOWN_MS    (10 * MINUTE_MS)
#define RECENT_MS   2000  /* an older line does not explain a failure */
#define EXIT_MS     10000 /* but a program may need so long to end after an error */
#define FLOOD_MS    10000
#define FLOOD_LINES 200 /* in that time */

static struct view_stream *stream_of(struct view *v, size_t worker)
{
    while (v->errors.streams.count <= worker)
        *array_add(&v->errors.streams) = (struct view_stream){0};
    return &v->errors.streams.items[worker];
}

/* ---- floods ---- */

static void report_cut(struct view *v)
{
    int64_t count = v->errors.cut_lines;
    LOCAL_STRBUF text = {0};

    if (count == 0)
        return;
    v->errors.cut_lines = 0;
    strbuf_addf(&text, "%s line%s of the handler's standard error %s cut here; see the log",
                format_count(count).text, PLURAL_S(count), ONE_OR_MANY(count, "was", "were"));
    view_say(v, LOG_INFO, text.data);
}

/* Returns true if the whole block was shown. */
static bool show_lines(struct view *v, const char *lines, int64_t now_ms)
{
    struct view_stderr *e = &v->errors;
    LOCAL_STRBUF out = {0};

    if (now_ms >= e->flood_end_ms) {
        report_cut(v);
        e->flood_end_ms = now_ms + FLOOD_MS;
        e->shown_lines = 0;
    }
    for (const char *end; (end = strchr(lines, '\n')); lines = end + 1) {
        if (e->shown_lines == FLOOD_LINES) {
            e->cut_lines++;
            continue;
        }
        e->shown_lines++;
        strbuf_addf(&out, PARAGRAPH_INDENT "|%s%.*s\n", end > lines ? " " : "", (int)(end - lines),
                    lines);
    }
    view_write(v, &out);
    return e->cut_lines == 0;
}

/* ---- blocks ---- */

static void count_repeat(struct view *v, const struct view_stream *s)
{
    const struct crash_cause cause = crash_cause_of_lines(s->block.data);
    struct view_report r = {.subject = VIEW_REPEATS,
                            .level = LOG_INFO,
                            .one = "repeat on standard error",
                            .many = "repeats on standard error",
                            .cause = cause.text};

    view_report(v, &r);
}

/* A crash has its own count. Two blocks may have one place, and each is then shown again. */
static void end_block(struct view *v, struct view_stream *s, bool is_of_crash)
{
    uint64_t hash = stable_hash(0, strbuf_text(&s->block), s->block.len);
    struct view_block *known = &v->errors.known[hash % VIEW_BLOCKS];
    int64_t now_ms = clock_mono_ms(v->clock);

    if (s->block.len == 0)
        return;
    if (known->hash != hash || now_ms - known->shown_ms >= KNOWN_MS) {
        if (show_lines(v, s->block.data, now_ms))
            *known = (struct view_block){hash, now_ms};
    } else if (!is_of_crash) {
        count_repeat(v, s);
    }
    strbuf_reset(&s->block);
}

/* Several orders may fail without a pause, each with the same traceback. */
static bool begins_again(const struct view_stream *s, const struct strbuf *line)
{
    return strncmp(strbuf_text(&s->block), line->data, line->len) == 0;
}

void view_stderr_take(void *view, size_t worker, const char *line, size_t len)
{
    struct view *v = view;
    struct view_stream *s = stream_of(v, worker);
    int64_t now_ms = clock_mono_ms(v->clock);
    LOCAL_STRBUF plain = {0};

    if (line)
        plain_line_add(&plain, line, len, LINE_BYTES);
    else
        strbuf_adds(&plain, "(a line longer than processor.max_answer_bytes)");
    if (plain.len == 0 && s->block.len == 0)
        return;
    strbuf_addc(&plain, '\n');
    if (begins_again(s, &plain) || s->block.len >= BLOCK_BYTES)
        end_block(v, s, false);
    if (s->block.len == 0)
        s->begun_ms = now_ms;
    s->line_ms = now_ms;
    strbuf_add(&s->block, plain.data, plain.len);
    strbuf_cut(&plain, plain.len - 1);
    crash_cause_note(&s->cause, plain.data, plain.len, false, now_ms);
    if (*plain.data != ' ' && crash_cause_sounds_bad(plain.data)) { /* a stack is indented */
        utf8_copy(v->errors.error, sizeof(v->errors.error), plain.data);
        v->errors.error_ms = now_ms;
    }
}

void view_stderr_tick(struct view *v)
{
    int64_t now_ms = clock_mono_ms(v->clock);

    ARRAY_EACH (s, &v->errors.streams) {
        if (now_ms - s->line_ms >= QUIET_MS || now_ms - s->begun_ms >= HELD_MS)
            end_block(v, s, false);
    }
    if (now_ms >= v->errors.flood_end_ms)
        report_cut(v);
}

void view_stderr_flush(struct view *v)
{
    ARRAY_EACH (s, &v->errors.streams)
        end_block(v, s, false);
}

void view_stderr_close(struct view *v)
{
    view_stderr_flush(v);
    report_cut(v);
    ARRAY_EACH (s, &v->errors.streams)
        strbuf_release(&s->block);
    free(v->errors.streams.items);
    v->errors = (struct view_stderr){0};
}

/* ---- causes ---- */

void view_stderr_note_output(struct view *v, size_t worker, const struct strbuf *line)
{
    crash_cause_note(&stream_of(v, worker)->cause, strbuf_text(line), line->len, true,
                     clock_mono_ms(v->clock));
}

void view_stderr_end_process(struct view *v, size_t worker, struct strbuf *cause)
{
    struct view_stream *s = stream_of(v, worker);
    int64_t age_ms = clock_mono_ms(v->clock) - s->cause.line_ms;

    end_block(v, s, true);
    if (age_ms < (crash_cause_sounds_bad(s->cause.text) ? EXIT_MS : RECENT_MS))
        strbuf_addf(cause, "%s%s", s->cause.text, s->cause.is_cut ? CUT_MARK : "");
    s->cause = (struct crash_cause){0};
}

const char *view_stderr_recent_error(const struct view *v)
{
    bool is_recent = clock_mono_ms(v->clock) - v->errors.error_ms < RECENT_MS;

    return is_recent && *v->errors.error ? v->errors.error : NULL;
}
