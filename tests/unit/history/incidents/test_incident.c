/* Incidents, from the lines of seeded shops to the verdict. SEEDS=N tries more shops. */

#include "history/incidents/incident.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "actions/command.h"
#include "base/rng.h"
#include "history/incidents/incident_words.h"
#include "monitor/health/incident_alarm.h"
#include "monitor/health/problems.h"
#include "monitor/report/incidents_report.h"
#include "monitor/report/openmetrics.h"
#include "record/log/log_event.h"
#include "support/feed_log.h"
#include "support/test.h"
#include "support/traced_shop.h"
#include "support/usual_settings.h"

#define DAYS(n)       ((n)*HOURS(24))
#define MONDAY_MS     INT64_C(1795392000000) /* 2026-11-23T00:00:00Z */
#define AT(day, hour) (MONDAY_MS + DAYS(day) + (int64_t)((hour)*HOURS(1)))
#define CLOCK_CHANGE  AT(16, 2)

struct when {
    int64_t from_ms, to_ms;
};

static bool is_in(struct when p, int64_t ms)
{
    return ms >= p.from_ms && ms < p.to_ms;
}

/* A shop that sells from 8 to 22 o'clock. 4 % of the payments are declined. */
struct plan {
    int64_t until_ms;
    int a_day; /* default: 150 */
    bool closes_on_weekends;
    int closed_on_tuesdays_from; /* this day on */
    int batch_hours;             /* the warehouse ships so often, and not on Sundays */
    int shipping_hours;          /* it needs so much longer */
    struct when sale;
    int renewals; /* at 3 o'clock, and 30 % are declined */
    int clock_change_hours;
    bool cancels_unpaid; /* a third of the orders, in the night after two days */
    struct when no_orders, no_payments, no_shipping, declines, trace_stops;
    struct when also_no_orders, also_declines; /* another outage, which hits all orders */
    int trickle;                 /* in `no_orders`, one of so many orders still comes */
    double declined_share;       /* in `declines`; default: all */
    bool pays_otherwise;         /* after a decline, which is listed as an attempt */
    bool tries_again;            /* and then the payment succeeds */
    int64_t orders_kept_from_ms; /* the trace begins at the end, and Kafka has only these records */
    int64_t payments_kept_from_ms;
    const char *holidays;
    bool knows_clock_change;
    bool must_stay_calm; /* the verdict is asked for on the way, too */
};

struct event {
    int64_t at_ms;
    const char *topic, *status;
    int order;
};

static struct plan plan;
static struct rng rng;
static ARRAY(struct event) events;
static struct incidents found;
static int orders;

static int end(void **state)
{
    free(events.items);
    memset(&events, 0, sizeof(events));
    incidents_release(&found);
    return shop_end(state);
}

EACH_TEST(shop_begin, end)

/* ---- the shop ---- */

static int offset_at(int64_t ms)
{
    return ms >= CLOCK_CHANGE ? 3600 * plan.clock_change_hours : 0;
}

static int64_t from_local(int64_t local_ms)
{
    return local_ms - INT64_C(1000) * offset_at(local_ms);
}

static void add(int64_t at_ms, const char *topic, const char *status)
{
    if (at_ms < plan.until_ms)
        *array_add(&events) = (struct event){at_ms, topic, status, orders};
}

static int64_t shipping_ms(int64_t paid_ms)
{
    int64_t ms = paid_ms + HOURS(plan.shipping_hours) + rng_range(&rng, MINUTES(10), MINUTES(40));
    int64_t batch_ms = HOURS(plan.batch_hours);

    if (batch_ms) {
        ms += batch_ms - (ms - AT(0, 15) + DAYS(1)) % batch_ms;
        ms += (ms - MONDAY_MS) / DAYS(1) % 7 == 6 ? DAYS(1) : 0;
        ms += (int64_t)(rng_mix((uint64_t)ms) % HOURS(1)) + rng_range(&rng, 0, MINUTES(4));
    }
    return is_in(plan.no_shipping, ms) ? plan.no_shipping.to_ms + rng_range(&rng, 0, MINUTES(9))
                                       : ms;
}

static void add_order(int64_t at_ms, double declined_share)
{
    if (is_in(plan.no_orders, at_ms) && (!plan.trickle || at_ms % plan.trickle != 0))
        return;
    if (is_in(plan.declines, at_ms))
        declined_share = plan.declined_share > 0 ? plan.declined_share : 1;
    if (is_in(plan.also_no_orders, at_ms))
        return;
    if (is_in(plan.also_declines, at_ms))
        declined_share = 1;
    orders++;
    add(at_ms, "orders", "created");
    if (plan.cancels_unpaid && rng_unit(&rng) < 0.33) {
        add(at_ms - at_ms % DAYS(1) + DAYS(3) + HOURS(2), "orders", "cancelled");
    } else if (rng_unit(&rng) < declined_share) {
        add(at_ms + SECONDS(8), "payments", "declined");
        if (plan.tries_again)
            add(at_ms + SECONDS(12), "payments", "paid");
        if (plan.pays_otherwise)
            add(shipping_ms(at_ms), "shipments", "delivered");
    } else {
        if (is_in(plan.no_payments, at_ms))
            at_ms += plan.no_payments.to_ms - plan.no_payments.from_ms;
        add(at_ms + SECONDS(8), "payments", "paid");
        add(shipping_ms(at_ms), "shipments", "delivered");
    }
}

