#include "monitor/notify/announcer.h"

#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"
#include "monitor/health/health.h"
#include "support/test.h"
#include "support/traced_shop.h"

#define HOLD   30
#define MINUTE 60
#define HOUR   3600

static struct {
    struct announcer announcer;
    struct problems list;
    struct flow_summary flow;
    struct figures figures;
    enum level unlisted; /* a level of the verdict that no problem explains */
    bool is_chat_down;
    int messages;
    struct strbuf said;
} run;

static int set_up(void **)
{
    memset(&run, 0, sizeof(run));
    run.announcer.hold_ms = SECONDS(HOLD);
    return 0;
}

static int tear_down(void **)
{
    announcer_release(&run.announcer);
    problems_release(&run.list);
    strbuf_release(&run.said);
    return 0;
}

EACH_TEST(set_up, tear_down)

static struct alarm *find(const char *key)
{
    ARRAY_EACH (p, &run.list.all) {
        if (strcmp(p->key, key) == 0)
            return p;
    }
    return NULL;
}

static struct alarm *begin(int source, const char *key, enum level level)
{
    problems_add(&run.list, &(struct alarm){.source = source,
                                            .key = key,
                                            .name = key,
                                            .end = key,
                                            .problem = {.level = level, .count = 1}});
    return find(key);
}

static void end(const char *key)
{
    struct alarm *p = find(key);

    run.list.listed[p->source]--;
    array_remove(&run.list.all, p);
}

static void note_message(void)
{
    static const char *const words[] = {"began", "worse", "widened", "grew", "over", "unreported"};
    const struct announcement *a = &run.announcer.last;

    run.messages++;
    strbuf_addf(&run.said, "[%s>%s", level_names[a->previous], level_names[a->level]);
    ARRAY_EACH (e, &run.announcer.episodes) {
        if (e->news != NEWS_NONE)
            strbuf_addf(&run.said, " %s %s", e->key, words[e->news]);
    }
    strbuf_addc(&run.said, ']');
    announcer_delivered(&run.announcer);
}

/* Lets so many seconds pass. Returns the messages that the chat has got meanwhile. */
static const char *pass(int seconds)
{
    strbuf_reset(&run.said);
    for (int i = 0; i < seconds; i++) {
        run.figures.flow = &run.flow;
        run.figures.now_ms += SECONDS(1);
        run.figures.health.level = run.unlisted;
        ARRAY_EACH (p, &run.list.all)
            run.figures.health.level = MAX(run.figures.health.level, p->problem.level);
        announcer_observe(&run.announcer, &run.list, &run.figures, run.figures.now_ms);
        announcer_announce(&run.announcer);
        if (run.announcer.is_waiting && !run.is_chat_down)
            note_message();
    }
    return strbuf_text(&run.said);
}

static void announce(int source, const char *key, enum level level)
{
    begin(source, key, level);
    assert_has(pass(MINUTE), "began");
}

TEST(a_healthy_start_and_a_short_problem_are_no_news)
{
    assert_string_equal(pass(100), "");
    begin(HEALTH_DISK, "disk", LEVEL_CRIT);
    assert_string_equal(pass(HOLD), "");
    end("disk");
    assert_string_equal(pass(100), "");
    assert_int_equal(run.announcer.episodes.count, 0);
}

TEST(a_problem_that_lasts_is_announced_once_and_so_is_its_end)
{
    begin(HEALTH_DISK, "disk", LEVEL_CRIT);
    assert_string_equal(pass(HOLD + 1), "[OK>CRIT disk began]");
    assert_int_equal(run.announcer.last.previous_ms, -1);
    assert_string_equal(pass(569), "");
    end("disk");
    assert_string_equal(pass(HOLD), "");
    assert_string_equal(pass(1), "[CRIT>OK disk over]");
    assert_int_equal(run.announcer.last.previous_ms, SECONDS(600));
    assert_string_equal(pass(2 * HOUR), "");
    assert_int_equal(run.announcer.episodes.count, 0);
}

