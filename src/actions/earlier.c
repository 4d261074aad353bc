#include "actions/earlier.h"

#include <stdlib.h>
#include <string.h>

#include "base/utf8.h"

#define GROUPS_MAX 10

/* A refusal may be there in several copies, which have the same line. */
static void *find_line(const struct hash_table *t, const struct refusal *r)
{
    return hash_table_find(t, &r->line, sizeof(r->line));
}

static void put_line(struct hash_table *t, const struct refusal *r, const struct refusal *value)
{
    const struct refusal **slot =
        hash_table_get(t, &r->line, sizeof(r->line), sizeof(const struct refusal *));

    *slot = value;
}

void refusal_list_release(struct refusal_list *list)
{
    free(list->items);
    *list = (struct refusal_list){0};
}

/* ---- finding them ---- */

bool earlier_is_due(const struct refusal *r, bool skips_outdated)
{
    if (r->state != REFUSAL_REFUSED)
        return false;
    if (r->assumed_ms > r->refused_ms) /* the service has got it, with whatever result */
        return false;
    return !(skips_outdated && r->outdated_ms);
}

bool earlier_counts(const struct refusal *r, bool skips_outdated)
{
    return earlier_is_due(r, skips_outdated && !r->is_end_refused);
}

const struct refusal *earlier_find_first(const struct refusal *r, bool skips_outdated)
{
    const struct refusal *first = NULL;

    for (const struct refusal *at = r->earlier; at; at = at->earlier)
        if (earlier_counts(at, skips_outdated))
            first = at;
    return first;
}

bool earlier_exists(const struct refusal *const *refusals, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (refusals[i]->earlier)
            return true;
    return false;
}

void earlier_find(const struct refusal *const *chosen, size_t count, bool skips_outdated,
                  struct refusal_list *out)
{
    struct hash_table seen = {0}; /* whose predecessors are found, or will be */

    if (!earlier_exists(chosen, count))
        return;
    for (size_t i = 0; i < count; i++)
        if (earlier_is_due(chosen[i], skips_outdated))
            put_line(&seen, chosen[i], NULL);
    for (size_t i = 0; i < count; i++) {
        if (!earlier_is_due(chosen[i], skips_outdated))
            continue;
        for (const struct refusal *r = chosen[i]->earlier; r && !find_line(&seen, r);
             r = r->earlier) {
            put_line(&seen, r, NULL);
            if (earlier_counts(r, skips_outdated))
                *array_add(out) = r;
        }
    }
    hash_table_release(&seen);
}

/* ---- in words ---- */

struct similar {
    const struct refusal *example;
    size_t count;
};

static bool is_of_group(const struct refusal *r, const struct similar *g)
{
    return strcmp(r->status, g->example->status) == 0 &&
           refusal_compare_entries(r, g->example) == 0;
}

static void write_group(const struct similar *g, const char *indent, struct strbuf *out)
{
    const struct refusal *r = g->example;
    LOCAL_STRBUF line = {0};

    strbuf_addf(&line, "%.100s%s%s: %s", r->id ? r->id : r->place, *r->status ? " " : "", r->status,
                refusal_summary_wording(r));
    strbuf_addf(out, "%s    ", indent);
    if (g->count > 1)
        strbuf_addf(out, "%zu such as ", g->count);
    printable_adds(out, line.data);
    strbuf_addc(out, '\n');
}

void earlier_write(const struct refusal_list *list, const char *indent, struct strbuf *out)
{
    struct similar groups[GROUPS_MAX];
    size_t count = 0, more = 0;

    ARRAY_EACH (r, list) {
        size_t at = 0;

        while (at < count && !is_of_group(*r, &groups[at]))
            at++;
        if (at < count)
            groups[at].count++;
        else if (count < GROUPS_MAX)
            groups[count++] = (struct similar){*r, 1};
        else
            more++;
    }
    for (size_t i = 0; i < count; i++)
        write_group(&groups[i], indent, out);
    if (more > 0)
        strbuf_addf(out, "%s    and %zu more\n", indent, more);
}

/* ---- events that must wait ---- */

const struct refusal *earlier_find_unsent(struct earlier_check *c, const struct refusal *r)
{
    const struct refusal *unsent = NULL;
    const struct refusal *at = r->earlier;

    for (; at; at = at->earlier) {
        const struct refusal *const *known = find_line(&c->known, at);

        if (known) {
            unsent = *known;
            break;
        }
        if (earlier_counts(at, c->skips_outdated) && !c->is_sent(c->ctx, at)) {
            unsent = at;
            break;
        }
    }
    for (const struct refusal *passed = r->earlier; passed != at; passed = passed->earlier)
        if (passed->earlier) /* the first of a chain is quickly asked again */
            put_line(&c->known, passed, unsent);
    return unsent;
}

void earlier_check_release(struct earlier_check *c)
{
    hash_table_release(&c->known);
}

/* ---- refusals that are not linked ---- */

void earlier_index_build(struct earlier_index *x)
{
    ARRAY(struct refusal *) all = {0};

    ARRAY_EACH (row, &x->open.rows)
        *array_add(&all) = (struct refusal *)row->refusal; /* the list owns them */
    if (refusals_link(all.items, all.count)) {
        ARRAY_EACH (r, &all)
            put_line(&x->by_line, *r, *r);
    } else {
        earlier_index_release(x);
    }
    free(all.items);
}

/* A store that is built again gives the lines other numbers, so time and order must fit, too. */
const struct refusal *earlier_index_find(const struct earlier_index *x, const struct refusal *r)
{
    const struct refusal *const *found = find_line(&x->by_line, r);

    if (!found || (*found)->refused_ms != r->refused_ms)
        return NULL;
    if (!r->id || !(*found)->id || strcmp(r->id, (*found)->id) != 0)
        return NULL;
    return *found;
}

void earlier_index_release(struct earlier_index *x)
{
    order_list_release(&x->open);
    hash_table_release(&x->by_line);
    *x = (struct earlier_index){0};
}
