/* The result of discovery as text. Names of groups and members come from Kafka and may contain
 * anything: in a value they are quoted, and in a comment they are made printable. */

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/duration.h"
#include "base/json_writer.h"
#include "base/time_units.h"
#include "base/utf8.h"
#include "settings/trace_settings.h"
#include "text/plural.h"
#include "tracker/discover/report.h"
#include "tracker/discover/stages.h"
#include "tracker/trace/topic_name.h"

#define COMMENT_WIDTH    100
#define NAME_MAX_BYTES   80
#define STATUS_MAX_BYTES 200  /* in a list of the settings */
#define LIMITS_MAX_BYTES 3500 /* with one more limit, the setting still takes them */
#define SEEN_TOPICS_MAX  40
#define SEEN_FIELDS_MAX  6
#define SEEN_GROUPS_MAX  10

#define TOPIC_OF_ACTIONS "it is the tracker.actions_topic of a group of trackers"

void discovery_add_name(struct strbuf *out, const char *name)
{
    printable_add(out, name, strlen(name), NAME_MAX_BYTES);
}

/* Appends a text as lines of a comment, broken between words. */
static void add_comment(struct strbuf *yaml, int indent, const char *text)
{
    size_t room = (size_t)(COMMENT_WIDTH - indent - 2);

    while (*text) {
        size_t len = strlen(text);
        const char *space = len > room ? memrchr(text, ' ', room + 1) : NULL;

        len = space ? (size_t)(space - text) : len > room ? strcspn(text, " ") : len;
        strbuf_addf(yaml, "%*s# %.*s\n", indent, "", (int)len, text);
        text += len + (text[len] == ' ');
    }
}

static void add_setting(struct strbuf *yaml, int indent, const char *key, const char *value)
{
    strbuf_addf(yaml, "%*s%s: ", indent, "", key);
    yaml_string(yaml, value);
    strbuf_addc(yaml, '\n');
}

static void add_topic_key(struct strbuf *yaml, const struct found_topic *t)
{
    strbuf_adds(yaml, "    ");
    yaml_string(yaml, t->name);
    strbuf_adds(yaml, ":\n");
}

static void add_place(struct strbuf *out, const struct sample_field *f)
{
    LOCAL_STRBUF path = {0};

    if (*f->path == '/')
        order_path_add(&path, f->path);
    discovery_add_name(out, *f->path == '/' ? strbuf_text(&path) : "the key");
    strbuf_adds(out, f->paths ? " or at another place" : "");
}

const char *discovery_schema_advice(const struct discovery *d, const struct found_topic *t)
{
    if (t->sample.with_schema_id * 2 > t->sample.count)
        return d->has_registry
                   ? "its records name schemas that the registry did not provide; check that "
                     "ORDER_REGISTRY_URL is the registry of this cluster"
                   : "its records need a schema registry; to read them, set ORDER_REGISTRY_URL=URL";
    if (t->sample.with_protobuf * 2 <= t->sample.count)
        return NULL;
    return d->has_descriptor
               ? "its records look like Protobuf, but fit no message in the descriptor file; run "
                 "protoc --include_imports -o FILE on all .proto files"
               : "its records look like Protobuf; to read them, run protoc --include_imports -o "
                 "FILE on their .proto file, and set ORDER_DESCRIPTOR_FILE=FILE";
}

/* ---- topics with orders ---- */

static void add_match(struct strbuf *out, const struct found_topic *t)
{
    strbuf_addf(out, "%zu of %zu records have %s at ", t->match.matched, t->sample.count,
                t->request ? "no order id, but an id" : "the id of an order");
    add_place(out, t->match.field);
    if (t->request)
        strbuf_addf(out, " that %s links to an order id", t->request->name);
}

static bool has_copies(const struct discovery *d, const struct found_topic *t)
{
    for (const struct found_topic *o = d->topics; o < d->topics + d->topic_count; o++)
        for (size_t i = 0; o->is_traced && i < o->sample.origin_count; i++)
            if (strcmp(o->sample.origins[i].topic, t->name) == 0)
                return true;
    return false;
}

static void add_readers(struct strbuf *out, const struct discovery *d, const struct found_topic *t)
{
    size_t count = 0;

    for (const struct found_group *g = d->groups; g < d->groups + d->group_count; g++) {
        if (!discovery_is_service(d, g) || !discovery_group_reads(g->group, t->name))
            continue;
        strbuf_adds(out, count++ ? ", " : " Read by ");
        discovery_add_name(out, g->group->name);
    }
    if (count > 0)
        strbuf_addc(out, '.');
    else if (has_copies(d, t))
        strbuf_adds(out,
                    " Its reader is known only from failed records, and may be a share group.");
    else
        strbuf_adds(out, " No known service reads this topic.");
}

