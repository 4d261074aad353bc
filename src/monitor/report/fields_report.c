#include "monitor/report/fields_report.h"

#include <string.h>

#include "base/utf8.h"
#include "story/line_fields.h"
#include "story/story_names.h"

void fields_report_put(struct json_writer *w, const struct field_list *fields, const char *names)
{
    char value[ORDER_ID_SIZE];

    if (!fields || fields->count == 0)
        return;
    json_begin_array(w, "fields");
    for (size_t i = 0; i < fields->count; i++) {
        if (!order_names_find(names, NAME_FIELD + (int)i, value))
            continue;
        json_begin_object(w, NULL);
        json_text(w, "name", fields->items[i].name);
        json_text(w, "value", value);
        json_end_object(w);
    }
    json_end_array(w);
}

/* ---- what orders have in common ---- */

void fields_report_common(const struct common_values *common, const char *title, struct strbuf *out)
{
    for (size_t i = 0; i < common->count; i++) {
        LOCAL_STRBUF line = {0};

        strbuf_addf(&line, "%*s", (int)strlen(title), i == 0 ? title : "");
        common_value_add_text(&common->items[i], common->is_sample, &line);
        printable_add(out, line.data, line.len, SIZE_MAX);
        strbuf_addc(out, '\n');
    }
}

void fields_report_put_common(struct json_writer *w, const struct common_values *common)
{
    json_begin_array(w, "common");
    for (const struct common_value *v = common->items; v < common->items + common->count; v++) {
        LOCAL_STRBUF text = {0};

        common_value_add_text(v, common->is_sample, &text);
        json_begin_object(w, NULL);
        json_text(w, "field", v->kind == COMMON_PARTITION ? NULL : v->name);
        json_text(w, "topic", v->kind == COMMON_PARTITION ? v->name : NULL);
        json_text(w, "value", v->value);
        json_int(w, "count", v->count);
        json_int(w, "of", v->of);
        json_int(w, "others", v->others);
        json_int(w, "of_others", v->of_others);
        json_text(w, "text", text.data);
        json_end_object(w);
    }
    json_end_array(w);
}

/* ---- what an event has changed ---- */

/* A second parcel has a tracking number of its own, which changes nothing. */
static bool is_of_other_part(const struct fact *a, const struct fact *b)
{
    return a->part && b->part && strcmp(a->part, b->part) != 0;
}

/* Each topic writes an object in its own way, so an object is followed in one topic only. */
static bool can_follow(const struct field_state *before, const struct field_state *now)
{
    return !before->from || (before->is_json == now->is_json &&
                             (!now->is_json || before->from->log->topic == now->from->log->topic));
}

static void put_change(struct json_writer *w, const char *name, const struct field_state *before,
                       const struct field_state *now)
{
    if (!before->from || is_of_other_part(before->from, now->from) ||
        strcmp(before->value.data, now->value.data) == 0)
        return;
    json_begin_object(w, NULL);
    json_text(w, "name", name);
    json_text(w, "from", before->value.data);
    json_text(w, "to", now->value.data);
    json_bool(w, "is_json", now->is_json);
    json_end_object(w);
}

static void follow(struct json_writer *w, struct field_state *before,
                   const struct field_list *fields, size_t field, const struct fact *f)
{
    struct field_state now = {.from = f};
    char value[ORDER_ID_SIZE];

    if (fields->items[field].is_list)
        order_names_join(f->names, NAME_FIELD + (int)field, &now.value);
    else if (order_names_find(f->names, NAME_FIELD + (int)field, value))
        strbuf_adds(&now.value, value);
    for (size_t i = 0; i < fields->place_count && now.value.len == 0; i++)
        if (fields->places[i].field == field)
            now.is_json = line_fields_add_json(fields, i, &f->text->parsed, &now.value);
    if (now.value.len == 0 || !can_follow(before, &now)) {
        strbuf_release(&now.value);
        return;
    }
    put_change(w, fields->items[field].name, before, &now);
    strbuf_release(&before->value);
    *before = now;
}

void fields_report_put_event(struct json_writer *w, struct field_history *h, const struct story *s,
                             const struct fact *f)
{
    const struct field_list *fields = s->catalog->fields;
    bool is_news = !fact_is_repeat(f) || (f->send && f->send->is_edited);
    int reason_field = story_reason_field(fields);
    char reason[ORDER_ID_SIZE];

    if (fields->count == 0)
        return;
    json_text(w, "why", story_reason(s, f, reason));
    json_begin_array(w, "changes");
    for (size_t i = 0; is_news && i < fields->count; i++)
        if ((int)i != reason_field)
            follow(w, &h->fields[i], fields, i, f);
    json_end_array(w);
}

void field_history_release(struct field_history *h)
{
    for (size_t i = 0; i < FIELD_LIST_MAX; i++)
        strbuf_release(&h->fields[i].value);
}
