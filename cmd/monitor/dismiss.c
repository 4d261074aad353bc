/* --dismiss and --reopen: append a line for each chosen record to the file beside its journal. */

#include "monitor.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/standard.h"
#include "base/utf8.h"
#include "journal/action_file.h"
#include "monitor/orders/story_actions.h"
#include "monitor/store/store_record.h"

/* A text may be a part of more causes than its author has thought of. */
static void add_causes(const struct inbox *s, struct strbuf *out)
{
    for (const struct inbox_cause *c = s->causes; c < s->causes + s->cause_count; c++) {
        strbuf_addf(out, "%7zu  ", c->open);
        printable_add(out, c->text, strlen(c->text), SIZE_MAX);
        strbuf_addc(out, '\n');
    }
}

static bool is_of_closed_order(struct store *store, const struct refusal *r)
{
    struct search found;
    bool is_closed = false;

    if (!actions_of_order(store_actions(store), r->id))
        return false;
    store_search(store, r->id, 0, &found);
    ARRAY_EACH (order, &found.orders) {
        ARRAY_EACH (own, &order->refusals)
            is_closed |= (*own)->line == r->line && story_closing(order);
    }
    search_release(&found);
    return is_closed;
}

/* Returns how many refusals of the inbox it has changed, or -1 with `e`. */
static int64_t change_all(const struct monitor *m, const struct inbox *box, struct too_late *late,
                          struct err *e)
{
    const struct options *o = m->options;
    LOCAL_STRBUF user = {0};
    const struct action what = {.kind = o->reopen ? ACTION_REOPENED : ACTION_DISMISSED,
                                .at_ms = m->figures.now_ms,
                                .by = action_file_user(&user),
                                .note = o->note};
    ARRAY(const struct refusal *) chosen = {0};
    size_t closed = 0;
    int rc;

    for (size_t i = box->refusals.count; i-- > 0;) {
        const struct refusal *r = box->refusals.items[i];

        if (o->reopen && r->dismissal && is_of_closed_order(m->store, r))
            closed++;
        else if (o->reopen ? r->dismissal != NULL : refusal_is_open(r))
            *array_add(&chosen) = r;
    }
    if (closed > 0)
        fprintf(
            stderr,
            "monitor: %zu left dismissed, because the order is closed; use --unclose --order ID\n",
            closed);
    if (chosen.count == 0)
        return err_set(e, ERR_RUNTIME, "no %s refusal matches; monitor --refused lists them",
                       o->reopen ? "dismissed" : "open");
    rc = store_record_refusals(m->store, chosen.items, chosen.count, what, late, e);
    free(chosen.items);
    return rc < 0 ? -1 : (int64_t)chosen.count;
}

static void name_unmatched(const struct options *o, const struct inbox *box)
{
    struct selection_matches matches = {0};
    LOCAL_STRBUF text = {0};

    ARRAY_EACH (r, &box->refusals) {
        if (o->reopen ? (*r)->dismissal != NULL : refusal_is_open(*r))
            refusal_match(*r, &o->selection, &matches);
    }
    selection_write_unmatched(&matches, &o->selection, "monitor: ",
                              o->reopen ? "has no dismissed refusal that matches"
                                        : "has no open refusal that matches",
                              &text);
    fputs(strbuf_text(&text), stderr);
    hash_table_release(&matches.values);
}

int dismiss_run(struct monitor *m, struct err *e)
{
    const struct options *o = m->options;
    const struct inbox *all = &store_answers(m->store)->inbox;
    LOCAL_INBOX_PART part = {0};
    const struct inbox *box = inbox_select(all, &o->selection, &part);
    int64_t open = all->open;
    LOCAL_STRBUF out = {0}, warning = {0};
    LOCAL_TOO_LATE late = {0};
    int64_t count;

    name_unmatched(o, box);
    count = change_all(m, box, &late, e);
    too_late_write(&late, "monitor: ", &warning);
    fputs(strbuf_text(&warning), stderr);
    if (count < 0)
        return -1;
    open += o->reopen ? count : -count;
    if (!o->reopen)
        add_causes(box, &out);
    strbuf_addf(&out, "%s refusal%s %s, %s open%s\n", format_count(count).text,
                count == 1 ? "" : "s", o->reopen ? "reopened" : "dismissed",
                open ? format_count(open).text : "none",
                o->reopen ? "" : "; --reopen instead of --dismiss takes this back");
    return standard_print(&out, e);
}
