#include "actions/preview.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/rfc3339.h"
#include "base/time_units.h"
#include "base/utf8.h"
#include "text/format.h"
#include "text/money.h"
#include "text/plural.h"

#define NAMED_MAX        10
#define FILTERED_IDS_MAX 3 /* more would make a long command */

/* ---- counting ---- */

/* Returns false if it has had this name in this scope before. What has no name is always new. */
static bool see(struct preview *p, char kind, const char *scope, const char *name)
{
    size_t count = p->seen.count;
    LOCAL_STRBUF key = {0};

    if (!name)
        return true;
    strbuf_addf(&key, "%c%s\n%s", kind, scope, name);
    hash_table_get(&p->seen, key.data, key.len, 1);
    return p->seen.count > count;
}

static struct preview_topic *find_topic(const struct preview *p, const char *name)
{
    ARRAY_EACH (t, &p->topics) {
        if (strcmp(t->name, name) == 0)
            return t;
    }
    return NULL;
}

static void add_order(struct preview *p, struct preview_topic *t, const struct refusal *r)
{
    t->orders++;
    money_sum_add(&t->value, money_of(r->total, r->currency), &p->arena);
}

static void add_record(struct preview *p, const struct refusal *r)
{
    const char *name = r->topic ? r->topic : "";
    struct preview_topic *t = find_topic(p, name);

    if (!t) {
        t = array_add(&p->topics);
        t->name = arena_strdup(&p->arena, name);
    }
    if (!see(p, 'r', "", r->origin))
        return;
    if (p->records++ == 0 || r->refused_ms < p->first_refused_ms)
        p->first_refused_ms = r->refused_ms;
    if (p->first_ids.count <= FILTERED_IDS_MAX)
        trace_names_add_once(&p->first_ids, r->id ? r->id : "");
    t->records++;
    if (see(p, 'o', name, r->id))
        add_order(p, t, r);
}

static void add_to_list(struct preview_list *list, const struct refusal *r)
{
    char place[DISMISSAL_PLACE_SIZE];
    LOCAL_STRBUF line = {0};

    if (list->count++ >= NAMED_MAX)
        return;
    strbuf_addf(&line, "    %s  %.100s%s%s", refusal_position(r, place), r->id ? r->id : "-",
                *r->status ? "  " : "", r->status);
    printable_adds(&list->names, line.data);
    strbuf_addc(&list->names, '\n');
}

/* For a dead letter that is not exact. */
static enum preview_remark remark_about_letter(const struct refusal *r)
{
    if (r->likeness == LETTER_UNCOMPARED)
        return REMARK_UNCOMPARED;
    if (r->lacks_original)
        return REMARK_DIFFERS;
    return r->likeness == LETTER_DIFFERS ? REMARK_MAY_BE_REPLACED : REMARK_MAY_BE_LEFT;
}

void preview_add(struct preview *p, const struct refusal *r, enum preview_fate fate)
{
    p->counts[fate]++;
    if (fate == PREVIEW_SEND)
        add_record(p, r);
    if (fate == PREVIEW_OUTDATED || (fate == PREVIEW_SEND && r->outdated_ms))
        add_to_list(&p->lists[REMARK_OUTDATED], r);
    if (fate == PREVIEW_SEND && r->topic_evidence == TOPIC_IS_GUESSED)
        add_to_list(&p->lists[REMARK_GUESSED_TOPIC], r);
    if (fate == PREVIEW_HELD_BACK)
        add_to_list(&p->held_back[r->objection], r);
    if (fate == PREVIEW_SEND && r->likeness != LETTER_EXACT)
        add_to_list(&p->lists[remark_about_letter(r)], r);
    if (fate == PREVIEW_SEND && r->is_letter_replaced)
        add_to_list(&p->lists[REMARK_REPLACED], r);
    if (fate == PREVIEW_NO_RECORD)
        add_to_list(&p->lists[REMARK_NO_RECORD], r);
    if (fate == PREVIEW_RESENT && r->state == REFUSAL_SENT_AGAIN) {
        p->resent_ms = MAX(p->resent_ms, r->resent_ms);
        if (r->service)
            trace_names_add_once(&p->awaited, r->service);
    }
}

