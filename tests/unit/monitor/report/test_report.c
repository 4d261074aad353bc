#include <math.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cjson/cJSON.h>

#include "base/strbuf.h"
#include "base/utf8.h"
#include "monitor/health/health.h"
#include "monitor/report/openmetrics.h"
#include "monitor/report/refused_list.h"
#include "monitor/report/report.h"
#include "support/feed_log.h"
#include "support/stored_journal.h"
#include "support/test.h"
#include "support/usual_settings.h"

#define SCHEMA "docs/monitor.schema.json" /* tests run in the root of the repository */
#define NOW    INT64_C(1795367071402)

static const struct inbox empty_inbox;

static struct stored_journal stored;

static void read_whole(const char *path, struct strbuf *text)
{
    FILE *f = fopen(path, "re");
    char block[4096];
    size_t n;

    assert_non_null(f);
    while ((n = fread(block, 1, sizeof(block), f)) > 0)
        strbuf_add(text, block, n);
    fclose(f);
}

static cJSON *read_schema(void)
{
    struct strbuf text = {0};
    cJSON *schema;

    read_whole(SCHEMA, &text);
    schema = cJSON_ParseWithLength(text.data, text.len);
    assert_non_null(schema);
    strbuf_release(&text);
    return schema;
}

static const cJSON *member(const cJSON *object, const char *name)
{
    return cJSON_GetObjectItemCaseSensitive(object, name);
}

/* Returns true if the schema allows this type; "type" may be a list. */
static bool has_type(const cJSON *property, const char *type)
{
    const cJSON *types = member(property, "type");
    const cJSON *one;

    if (cJSON_IsString(types))
        return strcmp(types->valuestring, type) == 0;
    cJSON_ArrayForEach(one, types)
    {
        if (strcmp(one->valuestring, type) == 0)
            return true;
    }
    return false;
}

static bool is_in_enum(const cJSON *property, const cJSON *value)
{
    const cJSON *one;

    cJSON_ArrayForEach(one, member(property, "enum"))
    {
        if (cJSON_Compare(one, value, true))
            return true;
    }
    return false;
}

static bool fits(const cJSON *property, const cJSON *value)
{
    if (member(property, "const"))
        return cJSON_Compare(member(property, "const"), value, true);
    if (member(property, "enum"))
        return is_in_enum(property, value);
    if (cJSON_IsNumber(value) && value->valuedouble == floor(value->valuedouble) &&
        has_type(property, "integer"))
        return true;
    return has_type(property, cJSON_IsNull(value)     ? "null"
                              : cJSON_IsBool(value)   ? "boolean"
                              : cJSON_IsNumber(value) ? "number"
                              : cJSON_IsString(value) ? "string"
                              : cJSON_IsArray(value)  ? "array"
                                                      : "object");
}

/* Checks the type of a value; and in an object all properties, in the order of the schema. */
static void assert_fits(const cJSON *schema, const cJSON *property, const cJSON *value)
{
    const cJSON *ref = member(property, "$ref");
    const cJSON *one = value->child;
    const cJSON *expected;

    if (ref) {
        assert_memory_equal(ref->valuestring, "#/$defs/", 8);
        property = member(member(schema, "$defs"), ref->valuestring + 8);
    }
    if (!fits(property, value))
        fail_msg("%s: %s has another type", SCHEMA, value->string ? value->string : "an element");
    if (cJSON_IsNull(value))
        return;
    if (cJSON_IsArray(value)) {
        cJSON_ArrayForEach(one, value) assert_fits(schema, member(property, "items"), one);
        return;
    }
    if (member(property, "additionalProperties") && !member(property, "properties"))
        return; /* its names are from the data */
    cJSON_ArrayForEach(expected, member(property, "properties"))
    {
        if (!one || strcmp(one->string, expected->string) != 0)
            fail_msg("%s: %s where the report has %s", SCHEMA, expected->string,
                     one ? one->string : "nothing");
        assert_fits(schema, expected, one);
        one = one->next;
    }
    assert_null(one);
}

static void assert_report_fits(const cJSON *schema, struct flow_summary *d)
{
    struct figures f = {0};
    struct strbuf out = {0};
    cJSON *report;

    d->answers = stored_journal_take(&stored, NOW);
    figures_take(&f, d, &usual_settings, NOW);
    health_take(&f);
    report_json(&f, &out);
    report = cJSON_ParseWithLength(out.data, out.len);
    assert_non_null(report);
    assert_fits(schema, schema, report);
    cJSON_Delete(report);
    strbuf_release(&out);
    figures_release(&f);
}

