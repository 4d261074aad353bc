#include "outlook.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "kafka/kafka_observer.h"

#define NAMED_MAX 10

void outlook_release(struct outlook *o)
{
    preview_release(&o->preview);
    hash_table_release(&o->seen);
    hash_table_release(&o->matched);
    hash_table_release(&o->starts);
}

/* ---- the dead letters ---- */

struct refusal outlook_refusal_of(const struct redrive_record_policy *policy,
                                  const struct redrive_record *record, struct arena *arena)
{
    const struct redrive_traits *t = &record->traits;
    struct refusal r;

    if (record->history.refusal)
        r = *record->history.refusal;
    else
        r = (struct refusal){.id = redrive_record_id(policy, record, arena),
                             .status = "",
                             .total = NAN,
                             .cause = t->cause};
    r.journal = record->history.journal;
    r.service = record->service;
    r.topic = policy->to ? policy->to : record->topic;
    r.origin = redrive_record_origin(record);
    r.dead_letter = (struct record_place){record->original.topic, record->original.partition,
                                          record->original.offset};
    return r;
}

/* Returns PREVIEW_FATES for a problem, which the report of the redrive names. */
static enum preview_fate fate_in_preview(enum redrive_fate fate)
{
    static const enum redrive_fate fates[] = {
        [PREVIEW_SEND] = REDRIVE_SEND,           [PREVIEW_OUTDATED] = REDRIVE_OUTDATED,
        [PREVIEW_RESENT] = REDRIVE_RESENT,       [PREVIEW_CLOSED] = REDRIVE_CLOSED,
        [PREVIEW_DISMISSED] = REDRIVE_DISMISSED,
    };

    for (size_t i = 0; i < sizeof(fates) / sizeof(*fates); i++)
        if (fates[i] == fate)
            return (enum preview_fate)i;
    return PREVIEW_FATES;
}

void outlook_add_letter(struct outlook *o, const struct redrive_policy *policy,
                        const struct redrive_record *record, enum redrive_fate fate)
{
    struct arena arena = {0};
    struct refusal r = outlook_refusal_of(&policy->record, record, &arena);
    struct selectable letter =
        redrive_record_selectable(&policy->record, record, &policy->selection, &arena);
    bool is_beyond_max =
        fate == REDRIVE_SEND && policy->max > 0 && o->preview.records >= policy->max;
    char identity[24];

    outlook_match(o, &policy->selection, &letter);
    hash_table_get(&o->seen, &r.line, sizeof(r.line), 1);
    snprintf(identity, sizeof(identity), "%" PRIx64, redrive_record_identity(record));
    r.origin = r.origin ? identity : NULL; /* so it counts records as the redrive does */
    if (fate_in_preview(fate) != PREVIEW_FATES && !is_beyond_max)
        preview_add(&o->preview, &r, fate_in_preview(fate));
    arena_release(&arena);
}

/* ---- the refusals that it has not met ---- */

static int64_t *start_of(struct outlook *o, struct record_place place)
{
    char key[DISMISSAL_PLACE_SIZE];

    dismissal_place(key, place.topic, (int32_t)place.partition, 0);
    return hash_table_get(&o->starts, key, strlen(key), sizeof(int64_t));
}

void outlook_add_start(struct outlook *o, struct record_place start)
{
    *start_of(o, start) = start.offset;
}

void outlook_add_unseen(struct outlook *o, const struct redrive_policy *policy,
                        struct history *history)
{
    struct order_list open;

    history_list_open(history, &open);
    ARRAY_EACH (row, &open.rows) {
        const struct refusal *r = row->refusal;

        if (hash_table_find(&o->seen, &r->line, sizeof(r->line)) ||
            !refusal_is_selected(r, &policy->selection))
            continue;
        if (r->state == REFUSAL_SENT_AGAIN && policy->is_dry)
            preview_add(&o->preview, r, PREVIEW_RESENT);
        else if (r->state == REFUSAL_REFUSED &&
                 (!r->dead_letter.topic || r->dead_letter.offset < *start_of(o, r->dead_letter)))
            preview_add(&o->preview, r, PREVIEW_NO_LETTER);
    }
    order_list_release(&open);
}

/* ---- the other readers ---- */

static void add_group(struct outlook *o, const struct config *cfg, const struct cluster_group *g)
{
    if (trace_settings_ignores(&cfg->trace, g->name))
        return;
    for (size_t i = 0; i < g->commit_count; i++)
        if (g->commits[i].offset >= 0)
            preview_add_reader(&o->preview, g->commits[i].topic, g->name);
}

void outlook_add_readers(struct outlook *o, const struct config *cfg, const struct log *log,
                         int timeout_ms, struct strbuf *problem)
{
    struct err e = {0};
    struct kafka_observer *observer;
    struct cluster cluster;
    struct arena arena = {0};
    struct cluster_group *groups;
    size_t count;

    if (o->preview.records == 0)
        return;
    observer = kafka_observer_open(cfg, log, &e);
    cluster = observer ? kafka_observer_port(observer) : (struct cluster){0};
    if (observer && kafka_observer_reach(observer, timeout_ms, &e) == 0 &&
        cluster.list_groups(cluster.self, &arena, &groups, &count, timeout_ms, &e) >= 0) {
        cluster.read_commits(cluster.self, &arena, groups, count, timeout_ms);
        for (size_t i = 0; i < count; i++)
            add_group(o, cfg, &groups[i]);
        o->preview.knows_readers = true;
    } else {
        strbuf_addf(problem, "cannot tell which other groups get the records: %s\n", e.text);
    }
    kafka_observer_close(observer);
    arena_release(&arena);
}

/* ---- ids and positions that select nothing ---- */

static void note_match(struct outlook *o, const char *value)
{
    if (value)
        hash_table_get(&o->matched, value, strlen(value), 1);
}

void outlook_match(struct outlook *o, const struct selection *selection, const struct selectable *r)
{
    ARRAY_EACH (id, &selection->values[SELECT_ORDER]) {
        const struct selection one = {.values[SELECT_ORDER] = {id, 1}, .trace = selection->trace};

        if (selection_has(&one, r))
            note_match(o, *id);
    }
    if (selection_uses(selection, SELECT_PLACE)) {
        note_match(o, r->dead_letter);
        note_match(o, r->record);
    }
}

static void write_unmatched(const struct outlook *o, struct selection selection,
                            enum selection_key key, struct strbuf *out)
{
    const struct selection_values values = selection.values[key];
    size_t count = 0;

    selection.values[key].count = 0;
    ARRAY_EACH (value, &values) {
        if (!hash_table_find(&o->matched, *value, strlen(*value)) && count++ < NAMED_MAX)
            strbuf_addf(out, "producer: %s %s has no dead letter%s, or it was sent again already\n",
                        key == SELECT_ORDER ? "order" : "position", *value,
                        selection_first_option(&selection) ? " that matches" : "");
    }
    if (count > NAMED_MAX)
        strbuf_addf(out, "producer: the same holds for %zu more\n", count - NAMED_MAX);
}

void outlook_write_unmatched(const struct outlook *o, const struct selection *selection,
                             struct strbuf *out)
{
    write_unmatched(o, *selection, SELECT_ORDER, out);
    write_unmatched(o, *selection, SELECT_PLACE, out);
}
