#include "tracker/discover/sample.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "base/json_embedded.h"
#include "base/json_path.h"
#include "base/json_reader.h"
#include "base/list.h"
#include "base/mem.h"
#include "base/stable_hash.h"
#include "base/strbuf.h"
#include "base/uuid.h"
#include "order/detect/order_detect.h"
#include "order/status/status_words.h"
#include "record/letters/dialect.h"
#include "record/letters/hand_made.h"

#define FIELDS_MAX    200 /* there are more when the names of members are ids */
#define ORIGINS_MAX   64
#define DIGITS_MAX    9
#define HASHED        (UINT32_C(1) << 31)
#define ALIKE_MEMBERS 4  /* with fewer, different events look alike */
#define FEW_VALUES    12 /* a field with no more than these is a status or the like */

static size_t count_digits(const char *text, size_t len)
{
    size_t digits = 0;

    while (digits < len && text[digits] >= '0' && text[digits] <= '9')
        digits++;
    return digits;
}

static bool is_padded(const char *text, size_t len)
{
    return len > 1 && *text == '0' && count_digits(text, len) == len;
}

/* A number is the same whether a program writes 1001 or 1001.0, and 12.5 or 12.50. */
static size_t without_last_zeros(const char *text, size_t len)
{
    size_t whole = count_digits(text, len);

    if (whole == len || text[whole] != '.' ||
        whole + 1 + count_digits(text + whole + 1, len - whole - 1) < len)
        return len;
    while (text[len - 1] == '0')
        len--;
    return len - (text[len - 1] == '.');
}

uint32_t sample_code(const char *text, size_t len)
{
    char small[UUID_SIZE - 1];
    uint32_t number = 0;

    len = without_last_zeros(text, len);
    if (is_padded(text, len)) {
        while (len > 1 && *text == '0')
            text++, len--;
    }
    if (len == sizeof(small) && text[8] == '-') {
        for (size_t i = 0; i < len; i++)
            small[i] = (char)tolower((unsigned char)text[i]);
        text = small;
    }
    if (len == 0 || len > DIGITS_MAX || count_digits(text, len) < len)
        return (uint32_t)(stable_hash(0, text, len) >> 32) | HASHED;
    for (size_t i = 0; i < len; i++)
        number = number * 10 + (uint32_t)(text[i] - '0');
    return number + 1;
}

bool sample_code_is_integer(uint32_t code)
{
    return code != 0 && !(code & HASHED);
}

void sample_init(struct sample *s, size_t capacity)
{
    *s = (struct sample){.records = mem_alloc_array(capacity, sizeof(*s->records)),
                         .capacity = capacity};
}

void sample_release(struct sample *s)
{
    for (size_t i = 0; i < s->field_count; i++) {
        free(s->fields[i].path);
        free(s->fields[i].codes);
    }
    for (size_t i = 0; i < s->origin_count; i++)
        free(s->origins[i].topic);
    free(s->records);
    free(s->fields);
    free(s->origins);
    *s = (struct sample){0};
}

/* ---- one record ---- */

const struct sample_field *sample_find(const struct sample *s, const char *path, bool is_wrapped)
{
    for (size_t i = 0; i < s->field_count; i++) {
        const struct sample_field *f = &s->fields[(s->next_field + i) % s->field_count];

        if (f->is_wrapped == is_wrapped && strcmp(f->path, path) == 0)
            return f;
    }
    return NULL;
}

static void note_value(struct sample *s, const char *path, bool is_wrapped, const char *text,
                       size_t len)
{
    const struct sample_field *known = sample_find(s, path, is_wrapped);
    size_t index = known ? (size_t)(known - s->fields) : s->field_count;

    if (index == FIELDS_MAX)
        return;
    if (!known) {
        s->fields = mem_realloc_array(s->fields, ++s->field_count, sizeof(*s->fields));
        s->fields[index] =
            (struct sample_field){.path = mem_strdup(path),
                                  .is_wrapped = is_wrapped,
                                  .codes = mem_alloc_array(s->capacity, sizeof(uint32_t))};
    }
    s->fields[index].count += s->fields[index].codes[s->count] == 0;
    s->fields[index].codes[s->count] = sample_code(text, len);
    s->fields[index].padded += is_padded(text, len);
    if (len > s->fields[index].longest)
        s->fields[index].longest = len;
    s->next_field = index + 1;
}

