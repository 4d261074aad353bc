#include "producer/redrive/redrive_progress.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/array.h"
#include "base/mem.h"

/* ---- rules ---- */

static bool matches(const struct redrive_rule *rule, const struct redrive_traits *traits)
{
    switch (rule->kind) {
    case REDRIVE_BY_REASON:
        return rule->traits.reason == traits->reason;
    case REDRIVE_BY_TOPIC:
        return traits->topic && strcmp(rule->traits.topic, traits->topic) == 0;
    case REDRIVE_BY_REPLAYS:
        return rule->traits.replays == traits->replays;
    case REDRIVE_BY_GROUP:
        return traits->is_other_group;
    }
    return false;
}

static struct redrive_rule *find_rule(const struct redrive_progress *p, enum redrive_rule_kind kind,
                                      const struct redrive_traits *traits)
{
    for (size_t i = 0; i < p->rule_count; i++)
        if (p->rules[i].kind == kind && matches(&p->rules[i], traits))
            return &p->rules[i];
    return NULL;
}

void redrive_progress_keep_all_open(struct redrive_progress *p, enum redrive_rule_kind kind,
                                    const struct redrive_traits *traits, int64_t from)
{
    struct redrive_rule *rule = find_rule(p, kind, traits);

    if (rule && rule->from <= from)
        return;
    if (!rule) {
        p->rules = mem_realloc_array(p->rules, p->rule_count + 1, sizeof(*p->rules));
        rule = &p->rules[p->rule_count++];
        *rule = (struct redrive_rule){.kind = kind, .traits = *traits};
        rule->traits.topic = kind == REDRIVE_BY_TOPIC ? mem_strdup(traits->topic) : NULL;
    }
    rule->from = from;
}

/* ---- single offsets ---- */

/* The index of the first range that does not end before `offset`. */
static size_t find_range(const struct redrive_progress *p, int64_t offset)
{
    size_t first = 0;

    for (size_t end = p->left_count; first < end;) {
        size_t middle = first + (end - first) / 2;

        if (p->left[middle].last < offset)
            first = middle + 1;
        else
            end = middle;
    }
    return first;
}

static void add_range(struct redrive_progress *p, int64_t first, int64_t last)
{
    size_t i = find_range(p, first - 1);
    size_t end = i;

    for (; end < p->left_count && p->left[end].first <= last + 1; end++) {
        first = MIN(p->left[end].first, first);
        last = MAX(p->left[end].last, last);
    }
    p->left = array_grow(p->left, p->left_count, &p->left_capacity, sizeof(*p->left));
    memmove(&p->left[i + 1], &p->left[end], (p->left_count - end) * sizeof(*p->left));
    p->left[i] = (struct redrive_range){.first = first, .last = last};
    p->left_count = p->left_count - end + i + 1;
}

void redrive_progress_keep_open(struct redrive_progress *p, int64_t offset)
{
    add_range(p, offset, offset);
}

/* ---- spans ---- */

static struct redrive_span *add_span(struct redrive_progress *p, int64_t first, int64_t last,
                                     const char *conditions)
{
    p->spans = mem_realloc_array(p->spans, p->span_count + 1, sizeof(*p->spans));
    p->spans[p->span_count++] = (struct redrive_span){
        .range = {first, last}, .conditions = mem_strdup(conditions), .may_grow = true};
    return &p->spans[p->span_count - 1];
}

static void drop_offsets(struct redrive_span *span)
{
    if (span->offsets)
        redrive_progress_release(span->offsets);
    free(span->offsets);
    span->offsets = NULL;
}

static struct redrive_span *find_growing(const struct redrive_progress *p, const char *conditions)
{
    for (size_t i = 0; i < p->span_count; i++)
        if (p->spans[i].may_grow && strcmp(p->spans[i].conditions, conditions) == 0)
            return &p->spans[i];
    return NULL;
}

enum redrive_condition redrive_rule_condition(enum redrive_rule_kind kind)
{
    static const enum redrive_condition conditions[] = {
        [REDRIVE_BY_REASON] = REDRIVE_IF_REASON,
        [REDRIVE_BY_TOPIC] = REDRIVE_IF_TOPIC,
        [REDRIVE_BY_REPLAYS] = REDRIVE_IF_REPLAYS,
        [REDRIVE_BY_GROUP] = REDRIVE_IF_OTHER_GROUP,
    };

    return conditions[kind];
}

/* ---- changing ---- */

void redrive_progress_add_part(struct redrive_progress *out, const struct redrive_progress *from,
                               int64_t begin, int64_t end)
{
    for (size_t i = 0; i < from->left_count; i++) {
        int64_t first = MAX(from->left[i].first, begin);
        int64_t last = MIN(from->left[i].last, end - 1);

        if (first <= last)
            add_range(out, first, last);
    }
    for (size_t i = 0; i < from->rule_count; i++) {
        const struct redrive_rule *rule = &from->rules[i];
        int64_t first = MAX(rule->from, begin);

        if (first < end)
            redrive_progress_keep_all_open(out, rule->kind, &rule->traits, first);
    }
    for (const struct redrive_span *s = from->spans; s < from->spans + from->span_count; s++) {
        int64_t first = MAX(s->range.first, begin);
        int64_t last = MIN(s->range.last, end - 1);

        if (s->offsets)
            redrive_progress_add_part(out, s->offsets, begin, end);
        else if (first <= last)
            add_span(out, first, last, s->conditions);
    }
}

