#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "base/rng.h"
#include "record/commits/deferred_set.h"
#include "support/test.h"

#define OFFSETS 64

static void assert_set_is(const struct deferred_set *s, const int64_t since_ms[OFFSETS])
{
    const struct deferred_offset *d = deferred_set_next(s, NULL);
    size_t count = 0;

    for (int64_t offset = 0; offset < OFFSETS; offset++) {
        assert_int_equal(deferred_set_has(s, offset), since_ms[offset] > 0);
        if (since_ms[offset] == 0)
            continue;
        assert_int_equal(d->offset, offset);
        assert_int_equal(d->since_ms, since_ms[offset]);
        d = deferred_set_next(s, d);
        count++;
    }
    assert_null(d);
    assert_int_equal(s->count, count);
}

static void change_both(struct deferred_set *s, int64_t since_ms[OFFSETS], struct rng *rng)
{
    int64_t offset = rng_range(rng, 0, OFFSETS - 1);
    int64_t ms = 1000 * rng_range(rng, 1, 100);
    int64_t choice = rng_range(rng, 0, 99);

    if (choice == 0) {
        deferred_set_cut(s, offset);
        memset(since_ms + offset, 0, (size_t)(OFFSETS - offset) * sizeof(*since_ms));
    } else if (choice < 50) {
        deferred_set_change(s, (struct deferred_offset){offset, DEFERRED_FINISHED, 0});
        since_ms[offset] = 0;
    } else {
        deferred_set_change(s, (struct deferred_offset){offset, ms, 0});
        if (since_ms[offset] == 0 || ms < since_ms[offset])
            since_ms[offset] = ms;
    }
}

TEST(a_set_and_its_word_agree_with_a_plain_array_after_any_changes)
{
    int64_t since_ms[OFFSETS] = {0};
    struct deferred_set s = {0};
    struct rng rng;

    rng_seed(&rng, 1);
    for (int i = 0; i < 3000; i++) {
        struct deferred_set read = {0};
        LOCAL_STRBUF word = {0};

        change_both(&s, since_ms, &rng);
        assert_set_is(&s, since_ms);
        assert_int_equal(deferred_set_write(&s, 1, SIZE_MAX, &word), -1);
        assert_int_equal(deferred_set_read(&read, word.data, word.len), 0);
        assert_set_is(&read, since_ms);
        deferred_set_release(&read);
    }
    deferred_set_release(&s);
}

TEST(finished_offsets_do_not_pile_up)
{
    struct deferred_set s = {0};

    deferred_set_change(&s, (struct deferred_offset){0, 1000, 0});
    for (int64_t offset = 1; offset < 1000; offset++) {
        deferred_set_change(&s, (struct deferred_offset){offset, 1000, 0});
        deferred_set_change(&s, (struct deferred_offset){offset, DEFERRED_FINISHED, 0});
    }
    assert_true(s.all.count <= 2);
    deferred_set_release(&s);
}

/* Commits and state files keep such words, so the next release has to read the same. */
TEST(the_word_has_a_fixed_form_and_ends_before_the_first_offset_without_room)
{
    static const struct {
        int64_t step_s;
        size_t room;
        const char *word;
        int64_t left_out;
    } cases[] = {
        {1, SIZE_MAX, ".EHA.BiD", -1},
        {1, 8, ".EHA.BiD", -1},
        {1, 7, ".EHA", 107},
        {1, 3, ".EH", 8},
        {1, 2, "", 7},
        {60, SIZE_MAX, ".4DHAiD", -1},
    };
    struct deferred_set s = {0};

    deferred_set_change(&s, (struct deferred_offset){7, 2000, 0});
    deferred_set_change(&s, (struct deferred_offset){8, 1001, 0});
    deferred_set_change(&s, (struct deferred_offset){107, 1000, 0});
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF word = {0};

        assert_int_equal(deferred_set_write(&s, cases[i].step_s, cases[i].room, &word),
                         cases[i].left_out);
        assert_string_equal(strbuf_text(&word), cases[i].word);
    }
    deferred_set_release(&s);
}

TEST(what_is_no_word_gives_an_empty_set)
{
    static const char *const texts[] = {
        "A!",               /* no digit */
        "Ag",               /* the number does not end */
        "A.",               /* no time */
        "A.E",              /* no offset after the time */
        "A.BA",             /* a time before 1970 */
        "A.____________PA", /* a time that is too late */
        "A____________H",   /* an offset that is too large */
        "A____________Q",   /* more than 64 bits */
        "AgggggggggggggA",  /* too many digits */
    };

    for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++) {
        struct deferred_set s = {0};

        if (deferred_set_read(&s, texts[i], strlen(texts[i])) == 0)
            fail_msg("%s was read", texts[i]);
        assert_null(deferred_set_next(&s, NULL));
    }
}
