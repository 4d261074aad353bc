/* Each correction takes the whole way: from the store into a settings file, and from that file into
 * a new store. */

#include "history/endings/correction.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/rng.h"
#include "config/ending_settings.h"
#include "history/store/ask/store_routes.h"
#include "order/status/route_report.h"
#include "support/test.h"
#include "support/traced_shop.h"

static struct config cfg;
static char path[256];
static struct strbuf said;

static int begin(void **state)
{
    snprintf(path, sizeof(path), "%s/settings-XXXXXX",
             getenv("TMPDIR") ? getenv("TMPDIR") : "/tmp");
    assert_int_equal(close(mkstemp(path)), 0);
    return shop_begin(state);
}

static int end(void **state)
{
    shop_end(state);
    config_release(&cfg);
    strbuf_release(&said);
    return unlink(path);
}

EACH_TEST(begin, end)

/* Writes the orders NAME0 and so on. A route is "o:created p:paid": topics and statuses. */
static void orders(char name, int count, const char *route)
{
    for (int i = 0; i < count; i++) {
        char status[50], topic;
        int used;

        for (const char *at = route; sscanf(at, " %c:%49s%n", &topic, status, &used) == 2;
             at += used) {
            RECORD(topic == 'o'   ? "o"
                   : topic == 'p' ? "p"
                   : topic == 's' ? "s"
                                  : "m",
                   format_text("%c%d", name, i).text, status);
            shop.now_ms += SECONDS(3);
        }
    }
}

static void reload(void)
{
    LOCAL_STRBUF lines = {0};

    config_release(&cfg);
    config_init(&cfg);
    assert_int_equal(load_file(&cfg, path, NULL), 0);
    cfg.file = path;
    strbuf_adds(&lines, strbuf_text(&shop.journal));
    shop_read(lines.data, &(struct store_options){.trace = &cfg.trace,
                                                  .done = cfg.order.done,
                                                  .failed = cfg.order.failed,
                                                  .final_statuses = cfg.order.final_statuses});
    stored_journal_take(&shop.stored, shop.now_ms);
}

static void settings(const char *topics)
{
    LOCAL_STRBUF text = {0};

    strbuf_addf(&text, "trace: {topics: {%s}}", topics);
    assert_int_equal(disk_replace(path, &text, 0600), 0);
    reload();
}

/* Returns the topics of the settings file, or the refusal. */
static const char *grant(const struct ending_wish *wishes, size_t count, bool is_forced)
{
    struct correction c = {wishes, count, .is_forced = is_forced};
    bool is_refused;

    store_routes_correct(shop.stored.store, &c);
    is_refused = c.refusal.len > 0;
    strbuf_reset(&said);
    strbuf_adds(&said, strbuf_text(&c.refusal));
    if (!is_refused)
        assert_int_equal(
            ending_settings_save(&cfg,
                                 &(struct ending_settings){.lists = c.lists.changes.items,
                                                           .count = c.lists.changes.count},
                                 &(struct err){0}),
            0);
    correction_release(&c);
    if (is_refused)
        return said.data;
    reload();
    assert_int_equal(strbuf_add_file(&said, path, 10000, "", NULL), 0);
    strbuf_cut(&said, said.len - strlen("}}"));
    return said.data + strlen("trace: {topics: {");
}

#define WISHES(...)                      \
    (struct ending_wish[]){__VA_ARGS__}, \
        sizeof((struct ending_wish[]){__VA_ARGS__}) / sizeof(struct ending_wish)
#define CORRECT(...) grant(WISHES(__VA_ARGS__), false)
#define FORCE(...)   grant(WISHES(__VA_ARGS__), true)

static enum ending ending_of(const char *id)
{
    struct search found;
    enum ending ending;

    store_search(shop.stored.store, id, 0, &found);
    assert_int_equal(found.orders.count, 1);
    ending = story_ending(found.orders.items);
    search_release(&found);
    return ending;
}

static const char *table(void)
{
    struct route_table t;

    stored_journal_take(&shop.stored, shop.now_ms);
    store_routes(shop.stored.store, &t);
    strbuf_reset(&said);
    route_report_table(&t, &said);
    route_table_release(&t);
    return said.data;
}

