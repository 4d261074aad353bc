#include <stdlib.h>

#include "support/test.h"
#include "tracker/trace/group_name.h"

TEST(only_parts_that_a_program_has_made_up_are_left_out)
{
    static const char *const cases[][2] = {
        {"anonymous.6513270e-269e-4d37-b2a7-4de452e6b438", "anonymous.*"},
        {"cache6513270E-269E-4D37-B2A7-4DE452E6B438-retry-0", "cache*-retry-0"},
        {"6513270e269e4d37b2a74de452e6b438_mail", "*_mail"},
        {"mail-3f4e8a1b9c2d", "mail-*"},
        {"mail-7d9f8b6c5-x7k2p", "mail-*"},
        {"mail-5576984457-bcdfg.eu", "mail-*.eu"},
        {"mail-1798329600000", "mail-*"},
        {"6513270e-269e-4d37-b2a7-4de452e6b438", NULL},
        {"billing-1", NULL},
        {"billing-v2", NULL},
        {"billing-20261227", NULL},
        {"billing-20261227-north", NULL},
        {"billing-123456789012", NULL},
        {"shipping-europe01-north", NULL},
        {"", NULL},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        char *pattern = group_name_pattern(cases[i][0]);

        assert_string_equal(pattern ? pattern : "none", cases[i][1] ? cases[i][1] : "none");
        free(pattern);
    }
}
