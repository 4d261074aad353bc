#include <fcntl.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/mem.h"
#include "producer/input/order_file.h"
#include "support/test.h"
#include "support/valid_order.h"

#define COUNT(list) (sizeof(list) / sizeof((list)[0]))
#define WALL_MS     INT64_C(1795367071402)

struct fixture {
    char path[64];
    struct order_file *file;
    struct produce_input input;
    struct produce_item item;
    struct err e;
};

static struct order_format builtin;
static struct order_format any; /* JSON needs no id */
static const struct order_format *format;

static int set_up(void **state)
{
    struct fixture *f = mem_alloc(sizeof(*f));
    int fd;

    strcpy(f->path, "/tmp/test_order_file.XXXXXX");
    fd = mkstemp(f->path);
    assert_true(fd >= 0);
    close(fd);
    *state = f;
    builtin = order_format_make(ORDER_BUILTIN, NULL);
    any = order_format_make(ORDER_JSON, NULL);
    format = &any;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    order_file_close(f->file);
    unlink(f->path);
    free(f);
    return 0;
}

static void write_text(struct fixture *f, const char *text, size_t len)
{
    FILE *file = fopen(f->path, "we");

    assert_int_equal(fwrite(text, 1, len, file), len);
    fclose(file);
}

static void open_text(struct fixture *f, const char *text, size_t len, size_t max_bytes)
{
    write_text(f, text, len);
    f->file = order_file_open("producer", f->path, format, max_bytes, &f->e);
    if (!f->file)
        fail_msg("%s", f->e.text);
    f->input = f->file->input;
}

/* Opens standard input as a pipe; returns the end to write to. */
static int open_pipe(struct fixture *f)
{
    int saved = dup(STDIN_FILENO);
    int ends[2];

    assert_int_equal(pipe(ends), 0);
    dup2(ends[0], STDIN_FILENO);
    close(ends[0]);
    f->file = order_file_open("producer", "-", format, 1000, &f->e);
    f->input = f->file->input;
    dup2(saved, STDIN_FILENO);
    close(saved);
    return ends[1];
}

static void close_file(struct fixture *f)
{
    order_file_close(f->file);
    f->file = NULL;
    f->e = (struct err){0};
}

static enum produce_next next(struct fixture *f)
{
    return f->input.next(f->input.self, WALL_MS, &f->item, &f->e);
}

static void assert_item(struct fixture *f, const char *value, size_t len)
{
    assert_int_equal(next(f), PRODUCE_ITEM);
    assert_int_equal(f->item.value_len, len);
    assert_memory_equal(f->item.value, value, len);
}

EACH_TEST(set_up, tear_down)

TEST(each_line_is_one_order_with_its_bytes_unchanged)
{
    static const char text[] = "  {\"a\": 1}\t\r\n\xff\0x\nlast";
    struct fixture *f = *state;

    open_text(f, text, sizeof(text) - 1, 1000);
    assert_item(f, "  {\"a\": 1}\t\r", 12);
    assert_item(f, "\xff\0x", 3);
    assert_item(f, "last", 4); /* without a newline at the end */
    assert_int_equal(next(f), PRODUCE_END);
    assert_int_equal(next(f), PRODUCE_END);
}

TEST(the_key_is_the_order_id_when_there_is_one)
{
    static const char text[] = VALID_ORDER "\nbroken\n{\"sequence\":1}\n";
    struct fixture *f = *state;

    format = &builtin;
    open_text(f, text, sizeof(text) - 1, 1000);
    assert_int_equal(next(f), PRODUCE_ITEM);
    assert_int_equal(f->item.key_len, 3);
    assert_memory_equal(f->item.key, "o-1", 3);
    assert_int_equal(f->item.timestamp_ms, INT64_C(1795367070000)); /* the order's own timestamp */
    for (int i = 0; i < 2; i++) {
        assert_int_equal(next(f), PRODUCE_ITEM);
        assert_null(f->item.key);
        assert_int_equal(f->item.timestamp_ms, WALL_MS);
    }
}