static void add_order_comment(struct strbuf *yaml, const struct discovery *d,
                              const struct found_topic *t)
{
    LOCAL_STRBUF text = {0};

    if (t == d->start) {
        strbuf_adds(&text, "The search began here. The order id is at ");
        add_place(&text, t->match.field);
    } else if (t->model) {
        strbuf_addf(&text, "This topic is empty, so its settings are guessed from %s",
                    t->model->name);
    } else {
        add_match(&text, t);
    }
    if (t->match.evidence == MATCH_BY_TIME)
        strbuf_addf(&text,
                    ". They were written about %.1f s %s their orders, so the ids are unlikely "
                    "to match by chance",
                    (double)llabs(t->match.delay_ms) / 1000,
                    t->match.delay_ms < 0 ? "before" : "after");
    strbuf_addc(&text, '.');
    add_readers(&text, d, t);
    if (discovery_schema_advice(d, t))
        strbuf_addf(&text, " Note that %s.", discovery_schema_advice(d, t));
    if (t->with_several > 0)
        strbuf_addf(&text,
                    " %zu record%s several orders, of which the trace follows only the first.",
                    t->with_several, ONE_OR_MANY(t->with_several, " has", "s have"));
    add_comment(yaml, 4, text.data);
}

/* Appends the comment at the end of the line of a path, if it has one. */
static void add_evidence(struct strbuf *out, const struct discovery *d, const struct found_topic *t,
                         enum order_path path)
{
    static const char *const times[] = {
        [TIME_UNUSED] = "",
        [TIME_IS_OLD] = "  # some events are much older than their records",
        [TIME_IS_ALONE] = "  # Kafka has no timestamps for these records",
        [TIME_AGREES] = "  # it agrees with Kafka's timestamps",
    };

    if (path == ORDER_PATH_TIME)
        strbuf_adds(out, times[t->model ? TIME_UNUSED : t->guess.time.reason]);
    else if (path == ORDER_PATH_NUMBER)
        strbuf_adds(out, "  # each order has one, and can be found by it");
    else if (path == ORDER_PATH_PART && t->part_count > 0)
        strbuf_addf(out, "  # %zu such id%s in %zu order%s", t->part_count, PLURAL_S(t->part_count),
                    t->part_orders, PLURAL_S(t->part_orders));
    else if (path == ORDER_PATH_PART)
        strbuf_adds(out, "  # it ties requests and replies together");
    else if (d->shows_examples && t->guess.examples[path])
        strbuf_addf(out, "  # for example %s", t->guess.examples[path]);
}

static void add_paths(struct strbuf *yaml, const struct discovery *d, const struct found_topic *t)
{
    static const char *const keys[ORDER_PATH_COUNT] = {
        [ORDER_PATH_ID] = "id_path",         [ORDER_PATH_TIME] = "time_path",
        [ORDER_PATH_STATUS] = "status_path", [ORDER_PATH_CUSTOMER] = "customer_path",
        [ORDER_PATH_TOTAL] = "total_path",   [ORDER_PATH_CURRENCY] = "currency_path",
        [ORDER_PATH_PART] = "part_path",     [ORDER_PATH_NUMBER] = "number_path"};
    const struct order_guess *g = &t->guess;

    for (enum order_path path = 0; path < ORDER_PATH_COUNT; path++) {
        if (!*t->paths[path])
            continue;
        strbuf_addf(yaml, "      %s: ", keys[path]);
        yaml_string(yaml, t->paths[path]);
        add_evidence(yaml, d, t, path);
        strbuf_addc(yaml, '\n');
    }
    if (g->piece_price == PIECE_PRICE_YES)
        strbuf_adds(yaml, "      # no total_path: the price is a unit price, since it does not "
                          "grow with the quantity\n");
    if (!*t->paths[ORDER_PATH_TOTAL])
        return;
    if (g->piece_price == PIECE_PRICE_PERHAPS)
        strbuf_adds(yaml, "      # " ORDER_PIECE_HINT "\n");
    if (g->is_in_cents)
        strbuf_adds(yaml, "      total_in_cents: true\n");
    if (g->minor_units)
        add_setting(yaml, 6, "minor_units", g->minor_units);
    if (g->may_be_in_cents)
        strbuf_adds(yaml, "      # " ORDER_CENTS_HINT "\n");
}

