#include "produce/redrive_progress.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/array.h"
#include "base/mem.h"
#include "base/utf8.h"
#include "record/log_event.h"

#define RULE_BYTES       300 /* the longest rule and the text before it */
#define SHOWN_TEXT_BYTES 80
#define SPAN_MIN         50 /* ranges of offsets that a span must replace */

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

/* The index of the first range that does not end before `offset`. Most are added at the end. */
static size_t find_range(const struct redrive_progress *p, int64_t offset)
{
    size_t i = p->left_count;

    while (i > 0 && p->left[i - 1].last >= offset)
        i--;
    return i;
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

static enum redrive_condition condition_of(enum redrive_rule_kind kind)
{
    static const enum redrive_condition conditions[] = {
        [REDRIVE_BY_REASON] = REDRIVE_IF_REASON,
        [REDRIVE_BY_TOPIC] = REDRIVE_IF_TOPIC,
        [REDRIVE_BY_REPLAYS] = REDRIVE_IF_REPLAYS,
        [REDRIVE_BY_GROUP] = REDRIVE_IF_OTHER_GROUP,
    };

    return conditions[kind];
}

/* ---- what is open ---- */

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
            redrive_condition_write(condition_of(p->rules[i].kind), traits, NULL, why);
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

/* ---- one partition in a run ---- */

/* Adds what `from` leaves open between `begin` and `end`. */
static void add_part(struct redrive_progress *out, const struct redrive_progress *from,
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
            add_part(out, s->offsets, begin, end);
        else if (first <= last)
            add_span(out, first, last, s->conditions);
    }
}

static void seal_spans(struct redrive_progress *p, const struct redrive_sends *sends)
{
    for (struct redrive_span *s = p->spans; s < p->spans + p->span_count; s++) {
        LOCAL_STRBUF conditions = {0};

        strbuf_adds(&conditions, s->conditions);
        redrive_conditions_seal(&conditions, sends, s->range.first);
        mem_replace(&s->conditions, strbuf_text(&conditions));
    }
}

static const struct redrive_progress *in_use(const struct redrive_partition *p)
{
    return p->is_brief ? &p->brief : &p->now;
}

void redrive_partition_describe(const struct redrive_partition *p, int64_t upto, struct strbuf *out,
                                int64_t *first)
{
    struct redrive_progress joined = {.next = MAX(upto, p->before.next)};

    add_part(&joined, in_use(p), 0, upto);
    seal_spans(&joined, p->sends);
    add_part(&joined, &p->before, upto, joined.next);
    redrive_progress_write(&joined, out);
    *first = redrive_progress_first(&joined);
    redrive_progress_release(&joined);
}

/* The last offset that an offset or a span leaves open, or -1. */
static int64_t last_left(const struct redrive_progress *p)
{
    int64_t last = p->left_count > 0 ? p->left[p->left_count - 1].last : -1;

    for (size_t i = 0; i < p->span_count; i++)
        last = MAX(last, p->spans[i].range.last);
    return last;
}

static size_t described_len(const struct redrive_partition *p)
{
    LOCAL_STRBUF text = {0};
    int64_t first;

    redrive_partition_describe(p, p->next, &text, &first);
    return text.len;
}

/* To write the description takes a while, so that is put off while it is certainly short. */
static enum redrive_room find_room(struct redrive_partition *p)
{
    const struct redrive_progress *before = &p->before;
    const struct redrive_progress *now = in_use(p);
    /* Dead letters left open earlier need no new rule: at worst each stays open by its offset. */
    size_t more = (p->in_flight + 1) * p->bytes_each + p->span_bytes +
                  (p->next < before->next ? 0 : RULE_BYTES);
    size_t parts = 1 + before->rule_count + now->rule_count + before->span_count + now->span_count;
    size_t len;

    if (p->max_len > 0 && p->max_len + more <= REDRIVE_PROGRESS_MAX_BYTES)
        return REDRIVE_ROOM_ENOUGH;
    len = described_len(p);
    p->max_len = len + 3 * parts * p->bytes_each; /* their numbers may get more digits */
    if (len + more <= REDRIVE_PROGRESS_MAX_BYTES)
        return REDRIVE_ROOM_ENOUGH;
    if (p->in_flight > 0 || p->next > last_left(before))
        return REDRIVE_ROOM_NONE;
    /* To send one makes the text shorter, unless that splits a range. */
    more = now->left_count + now->span_count > 0 ? 2 * p->bytes_each : 0;
    return len + more <= REDRIVE_PROGRESS_MAX_BYTES ? REDRIVE_ROOM_LITTLE : REDRIVE_ROOM_NONE;
}