TEST(blank_lines_are_skipped_and_counted_as_lines)
{
    static const char text[] = "\n\r\n{}\n \t \r\n\n\xef\xbb\xbftwo\n\n \r\n";
    struct fixture *f = *state;

    open_text(f, text, sizeof(text) - 1, 1000);
    assert_item(f, "{}", 2);
    assert_int_equal(f->item.position, 3);
    assert_item(f, "\xef\xbb\xbftwo", 6); /* only a mark at the start is dropped */
    assert_int_equal(f->item.position, 6);
    assert_int_equal(next(f), PRODUCE_END);
    assert_int_equal(f->file->items, 2);
    assert_int_equal(f->file->lines, 8);
}

TEST(a_byte_order_mark_at_the_start_is_dropped)
{
    static const char text[] = "\xef\xbb\xbf" VALID_ORDER "\n\xef\xbb\xbf";
    struct fixture *f = *state;

    format = &builtin;
    open_text(f, text, sizeof(text) - 1, 1000);
    assert_item(f, VALID_ORDER, sizeof(VALID_ORDER) - 1);
    assert_int_equal(f->item.key_len, 3);
    assert_int_equal(f->file->not_orders, 0);
}

TEST(a_file_with_nothing_but_a_mark_is_empty)
{
    struct fixture *f = *state;

    open_text(f, "\xef\xbb\xbf\r\n", 5, 1000);
    assert_int_equal(next(f), PRODUCE_END);
}

TEST(marked_utf16_becomes_utf8)
{
    static const struct {
        const char *text;
        size_t len;
        const char *expected;
    } cases[] = {
        {"\xff\xfe{\0}\0\n\0", 8, "{}"},
        {"\xfe\xff\0{\0}\0\n", 8, "{}"},
        {"\xff\xfe\xe9\0\xac\x20\x3d\xd8\x00\xde", 10, "\xc3\xa9\xe2\x82\xac\xf0\x9f\x98\x80"},
        {"\xff\xfe", 2, ""},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < COUNT(cases); i++) {
        struct strbuf all = {0};

        open_text(f, cases[i].text, cases[i].len, 1000);
        while (next(f) == PRODUCE_ITEM) {
            if (all.len)
                strbuf_addc(&all, '\n');
            strbuf_add(&all, f->item.value, f->item.value_len);
        }
        assert_int_equal(f->e.kind, ERR_NONE);
        assert_string_equal(strbuf_text(&all), cases[i].expected);
        strbuf_release(&all);
        close_file(f);
    }
}

TEST(another_wide_encoding_or_damaged_utf16_is_named_before_any_order_is_sent)
{
    static const struct {
        const char *text;
        size_t len;
        const char *error;
    } cases[] = {
        {"{\0}\0\n\0", 6, "iconv -f UTF-16LE -t UTF-8"},
        {"\0{\0}\0\n", 6, "iconv -f UTF-16BE -t UTF-8"},
        {"\xff\xfe\0\0{\0\0\0}\0\0\0", 12, "iconv -f UTF-32 -t UTF-8"},
        {"\0\0\xfe\xff\0\0\0{\0\0\0}", 12, "iconv -f UTF-32 -t UTF-8"},
        {"\0\0\0{\0\0\0}", 8, "iconv -f UTF-32BE -t UTF-8"},
        {"{\0\0\0}\0\0\0", 8, "iconv -f UTF-32LE -t UTF-8"},
        {"\xff\xfe{\0}\0\n\0\x3d\xd8z\0", 12, "damaged at byte 9"},
        {"\xff\xfe{\0}\0\n", 7, "damaged at byte 7"},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < COUNT(cases); i++) {
        write_text(f, cases[i].text, cases[i].len);
        assert_null(order_file_open("producer", f->path, format, 1000, &f->e));
        assert_non_null(strstr(f->e.text, cases[i].error));
    }
}