static void add_time_doubts(struct strbuf *yaml, const struct found_topic *t)
{
    LOCAL_STRBUF text = {0};

    if (t->guess.time.in_other_zone) {
        strbuf_adds(&text, "Note that ");
        order_detect_add_zone_hint(t->guess.time.in_other_zone, &text);
        strbuf_addc(&text, '.');
    } else if (discovery_lacks_time(t)) {
        strbuf_adds(
            &text,
            "Kafka has no timestamps for these records, and no time of the event was "
            "recognized. Without a time_path, an event gets the time at which the trace reads it.");
    } else if (t->untimed && !t->model) {
        strbuf_addf(&text,
                    "No time_path is set, because the earlier topic %s has none, and both must use "
                    "the same clock.",
                    t->untimed->name);
    }
    add_comment(yaml, 6, strbuf_text(&text));
}

static void add_step_evidence(struct strbuf *text, const struct found_step *s)
{
    strbuf_adds(text, text->len > 0 ? " " : "");
    if (s->go_on == 0)
        strbuf_addf(text, "None of %zu order%s went on after ", s->orders, PLURAL_S(s->orders));
    else
        strbuf_addf(text, "%zu of %zu orders went on after ", s->go_on, s->orders);
    discovery_add_name(text, s->status);
    strbuf_adds(text, s->ending != ENDING_OPEN || s->go_on > 0
                          ? "."
                          : ", but it does not seem to be a final status.");
}

static void add_ending(struct strbuf *yaml, const struct discovery *d, const struct found_topic *t,
                       enum ending ending)
{
    LOCAL_STRBUF list = {0};

    ARRAY_EACH (s, &d->flow.steps) {
        if ((*s)->topic != t || (*s)->ending != ending)
            continue;
        strbuf_adds(&list, list.len > 0 ? ", " : "");
        yaml_string(&list,
                    strlen((*s)->status) > STATUS_MAX_BYTES || strpbrk((*s)->status, ",;|\t\r\n")
                        ? (*s)->label
                        : (*s)->status);
    }
    if (list.len > 0)
        strbuf_addf(yaml, "      %s: [%s]\n", ending_name(ending), list.data);
}

/* `final` switches all known words off, so it is written only where one of them must not finish an
 * order. On the topic of the orders, a cancellation that no order has had yet still does. */
static void add_endings(struct strbuf *yaml, const struct discovery *d, const struct found_topic *t)
{
    LOCAL_STRBUF text = {0};
    bool needs_final = false;

    ARRAY_EACH (item, &d->flow.steps) {
        const struct found_step *s = *item;

        if (s->topic != t || (s->ending == ENDING_OPEN && !status_is_final(s->label)))
            continue;
        needs_final |= s->ending == ENDING_OPEN;
        add_step_evidence(&text, s);
    }
    add_comment(yaml, 6, strbuf_text(&text));
    add_ending(yaml, d, t, ENDING_DONE);
    add_ending(yaml, d, t, ENDING_FAILED);
    if (needs_final)
        strbuf_addf(yaml, "      final: [%s]\n",
                    t == d->start ? "cancelled, canceled, rejected, refunded" : "");
}

static void add_order_topic(struct strbuf *yaml, const struct discovery *d,
                            const struct found_topic *t)
{
    static const char *const formats[] = {[ORDER_BUILTIN] = "builtin",
                                          [ORDER_JSON] = "json",
                                          [ORDER_AVRO] = "avro",
                                          [ORDER_PROTOBUF] = "protobuf",
                                          [ORDER_BYTES] = "bytes"};
    static const char *const silences[] = {
        [SILENCE_ECHO] = "most orders get the same status here after each step",
        [SILENCE_MESSAGES] = "its name or its fields suggest notifications about orders",
        [SILENCE_DETAILS] = "it has no status, and its name suggests details of orders"};

    add_order_comment(yaml, d, t);
    add_topic_key(yaml, t);
    add_setting(yaml, 6, "format", formats[t->guess.format]);
    if (t->message_type && t->guess.format == ORDER_PROTOBUF) {
        add_comment(yaml, 6,
                    "Of all messages in the descriptor file, this one fits the records best.");
        add_setting(yaml, 6, "message_type", t->message_type);
    }
    if (order_kind_has_paths(t->guess.format))
        add_paths(yaml, d, t);
    add_time_doubts(yaml, t);
    if (t->follows)
        add_setting(yaml, 6, "follows", t->follows->name);
    if (t->ignores_zeros)
        strbuf_adds(
            yaml,
            "      ignore_leading_zeros: true  # other topics have the ids with fewer zeros\n");
    if (t->ignores_key)
        strbuf_adds(yaml, "      ignore_key: true  # the keys are not the ids of orders\n");
    if (t->silence != SILENCE_NONE) {
        strbuf_addf(yaml, "      sets_status: false  # %s\n", silences[t->silence]);
        return;
    }
    if (discovery_lacks_status(t))
        add_comment(yaml, 6,
                    "No status was recognized, so the name of the topic is used as the status. To "
                    "choose another status, add \"status: NAME\".");
    add_endings(yaml, d, t);
}

