#include "record/actions/action.h"

#include <string.h>

#include "support/test.h"

static struct actions all;

static int release(void **)
{
    actions_release(&all);
    return 0;
}
EACH_TEST(NULL, release)

static void add(struct action a)
{
    LOCAL_STRBUF line = {0};

    action_write(&a, &line);
    assert_ptr_equal(strchr(line.data, '\n'), line.data + line.len - 1);
    assert_int_equal(actions_add(&all, FILE_OF_ACTIONS, line.data, line.len), 0);
}

TEST(a_send_is_found_by_each_of_its_places_from_its_time_on)
{
    add((struct action){ACTION_SENT, 2000, .record = "a/0 @1", .dead_letter = "d/0 @0",
                        .sent_to = "a/0 @9", .is_edited = true});
    assert_null(actions_sent(&all, "d/0 @0", 1999));
    assert_true(actions_sent(&all, "d/0 @0", 2000)->is_edited);
    assert_non_null(actions_sent(&all, "a/0 @1", 2000));
    assert_null(actions_sent(&all, "a/0 @9", 2000));
    assert_non_null(actions_sent_to(&all, "a/0 @9"));
    assert_null(actions_sent_to(&all, "a/0 @1"));
}

TEST(the_actions_of_an_order_come_newest_first_and_keep_their_texts)
{
    static const char note[] = "-x \"a\"\n{\"event_type\":\"order.closed\"} $(id)";
    const struct action_link *l;

    add((struct action){ACTION_NOTED, 3000, .note = note,
                        .id = "0F8FAD5B-D9CB-469F-A165-70867728950E"});
    add((struct action){ACTION_CLOSED, 1000, .id = "0f8fad5b-d9cb-469f-a165-70867728950e"});
    l = actions_of_order(&all, "0f8fad5b-d9cb-469f-a165-70867728950e");
    assert_string_equal(l->action->note, note);
    assert_int_equal(l->older->action->kind, ACTION_CLOSED);
    assert_int_equal(actions_next_ms(&all, 500), 3001);
}

TEST(only_the_file_of_actions_may_have_unknown_kinds_and_neither_may_have_damage)
{
    static const char unknown[] = "\xef\xbb\xbf{\"event_type\":\"order.assigned\"}\r\n\r\n";
    static const char damaged[] = "{\"event_type\":\"refusal.sent_again\"}\n{\"time\n";

    assert_int_equal(actions_add(&all, FILE_OF_ACTIONS, unknown, strlen(unknown)), 0);
    assert_int_equal(actions_add(&all, FILE_OF_DISMISSALS, unknown, strlen(unknown)), 1);
    assert_int_equal(actions_add(&all, FILE_OF_ACTIONS, damaged, strlen(damaged)), 2);
    assert_int_equal(all.lines.count, 0);
}

TEST(the_limit_of_a_note_counts_characters)
{
    LOCAL_STRBUF note = {0};
    struct err e = {0};

    for (int i = 0; i < ACTION_NOTE_MAX; i++)
        strbuf_adds(&note, "é");
    assert_int_equal(action_check(&(struct action){.note = note.data}, ACTION_NOTE_MAX, &e), 0);
    strbuf_addc(&note, 'x');
    assert_int_equal(action_check(&(struct action){.note = note.data}, ACTION_NOTE_MAX, &e), -1);
    assert_string_equal(e.text, "the note has 2001 characters, and may have at most 2000");
}

TEST(a_rule_is_written_with_the_bounds_that_it_was_read_with)
{
    static const char *const cases[] = {"0:0,0,0",
                                        "0:17,40,52 3:8,8,9",
                                        "7:128,127,0",
                                        "0:0,999999999999999999,1",
                                        "0:1,2,9223372036854775807",
                                        "0:-1,0,5",
                                        "0:01,2,3",
                                        "0:1,2,3 ",
                                        "0:1,2",
                                        "0,1:2",
                                        "é",
                                        ""};

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        const struct action rule = {
            ACTION_ORDER_GIVEN_UP, 1000, .id = "A", .topic = "orders", .group = "billing",
            .bounds = cases[i]};

        add(rule);
        assert_int_equal(all.lines.count, i + 1);
        assert_int_equal(action_identity(all.lines.items[i]), action_identity(&rule));
        assert_int_equal(action_identity(action_copy(all.lines.items[i], &all.arena)),
                         action_identity(&rule));
    }
}

TEST(only_an_error_that_a_release_has_written_is_a_give_up)
{
    static const struct {
        const char *error;
        bool is_given_up, is_unlisted;
    } cases[] = {
        {"given up by hand", true, false},
        {"given up by hand: answered 500", true, false},
        {"given up by hand; the order may be booked", true, false},
        {"given up by hand; an earlier attempt had no answer, so the order may be booked", true,
         false},
        {"given up by hand when its order was closed", true, true},
        {"given up by hand when its order was closed; the handler said that it was working on the "
         "order, so it may be booked",
         true, true},
        {"given up by hand in the warehouse", false, false},
        {"given up by handler", false, false},
        {"given up by hand; ask the warehouse", false, false},
        {"given up by hand when its order was closed for lunch", false, false},
        {"it was given up by hand", false, false},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        const char *error = cases[i].error;

        assert_int_equal(action_is_given_up_error(error, strlen(error)), cases[i].is_given_up);
        assert_int_equal(action_is_unlisted_error(error), cases[i].is_unlisted);
    }
}
