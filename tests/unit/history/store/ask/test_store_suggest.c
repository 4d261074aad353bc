/* A search as people type. */

#include <string.h>

#include "actions/plan.h"
#include "support/test.h"
#include "support/tracked_shop.h"

static struct field_list fields;

static int begin(void **state)
{
    tracked_begin(state);
    field_list_parse(&fields, "Name=0, Family=1, E-mail=2, Phone=3");
    TRACKED_WITH(.fields = &fields);
    return 0;
}

EACH_TEST(begin, tracked_end)

/* Returns "ID: FIELD; " for each match. */
static const char *matches_of(const char *typed)
{
    const struct search *s = tracked_search(typed);

    strbuf_reset(&tracked.answer);
    ARRAY_EACH (match, &s->matches)
        strbuf_addf(&tracked.answer, "%s: %s; ", match->id, search_kind_name(s, match->names[1]));
    return strbuf_text(&tracked.answer);
}

TEST(the_last_group_of_a_uuid_lists_its_order_among_the_similar_ids)
{
    static const char *const groups[] = {"cd16aec0ed5c", "00a6aec0ed5d", "0016aec0ed5e",
                                         "0a0016000c5f", "abcdefabcdef"};

    for (size_t i = 0; i < 2 * sizeof(groups) / sizeof(*groups); i++) {
        struct text_buffer id =
            format_text("60c7755f-c465-46f7-874%c-%s", i % 2 ? 'b' : '3', groups[i / 2]);
        const struct search *s;

        EVENT(id.text, "paid");
        s = tracked_search(groups[i / 2]);
        assert_int_equal(s->orders.count, 0);
        assert_int_equal(s->similar.count, 1 + i % 2);
        assert_string_equal(s->similar.items[i % 2].id, id.text);
    }
}

TEST(a_part_of_a_value_finds_its_order_and_names_the_field)
{
    static const char *const cases[][2] = {
        {"muller", "A: Name; "},
        {"MÜLL", "A: Name; "},
        {"Mueller", "A: Name; "},
        {"Müller, Z.", "A: Name; "},
        {"ludenscheidt", "A: Name; "},
        {"uller", ""},
        {"mu", ""},
        {"Sean Müller", ""},
        {"obrien sean", "B: Family; "},
        {"z.m84@", "A: E-mail; "},
        {"Z.M8", "A: E-mail; "},
        {"mail.example", ""},
        {"+491715550123", "A: Phone; "},
        {"0171 555 01 23", "A: Phone; "},
        {"+49 (0)171 5550123", "A: Phone; "},
        {"0172 5550123", ""},
        {"06 12 34 56 78", "B: Phone; "},
        {"+33 6 12 34 56 78", "B: Phone; "},
        {"0417", "SO-200417: id; "},
        {"1417", ""},
        {"17", ""},
        {"8812", "B: number; "},
        {"n 778812", "B: number; "},
        {"buyer@", "SO-200417: customer; "},
        {"%", ""},
        {"m*r", ""},
        {"' OR 1=1 --", ""},
    };

    EVENT("A", "new",
          .json = "[\"Zoë Müller-Lüdenscheidt\",\"\",\"z.m84@mail.example\",\"+49 171 555-0123\"]");
    EVENT("B", "new", .json = "[\"Seán\",\"O'Brien\",null,\"0612345678\"]", .number = "N-778812");
    EVENT("SO-200417", "new", .customer = "buyer@shop.example");
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        if (strcmp(matches_of(cases[i][0]), cases[i][1]) != 0)
            fail_msg("%s finds \"%s\"", cases[i][0], matches_of(cases[i][0]));
}

