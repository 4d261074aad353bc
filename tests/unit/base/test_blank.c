#include "base/blank.h"

#include <stdio.h>
#include <string.h>

#include "base/json_reader.h"
#include "base/list.h"
#include "history/summary/wait_group.h"
#include "order/status/status_path.h"
#include "order/status/status_words.h"
#include "support/test.h"

static const char *const pasted[] = {" ",      "\u00a0", "\u202f", "\u2009", "\u3000",
                                     "\u200b", "\u200e", "\u2060", "\ufeff", " \u00ad\u00a0 "};

#define PASTED_COUNT (sizeof(pasted) / sizeof(*pasted))

/* Returns the text at the last path of the list; NULL if there is none. */
static const char *find_last(const char *json, const char *paths)
{
    static char found[20];
    struct arena arena = {0};
    const struct json_node *n = NULL;
    struct json_tree tree;

    assert_non_null(json_tree_read(&tree, json, strlen(json), JSON_ANY, 10, &arena, NULL));
    for (struct json_path path; json_path_next(&paths, &path);)
        n = json_tree_find(tree.root, &path);
    if (n)
        snprintf(found, sizeof(found), "%.*s", (int)n->text_len, n->text);
    arena_release(&arena);
    return n ? found : NULL;
}

TEST(a_pasted_blank_around_an_element_of_a_list_or_a_path_does_not_count)
{
    for (size_t i = 0; i < PASTED_COUNT; i++) {
        LOCAL_STRBUF list = {0};

        strbuf_addf(&list, "%sa%s,%sb.c%s", pasted[i], pasted[i], pasted[i], pasted[i]);
        assert_true(list_has(list.data, "a"));
        assert_true(list_has(list.data, "b.c"));
        assert_string_equal(find_last("{\"b\":{\"c\":\"7\"}}", list.data), "7");
    }
}

TEST(a_pasted_blank_changes_neither_a_status_nor_a_kind)
{
    static const char json[] = "{\"paid\":true}";
    struct arena arena = {0};
    struct json_tree tree;

    assert_non_null(json_tree_read(&tree, json, strlen(json), JSON_ANY, 10, &arena, NULL));
    for (size_t i = 0; i < PASTED_COUNT; i++) {
        LOCAL_STRBUF paths = {0}, statuses = {0};

        strbuf_addf(&paths, "state,%sflag:paid", pasted[i]);
        assert_string_equal(status_path_read(paths.data, tree.root, &arena), "paid");
        strbuf_addf(&statuses, "paid, picked%sup", pasted[i]);
        assert_true(status_is_listed(statuses.data, "picked up"));
    }
    assert_int_equal(kind_key("by\u00a0card", strlen("by\u00a0card")),
                     kind_key("by card", strlen("by card")));
    arena_release(&arena);
}

TEST(a_member_whose_name_really_has_such_a_blank_is_still_found)
{
    assert_string_equal(find_last("{\"\ufeffid\":\"7\"}", "\ufeffid"), "7");
    assert_string_equal(find_last("{\"Order\u00a0ID\u00a0\":\"7\"}", "x, Order\u00a0ID\u00a0"),
                        "7");
    assert_null(find_last("{\"\ufeffid\":\"7\"}", "id"));
}

TEST(letters_and_broken_characters_are_no_blanks)
{
    static const char *const texts[] = {"\u00e0", "\u2714\ufe0f", "\xa0", "\xc2", "\t"};

    for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++) {
        assert_int_equal(blank_at_start(texts[i], strlen(texts[i])), 0);
        assert_int_equal(blank_at_end(texts[i], strlen(texts[i])), 0);
    }
}
