#include "record/lines/trace_line.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/array.h"
#include "base/json_writer.h"
#include "base/stable_hash.h"
#include "record/record_id.h"

/* Usually enough for all members of a line except the payloads. */
#define MEMBERS_ROOM 512

/* A stack trace may be in an error. Its beginning says enough, and the dead letter has it all. */
#define ERROR_MAX_BYTES 1000

#define TIME_MAX_MS INT64_C(253402300799999) /* the end of the year 9999 */

#define KEY(key) journal_keys[JOURNAL_KEY_##key].name

const char trace_group_deleted[] = "deleted";
const char trace_group_replaced[] = "replaced";
const char trace_group_abandoned[] = "abandoned";
const char trace_group_ignored[] = "ignored";

const char *topic_role_name(enum topic_role role)
{
    static const char *const names[TOPIC_ROLE_COUNT] = {
        [TOPIC_ORDERS] = "orders",
        [TOPIC_RETRY] = "retry",
        [TOPIC_DEAD_LETTER] = "dead_letter",
    };

    return names[role];
}

/* ---- Writing ---- */

static struct json_writer begin_line(struct strbuf *out, int64_t timestamp_ms, enum trace_kind kind)
{
    struct json_writer w = json_writer_on(out);

    json_begin_object(&w, NULL);
    json_time(&w, KEY(TIMESTAMP), timestamp_ms);
    json_string(&w, KEY(EVENT_TYPE), trace_kind_name(kind));
    return w;
}

static void end_line(struct json_writer *w)
{
    json_end_object(w);
    strbuf_addc(w->out, '\n');
}

static void write_if_known(struct json_writer *w, const char *key, const char *text)
{
    if (text && *text)
        json_text(w, key, text);
}

static void write_hash(struct json_writer *w, const char *value, size_t len)
{
    journal_line_write_hash(w, KEY(VALUE_HASH), stable_hash(0, value, len));
}

/* Only the dead letters of a tracker come back with a header that names their first place. */
static void write_first(struct json_writer *w, const struct message *m)
{
    struct record_id id;

    if (!header_find(m->headers, m->header_count, RECORD_ID_HEADER))
        return;
    id = record_id_of(m);
    if (id.first_timestamp_ms <= 0)
        return;
    json_int(w, KEY(FIRST_TIMESTAMP), id.first_timestamp_ms);
    json_int(w, KEY(FIRST_PARTITION), id.first_partition);
    json_int(w, KEY(FIRST_OFFSET), id.first_offset);
}

static void write_record(struct json_writer *w, const struct trace_record *r,
                         const struct trace_copy *copy)
{
    const struct message *m = &r->message;

    strbuf_reserve(w->out, MEMBERS_ROOM + m->value_len * 5 / 2);
    json_text(w, KEY(TOPIC), m->topic);
    json_int(w, KEY(PARTITION), m->partition);
    json_int(w, KEY(OFFSET), m->offset);
    json_known(w, KEY(SIZE), m->value ? (int64_t)m->value_len : -1);
    json_bool(w, KEY(DESERIALIZED), r->order->is_decoded);
    write_if_known(w, KEY(ERROR), copy ? NULL : r->error);
    json_known(w, KEY(KAFKA_TIMESTAMP), m->timestamp_ms);
    if (!copy)
        write_first(w, m);
    if (m->key)
        json_bytes(w, KEY(KEY), KEY(KEY_ENCODING), m->key, m->key_len);
    else
        json_null(w, KEY(KEY));
    if (copy && copy->wrapped)
        write_hash(w, copy->wrapped, copy->wrapped_len);
    else if (m->value)
        write_hash(w, m->value, m->value_len);
    if (r->epoch > 0)
        json_int(w, KEY(EPOCH), r->epoch);
    journal_line_write_order(w, r->order);
    if (!r->order->status)
        write_if_known(w, KEY(ORDER_STATUS), r->step);
    if (!copy && r->order->time_ms > 0)
        json_int(w, KEY(ORDER_TIME), r->order->time_ms);
    if (!copy)
        journal_line_write_event(w, m, r->order);
    if (r->skipped > 0)
        json_int(w, KEY(SKIPPED), r->skipped);
}