enum preview_fate preview_fate_of(const struct refusal *r, bool skips_outdated)
{
    if (refusal_is_processed(r))
        return PREVIEW_CLOSED;
    if (r->state != REFUSAL_REFUSED)
        return r->state == REFUSAL_DISMISSED ? PREVIEW_DISMISSED : PREVIEW_RESENT;
    if (skips_outdated && r->outdated_ms)
        return PREVIEW_OUTDATED;
    if (!r->dead_letter.topic)
        return PREVIEW_NO_LETTER;
    if (r->objection)
        return PREVIEW_HELD_BACK;
    return r->likeness == LETTER_NO_RECORD && r->lacks_original ? PREVIEW_NO_RECORD : PREVIEW_SEND;
}

void preview_release(struct preview *p)
{
    free(p->topics.items);
    for (int i = 0; i < PREVIEW_REMARKS; i++)
        strbuf_release(&p->lists[i].names);
    for (int i = 0; i < OBJECTIONS; i++)
        strbuf_release(&p->held_back[i].names);
    trace_names_release(&p->awaited);
    trace_names_release(&p->first_ids);
    hash_table_release(&p->seen);
    arena_release(&p->arena);
    *p = (struct preview){0};
}

/* ---- in words ---- */

/* A journal line and its dead letter may differ in their times, so the filter has a margin. */
void preview_add_filters(const struct preview *p, struct strbuf *out)
{
    const struct trace_names *ids = &p->first_ids;
    struct selection orders = {0};
    char after[RFC3339_SIZE];

    if (ids->count <= FILTERED_IDS_MAX && !trace_names_has(ids, "")) {
        orders.values[SELECT_ORDER] =
            (struct selection_values){(const char *const *)ids->items, ids->count};
        selection_add_options(&orders, out);
    } else if (p->first_refused_ms > 0) {
        rfc3339_format(p->first_refused_ms - MINUTE_MS, after);
        strbuf_addf(out, " --after %.16sZ", after);
    }
}

static struct text_buffer counted(int64_t count, const char *noun)
{
    return format_text("%" PRId64 " %s%s", count, noun, PLURAL_S(count));
}

static void write_names(const char *before, const struct trace_names *names, struct strbuf *out)
{
    ARRAY_EACH (name, names) {
        strbuf_adds(out, name == names->items ? before : ", ");
        printable_adds(out, *name);
    }
}

static void write_records(const struct preview_topic *t, struct strbuf *out)
{
    int64_t without_total = t->orders;

    strbuf_addf(out, "%s of %s", counted(t->records, "record").text,
                counted(t->orders, "order").text);
    MONEY_EACH (m, &t->value) {
        strbuf_adds(out, m == money_sum_first(&t->value) ? " (" : ", ");
        printable_adds(out, money_text(money_total(m), m->currency).text);
        without_total -= m->orders;
    }
    if (t->value.count > 0 && without_total > 0)
        strbuf_addf(out, "; %" PRId64 " without a known total", without_total);
    strbuf_addf(out, "%s would go to ", t->value.count > 0 ? ")" : "");
    printable_adds(out, *t->name ? t->name : "a topic that the journal does not name");
    strbuf_addc(out, '\n');
}

static void write_resent(const struct preview *p, const char *would_be, int64_t now_ms,
                         struct strbuf *out)
{
    int64_t count = p->counts[PREVIEW_RESENT];

