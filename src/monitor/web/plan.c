#include "monitor/web/plan.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"
#include "monitor/health/health.h"
#include "monitor/orders/preview.h"
#include "monitor/store/store_record.h"

#define EXAMPLES_MAX 10
#define CATCH_UP_MS  5000

void plan_release(struct plan *p)
{
    hash_table_release(&p->refusals);
    hash_table_release(&p->excepted);
    *p = (struct plan){0};
}

int plan_catch_up(struct store *store, const struct clock *clock, struct err *e)
{
    const struct store_status *status = store_status(store);
    const struct err *const problems[] = {&status->failure, &status->journals, &status->dismissals,
                                          &status->actions};
    int64_t until_ms = clock_mono_ms(clock) + CATCH_UP_MS;
    bool has_more = true;

    while (has_more && coverage_is_read(&status->coverage) && clock_mono_ms(clock) < until_ms) {
        has_more = store_update(store, CATCH_UP_MS);
        poll(NULL, 0, status->is_waiting);
    }
    for (size_t i = 0; i < sizeof(problems) / sizeof(const struct err *); i++)
        if (problems[i]->kind != ERR_NONE)
            return err_set(e, ERR_RUNTIME, "%s", problems[i]->text);
    return has_more
               ? err_set(e, ERR_RUNTIME, "the journal is still being read; try again in a moment")
               : 0;
}

/* ---- refusals ---- */

struct chosen {
    struct order_list list; /* owns them */
    const struct refusal **items;
    size_t count, capacity;
};

static void chosen_release(struct chosen *c)
{
    order_list_release(&c->list);
    free(c->items);
}
#define LOCAL_CHOSEN __attribute__((cleanup(chosen_release))) struct chosen

/* Names each order once, however many refusals it has. A record without an id counts as one. */
static void put_examples(struct json_writer *w, const struct chosen *c)
{
    struct hash_table names = {0};

    json_begin_array(w, "examples");
    ARRAY_EACH (r, c) {
        const char *name = (*r)->id ? (*r)->id : (*r)->place;
        size_t known = names.count;

        hash_table_get(&names, name, strlen(name), 1);
        if (names.count > known && known < EXAMPLES_MAX)
            json_text(w, NULL, name);
    }
    json_end_array(w);
    json_int(w, "more_examples", MAX((int64_t)names.count - EXAMPLES_MAX, 0));
    hash_table_release(&names);
}

static int check_store(const struct store *store, struct err *e)
{
    return store_must_recover(store)
               ? err_set(e, ERR_RUNTIME, "the store is being built again; try again in a moment")
               : 0;
}

static int choose(struct store *store, const struct selection *selection,
                  const struct hash_table *keys, struct chosen *out, struct err *e)
{
    const struct answers *a = store_answers(store);
    struct list_spec spec = {.of_refusals = true,
                             .selection = *selection,
                             .sort = SORT_ID,
                             .max_rows = keys ? SIZE_MAX : PLAN_REFUSALS_MAX + 1};
    char key[REFUSAL_KEY_SIZE];

    spec.selection.values[SELECT_OPEN] = SELECTION_OF("");
    a->list(a->self, &spec, &out->list);
    ARRAY_EACH (row, &out->list.rows) {
        if (!keys || hash_table_find(keys, refusal_key(row->refusal, key), sizeof(key) - 1))
            *array_add(out) = row->refusal;
    }
    return check_store(store, e);
}

static void leave_out(struct chosen *c, const struct hash_table *keys)
{
    char key[REFUSAL_KEY_SIZE];
    size_t kept = 0;

    ARRAY_EACH (r, c) {
        if (!hash_table_find(keys, refusal_key(*r, key), sizeof(key) - 1))
            c->items[kept++] = *r;
    }
    c->count = kept;
}

static int64_t *time_at(struct hash_table *times, struct record_place letter)
{
    char place[DISMISSAL_PLACE_SIZE] = "";

    record_place_text(place, letter);
    return hash_table_get(times, place, strlen(place), sizeof(int64_t));
}

