#include "monitor/notify/chat_words.h"

#include "monitor/health/rule.h"
#include "support/test.h"

TEST(only_a_success_in_the_same_group_and_topic_says_that_orders_are_processed_again)
{
    static const struct {
        const char *group, *topic; /* of the tracker that has had a success */
        bool is_over;
    } rows[] = {{"pay", "orders", true}, {"mail", "orders", false}, {"pay", "refunds", false}};
    static struct flow_summary flows[2] = {{.log = {.group = "pay", .topic = "orders"}}};
    static struct figures trackers[2] = {
        {.name = "payments", .flow = &flows[0]},
        {.name = "other", .flow = &flows[1], .liveness.recovered_ms = 2000}};
    static struct figures all = {
        .trackers = trackers, .tracker_count = 2, .liveness.recovered_ms = 2000};
    struct episode outage = {.source = HEALTH_PROCESSOR,
                             .end = (char *)health_rules[HEALTH_PROCESSOR]->end,
                             .alarm = {.problem.since_ms = 1000, .trackers = "payments"}};

    for (size_t k = 0; k < sizeof(rows) / sizeof(*rows); k++) {
        LOCAL_STRBUF end = {0};

        strcpy(flows[1].log.group, rows[k].group);
        strcpy(flows[1].log.topic, rows[k].topic);
        chat_words_add_end(&all, &outage, &end);
        assert_non_null(
            strstr(end.data, rows[k].is_over ? "processed again" : "no order has succeeded yet"));
    }
}
