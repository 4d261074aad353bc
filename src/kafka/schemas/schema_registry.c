#include "kafka/schemas/schema_registry.h"

#include <ctype.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/async_call.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/stop.h"
#include "base/uuid.h"
#include "kafka/client/kafka_internal.h"
#include "order/order_format.h"
#include "record/log/log_event.h"

#define GUID_BYTES    17 /* 1 and its GUID */
#define CLOSE_MS      1000
#define AWAIT_TURN_MS 10
#define WAITING_MS    10000 /* after this, a schema that nobody asked for again is not needed */
#define AGAIN_MS      15000 /* between two questions for a schema that the registry lacks */
/* A replica of the registry may know a new schema a moment later: until then it is asked often. */
#define MISSES_MAX 10
#define MISSING_MS 1000

/* How a record names a schema: in SCHEMA_ID_BYTES before the data, or in GUID_BYTES in a header,
 * which Protobuf's message indexes follow. */
struct name {
    unsigned char bytes[GUID_BYTES + SCHEMA_INDEXES_MAX];
};

struct entry {
    struct name name;
    char path[64];             /* at the registry */
    enum schema_answer answer; /* SCHEMA_UNAVAILABLE: not fetched yet */
    struct order_schema schema;
    int misses;           /* answers that there is none */
    struct backoff delay; /* after questions that were not answered */
    int64_t ask_ms; /* when it may be asked for, and when a record needed it last; monotonic */
    int64_t needed_ms;
};

struct schema_registry {
    struct schema_server server;
    bool with_keys;
    int wake_fd;
    const struct log *log;
    struct entry **entries;
    size_t entry_count;
    struct async_call *call; /* NULL: none in progress */
    struct entry *asked;
    struct order_schema result; /* of the call, which writes it and the next one */
    enum schema_answer answer;
    bool is_loaded; /* it has given a schema since it was unavailable */
    bool is_down;   /* as logged: orders wait for it */
    struct err why; /* as last logged */
};

/* ---- the answers of the registry ---- */

static void fetch(void *arg)
{
    struct schema_registry *r = arg;

    r->answer = schema_fetch(&r->server, r->asked->path, &r->result);
    if (r->answer == SCHEMA_MISSING && !r->is_loaded &&
        schema_fetch_check(&r->server, NULL) == SCHEMA_MISSING) {
        r->answer = SCHEMA_UNAVAILABLE;
        err_wrap(&r->result.error,
                 "the schema registry has no schemas, or has not loaded them yet");
    }
}

static void note_outage(struct schema_registry *r, const struct err *why)
{
    if (r->log && (!r->is_down || strcmp(why->text, r->why.text) != 0))
        log_plain(r->log, EVENT_REGISTRY_UNAVAILABLE, why->text);
    r->is_down = true;
    r->why = *why;
}

static void note_answer(struct schema_registry *r, int64_t now)
{
    struct entry *entry = r->asked;

    order_schema_release(&entry->schema);
    entry->schema = r->result;
    entry->schema.head = entry->name.bytes[0] == 0 ? SCHEMA_ID_BYTES : 0;
    memcpy(entry->schema.indexes, entry->name.bytes + GUID_BYTES, SCHEMA_INDEXES_MAX);
    entry->answer = r->answer;
    r->result = (struct order_schema){0};
    r->is_loaded =
        entry->answer == SCHEMA_FOUND || (r->is_loaded && entry->answer == SCHEMA_MISSING);
    switch (entry->answer) {
    case SCHEMA_FOUND:
        entry->delay.ms = 0;
        for (size_t i = 0; i < r->entry_count; i++) /* it answers again */
            if (r->entries[i]->delay.ms > 0)
                r->entries[i]->ask_ms = now;
        break;
    case SCHEMA_MISSING:
        entry->delay.ms = 0;
        entry->ask_ms = now + AGAIN_MS;
        if (++entry->misses < MISSES_MAX) {
            entry->answer = SCHEMA_UNAVAILABLE;
            entry->ask_ms = now + MISSING_MS;
        }
        break;
    case SCHEMA_UNAVAILABLE:
        entry->ask_ms = now + backoff_next(&entry->delay);
        note_outage(r, &entry->schema.error);
        break;
    }
}

static void note_end_of_outage(struct schema_registry *r)
{
    int64_t now = clock_now_ms();

    for (size_t i = 0; i < r->entry_count; i++)
        if (r->entries[i]->delay.ms > 0 && now - r->entries[i]->needed_ms < WAITING_MS)
            return;
    r->is_down = false;
    if (r->log)
        log_plain(r->log, EVENT_REGISTRY_AVAILABLE, NULL);
}

/* Returns true if the schema is known, or known to be missing. Otherwise it is fetched as soon as
 * no other one is. */
static bool is_settled(struct schema_registry *r, struct entry *entry)
{
    int64_t now;

    if (!r->call && entry->answer == SCHEMA_FOUND)
        return true;
    now = entry->needed_ms = clock_now_ms();
    if (r->call && async_call_is_over(&r->call, 0))
        note_answer(r, now);
    if (!r->call && entry->answer != SCHEMA_FOUND && now >= entry->ask_ms) {
        r->asked = entry;
        r->call = async_call_begin(fetch, r, r->wake_fd);
    }
    return entry->answer != SCHEMA_UNAVAILABLE;
}

/* ---- the schemas of a record ---- */

/* A number as a key begins with 0, too. Of the keys with eight bytes, only a text with two
 * characters and a number that takes three bytes have a schema. */