TEST(a_row_is_a_set_of_steps_in_its_most_common_sequence_with_the_oldest_orders)
{
    orders('A', 1, "o:created s:OK p:ok o:delivered");
    orders('B', 3, "o:CREATED m:sent p:ok o:address.changed s:OK o:delivered");
    orders('C', 2, "o:created o:delivered o:refunded");
    orders('D', 1, "o:created o:refunded o:delivered");
    settings("o: {}, p: {}, s: {}, m: {sets_status: false}");
    assert_string_equal(table(), "orders  ending  examples  route\n"
                                 "     4  done    A0 B0 B1  created > ok (p) > ok (s) > delivered\n"
                                 "     2  failed  C0 C1     created > delivered > refunded\n"
                                 "     1  done    D0        created > refunded > delivered\n");
    orders('D', 1, "m:bounced");
    assert_has(table(), "     3  done    B0 B1 B2  created > [sent] > ok (p)");
    assert_has(table(), "     1  done    D0        created > refunded > delivered > [bounced]\n");
    assert_lacks(table(), "refunded > delivered\n");
}

TEST(rare_routes_are_summed_up_also_beyond_the_samples)
{
    for (int i = 0; i < 1100; i++)
        RECORD("o", format_text("%d", i).text, format_text("s%d", i).text);
    settings("o: {}");
    assert_has(table(), "  1080  open              (rarer routes)\n");
    assert_has(CORRECT({"7", ENDING_DONE}), "status_path is probably wrong");
}

TEST(done_and_failed_add_to_the_known_words_and_final_replaces_them)
{
    orders('A', 1, "o:approved");
    orders('B', 1, "o:cancelled");
    orders('C', 1, "o:completed");
    orders('D', 1, "p:cancelled");
    orders('E', 1, "p:PaymentFailed");
    orders('F', 1, "p:completed");
    settings("o: {done: [approved], failed: [completed]}, p: {final: [payment failed, completed]}");
    assert_int_equal(ending_of("A0"), ENDING_DONE);
    assert_int_equal(ending_of("B0"), ENDING_FAILED);
    assert_int_equal(ending_of("D0"), ENDING_OPEN);
    assert_int_equal(ending_of("E0"), ENDING_FAILED);
    assert_has(shop_headline("C0"), "Ended: completed (failed)");
    assert_has(shop_headline("F0"), "Done: completed 3 s");
}

TEST(without_settings_the_journal_says_how_orders_end)
{
    static const char *const good[] = {"paid, in full"}, *const bad[] = {"depleted"};

    SHOP_TOPICS({.name = "o",
                 .done = good,
                 .done_count = 1,
                 .failed = bad,
                 .failed_count = 1,
                 .has_guessed_endings = true});
    orders('A', 3, "o:PAID_IN_FULL");
    orders('B', 2, "o:depleted");
    orders('C', 1, "o:paid");
    assert_memory_equal(shop_take()->order_summary->endings, ((int64_t[]){1, 3, 2}),
                        3 * sizeof(int64_t));
    assert_true(shop_take()->order_summary->has_guessed_endings);
    settings("o: {}");
    assert_false(shop_take()->order_summary->has_guessed_endings);
}

TEST(a_status_moves_between_the_lists)
{
    orders('A', 5, "o:created s:fulfilled");
    orders('B', 2, "o:created s:Depleted");
    settings("o: {}, s: {done: [depleted, unseen]}");
    assert_string_equal(CORRECT({"B0", ENDING_FAILED}),
                        "o: {}, s: {done: [unseen], failed: [Depleted]}");
    assert_string_equal(CORRECT({"B1", ENDING_OPEN}), "o: {}, s: {done: [unseen], failed: []}");
}

TEST(a_known_word_can_stop_being_final_and_the_other_routes_keep_their_endings)
{
    orders('A', 5, "o:created p:completed s:shipped");
    orders('B', 2, "o:created p:completed");
    orders('C', 2, "o:created p:declined");
    settings("o: {}, p: {}, s: {}");
    assert_string_equal(CORRECT({"B0", ENDING_OPEN}),
                        "o: {}, p: {failed: [declined], final: [delivered, cancelled, canceled, "
                        "rejected, refunded]}, s: {done: [shipped]}");
}

