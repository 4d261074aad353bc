/* SQLite notices damage only on the pages that a question reads, and not all of it even there: a
 * block of zeros may just look like fewer rows. So the whole file is checked from time to time.
 * That takes seconds, so a running monitor leaves it to a thread with a connection of its own.
 * Even this check does not find every kind of damage. */

#include "history/store/file/store_home.h"

#include <stdlib.h>

#include "base/async_call.h"
#include "base/mem.h"

#define CHECK_EVERY_MS INT64_C(86400000)
#define LOOK_EVERY_MS  60000

struct store_check {
    struct async_call *call;
    char *path;
    bool is_damaged;
};

/* The next update removes a damaged store, and builds it again. */
static void take_result(struct store *s, bool is_damaged)
{
    if (is_damaged)
        db_fail(&s->db, DB_DAMAGED, "a check has found damage");
    else
        s->home->repairs = 0;
}

bool store_check(struct store *s)
{
    bool is_damaged = s->status.path && db_is_damaged(s->home->path);

    take_result(s, is_damaged);
    return !is_damaged;
}

static void work(void *self)
{
    struct store_check *c = self;

    c->is_damaged = db_is_damaged(c->path);
}

void store_check_cancel(struct store *s)
{
    struct store_check *c = s->home->check;

    if (c && (!c->call || async_call_end(c->call, 0))) {
        free(c->path);
        free(c);
    }
    s->home->check = NULL;
}

/* The time is in the store, so that it outlasts a restart, and several monitors check only once. A
 * store without one is new. */
static bool claim_turn(struct store *s)
{
    int64_t now_ms = clock_wall_ms(s->options.clock);
    int64_t checked_ms = store_state(&s->db, "checked_ms");

    if (llabs(now_ms - checked_ms) < CHECK_EVERY_MS || !store_begin(s, true))
        return false;
    store_set_state(&s->db, "checked_ms", (uint64_t)now_ms);
    return db_end(&s->db) && checked_ms != 0;
}

void store_check_daily(struct store *s)
{
    int64_t now_ms = clock_mono_ms(s->options.clock);

    if (s->home->check && async_call_is_over(&s->home->check->call, 0)) {
        take_result(s, s->home->check->is_damaged);
        store_check_cancel(s);
    }
    if (s->home->check || now_ms < s->home->check_ms || !s->status.path || !s->data_version)
        return;
    s->home->check_ms = now_ms + LOOK_EVERY_MS;
    if (!claim_turn(s))
        return;
    s->home->check = mem_alloc(sizeof(*s->home->check));
    s->home->check->path = mem_strdup(s->home->path);
    s->home->check->call = async_call_begin(work, s->home->check, -1);
    if (!s->home->check->call) {
        store_check_cancel(s);
        store_check(s);
    }
}
