#include "tracker/preflight/body_survey.h"

#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/json_reader.h"
#include "base/mem.h"
#include "base/utf8.h"
#include "record/letters/explanation.h"
#include "tracker/preflight/body_sample.h"
#include "tracker/processor/http/http_request.h"

#define SETTING     "processor.body"
#define SURVEY_MS   5000 /* a filter that loops would need a second for each order */
#define MEMBERS_MAX 1000

void body_survey_init(struct body_survey *s, const struct processor_settings *settings,
                      struct preflight_report *r)
{
    const char *text = settings->body;
    LOCAL_STRBUF headers = {0};
    struct err why;

    *s = (struct body_survey){.echo = {.id = "", .status = ""}};
    if (!*text)
        return;
    if (jq_filter_init(&s->filter, FILTER_OF_BODY, text, &why) < 0) {
        preflight_say(r, PREFLIGHT_WRONG, "endpoint.filter", SETTING, "%s", why.text);
        return;
    }
    preflight_say(r, PREFLIGHT_OK, "endpoint.filter", SETTING, "%s runs the filter",
                  s->filter.program.data);
    s->text = text;
    s->has_content_type = http_request_common_headers(settings->headers, &headers).has_content_type;
}

void body_survey_release(struct body_survey *s)
{
    ARRAY_EACH (member, &s->members)
        free(member->path);
    free(s->members.items);
    strbuf_release(&s->sample);
    strbuf_release(&s->error);
    order_echo_release(&s->echo);
    jq_filter_release(&s->filter);
}

/* ---- members that are always null ---- */

static void note_member(struct body_survey *s, const char *path, bool has_value)
{
    ARRAY_EACH (member, &s->members) {
        if (strcmp(member->path, path) != 0)
            continue;
        member->has_value |= has_value;
        return;
    }
    if (s->members.count < MEMBERS_MAX)
        *array_add(&s->members) = (struct body_member){mem_strdup(path), has_value};
}

static void note_children(struct body_survey *s, const struct json_node *parent,
                          struct strbuf *path)
{
    size_t len = path->len;

    for (const struct json_node *n = parent->child; n; n = n->next) {
        if (!n->name)
            strbuf_adds(path, "[]");
        else if (order_echo_is(&s->echo, n->name, n->name_len)) /* as in {(.email): .total} */
            strbuf_adds(path, ".#");
        else
            strbuf_addf(path, ".%.*s", (int)n->name_len, n->name);
        /* tostring and \(...) make a text of null. */
        note_member(s, path->data, n->text_len != 4 || memcmp(n->text, "null", 4) != 0);
        note_children(s, n, path);
        strbuf_cut(path, len);
    }
}

static void note_fields(struct body_survey *s, const char *form)
{
    char *copy = mem_strdup(form);
    char *rest = copy;

    for (char *value; (value = strsep(&rest, "&"));) {
        const char *name = strsep(&value, "=");

        if (value)
            note_member(s, name, strcmp(value, "null") != 0);
    }
    free(copy);
}

static void note_members(struct body_survey *s, const struct strbuf *body)
{
    LOCAL_STRBUF path = {0};
    struct arena arena = {0};
    struct json_tree tree;

    if (json_tree_read(&tree, body->data, body->len, JSON_ANY, BODY_MAX_DEPTH, &arena, NULL)) {
        note_children(s, tree.root, &path);
    } else {
        note_fields(s, body->data);
        s->has_other_than_json = true;
    }
    arena_release(&arena);
}

static void report_nulls(const struct body_survey *s, struct preflight_report *r)
{
    LOCAL_STRBUF paths = {0};

    ARRAY_EACH (member, &s->members) {
        if (member->has_value)
            continue;
        strbuf_adds(&paths, paths.len > 0 ? ", " : "");
        printable_adds(&paths, member->path);
    }
    if (paths.len > 0)
        preflight_say(r, PREFLIGHT_NOTE, "endpoint.null", SETTING,
                      "a misspelled field gives null, which can erase a stored value; these are "
                      "null in all recent bodies: %s",
                      paths.data);
}

/* ---- the orders ---- */

static void try_order(struct body_survey *s, const struct order_facts *order)
{
    const struct body_source source = {s->text, order};
    LOCAL_STRBUF body = {0};
    struct err why;
    enum filter_end result;

    jq_filter_add(&s->filter, order->body, order->body_len);
    result = jq_filter_take(&s->filter, &body, &why);
    s->orders++;
    if (result == FILTER_DONE) {
        strbuf_reset(&s->sample);
        body_sample_add(&s->sample, &body, source);
        order_echo_read(&s->echo, order->body, order->body_len);
        note_members(s, &body);
        return;
    }
    s->failures++;
    strbuf_reset(&s->error);
    if (result == FILTER_FAILED)
        body_sample_add_error(&s->error, why.text, source);
    else
        strbuf_adds(&s->error, why.text);
}

void body_survey_add(struct body_survey *s, const struct order_facts *order)
{
    int64_t begun_ms = clock_now_ms();

    if (!s->text || s->spent_ms >= SURVEY_MS)
        return;
    try_order(s, order);
    s->spent_ms += clock_now_ms() - begun_ms;
}

void body_survey_report(const struct body_survey *s, struct preflight_report *r)
{
    LOCAL_STRBUF shown = {0};

    if (printable_add(&shown, strbuf_text(&s->sample), s->sample.len, BODY_SAMPLE_MAX) <
        s->sample.len)
        strbuf_adds(&shown, CUT_MARK);
    if (shown.len > 0)
        preflight_say(r, PREFLIGHT_OK, "endpoint.body", SETTING,
                      "a recent order would be sent as %s (strings are masked with #)", shown.data);
    if (s->failures > 0)
        preflight_say(r, PREFLIGHT_NOTE, "endpoint.no_body", SETTING,
                      "%d of %d recent orders would be refused: %s", s->failures, s->orders,
                      strbuf_text(&s->error));
    report_nulls(s, r);
    if (s->has_other_than_json && !s->has_content_type)
        preflight_say(r, PREFLIGHT_NOTE, "endpoint.content_type", SETTING,
                      "the filter gives a text that is not JSON; if that is intended, set its "
                      "content-type in processor.headers");
}