struct walk {
    struct sample *sample;
    bool is_wrapped;
};

static void note_leaf(void *ctx, const char *pointer, const struct json_node *n,
                      const struct avro_node *)
{
    struct walk *w = ctx;

    if (strlen(pointer) <= JSON_PATH_MAX_BYTES)
        note_value(w->sample, pointer, w->is_wrapped, n->text, n->text_len);
}

/* Returns false if the value is no object. */
static bool note_object(struct sample *s, const struct message *m, bool is_wrapped,
                        bool opens_strings, struct arena *scratch)
{
    struct order_facts facts;
    const struct json_node *object = order_object(order_format_of(m), m, scratch, &facts, NULL);

    if (object && opens_strings)
        json_embedded_open_all(object, scratch);
    if (object)
        order_walk(object, NULL, note_leaf, &(struct walk){s, is_wrapped});
    return object != NULL;
}

static void note_origin(struct sample *s, const struct copy_facts *facts)
{
    size_t i = 0;

    s->with_origin++;
    s->with_failure += facts->error || strcmp(facts->dialect, DIALECT_HAND_MADE) != 0;
    s->dialect = facts->dialect;
    while (i < s->origin_count && strcmp(s->origins[i].topic, facts->topic) != 0)
        i++;
    if (i == ORIGINS_MAX)
        return;
    if (i == s->origin_count) {
        s->origins = mem_realloc_array(s->origins, ++s->origin_count, sizeof(*s->origins));
        s->origins[i] = (struct sample_origin){.topic = mem_strdup(facts->topic)};
    }
    s->origins[i].count++;
}

/* An ordinary event may have a reason and the order as an object, but hardly as a string. */
static bool wraps_as_string(const struct message *m, const struct copy_facts *facts)
{
    return facts->wrapped && !memmem(m->value, m->value_len, facts->wrapped, facts->wrapped_len);
}

void sample_add(struct sample *s, const struct message *m, struct arena *scratch)
{
    const char *key = order_key_id(m, scratch);
    struct copy_facts facts;

    if (s->count == s->capacity)
        return;
    dialect_read(m, scratch, &facts);
    s->records[s->count] = (struct sample_record){
        .time_ms = m->timestamp_ms,
        .value = m->value ? sample_code(m->value, m->value_len) : 0,
        .wrapped = facts.wrapped ? sample_code(facts.wrapped, facts.wrapped_len) : 0,
        .group = facts.group ? sample_code(facts.group, strlen(facts.group)) : 0,
    };
    if (key)
        note_value(s, SAMPLE_KEY, false, key, strlen(key));
    /* The order in a string of a dead letter is a copy, and must not look like an event. */
    if (m->value && !note_object(s, m, false, !facts.wrapped, scratch)) {
        s->with_schema_id += m->value_len > 5 && *m->value == '\0';
        s->with_protobuf += order_detect_is_protobuf(m);
    }
    if (facts.wrapped)
        note_object(s, &(struct message){.value = facts.wrapped, .value_len = facts.wrapped_len},
                    true, true, scratch);
    if (facts.topic && strcmp(facts.topic, m->topic) != 0)
        note_origin(s, &facts);
    s->with_error += facts.error && (hand_made_find(m->headers, m->header_count, COPY_ERROR) ||
                                     wraps_as_string(m, &facts));
    s->with_reason += facts.error != NULL;
    s->count++;
}

/* ---- comparing ---- */

bool sample_are_equal(const struct sample *s, const struct sample_field *a,
                      const struct sample_field *b)
{
    size_t both = 0, equal = 0;

    for (size_t i = 0; i < s->count; i++) {
        both += a->codes[i] && b->codes[i];
        equal += a->codes[i] && a->codes[i] == b->codes[i];
    }
    return equal > 0 && equal * 10 >= both * 9;
}