TEST(a_second_problem_of_the_same_level_has_its_own_messages)
{
    announce(HEALTH_OVERDUE, "parcel", LEVEL_WARN);
    begin(HEALTH_DLQ, "printer", LEVEL_WARN);
    assert_string_equal(pass(HOUR), "[WARN>WARN printer began]");
    end("printer");
    assert_string_equal(pass(HOUR), "[WARN>WARN printer over]");
}

TEST(a_note_is_announced_and_leaves_the_verdict_ok)
{
    begin(PROBLEM_OF_NOTE, "changed", LEVEL_OK);
    assert_string_equal(pass(HOUR), "[OK>OK changed began]");
}

TEST(problems_that_begin_or_end_together_share_a_message)
{
    begin(HEALTH_SERVICES, "mail", LEVEL_WARN);
    pass(10);
    begin(HEALTH_DLQ, "printer", LEVEL_CRIT);
    assert_string_equal(pass(HOUR), "[OK>CRIT mail began printer began]");
    end("printer");
    pass(10);
    end("mail");
    assert_string_equal(pass(HOUR), "[CRIT>OK mail over printer over]");
}

TEST(news_does_not_wait_for_long_for_other_news)
{
    for (int i = 0; i < HOLD / 5 + 4; i++) {
        begin(HEALTH_DLQ, format_text("cause %d", i).text, LEVEL_WARN);
        pass(5);
    }
    assert_int_equal(run.messages, 1);
}

TEST(a_problem_is_announced_again_each_time_that_it_has_grown_tenfold)
{
    begin(HEALTH_DLQ, "printer", LEVEL_WARN)->problem.count = 3;
    pass(MINUTE);
    find("printer")->problem.count = 29;
    assert_string_equal(pass(MINUTE), "");
    find("printer")->problem.count = 30;
    assert_string_equal(pass(MINUTE), "[WARN>WARN printer grew]");
    find("printer")->problem.count = 2;
    assert_string_equal(pass(MINUTE), "");
    find("printer")->problem.count = 299;
    assert_string_equal(pass(MINUTE), "");
    find("printer")->problem.count = 300;
    assert_string_equal(pass(MINUTE), "[WARN>WARN printer grew]");
}

TEST(a_problem_that_widens_gets_one_more_message_and_has_one_end)
{
    announce(HEALTH_INCIDENTS, "declined", LEVEL_WARN);
    find("declined")->problem.has_widened = true;
    assert_string_equal(pass(HOUR), "[WARN>WARN declined widened]");
    find("declined")->problem.has_widened = false;
    assert_string_equal(pass(MINUTE), "");
    find("declined")->problem.has_widened = true;
    assert_string_equal(pass(MINUTE), "");
    end("declined");
    assert_string_equal(pass(HOUR), "[WARN>OK declined over]");
}

TEST(a_problem_that_widens_before_its_first_message_gets_no_second)
{
    begin(HEALTH_INCIDENTS, "declined", LEVEL_OK);
    pass(HOLD / 2);
    find("declined")->problem.has_widened = true;
    assert_string_equal(pass(HOUR), "[OK>OK declined began]");
}

TEST(the_next_incident_with_the_same_key_may_widen_too)
{
    begin(HEALTH_INCIDENTS, "declined", LEVEL_OK)->problem.has_widened = true;
    pass(MINUTE);
    end("declined");
    pass(MINUTE);
    begin(HEALTH_INCIDENTS, "declined", LEVEL_OK)->problem.has_widened = true;
    pass(MINUTE);
    end("declined");
    assert_string_equal(pass(5 * MINUTE), ""); /* its end has to last longer now */
    begin(HEALTH_INCIDENTS, "declined", LEVEL_OK);
    assert_string_equal(pass(MINUTE), "");
    find("declined")->problem.has_widened = true;
    assert_string_equal(pass(MINUTE), "[OK>OK declined widened]");
}

TEST(a_fall_of_the_verdict_is_sent_so_that_the_next_outage_is_a_change)
{
    announce(HEALTH_DLQ, "printer", LEVEL_CRIT);
    find("printer")->problem.level = LEVEL_WARN;
    assert_string_equal(pass(HOLD), "");
    assert_string_equal(pass(1), "[CRIT>WARN]");
    begin(HEALTH_FRESHNESS, "stopped", LEVEL_CRIT);
    assert_string_equal(pass(MINUTE), "[WARN>CRIT stopped began]");
}

