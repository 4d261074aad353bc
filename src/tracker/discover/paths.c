/* How each topic with orders is read: its format, and its paths as the settings have them.
 * order/detect makes most of these choices:
 *
 *   status_path     A field is named like a status. If there is none, or it never changes, the key
 *                   is tried, words such as PASS and FAIL, the members of a oneof, and flags. A
 *                   generic class, such as java.lang.String or HashMap, is no status. If only some
 *                   records have such a class, the path begins with `class:`.
 *   total_path      A field is named like a total. A price with a quantity gets a comment, and is
 *                   left out if each product has one price in all quantities.
 *   monitor.fields  The reason for a failure, what a caller knows (name, e-mail address, phone,
 *                   tracking number), an article number, and a country, provider, carrier, channel,
 *                   version, or method of payment or shipping. A contact must be that of the
 *                   customer or the recipient.
 *
 * A field is only offered as a comment if it has few values and an unknown name, if its name sounds
 * private (birthCountry, visitReason), or if it is the contact of a branch, a driver or somebody
 * else. If a name in any traced topic speaks of health, so are reasons, articles and providers. */

#include <string.h>

#include "tracker/discover/sampling.h"
#include "tracker/discover/stages.h"

static void guess(struct found_topic *t)
{
    if (t->match.field->paths)
        order_detect_join(t->detect, t->match.field->paths);
    order_detect_guess(t->detect, t->match.field->path, &t->guess);
}

int discovery_guess_formats(const struct discover_options *o, struct discovery *d, struct err *e)
{
    struct found_topic *end = d->topics + d->topic_count;
    struct windows w = {0};

    for (struct found_topic *t = d->topics; t < end; t++)
        if (discovery_has_orders(t))
            sampling_want_detector(&w, t);
    if (sampling_read_detectors(&w, o, "the formats", e) < 0)
        return -1;
    for (struct found_topic *t = d->topics; t < end; t++)
        if (discovery_has_orders(t))
            guess(t);
    return 0;
}

/* ---- spellings ---- */

/* If all topics pad the ids to the same width, the zeros belong to the id. */
static bool pads_differently(const struct discovery *d, const struct sample_field *id)
{
    for (const struct found_topic *o = d->topics; o < d->topics + d->topic_count; o++)
        if (discovery_has_orders(o) && !o->request && id->padded > 0 &&
            (o->match.field->padded == 0 || o->match.field->longest != id->longest))
            return true;
    return false;
}

/* ---- the paths as the settings have them ---- */

static const char *period(struct discovery *d, const char *pointer)
{
    LOCAL_STRBUF path = {0};

    if (!pointer)
        return "";
    if (*pointer == '/' && strcmp(pointer + 1, SAMPLE_KEY) != 0)
        order_path_add(&path, pointer);
    else
        strbuf_adds(&path, pointer);
    return arena_strndup(&d->arena, path.data, path.len);
}

static const char *spell_all(struct discovery *d, const char *pointers)
{
    char *rest = arena_strdup(&d->arena, pointers);
    LOCAL_STRBUF list = {0};

    for (const char *pointer; (pointer = strsep(&rest, ","));)
        strbuf_addf(&list, "%s%s", list.len > 0 ? ", " : "", period(d, pointer));
    return arena_strdup(&d->arena, list.data);
}

static const char *spell_both(struct discovery *d, const char *first, const char *second)
{
    LOCAL_STRBUF pointers = {0};

    strbuf_addf(&pointers, "%s,%s", first, second);
    return spell_all(d, pointers.data);
}

static void set_paths(struct discovery *d, struct found_topic *t, const struct sample_field *number)
{
    const struct order_guess *g = &t->guess;
    const char *id = t->match.field->path;
    const char *pointers[ORDER_PATH_COUNT] = {
        [ORDER_PATH_ID] = t->request || (*id != '/' && !t->part) ? NULL : id,
        [ORDER_PATH_TIME] = g->time.path,
        [ORDER_PATH_CUSTOMER] = g->paths[ORDER_PATH_CUSTOMER],
        [ORDER_PATH_TOTAL] = g->paths[ORDER_PATH_TOTAL],
        [ORDER_PATH_CURRENCY] = g->paths[ORDER_PATH_CURRENCY],
        [ORDER_PATH_PART] = t->part ? t->part->path : NULL,
        [ORDER_PATH_NUMBER] = number ? number->path : NULL,
    };

    for (int i = 0; i < ORDER_PATH_COUNT; i++)
        t->paths[i] = period(d, order_kind_has_paths(g->format) ? pointers[i] : NULL);
    if (!order_kind_has_paths(g->format))
        return;
    t->paths[ORDER_PATH_STATUS] = g->status_path;
    if (t->match.field->paths)
        t->paths[ORDER_PATH_ID] = spell_all(d, t->match.field->paths);
    for (enum order_path path = 0; path < ORDER_PATH_DETECTED; path++)
        if (g->others[path])
            t->paths[path] = spell_both(d, pointers[path], g->others[path]);
}

static bool is_snapshot(const struct sample *s)
{
    const struct sample_field *op = sample_find_operation(s);

    for (size_t i = 0; op && i < s->count; i++)
        if (op->codes[i] == sample_code("r", 1))
            return true;
    return false;
}

/* The key stands in for an id that a record lacks. That of a customer must not. */
static bool has_foreign_key(const struct found_topic *t)
{
    const struct sample_field *key = sample_find(&t->sample, SAMPLE_KEY, false);

    return key && order_kind_has_paths(t->guess.format) &&
           !order_path_is_in_key(t->match.field->path) &&
           !sample_are_equal(&t->sample, key, t->match.field) &&
           !(t->part && sample_are_equal(&t->sample, key, t->part));
}

void discovery_choose_paths(struct discovery *d)
{
    const struct sample_field *number = discovery_find_number(d->start, true);
    bool has_number = number != NULL;

    for (struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++) {
        const struct sample_field *own = t == d->start ? number : NULL;

        if (!discovery_has_orders(t))
            continue;
        if (!order_kind_has_paths(t->guess.format) && t->request) {
            t->is_traced = false; /* its keys would be taken for orders */
            t->problem = "its records cannot be read, and their keys are not the ids of orders";
            continue;
        }
        if (!t->part && t != d->start)
            discovery_find_part(t);
        if (!t->part)
            discovery_find_saga(t);
        if (!has_number && !t->request)
            own = discovery_find_number(t, false);
        has_number |= own != NULL;
        if (t->guess.time.reason != TIME_IS_OLD && t->guess.row_time && is_snapshot(&t->sample)) {
            t->guess.time.path = t->guess.row_time;
            t->guess.time.reason = TIME_IS_OLD;
        }
        t->ignores_zeros = !t->request && pads_differently(d, t->match.field);
        t->ignores_key = has_foreign_key(t);
        set_paths(d, t, own);
    }
}

/* The channel of a mail is not that of its order. */
void discovery_propose_fields(struct discovery *d)
{
    ARRAY_EACH (t, &d->ranked)
        d->fields.is_about_health |= field_risk_speaks_of_health((*t)->name);
    ARRAY_EACH (item, &d->ranked) {
        const struct found_topic *t = *item;

        if (t->detect && !d->has_fields && t->guess.format != ORDER_BYTES)
            order_detect_propose_fields(
                t->detect, &t->guess,
                t->silence == SILENCE_NONE ? FIELD_FINDS | FIELD_GROUPS : FIELD_FINDS, &d->fields);
    }
}
