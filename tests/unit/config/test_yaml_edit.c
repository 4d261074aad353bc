#include "config/yaml_edit.h"

#include <string.h>

#include "support/test.h"

static const char *const path[] = {"a", "b", "done", NULL};

static void add_with_newline(struct strbuf *out, const char *text, const char *newline)
{
    for (; *text; text++)
        strbuf_add(out, *text == '\n' ? newline : text, *text == '\n' ? strlen(newline) : 1);
}

/* Without lists, it removes the key. */
static int edit(struct strbuf *text, const char *before, const char *after, struct err *e)
{
    struct trace_names from = {0}, to = {0};
    int rc;

    trace_names_split(&from, before);
    trace_names_split(&to, after);
    rc = after ? yaml_edit_list(text, path, &from, &to, e) : yaml_edit_remove(text, path, e);
    trace_names_release(&from);
    trace_names_release(&to);
    return rc;
}

static void check(const char *given, const char *before, const char *after, const char *expected)
{
    static const char *const newlines[] = {"\n", "\r\n", "\r"};

    for (size_t i = 0; i < (strchr(given, '\n') ? 3U : 1U); i++) {
        LOCAL_STRBUF text = {0}, wanted = {0};
        struct err e = {0};

        add_with_newline(&text, given, newlines[i]);
        add_with_newline(&wanted, expected, newlines[i]);
        edit(&text, before, after, &e);
        assert_string_equal(strbuf_text(&text), strbuf_text(&wanted));
        assert_string_equal(e.text, "");
    }
}

TEST(a_new_key_follows_the_last_one_with_its_indentation)
{
    check("# Größe 配達 😀\na:\n    b:\n        x: é  # why\n    # about c\n    c: 1\n", "", "p",
          "# Größe 配達 😀\na:\n    b:\n        x: é  # why\n        done: [p]\n    # about c\n    "
          "c: 1\n");
    check("a:\n b:\n  x:\n  - 1\n  - 2\n\nz: 1", "", "p",
          "a:\n b:\n  x:\n  - 1\n  - 2\n  done: [p]\n\nz: 1");
    check("a:\n b:\n  x: |\n   text\n\n c: 1\n", "", "p",
          "a:\n b:\n  x: |\n   text\n  done: [p]\n\n c: 1\n");
    check("a:\n b:\n  x: 1", "", "p", "a:\n b:\n  x: 1\n  done: [p]");
    check("z: &n 1\na:\n b:\n  x: *n\n", "", "p", "z: &n 1\na:\n b:\n  x: *n\n  done: [p]\n");
}

TEST(missing_sections_are_added)
{
    check("", "", "p", "a:\n  b:\n    done: [p]\n");
    check("# nothing\n", "", "p", "# nothing\na:\n  b:\n    done: [p]\n");
    check("---\nz: 1\n...\n", "", "p", "---\nz: 1\na:\n  b:\n    done: [p]\n...\n");
    check("a:\n  b:  # empty\n  c:\n", "", "p", "a:\n  b:  # empty\n    done: [p]\n  c:\n");
    check("a:\n  b: ~\n", "", "p", "a:\n  b: {done: [p]}\n");
    check("a:\na:\n  b: {}\n", "", "", "a:\na:\n  b: {done: []}\n");
}

TEST(flow_style_stays_flow_style)
{
    check("a:\n  b: {x: 1}  # c\n", "", "p, q", "a:\n  b: {x: 1, done: [p, q]}  # c\n");
    check("{\"a\": {\"c\": 1, }}", "", "p", "{\"a\": {\"c\": 1, b: {done: [p]}, }}");
    check("a: {b: {x: &n 1, z: *n}}", "", "p", "a: {b: {x: &n 1, z: *n, done: [p]}}");
    check("a: {b: {done: [p, 'q', r]}}", "p, q, r", "q", "a: {b: {done: ['q']}}");
    check("a: {b: {done: [p]}}", "p", "", "a: {b: {done: []}}");
    check("a: {b: {done: [\n  p,\n  q,  # why\n ]}}\n", "p, q", "q, r",
          "a: {b: {done: [\n  q, r,  # why\n ]}}\n");
}

TEST(a_list_of_lines_keeps_its_comments)
{
    check("a:\n b:\n  done:\n   - p # one\n   - q\n   - r # three\n", "p, q, r", "r, s",
          "a:\n b:\n  done:\n   # one\n   - r # three\n   - s\n");
    check("a:\n b:\n  done: # c\n  - p\n  x: 1\n", "p", "", "a:\n b:\n  done: [] # c\n  x: 1\n");
}

TEST(a_list_in_one_text_stays_a_text)
{
    check("a:\n b:\n  done: p, q # c\n", "p, q", "q, r", "a:\n b:\n  done: \"q, r\" # c\n");
    check("a:\n b:\n  done: \"\"\n", "", "p", "a:\n b:\n  done: p\n");
}

TEST(a_status_stays_text)
{
    check("a: {b: {}}", "", "no, x: ] #, 7", "a: {b: {done: [\"no\", \"x: ] #\", \"7\"]}}");
}

TEST(a_key_is_removed_with_its_line_or_its_comma)
{
    check("a:\n b:\n  # c\n  done: p # d\n  x: 1\n", NULL, NULL, "a:\n b:\n  # c\n  x: 1\n");
    check("a: {b: {done: p, x: 1}}", NULL, NULL, "a: {b: {x: 1}}");
    check("a: {b: {x: 1, done: p}}", NULL, NULL, "a: {b: {x: 1}}");
    check("a: {c: 1}", NULL, NULL, "a: {c: 1}");
}

TEST(what_two_topics_share_or_somebody_has_changed_is_not_edited)
{
    static const char *const cases[][2] = {{"a: {b: &t {x: 1}, c: *t}", "an alias"},
                                           {"a: {c: &t {x: 1}, b: *t}", "an alias"},
                                           {"a: {b: {done: [q]}}", "somebody else"}};

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF text = {0};
        struct err e = {0};

        strbuf_adds(&text, cases[i][0]);
        assert_int_equal(edit(&text, "", "p", &e), -1);
        assert_non_null(strstr(e.text, cases[i][1]));
    }
}