/* ---- limits ---- */

#define LIMIT_MAX_MS (21 * DAY_MS) /* the packages delete an order's lines after 30 days */

/* Returns the next round duration. */
static const char *round_limit(int64_t limit_ms)
{
    static const char *const limits[] = {"5m", "15m", "30m", "1h", "2h",  "4h", "12h",
                                         "1d", "2d",  "4d",  "7d", "14d", "21d"};
    size_t i = 0;
    int64_t ms;

    while (i + 1 < sizeof(limits) / sizeof(limits[0]) &&
           duration_read(limits[i], strlen(limits[i]), &ms) == 0 && ms < limit_ms)
        i++;
    return limits[i];
}

static bool is_open(const struct found_step *s)
{
    return s->ending == ENDING_OPEN && s->topic->silence == SILENCE_NONE && *s->label;
}

static bool is_timed(struct wait_sample waits)
{
    return wait_estimate_ms(waits) > 0 || wait_history_is_short(waits);
}

static bool is_slower(const struct found_step *a, const struct found_step *b)
{
    if (is_timed(a->waits) != is_timed(b->waits))
        return is_timed(a->waits);
    if (wait_history_is_short(a->waits) != wait_history_is_short(b->waits))
        return wait_history_is_short(a->waits);
    return a->wait_ms > b->wait_ms;
}

/* A limit is for a status on all topics, so the slowest of them counts. */
static bool is_slowest(const struct discovery *d, const struct found_step *s)
{
    const struct found_step *slowest = NULL;

    ARRAY_EACH (o, &d->flow.steps)
        if (is_open(*o) && status_is_same((*o)->label, s->label) &&
            (!slowest || is_slower(*o, slowest)))
            slowest = *o;
    return slowest == s;
}

/* One limit ends the monitor's estimates for all statuses. So each open status is in one of these
 * lists: it gets a limit, or the comment says why it gets none. */
enum proposal { PROPOSED, TOO_FEW, TOO_SLOW, NO_ROOM, PROPOSAL_COUNT };

static enum proposal proposal_for(struct wait_sample waits, const struct strbuf *proposed)
{
    if (wait_history_is_short(waits) || WAIT_ESTIMATE_FACTOR * waits.p95_ms > LIMIT_MAX_MS)
        return TOO_SLOW;
    if (wait_estimate_ms(waits) == 0)
        return TOO_FEW;
    return proposed->len < LIMITS_MAX_BYTES ? PROPOSED : NO_ROOM;
}

/* `kind` may be NULL. */
static void add_limit(const struct found_step *s, const char *kind, struct wait_sample waits,
                      struct strbuf lists[PROPOSAL_COUNT])
{
    enum proposal proposal = proposal_for(waits, &lists[PROPOSED]);
    struct strbuf *list = &lists[proposal];

    strbuf_addf(list, "%s%s", list->len > 0 ? ", " : "", s->label);
    if (proposal == PROPOSED)
        strbuf_addf(list, " %s", round_limit(wait_estimate_ms(waits)));
    if (kind)
        strbuf_addf(list, " for %s", kind);
}

static void list_limits(const struct discovery *d, struct strbuf lists[PROPOSAL_COUNT])
{
    ARRAY_EACH (item, &d->flow.steps) {
        const struct found_step *s = *item;

        if (!is_slowest(d, s))
            continue;
        if (!discovery_separates_kinds(d, s)) {
            add_limit(s, NULL, s->waits, lists);
            continue;
        }
        ARRAY_EACH (w, &d->kind_waits)
            if (w->step == s)
                add_limit(s, w->kind, w->sample, lists);
        add_limit(s, "any other kind", (struct wait_sample){0}, lists);
    }
}

