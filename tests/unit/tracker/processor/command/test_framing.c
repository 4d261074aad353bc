#include <string.h>

#include "support/test.h"
#include "tracker/processor/command/framing.h"

/* Returns how many texts in the output are answers with a result. `last` gets the last of them. */
static int count_answers(const char *output, struct exchange_answer *last)
{
    struct worker_lines lines = {.max_line = 1000};
    struct exchange_answer answer;
    const char *text;
    size_t len;
    int count = 0;

    strbuf_adds(&lines.reader.text, output);
    while (framing_next_answer(&lines, &answer, &text, &len) > 0) {
        if (answer.id && answer.result.kind != JSON_NONE) {
            *last = answer;
            count++;
        }
    }
    strbuf_release(&lines.reader.text);
    return count;
}

TEST(indented_debug_output_is_no_answer)
{
    static const char *const outputs[] = {
        "{\n  \"id\": \"a\",\n  \"result\": \"pending\"\n}\n{\"id\":\"a\",\"result\":\"ok\"}\n",
        "{\r\n  \"id\": \"a\",\r\n  \"result\": null\r\n}\r\n{\"id\":\"a\",\"result\":\"ok\"}\r\n",
        "{\n  \"id\": \"a\",\n  \"result\": {}\n}\n{\n  \"id\": \"a\",\n  \"result\": \"ok\"\n}\n",
    };

    for (size_t i = 0; i < sizeof(outputs) / sizeof(outputs[0]); i++) {
        struct exchange_answer last = {0};

        assert_int_equal(count_answers(outputs[i], &last), 1);
        assert_true(last.has_kind && last.kind == ATTEMPT_OK);
    }
}

TEST(an_unknown_result_on_one_line_is_an_answer)
{
    struct exchange_answer last = {0};

    assert_int_equal(count_answers("{\"id\":\"a\",\"result\":\"pending\"}\n", &last), 1);
    assert_false(last.has_kind);
}
