#include "tracker/rescue.h"

#include "support/test.h"
#include "tracker/restart.h"

/* A letter stands for five seconds. The running client works (.), or is stuck while a fresh client
 * fails (f), reaches Kafka (r), or is still trying (t). */
TEST(a_restart_helps_only_if_fresh_clients_reach_kafka_for_longer_than_a_reconnect_takes)
{
    static const struct {
        const char *what, *course;
        int64_t backoff_ms;
        bool helps;
    } cases[] = {
        {"a renewed certificate", ".rrrrrr", 1000, true},
        {"its key comes later", ".ffrrrrrr", 1000, true},
        {"a plain outage", ".ffffffffffff", 1000, false},
        {"its end", ".ffffffffrrrrr.", 1000, false},
        {"brokers that come and go", ".rrrfrrrfrrr", 1000, false},
        {"a rolling restart", ".rrr.rrr.rrr", 1000, false},
        {"a fresh client that hangs", ".rtttttttt", 1000, false},
        {"a long backoff", ".ffrrrrrrrrrrrr.", 60000, false},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct fresh_client fresh = {.backoff_ms = cases[i].backoff_ms};
        struct rescue r = {0};
        int64_t now_ms = 0;
        bool has_helped = false;

        for (const char *c = cases[i].course; *c; c++) {
            fresh.has_reached = *c == 'r';
            rescue_judge(&r, *c != '.', *c == 'r' || *c == 'f' ? &fresh : NULL, now_ms += 5000);
            has_helped |= r.would_help;
        }
        if (has_helped != cases[i].helps)
            fail_msg("%s", cases[i].what);
    }
}

TEST(the_waits_between_restarts_double_up_to_an_hour)
{
    assert_int_equal(restart_wait_ms(0), 0);
    assert_int_equal(restart_wait_ms(1), 60000);
    assert_int_equal(restart_wait_ms(3), 240000);
    assert_int_equal(restart_wait_ms(100), 3600000);
}
