/* Failures and stalls by groups, from the lines of seeded shops with fields. The healthy shops have
 * five weeks; WEEKS=52 SEEDS=N tries longer and more of them. */

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/rng.h"
#include "history/incidents/incident_words.h"
#include "monitor/health/incident_alarm.h"
#include "monitor/health/problems.h"
#include "monitor/report/incidents_report.h"
#include "support/test.h"
#include "support/traced_shop.h"

#define DAYS(n)       ((n)*HOURS(24))
#define MONDAY_MS     INT64_C(1795392000000) /* 2026-11-23T00:00:00Z */
#define AT(day, hour) (MONDAY_MS + DAYS(day) + (int64_t)((hour)*HOURS(1)))

/* A usual order is paid within seconds. 4 % are declined. */
struct sale {
    int64_t at_ms;
    const char *provider, *company;
    int country, version, customer;
    bool is_declined;
    bool tries_again;      /* after a decline, with Northpay */
    int64_t paid_after_ms; /* -1: never */
    bool is_held;          /* after its creation */
    bool expires;          /* if it is not paid, it is cancelled after an hour, with a reason */
};

struct event {
    int64_t at_ms;
    const char *status;
    size_t sale;
};

static struct field_list fields;
static struct rng rng;
static ARRAY(struct sale) sales;
static ARRAY(struct event) events;
static size_t written;
static struct incidents found;

static int end(void **state)
{
    free(sales.items);
    free(events.items);
    memset(&sales, 0, sizeof(sales));
    memset(&events, 0, sizeof(events));
    written = 0;
    incidents_release(&found);
    return shop_end(state);
}

EACH_TEST(shop_begin, end)

/* ---- the shop ---- */

static bool chance(double share)
{
    return rng_unit(&rng) < share;
}

static bool is_between(const struct sale *s, int64_t from_ms, int64_t to_ms)
{
    return s->at_ms >= from_ms && s->at_ms < to_ms;
}

static bool is_with(const struct sale *s, const char *provider)
{
    return strcmp(s->provider, provider) == 0;
}

static int hour_of(const struct sale *s)
{
    return (int)(s->at_ms / HOURS(1) % 24);
}

static int day_of(const struct sale *s)
{
    return (int)((s->at_ms - MONDAY_MS) / DAYS(1));
}

struct plan {
    int days;
    int an_hour; /* from 8 to 22 o'clock, and a tenth of that at night; default: 10 */
    int seed;
    const char *holidays;
};

#define SELL(...) sell((struct plan){.days = __VA_ARGS__})

static void sell(struct plan p)
{
    double pause_ms = (double)HOURS(1) / (p.an_hour ? p.an_hour : 10);

    end(NULL);
    shop_begin(NULL);
    field_list_parse(&fields, "Provider=provider, Country=country, Version=version, "
                              "Company=company, Reason=reason");
    shop_read("",
              &(struct store_options){.fields = &fields, .waits.calendar.holidays = p.holidays});
    stored_journal_buffer(&shop.stored);
    shop.now_ms = MONDAY_MS;
    SHOP_TOPICS({.name = "orders"}, {.name = "payments"});
    rng_seed(&rng, (uint64_t)p.seed + 1);
    for (int64_t ms = MONDAY_MS; ms < AT(p.days, 0);
         ms -= llround(pause_ms * log(1 - rng_unit(&rng)))) {
        struct sale s = {ms, "Northpay", .customer = (int)sales.count, .paid_after_ms = SECONDS(8)};

        if ((hour_of(&s) < 8 || hour_of(&s) >= 22) && !chance(0.1))
            continue;
        if (chance(0.4))
            s.provider = chance(0.25) ? "Walletto" : "Sunpay";
        s.country = (int)rng_range(&rng, 0, 2);
        s.is_declined = chance(0.04);
        *array_add(&sales) = s;
    }
}

/* These two return how many orders they have hit. `provider` may be NULL for all. */
static int decline(const char *provider, int64_t from_ms, int64_t to_ms)
{
    int count = 0;

    ARRAY_EACH (s, &sales) {
        if (is_between(s, from_ms, to_ms) && (!provider || is_with(s, provider))) {
            s->is_declined = true;
            count++;
        }
    }
    return count;
}

