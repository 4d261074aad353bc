#include "record/letters/cause_shape.h"

#include <string.h>

#include "support/test.h"

TEST(quoted_values_and_whole_objects_are_hidden)
{
    static const char *const cases[][2] = {
        {"No zone for city 'Rio de Janeiro'", "No zone for city '#'"},
        {"Can't verify 'Pat O'Example' in \"Évry\"", "Can't verify '#' in \"#\""},
        {"Keine Zone für „Köln“", "Keine Zone für „#“"},
        {"field 'city' has the bad value 'lyon'", "field 'city' has the bad value '#'"},
        {"cannot ship Order(id=#, to=Address[city=Bonn]): too heavy",
         "cannot ship Order(#): too heavy"},
        {"bad order '{\"to\":{\"city\":\"Bonn\"}}'", "bad order '{#}'"},
        {"bad order {'to': {'city': 'Bo", "bad order {#}"},
    };
    char shape[CAUSE_SIZE];

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        cause_shape(shape, cases[i][0]);
        assert_string_equal(shape, cases[i][1]);
    }
}

TEST(what_names_the_fault_stays)
{
    static const char *const cases[] = {
        "KeyError: 'postcode'",
        "null value in column \"city\"",
        "the bank says \"Card has expired\"",
        "refused with 'OUT_OF_STOCK'",
        "Cannot invoke \"String.length()\" because \"shipTo\" is null",
        "# Bad Request: \"{\"error\":\"fraud\"}\"",
        "the customer's bank doesn't answer (timeout)",
        "an open quote '",
        "",
    };
    char shape[CAUSE_SIZE];

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        cause_shape(shape, cases[i]);
        assert_string_equal(shape, cases[i]);
    }
}

TEST(causes_that_were_cut_at_different_places_have_one_shape)
{
    static const char *const beginnings[] = {"city 'Ulm' ", "city 'Clermont-Ferrand' "};
    char shapes[2][CAUSE_SIZE];

    for (size_t i = 0; i < 2; i++) {
        char cause[CAUSE_SIZE] = "";

        memset(cause, 'x', sizeof(cause) - 1);
        memcpy(cause, beginnings[i], strlen(beginnings[i]));
        cause_shape(shapes[i], cause);
    }
    assert_string_equal(shapes[0], shapes[1]);
}