static void add_limits(struct strbuf *yaml, const struct discovery *d)
{
    static const char *const reasons[PROPOSAL_COUNT] = {
        [TOO_FEW] = "Too few orders have reached a later status to propose a limit",
        [TOO_SLOW] =
            "The history is too short to propose a limit, or the limit would exceed three weeks,",
        [NO_ROOM] = "The proposed setting below is too long to include a limit",
    };
    struct strbuf lists[PROPOSAL_COUNT] = {0};

    list_limits(d, lists);
    strbuf_addc(yaml, '\n');
    add_comment(
        yaml, 0,
        "Overdue orders raise an alarm only if you set limits in order.overdue_after. The monitor "
        "then stops estimating limits, so an order is never overdue in a status without a limit. A "
        "limit without a status, such as 2d, applies to all other statuses.");
    for (int i = PROPOSED + 1; i < PROPOSAL_COUNT; i++) {
        LOCAL_STRBUF text = {0};

        if (lists[i].len > 0)
            strbuf_addf(&text, "%s for: %s.", reasons[i], lists[i].data);
        add_comment(yaml, 0, strbuf_text(&text));
        strbuf_release(&lists[i]);
    }
    if (lists[PROPOSED].len > 0) {
        add_comment(yaml, 0,
                    "The following limits are at least three times the 95th percentile of the "
                    "waits. To use them, remove the # of the next line.");
        add_setting(yaml, 0, "# order.overdue_after", lists[PROPOSED].data);
    }
    strbuf_release(&lists[PROPOSED]);
}

/* ---- topics of copies ---- */

static void add_copy_topic(struct strbuf *yaml, const struct found_topic *t)
{
    LOCAL_STRBUF text = {0};

    switch (t->evidence) {
    case COPY_BY_HEADERS:
        strbuf_addf(&text, "%zu of %zu records specify their original topic (%s).",
                    t->sample.with_origin, t->sample.count, t->sample.dialect);
        break;
    case COPY_BY_VALUES:
        strbuf_addf(&text, "Its records are copies of the records in %s.",
                    t->source ? t->source->name : "several topics");
        break;
    case COPY_BY_NAME:
        strbuf_adds(&text, t->sample.count || t->problem
                               ? "The role of this topic is guessed from its name."
                               : "This topic is empty, so its role is guessed from its name.");
        break;
    }
    if (t->problem)
        strbuf_addf(&text, " Note that %s.", t->problem);
    if (t->service)
        strbuf_adds(&text, " The service is guessed from the name of the topic.");
    add_comment(yaml, 4, text.data);
    add_topic_key(yaml, t);
    if (t->source)
        add_setting(yaml, 6, "source", t->source->name);
    if (t->service)
        add_setting(yaml, 6, "service", t->service);
}

static size_t count_role(const struct discovery *d, enum topic_role role)
{
    size_t count = 0;

    for (size_t i = 0; i < d->topic_count; i++)
        count += d->topics[i].is_traced && d->topics[i].role == role;
    return count;
}

static void add_copy_topics(struct strbuf *yaml, const struct discovery *d, enum topic_role role,
                            const char *key)
{
    if (count_role(d, role) > 0)
        strbuf_addf(yaml, "  %s:\n", key);
    for (size_t i = 0; i < d->topic_count; i++)
        if (d->topics[i].is_traced && d->topics[i].role == role)
            add_copy_topic(yaml, &d->topics[i]);
}

/* ---- the rest ---- */

static void add_fields(struct strbuf *yaml, const struct discovery *d)
{
    LOCAL_STRBUF setting = {0}, names = {0};

    field_proposal_write(&d->fields, &setting, &names);
    if (setting.len == 0)
        return;
    add_comment(yaml, 0,
                d->keeps_no_values
                    ? "To find orders by these values, remove the # of the next "
                      "line, and set tracker.events_payload to fields."
                    : "The monitor shows these values, also in the web UI, and finds orders by "
                      "them. Remove those that its users must not see.");
    add_setting(yaml, 0, d->keeps_no_values ? "# monitor.fields" : "monitor.fields", setting.data);
}

static void add_kind(struct strbuf *yaml, const struct discovery *d)
{
    if (!d->kind_name)
        return;
    add_comment(yaml, 0,
                "Orders wait for very different times, depending on this field. So each order is "
                "compared with those that have the same value.");
    add_setting(yaml, 0, "order.kind_field", d->kind_name);
}

