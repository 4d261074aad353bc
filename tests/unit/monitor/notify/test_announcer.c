#include "monitor/notify/announcer.h"

#include <string.h>
#include <sys/param.h>

#include "monitor/health/health.h"
#include "support/test.h"
#include "support/traced_shop.h"

#define HOLD   30
#define MINUTE 60
#define HOUR   3600

static struct {
    struct announcer announcer;
    struct problems list;
    struct figures figures;
    enum level unlisted; /* a level of the verdict that no problem explains */
    bool is_chat_down;
    int messages;
    struct strbuf said;
} run;

static int set_up(void **state)
{
    (void)state;
    memset(&run, 0, sizeof(run));
    run.announcer.hold_ms = SECONDS(HOLD);
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    announcer_release(&run.announcer);
    problems_release(&run.list);
    strbuf_release(&run.said);
    return 0;
}

EACH_TEST(set_up, tear_down)

static struct worded_problem *find(const char *key)
{
    ARRAY_EACH (p, &run.list.all) {
        if (strcmp(p->key, key) == 0)
            return p;
    }
    return NULL;
}

static struct worded_problem *begin(int source, const char *key, enum level level)
{
    problems_add(&run.list, &(struct worded_problem){.source = source,
                                                     .key = key,
                                                     .name = key,
                                                     .finding = {.level = level, .count = 1}});
    return find(key);
}

static void end(const char *key)
{
    struct worded_problem *p = find(key);

    run.list.listed[p->source]--;
    array_remove(&run.list.all, p);
}

static void note_message(void)
{
    static const char *const words[] = {"began", "worse", "grew", "over", "unreported"};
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
        run.figures.now_ms += SECONDS(1);
        run.figures.health.level = run.unlisted;
        ARRAY_EACH (p, &run.list.all)
            run.figures.health.level = MAX(run.figures.health.level, p->finding.level);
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
    begin(HEALTH_DLQ, "printer", LEVEL_WARN)->finding.count = 3;
    pass(MINUTE);
    find("printer")->finding.count = 29;
    assert_string_equal(pass(MINUTE), "");
    find("printer")->finding.count = 30;
    assert_string_equal(pass(MINUTE), "[WARN>WARN printer grew]");
    find("printer")->finding.count = 2;
    assert_string_equal(pass(MINUTE), "");
    find("printer")->finding.count = 299;
    assert_string_equal(pass(MINUTE), "");
    find("printer")->finding.count = 300;
    assert_string_equal(pass(MINUTE), "[WARN>WARN printer grew]");
}

TEST(a_level_that_comes_and_goes_is_announced_once)
{
    announce(HEALTH_DLQ, "printer", LEVEL_WARN);
    for (int i = 0; i < 50; i++) {
        find("printer")->finding.level = i % 2 ? LEVEL_WARN : LEVEL_CRIT;
        assert_string_equal(pass(2 * MINUTE), i == 0 ? "[WARN>CRIT printer worse]" : "");
    }
    assert_string_equal(pass(HOUR), "");
    find("printer")->finding.level = LEVEL_CRIT;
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
    for (int pause = HOLD + 1; pause < HOUR; pause += 397) {
        run.messages = 0;
        for (int seconds = 0; seconds < 8 * HOUR; seconds += MINUTE + pause) {
            begin(HEALTH_DLQ, "printer", LEVEL_WARN);
            pass(MINUTE);
            end("printer");
            pass(pause);
        }
        assert_int_equal(run.messages, 3);
        assert_string_equal(pass(4 * HOUR), "[WARN>OK printer over]");
    }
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
    find("latency")->finding.is_repeat = true;
    begin(HEALTH_SUCCESS, "success", LEVEL_WARN)->finding.is_repeat = true;
    assert_string_equal(pass(HOUR), "");
}

TEST(a_verdict_of_crit_or_ok_is_sent_even_if_no_problem_has_news)
{
    announce(HEALTH_PROCESSOR, "slow", LEVEL_WARN);
    run.unlisted = LEVEL_CRIT;
    assert_string_equal(pass(HOUR), "[WARN>CRIT]");
    run.unlisted = LEVEL_WARN;
    end("slow");
    assert_string_equal(pass(15 * MINUTE), "[CRIT>WARN slow over]");
    run.unlisted = LEVEL_OK;
    assert_string_equal(pass(HOUR), "[WARN>OK]");
}

TEST(a_problem_whose_rule_cannot_judge_is_not_over)
{
    announce(HEALTH_SERVICES, "mail", LEVEL_CRIT);
    end("mail");
    run.list.is_blind[HEALTH_SERVICES] = true;
    assert_string_equal(pass(23 * HOUR), "");
    assert_string_equal(pass(2 * HOUR), "[CRIT>OK mail unreported]");
    run.list.is_blind[HEALTH_SERVICES] = false;
    assert_string_equal(pass(HOUR), "");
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
    begin(HEALTH_INCIDENTS, "silence", LEVEL_WARN)->reported_until_ms = HOURS(1);
    pass(HOUR);
    end("silence");
    assert_string_equal(pass(MINUTE), "[WARN>OK silence unreported]");
    assert_string_equal(pass(25 * HOUR), "");
}

TEST(an_incident_that_ends_at_the_last_moment_is_over)
{
    begin(HEALTH_INCIDENTS, "silence", LEVEL_WARN)->reported_until_ms = HOURS(1);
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
    find("mail")->finding.count = 50;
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