static int hang(const char *provider, int64_t from_ms, int64_t to_ms)
{
    int count = decline(provider, from_ms, to_ms);

    ARRAY_EACH (s, &sales) {
        if (is_between(s, from_ms, to_ms) && (!provider || is_with(s, provider))) {
            s->is_declined = false;
            s->paid_after_ms = -1;
        }
    }
    return count;
}

/* When the provider gets its order with this number, counted from that time. */
static int64_t time_of_order(const char *provider, int64_t from_ms, int number)
{
    ARRAY_EACH (s, &sales)
        if (s->at_ms >= from_ms && is_with(s, provider) && --number == 0)
            return s->at_ms;
    fail_msg("the shop has too few orders");
    return 0;
}

/* ---- its trace ---- */

static int by_time(const void *left, const void *right)
{
    const struct event *a = left, *b = right;

    return a->at_ms != b->at_ms ? COMPARE(a->at_ms, b->at_ms) : COMPARE(a->sale, b->sale);
}

static void plan_events(void)
{
    for (size_t n = 0; n < sales.count; n++) {
        const struct sale *s = &sales.items[n];

        *array_add(&events) = (struct event){s->at_ms, "created", n};
        if (s->is_held)
            *array_add(&events) = (struct event){s->at_ms + SECONDS(2), "on hold", n};
        if (s->is_declined)
            *array_add(&events) = (struct event){s->at_ms + SECONDS(5), "declined", n};
        else if (s->paid_after_ms >= 0)
            *array_add(&events) = (struct event){s->at_ms + s->paid_after_ms, "paid", n};
        else if (s->expires)
            *array_add(&events) = (struct event){s->at_ms + HOURS(1), "cancelled", n};
        if (s->is_declined && s->tries_again)
            *array_add(&events) = (struct event){s->at_ms + SECONDS(30), "paid", n};
    }
    array_sort(&events, by_time);
}

static void write_event(const struct event *e)
{
    const struct sale *s = &sales.items[e->sale];
    bool is_first = strcmp(e->status, "created") == 0;
    LOCAL_STRBUF json = {0};

    strbuf_addf(&json,
                "{\"provider\":\"%s\",\"country\":\"C%d\",\"version\":%d,\"company\":\"%s\"}",
                s->provider, s->country, s->version, s->company ? s->company : "");
    if (!is_first)
        strbuf_reset(&json);
    if (s->is_declined && strcmp(e->status, "paid") == 0)
        strbuf_adds(&json, "{\"provider\":\"Northpay\"}");
    if (strcmp(e->status, "cancelled") == 0)
        strbuf_adds(&json, "{\"reason\":\"timeout\"}");
    shop.now_ms = e->at_ms;
    RECORD(is_first ? "orders" : "payments", format_text("SO-%zu", e->sale).text, e->status,
           .customer = format_text("C-%d", s->customer).text, .total = "10",
           .json = json.len > 0 ? json.data : NULL);
    strbuf_reset(&shop.journal);
}

static int utc(int64_t)
{
    return 0;
}

/* Lets the time pass, and returns what `monitor incidents` then prints. */
static const char *report_at(int64_t now_ms)
{
    const struct figures *f;

    if (events.count == 0)
        plan_events();
    while (written < events.count && events.items[written].at_ms <= now_ms)
        write_event(&events.items[written++]);
    shop.now_ms = now_ms;
    f = shop_take();
    incidents_release(&found);
    store_find_incidents(shop.stored.store, 0, SIZE_MAX, &found);
    incidents_report_text(&found, f->inbox, f->now_ms, utc, &shop.answer);
    return shop.answer.data;
}

static const struct incident *only_at(int64_t now_ms, enum incident_state state)
{
    const char *text = report_at(now_ms);

    if (found.all.count != 1 || found.all.items->state != state)
        fail_msg("%s", text);
    return found.all.items;
}

static const char *alarm_text(void)
{
    const struct alarm *note = notes_find(&shop_take()->health.notes, NOTE_INCIDENT);

    return note ? note->text : "";
}

/* ---- healthy shops ---- */

static int number_in(const char *variable, int usual)
{
    return getenv(variable) ? (int)strtol(getenv(variable), NULL, 10) : usual;
}