TEST(a_step_from_which_most_orders_go_on_becomes_final_only_by_force)
{
    orders('A', 5, "o:created p:paid s:delivered");
    orders('B', 1, "o:created p:paid");
    settings("o: {}, p: {}, s: {}");
    assert_has(CORRECT({"B0", ENDING_DONE}), "\"paid (p)\" would become final, but 5 of its 6");
    assert_int_equal(ending_of("B0"), ENDING_OPEN);
    assert_string_equal(FORCE({"B0", ENDING_DONE}), "o: {}, p: {done: [paid]}, s: {}");
}

TEST(no_open_order_is_finished_so_that_another_row_can_keep_its_ending)
{
    orders('A', 9, "o:created s:reserved p:paid");
    orders('B', 4, "o:created s:full");
    orders('C', 3, "o:created s:reserved p:unpaid s:full");
    orders('D', 2, "o:created s:reserved");
    orders('E', 1, "o:created");
    settings("o: {}, p: {done: [paid]}, s: {failed: [full]}");
    assert_string_equal(FORCE({"C0", ENDING_OPEN}), "o: {}, p: {done: [paid]}, s: {failed: []}");
}

TEST(a_last_step_that_two_endings_share_leaves_them_to_the_steps_before)
{
    orders('A', 5, "o:created p:paid s:shipped m:notified");
    orders('B', 2, "o:created p:declined m:notified");
    settings("o: {}, p: {failed: [declined]}, s: {}, m: {}");
    assert_string_equal(FORCE({"A0", ENDING_DONE}),
                        "o: {}, p: {failed: [declined]}, s: {done: [shipped]}, m: {}");
}

TEST(a_row_keeps_its_ending_through_an_earlier_step)
{
    orders('A', 5, "o:created s:reserved m:released");
    orders('B', 2, "o:created s:sold_out m:released");
    settings("o: {}, s: {}, m: {failed: [released]}");
    assert_string_equal(FORCE({"A0", ENDING_OPEN}),
                        "o: {}, s: {failed: [sold_out]}, m: {failed: []}");
}

TEST(taking_a_mistake_back_also_frees_the_orders_that_went_on_from_that_step)
{
    orders('A', 5, "o:created p:asked s:answered");
    orders('B', 1, "o:created p:asked");
    for (enum ending wrong = ENDING_DONE; wrong <= ENDING_FAILED; wrong++) {
        settings(format_text("o: {}, p: {%s: [asked]}, s: {}", ending_name(wrong)).text);
        assert_int_equal(ending_of("A0"), wrong);
        assert_has(CORRECT({"B0", ENDING_OPEN}), "s: {}");
        assert_int_equal(ending_of("A0"), ENDING_OPEN);
    }
}

TEST(the_row_that_keeps_the_last_step_from_being_final_is_named)
{
    orders('A', 5, "o:created p:paid s:shipped");
    orders('B', 2, "o:created s:shipped");
    orders('C', 1, "o:created o:free s:shipped");
    settings("o: {}, p: {}, s: {}");
    assert_has(CORRECT({"A0", ENDING_DONE}), "  open    B0  created > shipped\n"
                                             "  open    C0  created > free > shipped\n");
    assert_string_equal(CORRECT({"A0", ENDING_DONE}, {"B0", ENDING_DONE}, {"C0", ENDING_DONE}),
                        "o: {}, p: {}, s: {done: [shipped]}");
}

TEST(rows_with_the_same_last_step_change_together_if_one_of_them_must)
{
    orders('A', 5, "o:created p:paid s:shipped");
    orders('B', 2, "o:created o:wrapped p:paid s:shipped");
    orders('C', 1, "o:created s:shipped");
    settings("o: {}, p: {}, s: {}");
    assert_string_equal(CORRECT({"A0", ENDING_DONE}), "o: {}, p: {}, s: {done: [shipped]}");
    assert_string_equal(FORCE({"A0", ENDING_FAILED}, {"C0", ENDING_DONE}),
                        "o: {done: [created]}, p: {failed: [paid]}, s: {done: []}");
}

TEST(orders_whose_beginning_is_gone_follow_the_whole_ones)
{
    orders('B', 1, "s:shipped");
    orders('A', 5, "o:created p:paid s:shipped");
    settings("o: {}, p: {}, s: {}");
    assert_string_equal(CORRECT({"A0", ENDING_DONE}), "o: {}, p: {}, s: {done: [shipped]}");
}