static void end_record(struct json_writer *w, const struct trace_record *r)
{
    const struct record_line payload = {
        .message = r->message,
        .order = r->order,
        .explanation = r->explanation,
        .with_raw = r->with_raw,
        .with_order = r->with_order,
        .with_fields = r->with_fields,
        .fields = r->fields,
    };
    char place[40];

    journal_line_write_payload(w, &payload);
    snprintf(place, sizeof(place), "%" PRId32 "/%" PRId64, r->message.partition, r->message.offset);
    json_string(w, KEY(END), place);
    end_line(w);
}

void trace_line_write_record(const struct trace_record *r, struct strbuf *out)
{
    struct json_writer w = begin_line(out, r->timestamp_ms, TRACE_RECORD);

    write_record(&w, r, NULL);
    end_record(&w, r);
}

static void write_error(struct json_writer *w, const char *error)
{
    size_t len = error ? strnlen(error, ERROR_MAX_BYTES) : 0;

    while (len > 0 && (error[len] & 0xc0) == 0x80) /* not within a character */
        len--;
    if (len > 0)
        json_text_n(w, "error", error, len);
}

void trace_line_write_copy(const struct trace_record *r, const struct trace_copy *copy,
                           struct strbuf *out)
{
    struct json_writer w = begin_line(out, r->timestamp_ms, TRACE_COPY);

    write_record(&w, r, copy);
    json_begin_object(&w, KEY(COPY));
    json_string(&w, "role", topic_role_name(copy->role));
    write_if_known(&w, "source", copy->source);
    write_if_known(&w, "service", copy->service);
    write_if_known(&w, "topic", copy->topic);
    if (copy->partition >= 0)
        json_int(&w, "partition", copy->partition);
    if (copy->offset >= 0)
        json_int(&w, "offset", copy->offset);
    write_if_known(&w, "group", copy->group);
    write_error(&w, copy->error);
    write_if_known(&w, "error_class", copy->error_class);
    if (copy->is_foreign)
        json_bool(&w, "foreign", true);
    if (copy->is_by_tracker)
        json_bool(&w, "by_tracker", true);
    if (copy->written_after_ms > 0)
        json_int(&w, "written_after_ms", copy->written_after_ms);
    json_end_object(&w);
    end_record(&w, r);
}

/* The offsets of a topic are written as one array for each member of struct trace_position. That is
 * a third of the size of one object for each partition, in a line that comes every few seconds. */
static const struct column {
    const char *key;
    size_t at;
} columns[] = {
    {"commits", offsetof(struct trace_position, commit)},
    {"first", offsetof(struct trace_position, first)},
    {"end", offsetof(struct trace_position, end)},
};
#define COLUMN_COUNT (sizeof(columns) / sizeof(*columns))

static void write_deferred(struct json_writer *w, const struct trace_group_topic *t)
{
    const struct trace_position *end = t->partitions + t->partition_count;

    json_begin_array(w, "positions");
    for (const struct trace_position *p = t->partitions; p < end; p++)
        json_known(w, NULL, p->deferred ? p->next : p->commit);
    json_end_array(w);
    json_begin_array(w, "deferred");
    for (const struct trace_position *p = t->partitions; p < end; p++)
        json_text(w, NULL, p->deferred);
    json_end_array(w);
}

static void write_group_topic(struct json_writer *w, const struct trace_group_topic *t)
{
    bool has_epochs = false;
    bool has_deferred = false;

    json_begin_object(w, NULL);
    json_text(w, "name", t->name);
    json_int(w, "first_seen_ms", t->first_seen_ms);
    for (size_t c = 0; c < COLUMN_COUNT; c++) {
        json_begin_array(w, columns[c].key);
        for (size_t i = 0; i < t->partition_count; i++) {
            int64_t offset;

            memcpy(&offset, (const char *)&t->partitions[i] + columns[c].at, sizeof(offset));
            json_known(w, NULL, offset);
        }
        json_end_array(w);
    }
    for (size_t i = 0; i < t->partition_count; i++) {
        has_epochs |= t->partitions[i].epoch > 0;
        has_deferred |= t->partitions[i].deferred != NULL;
    }
    if (has_deferred)
        write_deferred(w, t);
    if (has_epochs) {
        json_begin_array(w, "epochs");
        for (size_t i = 0; i < t->partition_count; i++)
            json_int(w, NULL, t->partitions[i].epoch);
        json_end_array(w);
    }
    if (t->is_left)
        json_bool(w, "left", true);
    if (t->neighbour.member > 0)
        json_int(w, "neighbour", t->neighbour.member);
    if (t->neighbour.since_ms > 0)
        json_int(w, "neighbour_since_ms", t->neighbour.since_ms);
    json_end_object(w);
}