bool sample_is_customer(const struct sample *s, const struct sample_field *f)
{
    if (order_names_has_order_word(f->path) && order_names_score(ORDER_PATH_ID, f->path) > 0)
        return false;
    for (const struct sample_field *c = s->fields; c < s->fields + s->field_count; c++)
        if (order_names_score(ORDER_PATH_CUSTOMER, c->path) > 0 && sample_are_equal(s, c, f))
            return true;
    return false;
}

static int compare_codes(const void *a, const void *b)
{
    uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;

    return (x > y) - (x < y);
}

size_t sample_count_distinct(uint32_t *codes, size_t count)
{
    size_t distinct = 0;

    qsort(codes, count, sizeof(*codes), compare_codes);
    for (size_t i = 0; i < count; i++)
        distinct += codes[i] != 0 && (i == 0 || codes[i] != codes[i - 1]);
    return distinct;
}

static bool has_code(const uint32_t *sorted, size_t count, uint32_t code)
{
    return code != 0 && bsearch(&code, sorted, count, sizeof(*sorted), compare_codes);
}

static size_t count_same_bytes(const struct sample *copies, const struct sample *source)
{
    uint32_t *values = mem_alloc_array(source->count, sizeof(*values));
    size_t repeats = 0;

    for (size_t i = 0; i < source->count; i++)
        values[i] = source->records[i].value;
    qsort(values, source->count, sizeof(*values), compare_codes);
    for (size_t i = 0; i < copies->count; i++)
        repeats += has_code(values, source->count, copies->records[i].value) ||
                   has_code(values, source->count, copies->records[i].wrapped);
    free(values);
    return repeats;
}

/* True if `theirs` has few values, and most values of `ours` are none of them. */
static bool has_other_words(const struct sample *copies, const struct sample_field *ours,
                            const struct sample *source, const struct sample_field *theirs)
{
    uint32_t *words = mem_alloc_array(source->count, sizeof(*words));
    size_t distinct, known = 0;

    memcpy(words, theirs->codes, source->count * sizeof(*words));
    distinct = sample_count_distinct(words, source->count);
    for (size_t i = 0; i < copies->count; i++)
        known += has_code(words, source->count, ours->codes[i]);
    free(words);
    return distinct <= FEW_VALUES && known * 2 < ours->count;
}

/* Mixes the values of a field into a code for each record. */
static void mix_field(uint32_t *codes, size_t count, const struct sample_field *f)
{
    for (size_t i = 0; i < count; i++)
        codes[i] = (uint32_t)stable_hash_number((uint64_t)codes[i] << 32 | f->codes[i]) | HASHED;
}

static bool is_usual_member(const struct sample *s, const struct sample_field *f)
{
    return *f->path == '/' && !f->is_wrapped && !order_path_is_header(f->path) &&
           !order_path_is_in_key(f->path) && f->count * 10 >= s->count * 9;
}

static size_t count_same_members(const struct sample *copies, bool is_wrapped,
                                 const struct sample *source)
{
    uint32_t *ours = mem_alloc_array(copies->count, sizeof(*ours));
    uint32_t *theirs = mem_alloc_array(source->count, sizeof(*theirs));
    size_t members = 0, repeats = 0, with_all = copies->count;
    bool is_alike = !source->is_whole;

    for (const struct sample_field *f = source->fields;
         f < source->fields + source->field_count && with_all > 0; f++) {
        const struct sample_field *own;

        if (!is_usual_member(source, f))
            continue;
        own = sample_find(copies, f->path, is_wrapped);
        with_all = !own ? 0 : own->count < with_all ? own->count : with_all;
        if (!own)
            break;
        is_alike = is_alike && !has_other_words(copies, own, source, f);
        mix_field(ours, copies->count, own);
        mix_field(theirs, source->count, f);
        members++;
    }
    qsort(theirs, source->count, sizeof(*theirs), compare_codes);
    for (size_t i = 0; i < copies->count && with_all > 0 && members >= 2; i++)
        repeats += has_code(theirs, source->count, ours[i]);
    free(ours);
    free(theirs);
    return is_alike && members >= ALIKE_MEMBERS ? with_all : repeats;
}