TEST(only_the_silent_topic_that_tells_two_endings_apart_sets_the_status_again)
{
    orders('A', 5, "o:created s:booked m:sent");
    orders('B', 2, "o:created s:full m:sent");
    settings("o: {}, s: {sets_status: false}, m: {sets_status: false}");
    assert_string_equal(
        CORRECT({"A0", ENDING_DONE}, {"B0", ENDING_FAILED}),
        "o: {}, s: {sets_status: true, done: [booked], failed: [full]}, m: {sets_status: false}");
}

TEST(two_routes_that_no_list_tells_apart_are_named)
{
    orders('A', 5, "o:created o:paid o:over");
    orders('B', 2, "o:created o:over");
    settings("o: {}");
    assert_string_equal(FORCE({"A3", ENDING_DONE}, {"B1", ENDING_FAILED}),
                        "No list of statuses can tell these two routes apart:\n"
                        "  done    A3  created > paid > over\n"
                        "  failed  B1  created > over\n");
    assert_has(FORCE({"A0", ENDING_DONE}, {"A1", ENDING_OPEN}), "  open    A1  ");
    assert_string_equal(CORRECT({"A0", ENDING_DONE}), "o: {done: [over]}");
}

/* The first parcel arrives, and the second one is lost. */
static void split_order(const char *id, const char *topic_of_arrival)
{
    RECORD("o", id, "created", .ago_ms = SECONDS(9));
    RECORD("s", id, "shipped", .part = format_text("%s-a", id).text, .ago_ms = SECONDS(6));
    RECORD("s", id, "shipped", .part = format_text("%s-b", id).text, .ago_ms = SECONDS(3));
    RECORD(topic_of_arrival, id, "arrived", .part = format_text("%s-a", id).text);
}

TEST(an_order_with_a_parcel_on_its_way_stays_open_when_its_route_gets_an_end)
{
    split_order("B", "s");
    orders('A', 5, "o:created s:shipped s:arrived");
    settings("o: {}, s: {}");
    assert_string_equal(CORRECT({"A0", ENDING_DONE}), "o: {}, s: {done: [arrived]}");
    assert_int_equal(ending_of("B"), ENDING_OPEN);
}

TEST(an_order_with_a_parcel_on_its_way_does_not_keep_the_arrival_from_being_final)
{
    split_order("B", "p");
    orders('A', 5, "o:created s:shipped p:arrived");
    settings("o: {}, s: {}, p: {}");
    assert_string_equal(CORRECT({"A0", ENDING_DONE}, {"B", ENDING_OPEN}),
                        "o: {}, s: {}, p: {done: [arrived]}");
}

TEST(a_topic_that_has_left_the_settings_is_not_added_again)
{
    orders('A', 1, "o:created s:delivered");
    settings("o: {}");
    assert_has(FORCE({"A0", ENDING_OPEN}), "No status on the traced topics");
}

/* ---- failed attempts ---- */

TEST(a_failed_attempt_fails_an_order_only_until_that_gets_further)
{
    static const struct {
        const char *route, *status;
        enum ending ending;
    } cases[] = {
        {"o:created p:declined", "declined", ENDING_FAILED},
        {"o:created p:declined o:reminded", "declined", ENDING_FAILED},
        {"o:created p:declined m:sent", "declined", ENDING_FAILED},
        {"o:created p:declined s:address.changed", "declined", ENDING_FAILED},
        {"o:created p:declined p:paid", "paid", ENDING_OPEN},
        {"o:created p:declined s:shipped", "shipped", ENDING_OPEN},
        {"o:created s:shipped p:declined", "shipped", ENDING_OPEN},
        {"o:created s:delivered p:declined p:pending", "delivered", ENDING_DONE},
        {"o:created o:delivered p:declined", "delivered", ENDING_DONE},
        {"o:created p:declined s:delivered p:refunded", "refunded", ENDING_FAILED},
        {"o:created o:cancelled p:declined s:released", "cancelled", ENDING_FAILED},
        {"o:created p:declined o:declined s:released", "declined", ENDING_FAILED},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        orders((char)('A' + i), 1, cases[i].route);
    settings("o: {failed: [declined]}, p: {failed_attempts: [DECLINED]}, s: {}, "
             "m: {sets_status: false}");
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        assert_int_equal(ending_of(format_text("%c0", (int)('A' + i)).text), cases[i].ending);
        assert_has(shop_headline(format_text("%c0", (int)('A' + i)).text), cases[i].status);
    }
}

