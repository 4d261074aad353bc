/* What discovery tells a person at the end, who should be able to judge it in ten seconds. */

#include <string.h>

#include "tracker/discover/report.h"
#include "tracker/discover/stages.h"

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

/* ---- one order ---- */

/* A step is usual if at least a third as many orders reach it as reach the most frequent one. */
static bool is_usual(const struct found_flow *f, const struct found_step *s)
{
    ARRAY_EACH (other, &f->steps)
        if ((*other)->orders > 3 * s->orders)
            return false;
    return s->orders > 0;
}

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
        is_final |= e->step->ending == ENDING_DONE;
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

/* ---- what the routes cannot show ---- */

static bool has_total(const struct discovery *d)
{
    ARRAY_EACH (t, &d->ranked)
        if ((*t)->guess.format == ORDER_BUILTIN || *(*t)->paths[ORDER_PATH_TOTAL])
            return true;
    return false;
}

void discovery_tell_omissions(const struct discovery *d, struct strbuf *out)
{
    const struct found_topic *end = d->topics + d->topic_count;
    struct name_list list = {0};

    if (d->is_cut)
        strbuf_adds(out, "The sampled records cover less time than an order takes, so these routes "
                         "are incomplete.\n");
    if (!has_total(d))
        strbuf_adds(out,
                    "No total was recognized. If orders have one, set total_path for its topic.\n");
    ARRAY_EACH (t, &d->ranked)
        if ((*t)->silence != SILENCE_NONE)
            list_add(&list, (*t)->name);
    list_end(&list, out, "Shown, but without changing an order's status: ", "");
    ARRAY_EACH (t, &d->ranked)
        if ((*t)->with_several > 0)
            list_add(&list, (*t)->name);
    list_end(&list, out, "Some records have several orders, and only the first is followed: ", "");
    ARRAY_EACH (t, &d->ranked)
        if (discovery_lacks_time(*t))
            list_add(&list, (*t)->name);
    list_end(&list, out, "Kafka has no timestamps for the records of ",
             ". Set time_path for these topics.");
    ARRAY_EACH (t, &d->ranked)
        if ((*t)->guess.time.in_other_zone)
            list_add(&list, (*t)->name);
    list_end(&list, out,
             "The events' times differ by whole hours from Kafka's timestamps, as with a wrong "
             "time zone: ",
             "");
    for (const struct found_topic *t = d->topics; t < end; t++)
        if (t->family == t)
            list_add(&list, t->name);
    list_end(&list, out,
             "Left out with their related topics: ", ". To trace one of them, set KAFKA_TOPIC.");
    for (const struct found_topic *t = d->topics; t < end; t++)
        if (t->objection || (!t->is_traced && t->match.evidence == MATCH_TOO_FEW))
            list_add(&list, t->name);
    list_end(&list, out, "Left out, although they have some of the same ids: ", "");
    for (const struct found_topic *t = d->topics; t < end; t++)
        if (!t->family && (t->problem || discovery_schema_advice(d, t)))
            list_add(&list, t->name);
    list_end(&list, out, "Could not be read; comments in the proposed settings say why: ", "");
}

void discovery_tell_fields(const struct discovery *d, struct strbuf *out)
{
    LOCAL_STRBUF setting = {0}, names = {0};

    field_proposal_write(&d->fields, &setting, &names);
    if (names.len > 0 && !d->keeps_no_values)
        strbuf_addf(out, "The web UI will show these values (monitor.fields): %s\n", names.data);
}
