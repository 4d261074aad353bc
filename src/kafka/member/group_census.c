#include "kafka/member/group_census.h"

#include <string.h>

#include "base/stable_hash.h"
#include "base/time_units.h"
#include "kafka/member/assignment.h"

#define URGENT_MS 10000 /* between two censuses while something is wrong */
/* A client cannot be destroyed during a query, and one that Kafka turns away ends within this. */
#define JOIN_MS 5000
/* A refused member tries again within this time, so an older error is over. */
#define REFUSED_MS 45000
#define RECENT_MS  (5 * MINUTE_MS) /* an older error explains nothing */

/* ---- from an answer to a census ---- */

static struct census_partition *read_partitions(struct group_census *g,
                                                const struct kafka_member *m,
                                                const struct offset_answer *answer)
{
    struct census_partition *all = arena_alloc(&g->arena, answer->count * sizeof(*all));

    for (size_t i = 0; i < answer->count; i++) {
        const struct assigned_partition *a = kafka_member_read_commit(m, answer, i);
        const struct kafka_partition *ours = kafka_consumer_find(&m->consumer, a->partition);
        const rd_kafka_topic_partition_t *commit = &answer->committed->elems[i];
        const char *text = commit->metadata_size ? commit->metadata : "";
        const char *tracker = a->commit.tracker;

        all[i] =
            (struct census_partition){.low = a->low,
                                      .end = a->readable_end,
                                      .position = a->committed,
                                      .deferred = commit_text_count_deferred(&a->commit),
                                      .last_deferred = commit_text_count_last_deferred(&a->commit),
                                      .author = a->author,
                                      .tracker_hash = stable_hash(0, tracker, strlen(tracker)),
                                      .text_hash = stable_hash(0, text, commit->metadata_size),
                                      .lacks_schema = ours && ours->waiting.handle};
    }
    return all;
}

static void read_members(struct group_census *g, const struct offset_answer *answer,
                         const char *topic, struct census_partition *partitions)
{
    const struct rd_kafka_group_info *group = answer->group;
    struct census *s = &g->census;
    struct census_member *all = arena_alloc(&g->arena, (size_t)group->member_cnt * sizeof(*all));

    s->members = all;
    s->member_count = (size_t)group->member_cnt;
    /* A group with group.protocol=consumer seems to be "Dead". */
    s->knows_holders = strcmp(group->state, "Stable") == 0 && group->member_cnt > 0;
    for (size_t i = 0; i < s->member_count; i++) {
        const struct rd_kafka_group_member_info *m = &group->members[i];
        struct assignment held = {0};

        all[i] = (struct census_member){.id = m->member_id,
                                        .client_id = m->client_id,
                                        .host = m->client_host + (*m->client_host == '/')};
        if (answer->member_id && strcmp(m->member_id, answer->member_id) == 0)
            s->us = &all[i];
        if (!assignment_read(&held, m->member_assignment, m->member_assignment_size, topic))
            s->knows_holders = false;
        for (size_t k = 0; k < held.count; k++)
            if (assignment_partition(&held, k) < s->count)
                partitions[assignment_partition(&held, k)].holder = &all[i];
    }
}

static enum source_denial denial_of(rd_kafka_resp_err_t err)
{
    if (err == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED)
        return DENIAL_OF_READING;
    if (err == RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED)
        return DENIAL_OF_GROUP;
    return err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART ? DENIAL_OF_TOPIC : DENIAL_NONE;
}

static void take_answer(struct group_census *g, const struct kafka_member *m,
                        const struct offset_answer *answer)
{
    bool is_answered = answer->count > answer->unknown_count;
    struct census_partition *partitions;

    g->ended_ms = clock_now_ms();
    g->is_urgent = answer->err != RD_KAFKA_RESP_ERR_NO_ERROR;
    g->failure = answer->err;
    if (is_answered || denial_of(answer->err))
        g->denial = answer->err;
    arena_reset(&g->arena);
    g->census = (struct census){.client_id = m->client_id};
    if (!is_answered)
        return;
    g->census.partitions = partitions = read_partitions(g, m, answer);
    g->census.count = answer->count;
    g->census.is_member = answer->member_id && *answer->member_id;
    if (answer->group)
        read_members(g, answer, m->consumer.topic, partitions);
}

