#include "tracker/consume/pace/credit.h"

#include <sys/param.h>

#define TRY_MS 200 /* between two requests without credit */

void credit_set_most(struct credit *c, size_t most)
{
    c->most = most;
    c->spent = MIN(c->spent, most);
}

void credit_spend(struct credit *c, int64_t now_ms)
{
    c->spent = MIN(c->spent + 1, c->most);
    c->next_ms = now_ms + TRY_MS;
}

size_t credit_earn(struct credit *c, size_t credits)
{
    size_t taken = MIN(c->spent, credits);

    c->spent -= taken;
    return credits - taken;
}

void credit_drop_all(struct credit *c)
{
    c->spent = c->most;
}

void credit_pause(struct credit *c, int64_t until_ms)
{
    c->next_ms = MAX(c->next_ms, until_ms);
}