TEST(each_lasting_change_of_the_verdict_is_sent_even_if_no_problem_has_news)
{
    for (enum level from = LEVEL_OK; from < LEVELS; from++) {
        for (enum level to = LEVEL_OK; to < LEVELS; to++) {
            struct text_buffer change = format_text("[%s>%s]", level_names[from], level_names[to]);

            run.unlisted = from;
            pass(HOUR);
            run.unlisted = to;
            assert_string_equal(pass(HOLD), "");
            assert_string_equal(pass(1), from == to ? "" : change.text);
        }
    }
}

TEST(after_a_fall_a_moment_at_the_old_level_is_no_news)
{
    announce(HEALTH_DLQ, "printer", LEVEL_CRIT);
    find("printer")->problem.level = LEVEL_WARN;
    pass(MINUTE);
    find("printer")->problem.level = LEVEL_CRIT;
    assert_string_equal(pass(HOLD), "");
    find("printer")->problem.level = LEVEL_WARN;
    assert_string_equal(pass(MINUTE), "");
    find("printer")->problem.level = LEVEL_CRIT;
    assert_string_equal(pass(MINUTE), "[WARN>CRIT printer worse]");
}

TEST(a_short_alarm_delays_the_fall_of_the_verdict_but_does_not_swallow_it)
{
    announce(HEALTH_OVERDUE, "parcel", LEVEL_WARN);
    announce(HEALTH_FRESHNESS, "killed", LEVEL_CRIT);
    end("killed");
    pass(20);
    begin(HEALTH_SERVICES, "mail", LEVEL_CRIT);
    pass(5);
    end("mail");
    assert_string_equal(pass(HOUR), "[CRIT>CRIT killed over][CRIT>WARN]");
}

TEST(a_fall_that_comes_just_after_an_end_shares_its_message)
{
    announce(HEALTH_OVERDUE, "parcel", LEVEL_WARN);
    announce(HEALTH_FRESHNESS, "killed", LEVEL_CRIT);
    end("killed");
    run.unlisted = LEVEL_CRIT;
    pass(10);
    run.unlisted = LEVEL_OK;
    assert_string_equal(pass(HOUR), "[CRIT>WARN killed over]");
}

TEST(a_problem_that_has_come_back_does_not_keep_the_verdict_up)
{
    for (int i = 0; i < 2; i++) {
        announce(HEALTH_FRESHNESS, "stopped", LEVEL_CRIT);
        end("stopped");
        assert_string_equal(pass(HOLD + 1), "[CRIT>OK stopped over]");
        pass(20 * MINUTE);
    }
}

TEST(a_verdict_that_keeps_changing_improves_only_after_a_quarter_of_an_hour)
{
    announce(HEALTH_DLQ, "printer", LEVEL_WARN);
    for (int i = 0; i < 201; i++) {
        find("printer")->problem.level = i % 2 ? LEVEL_WARN : LEVEL_CRIT;
        pass(2 * MINUTE);
    }
    assert_int_equal(run.messages, 2 * ANNOUNCER_OUTAGES + 2);
    assert_int_equal(run.announcer.last.level, LEVEL_CRIT);
    find("printer")->problem.level = LEVEL_WARN;
    assert_string_equal(pass(15 * MINUTE - 1), "");
    assert_string_equal(pass(2), "[CRIT>WARN]");
}

TEST(a_message_about_other_news_has_the_true_verdict_while_it_keeps_changing)
{
    for (int i = 0; i < 10; i++) {
        run.unlisted = i % 2 ? LEVEL_WARN : LEVEL_CRIT;
        pass(MINUTE);
    }
    begin(HEALTH_DLQ, "printer", LEVEL_WARN);
    assert_string_equal(pass(MINUTE), "[CRIT>WARN printer began]");
}

