/* A descriptor is itself a Protobuf message, of the types in Google's descriptor.proto. This file
 * reads the few of their fields that decoding needs.
 *
 * protoc writes complete descriptors. Confluent's registry leaves out what can be derived: the
 * names for JSON, the packages of type names, and whether a named type is a message or an enum. So
 * all three are derived here. Karapace does the same, and also leaves the type of a map as the text
 * of the .proto file. */

#include "order/formats/protobuf_schema.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/json_writer.h"
#include "base/mem.h"
#include "order/formats/protobuf_common.h"
#include "base/varint.h"

#define NESTING_MAX 100

/* Field numbers of descriptor.proto. */
enum { NAME = 1, SET_FILE = 1 };
enum { FILE_PACKAGE = 2, FILE_MESSAGE = 4, FILE_ENUM = 5, FILE_OPTIONS = 8, FILE_SYNTAX = 12 };
enum { MESSAGE_FIELD = 2, MESSAGE_MESSAGE = 3, MESSAGE_ENUM = 4, MESSAGE_OPTIONS = 7 };
enum { FIELD_NUMBER = 3, FIELD_LABEL, FIELD_KIND, FIELD_TYPE_NAME };
enum { FIELD_OPTIONS = 8, FIELD_ONEOF, FIELD_JSON_NAME, FIELD_PROTO3_OPTIONAL = 17 };
enum { ENUM_VALUE = 2, ENUM_OPTIONS = 3, VALUE_NUMBER = 2 };
enum { MAP_ENTRY = 7, ENUM_FEATURES = 7, FIELD_FEATURES = 21, FILE_FEATURES = 50 }; /* of options */
enum { FEATURE_PRESENCE = 1, FEATURE_ENUM_TYPE = 2 };
/* Values of its enums. */
enum { LABEL_REPEATED = 3, PRESENCE_IMPLICIT = 2, ENUM_TYPE_CLOSED = 2 };

/* What a file says for all its types: by its syntax, or in an edition by its features. */
struct file {
    struct protobuf_schema *schema;
    bool has_presence;
    bool has_closed_enums;
    struct err *e;
};

/* ---- names ---- */

static char *text_of(struct protobuf_schema *s, struct wire w)
{
    return arena_strndup(&s->arena, w.p ? w.p : "", wire_len(&w));
}

static const char *full_name(struct protobuf_schema *s, const char *scope, struct wire descriptor)
{
    LOCAL_STRBUF name = {0};

    strbuf_addf(&name, "%s%s%s", scope, *scope ? "." : "",
                text_of(s, wire_find(descriptor, NAME).content));
    return arena_strndup(&s->arena, name.data, name.len);
}

/* Turns order_id into orderId. */
static char *to_camel_case(char *name)
{
    char *out = name;
    bool is_after_underscore = false;

    for (const char *p = name; *p; p++) {
        char c = *p;

        if (c != '_')
            *out++ = is_after_underscore ? (char)toupper((unsigned char)c) : c;
        is_after_underscore = c == '_';
    }
    *out = '\0';
    return name;
}

static void set_json(struct protobuf_schema *s, struct protobuf_field *f, const char *name,
                     const char *after)
{
    LOCAL_STRBUF json = {0};
    struct json_writer w = json_writer_on(&json);

    json_text(&w, NULL, name);
    strbuf_adds(&json, after);
    f->json = arena_strndup(&s->arena, json.data, json.len);
    f->json_len = json.len;
}

/* ---- types ---- */

static struct protobuf_type *add_type(struct protobuf_schema *s, const char *name,
                                      enum protobuf_form form, size_t max_fields)
{
    struct protobuf_type *t = arena_alloc(&s->arena, sizeof(*t));

    *t = (struct protobuf_type){.name = name, .form = form};
    t->fields = arena_alloc(&s->arena, max_fields * sizeof(*t->fields));
    s->types = mem_realloc_array(s->types, s->type_count + 1, sizeof(struct protobuf_type *));
    s->types[s->type_count++] = t;
    return t;
}

/* Keeps the fields sorted. Of two names for one number, which enums allow, the first counts. */
static void add_field(struct protobuf_type *t, const struct protobuf_field *f)
{
    size_t i = t->field_count;

    if (protobuf_type_field(t, f->number))
        return;
    for (; i > 0 && t->fields[i - 1].number > f->number; i--)
        t->fields[i] = t->fields[i - 1];
    t->fields[i] = *f;
    t->field_count++;
}