TEST(a_name_is_found_in_its_usual_variants_and_in_no_others)
{
    static const struct {
        const char *name, *family, *typed;
        bool is_found;
    } cases[] = {
        {"Seán O'Connor", "", "connor", true},
        {"Seán", "O’Connor", "sean connor", true},
        {"Seán O'Connor", "", "oconnor", true},
        {"Seán O'Connor", "", "onnor", false},
        {"Michael Schäfer", "", "Michael Schaefer", true},
        {"Michael", "Schäfer", "Schaef Michael", true},
        {"Jörg Bauer", "", "Joerg Bauer", true},
        {"Jörg Grünauer", "", "gruenauer", true},
        {"Joerg Müller", "", "Jörg Mueller", true},
        {"Uwe Mueller", "", "MÜLL", true},
        {"Uwe Mueller", "", "Mu\u0308ller", true},
        {"Manuel Muller", "", "Manuel Mueller", true},
        {"Manuel Muller", "", "Mueller Man", true},
        {"Søren Kierkegård", "", "Soeren Kierkegaard", true},
        {"muller@mail.example", "", "mueller@mail.example", true},
        {"mueller@mail.example", "", "müller@", true},
        {"Jolanda", "", "Joel", false},
        {"Joel", "", "Jol", false},
        {"أحمد منصور", "", "احمد منصور", true},
        {"فاطمه مصطفي", "", "فاطمة مصطفى", true},
        {"علي كريمي", "", "کریمی علی", true},
        {"محمد عبد الله حداد", "", "حداد عبدالله", true},
        {"محمد عبد الله حداد", "", "الله", true},
        {"عبدالله حداد", "", "عبد الله حداد", true},
        {"علی\u200cرضا", "", "علیرضا", true},
        {"سامر حداد", "", "داد", false},
        {"+966505550128", "", "٠٥٠٥٥٥٠١٢٨", true},
        {"۰۹۱۲ ۵۵۵ ۰۱۲۸", "", "+98 912 5550128", true},
        {"森川 健太", "", "森川健太", true},
        {"森川\u3000健太", "", "森川健", true},
        {"健太", "森川", "森川健太", true},
        {"健太 森川", "", "森川健太", true},
        {"石井美咲", "", "石井 美咲", true},
        {"石井美咲", "", "美咲 石井", true},
        {"石井美咲", "", "美咲", true},
        {"石井美咲", "", "井石", false},
        {"𠮷田 葵", "", "𠮷田葵", true},
        {"박서준", "", "박 서준", true},
        {"ジョン・スミス", "", "ジョンスミス", true},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF json = {0}, id = {0};

        strbuf_addf(&json, "[\"%s\",\"%s\"]", cases[i].name, cases[i].family);
        strbuf_addf(&id, "N%zuN", i);
        EVENT(id.data, "new", .json = json.data);
        if ((strstr(matches_of(cases[i].typed), id.data) != NULL) != cases[i].is_found)
            fail_msg("%s for %s finds \"%s\"", cases[i].typed, json.data,
                     matches_of(cases[i].typed));
    }
}

TEST(an_id_may_be_typed_in_arabic_digits)
{
    EVENT("SO-0417", "new");
    assert_string_equal(tracked_search("so-٠٠٤١٧")->similar.items[0].id, "SO-0417");
}

TEST(a_match_inside_a_name_leaves_room_for_the_names_that_begin_so)
{
    EVENT("A", "new", .json = "[\"林太郎\"]");
    for (int i = 0; i < 2 * SEARCH_MATCHES_MAX; i++)
        EVENT(format_text("B%d", i).text, "new", .json = "[\"小林葵\"]");
    assert_has(matches_of("林"), "A: Name; ");
}

TEST(an_exact_id_wins_and_a_whole_word_comes_before_any_number_of_longer_ones)
{
    EVENT("A", "new", .json = "[\"Mei Lin\"]");
    for (int i = 0; i < 2 * SEARCH_MATCHES_MAX; i++)
        EVENT(format_text("B%d", i).text, "new", .json = "[\"Eva Lindberg\"]");
    assert_has(tracked_text("lin", 0), "More than 50 orders match:\nA ");
    assert_has(matches_of("lin"), "A: Name; B99: Name; B98");
    EVENT("lin", "new");
    assert_string_equal(matches_of("lin"), "");
    assert_string_equal(tracked_story("lin")->id, "lin");
}

TEST(a_refused_order_is_found_behind_any_number_of_newer_namesakes)
{
    EVENT("A", "new", .json = "[\"Zoë Müller\"]");
    EVENT("A", "paid", .error = "no postcode");
    EVENT("A", "packed", .error = "no postcode");
    EVENT("other", "new", .json = "[\"Eva Berg\"]", .error = "no postcode");
    for (int i = 0; i < 2 * SEARCH_MATCHES_MAX; i++)
        EVENT(format_text("B%d", i).text, "new", .json = "[\"Inês Müller\"]");
    assert_has(matches_of("muller"), "A: Name; ");
    assert_has(matches_of("muller"), "B99: Name; ");
    assert_has(matches_of("mull"), "A: Name; ");
    assert_lacks(matches_of("muller"), "other");
    assert_int_equal(tracked_search("muller")->matches.count, SEARCH_MATCHES_MAX);
    assert_true(tracked_search("muller")->has_more_matches);
}

