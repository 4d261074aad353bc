/* Which event gives a tracker's order its status. test_parts.c has the rules for a trace. */

#include "story/story.h"

#include <math.h>
#include <string.h>

#include "base/rng.h"
#include "monitor/report/report.h"
#include "support/test.h"
#include "support/tracked_shop.h"

EACH_TEST(tracked_begin, tracked_end)

static const char *status_of(const char *id)
{
    const struct story *s = tracked_story(id);

    return !s->exists ? "(deleted)" : s->now.step ? s->now.step->step_name : "(none)";
}

TEST(a_repeated_status_does_not_restart_the_waiting_time)
{
    EVENT("a", "CREATED", AGO(HOURS(3)), .total = "10");
    EVENT("a", "PAID", AGO(HOURS(2)), .total = "12");
    EVENT("a", "Paid", AGO(HOURS(1)));
    assert_int_equal(tracked_story("a")->now.since_ms, AGO(HOURS(2)));
    assert_float_equal(tracked_story("a")->total, 12, 0);
}

TEST(an_edit_and_the_words_for_no_value_are_no_status)
{
    static const char *const words[] = {"\t\n", "null", "None", "order.updated", NULL};

    for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++) {
        struct text_buffer id = format_text("%zu", i);

        EVENT(id.text, words[i]);
        assert_string_equal(status_of(id.text), "(none)");
        EVENT(id.text, "paid");
        EVENT(id.text, words[i]);
        assert_string_equal(status_of(id.text), "paid");
    }
}

TEST(events_keep_their_time_but_within_two_seconds_the_later_record_is_the_later_event)
{
    EVENT("a", "PAID", AGO(HOURS(3)));
    EVENT("a", "SHIPPED", AGO(HOURS(2)));
    EVENT("a", "CREATED", AGO(HOURS(4)), AGO(1));
    EVENT("b", "CREATED", AGO(HOURS(1)));
    EVENT("b", "PAID", AGO(HOURS(1) + 1999));
    EVENT("b", "CHECKED", AGO(HOURS(1) + 2001));
    assert_string_equal(status_of("a"), "SHIPPED");
    assert_string_equal(status_of("b"), "PAID");
    assert_int_equal(tracked_story("b")->now.since_ms, AGO(HOURS(1)));
}

/* The events are in the order of their offsets. Their times are seconds after an hour ago. */
TEST(only_an_event_that_is_later_in_both_ways_reopens_an_order)
{
    static const struct {
        struct {
            const char *status;
            int second, partition;
        } events[3];
        const char *now;
    } cases[] = {
        {{{"created", 5, 0}, {"cancelled", 0, 0}}, "cancelled"},
        {{{"created", 900, 0}, {"paid", 901, 0}, {"delivered", 0, 0}}, "delivered"},
        {{{"cancelled", 5, 0}, {"paid", 0, 0}}, "cancelled"},
        {{{"cancelled", 5, 0}, {"paid", 4, 0}}, "cancelled"},
        {{{"cancelled", 5, 0}, {"paid", 6, 0}}, "paid"},
        {{{"created", 10, 0}, {"cancelled", 0, 0}, {"reopened", 3, 0}}, "reopened"},
        {{{"created", 5, 0}, {"cancelled", 0, 1}}, "created"}, /* the offsets say nothing */
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct text_buffer id = format_text("%zu", i);

        for (int k = 0; k < 3 && cases[i].events[k].status; k++)
            EVENT(id.text, cases[i].events[k].status,
                  AGO(HOURS(1)) + SECONDS(cases[i].events[k].second), AGO(MINUTES(1)) + k,
                  .partition = cases[i].events[k].partition);
        if (strcmp(status_of(id.text), cases[i].now) != 0)
            fail_msg("case %zu: %s", i, status_of(id.text));
    }
}

TEST(a_redriven_record_has_the_place_of_the_first_one)
{
    struct tracked_event paid = EVENT("a", "PAID", AGO(HOURS(2)), .error = "no stock");

    EVENT("a", "SHIPPED", AGO(HOURS(2) - 1000));
    EVENT("a", "PAID", AGO(1), .first = &paid);
    assert_string_equal(status_of("a"), "SHIPPED");
    assert_int_equal(tracked_story("a")->event_count, 2);
    assert_int_equal(tracked_story("a")->changes.count, 2);
}

TEST(an_own_time_after_the_record_or_the_same_in_all_events_is_none)
{
    EVENT("a", "PAID", SHOP_START_MS + HOURS(1), AGO(HOURS(2)));
    EVENT("a", "SHIPPED", AGO(HOURS(1)));
    EVENT("b", "CREATED", AGO(HOURS(30)), AGO(HOURS(9)));
    EVENT("b", "PACKED", AGO(HOURS(30)), AGO(HOURS(7)), .partition = 1);
    EVENT("b", "PAID", AGO(HOURS(30)), AGO(HOURS(8)));
    EVENT("b", "order.viewed", AGO(HOURS(30)), AGO(1));
    assert_string_equal(status_of("a"), "SHIPPED");
    assert_string_equal(status_of("b"), "PACKED");
    assert_int_equal(tracked_story("b")->now.since_ms, AGO(HOURS(7)));
}

