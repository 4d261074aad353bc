#include "config/stop_time.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/config.h"
#include "support/origins.h"
#include "support/test.h"

static int64_t drain_ms_with(const char *timeout)
{
    struct config cfg;
    int64_t ms;

    config_init(&cfg);
    assert_int_equal(config_set(&cfg, "processor.timeout_ms", timeout, FROM_TEST, NULL), 0);
    assert_false(config_is_set(&cfg, "tracker.drain_timeout_ms"));
    ms = cfg.tracker.drain_timeout_ms;
    config_release(&cfg);
    return ms;
}

TEST(by_default_a_stop_has_the_time_of_an_attempt_and_two_seconds_more)
{
    assert_int_equal(drain_ms_with("100"), 10000);
    assert_int_equal(drain_ms_with("8001"), 10001);
    assert_int_equal(drain_ms_with("25000"), 27000);
    assert_int_equal(drain_ms_with("3600000"), 27000);
}

TEST(a_time_that_is_set_stays_whichever_setting_comes_first)
{
    struct config cfg;

    config_init(&cfg);
    config_set(&cfg, "processor.timeout_ms", "20000", FROM_TEST, NULL);
    config_set(&cfg, "tracker.drain_timeout_ms", "10000", FROM_TEST, NULL);
    assert_int_equal(cfg.tracker.drain_timeout_ms, 10000);
    config_set(&cfg, "processor.timeout_ms", "25000", FROM_TEST, NULL);
    assert_int_equal(cfg.tracker.drain_timeout_ms, 10000);
    config_release(&cfg);
}

/* Returns the number after the words, or 0. Tests run in the root of the repository. */
static int64_t seconds_in(const char *path, const char *words)
{
    FILE *file = fopen(path, "r");
    char line[1024];
    int64_t seconds = 0;

    assert_non_null(file);
    while (seconds == 0 && fgets(line, sizeof(line), file))
        if (strstr(line, words))
            seconds = strtoll(strstr(line, words) + strlen(words), NULL, 10);
    fclose(file);
    return seconds;
}

TEST(the_longest_default_stop_is_over_before_our_units_kill_the_tracker)
{
    static const char *const units[][2] = {
        {"deploy/systemd/order-tracker@.service", "TimeoutStopSec="},
        {"deploy/kubernetes/order-tracker.yaml", "terminationGracePeriodSeconds: "},
        {"docker-compose.yaml", "stop_grace_period: "},
        {"docs/reference/deployment.md", "--stop-timeout "},
    };

    for (size_t i = 0; i < sizeof(units) / sizeof(*units); i++)
        if (1000 * seconds_in(units[i][0], units[i][1]) <
            drain_ms_with("3600000") + STOP_TIME_CLOSING_MS)
            fail_msg("%s does not wait long enough", units[i][0]);
}
