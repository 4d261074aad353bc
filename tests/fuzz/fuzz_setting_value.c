/* libFuzzer target: the settings that have a syntax of their own. Corpus:
 * tests/fuzz/corpus/setting_value; dictionary: setting_value.dict.
 *
 * The first line is the value of each such setting, and the rest is an order. A refusal must say
 * why. No order can add a segment, a query or a line to processor.path. */

#include <stdint.h>
#include <string.h>

#include "config/value.h"
#include "settings/limit_list.h"
#include "settings/max_rate.h"
#include "tracker/processor/answer/http_statuses.h"
#include "tracker/processor/http/http_path.h"

#include "expect.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static size_t count_separators(const char *text)
{
    size_t count = 0;

    for (; *text; text++)
        count += strchr("/?#& \r\n", *text) != NULL;
    return count;
}

static void check_paths(const char *setting, const struct message *m, struct arena *arena)
{
    const char *paths[ORDER_PATH_COUNT] = {"id"};
    struct order_format format;
    struct order_facts order;
    struct http_path path = {0};
    LOCAL_STRBUF filled = {0};
    struct err e = {0};

    if (value_check_status_path(setting, &e) == 0)
        paths[ORDER_PATH_STATUS] = setting;
    format = order_format_make(ORDER_JSON, paths);
    if (format.read(&format, m, arena, &order, &e) != RECORD_REASON_NONE)
        return;
    if (http_path_read(&path, setting, &e) == 0 &&
        http_path_fill(&path, m, &order, &filled, &e) == 0)
        EXPECT(count_separators(strbuf_text(&filled)) <= count_separators(setting));
    http_path_release(&path);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const char *text = (const char *)data, *newline = memchr(text, '\n', size);
    size_t len = newline ? (size_t)(newline - text) : size;
    struct arena arena = {0};
    const char *setting = arena_strndup(&arena, text, len);
    struct err of_statuses = {0}, of_rate = {0};
    struct http_statuses statuses;
    struct limit limit;
    int64_t gap_us;

    EXPECT(http_statuses_read(&statuses, setting, &of_statuses) == 0 || *of_statuses.text);
    EXPECT(max_rate_read(setting, &gap_us, &of_rate) == 0 ? gap_us >= 0 : *of_rate.text);
    for (const char *rest = setting; limit_list_next(&rest, &limit);)
        EXPECT(limit.ms >= 0 && limit.status_len + limit.kind_len <= limit.len);
    check_paths(setting, &(struct message){.value = text + len, .value_len = size - len}, &arena);
    arena_release(&arena);
    return 0;
}
