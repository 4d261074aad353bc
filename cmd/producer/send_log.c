#include "send_log.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/disk.h"
#include "base/mem.h"
#include "journal/action_file.h"
#include "produce/redrive.h"

struct in_flight {
    struct action action;
    const char *topic;
    int journal;
    struct arena arena;
};

struct send_log {
    const struct history *history;
    struct action common; /* what all lines have; the time is that of the unsaved ones */
    struct strbuf user;
    struct err problem; /* why nothing is recorded */
    bool has_warned;
    struct redrive_sends times;
    ARRAY(struct strbuf) unsaved; /* the lines for each journal */
    size_t unsaved_count;
    struct in_flight window[REDRIVE_WINDOW];
};

static int check_file(const char *journal, bool is_dry, struct err *e)
{
    LOCAL_STRBUF path = {0};

    if (!is_dry)
        return action_file_append(journal, FILE_OF_ACTIONS, &(struct strbuf){0}, e);
    if (access(action_file_path(journal, FILE_OF_ACTIONS, &path), W_OK) == 0 ||
        (errno == ENOENT && disk_folder_allows(path.data, W_OK)))
        return 0;
    return err_set(e, ERR_RUNTIME, "%s: %s", path.data, strerror(errno));
}

static void read_times(struct send_log *l, const struct actions *known)
{
    ARRAY_EACH (a, &known->lines) {
        if ((*a)->kind == ACTION_SENT)
            *array_add(&l->times) = (*a)->at_ms;
    }
    array_sort_numbers(l->times.items, l->times.count);
    l->common.at_ms = actions_next_ms(known, 0);
}

struct send_log *send_log_open(const struct history *history, const struct options *o,
                               bool is_needed, struct err *e)
{
    struct send_log *l = mem_alloc(sizeof(*l));
    int rc = history_check(history, &l->problem);

    l->history = history;
    l->common = (struct action){.kind = ACTION_SENT,
                                .by = o->by ? o->by : action_file_user(&l->user),
                                .is_name_typed = o->by_typed,
                                .note = o->note,
                                .is_edited = o->edit,
                                .is_from_journal = o->from_journal};
    /* A quiet job on a machine without the journal is not to send a mail each time. */
    l->has_warned = o->quiet && l->problem.kind == ERR_USAGE;
    read_times(l, history_journal(history).actions);
    for (int i = 0; rc == 0 && history_path(history, i); i++) {
        (void)array_add(&l->unsaved);
        rc = check_file(history_path(history, i), o->dry_run, &l->problem);
    }
    if (rc == 0 || !is_needed)
        return l;
    err_set(e, ERR_RUNTIME, "nothing was sent, because the sends cannot be recorded: %s",
            l->problem.text);
    send_log_close(l);
    return NULL;
}

void send_log_close(struct send_log *l)
{
    if (!l)
        return;
    for (size_t i = 0; i < REDRIVE_WINDOW; i++)
        arena_release(&l->window[i].arena);
    ARRAY_EACH (lines, &l->unsaved)
        strbuf_release(lines);
    free(l->unsaved.items);
    free(l->times.items);
    strbuf_release(&l->user);
    free(l);
}

bool send_log_is_open(const struct send_log *l)
{
    return l->problem.kind == ERR_NONE;
}

const struct redrive_sends *send_log_times(const struct send_log *l)
{
    return &l->times;
}

static void warn_once(struct send_log *l)
{
    if (!l->has_warned)
        fprintf(stderr, "producer: the sends are not recorded: %s\n", l->problem.text);
    l->has_warned = true;
}

void send_log_begin(struct send_log *l, uint64_t tag, const struct refusal *r)
{
    struct in_flight *f = &l->window[tag % REDRIVE_WINDOW];
    char letter[DISMISSAL_PLACE_SIZE];
    struct action a = l->common;

    if (!send_log_is_open(l)) {
        warn_once(l);
        return;
    }
    a.id = r->id;
    a.status = r->status;
    a.service = r->service;
    a.cause = r->cause;
    a.record = r->origin;
    a.dead_letter = record_place_text(letter, r->dead_letter);
    a.failed_ms = r->refused_ms;
    arena_reset(&f->arena);
    f->action = *action_copy(&a, &f->arena);
    f->topic = arena_strdup(&f->arena, r->topic);
    f->journal = r->journal;
}

void send_log_end(struct send_log *l, const struct sink_report *report)
{
    const struct in_flight *f = &l->window[report->tag % REDRIVE_WINDOW];
    char place[DISMISSAL_PLACE_SIZE];
    struct action a = f->action;

    if (!send_log_is_open(l) || report->status != SINK_OK)
        return;
    if (l->unsaved_count++ == 0)
        l->common.at_ms = MAX(l->common.at_ms, clock_wall_ms(clock_system()));
    a.at_ms = l->common.at_ms;
    a.sent_to = record_place_text(
        place, (struct record_place){f->topic, report->partition, report->offset});
    action_write(&a, &l->unsaved.items[f->journal]);
}

bool send_log_save(struct send_log *l)
{
    for (size_t i = 0; i < l->unsaved.count && send_log_is_open(l); i++) {
        struct strbuf *lines = &l->unsaved.items[i];

        if (lines->len > 0 && action_file_append(history_path(l->history, (int)i), FILE_OF_ACTIONS,
                                                 lines, &l->problem) < 0)
            warn_once(l);
        strbuf_reset(lines);
    }
    for (; l->unsaved_count > 0 && send_log_is_open(l); l->unsaved_count--)
        *array_add(&l->times) = l->common.at_ms;
    return send_log_is_open(l);
}
