#include "tracker/processor/command/stderr_budget.h"

#include "support/fake_log.h"
#include "support/test.h"

TEST(a_flood_is_cut_off_and_reported_and_the_next_minute_has_room_again)
{
    struct fake_log log = {0};
    struct log port = fake_log_port(&log);
    struct stderr_budget budget = {0};
    int taken = 0;

    for (int i = 0; i < 100000; i++)
        taken += stderr_budget_take(&budget, 60, &port);
    assert_in_range(taken, 30000, 35000);
    assert_int_equal(budget.omitted, 100000 - taken);
    stderr_budget_renew(&budget, 59000, &port);
    assert_false(stderr_budget_take(&budget, 1, &port));
    stderr_budget_renew(&budget, 60000, &port);
    assert_int_equal(fake_log_count(&log, EVENT_PROCESSOR_STDERR), 2);
    assert_true(stderr_budget_take(&budget, 60, &port));
    fake_log_release(&log);
}