TEST(a_level_that_comes_and_goes_below_the_verdict_is_announced_once)
{
    announce(HEALTH_DISK, "disk", LEVEL_CRIT);
    announce(HEALTH_DLQ, "printer", LEVEL_WARN);
    for (int i = 0; i < 50; i++) {
        find("printer")->problem.level = i % 2 ? LEVEL_WARN : LEVEL_CRIT;
        assert_string_equal(pass(2 * MINUTE), i == 0 ? "[CRIT>CRIT printer worse]" : "");
    }
    assert_string_equal(pass(HOUR), "");
    find("printer")->problem.level = LEVEL_CRIT;
    assert_has(pass(MINUTE), "printer worse");
}

TEST(a_fault_with_short_pauses_is_one_problem)
{
    for (int i = 0; i < 200; i++) {
        begin(HEALTH_SUCCESS, "success", LEVEL_WARN);
        pass(10);
        end("success");
        pass(20);
    }
    assert_int_equal(run.messages, 1);
    assert_string_equal(pass(MINUTE), "[WARN>OK success over]");
}

TEST(a_fault_with_long_pauses_is_called_over_only_once_before_it_really_is)
{
    announce(HEALTH_OVERDUE, "parcel", LEVEL_WARN); /* so the verdict does not change */
    for (int pause = HOLD + 1; pause < HOUR; pause += 397) {
        run.messages = 0;
        for (int seconds = 0; seconds < 8 * HOUR; seconds += MINUTE + pause) {
            begin(HEALTH_DLQ, "printer", LEVEL_WARN);
            pass(MINUTE);
            end("printer");
            pass(pause);
        }
        assert_int_equal(run.messages, 3);
        assert_string_equal(pass(4 * HOUR), "[WARN>WARN printer over]");
    }
}

TEST(a_fault_that_changes_the_verdict_all_day_sends_nine_messages)
{
    for (int i = 0; i < 300; i++) {
        begin(HEALTH_DLQ, "printer", LEVEL_WARN);
        pass(MINUTE);
        end("printer");
        pass(4 * MINUTE);
    }
    assert_int_equal(run.messages, 2 * ANNOUNCER_OUTAGES + 1);
    assert_string_equal(pass(12 * MINUTE), "[WARN>OK printer over]");
    assert_in_range(run.announcer.last.previous_ms, SECONDS(MINUTE), SECONDS(MINUTE + HOLD));
}

TEST(the_first_four_outages_of_an_hour_get_their_all_clear_whatever_levels_they_pass)
{
    for (int i = 0; i < 5; i++) {
        announce(HEALTH_PROCESSOR, "down", LEVEL_WARN);
        for (int k = 0; k < 4; k++) {
            find("down")->problem.level = k % 2 ? LEVEL_WARN : LEVEL_CRIT;
            pass(MINUTE);
        }
        end("down");
        pass(HOLD + 1);
        assert_int_equal(run.announcer.last.level == LEVEL_OK, i < 4);
    }
}

TEST(neither_a_recovery_nor_a_count_of_other_things_is_growth)
{
    announce(HEALTH_PROCESSOR, "down", LEVEL_CRIT);
    find("down")->problem.count = 60;
    find("down")->problem.level = LEVEL_WARN;
    assert_string_equal(pass(MINUTE), "[CRIT>WARN]");
    find("down")->problem.count = 600;
    find("down")->problem.waits = true;
    assert_string_equal(pass(MINUTE), "");
    find("down")->problem.count = 6000;
    assert_string_equal(pass(MINUTE), "[WARN>WARN down grew]");
}

TEST(a_fault_with_ever_new_causes_sends_few_messages_and_hides_no_other)
{
    for (int minute = 0; minute < 600; minute++) {
        begin(HEALTH_DLQ, format_text("cause %d", minute).text, LEVEL_WARN);
        if (minute >= 15)
            end(format_text("cause %d", minute - 15).text);
        pass(MINUTE);
    }
    assert_in_range(run.messages, 60, 10 * (ANNOUNCER_BUSY_COUNT + 1));
    assert_in_range(run.announcer.episodes.count, 15, 100);
    announce(HEALTH_SERVICES, "mail", LEVEL_WARN);
    begin(HEALTH_DLQ, "flood", LEVEL_CRIT);
    assert_has(pass(MINUTE), "flood began");
}