static void add_day(int day)
{
    double a_day = plan.a_day ? plan.a_day : 150;

    for (int i = 0; i < plan.renewals; i++)
        add_order(from_local(AT(day, 3)) + SECONDS(2 * i), 0.3);
    if (plan.closes_on_weekends && day % 7 >= 5)
        return;
    if (plan.closed_on_tuesdays_from && day >= plan.closed_on_tuesdays_from && day % 7 == 1)
        return;
    a_day *= (is_in(plan.sale, AT(day, 12)) ? 10 : 1) * (0.8 + 0.4 * rng_unit(&rng));
    for (int i = 0; i < a_day; i++)
        add_order(from_local(rng_range(&rng, AT(day, 8), AT(day, 22))), 0.04);
}

/* ---- its trace ---- */

static int by_time(const void *left, const void *right)
{
    const struct event *a = left, *b = right;

    return a->at_ms != b->at_ms ? COMPARE(a->at_ms, b->at_ms) : COMPARE(a->order, b->order);
}

static bool is_deleted(const struct event *e)
{
    if (strcmp(e->topic, "orders") == 0)
        return e->at_ms < plan.orders_kept_from_ms;
    return strcmp(e->topic, "payments") == 0 && e->at_ms < plan.payments_kept_from_ms;
}

static void list_topics(const char *problem_of_shipments)
{
    SHOP_TOPICS({.name = "orders"},
                {.name = "payments",
                 .failed_attempts = (const char *[]){"declined"},
                 .failed_attempt_count = plan.pays_otherwise},
                {.name = "shipments", .problem = problem_of_shipments});
}

static void write_event(const struct event *e)
{
    bool starts_late = plan.orders_kept_from_ms || plan.payments_kept_from_ms;

    if (is_deleted(e)) {
        shop_topic(e->topic)->end[0]++;
        return;
    }
    if (!starts_late)
        shop.now_ms = is_in(plan.trace_stops, e->at_ms) ? plan.trace_stops.to_ms : e->at_ms;
    RECORD(e->topic, format_text("SO-%d", e->order).text, e->status, .total = "10",
           .ago_ms = shop.now_ms - e->at_ms);
    strbuf_reset(&shop.journal);
}

static const char *alarm_text(void)
{
    const struct alarm *note = notes_find(&shop_take()->health.notes, NOTE_INCIDENT);

    return note ? note->text : "";
}

static void plan_events(struct plan p, int seed)
{
    struct store_options options = {.waits.calendar.holidays = p.holidays};

    end(NULL);
    shop_begin(NULL);
    plan = p;
    options.waits.calendar.offset_at = plan.knows_clock_change ? offset_at : NULL;
    shop_read("", &options);
    stored_journal_buffer(&shop.stored);
    shop.now_ms = plan.orders_kept_from_ms || plan.payments_kept_from_ms ? plan.until_ms : AT(0, 0);
    list_topics(NULL);
    rng_seed(&rng, (uint64_t)seed);
    orders = 0;
    for (int day = 0; AT(day, 0) < plan.until_ms; day++)
        add_day(day);
    array_sort(&events, by_time);
}

static void run_seed(struct plan p, int seed)
{
    int64_t asked_ms = AT(2, 0);

    plan_events(p, seed);
    ARRAY_EACH (e, &events) {
        for (; plan.must_stay_calm && asked_ms < e->at_ms; asked_ms += HOURS(13)) {
            shop.now_ms = asked_ms;
            if (*alarm_text())
                fail_msg("seed %d, day %d: %s", seed, (int)((asked_ms - MONDAY_MS) / DAYS(1)),
                         alarm_text());
        }
        write_event(e);
    }
    shop.now_ms = plan.until_ms;
}

#define RUN(...) run_seed((struct plan){.until_ms = __VA_ARGS__}, 1)

static int utc(int64_t)
{
    return 0;
}

/* Finds the incidents, and returns what `monitor incidents` prints. */
static const char *report(void)
{
    const struct figures *f = shop_take();

    incidents_release(&found);
    store_find_incidents(shop.stored.store, 0, SIZE_MAX, &found);
    incidents_report_text(&found, f->inbox, f->now_ms, utc, &shop.answer);
    return shop.answer.data;
}

static const struct incident *only_incident(enum incident_kind kind, enum incident_state state)
{
    const char *text = report();

    if (found.all.count != 1 || found.all.items->kind != kind || found.all.items->state != state)
        fail_msg("%s", text);
    return found.all.items;
}

static void assert_about(int64_t ms, int64_t wanted_ms, int minutes)
{
    assert_in_range(ms, wanted_ms - MINUTES(minutes), wanted_ms + MINUTES(minutes));
}

static size_t count_listed(struct incident_id id)
{
    const struct answers *a = store_answers(shop.stored.store);
    struct incident_id_text text = incident_id_write(id);
    struct order_list list;
    size_t count;

    a->list(a->self, LIST_OLDEST(0, LIST_WHERE(SELECT_INCIDENT, text.text), .needs_sums = true),
            &list);
    count = list.lacks_incident ? SIZE_MAX : list.count;
    order_list_release(&list);
    return count;
}