/* Later orders take no incident back, so the history at the end shows all alarms. */
static void assert_healthy(int an_hour, void (*change)(struct sale *s))
{
    int days = 7 * number_in("WEEKS", 5);

    for (int seed = 0; seed < number_in("SEEDS", 1); seed++) {
        SELL(days, .an_hour = an_hour, .seed = seed);
        ARRAY_EACH (s, &sales)
            change(s);
        if (strcmp(report_at(AT(days, 0)), "No incident was found.\n") != 0)
            fail_msg("seed %d: %s", seed, shop.answer.data);
    }
}

static void sell_to_30_countries(struct sale *s)
{
    s->country = chance(0.5) ? (int)rng_range(&rng, 0, 2) : (int)rng_range(&rng, 0, 29);
    s->is_declined = chance(s->country == 1 ? 0.4 : 0.02 + 0.003 * s->country);
    s->version = day_of(s) / 14;
}

TEST(thirty_countries_one_that_fails_ten_times_as_often_and_new_versions_are_no_incident)
{
    assert_healthy(20, sell_to_30_countries);
}

static void pay_by_transfer(struct sale *s)
{
    if (!chance(day_of(s) % 30 == 20 ? 0.6 : 0.05 + 0.01 * (day_of(s) % 7)))
        return;
    s->provider = "Transfer";
    s->is_declined = false;
    s->paid_after_ms = HOURS(20);
}

TEST(a_changing_share_of_bank_transfers_is_no_incident)
{
    assert_healthy(10, pay_by_transfer);
}

static void abandon_a_quarter(struct sale *s)
{
    if (chance(0.25))
        s->paid_after_ms = -1;
    s->expires = true;
}

TEST(a_quarter_of_the_checkouts_abandoned_is_no_incident)
{
    assert_healthy(10, abandon_a_quarter);
    SELL(17, .an_hour = 60);
    ARRAY_EACH (s, &sales)
        abandon_a_quarter(s);
    assert_has(report_at(AT(16, 15)), "No incident was found"); /* the youngest lack the reason */
}

static void be_slow_at_night(struct sale *s)
{
    if (hour_of(s) >= 21 || hour_of(s) < 7)
        s->paid_after_ms = MINUTES(40);
}

static void be_slow_on_sundays(struct sale *s)
{
    if (day_of(s) % 7 == 6)
        s->paid_after_ms = MINUTES(40);
}

TEST(a_step_that_is_slow_at_night_or_on_sundays_is_no_incident)
{
    assert_healthy(10, be_slow_at_night);
    assert_healthy(10, be_slow_on_sundays);
}

static void try_a_bad_card(struct sale *s)
{
    if ((s - sales.items) % 500 >= 492) {
        s->customer = -1;
        s->is_declined = true;
    }
}

TEST(one_customer_who_fails_eight_times_in_a_row_is_no_incident)
{
    assert_healthy(10, try_a_bad_card);
}

TEST(a_deployment_that_stops_the_payments_for_five_minutes_is_no_incident)
{
    const int64_t resumes_ms = AT(15, 14) + MINUTES(5);

    SELL(16, .an_hour = number_in("WEEKS", 0) ? 600 : 60);
    ARRAY_EACH (s, &sales)
        if (s->at_ms >= AT(15, 14) - SECONDS(8) && s->at_ms < resumes_ms)
            s->paid_after_ms = resumes_ms + SECONDS(1) - s->at_ms;
    assert_has(report_at(resumes_ms), "No incident was found");
    assert_has(report_at(AT(16, 0)), "No incident was found");
}

/* ---- failures ---- */

TEST(a_small_provider_is_named_before_its_tenth_order_and_the_list_has_exactly_its_orders)
{
    const struct incident *i;
    int declined;

    SELL(12);
    declined = decline("Walletto", AT(9, 9), AT(11, 0));
    assert_has(report_at(AT(9, 9)), "No incident was found");
    only_at(time_of_order("Walletto", AT(9, 9), 10) - 1, INCIDENT_ONGOING);
    assert_has(alarm_text(), " new orders with Provider Walletto were declined since ");
    i = only_at(AT(11, 0), INCIDENT_ONGOING);
    assert_int_equal(i->group.count, declined);
    assert_int_equal(i->group.of, declined);
    assert_int_equal(i->orders, declined);
    assert_in_range(i->count, declined + 1, i->of / 5); /* these two stay those of the shop */
    assert_false(i->has_widened);
}

