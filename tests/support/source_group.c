#include "support/source_group.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/wake.h"
#include "support/origins.h"
#include "support/test.h"

static void begin(struct member *m, const struct assigned_partition *a)
{
    int32_t p = a->partition;
    bool is_chosen = m->start[p] != GROUP_START_COMMITTED;
    int64_t known = a->committed >= 0 ? a->committed : a->initial;

    assert_false(m->is_ours[p]);
    if (a->high < 0)
        return;
    if (m->replaces_commit && is_chosen && a->committed > m->start[p]) {
        m->port.replace_commit(m->port.self, p, m->start[p], 1, NULL);
        m->port.check(m->port.self, p, &(struct record_mark){.timestamp_ms = -1});
        return;
    }
    m->is_ours[p] = true;
    m->assigned[p] = *a;
    m->port.set_start(m->port.self, p, is_chosen ? m->start[p] : known, 1, 0);
}

static void take_event(struct member *m, const struct source_event *ev)
{
    switch (ev->kind) {
    case SOURCE_CENSUS:
        break;
    case SOURCE_ASSIGNED:
    case SOURCE_STOPPED:
    case SOURCE_ANSWERED:
        for (size_t i = 0; i < ev->count; i++) {
            m->reported_by[ev->assigned[i].partition] = ev->kind;
            begin(m, &ev->assigned[i]);
        }
        break;
    case SOURCE_REVOKED:
        m->revocations++;
        m->is_waiting = true;
        for (size_t i = 0; i < ev->count; i++)
            m->is_ours[ev->revoked[i]] = false;
        break;
    case SOURCE_COMMITTED:
        m->went_back |= ev->offset < m->acknowledged[ev->partition];
        m->acknowledged[ev->partition] = ev->offset;
        break;
    }
}

int member_serve_once(struct member *m, struct err *e)
{
    struct source_event ev;
    int rc;

    do {
        int64_t began_ms = clock_now_ms();
        int64_t took_ms;

        rc = m->port.next_event(m->port.self, &ev, e);
        took_ms = clock_now_ms() - began_ms;
        m->longest_ms = took_ms > m->longest_ms ? took_ms : m->longest_ms;
        if (rc > 0)
            take_event(m, &ev);
    } while (rc > 0);
    return rc;
}

void member_serve(struct member *m)
{
    struct err e = {0};

    if (!m->source)
        return;
    if (member_serve_once(m, &e) < 0)
        fail_msg("%s", e.text);
    if (m->is_waiting && !m->keeps_revoked) {
        m->port.release_partitions(m->port.self);
        m->is_waiting = false;
    }
}

void member_open(struct group *f, struct member *m)
{
    struct err e = {0};

    m->log_port = fake_log_port(&m->log);
    m->wake_fd = wake_open();
    for (int p = 0; p < GROUP_PARTITIONS; p++) {
        m->start[p] = GROUP_START_COMMITTED;
        m->acknowledged[p] = m->end[p] = -1;
    }
    m->source = kafka_source_open(&(struct kafka_source_options){.cfg = &f->kafka.cfg,
                                                                 .fetch_bytes = 1 << 22,
                                                                 .partitions = GROUP_PARTITIONS,
                                                                 .wake_fd = m->wake_fd,
                                                                 .log = &m->log_port},
                                  &e);
    if (!m->source)
        fail_msg("%s", e.text);
    m->port = kafka_source_port(m->source);
}

void member_close(struct member *m)
{
    struct err e = {0};

    if (!m->source)
        return;
    assert_int_equal(kafka_source_leave(m->source, MOCK_PATIENCE_MS), 0);
    member_serve_once(m, &e);
    kafka_source_free(m->source);
    m->source = NULL;
}

void member_release(struct member *m)
{
    fake_log_release(&m->log);
    if (m->wake_fd > 0)
        close(m->wake_fd);
    *m = (struct member){0};
}

int group_set_up(void **state)
{
    struct group *f = mem_alloc(sizeof(*f));

    mock_kafka_open(&f->kafka);
    mock_kafka_create(&f->kafka, GROUP_TOPIC, GROUP_PARTITIONS);
    mock_kafka_set_group_times(&f->kafka);
    config_set_property(&f->kafka.cfg, "fetch.wait.max.ms", "10", FROM_TEST);
    config_set_property(&f->kafka.cfg, "auto.commit.interval.ms", "100", FROM_TEST);
    *state = f;
    return 0;
}

int group_tear_down(void **state)
{
    struct group *f = *state;

    member_close(&f->a);
    member_close(&f->b);
    mock_kafka_close(&f->kafka);
    member_release(&f->a);
    member_release(&f->b);
    free(f);
    return 0;
}

int member_count(const struct member *m)
{
    int n = 0;

    for (int p = 0; p < GROUP_PARTITIONS; p++)
        n += m->is_ours[p];
    return n;
}

void member_join(struct member *m)
{
    MOCK_WAIT(member_count(m) == GROUP_PARTITIONS, member_serve(m));
}

void group_write(struct group *f, int32_t partition, int from, int to)
{
    for (int i = from; i < to; i++) {
        char text[16];

        snprintf(text, sizeof(text), "%d", i);
        mock_kafka_write(&f->kafka, GROUP_TOPIC, partition, "key", text, strlen(text), NULL, 0);
    }
}

int member_take(struct member *m, int32_t partition)
{
    struct message message;
    char text[16];
    int n = 0;

    member_serve(m);
    for (;;) {
        switch (m->port.fetch(m->port.self, partition, &message)) {
        case FETCH_NOTHING:
            return n;
        case FETCH_END:
            m->end[partition] = message.offset;
            break;
        case FETCH_MESSAGE:
            snprintf(text, sizeof(text), "%lld", (long long)message.offset);
            assert_int_equal(message.partition, partition);
            assert_string_equal(message.topic, GROUP_TOPIC);
            assert_int_equal(message.value_len, strlen(text));
            assert_memory_equal(message.value, text, strlen(text));
            assert_true(message.offset == m->position[partition] || n == 0);
            m->position[partition] = message.offset + 1;
            m->port.release(m->port.self, &message);
            assert_null(message.handle);
            n++;
            break;
        }
    }
}