void redrive_progress_add_span(struct redrive_progress *p, struct redrive_range range,
                               const char *conditions)
{
    add_span(p, range.first, range.last, conditions);
}

void redrive_progress_leave(struct redrive_progress *p, int64_t offset, const char *conditions,
                            bool is_unsure)
{
    struct redrive_span *span = find_growing(p, conditions);

    if (!*conditions) {
        redrive_progress_keep_open(p, offset);
        return;
    }
    if (!span) {
        span = add_span(p, offset, offset, conditions);
        span->offsets = mem_alloc(sizeof(*span->offsets));
    }
    span->range.last = offset;
    span->is_unsure |= is_unsure;
    if (!span->offsets)
        return;
    redrive_progress_keep_open(span->offsets, offset);
    /* An offset says that the dead letter is open for sure. A range takes two bytes or more. */
    if (is_unsure || span->offsets->left_count > REDRIVE_SPAN_MIN + strlen(conditions) / 2)
        drop_offsets(span);
}

void redrive_progress_pass(struct redrive_progress *p, const struct redrive_traits *traits)
{
    for (size_t i = p->span_count; i-- > 0;) {
        struct redrive_span *s = &p->spans[i];

        if (!s->may_grow || redrive_conditions_hold(s->conditions, traits) <
                                (s->is_unsure ? REDRIVE_UNSURE : REDRIVE_TRUE))
            continue;
        s->may_grow = false;
        if (!s->offsets)
            continue;
        redrive_progress_add_part(p, s->offsets, 0, INT64_MAX);
        drop_offsets(s);
        free(s->conditions);
        *s = p->spans[--p->span_count];
    }
}

bool redrive_progress_may_be_open(const struct redrive_progress *p, int64_t begin, int64_t end)
{
    struct redrive_progress part = {.next = p->next};
    int64_t first;

    redrive_progress_add_part(&part, p, begin, end);
    first = redrive_progress_first(&part);
    redrive_progress_release(&part);
    return first < end;
}

void redrive_progress_seal(struct redrive_progress *p, const struct redrive_sends *sends)
{
    for (size_t i = 0; i < p->span_count; i++) {
        struct redrive_span *s = &p->spans[i];
        LOCAL_STRBUF conditions = {0};

        strbuf_adds(&conditions, s->conditions);
        redrive_conditions_seal(&conditions, sends, s->range.first);
        mem_replace(&s->conditions, strbuf_text(&conditions));
    }
}

/* ---- what is open ---- */

int64_t redrive_progress_open_from(const struct redrive_progress *p, enum redrive_rule_kind kind,
                                   const struct redrive_traits *traits)
{
    const struct redrive_rule *rule = find_rule(p, kind, traits);

    return rule ? MIN(rule->from, p->next) : p->next;
}

enum redrive_truth redrive_progress_is_open(const struct redrive_progress *p, int64_t offset,
                                            const struct redrive_traits *traits, struct strbuf *why)
{
    size_t range = find_range(p, offset);
    enum redrive_truth best = REDRIVE_FALSE;
    const char *conditions = "";

    if (offset >= p->next || (range < p->left_count && p->left[range].first <= offset))
        return REDRIVE_TRUE;
    for (size_t i = 0; i < p->rule_count; i++) {
        if (offset < p->rules[i].from || !matches(&p->rules[i], traits))
            continue;
        if (why)
            redrive_condition_write(redrive_rule_condition(p->rules[i].kind), traits, NULL, why);
        return REDRIVE_TRUE;
    }
    for (const struct redrive_span *s = p->spans; s < p->spans + p->span_count; s++) {
        enum redrive_truth holds = offset >= s->range.first && offset <= s->range.last
                                       ? redrive_conditions_hold(s->conditions, traits)
                                       : REDRIVE_FALSE;

        conditions = holds > best ? s->conditions : conditions;
        best = MAX(best, holds);
    }
    if (why)
        strbuf_adds(why, conditions);
    return best;
}

int64_t redrive_progress_first(const struct redrive_progress *p)
{
    int64_t first = p->next;

    for (size_t i = 0; i < p->rule_count; i++)
        first = MIN(first, p->rules[i].from);
    for (size_t i = 0; i < p->span_count; i++)
        first = MIN(first, p->spans[i].range.first);
    return p->left_count ? MIN(p->left[0].first, first) : first;
}

/* ---- as text ---- */

/* Each range is written as its first offset, relative to the end of the range before it, and the
 * number of offsets that follow it: "3+2" for three offsets. */
static void write_left(const struct redrive_progress *p, int64_t first, struct strbuf *out)
{
    for (size_t i = 0; i < p->left_count; i++) {
        const struct redrive_range *range = &p->left[i];

        strbuf_addf(out, "%s%" PRId64, i ? "," : " left=", range->first - first);
        if (range->last > range->first)
            strbuf_addf(out, "+%" PRId64, range->last - range->first);
        first = range->last;
    }
}

