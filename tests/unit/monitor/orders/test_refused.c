#include <stdio.h>
#include <string.h>

#include "monitor/orders/refused.h"
#include "monitor/report/refused_list.h"
#include "support/test.h"

static void add(struct inbox *r, int minute, const char *id, const char *status, const char *error)
{
    struct journal_line parsed;
    char line[400];
    int len = snprintf(
        line, sizeof(line),
        "{\"timestamp\":\"2026-11-22T17:%02d:00.000Z\",\"event_type\":\"message.received\","
        "\"kafka_partition\":0,\"kafka_offset\":%d,\"deserialized\":true,\"order_id\":\"%s\","
        "\"order_status\":\"%s\",%s%s%s\"outcome\":\"%s\"}",
        minute, minute, id, status, *error ? "\"error\":\"" : "", error, *error ? "\"," : "",
        *error ? "dead_lettered" : "processed");

    assert_int_equal(journal_line_parse(&parsed, line, (size_t)len), 0);
    refused_add(inbox_lines(r), &parsed, 0);
}

/* Clocks are set back at 17:10. */
static int offset_at(int64_t ms)
{
    return ms < INT64_C(1795367400000) ? 3600 : 0;
}

TEST(each_refused_order_says_what_became_of_it_whatever_the_order_of_the_lines)
{
    struct inbox *r = inbox_new();
    struct strbuf out = {0};

    for (int pass = 0; pass < 2; pass++) { /* the journals of two trackers */
        add(r, 20, "A", "paid", "");
        add(r, 21, "B", "shipped", ""); /* it was shipped, but its payment is still refused */
        add(r, 1, "A", "paid", "no VAT number");
        add(r, 2, "B", "paid", "no VAT number");
        add(r, 3, "C", "paid", "");
    }
    refused_list(inbox_take(r, NULL, NULL, 0), 0, offset_at, false, &out);
    assert_string_equal(strbuf_text(&out),
                        "B  paid  refused 2026-11-22 18:02: no VAT number  STILL REFUSED\n"
                        "A  paid  refused 2026-11-22 18:01: no VAT number  processed in the end "
                        "2026-11-22 17:20\n"
                        "2 orders refused, 1 of them processed in the end\n");
    strbuf_release(&out);
    inbox_free(r);
}

TEST(the_list_for_programs_has_the_order_to_send_it_again_if_asked_for)
{
    static const char line[] =
        "{\"timestamp\":\"2026-11-22T17:01:00.000Z\",\"event_type\":\"message.received\","
        "\"kafka_topic\":\"orders\",\"kafka_partition\":2,\"kafka_offset\":17,"
        "\"deserialized\":true,\"error\":\"no stock\",\"outcome\":\"dead_lettered\","
        "\"reason\":\"PROCESS\",\"order_id\":\"A\",\"order_full\":{\"id\":\"A\"}}";
    struct journal_line parsed;

    assert_int_equal(journal_line_parse(&parsed, line, strlen(line)), 0);
    for (int keeps = 0; keeps < 2; keeps++) {
        struct inbox *r = inbox_new();
        struct strbuf out = {0};

        if (keeps)
            refused_keep_orders(inbox_lines(r));
        refused_add(inbox_lines(r), &parsed, 0);
        refused_add(inbox_lines(r), &parsed, 0);
        refused_list(inbox_take(r, NULL, NULL, 0), 0, NULL, true, &out);
        assert_int_equal(strstr(strbuf_text(&out), ",\"order_full\":{\"id\":\"A\"}}") != NULL,
                         keeps);
        strbuf_release(&out);
        inbox_free(r);
    }
}

TEST(what_was_refused_for_its_missing_id_is_named_by_its_place)
{
    static const char line[] =
        "{\"timestamp\":\"2026-11-22T17:01:00.000Z\","
        "\"event_type\":\"message.received.deserialization_error\",\"kafka_topic\":\"orders\","
        "\"kafka_partition\":2,\"kafka_offset\":17,\"deserialized\":false,\"error\":\"no JSON\","
        "\"kafka_key\":null,\"outcome\":\"dead_lettered\",\"reason\":\"DESERIALIZE\"}";
    struct journal_line parsed;
    struct inbox *r = inbox_new();
    struct strbuf out = {0};

    assert_int_equal(journal_line_parse(&parsed, line, strlen(line)), 0);
    refused_add(inbox_lines(r), &parsed, 0);
    refused_list(inbox_take(r, NULL, NULL, 0), 0, offset_at, false, &out);
    assert_string_equal(strbuf_text(&out),
                        "orders/2 @17    refused 2026-11-22 18:01: no JSON  STILL REFUSED\n"
                        "1 order refused, 0 of them processed in the end\n");
    strbuf_reset(&out);
    refused_list(inbox_take(r, NULL, NULL, 0), 0, NULL, true, &out);
    assert_string_equal(
        strbuf_text(&out),
        "{\"id\":null,\"record\":\"orders/2 @17\",\"status\":\"\","
        "\"refused\":\"2026-11-22T17:01:00.000Z\",\"error\":\"no JSON\","
        "\"processed\":null,\"open\":true,\"service\":null,\"cause\":\"no JSON\","
        "\"total\":null,\"currency\":null,\"dismissed\":null,\"dead_letter\":null}\n");
    strbuf_release(&out);
    inbox_free(r);
}