TEST(a_repeat_is_not_announced_and_is_not_over)
{
    announce(HEALTH_LATENCY, "latency", LEVEL_WARN);
    find("latency")->problem.is_repeat = true;
    begin(HEALTH_SUCCESS, "success", LEVEL_WARN)->problem.is_repeat = true;
    assert_string_equal(pass(HOUR), "");
}

TEST(a_problem_whose_rule_cannot_judge_is_not_over)
{
    announce(HEALTH_SERVICES, "mail", LEVEL_CRIT);
    end("mail");
    run.list.is_blind[HEALTH_SERVICES] = true;
    assert_string_equal(pass(23 * HOUR), "[CRIT>OK]");
    assert_string_equal(pass(2 * HOUR), "[OK>OK mail unreported]");
    run.list.is_blind[HEALTH_SERVICES] = false;
    assert_string_equal(pass(HOUR), "");
}

TEST(a_hidden_problem_must_last_again_before_it_raises_the_verdict)
{
    announce(HEALTH_SERVICES, "mail", LEVEL_CRIT);
    end("mail");
    run.list.is_blind[HEALTH_SERVICES] = true;
    pass(MINUTE);
    begin(HEALTH_SERVICES, "mail", LEVEL_CRIT);
    assert_string_equal(pass(HOLD), "");
    assert_string_equal(pass(1), "[OK>CRIT mail worse]");
}

TEST(a_hole_in_the_history_does_not_improve_the_verdict)
{
    announce(HEALTH_SERVICES, "mail", LEVEL_CRIT);
    end("mail");
    run.list.is_blind[HEALTH_SERVICES] = run.figures.completeness.has_hole = true;
    run.figures.completeness.hole_until_ms = 1;
    begin(HEALTH_DLQ, "printer", LEVEL_WARN);
    assert_string_equal(pass(MINUTE), "[CRIT>CRIT printer began]");
}

TEST(an_incident_that_is_no_longer_reported_is_not_called_over)
{
    begin(HEALTH_INCIDENTS, "silence", LEVEL_WARN)->problem.reported_until_ms = HOURS(1);
    pass(HOUR);
    end("silence");
    assert_string_equal(pass(MINUTE), "[WARN>OK silence unreported]");
    assert_string_equal(pass(25 * HOUR), "");
}

TEST(a_problem_that_goes_with_a_deleted_file_is_not_called_over)
{
    static struct order_summary orders = {.history_from_ms = 1};

    run.figures.order_summary = &orders;
    announce(HEALTH_OVERDUE, "parcel", LEVEL_WARN);
    announce(HEALTH_OVERDUE, "payment", LEVEL_WARN);
    orders.history_from_ms++;
    end("parcel");
    assert_string_equal(pass(HOUR), "[WARN>WARN parcel unreported]");
    end("payment");
    assert_string_equal(pass(MINUTE), "[WARN>OK payment over]");
}

TEST(an_incident_that_ends_at_the_last_moment_is_over)
{
    begin(HEALTH_INCIDENTS, "silence", LEVEL_WARN)->problem.reported_until_ms = HOURS(1);
    pass(HOUR - 10);
    end("silence");
    assert_string_equal(pass(MINUTE), "[WARN>OK silence over]");
}

TEST(after_an_outage_of_the_chat_one_message_has_all_news)
{
    announce(HEALTH_OVERDUE, "parcel", LEVEL_WARN);
    run.is_chat_down = true;
    begin(HEALTH_SERVICES, "mail", LEVEL_CRIT);
    pass(MINUTE);
    find("mail")->problem.count = 50;
    begin(HEALTH_DLQ, "printer", LEVEL_WARN);
    pass(HOUR);
    end("printer");
    end("parcel");
    pass(3 * HOUR);
    run.is_chat_down = false;
    assert_string_equal(pass(HOUR), "[WARN>CRIT parcel over mail began printer over]");
    assert_int_equal(run.announcer.last.missed, 3);
}