TEST(refused_and_then_overdue_orders_come_before_any_number_of_newer_namesakes)
{
    TRACKED_WITH(.fields = &fields, .waits.overdue_after = "1h");
    EVENT("refused", "new", AGO(HOURS(4)), .json = "[\"Zoë Müller\"]");
    EVENT("refused", "delivered", AGO(HOURS(4) - 1), .error = "no postcode");
    EVENT("late", "new", AGO(HOURS(3)), .json = "[\"Eva Müller\"]");
    EVENT("other", "new", AGO(HOURS(3)), .json = "[\"Eva Berg\"]");
    for (int i = 0; i < 2 * SEARCH_MATCHES_MAX; i++)
        EVENT(format_text("B%d", i).text, "new", .json = "[\"Inês Müller\"]");
    assert_has(tracked_text("muller", 0), "orders match:\nrefused ");
    assert_has(matches_of("muller"), "refused: Name; late: Name; B");
    assert_has(matches_of("mull"), "refused: Name; late: Name; B");
    assert_lacks(matches_of("muller"), "other");
    assert_has(tracked_text("muller", 0), "Name Zoë Müller   delivered was refused\n");
    assert_has(tracked_text("muller", 0), "Name Eva Müller   overdue\n");
    for (int i = 0; i < 2 * SEARCH_MATCHES_MAX; i++)
        EVENT(format_text("C%d", i).text, "new", AGO(HOURS(2)), .json = "[\"Jan Müller\"]");
    assert_has(matches_of("muller"), "refused: Name; C");
    assert_true(tracked_search("muller")->has_more_matches);
}

TEST(an_order_is_still_found_by_a_value_that_has_changed)
{
    EVENT("A", "new", .json = "[\"Eva Berg\"]");
    assert_string_equal(matches_of("berg"), "A: Name; ");
    EVENT("A", "paid", .json = "[\"Eva\\nDahl\",\"%*\"]");
    assert_string_equal(matches_of("berg"), "A: Name; ");
    assert_string_equal(matches_of("dahl"), "A: Name; ");
    assert_int_equal(tracked_search("%*")->related.count, 1);
    assert_int_equal(tracked_search("%")->related.count, 0);
}

TEST(a_long_value_and_a_long_search_are_cut_and_say_so)
{
    LOCAL_STRBUF value = {0}, json = {0};

    for (int i = 0; i < 300; i++)
        strbuf_adds(&value, "é");
    strbuf_addf(&json, "[\"%s\"]", value.data);
    EVENT("A", "new", .json = json.data);
    assert_has(tracked_text("A", 0), "éé…\n");
    assert_int_equal(tracked_search(value.data)->related.count, 1);
    assert_has(tracked_text(json.data, 0), "Only the first 255 bytes");
}

TEST(a_search_says_which_values_the_journal_lacks)
{
    EVENT("A", "new");
    assert_has(tracked_text("Eva", 0),
               "No order has the id \"Eva\". Name, Family, E-mail, Phone cannot be searched");
    EVENT("B", "new", .json = "[1,2,3]");
    assert_has(tracked_text("Eva", 0), ". Phone cannot be searched");
    EVENT("B", "paid", .json = "[1,2,3,4]");
    assert_has(tracked_text("Eva", 0), "1 order has no fields in the journal");
    EVENT("A", "paid", .json = "[1]");
    assert_lacks(tracked_text("Eva", 0), "events_payload");
}

TEST(an_action_takes_neither_a_number_nor_a_part_for_the_id)
{
    LOCAL_PLAN plan = {.kind = ACTION_CLOSED};
    LOCAL_PLAN_PREVIEW preview = {0};
    struct err e = {0};

    EVENT("A", "new", .number = "N-7", .part = "P-1");
    tracked_take();
    assert_int_equal(plan_order(&plan, tracked.stored.store, "A", 0, &preview, &e), 0);
    assert_int_equal(plan_order(&plan, tracked.stored.store, "n-7", 0, &preview, &e), -1);
    assert_int_equal(plan_order(&plan, tracked.stored.store, "P-1", 0, &preview, &e), -1);
    assert_non_null(strstr(e.text, "order A"));
}