/* Each text has the orders {"a":1} and {"b":[2,{}]}, or fewer. */
TEST(orders_of_other_json_texts_become_one_line_each)
{
    static const char *const texts[] = {
        "[{\"a\":1},{\"b\":[2,{}]}]",
        "\xef\xbb\xbf[\r\n  {\r\n    \"a\": 1\r\n  },\r\n  {\"b\": [2, {}]}\r\n]\r\n",
        "\n[\n{\"a\":1}\n,\n{\"b\":[2,{}]}\n]",
        "{\n\"a\": 1\n}\n{\n\"b\": [2,\n{\n}\n]\n}\n",
        "{\"a\":1}\r{\"b\":[2,{}]}\r",
        "{\"a\":1}{\"b\":[2,{}]}",
        "{\"a\":1},\n{\"b\":[2,{}]},\n",
        "[\n{\"a\":1}\n{\"b\":[2,{}]},\n]",
        "[{\"a\":1}]\n[]\n[{\"b\":[2,{}]}]\n",
        "[]",
        "[\n{\"a\":1}\n]",
    };
    static const char *const orders[] = {"{\"a\":1}", "{\"b\":[2,{}]}"};
    struct fixture *f = *state;

    for (size_t i = 0; i < 2 * COUNT(texts); i++) {
        const char *text = texts[i / 2];
        size_t len = strlen(text);
        size_t count = 0;

        if (i % 2 == 0) {
            open_text(f, text, len, 1000);
        } else {
            int writer = open_pipe(f);

            assert_int_equal(write(writer, text, len), len);
            assert_int_equal(next(f), PRODUCE_NOTHING_YET); /* there may be an error at its end */
            close(writer);
        }
        for (; next(f) == PRODUCE_ITEM; count++) {
            assert_int_equal(f->item.value_len, strlen(orders[count]));
            assert_memory_equal(f->item.value, orders[count], f->item.value_len);
            assert_int_equal(f->item.position, count + 1);
        }
        assert_int_equal(f->e.kind, ERR_NONE);
        assert_int_equal(count, !strstr(text, "a") ? 0 : strstr(text, "b") ? 2 : 1);
        close_file(f);
    }
}

