/* Plain Protobuf does not say which message it is, and a descriptor file has those of all topics.
 * So a few records of each topic are held against every message. Most messages are ruled out by a
 * field that is encoded in another way. Among the rest, the one wins that explains the most fields,
 * and whose name is most like that of the topic. */

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "tracker/discover/stages.h"
#include "tracker/discover/windows.h"
#include "tracker/trace/topic_name.h"

#define TRIAL_RECORDS 40
#define DEPTH_MAX     8

/* Points for each record. */
#define KNOWN_POINTS   2    /* a field that the message has */
#define UNKNOWN_POINTS (-6) /* one that it lacks: the file may be older than the record */
#define ABSENT_POINTS  (-1) /* a field of the message that the record lacks, as it does a zero */
#define NAME_POINTS    4    /* a word of the message's name that the topic has, too */

/* How the records of one topic fit one message. */
struct fit {
    int known, unknown, absent; /* fields */
    int records, misfits;
};

struct trial {
    struct discovery *d;
    const struct order_schema *file;
    struct fit **fits; /* for each topic NULL, or one for each type in the file */
};

static enum wire_type wire_type_of(enum protobuf_kind kind)
{
    static const enum wire_type types[PROTOBUF_SINT64 + 1] = {
        [PROTOBUF_UNRESOLVED] = WIRE_BYTES, [PROTOBUF_STRING] = WIRE_BYTES,
        [PROTOBUF_BYTES] = WIRE_BYTES,      [PROTOBUF_MESSAGE] = WIRE_BYTES,
        [PROTOBUF_DOUBLE] = WIRE_FIXED64,   [PROTOBUF_FIXED64] = WIRE_FIXED64,
        [PROTOBUF_SFIXED64] = WIRE_FIXED64, [PROTOBUF_FLOAT] = WIRE_FIXED32,
        [PROTOBUF_FIXED32] = WIRE_FIXED32,  [PROTOBUF_SFIXED32] = WIRE_FIXED32,
        [PROTOBUF_GROUP] = WIRE_GROUP,
    };

    return types[kind]; /* all others are WIRE_VARINT */
}

static bool has_encoding(const struct protobuf_field *f, const struct wire_field *w)
{
    if (w->type != wire_type_of(f->kind))
        return f->is_repeated && w->type == WIRE_BYTES; /* packed numbers */
    return f->kind != PROTOBUF_STRING || utf8_valid(w->content.p, wire_len(&w->content), NULL);
}

static bool is_expected(const struct protobuf_field *f, const struct wire_field *w)
{
    if (f->kind == PROTOBUF_ENUM && w->type == WIRE_VARINT)
        return f->type && protobuf_type_field(f->type, (int32_t)w->bits);
    return f->kind != PROTOBUF_BOOL || w->bits <= 1;
}

/* Returns false if the bytes cannot be such a message. Recursive, at most DEPTH_MAX deep. */
static bool count_fields(const struct protobuf_type *type, struct wire value, int depth,
                         struct fit *fit)
{
    struct wire rest = value;
    struct wire_field w;
    int rc;

    while ((rc = wire_next(&rest, &w)) > 0) {
        const struct protobuf_field *f = protobuf_type_field(type, (int32_t)w.number);

        if (f && !has_encoding(f, &w))
            return false;
        if (f && f->kind == PROTOBUF_MESSAGE && f->type && depth < DEPTH_MAX &&
            !count_fields(f->type, w.content, depth + 1, fit))
            return false;
        if (f && is_expected(f, &w))
            fit->known++;
        else
            fit->unknown++;
    }
    for (size_t i = 0; i < type->field_count; i++)
        fit->absent +=
            !type->fields[i].oneof && !wire_find(value, (uint32_t)type->fields[i].number).number;
    return rc == 0;
}

/* A value that begins with 0 has the id of a schema, and says itself which message it is. */
static void try_record(void *ctx, struct found_topic *t, const struct message *m)
{
    struct trial *trial = ctx;
    struct fit **fits = &trial->fits[t - trial->d->topics];
    const struct protobuf_schema *p;

    if (!m->schema || !m->schema->is_from_file || m->value_len == 0 || *m->value == '\0')
        return;
    trial->file = m->schema;
    p = &m->schema->protobuf;
    if (!*fits)
        *fits = mem_alloc_array(p->type_count, sizeof(**fits));
    for (size_t i = 0; i < p->type_count; i++) {
        struct fit *fit = &(*fits)[i];

        if (p->types[i]->form != PROTOBUF_AS_OBJECT ||
            strncmp(p->types[i]->name, "google.", strlen("google.")) == 0)
            continue;
        fit->records++;
        fit->misfits +=
            !count_fields(p->types[i], (struct wire){m->value, m->value + m->value_len}, 0, fit);
    }
}

static bool is_possible(const struct fit *fit)
{
    return fit->misfits * 4 <= fit->records && fit->known > 2 * fit->unknown;
}

static double points_of(const struct fit *fit, const char *message, const char *topic)
{
    const char *dot = strrchr(message, '.');
    struct shared_words words = topic_name_shares(dot ? dot + 1 : message, topic);

    return ((double)fit->known * KNOWN_POINTS +
            (double)(fit->unknown + fit->misfits) * UNKNOWN_POINTS +
            (double)fit->absent * ABSENT_POINTS) /
               fit->records +
           words.shared * NAME_POINTS - words.others;
}

/* The message that the user has named stays wherever it is possible. */
static void choose(const struct order_schema *file, const struct fit *fits, struct found_topic *t)
{
    const struct protobuf_type *named = order_schema_message(file, file->message_type, NULL);
    const struct protobuf_type *best = NULL;
    double best_points = 0;

    for (size_t i = 0; i < file->protobuf.type_count; i++) {
        const struct protobuf_type *type = file->protobuf.types[i];
        double points;

        if (!is_possible(&fits[i]))
            continue;
        if (type == named && *file->message_type)
            return;
        points = points_of(&fits[i], type->name, t->name);
        if (!best || points > best_points) {
            best = type;
            best_points = points;
        }
    }
    t->message_type = best ? best->name : NULL;
}

int discovery_choose_message_types(const struct discover_options *o, struct discovery *d,
                                   struct err *e)
{
    struct trial trial = {.d = d,
                          .fits = discovery_make_array(d, d->topic_count, sizeof(struct fit *))};
    struct windows w = {0};
    int rc;

    for (size_t i = 0; i < d->topic_count && d->has_descriptor; i++)
        windows_add_fullest(&w, &d->topics[i], TRIAL_RECORDS);
    rc = windows_read(&w, o, "the message types", try_record, &trial, e);
    for (size_t i = 0; i < d->topic_count; i++) {
        if (trial.fits[i] && trial.file)
            choose(trial.file, trial.fits[i], &d->topics[i]);
        free(trial.fits[i]);
    }
    return rc;
}