/* ---- healthy shops ---- */

static void assert_healthy(struct plan p)
{
    const char *seeds = getenv("SEEDS");

    p.must_stay_calm = !p.trace_stops.to_ms && !p.orders_kept_from_ms && !p.payments_kept_from_ms;
    for (int seed = 1; seed <= (seeds ? strtol(seeds, NULL, 10) : 1); seed++) {
        run_seed(p, seed);
        if (strcmp(report(), "No incident was found.\n") != 0)
            fail_msg("seed %d: %s", seed, report());
    }
}

#define HEALTHY(...) assert_healthy((struct plan){.until_ms = __VA_ARGS__})

TEST(nights_and_weekends_are_no_incident)
{
    HEALTHY(AT(20, 18), .closes_on_weekends = true);
}

TEST(a_warehouse_that_ships_in_batches_is_no_incident)
{
    HEALTHY(AT(17, 14), .batch_hours = 24);
    HEALTHY(AT(13, 20), .batch_hours = 6);
}

TEST(neither_a_sale_nor_the_week_after_it_is_an_incident)
{
    HEALTHY(AT(28, 12), .a_day = 80, .sale = {AT(14, 0), AT(21, 0)});
}

TEST(nightly_renewals_of_which_many_are_declined_are_no_incident)
{
    HEALTHY(AT(10, 4), .renewals = 100);
}

TEST(summer_time_is_no_incident_even_for_a_monitor_with_another_clock)
{
    HEALTHY(AT(19, 12), .clock_change_hours = -1, .knows_clock_change = true, .renewals = 100);
    HEALTHY(AT(19, 12), .clock_change_hours = 1, .renewals = 100);
}

TEST(a_nightly_job_that_cancels_orders_is_no_incident)
{
    HEALTHY(AT(12, 3), .cancels_unpaid = true);
}

TEST(a_history_that_begins_with_few_failures_by_chance_raises_nothing)
{
    struct plan p = {
        .until_ms = AT(18, 12), .cancels_unpaid = true, .orders_kept_from_ms = AT(9, 12)};

    run_seed(p, 17);
    assert_string_equal(report(), "No incident was found.\n");
}

TEST(the_renewals_of_the_first_night_are_no_incident_once_they_have_come_again)
{
    RUN(AT(1, 22), .renewals = 100, .no_orders = {AT(0, 0), AT(0, 8)});
    only_incident(INCIDENT_FAILURES, INCIDENT_OVER);
    RUN(AT(3, 22), .renewals = 100, .no_orders = {AT(0, 0), AT(0, 8)});
    assert_has(report(), "No incident was found");
}

TEST(a_trace_that_was_stopped_and_has_caught_up_shows_no_incident)
{
    HEALTHY(AT(12, 12), .trace_stops = {AT(10, 9), AT(11, 18)});
}

/* The events from that time on come live. The earlier ones come last, with their own times. */
static void run_with_import(struct plan p, int64_t live_from_ms)
{
    plan_events(p, 1);
    ARRAY_EACH (e, &events)
        if (e->at_ms >= live_from_ms)
            write_event(e);
    shop.now_ms = plan.until_ms;
    ARRAY_EACH (e, &events)
        if (e->at_ms < live_from_ms)
            RECORD(e->topic, format_text("SO-%d", e->order).text, e->status,
                   .own_ago_ms = shop.now_ms - e->at_ms);
}

TEST(the_time_between_imported_orders_and_the_oldest_record_is_no_silence)
{
    run_with_import((struct plan){AT(40, 12), .no_orders = {AT(14, 0), AT(30, 0)}}, AT(30, 0));
    assert_string_equal(report(), "No incident was found.\n");
}

TEST(an_order_that_began_just_before_the_oldest_record_does_not_make_that_time_a_silence)
{
    run_with_import((struct plan){AT(40, 12), .no_orders = {AT(14, 0), AT(30, 0)}}, AT(30, 0));
    RECORD("orders", "EARLY", "created", .own_ago_ms = shop.now_ms - AT(30, 7.8));
    assert_string_equal(report(), "No incident was found.\n");
}

TEST(new_orders_take_back_no_silence_at_the_end_of_an_import)
{
    for (int days = 0; days <= 2; days += 2) {
        run_with_import((struct plan){AT(14 + days, 18), .no_orders = {AT(14, 10), AT(17, 0)}},
                        AT(17, 0));
        assert_int_equal(strstr(report(), "no new order came") != NULL, days == 0);
        for (int i = 0; i < 60; i++) {
            shop.now_ms += MINUTES(2);
            RECORD("orders", format_text("NEW-%d", i).text, "created");
        }
        assert_int_equal(strstr(report(), "no new order came") != NULL, days == 0);
    }
}

TEST(topics_with_different_retention_are_no_incident)
{
    HEALTHY(AT(18, 12), .cancels_unpaid = true, .orders_kept_from_ms = AT(9, 12));
    HEALTHY(AT(12, 12), .declines = {AT(0, 0), AT(13, 0)}, .declined_share = 0.58,
            .payments_kept_from_ms = AT(5, 12));
}

