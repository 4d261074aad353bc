#include "order/order_detect.h"

#include <stdlib.h>
#include <string.h>

#include "base/json_reader.h"
#include "base/json_writer.h"
#include "base/mem.h"
#include "base/stable_hash.h"
#include "base/utf8.h"
#include "order/order_text.h"
#include "order/status_words.h"

/* Scores every place in the orders for each path, by name and values, and proposes the best. */

#define FIELDS_MAX  1000
#define VALUES_MAX  1000 /* records whose values are compared */
#define PLACES_MAX  5    /* that are named as possible ids */
#define EXAMPLE_MAX 60   /* bytes */
#define STATE_SCORE 85   /* of the names status and state, but not type */
#define SIMILAR     12   /* another path whose score is at most this much lower is named too */

/* A place in the orders where texts or numbers were seen. */
struct field {
    char *path;                      /* a JSON Pointer, or one of these: */
    size_t count;                    /* records that have it */
    size_t seen_in;                  /* the number of the last one */
    size_t usable[ORDER_PATH_COUNT]; /* among them, those whose value can serve for each path */
    size_t keys;                     /* and those where it is the key of the record */
    bool has_fraction;               /* in a number */
    char *example;
    uint32_t values[VALUES_MAX]; /* a hash for each record; 0: it lacks the field */
};
static const char key_of_record[] = "key";
static const char whole_value[] = "value";

/* What a value looks like that is no JSON object. */
enum { LOOK_SCHEMA, LOOK_TEXT, LOOK_PROTOBUF, LOOK_BINARY, LOOKS_BY_BEGIN };
static const struct {
    const char *what;
    const char *begin;
    size_t len;
} looks[] = {
    [LOOK_SCHEMA] = {"Avro or Protobuf with the id of a schema in a registry", NULL, 0},
    [LOOK_TEXT] = {"plain text, no JSON", NULL, 0},
    [LOOK_PROTOBUF] = {"binary, and probably Protobuf", NULL, 0},
    [LOOK_BINARY] = {"binary, in a form that is not known here", NULL, 0},
    [LOOKS_BY_BEGIN] = {"compressed with gzip", "\x1f\x8b", 2},
    {"compressed with zstd", "\x28\xb5\x2f\xfd", 4},
    {"text in UTF-16", "\xff\xfe", 2},
    {"text in UTF-16", "\xfe\xff", 2},
    {"XML", "<", 1},
    {"XML", "\xef\xbb\xbf<", 4},
    {"JSON arrays, not one object each", "[", 1},
};
#define LOOK_COUNT (sizeof(looks) / sizeof(looks[0]))

struct order_detect {
    struct order_format builtin;
    size_t records;
    size_t nulls;
    size_t ours;                /* orders of the built-in format, good or broken */
    size_t objects;             /* JSON objects, and values that a schema has made such */
    size_t decoded;             /* the latter, */
    enum order_kind decoded_as; /* and the format of the last one */
    size_t looks[LOOK_COUNT];
    uint32_t schema_id; /* of the last LOOK_SCHEMA */
    struct err why;     /* why the last value could not be read by its schema */
    struct field *fields;
    size_t field_count;
    size_t last_noted;      /* its index: members mostly come in the same order */
    const struct field *id; /* for the report; NULL: none */
    const char *key;        /* the id that the key of the current record is, or NULL */
    struct arena arena;
};

struct order_detect *order_detect_new(void)
{
    struct order_detect *d = mem_alloc(sizeof(*d));

    *d = (struct order_detect){.builtin = order_format_make(ORDER_BUILTIN, NULL)};
    return d;
}

void order_detect_free(struct order_detect *d)
{
    if (!d)
        return;
    for (size_t i = 0; i < d->field_count; i++) {
        free(d->fields[i].path);
        free(d->fields[i].example);
    }
    free(d->fields);
    arena_release(&d->arena);
    free(d);
}

/* ---- JSON objects ---- */

static struct field *find_field(const struct order_detect *d, const char *path)
{
    for (size_t i = 0; i < d->field_count; i++) {
        struct field *f = &d->fields[(d->last_noted + i) % d->field_count];

        if (strcmp(f->path, path) == 0)
            return f;
    }
    return NULL;
}