static void add_ignored_group(struct strbuf *yaml, const struct found_group *g)
{
    LOCAL_STRBUF pattern = {0};

    for (const char *p = g->group->name; *p; p++) {
        if (strchr("*?[\\", *p))
            strbuf_addc(&pattern, '\\');
        strbuf_addc(&pattern, *p);
    }
    strbuf_adds(yaml, "    - ");
    yaml_string(yaml, strbuf_text(&pattern));
    strbuf_addf(yaml, "  # it has no members and is %" PRId64 " day%s behind\n",
                g->behind_ms / DAY_MS, PLURAL_S((size_t)(g->behind_ms / DAY_MS)));
}

/* Of a share group, librdkafka gives only the name. */
static bool hides_its_topics(const struct cluster_group *g)
{
    return g->state != CLUSTER_GROUP_EMPTY && g->commit_count + g->assigned_count == 0;
}

static void add_possible_readers(struct strbuf *yaml, const struct discovery *d)
{
    LOCAL_STRBUF text = {0};
    size_t count = 0;

    for (const struct found_group *g = d->groups; g < d->groups + d->group_count; g++) {
        if (!hides_its_topics(g->group))
            continue;
        if (count < SEEN_GROUPS_MAX) {
            strbuf_adds(&text, count ? ", " : "The topics of ");
            discovery_add_name(&text, g->group->name);
        }
        count++;
    }
    if (count == 0)
        return;
    if (count > SEEN_GROUPS_MAX)
        strbuf_addf(&text, " and %zu more", count - SEEN_GROUPS_MAX);
    strbuf_adds(&text, " cannot be seen. That is usual for a share group, which the trace knows "
                       "only by its dead letters.");
    add_comment(yaml, 2, text.data);
}

static void add_groups(struct strbuf *yaml, const struct discovery *d)
{
    LOCAL_STRBUF text = {0};

    strbuf_addf(&text,
                "Each consumer group that reads one of these topics counts as a service, unless it "
                "is listed here. %zu group%s visible%s. Kafka hides the groups that this user may "
                "not DESCRIBE.",
                d->group_count, ONE_OR_MANY(d->group_count, " was", "s were"),
                d->lacks_groups ? ", but not every broker answered" : "");
    add_comment(yaml, 2, text.data);
    add_possible_readers(yaml, d);
    strbuf_adds(yaml, "  ignore_groups:\n");
    for (const char *const *pattern = discovery_ignored_groups; *pattern; pattern++) {
        strbuf_adds(yaml, "    - ");
        yaml_string(yaml, *pattern);
        strbuf_addc(yaml, '\n');
    }
    for (size_t i = 0; i < d->group_count; i++)
        if (d->groups[i].behind_ms > 0)
            add_ignored_group(yaml, &d->groups[i]);
}

/* A running trace takes up a topic whose name has a word such as retry and the name of a topic with
 * orders. It must not do so where the records have shown that they are no copies of orders. */
static bool has_misleading_name(const struct discovery *d, const struct found_topic *t)
{
    bool has_records = t->sample.count > 0 || t->is_of_actions;

    if (t->is_traced || !has_records || topic_name_hint(t->name) == TOPIC_HINT_NONE)
        return false;
    for (const struct found_topic *o = d->topics; o < d->topics + d->topic_count; o++)
        if (o->is_traced && o->role == TOPIC_ORDERS && topic_name_mentions(t->name, o->name))
            return true;
    return false;
}

static void add_ignored_topics(struct strbuf *yaml, const struct discovery *d)
{
    size_t count = 0;

    for (const struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++) {
        if (!has_misleading_name(d, t))
            continue;
        if (count++ == 0)
            strbuf_adds(yaml, "  # These topics are named like retry or dead letter topics, but "
                              "contain no copies of orders.\n"
                              "  ignore_topics:\n");
        strbuf_adds(yaml, "    - ");
        yaml_string(yaml, t->name);
        strbuf_addc(yaml, '\n');
    }
}

static bool is_empty(const struct found_topic *t)
{
    for (size_t i = 0; i < t->partition_count; i++)
        if (t->ranges[i].high > t->ranges[i].low)
            return false;
    return !t->problem;
}

