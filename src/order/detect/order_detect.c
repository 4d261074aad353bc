#include "order/detect/order_detect.h"

#include <stdlib.h>
#include <string.h>

#include "base/json_embedded.h"
#include "base/json_reader.h"
#include "base/json_writer.h"
#include "base/mem.h"
#include "base/stable_hash.h"
#include "base/time_units.h"
#include "base/utf8.h"
#include "order/detect/field_proposal.h"
#include "order/detect/order_choice.h"
#include "order/detect/status_places.h"
#include "order/formats/protobuf_money.h"
#include "order/order_text.h"
#include "order/status/status_path.h"
#include "order/status/status_words.h"
#include "text/plural.h"

/* Notes every place in the records that has a text or a number, lets order_choice.c choose among
 * them, and writes the result as settings. */

#define FIELDS_MAX     1000
#define PLACES_MAX     5        /* that are named as possible ids */
#define EXAMPLE_MAX    60       /* bytes */
#define OLD_MS         86400000 /* more than a wrong time zone explains */
#define RECENT_MS      300000
#define ZONE_HOURS_MAX 14
#define BEFORE_MAX     80 /* bytes of the paths that come before that of the status */
#define OTHERS_MAX     3  /* other statuses that are named */
#define ELEMENTS_MAX   2  /* of an array, in which fields are looked for, */
#define ELEMENT_DEPTH  5  /* and how many steps below it */

/* What a value looks like that is no JSON object. */
enum { LOOK_SCHEMA, LOOK_TEXT, LOOK_PROTOBUF, LOOK_BINARY, LOOKS_BY_BEGIN };
static const struct {
    const char *what;
    const char *begin;
    size_t len;
} looks[] = {
    [LOOK_SCHEMA] = {"Avro or Protobuf with the id of a schema in a registry", NULL, 0},
    [LOOK_TEXT] = {"plain text, not JSON", NULL, 0},
    [LOOK_PROTOBUF] = {"binary, and probably Protobuf", NULL, 0},
    [LOOK_BINARY] = {"binary, in an unknown format", NULL, 0},
    [LOOKS_BY_BEGIN] = {"compressed with gzip", "\x1f\x8b", 2},
    {"compressed with zstd", "\x28\xb5\x2f\xfd", 4},
    {"text in UTF-16", "\xff\xfe", 2},
    {"text in UTF-16", "\xfe\xff", 2},
    {"XML", "<", 1},
    {"XML", "\xef\xbb\xbf<", 4},
    {"JSON arrays instead of single objects", "[", 1},
};
#define LOOK_COUNT (sizeof(looks) / sizeof(looks[0]))

struct order_detect {
    struct order_format builtin;
    struct order_fields seen;
    size_t nulls;
    size_t ours;                /* orders of the built-in format, good or broken */
    size_t decoded;             /* objects that a schema has made, */
    enum order_kind decoded_as; /* and the format of the last one */
    size_t looks[LOOK_COUNT];
    uint32_t schema_id;        /* of the last LOOK_SCHEMA */
    struct err why;            /* why the last value could not be read by its schema */
    const char *key;           /* the id that the key of the current record is, or NULL */
    int64_t record_ms;         /* its timestamp */
    struct strbuf status_path; /* of the last guess */
    bool shows_examples;       /* in the report */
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
    for (size_t i = 0; i < d->seen.field_count; i++) {
        free(d->seen.fields[i].path);
        for (size_t k = 0; k < d->seen.fields[i].word_count; k++)
            free(d->seen.fields[i].words[k]);
    }
    free(d->seen.fields);
    strbuf_release(&d->status_path);
    arena_release(&d->arena);
    free(d);
}

/* ---- JSON objects ---- */

/* Returns a field, perhaps a new one; NULL if there are too many, as when names are ids. */
static struct order_field *make_field(struct order_detect *d, const char *path)
{
    struct order_field *f = order_choice_find(&d->seen, path);

