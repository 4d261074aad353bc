#include "tracker/relay/arrivals.h"

#include <stdlib.h>
#include <string.h>

#include "journal/action_file.h"

/* ---- what a file has ---- */

static void forget(struct known_lines *known)
{
    hash_table_release(&known->identities);
    *known = (struct known_lines){.group = known->group};
}

static bool is_higher(struct pause_rank a, struct pause_rank b)
{
    return a.at_ms != b.at_ms ? a.at_ms > b.at_ms : a.identity > b.identity;
}

/* Returns true if the action is news. Old lines may arrive late, and the last pause or resume in
 * a file decides, so one that is older than another is no news. */
static bool learn(struct known_lines *known, const struct action *a)
{
    const struct pause_rank rank = {a->at_ms, action_identity(a)};
    size_t before = known->identities.count;

    if (!action_is_about_pause(a->kind)) {
        hash_table_get(&known->identities, &rank.identity, sizeof(rank.identity), 1);
        return known->identities.count > before;
    }
    if (strcmp(a->group, known->group) != 0 || !is_higher(rank, known->newest_pause))
        return false;
    known->newest_pause = rank;
    return true;
}

static void take_line(void *known, const struct action *a)
{
    learn(known, a);
}

static int read_new_lines(struct arrivals *all, enum action_file file, struct err *e)
{
    struct known_lines *known = &all->known[file];
    const struct action_reading reading = {.journal = all->journal,
                                           .file = file,
                                           .is_for_tracker = !all->keeps_all,
                                           .take = take_line,
                                           .ctx = known};
    enum action_cursor_step step;

    known->group = all->group;
    while ((step = action_cursor_read(&known->cursor, &reading, e)) != CURSOR_AT_END) {
        if (step == CURSOR_FAILED)
            return -1;
        if (step == CURSOR_EDITED)
            forget(known);
    }
    return 0;
}

/* ---- what arrives ---- */

void arrivals_add(struct arrivals *all, const struct action *a)
{
    struct action kept = *a;

    if (!all->keeps_all && !action_is_for_tracker(a->kind))
        return;
    if (!all->keeps_all && a->kind != ACTION_PAUSED)
        kept.note = NULL;
    kept.is_received = true;
    *array_add(&all->waiting) = action_copy(&kept, &all->arena);
}

static bool has_waiting(const struct arrivals *all, enum action_file file)
{
    ARRAY_EACH (a, &all->waiting) {
        if (action_file_of((*a)->kind) == file)
            return true;
    }
    return false;
}

/* The cursor passes the new lines at once, or it would not notice if somebody deleted them. */
static int store_in(struct arrivals *all, enum action_file file, struct err *e)
{
    LOCAL_STRBUF lines = {0};

    if (!has_waiting(all, file))
        return 0;
    if (read_new_lines(all, file, e) < 0)
        return -1;
    ARRAY_EACH (a, &all->waiting) {
        if (action_file_of((*a)->kind) == file && learn(&all->known[file], *a))
            action_write(*a, &lines);
    }
    if (lines.len > 0 && action_file_append(all->journal, file, &lines, e) < 0) {
        forget(&all->known[file]);
        return -1;
    }
    return read_new_lines(all, file, e);
}

int arrivals_store(struct arrivals *all, struct err *e)
{
    int rc = store_in(all, FILE_OF_DISMISSALS, e);

    if (rc == 0)
        rc = store_in(all, FILE_OF_ACTIONS, e);
    all->waiting.count = 0;
    arena_release(&all->arena);
    return rc;
}

void arrivals_release(struct arrivals *all)
{
    forget(&all->known[FILE_OF_DISMISSALS]);
    forget(&all->known[FILE_OF_ACTIONS]);
    free(all->waiting.items);
    arena_release(&all->arena);
}