/* Each number after "=" is a distance from the committed offset. If that is 1000, these are open:
 *
 *   next=120             all from 1120 on
 *   topic:orders-old=17  a rule: those from 1017 on that meet this condition
 *   left=5,2+2,30        1005, 1007 to 1009, and 1039; each entry counts from the last offset
 *   span=1+19998:A&B     those at 1001 and the next 19,998 offsets that meet the URL-encoded
 *                        conditions A and B (redrive_condition.c) */
void redrive_progress_write(const struct redrive_progress *p, struct strbuf *out)
{
    int64_t first = redrive_progress_first(p);

    strbuf_addf(out, "v%d next=%" PRId64, p->span_count > 0 ? 2 : 1, p->next - first);
    for (size_t i = 0; i < p->rule_count; i++) {
        const struct redrive_rule *rule = &p->rules[i];

        switch (rule->kind) {
        case REDRIVE_BY_REASON:
            strbuf_addf(out, " reason:%s", record_reason_name(rule->traits.reason));
            break;
        case REDRIVE_BY_TOPIC:
            strbuf_addf(out, " topic:%s", rule->traits.topic);
            break;
        case REDRIVE_BY_REPLAYS:
            strbuf_addf(out, " replays:%" PRId64, rule->traits.replays);
            break;
        case REDRIVE_BY_GROUP:
            strbuf_adds(out, " other-groups");
            break;
        }
        strbuf_addf(out, "=%" PRId64, rule->from - first);
    }
    for (const struct redrive_span *s = p->spans; s < p->spans + p->span_count; s++)
        strbuf_addf(out, " span=%" PRId64 "+%" PRId64 ":%s", s->range.first - first,
                    s->range.last - s->range.first, s->conditions);
    write_left(p, first, out);
}

/* Offsets are read with 15 digits at most, so that sums do not overflow. */

static void read_left(struct redrive_progress *p, char *text, int64_t first)
{
    char *rest;

    for (char *word = strtok_r(text, ",", &rest); word; word = strtok_r(NULL, ",", &rest)) {
        int64_t distance = 0;
        int64_t more = 0;

        sscanf(word, "%15" SCNd64 "+%15" SCNd64, &distance, &more);
        add_range(p, first + distance, first + distance + more);
        first += distance + more;
    }
}

static void read_word(struct redrive_progress *p, char *word, int64_t first)
{
    char name[250]; /* Kafka's limit for a topic name, and a NUL */
    struct redrive_traits traits = {.topic = name, .is_other_group = true};
    int64_t n, more;
    int len = 0;

    if (sscanf(word, "next=%15" SCNd64, &n) == 1)
        p->next = first + n;
    else if (sscanf(word, "reason:%249[^=]=%15" SCNd64, name, &n) == 2) {
        traits.reason = record_reason_find(name, strlen(name));
        redrive_progress_keep_all_open(p, REDRIVE_BY_REASON, &traits, first + n);
    } else if (sscanf(word, "topic:%249[^=]=%15" SCNd64, name, &n) == 2)
        redrive_progress_keep_all_open(p, REDRIVE_BY_TOPIC, &traits, first + n);
    else if (sscanf(word, "replays:%19" SCNd64 "=%15" SCNd64, &traits.replays, &n) == 2)
        redrive_progress_keep_all_open(p, REDRIVE_BY_REPLAYS, &traits, first + n);
    else if (sscanf(word, "other-groups=%15" SCNd64, &n) == 1)
        redrive_progress_keep_all_open(p, REDRIVE_BY_GROUP, &traits, first + n);
    else if (sscanf(word, "span=%15" SCNd64 "+%15" SCNd64 ":%n", &n, &more, &len) == 2 && len > 0)
        add_span(p, first + n, first + n + more, word + len);
    else if (strncmp(word, "left=", 5) == 0)
        read_left(p, word + 5, first);
}

/* A text is valid if it equals what redrive_progress_write makes of the progress read from it. */
int redrive_progress_read(struct redrive_progress *p, int64_t first, const char *text, size_t len)
{
    char *copy = mem_strndup(text, len);
    char *rest;
    LOCAL_STRBUF again = {0};
    bool is_valid;

    *p = (struct redrive_progress){.next = first};
    for (char *word = strtok_r(copy, " ", &rest); word; word = strtok_r(NULL, " ", &rest))
        read_word(p, word, first);
    redrive_progress_write(p, &again);
    is_valid = len == 0 || (again.len == len && memcmp(again.data, text, len) == 0);
    if (!is_valid)
        redrive_progress_release(p);
    free(copy);
    return is_valid ? 0 : -1;
}

void redrive_progress_release(struct redrive_progress *p)
{
    for (size_t i = 0; i < p->rule_count; i++)
        free((char *)p->rules[i].traits.topic);
    for (size_t i = 0; i < p->span_count; i++) {
        drop_offsets(&p->spans[i]);
        free(p->spans[i].conditions);
    }
    free(p->spans);
    free(p->rules);
    free(p->left);
    *p = (struct redrive_progress){0};
}