/* Nothing shows yet whether these topics are for orders, so a running trace looks at them again. */
static void add_empty_topics(struct strbuf *yaml, const struct discovery *d)
{
    size_t count = 0;

    for (const struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++) {
        if (t->is_traced || t->family || !is_empty(t))
            continue;
        if (count++ == 0)
            strbuf_adds(yaml, "  # These topics are empty. The monitor reports one when it has "
                              "records and a service reads it.\n"
                              "  empty_topics:\n");
        strbuf_adds(yaml, "    - ");
        yaml_string(yaml, t->name);
        strbuf_addc(yaml, '\n');
    }
}

/* Appends why a topic is left out. Returns false if there is nothing to say but "no order ids". */
static bool add_doubt(struct strbuf *out, const struct discovery *d, const struct found_topic *t)
{
    if (t->is_of_actions) {
        strbuf_adds(out, TOPIC_OF_ACTIONS);
    } else if (t->problem) {
        strbuf_adds(out, t->problem);
    } else if (t->objection) {
        strbuf_addf(out, "its records have the ids of these orders, but %s%s", t->objection,
                    t->rival ? t->rival->name : "");
    } else if (t->match.evidence == MATCH_TOO_FEW) {
        strbuf_adds(out, "only ");
        add_match(out, t);
    } else if (discovery_schema_advice(d, t)) {
        strbuf_adds(out, discovery_schema_advice(d, t));
    } else if (discovery_start_score(t) > DISCOVERY_WEAK_START) {
        strbuf_adds(out,
                    "it may contain different orders; to begin the search there, set kafka.topic");
    } else {
        return false;
    }
    return true;
}

/* Topics that are left out for the same reason share a comment. */
enum left_out { LEFT_FAMILY, LEFT_BY_CHANCE, LEFT_EMPTY, LEFT_UNRELATED, LEFT_COUNT };

static void add_to_list(struct strbuf lists[LEFT_COUNT], const struct found_topic *t)
{
    static const char *const reasons[LEFT_COUNT] = {
        [LEFT_FAMILY] = "their names belong to another stage, country or shop",
        [LEFT_BY_CHANCE] = "their numbers seem to match the order ids only by chance",
        [LEFT_EMPTY] = "they are empty",
        [LEFT_UNRELATED] = "they contain none of these orders",
    };
    enum left_out why = t->family                              ? LEFT_FAMILY
                        : t->match.evidence == MATCH_BY_CHANCE ? LEFT_BY_CHANCE
                        : t->sample.count == 0                 ? LEFT_EMPTY
                                                               : LEFT_UNRELATED;
    struct strbuf *list = &lists[why];

    if (list->len == 0)
        strbuf_addf(list, TRACE_LEFT_OUT ", because %s: %s", reasons[why], t->name);
    else
        strbuf_addf(list, ", %s", t->name);
    if (why != LEFT_BY_CHANCE)
        return;
    strbuf_adds(list, " (");
    add_place(list, t->match.field);
    strbuf_addc(list, ')');
}

static void add_left_out(struct strbuf *yaml, const struct discovery *d)
{
    struct strbuf lists[LEFT_COUNT] = {0};
    LOCAL_STRBUF comments = {0};

    for (const struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++) {
        LOCAL_STRBUF text = {0};

        if (t->is_traced)
            continue;
        strbuf_addf(&text, TRACE_LEFT_OUT ": %s: ", t->name);
        if (!t->family && add_doubt(&text, d, t)) {
            strbuf_addc(&text, '.');
            add_comment(&comments, 0, text.data);
        } else {
            add_to_list(lists, t);
        }
    }
    for (int i = 0; i < LEFT_COUNT; i++) {
        add_comment(&comments, 0, strbuf_text(&lists[i]));
        strbuf_release(&lists[i]);
    }
    if (comments.len > 0)
        strbuf_addf(yaml, "\n%s", comments.data);
}

bool discovery_has_schemas(const struct discovery *d)
{
    for (size_t i = 0; i < d->topic_count; i++)
        if (d->topics[i].is_traced && order_kind_has_schema(d->topics[i].guess.format))
            return true;
    return false;
}

static bool is_consumer_group(const struct discovery *d, uint32_t code)
{
    for (const struct found_group *g = d->groups; g < d->groups + d->group_count; g++)
        if (sample_code(g->group->name, strlen(g->group->name)) == code)
            return g->group->commit_count + g->group->assigned_count > 0;
    return false;
}