/* Returns a field, perhaps a new one; NULL if there are too many, as when names are ids. */
static struct field *make_field(struct order_detect *d, const char *path)
{
    struct field *f = find_field(d, path);

    if (f || d->field_count == FIELDS_MAX)
        return f;
    d->fields = mem_realloc_array(d->fields, d->field_count + 1, sizeof(*d->fields));
    d->fields[d->field_count] = (struct field){.path = mem_strdup(path)};
    return &d->fields[d->field_count++];
}

static bool is_currency(const struct json_node *n)
{
    for (size_t i = 0; i < n->text_len; i++)
        if ((n->text[i] | 0x20) < 'a' || (n->text[i] | 0x20) > 'z')
            return false;
    return n->kind == JSON_STRING && n->text_len == 3;
}

/* Any text or number can be an id, a customer or a status. */
static bool can_serve(const struct json_node *n, const struct avro_node *type, enum order_path path)
{
    if (path == ORDER_PATH_TIME)
        return order_time_read(n->text, n->text_len) >= 0 && !avro_schema_is_no_time(type);
    if (path == ORDER_PATH_TOTAL)
        return n->kind == JSON_NUMBER || order_amount_is(n->text, n->text_len);
    return path != ORDER_PATH_CURRENCY || is_currency(n);
}

/* `key`: the id that the record's key is. `type`: that of the value, if it is Avro. */
static void note_value(struct order_detect *d, const char *place, const struct json_node *n,
                       const char *key, const struct avro_node *type)
{
    struct field *f = make_field(d, place);
    struct strbuf example = {0};

    if (!f || f->seen_in == d->records) /* a name may be there twice */
        return;
    d->last_noted = (size_t)(f - d->fields);
    f->seen_in = d->records;
    f->count++;
    for (int path = 0; path < ORDER_PATH_COUNT; path++)
        f->usable[path] += can_serve(n, type, (enum order_path)path);
    f->keys += key && strlen(key) == n->text_len && memcmp(key, n->text, n->text_len) == 0;
    f->has_fraction |= f->usable[ORDER_PATH_TOTAL] && memchr(n->text, '.', n->text_len);
    if (d->records <= VALUES_MAX)
        f->values[d->records - 1] = (uint32_t)stable_hash(0, n->text, n->text_len) | 1;
    if (f->example)
        return;
    printable_add(&example, n->text, n->text_len, EXAMPLE_MAX);
    f->example = strbuf_take(&example);
}

/* Appends a step to a JSON Pointer. */
static void add_step(struct strbuf *path, const char *name, size_t len)
{
    strbuf_addc(path, '/');
    for (size_t i = 0; i < len; i++)
        if (name[i] == '~' || name[i] == '/')
            strbuf_adds(path, name[i] == '~' ? "~0" : "~1");
        else
            strbuf_addc(path, name[i]);
}

/* False if no setting could name this place: it is too long or too deep, has a control character,
 * or ends in a blank, which json_path_parse takes away. */
static bool can_be_set(const struct strbuf *pointer)
{
    struct json_path path;

    for (size_t i = 0; i < pointer->len; i++)
        if ((unsigned char)pointer->data[i] < ' ' || pointer->data[i] == 0x7f)
            return false;
    return pointer->data[pointer->len - 1] != ' ' && json_path_parse(&path, pointer->data);
}

struct walk {
    order_visit *visit;
    void *ctx;
    struct strbuf path;
};

/* Recursive, as deep as order_object reads. */
static void walk_members(struct walk *w, const struct json_node *object,
                         const struct avro_node *type)
{
    size_t outer = w->path.len;

    for (const struct json_node *n = object->child; n; n = n->next) {
        const struct avro_node *inner = avro_schema_field(type, n->name, n->name_len);

        add_step(&w->path, n->name, n->name_len);
        if (n->kind == JSON_ARRAY && n->child && !n->child->next && n->child->kind == JSON_OBJECT) {
            strbuf_adds(&w->path, "/0"); /* a list of one, as some webhooks send */
            walk_members(w, n->child, NULL);
        } else if (n->kind == JSON_OBJECT)
            walk_members(w, n, inner);
        else if ((n->kind == JSON_STRING || n->kind == JSON_NUMBER) && n->text_len > 0 &&
                 can_be_set(&w->path))
            w->visit(w->ctx, w->path.data, n, inner);
        strbuf_cut(&w->path, outer);
    }
}