TEST(a_holiday_is_no_incident)
{
    HEALTHY(AT(12, 12), .no_orders = {AT(10, 0), AT(11, 0)}, .holidays = "2026-12-03");
    RUN(AT(12, 12), .no_orders = {AT(10, 0), AT(11, 0)}, .holidays = "2026-12-04");
    only_incident(INCIDENT_SILENCE, INCIDENT_OVER);
}

TEST(the_steps_that_are_silent_because_of_a_holiday_are_no_incident)
{
    HEALTHY(AT(12, 12), .a_day = 300, .shipping_hours = 20, .no_orders = {AT(10, 0), AT(11, 0)},
            .holidays = "2026-12-03");
}

TEST(a_holiday_with_orders_hides_no_stop_after_it)
{
    RUN(AT(17, 21), .a_day = 300, .shipping_hours = 48, .no_shipping = {AT(17, 0), AT(19, 0)},
        .holidays = "2026-12-09");
    assert_true(only_incident(INCIDENT_SILENCE, INCIDENT_ONGOING)->is_severe);
}

TEST(a_step_that_rests_on_a_holiday_excuses_the_next_one_days_later)
{
    HEALTHY(AT(18, 21), .a_day = 300, .shipping_hours = 48, .no_payments = {AT(16, 0), AT(17, 0)},
            .holidays = "2026-12-09");
}

TEST(the_silence_of_a_warehouse_that_rests_on_sundays_is_not_severe)
{
    RUN(AT(18, 12), .batch_hours = 24, .no_shipping = {AT(17, 0), AT(19, 0)});
    assert_false(only_incident(INCIDENT_SILENCE, INCIDENT_ONGOING)->is_severe);
}

/* ---- silences ---- */

TEST(when_no_order_comes_only_that_is_shown_and_the_night_does_not_end_it)
{
    RUN(AT(11, 5), .no_orders = {AT(10, 12), AT(12, 0)});
    assert_about(only_incident(INCIDENT_SILENCE, INCIDENT_ONGOING)->began_ms, AT(10, 12), 30);
    assert_null(found.all.items->status);
    assert_has(report(), ": no new order came, usually at least ");
    assert_has(report(), "they were worth about ");
    assert_has(alarm_text(), "No new order came since ");
    assert_int_equal(shop_take()->health.level, LEVEL_OK);
    openmetrics_write(shop_take(), METRICS_CLASSIC, &shop.answer);
    assert_has(shop.answer.data, "order_tracker_incidents{kind=\"silence\"} 1\n");
    assert_has(shop.answer.data, "order_tracker_incidents{kind=\"failures\"} 0\n");
    assert_has(shop.answer.data, "order_tracker_severe_incidents{kind=\"silence\"} 1\n");
}

TEST(a_silence_is_over_when_the_orders_come_again)
{
    RUN(AT(10, 20), .no_orders = {AT(10, 10), AT(10, 17)});
    assert_about(only_incident(INCIDENT_SILENCE, INCIDENT_OVER)->ended_ms, AT(10, 17), 30);
    assert_string_equal(alarm_text(), "");
}

TEST(a_trickle_of_orders_does_not_end_a_silence_at_nightfall_or_in_the_morning)
{
    RUN(AT(11, 14), .a_day = 1200, .no_orders = {AT(9, 12), AT(20, 0)}, .trickle = 19);
    assert_about(only_incident(INCIDENT_SILENCE, INCIDENT_ONGOING)->began_ms, AT(9, 12), 120);
}

TEST(a_trickle_just_above_a_tenth_is_one_silence_from_its_first_hour_on)
{
    for (int seed = 1; seed <= 3; seed++) {
        run_seed((struct plan){.until_ms = AT(12, 21),
                               .a_day = 500,
                               .no_orders = {AT(9, 10), AT(20, 0)},
                               .trickle = 7},
                 seed);
        assert_about(only_incident(INCIDENT_SILENCE, INCIDENT_ONGOING)->began_ms, AT(9, 10), 90);
    }
}

TEST(the_days_of_a_silence_do_not_become_what_is_usual_for_it)
{
    RUN(AT(15, 23), .a_day = 300, .no_orders = {AT(10, 0), AT(20, 0)}, .trickle = 23);
    assert_in_range(llround(only_incident(INCIDENT_SILENCE, INCIDENT_ONGOING)->usual), 900, 1800);
}

TEST(a_silence_of_days_does_not_hide_the_next_one)
{
    RUN(AT(29, 20), .a_day = 100, .also_no_orders = {AT(23, 0), AT(28, 0)},
        .no_orders = {AT(29, 9), AT(30, 0)});
    assert_has(alarm_text(), "No new order came since ");
}

TEST(two_silences_on_that_weekday_do_not_make_the_third_usual)
{
    RUN(AT(29, 22), .a_day = 100, .closed_on_tuesdays_from = 15);
    report();
    assert_int_equal(found.all.count, 3);
}

TEST(a_shop_that_begins_to_close_on_one_weekday_has_three_silences)
{
    RUN(AT(45, 22), .a_day = 60, .closed_on_tuesdays_from = 15);
    report();
    assert_int_equal(found.all.count, 3);
}