/* Returns true with the next field that has this number. */
static bool next_of(struct wire *w, uint32_t number, struct wire *content)
{
    struct wire_field f;

    while (wire_next(w, &f) > 0) {
        *content = f.content;
        if (f.number == number)
            return true;
    }
    return false;
}

static size_t count_of(struct wire w, uint32_t number)
{
    struct wire content;
    size_t count = 0;

    while (next_of(&w, number, &content))
        count++;
    return count;
}

/* Returns the value of a feature in the options of a descriptor, or 0 if it is not set there. */
static uint64_t feature(struct wire descriptor, uint32_t options, uint32_t features, uint32_t which)
{
    struct wire in_options = wire_find(descriptor, options).content;

    return wire_find(wire_find(in_options, features).content, which).bits;
}

static void add_map_field(struct protobuf_schema *s, struct protobuf_type *entry, const char *name,
                          const char *type)
{
    static const char *const scalars[] = {
        [PROTOBUF_DOUBLE] = "double",     [PROTOBUF_FLOAT] = "float",
        [PROTOBUF_INT64] = "int64",       [PROTOBUF_UINT64] = "uint64",
        [PROTOBUF_INT32] = "int32",       [PROTOBUF_FIXED64] = "fixed64",
        [PROTOBUF_FIXED32] = "fixed32",   [PROTOBUF_BOOL] = "bool",
        [PROTOBUF_STRING] = "string",     [PROTOBUF_BYTES] = "bytes",
        [PROTOBUF_UINT32] = "uint32",     [PROTOBUF_SFIXED32] = "sfixed32",
        [PROTOBUF_SFIXED64] = "sfixed64", [PROTOBUF_SINT32] = "sint32",
        [PROTOBUF_SINT64] = "sint64",
    };
    struct protobuf_field f = {.number = (int32_t)entry->field_count + 1,
                               .type_name = arena_strndup(&s->arena, type, strlen(type))};

    for (int kind = 0; kind <= PROTOBUF_SINT64; kind++)
        if (scalars[kind] && strcmp(scalars[kind], type) == 0)
            f.kind = (enum protobuf_kind)kind;
    set_json(s, &f, name, ":");
    add_field(entry, &f);
}

/* Turns a field of the type "map<string, Item>" into the list of entries that protoc makes of it.
 * The entry is named by the number of the field, so no type of the file can have its name. */
static void expand_map(struct protobuf_schema *s, const char *scope, struct protobuf_field *f)
{
    char key[16], value[512];
    LOCAL_STRBUF name = {0};
    struct protobuf_type *entry;

    if (sscanf(f->type_name, "map < %15[^, ] , %511[^> ]", key, value) != 2)
        return;
    strbuf_addf(&name, ".%s.%d", scope, (int)f->number);
    f->type_name = arena_strndup(&s->arena, name.data, name.len);
    f->is_repeated = true;
    entry = add_type(s, f->type_name + 1, PROTOBUF_AS_MAP_ENTRY, 2);
    add_map_field(s, entry, "key", key);
    add_map_field(s, entry, "value", value);
}

static void read_field(const struct file *file, struct wire d, struct protobuf_type *t)
{
    struct protobuf_schema *s = file->schema;
    struct wire_field oneof = wire_find(d, FIELD_ONEOF);
    struct wire_field json_name = wire_find(d, FIELD_JSON_NAME);
    uint64_t presence = feature(d, FIELD_OPTIONS, FIELD_FEATURES, FEATURE_PRESENCE);
    uint64_t kind = wire_find(d, FIELD_KIND).bits;
    struct protobuf_field f = {
        .number = (int32_t)wire_find(d, FIELD_NUMBER).bits,
        .kind = kind <= PROTOBUF_SINT64 ? (enum protobuf_kind)kind : PROTOBUF_UNRESOLVED,
        .is_repeated = wire_find(d, FIELD_LABEL).bits == LABEL_REPEATED,
        .has_presence = presence > 0 ? presence != PRESENCE_IMPLICIT : file->has_presence,
        .oneof = oneof.number > 0 ? (uint16_t)oneof.bits + 1 : 0,
        .type_name = text_of(s, wire_find(d, FIELD_TYPE_NAME).content),
    };

    f.has_presence |= wire_find(d, FIELD_PROTO3_OPTIONAL).bits != 0;
    expand_map(s, t->name, &f);
    set_json(s, &f,
             json_name.number > 0 ? text_of(s, json_name.content)
                                  : to_camel_case(text_of(s, wire_find(d, NAME).content)),
             ":");
    add_field(t, &f);
}