TEST(a_chat_that_is_down_for_days_gets_the_ends_of_the_problems_that_it_knows)
{
    announce(HEALTH_OVERDUE, "parcel", LEVEL_WARN);
    run.is_chat_down = true;
    begin(HEALTH_DLQ, "printer", LEVEL_WARN);
    pass(MINUTE);
    end("printer");
    end("parcel");
    pass(25 * HOUR);
    run.is_chat_down = false;
    assert_string_equal(pass(1), "[WARN>OK parcel over]");
}

/* ---- outages with another cause ---- */

/* Returns the messages about an outage of so many seconds, and lets two calm minutes follow. */
static const char *outage(uint64_t fault, int seconds)
{
    static char said[200];

    begin(HEALTH_PROCESSOR, "down", LEVEL_CRIT)->fault = fault;
    utf8_copy(said, sizeof(said), pass(seconds));
    end("down");
    pass(2 * MINUTE);
    return said;
}

static void flap_until_quiet(void)
{
    for (int i = 0; i <= ANNOUNCER_OUTAGES; i++)
        assert_has(outage(1, MINUTE), "began");
    assert_string_equal(outage(1, MINUTE), "");
}

TEST(an_episode_that_stays_open_hides_no_lasting_outage_with_another_cause)
{
    flap_until_quiet();
    assert_string_equal(outage(2, HOLD - 1), "");
    assert_string_equal(outage(2, HOLD + 1), "[CRIT>CRIT down began]");
    assert_string_equal(outage(2, MINUTE), "");
    assert_string_equal(pass(HOUR), "[CRIT>OK down over]");
}

TEST(a_cause_is_news_again_when_the_chat_has_heard_of_its_end)
{
    flap_until_quiet();
    assert_has(outage(2, MINUTE), "began");
    assert_has(pass(30 * MINUTE), "over");
    assert_has(outage(1, 10 * MINUTE), "began");
    assert_has(outage(2, 10 * MINUTE), "began");
}

TEST(the_cause_of_an_unannounced_outage_may_change_later)
{
    flap_until_quiet();
    begin(HEALTH_PROCESSOR, "down", LEVEL_CRIT)->fault = 1;
    assert_string_equal(pass(5 * MINUTE), "");
    find("down")->fault = 2;
    assert_string_equal(pass(HOLD - 1), "");
    assert_string_equal(pass(2), "[CRIT>CRIT down began]");
}

TEST(an_announced_outage_stays_one_outage_whatever_its_errors_are)
{
    begin(HEALTH_PROCESSOR, "down", LEVEL_CRIT)->fault = 1;
    assert_has(pass(MINUTE), "began");
    find("down")->fault = 2;
    assert_string_equal(pass(HOUR), "");
}

TEST(a_fault_that_switches_between_two_causes_all_day_has_one_more_message_for_each)
{
    flap_until_quiet();
    run.messages = 0;
    for (uint64_t i = 1; i < 480; i++)
        outage(1 + i % 2, MINUTE);
    assert_int_equal(run.messages, 2);
}

TEST(eight_other_causes_do_not_wait_for_a_busy_source_but_further_ones_do)
{
    flap_until_quiet();
    for (uint64_t i = 0; i < ANNOUNCER_BUSY_COUNT; i++)
        assert_has(outage(2 + i, MINUTE), "began");
    assert_string_equal(outage(100, MINUTE), "");
}

TEST(a_short_problem_that_a_message_gives_as_the_cause_of_its_verdict_gets_its_end)
{
    announce(HEALTH_PROCESSOR, "down", LEVEL_CRIT);
    run.unlisted = LEVEL_WARN;
    end("down");
    pass(20);
    begin(HEALTH_PROCESSOR, "pause", LEVEL_WARN);
    assert_string_equal(pass(15), "[CRIT>WARN down over pause began]");
    end("pause");
    assert_string_equal(pass(MINUTE), "[WARN>WARN pause over]");
}

TEST(a_problem_does_not_wait_for_its_own_rise_since_it_may_end_meanwhile)
{
    announce(HEALTH_DLQ, "printer", LEVEL_WARN);
    begin(HEALTH_PROCESSOR, "down", LEVEL_WARN);
    pass(10);
    find("down")->problem.level = LEVEL_CRIT;
    assert_string_equal(pass(HOLD - 9), "[WARN>CRIT down began]");
}
