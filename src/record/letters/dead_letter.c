#include "record/letters/dead_letter.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/utf8.h"
#include "record/letters/explanation.h"
#include "record/lines/journal_line.h"
#include "record/record_id.h"

#define ERROR_MAX_BYTES   1024
#define ERROR_SHORT_BYTES 128
#define NUMBER_MAX_BYTES  20 /* an int64_t in decimal */
#define OWN_HEADERS_MAX   26

static const char VALUE_OMITTED[] = "dlq.value-omitted";
static const char HEADERS_OMITTED[] = "dlq.headers-omitted";
static const char KEY_OMITTED[] = "dlq.key-omitted";
static const char REPLAY_COUNT[] = "dlq.replay-count";
static const char MAY_BE_BOOKED[] = "dlq.may-be-booked";
static const char UNCONFIRMED[] = "dlq.unconfirmed";
static const char YES[] = "true";

static const char *const own_names[] = {
    "__dlq.errors.topic",
    "__dlq.errors.partition",
    "__dlq.errors.offset",
    "__dlq.errors.group",
    "__dlq.errors.delivery.count",
    "__dlq.errors.message",
    "dlq.id",
    "dlq.reason",
    EXPLANATION_HEADER,
    "dlq.attempts",
    "dlq.first-failure-ms",
    "dlq.last-failure-ms",
    "dlq.original-timestamp-ms",
    "original-topic",
    "error",
    "attempts",
    RECORD_ID_HEADER,
    /* Not in every dead letter. Those of an earlier one would be wrong in this one. */
    DEAD_LETTER_ORDER_ID,
    DEAD_LETTER_CLOSED,
    MAY_BE_BOOKED,
    UNCONFIRMED,
    VALUE_OMITTED,
    "dlq.value-size",
    HEADERS_OMITTED,
    "dlq.headers-count",
    "dlq.headers-size",
    KEY_OMITTED,
    "dlq.key-size",
};

struct header_list {
    struct header items[OWN_HEADERS_MAX];
    size_t count;
    struct arena *arena;
};

static void add_text(struct header_list *list, const char *name, const char *text)
{
    size_t len = strlen(text);

    list->items[list->count++] = (struct header){
        .name = name, .value = arena_strndup(list->arena, text, len), .value_len = len};
}

static void add_int(struct header_list *list, const char *name, int64_t value)
{
    char text[32];

    snprintf(text, sizeof(text), "%" PRId64, value);
    add_text(list, name, text);
}

static void add_facts(struct header_list *list, const struct message *m,
                      const struct dead_letter_facts *f)
{
    LOCAL_STRBUF error = {0};
    LOCAL_STRBUF id = {0};

    printable_add_marked(&error, f->error, strlen(f->error),
                         f->form < DEAD_LETTER_WITHOUT_HEADERS ? ERROR_MAX_BYTES
                                                               : ERROR_SHORT_BYTES);
    strbuf_addf(&id, "%s/%" PRId32 "/%" PRId64 "/%s", m->topic, m->partition, m->offset, f->group);
    add_text(list, "__dlq.errors.topic", m->topic);
    add_int(list, "__dlq.errors.partition", m->partition);
    add_int(list, "__dlq.errors.offset", m->offset);
    add_text(list, "__dlq.errors.group", f->group);
    add_int(list, "__dlq.errors.delivery.count", f->attempts);
    add_text(list, "__dlq.errors.message", strbuf_text(&error));
    add_text(list, "dlq.id", strbuf_text(&id));
    add_text(list, "dlq.reason", record_reason_name(f->reason));
    if (f->summary)
        add_text(list, EXPLANATION_HEADER, f->summary);
    if (f->may_be_booked)
        add_text(list, MAY_BE_BOOKED, YES);
    if (f->is_unconfirmed)
        add_text(list, UNCONFIRMED, YES);
    add_int(list, "dlq.attempts", f->attempts);
    add_int(list, "dlq.first-failure-ms", f->first_failure_ms);
    add_int(list, "dlq.last-failure-ms", f->last_failure_ms);
    add_int(list, "dlq.original-timestamp-ms", m->timestamp_ms);
    add_text(list, "original-topic", m->topic);
    add_text(list, "error", strbuf_text(&error));
    add_int(list, "attempts", f->attempts);
}

/* Our headers are printable. An id that had to be changed for that might name another order. */
static void add_order_id(struct header_list *list, const char *id)
{
    LOCAL_STRBUF printable = {0};

    printable_add_marked(&printable, id, strlen(id), ORDER_ID_SIZE - 1);
    if (*id && strcmp(strbuf_text(&printable), id) == 0)
        add_text(list, DEAD_LETTER_ORDER_ID, id);
}

static void add_for_redrive(struct header_list *list, const struct message *m,
                            const struct dead_letter_facts *f)
{
    if (f->order_id)
        add_order_id(list, f->order_id);
    if (f->closed_ms)
        add_int(list, DEAD_LETTER_CLOSED, f->closed_ms);
    add_text(list, RECORD_ID_HEADER, record_id_of(m).text);
}