static void read_enums(const struct file *file, const char *scope, struct wire parent,
                       uint32_t number)
{
    struct protobuf_schema *s = file->schema;
    struct wire d, value;

    while (next_of(&parent, number, &d)) {
        struct protobuf_type *t =
            add_type(s, full_name(s, scope, d), PROTOBUF_AS_ENUM, count_of(d, ENUM_VALUE));
        uint64_t type = feature(d, ENUM_OPTIONS, ENUM_FEATURES, FEATURE_ENUM_TYPE);

        t->is_closed = type > 0 ? type == ENUM_TYPE_CLOSED : file->has_closed_enums;
        while (next_of(&d, ENUM_VALUE, &value)) {
            struct protobuf_field f = {.number = (int32_t)wire_find(value, VALUE_NUMBER).bits,
                                       .type_name = ""};

            set_json(s, &f, text_of(s, wire_find(value, NAME).content), "");
            add_field(t, &f);
        }
    }
}

/* Reads the messages that a file or a message defines, and links them from `first` on. */
static int read_messages(const struct file *file, const char *scope, struct wire parent, int depth,
                         struct protobuf_type **first)
{
    struct protobuf_schema *s = file->schema;
    struct wire d, field;

    while (next_of(&parent, depth == 0 ? FILE_MESSAGE : MESSAGE_MESSAGE, &d)) {
        bool is_entry = wire_find(wire_find(d, MESSAGE_OPTIONS).content, MAP_ENTRY).bits;
        struct protobuf_type *t;

        if (depth == NESTING_MAX || !wire_is_message(d))
            return err_set(file->e, ERR_RUNTIME, "a message of the descriptor is damaged");
        t = add_type(s, full_name(s, scope, d),
                     is_entry ? PROTOBUF_AS_MAP_ENTRY : PROTOBUF_AS_OBJECT,
                     count_of(d, MESSAGE_FIELD));
        for (struct wire rest = d; next_of(&rest, MESSAGE_FIELD, &field);)
            read_field(file, field, t);
        read_enums(file, t->name, d, MESSAGE_ENUM);
        if (read_messages(file, t->name, d, depth + 1, &t->children) < 0)
            return -1;
        *first = t;
        first = &t->sibling;
    }
    return 0;
}

int protobuf_schema_add_file(struct protobuf_schema *s, struct wire d, struct err *e)
{
    const char *syntax = text_of(s, wire_find(d, FILE_SYNTAX).content);
    const char *package = text_of(s, wire_find(d, FILE_PACKAGE).content);
    bool is_proto3 = strcmp(syntax, "proto3") == 0;
    struct file file = {s, .has_presence = !is_proto3, .has_closed_enums = !is_proto3, .e = e};

    if (!wire_is_message(d))
        return err_set(e, ERR_RUNTIME, "it is no Protobuf descriptor");
    if (strcmp(syntax, "editions") == 0) {
        file.has_presence =
            feature(d, FILE_OPTIONS, FILE_FEATURES, FEATURE_PRESENCE) != PRESENCE_IMPLICIT;
        file.has_closed_enums =
            feature(d, FILE_OPTIONS, FILE_FEATURES, FEATURE_ENUM_TYPE) == ENUM_TYPE_CLOSED;
    }
    read_enums(&file, package, d, FILE_ENUM);
    s->messages = NULL;
    return read_messages(&file, package, d, 0, &s->messages);
}

int protobuf_schema_add_set(struct protobuf_schema *s, struct wire set, struct err *e)
{
    struct wire file;

    if (!wire_is_message(set) || count_of(set, SET_FILE) == 0)
        return err_set(e, ERR_RUNTIME, "it is no Protobuf descriptor");
    while (next_of(&set, SET_FILE, &file))
        if (protobuf_schema_add_file(s, file, e) < 0)
            return -1;
    return 0;
}

/* ---- linking ---- */