static bool has_schema(const char *bytes, size_t len, bool is_key)
{
    return bytes && len >= SCHEMA_ID_BYTES && bytes[0] == '\0' &&
           (!is_key || len != 8 || (bytes[1] == 0 && (bytes[5] & bytes[6] & ~bytes[7] & 0x80)) ||
            (bytes[5] == 4 && isgraph((unsigned char)bytes[6]) &&
             isgraph((unsigned char)bytes[7])));
}

/* Returns false if the key or value names no schema. A header counts more than the bytes. */
static bool find_name(const struct message *m, bool is_key, struct name *name)
{
    const char *bytes = is_key ? m->key : m->value;
    rd_kafka_headers_t *headers;
    const void *guid;
    size_t len;

    *name = (struct name){0};
    if (m->handle && !rd_kafka_message_headers(m->handle, &headers) &&
        !rd_kafka_header_get_last(headers, is_key ? "__key_schema_id" : "__value_schema_id", &guid,
                                  &len) &&
        len >= GUID_BYTES && *(const char *)guid == 1) {
        memcpy(name->bytes, guid, MIN(len, sizeof(name->bytes)));
        return true;
    }
    if (!has_schema(bytes, is_key ? m->key_len : m->value_len, is_key))
        return false;
    memcpy(name->bytes, bytes, SCHEMA_ID_BYTES);
    return true;
}

static struct entry *add_entry(struct schema_registry *r, const struct name *name)
{
    struct entry *entry = mem_alloc(sizeof(*entry));
    uint32_t id = order_schema_id((const char *)name->bytes);
    char guid[UUID_SIZE];

    *entry = (struct entry){.name = *name, .answer = SCHEMA_UNAVAILABLE};
    uuid_text(name->bytes + 1, guid);
    if (name->bytes[0] == 1)
        snprintf(entry->path, sizeof(entry->path), "/schemas/guids/%s", guid);
    else
        snprintf(entry->path, sizeof(entry->path), "/schemas/ids/%" PRIu32, id);
    if (name->bytes[0] == 0 && id == 0) {
        entry->answer = SCHEMA_MISSING;
        entry->ask_ms = INT64_MAX;
        entry->schema.is_from_file = r->server.descriptors != NULL;
        err_set(&entry->schema.error, ERR_RUNTIME,
                "the id of the schema has 8 bytes, as only Apicurio's serializers write it; let "
                "them write 4 bytes, as Confluent's do (apicurio.registry.id-handler)%s",
                r->server.reads_protobuf ? ", or set order.descriptor_file" : "");
    }
    r->entries = mem_realloc_array(r->entries, r->entry_count + 1, sizeof(*r->entries));
    r->entries[r->entry_count++] = entry;
    return entry;
}

/* Returns NULL if the key or value names no schema. */
static struct entry *find_entry(struct schema_registry *r, const struct message *m, bool is_key)
{
    struct entry *entry;
    struct name name;

    if (!*r->server.urls || !find_name(m, is_key, &name))
        return NULL;
    for (size_t i = 0; i < r->entry_count; i++)
        if (memcmp(&r->entries[i]->name, &name, sizeof(name)) == 0)
            return r->entries[i];
    entry = add_entry(r, &name);
    if (is_key && m->key_len == 8) /* it may be a number: ask once */
        entry->misses = MISSES_MAX - 1;
    return entry;
}

/* The descriptor file also counts for values that name no schema. JSON is none of them: a service
 * may write its dead letters so. As Protobuf, its brace would begin an outdated kind of field. */
static const struct order_schema *schema_of_value(const struct schema_registry *r,
                                                  const struct message *m,
                                                  const struct entry *entry)
{
    if (entry && !entry->schema.is_from_file)
        return &entry->schema;
    return m->value && (m->value_len == 0 || *m->value != '{') ? r->server.descriptors : NULL;
}

bool schema_registry_is_ready(void *registry, struct message *m)
{
    struct schema_registry *r = registry;
    bool needs_key = r->with_keys || !m->value;
    struct entry *value = m->value ? find_entry(r, m, false) : NULL;
    struct entry *key = needs_key ? find_entry(r, m, true) : NULL;
    bool is_ready = (!value || is_settled(r, value)) && (!key || is_settled(r, key));

    if (r->is_down)
        note_end_of_outage(r);
    m->schema = schema_of_value(r, m, value);
    m->key_schema = key && !key->schema.is_from_file ? &key->schema : NULL;
    return is_ready;
}

void schema_registry_renew(struct schema_registry *r)
{
    for (size_t i = 0; r && i < r->entry_count; i++)
        if (r->entries[i]->misses >= MISSES_MAX && r->entries[i]->answer != SCHEMA_FOUND)
            is_settled(r, r->entries[i]);
}

bool schema_registry_await(struct schema_registry *r, struct message *m, int timeout_ms)
{
    int64_t until = clock_now_ms() + timeout_ms;

    while (!schema_registry_is_ready(r, m) && r->call && clock_now_ms() < until &&
           stop_count() == 0)
        poll(NULL, 0, AWAIT_TURN_MS);
    return schema_registry_is_ready(r, m) || (!r->call && !r->is_down);
}

/* ---- life ---- */

struct schema_registry *schema_registry_open(const struct schema_server *server, bool with_keys,
                                             int wake_fd, const struct log *log)
{
    struct schema_registry *r = mem_alloc(sizeof(*r));

    *r = (struct schema_registry){
        .server = *server, .with_keys = with_keys, .wake_fd = wake_fd, .log = log};
    return r;
}

void schema_registry_close(struct schema_registry *r)
{
    if (!r || (r->call && !async_call_end(r->call, CLOSE_MS)))
        return;
    order_schema_release(&r->result);
    for (size_t i = 0; i < r->entry_count; i++) {
        order_schema_release(&r->entries[i]->schema);
        free(r->entries[i]);
    }
    free(r->entries);
    free(r->server.urls);
    free(r);
}
