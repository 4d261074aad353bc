/* libFuzzer target: the progress that a redrive commits, with its conditions. Corpus:
 * tests/fuzz/corpus/redrive_progress; dictionary: redrive_progress.dict.
 *
 * No dead letter before the offset to commit is open, and all that no run has read are open. A
 * run that takes the progress over leaves the same ones open. */

#include <stdint.h>

#include "producer/redrive/redrive_progress.h"

#include "expect.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#define COMMITTED 10
#define OFFSETS   40

static void check_progress(const struct redrive_progress *p)
{
    const struct redrive_sends sends = {(int64_t[]){5}, 1, 1};
    const struct redrive_traits letter = {.topic = "orders",
                                          .group = "shop",
                                          .error = "no postcode",
                                          .journal_ms = 9,
                                          .sends = &sends};
    struct redrive_progress copy = {.next = p->next};

    redrive_progress_add_part(&copy, p, 0, p->next);
    for (int64_t offset = 0; offset < OFFSETS; offset++) {
        enum redrive_truth is_open = redrive_progress_is_open(p, offset, &letter, NULL);

        EXPECT(offset >= redrive_progress_first(p) || is_open == REDRIVE_FALSE);
        EXPECT(offset < p->next || is_open == REDRIVE_TRUE);
        EXPECT(redrive_progress_is_open(&copy, offset, &letter, NULL) == is_open);
    }
    redrive_progress_release(&copy);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct redrive_progress progress;

    if (redrive_progress_read(&progress, COMMITTED, (const char *)data, size) == 0)
        check_progress(&progress);
    redrive_progress_release(&progress);
    return 0;
}