TEST(the_missing_orders_are_those_of_an_ordinary_day)
{
    RUN(AT(10, 16), .a_day = 1400, .no_orders = {AT(10, 12), AT(10, 14)});
    assert_in_range(llround(only_incident(INCIDENT_SILENCE, INCIDENT_OVER)->expected), 160, 240);
    assert_has(report(),
               format_text("Compared with an ordinary day, about %lld orders are missing. "
                           "With average totals, they were worth "
                           "about %lld0.00 EUR",
                           llround(found.all.items->expected), llround(found.all.items->expected))
                   .text);
}

TEST(a_silent_step_lists_the_orders_that_wait_for_it)
{
    const struct incident *i;
    int64_t waiting = 0;

    RUN(AT(10, 21), .a_day = 300, .no_shipping = {AT(10, 12), AT(11, 0)});
    i = only_incident(INCIDENT_SILENCE, INCIDENT_ONGOING);
    ARRAY_EACH (e, &events)
        waiting += (strcmp(e->status, "paid") == 0) - (strcmp(e->status, "delivered") == 0);
    assert_string_equal(i->status, "delivered");
    assert_int_equal(i->orders, waiting);
    assert_int_equal(i->recovered, 0);
    assert_int_equal(llround(money_total(money_sum_first(&i->value))), 10 * waiting);
    assert_int_equal(count_listed(incident_id(i)), waiting);

    RUN(AT(11, 12), .a_day = 300, .no_shipping = {AT(10, 12), AT(10, 21)});
    i = only_incident(INCIDENT_SILENCE, INCIDENT_OVER);
    assert_in_range(i->orders, 100, 300);
    assert_int_equal(i->recovered, i->orders);
}

TEST(a_step_that_stays_silent_after_its_cause_is_an_incident_of_its_own)
{
    RUN(AT(11, 21), .a_day = 300, .no_orders = {AT(10, 9), AT(10, 13)},
        .no_shipping = {AT(10, 10), AT(12, 0)});
    assert_has(report(), "no order was delivered");
    assert_int_equal(found.all.count, 2);
}

TEST(a_stuck_service_is_the_only_alarm_about_the_step_after_it)
{
    RUN(AT(10, 21), .a_day = 300, .no_shipping = {AT(10, 12), AT(11, 0)});
    GROUP("mail", 0, "shipments", 5);
    assert_has(alarm_text(), "No order was delivered");
    GROUP("shipping", 0, "payments", 5);
    shop.now_ms += MINUTES(30);
    assert_has(shop_check(), "shipping");
    assert_string_equal(alarm_text(), "");
}

TEST(after_a_week_a_silence_is_no_longer_reported_but_not_over)
{
    struct problems problems = {0};
    struct alarm earlier = {.source = HEALTH_INCIDENTS, .key = "incidents/silence/"};

    RUN(AT(16, 12), .no_orders = {AT(10, 12), AT(30, 0)});
    problems_take(&problems, shop_take());
    assert_non_null(problems_find(&problems, earlier.key));
    shop.now_ms = AT(18, 0);
    only_incident(INCIDENT_SILENCE, INCIDENT_UNREPORTED);
    assert_string_equal(alarm_text(), "");
    problems_take(&problems, shop_take());
    assert_null(problems_find(&problems, earlier.key));
    assert_true(problems_may_hide(&problems, &earlier));
    problems_release(&problems);
}

TEST(a_silence_that_is_no_longer_reported_does_not_begin_again)
{
    RUN(AT(33, 20), .a_day = 60, .no_orders = {AT(23, 12), AT(40, 0)});
    only_incident(INCIDENT_SILENCE, INCIDENT_UNREPORTED);
}

TEST(the_report_says_when_it_cannot_see_a_silence)
{
    RUN(AT(5, 12));
    assert_has(report(), "needs 8 days of history. The journals have 5.");
    RUN(AT(10, 12), .a_day = 10);
    assert_has(report(), "with fewer than about 20 new orders a day");
}

/* ---- what is not known ---- */

static void log_lag(const char *metadata)
{
    feed_log(shop.flow, shop.now_ms, "INFO", log_events[EVENT_TRACKER_METRICS].message, metadata);
}

TEST(a_trace_that_is_stopped_is_no_silence_of_the_shop)
{
    RUN(AT(10, 10));
    shop_take();
    feed_log(shop.flow, shop.now_ms, "INFO", log_events[EVENT_TRACKER_STOPPED].message, "{}");
    shop.now_ms = AT(11, 18);
    assert_has(report(), "No incident was found");
    assert_int_equal(incident_alarm_count(shop_take(), INCIDENT_SILENCE), -1);
}

TEST(a_trace_without_kafka_is_no_silence_of_the_shop)
{
    RUN(AT(10, 10));
    feed_log_error(shop.flow, shop.now_ms, "ERROR", log_events[EVENT_KAFKA_UNAVAILABLE].message,
                   "down", "{}");
    shop.now_ms = AT(11, 18);
    assert_has(report(), "No incident was found");
}

TEST(a_topic_that_is_behind_the_others_is_not_silent)
{
    plan_events((struct plan){.until_ms = AT(11, 18), .trace_stops = {AT(10, 9), AT(11, 18)}}, 1);
    ARRAY_EACH (e, &events)
        if (e->at_ms < AT(10, 9) || strcmp(e->topic, "shipments") != 0)
            write_event(e);
    log_lag("{\"lag\":200,\"caught_up\":false}");
    assert_has(report(), "No incident was found");
    shop.now_ms += SECONDS(10);
    assert_has(report(), "no order was delivered"); /* with the lag 0, these records do not exist */
}

