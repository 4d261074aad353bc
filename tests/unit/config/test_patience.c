#include <string.h>

#include "base/time_units.h"
#include "config/patience.h"
#include "support/test.h"

/* What retry.keep_trying means together with the other settings. */

static struct config cfg;
static struct err e;

static int tear_down(void **)
{
    config_release(&cfg);
    return 0;
}

static int set(const char *name, const char *value)
{
    return config_set(&cfg, name, value,
                      (struct setting_origin){.kind = ORIGIN_FILE, .name = "f", .line = 7}, &e);
}

static int set_up(void **)
{
    config_init(&cfg);
    return set("processor.kind", "command");
}

EACH_TEST(set_up, tear_down)

TEST(a_handler_is_tried_for_a_day_but_for_at_most_half_of_the_retention)
{
    static const struct {
        const char *value;
        int64_t retention_ms;
        struct patience patience;
    } cases[] = {
        {"", INT64_MAX, {DAY_MS, false}},     {"6h", 7 * DAY_MS, {6 * HOUR_MS, false}},
        {"", HOUR_MS, {HOUR_MS / 2, false}},  {"3d", 2 * DAY_MS, {DAY_MS, false}},
        {"off", INT64_MAX, {DAY_MS, true}},   {"0", INT64_MAX, {DAY_MS, true}},
        {"false", INT64_MAX, {DAY_MS, true}},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct patience p;

        assert_int_equal(set("retry.keep_trying", cases[i].value), 0);
        p = patience_of(&cfg, cases[i].retention_ms);
        assert_int_equal(p.limit_ms, cases[i].patience.limit_ms);
        assert_int_equal(p.counts_attempts, cases[i].patience.counts_attempts);
    }
    assert_int_equal(set("retry.keep_trying", "on"), -1);
}

TEST(a_simulation_counts_its_attempts_whatever_is_set)
{
    set("processor.kind", "simulate");
    set("retry.max_attempts", "1");
    assert_int_equal(patience_check_choice(&cfg, &e), 0);
    set("retry.keep_trying", "6h");
    assert_true(patience_of(&cfg, INT64_MAX).counts_attempts);
}

TEST(settings_that_count_on_an_early_end_need_a_choice)
{
    static const struct {
        const char *name, *value;
        int rc;
    } cases[] = {{"retry.max_attempts", "2", -1},         {"retry.max_attempts", "3", 0},
                 {"retry.max_attempts", "9", 0},          {"retry.max_elapsed_ms", "5000", -1},
                 {"processor.ordering", "partition", -1}, {"processor.ordering", "none", 0}};

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++, tear_down(state), set_up(state)) {
        assert_int_equal(set(cases[i].name, cases[i].value), 0);
        assert_int_equal(set("retry.keep_trying", ""), 0);
        assert_int_equal(patience_check_choice(&cfg, &e), cases[i].rc);
        assert_true(cases[i].rc == 0 || (strstr(e.text, cases[i].name) && strstr(e.text, "f:7")));
        set("retry.keep_trying", "off");
        assert_int_equal(patience_check_choice(&cfg, &e), 0);
    }
}

TEST(the_description_names_the_limit_and_the_end)
{
    LOCAL_STRBUF text = {0};

    patience_describe(&cfg, patience_of(&cfg, 3 * HOUR_MS), &text);
    assert_string_equal(text.data,
                        "a failing order is retried for 1h30m, and then becomes a dead letter");
    strbuf_reset(&text);
    set("retry.keep_trying", "off");
    set("dlq.enabled", "false");
    patience_describe(&cfg, patience_of(&cfg, INT64_MAX), &text);
    assert_string_equal(text.data, "a failing order gets 3 attempts, and then is dropped");
}
