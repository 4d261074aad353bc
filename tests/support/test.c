#include "support/test.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MAX_TESTS 200

static struct CMUnitTest tests[MAX_TESTS];
static size_t count;
static CMFixtureFunction each_set_up, each_tear_down, all_set_up, all_tear_down;

void test_add(const char *name, CMUnitTestFunction test)
{
    assert_true(count < MAX_TESTS);
    tests[count++] = (struct CMUnitTest){name, test, each_set_up, each_tear_down, NULL};
}

void test_each(CMFixtureFunction set_up, CMFixtureFunction tear_down)
{
    each_set_up = set_up;
    each_tear_down = tear_down;
}

void test_all(CMFixtureFunction set_up, CMFixtureFunction tear_down)
{
    all_set_up = set_up;
    all_tear_down = tear_down;
}

/* Returns false if the pattern matches no test. */
static bool choose(const char *pattern, bool *is_chosen)
{
    bool has_matched = false;

    for (size_t i = 0; i < count; i++) {
        if (fnmatch(pattern, tests[i].name, 0) == 0)
            is_chosen[i] = has_matched = true;
    }
    if (!has_matched)
        fprintf(stderr, "TEST_NAMES: no test is named %s\n", pattern);
    return has_matched;
}

/* The filter of cmocka takes only one pattern, and passes if that matches nothing. */
static int keep_only(const char *patterns)
{
    bool is_chosen[MAX_TESTS] = {0};
    bool all_match = true;
    char *copy = strdup(patterns);
    size_t kept = 0;

    assert_non_null(copy);
    for (char *pattern = strtok(copy, " "); pattern; pattern = strtok(NULL, " "))
        all_match &= choose(pattern, is_chosen);
    free(copy);
    for (size_t i = 0; i < count; i++) {
        if (is_chosen[i])
            tests[kept++] = tests[i];
    }
    count = kept;
    return all_match && count > 0 ? 0 : -1;
}

int run_all_tests(void)
{
    const char *patterns = getenv("TEST_NAMES");

    if (patterns && *patterns && keep_only(patterns) < 0)
        return 1;
    return _cmocka_run_group_tests("tests", tests, count, all_set_up, all_tear_down);
}

[[gnu::weak]] int main(void)
{
    return run_all_tests();
}
