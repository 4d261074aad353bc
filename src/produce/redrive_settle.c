#include "produce/redrive_settle.h"

#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "base/utf8.h"

#define CONDITIONS_MAX_BYTES 1100 /* for all values of one option */

/* ---- counting ---- */

void redrive_count_at(struct redrive_place *place, const struct redrive_partition *p,
                      int64_t offset)
{
    if (place->count++ == 0) {
        place->partition = p->partition;
        place->offset = offset;
    }
}

static size_t topic_of(struct redrive *r, const char *name)
{
    for (size_t i = 0; i < r->topic_count; i++)
        if (strcmp(r->topics[i].name, name) == 0)
            return i;
    r->topics = mem_realloc_array(r->topics, r->topic_count + 1, sizeof(*r->topics));
    r->topics[r->topic_count] = (struct redrive_topic){.name = mem_strdup(name)};
    return r->topic_count++;
}

size_t redrive_topic_of_record(struct redrive *r)
{
    const char *name = r->policy.record.to ? r->policy.record.to : r->record.topic;

    return topic_of(r, name ? name : "-");
}

void redrive_count_letter(struct redrive *r, enum redrive_fate fate)
{
    size_t topic = redrive_topic_of_record(r); /* may move the array */

    r->totals[fate]++;
    r->topics[topic].counts[r->record.traits.reason][fate]++;
    if (r->policy.witness.judged)
        r->policy.witness.judged(r->policy.witness.self, &r->record,
                                 fate == REDRIVE_RESENT && r->is_held_twice ? REDRIVE_SEND : fate);
}

static void list_letter(struct redrive *r, struct redrive_list *list)
{
    LOCAL_STRBUF name = {0};
    const char *id;

    if (list->count++ >= REDRIVE_NAMED)
        return;
    id = redrive_record_id(&r->policy.record, &r->record, &r->arena);
    strbuf_addf(&name, "    %s  %.100s", r->record.traits.place, id ? id : "-");
    printable_add(&list->names, name.data, name.len, SIZE_MAX);
    strbuf_addc(&list->names, '\n');
}

/* ---- leaving open ---- */

static void leave_if(struct redrive *r, struct redrive_partition *p,
                     const struct strbuf *conditions)
{
    const struct redrive_traits *t = &r->record.traits;
    /* The journal may have decided otherwise than a later run without it would. */
    bool holds = conditions->len <= CONDITIONS_MAX_BYTES &&
                 redrive_conditions_hold(strbuf_text(conditions), t) == REDRIVE_TRUE;

    redrive_partition_leave(p, r->record.original.offset, t, holds ? strbuf_text(conditions) : "");
}

static void leave(struct redrive *r, struct redrive_partition *p, enum redrive_condition why)
{
    LOCAL_STRBUF condition = {0};

    redrive_condition_write(why, &r->record.traits, NULL, &condition);
    leave_if(r, p, &condition);
}

static void leave_other_cause(struct redrive *r, struct redrive_partition *p,
                              enum selection_key key)
{
    LOCAL_STRBUF conditions = {0};

    ARRAY_EACH (text, &r->policy.selection.values[key]) {
        strbuf_adds(&conditions, conditions.len > 0 ? "&" : "");
        redrive_condition_write(key == SELECT_CAUSE ? REDRIVE_IF_NOT_CAUSE : REDRIVE_IF_OTHER_CAUSE,
                                &r->record.traits, *text, &conditions);
    }
    leave_if(r, p, &conditions);
}

/* Chooses the shortest way to say why a dead letter that is not selected stays open. */
static void leave_unselected(struct redrive *r, struct redrive_partition *p,
                             const struct selectable *letter)
{
    const struct selection *s = &r->policy.selection;
    const struct redrive_traits *t = &r->record.traits;
    int64_t offset = r->record.original.offset;

    if (!selection_key_has(s, SELECT_CAUSE, letter)) {
        leave_other_cause(r, p, SELECT_CAUSE);
    } else if (!selection_key_has(s, SELECT_EXACT_CAUSE, letter)) {
        leave_other_cause(r, p, SELECT_EXACT_CAUSE);
    } else if (!selection_key_has(s, SELECT_ORDER, letter)) {
        r->nameless +=
            !letter->other_id && !r->record.history.refusal && r->record.fate == REDRIVE_SEND;
        redrive_partition_leave(p, offset, t, "");
    } else if (!selection_key_has(s, SELECT_SERVICE, letter)) {
        r->ownerless += !letter->service;
        leave(r, p, REDRIVE_IF_GROUP);
    } else if (!selection_key_has(s, SELECT_REASON, letter)) {
        redrive_partition_leave_all(p, offset, REDRIVE_BY_REASON, t);
    } else {
        redrive_partition_leave(p, offset, t, "");
    }
}

static bool lacks_time(const struct redrive *r)
{
    return (r->policy.selection.after_ms || r->policy.selection.before_ms) &&
           !r->record.history.refusal && r->record.traits.timestamp_ms <= 0;
}