void order_walk(const struct json_node *object, const struct avro_node *type, order_visit *visit,
                void *ctx)
{
    struct walk w = {.visit = visit, .ctx = ctx};

    walk_members(&w, object, type);
    strbuf_release(&w.path);
}

bool order_path_is_header(const char *pointer)
{
    return strncmp(pointer, "/header:", strlen("/header:")) == 0;
}

static void note_member(void *ctx, const char *pointer, const struct json_node *n,
                        const struct avro_node *type)
{
    struct order_detect *d = ctx;

    note_value(d, pointer, n, d->key, type);
}

/* ---- other values ---- */

static bool is_text(const struct message *v)
{
    for (size_t i = 0; i < v->value_len; i++)
        if ((unsigned char)v->value[i] < 0x20 && !strchr("\t\r\n", v->value[i]))
            return false;
    return true;
}

static size_t look_of(const struct message *v)
{
    if (v->value_len > 5 && v->value[0] == '\0')
        return LOOK_SCHEMA;
    for (size_t i = LOOKS_BY_BEGIN; i < LOOK_COUNT; i++)
        if (v->value_len >= looks[i].len && memcmp(v->value, looks[i].begin, looks[i].len) == 0)
            return i;
    if (is_text(v))
        return LOOK_TEXT;
    return wire_is_message((struct wire){v->value, v->value + v->value_len}) ? LOOK_PROTOBUF
                                                                             : LOOK_BINARY;
}

/* ---- one record ---- */

void order_detect_add(struct order_detect *d, const struct message *v)
{
    const struct order_format *format = order_format_of(v);
    struct json_node whole = {.kind = JSON_OBJECT}, id = {.kind = JSON_STRING};
    const struct avro_node *type = order_schema_avro(v->schema);
    const struct json_node *object = NULL;
    enum record_reason reason;
    struct order_facts facts;
    size_t look;

    d->records++;
    if (!v->value) {
        d->nulls++;
        return;
    }
    reason = d->builtin.read(&d->builtin, v, &d->arena, &facts, NULL);
    d->ours += order_format_fit(&d->builtin, v, reason) == ORDER_FITS;
    if (v->schema && !v->schema->is_known)
        d->why = v->schema->error;
    object =
        order_object(format, v, &d->arena, &facts, format->kind == ORDER_JSON ? NULL : &d->why);
    if (object) {
        d->objects++;
        d->decoded += format->kind != ORDER_JSON;
        d->decoded_as = format->kind != ORDER_JSON ? format->kind : d->decoded_as;
        whole.text = facts.body;
        whole.text_len = facts.body_len;
        note_value(d, whole_value, &whole, NULL, NULL);
        id.text = order_key_id(v, &d->arena);
        id.text_len = id.text ? strlen(id.text) : 0;
        if (id.text_len > 0)
            note_value(d, key_of_record, &id, id.text, NULL);
        d->key = id.text;
        order_walk(object, type, note_member, d);
    } else {
        look = look_of(v);
        d->looks[look]++;
        if (look == LOOK_SCHEMA)
            d->schema_id = order_schema_id(v->value);
    }
    arena_reset(&d->arena);
}

/* ---- the choice ---- */

/* Counts the records whose `id` an earlier one has, too, though the whole value is another. If
 * `changed` is not NULL, only those in which this field is another than before. */
static size_t count_again(const struct order_detect *d, const struct field *id,
                          const struct field *changed)
{
    const struct field *whole = find_field(d, whole_value);
    size_t count = 0;

    for (size_t i = 1; i < d->records && i < VALUES_MAX; i++) {
        size_t end =
            id->values[i] ? i : 0; /* of the earlier ones; then the last that is the same */

        while (end > 0 &&
               (id->values[end - 1] != id->values[i] || whole->values[end - 1] == whole->values[i]))
            end--;
        count += end > 0 && (!changed || changed->values[end - 1] != changed->values[i]);
    }
    return count;
}

/* True if most values are the key of the record. */
static bool is_key(const struct order_detect *d, const struct field *f)
{
    return f->keys > 0 && f->keys * 10 >= d->objects * 9;
}