TEST(a_topic_that_cannot_be_read_is_not_silent)
{
    RUN(AT(10, 21), .a_day = 300, .no_shipping = {AT(10, 12), AT(11, 0)});
    list_topics("it may not be read");
    assert_has(report(), "No incident was found");
}

TEST(records_that_kafka_has_deleted_unread_are_no_silence)
{
    struct rfc3339_text time = {0};

    RUN(AT(10, 9));
    shop.now_ms = AT(11, 18);
    assert_has(report(), "no new order came");
    strbuf_addf(&shop.journal,
                "{\"timestamp\":\"%s\",\"event_type\":\"journal.gap\",\"kafka_topic\":\"orders\","
                "\"kafka_partition\":0,\"kafka_offset\":9000,\"from\":9000,\"to\":9300}\n",
                rfc3339_text(&time, shop.now_ms));
    stored_journal_add(&shop.stored, shop.journal.data);
    assert_has(report(), "No incident was found");
}

/* ---- failures ---- */

TEST(when_all_payments_are_declined_only_that_is_shown)
{
    const struct incident *i;
    int64_t declined = 0;

    RUN(AT(10, 21), .declines = {AT(10, 12), AT(11, 0)});
    i = only_incident(INCIDENT_FAILURES, INCIDENT_ONGOING);
    ARRAY_EACH (e, &events)
        declined += strcmp(e->status, "declined") == 0 && e->at_ms >= i->began_ms + SECONDS(8);
    assert_about(i->began_ms, AT(10, 12), 30);
    assert_int_equal(i->count, declined);
    assert_int_equal(i->orders, declined);
    assert_int_equal(count_listed(incident_id(i)), declined);
    assert_in_range(lround(100 * i->usual), 3, 6);
    assert_has(alarm_text(), " new orders were declined since ");
}

TEST(when_all_payments_are_declined_after_hours_with_some_only_that_is_shown)
{
    RUN(AT(10, 21), .a_day = 600, .declines = {AT(10, 8), AT(11, 0)}, .declined_share = 0.3,
        .also_declines = {AT(10, 18), AT(11, 0)});
    only_incident(INCIDENT_FAILURES, INCIDENT_ONGOING);
}

TEST(the_usual_share_that_is_shown_is_that_of_the_whole_period)
{
    RUN(AT(3, 21), .a_day = 600, .renewals = 100, .declines = {AT(3, 3), AT(4, 0)});
    assert_in_range(lround(100 * only_incident(INCIDENT_FAILURES, INCIDENT_ONGOING)->usual), 5, 11);
}

TEST(a_surge_of_failed_attempts_is_an_incident_even_if_the_orders_recover)
{
    const struct incident *i;

    RUN(AT(10, 23), .declines = {AT(10, 12), AT(10, 16)}, .pays_otherwise = true);
    i = only_incident(INCIDENT_FAILURES, INCIDENT_OVER);
    assert_about(i->began_ms, AT(10, 12), 30);
    assert_int_equal(i->orders, i->count);
    assert_int_equal(i->recovered, i->count);
}

TEST(an_order_that_has_got_over_a_failed_attempt_has_waited_for_a_silent_step)
{
    const struct incident *i;
    int64_t waited = 0;

    RUN(AT(11, 12), .a_day = 300, .no_shipping = {AT(10, 12), AT(10, 21)}, .pays_otherwise = true,
        .tries_again = true);
    i = only_incident(INCIDENT_SILENCE, INCIDENT_OVER);
    ARRAY_EACH (e, &events)
        if (e->at_ms < i->ended_ms)
            waited += (strcmp(e->status, "paid") == 0) - (strcmp(e->status, "delivered") == 0);
    assert_int_equal(i->orders, waited);
}

TEST(failures_need_only_fifty_earlier_orders_and_end_with_the_last_one)
{
    const struct incident *i;

    RUN(AT(0, 22), .declines = {AT(0, 15), AT(0, 18)});
    i = only_incident(INCIDENT_FAILURES, INCIDENT_OVER);
    assert_about(i->ended_ms, AT(0, 18), 30);
    assert_int_equal(i->recovered, 0);
    ARRAY_EACH (e, &events)
        if (strcmp(e->status, "declined") == 0 &&
            is_in((struct when){AT(0, 16), AT(0, 17)}, e->at_ms))
            RECORD("payments", format_text("SO-%d", e->order).text, "paid");
    i = only_incident(INCIDENT_FAILURES, INCIDENT_OVER);
    assert_in_range(i->recovered, 1, i->orders - 1);
}

TEST(a_day_with_a_fifth_more_failures_is_one_incident)
{
    RUN(AT(5, 12), .a_day = 600, .declines = {AT(3, 0), AT(4, 0)}, .declined_share = 0.24);
    only_incident(INCIDENT_FAILURES, INCIDENT_OVER);
}