/* Counts the services that only their dead letters name, as the monitor will show them. */
static size_t count_share_groups(const struct discovery *d)
{
    struct hash_table seen = {0};
    size_t count = 0;

    for (const struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++) {
        if (!t->is_traced || t->role != TOPIC_DEAD_LETTER || t->sample.origin_count != 1)
            continue; /* a topic with several origins may name the readers of other topics */
        for (size_t i = 0; i < t->sample.count; i++) {
            uint32_t code = t->sample.records[i].group;

            if (!code || hash_table_find(&seen, &code, sizeof(code)))
                continue;
            hash_table_get(&seen, &code, sizeof(code), 1);
            count += !is_consumer_group(d, code);
        }
    }
    hash_table_release(&seen);
    return count;
}

void discovery_summarize(const struct discovery *d, struct strbuf *out)
{
    size_t orders = count_role(d, TOPIC_ORDERS), retries = count_role(d, TOPIC_RETRY);
    size_t dead = count_role(d, TOPIC_DEAD_LETTER), services = count_share_groups(d);

    for (size_t i = 0; i < d->group_count; i++)
        services += discovery_is_service(d, &d->groups[i]);
    strbuf_addf(out, "%zu topic%s with orders, %zu service%s, ", orders, PLURAL_S(orders), services,
                PLURAL_S(services));
    if (retries > 0)
        strbuf_addf(out, "%zu retry topic%s, ", retries, PLURAL_S(retries));
    strbuf_addf(out, "%zu dead letter topic%s", dead, PLURAL_S(dead));
}

void discovery_print(const struct discovery *d, const char *connection, struct strbuf *yaml)
{
    strbuf_adds(yaml, "# ");
    discovery_summarize(d, yaml);
    strbuf_adds(yaml, "\n# tracker --discover guessed these settings from the records. Check them, "
                      "and correct any\n# that are wrong. docs/guides/trace.md explains them.\n");
    strbuf_adds(yaml, connection);
    add_fields(yaml, d);
    field_proposal_offer(&d->fields, yaml);
    add_kind(yaml, d);
    add_comment(yaml, 0,
                "The monitor warns when orders stop coming, or fail far more often than usual. To "
                "be paged, change warn to crit below: a severe incident is then CRIT.");
    add_setting(yaml, 0, "monitor.incidents", "warn");
    strbuf_adds(yaml,
                "trace:\n"
                "  endings: guessed  # check them with monitor routes\n"
                "  tolerate_skew: true  # with \"follows\", this allows for clocks that differ\n"
                "  topics:\n");
    ARRAY_EACH (t, &d->ranked)
        add_order_topic(yaml, d, *t);
    add_copy_topics(yaml, d, TOPIC_RETRY, "retry_topics");
    add_copy_topics(yaml, d, TOPIC_DEAD_LETTER, "dead_letter_topics");
    add_ignored_topics(yaml, d);
    add_empty_topics(yaml, d);
    add_groups(yaml, d);
    add_limits(yaml, d);
    add_left_out(yaml, d);
}

/* ---- no orders ---- */

static void add_seen(struct strbuf *out, const struct discovery *d, const struct found_topic *t)
{
    const struct sample *s = &t->sample;

    strbuf_addf(out, "  %s: ", t->name);
    if (t->is_of_actions) {
        strbuf_adds(out, TOPIC_OF_ACTIONS "\n");
        return;
    }
    if (t->problem || s->count == 0) {
        strbuf_addf(out, "%s\n", t->problem ? t->problem : "empty");
        return;
    }
    strbuf_addf(out, "%zu record%s read", s->count, PLURAL_S(s->count));
    for (size_t i = 0; i < s->field_count && i < SEEN_FIELDS_MAX; i++) {
        strbuf_adds(out, i ? ", " : ", with ");
        add_place(out, &s->fields[i]);
    }
    if (s->field_count > SEEN_FIELDS_MAX)
        strbuf_adds(out, ", ...");
    if (discovery_schema_advice(d, t))
        strbuf_addf(out, "; %s", discovery_schema_advice(d, t));
    strbuf_addc(out, '\n');
}

void discovery_explain_failure(const struct discovery *d, struct strbuf *out)
{
    strbuf_addf(out, "%zu topic%s visible; Kafka hides those that this user may not DESCRIBE%s\n",
                d->topic_count, ONE_OR_MANY(d->topic_count, " is", "s are"),
                d->topic_count ? ":" : ".");
    for (size_t i = 0; i < d->topic_count && i < SEEN_TOPICS_MAX; i++)
        add_seen(out, d, &d->topics[i]);
    if (d->topic_count > SEEN_TOPICS_MAX)
        strbuf_addf(out, "  and %zu more\n", d->topic_count - SEEN_TOPICS_MAX);
}
