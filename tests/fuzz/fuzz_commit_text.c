/* libFuzzer target: the text beside a committed offset, which other programs write, too. Corpus:
 * tests/fuzz/corpus/commit_text; dictionary: commit_text.dict.
 *
 * What is read as ours must be the same after it is written and read again. No commit may finish a
 * deferred record, however little room it has and wherever it is cut or altered. */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "record/lines/checkpoint.h"

#include "expect.h"
#include "record/commits/commit_text.h"
#include "record/commits/confirmed.h"

static const struct commit_text here = {
    .offset = 7, .cluster_id = "vze14k1Z5GnDfEvtII1UdQ", .tracker = "tracker-0f"};

static void check_text(const char *text)
{
    struct commit_text read, again;
    LOCAL_STRBUF written = {0};
    enum commit_author author = commit_text_read(&read, text, &here);

    if (author == COMMIT_BY_OTHERS) {
        EXPECT(read.run == 0 && read.last.hash == 0 && !read.deferred);
    } else if (author != COMMIT_BY_OLD_TRACKER) {
        EXPECT(read.offset == here.offset);
        commit_text_write(&read, &written);
        EXPECT(commit_text_read(&again, strbuf_text(&written), &here) == author);
        EXPECT(again.run == read.run && again.last.offset == read.last.offset &&
               again.last.hash == read.last.hash);
        EXPECT(commit_text_position(&again) == commit_text_position(&read));
        EXPECT(again.deferred_len == read.deferred_len);
        EXPECT(strcmp(again.confirmed.text, read.confirmed.text) == 0);
    }
}

static void expect_none_finished(const char *text, const struct commit_text *at,
                                 const struct deferred_set *all)
{
    struct deferred_set named = {0};
    struct commit_text read;

    if (commit_text_read(&read, text, at) == COMMIT_BY_OTHERS)
        return;
    EXPECT(deferred_set_read(&named, read.deferred, read.deferred_len) == 0);
    DEFERRED_EACH (d, all)
        EXPECT(d->offset >= commit_text_position(&read) || deferred_set_has(&named, d->offset));
    deferred_set_release(&named);
}

/* Whatever a tracker inherits, it names no offset that the previous owner has not named. */
static void check_confirmed(const char *text, size_t len)
{
    const int64_t offset = (int64_t)(checkpoint_hash(text, len) % 64);
    struct range_word before = {0}, after = {0};
    struct confirmed list = {0};

    if (len >= sizeof(before.text))
        return;
    memcpy(before.text, text, len);
    confirmed_inherit(&list, &before, INT64_MAX);
    confirmed_take_news(&list, &after);
    EXPECT(!range_word_has(&after, offset) || range_word_has(&before, offset));
    confirmed_release(&list);
}

/* A fuzzer never guesses the checksum. So the input is also read as the word alone, and put into a
 * commit. Its hash chooses the room, and the place of the damage. */
static void check_word(const char *word, size_t len)
{
    const uint64_t choice = checkpoint_hash(word, len);
    struct commit_text c = here;
    struct deferred_set all = {0};
    LOCAL_STRBUF fitting = {0};
    LOCAL_STRBUF text = {0};
    size_t damaged;

    if (deferred_set_read(&all, word, len) < 0 || all.count == 0)
        return;
    c.offset = all.all.items[all.count - 1].offset + 1;
    commit_text_defer(&c, &all, COMMIT_TEXT_ROOM >> choice % 7, &fitting);
    commit_text_write(&c, &text);
    EXPECT(c.offset == all.all.items[0].offset && text.len <= COMMIT_TEXT_ROOM);
    expect_none_finished(text.data, &c, &all);
    damaged = (choice >> 8) % text.len;
    text.data[damaged] ^= 1;
    expect_none_finished(text.data, &c, &all);
    text.data[damaged] = '\0';
    expect_none_finished(text.data, &c, &all);
    deferred_set_release(&all);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = mem_strndup((const char *)data, size);

    check_text(text);
    check_word(text, strlen(text));
    check_confirmed(text, strlen(text));
    free(text);
    return 0;
}
