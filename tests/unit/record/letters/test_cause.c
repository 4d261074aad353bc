#include <string.h>

#include "base/utf8.h"
#include "record/letters/cause.h"
#include "support/test.h"
#include "record/earlier/redrive.h"

#define DETAILS "\nEndpoint handler details:\nMethod [void a.B.c(byte[])]\nBean [a.B@5e1d03d7]"

TEST(the_wording_that_old_redrives_have_stored_stays_the_same)
{
    char wording[CAUSE_WORDING_SIZE];

    earlier_redrive_wording(wording, "shop.Late", "Async Fail" DETAILS "; too late");
    assert_string_equal(wording, "Late: Async Fail");
}

TEST(a_cause_is_the_class_and_the_first_line_without_wrapper_and_numbers)
{
    static const char *const cases[][3] = {
        {"java.lang.IllegalStateException",
         "Listener method 'void shop.App$Dlt.billing(shop.Order)' threw exception; out of stock",
         "IllegalStateException: out of stock"},
        {"shop.Late", "Listener failed; no answer in 3001 ms", "Late: no answer in # ms"},
        {"shop.Late",
         "Listener method 'a' threw exception; nested exception is shop.Late: order 7; nested "
         "exception is shop.Late: order 7",
         "Late: order #"},
        {"shop.Late", "Listener failed; nested exception is shop.Late: too late", "Late: too late"},
        {"org.springframework.messaging.MessageHandlingException",
         "error occurred in message handler [a.B$1@4f]; no stock", "no stock"},
        {NULL, "address of SO-10608 has no postal code\n\tat a.b",
         "address of # has no postal code"},
        {NULL, "parcel (id=12) of 1,030.5 kg at 10:02:11.", "parcel (id=#) of # kg at #."},
        {NULL, "mailbox ann@example.org is full", "mailbox # is full"},
        {NULL, "HTTP 500: \x1b[2J", "HTTP #: ?[#"},
        {"shop.Late", "Async Fail" DETAILS "; too late\n\tat a.b", "Late: too late"},
        {"shop.Late",
         "Listener method could not be invoked" DETAILS "; nested exception is shop.Late: too late",
         "Late: too late"},
        {NULL,
         "Listener method could not be invoked" DETAILS "; Could not resolve method parameter at "
         "index 0 in void a.B.c(a.D): 1 error(s): [Field error on field 'zip']",
         "[Field error on field 'zip']"},
        {"shop.Late", "Async Fail" DETAILS, "Late: Async Fail"},
        {"a.Utf8Exception", NULL, "Utf8Exception"},
        {NULL, "Listener failed; ", "Listener failed;"},
        {NULL, " \n", "no error text"},
        {NULL, NULL, "no error text"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char cause[CAUSE_SIZE];

        cause_make(cause, cases[i][0], cases[i][1]);
        assert_string_equal(cause, cases[i][2]);
    }
}

TEST(the_message_for_people_keeps_its_numbers)
{
    size_t len;
    const char *message = cause_message("Listener failed; article 7 is gone\nat a.b", &len);

    assert_int_equal(len, strlen("article 7 is gone"));
    assert_memory_equal(message, "article 7 is gone", len);
}

TEST(only_the_cause_loses_a_colon_at_the_end)
{
    char cause[CAUSE_SIZE];
    size_t len;

    cause_message("conversion failed: ", &len);
    assert_int_equal(len, strlen("conversion failed: "));
    cause_make(cause, NULL, "conversion failed: ");
    assert_string_equal(cause, "conversion failed");
}

TEST(a_long_error_is_cut_between_characters)
{
    char error[1000] = "", cause[CAUSE_SIZE];

    for (size_t i = 0; i < 400; i++)
        memcpy(error + 2 * i, "\xc3\xa9", 2);
    cause_make(cause, NULL, error);
    assert_int_equal(strlen(cause), CAUSE_SIZE - 2);
    assert_true(utf8_valid(cause, strlen(cause), NULL));
}

TEST(the_text_for_people_keeps_what_all_failures_share_and_is_found_in_each)
{
    static const char *const cases[][3] = {
        {"SO-1: unknown product LAMP-9", "SO-2: unknown product LAMP-9",
         "#: unknown product LAMP-9"},
        {"order #17 is 2.5 kg.", "order #18 is 2.5 kg.", "order # is 2.5 kg."},
        {"no mail to a@b.example", "no mail to a@b.example", "no mail to #"},
        {"Listener failed; no stock\n\tat Stock", "no stock", "no stock"},
        {"", "", "no error text"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char shared[CAUSE_WORDING_SIZE], first[CAUSE_WORDING_SIZE], second[CAUSE_WORDING_SIZE];

        cause_word(first, NULL, cases[i][0]);
        cause_word(second, NULL, cases[i][1]);
        cause_word(shared, NULL, cases[i][0]);
        cause_share(shared, second);
        cause_share(shared, first);
        assert_string_equal(shared, cases[i][2]);
        assert_true(cause_contains(first, NULL, shared) && cause_contains(second, NULL, shared));
    }
    assert_false(cause_contains("SO-1: unknown product SOFA-2", NULL, "#: unknown product LAMP-9"));
    assert_false(cause_contains("unknown product lamp", NULL, "unknown product #"));
    assert_true(cause_contains("no stock", "no stock\n\tat Stock", "at Stock"));
}

TEST(a_long_word_is_cut_and_not_left_out)
{
    static const char *const leads[] = {"", "error: "};

    for (size_t i = 0; i < sizeof(leads) / sizeof(*leads); i++) {
        char shared[CAUSE_WORDING_SIZE];
        LOCAL_STRBUF wording = {0};

        strbuf_adds(&wording, leads[i]);
        while (wording.len < 2 * CAUSE_WORDING_SIZE)
            strbuf_adds(&wording, "注文");
        utf8_copy(shared, sizeof(shared), wording.data);
        cause_share(shared, wording.data);
        assert_in_range(strlen(shared), CAUSE_SIZE - 3, CAUSE_SIZE - 1);
        assert_memory_equal(shared, wording.data, strlen(shared));
    }
}

TEST(a_summary_keeps_the_digit_in_the_name_of_a_field)
{
    char key[CAUSE_SIZE];

    cause_of_summary(key, "address2: longer than 40");
    assert_string_equal(key, "address2: longer than #");
    cause_of_summary(key, "SO1007: no stock");
    assert_string_equal(key, "#: no stock");
}
