#include <math.h>
#include <stddef.h>
#include <stdint.h>

#include "support/test.h"
#include "text/format.h"

TEST(counts_are_grouped_and_large_ones_shortened)
{
    assert_string_equal(format_count(-1).text, "-");
    assert_string_equal(format_count(0).text, "0");
    assert_string_equal(format_count(999).text, "999");
    assert_string_equal(format_count(1204).text, "1 204");
    assert_string_equal(format_count(9999999).text, "9 999 999");
    assert_string_equal(format_count(13481002).text, "13.48 M");
    assert_string_equal(format_short(942).text, "942");
    assert_string_equal(format_short(1410).text, "1.4k");
    assert_string_equal(format_short(39095).text, "39k");
    assert_string_equal(format_short(13481002).text, "13M");
}

TEST(a_percentage_is_cut_so_that_one_failure_shows)
{
    assert_string_equal(format_percent(NAN).text, "-");
    assert_string_equal(format_percent(1).text, "100.00 %");
    assert_string_equal(format_percent(1.0 - 1e-9).text, "99.99 %");
    assert_string_equal(format_percent(999999.0 / 1000000).text, "99.99 %");
    assert_string_equal(format_percent(0.9982).text, "99.82 %");
    assert_string_equal(format_percent(0.29).text, "29.00 %");
    assert_string_equal(format_percent(0).text, "0.00 %");
}

TEST(no_character_is_cut_in_two)
{
    assert_string_equal(format_text("%s", "0123456789012345678901234567\xe6\xb3\xa8\xe6").text,
                        "0123456789012345678901234567\xe6\xb3\xa8");
    assert_string_equal(format_text("%.9s", "/var/caf\xc3\xa9").text, "/var/caf");
    assert_string_equal(format_text("%99s\xc3\xa9", "").text + 98, " ");
}

TEST(rates_bytes_and_times_read_well)
{
    assert_string_equal(format_rate(NAN).text, "-");
    assert_string_equal(format_rate(0).text, "0");
    assert_string_equal(format_rate(3.44).text, "3.4");
    assert_string_equal(format_rate(1204.4).text, "1 204");
    assert_string_equal(format_bytes(812).text, "812 B");
    assert_string_equal(format_bytes(29.3e9).text, "29.3 GB");
    assert_string_equal(format_bytes(2200).text, "2.20 kB");
    assert_string_equal(format_bytes(-1).text, "-");
    assert_string_equal(format_duration(-1).text, "-");
    assert_string_equal(format_duration(450).text, "0.4 s");
    assert_string_equal(format_duration(95000).text, "95 s");
    assert_string_equal(format_duration(389000).text, "6m29s");
    assert_string_equal(format_duration(11524000).text, "3h12m04s");
    assert_string_equal(format_age(99000).text, "99s");
    assert_string_equal(format_age(660000).text, "11m");
    assert_string_equal(format_time(1795367071402, 0).text, "17:04:31");
    assert_string_equal(format_moment(1795367071402, TO_MILLISECONDS, 1795367071402, 3600).text,
                        "18:04:31.402");
    assert_string_equal(format_moment(-1, TO_MILLISECONDS, 0, 0).text, "23:59:59.999");
    assert_string_equal(format_moment(1795367071402, TO_SECONDS, 1795367071402 + 43199999, 0).text,
                        "17:04:31");
    assert_string_equal(format_moment(1795367071402, TO_MILLISECONDS, 1795367071402, 0).text,
                        "17:04:31.402");
    assert_string_equal(format_moment(1795367071402, TO_SECONDS, 1795367071402 + 43200000, 0).text,
                        "Nov 22 17:04");
    assert_string_equal(format_moment(1795406671402, TO_MILLISECONDS, 0, 3600).text,
                        "Nov 23 05:04");
}