TEST(an_unused_payment_that_expires_does_not_take_the_order_back_to_the_other_payment)
{
    RECORD("p", "A", "pending", .part = "card", .ago_ms = SECONDS(9));
    RECORD("p", "A", "paid", .part = "wire", .ago_ms = SECONDS(6));
    RECORD("s", "A", "shipped", .ago_ms = SECONDS(3));
    RECORD("p", "A", "expired", .part = "card");
    settings("p: {failed_attempts: [expired]}, s: {}");
    assert_has(shop_headline("A"), "shipped");
}

TEST(without_settings_the_journal_names_the_attempts_and_a_new_list_changes_stored_orders)
{
    static const char *const bad[] = {"declined"};

    SHOP_TOPICS({.name = "p", .failed = bad, .failed_count = 1}, {.name = "s"});
    orders('A', 1, "p:declined s:shipped");
    assert_int_equal(shop_take()->order_summary->endings[ENDING_FAILED], 1);
    SHOP_TOPICS({.name = "p", .failed_attempts = bad, .failed_attempt_count = 1}, {.name = "s"});
    assert_int_equal(shop_take()->order_summary->endings[ENDING_OPEN], 1);
}

TEST(a_failure_becomes_an_attempt_for_an_order_that_has_gone_on_and_can_become_a_failure_again)
{
    orders('A', 9, "o:created p:paid s:shipped s:delivered");
    orders('B', 5, "o:created p:declined");
    orders('C', 1, "o:created p:declined s:shipped");
    orders('D', 1, "o:created p:paid s:shipped");
    settings("o: {}, p: {failed: [declined]}, s: {}");
    assert_string_equal(CORRECT({"C0", ENDING_OPEN}),
                        "o: {}, p: {failed: [], failed_attempts: [declined]}, s: {}");
    assert_has(CORRECT({"C0", ENDING_FAILED}), "failed_attempts: []}, s: {}");
    assert_int_equal(ending_of("C0"), ENDING_FAILED);
}

TEST(a_payment_that_expires_after_the_delivery_becomes_an_attempt_and_a_refund_does_not)
{
    orders('A', 5, "o:created p:pending p:expired o:reminded");
    orders('B', 2, "o:created p:pending s:delivered p:expired");
    orders('C', 1, "o:created p:pending s:delivered p:expired p:refunded");
    orders('D', 1, "o:created p:pending p:expired");
    settings("o: {}, p: {failed: [expired, refunded]}, s: {}");
    assert_string_equal(CORRECT({"B0", ENDING_DONE}),
                        "o: {}, p: {failed: [refunded], failed_attempts: [expired]}, s: {}");
    assert_int_equal(ending_of("A0"), ENDING_FAILED);
    assert_int_equal(ending_of("C0"), ENDING_FAILED);
}

TEST(an_attempt_also_helps_where_the_delivery_is_on_the_first_topic)
{
    orders('A', 5, "o:created p:expired");
    orders('B', 2, "o:created o:delivered p:expired");
    settings("o: {}, p: {failed: [expired]}");
    assert_string_equal(CORRECT({"B0", ENDING_DONE}),
                        "o: {}, p: {failed: [], failed_attempts: [expired]}");
}

TEST(two_failures_of_one_order_become_attempts_together)
{
    orders('A', 3, "o:created p:declined");
    orders('B', 3, "o:created p:expired");
    orders('C', 1, "o:created p:declined s:shipped p:expired");
    settings("o: {}, p: {failed: [declined, expired]}, s: {}");
    assert_string_equal(CORRECT({"C0", ENDING_OPEN}),
                        "o: {}, p: {failed: [], failed_attempts: [declined, expired]}, s: {}");
}

TEST(an_open_step_becomes_an_attempt_if_some_orders_get_over_it)
{
    orders('A', 3, "o:created p:nsf");
    orders('B', 1, "o:created p:nsf s:shipped");
    orders('C', 2, "o:created p:bank_error");
    orders('D', 9, "o:created p:bank_error s:shipped");
    settings("o: {}, p: {}, s: {}");
    assert_string_equal(CORRECT({"A0", ENDING_FAILED}, {"C0", ENDING_FAILED}),
                        "o: {}, p: {failed_attempts: [nsf, bank_error]}, s: {}");
}

