#include "record/actions/order_rule.h"

#include "support/test.h"

#define UUID_SMALL   "0f8fad5b-d9cb-469f-a165-70867728950e"
#define UUID_CAPITAL "0F8FAD5B-D9CB-469F-A165-70867728950E"

static struct order_rules rules;

static int end(void **)
{
    order_rules_release(&rules);
    return 0;
}
EACH_TEST(end, end)

static void add(enum action_kind kind, const char *id, int64_t at_ms, const char *bounds)
{
    order_rules_add(&rules,
                    &(struct action){.kind = kind, .id = id, .at_ms = at_ms, .bounds = bounds});
}

static enum rule_verdict verdict_at(const char *id, int64_t offset)
{
    return order_rules_match(&rules, id, (struct rule_subject){.offset = offset}).verdict;
}

TEST(a_rule_covers_what_was_unfinished_and_is_not_stamped_later)
{
    static const struct {
        struct rule_subject record;
        enum rule_verdict verdict;
    } cases[] = {
        {{2, 20, 900, false}, RULE_COVERS}, {{2, 29, 1000, false}, RULE_COVERS},
        {{2, 25, -1, false}, RULE_COVERS},  {{2, 25, 1001, false}, RULE_SPARES},
        {{2, 30, 900, false}, RULE_SPARES}, {{2, 30, -1, true}, RULE_SPARES},
        {{2, 19, 900, false}, RULE_SPARES}, {{2, 10, 900, true}, RULE_COVERS},
        {{2, 9, 900, true}, RULE_SPARES},   {{1, 6, 900, true}, RULE_SPARES},
        {{0, 0, 900, false}, RULE_COVERS},  {{3, 0, 900, false}, RULE_SPARES},
    };
    struct rule_bounds each[] = {{0, 0, 0, 1}, {1, 7, 7, 7}, {2, 10, 20, 30}};
    LOCAL_STRBUF bounds = {0};

    order_rule_write_bounds(&(struct topic_bounds){.items = each, .count = 3}, &bounds);
    assert_string_equal(bounds.data, "0:0,0,1 1:7,7,7 2:10,20,30");
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        const struct action rule = {.at_ms = 1000, .bounds = bounds.data};

        assert_int_equal(order_rule_judge(&rule, cases[i].record), cases[i].verdict);
    }
}

TEST(the_first_bounds_hold_even_if_the_rule_arrives_again)
{
    add(ACTION_ORDER_GIVEN_UP, "A", 1000, NULL);
    assert_int_equal(verdict_at("A", 7), RULE_UNDECIDED);
    assert_int_equal(rules.unbounded.count, 1);
    add(ACTION_ORDER_GIVEN_UP, "A", 1000, "0:0,0,5");
    add(ACTION_ORDER_GIVEN_UP, "A", 1000, "0:0,0,9");
    add(ACTION_ORDER_GIVEN_UP, "A", 1000, NULL);
    assert_int_equal(rules.unbounded.count, 0);
    assert_int_equal(verdict_at("A", 4), RULE_COVERS);
    assert_int_equal(verdict_at("A", 7), RULE_SPARES);
}

TEST(an_end_takes_all_earlier_rules_back_even_if_their_bounds_come_later)
{
    add(ACTION_ORDER_GIVEN_UP, "A", 1000, "0:0,0,5");
    add(ACTION_ORDER_GIVEN_UP, "A", 2000, NULL);
    add(ACTION_ORDER_GIVEN_UP, "A", 4000, "0:8,8,9");
    assert_int_equal(verdict_at("A", 4), RULE_COVERS);
    add(ACTION_ORDER_RESUMED, "A", 3000, NULL);
    assert_int_equal(rules.unbounded.count, 0);
    add(ACTION_ORDER_GIVEN_UP, "A", 2000, "0:0,0,5");
    assert_int_equal(verdict_at("A", 4), RULE_SPARES);
    assert_int_equal(verdict_at("A", 8), RULE_COVERS);
}

TEST(an_id_is_compared_as_the_monitor_does)
{
    add(ACTION_ORDER_GIVEN_UP, UUID_SMALL, 1000, "0:0,0,5");
    add(ACTION_ORDER_GIVEN_UP, "A", 1000, "0:0,0,5");
    assert_int_equal(verdict_at(UUID_CAPITAL, 0), RULE_COVERS);
    assert_int_equal(verdict_at(" A\n", 0), RULE_COVERS);
    assert_int_equal(verdict_at("a", 0), RULE_SPARES);
}

TEST(a_rule_takes_no_more_memory_for_having_come_without_bounds_first)
{
    size_t bytes[2];

    for (int has_both = 0; has_both < 2; has_both++) {
        for (int at_ms = 1; at_ms < 300; at_ms++) {
            if (has_both)
                add(ACTION_ORDER_GIVEN_UP, "A", at_ms, NULL);
            add(ACTION_ORDER_GIVEN_UP, "A", at_ms, "0:0,0,5");
        }
        bytes[has_both] = arena_size(&rules.by_hash.arena);
        order_rules_release(&rules);
    }
    assert_int_equal(bytes[1], bytes[0]);
}
