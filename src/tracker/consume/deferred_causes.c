#include "tracker/consume/deferred_causes.h"

#include <ctype.h>

#include "base/utf8.h"

/* The beginning stays as it is, because it has the status: "answered 503". */
#define EXACT_BYTES 12

static uint64_t hash_of(const char *error)
{
    uint64_t hash = 0;

    for (size_t i = 0; error[i]; i++)
        if (i < EXACT_BYTES || !isdigit((unsigned char)error[i]))
            hash = hash * 31 + (unsigned char)error[i];
    return hash;
}

static struct deferred_cause *find(struct deferred_causes *c, uint64_t hash)
{
    struct deferred_cause *unused = NULL;

    for (struct deferred_cause *each = c->all; each < c->all + DEFERRED_CAUSES; each++) {
        if (each->count > 0 && each->hash == hash)
            return each;
        if (each->count == 0 && !unused)
            unused = each;
    }
    return unused;
}

int deferred_causes_add(struct deferred_causes *c, const char *error)
{
    uint64_t hash = hash_of(error);
    struct deferred_cause *cause = find(c, hash);

    if (!cause)
        return 0;
    cause->hash = hash;
    cause->count++;
    utf8_copy(cause->error, sizeof(cause->error), error);
    return (int)(cause - c->all) + 1;
}

void deferred_causes_remove(struct deferred_causes *c, int cause)
{
    if (cause > 0)
        c->all[cause - 1].count--;
}

const char *deferred_causes_top(const struct deferred_causes *c)
{
    const struct deferred_cause *top = c->all;

    for (const struct deferred_cause *each = c->all; each < c->all + DEFERRED_CAUSES; each++)
        if (each->count > top->count)
            top = each;
    return top->count > 0 ? top->error : NULL;
}