    strbuf_addf(out, "%s %sleft out: the record%s sent again already",
                counted(count, "dead letter").text, would_be, ONE_OR_MANY(count, " is", "s are"));
    if (p->resent_ms)
        strbuf_addf(out, " (%s%s ago)", ONE_OR_MANY(count, "", "the latest "),
                    format_wait(MAX(now_ms - p->resent_ms, 0)).text);
    write_names(ONE_OR_MANY(count, ", and waits for ", ", and wait for "), &p->awaited, out);
    strbuf_addc(out, '\n');
}

static void write_list(const struct preview_list *list, struct strbuf *out)
{
    strbuf_adds(out, strbuf_text(&list->names));
    if (list->count > NAMED_MAX)
        strbuf_addf(out, "    and %" PRId64 " more\n", list->count - NAMED_MAX);
}

static void write_outdated(const struct preview *p, const char *would_be, struct strbuf *out)
{
    static const struct {
        const char *to_leave, *to_send;
    } ways[] = {
        [PREVIEW_FOR_COMMAND] =
            {"--skip-outdated leaves such events out",
             "send them with --send outdated instead, or dismiss them with monitor "
             "--dismiss --order ID"},
        [PREVIEW_FOR_SCREEN] = {"[Tab] leaves such events out",
                                "press [Tab] to send them too, or dismiss them"},
        [PREVIEW_FOR_PAGE] = {"untick the box below to leave such events out",
                              "tick the box below to send them too, or dismiss them"},
    };
    const struct preview_list *list = &p->lists[REMARK_OUTDATED];
    bool are_left = p->counts[PREVIEW_OUTDATED] > 0;

    strbuf_addf(out, "%s %s%s: the order has moved on since",
                counted(list->count, "outdated event").text, would_be,
                are_left ? "left out" : "sent");
    if (!are_left)
        strbuf_addf(out, "; %s", ways[p->reader].to_leave);
    strbuf_addc(out, '\n');
    write_list(list, out);
    if (are_left)
        strbuf_addf(out, "    such events stay open: %s\n", ways[p->reader].to_send);
}

static void write_lists(const struct preview *p, const char *would_be, struct strbuf *out)
{
    static const struct {
        const char *noun, *verb, *why;
    } texts[PREVIEW_REMARKS] = {
        [REMARK_GUESSED_TOPIC] =
            {"dead letter", "sent to a topic that is a guess",
             "the dead letter names no topic, and no journal has a record of its order, so the "
             "topic is guessed from the settings or the name of the dead letter topic"},
        [REMARK_UNCOMPARED] = {"dead letter", "sent unchecked",
                               "the journal does not have the refused record to compare with"},
        [REMARK_DIFFERS] = {"dead letter", "sent instead of the original",
                            "the value differs from the refused record, which is gone or cannot be "
                            "distinguished from other records of the order"},
        [REMARK_REPLACED] = {"dead letter", "replaced by the original", "the value differs"},
        [REMARK_MAY_BE_REPLACED] = {"dead letter", "replaced by the original",
                                    "the value differs from the refused record. If the redrive "
                                    "cannot get the original any more, it sends the dead letter"},
        [REMARK_MAY_BE_LEFT] = {"dead letter", "replaced by the original",
                                "the format or the status differs from the refused record. If the "
                                "redrive cannot get the original any more, it sends nothing"},
        [REMARK_NO_RECORD] =
            {"dead letter", "left out",
             "the format, order or status differs from the refused record, which "
             "is gone or cannot be distinguished from other records of the order; producer "
             "--redrive --as-is sends such dead letters"},
    };

    for (int i = 0; i < PREVIEW_REMARKS; i++) {
        const struct preview_list *list = &p->lists[i];

        if (list->count == 0 || !texts[i].noun)
            continue;
        strbuf_addf(out, "%s %s%s: %s\n", counted(list->count, texts[i].noun).text, would_be,
                    texts[i].verb, texts[i].why);
        write_list(list, out);
    }
}