TEST(a_text_with_an_error_is_refused_before_the_first_order)
{
    static const struct {
        const char *text;
        const char *why;
    } cases[] = {
        {"[{\"a\":1},\n {\"a\":", "line 2, column 2: the order that begins here is cut off"},
        {"\n[{\"a\":1}\n", "line 3, column 1: the text ends inside of an array"},
        {"[{\"a\":1},\n{\"a\":2}\n", "line 3, column 1: the text ends inside of an array"},
        {"[{\"a\":1},\n7]", "line 2, column 1: expected a JSON object"},
        {"{\n\"\xc3\xa9\": 1,\n}\n", "line 3, column 1: expected a member's name, got '}'"},
        {"{\n\"\xc3\xa9\": x\n}\n", "line 2, column 6: expected a value, got 'x'"},
        {"{\n\"a\": \"\xe9\"\n}\n", "line 2, column 7: invalid UTF-8: if the file has an older"},
        {"id;total\n1;5\n", "line 1: this is not JSON: convert it first"},
        {"id;total\n1;5\n", "Miller converts it: mlr --icsv --ifs ';' --o"},
        {"id;total\n1;1.214\n", "follow docs/reference/paths.md#local-amounts-and-times"},
        {"id,total\n1,5\n", "mlr --icsv --ojsonl skip-trivial-records then put '"},
        {"{\"index\":{\"_id\":1}}\n" VALID_ORDER "\n", "this is Elasticsearch's bulk form"},
        {"{\"create\":{}}\n" VALID_ORDER "\n", "this is Elasticsearch's bulk form"},
        {"id;total\r1;5\r", "line 1: this is not JSON: convert it first"},
        {"<?xml version=\"1.0\"?>", "line 1: this is not JSON: convert it first"},
        {"orders:\n- id: 1\n", "line 1: this is not JSON: convert it first"},
        {"{\"count\":1,\"orders\":[" VALID_ORDER "]}\n", "the orders are in a list inside of an"},
        {"{\n\"orders\":[" VALID_ORDER "]}", "take them out, as with jq -c '.\"orders\"[]'"},
        {"{\"data\":{\"nodes\":[" VALID_ORDER "]}}", "jq -c '.\"data\".\"nodes\"[]'"},
        {"{\"hits\":{\"total\":1,\"hits\":[{\"_id\":1,\"_source\":" VALID_ORDER "}]}}",
         "jq -c '.\"hits\".\"hits\"[].\"_source\"'"},
        {"[{\"orders\":[" VALID_ORDER "]}]", "jq -c '.[].\"orders\"[]'"},
        {"\x1f\x8b\x08 and more", "line 1: this is not JSON: convert it first"},
    };
    struct fixture *f = *state;

    format = &builtin;
    for (size_t i = 0; i < COUNT(cases); i++) {
        size_t len = strlen(cases[i].text);
        int writer;

        write_text(f, cases[i].text, len);
        assert_null(order_file_open("producer", f->path, &builtin, 1000, &f->e));
        if (!strstr(f->e.text, cases[i].why))
            fail_msg("%s: %s", cases[i].text, f->e.text);
        assert_int_equal(err_exit_status(&f->e), 1);
        writer = open_pipe(f);
        assert_int_equal(write(writer, cases[i].text, len), len);
        close(writer);
        assert_int_equal(next(f), PRODUCE_FAILED);
        assert_non_null(strstr(f->e.text, cases[i].why));
        close_file(f);
    }
}

TEST(the_commas_of_json_in_other_text_do_not_make_it_csv)
{
    static const char quoted[] =
        "the JSON is inside of a string: take it out, as with jq -r . FILE";
    static const char other[] = "convert it first, to a JSON object for each order";
    static const char csv[] = "it looks like CSV";
    static const struct {
        const char *line;
        const char *why;
    } cases[] = {
        {"\"{\\\"id\\\":1,\\\"total\\\":5}\"", quoted},
        {" \"{\\\"id\\\":1}\"\r", quoted},
        {"\"[{\\\"id\\\":1,\\\"total\\\":5}]\"", quoted},
        {"\"\\\"{\\\\\\\"id\\\\\\\":1,\\\\\\\"total\\\\\\\":5}\\\"\"", quoted},
        {"'{\"id\":1,\"total\":5}'", other},
        {"\"{\"id\":1,\"total\":5}\"", other},
        {"\"{\"\"id\"\":1,\"\"total\"\":5}\"", other},
        {"A-1\t{\"id\":1,\"total\":5}", other},
        {"10:00:01 INFO {\"id\":1,\"total\":5}", other},
        {"\"17\"", other},
        {"\"id\",\"total\"", csv},
        {"\"id\";\"total\"", csv},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < COUNT(cases); i++) {
        LOCAL_STRBUF text = {0};

        strbuf_addf(&text, "%s\n%s\n", cases[i].line, cases[i].line);
        write_text(f, text.data, text.len);
        assert_null(order_file_open("producer", f->path, format, 1000, &f->e));
        if (!strstr(f->e.text, cases[i].why))
            fail_msg("%s: %s", cases[i].line, f->e.text);
    }
}

