#include "record/commits/commit_room.h"
#include "record/commits/commit_text.h"
#include "support/test.h"

TEST(a_state_begins_at_its_limit_and_ends_a_tenth_of_the_room_below_it)
{
    static const struct {
        int percent;
        enum commit_room room;
    } commits[] = {
        {74, COMMIT_HAS_ROOM},
        {75, COMMIT_NEARLY_FULL},
        {65, COMMIT_NEARLY_FULL},
        {64, COMMIT_HAS_ROOM},
        {100, COMMIT_NEARLY_FULL},
        {COMMIT_TEXT_OVERFLOW, COMMIT_FULL},
        {90, COMMIT_FULL},
        {89, COMMIT_NEARLY_FULL},
        {COMMIT_TEXT_OVERFLOW, COMMIT_FULL},
        {0, COMMIT_HAS_ROOM},
        {COMMIT_TEXT_OVERFLOW, COMMIT_FULL},
    };
    enum commit_room room = COMMIT_HAS_ROOM;

    for (size_t i = 0; i < sizeof(commits) / sizeof(commits[0]); i++) {
        room = commit_room_after(room, commits[i].percent);
        assert_int_equal(room, commits[i].room);
    }
}

TEST(the_numbers_are_logged_when_they_change_and_repeated_while_a_commit_is_short_of_room)
{
    const struct commit_rooms none = {0};
    const struct commit_rooms one = {.full = 1};

    assert_true(commit_rooms_need_line(one, none, 0));
    assert_true(commit_rooms_need_line(none, one, 0));
    assert_false(commit_rooms_need_line(one, one, 299999));
    assert_true(commit_rooms_need_line(one, one, 300000));
    assert_false(commit_rooms_need_line(none, none, 300000));
}
