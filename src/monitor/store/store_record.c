#include "monitor/store/store_record.h"

#include "journal/action_file.h"
#include "monitor/orders/story_actions.h"
#include "monitor/store/store_internal.h"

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

static int append(const struct store *s, size_t journal, enum action_file file,
                  const struct strbuf *lines, struct err *e)
{
    return lines->len > 0 ? action_file_append(s->journals.items[journal].path, file, lines, e) : 0;
}

static int check_file(const char *journal, enum action_file file, struct err *e)
{
    return action_file_append(journal, file, &(struct strbuf){0}, e);
}

int store_record_prepare(const char *journal, struct err *e)
{
    if (check_file(journal, FILE_OF_ACTIONS, e) < 0)
        return -1;
    return check_file(journal, FILE_OF_DISMISSALS, e);
}

int store_record_refusals(struct store *s, const struct refusal *const *refusals, size_t count,
                          struct action what, struct err *e)
{
    what.at_ms = actions_next_ms(store_dismissals(s), what.at_ms);
    for (size_t journal = 0; journal < s->journals.count; journal++) {
        LOCAL_STRBUF lines = {0};

        for (size_t i = 0; i < count; i++)
            if ((size_t)refusals[i]->journal == journal)
                add_line(refusals[i], what, &lines);
        if (append(s, journal, FILE_OF_DISMISSALS, &lines, e) < 0)
            return -1;
    }
    return 0;
}

/* ---- a whole order ---- */

const struct story *store_record_check(const struct search *found, enum action_kind kind,
                                       struct err *e)
{
    const struct story *order = found->orders.items;

    if (found->orders.count == 0 || !order->id)
        err_set(e, ERR_RUNTIME, "no journal has an order %s", found->id);
    else if (found->is_other_id)
        err_set(e, ERR_RUNTIME, "%s is the number or a part of order %s; an action needs the id",
                found->id, order->id);
    else if (found->orders.count > 1)
        err_set(e, ERR_RUNTIME,
                "%zu orders have the id %s; start the monitor with the journal of one of them",
                found->orders.count, found->id);
    else if (kind == ACTION_CLOSED && story_closing(order))
        err_set(e, ERR_RUNTIME, "order %s is closed already", order->id);
    else if (kind == ACTION_UNCLOSED && !story_closing(order))
        err_set(e, ERR_RUNTIME, "order %s is not closed", order->id);
    else
        return order;
    return NULL;
}

/* What somebody had dismissed before the order was closed stays dismissed. */
bool store_record_changes(const struct story *order, enum action_kind kind, const struct refusal *r)
{
    if (kind == ACTION_UNCLOSED)
        return r->dismissal && r->dismissal->at_ms == story_closing(order)->at_ms;
    return kind == ACTION_CLOSED && refusal_is_open(r);
}

/* A story numbers the journals by their rows. */
static bool is_journal(const struct store *s, int row, size_t journal)
{
    return (size_t)s->journal_rows.items[row - 1].number == journal;
}

/* A closing dismisses with lines of its own, so that it outlasts a newer event, and so that
 * released programs respect it. These lines come first: after a failure, the same command can be
 * given again. */
static int record_in(const struct store *s, size_t journal, const struct story *order,
                     const struct action *what, struct err *e)
{
    LOCAL_STRBUF dismissals = {0}, line = {0};
    struct action each = *what;

    each.kind = what->kind == ACTION_CLOSED ? ACTION_DISMISSED : ACTION_REOPENED;
    ARRAY_EACH (r, &order->refusals) {
        if (is_journal(s, (*r)->journal, journal) && store_record_changes(order, what->kind, *r))
            add_line(*r, each, &dismissals);
    }
    action_write(what, &line);
    if (check_file(s->journals.items[journal].path, FILE_OF_ACTIONS, e) < 0 ||
        append(s, journal, FILE_OF_DISMISSALS, &dismissals, e) < 0)
        return -1;
    return append(s, journal, FILE_OF_ACTIONS, &line, e);
}

/* Each journal that has the order gets the line, since a redrive may read only one of them. */
int store_record_order(struct store *s, const struct story *order, struct action what,
                       struct err *e)
{
    if (action_check(&what, e) < 0)
        return -1;
    what.at_ms =
        actions_next_ms(store_actions(s), actions_next_ms(store_dismissals(s), what.at_ms));
    story_address_action(order, &what);
    for (size_t journal = 0; journal < s->journals.count; journal++) {
        bool has_order = false;

        ARRAY_EACH (f, &order->facts)
            has_order |= is_journal(s, (*f)->journal, journal);
        if (has_order && record_in(s, journal, order, &what, e) < 0)
            return -1;
    }
    return 0;
}
