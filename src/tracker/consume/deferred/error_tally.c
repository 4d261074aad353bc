#include "tracker/consume/deferred/error_tally.h"

#include "base/utf8.h"
#include "record/letters/fault.h"

static struct error_tally_cause *find(struct error_tally *c, uint64_t hash)
{
    struct error_tally_cause *unused = NULL;

    for (struct error_tally_cause *each = c->all; each < c->all + ERROR_TALLY_CAUSES; each++) {
        if (each->count > 0 && each->hash == hash)
            return each;
        if (each->count == 0 && !unused)
            unused = each;
    }
    return unused;
}

int error_tally_add(struct error_tally *c, const char *error)
{
    uint64_t hash = fault_of_error(error);
    struct error_tally_cause *cause = find(c, hash);

    if (!cause)
        return 0;
    cause->hash = hash;
    cause->count++;
    c->records++;
    utf8_copy(cause->error, sizeof(cause->error), error);
    return (int)(cause - c->all) + 1;
}

void error_tally_note_lead(struct error_tally *c, int cause, enum lead lead)
{
    if (cause > 0)
        c->all[cause - 1].lead = lead;
}

void error_tally_remove(struct error_tally *c, int cause)
{
    if (cause == 0)
        return;
    c->all[cause - 1].count--;
    c->records--;
}

static const struct error_tally_cause *find_top(const struct error_tally *c)
{
    const struct error_tally_cause *top = c->all;

    for (const struct error_tally_cause *each = c->all; each < c->all + ERROR_TALLY_CAUSES; each++)
        if (each->count > top->count)
            top = each;
    return top;
}

const char *error_tally_top(const struct error_tally *c)
{
    return c->records > 0 ? find_top(c)->error : NULL;
}

enum lead error_tally_top_lead(const struct error_tally *c)
{
    return c->records > 0 ? find_top(c)->lead : LEAD_NONE;
}
