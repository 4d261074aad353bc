/* libFuzzer target: the text beside a committed offset, which other programs write, too. Corpus:
 * tests/fuzz/corpus/commit_text; dictionary: commit_text.dict.
 *
 * What is read as ours must be the same after it is written and read again. */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "record/checkpoint.h"

#include "expect.h"
#include "record/commit_text.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const struct commit_text here = {
        .offset = 7, .cluster_id = "vze14k1Z5GnDfEvtII1UdQ", .tracker = "tracker-0f"};
    char *text = mem_strndup((const char *)data, size);
    struct commit_text read, again;
    struct strbuf written = {0};
    enum commit_author author = commit_text_read(&read, text, &here);

    if (author == COMMIT_BY_OTHERS) {
        EXPECT(read.run == 0 && read.last.hash == 0);
    } else if (author != COMMIT_BY_OLD_TRACKER) {
        EXPECT(read.offset == here.offset);
        commit_text_write(&read, &written);
        EXPECT(commit_text_read(&again, strbuf_text(&written), &here) == author);
        EXPECT(again.run == read.run && again.last.offset == read.last.offset &&
               again.last.hash == read.last.hash);
    }
    strbuf_release(&written);
    free(text);
    return 0;
}
