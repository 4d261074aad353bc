#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "config/reference.h"
#include "support/test.h"

static char folder[] = "/tmp/test_reference.XXXXXX";

static int enter_folder(void **)
{
    return mkdtemp(folder) && chdir(folder) == 0 && setenv("REF_A", "alpha", 1) == 0 &&
                   setenv("CREDENTIALS_DIRECTORY", folder, 1) == 0 && unsetenv("REF_NONE") == 0
               ? 0
               : -1;
}

static int leave_folder(void **)
{
    unlink("secret");
    return chdir("/") == 0 && rmdir(folder) == 0 ? 0 : -1;
}

static void write_secret(const char *text, size_t len)
{
    FILE *f = fopen("secret", "we");

    assert_non_null(f);
    assert_int_equal(fwrite(text, 1, len, f), len);
    assert_int_equal(fclose(f), 0);
}

static void assert_expands(const char *text, const char *wanted)
{
    struct strbuf out = {0};
    struct err e = {0};

    if (reference_expand(text, false, &out, &e) < 0)
        fail_msg("%s", e.text);
    assert_string_equal(strbuf_text(&out), wanted);
    strbuf_release(&out);
}

static void assert_refused(const char *text, const char *why)
{
    struct strbuf out = {0};
    struct err e = {0};

    assert_int_equal(reference_expand(text, false, &out, &e), -1);
    assert_int_equal(e.kind, ERR_USAGE);
    if (!strstr(e.text, why))
        fail_msg("%s", e.text);
    assert_null(strstr(e.text, "hunter2"));
    strbuf_release(&out);
}

ALL_TESTS(enter_folder, leave_folder)

TEST(references_are_replaced_wherever_they_are)
{
    write_secret("s3cret", 6);
    assert_expands("plain $ {x} $x", "plain $ {x} $x");
    assert_expands("${env:REF_A}", "alpha");
    assert_expands("a=${env:REF_A} b=${file:secret}", "a=alpha b=s3cret");
    assert_expands("${credential:secret}", "s3cret");
    assert_expands("$${env:REF_A}", "${env:REF_A}");
}

TEST(one_line_end_at_the_end_of_a_file_is_dropped)
{
    write_secret("s3cret\n", 7);
    assert_expands("<${file:secret}>", "<s3cret>");
    write_secret("a\nb\r\n\r\n", 7);
    assert_expands("<${file:secret}>", "<a\nb>");
    write_secret("\n", 1);
    assert_expands("<${file:secret}>", "<>");
    write_secret("", 0);
    assert_expands("<${file:secret}>", "<>");
}

/* PowerShell's > writes UTF-16. */
TEST(a_file_in_utf16_is_taken)
{
    write_secret("\xff\xfes\0\xe9\0\n\0", 8);
    assert_expands("<${file:secret}>", "<s\xc3\xa9>");
}

TEST(what_is_not_there_is_named)
{
    write_secret("a\0b", 3);
    assert_refused("${file:secret}", "secret: has a NUL character in it");
    assert_refused("hunter2${file:none}", "none: No such file or directory");
    assert_refused("${env:REF_NONE}", "environment variable REF_NONE: not set");
    assert_refused("${credential:../secret}", "must be a name without /");
    unsetenv("CREDENTIALS_DIRECTORY");
    assert_refused("${credential:secret}", "$CREDENTIALS_DIRECTORY is not set");
}

TEST(what_only_looks_like_a_reference_is_plain_text)
{
    static const char *const texts[] = {"${hunter2}", "${HUNTER:hunter2}", "hunter2${",
                                        "${file:}",   "${env:hunter2",     "ab${cd"};

    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        assert_expands(texts[i], texts[i]);
        assert_true(reference_is_misspelt(texts[i]));
    }
    assert_expands("ab$${cd", "ab${cd");
    assert_false(reference_is_misspelt("ab$${cd"));
    assert_false(reference_is_misspelt("a$b{${env:REF_A}}"));
    assert_true(reference_is_misspelt("${env:REF_A}${evn:REF_A}"));
}

TEST(a_whole_reference_is_no_secret)
{
    assert_true(reference_is_whole("${file:/run/x}"));
    assert_false(reference_is_whole("${file:/run/x}y"));
    assert_false(reference_is_whole("${x}"));
    assert_false(reference_is_whole("x"));
}

/* Confluent Cloud's secrets have slashes. What is written into the URL itself stays as it is. */
TEST(in_a_url_a_user_or_a_password_may_have_any_characters)
{
    static const struct {
        const char *text;
        const char *url;
    } cases[] = {
        {"https://${env:REF_USER}:${env:REF_PASSWORD}@host/${env:REF_PASSWORD}",
         "https://key%201:q%2FZ%40x%23%3F%25%3A%2B@host/q/Z@x#?%:+"},
        {"https://key:%2F${env:REF_PASSWORD}@a,https://b:${env:REF_A}@c",
         "https://key:%2Fq%2FZ%40x%23%3F%25%3A%2B@a,https://b:alpha@c"},
        {"https://${env:REF_LOGIN}@host", "https://key:a%3Ab@host"}, /* both in one */
        {"https://key:${env:REF_ENCODED}@host", "https://key:ab%252Fcd%2Bef@host"},
        {"https://key:${env:REF_PERCENT}@host", "https://key:5%25%20off%2541@host"},
        {"${env:REF_URL}", "https://u:p%2F@host/x"},
        {"https://${env:REF_A}/x@y", "https://alpha/x@y"},
        {"https://host/${env:REF_USER}@x", "https://host/key 1@x"},
    };

    setenv("REF_USER", "key 1", 1);
    setenv("REF_PASSWORD", "q/Z@x#?%:+", 1);
    setenv("REF_LOGIN", "key:a:b", 1);
    setenv("REF_URL", "https://u:p%2F@host/x", 1);
    setenv("REF_ENCODED", "ab%2Fcd+ef", 1);
    setenv("REF_PERCENT", "5% off%41", 1);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct strbuf out = {0};
        struct err e = {0};

        assert_int_equal(reference_expand(cases[i].text, true, &out, &e), 0);
        assert_string_equal(strbuf_text(&out), cases[i].url);
        strbuf_release(&out);
    }
}
