#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "record/letters/repair.h"
#include "record/record_id.h"
#include "support/redriven.h"
#include "support/test.h"

#define OWN   50 /* the offset that the record gets */
#define FIRST (-1)

static struct arena arena;

static int tear_down(void **)
{
    arena_release(&arena);
    return 0;
}

static struct message record(void)
{
    static const struct header own = {"ce_id", "1", 1};

    return (struct message){.topic = "orders",
                            .partition = 2,
                            .offset = OWN,
                            .key = "o-1",
                            .key_len = 3,
                            .value = "paid",
                            .value_len = 4,
                            .headers = &own,
                            .header_count = 1};
}

static struct message redriven(const char *first)
{
    struct message m = record();

    m.headers = redriven_headers(&m, first);
    m.header_count = REDRIVEN_HEADERS;
    return m;
}

/* As a redrive does it for a record that it knows at `offset`. */
static void edit(struct message *m, int64_t offset, const char *value)
{
    const char *place = repair_place_of(m, offset, &arena);

    m->value = value;
    m->value_len = strlen(value);
    repair_mark(m, place, &arena);
}

EACH_TEST(NULL, tear_down)

TEST(a_record_that_is_marked_keeps_its_id_and_headers)
{
    struct message m = record();
    const struct record_id id = record_id_of(&m);

    assert_int_equal(repair_first_offset(&m), OWN);
    edit(&m, 7, "paid");
    assert_int_equal(repair_first_offset(&m), 7);
    assert_string_equal(record_id_of(&m).text, id.text);
    assert_int_equal(m.header_count, 3);
    assert_string_equal(m.headers[0].name, "ce_id");
    assert_string_equal(m.headers[1].name, "dlq.repair");
    assert_true(header_is(&m.headers[1], strrchr(id.text, '/') + 1));
    assert_string_equal(m.headers[2].name, "dlq.repair-of");
    assert_true(header_is(&m.headers[2], "2/7"));
}

TEST(only_a_place_in_this_partition_lets_a_record_overtake)
{
    static const struct {
        const char *place;
        int64_t first_offset;
    } cases[] = {
        {"2/7", 7},   {"2/0", 0},       {NULL, FIRST}, {"2/50", FIRST},
        {"3/7", OWN}, {"unknown", OWN}, {"", OWN},     {"2/", OWN},
        {"/7", OWN},  {"2/7x", OWN},    {"2/-7", OWN}, {"2/99999999999999999999", OWN},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct message m = record();

        repair_mark(&m, cases[i].place, &arena);
        if (repair_first_offset(&m) != cases[i].first_offset)
            fail_msg("%s gives %d", cases[i].place, (int)repair_first_offset(&m));
    }
}

TEST(a_record_whose_place_is_not_known_waits)
{
    struct message m = record();

    edit(&m, -1, "paid!");
    assert_int_equal(repair_first_offset(&m), OWN);
}

TEST(a_second_edit_keeps_the_place_of_the_first)
{
    struct message m = record();
    struct message of_released = record();

    edit(&m, 7, "paid!");
    edit(&m, 30, "paid!!");
    assert_int_equal(repair_first_offset(&m), 7);
    assert_int_equal(m.header_count, 3);
    repair_mark(&of_released, NULL, &arena);
    edit(&of_released, 30, "paid!");
    assert_int_equal(repair_first_offset(&of_released), FIRST);
}

/* Kafka Streams and Camel copy the headers of an event into the events that follow from it. */
TEST(an_event_that_has_only_inherited_the_headers_has_its_own_place)
{
    struct message m = record();

    edit(&m, 7, "paid");
    m.value = "sent";
    assert_int_equal(repair_first_offset(&m), OWN);
    edit(&m, 30, "sent");
    assert_int_equal(repair_first_offset(&m), 30);
    assert_int_equal(m.header_count, 3);
}

TEST(a_record_with_the_id_of_its_first_time_needs_no_mark)
{
    struct message m = redriven("orders/2/7/1795");

    edit(&m, 30, "paid");
    assert_int_equal(m.header_count, REDRIVEN_HEADERS);
    assert_int_equal(repair_first_offset(&m), 7);
    m = redriven("orders/3/7/1795");
    assert_int_equal(repair_first_offset(&m), OWN);
}

TEST(an_edit_of_a_redriven_record_has_the_place_of_its_first_time)
{
    struct message m = redriven("orders/2/7/1795");

    edit(&m, 30, "paid!");
    assert_int_equal(repair_first_offset(&m), 7);
}