TEST(an_order_that_has_got_round_a_failed_attempt_does_not_wait_for_that_topic)
{
    const struct status_summary *lacking[STATUS_ROWS];
    struct search found;

    orders('A', 25, "o:created p:paid s:shipped s:delivered");
    orders('C', 1, "o:created p:declined s:shipped");
    settings("o: {}, p: {failed_attempts: [declined]}, s: {}");
    store_search(shop.stored.store, "C0", 0, &found);
    assert_int_equal(order_summary_lacking(shop_take()->order_summary, found.orders.items, lacking),
                     1);
    assert_string_equal(lacking[0]->label, "delivered");
    search_release(&found);
}

TEST(it_is_no_contradiction_that_most_orders_go_on_from_an_attempt)
{
    orders('A', 25, "o:created p:nsf s:delivered");
    orders('B', 1, "o:created p:nsf");
    settings("o: {}, p: {failed: [nsf]}, s: {}");
    assert_has(shop_take()->order_summary->goes_on, "Most orders go on");
    settings("o: {}, p: {failed_attempts: [nsf]}, s: {}");
    assert_string_equal(shop_take()->order_summary->goes_on, "");
}

/* ---- last steps side by side ---- */

static void orders_with_three_answers(void)
{
    orders('A', 4, "o:created p:billed s:booked m:licensed");
    orders('B', 3, "o:created s:booked m:licensed p:billed");
    orders('C', 3, "o:created m:licensed p:billed s:booked");
    orders('D', 1, "o:created");
}

TEST(last_steps_that_come_in_any_sequence_need_no_force)
{
    orders_with_three_answers();
    settings("o: {}, p: {}, s: {}, m: {}");
    assert_string_equal(CORRECT({"B0", ENDING_DONE}), "o: {}, p: {}, s: {}, m: {done: [licensed]}");
    assert_int_equal(ending_of("C0"), ENDING_DONE);
}

TEST(it_is_no_contradiction_that_the_final_one_of_the_last_steps_often_comes_first)
{
    orders('A', 15, "o:created p:billed s:booked");
    orders('B', 10, "o:created s:booked p:billed");
    settings("o: {}, p: {done: [billed]}, s: {}");
    assert_string_equal(shop_take()->order_summary->goes_on, "");
}

TEST(an_order_that_lacks_some_of_the_last_steps_is_done_only_by_force)
{
    orders_with_three_answers();
    orders('E', 1, "o:created p:billed");
    settings("o: {}, p: {}, s: {}, m: {}");
    assert_has(CORRECT({"E0", ENDING_DONE}), "would become final");
}

/* ---- random flows ---- */

#define ROUTES 6
#define STEPS  8

static const char *const steps[STEPS] = {"o:booked", "o:cancelled", "p:completed", "p:held",
                                         "s:sent",   "s:returned",  "m:good",      "m:bad"};

struct flow {
    int count;
    int routes[ROUTES][STEPS + 1]; /* after o:created; each ends with -1 */
    enum ending truth[ROUTES];
};

/* The rule of the manual, written a second time. The digits of `lists` in base 3 are the endings of
 * the steps. */
static enum ending ending_by(const int *route, int lists)
{
    enum ending ending = ENDING_OPEN;
    char topic = 'o';

    for (int i = -1; i < 0 || route[i] >= 0; i++) {
        int digit = lists;

        for (int k = 0; i >= 0 && k <= route[i]; k++)
            digit /= 3;
        if (i >= 0 && digit % 3 == ENDING_OPEN && ending != ENDING_OPEN &&
            *steps[route[i]] != topic)
            continue;
        ending = (enum ending)(digit % 3);
        topic = i < 0 ? 'o' : *steps[route[i]];
    }
    return ending;
}

#define ALL_LISTS 19683 /* 3 to the power of STEPS + 1 */

static bool has_solution(const struct flow *f)
{
    for (int lists = 0; lists < ALL_LISTS; lists++) {
        int right = 0;

        while (right < f->count && ending_by(f->routes[right], lists) == f->truth[right])
            right++;
        if (right == f->count)
            return true;
    }
    return false;
}

