#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "producer/redrive/redrive_letter.h"
#include "record/record_id.h"
#include "support/redriven.h"
#include "support/test.h"

static struct message record(void)
{
    static const struct header own = {"ce_id", "1", 1};

    return (struct message){.topic = "orders",
                            .key = "o-1",
                            .key_len = 3,
                            .value = "paid",
                            .value_len = 4,
                            .headers = &own,
                            .header_count = 1};
}

TEST(a_record_that_is_marked_is_a_repair_and_keeps_its_id_and_headers)
{
    struct message m = record();
    const struct record_id id = record_id_of(&m);
    struct arena arena = {0};

    assert_false(record_id_is_repair(&m));
    redrive_letter_mark_repair(&m, &arena);
    assert_true(record_id_is_repair(&m));
    assert_string_equal(record_id_of(&m).text, id.text);
    assert_int_equal(m.header_count, 2);
    assert_string_equal(m.headers[0].name, "ce_id");
    assert_string_equal(m.headers[1].name, "dlq.repair");
    arena_release(&arena);
}

/* Kafka Streams and Camel copy the headers of an event into the events that follow from it. */
TEST(an_event_that_has_only_inherited_the_header_is_no_repair_until_it_is_marked)
{
    struct message m = record();
    struct arena arena = {0};

    redrive_letter_mark_repair(&m, &arena);
    m.value = "sent";
    assert_false(record_id_is_repair(&m));
    redrive_letter_mark_repair(&m, &arena);
    assert_true(record_id_is_repair(&m));
    assert_int_equal(m.header_count, 2);
    arena_release(&arena);
}

TEST(a_record_with_the_id_of_its_first_time_needs_no_mark)
{
    struct message m = record();
    struct arena arena = {0};

    m.headers = redriven_headers(&m, "orders/2/7/1795");
    m.header_count = REDRIVEN_HEADERS;
    assert_true(record_id_is_repair(&m));
    redrive_letter_mark_repair(&m, &arena);
    assert_int_equal(m.header_count, REDRIVEN_HEADERS);
    m.value = "sent";
    assert_false(record_id_is_repair(&m));
}
