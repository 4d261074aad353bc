#include "actions/already_sent.h"
#include "base/disk.h"
#include "journal/redrive_lock.h"
#include "support/stored_journal.h"
#include "support/test.h"

TEST(a_record_is_on_its_way_while_it_is_marked_and_sent_once_that_is_recorded)
{
    const struct refusal a = {.id = "A", .dead_letter = {"dlq", 0, 1}, .refused_ms = 1000};
    const struct refusal b = {.id = "B", .dead_letter = {"dlq", 0, 2}, .refused_ms = 1000};
    const struct refusal c = {.id = "C", .dead_letter = {"dlq", 0, 3}, .refused_ms = 1000};
    const struct refusal no_id = {.place = "orders/0 @4", .refused_ms = 1000};
    struct stored_journal j;
    LOCAL_ALREADY_SENT late = {0};
    LOCAL_STRBUF text = {0};
    LOCAL_FD lock = -1;

    stored_journal_open(&j, NULL);
    assert_true(redrive_lock_take(j.path, &lock));
    redrive_lock_mark(lock, j.path, "dlq/0 @1", true);
    redrive_lock_mark(lock, j.path, "dlq/0 @2", true);
    redrive_lock_mark(lock, j.path, "orders/0 @4", true);
    stored_journal_act(
        &j, (struct action){.kind = ACTION_SENT, .at_ms = 2000, .dead_letter = "dlq/0 @1"});

    already_sent_find(&late, j.path, (const struct refusal *const[]){&a, &b, &b, &c, &no_id}, 5);
    already_sent_write(&late, "> ", &text);
    assert_string_equal(
        strbuf_text(&text),
        "> too late for A: the record was already sent again, and that cannot be undone\n"
        "> too late for B, orders/0 @4: a redrive has already handed the record to Kafka, so it "
        "may still arrive\n");
    stored_journal_close(&j);
}

TEST(a_refund_is_not_too_late_for_a_record_that_was_sent_to_a_tracker)
{
    const struct refusal ours = {.id = "A", .state = REFUSAL_SENT_AGAIN};
    const struct refusal traced = {.id = "B", .state = REFUSAL_SENT_AGAIN, .refused_by = "billing"};
    struct stored_journal j;
    LOCAL_ALREADY_SENT late = {.is_refund = true};
    LOCAL_STRBUF text = {0};

    stored_journal_open(&j, NULL);
    already_sent_find(&late, j.path, (const struct refusal *const[]){&ours, &traced}, 2);
    already_sent_write(&late, "", &text);
    assert_string_equal(
        strbuf_text(&text),
        "too late for B: the record was already sent again, and that cannot be undone\n"
        "a redrive has already sent A: the refund treats that record like any other waiting "
        "event\n");
    stored_journal_close(&j);
}