/* Omits what `form` says, and adds headers about it. What is null counts as complete. */
static void omit_parts(struct header_list *own, const struct message *m, enum dead_letter_form form,
                       struct message *out)
{
    if (form >= DEAD_LETTER_WITHOUT_VALUE && out->value) {
        add_text(own, VALUE_OMITTED, YES);
        add_int(own, "dlq.value-size", (int64_t)m->value_len);
        out->value = NULL;
        out->value_len = 0;
    }
    if (form >= DEAD_LETTER_WITHOUT_HEADERS && out->header_count > 0) {
        size_t bytes = 0; /* names and values together */

        for (size_t i = 0; i < out->header_count; i++)
            bytes += strlen(out->headers[i].name) + out->headers[i].value_len;
        add_text(own, HEADERS_OMITTED, YES);
        add_int(own, "dlq.headers-count", (int64_t)out->header_count);
        add_int(own, "dlq.headers-size", (int64_t)bytes);
        out->header_count = 0;
    }
    if (form >= DEAD_LETTER_WITHOUT_KEY && out->key) {
        add_text(own, KEY_OMITTED, YES);
        add_int(own, "dlq.key-size", (int64_t)m->key_len);
        out->key = NULL;
        out->key_len = 0;
    }
}

/* A record that a redrive sent back has the time of its first failure in a header. The new dead
 * letter keeps it: otherwise a record that fails after each redrive would always look new. */
static void keep_first_failure(struct header_list *own, const struct header *original, size_t count)
{
    const struct header *first = header_find(original, count, "dlq.first-failure-ms");

    if (!first || first->value_len > NUMBER_MAX_BYTES ||
        !header_find(original, count, REPLAY_COUNT))
        return;
    for (size_t i = 0; i < own->count; i++)
        if (strcmp(own->items[i].name, first->name) == 0)
            own->items[i] = *first;
}

/* The headers of the original come before ours. */
const struct header *dead_letter_find_own(const struct message *m, const char *name)
{
    const struct header *ours = header_find(m->headers, m->header_count, "dlq.id");
    const struct header *found = header_find(m->headers, m->header_count, name);

    if (!ours || !found || found < ours)
        return NULL;
    return found->value_len > 0 ? found : NULL;
}

bool dead_letter_may_be_booked(const struct message *m)
{
    return header_is(dead_letter_find_own(m, MAY_BE_BOOKED), YES);
}

bool dead_letter_is_unconfirmed(const struct message *m)
{
    return header_is(dead_letter_find_own(m, UNCONFIRMED), YES);
}

bool dead_letter_writes(const char *name)
{
    for (size_t i = 0; i < sizeof(own_names) / sizeof(own_names[0]); i++)
        if (strcmp(own_names[i], name) == 0)
            return true;
    return false;
}

bool dead_letter_is_partial(const struct header *headers, size_t count)
{
    static const char *const names[] = {VALUE_OMITTED, HEADERS_OMITTED, KEY_OMITTED};

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        if (header_is(header_find(headers, count, names[i]), YES))
            return true;
    return false;
}

void dead_letter_build(const struct message *m, const struct dead_letter_facts *facts,
                       const char *topic, struct arena *arena, struct message *out)
{
    struct header_list own = {.arena = arena};
    struct header *all = arena_alloc(arena, (m->header_count + OWN_HEADERS_MAX) * sizeof(*all));
    bool is_passed_on = record_id_is_passed_on(m); /* then it has never failed before */

    *out = *m;
    out->topic = topic;
    out->timestamp_ms = 0; /* retention counts from the write */
    out->headers = all;
    out->header_count = 0;
    add_facts(&own, m, facts);
    if (facts->form == DEAD_LETTER_WHOLE) /* the others cannot be redriven */
        add_for_redrive(&own, m, facts);
    if (!is_passed_on)
        keep_first_failure(&own, m->headers, m->header_count);
    for (size_t i = 0; i < m->header_count; i++) {
        const char *name = m->headers[i].name;

        if (is_passed_on && strcmp(name, REPLAY_COUNT) == 0)
            continue;
        if (!dead_letter_writes(name))
            all[out->header_count++] = m->headers[i];
    }
    omit_parts(&own, m, facts->form, out);
    memcpy(all + out->header_count, own.items, own.count * sizeof(*own.items));
    out->header_count += own.count;
}

/* A record that we have sent again keeps our id when it fails in another program. */
enum dead_letter_writer dead_letter_writer_of(const struct message *m)
{
    if (!header_find(m->headers, m->header_count, "__dlq.errors.topic"))
        return WRITER_OTHER;
    return header_find(m->headers, m->header_count, "dlq.id") ? WRITER_TRACKER : WRITER_SHARE_GROUP;
}