TEST(without_a_path_of_the_id_only_a_file_that_is_nothing_but_a_list_is_refused)
{
    static const char *const refused[] = {"{\"orders\":[{\"a\":1},{\"a\":2}]}\n",
                                          "{\n \"orders\": [\n  {\"a\": 1}\n ]\n}\n"};
    static const char *const sent[] = {
        "{\"id\":1,\"items\":[{\"a\":1}]}\n",
        "{\"items\":[{\"a\":1}],\"id\":1}\n",
        "{\"items\":[{\"a\":1}]}\n{\"items\":[{\"a\":2}]}\n",
        "[{\"items\":[{\"a\":1}]}]\n",
        "{\"items\":[{\"a\":1},2]}\n",
        "{\"items\":[]}\n",
        "{\"order\":{\"a\":1}}\n",
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < COUNT(refused); i++) {
        write_text(f, refused[i], strlen(refused[i]));
        assert_null(order_file_open("producer", f->path, &any, 1000, &f->e));
        assert_non_null(strstr(f->e.text, "take them out, as with jq -c '.\"orders\"[]'"));
    }
    for (size_t i = 0; i < COUNT(sent); i++) {
        open_text(f, sent[i], strlen(sent[i]), 1000);
        assert_int_equal(next(f), PRODUCE_ITEM);
        close_file(f);
    }
}

/* Gives the file of the test a name that ends so. */
static void rename_file(struct fixture *f, const char *ending)
{
    char old[sizeof(f->path)];
    size_t len = strlen("/tmp/test_order_file.XXXXXX");

    strcpy(old, f->path);
    snprintf(f->path + len, sizeof(f->path) - len, "%s", ending);
    assert_int_equal(rename(old, f->path), 0);
}

/* Opens the file of the test as the shell's < does. */
static struct order_file *open_redirected(struct fixture *f)
{
    int saved = dup(STDIN_FILENO);
    int fd = open(f->path, O_RDONLY | O_CLOEXEC);
    struct order_file *file;

    dup2(fd, STDIN_FILENO);
    close(fd);
    file = order_file_open("producer", "-", format, 1000, &f->e);
    dup2(saved, STDIN_FILENO);
    close(saved);
    return file;
}

#define ONLY_A_LIST "{\"items\":[{\"a\":1},{\"a\":2}]}"

TEST(one_line_that_is_only_a_list_is_a_record_if_the_file_is_named_as_json_lines)
{
    static const struct {
        const char *ending, *text;
        bool is_sent;
    } cases[] = {
        {".jsonl", ONLY_A_LIST "\n", true},
        {".JSONL", "\xef\xbb\xbf\r\n" ONLY_A_LIST "\r\n\r\n", true},
        {".ndjson", ONLY_A_LIST, true},
        {".jsonl.1", ONLY_A_LIST "\n", true},
        {".json", ONLY_A_LIST "\n", false},
        {".jsonl", "{\n \"items\": [\n  {\"a\": 1}\n ]\n}\n", false},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < 2 * COUNT(cases); i++) {
        rename_file(f, cases[i / 2].ending);
        write_text(f, cases[i / 2].text, strlen(cases[i / 2].text));
        f->file =
            i % 2 ? open_redirected(f) : order_file_open("producer", f->path, format, 1000, &f->e);
        if ((f->file != NULL) != cases[i / 2].is_sent)
            fail_msg("%s with %s: %s", f->path, cases[i / 2].text, f->e.text);
        if (f->file) {
            f->input = f->file->input;
            assert_int_equal(next(f), PRODUCE_ITEM);
            assert_memory_equal(f->item.value, ONLY_A_LIST, strlen(ONLY_A_LIST));
            assert_int_equal(next(f), PRODUCE_END);
        } else {
            assert_non_null(strstr(f->e.text, "take them out, as with jq -c '.\"items\"[]'"));
        }
        close_file(f);
    }
}

