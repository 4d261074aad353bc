#include "actions/one_group.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/utf8.h"
#include "journal/state_file.h"
#include "support/test.h"
#include "support/traced_shop.h"

#define JOURNALS 3

static char folder[32];
static char paths[JOURNALS][64];
static struct found_journal journals[JOURNALS];
static struct err e;

static int set_up(void **)
{
    utf8_copy(folder, sizeof(folder), "/tmp/one_group.XXXXXX");
    assert_non_null(mkdtemp(folder));
    for (int i = 0; i < JOURNALS; i++) {
        snprintf(paths[i], sizeof(paths[i]), "%s/%c.events", folder, 'a' + i);
        journals[i].path = paths[i];
    }
    return 0;
}

static const char *state_path(int journal)
{
    static char path[80];

    snprintf(path, sizeof(path), "%s/%c.events.state", folder, 'a' + journal);
    return path;
}

static int tear_down(void **)
{
    for (int i = 0; i < JOURNALS; i++)
        unlink(state_path(i));
    return rmdir(folder);
}

EACH_TEST(set_up, tear_down)

static void start_tracker(int journal, const char *group, const char *cluster)
{
    struct checkpoint state = {0};

    checkpoint_set_group(&state, group);
    checkpoint_set_cluster(&state, cluster);
    assert_int_equal(state_file_write(paths[journal], &state, &e), 0);
    checkpoint_release(&state);
}

static const char *objection(size_t count)
{
    e = (struct err){0};
    if (one_group_check(&(struct found_journals){.items = journals, .count = count}, &e) == 0)
        return "";
    assert_int_equal(e.kind, ERR_USAGE);
    return e.text;
}

TEST(trackers_that_know_less_do_not_contradict_the_others)
{
    start_tracker(1, "billing", "");
    start_tracker(2, "billing", "eu");
    assert_string_equal(objection(3), "");
}

TEST(another_group_is_refused_with_both_journals)
{
    start_tracker(1, "billing", "eu");
    start_tracker(2, "mail", "eu");
    assert_has(objection(3), "only one consumer group, but ");
    assert_has(e.text, "/b.events belongs to billing, and ");
    assert_has(e.text, "/c.events to mail; start a monitor for each");
}

TEST(the_same_group_in_another_cluster_is_refused)
{
    start_tracker(0, "billing", "eu");
    start_tracker(1, "billing", "");
    start_tracker(2, "billing", "us");
    assert_has(objection(3), "only one Kafka cluster");
}

TEST(a_trace_is_accepted_only_by_itself)
{
    start_tracker(0, CHECKPOINT_TRACE, "eu");
    start_tracker(1, CHECKPOINT_TRACE, "eu");
    assert_string_equal(objection(1), "");
    assert_has(objection(2), "a trace cannot read other journals");
}

TEST(a_damaged_state_file_matters_only_among_several)
{
    FILE *empty = fopen(state_path(0), "we");

    assert_non_null(empty);
    assert_int_equal(fclose(empty), 0);
    assert_string_equal(objection(1), "");
    assert_has(objection(2), "cannot be compared");
}

TEST(journals_beyond_the_limit_are_not_left_out_silently)
{
    assert_int_equal(one_group_check(&(struct found_journals){.left_out = 1}, &e), -1);
}
