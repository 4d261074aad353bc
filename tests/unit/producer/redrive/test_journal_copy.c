#include "producer/redrive/journal_copy.h"

#include <string.h>

#include "base/json_writer.h"
#include "base/rng.h"
#include "base/stable_hash.h"
#include "support/test.h"

#define ORDER "{\"id\":\"A\"}"

static struct arena arena;
static struct message restored;

static int tear_down(void **)
{
    arena_release(&arena);
    return 0;
}

EACH_TEST(NULL, tear_down)

static struct scan_value line_of(const char *key, size_t key_len, const char *value, size_t len,
                                 size_t size)
{
    LOCAL_STRBUF text = {0};
    struct json_writer w = json_writer_on(&text);

    json_begin_object(&w, NULL);
    json_int(&w, "message_size", (int64_t)size);
    json_bytes(&w, "kafka_key", "kafka_key_encoding", key, key_len);
    if (value)
        json_bytes(&w, "raw_message", "raw_encoding", value, len);
    json_end_object(&w);
    return (struct scan_value){JSON_OBJECT, arena_strdup(&arena, text.data), text.len};
}

static bool restore(struct journal_copy copy)
{
    static const char *const paths[ORDER_PATH_COUNT] = {[ORDER_PATH_ID] = "id"};
    const struct order_format format = order_format_make(ORDER_JSON, paths);

    return journal_copy_restore(&copy, &format, &arena, &restored, NULL) == 0;
}

TEST(any_bytes_of_key_and_value_come_back)
{
    static const char *const pieces[] = {"", "\\", "u0000", "\"", "\n", "\xc3\xa4", "\xff"};
    struct rng rng;

    rng_seed(&rng, 1);
    for (int i = 0; i < 2000; i++) {
        LOCAL_STRBUF b = {0};

        for (int k = 0; k <= i % 6; k++) {
            const char *piece = pieces[rng_range(&rng, 0, 6)];

            strbuf_add(&b, piece, *piece ? strlen(piece) : 1);
        }
        assert_true(
            restore((struct journal_copy){.record = line_of(b.data, b.len, b.data, b.len, b.len)}));
        assert_int_equal(restored.key_len, b.len);
        assert_memory_equal(restored.key, b.data, b.len);
        assert_memory_equal(restored.value, b.data, b.len);
    }
}

TEST(a_value_that_is_missing_or_cut_is_not_sent)
{
    assert_false(restore((struct journal_copy){0}));
    assert_false(restore((struct journal_copy){.record = line_of("A", 1, NULL, 0, 10)}));
    assert_false(restore((struct journal_copy){.record = line_of("A", 1, ORDER, 10, 11)}));
}

TEST(a_wrapper_is_unpacked_only_if_the_trace_has_seen_the_same_bytes)
{
    const char *wrapper = "{\"error\":\"no stock\",\"payload\":" ORDER "}";
    struct journal_copy copy = {.record = line_of("key", 3, NULL, 0, 10),
                                .letter =
                                    line_of("", 0, wrapper, strlen(wrapper), strlen(wrapper))};

    assert_false(restore(copy));
    copy.value_hash = stable_hash(0, ORDER, strlen(ORDER));
    assert_true(restore(copy));
    assert_int_equal(restored.value_len, strlen(ORDER));
    assert_string_equal(restored.key, "key");
}