TEST(failures_that_begin_with_their_worst_minutes_do_not_end_in_a_better_hour)
{
    RUN(AT(2, 21), .a_day = 600, .also_declines = {AT(2, 9), AT(2, 9.25)},
        .declines = {AT(2, 9), AT(3, 0)}, .declined_share = 0.25);
    assert_about(only_incident(INCIDENT_FAILURES, INCIDENT_ONGOING)->began_ms, AT(2, 9), 10);
}

TEST(failures_of_days_neither_hide_the_next_ones_nor_count_as_usual)
{
    RUN(AT(8, 20), .also_declines = {AT(3, 0), AT(7, 0)}, .declines = {AT(8, 10), AT(9, 0)},
        .declined_share = 0.5);
    assert_has(alarm_text(), " new orders were declined since ");
    report();
    assert_in_range(lround(100 * found.all.items->usual), 2, 6);
}

TEST(orders_that_are_too_young_to_have_failed_end_nothing)
{
    plan_events((struct plan){.until_ms = AT(3, 21), .declines = {AT(3, 12), AT(4, 0)}}, 1);
    ARRAY_EACH (e, &events)
        e->at_ms += strcmp(e->status, "declined") == 0 ? HOURS(3) : 0;
    array_sort(&events, by_time);
    ARRAY_EACH (e, &events)
        if (e->at_ms < plan.until_ms)
            write_event(e);
    only_incident(INCIDENT_FAILURES, INCIDENT_ONGOING);
}

TEST(a_silence_stays_listed_when_late_failures_explain_it_but_they_take_over_the_alarm)
{
    plan_events(
        (struct plan){.until_ms = AT(10, 18), .a_day = 400, .declines = {AT(10, 10), AT(11, 0)}},
        1);
    ARRAY_EACH (e, &events)
        if (strcmp(e->status, "declined") == 0 && is_in(plan.declines, e->at_ms))
            e->at_ms += HOURS(3);
    array_sort(&events, by_time);
    ARRAY_EACH (e, &events)
        if (e->at_ms < plan.until_ms)
            write_event(e);
    assert_has(report(), "no order was paid");
    assert_has(alarm_text(), "new orders were declined");
    assert_lacks(alarm_text(), "more incident");
}

TEST(an_id_still_works_after_the_beginning_has_moved_a_little)
{
    struct incident_id id;

    RUN(AT(0, 22), .declines = {AT(0, 15), AT(0, 18)});
    id = incident_id(only_incident(INCIDENT_FAILURES, INCIDENT_OVER));
    id.began_ms -= MINUTES(20);
    assert_int_equal(count_listed(id), found.all.items->orders);
    id.began_ms -= DAYS(2);
    assert_int_equal(count_listed(id), SIZE_MAX);
    assert_false(incident_id_read("20261228-1405-3fa2cx", &id));
    assert_false(incident_id_read("20261328-1405-3fa2c1", &id));
}

TEST(the_setting_makes_an_incident_a_warning_or_turns_it_off)
{
    struct figures_settings settings = usual_settings;
    struct figures *f = &shop.figures;

    RUN(AT(0, 21), .declines = {AT(0, 15), AT(1, 0)});
    assert_true(shop_take()->health.alarms[HEALTH_INCIDENTS].problem.is_absent);
    f->settings = &settings;
    settings.incidents = INCIDENTS_WARN;
    health_take(f);
    assert_int_equal(f->health.level, LEVEL_WARN);
    assert_has(f->health.alarms[f->health.reason].text, "new orders were declined");
    assert_null(notes_find(&f->health.notes, NOTE_INCIDENT));
    settings.incidents = INCIDENTS_IGNORE;
    health_take(f);
    assert_int_equal(f->health.level, LEVEL_OK);
    assert_null(notes_find(&f->health.notes, NOTE_INCIDENT));
}

TEST(the_command_in_the_note_about_an_incident_has_its_options_once)
{
    struct invocation options = {0};
    struct figures *f = &shop.figures;
    const struct alarm *note;
    struct inbox box;

    RUN(AT(0, 21), .declines = {AT(0, 15), AT(1, 0)});
    box = *shop_take()->inbox;
    invocation_add(&options, "--events", "a.events");
    box.commands.invocation = &options;
    f->inbox = &box;
    health_take(f);
    note = notes_find(&f->health.notes, NOTE_INCIDENT);
    assert_has(note->text, "; see monitor --events a.events incidents");
    assert_lacks(note->short_text, "monitor");
    invocation_release(&options);
}

/* ---- a running monitor ---- */

/* Orders at one time. Returns the alarm a moment later. */
static const char *sell_at(int64_t at_ms, int count, const char *status)
{
    shop.now_ms = at_ms;
    for (int i = 0; i < count; i++) {
        struct text_buffer id = format_text("SO-%d", ++orders);

        RECORD("orders", id.text, "created");
        RECORD("payments", id.text, status);
    }
    shop.now_ms += SECONDS(10);
    return alarm_text();
}

TEST(failures_end_within_a_slot_and_its_rest_does_not_take_that_back)
{
    RUN(AT(2, 22));
    assert_has(sell_at(AT(2, 23), 6, "declined"), "6 of 6 new orders were declined");
    assert_has(sell_at(AT(2, 23) + MINUTES(5), 30, "declined"), "36 of 36");
    assert_string_equal(sell_at(AT(2, 23) + MINUTES(20), 60, "paid"), "");
    assert_string_equal(sell_at(AT(2, 23) + MINUTES(21), 4, "declined"), "");
}

