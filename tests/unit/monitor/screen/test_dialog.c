#include <string.h>

#include "monitor/screen/dialog.h"
#include "monitor/screen/paint.h"
#include "support/test.h"

#define THREE ((struct plan_preview){.refusals = 3, .records = 3, .outdated = 1})

static struct ui ui;

static int set_up(void **)
{
    ui_init(&ui);
    ui.can_act = true;
    return 0;
}

static int tear_down(void **)
{
    ui_release(&ui);
    return 0;
}

static void show(enum action_kind kind, struct plan_preview preview)
{
    strbuf_adds(&preview.text, "3 records would go to a\n");
    trace_names_add(&preview.examples, "A", 1);
    trace_names_add(&preview.examples, "B\n", 2);
    dialog_show(&ui.dialog, kind, &preview);
    plan_preview_release(&preview);
}

static enum ui_action press(int key)
{
    return ui_press(&ui, NULL, key, 5);
}

/* None of these keys may confirm. */
static void type(const char *keys)
{
    for (; *keys; keys++)
        assert_int_not_equal(press((unsigned char)*keys), UI_CONFIRM);
}

EACH_TEST(set_up, tear_down)

TEST(only_a_y_after_the_armed_question_confirms)
{
    show(ACTION_SENT, THREE);
    assert_string_equal(ui.dialog.text.data, "3 records would go to a\n\nOrders: A, B \n");
    dialog_arm(&ui.dialog);
    type("why\nyyy");
    assert_string_equal(ui.dialog.question.data, "Send 3 records again?");
    dialog_arm(&ui.dialog);
    assert_int_equal(press('y'), UI_CONFIRM);
    assert_string_equal(ui.dialog.note.data, "why");
}

TEST(the_question_stands_beside_the_warning_and_the_orders_that_are_sent)
{
    LOCAL_PLAN_PREVIEW preview = THREE;

    strbuf_adds(&preview.text, "warning: stopped\n3 records would go to a\n");
    strbuf_adds(&preview.remarks, "15 would be left out\n");
    trace_names_add(&preview.examples, "A", 1);
    dialog_show(&ui.dialog, ACTION_SENT, &preview);
    assert_string_equal(ui.dialog.text.data, "warning: stopped\n3 records would go to a\n\n"
                                             "Orders: A\n\n15 would be left out\n");
    press(UI_KEY_DOWN);
    press(UI_KEY_ENTER);
    assert_int_equal(ui.dialog.scroll, 0);
}

TEST(shift_and_tab_leave_out_all_doubtful_records_then_each_kind_and_then_none)
{
    const unsigned twin = DOUBT_BIT(DOUBT_TWIN), readers = DOUBT_BIT(DOUBT_READERS);
    const unsigned expected[] = {twin | readers, twin, readers, 0};

    dialog_show(&ui.dialog, ACTION_SENT, &(struct plan_preview){.doubts = {1, 1, 1}});
    for (size_t i = 0; i < sizeof(expected) / sizeof(*expected); i++) {
        assert_int_equal(dialog_press(&ui.dialog, UI_KEY_BACK_TAB), DIALOG_PREVIEW);
        assert_int_equal(ui.dialog.without, expected[i]);
    }
}

TEST(shift_and_tab_take_in_what_is_left_out_at_first_but_no_doubt_that_was_not_shown)
{
    ui.dialog.without = DOUBTS_BEYOND_JOURNAL;
    dialog_show(&ui.dialog, ACTION_SENT, &(struct plan_preview){.doubts[DOUBT_TRACKER] = 1});
    dialog_press(&ui.dialog, UI_KEY_BACK_TAB);
    assert_int_equal(ui.dialog.without, DOUBTS_BEYOND_JOURNAL & ~DOUBT_BIT(DOUBT_TRACKER));
    dialog_press(&ui.dialog, UI_KEY_BACK_TAB);
    assert_int_equal(ui.dialog.without, DOUBTS_BEYOND_JOURNAL);
}

TEST(any_other_key_takes_the_question_back)
{
    show(ACTION_DISMISSED, THREE);
    type("\n");
    dialog_arm(&ui.dialog);
    type("ny\ny\033");
    assert_int_equal(ui.dialog.step, DIALOG_CLOSED);
}

TEST(a_second_enter_keeps_the_question_but_its_wait_begins_again)
{
    show(ACTION_SENT, THREE);
    type("\n");
    dialog_arm(&ui.dialog);
    type("\ny");
    dialog_arm(&ui.dialog);
    assert_int_equal(press('y'), UI_CONFIRM);
    assert_int_equal(ui.dialog.note.len, 0);
}