/* ---- when to ask ---- */

static bool is_due(const struct group_census *g, const struct kafka_member *m, int64_t opened_ms)
{
    int64_t now = clock_now_ms();

    if (m->consumer.client.is_down || (!m->was_assigned && now - opened_ms < JOIN_MS))
        return false;
    if (g->ended_ms == 0)
        return g->is_urgent || now >= g->first_ms;
    return now - g->ended_ms >= (g->is_urgent ? URGENT_MS : CENSUS_INTERVAL_MS);
}

const struct offset_answer *group_census_turn(struct group_census *g, struct kafka_member *m,
                                              int64_t opened_ms)
{
    const struct offset_answer *answer;

    if (g->first_ms == 0)
        g->first_ms = opened_ms + CENSUS_INTERVAL_MS;
    if (!m->is_in_census && !is_due(g, m, opened_ms))
        return NULL;
    if (!m->is_in_census)
        g->began_ms = clock_now_ms();
    answer = offset_query_turn(m->census_query, NULL);
    m->is_in_census = !answer;
    if (answer)
        take_answer(g, m, answer);
    return answer;
}

void group_census_take_errors(struct group_census *g, struct kafka_consumer *c)
{
    if (c->join_error.at_ms)
        g->join = c->join_error;
    if (c->last_error.at_ms)
        g->other = c->last_error;
    g->is_urgent |= c->last_error.at_ms && denial_of(c->last_error.code);
    c->join_error.at_ms = c->last_error.at_ms = 0;
}

/* A standby soon wants to know who has the partitions. */
void group_census_note_assignment(struct group_census *g, const struct kafka_consumer *c)
{
    g->join.at_ms = 0;
    if (c->partition_count == 0)
        g->is_urgent = true;
    else
        g->denial = RD_KAFKA_RESP_ERR_NO_ERROR;
}

/* ---- what Kafka denies ---- */

static bool is_newer_than(const struct kafka_error_note *note, int64_t age_ms)
{
    return note->at_ms && clock_now_ms() - note->at_ms < age_ms;
}

static const char *last_error(const struct group_census *g)
{
    if (is_newer_than(&g->other, RECENT_MS))
        return g->other.text;
    return g->failure ? rd_kafka_err2str(g->failure) : "";
}

struct source_trouble group_census_trouble(struct group_census *g, struct kafka_member *m,
                                           const struct config *cfg)
{
    enum source_denial denial = denial_of(g->denial);

    if (m && m->consumer.client.is_down)
        return (struct source_trouble){.error = "", .is_down = true};
    if (m && kafka_consumer_check_denial(&m->consumer))
        denial = DENIAL_OF_READING;
    strbuf_reset(&g->words);
    switch (denial) {
    case DENIAL_OF_READING:
        strbuf_addf(&g->words, "no READ permission on topic %s", cfg->kafka.topic);
        break;
    case DENIAL_OF_GROUP:
        strbuf_addf(&g->words, "no READ permission on group %s", cfg->kafka.consumer_group);
        break;
    case DENIAL_OF_TOPIC:
        strbuf_addf(&g->words, "Kafka has no topic %s", cfg->kafka.topic);
        break;
    case DENIAL_NONE:
        if (is_newer_than(&g->join, REFUSED_MS))
            return (struct source_trouble){.denial = DENIAL_OF_GROUP, .error = g->join.text};
        return (struct source_trouble){.error = last_error(g)};
    }
    return (struct source_trouble){.denial = denial, .error = g->words.data};
}

void group_census_release(struct group_census *g)
{
    arena_release(&g->arena);
    strbuf_release(&g->words);
}