static const struct protobuf_type *find_type(const struct protobuf_schema *s, const char *name,
                                             size_t len)
{
    for (size_t low = 0, high = s->type_count; low < high;) {
        size_t middle = low + (high - low) / 2;
        const char *other = s->types[middle]->name;
        size_t other_len = strlen(other);
        int order = memcmp(other, name, MIN(len, other_len));

        if (order == 0 && other_len == len)
            return s->types[middle];
        if (order < 0 || (order == 0 && other_len < len))
            low = middle + 1;
        else
            high = middle;
    }
    return NULL;
}

/* A name with a dot in front is complete. Any other is looked for from the inside outwards. */
static const struct protobuf_type *resolve(const struct protobuf_schema *s, const char *scope,
                                           const char *name)
{
    const struct protobuf_type *t = NULL;
    LOCAL_STRBUF whole = {0};

    for (size_t len = *name == '.' ? 0 : strlen(scope); !t && len > 0; len--) {
        if (scope[len] != '.' && scope[len] != '\0')
            continue;
        strbuf_reset(&whole);
        strbuf_addf(&whole, "%.*s.%s", (int)len, scope, name);
        t = find_type(s, whole.data, whole.len);
    }
    name += *name == '.';
    return t ? t : find_type(s, name, strlen(name));
}

static bool is_enum(const struct protobuf_type *t)
{
    return t->form == PROTOBUF_AS_ENUM || t->form == PROTOBUF_AS_NULL;
}

static void link_field(const struct protobuf_schema *s, const char *scope, struct protobuf_field *f)
{
    bool is_named = f->kind == PROTOBUF_UNRESOLVED || f->kind == PROTOBUF_GROUP ||
                    f->kind == PROTOBUF_MESSAGE || f->kind == PROTOBUF_ENUM;

    f->type = is_named ? resolve(s, scope, f->type_name) : NULL;
    if (f->type)
        f->kind = is_enum(f->type) ? PROTOBUF_ENUM : PROTOBUF_MESSAGE;
    else if (is_named)
        f->kind = PROTOBUF_UNRESOLVED;
    f->has_presence |= f->oneof > 0 || (is_named && f->kind != PROTOBUF_ENUM);
    f->has_presence &= !f->is_repeated;
}

/* Returns false if a file's own definition of a common type counts: it may be newer than ours. A
 * type with a form of its own is removed instead, since the decoder relies on its fields. */
static bool make_room_for(struct protobuf_schema *s, const struct protobuf_common *common)
{
    size_t kept = 0;

    for (size_t i = 0; i < s->type_count; i++) {
        if (strcmp(s->types[i]->name, common->name) != 0)
            s->types[kept++] = s->types[i];
        else if (common->form == PROTOBUF_AS_OBJECT || common->form == PROTOBUF_AS_ENUM)
            return false;
    }
    s->type_count = kept;
    return true;
}

static void add_common(struct protobuf_schema *s, const struct protobuf_common *common)
{
    struct protobuf_type *t;
    int32_t count = 0;

    while (common->fields[count].name)
        count++;
    t = add_type(s, common->name, common->form, (size_t)count);
    for (int32_t i = 0; i < count; i++) {
        const struct protobuf_common_field *c = &common->fields[i];
        char *name = arena_strndup(&s->arena, c->name, strlen(c->name));
        struct protobuf_field f = {.number = is_enum(t) ? i : i + 1,
                                   .kind = c->kind,
                                   .is_repeated = c->is_repeated,
                                   .oneof = c->is_in_oneof,
                                   .type_name = c->type_name};

        set_json(s, &f, is_enum(t) ? name : to_camel_case(name), is_enum(t) ? "" : ":");
        add_field(t, &f);
    }
}

static int compare_types(const void *a, const void *b)
{
    return strcmp((*(struct protobuf_type *const *)a)->name,
                  (*(struct protobuf_type *const *)b)->name);
}

/* A map needs a key that can be a name, and a single value. */
static bool is_map_entry(const struct protobuf_type *t)
{
    const struct protobuf_field *key = protobuf_type_field(t, 1);
    const struct protobuf_field *value = protobuf_type_field(t, 2);

    return key && value && !key->is_repeated && !value->is_repeated && !key->type &&
           key->kind > PROTOBUF_FLOAT && key->kind != PROTOBUF_BYTES;
}

