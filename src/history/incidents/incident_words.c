#include "history/incidents/incident_words.h"

#include <math.h>
#include <string.h>

#include "base/time_units.h"
#include "base/url.h"
#include "text/plural.h"

/* "were declined", but "reached payment failed". */
static void add_status(const struct incident *i, bool is_one, struct strbuf *out)
{
    size_t len = strlen(i->label);
    bool is_participle = !strchr(i->label, ' ') && len > 2 && strcmp(i->label + len - 2, "ed") == 0;

    if (strcmp(i->label, "failed") == 0)
        strbuf_adds(out, " failed");
    else if (is_participle || strcmp(i->label, "paid") == 0)
        strbuf_addf(out, " %s %s", is_one ? "was" : "were", i->label);
    else
        strbuf_addf(out, " reached \"%s\"", i->label);
}

static void add_silence(const struct incident *i, struct strbuf *out)
{
    const char *what = i->label ? "order" : "new order";

    if (i->count == 0)
        strbuf_addf(out, "no %s", what);
    else
        strbuf_addf(out, "only %s %s%s", format_count(i->count).text, what, PLURAL_S(i->count));
    if (i->label)
        add_status(i, i->count <= 1, out);
    else
        strbuf_adds(out, " came");
}

static void add_surge(const struct incident *i, bool may_name_group, struct strbuf *out)
{
    const struct incident_group *g = &i->group;

    strbuf_addf(out, "%s of %s %s", format_count(g->field ? g->count : i->count).text,
                format_count(g->field ? g->of : i->of).text,
                i->kind == INCIDENT_FAILURES ? "new orders" : "orders");
    if (g->field && may_name_group)
        strbuf_addf(out, " with %s %s", g->field, g->value);
    else if (g->field)
        strbuf_adds(out, " of one group");
    if (i->kind == INCIDENT_FAILURES)
        add_status(i, false, out);
    else
        strbuf_addf(out, " waited more than %s in %s", format_wait(i->bad_orders.stall_ms).text,
                    i->label);
}

void incident_add_what_for_all(const struct incident *i, struct strbuf *out)
{
    if (incident_is_surge(i))
        add_surge(i, i->group.is_impersonal, out);
    else
        incident_add_what(i, out);
}

void incident_add_what(const struct incident *i, struct strbuf *out)
{
    struct text_buffer count = format_count(i->count);

    if (i->kind == INCIDENT_SILENCE) {
        add_silence(i, out);
    } else if (incident_is_surge(i)) {
        add_surge(i, true, out);
    } else if (i->service) {
        strbuf_addf(out, "%s refused %s records: %s", i->service, count.text, i->wording);
    } else {
        strbuf_addf(out, "%s records were refused: %s", count.text, i->wording);
    }
}

void incident_add_usual(const struct incident *i, struct strbuf *out)
{
    double share = i->group.field ? i->group.usual : i->usual;

    if (i->kind == INCIDENT_SILENCE)
        strbuf_addf(out, "usually at least %s", format_count(llround(i->usual)).text);
    else if (share < 0.01)
        strbuf_adds(out, "usually less than 1 %");
    else
        strbuf_addf(out, "usually %.0f %%", 100 * share);
}

void incident_add_text(const struct incident *i, struct strbuf *out)
{
    incident_add_what(i, out);
    if (i->kind == INCIDENT_REFUSALS)
        return;
    strbuf_adds(out, ", ");
    incident_add_usual(i, out);
}

void incident_add_title(const struct incident *i, struct strbuf *out)
{
    if (!i->group.field) {
        incident_add_text(i, out);
        return;
    }
    strbuf_addf(out, "%s %s: %s%s, ", i->group.field, i->group.value,
                i->kind == INCIDENT_STALL ? "waited in " : "", i->label);
    strbuf_addf(out, "%s of %s orders, ", format_count(i->group.count).text,
                format_count(i->group.of).text);
    incident_add_usual(i, out);
}

/* ---- its list ---- */

static void choose(struct incident_selection *s, enum selection_key key, const char *value)
{
    s->values[key] = value;
    s->selection.values[key] = (struct selection_values){&s->values[key], 1};
}

void incident_select(const struct incident *i, struct incident_selection *out)
{
    *out = (struct incident_selection){.id = incident_id_write(incident_id(i))};
    if (i->kind != INCIDENT_REFUSALS) {
        choose(out, SELECT_INCIDENT, out->id.text);
        return;
    }
    rfc3339_format(i->listed_from_ms, out->after);
    rfc3339_format(i->listed_to_ms + 1, out->before);
    choose(out, SELECT_SERVICE, i->service ? i->service : "");
    choose(out, i->is_shape ? SELECT_SHAPE : SELECT_SUMMARY, i->cause);
    if (i->response)
        choose(out, SELECT_RESPONSE, i->response);
    choose(out, SELECT_AFTER, out->after);
    if (i->state != INCIDENT_ONGOING)
        choose(out, SELECT_BEFORE, out->before);
}

bool incident_add_address(const struct incident *i, struct strbuf *out)
{
    struct incident_selection list;

    if (!incident_has_orders(i))
        return false;
    incident_select(i, &list);
    strbuf_adds(out, i->kind == INCIDENT_REFUSALS ? "refused" : "orders");
    for (enum selection_key key = 0; key < SELECT_KEYS; key++) {
        if (!list.values[key])
            continue;
        strbuf_addf(out, "&%s%s", filter_table[key].argument, *list.values[key] ? "=" : "");
        url_add_encoded(out, list.values[key]);
    }
    return true;
}