static void feed_event(struct flow_summary *d, const char *text)
{
    const struct place place = {0};
    struct journal_line line;

    assert_int_equal(journal_line_parse(&line, text, strlen(text)), 0);
    flow_summary_event(d, &line, &place, NOW);
    if (stored.store)
        stored_journal_add_line(&stored, text, strlen(text));
}

/* First nothing is known, then the journal is, then the log too. */
TEST(the_report_is_what_its_schema_says)
{
    cJSON *schema = read_schema();
    struct flow_summary *d = flow_summary_new(10, 10);

    stored_journal_open(&stored, NULL);
    d->events_reader.path = d->log_reader.path = "file";
    assert_report_fits(schema, d);
    feed_event(d, "{\"timestamp\":\"2026-11-22T17:04:29.402Z\",\"event_type\":\"message.received\","
                  "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"kafka_offset\":7,"
                  "\"message_size\":25,\"deserialized\":true,\"outcome\":\"processed\","
                  "\"attempts\":1,\"latency_ms\":26,\"order_id\":\"a\",\"order_full\":{"
                  "\"order_id\":\"a\",\"status\":\"new\",\"total\":9.5,"
                  "\"currency\":\"EUR\",\"items\":[{\"item_name\":\"Tea\",\"quantity\":2}]}}");
    feed_event(d, "{\"timestamp\":\"2026-11-22T17:04:30.402Z\",\"event_type\":\"message.received\","
                  "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"kafka_offset\":8,"
                  "\"message_size\":25,\"deserialized\":false,\"error\":\"no JSON\","
                  "\"outcome\":\"dropped\",\"reason\":\"DESERIALIZE\",\"attempts\":1}");
    assert_report_fits(schema, d);
    feed_log(d, NOW - 1000, "INFO", "periodic metrics",
             "{\"lag\":3,\"processor_in_flight\":7,\"processor_answers_ignored\":0,"
             "\"processor_ms\":{\"p50\":4,\"p99\":12},\"head_of_line_ms\":20,"
             "\"head_of_line_partition\":0,\"head_of_line_offset\":9,\"partitions\":"
             "[{\"partition\":0,\"offset\":9,\"high_watermark\":12,\"lag\":3}]}");
    assert_report_fits(schema, d);
    cJSON_Delete(schema);
    stored_journal_close(&stored);
    flow_summary_free(d);
}

/* A damaged journal, or a program of somebody else, may have such bytes. */
TEST(bytes_that_are_no_text_do_not_stop_the_report)
{
    struct flow_summary *d = flow_summary_new(10, 10);
    struct strbuf out = {0};

    stored_journal_open(&stored, NULL);
    feed_event(d, "{\"timestamp\":\"2026-11-22T17:04:29.402Z\",\"event_type\":\"message.received\","
                  "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"kafka_offset\":7,"
                  "\"deserialized\":true,\"error\":\"no\xfft\",\"outcome\":\"dead_lettered\","
                  "\"order_id\":\"a\",\"order_status\":\"new\",\"order_total\":9.5,"
                  "\"order_currency\":\"E\xff\"}");
    report_orders(&stored_journal_take(&stored, NOW)->orders, NOW, true, &out);
    refused_list(&store_answers(stored.store)->inbox, 0, NULL, true, &out);
    assert_non_null(strstr(strbuf_text(&out), "\"E\uFFFD\":9.50"));
    assert_non_null(strstr(strbuf_text(&out), "\"error\":\"no\uFFFDt\""));
    assert_true(utf8_valid(out.data, out.len, NULL));
    strbuf_release(&out);
    stored_journal_close(&stored);
    flow_summary_free(d);
}