/* The child gets places. In a recreated topic, it would find the dead letter of a newer refusal. */
static void forget_replaced_letters(struct chosen *c, struct store *store)
{
    const struct answers *a = store_answers(store);
    struct hash_table newest = {0};
    struct order_list open;

    a->list(a->self, LIST_OLDEST(SIZE_MAX, .of_refusals = true, LIST_WHERE(SELECT_OPEN, "")),
            &open);
    ARRAY_EACH (row, &open.rows) {
        int64_t *ms = time_at(&newest, row->refusal->dead_letter);

        *ms = MAX(*ms, row->refusal->refused_ms);
    }
    ARRAY_EACH (r, c) {
        struct refusal *copy;

        if (*time_at(&newest, (*r)->dead_letter) <= (*r)->refused_ms)
            continue;
        copy = memcpy(arena_alloc(&c->list.arena, sizeof(*copy)), *r, sizeof(*copy));
        copy->dead_letter.topic = NULL;
        *r = copy;
    }
    hash_table_release(&newest);
    order_list_release(&open);
}

/* Leaves only the refusals that a redrive would send, and returns how many records they are. */
static size_t keep_sendable(struct chosen *c, const struct plan *p, struct store *store,
                            int64_t now_ms, struct strbuf *text)
{
    struct preview preview = {0};
    size_t kept = 0;
    size_t records;

    forget_replaced_letters(c, store);
    preview_make(&preview, c->items, c->count, p->skips_outdated, &store_answers(store)->services);
    preview.reader = p->reader;
    preview_write(&preview, now_ms, text);
    records = (size_t)preview.records;
    preview_release(&preview);
    ARRAY_EACH (r, c) {
        if (preview_fate_of(*r, p->skips_outdated) == PREVIEW_SEND)
            c->items[kept++] = *r;
    }
    c->count = kept;
    return records;
}

static void put_unmatched(struct json_writer *w, const struct order_list *open,
                          const struct selection *selection)
{
    struct selection_matches matches = {0};
    LOCAL_STRBUF text = {0};

    ARRAY_EACH (row, &open->rows)
        refusal_match(row->refusal, selection, &matches);
    selection_write_unmatched(&matches, selection, "", "has no open refusal in this list", &text);
    json_text(w, "unmatched", text.data);
    hash_table_release(&matches.values);
}

int plan_refusals(struct plan *p, struct store *store, const struct selection *selection,
                  const struct hash_table *ticked, const struct figures *now, struct json_writer *w,
                  struct err *e)
{
    LOCAL_CHOSEN c = {0};
    LOCAL_STRBUF text = {0};
    char key[REFUSAL_KEY_SIZE];
    int64_t outdated = 0;

    if (choose(store, selection, ticked, &c, e) < 0)
        return -1;
    if ((ticked ? ticked->count : c.count) > PLAN_REFUSALS_MAX)
        return err_set(
            e, ERR_USAGE,
            "one action takes at most %d refusals; narrow the list, or use the command line",
            PLAN_REFUSALS_MAX);
    json_int(w, "gone", ticked && ticked->count > c.count ? (int64_t)(ticked->count - c.count) : 0);
    leave_out(&c, &p->excepted);
    ARRAY_EACH (r, &c)
        outdated += refusal_is_outdated(*r);
    json_int(w, "outdated", outdated);
    put_unmatched(w, &c.list, selection);
    if (p->kind == ACTION_SENT) {
        json_int(w, "records", (int64_t)keep_sendable(&c, p, store, now->now_ms, &text));
        health_warn_if_stale(now, &text);
        json_text(w, "text", strbuf_text(&text));
    }
    json_int(w, "refusals", (int64_t)c.count);
    put_examples(w, &c);
    ARRAY_EACH (r, &c)
        hash_table_get(&p->refusals, refusal_key(*r, key), sizeof(key) - 1, 1);
    return 0;
}

static int act_on_refusals(const struct plan *p, struct store *store, struct sender *sender,
                           const struct action *what, struct too_late *late, struct json_writer *w,
                           struct err *e)
{
    struct sender_task task = {
        .skips_outdated = p->skips_outdated, .rate = p->rate, .request = what};
    LOCAL_CHOSEN c = {0};
    LOCAL_STRBUF text = {0};

