#include "monitor/read/trace_search.h"

#include <stdlib.h>
#include <string.h>

#include "record/trace_line.h"

/* Calls `visit` for the lines of both stories: an id may be that of an order and of a customer. */
static void each_event(const struct order_search *found,
                       void (*visit)(void *self, const struct journal_line *line), void *self)
{
    for (size_t i = 0; i < found->story.count; i++)
        visit(self, &found->story.events[i].parsed);
    for (size_t i = 0; i < found->customer.count; i++)
        visit(self, &found->customer.events[i].parsed);
}

static void ask_for_copies(void *self, const struct journal_line *line)
{
    if (line->trace == TRACE_RECORD)
        search_keys_ask_copies(self, line);
}

int trace_search_begin(struct trace_search *s, const struct order_search *found, struct err *e)
{
    const struct trackers *t = found->trackers;

    *s = (struct trace_search){.found = found,
                               .services = services_new_part(t->services, STORY_MAX_EVENTS),
                               .keys = {.wants_series = true}};
    each_event(found, ask_for_copies, &s->keys);
    if (trackers_open_files(t, "search for orders", &s->files, e) < 0)
        return -1;
    journal_files_sort(&s->files, NULL, 0);
    s->files.guide = t->guide;
    s->files.keys = &s->keys;
    return 0;
}

void trace_search_release(struct trace_search *s)
{
    journal_files_release(&s->files);
    search_keys_release(&s->keys);
    services_free(s->services);
    *s = (struct trace_search){0};
}

/* ---- searching ---- */

/* What a copy has in common with the lines of the stories. */
struct likeness {
    const struct journal_line *line;
    struct trace_copy says;
    bool is_in_story, names_place, has_value;
};

static void compare(void *self, const struct journal_line *event)
{
    struct likeness *l = self;

    if (event->trace == TRACE_COPY) {
        l->is_in_story |= event->partition == l->line->partition &&
                          event->offset == l->line->offset &&
                          event->timestamp_ms == l->line->timestamp_ms;
        return;
    }
    l->names_place |= event->partition == l->says.partition && event->offset == l->says.offset;
    l->has_value |= event->value_hash && event->value_hash == l->line->value_hash;
}

/* Most copies have the id of their order, and are in its story. This is about the others. */
static void add_copy(struct trace_search *s, const struct journal_line *line)
{
    struct likeness l = {.line = line};
    struct arena arena = {0};

    trace_line_read_copy(line, &arena, &l.says);
    each_event(s->found, compare, &l);
    if (l.names_place)
        services_add(s->services, line);
    s->needs_history |= l.has_value && !l.names_place && !l.is_in_story;
    arena_release(&arena);
}

/* With --since, the trackers do not read a rotated file that was last written before that time. */
static bool is_left_out(const struct trace_search *s)
{
    const struct journal_file *file = &s->files.items[s->files.at];

    return strcmp(file->path, file->journal) != 0 &&
           !journal_file_is_since(file, s->found->trackers->since_ms);
}

void trace_search_line(void *self, const struct tail_line *line)
{
    struct trace_search *s = self;
    struct journal_line parsed;

    if (!s->found || journal_line_parse(&parsed, line->text, line->len) < 0)
        return;
    if (parsed.kind == JOURNAL_STATE)
        services_add(s->services, &parsed);
    else if (parsed.trace == TRACE_COPY && parsed.timestamp_ms >= s->found->trackers->since_ms)
        add_copy(s, &parsed);
}

static void on_line_of_file(void *self, const struct tail_line *line)
{
    if (!is_left_out(self))
        trace_search_line(self, line);
}

bool trace_search_turn(struct trace_search *s)
{
    const struct tail_sink sink = {.line = on_line_of_file, .self = s};

    return journal_files_poll(&s->files, s->found->trackers->clock, &sink);
}

/* ---- the result ---- */

static void add_event(void *self, const struct journal_line *line)
{
    services_add(self, line);
}

struct check {
    const struct services *services;
    bool is_undecided;
};

/* A dead letter without an original among these records may have one among the others. */
static void check_event(void *self, const struct journal_line *line)
{
    struct check *c = self;
    const struct setback *stray;
    struct service_visit *visits;
    size_t count;

    if (line->trace == TRACE_COPY) {
        stray = services_stray_of(c->services, line);
        c->is_undecided |= stray && !stray->copy->original_log;
        return;
    }
    visits = services_of(c->services, line, &count);
    for (size_t i = 0; i < count; i++)
        c->is_undecided |= visits[i].is_undecided;
    free(visits);
}

const struct services *trace_search_take(struct trace_search *s)
{
    struct check c = {.services = s->services};
    const struct service_summary *all;

    if (!s->found || s->files.at < s->files.count || s->needs_history ||
        !services_are_traced(s->found->trackers->services))
        return NULL;
    all = services_last(s->found->trackers->services);
    each_event(s->found, add_event, s->services); /* the stories may have grown */
    services_take(s->services, all->now_ms, all->known_until_ms);
    each_event(s->found, check_event, &c);
    return c.is_undecided ? NULL : s->services;
}
