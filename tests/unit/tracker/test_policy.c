#include "tracker/policy.h"

#include "support/origins.h"
#include "support/test.h"

TEST(a_handover_has_the_time_of_a_stop_as_far_as_the_group_can_wait)
{
    static const struct {
        int64_t drain_timeout_ms;
        const char *max_poll_interval; /* NULL: it is not set */
        int64_t expected_ms;
    } cases[] = {
        {10000, NULL, 10000},
        {120000, NULL, 30000},
        {120000, "300000", 30000},
        {10000, "12000", 6000},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct config cfg;

        config_init(&cfg);
        cfg.tracker.drain_timeout_ms = cases[i].drain_timeout_ms;
        if (cases[i].max_poll_interval)
            config_set_property(&cfg, "max.poll.interval.ms", cases[i].max_poll_interval,
                                FROM_TEST);
        assert_int_equal(policy_handover_ms(&cfg), cases[i].expected_ms);
        config_release(&cfg);
    }
}