    if (p->kind == ACTION_SENT && sender->pid)
        return err_set(e, ERR_IN_USE, "a redrive by %s is still running; wait for its end",
                       sender->request->by);
    if (choose(store, &(struct selection){0}, &p->refusals, &c, e) < 0)
        return -1;
    if (p->kind == ACTION_SENT)
        task.records = keep_sendable(&c, p, store, what->at_ms, &text);
    if (c.count == 0)
        return err_set(
            e, ERR_IN_USE,
            "nothing was done: these refusals have been sent or closed since the preview");
    json_int(w, "refusals", (int64_t)c.count);
    json_int(w, "gone", p->refusals.count > c.count ? (int64_t)(p->refusals.count - c.count) : 0);
    task.refusals = c.items;
    task.count = c.count;
    return p->kind == ACTION_SENT ? sender_start(sender, &task, e)
                                  : store_record_refusals(store, c.items, c.count, *what, late, e);
}

/* ---- a whole order ---- */

#define LOCAL_SEARCH __attribute__((cleanup(search_release))) struct search

static const struct story *find_order(const struct plan *p, struct store *store,
                                      struct search *found, struct json_writer *w, struct err *e)
{
    const struct story *order;
    int64_t changed = 0;

    store_search(store, p->order, 0, found);
    if (check_store(store, e) < 0)
        return NULL;
    if (!(order = store_record_check(found, p->kind, e))) {
        e->kind = ERR_IN_USE;
        return NULL;
    }
    ARRAY_EACH (r, &order->refusals)
        changed += store_record_changes(order, p->kind, *r);
    json_int(w, "refusals", changed);
    return order;
}

int plan_order(struct plan *p, struct store *store, const char *id, struct json_writer *w,
               struct err *e)
{
    LOCAL_SEARCH found = {0};
    char key[REFUSAL_KEY_SIZE];
    const struct story *order;

    utf8_copy(p->order, sizeof(p->order), id);
    if (!(order = find_order(p, store, &found, w, e)))
        return -1;
    p->event_count = order->event_count;
    ARRAY_EACH (r, &order->refusals) {
        if (store_record_changes(order, p->kind, *r))
            hash_table_get(&p->refusals, refusal_key(*r, key), sizeof(key) - 1, 1);
    }
    return 0;
}

/* A service's dead letter is no event of the order, so the count of events does not show it. */
static bool has_unplanned_refusal(const struct plan *p, const struct story *order)
{
    char key[REFUSAL_KEY_SIZE];

    ARRAY_EACH (r, &order->refusals) {
        if (store_record_changes(order, p->kind, *r) &&
            !hash_table_find(&p->refusals, refusal_key(*r, key), sizeof(key) - 1))
            return true;
    }
    return false;
}

static int act_on_order(const struct plan *p, struct store *store, const struct action *what,
                        struct too_late *late, struct json_writer *w, struct err *e)
{
    LOCAL_SEARCH found = {0};
    const struct story *order = find_order(p, store, &found, w, e);

    if (!order)
        return -1;
    if (p->kind != ACTION_UNCLOSED && !what->note)
        return err_set(e, ERR_USAGE, "this needs a note");
    if (p->kind == ACTION_CLOSED && order->event_count > p->event_count)
        return err_set(e, ERR_IN_USE,
                       "nothing was done: the order has had a new event since the preview");
    if (has_unplanned_refusal(p, order))
        return err_set(e, ERR_IN_USE,
                       "nothing was done: the order has a refusal that the preview did not show");
    return store_record_order(store, order, *what, late, e);
}

/* ---- carrying it out ---- */

static void put_names(struct json_writer *w, const char *key, const struct late_names *names)
{
    json_begin_array(w, key);
    ARRAY_EACH (name, names)
        json_text(w, NULL, *name);
    json_end_array(w);
}

static void put_too_late(struct json_writer *w, const struct too_late *late)
{
    LOCAL_STRBUF text = {0};

    too_late_write(late, "", &text);
    if (text.len == 0)
        return;
    json_begin_object(w, "too_late");
    put_names(w, "sent", &late->sent);
    put_names(w, "on_the_way", &late->on_the_way);
    json_text(w, "text", text.data);
    json_end_object(w);
}

int plan_carry_out(const struct plan *p, struct store *store, struct sender *sender,
                   const struct action *what, struct json_writer *w, struct err *e)
{
    LOCAL_TOO_LATE late = {0};
    int rc = *p->order ? act_on_order(p, store, what, &late, w, e)
                       : act_on_refusals(p, store, sender, what, &late, w, e);

    put_too_late(w, &late);
    return rc;
}
