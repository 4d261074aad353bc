/* How a store follows a tracker that gets another consumer group. */

#include "history/store/store.h"

#include "support/test.h"
#include "support/tracked_shop.h"

EACH_TEST(tracked_begin, tracked_end)

/* Two trackers read one record differently, in the same millisecond. The line of the first group
 * counts, and within one group that of the first status. */
TEST(an_order_without_a_failure_is_decided_again_when_one_of_its_journals_gets_another_group)
{
    struct tracked_event e = EVENT("A", "placed");

    e.status = "new";
    e.journal = 1;
    tracked_write(&e);
    assert_int_equal(tracked_status("placed")->orders, 1);

    store_name_journal(tracked.stored.store, tracked.others[0].path, "billing");
    assert_int_equal(tracked_status("new")->orders, 1);

    store_name_journal(tracked.stored.store, tracked.stored.path, "accounting");
    assert_int_equal(tracked_status("placed")->orders, 1);
}
