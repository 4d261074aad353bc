#include "monitor/follow/trackers.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "journal/tracker_paths.h"

#define SEARCH_EVERY_MS 1000
#define HISTORY_MS      20 /* pause between two slices of history: limits them to half a core */

static const char *path_of(const struct follow *f)
{
    return f->flow->events_reader.path;
}

static void add(struct trackers *t, const struct found_journal *journal)
{
    struct follow *f = follow_new(t, journal->path, journal->log);

    for (int i = 0; i < t->count; i++) {
        if (strcmp(t->items[i]->name, f->name) == 0) { /* both are shown with their paths instead */
            t->items[i]->flow->name = path_of(t->items[i]);
            f->flow->name = path_of(f);
        }
    }
    t->items[t->count++] = f;
    if (t->whole)
        flow_summary_join(t->whole, f->flow);
    follow_free(t->placeholder);
    t->placeholder = NULL;
}

static void search(struct trackers *t)
{
    journal_search(&t->found, t->sources, t->source_count);
    while ((size_t)t->count < t->found.count)
        add(t, &t->found.items[t->count]);
    t->next_search_ms = INT64_MAX; /* only a pattern can match more later */
    for (int i = 0; i < t->source_count; i++)
        if (tracker_path_is_pattern(t->sources[i].events))
            t->next_search_ms = clock_mono_ms(t->clock) + SEARCH_EVERY_MS;
}

static struct follow *follow_pattern(const struct trackers *t, const struct tracker_source *source)
{
    char *log = tracker_path_log(source->events, source->events, source->log);
    struct follow *f = follow_new(t, source->events, log);

    free(log);
    return f;
}

void trackers_open(struct trackers *t)
{
    if (t->source_count > 1 || tracker_path_is_pattern(t->sources[0].events)) {
        t->whole = flow_summary_new(t->events_kept, t->logs_kept);
        t->whole->since_ms = t->since_ms;
        t->whole->late_ms = t->late_ms;
        t->whole->answers = t->answers;
    }
    search(t);
    if (t->count == 0)
        t->placeholder = follow_pattern(t, &t->sources[0]);
}

void trackers_release(struct trackers *t)
{
    for (int i = 0; i < t->count; i++)
        follow_free(t->items[i]);
    follow_free(t->placeholder);
    flow_summary_free(t->whole);
    found_journals_release(&t->found);
}

struct flow_summary *trackers_flow(const struct trackers *t)
{
    if (t->placeholder)
        return t->placeholder->flow;
    return t->count == 1 ? t->items[0]->flow : t->whole;
}

void trackers_find_lacks(const struct trackers *t, bool had_others, char *out, size_t size)
{
    bool is_behind = false;
    bool runs = false;
    int64_t here = 0;
    int64_t before = 0; /* what those that have stopped had: it counts only if none runs */
    int64_t all = 0;

    for (int i = 0; i < t->count; i++) {
        const struct tracker_log *log = &t->items[i]->flow->log;

        is_behind |= log->metrics.is_catching_up;
        runs |= !log->stopped_ms;
        *(log->stopped_ms ? &before : &here) += log->metrics.assigned;
        all = log->metrics.topic_partitions > all ? log->metrics.topic_partitions : all;
    }
    here = runs ? here : before;
    *out = '\0';
    if (is_behind)
        snprintf(out, size, "records that the trace is still reading");
    else if (here < all)
        snprintf(out, size, "%" PRId64 " of %" PRId64 " partitions", all - here, all);
    else if (t->count == 1 && had_others)
        snprintf(out, size, "what other trackers did with these partitions");
}

int trackers_poll(struct trackers *t)
{
    bool is_behind = false;
    bool has_history = false;

    if (clock_mono_ms(t->clock) >= t->next_search_ms)
        search(t);
    if (t->placeholder)
        follow_poll(t->placeholder);
    if (t->placeholder && t->found.folder_error) { /* shown instead of "waiting for a journal" */
        t->placeholder->flow->events_reader.state = READER_FAILED;
        t->placeholder->flow->events_reader.error = t->found.folder_error;
    }
    for (int i = 0; i < t->count; i++)
        is_behind |= follow_poll(t->items[i]);
    for (int i = 0; !is_behind && i < t->count; i++)
        has_history |= follow_poll_history(t->items[i]);
    if (t->whole)
        flow_summary_sum_readers(t->whole);
    return is_behind ? 0 : has_history ? HISTORY_MS : TRACKERS_IDLE_MS;
}

void trackers_skip_history(struct trackers *t)
{
    for (int i = 0; i < t->count; i++)
        follow_skip_history(t->items[i]);
}

bool trackers_poll_logs(struct trackers *t)
{
    bool has_more = false;

    for (int i = 0; i < t->count; i++)
        has_more |= follow_poll_log(t->items[i]);
    return has_more;
}

void trackers_offer(void *self, const struct stat *file, struct file_line *line,
                    const struct journal_line *parsed)
{
    const struct trackers *t = self;

    for (int i = 0; i < t->count; i++)
        if (tail_pass(t->items[i]->events, file, line))
            follow_count(t->items[i], line, parsed);
}

void trackers_leave_to_store(struct trackers *t)
{
    for (int i = 0; i < t->count; i++)
        tail_leave_to_other(t->items[i]->events);
}

void trackers_close_files(const struct trackers *t)
{
    for (int i = 0; i < t->count; i++) {
        tail_close(t->items[i]->events);
        tail_close(t->items[i]->log);
    }
}

int trackers_check(const struct trackers *t, const char *purpose, struct err *e)
{
    return found_journals_check(&t->found, purpose, t->sources[0].events, e);
}

int trackers_open_files(const struct trackers *t, const char *purpose, struct journal_files *f,
                        struct err *e)
{
    int rc = trackers_check(t, purpose, e);

    for (int i = 0; rc == 0 && i < t->count; i++)
        rc = journal_files_add(f, t->items[i]->flow->events_reader.path, e);
    return rc;
}