static void write_fates(const struct preview *p, const char *would_be, int64_t now_ms,
                        struct strbuf *out)
{
    static const struct {
        enum preview_fate fate;
        const char *noun, *why;
    } remarks[] = {
        {PREVIEW_DISMISSED, "dismissed dead letter", ""},
        {PREVIEW_CLOSED, "closed dead letter",
         ": the service has since taken the record, or a correction of it"},
        {PREVIEW_NO_LETTER, "refusal",
         ": Kafka has no dead letter; producer --redrive --from-journal sends the journal's "
         "copy"},
    };

    for (size_t i = 0; i < sizeof(remarks) / sizeof(*remarks); i++)
        if (p->counts[remarks[i].fate] > 0)
            strbuf_addf(out, "%s %sleft out%s\n",
                        counted(p->counts[remarks[i].fate], remarks[i].noun).text, would_be,
                        remarks[i].why);
    if (p->counts[PREVIEW_RESENT] > 0)
        write_resent(p, would_be, now_ms, out);
}

static void write_remarks(const struct preview *p, const char *would_be, int64_t now_ms,
                          struct strbuf *out)
{
    write_fates(p, would_be, now_ms, out);
    if (p->lists[REMARK_OUTDATED].count > 0)
        write_outdated(p, would_be, out);
    write_lists(p, would_be, out);
}

static void write_held_back(const struct preview *p, const char *prefix, const char *would_be,
                            struct strbuf *out)
{
    for (enum objection o = 0; o < OBJECTIONS; o++) {
        const struct preview_list *list = &p->held_back[o];

        if (list->count == 0)
            continue;
        strbuf_addf(out, "%s%s %sheld back: %s\n", prefix, counted(list->count, "refusal").text,
                    would_be, objection_reason(o));
        write_list(list, out);
        strbuf_addf(out, "    such refusals stay open: %s\n", objection_way_out(o));
    }
}

void preview_write_held_back(const struct preview *p, const char *prefix, struct strbuf *out)
{
    write_held_back(p, prefix, "", out);
}

void preview_write_doubts(const struct refusal *const *refusals, size_t count,
                          const struct service_summary *services, const char *indent,
                          struct strbuf *out)
{
    LOCAL_DOUBT_FACTS facts = {0};
    LOCAL_DOUBTS doubts = {0};

    doubt_facts_add_services(&facts, services);
    for (size_t i = 0; i < count; i++)
        if (preview_fate_of(refusals[i], true) == PREVIEW_SEND)
            doubts_add(&doubts, &facts, refusals[i], 0);
    doubts_write(&doubts, &facts, indent, out);
}

void preview_write_topics(const struct preview *p, struct strbuf *out)
{
    if (p->topics.count > 0 && p->broker) {
        strbuf_adds(out, "the broker is ");
        printable_adds(out, p->broker);
        strbuf_addc(out, '\n');
    }
    ARRAY_EACH (t, &p->topics) {
        write_records(t, out);
        if (!p->knows_readers)
            strbuf_adds(out, "    any other group that reads this topic would get them, too\n");
    }
}

void preview_write(const struct preview *p, int64_t now_ms, struct strbuf *out)
{
    preview_write_topics(p, out);
    write_held_back(p, "", "would be ", out);
    write_remarks(p, "would be ", now_ms, out);
}

void preview_write_sent_first(const struct preview *p, int64_t now_ms, struct strbuf *out)
{
    bool leaves_outdated = p->counts[PREVIEW_OUTDATED] > 0;

    if (p->lists[REMARK_OUTDATED].count > 0 && !leaves_outdated)
        write_outdated(p, "would be ", out);
    write_lists(p, "would be ", out);
    write_fates(p, "would be ", now_ms, out);
    write_held_back(p, "", "would be ", out);
    if (leaves_outdated)
        write_outdated(p, "would be ", out);
}

void preview_write_done(const struct preview *p, int64_t now_ms, struct strbuf *out)
{
    write_remarks(p, "", now_ms, out);
}
