#include "support/traced_shop.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "monitor/health/known_until.h"
#include "monitor/report/deferred_list.h"
#include "monitor/report/refused_list.h"
#include "monitor/report/report.h"
#include "monitor/report/search_report.h"
#include "monitor/report/services_report.h"
#include "monitor/report/trace_story.h"
#include "support/feed_log.h"
#include "support/test.h"
#include "support/usual_settings.h"

struct traced_shop shop;

static int utc(int64_t)
{
    return 0;
}

static void forget(void)
{
    figures_release(&shop.figures);
    flow_summary_free(shop.flow);
    stored_journal_close(&shop.stored);
}

static void read_lines(const char *text)
{
    stored_journal_add(&shop.stored, text);
    for (const char *end; (end = strchr(text, '\n')); text = end + 1) {
        struct journal_line line;

        assert_int_equal(journal_line_parse(&line, text, (size_t)(end - text)), 0);
        flow_summary_event(shop.flow, &line, &(struct place){0}, shop.now_ms);
    }
}

void shop_read(const char *lines, const struct store_options *options)
{
    struct flow_summary *d;

    forget();
    d = shop.flow = flow_summary_new(100, 100);
    stored_journal_open(&shop.stored, options);
    d->answers = store_answers(shop.stored.store);
    d->events_reader = (struct reader){.path = "./trace.events",
                                       .state = READER_OPEN,
                                       .was_at_end = true,
                                       .behind_ms = -1,
                                       .writer = WRITER_THERE};
    d->log_reader = d->events_reader;
    d->log_reader.path = "./trace.log";
    feed_log(d, SHOP_START_MS - HOURS(24), "INFO", log_events[EVENT_TRACKER_STARTED].message,
             "{\"processor\":\"trace\"}");
    read_lines(lines);
}

int shop_begin(void **)
{
    shop = (struct traced_shop){.now_ms = SHOP_START_MS};
    shop_read("", NULL);
    return 0;
}

int shop_end(void **)
{
    forget();
    strbuf_release(&shop.journal);
    strbuf_release(&shop.answer);
    return 0;
}

/* ---- writing ---- */

struct shop_topic *shop_topic(const char *name)
{
    struct shop_topic *t = shop.topics;

    while (t->name && strcmp(t->name, name) != 0)
        t++;
    assert_true(t < shop.topics + sizeof(shop.topics) / sizeof(*t) - 1);
    t->name = name;
    return t;
}

void shop_topics(const struct trace_line_topic *topics)
{
    struct trace_line_topics line = {shop.now_ms, topics, 0};
    size_t from = shop.journal.len;

    while (topics[line.count].name)
        line.count++;
    trace_line_write_topics(&line, &shop.journal);
    read_lines(shop.journal.data + from);
}

static int64_t write_record(const char *topic, const struct shop_record *r,
                            const struct trace_copy *copy)
{
    struct shop_topic *t = shop_topic(topic);
    size_t from = shop.journal.len;
    struct order_facts order = {.kind = ORDER_JSON,
                                .is_decoded = true,
                                .id = r->id,
                                .time_ms = r->own_ago_ms ? shop.now_ms - r->own_ago_ms : 0,
                                .marks.id = r->event,
                                .part = r->part,
                                .status = r->is_tombstone ? NULL : r->status,
                                .number = r->number,
                                .customer = r->customer,
                                .total = r->total,
                                .currency = r->total ? "EUR" : NULL,
                                .is_json = r->json != NULL,
                                .body = r->json,
                                .body_len = r->json ? strlen(r->json) : 0};
    struct text_buffer value = format_text("%s %s", r->id ? r->id : "", r->status);
    struct trace_record line = {
        .timestamp_ms = shop.now_ms,
        .message = {.topic = topic,
                    .partition = r->partition,
                    .offset = t->end[r->partition]++,
                    .timestamp_ms = r->lacks_timestamp ? -1 : shop.now_ms - r->ago_ms,
                    .key = r->key,
                    .key_len = r->key ? strlen(r->key) : 0,
                    .value = r->value ? r->value : value.text},
        .epoch = t->epoch,
        .skipped = r->skipped,
        .order = &order,
        .error = r->error,
        .with_raw = r->keeps_value,
        .with_order = r->json != NULL,
    };

    line.message.value_len = strlen(line.message.value);
    if (r->is_tombstone)
        line.message.value = NULL;
    if (copy)
        trace_line_write_copy(&line, copy, &shop.journal);
    else
        trace_line_write_record(&line, &shop.journal);
    read_lines(shop.journal.data + from);
    return line.message.offset;
}

struct shop_record shop_record(struct shop_record r)
{
    r.status = r.status ? r.status : r.topic;
    shop_topic(r.topic)->end[r.partition] += r.skipped;
    r.offset = write_record(r.topic, &r, NULL);
    r.ago_ms = r.skipped = 0;
    return r;
}

void shop_copy(const char *topic, struct shop_record of, struct trace_copy says)
{
    bool names_it = says.topic && strcmp(says.topic, NAMED) == 0;

    says.topic = names_it ? of.topic : says.topic;
    says.partition = names_it ? of.partition : -1;
    says.offset = names_it ? of.offset : -1;
    write_record(topic, &of, &says);
}