    if (f || d->seen.field_count == FIELDS_MAX)
        return f;
    d->seen.fields =
        mem_realloc_array(d->seen.fields, d->seen.field_count + 1, sizeof(*d->seen.fields));
    d->seen.fields[d->seen.field_count] =
        (struct order_field){.path = mem_strdup(path),
                             .may_be_status = order_names_score(ORDER_PATH_STATUS, path) > 0 &&
                                              !order_names_is_in_list(path)};
    return &d->seen.fields[d->seen.field_count++];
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

static void note_status(struct order_detect *d, struct order_field *f, const struct json_node *n)
{
    const char *text = arena_strndup(&d->arena, n->text, n->text_len);

    f->is_vague[d->seen.records - 1] = status_is_event(text);
    f->vague += (n->text_len == 1 && *text >= 'a') || f->is_vague[d->seen.records - 1];
    if (status_is_not_yet(n->text, n->text_len))
        f->values[d->seen.records - 1] = ORDER_FIELD_NOT_YET;
}

static void note_time(const struct order_detect *d, struct order_field *f,
                      const struct json_node *n)
{
    int64_t time_ms = order_time_read(n->text, n->text_len);
    int64_t later_ms, hours;

    if (time_ms < 0 || d->record_ms < ORDER_TIMESTAMP_MIN_MS)
        return;
    later_ms = time_ms - d->record_ms;
    f->old += later_ms < -OLD_MS;
    f->recent += llabs(later_ms) < RECENT_MS;
    hours = (later_ms + (later_ms < 0 ? -HOUR_MS : HOUR_MS) / 2) / HOUR_MS;
    if (llabs(later_ms - hours * HOUR_MS) > ORDER_TIMES_AGREE_MS || llabs(hours) > ZONE_HOURS_MAX)
        return;
    if (hours == 0) {
        f->agreeing++;
    } else {
        f->hours_off++;
        f->hours = (int)hours;
    }
}

static void note_word(struct order_field *f, const struct json_node *n)
{
    LOCAL_STRBUF word = {0};

    printable_add(&word, n->text, n->text_len, EXAMPLE_MAX);
    for (size_t i = 0; i < f->word_count; i++)
        if (strcmp(f->words[i], strbuf_text(&word)) == 0)
            return;
    f->has_more_words = f->word_count == ORDER_FIELD_WORDS;
    if (!f->has_more_words)
        f->words[f->word_count++] = strbuf_take(&word);
    f->example = f->words[0];
}

/* `key`: the id that the record's key is. `type`: that of the value, if it is Avro. */
static void note_value(struct order_detect *d, const char *place, const struct json_node *n,
                       const char *key, const struct avro_node *type)
{
    struct order_field *f = make_field(d, place);

    if (!f || f->seen_in == d->seen.records) /* a name may be there twice */
        return;
    d->seen.last_noted = (size_t)(f - d->seen.fields);
    f->seen_in = d->seen.records;
    if (f->may_be_status && status_path_is_generic_class(n->text, n->text_len)) {
        f->generic_classes++;
        f->example = f->example ? f->example : "";
        return;
    }
    f->count++;
    for (int path = 0; path < ORDER_PATH_DETECTED; path++)
        f->usable[path] += can_serve(n, type, (enum order_path)path);
    if (f->usable[ORDER_PATH_TIME] > 0)
        note_time(d, f, n);
    if (f->operations + 1 == f->count) /* only while all values are such */
        f->operations += status_is_operation(n->text, n->text_len);
    f->keys += key && strlen(key) == n->text_len && memcmp(key, n->text, n->text_len) == 0;
    f->keys_around += key && memmem(key, strlen(key), n->text, n->text_len);
    f->has_fraction |= f->usable[ORDER_PATH_TOTAL] && memchr(n->text, '.', n->text_len);
    if (d->seen.records <= ORDER_FIELD_VALUES)
        f->values[d->seen.records - 1] = (uint32_t)stable_hash(0, n->text, n->text_len) | 1;
    if (d->seen.records <= ORDER_FIELD_VALUES && f->may_be_status)
        note_status(d, f, n);
    f->trues += n->kind == JSON_TRUE;
    if (!f->has_more_words)
        note_word(f, n);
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

/* The settings accept a path with a comma only if that path is also a valid list. status_path also
 * accepts a name such as "status,", but such names are too rare for a separate rule. */
static bool is_valid_as_list(const char *pointer)
{
    LOCAL_STRBUF setting = {0};

    order_path_add(&setting, pointer);
    return json_path_is_list(setting.data);
}

/* False if no setting could name this place: it is too long or too deep, has a control character
 * or a misplaced comma, or ends in a blank, which json_path_parse removes. */
static bool can_be_set(const struct strbuf *pointer)
{
    struct json_path path;

    for (size_t i = 0; i < pointer->len; i++)
        if ((unsigned char)pointer->data[i] < ' ' || pointer->data[i] == 0x7f)
            return false;
    if (strchr(pointer->data, ',') && !is_valid_as_list(pointer->data))
        return false;
    return pointer->data[pointer->len - 1] != ' ' && json_path_parse(&path, pointer->data);
}

struct walk {
    order_visit *visit;
    order_visit *visit_other; /* gets true, false, null, objects and arrays; may be NULL */
    void *ctx;
    bool visits_money; /* with a node that lasts only as long as the visit */
    struct strbuf path;
};

/* Google's Money is an object, and also a number. */
static void visit_money(const struct walk *w, const struct json_node *n)
{
    struct protobuf_money money;
    struct json_node number = {.kind = JSON_NUMBER, .text = money.amount};

    if (!w->visits_money || !protobuf_money_read(n, &money) || !can_be_set(&w->path))
        return;
    number.text_len = strlen(money.amount);
    w->visit(w->ctx, w->path.data, &number, NULL);
}

static void visit_other(const struct walk *w, const struct json_node *member)
{
    if (!w->visit_other || member->kind == JSON_STRING || member->kind == JSON_NUMBER)
        return;
    if ((member->kind != JSON_ARRAY || member->child) && can_be_set(&w->path))
        w->visit_other(w->ctx, w->path.data, member, NULL);
}

/* Some webhooks send a list of one object, and some tools a list of the orders that have
 * changed. */
static bool is_entered(const struct json_node *member, const struct json_node *list)
{
    if (list->kind != JSON_ARRAY || !list->child)
        return false;
    return (!list->child->next && list->child->kind == JSON_OBJECT) ||
           order_names_is_list_of_orders(member->name, member->name_len);
}

/* Recursive, as deep as order_object reads. */
static void walk_members(struct walk *w, const struct json_node *object,
                         const struct avro_node *type)
{
    size_t outer = w->path.len;

    for (const struct json_node *member = object->child; member; member = member->next) {
        const struct avro_node *inner = avro_schema_field(type, member->name, member->name_len);
        const struct json_node *n =
            member->kind == JSON_STRING && member->child ? member->child : member;

        add_step(&w->path, member->name, member->name_len);
        visit_money(w, n);
        visit_other(w, member);
        if (is_entered(member, n)) {
            strbuf_adds(&w->path, "/0");
            n = n->child;
            inner = NULL;
        }
        if (n->kind == JSON_OBJECT)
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

bool order_path_is_in_key(const char *pointer)
{
    return strncmp(pointer, "/" ORDER_PATH_KEY "/", strlen("/" ORDER_PATH_KEY "/")) == 0;
}

/* Notes what the elements of an array have for monitor.fields. `place` is that of `n`. Recursive,
 * as deep as a path can lead. */
static void note_elements(struct order_detect *d, struct strbuf *place, const struct json_node *n,
                          int depth)
{
    size_t outer = place->len, count = 0;

    if (n->kind == JSON_STRING && n->child)
        n = n->child;
    if ((n->kind == JSON_STRING || n->kind == JSON_NUMBER) && n->text_len > 0 &&
        field_proposal_knows(place->data) && can_be_set(place)) {
        LOCAL_STRBUF each = {0};

        strbuf_addf(&each, ORDER_FIELD_EACH "%s", place->data);
        note_value(d, each.data, n, NULL, NULL);
    }
    for (const struct json_node *c = n->child; c && depth < ELEMENT_DEPTH; c = c->next) {
        if (n->kind == JSON_ARRAY && count++ == ELEMENTS_MAX)
            break;
        add_step(place, c->name ? c->name : "*", c->name ? c->name_len : 1);
        note_elements(d, place, c, depth + 1);
        strbuf_cut(place, outer);
    }
}

/* The value of an object or array is its name. These places leave room for the texts and
 * numbers. */
static void note_other(void *ctx, const char *pointer, const struct json_node *n,
                       const struct avro_node *type)
{
    const struct json_node name = {.kind = JSON_STRING, .text = n->name, .text_len = n->name_len};
    bool is_flag = n->kind == JSON_TRUE || n->kind == JSON_FALSE;
    struct order_detect *d = ctx;
    LOCAL_STRBUF place = {0};

    if (n->kind == JSON_ARRAY && !order_names_is_in_list(pointer) &&
        !order_names_is_list_of_orders(n->name, n->name_len)) {
        strbuf_adds(&place, pointer);
        note_elements(d, &place, n, 0);
        strbuf_reset(&place);
    }
    strbuf_adds(&place, is_flag                 ? STATUS_PATH_FLAG
                        : n->kind == JSON_ARRAY ? ORDER_FIELD_LIST
                                                : STATUS_PATH_WHICH);
    strbuf_adds(&place, pointer);
    if (d->seen.field_count > FIELDS_MAX / 4 && !order_choice_find(&d->seen, place.data))
        return;
    if (n->kind == JSON_NULL)
        make_field(d, place.data);
    else
        note_value(d, place.data, is_flag ? n : &name, NULL, type);
}

static void note_member(void *ctx, const char *pointer, const struct json_node *n,
                        const struct avro_node *type)
{
    struct order_detect *d = ctx;

    note_value(d, pointer, n, d->key, type);
}

static void note_members(struct order_detect *d, const struct json_node *object,
                         const struct avro_node *type)
{
    struct walk w = {
        .visit = note_member, .visit_other = note_other, .ctx = d, .visits_money = true};

    walk_members(&w, object, type);
    strbuf_release(&w.path);
}

/* ---- other values ---- */

static bool is_text(const struct message *v)
{
    for (size_t i = 0; i < v->value_len; i++) {
        unsigned char c = (unsigned char)v->value[i];

        if (c < 0x20 && c != '\t' && c != '\r' && c != '\n')
            return false;
    }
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

bool order_detect_is_protobuf(const struct message *v)
{
    return v->value_len > 0 && look_of(v) == LOOK_PROTOBUF;
}

/* ---- one record ---- */

void order_detect_add(struct order_detect *d, const struct message *v)
{
    struct order_format format = *order_format_of(v);
    struct json_node whole = {.kind = JSON_OBJECT}, id = {.kind = JSON_STRING};
    const struct avro_node *type = order_schema_avro(v->schema);
    const struct json_node *object = NULL;
    enum record_reason reason;
    struct order_facts facts;
    size_t look;

    d->seen.records++;
    d->seen.untimed += v->timestamp_ms < ORDER_TIMESTAMP_MIN_MS;
    d->record_ms = v->timestamp_ms;
    if (!v->value) {
        d->nulls++;
        return;
    }
    reason = d->builtin.read(&d->builtin, v, &d->arena, &facts, NULL);
    d->ours += order_format_fit(&d->builtin, v, reason) == ORDER_FITS;
    if (v->schema && !v->schema->is_known)
        d->why = v->schema->error;
    format.reads_type_names = true;
    object =
        order_object(&format, v, &d->arena, &facts, format.kind == ORDER_JSON ? NULL : &d->why);
    if (object) {
        d->seen.objects++;
        d->decoded += format.kind != ORDER_JSON;
        d->decoded_as = format.kind != ORDER_JSON ? format.kind : d->decoded_as;
        whole.text = facts.body;
        whole.text_len = facts.body_len;
        note_value(d, ORDER_FIELD_WHOLE, &whole, NULL, NULL);
        id.text = order_key_id(v, &d->arena);
        id.text_len = id.text ? strlen(id.text) : 0;
        if (id.text_len > 0)
            note_value(d, ORDER_FIELD_KEY, &id, id.text, NULL);
        d->key = id.text;
        json_embedded_open_all(object, &d->arena);
        note_members(d, object, type);
    } else {
        look = look_of(v);
        d->looks[look]++;
        if (look == LOOK_SCHEMA)
            d->schema_id = order_schema_id(v->value);
    }
    arena_reset(&d->arena);
}

bool order_detect_prefer_id(struct order_detect *d, const char *id_path)
{
    LOCAL_STRBUF pointer = {0};
    const struct order_field *f;
    struct json_path path;

    if (!json_path_parse(&path, id_path))
        return true;
    for (size_t i = 0; i < path.count; i++)
        add_step(&pointer, path.names + path.steps[i].at, path.steps[i].len);
    f = order_choice_find(&d->seen, strbuf_text(&pointer));
    d->seen.given_id = f && f->count * 10 >= d->seen.objects * 9 ? f : NULL;
    return d->seen.given_id || strcmp(id_path, ORDER_FIELD_KEY) == 0;
}

/* ---- the guess, for discovery ---- */

static enum order_kind format_of_objects(const struct order_detect *d)
{
    return d->decoded * 2 > d->seen.objects ? d->decoded_as : ORDER_JSON;
}

/* Appends the paths that status_path has before `status`, each with its comma. `later` is a second
 * status that takes over, or NULL. */
static void add_statuses_before(const struct order_detect *d, const struct order_field *status,
                                const struct order_field *later, struct strbuf *out)
{
    for (const struct order_field *f = d->seen.fields; f < d->seen.fields + d->seen.field_count;
         f++) {
        if (f != later &&
            !(status && out->len < BEFORE_MAX && order_choice_is_new_state(&d->seen, status, f)))
            continue;
        order_path_add(out, f->path);
        strbuf_adds(out, ", ");
    }
}

static void add_status_path(const struct order_field *status, struct strbuf *out)
{
    if (status->generic_classes > 0)
        strbuf_adds(out, STATUS_PATH_CLASS);
    order_path_add(out, status->path);
}

static void guess_status(struct order_detect *d, struct order_guess *guess)
{
    const struct order_field *status = order_choice_make(&d->seen, ORDER_PATH_STATUS).best;
    const struct order_field *later, *other;
    struct strbuf *path = &d->status_path;

    if (!status || order_path_is_header(status->path)) {
        const struct order_field *by_value = order_choice_status_by_value(&d->seen, 1);

        if (by_value && (!status || status->word_count == 1 || by_value->word_count > 1))
            status = by_value;
    }
    later = order_choice_later_status(&d->seen, &status);
    strbuf_reset(path);
    add_statuses_before(d, status, later, path);
    other = path->len == 0 ? status_places_find(&d->seen, status, path) : NULL;
    if (other)
        status = other;
    else if (status)
        add_status_path(status, path);
    guess->status_path = strbuf_text(path);
    guess->paths[ORDER_PATH_STATUS] = status ? status->path : NULL;
    guess->examples[ORDER_PATH_STATUS] = status ? status->example : NULL;
}

void order_detect_join(struct order_detect *d, const char *pointers)
{
    char *rest = arena_strdup(&d->arena, pointers);
    struct order_field *first = order_choice_find(&d->seen, strsep(&rest, ","));

    for (const char *pointer; first && (pointer = strsep(&rest, ","));) {
        const struct order_field *other = order_choice_find(&d->seen, pointer);

        for (size_t i = 0; other && i < ORDER_FIELD_VALUES; i++) {
            first->count += !first->values[i] && other->values[i];
            first->values[i] = first->values[i] ? first->values[i] : other->values[i];
        }
    }
}

void order_detect_guess(struct order_detect *d, const char *id, struct order_guess *guess)
{
    size_t values = d->seen.records - d->nulls;
    const struct order_field *found[ORDER_PATH_DETECTED], *total;

    *guess = (struct order_guess){.format = format_of_objects(d)};
    if (values > 0 && d->ours * 2 >= values)
        guess->format = ORDER_BUILTIN;
    else if (d->seen.objects * 2 < values)
        guess->format = ORDER_BYTES;
    order_choice_set_id(&d->seen,
                        id ? order_choice_find(&d->seen, id) : order_choice_find_id(&d->seen));
    for (int path = 0; path < ORDER_PATH_DETECTED; path++)
        found[path] = path == ORDER_PATH_ID
                          ? d->seen.id
                          : order_choice_make(&d->seen, (enum order_path)path).best;
    guess->time = order_choice_time(&d->seen);
    guess->row_time = order_choice_row_time(&d->seen);
    for (int path = 0; path < ORDER_PATH_DETECTED; path++) {
        const struct order_field *other =
            order_choice_alternative(&d->seen, (enum order_path)path, found[path]);

        guess->others[path] = other ? other->path : NULL;
        guess->paths[path] = found[path] ? found[path]->path : NULL;
        guess->examples[path] = found[path] ? found[path]->example : NULL;
    }
    guess_status(d, guess);
    total = found[ORDER_PATH_TOTAL];
    guess->piece_price = total ? order_choice_piece_price(&d->seen, total) : PIECE_PRICE_NO;
    if (guess->piece_price == PIECE_PRICE_YES)
        guess->paths[ORDER_PATH_TOTAL] = guess->others[ORDER_PATH_TOTAL] = NULL;
    guess->is_in_cents = total && order_choice_is_in_cents(&d->seen, total);
    guess->may_be_in_cents = total && !guess->is_in_cents && !total->has_fraction;
    guess->minor_units = guess->is_in_cents ? order_choice_provider(&d->seen) : NULL;
}

void order_detect_propose_fields(const struct order_detect *d, const struct order_guess *guess,
                                 unsigned uses, struct field_proposal *p)
{
    field_proposal_add(p, &d->seen, guess->paths[ORDER_PATH_STATUS], uses);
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
static void add_path(const struct order_field *f, struct strbuf *out)
{
    LOCAL_STRBUF path = {0};

    order_path_add(&path, f->path);
    printable_add(out, strbuf_text(&path), path.len, SIZE_MAX);
}

static void add_candidate(const struct order_detect *d, const struct order_field *f,
                          struct strbuf *out)
{
    add_path(f, out);
    if (d->shows_examples)
        strbuf_addf(out, " (%s)", f->example);
}

void order_detect_add_zone_hint(const struct order_field *time, struct strbuf *out)
{
    int hours = abs(time->hours);

    strbuf_addf(out, "in %zu of %zu records, the time at ", time->hours_off, time->count);
    add_path(time, out);
    strbuf_addf(out, " is %d hour%s %s than Kafka's timestamp, so its time zone may be wrong",
                hours, PLURAL_S(hours), time->hours > 0 ? "later" : "earlier");
}

/* What order.id_path and its like look for. */
static const char *const names[ORDER_PATH_DETECTED] = {
    [ORDER_PATH_ID] = "id",         [ORDER_PATH_TIME] = "time",
    [ORDER_PATH_STATUS] = "status", [ORDER_PATH_CUSTOMER] = "customer",
    [ORDER_PATH_TOTAL] = "total",   [ORDER_PATH_CURRENCY] = "currency",
};

/* Says what counts instead, and why a value with the right name does not. */
static void add_missing(const struct order_detect *d, enum order_path path,
                        const struct order_field *unfit, struct strbuf *yaml)
{
    static const char *const instead[ORDER_PATH_DETECTED] = {
        [ORDER_PATH_ID] = "; the key of the record is used as the id",
        [ORDER_PATH_TIME] = "; the timestamp of the record is used",
    };

    strbuf_addf(yaml, "  # %s_path: \"\"  no %s was recognized%s", names[path], names[path],
                instead[path] ? instead[path] : "");
    if (unfit) {
        strbuf_adds(yaml, "; ");
        add_candidate(d, unfit, yaml);
        strbuf_addf(yaml, " is %s",
                    path == ORDER_PATH_TOTAL  ? "not a plain number"
                    : path != ORDER_PATH_TIME ? "not suitable"
                    : unfit->usable[ORDER_PATH_TIME]
                        ? "when the order was created, not when the event happened"
                        : "not a time in a known format with a time zone");
    }
    strbuf_addc(yaml, '\n');
}

/* Names the fields that could be the status, too, besides the three that the line has named. */
static void add_other_statuses(const struct order_detect *d, const struct order_choice *c,
                               const struct order_field *later, struct strbuf *yaml)
{
    int named = 0;
    bool is_still;

    for (const struct order_field *f = d->seen.fields; f < d->seen.fields + d->seen.field_count;
         f++) {
        if (!f->may_be_status || f->count == 0)
            continue;
        if (f == c->best || f == c->other || f == later || named == OTHERS_MAX)
            continue;
        strbuf_adds(yaml, named++ ? ", " : "  # other candidates for the status: ");
        add_path(f, yaml);
        is_still = d->seen.events > 0 && order_choice_count_changes(&d->seen, f) == 0;
        if (d->shows_examples)
            strbuf_addf(yaml, " (%s%s)", f->example, is_still ? "; never changes" : "");
        else if (is_still)
            strbuf_adds(yaml, " (never changes)");
    }
    if (named > 0)
        strbuf_addc(yaml, '\n');
}

static void add_unit(const struct order_detect *d, const struct order_field *total,
                     struct strbuf *yaml)
{
    const char *provider = order_choice_provider(&d->seen);

    if (order_choice_piece_price(&d->seen, total) != PIECE_PRICE_NO)
        strbuf_adds(yaml, "  # " ORDER_PIECE_HINT "\n");
    if (!order_choice_is_in_cents(&d->seen, total)) {
        strbuf_adds(yaml, total->has_fraction ? "" : "  # " ORDER_CENTS_HINT "\n");
        return;
    }
    strbuf_adds(yaml, "  total_in_cents: true\n");
    if (provider)
        strbuf_addf(yaml, "  minor_units: %s\n", provider);
}

/* Appends the comment and the end of the line. */
static void end_setting(const struct order_detect *d, enum order_path path,
                        const struct order_choice *c, struct strbuf *yaml)
{
    size_t found = c->best->usable[path];
    LOCAL_STRBUF remarks = {0};

    if (d->shows_examples)
        strbuf_addf(&remarks, "; for example %s", c->best->example);
    if (found < d->seen.objects)
        strbuf_addf(&remarks, "; found in %zu of %zu records", found, d->seen.objects);
    if (c->other) {
        strbuf_adds(&remarks, "; another candidate is ");
        add_candidate(d, c->other, &remarks);
    }
    if (remarks.len > 0)
        strbuf_addf(yaml, "  # %s", remarks.data + strlen("; "));
    strbuf_addc(yaml, '\n');
}

static void add_setting(const struct order_detect *d, enum order_path path, struct strbuf *yaml)
{
    struct order_choice c = order_choice_make(&d->seen, path);
    const struct order_field *later =
        path == ORDER_PATH_STATUS ? order_choice_later_status(&d->seen, &c.best) : NULL;
    LOCAL_STRBUF text = {0};

    if (!c.best) {
        add_missing(d, path, c.unfit, yaml);
        return;
    }
    if (path == ORDER_PATH_STATUS)
        add_statuses_before(d, c.best, later, &text);
    c.other = text.len > 0 ? NULL : c.other;
    if (path == ORDER_PATH_STATUS)
        add_status_path(c.best, &text);
    else
        order_path_add(&text, c.best->path);
    strbuf_addf(yaml, "  %s_path: ", names[path]);
    yaml_string(yaml, strbuf_text(&text));
    end_setting(d, path, &c, yaml);
    if (path == ORDER_PATH_STATUS)
        add_other_statuses(d, &c, later, yaml);
    if (path == ORDER_PATH_TIME && order_choice_is_in_other_zone(c.best)) {
        strbuf_adds(yaml, "  # Warning: ");
        order_detect_add_zone_hint(c.best, yaml);
        strbuf_addc(yaml, '\n');
    }
    if (path == ORDER_PATH_TOTAL)
        add_unit(d, c.best, yaml);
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

    strbuf_addf(
        out, "no id was recognized; set order.format to %s and order.id_path to the path of the id",
        format);
    for (size_t i = 0; i < d->seen.field_count && places < PLACES_MAX; i++) {
        const struct order_field *f = &d->seen.fields[i];
        double other = 0;

        for (int path = ORDER_PATH_ID + 1; path < ORDER_PATH_DETECTED; path++)
            other += order_names_score((enum order_path)path, f->path);
        if (*f->path != '/' || other > 0 || f->usable[ORDER_PATH_TIME] || f->has_fraction ||
            order_choice_count_again(&d->seen, f, NULL) * 20 > 17 * f->count)
            continue;
        if (order_names_is_in_list(f->path) && order_names_is_in_part(f->path))
            continue;
        strbuf_adds(out, places++ ? ", " : ", perhaps ");
        add_candidate(d, f, out);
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

/* The output is appended to a file that may have a section `monitor`, so these are comments. */
static void add_fields(const struct order_detect *d, struct strbuf *yaml)
{
    const struct order_field *status = order_choice_make(&d->seen, ORDER_PATH_STATUS).best;
    struct field_proposal proposal = {0};
    LOCAL_STRBUF setting = {0}, titles = {0};

    field_proposal_add(&proposal, &d->seen, status ? status->path : NULL,
                       FIELD_FINDS | FIELD_GROUPS | FIELD_LISTS);
    field_proposal_write(&proposal, &setting, &titles);
    if (setting.len > 0) {
        strbuf_adds(yaml, "# The web UI can show this personal data, and find orders by it:\n"
                          "# monitor:\n"
                          "#   fields: ");
        yaml_string(yaml, setting.data);
        strbuf_adds(yaml, "\n#   show_message: true\n");
    }
    field_proposal_offer(&proposal, yaml);
    field_proposal_release(&proposal);
}

static void warn_of_shared_ids(const struct order_detect *d, struct strbuf *yaml)
{
    size_t count = order_choice_count_shared_ids(&d->seen);

    if (count == 0)
        return;
    strbuf_addf(
        yaml,
        "# Warning: %zu of them have the id of an earlier record but another key, so they may be "
        "different orders.\n"
        "# The monitor shows such orders as one. If the key names the order, set id_path: key\n",
        count);
}

/* Reads the sample as a tracker will with the proposed paths. */
static void add_skip_statuses(const struct order_detect *d, struct other_events *sample,
                              struct strbuf *yaml)
{
    const struct order_field *id = order_choice_make(&d->seen, ORDER_PATH_ID).best;
    const struct order_field *status = order_choice_make(&d->seen, ORDER_PATH_STATUS).best;
    const struct order_field *later = order_choice_later_status(&d->seen, &status);
    const char *paths[ORDER_PATH_COUNT] = {0};
    LOCAL_STRBUF id_path = {0}, status_path = {0};
    struct event_types types = {0};
    struct order_format format;

    if (!id || !status)
        return;
    order_path_add(&id_path, id->path);
    add_statuses_before(d, status, later, &status_path);
    add_status_path(status, &status_path);
    paths[ORDER_PATH_ID] = id_path.data;
    paths[ORDER_PATH_STATUS] = status_path.data;
    format = order_format_make(format_of_objects(d), paths);
    other_events_find(sample, &format, &types);
    if (types.count > 0) {
        strbuf_adds(yaml, "  skip_statuses: [");
        event_types_write(&types, yaml);
        strbuf_adds(yaml, "]  # none of these had an order id; your handler will not get them\n");
    }
    free(types.items);
}

/* If the records have no id, the settings are a comment. */
static enum order_detect_result report_objects(const struct order_detect *d,
                                               struct other_events *sample,
                                               const struct schema_settings *schemas,
                                               struct strbuf *yaml, struct strbuf *places)
{
    enum order_kind kind = format_of_objects(d);
    bool is_json = kind == ORDER_JSON;
    const char *name = is_json ? "json" : kind == ORDER_AVRO ? "avro" : "protobuf";
    const char *decoded = d->decoded_as == ORDER_PROTOBUF ? "Protobuf messages" : "Avro records";
    LOCAL_STRBUF section = {0};

    strbuf_addf(yaml, "# %zu of them are %s", is_json ? d->seen.objects - d->decoded : d->decoded,
                is_json ? "JSON objects" : decoded);
    if (d->seen.id)
        strbuf_addf(yaml, ", %zu with an id", d->seen.id->count);
    strbuf_addc(yaml, '\n');
    add_others(is_json ? d->decoded : d->seen.objects - d->decoded,
               is_json ? decoded : "JSON objects", yaml);
    for (size_t i = 0; i < LOOK_COUNT; i++)
        add_others(d->looks[i], looks[i].what, yaml);
    warn_of_shared_ids(d, yaml);
    if (d->seen.row_orders > 0)
        strbuf_addf(
            yaml,
            "# These %zu rows make %zu order%s, with a row for each item. Your handler gets "
            "each row by\n# itself, and only the first row of an order has its total\n",
            d->seen.records, d->seen.row_orders, PLURAL_S(d->seen.row_orders));
    strbuf_addf(&section, "order:\n  format: %s\n", name);
    for (int i = d->seen.id ? ORDER_PATH_ID : ORDER_PATH_ID + 1; i < ORDER_PATH_DETECTED; i++)
        add_setting(d, (enum order_path)i, &section);
    if (d->seen.id && sample)
        add_skip_statuses(d, sample, &section);
    add_schema_settings(schemas, kind, &section);
    for (char *rest = section.data, *line; (line = strsep(&rest, "\n")) && rest;)
        strbuf_addf(yaml, "%s%s\n", d->seen.id ? "" : "# ", line);
    if (d->seen.id) {
        add_fields(d, yaml);
        return ORDER_DETECT_PROPOSAL;
    }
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
            " (%u)\n# For Avro, give the URL of the registry: tracker --detect -s "
            "order.format=avro -s "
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
        printable_adds(yaml, d->why.text);
    }
    strbuf_adds(yaml, "\n# With this format, your handler gets the records unchanged, and the key "
                      "of the record is used as the id:\n"
                      "order:\n  format: bytes\n");
}

static void add_source(struct order_source source, size_t records, struct strbuf *yaml)
{
    strbuf_addf(yaml, "# The %s %zu record%s of ", source.topic ? "newest" : "first", records,
                PLURAL_S(records));
    if (source.topic) {
        strbuf_addf(yaml, "the topic %s", source.topic);
    } else if (strcmp(source.file, "-") == 0) {
        strbuf_adds(yaml, "standard input");
    } else {
        strbuf_adds(yaml, "the file ");
        printable_adds(yaml, source.file);
    }
}

enum order_detect_result order_detect_report(struct order_detect *d, struct other_events *sample,
                                             struct order_source source,
                                             const struct schema_settings *schemas,
                                             struct strbuf *yaml, struct strbuf *places)
{
    size_t values = d->seen.records - d->nulls;

    d->shows_examples = source.shows_examples;
    add_source(source, d->seen.records, yaml);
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
    order_choice_set_id(&d->seen, order_choice_find_id(&d->seen));
    if (d->seen.objects * 2 >= values)
        return report_objects(d, sample, schemas, yaml, places);
    report_bytes(d, yaml);
    return ORDER_DETECT_PROPOSAL;
}