TEST(pasted_text_is_only_ever_a_note)
{
    assert_int_equal(press(UI_KEY_PASTE_BEGIN), UI_STRAY_PASTE);
    for (const char *key = "qSDC+XRP\ny"; *key; key++)
        assert_int_equal(press(*key), UI_NOTHING);
    press(UI_KEY_PASTE_END);
    show(ACTION_SENT, THREE);
    type("\n");
    dialog_arm(&ui.dialog);
    press(UI_KEY_PASTE_BEGIN);
    type("y\ny\033");
    press(UI_KEY_PASTE_END);
    assert_int_equal(ui.dialog.step, DIALOG_NOTE);
    assert_string_equal(ui.dialog.note.data, "y y");
}

TEST(a_closing_needs_a_note_and_an_empty_preview_cannot_be_confirmed)
{
    show(ACTION_CLOSED, (struct plan_preview){0});
    type("  \n");
    assert_int_equal(ui.dialog.step, DIALOG_NOTE);
    type("é\177x\n");
    assert_int_equal(ui.dialog.step, DIALOG_QUESTION);
    assert_string_equal(ui.dialog.note.data, "x");
    show(ACTION_SENT, (struct plan_preview){.gone = 2});
    type("\n");
    assert_int_equal(ui.dialog.step, DIALOG_NOTE);
}

TEST(tab_asks_for_a_preview_with_the_outdated_records)
{
    show(ACTION_SENT, THREE);
    assert_int_equal(press(UI_KEY_TAB), UI_PREVIEW);
    assert_true(ui.dialog.with_outdated);
}

TEST(ctrl_e_asks_for_a_preview_without_the_earlier_refusals)
{
    show(ACTION_SENT, (struct plan_preview){.refusals = 2, .records = 2, .earlier = 1});
    assert_false(ui.dialog.without_earlier);
    assert_int_equal(press('E' - '@'), UI_PREVIEW);
    assert_true(ui.dialog.without_earlier);
}

TEST(a_closing_gives_up_unfinished_events_only_after_tab)
{
    show(ACTION_CLOSED, (struct plan_preview){0});
    assert_int_equal(press(UI_KEY_TAB), UI_NOTHING);
    show(ACTION_CLOSED, (struct plan_preview){.events = 2});
    assert_string_equal(ui.dialog.question.data, "Close the order?");
    assert_false(ui.dialog.gives_up);
    assert_int_equal(press(UI_KEY_TAB), UI_PREVIEW);
    show(ACTION_CLOSED, (struct plan_preview){.events = 2});
    assert_string_equal(ui.dialog.question.data, "Refund the order, and give up 2 events?");
    assert_non_null(strstr(ui.dialog.text.data, "moves no money"));
}

TEST(tab_leads_through_the_durations_of_a_pause_and_its_end)
{
    static const int minutes[] = {60, 120, 240, 480, 1440, 0, 10, 30};

    ui.dialog.pause_ms = DIALOG_USUAL_PAUSE_MS;
    for (size_t i = 0; i < sizeof(minutes) / sizeof(*minutes); i++) {
        show(ui.dialog.pause_ms > 0 ? ACTION_PAUSED : ACTION_RESUMED, (struct plan_preview){0});
        assert_int_equal(press(UI_KEY_TAB), UI_PREVIEW);
        assert_int_equal(ui.dialog.pause_ms, minutes[i] * INT64_C(60000));
    }
}

TEST(the_dialog_is_painted_at_any_size)
{
    show(ACTION_SENT, THREE);
    type("a note that is longer than a narrow window\n");
    for (int size = 0; size < 60 * 20; size++) {
        struct screen s;

        screen_init(&s, 1 + size % 60, 1 + size / 60, false);
        panel_dialog(&s, &(struct view){.ui = &ui}, (struct rect){0, 1, s.width, s.height - 2});
        screen_release(&s);
    }
}

TEST(the_progress_says_when_the_output_is_needed)
{
    static const struct {
        struct redrive_progress progress;
        const char *text;
        bool needs_output;
    } cases[] = {
        {{.is_running = true, .records = 3, .counts = {1, {[SEND_WAITING] = 1}, 0}},
         "Sending. 1 of 3 sent: 1 waiting",
         false},
        {{.records = 3, .counts = {3, {[SEND_PROCESSED] = 1, [SEND_REFUSED_AGAIN] = 2}, 0}},
         "3 sent: 1 processed, 2 refused again",
         false},
        {{.records = 3}, "0 of 3 sent", true},
        {{.has_failed = true, .records = 1}, "The redrive has failed. 0 of 1 sent", true},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF text = {0};

        assert_int_equal(dialog_add_progress(&cases[i].progress, &text), cases[i].needs_output);
        assert_string_equal(text.data, cases[i].text);
    }
}