TEST(a_label_has_no_character_that_acts_on_a_terminal)
{
    struct flow_summary *d = flow_summary_new(10, 10);
    struct figures f = {0};
    LOCAL_STRBUF out = {0};

    feed_log(d, NOW - 2000, "INFO", "tracker started",
             "{\"topic\":\"t\",\"group\":\"\\u001b[2J\\r\\u009b\\u202e\\n\\\"é\"}");
    feed_log(d, NOW - 1000, "INFO", "periodic metrics",
             "{\"partitions\":[{\"partition\":0,\"offset\":9,\"lag\":3}]}");
    figures_take(&f, d, &usual_settings, NOW);
    health_take(&f);
    openmetrics_write(&f, METRICS_BOTH, &out);
    assert_non_null(
        strstr(out.data, "group=\"\\\\u001b[2J\\\\u000d\\\\u009b\\\\u202e\\n\\\"é\"} 3"));
    figures_release(&f);
    flow_summary_free(d);
}

/* An exporter has no settings: the label is that of the tracker, not of its own default. */
TEST(the_lag_has_the_group_of_the_tracker)
{
    struct flow_summary *d = flow_summary_new(10, 10);
    struct figures f = {0};
    struct strbuf out = {0};

    feed_event(d, "{\"timestamp\":\"2026-11-22T17:04:29.402Z\",\"event_type\":\"message.received\","
                  "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"kafka_offset\":7,"
                  "\"message_size\":25,\"deserialized\":true,\"outcome\":\"processed\","
                  "\"attempts\":1,\"latency_ms\":26}");
    for (int i = 0; i < 2; i++) {
        feed_log(d, NOW - 2000, "INFO", "tracker started", i ? "{\"group\":\"billing-7\"}" : "{}");
        feed_log(d, NOW - 1000, "INFO", "periodic metrics",
                 "{\"partitions\":[{\"partition\":0,\"offset\":9,\"lag\":3}]}");
        figures_take(&f, d, &usual_settings, NOW);
        strbuf_reset(&out);
        openmetrics_write(&f, METRICS_CLASSIC, &out);
        assert_non_null(strstr(out.data, i ? "consumergroup=\"billing-7\"} 3\n"
                                           : "consumergroup=\"order-tracker-group\"} 3\n"));
    }
    strbuf_release(&out);
    figures_release(&f);
    flow_summary_free(d);
}

static void feed_failure(struct flow_summary *d, const char *error)
{
    struct strbuf text = {0};

    strbuf_addf(&text,
                "{\"timestamp\":\"2026-11-22T17:04:30.402Z\",\"event_type\":\"message.received\","
                "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"kafka_offset\":8,"
                "\"message_size\":25,\"deserialized\":false,\"error\":\"%s\"}",
                error);
    feed_event(d, strbuf_text(&text));
    strbuf_release(&text);
}

/* Which of several journals is read first differs from run to run. */
TEST(errors_with_equal_counts_have_the_same_order_in_each_run)
{
    static const char *const causes[] = {"no JSON", "a field is missing"};

    for (int first = 0; first < 2; first++) {
        struct flow_summary *whole = flow_summary_new(1, 1);
        struct flow_summary *parts[] = {flow_summary_new(10, 10), flow_summary_new(10, 10)};
        struct figures f = {0};
        struct strbuf out = {0};
        const char *errors;

        for (int i = 0; i < 2; i++)
            flow_summary_join(whole, parts[i]);
        feed_failure(parts[first], causes[first]);
        feed_failure(parts[!first], causes[!first]);
        figures_take(&f, whole, &usual_settings, NOW);
        health_take(&f);
        report_json(&f, &out);
        assert_non_null(strstr(strbuf_text(&out), causes[0]));
        errors = strstr(out.data, "\"errors_60s\":[");
        assert_true(strstr(errors, causes[1]) < strstr(errors, causes[0]));
        strbuf_release(&out);
        figures_release(&f);
        for (int i = 0; i < 2; i++)
            flow_summary_free(parts[i]);
        flow_summary_free(whole);
    }
}

