#include "actions/doubts.h"

#include "support/test.h"

TEST(a_group_is_a_doubt_only_for_the_records_that_would_reach_it)
{
    static const struct topic_refuser refusers[] = {
        {"depot", "orders", .is_tracker = true},
        {"watched", "orders", .is_tracker = true},
        {"mail", "payments", .is_share_group = true},
        {"consumer", "parcels", .is_share_group = true},
        {"retired", "parcels", .is_share_group = true},
    };
    static const struct {
        const char *service, *other_refusers, *topic;
        unsigned doubts;
    } cases[] = {
        {"depot", NULL, "orders", DOUBT_BIT(DOUBT_TRACKER)},
        {"depot", NULL, "retries", DOUBT_BIT(DOUBT_TRACKER)},
        {"billing", "depot\n", "orders", DOUBT_BIT(DOUBT_TRACKER)},
        {"billing", "depot\n", "retries", 0},
        {"watched", NULL, "orders", 0},
        {"billing", NULL, "payments", DOUBT_BIT(DOUBT_SHARE_GROUP)},
        {"billing", "mail\n", "payments", 0},
        {"mail", NULL, "payments", 0},
        {"billing", NULL, "parcels", DOUBT_BIT(DOUBT_READERS)},
    };
    LOCAL_DOUBT_FACTS facts = {0};

    for (size_t i = 0; i < sizeof(refusers) / sizeof(*refusers); i++)
        doubt_facts_add_refuser(&facts, &refusers[i]);
    doubt_facts_add_reader(&facts, "parcels", "consumer");
    trace_names_add_once(&facts.journaled, "watched");
    trace_names_add_once(&facts.former, "retired");
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        const struct refusal r = {.service = cases[i].service,
                                  .other_refusers = cases[i].other_refusers,
                                  .topic = cases[i].topic};

        assert_int_equal(doubts_find(&facts, &r), cases[i].doubts);
    }
}
