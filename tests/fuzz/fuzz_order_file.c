/* libFuzzer target: the producer's file of orders. Corpus: tests/fuzz/corpus/order_file;
 * dictionary: order_file.dict.
 *
 * A file is refused before anything is sent, or else gives as many orders as it has announced.
 * Unless it has JSON Lines, each of them is an object on one line. */

#include <stdint.h>
#include <string.h>

#include "producer/input/order_file.h"

#include "expect.h"
#include "memory_file.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#define ORDER_MAX_BYTES 200

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char *const paths[ORDER_PATH_COUNT] = {"id"};
    const struct order_format format = order_format_make(ORDER_JSON, paths);
    struct err e = {0};
    struct order_file *f =
        order_file_open("producer", memory_file(data, size), &format, ORDER_MAX_BYTES, &e);
    struct produce_item item;
    enum produce_next next;

    EXPECT(f || *e.text);
    while (f && (next = f->input.next(f->input.self, 1, &item, &e)) != PRODUCE_END) {
        EXPECT(next != PRODUCE_FAILED);
        if (next == PRODUCE_NOTHING_YET)
            continue;
        EXPECT(item.value_len <= ORDER_MAX_BYTES && !memchr(item.value, '\n', item.value_len));
        EXPECT(f->has_lines || *item.value == '{');
    }
    EXPECT(!f || f->items == f->total);
    order_file_close(f);
    return 0;
}
