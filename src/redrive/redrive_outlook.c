#include "redrive/redrive_outlook.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

void redrive_outlook_release(struct redrive_outlook *o)
{
    preview_release(&o->preview);
    hash_table_release(&o->met);
    hash_table_release(&o->matched.values);
    hash_table_release(&o->starts);
}

/* ---- the dead letters ---- */

/* Returns PREVIEW_FATES for a problem, which the report of the redrive names. */
static enum preview_fate fate_in_preview(enum redrive_fate fate)
{
    static const struct {
        enum redrive_fate fate;
        enum preview_fate shown;
    } fates[] = {
        {REDRIVE_SEND, PREVIEW_SEND},           {REDRIVE_OUTDATED, PREVIEW_OUTDATED},
        {REDRIVE_RESENT, PREVIEW_RESENT},       {REDRIVE_CLOSED, PREVIEW_CLOSED},
        {REDRIVE_DISMISSED, PREVIEW_DISMISSED}, {REDRIVE_NO_RECORD, PREVIEW_NO_RECORD},
    };

    for (size_t i = 0; i < sizeof(fates) / sizeof(*fates); i++)
        if (fates[i].fate == fate)
            return fates[i].shown;
    return PREVIEW_FATES;
}

void redrive_outlook_add(struct redrive_outlook *o, const struct refusal *r, uint64_t identity,
                         enum redrive_fate fate)
{
    struct refusal counted = *r;
    char name[24];

    snprintf(name, sizeof(name), "%" PRIx64, identity);
    counted.origin = identity ? name : NULL; /* so it counts records as the redrive does */
    if (fate_in_preview(fate) != PREVIEW_FATES)
        preview_add(&o->preview, &counted, fate_in_preview(fate));
}

/* ---- the refusals that it has not met ---- */

static int64_t *start_of(struct redrive_outlook *o, struct record_place place)
{
    char key[DISMISSAL_PLACE_SIZE];

    dismissal_place(key, place.topic, (int32_t)place.partition, 0);
    return hash_table_get(&o->starts, key, strlen(key), sizeof(int64_t));
}

void redrive_outlook_add_start(struct redrive_outlook *o, struct record_place start)
{
    *start_of(o, start) = start.offset;
}

void redrive_outlook_add_unmet(struct redrive_outlook *o, const struct selection *selection,
                               const struct order_list *open, bool is_dry)
{
    ARRAY_EACH (row, &open->rows) {
        const struct refusal *r = row->refusal;

        if (hash_table_find(&o->met, &r->line, sizeof(r->line)) ||
            !refusal_is_selected(r, selection))
            continue;
        if (r->state == REFUSAL_SENT_AGAIN && is_dry)
            preview_add(&o->preview, r, PREVIEW_RESENT);
        else if (r->state == REFUSAL_REFUSED &&
                 (!r->dead_letter.topic || r->dead_letter.offset < *start_of(o, r->dead_letter)))
            preview_add(&o->preview, r, PREVIEW_NO_LETTER);
    }
}

/* ---- ids and positions that select nothing ---- */

void redrive_outlook_meet(struct redrive_outlook *o, const struct selection *selection,
                          const struct selectable *r, int64_t line)
{
    o->has_met_any = true;
    hash_table_get(&o->met, &line, sizeof(line), 1);
    selection_match(&o->matched, selection, r);
}

void redrive_outlook_write_unmatched(const struct redrive_outlook *o,
                                     const struct selection *selection, struct strbuf *out)
{
    int filters = 0;

    for (enum selection_key key = 0; key < SELECT_KEYS; key++)
        filters += selection_uses(selection, key);
    selection_write_unmatched(&o->matched, selection, "producer: ",
                              filters > 1
                                  ? "has no dead letter that matches, or it was sent again already"
                                  : "has no dead letter, or it was sent again already",
                              out);
}
