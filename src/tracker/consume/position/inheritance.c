/* A position says of each record below it that it is finished, unless it is deferred. A record that
 * one of the two positions defers is open, unless the other one finishes it:
 *
 *   journal   next 50, deferred 10 and 30     it has finished 20 since its last commit
 *   commit    next 70, deferred 20, 30, 60    another tracker has finished 10
 *   start     at 70, with 30 and 60
 *
 * That holds only if both are of the same run. After a reset, a tracker with other files may begin
 * behind a deferred record, and its position then calls that record finished. So positions of
 * different runs finish nothing for each other, and a commit of another program finishes nothing.
 * Nor does a journal without its state file, because it does not know its run. If in doubt, a
 * record is repeated. */

#include "tracker/consume/position/inheritance.h"

#include <sys/param.h>

struct position {
    bool counts;
    int64_t from; /* it says nothing about lower offsets */
    int64_t next;
    const struct deferred_set *deferred;
};

static bool finishes(const struct position *p, int64_t offset)
{
    if (!p->counts || offset < p->from || offset >= p->next)
        return false;
    return !deferred_set_has(p->deferred, offset);
}

static struct position of_journal(const struct checkpoint_entry *j, bool counts)
{
    return (struct position){counts, j->known_from, j->next, &j->deferred};
}

static bool does_journal_count(const struct placement_facts *f)
{
    return f->journal.run != 0 && f->journal.run == f->kafka->commit.run;
}

static bool does_commit_count(const struct placement_facts *f)
{
    const struct commit_text *c = &f->kafka->commit;

    if (f->kafka->author < COMMIT_BY_TRACKER || c->lacks_deferred)
        return false;
    return c->run == f->journal.run || f->journal.run == 0;
}

/* Takes both sets in the order of the offsets, so that each offset is added at the end. If
 * both have an offset, `b` says whether it is pending, and a doubt of either counts. */
static struct deferred_set join(const struct position *a, const struct position *b)
{
    const struct deferred_offset *of_a = deferred_set_next(a->deferred, NULL);
    const struct deferred_offset *of_b = deferred_set_next(b->deferred, NULL);
    struct deferred_set open = {0};

    while (of_a || of_b) {
        bool is_a = of_a && (!of_b || of_a->offset <= of_b->offset);
        struct deferred_offset d = is_a ? *of_a : *of_b;

        d.marks |= deferred_set_marks(&open, d.offset) & DEFERRED_IN_DOUBT;
        if (!finishes(is_a ? b : a, d.offset))
            deferred_set_change(&open, d);
        if (is_a)
            of_a = deferred_set_next(a->deferred, of_a);
        else
            of_b = deferred_set_next(b->deferred, of_b);
    }
    return open;
}

static struct deferred_set find_open(const struct placement_facts *f)
{
    struct deferred_set committed = commit_text_deferred(&f->kafka->commit);
    struct position journal = of_journal(&f->journal, does_journal_count(f));
    struct position commit = {does_commit_count(f), 0, f->kafka->committed, &committed};
    struct deferred_set open = join(&journal, &commit);

    deferred_set_release(&committed);
    return open;
}

/* True if another tracker has already begun with the recreated topic. */
static bool is_commit_of_new_topic(const struct placement_facts *f, const struct placement *p)
{
    return p->start.kind == START_RECREATED && f->kafka->committed == p->start.offset &&
           f->kafka->commit.run != f->journal.run;
}

int64_t inheritance_lost_from(const struct placement *p)
{
    if (p->start.kind == START_RECREATED)
        return 0;
    return p->start.kind == START_CUT ? p->start.offset : INT64_MAX;
}

struct deferred_set inheritance_kept(const struct placement_facts *f, const struct placement *p)
{
    struct deferred_set kept;

    if (is_commit_of_new_topic(f, p))
        return commit_text_deferred(&f->kafka->commit);
    kept = find_open(f);
    deferred_set_cut(&kept, MIN(p->start.offset, inheritance_lost_from(p)));
    return kept;
}

struct deferred_set inheritance_lost(const struct placement_facts *f, const struct placement *p)
{
    struct deferred_set open;
    struct deferred_set lost = {0};

    if (is_commit_of_new_topic(f, p))
        return deferred_set_copy(&f->journal.deferred, SIZE_MAX);
    open = find_open(f);
    DEFERRED_EACH (d, &open)
        if (d->offset >= inheritance_lost_from(p))
            deferred_set_change(&lost, *d);
    deferred_set_release(&open);
    return lost;
}

/* The journal may also have an outcome for a record before `known_from`: in a late line, or in the
 * lines that recovery has lacked. */
int64_t inheritance_first_repeat(const struct placement_facts *f, const struct deferred_set *kept)
{
    struct position journal = {true, 0, f->journal.next, &f->journal.deferred};

    DEFERRED_EACH (d, kept)
        if (finishes(&journal, d->offset))
            return d->offset;
    return -1;
}