/* People test consumers with such files. */
TEST(broken_lines_among_orders_are_sent_as_they_are)
{
    static const char *const texts[] = {
        "one\n{\"a\":1}\n",
        "{\"a\":\n{\"a\":1}\n",
        "<a/>\n{\"a\":1}\n",
        "{\"a\":\"1\n{\"a\":1}\n",
        "{\"a\":1}\n[\n{\"a\":1},\n",
        "no order\n",
        "{\"a\":\n",
        "{'a': 1}",
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < COUNT(texts); i++) {
        const char *rest = texts[i];

        open_text(f, texts[i], strlen(texts[i]), 1000);
        while (next(f) == PRODUCE_ITEM) {
            assert_memory_equal(f->item.value, rest, f->item.value_len);
            rest += f->item.value_len + 1;
        }
        assert_int_equal(f->e.kind, ERR_NONE);
        assert_true(rest >= texts[i] + strlen(texts[i]));
        close_file(f);
    }
}

TEST(an_old_code_page_is_refused_at_its_first_letter)
{
    static const char old[] = "{\"a\":1}\n{\"a\":\"caf\xe9\"}\n";
    static const char broken[] = "{\"a\":\"caf\xc3\xa9\"}\n{\"a\":\"caf\xe9\"}\n";
    static const char no_order[] = "{\"a\":1}\ncaf\xe9\n";
    struct fixture *f = *state;
    int writer;

    write_text(f, old, sizeof(old) - 1);
    assert_null(
        order_file_open("producer", f->path, format, 1000, &f->e)); /* before anything is sent */
    assert_non_null(strstr(f->e.text, "line 2: invalid UTF-8: the file seems to have an older"));
    writer = open_pipe(f);
    assert_int_equal(write(writer, old, sizeof(old) - 1), sizeof(old) - 1);
    close(writer);
    assert_int_equal(next(f), PRODUCE_ITEM);
    assert_int_equal(next(f), PRODUCE_FAILED);
    assert_int_equal(f->file->lines, 1); /* to resume with line 2 */
    close_file(f);
    open_text(f, broken, sizeof(broken) - 1, 1000);
    assert_int_equal(next(f), PRODUCE_ITEM);
    assert_int_equal(next(f), PRODUCE_ITEM);
    close_file(f);
    open_text(f, no_order, sizeof(no_order) - 1, 1000);
    assert_int_equal(next(f), PRODUCE_ITEM);
    assert_int_equal(next(f), PRODUCE_ITEM);
}

TEST(in_other_formats_the_key_is_the_value_at_the_path_or_absent)
{
    static const char text[] = "{\"id\":1001,\"at\":1700000000}\n{\"id\":\"x y\"}\n{}\n";
    const char *const paths[ORDER_PATH_COUNT] = {"id", "at", "", "", "", ""};
    const struct order_format json = order_format_make(ORDER_JSON, paths);
    const struct order_format bytes = order_format_make(ORDER_BYTES, NULL);
    struct fixture *f = *state;

    write_text(f, text, sizeof(text) - 1);
    f->file = order_file_open("producer", f->path, &json, 1000, &f->e);
    f->input = f->file->input;
    assert_int_equal(next(f), PRODUCE_ITEM);
    assert_memory_equal(f->item.key, "1001", 5);
    assert_int_equal(f->item.timestamp_ms, INT64_C(1700000000000));
    assert_int_equal(next(f), PRODUCE_ITEM);
    assert_memory_equal(f->item.key, "x y", 4);
    assert_int_equal(next(f), PRODUCE_ITEM);
    assert_null(f->item.key);
    assert_int_equal(f->file->not_orders, 1);
    assert_string_equal(f->file->why.text, "no text or number at order.id_path (id)");
    close_file(f);
    write_text(f, "<a>\n[\n", 6);
    f->file = order_file_open("producer", f->path, &bytes, 1000, &f->e);
    f->input = f->file->input;
    assert_item(f, "<a>", 3);
    assert_null(f->item.key);
    assert_item(f, "[", 1);
    assert_int_equal(f->file->not_orders, 0);
    close_file(f);
    write_text(f, "\0\0\0\1\54\6abc", 9); /* looks like UTF-32 */
    f->file = order_file_open("producer", f->path, &bytes, 1000, &f->e);
    f->input = f->file->input;
    assert_item(f, "\0\0\0\1\54\6abc", 9);
}