void shop_group(const char *name, int members, const char *topic, const int64_t *commits)
{
    shop_group_line(name, members, topic, commits, false, (struct trace_group){0});
}

void shop_group_line(const char *name, int members, const char *topic, const int64_t *commits,
                     bool is_left, struct trace_group line)
{
    const struct shop_topic *t = shop_topic(topic);
    struct trace_position at[SHOP_PARTITIONS];
    const struct trace_group_topic read = {topic, shop.now_ms, at, SHOP_PARTITIONS, is_left, {0}};
    size_t from = shop.journal.len;

    line.timestamp_ms = shop.now_ms;
    line.name = name;
    line.members = MAX(members, -1);
    line.topics = &read;
    line.topic_count = 1;
    line.is_denied = members == DENIED;
    for (int i = 0; i < SHOP_PARTITIONS; i++)
        at[i] = (struct trace_position){commits[i] == AT_END ? t->end[i] : commits[i], t->first[i],
                                        t->end[i], .epoch = t->epoch};
    trace_line_write_group(&line, &shop.journal);
    read_lines(shop.journal.data + from);
}

/* ---- asking ---- */

const struct figures *shop_take(void)
{
    if (!shop.flow->log.stopped_ms && shop.flow->log.metrics_ms < shop.now_ms)
        feed_log(shop.flow, shop.now_ms, "INFO", log_events[EVENT_TRACKER_METRICS].message,
                 "{\"lag\":0,\"caught_up\":true,\"groups_age_ms\":1000}");
    stored_journal_take(&shop.stored, shop.now_ms);
    figures_take(&shop.figures, shop.flow, &usual_settings, shop.now_ms);
    figures_take_services(&shop.figures, store_answers(shop.stored.store));
    store_take_incidents(shop.stored.store, known_until_of(&shop.figures));
    health_take(&shop.figures);
    strbuf_reset(&shop.answer);
    return &shop.figures;
}

const struct service *shop_service(const char *name)
{
    return service_summary_find(shop_take()->services, name);
}

const char *shop_check(void)
{
    report_check(shop_take(), &shop.answer);
    return shop.answer.data;
}

static void search(struct search *s, const char *id)
{
    shop_take();
    store_search(shop.stored.store, id, 0, s);
}

static void add_states(const struct story *s, size_t at)
{
    const struct fact *f = s->facts.items[at];
    struct service_views views = {0};

    if (f->kind == FACT_RECORD) {
        strbuf_adds(&shop.answer, at ? "; " : "");
        story_services(s, at, &views);
    } else if (story_is_stray(s, at)) {
        strbuf_addf(&shop.answer, "%sstray %s", at ? "; " : "", service_state_name(f->state));
    }
    ARRAY_EACH (v, &views)
        strbuf_addf(&shop.answer, "%s%s %s", v > views.items ? ", " : "", v->name,
                    service_state_name(v->state));
    free(views.items);
}

const char *shop_states(const char *id)
{
    struct search s;

    search(&s, id);
    assert_int_equal(s.orders.count, 1);
    for (size_t i = 0; i < s.orders.items->facts.count; i++)
        add_states(s.orders.items, i);
    search_release(&s);
    return strbuf_text(&shop.answer);
}

const char *shop_headline(const char *id)
{
    struct search s;

    search(&s, id);
    assert_int_equal(s.orders.count, 1);
    trace_story_add_headline(&(struct trace_story){s.orders.items, s.answers, shop.now_ms},
                             &shop.answer);
    search_release(&s);
    return strbuf_text(&shop.answer);
}

const char *shop_story(const char *id, bool as_json)
{
    struct search s;

    search(&s, id);
    if (as_json)
        search_report_object(&s, "", "", true, shop.now_ms, utc, &shop.answer);
    else
        search_report_text(&s, "", 0, shop.now_ms, utc, &shop.answer);
    search_release(&s);
    return strbuf_text(&shop.answer);
}

const char *shop_services(bool as_json)
{
    services_report(shop_take()->services, shop.now_ms, as_json, 0, &shop.answer);
    return shop.answer.data;
}

const char *shop_refusals(bool as_json)
{
    refused_list(shop_take()->inbox, 0, utc, as_json, &shop.answer);
    return strbuf_text(&shop.answer);
}

const char *shop_retrying(const char *cause, bool as_json)
{
    const struct selection selection = {.values[SELECT_CAUSE] = {&cause, cause != NULL}};
    LOCAL_DEFERRED_EVENTS all = {.with_trace = true};

    shop_take();
    assert_int_equal(store_select_deferred(shop.stored.store, &selection, &all, NULL), 0);
    if (as_json)
        deferred_list_json(&all, shop.now_ms, &shop.answer);
    else
        deferred_list_text(&all, cause != NULL, shop.now_ms, utc, &shop.answer);
    return strbuf_text(&shop.answer);
}

void shop_assert_has(const char *text, const char *part, bool is_wanted, int line)
{
    if ((strstr(text, part) != NULL) != is_wanted)
        fail_msg("line %d: \"%s\" %s in: %s", line, part, is_wanted ? "is not" : "is", text);
}
