#include "history/summary/cause_hint.h"

#include "support/test.h"

#define ERROR "answered 422: {\"field\":\"city\",\"msg\":\"zone 7 has no Bern\"}"

static bool has_hint(const char *cause, const char *id)
{
    const struct selectable refusal = {.id = "A",
                                       .reason = RECORD_PROCESS,
                                       .error = ERROR,
                                       .wording = ERROR,
                                       .summary = "city: zone 7 has no #",
                                       .summary_key = "city: zone # has no #"};
    const struct selection s = {.values[SELECT_CAUSE] = SELECTION_OF(cause),
                                .values[SELECT_ORDER] = SELECTION_OF(id)};
    struct cause_hint hint = {0};
    LOCAL_STRBUF text = {0};

    cause_hint_add(&hint, &s, &refusal);
    cause_hint_add(&hint, &s, &refusal);
    cause_hint_write(&hint, &s, "", &text);
    arena_release(&hint.arena);
    if (text.len > 0)
        assert_non_null(strstr(text.data, "use --summary 'city: zone # has no #'\n"));
    return text.len > 0;
}

TEST(each_form_in_which_lists_show_a_cause_leads_to_its_summary)
{
    assert_true(has_hint("city: zone # has no #", "A"));
    assert_true(has_hint("city: zone 7 has no #", "A"));
    assert_true(has_hint("city: zone # has no Bern", "A"));
    assert_true(has_hint("city: zone 7 has no Bern", "A"));
    assert_true(has_hint("PROCESS: city: zone 7 has no Bern", "A"));
    assert_true(has_hint("city: zone", "A"));
}

TEST(there_is_no_hint_if_the_text_selects_or_is_about_something_else)
{
    assert_false(has_hint("has no Bern", "A"));
    assert_false(has_hint("city: zone 7 has no Basel", "A"));
    assert_false(has_hint("city: zone", "B"));
}