/* Returns true, and leaves the dead letter open, if this run is not asked for it. */
static bool leave_unwanted(struct redrive *r, struct redrive_partition *p)
{
    const struct redrive_policy *policy = &r->policy;
    struct selectable letter =
        redrive_record_selectable(&policy->record, &r->record, &policy->selection, &r->arena);
    int64_t offset = r->record.original.offset;
    bool is_selected;

    if (lacks_time(r)) /* it may be meant, so fate_of holds it back */
        letter.refused_ms = policy->selection.after_ms;
    is_selected = selection_has(&policy->selection, &letter) ||
                  (policy->identity && policy->identity == redrive_record_identity(&r->record));
    if (r->record.traits.is_other_group && !policy->takes_all_groups) {
        redrive_partition_leave_all(p, offset, REDRIVE_BY_GROUP, &r->record.traits);
        if (is_selected)
            redrive_count_at(&r->other_groups, p, offset);
        return true;
    }
    if (!is_selected)
        leave_unselected(r, p, &letter);
    return !is_selected;
}

/* ---- deciding ---- */

/* Who resets the offsets wants the records again that the journal has not seen arrive. */
static bool is_resent(const struct redrive_history *h, const struct redrive_partition *p)
{
    return h->is_resent && !(p->is_reset && h->is_only_recorded);
}

static enum redrive_fate fate_of(const struct redrive *r, const struct redrive_partition *p)
{
    const struct redrive_history *h = &r->record.history;
    enum redrive_fate fate = r->record.fate;

    if (fate != REDRIVE_OTHER_PROGRAM &&
        (h->is_closed || is_resent(h, p) || r->record.may_be_resent))
        return h->is_closed ? REDRIVE_CLOSED : REDRIVE_RESENT;
    if (fate == REDRIVE_FOREIGN)
        return fate;
    /* Without a group in the headers, only the journal knows whose dismissal it is. */
    if (h->is_order_closed ||
        (!h->is_refused && redrive_is_dismissed(&r->record.traits, INT64_MAX)))
        return REDRIVE_DISMISSED;
    if (fate != REDRIVE_SEND)
        return fate;
    if (lacks_time(r) || (r->policy.skips_outdated && !r->record.traits.journal_ms))
        return REDRIVE_UNJUDGED;
    return r->policy.skips_outdated && h->outdated_ms ? REDRIVE_OUTDATED : REDRIVE_SEND;
}

/* Returns false if the open dead letter has to be sent. Otherwise settles it and returns true. */
static bool settle_open(struct redrive *r, struct redrive_partition *p)
{
    const struct redrive_traits *t = &r->record.traits;
    int64_t offset = r->record.original.offset;
    enum redrive_fate fate = fate_of(r, p);

    switch (fate) {
    case REDRIVE_SEND:
    case REDRIVE_NO_TOPIC:
        return false;
    case REDRIVE_OVER_LIMIT:
        r->most_replays = MAX(r->most_replays, t->replays);
        redrive_partition_leave_all(p, offset, REDRIVE_BY_REPLAYS, t);
        break;
    case REDRIVE_DISMISSED:
        leave(r, p, REDRIVE_IF_DISMISSED);
        break;
    case REDRIVE_OUTDATED:
        leave(r, p, REDRIVE_IF_OUTDATED);
        break;
    case REDRIVE_ALTERED:
        list_letter(r, &r->altered);
        leave(r, p, REDRIVE_IF_GROUP);
        break;
    case REDRIVE_UNJUDGED:
        r->timeless += lacks_time(r);
        leave(r, p, REDRIVE_IF_GROUP);
        break;
    case REDRIVE_UNTRACED:
        leave(r, p, REDRIVE_IF_TOPIC);
        break;
    case REDRIVE_OTHER_PROGRAM:
        leave(r, p, REDRIVE_IF_FOREIGN);
        break;
    case REDRIVE_NO_VALUE:
        redrive_count_at(&r->incomplete, p, offset);
        redrive_partition_pass(p, t);
        break;
    case REDRIVE_RESENT:
    case REDRIVE_CLOSED:
    case REDRIVE_FOREIGN:
        if (r->record.may_be_resent && !t->is_recorded)
            leave(r, p, REDRIVE_IF_GROUP);
        else
            redrive_partition_pass(p, t);
        break;
    }
    redrive_count_letter(r, fate);
    return true;
}

bool redrive_settle(struct redrive *r, struct redrive_partition *p, int64_t offset)
{
    switch (redrive_progress_is_open(&p->before, offset, &r->record.traits, NULL)) {
    case REDRIVE_FALSE:
        redrive_partition_pass(p, &r->record.traits);
        break;
    case REDRIVE_UNSURE:
        r->unsure++;
        redrive_partition_leave(p, offset, &r->record.traits, "");
        break;
    case REDRIVE_TRUE:
        return leave_unwanted(r, p) || settle_open(r, p);
    }
    return true;
}
