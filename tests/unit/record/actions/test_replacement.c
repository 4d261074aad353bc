#include "record/actions/replacement.h"

#include "support/test.h"

static void add(struct actions *all, struct action a)
{
    LOCAL_STRBUF line = {0};

    action_write(&a, &line);
    assert_int_equal(actions_add(all, FILE_OF_ACTIONS, line.data, line.len), 0);
}

TEST(a_replacement_follows_later_sends_and_covers_no_later_refusal_at_the_same_place)
{
    struct actions all = {0};

    add(&all, (struct action){ACTION_SENT, 1000, .record = "o/0 @5", .sent_to = "o/0 @9"});
    add(&all, (struct action){ACTION_REPLACED, 3000, .dead_letter = "d/0 @0", .failed_ms = 2000,
                              .sent_to = "o/0 @5"});
    assert_string_equal(replacement_find(&all, "d/0 @0", 2000), "o/0 @5");
    assert_null(replacement_find(&all, "d/0 @0", 2001));
    assert_null(replacement_find(&all, "o/0 @5", 2000));
    add(&all, (struct action){ACTION_SENT, 4000, .record = "o/0 @5", .sent_to = "o/0 @6"});
    assert_string_equal(replacement_find(&all, "d/0 @0", 2000), "o/0 @6");
    actions_release(&all);
}