TEST(the_line_for_nagios_has_each_alarm_that_repeats_no_other)
{
    struct figures_settings settings = usual_settings;
    struct figures f = {.settings = &settings, .inbox = &empty_inbox};
    struct strbuf out = {0};

    settings.contact = "Ada | 4711";
    f.health = (struct health){.level = LEVEL_CRIT, .reason = HEALTH_DLQ};
    for (int i = 0; i < HEALTH_RULES; i++) /* each rule once, beginning with the reason */
        f.health.ranking[i] = (HEALTH_DLQ + i) % HEALTH_RULES;
    f.health.alarms[HEALTH_DISK] = (struct alarm){.problem.level = LEVEL_WARN, .text = "a|b"};
    f.health.alarms[HEALTH_DLQ] = (struct alarm){.problem.level = LEVEL_CRIT, .text = "c"};
    f.health.alarms[HEALTH_ERRORS] =
        (struct alarm){.problem.level = LEVEL_CRIT, .text = "d", .problem.is_repeat = true};
    report_check(&f, &out);
    *strchr(out.data, '|') = '\0';
    assert_string_equal(
        out.data,
        "CRIT dlq c. WARN disk a/b. See docs/reference/alarms.md#dlq. Who helps: Ada / 4711 ");
    strbuf_release(&out);
}

/* The short line without its figures, for an alarm of dlq, a long one of disk, and a long note. */
static const char *short_line(const char *text, const char *remedy, struct strbuf *out)
{
    struct figures f = {.settings = &usual_settings, .inbox = &empty_inbox};
    struct alarm *found = &f.health.alarms[HEALTH_DLQ];

    f.health = (struct health){.level = LEVEL_CRIT, .reason = HEALTH_DLQ, .notes.count = 1};
    for (int i = 0; i < HEALTH_RULES; i++)
        f.health.ranking[i] = i;
    found->problem.level = LEVEL_CRIT;
    snprintf(found->text, sizeof(found->text), "%s; %s", text, remedy);
    found->remedy_at = strlen(text);
    f.health.alarms[HEALTH_DISK].problem.level = LEVEL_WARN;
    memset(f.health.alarms[HEALTH_DISK].text, 'd', 300);
    f.health.notes.items[0].problem.kind = NOTE_EMPTY_TOPIC;
    memset(f.health.notes.items[0].text, 'n', 300);
    strbuf_reset(out);
    report_check(&f, out);
    assert_non_null(strstr(out->data, found->text));
    strbuf_reset(out);
    report_short_check(&f, out);
    assert_ptr_equal(strchr(out->data, '\n'), out->data + out->len - 1);
    *strchr(out->data, '|') = '\0';
    return out->data;
}

#define SHORTENED \
    ". WARN disk. 1 more note. More: monitor report. See docs/reference/alarms.md#dlq "

TEST(a_long_line_for_nagios_is_shortened_but_has_no_half_command)
{
    LOCAL_STRBUF long_text = {0};
    LOCAL_STRBUF out = {0};

    for (int i = 0; i < 200; i++)
        strbuf_adds(&long_text, "é");
    assert_string_equal(short_line("what", "do this", &out), "CRIT dlq what; do this" SHORTENED);
    assert_string_equal(short_line("what", long_text.data, &out), "CRIT dlq what" SHORTENED);
    assert_non_null(strstr(short_line(long_text.data, "do this", &out), "éé.." SHORTENED));
    assert_in_range(strlen(out.data), 310, 330);
}

TEST(a_long_finding_is_cut_after_a_clause_or_else_after_a_word)
{
    static const struct {
        const char *end, *kept;
    } cases[] = {
        {" fix it; the orders wait, and so does everybody else", " fix it" SHORTENED},
        {" fix it, or repair the command that the settings name", " fix it" SHORTENED},
        {" the handler has answered incomprehensibly", " has answered.." SHORTENED},
    };
    LOCAL_STRBUF text = {0};
    LOCAL_STRBUF out = {0};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        strbuf_reset(&text);
        strbuf_addf(&text, "early; %0193d%s", 0, cases[i].end);
        if (!strstr(short_line(text.data, "do this", &out), cases[i].kept))
            fail_msg("no \"%s\" in %s", cases[i].kept, out.data);
    }
}

TEST(the_error_of_retrying_orders_matters_more_than_the_remedy_of_an_alarm)
{
    struct figures f = {.settings = &usual_settings, .inbox = &empty_inbox};
    struct alarm *found = &f.health.alarms[HEALTH_DLQ];
    struct alarm *note = f.health.notes.items;
    LOCAL_STRBUF out = {0};

    f.health = (struct health){.level = LEVEL_WARN, .reason = HEALTH_DLQ, .notes.count = 1};
    found->problem.level = LEVEL_WARN;
    snprintf(found->text, sizeof(found->text), "no stock; %0180d", 0);
    found->remedy_at = strlen("no stock");
    note->problem.kind = NOTE_RETRYING;
    snprintf(note->text, sizeof(note->text), "1 order is being retried: Sunpay is down %0200d", 0);
    memcpy(note->short_text, note->text, sizeof(note->text));
    report_short_check(&f, &out);
    assert_non_null(strstr(out.data, "no stock. Note: 1 order is being retried: Sunpay is down"));

    snprintf(found->text, sizeof(found->text), "%0200d is its error; remedy", 0);
    found->remedy_at = strlen(found->text) - strlen("; remedy");
    strbuf_reset(&out);
    report_short_check(&f, &out);
    assert_non_null(strstr(out.data, "0 is its error"));
}

