#include "monitor/web/acting.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/json_doc.h"
#include "base/mem.h"
#include "base/rfc3339.h"
#include "monitor/store/store_record.h"
#include "monitor/web/list_request.h"
#include "monitor/web/operators.h"
#include "monitor/web/plan.h"

#define PLANS_MAX     32 /* a further one replaces the oldest */
#define PLAN_LASTS_MS 900000

struct acting {
    struct site *site;
    const struct clock *clock;
    struct operators operators;
    struct sender sender;
    struct plan plans[PLANS_MAX];
};

struct acting *acting_open(struct site *site, const struct config *cfg,
                           const struct arg_list *own_settings, const char *journal,
                           const struct clock *clock, struct err *e)
{
    struct acting *a = mem_alloc(sizeof(*a));

    a->site = site;
    a->clock = a->sender.clock = clock;
    a->sender.store = site->store;
    if (operators_init(&a->operators, cfg, &site->login, e) == 0) {
        if (sender_open(&a->sender, cfg, own_settings, journal, e) == 0 &&
            store_record_prepare(journal, e) == 0)
            return a;
        err_wrap(e, "monitor.operator_key is set, but the page cannot act");
    }
    acting_close(a);
    return NULL;
}

void acting_close(struct acting *a)
{
    if (!a)
        return;
    sender_close(&a->sender);
    operators_release(&a->operators);
    for (size_t i = 0; i < PLANS_MAX; i++)
        plan_release(&a->plans[i]);
    free(a);
}

void acting_poll(struct acting *a)
{
    if (a && sender_poll(&a->sender) && a->sender.status != 0)
        fprintf(stderr, "monitor: a redrive from the page %s:\n%s",
                a->sender.is_stopped ? "was stopped" : "has failed",
                strbuf_text(&a->sender.output));
}

struct login *acting_login(struct acting *a)
{
    return a ? &a->operators.login : NULL;
}

/* ---- the preview ---- */

static int read_kind(const char *name, enum action_kind *kind, struct err *e)
{
    static const char *const names[] = {[ACTION_SENT] = "send",
                                        [ACTION_DISMISSED] = "dismiss",
                                        [ACTION_CLOSED] = "close",
                                        [ACTION_UNCLOSED] = "unclose",
                                        [ACTION_NOTED] = "note"};

    for (*kind = 0; name && *kind < sizeof(names) / sizeof(*names); ++*kind)
        if (names[*kind] && strcmp(names[*kind], name) == 0)
            return 0;
    return err_set(e, ERR_USAGE, "action must be send, dismiss, close, unclose or note");
}

static bool read_keys(const struct cJSON *list, struct hash_table *keys)
{
    if (!cJSON_IsArray(list))
        return false;
    for (const struct cJSON *key = list->child; key; key = key->next) {
        if (!cJSON_IsString(key))
            return false;
        hash_table_get(keys, key->valuestring, strlen(key->valuestring), 1);
    }
    return true;
}

/* A filter in the body would be left out, and "all" would be more than was meant. */
static int refuse_misplaced(const struct cJSON *body, struct err *e)
{
    for (const struct cJSON *member = body->child; member; member = member->next) {
        enum selection_key key = filter_of_argument(member->string);

        if (key == SELECT_KEYS)
            key = filter_of_option(member->string);
        if (key != SELECT_KEYS && !cJSON_IsNull(member))
            return err_set(e, ERR_USAGE, "a condition belongs in the address, as in ?%s=VALUE",
                           filter_table[key].argument);
    }
    return 0;
}

