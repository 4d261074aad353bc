/* libFuzzer target: orders in the user's own JSON, and the guess of their paths. Corpus:
 * tests/fuzz/corpus/order_detect; dictionary: order_detect.dict.
 *
 * Each line is the value of a record, after its key and a tab if it has one. The proposed
 * settings must load. With the guessed paths, each record has an id or is refused with a reason. */

#include <stdint.h>
#include <string.h>

#include "config/config.h"
#include "order/detect/order_detect.h"

#include "expect.h"
#include "memory_file.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_proposal(struct order_detect *d, struct other_events *sample)
{
    const struct schema_settings schemas = {"", "", "", ""};
    LOCAL_STRBUF yaml = {0}, places = {0};
    struct config cfg;
    struct err e = {0};

    config_init(&cfg);
    if (order_detect_report(d, sample, (struct order_source){.topic = "orders"}, &schemas, &yaml,
                            &places) == ORDER_DETECT_PROPOSAL &&
        load_file(&cfg, memory_file(yaml.data, yaml.len), &e) < 0) {
        fprintf(stderr, "%s\n%s", e.text, yaml.data);
        abort();
    }
    config_release(&cfg);
}

static void check_paths(struct order_detect *d, struct other_events *sample)
{
    const char *paths[ORDER_PATH_COUNT] = {0};
    struct order_format format;
    struct order_guess guess;

    order_detect_guess(d, NULL, &guess);
    if (!guess.paths[ORDER_PATH_ID])
        return;
    memcpy(paths, guess.paths, sizeof(guess.paths));
    paths[ORDER_PATH_STATUS] = guess.status_path;
    format = order_format_make(ORDER_JSON, paths);
    format.is_in_cents = guess.is_in_cents;
    ARRAY_EACH (m, &sample->records) {
        struct order_facts facts;
        struct err e = {0};

        if (format.read(&format, m, &sample->arena, &facts, &e) == RECORD_REASON_NONE)
            EXPECT(facts.id);
        else
            EXPECT(*e.text);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct order_detect *d = order_detect_new();
    struct other_events sample = {0};
    const char *at = (const char *)data, *end = at + size;

    for (const char *line_end; (line_end = memchr(at, '\n', (size_t)(end - at)));
         at = line_end + 1) {
        const char *tab = memchr(at, '\t', (size_t)(line_end - at));
        struct message m = {.timestamp_ms = 1797900000000, .value = tab ? tab + 1 : at};

        m.key = tab ? at : NULL;
        m.key_len = tab ? (size_t)(tab - at) : 0;
        m.value_len = (size_t)(line_end - m.value);
        order_detect_add(d, &m);
        other_events_add(&sample, &m);
    }
    check_proposal(d, &sample);
    check_paths(d, &sample);
    order_detect_free(d);
    other_events_release(&sample);
    return 0;
}
