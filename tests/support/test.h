#pragma once

/* cmocka without a list of tests: each test is written once.
 *
 *     TEST(an_order_without_items_is_refused)
 *     {
 *         assert_...
 *     }
 *
 * The tests of a program run in the order in which they are written. With the variable
 * TEST_NAMES, a program runs only the tests that have one of these names. The names are separated
 * by spaces, and may have the wildcards of the shell. A name that matches no test is a failure. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#define CMOCKA_DISABLE_DEPRECATION_WARNINGS /* cmocka 1 lacks the names that cmocka 2 prefers */
#include <cmocka.h>
#undef stop /* cmocka 2 has this macro, and our code has such functions */

/* `state` is that of cmocka. */
#define TEST(name)                                    \
    static void name(void **state);                   \
    [[gnu::constructor]] static void add_##name(void) \
    {                                                 \
        test_add(#name, name);                        \
    }                                                 \
    static void name([[maybe_unused]] void **state)

/* Functions that run before and after each of the tests below it, up to the next EACH_TEST. Both
 * may be NULL. */
#define EACH_TEST(set_up, tear_down)  \
    TEST_AT_START(__LINE__)           \
    {                                 \
        test_each(set_up, tear_down); \
    }

/* Functions that run once, before the first and after the last test of the program. */
#define ALL_TESTS(set_up, tear_down) \
    TEST_AT_START(__LINE__)          \
    {                                \
        test_all(set_up, tear_down); \
    }

#define TEST_AT_START(line)  TEST_AT_START_(line)
#define TEST_AT_START_(line) [[gnu::constructor]] static void at_start_##line(void)

/* Runs the tests. Returns how many have failed. A program that has more to do than this defines a
 * main of its own. */
int run_all_tests(void);

void test_add(const char *name, CMUnitTestFunction test);
void test_each(CMFixtureFunction set_up, CMFixtureFunction tear_down);
void test_all(CMFixtureFunction set_up, CMFixtureFunction tear_down);