TEST(an_order_is_one_order_in_all_topics_unless_its_customers_differ)
{
    EVENT("1", "CREATED", .topic = "created", .customer = "C1");
    EVENT("1", "PAID", .topic = "paid");
    EVENT("1", "PAID", .topic = "paid", .customer = "C2");
    EVENT("1", "SHIPPED", .topic = "shipped", .customer = "C2");
    EVENT("2", "CREATED", .topic = "created", .customer = "guest");
    EVENT("2", "PAID", .topic = "created", .customer = "C3");
    EVENT("3", "CREATED", .topic = "created", .customer = "Ada@Example.com");
    EVENT("3", "PAID", .topic = "paid", .customer = "ada@example.com");
    assert_int_equal(tracked_search("1")->orders.count, 2);
    assert_int_equal(tracked_status("PAID")->orders, 3);
    assert_int_equal(tracked_take()->orders.orders, 4);
}

TEST(a_question_between_two_events_does_not_split_an_order_whose_customer_changes)
{
    EVENT("1", "CREATED", .topic = "orders", .customer = "guest");
    EVENT("1", "PAID", .topic = "payments", .customer = "guest");
    tracked_take();
    EVENT("1", "REFUNDED", .topic = "payments", .customer = "C5");
    assert_int_equal(tracked_search("1")->orders.count, 1);
}

TEST(a_refused_event_gives_a_status_only_to_an_order_that_has_no_other)
{
    EVENT("a", "CREATED");
    EVENT("a", "PAID", .error = "no stock");
    EVENT("b", "CREATED", .error = "no stock");
    EVENT("b", "PAID", .error = "no stock");
    assert_string_equal(status_of("a"), "CREATED");
    assert_string_equal(status_of("b"), "CREATED");
}

TEST(a_tombstone_deletes_the_order_even_if_it_was_refused_or_follows_a_refusal)
{
    EVENT("a", "CREATED");
    EVENT("a", "PAID", .error = "no stock");
    EVENT("a", .is_tombstone = true);
    EVENT("b", "CREATED");
    EVENT("b", .is_tombstone = true, .error = "no value");
    assert_int_equal(tracked_take()->orders.orders, 0);
    EVENT("b", "PAID");
    assert_string_equal(status_of("a"), "(deleted)");
    assert_string_equal(status_of("b"), "PAID");
}

/* ---- any cut into journals, read in any order ---- */

enum { ORDERS = 20, PARTITIONS = 3, RECORDS = 200 };

/* Own times may be older than those of earlier records by less than a minute, as with clocks that
 * disagree, or by hours. */
static void make_events(struct tracked_event *events, struct rng *rng)
{
    static const char *const statuses[] = {"CREATED", "PAID",      "PICKED", "order.updated",
                                           "SHIPPED", "DELIVERED", NULL};
    static const char *const totals[] = {"1.50", "70", NULL};
    static char ids[ORDERS][2];
    int64_t at_ms = AGO(HOURS(40));

    for (int i = 0; i < RECORDS; i++) {
        int64_t order = rng_range(rng, 0, ORDERS - 1);
        int64_t back_ms = rng_range(rng, 0, 9) == 0   ? HOURS(rng_range(rng, 2, 20))
                          : rng_range(rng, 0, 4) == 0 ? SECONDS(rng_range(rng, 0, 59))
                                                      : 0;
        struct tracked_event *e = &events[i];

        ids[order][0] = (char)('a' + order);
        at_ms += rng_range(rng, 0, 1) * rng_range(rng, 0, MINUTES(10));
        *e = (struct tracked_event){ids[order], .own_ms = at_ms - back_ms, at_ms, .offset = i};
        e->status = statuses[rng_range(rng, 0, 6)];
        e->total = totals[rng_range(rng, 0, 2)];
        e->partition = (int32_t)((rng_range(rng, 0, 3) ? order : i) % PARTITIONS);
        e->error = rng_range(rng, 0, 20) == 0 ? "no stock" : NULL;
        e->is_tombstone = rng_range(rng, 0, 60) == 0;
    }
}

static void add_answers(struct strbuf *out)
{
    const struct answers *a = tracked_take();
    struct order_list list;

    report_orders(&a->orders, tracked.now_ms, true, out);
    a->list(a->self, LIST_OLDEST(ORDERS), &list);
    report_list(&list, tracked.now_ms, tracked_utc, true, out);
    order_list_release(&list);
}

TEST(lines_in_any_order_and_at_any_pace_give_the_same_answers)
{
    for (uint64_t seed = 1; seed <= 10; seed++) {
        struct tracked_event events[RECORDS];
        LOCAL_STRBUF in_order = {0};
        LOCAL_STRBUF shuffled = {0};
        struct rng rng;

        rng_seed(&rng, seed);
        make_events(events, &rng);
        TRACKED_WITH(.waits.overdue_after = "30m, shipped 2h");
        for (int i = 0; i < RECORDS; i++)
            tracked_write(&events[i]);
        add_answers(&in_order);
        TRACKED_WITH(.waits.overdue_after = "30m, shipped 2h");
        for (int64_t left = RECORDS; left > 0;) {
            struct tracked_event *e = &events[rng_range(&rng, 0, left - 1)];

            e->journal = 2 * (int)rng_range(&rng, 0, 1);
            tracked_write(e);
            if (rng_range(&rng, 0, 7) > 0) /* the others come again */
                *e = events[--left];
            if (rng_range(&rng, 0, 30) == 0)
                tracked_take();
        }
        add_answers(&shuffled);
        assert_string_equal(shuffled.data, in_order.data);
    }
}