static void link_type(const struct protobuf_schema *s, struct protobuf_type *t)
{
    for (size_t i = 0; !is_enum(t) && i < t->field_count; i++)
        link_field(s, t->name, &t->fields[i]);
    if (t->form == PROTOBUF_AS_MAP_ENTRY && !is_map_entry(t))
        t->form = PROTOBUF_AS_OBJECT;
}

/* Goes by the files, and not by `types`, which lacks a message that a common type has replaced. */
static void link_messages(const struct protobuf_schema *s, struct protobuf_type *first)
{
    for (struct protobuf_type *t = first; t; t = t->sibling) {
        link_type(s, t);
        link_messages(s, t->children);
    }
}

void protobuf_schema_link(struct protobuf_schema *s)
{
    for (size_t i = 0; i < protobuf_common_count; i++)
        if (make_room_for(s, &protobuf_common_types[i]))
            add_common(s, &protobuf_common_types[i]);
    qsort((void *)s->types, s->type_count, sizeof(struct protobuf_type *), compare_types);
    for (size_t i = 0; i < s->type_count; i++)
        link_type(s, s->types[i]);
    link_messages(s, s->messages);
}

void protobuf_schema_release(struct protobuf_schema *s)
{
    free((void *)s->types);
    arena_release(&s->arena);
    *s = (struct protobuf_schema){0};
}

/* ---- looking things up ---- */

const struct protobuf_type *protobuf_schema_message(const struct protobuf_schema *s,
                                                    const char *name, size_t len)
{
    const struct protobuf_type *t = find_type(s, name, len);

    return t && !is_enum(t) ? t : NULL;
}

const struct protobuf_type *protobuf_schema_top_message(const struct protobuf_schema *s,
                                                        const char *name, size_t len)
{
    for (const struct protobuf_type *t = s->messages; t; t = t->sibling) {
        const char *dot = strrchr(t->name, '.');
        const char *own = dot ? dot + 1 : t->name;

        if (strlen(own) == len && memcmp(own, name, len) == 0)
            return t;
    }
    return NULL;
}

static bool has_unset_word(const char *name)
{
    static const char *const words[] = {"UNSPECIFIED", "UNKNOWN", "UNDEFINED", "UNSET",
                                        "NOT_SET",     "INVALID", "NONE"};

    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
        if (strcasestr(name, words[i]))
            return true;
    return false;
}

bool protobuf_schema_is_unset(const struct protobuf_schema *s, const char *name)
{
    size_t len = strlen(name);

    if (!has_unset_word(name))
        return false;
    for (size_t i = 0; i < s->type_count; i++) {
        const struct protobuf_type *t = s->types[i];
        const struct protobuf_field *zero = is_enum(t) ? protobuf_type_field(t, 0) : NULL;

        if (zero && zero->json_len == len + 2 && memcmp(zero->json + 1, name, len) == 0)
            return true;
    }
    return false;
}

/* The list is its length and then the indexes, all signed. An empty one means the first message. */
bool protobuf_schema_read_indexes(const struct protobuf_schema *s, struct wire *w,
                                  const struct protobuf_type **type)
{
    const struct protobuf_type *first = s->messages;
    uint64_t count, index;

    *type = first;
    if (!wire_number(w, WIRE_VARINT, &count) || varint_signed(count) < 0)
        return false;
    for (int64_t i = 0; i < varint_signed(count); i++) {
        if (!wire_number(w, WIRE_VARINT, &index) || varint_signed(index) < 0)
            return false;
        *type = first;
        for (int64_t k = 0; *type && k < varint_signed(index); k++)
            *type = (*type)->sibling;
        first = *type ? (*type)->children : NULL;
    }
    return true;
}

const struct protobuf_field *protobuf_type_field(const struct protobuf_type *t, int32_t number)
{
    /* Most messages number their fields from 1 without a gap. */
    if (number > 0 && (size_t)number <= t->field_count && t->fields[number - 1].number == number)
        return &t->fields[number - 1];
    for (size_t low = 0, high = t->field_count; low < high;) {
        size_t middle = low + (high - low) / 2;

        if (t->fields[middle].number == number)
            return &t->fields[middle];
        if (t->fields[middle].number < number)
            low = middle + 1;
        else
            high = middle;
    }
    return NULL;
}