TEST(a_silence_that_was_announced_stays_listed)
{
    RUN(AT(8, 11), .a_day = 4000, .no_orders = {AT(8, 10) + MINUTES(1), AT(8, 10) + MINUTES(11)});
    assert_int_equal(only_incident(INCIDENT_SILENCE, INCIDENT_OVER)->count, 0);
}

TEST(the_rest_of_a_slot_does_not_take_back_a_silence_but_the_missing_orders_do)
{
    int64_t at_ms = AT(9, 12);

    RUN(at_ms, .a_day = 600);
    while (!*sell_at(at_ms, 0, NULL))
        at_ms += SLOT_MS;
    assert_has(sell_at(at_ms + MINUTES(1), 4, "paid"), "Only 4 new orders came");
    for (int i = 0; i < 50; i++)
        RECORD("orders", format_text("LATE-%d", i).text, "created",
               .ago_ms = i * (shop.now_ms - AT(9, 12)) / 50);
    shop.now_ms += MINUTES(1);
    assert_null(strstr(alarm_text(), "new order"));
}

/* ---- refusals ---- */

static void refuse(int count, int64_t pause_ms)
{
    for (int i = 0; i < count; i++) {
        struct text_buffer id = format_text("SO-%d", ++orders);
        struct text_buffer error = format_text("printer %d is offline", orders);

        shop.now_ms += pause_ms;
        DEAD_LETTER("payments-dlt", RECORD("payments", id.text, "paid", .total = "10"),
                    .topic = NAMED, .service = "shipping", .error = error.text);
    }
}

TEST(five_refusals_of_one_cause_without_a_long_pause_are_an_incident)
{
    LOCAL_STRBUF address = {0};

    refuse(4, MINUTES(1));
    refuse(4, MINUTES(15));
    assert_has(report(), "No incident was found");
    refuse(5, MINUTES(14));
    assert_int_equal(only_incident(INCIDENT_REFUSALS, INCIDENT_ONGOING)->count, 6);
    assert_string_equal(alarm_text(), "");
    shop.now_ms += MINUTES(15);
    incident_add_address(only_incident(INCIDENT_REFUSALS, INCIDENT_OVER), &address);
    assert_has(report(), "shipping refused 6 records: printer # is offline\n"
                         "    6 records, worth 60.00 EUR; 0 recovered\n");
    assert_string_equal(address.data,
                        "refused&service=shipping&summary=printer%20%23%20is%20offline"
                        "&from=2026-11-22T11%3A04%3A00.000Z&to=2026-11-22T12%3A14%3A00.001Z");
}

TEST(an_outage_keeps_its_time_and_its_list_when_its_records_are_refused_again)
{
    LOCAL_STRBUF address = {0};
    int64_t began_ms;

    refuse(5, MINUTES(1));
    began_ms = only_incident(INCIDENT_REFUSALS, INCIDENT_ONGOING)->began_ms;
    shop.now_ms += DAYS(1);
    orders -= 5;
    refuse(5, SECONDS(1));
    assert_int_equal(only_incident(INCIDENT_REFUSALS, INCIDENT_OVER)->began_ms, began_ms);
    assert_int_equal(found.all.items->orders, 5);
    incident_add_address(found.all.items, &address);
    assert_has(address.data, "&from=2026-11-23T");
}

TEST(the_list_of_an_outage_never_has_the_records_of_a_later_one)
{
    orders = 0;
    refuse(5, MINUTES(1));
    shop.now_ms += HOURS(4);
    refuse(6, MINUTES(1));
    orders = 0;
    refuse(1, HOURS(1));
    report();
    assert_int_equal(found.all.items[1].count, 5);
    assert_int_equal(found.all.items[1].orders, 4);
}

/* ---- the chart ---- */

TEST(an_order_whose_beginning_is_missing_is_no_new_order)
{
    struct traffic_chart chart;
    int64_t new_orders = 0;

    RUN(AT(0, 22));
    for (int i = 0; i < 20; i++) {
        RECORD("payments", format_text("OLD-%d", i).text, "paid");
        RECORD("orders", format_text("OLDER-%d", i).text, "cancelled");
    }
    shop_take();
    store_chart(shop.stored.store, 1, &chart);
    ARRAY_EACH (p, &chart.periods)
        new_orders += p->orders;
    assert_int_equal(new_orders, orders);
    free(chart.periods.items);
}

TEST(the_chart_has_the_new_the_failed_and_the_refused_orders)
{
    struct traffic_chart chart;
    struct chart_period sum = {0};

    RUN(AT(0, 22), .declines = {AT(0, 0), AT(1, 0)});
    refuse(3, SECONDS(1));
    shop_take();
    store_chart(shop.stored.store, 1, &chart);
    ARRAY_EACH (p, &chart.periods) {
        sum.orders += p->orders;
        sum.failed += p->failed;
        sum.refused += p->refused;
    }
    assert_int_equal(chart.periods.count, 97);
    assert_int_equal(chart.periods.items[96].refused, 3);
    assert_int_equal(sum.orders, orders);
    assert_int_equal(sum.failed, orders - 3);
    free(chart.periods.items);
}
