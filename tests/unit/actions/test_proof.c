#include "actions/proof.h"

#include "support/test.h"

#define OTHER_CLUSTER .journal_cluster = "shop", .kafka_cluster = "staging"

TEST(what_the_journal_contradicts_is_an_objection_and_what_it_cannot_know_is_none)
{
    static const struct {
        struct evidence evidence;
        enum objection objection;
    } cases[] = {
        {{0}, OBJECTION_NONE},
        {{.journal_cluster = "shop", .kafka_cluster = "shop"}, OBJECTION_NONE},
        {{.journal_cluster = "", .kafka_cluster = "staging"}, OBJECTION_NONE},
        {{.journal_cluster = "shop", .kafka_cluster = ""}, OBJECTION_NONE},
        {{OTHER_CLUSTER}, OBJECTION_OTHER_CLUSTER},
        {{OTHER_CLUSTER, .is_as_is = true, .names_topic = true}, OBJECTION_OTHER_CLUSTER},
        {{.is_other_letter = true}, OBJECTION_OTHER_LETTER},
        {{.is_other_letter = true, .is_as_is = true}, OBJECTION_NONE},
        {{.topic = TOPIC_IS_GUESSED}, OBJECTION_NONE},
        {{.topic = TOPIC_IS_UNPROVED}, OBJECTION_UNPROVED_TOPIC},
        {{.topic = TOPIC_IS_UNPROVED, .is_as_is = true}, OBJECTION_UNPROVED_TOPIC},
        {{.topic = TOPIC_IS_UNPROVED, .names_topic = true}, OBJECTION_NONE},
        {{.place = PLACE_IS_EMPTY}, OBJECTION_EMPTY_PLACE},
        {{.place = PLACE_IS_EMPTY, .names_topic = true}, OBJECTION_EMPTY_PLACE},
        {{.place = PLACE_IS_EMPTY, .is_as_is = true}, OBJECTION_NONE},
        {{.place = PLACE_HAS_RECORD}, OBJECTION_OTHER_RECORD},
        {{.replaces_later = true}, OBJECTION_REPLACES_LATER},
        {{.replaces_later = true, .is_as_is = true}, OBJECTION_NONE},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        if (proof_objection(&cases[i].evidence) != cases[i].objection)
            fail_msg("case %zu has the objection %d", i, proof_objection(&cases[i].evidence));
}

TEST(each_objection_has_a_reason_and_a_way_out)
{
    for (enum objection o = OBJECTION_NONE + 1; o < OBJECTIONS; o++) {
        assert_non_null(objection_reason(o));
        assert_non_null(objection_way_out(o));
    }
}

TEST(only_a_later_confirmation_of_the_very_record_by_its_group_counts)
{
    struct topic topic = {.facts.name = "orders"};
    const struct partition_log log = {.topic = &topic};
    const struct letter_marks letter = {
        .key = 1, .written_ms = 2000, .original_place = "orders/0 @7", .original_ms = 1000};
    const struct fact confirmed = {.flags = FACT_IS_CONFIRMED,
                                   .log = &log,
                                   .offset = 7,
                                   .key = 1,
                                   .record_ms = 1000,
                                   .line_ms = 3000,
                                   .group = "billing"};
    struct fact others[8];

    assert_true(proof_is_confirmed_since(&confirmed, "billing", &letter));
    assert_false(proof_is_confirmed_since(&confirmed, NULL, &letter));
    others[0] = confirmed;
    others[0].flags |= FACT_IS_WATCHED | FACT_IS_REPEATED;
    assert_true(proof_is_confirmed_since(&others[0], "billing", &letter));
    for (size_t i = 0; i < 8; i++)
        others[i] = confirmed;
    others[0].flags = 0; /* a simulation */
    others[1].flags = FACT_IS_ASSUMED;
    others[2].flags |= FACT_IS_WATCHED;
    others[3].group = "mail";
    others[4].line_ms = 1999;
    others[5].offset = 8;
    others[6].record_ms = 2500; /* the topic was recreated */
    others[7].key = 2;
    for (size_t i = 0; i < 8; i++)
        if (proof_is_confirmed_since(&others[i], "billing", &letter))
            fail_msg("line %zu counts", i);
}