enum redrive_room redrive_partition_room(struct redrive_partition *p)
{
    enum redrive_room room = find_room(p);
    size_t len;

    if (room != REDRIVE_ROOM_NONE || p->in_flight > 0 || !p->sends || p->is_brief)
        return room;
    len = described_len(p);
    p->is_brief = true;
    p->is_brief = described_len(p) < len;
    p->max_len = 0;
    return find_room(p);
}

/* One dead letter adds a range, or splits one. A new rule or span may have any length. */
static void note_change(struct redrive_partition *p, bool has_new_part)
{
    p->max_len = p->max_len == 0 || has_new_part ? 0 : p->max_len + 2 * p->bytes_each;
}

/* Returns true if the text gets a new span. */
static bool leave_in(struct redrive_progress *p, int64_t offset, const struct strbuf *conditions,
                     bool is_unsure)
{
    struct redrive_span *span;

    if (conditions->len == 0) {
        redrive_progress_keep_open(p, offset);
        return false;
    }
    span = find_growing(p, conditions->data);
    if (!span) {
        span = add_span(p, offset, offset, conditions->data);
        span->offsets = mem_alloc(sizeof(*span->offsets));
    }
    span->range.last = offset;
    span->is_unsure |= is_unsure;
    if (!span->offsets)
        return false;
    redrive_progress_keep_open(span->offsets, offset);
    /* An offset says that the dead letter is open for sure. A range takes two bytes or more. */
    if (is_unsure || span->offsets->left_count > SPAN_MIN + conditions->len / 2)
        drop_offsets(span);
    return !span->offsets;
}

/* Writes the conditions by which earlier runs have left a dead letter open. Returns true if this
 * run cannot judge them. */
static bool inherit(const struct redrive_partition *p, int64_t offset,
                    const struct redrive_traits *traits, struct strbuf *conditions)
{
    if (redrive_progress_is_open(&p->before, offset, traits, conditions) == REDRIVE_UNSURE)
        return true;
    if (p->sends && conditions->len > 0)
        redrive_conditions_remove(conditions, REDRIVE_IF_UNSENT);
    return false;
}

static void leave_briefly(struct redrive_partition *p, int64_t offset,
                          const struct redrive_traits *traits)
{
    LOCAL_STRBUF conditions = {0};
    bool is_unsure;

    if (!p->sends)
        return;
    is_unsure = inherit(p, offset, traits, &conditions);
    if (!is_unsure && !traits->is_recorded) {
        strbuf_adds(&conditions, conditions.len > 0 ? "&" : "");
        redrive_condition_write(REDRIVE_IF_UNSENT, traits, NULL, &conditions);
    }
    note_change(p, leave_in(&p->brief, offset, &conditions, is_unsure));
}

void redrive_partition_leave(struct redrive_partition *p, int64_t offset,
                             const struct redrive_traits *traits, const char *condition)
{
    LOCAL_STRBUF conditions = {0};
    bool is_unsure = inherit(p, offset, traits, &conditions);

    redrive_conditions_add(&conditions, condition);
    note_change(p, leave_in(&p->now, offset, &conditions, is_unsure));
    leave_briefly(p, offset, traits);
}

void redrive_partition_reopen(struct redrive_partition *p, int64_t offset)
{
    redrive_progress_keep_open(&p->now, offset);
    redrive_progress_keep_open(&p->brief, offset);
    note_change(p, false);
}

/* Ends the spans that would cover the dead letter, or might. */
static void pass_in(struct redrive_progress *now, const struct redrive_traits *traits)
{
    for (size_t i = now->span_count; i-- > 0;) {
        struct redrive_span *s = &now->spans[i];

        if (!s->may_grow || redrive_conditions_hold(s->conditions, traits) <
                                (s->is_unsure ? REDRIVE_UNSURE : REDRIVE_TRUE))
            continue;
        s->may_grow = false;
        if (!s->offsets)
            continue;
        add_part(now, s->offsets, 0, INT64_MAX);
        drop_offsets(s);
        free(s->conditions);
        *s = now->spans[--now->span_count];
    }
}

