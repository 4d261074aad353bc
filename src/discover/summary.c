/* What discovery tells a person at the end, who should be able to judge it in ten seconds. */

#include <string.h>

#include "discover/report.h"
#include "discover/stages.h"

#define NAMES_MAX      6 /* in one line */
#define EXAMPLE_EVENTS 12

/* A line that names some things. It is left out if it names none. */
struct name_list {
    struct strbuf names;
    size_t count;
};

static void list_add(struct name_list *l, const char *name)
{
    if (l->count <= NAMES_MAX) {
        strbuf_adds(&l->names, l->count > 0 ? ", " : "");
        discovery_add_name(&l->names, l->count < NAMES_MAX ? name : "...");
    }
    l->count++;
}

static void list_end(struct name_list *l, struct strbuf *out, const char *before, const char *after)
{
    if (l->count > 0)
        strbuf_addf(out, "%s%s%s\n", before, strbuf_text(&l->names), after);
    strbuf_release(&l->names);
    l->count = 0;
}

/* ---- the flow ---- */

/* A step is usual if at least a third as many orders reach it as reach the most frequent one. */
static bool is_usual(const struct found_flow *f, const struct found_step *s)
{
    ARRAY_EACH (other, &f->steps)
        if ((*other)->orders > 3 * s->orders)
            return false;
    return s->orders > 0;
}

/* True for a final step, unless an earlier one has the same status on another topic. */
static bool is_new_end(const struct found_flow *f, const struct found_step *s)
{
    for (struct found_step **other = f->steps.items; *other != s; other++)
        if ((*other)->is_final && status_is_same((*other)->label, s->label))
            return false;
    return s->is_final;
}

void discovery_tell_flow(const struct discovery *d, struct strbuf *out)
{
    const struct found_step *before = NULL;
    struct name_list list = {0};

    ARRAY_EACH (item, &d->flow.steps) {
        const struct found_step *s = *item;

        if (!is_usual(&d->flow, s))
            continue;
        /* Steps that take the same place are side by side, or exclude each other. */
        strbuf_adds(out, !before                                ? "Flow: "
                         : s->position - before->position < 0.6 ? " | "
                                                                : " -> ");
        discovery_add_name(out, s->label);
        if (!before || before->topic != s->topic)
            strbuf_addf(out, " (%s)", s->topic->name);
        before = s;
    }
    strbuf_adds(out, before ? "\n" : "");
    ARRAY_EACH (s, &d->flow.steps)
        if (is_new_end(&d->flow, *s))
            list_add(&list, (*s)->label);
    list_end(&list, out, "An order is finished when it is: ", "");
    ARRAY_EACH (t, &d->ranked)
        if ((*t)->silence != SILENCE_NONE)
            list_add(&list, (*t)->name);
    list_end(&list, out, "Shown, but no step of an order: ", "");
}

/* ---- one order ---- */

static size_t count_topics(const struct found_order *o)
{
    size_t count = 0;

    for (const struct found_event *e = o->begin; e < o->end; e++)
        count += e->visit == 0;
    return count;
}

/* The best example is finished, has been on many topics, and has taken only the usual steps. */
static int rate(const struct discovery *d, const struct found_order *o)
{
    bool is_final = false, is_plain = true, has_id = false;

    if (o->end - o->begin > EXAMPLE_EVENTS)
        return 0;
    for (const struct found_event *e = o->begin; e < o->end; e++) {
        is_final |= e->step->is_final;
        is_plain &= e->step->topic->silence != SILENCE_NONE || is_usual(&d->flow, e->step);
        has_id |= e->id != NULL;
    }
    return has_id ? 100 * is_plain + 4 * (int)count_topics(o) + 2 * is_final : 0;
}

const struct found_order *discovery_example(const struct discovery *d)
{
    const struct found_order *best = NULL;
    int best_rate = 0;

    ARRAY_EACH (o, &d->flow.orders) {
        int own = rate(d, o);

        if (own > best_rate ||
            (best && own == best_rate && o->begin->time_ms > best->begin->time_ms)) {
            best = o;
            best_rate = own;
        }
    }
    return best;
}

/* ---- doubts ---- */

static void tell_ends(const struct discovery *d, struct strbuf *out)
{
    struct name_list guessed = {0};
    bool has_end = false;

    ARRAY_EACH (s, &d->flow.steps) {
        has_end |= (*s)->is_final;
        if (is_new_end(&d->flow, *s) && !status_is_final((*s)->label))
            list_add(&guessed, (*s)->label);
    }
    list_end(&guessed, out,
             "- Final only because orders stop there: ", ". If they are stuck, correct \"final\".");
    if (d->flow.moving == 0)
        strbuf_adds(out, "- No order has a second event. Check id_path, and the topics that are "
                         "left out.\n");
    else if (d->is_cut)
        strbuf_adds(out, "- Orders take longer than the newest records reach back, so only known "
                         "words are final.\n");
    else if (!has_end)
        strbuf_adds(out, "- No status seems to finish an order, so all count as open. Add "
                         "\"final: [STATUS]\" to a topic.\n");
}

static void tell_topics(const struct discovery *d, struct strbuf *out)
{
    struct name_list list = {0};

    ARRAY_EACH (t, &d->ranked)
        if ((*t)->with_several > 0)
            list_add(&list, (*t)->name);
    list_end(&list, out,
             "- Some records have several orders, and only the first is followed: ", "");
    ARRAY_EACH (t, &d->ranked)
        if (discovery_lacks_status(*t))
            list_add(&list, (*t)->name);
    list_end(&list, out, "- No status was found, so the topic's name is the status: ", "");
    if (d->start->guess.may_be_in_cents)
        strbuf_adds(out, "- All totals are whole numbers. If they are cents, add "
                         "\"total_in_cents: true\".\n");
}

static void tell_left_out(const struct discovery *d, struct strbuf *out)
{
    const struct found_topic *end = d->topics + d->topic_count;
    struct name_list list = {0};

    for (const struct found_topic *t = d->topics; t < end; t++)
        if (t->family == t)
            list_add(&list, t->name);
    list_end(&list, out,
             "- Left out with their families: ", ". To trace one of them, set KAFKA_TOPIC.");
    for (const struct found_topic *t = d->topics; t < end; t++)
        if (t->objection || (!t->is_traced && t->match.evidence == MATCH_TOO_FEW))
            list_add(&list, t->name);
    list_end(&list, out, "- Left out, although they have some of the same ids: ", "");
    for (const struct found_topic *t = d->topics; t < end; t++)
        if (!t->family && (t->problem || discovery_schema_advice(d, t)))
            list_add(&list, t->name);
    list_end(&list, out, "- Could not be read; the settings say why: ", "");
}

void discovery_tell_doubts(const struct discovery *d, struct strbuf *out)
{
    tell_ends(d, out);
    tell_topics(d, out);
    tell_left_out(d, out);
}