static void write_internal(struct json_writer *w, const struct trace_group *group)
{
    json_begin_object(w, "internal");
    json_int(w, "waiting", group->internal_waiting);
    json_text(w, "topic", group->internal_oldest.topic);
    json_int(w, "partition", group->internal_oldest.partition);
    json_int(w, "commit", group->internal_oldest.commit);
    json_int(w, "since_ms", group->internal_oldest.since_ms);
    json_end_object(w);
}

void trace_line_write_group(const struct trace_group *group, struct strbuf *out)
{
    struct json_writer w = begin_line(out, group->timestamp_ms, TRACE_GROUP);

    json_begin_object(&w, KEY(GROUP));
    json_text(&w, "name", group->name);
    json_known(&w, "members", group->members);
    if (group->is_denied)
        json_bool(&w, "denied", true);
    json_begin_array(&w, "topics");
    for (size_t i = 0; i < group->topic_count; i++)
        write_group_topic(&w, &group->topics[i]);
    json_end_array(&w);
    if (group->idle_since_ms > 0)
        json_int(&w, "idle_since_ms", group->idle_since_ms);
    write_if_known(&w, "retired", group->retired);
    write_if_known(&w, "replaced_by", group->replaced_by);
    if (group->internal_waiting > 0)
        write_internal(&w, group);
    json_end_object(&w);
    end_line(&w);
}

static void write_statuses(struct json_writer *w, const char *key, const char *const *statuses,
                           size_t count)
{
    json_begin_array(w, key);
    for (size_t i = 0; i < count; i++)
        json_text(w, NULL, statuses[i]);
    json_end_array(w);
}

static void write_new_topics(struct json_writer *w, const struct trace_line_topic *t)
{
    json_begin_array(w, "new_topics");
    for (size_t i = 0; i < t->new_topic_count; i++) {
        json_begin_object(w, NULL);
        json_text(w, "name", t->new_topics[i].name);
        write_if_known(w, "service", t->new_topics[i].service);
        json_end_object(w);
    }
    json_end_array(w);
}

void trace_line_write_topics(const struct trace_line_topics *topics, struct strbuf *out)
{
    struct json_writer w = begin_line(out, topics->timestamp_ms, TRACE_TOPICS);

    json_begin_array(&w, KEY(TOPICS));
    for (size_t i = 0; i < topics->count; i++) {
        const struct trace_line_topic *t = &topics->topics[i];

        json_begin_object(&w, NULL);
        json_text(&w, "name", t->name);
        json_string(&w, "role", topic_role_name(t->role));
        write_if_known(&w, "source", t->source);
        write_if_known(&w, "service", t->service);
        write_if_known(&w, "problem", t->problem);
        write_if_known(&w, "redrive_group", t->redrive_group);
        if (t->lacks_oldest)
            json_bool(&w, "lacks_oldest", true);
        write_if_known(&w, "status", t->status);
        if (t->has_final)
            write_statuses(&w, "final", t->final, t->final_count);
        if (t->done_count > 0)
            write_statuses(&w, "done", t->done, t->done_count);
        if (t->failed_count > 0)
            write_statuses(&w, "failed", t->failed, t->failed_count);
        if (t->failed_attempt_count > 0)
            write_statuses(&w, "failed_attempts", t->failed_attempts, t->failed_attempt_count);
        if (t->has_guessed_endings)
            json_string(&w, "endings", "guessed");
        if (t->sets_no_status)
            json_bool(&w, "sets_status", false);
        if (t->follows)
            json_string(&w, "follows", t->follows);
        if (t->tolerates_skew)
            json_bool(&w, "tolerate_skew", true);
        if (t->has_confirmed)
            write_statuses(&w, "confirmed_statuses", t->confirmed, t->confirmed_count);
        if (t->new_topic_count > 0)
            write_new_topics(&w, t);
        json_end_object(&w);
    }
    json_end_array(&w);
    end_line(&w);
}