void redrive_partition_pass(struct redrive_partition *p, const struct redrive_traits *traits)
{
    pass_in(&p->now, traits);
    pass_in(&p->brief, traits);
    note_change(p, false);
}

void redrive_partition_leave_all(struct redrive_partition *p, int64_t offset,
                                 enum redrive_rule_kind kind, const struct redrive_traits *traits)
{
    const struct redrive_rule *rule = find_rule(&p->before, kind, traits);
    LOCAL_STRBUF condition = {0};

    if (offset >= p->before.next || (rule && offset >= rule->from)) {
        note_change(p, !find_rule(&p->now, kind, traits));
        redrive_progress_keep_all_open(&p->now, kind, traits, offset);
        leave_briefly(p, offset, traits);
        return;
    }
    redrive_condition_write(condition_of(kind), traits, NULL, &condition);
    redrive_partition_leave(p, offset, traits, condition.data);
}

void redrive_partition_advance(struct redrive_partition *p, int64_t next)
{
    if (next > p->next)
        p->next = MIN(next, p->end);
    if (next >= p->end)
        p->is_read = true;
}

/* ---- where to begin ---- */

/* Takes over what the redrives of commit 493f350 committed. */
static void take_over(struct redrive_progress *before, const struct dead_letter_partition *d)
{
    before->next = d->low;
    for (int i = 0; i < RECORD_REASON_COUNT; i++)
        before->next = MAX(before->next, d->by_reason[i]);
    for (int i = 0; i < RECORD_REASON_COUNT; i++) {
        struct redrive_traits traits = {.reason = (enum record_reason)i};
        int64_t from = d->by_reason[i] < 0 ? d->low : d->by_reason[i];

        if (from < before->next)
            redrive_progress_keep_all_open(before, REDRIVE_BY_REASON, &traits, from);
    }
}

static int fail_foreign(const struct dead_letter_partition *d, struct err *e)
{
    LOCAL_STRBUF text = {0};

    printable_add(&text, d->description, d->description_len, SHOWN_TEXT_BYTES);
    return err_set(
        e, ERR_RUNTIME,
        "partition %" PRId32 ": the offset %" PRId64
        " was committed by another program, with \"%s\": reset the offsets of that group with "
        "kafka-consumer-groups",
        d->partition, d->committed, strbuf_text(&text));
}

/* Returns where to begin. The commit may belong to a topic that was recreated since, or to records
 * that have expired. */
static int64_t find_start(struct redrive_progress *before, const struct dead_letter_partition *d,
                          const struct log *log)
{
    int64_t first = redrive_progress_first(before);

    if (before->next > d->high) {
        log_with(log, EVENT_REDRIVE_TOPIC_RECREATED, NULL, LOG_INT("partition", d->partition),
                 LOG_INT("committed", before->next), LOG_INT("end", d->high));
        redrive_progress_release(before);
        before->next = d->low;
    } else if (first >= d->low) {
        return first;
    } else {
        log_with(log, EVENT_REDRIVE_OFFSETS_EXPIRED, NULL, LOG_INT("partition", d->partition),
                 LOG_INT("from", first), LOG_INT("to", d->low));
    }
    return d->low;
}

int redrive_partition_begin(struct redrive_partition *p, struct dead_letter_partition *d,
                            const struct log *log, struct err *e)
{
    *p = (struct redrive_partition){.partition = d->partition,
                                    .low = d->low,
                                    .is_reset = d->committed >= 0 && d->description_len == 0,
                                    .end = d->high,
                                    .stored = -1};
    if (d->committed < 0)
        take_over(&p->before, d);
    else if (redrive_progress_read(&p->before, d->committed, d->description, d->description_len) <
             0)
        return fail_foreign(d, e);
    p->next = d->start = find_start(&p->before, d, log);
    p->is_read = p->next >= p->end;
    p->bytes_each = (size_t)snprintf(NULL, 0, ",%" PRId64, p->end - p->next);
    for (size_t i = 0; i < p->before.span_count; i++)
        p->span_bytes = MAX(p->span_bytes, strlen(p->before.spans[i].conditions));
    return 0;
}

void redrive_partition_release(struct redrive_partition *p)
{
    redrive_progress_release(&p->before);
    redrive_progress_release(&p->now);
    redrive_progress_release(&p->brief);
}