size_t sample_count_repeats(const struct sample *copies, const struct sample *source)
{
    size_t counts[] = {count_same_bytes(copies, source), count_same_members(copies, false, source),
                       count_same_members(copies, true, source)};
    size_t most = counts[0] > counts[1] ? counts[0] : counts[1];

    return most > counts[2] ? most : counts[2];
}

/* ---- names ---- */

const struct sample_field *sample_find_operation(const struct sample *s)
{
    const struct sample_field *op = sample_find(s, "/op", false);

    return op ? op : sample_find(s, "/payload/op", false);
}

bool sample_is_named_id(const struct sample_field *f)
{
    static const char *const endings[] = {"id", "key", "ref", "reference", "number", "nr", "no"};
    const char *path = f->path;
    size_t len = strlen(path);

    if (order_names_score(ORDER_PATH_CUSTOMER, path) > 0) /* customers are in many topics */
        return false;
    for (size_t i = 0; i < sizeof(endings) / sizeof(endings[0]); i++)
        if (len >= strlen(endings[i]) &&
            strcasecmp(path + len - strlen(endings[i]), endings[i]) == 0)
            return true;
    return order_names_score(ORDER_PATH_ID, path) > 0;
}

bool sample_is_named_status(const struct sample_field *f)
{
    return *f->path == '/' && !f->is_wrapped &&
           (order_names_score(ORDER_PATH_STATUS, f->path) > 0 ||
            order_names_score(ORDER_PATH_STATUS, strrchr(f->path, '/')) > 0);
}

const char *sample_id_name(const char *path)
{
    const char *last = strrchr(path, '/');

    if (!last)
        return path;
    return last > path && strcasecmp(last, "/id") == 0 ? memrchr(path, '/', (size_t)(last - path))
                                                       : last;
}

/* In event.id or message.id, the first name is often only an envelope. */
static enum id_kind kind_by_name(const char *path)
{
    static const char of_frameworks[] =
        "causation, conversation, initiator, process, instance, workflow, run, execution, lra, "
        "kogitoprocinstanceid, kogitoprocrefid, kogitoprocessinstanceid, idempotency";
    static const char *const words[] = {
        [ID_OF_SAGA] = "saga, sagaid, correlation, correlationid",
        [ID_OF_FRAMEWORK] = of_frameworks,
        [ID_OF_MESSAGE] = "message, messageid, event, eventid, command, outbox",
        [ID_OF_TRACE] = "trace, traceid, traceparent, span, spanid, b3, session",
    };
    const char *name = sample_id_name(path);
    bool has_parent = strchr(name + 1, '/') != NULL;
    char label[STATUS_SIZE], *rest = label;
    enum id_kind found = ID_OF_THING;

    if (list_has("/header:id, /header:ce_id, /header:ce-id", path))
        return ID_OF_MESSAGE;
    if (order_names_has_order_word(name) && order_names_score(ORDER_PATH_ID, name) > 0)
        return ID_OF_THING;
    status_label(name, strlen(name), label);
    for (const char *word; (word = strsep(&rest, " "));) {
        if (strcmp(word, "aggregate") == 0) /* axon-message-aggregate-id */
            return ID_OF_THING;
        for (enum id_kind kind = ID_OF_SAGA; kind <= ID_OF_TRACE; kind++)
            if (list_has(words[kind], word) && !(kind == ID_OF_MESSAGE && has_parent))
                found = MAX(found, kind);
    }
    return found;
}

enum id_kind sample_id_kind(const struct sample *s, const struct sample_field *f)
{
    enum id_kind kind = ID_OF_TRACE;
    bool has_twin = false;

    for (const struct sample_field *o = s->fields;
         *f->path != '/' && o < s->fields + s->field_count; o++) {
        if (o == f || !sample_are_equal(s, f, o))
            continue;
        has_twin = true;
        kind = MIN(kind, kind_by_name(o->path));
    }
    return has_twin ? kind : kind_by_name(f->path);
}