/* False if nearly all records have the same value. */
static bool can_be_id(const struct order_detect *d, const struct field *f)
{
    return count_again(d, f, NULL) * 20 <= 19 * f->count;
}

/* Returns how well the name fits. What is in the same object as the id needs no other names. */
static double score_by_name(const struct order_detect *d, const struct field *f,
                            enum order_path path)
{
    const char *end = d->id && path != ORDER_PATH_ID ? strrchr(d->id->path, '/') : NULL;
    size_t len = end ? (size_t)(end - d->id->path) : 0;
    double score = order_names_score(path, f->path);

    return score <= 0 && len > 0 && strncmp(f->path, d->id->path, len + 1) == 0
               ? order_names_score(path, f->path + len)
               : score;
}

/* A field that many orders lack is worth less. A value that is the key of the records too is the
 * id, even without a name that says so, unless it is the customer. The time of an event is not the
 * same in all events of an order. */
static double score_of(const struct order_detect *d, const struct field *f, enum order_path path)
{
    size_t count = f->usable[path], again;
    double score = score_by_name(d, f, path);

    if (path == ORDER_PATH_ID && is_key(d, f) && *f->path == '/' &&
        order_names_score(ORDER_PATH_CUSTOMER, f->path) <= 0)
        score += score > 0 ? 30 : 60;
    if (score <= 0 || count * 2 < d->objects || count * 10 < f->count * 9)
        return 0;
    if (path == ORDER_PATH_ID && !can_be_id(d, f))
        return 0;
    again = path == ORDER_PATH_TIME && d->id ? count_again(d, d->id, NULL) : 0;
    if (again > 0 ? count_again(d, d->id, f) * 2 < again
                  : path == ORDER_PATH_TIME && score < ORDER_NAMES_EVENT_TIME)
        return 0;
    return score - 40.0 * (double)(d->objects - count) / (double)d->objects;
}

struct choice {
    const struct field *best;
    const struct field *other; /* nearly as good, or NULL */
    const struct field *unfit; /* no `best`: this one has the right name, but other values */
};

static struct choice choose(const struct order_detect *d, enum order_path path)
{
    struct choice c = {0};
    double best = 0, other = 0, unfit = 0;

    for (size_t i = 0; i < d->field_count; i++) {
        const struct field *f = &d->fields[i];
        double score = score_of(d, f, path);
        double by_name = order_names_score(path, f->path);

        if (score <= 0 && by_name > unfit && f->count * 2 >= d->objects) {
            unfit = by_name;
            c.unfit = f;
        }
        if (score > best) {
            other = best;
            c.other = c.best;
            best = score;
            c.best = f;
        } else if (score > other) {
            other = score;
            c.other = f;
        }
    }
    if (other + SIMILAR < best)
        c.other = NULL;
    return c;
}

/* Returns the field that has the id of an order, or the key of the records if it can be the id. */
static const struct field *find_id(const struct order_detect *d)
{
    const struct field *key = find_field(d, key_of_record);
    const struct field *id = choose(d, ORDER_PATH_ID).best;

    for (size_t i = 0; i < d->field_count && key && !id; i++)
        if (is_key(d, &d->fields[i]) && &d->fields[i] != key)
            return NULL; /* it is the customer's */
    return id ? id : key && is_key(d, key) && can_be_id(d, key) ? key : NULL;
}

/* ---- the guess, for discovery ---- */

/* Says so, too, if another field shows whose format it is: Adyen's, Stripe's, Klarna's. */
static bool is_in_cents(const struct order_detect *d, const struct field *total)
{
    static const char *const siblings[] = {"/pspReference", "/object", "/purchase_currency",
                                           "/currency_minor_unit", "/divisor"};
    bool is_known = order_names_is_cents(total->path);

    for (size_t i = 0; i < d->field_count; i++)
        for (size_t k = 0; k < sizeof(siblings) / sizeof(siblings[0]); k++)
            is_known |= *d->fields[i].path == '/' &&
                        strcmp(strrchr(d->fields[i].path, '/'), siblings[k]) == 0;
    return is_known && !total->has_fraction;
}

/* Where no name says "status", the values may. Returns 3 for words that change with each event of
 * an order, 2 for a name such as parcel.state, 1 for a word such as "reserved", and otherwise 0. */