TEST(an_incident_ends_only_when_its_own_group_has_recovered)
{
    SELL(12, .an_hour = 20);
    ARRAY_EACH (s, &sales)
        if (is_with(s, "Sunpay") && hour_of(s) >= 12 && chance(0.9))
            s->provider = "Northpay";
    decline("Sunpay", AT(9, 8), AT(10, 10));
    only_at(AT(9, 23), INCIDENT_ONGOING);
    assert_in_range(only_at(AT(11, 12), INCIDENT_OVER)->ended_ms, AT(10, 9), AT(10, 11));
}

TEST(a_provider_that_is_switched_off_is_no_longer_reported)
{
    SELL(12);
    decline("Sunpay", AT(9, 9), AT(9, 14));
    ARRAY_EACH (s, &sales)
        if (s->at_ms >= AT(9, 14) && is_with(s, "Sunpay"))
            s->provider = "Northpay";
    only_at(AT(9, 15), INCIDENT_ONGOING);
    only_at(AT(10, 20), INCIDENT_UNREPORTED);
}

static bool does_chat_hear_of_widening(void)
{
    struct problems problems = {0};
    bool has_widened;

    problems_take(&problems, shop_take());
    has_widened = problems_find(&problems, "incidents/failures/declined")->problem.has_widened;
    problems_release(&problems);
    return has_widened;
}

TEST(an_incident_widens_once_keeps_its_id_and_waits_for_its_first_group)
{
    struct incident_id id;

    SELL(7, .an_hour = 30);
    decline("Walletto", AT(4, 8), AT(5, 12));
    decline(NULL, AT(4, 14), AT(4, 16));
    id = incident_id(only_at(AT(4, 14), INCIDENT_ONGOING));
    assert_string_equal(found.all.items->group.value, "Walletto");
    assert_true(only_at(AT(4, 14.5), INCIDENT_ONGOING)->has_widened);
    assert_null(found.all.items->group.field);
    assert_int_equal(incident_id(found.all.items).began_ms, id.began_ms);
    assert_true(does_chat_hear_of_widening());
    only_at(AT(5, 11), INCIDENT_ONGOING);
    only_at(AT(6, 12), INCIDENT_OVER);
}

TEST(a_second_provider_widens_the_incident_which_waits_for_both)
{
    SELL(7, .an_hour = 30);
    decline("Walletto", AT(4, 8), AT(5, 12));
    decline("Sunpay", AT(4, 13), AT(4, 16));
    assert_true(only_at(AT(4, 15), INCIDENT_ONGOING)->has_widened);
    assert_in_range(only_at(AT(5, 11), INCIDENT_ONGOING)->began_ms, AT(4, 6), AT(4, 10));
    only_at(AT(6, 12), INCIDENT_OVER);
}

TEST(a_small_country_that_fails_with_all_providers_widens_the_incident_of_one)
{
    SELL(8, .an_hour = 60);
    decline("Walletto", AT(5, 8), AT(7, 12));
    ARRAY_EACH (s, &sales) {
        s->country = chance(0.06) ? 3 : s->country;
        s->is_declined |= s->country == 3 && s->at_ms >= AT(6, 12);
    }
    assert_false(only_at(AT(6, 12), INCIDENT_ONGOING)->has_widened);
    assert_true(only_at(AT(6, 16), INCIDENT_ONGOING)->has_widened);
    only_at(AT(7, 22), INCIDENT_ONGOING);
}

TEST(the_countries_of_a_failing_provider_widen_nothing)
{
    for (int seed = 0; seed < 5; seed++) {
        SELL(8, .an_hour = 40, .seed = seed);
        ARRAY_EACH (s, &sales) {
            s->country = (int)rng_range(&rng, 0, 19);
            s->is_declined = chance(seed * 0.05 + 0.02);
        }
        decline("Northpay", AT(5, 8), AT(8, 0));
        assert_false(only_at(AT(8, 0), INCIDENT_ONGOING)->has_widened);
    }
}

