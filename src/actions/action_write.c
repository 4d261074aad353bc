#include "actions/action_write.h"

#include <stdlib.h>

#include "journal/action_file.h"
#include "story/story_actions.h"

static void add_line(const struct refusal *r, struct action a, struct strbuf *out)
{
    char record[DISMISSAL_PLACE_SIZE];
    char letter[DISMISSAL_PLACE_SIZE];

    a.id = r->id;
    a.status = r->status;
    a.service = r->service;
    a.cause = r->cause;
    a.record = record_place_text(record, r->record);
    a.dead_letter = record_place_text(letter, r->dead_letter);
    a.failed_ms = r->refused_ms;
    action_write(&a, out);
}

struct of_journal {
    const struct refusal **items;
    size_t count, capacity;
};

/* Dismisses or reopens the refusals, and releases their array. */
static int change(const char *journal, struct of_journal *refusals, const struct action *what,
                  struct already_sent *late, struct err *e)
{
    LOCAL_STRBUF lines = {0};
    int rc;

    if (refusals->count == 0)
        return 0;
    ARRAY_EACH (r, refusals)
        add_line(*r, *what, &lines);
    rc = action_file_append(journal, FILE_OF_DISMISSALS, &lines, e);
    if (rc == 0 && what->kind == ACTION_DISMISSED)
        already_sent_find(late, journal, refusals->items, refusals->count);
    free(refusals->items);
    return rc;
}

static int check_file(const char *journal, enum action_file file, struct err *e)
{
    return action_file_append(journal, file, &(struct strbuf){0}, e);
}

int action_write_prepare(const char *journal, struct err *e)
{
    if (check_file(journal, FILE_OF_ACTIONS, e) < 0)
        return -1;
    return check_file(journal, FILE_OF_DISMISSALS, e);
}

int action_write_refusals(struct store *s, const struct refusal *const *refusals, size_t count,
                          struct action what, struct already_sent *late, struct err *e)
{
    what.at_ms = actions_next_ms(store_dismissals(s), what.at_ms);
    for (size_t journal = 0; journal < store_journal_count(s); journal++) {
        struct of_journal own = {0};

        for (size_t i = 0; i < count; i++)
            if ((size_t)refusals[i]->journal == journal)
                *array_add(&own) = refusals[i];
        if (change(store_journal_path(s, journal), &own, &what, late, e) < 0)
            return -1;
    }
    return 0;
}

/* ---- successes that are only assumed ---- */

static void add_assumption_line(const struct assumption *of, struct action a, struct strbuf *out)
{
    char record[DISMISSAL_PLACE_SIZE];

    a.kind = of->is_open ? ACTION_ASSUMED_DISMISSED : ACTION_ASSUMED_REOPENED;
    a.id = of->id;
    a.status = of->status;
    a.record = record_place_text(record, of->record);
    a.failed_ms = of->assumed_ms;
    action_write(&a, out);
}

int action_write_assumptions(struct store *s, const struct inbox *box, struct action what,
                             struct err *e)
{
    if (action_check(&what, SIZE_MAX, e) < 0)
        return -1;
    what.at_ms = actions_next_ms(store_actions(s), what.at_ms);
    for (size_t journal = 0; journal < store_journal_count(s); journal++) {
        LOCAL_STRBUF lines = {0};

        ARRAY_EACH (a, &box->assumptions)
            if ((size_t)a->journal == journal && a->is_open == (what.kind == ACTION_DISMISSED))
                add_assumption_line(a, what, &lines);
        if (lines.len == 0)
            continue;
        if (action_file_append(store_journal_path(s, journal), FILE_OF_ACTIONS, &lines, e) < 0)
            return -1;
    }
    return 0;
}

/* ---- a whole order ---- */

const struct story *action_write_check(const struct search *found, enum action_kind kind,
                                       struct err *e)
{
    const struct story *order = found->orders.items;

    if (found->orders.count == 0 || !order->id)
        err_set(e, ERR_IN_USE,
                "no journal has an order %s; if it is new, it may still wait in Kafka", found->id);
    else if (found->is_other_id)
        err_set(e, ERR_IN_USE, "%s is the number or a part of order %s; an action needs the id",
                found->id, order->id);
    else if (found->orders.count > 1)
        err_set(e, ERR_IN_USE,
                "%zu orders have the id %s; start the monitor with the journal of one of them",
                found->orders.count, found->id);
    else if (kind == ACTION_CLOSED && story_closing(order))
        err_set(e, ERR_IN_USE, "order %s is closed already", order->id);
    else if (kind == ACTION_UNCLOSED && !story_closing(order) && !story_unclosing_ends_rules(order))
        err_set(e, ERR_IN_USE, "order %s is not closed", order->id);
    else
        return order;
    return NULL;
}

/* What somebody had dismissed before the order was closed stays dismissed. */
bool action_write_changes(const struct story *order, enum action_kind kind, const struct refusal *r)
{
    if (kind == ACTION_UNCLOSED)
        return r->dismissal && story_unclosing_undoes(order, r->dismissal->at_ms);
    return kind == ACTION_CLOSED && refusal_is_open(r);
}

/* A story numbers the journals by their rows. */
static bool is_journal(const struct store *s, int row, size_t journal)
{
    return (size_t)store_journal_of_row(s, row) == journal;
}

/* A closing dismisses with lines of its own, so that it outlasts a newer event, and so that
 * released programs respect it. These lines come first: after a failure, the same command can be
 * given again. */
static int record_in(const struct store *s, size_t journal, const struct story *order,
                     const struct action *what, struct already_sent *late, struct err *e)
{
    const char *path = store_journal_path(s, journal);
    struct of_journal own = {0};
    struct action each = *what;
    LOCAL_STRBUF line = {0};

    if (check_file(path, FILE_OF_ACTIONS, e) < 0)
        return -1;
    each.kind = what->kind == ACTION_CLOSED ? ACTION_DISMISSED : ACTION_REOPENED;
    ARRAY_EACH (r, &order->refusals) {
        if (is_journal(s, (*r)->journal, journal) && action_write_changes(order, what->kind, *r))
            *array_add(&own) = *r;
    }
    if (change(path, &own, &each, late, e) < 0)
        return -1;
    action_write(what, &line);
    return action_file_append(path, FILE_OF_ACTIONS, &line, e);
}

int64_t action_write_order_ms(const struct store *s, int64_t now_ms)
{
    return actions_next_ms(store_actions(s), actions_next_ms(store_dismissals(s), now_ms));
}

/* Each journal that has the order gets the line, since a redrive may read only one of them. */
int action_write_order(struct store *s, const struct story *order, struct action what,
                       struct already_sent *late, struct err *e)
{
    what.at_ms = action_write_order_ms(s, what.at_ms);
    story_address_action(order, &what);
    for (size_t journal = 0; journal < store_journal_count(s); journal++) {
        bool has_order = false;

        ARRAY_EACH (f, &order->facts)
            has_order |= is_journal(s, (*f)->journal, journal);
        if (has_order && record_in(s, journal, order, &what, late, e) < 0)
            return -1;
    }
    return 0;
}