/* ---- Reading ---- */

/* A journal has many lines about groups, so the nested part of a line is read once, into a tree. */
static const struct json_node absent;

static const struct json_node *detail_of(const struct journal_line *line, struct arena *arena)
{
    const struct scan_value *v = &line->detail;
    struct json_reader r = {.max_depth = SCAN_MAX_DEPTH, .rules = JSON_LENIENT, .arena = arena};
    struct json_node *root = arena_alloc(arena, sizeof(*root));

    if (v->kind != JSON_OBJECT && v->kind != JSON_ARRAY)
        return &absent;
    r.start = v->text;
    r.end = v->text + v->len;
    return json_read_child(&r, v->text, root, false) ? root : &absent;
}

static const struct json_node *member_of(const struct json_node *object, const char *key)
{
    size_t len = strlen(key);

    for (const struct json_node *n = object->child; n; n = n->next)
        if (n->name_len == len && memcmp(n->name, key, len) == 0)
            return n;
    return &absent;
}

/* Returns NULL if the value is no array, or an empty one. */
static const struct json_node *first_of(const struct json_node *array)
{
    return array->kind == JSON_ARRAY ? array->child : NULL;
}

static size_t count_of(const struct json_node *array)
{
    size_t count = 0;

    for (const struct json_node *n = first_of(array); n; n = n->next)
        count++;
    return count;
}

static bool is_text(const struct json_node *n, const char *text)
{
    return scan_is(&(struct scan_value){n->kind, n->text, n->text_len}, text);
}

/* Returns the text in the arena, or NULL if the value is absent, empty or no string. */
static const char *text_in(const struct json_node *n, struct arena *arena)
{
    return n->kind == JSON_STRING && n->text_len ? arena_strndup(arena, n->text, n->text_len)
                                                 : NULL;
}

static const char *text_of(const struct json_node *object, const char *key, struct arena *arena)
{
    return text_in(member_of(object, key), arena);
}

/* Returns -1 for anything but an integer from 0 to `max`. */
static int64_t number_in(const struct json_node *node, int64_t max)
{
    const struct scan_value v = {node->kind, node->text, node->text_len};
    int64_t n;

    return scan_int(&v, &n) == 0 && n >= 0 && n <= max ? n : -1;
}

static int64_t number_of(const struct json_node *object, const char *key, int64_t max)
{
    return number_in(member_of(object, key), max);
}

/* Returns 0 if there is none. */
static int64_t time_of(const struct json_node *object, const char *key)
{
    int64_t ms = number_of(object, key, TIME_MAX_MS);

    return ms > 0 ? ms : 0;
}

static enum topic_role role_of(const struct json_node *object, enum topic_role otherwise)
{
    const struct json_node *v = member_of(object, "role");

    for (int role = 0; role < TOPIC_ROLE_COUNT; role++)
        if (is_text(v, topic_role_name((enum topic_role)role)))
            return (enum topic_role)role;
    return otherwise;
}

void trace_line_read_copy(const struct journal_line *line, struct arena *arena,
                          struct trace_copy *copy)
{
    const struct json_node *v = detail_of(line, arena);

    *copy = (struct trace_copy){
        .role = role_of(v, TOPIC_DEAD_LETTER) == TOPIC_RETRY ? TOPIC_RETRY : TOPIC_DEAD_LETTER,
        .source = text_of(v, "source", arena),
        .service = text_of(v, "service", arena),
        .topic = text_of(v, "topic", arena),
        .partition = (int32_t)number_of(v, "partition", INT32_MAX),
        .offset = number_of(v, "offset", INT64_MAX - 1),
        .group = text_of(v, "group", arena),
        .error = text_of(v, "error", arena),
        .error_class = text_of(v, "error_class", arena),
        .is_foreign = member_of(v, "foreign")->kind == JSON_TRUE,
        .is_by_tracker = member_of(v, "by_tracker")->kind == JSON_TRUE,
        .written_after_ms = time_of(v, "written_after_ms"),
    };
}