static int rank_as_status(const struct order_detect *d, const struct field *f)
{
    char label[STATUS_SIZE];
    size_t len, events;

    if (*f->path != '/' || order_path_is_header(f->path) || strcasestr(f->path, "reason") ||
        f->count * 10 < d->objects * 9 || strpbrk(f->example, "0123456789") ||
        (count_again(d, f, NULL) * 2 < f->count && f->count >= 4))
        return 0;
    events = d->id ? count_again(d, d->id, NULL) : 0;
    if (events * 4 > d->objects && count_again(d, d->id, f) * 10 >= events * 9)
        return 3;
    status_label(f->example, strlen(f->example), label);
    len = strlen(label);
    if (order_names_score(ORDER_PATH_STATUS, strrchr(f->path, '/')) >= STATE_SCORE && len > 3 &&
        !strcasestr(f->path, "addr"))
        return 2;
    return status_is_final(label) || (len >= 5 && strcmp(label + len - 2, "ed") == 0);
}

static const struct field *find_status_by_value(const struct order_detect *d)
{
    const struct field *best = NULL;
    int best_rank = 0;

    for (const struct field *f = d->fields; f < d->fields + d->field_count; f++) {
        int rank = rank_as_status(d, f);

        if (rank > best_rank) {
            best = f;
            best_rank = rank;
        }
    }
    return best;
}

static enum order_kind format_of_objects(const struct order_detect *d)
{
    return d->decoded * 2 > d->objects ? d->decoded_as : ORDER_JSON;
}

void order_detect_guess(struct order_detect *d, const char *id, struct order_guess *guess)
{
    size_t values = d->records - d->nulls;
    const struct field *found[ORDER_PATH_COUNT];

    *guess = (struct order_guess){.format = format_of_objects(d)};
    if (values > 0 && d->ours * 2 >= values)
        guess->format = ORDER_BUILTIN;
    else if (d->objects * 2 < values)
        guess->format = ORDER_BYTES;
    d->id = id ? find_field(d, id) : find_id(d);
    for (int path = 0; path < ORDER_PATH_COUNT; path++)
        found[path] = path == ORDER_PATH_ID ? d->id : choose(d, (enum order_path)path).best;
    if (!found[ORDER_PATH_STATUS] || order_path_is_header(found[ORDER_PATH_STATUS]->path)) {
        const struct field *by_value = find_status_by_value(d);

        found[ORDER_PATH_STATUS] = by_value ? by_value : found[ORDER_PATH_STATUS];
    }
    for (int path = 0; path < ORDER_PATH_COUNT; path++) {
        guess->paths[path] = found[path] ? found[path]->path : NULL;
        guess->examples[path] = found[path] ? found[path]->example : NULL;
    }
    guess->is_in_cents = found[ORDER_PATH_TOTAL] && is_in_cents(d, found[ORDER_PATH_TOTAL]);
}

/* ---- the report ---- */

void order_path_add(struct strbuf *out, const char *pointer)
{
    bool is_pointer = strpbrk(pointer, ".~[") || strstr(pointer, "//") ||
                      pointer[strlen(pointer) - 1] == '/' || strncmp(pointer, "/ ", 2) == 0 ||
                      strncmp(pointer, "/$/", 3) == 0;

    for (const char *p = pointer + !is_pointer; *p; p++)
        strbuf_addc(out, *p == '/' && !is_pointer ? '.' : *p);
}

/* For a comment, which a line break in a name must not end. */
static void add_path(const struct field *f, struct strbuf *out)
{
    LOCAL_STRBUF path = {0};

    order_path_add(&path, f->path);
    printable_add(out, strbuf_text(&path), path.len, SIZE_MAX);
}

/* What order.id_path and its like look for. */
static const char *const names[ORDER_PATH_COUNT] = {
    [ORDER_PATH_ID] = "id",         [ORDER_PATH_TIME] = "time",
    [ORDER_PATH_STATUS] = "status", [ORDER_PATH_CUSTOMER] = "customer",
    [ORDER_PATH_TOTAL] = "total",   [ORDER_PATH_CURRENCY] = "currency",
};