TEST(an_outage_that_begins_before_the_last_one_has_proved_its_end_keeps_its_first_orders)
{
    int64_t proved_ms;
    int declined;

    SELL(6);
    decline("Walletto", AT(4, 8), AT(5, 10));
    for (proved_ms = AT(5, 10); strstr(report_at(proved_ms), "since "); proved_ms += MINUTES(5))
        assert_true(proved_ms < AT(5, 20));
    SELL(6);
    decline("Walletto", AT(4, 8), AT(5, 10));
    declined = decline("Sunpay", proved_ms - MINUTES(45), AT(6, 0));
    report_at(AT(6, 0));
    assert_int_equal(found.all.count, 2);
    assert_int_equal(found.all.items->orders, declined);
}

TEST(the_provider_with_which_failed_orders_try_again_widens_nothing)
{
    SELL(5, .an_hour = 30);
    decline("Sunpay", AT(4, 10), AT(5, 0));
    ARRAY_EACH (s, &sales)
        s->tries_again = true;
    assert_false(only_at(AT(4, 18), INCIDENT_ONGOING)->has_widened);
    assert_string_equal(found.all.items->group.value, "Sunpay");
}

TEST(when_all_fail_from_the_start_no_group_is_named_and_nothing_widens)
{
    for (int seed = 0; seed < 5; seed++) {
        SELL(4, .an_hour = 20, .seed = seed);
        decline(NULL, AT(3, 12), AT(4, 0));
        assert_null(only_at(AT(3, 14), INCIDENT_ONGOING)->group.field);
        assert_false(found.all.items->has_widened);
    }
}

TEST(the_alarm_names_no_group_that_may_be_a_customer)
{
    SELL(6);
    ARRAY_EACH (s, &sales) {
        s->company = chance(0.2) ? "Acme" : "Bolt";
        s->is_declined |= s->at_ms >= AT(5, 8) && *s->company == 'A';
    }
    assert_has(report_at(AT(5, 20)), "new orders with Company Acme were declined");
    assert_has(alarm_text(), "new orders of one group were declined");
    assert_lacks(alarm_text(), "Acme");
}

TEST(on_a_holiday_only_two_thirds_of_failures_are_an_incident)
{
    SELL(6, .an_hour = 30, .holidays = "2026-11-28");
    ARRAY_EACH (s, &sales)
        s->is_declined |= is_between(s, AT(5, 0), AT(5, 15)) && s->customer % 3 == 0;
    decline("Sunpay", AT(5, 15), AT(6, 0));
    assert_has(report_at(AT(5, 15)), "No incident was found");
    assert_string_equal(only_at(AT(5, 17), INCIDENT_ONGOING)->group.value, "Sunpay");
}

TEST(later_orders_of_the_same_slot_take_no_incident_back)
{
    for (int seconds = 20; seconds <= 200; seconds += 60) {
        const int64_t ends_ms = AT(0, 12) + SECONDS(seconds);
        size_t announced;

        SELL(1, .an_hour = 400);
        decline(NULL, AT(0, 12), ends_ms);
        report_at(ends_ms + SECONDS(5));
        announced = found.all.count;
        report_at(AT(0, 13));
        assert_in_range(found.all.count, announced, seconds > 20);
        assert_true(announced > 0 || seconds < 200);
    }
}

/* ---- stalls ---- */

TEST(a_provider_whose_orders_hang_is_a_stall_that_lists_them)
{
    const struct incident *i;
    int hanging;

    SELL(19);
    hanging = hang("Sunpay", AT(17, 9), AT(17, 20));
    only_at(time_of_order("Sunpay", AT(17, 9), 8) + MINUTES(20), INCIDENT_ONGOING);
    assert_has(alarm_text(), " orders with Provider Sunpay waited more than 15 min in created");
    assert_int_equal(incident_alarm_count(shop_take(), INCIDENT_STALL), 1);
    i = only_at(AT(18, 20), INCIDENT_OVER);
    assert_int_equal(i->kind, INCIDENT_STALL);
    assert_int_equal(i->orders, hanging);
    assert_int_equal(i->recovered, 0);
}

TEST(an_order_that_fails_after_a_stall_has_not_recovered)
{
    SELL(19);
    hang("Sunpay", AT(17, 9), AT(17, 20));
    ARRAY_EACH (s, &sales)
        s->expires = true;
    report_at(AT(18, 20));
    assert_has(shop.answer.data, "waited more than 15 min");
    ARRAY_EACH (i, &found.all)
        assert_int_equal(i->recovered, 0);
}