static void assert_remedy_or_error(struct figures *f, int facts_length, int remedy_length)
{
    struct alarm *found = &f->health.alarms[f->health.reason];
    LOCAL_STRBUF out = {0};

    snprintf(found->text, sizeof(found->text), "%0*d; stop it %0*d", facts_length, 0, remedy_length,
             0);
    found->remedy_at = (size_t)facts_length;
    report_short_check(f, &out);
    if (strstr(out.data, "retried: answered"))
        return;
    if (facts_length <= 120)
        fail_msg("there is room for the error in %s", out.data);
    if (remedy_length == 1 && !strstr(out.data, "; stop it"))
        fail_msg("neither the remedy nor the error is in %s", out.data);
}

/* The names of other alarms are never left out, and leave less room for the error. */
TEST(other_alarms_do_not_push_the_error_of_retrying_orders_out_of_the_line)
{
    static const int others[] = {HEALTH_SUCCESS, HEALTH_LATENCY, HEALTH_DLQ};
    struct figures f = {.settings = &usual_settings, .inbox = &empty_inbox};
    struct alarm *note = f.health.notes.items;

    f.health = (struct health){.level = LEVEL_CRIT, .reason = HEALTH_PROGRESS, .notes.count = 1};
    f.health.alarms[HEALTH_PROGRESS].problem.level = LEVEL_CRIT;
    note->problem.kind = NOTE_RETRYING;
    strcpy(note->text, "1 order is being retried: answered 500: the database is locked");
    memcpy(note->short_text, note->text, sizeof(note->text));
    for (int rule = 0; rule < HEALTH_RULES; rule++)
        f.health.ranking[rule] = rule;
    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        struct alarm *other = &f.health.alarms[others[i]];

        other->problem.level = LEVEL_WARN;
        snprintf(other->text, sizeof(other->text), "%040d", 0);
        for (int length = 20; length <= 200; length++) {
            assert_remedy_or_error(&f, length, 1);
            assert_remedy_or_error(&f, length, 100);
        }
    }
}

TEST(the_guide_to_alarms_has_an_entry_for_each_rule_and_each_note)
{
    LOCAL_STRBUF guide = {0};

    read_whole(ALARMS_GUIDE, &guide);
    for (int i = 0; i < HEALTH_RULES; i++)
        if (!strstr(guide.data, format_text("\n## %s\n", health_rules[i]->name).text))
            fail_msg("%s has no heading for the rule %s", ALARMS_GUIDE, health_rules[i]->name);
    for (int i = 0; i < NOTE_KINDS; i++)
        if (!strstr(guide.data, format_text("\n| `%s` ", note_rules[i].name).text))
            fail_msg("%s has no row for the note %s", ALARMS_GUIDE, note_rules[i].name);
}

TEST(what_is_not_known_is_not_shown_as_a_number)
{
    static const char *const lines[] = {
        "\ndead letter topic: n/a (60 s: n/a)\n",
        "\nrefused:           1 204 (60 s: -)\n",
        "\nrate 10 s:         - msg/s\n",
        "\nlast event:        -\n",
    };
    struct flow_summary *d = flow_summary_new(10, 10);
    struct figures f = {0};
    struct strbuf out = {0};

    d->events_reader.path = d->log_reader.path = "file";
    figures_take(&f, d, &usual_settings, NOW);
    health_take(&f);
    f.total.failed = 1204;
    report_text(&f, 0, &out);
    for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
        if (!strstr(strbuf_text(&out), lines[i]))
            fail_msg("%s is not in\n%s", lines[i], strbuf_text(&out));
    }
    strbuf_release(&out);
    figures_release(&f);
    flow_summary_free(d);
}