static int preview_refusals(struct acting *a, struct plan *p, const struct httpd_request *r,
                            const struct cJSON *body, struct json_writer *w, struct err *e)
{
    const char *word = json_doc_text(body, "refusals");
    const struct cJSON *except = json_doc_get(body, "except");
    bool is_all = word && strcmp(word, "all") == 0;
    struct hash_table ticked = {0};
    const struct figures *now = a->site->take(a->site->self);
    LOCAL_LIST_REQUEST request = {0};
    int rc;

    if (list_request_read(&request, a->site, r, LIST_TO_ACT_ON, now->now_ms, e) < 0 ||
        (is_all && refuse_misplaced(body, e) < 0))
        return -1;
    if (except && !cJSON_IsNull(except) && !read_keys(except, &p->excepted))
        return err_set(e, ERR_USAGE, "except must be an array of keys");
    if (!is_all) /* the ticks are from a list, which also takes an order's number */
        store_find_ids(a->site->store, &request.spec.selection, &request.reader.arena);
    p->reader = PREVIEW_FOR_PAGE;
    p->skips_outdated = !cJSON_IsTrue(json_doc_get(body, "with_outdated"));
    if (is_all || read_keys(json_doc_get(body, "refusals"), &ticked))
        rc = plan_refusals(p, a->site->store, &request.spec.selection, is_all ? NULL : &ticked, now,
                           w, e);
    else
        rc = err_set(e, ERR_USAGE, "refusals must be an array of keys, or \"all\"");
    hash_table_release(&ticked);
    return rc;
}

/* An order is named in the body, so a filter in the address can only say the same again. */
static int preview_order(struct acting *a, struct plan *p, const struct httpd_request *r,
                         const struct cJSON *body, struct json_writer *w, struct err *e)
{
    const char *id = json_doc_text(body, "order");
    struct httpd_arguments arguments;

    if (!id || !*id)
        return err_set(e, ERR_USAGE, "order must be the id of an order");
    httpd_arguments(r, &arguments);
    for (size_t i = 0; i < arguments.count; i++) {
        const struct httpd_pair *given = &arguments.items[i];
        enum selection_key key = filter_of_argument(given->name);
        bool is_same_order = key == SELECT_ORDER && strcmp(given->value, id) == 0;

        if (key != SELECT_KEYS && !is_same_order)
            return err_set(e, ERR_USAGE, "%s does not apply to an action on one order",
                           given->name);
    }
    return plan_order(p, a->site->store, id, w, e);
}

static int preview(struct acting *a, const struct httpd_request *r, const struct cJSON *body,
                   struct json_writer *w, struct err *e)
{
    struct plan *p = a->plans;
    char random[16];
    int rc;

    for (size_t i = 0; i < PLANS_MAX; i++)
        p = a->plans[i].made_ms < p->made_ms ? &a->plans[i] : p;
    plan_release(p);
    if (read_kind(json_doc_text(body, "action"), &p->kind, e) < 0)
        return -1;
    if (p->kind == ACTION_SENT || p->kind == ACTION_DISMISSED)
        rc = preview_refusals(a, p, r, body, w, e);
    else
        rc = preview_order(a, p, r, body, w, e);
    if (rc < 0)
        return -1;
    if (getentropy(random, sizeof(random)) < 0)
        return err_set(e, ERR_RUNTIME, "no random token for the preview");
    uuid_text(random, p->token);
    p->made_ms = clock_mono_ms(a->clock);
    json_string(w, "token", p->token);
    json_text(w, "name", operators_name(&a->operators, r));
    return 0;
}

/* ---- the confirmation ---- */

static struct plan *find_plan(struct acting *a, const char *token)
{
    for (struct plan *p = a->plans; token && p < a->plans + PLANS_MAX; p++)
        if (strcmp(p->token, token) == 0 && clock_mono_ms(a->clock) - p->made_ms < PLAN_LASTS_MS)
            return p;
    return NULL;
}

/* NULL if it is missing or blank. */
static const char *text_of(const struct cJSON *body, const char *name)
{
    const char *text = json_doc_text(body, name);

    return text && text[strspn(text, " \t\r\n")] ? text : NULL;
}

static int read_rate(const struct cJSON *body, int64_t *rate, struct err *e)
{
    const struct cJSON *given = json_doc_get(body, "rate");

    *rate = json_doc_integer(given, 0);
    if (given && !cJSON_IsNull(given) && (*rate < 1 || *rate > SENDER_RATE_MAX))
        return err_set(e, ERR_USAGE, "rate must be a whole number from 1 to %d", SENDER_RATE_MAX);
    return 0;
}