static const char *rule_text_at(int64_t now_ms)
{
    static struct figures_settings settings;

    report_at(now_ms);
    settings = *shop.figures.settings;
    settings.incidents = INCIDENTS_CRIT;
    shop.figures.settings = &settings;
    health_take(&shop.figures);
    return shop.figures.health.alarms[HEALTH_INCIDENTS].text;
}

static enum level level_at(int64_t now_ms)
{
    rule_text_at(now_ms);
    return shop.figures.health.alarms[HEALTH_INCIDENTS].problem.level;
}

TEST(failures_of_one_provider_are_warn_and_those_of_the_shop_are_crit)
{
    SELL(7);
    decline("Sunpay", AT(3, 9), AT(3, 15));
    decline(NULL, AT(6, 9), AT(7, 0));
    assert_int_equal(level_at(AT(3, 14)), LEVEL_WARN);
    assert_int_equal(incident_alarm_count_severe(&shop.figures, INCIDENT_FAILURES), 0);
    assert_int_equal(level_at(AT(6, 12)), LEVEL_CRIT);
    assert_int_equal(incident_alarm_count_severe(&shop.figures, INCIDENT_FAILURES), 1);
}

TEST(trouble_that_was_mild_for_days_is_crit_while_it_hits_the_shop)
{
    SELL(8);
    decline("Sunpay", AT(3, 9), AT(8, 0));
    decline(NULL, AT(6, 9), AT(7, 0));
    assert_int_equal(level_at(AT(6, 8)), LEVEL_WARN);
    assert_int_equal(level_at(AT(6, 12)), LEVEL_CRIT);
    assert_int_equal(level_at(AT(7, 14)), LEVEL_WARN);
}

TEST(failures_near_two_thirds_do_not_page_again_and_again)
{
    for (int seed = 0; seed < 2; seed++) {
        int pages = 0;
        bool was_crit = false;

        SELL(2, .an_hour = 100, .seed = seed);
        ARRAY_EACH (s, &sales)
            s->is_declined |= s->at_ms >= AT(1, 9) && chance(2.0 / 3);
        for (int64_t ms = AT(1, 9); ms < AT(1, 22); ms += MINUTES(15)) {
            bool is_crit = level_at(ms) == LEVEL_CRIT;

            pages += is_crit && !was_crit;
            was_crit = is_crit;
        }
        assert_int_equal(pages, 1);
    }
}

TEST(a_few_quick_payments_hide_no_stall_of_the_slow_ones)
{
    SELL(18);
    ARRAY_EACH (s, &sales)
        s->paid_after_ms = is_with(s, "Walletto") ? SECONDS(8) : MINUTES(30);
    hang("Sunpay", AT(17, 9), AT(18, 0));
    hang("Northpay", AT(17, 9), AT(18, 0));
    assert_has(report_at(AT(17, 16)), "waited more than 2 h");
    assert_int_equal(incident_alarm_count_severe(shop_take(), INCIDENT_STALL), 1);
}

TEST(a_stall_that_both_lengths_find_is_one_alarm)
{
    SELL(18);
    ARRAY_EACH (s, &sales)
        s->paid_after_ms = is_with(s, "Walletto") ? MINUTES(30) : SECONDS(8);
    hang("Sunpay", AT(17, 9), AT(18, 0));
    assert_has(report_at(AT(17, 18)), "waited more than 2 h");
    assert_int_equal(found.all.count, 2);
    assert_int_equal(found.all.items[0].is_echo + found.all.items[1].is_echo, 1);
}

TEST(a_stall_in_a_step_that_few_orders_reach_is_not_severe)
{
    SELL(18, .an_hour = 20);
    ARRAY_EACH (s, &sales)
        s->is_held = is_with(s, "Walletto");
    hang("Walletto", AT(17, 9), AT(18, 0));
    assert_false(only_at(AT(17, 20), INCIDENT_ONGOING)->is_severe);
}

