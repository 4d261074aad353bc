#include "monitor/read/inbox_reader.h"

#include <stdio.h>

#include "base/stable_hash.h"
#include "journal/dismissal_file.h"

#define CHECK_EVERY_MS 200

static const char *journal_of(const struct trackers *t, int i)
{
    return t->items[i]->activity->events_reader.path;
}

static void read_dismissals(struct inbox_reader *r)
{
    const struct trackers *t = r->trackers;
    struct dismissals *all;
    uint64_t version = 0;

    r->checked_ms = clock_mono_ms(t->clock);
    for (int i = 0; i < t->count; i++)
        version = stable_hash_number(version) ^ dismissal_file_version(journal_of(t, i));
    if (version == r->version)
        return;
    r->version = version;
    r->dismissals_error = (struct err){0};
    all = inbox_dismissals(trackers_inbox(t));
    dismissals_release(all);
    for (int i = 0; i < t->count; i++) {
        struct err e = {0};

        if (dismissal_file_read(journal_of(t, i), all, &e) < 0)
            r->dismissals_error = e;
    }
    inbox_set_problem(trackers_inbox(t), r->dismissals_error.text);
}

void inbox_reader_begin(struct inbox_reader *r, const struct trackers *t)
{
    *r = (struct inbox_reader){.trackers = t, .searched = -1};
    refused_begin_at(inbox_lines(trackers_inbox(t)), t->since_ms);
    inbox_set_complete(trackers_inbox(t), false);
    read_dismissals(r);
}

static void end_search(struct inbox_reader *r)
{
    strbuf_reset(&r->problems);
    strbuf_adds(&r->problems, strbuf_text(&r->search.files.problems));
    if (r->search.unread > 0)
        strbuf_adds(&r->problems,
                    "monitor: some lines cannot be read, so refusals may be missing; a "
                    "journal has one JSON object on each line\n");
    if (r->prints_problems)
        fputs(strbuf_text(&r->search.files.problems), stderr);
    order_search_release(&r->search);
    r->is_searching = false;
}

void inbox_reader_release(struct inbox_reader *r)
{
    order_search_release(&r->search);
    strbuf_release(&r->problems);
}

/* True if the trackers have seen all lines, and in the order in which they were written. The order
 * does not matter in a trace. */
static bool have_read_all(const struct trackers *t)
{
    const struct follow *f = t->count == 1 ? t->items[0] : NULL;

    return t->is_trace ||
           (f && t->order_table && !t->skips_history && f->activity->events_reader.was_at_end &&
            f->activity->history.size == 0 && f->older.count == 0 && f->older.problems.len == 0);
}

static void begin_search(struct inbox_reader *r)
{
    const struct trackers *t = r->trackers;

    end_search(r);
    r->searched = t->count;
    r->began_ms = clock_mono_ms(t->clock);
    r->error = (struct err){0};
    r->is_searching =
        !have_read_all(t) && order_search_begin(&r->search, t, NULL, t->since_ms, &r->error) == 0;
    r->search.wants_only_refusals = true;
    r->search.wants_only_open = !r->finds_outdated;
    inbox_set_complete(trackers_inbox(t), !r->is_searching);
    if (!r->is_searching)
        end_search(r);
}

bool inbox_reader_turn(void *self)
{
    struct inbox_reader *r = self;
    const struct trackers *t = r->trackers;
    int64_t now_ms = clock_mono_ms(t->clock);

    if (now_ms - r->checked_ms >= CHECK_EVERY_MS)
        read_dismissals(r);
    if (r->searched != t->count)
        begin_search(r);
    if (!r->is_searching)
        return false;
    if (!order_search_turn(&r->search))
        inbox_set_complete(trackers_inbox(t), true);
    else if (!r->limit_ms || now_ms - r->began_ms < r->limit_ms)
        return true;
    r->error = r->search.error;
    end_search(r);
    return false;
}