/* After a failure the plan stays, so that the operator can shorten a note or wait for a redrive. */
static int confirm(struct acting *a, const struct httpd_request *r, const struct cJSON *body,
                   struct json_writer *w, struct err *e)
{
    const char *name = operators_name(&a->operators, r);
    struct plan *p = find_plan(a, text_of(body, "token"));
    struct action what = {.at_ms = clock_wall_ms(a->clock),
                          .by = name ? name : text_of(body, "name"),
                          .is_name_typed = !name,
                          .note = text_of(body, "note")};

    if (!p)
        return err_set(
            e, ERR_IN_USE,
            "this preview was confirmed already, or has expired; look at the list again");
    if (!what.by)
        return err_set(e, ERR_USAGE, "this needs your name");
    what.kind = p->kind;
    if (action_check(&what, e) < 0 || read_rate(body, &p->rate, e) < 0 ||
        plan_carry_out(p, a->site->store, &a->sender, &what, w, e) < 0)
        return -1;
    plan_release(p);
    return 0;
}

/* ---- stopping ---- */

/* A page that shows an earlier redrive must not stop that of a colleague. */
static int stop(struct acting *a, const struct httpd_request *r, const struct cJSON *body,
                struct json_writer *w, struct err *e)
{
    const char *started = json_doc_text(body, "started");
    int64_t started_ms = 0;

    (void)r;
    if (started && rfc3339_parse(started, strlen(started), &started_ms) < 0)
        return err_set(e, ERR_USAGE, "started must be the time that GET /acting gives");
    acting_poll(a);
    if (!a->sender.pid || (started && started_ms != a->sender.request->at_ms))
        return err_set(e, ERR_IN_USE, "the redrive is no longer running");
    sender_stop(&a->sender);
    sender_put(w, "redrive", &a->sender);
    return 0;
}

/* ---- the routes ---- */

static const struct post {
    const char *path;
    int (*answer)(struct acting *a, const struct httpd_request *r, const struct cJSON *body,
                  struct json_writer *w, struct err *e);
    bool needs_store;
} posts[] = {
    {ACTING_POSTS "preview", preview, true},
    {ACTING_POSTS "confirm", confirm, true},
    {ACTING_POSTS "stop", stop, false},
};

static const struct post *find_post(const char *path)
{
    for (size_t i = 0; i < sizeof(posts) / sizeof(*posts); i++)
        if (strcmp(path, posts[i].path) == 0)
            return &posts[i];
    return NULL;
}

static int status_of(const struct err *e)
{
    if (e->kind == ERR_USAGE)
        return 400;
    return e->kind == ERR_IN_USE ? 409 : 503;
}

void acting_answer_post(struct acting *a, const struct httpd_request *r,
                        struct httpd_answer *answer)
{
    const struct post *post = find_post(r->path);
    struct json_writer w = json_writer_on(&answer->body);
    struct err e = {0};
    struct cJSON *body;

    if (!post) {
        httpd_refuse(answer, 404, "only /acting/preview, /acting/confirm and /acting/stop");
        return;
    }
    if (!operators_admit(&a->operators, r, clock_mono_ms(a->clock), answer))
        return;
    body = json_doc_read(strbuf_text(r->body), r->body->len);
    answer->type = "application/json";
    json_begin_object(&w, NULL);
    if (!cJSON_IsObject(body))
        err_set(&e, ERR_USAGE, "the body must be a JSON object");
    else if (!post->needs_store || plan_catch_up(a->site->store, a->clock, &e) == 0)
        post->answer(a, r, body, &w, &e);
    json_end_object(&w);
    strbuf_addc(&answer->body, '\n');
    if (e.kind != ERR_NONE)
        httpd_refuse(answer, status_of(&e), e.text);
    cJSON_Delete(body);
}

void acting_answer_state(struct acting *a, struct httpd_answer *answer)
{
    struct json_writer w = json_writer_on(&answer->body);

    answer->type = "application/json";
    json_begin_object(&w, NULL);
    json_bool(&w, "is_on", a != NULL);
    if (a)
        sender_put(&w, "redrive", &a->sender);
    json_end_object(&w);
    strbuf_addc(&answer->body, '\n');
}