TEST(a_stall_goes_on_through_the_hours_in_which_its_step_always_pauses)
{
    SELL(18, .an_hour = 20);
    ARRAY_EACH (s, &sales)
        s->paid_after_ms = hour_of(s) >= 17 ? HOURS(8) : SECONDS(8);
    hang("Northpay", AT(17, 9), AT(18, 0));
    only_at(AT(17, 23), INCIDENT_ONGOING);
}

TEST(a_step_that_needs_half_an_hour_stalls_after_two_hours)
{
    SELL(18);
    ARRAY_EACH (s, &sales)
        s->paid_after_ms = MINUTES(30);
    hang("Sunpay", AT(17, 9), AT(18, 0));
    assert_has(report_at(AT(17, 16)), "Sunpay waited more than 2 h 0 min in created");
}

TEST(neither_abandoned_checkouts_nor_one_rare_status_hide_a_stall)
{
    SELL(18, .an_hour = 30);
    ARRAY_EACH (s, &sales)
        abandon_a_quarter(s);
    sales.items[sales.count * 3 / 4].is_held = true;
    hang("Sunpay", AT(17, 9), AT(18, 0));
    assert_has(report_at(AT(17, 16)), "Sunpay waited more than 15 min in created");
}

TEST(the_rule_does_not_call_the_flow_usual_before_it_can_see_a_stall)
{
    SELL(17);
    assert_has(rule_text_at(AT(10, 12)), "too early to see stalls");
    assert_has(rule_text_at(AT(16, 12)), "orders flow as usual");
}

TEST(a_stall_needs_fifteen_days_and_has_no_alarm_if_a_stuck_service_explains_it)
{
    SELL(18);
    hang("Sunpay", AT(5, 9), AT(5, 20));
    hang("Sunpay", AT(17, 9), AT(18, 0));
    assert_int_equal(only_at(AT(17, 16), INCIDENT_ONGOING)->kind, INCIDENT_STALL);
    GROUP("payment", 0, "orders", 5);
    shop.now_ms += MINUTES(30);
    assert_has(shop_check(), "payment");
    assert_string_equal(alarm_text(), "");
}

TEST(a_stall_is_seen_although_a_third_of_the_orders_are_bank_transfers_which_it_does_not_list)
{
    int hanging = 0;

    SELL(18);
    hang(NULL, AT(17, 12), AT(17, 15));
    ARRAY_EACH (s, &sales) {
        if (is_with(s, "Sunpay")) {
            s->is_declined = false;
            s->paid_after_ms = HOURS(20);
        }
        hanging += s->paid_after_ms < 0;
    }
    assert_int_equal(only_at(AT(17, 22), INCIDENT_OVER)->orders, hanging);
}

TEST(two_earlier_stalls_on_that_weekday_do_not_make_the_third_usual)
{
    SELL(31);
    for (int day = 16; day <= 30; day += 7)
        hang("Sunpay", AT(day, 9), AT(day, 15));
    report_at(AT(31, 0));
    assert_int_equal(found.all.count, 3);
}

TEST(when_all_orders_hang_the_silence_stays_listed_but_only_the_first_is_an_alarm)
{
    struct problems problems = {0};
    int alarms = 0;

    SELL(19, .an_hour = 20);
    hang(NULL, AT(17, 17), AT(19, 0));
    assert_int_equal(only_at(AT(17, 18), INCIDENT_ONGOING)->kind, INCIDENT_STALL);
    assert_has(report_at(AT(18, 18)), "no order was paid");
    assert_int_equal(incident_alarm_count(shop_take(), INCIDENT_SILENCE), 1);
    problems_take(&problems, shop_take());
    ARRAY_EACH (p, &problems.all)
        alarms += p->source == HEALTH_INCIDENTS && !p->problem.is_repeat;
    problems_release(&problems);
    assert_int_equal(alarms, 1);
    assert_has(alarm_text(), "waited more than 15 min");
}

TEST(a_stall_that_is_over_or_of_one_group_mutes_no_silence)
{
    for (int hours = 2; hours <= 30; hours += 28) {
        SELL(18, .an_hour = 60);
        hang("Walletto", AT(17, 8), AT(17, 8 + hours));
        hang(NULL, AT(17, 13), AT(18, 0));
        report_at(AT(17, 21));
        assert_string_not_equal(alarm_text(), "");
    }
}
