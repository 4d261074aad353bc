#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/rng.h"
#include "history/store/file/store_home.h"
#include "history/store/tables/store_tables.h"
#include "support/test.h"

#define ORDERS 900
#define WORDS  6
#define STEP   4999 /* spreads the orders over three volumes */

static const char *const words[WORDS] = {"=li", "=li na", "=lind", "=lí", "=", "#li"};
static bool is_filed[ORDERS][WORDS];

/* Each match takes the first so many of `words`. */
static void check(struct db *db, enum word_match match, int count)
{
    struct order_numbers found = {0};
    size_t expected = 0;
    size_t entries;

    for (int volume = 0; volume < 3; volume++)
        word_index_find(db, volume, "=li", match, &found);
    entries = found.count;
    order_numbers_sort(&found);
    for (int64_t order = 0; order < ORDERS; order++) {
        size_t before = expected;

        for (int i = 0; i < count; i++)
            expected += is_filed[order][i];
        assert_int_equal(order_numbers_has(&found, order * STEP), expected > before);
    }
    assert_int_equal(entries, expected);
    free(found.items);
}

TEST(the_index_follows_random_changes_and_keeps_nothing_of_what_was_removed)
{
    struct word_changes changes = {0};
    struct db db = {0};
    struct rng rng;

    rng_seed(&rng, 1);
    db_open(&db, NULL);
    store_schema_create(&db);
    for (int round = 0; round < 100; round++) {
        for (int64_t left = rng_range(&rng, 1, round % 4 ? 5 : 3000); left > 0; left--) {
            int64_t order = rng_range(&rng, 0, ORDERS - 1);
            int64_t word = rng_range(&rng, 0, WORDS - 1);

            is_filed[order][word] = rng_unit(&rng) < (round < 60 ? 0.8 : 0.1);
            word_index_change(&changes, words[word], order * STEP, is_filed[order][word]);
        }
        word_index_save(&db, &changes);
        check(&db, WORD_IS, 1);
        check(&db, WORD_IS_FIRST, 2);
        check(&db, WORD_BEGINS, 3);
    }
    for (int64_t i = 0; i < (int64_t)ORDERS * WORDS; i++)
        word_index_change(&changes, words[i % WORDS], i / WORDS * STEP, false);
    word_index_save(&db, &changes);
    assert_int_equal(db_number(&db, "SELECT count(*) FROM words", ), 0);
    assert_int_equal(db.error, DB_OK);
    db_close(&db);
}

static void change_batch(struct db *db, int batch, bool adds)
{
    struct word_changes changes = {0};

    for (int order = batch * 2000; order < (batch + 1) * 2000; order++) {
        LOCAL_STRBUF word = {0};

        strbuf_addf(&word, "=%x%s", (unsigned)rng_mix((uint64_t)order),
                    batch < 5 ? "-gone" : "-kept");
        word_index_change(&changes, word.data, order, adds);
    }
    db_begin(db, true);
    word_index_save(db, &changes);
    assert_true(db_end(db));
}

TEST(after_a_rewrite_no_page_of_the_file_has_a_removed_word)
{
    char path[] = "/tmp/test_word_index.XXXXXX";
    LOCAL_STRBUF file = {0};
    struct err e = {0};
    struct db db = {0};

    close(mkstemp(path));
    db_open(&db, path);
    store_schema_create(&db);
    for (int turn = 0; turn < 25; turn++)
        change_batch(&db, turn % 20, turn < 20);
    word_index_rewrite(&db, 5 * 2000 - 1);
    assert_true(db_empty_log(&db));
    db_close(&db);
    assert_int_equal(strbuf_add_file(&file, path, 1 << 26, "a test", &e), 0);
    store_folder_remove(path);
    assert_non_null(memmem(file.data, file.len, "-kept", 5));
    assert_null(memmem(file.data, file.len, "-gone", 5));
}