/* It is one order, and its own fault is reported. */
TEST(a_broken_order_whose_items_repeat_its_id_is_no_list_of_orders)
{
    static const char text[] =
        "{\"order_id\":\"A\",\"total\":\"59.90\",\"items\":[{\"order_id\":\"A\"}]}";
    struct fixture *f = *state;

    format = &builtin;
    open_text(f, text, sizeof(text) - 1, 1000);
    assert_int_equal(next(f), PRODUCE_ITEM);
    assert_int_equal(f->file->not_orders, 1);
    assert_non_null(strstr(f->file->why.text, "total"));
}

TEST(lines_that_are_no_orders_are_counted_and_the_first_is_named)
{
    static const char text[] = VALID_ORDER "\n\n{\n\"order_id\": \"o-1\"\n}\n{\"sequence\":1}\n";
    struct fixture *f = *state;
    const struct order_file *c;

    format = &builtin;
    open_text(f, text, sizeof(text) - 1, 1000);
    while (next(f) == PRODUCE_ITEM)
        ;
    c = f->file;
    assert_int_equal(c->items, 5);
    assert_int_equal(c->not_orders, 4);
    assert_int_equal(c->first_not_order, 3);
    assert_string_not_equal(c->why.text, "");
}

/* Most likely the settings are wrong. What a pipe brings is sent as it comes. */
TEST(a_file_in_which_no_object_has_an_id_is_refused)
{
    static const char text[] = "no order\n{\"sequence\":1}\n{\"sequence\":2}\n";
    const char *const paths[ORDER_PATH_COUNT] = {"id", "", "", "", "", ""};
    const struct order_format json = order_format_make(ORDER_JSON, paths);
    const struct order_format *const formats[] = {&builtin, &json};
    static const char *const why[] = {"order_id is missing", "order.id_path (id)"};
    struct fixture *f = *state;

    for (size_t i = 0; i < 2; i++) {
        int writer;

        format = formats[i];
        write_text(f, text + 9, sizeof(text) - 10);
        assert_null(order_file_open("producer", f->path, format, 1000, &f->e));
        assert_non_null(strstr(f->e.text, "no order has an id, nothing was sent: line 1: "));
        assert_non_null(strstr(f->e.text, why[i]));
        write_text(f, text, sizeof(text) - 1);
        assert_null(order_file_open("producer", f->path, format, 1000, &f->e));
        writer = open_pipe(f);
        assert_int_equal(write(writer, text + 9, sizeof(text) - 10), sizeof(text) - 10);
        close(writer);
        assert_int_equal(next(f), PRODUCE_ITEM);
        assert_int_equal(next(f), PRODUCE_ITEM);
        assert_int_equal(next(f), PRODUCE_END);
        assert_int_equal(f->file->not_orders, 2);
        close_file(f);
    }
}

TEST(an_empty_file_ends_at_once)
{
    struct fixture *f = *state;

    open_text(f, "", 0, 1000);
    assert_int_equal(next(f), PRODUCE_END);
}

TEST(lines_across_the_blocks_of_reading_come_whole)
{
    struct fixture *f = *state;
    struct strbuf text = {0};
    size_t lens[40];
    char *line = mem_alloc(100000);

    memset(line, 'x', 100000);
    strbuf_adds(&text, "{}\n");
    for (size_t i = 0; i < 40; i++) {
        lens[i] = 1 + i * 4919 % 99991;
        strbuf_add(&text, line, lens[i]);
        strbuf_addc(&text, '\n');
    }
    open_text(f, text.data, text.len, 100000);
    assert_item(f, "{}", 2);
    for (size_t i = 0; i < 40; i++) {
        while (next(f) == PRODUCE_NOTHING_YET)
            ;
        assert_int_equal(f->item.value_len, lens[i]);
        assert_memory_equal(f->item.value, line, lens[i]);
    }
    strbuf_release(&text);
    free(line);
}

