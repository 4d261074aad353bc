/* libFuzzer target: the state file. Corpus: tests/fuzz/corpus/checkpoint; dictionary:
 * checkpoint.dict.
 *
 * A refusal must say why. What the tracker saves of an accepted file must be accepted, with the
 * same offsets. */

#include <stdint.h>
#include <string.h>

#include "record/lines/checkpoint.h"

#include "expect.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void expect_reads_back(const struct checkpoint *state)
{
    LOCAL_STRBUF saved = {0};
    struct checkpoint again = {0};
    struct err e = {0};

    checkpoint_encode(state, &saved);
    EXPECT(checkpoint_decode(&again, saved.data, saved.len, &e) == 0);
    EXPECT(again.length == state->length && again.entry_count == state->entry_count);
    for (size_t i = 0; i < state->entry_count; i++) {
        const struct checkpoint_entry *a = &state->entries[i], *b = &again.entries[i];

        EXPECT(strcmp(a->topic, b->topic) == 0 && a->partition == b->partition);
        EXPECT(a->next == b->next && a->committed == b->committed);
        EXPECT(a->deferred.count == b->deferred.count);
        DEFERRED_EACH (d, &a->deferred)
            EXPECT(deferred_set_has(&b->deferred, d->offset));
    }
    checkpoint_release(&again);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct checkpoint state = {0};
    struct err e = {0};

    if (checkpoint_decode(&state, (const char *)data, size, &e) < 0)
        EXPECT(*e.text);
    else
        expect_reads_back(&state);
    checkpoint_release(&state);
    return 0;
}