/* Takes the next element of an array. Returns -1 after the last one. */
static int64_t next_number(const struct json_node **element, int64_t max)
{
    const struct json_node *n = *element ? *element : &absent;

    *element = n->next;
    return number_in(n, max);
}

static void read_deferred(const struct json_node *v, struct arena *arena,
                          struct trace_position *partitions, size_t count)
{
    const struct json_node *positions = first_of(member_of(v, "positions"));
    const struct json_node *word = first_of(member_of(v, "deferred"));

    for (size_t i = 0; i < count; i++) {
        partitions[i].next = next_number(&positions, INT64_MAX - 1);
        partitions[i].deferred = word ? text_in(word, arena) : NULL;
        word = word ? word->next : NULL;
    }
}

int64_t trace_position_read(const struct trace_position *p, struct deferred_set *deferred)
{
    if (!p->deferred || deferred_set_read(deferred, p->deferred, strlen(p->deferred)) < 0)
        return p->commit;
    if (deferred_set_fits(deferred, p->commit, p->next))
        return p->next;
    deferred_set_release(deferred);
    return p->commit;
}

static void read_group_topic(const struct json_node *v, struct arena *arena,
                             struct trace_group_topic *t)
{
    size_t count = count_of(member_of(v, columns[0].key));
    const struct json_node *numbers;
    struct trace_position *partitions = arena_alloc(arena, (count + 1) * sizeof(*partitions));

    for (size_t c = 0; c < COLUMN_COUNT; c++) {
        numbers = first_of(member_of(v, columns[c].key));
        for (size_t i = 0; i < count; i++) {
            int64_t offset = next_number(&numbers, INT64_MAX - 1);

            memcpy((char *)&partitions[i] + columns[c].at, &offset, sizeof(offset));
        }
    }
    numbers = first_of(member_of(v, "epochs"));
    for (size_t i = 0; i < count; i++) {
        int64_t epoch = next_number(&numbers, INT32_MAX);

        partitions[i].epoch = (int32_t)MAX(epoch, 0);
    }
    read_deferred(v, arena, partitions, count);
    *t = (struct trace_group_topic){
        .name = text_of(v, "name", arena),
        .first_seen_ms = number_of(v, "first_seen_ms", INT64_MAX),
        .partitions = partitions,
        .partition_count = count,
        .is_left = member_of(v, "left")->kind == JSON_TRUE,
        .neighbour = {MAX(number_of(v, "neighbour", INT64_MAX), 0),
                      time_of(v, "neighbour_since_ms")},
    };
}

static const char *retired_of(const struct json_node *group)
{
    static const char *const reasons[] = {trace_group_deleted, trace_group_replaced,
                                          trace_group_abandoned, trace_group_ignored};
    const struct json_node *v = member_of(group, "retired");

    for (size_t i = 0; i < sizeof(reasons) / sizeof(*reasons); i++)
        if (is_text(v, reasons[i]))
            return reasons[i];
    return NULL;
}

static void read_internal(const struct json_node *v, struct arena *arena, struct trace_group *group)
{
    struct trace_internal_place oldest = {
        .topic = text_of(v, "topic", arena),
        .partition = (int32_t)number_of(v, "partition", INT32_MAX),
        .commit = number_of(v, "commit", INT64_MAX),
        .since_ms = time_of(v, "since_ms"),
    };
    int64_t waiting = number_of(v, "waiting", INT64_MAX / 2);

    if (waiting <= 0 || !oldest.topic || !oldest.since_ms)
        return;
    group->internal_waiting = waiting;
    group->internal_oldest = oldest;
}

int trace_line_read_group(const struct journal_line *line, struct arena *arena,
                          struct trace_group *group)
{
    const struct json_node *v = detail_of(line, arena);
    const struct json_node *elements = member_of(v, "topics");
    struct trace_group_topic *topics =
        arena_alloc(arena, (count_of(elements) + 1) * sizeof(*topics));