/* Says what counts instead, and why a value with the right name does not. */
static void add_missing(enum order_path path, const struct field *unfit, struct strbuf *yaml)
{
    static const char *const instead[ORDER_PATH_COUNT] = {
        [ORDER_PATH_ID] = "; the key of a record is its id",
        [ORDER_PATH_TIME] = "; the time of the record counts",
    };

    strbuf_addf(yaml, "  # %s_path: \"\"  no %s was recognized%s", names[path], names[path],
                instead[path] ? instead[path] : "");
    if (unfit) {
        strbuf_adds(yaml, "; ");
        add_path(unfit, yaml);
        strbuf_addf(yaml, " (%s) is %s", unfit->example,
                    path == ORDER_PATH_TOTAL         ? "no plain number"
                    : path != ORDER_PATH_TIME        ? "something else"
                    : unfit->usable[ORDER_PATH_TIME] ? "the time of the order, not of its events"
                                                     : "no time with a zone");
    }
    strbuf_addc(yaml, '\n');
}

static void add_setting(const struct order_detect *d, enum order_path path, struct strbuf *yaml)
{
    struct choice c = choose(d, path);
    LOCAL_STRBUF text = {0};

    if (!c.best) {
        add_missing(path, c.unfit, yaml);
        return;
    }
    order_path_add(&text, c.best->path);
    strbuf_addf(yaml, "  %s_path: ", names[path]);
    yaml_string(yaml, strbuf_text(&text));
    strbuf_addf(yaml, "  # for example %s", c.best->example);
    if (c.best->usable[path] < d->objects)
        strbuf_addf(yaml, "; in %zu of %zu", c.best->usable[path], d->objects);
    if (c.other) {
        strbuf_reset(&text);
        add_path(c.other, &text);
        strbuf_addf(yaml, "; or %s (%s)", strbuf_text(&text), c.other->example);
    }
    strbuf_addc(yaml, '\n');
    if (path == ORDER_PATH_TOTAL && is_in_cents(d, c.best))
        strbuf_adds(yaml, "  total_in_cents: true\n");
}

static void add_text_setting(const char *key, const char *value, struct strbuf *yaml)
{
    strbuf_addf(yaml, "  %s: ", key);
    yaml_string(yaml, value);
    strbuf_addc(yaml, '\n');
}

static void add_others(size_t count, const char *what, struct strbuf *yaml)
{
    if (count > 0)
        strbuf_addf(yaml, "# %zu of them are %s; with these settings they become dead letters\n",
                    count, what);
}

/* Names fields that could be the id: other texts and numbers that differ from order to order. */
static void add_places(const struct order_detect *d, const char *format, struct strbuf *out)
{
    int places = 0;

    strbuf_addf(out, "no id was recognized; set order.format to %s and order.id_path to its place",
                format);
    for (size_t i = 0; i < d->field_count && places < PLACES_MAX; i++) {
        const struct field *f = &d->fields[i];
        double other = 0;

        for (int path = ORDER_PATH_ID + 1; path < ORDER_PATH_COUNT; path++)
            other += order_names_score((enum order_path)path, f->path);
        if (*f->path != '/' || other > 0 || f->usable[ORDER_PATH_TIME] || f->has_fraction ||
            count_again(d, f, NULL) * 20 > 17 * f->count)
            continue;
        strbuf_adds(out, places++ ? ", " : ", perhaps ");
        add_path(f, out);
        strbuf_addf(out, " (%s)", f->example);
    }
}

/* Repeats where the schemas came from, so that the section works by itself. */
static void add_schema_settings(const struct schema_settings *s, enum order_kind kind,
                                struct strbuf *section)
{
    if (kind != ORDER_JSON && *s->registry_url)
        add_text_setting("registry_url", s->registry_url, section);
    if (kind != ORDER_JSON && *s->registry_ca_file)
        add_text_setting("registry_ca_file", s->registry_ca_file, section);
    if (kind == ORDER_PROTOBUF && *s->descriptor_file)
        add_text_setting("descriptor_file", s->descriptor_file, section);
    if (kind == ORDER_PROTOBUF && *s->message_type)
        add_text_setting("message_type", s->message_type, section);
}

