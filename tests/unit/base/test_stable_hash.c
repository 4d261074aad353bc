#include <string.h>

#include "base/stable_hash.h"
#include "support/test.h"

/* Version 0.3.0 computed these values, and users have stored such values. If a test here fails,
 * change the code back: never change a value. */

TEST(texts_have_the_hashes_that_released_versions_stored)
{
    static const struct {
        const char *text;
        uint64_t hash;
    } cases[] = {
        {"", UINT64_C(0xe220a8397b1dcdaf)},
        {"a", UINT64_C(0x73d026225225d7b2)},
        {"orders", UINT64_C(0x41c56635546aad7d)},
        {"12345678", UINT64_C(0xccb9e6072c8a6f36)},
        {"ORD-2026-000118", UINT64_C(0xda980feefdb4f4ef)},
        {"{\"order_id\":\"\xc3\xa9\xff\"}", UINT64_C(0xcb90e2b715cfc75e)},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_int_equal(stable_hash(0, cases[i].text, strlen(cases[i].text)), cases[i].hash);
}

TEST(a_hash_continues_an_earlier_one_as_in_released_versions)
{
    assert_int_equal(stable_hash(stable_hash(0, "key", 3), "value", 5),
                     UINT64_C(0x82306e0d545d920d));
}

TEST(numbers_have_the_hashes_that_released_versions_stored)
{
    assert_int_equal(stable_hash_number(0), UINT64_C(0xe220a8397b1dcdaf));
    assert_int_equal(stable_hash_number(1797818533643), UINT64_C(0xda3e60c598d89063));
}
