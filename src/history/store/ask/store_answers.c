/* The answers that verdict, screen and reports take from the store at once. */

#include "history/store/ask/store_asker.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "history/store/tables/retrying_rows.h"

#define PRESENT_MS    2000 /* answers of this age count as those of the present */
#define QUICK_TAKE_MS 25
#define TAKE_SHARE    10 /* slower summaries take a tenth of the time at most */

struct store_asker *store_asker_new(struct store *s)
{
    struct store_asker *asker = mem_alloc(sizeof(*asker));
    struct answers *a = &asker->answers;

    a->list = store_list;
    a->self = s;
    a->completeness = s->status.completeness;
    a->inbox.cut_ms = s->status.cut_ms;
    order_summary_begin(&a->orders, s->options.final_statuses, &s->options.waits);
    return asker;
}

void store_asker_free(struct store_asker *asker)
{
    order_summary_release(&asker->answers.orders);
    inbox_reset(&asker->answers.inbox);
    incidents_release(&asker->answers.incidents);
    service_summary_release(&asker->answers.services);
    arena_release(&asker->line_arena);
    free(asker);
}

void store_answers_expire(struct store *s)
{
    s->asker->good_for_ms = 0;
}

struct answers *store_answers(struct store *s)
{
    return &s->asker->answers;
}

/* False if the last answers cover more or less than new ones would. */
static bool is_taken(const struct store *s)
{
    const struct completeness *then = &s->asker->answers.completeness;
    const struct completeness *now = &s->status.completeness;

    if (s->asker->answers.inbox.cut_ms != s->status.cut_ms)
        return false;
    return then->level == now->level && then->has_hole == now->has_hole &&
           then->is_outgrown == now->is_outgrown && then->losses.refusals == now->losses.refusals &&
           then->losses.waiting == now->losses.waiting;
}

static void take_completeness(struct store *s, struct answers *a)
{
    store_round_judge(s);
    a->completeness = s->status.completeness;
    a->inbox.cut_ms = s->status.cut_ms;
    if (completeness_can_judge(&a->completeness))
        a->completeness.as_of_ms = s->asker->now_ms;
    a->orders.is_complete = a->inbox.is_complete = a->services.is_complete =
        completeness_is_whole(&a->completeness);
}

/* Finds where the orders lack the values of monitor.fields. */
static void take_field_gaps(struct store *s, struct field_gaps *gaps)
{
    struct db_rows rows = db_select(
        &s->db, "SELECT a, count FROM tallies WHERE kind = ? AND count > 0", DB_INT(TALLY_FIELDS));
    unsigned filled = 0;

    *gaps = (struct field_gaps){0};
    while (s->options.fields->count > 0 && db_next(&rows)) {
        unsigned fields = (unsigned)db_int(&rows);

        filled |= fields;
        gaps->empty_fields = ~filled;
        if (!fields)
            gaps->bare_orders += db_int(&rows);
    }
}

void store_take(struct store *s, enum store_scope scope, int64_t now_ms, int64_t midnight_ms)
{
    int64_t began_ms = clock_mono_ms(s->options.clock);
    int64_t as_of_ms = store_round_judge(s);
    int64_t age_ms = clock_wall_ms(s->options.clock) - as_of_ms;
    struct answers *a = &s->asker->answers;
    int64_t took_ms;

    if (began_ms - s->asker->taken_ms < s->asker->good_for_ms && is_taken(s))
        return;
    s->asker->now_ms = as_of_ms && age_ms > PRESENT_MS ? now_ms - age_ms : now_ms;
    order_summary_begin(&a->orders, s->options.final_statuses, &s->options.waits);
    a->orders.midnight_ms = midnight_ms;
    inbox_reset(&a->inbox);
    if (store_begin(s, false)) {
        a->is_traced = db_number(&s->db, "SELECT max(is_trace) FROM files", );
        store_take_orders(s, midnight_ms);
        store_take_services(s, scope != STORE_NO_REFUSALS);
        store_take_inbox(s, scope);
        a->failing = retrying_rows_sum_failing(s, s->asker->now_ms);
        take_field_gaps(s, &a->field_gaps);
        db_end(&s->db);
    }
    take_completeness(s, a);
    utf8_copy(a->inbox.problem, sizeof(a->inbox.problem),
              *s->status.dismissals.text ? s->status.dismissals.text : s->status.actions.text);
    a->inbox.lost_rules = s->status.lost_rules.count;
    s->asker->taken_ms = clock_mono_ms(s->options.clock);
    took_ms = s->asker->taken_ms - began_ms;
    s->asker->good_for_ms = took_ms > QUICK_TAKE_MS ? took_ms * TAKE_SHARE : 0;
}