/* If the records have no id, the settings are a comment. */
static enum order_detect_result report_objects(const struct order_detect *d,
                                               const struct schema_settings *schemas,
                                               struct strbuf *yaml, struct strbuf *places)
{
    enum order_kind kind = format_of_objects(d);
    bool is_json = kind == ORDER_JSON;
    const char *name = is_json ? "json" : kind == ORDER_AVRO ? "avro" : "protobuf";
    const char *decoded = d->decoded_as == ORDER_PROTOBUF ? "Protobuf messages" : "Avro records";
    LOCAL_STRBUF section = {0};

    strbuf_addf(yaml, "# %zu of them are %s", is_json ? d->objects - d->decoded : d->decoded,
                is_json ? "JSON objects" : decoded);
    if (d->id)
        strbuf_addf(yaml, ", %zu with an id", d->id->count);
    strbuf_addc(yaml, '\n');
    add_others(is_json ? d->decoded : d->objects - d->decoded, is_json ? decoded : "JSON objects",
               yaml);
    for (size_t i = 0; i < LOOK_COUNT; i++)
        add_others(d->looks[i], looks[i].what, yaml);
    strbuf_addf(&section, "order:\n  format: %s\n", name);
    for (int i = d->id ? ORDER_PATH_ID : ORDER_PATH_ID + 1; i < ORDER_PATH_COUNT; i++)
        add_setting(d, (enum order_path)i, &section);
    add_schema_settings(schemas, kind, &section);
    for (char *rest = section.data, *line; (line = strsep(&rest, "\n")) && rest;)
        strbuf_addf(yaml, "%s%s\n", d->id ? "" : "# ", line);
    if (d->id)
        return ORDER_DETECT_PROPOSAL;
    add_places(d, name, places);
    strbuf_addf(yaml, "# %s\n", places->data);
    return ORDER_DETECT_NO_ID;
}

/* For values that are no JSON: what can be done. */
static void report_bytes(const struct order_detect *d, struct strbuf *yaml)
{
    size_t most = 0;

    for (size_t i = 1; i < LOOK_COUNT; i++)
        if (d->looks[i] > d->looks[most])
            most = i;
    strbuf_addf(yaml, "# %zu of them are %s", d->looks[most], looks[most].what);
    if (most == LOOK_SCHEMA)
        strbuf_addf(
            yaml,
            " (%u)\n# For Avro, name the registry: tracker --detect -s order.format=avro -s "
            "order.registry_url=URL\n# For Protobuf, do the same with order.format=protobuf",
            d->schema_id);
    if (most == LOOK_PROTOBUF && d->why.kind == ERR_NONE)
        strbuf_adds(
            yaml,
            "\n# To read them, make a descriptor file of the .proto file that their writer uses:"
            "\n#   protoc --include_imports -o orders.desc orders.proto"
            "\n#   tracker --detect -s order.format=protobuf -s order.descriptor_file=orders.desc");
    if (d->why.kind != ERR_NONE) {
        strbuf_adds(yaml, "\n# They cannot be read by their schema: ");
        printable_add(yaml, d->why.text, strlen(d->why.text), SIZE_MAX);
    }
    strbuf_adds(yaml,
                "\n# Your own code gets them as they are, and the key of a record is its id:\n"
                "order:\n  format: bytes\n");
}

enum order_detect_result order_detect_report(struct order_detect *d, const char *topic,
                                             const struct schema_settings *schemas,
                                             struct strbuf *yaml, struct strbuf *places)
{
    size_t values = d->records - d->nulls;

    strbuf_addf(yaml, "# The newest %zu record%s of the topic %s", d->records,
                d->records == 1 ? "" : "s", topic);
    if (d->nulls > 0)
        strbuf_addf(yaml, ", %zu of them with a null value", d->nulls);
    strbuf_addc(yaml, '\n');
    if (values == 0)
        return ORDER_DETECT_NOTHING;
    if (d->ours * 2 >= values) {
        strbuf_addf(yaml,
                    "# %zu of them are orders of the built-in format: order.format is builtin\n",
                    d->ours);
        return ORDER_DETECT_BUILTIN;
    }
    d->id = find_id(d);
    if (d->objects * 2 >= values)
        return report_objects(d, schemas, yaml, places);
    report_bytes(d, yaml);
    return ORDER_DETECT_PROPOSAL;
}