    *group = (struct trace_group){
        .timestamp_ms = line->timestamp_ms,
        .name = text_of(v, "name", arena),
        .members = (int)number_of(v, "members", INT_MAX),
        .topics = topics,
        .is_denied = member_of(v, "denied")->kind == JSON_TRUE,
        .idle_since_ms = time_of(v, "idle_since_ms"),
        .retired = retired_of(v),
        .replaced_by = text_of(v, "replaced_by", arena),
    };
    read_internal(member_of(v, "internal"), arena, group);
    for (const struct json_node *topic = first_of(elements); topic; topic = topic->next) {
        struct trace_group_topic *t = &topics[group->topic_count];

        read_group_topic(topic, arena, t);
        if (t->first_seen_ms < 0)
            t->first_seen_ms = line->timestamp_ms;
        group->topic_count += t->name != NULL;
    }
    return group->name ? 0 : -1;
}

static const char *const *read_statuses(const struct json_node *elements, struct arena *arena,
                                        size_t *count)
{
    const char **statuses = arena_alloc(arena, (count_of(elements) + 1) * sizeof(*statuses));

    for (const struct json_node *n = first_of(elements); n; n = n->next) {
        statuses[*count] = text_in(n, arena);
        *count += statuses[*count] != NULL;
    }
    return statuses;
}

static void read_endings(const struct json_node *topic, struct arena *arena,
                         struct trace_line_topic *t)
{
    const char *endings = text_of(topic, "endings", arena);
    const struct json_node *confirmed = member_of(topic, "confirmed_statuses");

    t->has_final = member_of(topic, "final")->kind == JSON_ARRAY;
    t->final = read_statuses(member_of(topic, "final"), arena, &t->final_count);
    t->done = read_statuses(member_of(topic, "done"), arena, &t->done_count);
    t->failed = read_statuses(member_of(topic, "failed"), arena, &t->failed_count);
    t->failed_attempts =
        read_statuses(member_of(topic, "failed_attempts"), arena, &t->failed_attempt_count);
    t->has_guessed_endings = endings && strcmp(endings, "guessed") == 0;
    t->has_confirmed = confirmed->kind == JSON_ARRAY;
    t->confirmed = read_statuses(confirmed, arena, &t->confirmed_count);
}

static void read_new_topics(const struct json_node *elements, struct arena *arena,
                            struct trace_line_topic *t)
{
    struct trace_new_topic *list = arena_alloc(arena, (count_of(elements) + 1) * sizeof(*list));

    for (const struct json_node *n = first_of(elements); n; n = n->next) {
        list[t->new_topic_count] =
            (struct trace_new_topic){text_of(n, "name", arena), text_of(n, "service", arena)};
        t->new_topic_count += list[t->new_topic_count].name != NULL;
    }
    t->new_topics = list;
}

void trace_line_read_topics(const struct journal_line *line, struct arena *arena,
                            struct trace_line_topics *topics)
{
    const struct json_node *elements = detail_of(line, arena);
    struct trace_line_topic *list = arena_alloc(arena, (count_of(elements) + 1) * sizeof(*list));

    *topics = (struct trace_line_topics){.timestamp_ms = line->timestamp_ms, .topics = list};
    for (const struct json_node *topic = first_of(elements); topic; topic = topic->next) {
        list[topics->count] = (struct trace_line_topic){
            .name = text_of(topic, "name", arena),
            .role = role_of(topic, TOPIC_ORDERS),
            .source = text_of(topic, "source", arena),
            .service = text_of(topic, "service", arena),
            .problem = text_of(topic, "problem", arena),
            .redrive_group = text_of(topic, "redrive_group", arena),
            .status = text_of(topic, "status", arena),
            .lacks_oldest = member_of(topic, "lacks_oldest")->kind == JSON_TRUE,
            .sets_no_status = member_of(topic, "sets_status")->kind == JSON_FALSE,
            .follows = text_of(topic, "follows", arena),
            .tolerates_skew = member_of(topic, "tolerate_skew")->kind == JSON_TRUE,
        };
        read_endings(topic, arena, &list[topics->count]);
        read_new_topics(member_of(topic, "new_topics"), arena, &list[topics->count]);
        topics->count += list[topics->count].name != NULL;
    }
}