static struct flow write_flow(struct rng *rng)
{
    struct flow f = {.count = 2 + (int)rng_range(rng, 0, ROUTES - 2)};

    for (int r = 0; r < f.count; r++) {
        LOCAL_STRBUF text = {0};
        int length = (int)rng_range(rng, 0, 4);

        strbuf_adds(&text, "o:created");
        for (int i = 0; i < length; i++) {
            do
                f.routes[r][i] = (int)rng_range(rng, 0, STEPS - 1);
            while (strstr(text.data, steps[f.routes[r][i]]));
            strbuf_addf(&text, " %s", steps[f.routes[r][i]]);
        }
        f.routes[r][length] = -1;
        f.truth[r] = (enum ending)rng_range(rng, 0, 2);
        orders((char)('A' + r), 2, text.data);
    }
    return f;
}

/* Returns true if the correction was made. */
static bool try_flow(struct rng *rng)
{
    static const char *const guesses[] = {
        "o: {}, p: {}, s: {}, m: {}",
        "o: {done: [booked]}, p: {final: []}, s: {failed: sent}, m: {sets_status: false}",
        ("o: {final: [created]}, p: {sets_status: false}, s: {final: [returned]}, "
         "m: {sets_status: false}")};
    static const char *const ids[ROUTES] = {"A0", "B0", "C0", "D0", "E0", "F0"};
    struct flow f = write_flow(rng);
    struct ending_wish wishes[ROUTES];
    char one[10], other[10];
    const char *answer;

    settings(guesses[rng_range(rng, 0, 2)]);
    for (int r = 0; r < f.count; r++)
        wishes[r] = (struct ending_wish){ids[r], f.truth[r]};
    answer = grant(wishes, (size_t)f.count, true);
    if (*answer != 'o') {
        assert_false(has_solution(&f));
        assert_has(answer, "these two routes");
        assert_int_equal(sscanf(answer, "%*[^\n] %*s %9s %*[^\n] %*s %9s", one, other), 2);
        assert_int_not_equal(f.truth[*one - 'A'], f.truth[*other - 'A']);
        return false;
    }
    for (int i = 0; i < 2 * f.count; i++)
        assert_int_equal(ending_of(format_text("%c%d", 'A' + i / 2, i % 2).text), f.truth[i / 2]);
    return true;
}

TEST(in_random_flows_every_order_gets_its_ending_unless_no_lists_can_give_it)
{
    int flows = getenv("FLOWS") ? atoi(getenv("FLOWS")) : 150;
    int corrected = 0;
    struct rng rng;

    rng_seed(&rng, 1);
    for (int i = 0; i < flows; i++) {
        corrected += try_flow(&rng);
        shop_end(state);
        shop_begin(state);
    }
    print_message("%d of %d flows were corrected\n", corrected, flows);
    assert_in_range(corrected, flows / 4, flows * 9 / 10);
}

/* Some lists with attempts say how the orders end, and the owner begins without that list. */
TEST(in_random_flows_the_attempts_are_found)
{
    static const char *const truths[] = {"o: {}, p: {failed_attempts: [held], final: []}, s: "
                                         "{done: [sent], failed: [returned]}, m: {}",
                                         "o: {done: [booked]}, p: {failed_attempts: [held]}, s: "
                                         "{failed_attempts: [returned]}, m: {done: [good]}"};
    static const char *const ids[ROUTES] = {"A0", "B0", "C0", "D0", "E0", "F0"};
    int flows = getenv("FLOWS") ? atoi(getenv("FLOWS")) : 60;
    struct rng rng;

    rng_seed(&rng, 2);
    for (int i = 0; i < flows; i++) {
        struct flow f = write_flow(&rng);
        struct ending_wish wishes[ROUTES];

        settings(truths[i % 2]);
        for (int r = 0; r < f.count; r++)
            wishes[r] = (struct ending_wish){ids[r], ending_of(ids[r])};
        settings("o: {}, p: {failed: [held]}, s: {failed: [returned]}, m: {}");
        if (*grant(wishes, (size_t)f.count, true) != 'o')
            fail_msg("flow %d: %s", i, said.data);
        for (int r = 0; r < f.count; r++)
            assert_int_equal(ending_of(ids[r]), wishes[r].ending);
        shop_end(state);
        shop_begin(state);
    }
}