TEST(a_line_that_is_too_long_is_an_error_that_names_it)
{
    struct fixture *f = *state;

    write_text(f, "{}\n123456\n", 10);
    assert_null(order_file_open("producer", f->path, format, 5, &f->e));
    assert_non_null(strstr(f->e.text, "line 2 is longer than 5 bytes"));
    write_text(f, "[{},\n{\"a\":1}]", 13);
    assert_null(order_file_open("producer", f->path, &builtin, 5, &f->e));
    assert_non_null(strstr(f->e.text, "line 2, column 1: the order that begins here is too long"));
}

TEST(a_line_without_an_end_is_not_read_into_memory)
{
    struct fixture *f = *state;

    assert_null(order_file_open("producer", "/dev/zero", &builtin, 100000, &f->e));
    assert_non_null(strstr(f->e.text, "line 1 is longer"));
}

TEST(what_cannot_be_opened_or_read_is_an_error)
{
    struct fixture *f = *state;

    assert_null(order_file_open("producer", "/tmp/test_order_file.nowhere", &builtin, 10, &f->e));
    assert_int_equal(err_exit_status(&f->e), 2);
    f->file = order_file_open("producer", "/tmp", &builtin, 10, &f->e);
    if (!f->file)
        return;
    f->input = f->file->input;
    assert_int_equal(next(f), PRODUCE_FAILED);
}

/* Standard input may be a pipe with a slow writer. The producer must not block on it. */
TEST(a_slow_pipe_is_not_waited_for)
{
    struct fixture *f = *state;
    int writer = open_pipe(f);

    assert_int_equal(next(f), PRODUCE_NOTHING_YET);
    assert_int_equal(write(writer, "{\"a", 3), 3);
    assert_int_equal(next(f), PRODUCE_NOTHING_YET);
    assert_int_equal(write(writer, "\":1}\ntwo", 8), 8);
    assert_item(f, "{\"a\":1}", 7);
    assert_int_equal(next(f), PRODUCE_NOTHING_YET);
    close(writer);
    assert_item(f, "two", 3);
    assert_int_equal(next(f), PRODUCE_END);
}

TEST(a_named_pipe_without_a_writer_is_not_waited_for)
{
    struct fixture *f = *state;
    char path[] = "/tmp/test_order_file.XXXXXX";
    int writer;

    close(mkstemp(path));
    unlink(path);
    assert_int_equal(mkfifo(path, 0600), 0);
    f->file = order_file_open("producer", path, &builtin, 100, &f->e);
    f->input = f->file->input;
    assert_int_equal(next(f), PRODUCE_NOTHING_YET);
    writer = open(path, O_WRONLY | O_CLOEXEC);
    assert_int_equal(next(f), PRODUCE_NOTHING_YET);
    assert_int_equal(write(writer, "{\"a\":1}\n", 8), 8);
    assert_item(f, "{\"a\":1}", 7);
    close(writer);
    assert_int_equal(next(f), PRODUCE_END);
    unlink(path);
}

/* Longer than a block of reading, with an order that has many. */
TEST(a_large_array_is_read_in_parts)
{
    struct fixture *f = *state;
    struct strbuf text = {0};

    for (int i = 0; i < 3000; i++)
        strbuf_addf(&text, "%c\n{\"i\": %d, \"notes\": \"%0*d\"}", i ? ',' : '[', i,
                    i == 1500 ? 900000 : 100, 0);
    strbuf_adds(&text, "]");
    open_text(f, text.data, text.len, 1000000);
    for (int i = 0; i < 3000; i++) {
        while (next(f) == PRODUCE_NOTHING_YET)
            ;
        assert_int_equal(atoi(f->item.value + 5), i);
    }
    assert_int_equal(next(f), PRODUCE_END);
    strbuf_release(&text);
}
