/* The copies of an order in a trace: the records on retry and dead letter topics.
 *
 * copy_match.c finds the original of a copy. The copy belongs to the first of these:
 *
 *   - the group in its headers
 *   - the service that the settings or the name of its topic give
 *   - the only reader of the original's topic that also reads the retry topic of its record
 *   - the only service that has committed beyond the original
 *
 * If several have committed, the copy has no owner, and each of them is a suspect. */

#include "story/story_steps.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/same_text.h"
#include "story/copy_match.h"

#define REACH_SHARED   50000 /* facts: the reach of all failures and copies of an order together */
#define SEEN_WITHIN_MS 1000  /* a trace may get a copy so much sooner than the record itself */

static bool is_letter(const struct fact *f)
{
    return f->kind == FACT_COPY && fact_is(f, FACT_IS_REFUSAL);
}

static enum service_state state_by_commit(const struct group *g, const struct fact *f)
{
    return group_state_of(g, f->log, f->offset, f->record_ms);
}

/* ---- whose copy is it? ---- */

static bool has_passed(const struct group *g, const struct fact *copy)
{
    return copy->original && group_reads(g, copy->source) &&
           state_by_commit(g, copy->original) == SERVICE_TAKEN;
}

static bool has_any_passed(const struct groups *groups, const struct fact *copy)
{
    ARRAY_EACH (g, &groups->all) {
        if (has_passed(*g, copy))
            return true;
    }
    return false;
}

/* A service may write the copy before it commits. So while none has committed, all are suspects. */
static bool is_suspect(const struct groups *groups, const struct group *g, const struct fact *copy)
{
    return !copy->owner && group_reads(g, copy->source) &&
           (has_passed(g, copy) ||
            (group_still_reads(g, copy->source) && !has_any_passed(groups, copy)));
}

static const char *only_suspect(const struct groups *groups, const struct fact *copy)
{
    const char *found = NULL;

    ARRAY_EACH (g, &groups->all) {
        if (!is_suspect(groups, *g, copy))
            continue;
        if (found)
            return NULL;
        found = (*g)->name;
    }
    return found;
}

static bool reads_only_copies(const struct catalog *c, const struct group *g)
{
    ARRAY_EACH (t, &g->topics) {
        if (c->topics.all.items[t->topic]->facts.has_orders)
            return false;
    }
    return g->topics.count > 0;
}

/* Spring reads each retry topic in a group of its own, such as stock-retry-2000 for stock. Returns
 * NULL for such a group if its name does not tell the service. */
static const char *service_behind(const struct catalog *c, const struct fact *copy)
{
    const struct group *named = groups_find(&c->groups, copy->group);
    const char *longest = NULL;

    if (named ? !reads_only_copies(c, named) : !strstr(copy->group, "retry"))
        return copy->group;
    ARRAY_EACH (g, &c->groups.all) {
        const char *name = (*g)->name;

        if (group_reads(*g, copy->source) && strncmp(copy->group, name, strlen(name)) == 0 &&
            (!longest || strlen(name) > strlen(longest)))
            longest = name;
    }
    return longest || named ? longest : copy->group;
}

/* Returns the only group that reads both a retry copy and the topic of its original, or NULL. */
static const char *only_reader_of(const struct groups *groups, const struct fact *retry)
{
    const char *found = NULL;

    ARRAY_EACH (g, &groups->all) {
        if (!group_reads(*g, retry->source) || !group_reads(*g, retry->log->topic))
            continue;
        if (found)
            return NULL;
        found = (*g)->name;
    }
    return found;
}

/* A record that has not been on the retry topic may have been refused by any of its readers. */
static const char *retry_reader(const struct story *s, size_t at)
{
    const struct fact *copy = s->facts.items[at];

    if (!is_letter(copy))
        return only_reader_of(&s->catalog->groups, copy);
    STORY_EACH_NEAR (i, s, at) {
        const struct fact *retry = s->facts.items[i];

        if (retry->kind == FACT_COPY && !is_letter(retry) && retry->source == copy->source &&
            retry->record_ms <= copy->record_ms + FACT_SMALL_SKEW_MS)
            return only_reader_of(&s->catalog->groups, retry);
    }
    return NULL;
}

static const char *owner_of(const struct story *s, size_t at)
{
    const struct fact *copy = s->facts.items[at];
    const char *owner = copy->group ? service_behind(s->catalog, copy) : NULL;

    if (!owner)
        owner = fact_service(copy, &s->catalog->topics);
    if (!owner)
        owner = retry_reader(s, at);
    return owner ? owner : only_suspect(&s->catalog->groups, copy);
}

void story_add_owner(const struct story *s, const struct fact *copy, struct strbuf *out)
{
    ARRAY(const char *) names = {0};

    ARRAY_EACH (g, &s->catalog->groups.all) {
        if (is_suspect(&s->catalog->groups, *g, copy))
            *array_add(&names) = (*g)->name;
    }
    array_sort(&names, array_compare_texts);
    ARRAY_EACH (name, &names)
        strbuf_addf(out, "%s%s", name == names.items ? "one of " : ", ", *name);
    if (names.count == 0)
        strbuf_adds(out, copy->owner ? copy->owner : "an unknown service");
    free(names.items);
}

/* ---- what is it a copy of? ---- */

static void find_original(const struct story *s, size_t at)
{
    struct fact *copy = s->facts.items[at];
    const struct copy_clues clues = copy_clues_of(copy, s->catalog);
    const struct copy_match match =
        copy_match_find(s, at - MIN(at, s->reach), MIN(s->facts.count, at + s->reach + 1), &clues);

    copy->original = match.original;
    copy->source = match.topic;
    copy->source_evidence = match.evidence;
    copy->is_matched_by_id = match.is_by_id;
    copy->names_original = match.fit & FITS_PLACE;
}

bool story_is_resend(const struct fact *record, const struct fact *letter)
{
    const struct fact *original = letter->original;

    if (record->kind != FACT_RECORD || record == original)
        return false;
    if (!letter->source || letter->source_evidence == TOPIC_IS_UNPROVED) {
        /* A person has chosen the topic, with --to. */
        if (record->send && action_is_diverted(record->send))
            return story_send_is_of(record->send, letter);
    }
    if (record->log->topic != letter->source)
        return false;
    if (original && (record->log == original->log ? record->offset < original->offset
                                                  : record->record_ms <= original->record_ms))
        return false;
    if (record->send && story_send_is_of(record->send, letter))
        return true;
    /* A service that is behind may refuse a record after that was sent again for another one. */
    if (original && record->first == original->first)
        return true;
    return record->record_ms >= letter->record_ms && record->value &&
           (record->value == letter->value || (original && record->value == original->value));
}

/* Returns a dead letter that the same service has written of the same record before, or NULL. */
static const struct fact *find_earlier_refusal(const struct story *s, size_t at)
{
    const struct fact *copy = s->facts.items[at];

    STORY_EACH_IN_REACH (i, s, at) {
        const struct fact *f = s->facts.items[i];
        bool is_earlier = f->log == copy->log ? f->offset < copy->offset : i < at;

        if (is_earlier && is_letter(f) && f->original == copy->original &&
            same_text_or_none(f->owner, copy->owner))
            return f;
    }
    return NULL;
}

/* The clock of a service may be behind, so its copy may seem older than the repeat that it is of.
 * But that is not so if the trace or a redrive has had the copy before there was a repeat. */
static bool may_follow(const struct story *s, const struct fact *copy, const struct fact *repeat)
{
    const struct partition_log *log = copy->log;
    char place[DISMISSAL_PLACE_SIZE];

    if (repeat->record_ms <= copy->record_ms)
        return true;
    if (repeat->record_ms > MIN(copy->record_ms + FACT_SKEW_MS, copy->line_ms + SEEN_WITHIN_MS))
        return false;
    dismissal_place(place, log->topic->facts.name, log->partition, copy->offset);
    return !repeat->send || !actions_sent(s->catalog->actions, place, repeat->send->at_ms);
}

/* A service that has taken a record may refuse the repeat that a redrive has sent for another one.
 * The redrive runs where the journal is, so its times and those of the lines agree. */
static bool is_repeat_for_another(const struct story *s, const struct fact *copy,
                                  const struct fact *f)
{
    return f->send && f->log->topic == copy->source && f->value == copy->original->value &&
           f->record_ms > copy->record_ms && f->record_ms <= copy->line_ms &&
           f->record_ms <= copy->record_ms + FACT_SMALL_SKEW_MS &&
           !fact_names_place(copy, &s->catalog->topics);
}

/* A service that has refused a record is done with it, so its next copies are of a repeat. They
 * may not say so: they name no place, or the framework has kept the old one in the headers. */
static void move_to_repeat(const struct story *s, size_t at)
{
    struct fact *copy = s->facts.items[at];
    const struct fact *refusal = find_earlier_refusal(s, at);
    struct fact *repeat = NULL;

    STORY_EACH_IN_REACH (i, s, at) {
        struct fact *f = s->facts.items[i];
        bool is_repeat = refusal ? story_is_resend(f, refusal) : is_repeat_for_another(s, copy, f);

        if (!is_repeat || !may_follow(s, copy, f))
            continue;
        if (!repeat || (f->record_ms >= repeat->record_ms && f->record_ms <= copy->record_ms))
            repeat = f;
    }
    if (repeat)
        copy->original = repeat;
}

static void join_resends(const struct story *s, size_t at)
{
    struct fact *letter = s->facts.items[at];

    letter->state = SERVICE_REFUSED;
    STORY_EACH_IN_REACH (i, s, at) {
        struct fact *resent = s->facts.items[i]->first;

        if (!story_is_resend(s->facts.items[i], letter))
            continue;
        letter->state = SERVICE_RESENT;
        if (letter->original && resent != letter->original->first)
            resent->first = letter->original->first;
    }
}

static enum service_state state_of_retry(const struct groups *groups, const struct fact *copy)
{
    ARRAY_EACH (g, &groups->all) {
        if (state_by_commit(*g, copy) == SERVICE_TAKEN)
            return SERVICE_TAKEN;
    }
    return copy->log->is_replaced || copy->offset < copy->log->first ? SERVICE_MISSED
                                                                     : SERVICE_RETRYING;
}

static size_t reach_of(const struct story *s)
{
    size_t count = 1;

    ARRAY_EACH (f, &s->facts)
        count += (*f)->kind == FACT_COPY || fact_is(*f, FACT_IS_REFUSAL);
    return MAX(REACH_SHARED / count, STORY_NEAR);
}

void story_match_copies(struct story *s)
{
    s->reach = reach_of(s);
    for (size_t i = 0; i < s->facts.count; i++)
        if (s->facts.items[i]->kind == FACT_COPY)
            find_original(s, i);
    for (size_t i = 0; i < s->facts.count; i++)
        if (s->facts.items[i]->kind == FACT_COPY)
            s->facts.items[i]->owner = owner_of(s, i);
    for (size_t i = 0; i < s->facts.count; i++) {
        struct fact *copy = s->facts.items[i];

        if (copy->kind != FACT_COPY)
            continue;
        if (copy->original)
            move_to_repeat(s, i);
        if (!is_letter(copy)) {
            copy->state = state_of_retry(&s->catalog->groups, copy);
            continue;
        }
        join_resends(s, i);
        STORY_EACH_IN_REACH (k, s, i)
            s->facts.items[k]->first = s->facts.items[k]->first->first;
    }
    ARRAY_EACH (f, &s->facts) {
        while ((*f)->first != (*f)->first->first)
            (*f)->first = (*f)->first->first;
    }
}

/* ---- the state of a record at a service ---- */

static bool are_of_one_record(const struct fact *a, const struct fact *b)
{
    const struct record_place *x = &a->detail->other;
    const struct record_place *y = &b->detail->other;

    if (a->original || b->original)
        return a->original == b->original;
    return a == b || (a->source && a->source == b->source && x->offset >= 0 &&
                      x->offset == y->offset && x->partition == y->partition);
}

/* Some programs give all copies the time of the original. Then a dead letter is newer than a retry,
 * and a retry that waits is newer than one that is over. */
bool story_is_newest_copy(const struct story *s, size_t copy)
{
    const struct fact *f = s->facts.items[copy];

    STORY_EACH_NEAR (i, s, copy) {
        const struct fact *other = s->facts.items[i];
        int order = COMPARE(other->record_ms, f->record_ms);

        if (other->kind != FACT_COPY || !are_of_one_record(f, other) ||
            !same_text_or_none(f->owner, other->owner))
            continue;
        if (!order)
            order = COMPARE(f->state, other->state);
        if (order ? order > 0 : i > copy)
            return false;
    }
    return true;
}

int story_count_retries(const struct story *s, size_t copy)
{
    const struct fact *f = s->facts.items[copy];
    int count = 0;

    STORY_EACH_NEAR (i, s, copy) {
        const struct fact *other = s->facts.items[i];

        count += other->kind == FACT_COPY && !is_letter(other) && are_of_one_record(f, other) &&
                 same_text_or_none(f->owner, other->owner);
    }
    return count;
}

/* The service's own copy counts before one that it is only suspected of. */
static void take_copies(const struct story *s, size_t record, struct service_view *v)
{
    STORY_EACH_NEAR (i, s, record) {
        const struct fact *copy = s->facts.items[i];
        bool is_own = same_text_or_none(copy->owner, v->name);

        if (copy->original != s->facts.items[record] || !story_is_newest_copy(s, i))
            continue;
        if (!is_own && (v->copy || !v->group || copy->state == SERVICE_TAKEN ||
                        !is_suspect(&s->catalog->groups, v->group, copy)))
            continue;
        v->copy = copy;
        v->retries = story_count_retries(s, i);
    }
    if (v->copy && v->copy->owner && v->copy->state != SERVICE_TAKEN)
        v->state = v->copy->state;
    else if (v->copy && !v->copy->owner && v->state == SERVICE_TAKEN)
        v->state = SERVICE_UNKNOWN;
}

static struct service_view view_of(const struct story *s, size_t record, const char *name)
{
    const struct fact *f = s->facts.items[record];
    struct service_view v = {
        .name = name, .group = groups_find(&s->catalog->groups, name), .state = SERVICE_UNKNOWN};

    if (v.group && group_reads(v.group, f->log->topic))
        v.state = state_by_commit(v.group, f);
    take_copies(s, record, &v);
    return v;
}

static int by_name(const void *a, const void *b)
{
    return strcmp(((const struct service_view *)a)->name, ((const struct service_view *)b)->name);
}

void story_services(const struct story *s, size_t record, struct service_views *out)
{
    const struct fact *f = s->facts.items[record];

    ARRAY_EACH (g, &s->catalog->groups.all) {
        struct service_view v;

        if (!group_reads(*g, f->log->topic))
            continue;
        /* A group that has left the topic is only in the stories of the records that it has had. */
        v = view_of(s, record, (*g)->name);
        if (group_still_reads(*g, f->log->topic) || v.copy || v.state == SERVICE_TAKEN)
            *array_add(out) = v;
    }
    STORY_EACH_NEAR (i, s, record) {
        const struct fact *copy = s->facts.items[i];
        const struct group *g = groups_find(&s->catalog->groups, copy->owner);

        if (copy->original == f && copy->owner && !(g && group_reads(g, f->log->topic)) &&
            !groups_is_ignored(&s->catalog->groups, s->catalog->topics.settings, copy->owner) &&
            story_is_newest_copy(s, i))
            *array_add(out) = view_of(s, record, copy->owner);
    }
    array_sort(out, by_name);
}

bool story_is_stray(const struct story *s, size_t copy)
{
    const struct fact *f = s->facts.items[copy];
    bool has_service = f->owner != NULL;

    if (f->kind != FACT_COPY || !f->refusal || !story_is_newest_copy(s, copy))
        return false;
    ARRAY_EACH (g, &s->catalog->groups.all)
        has_service |= is_suspect(&s->catalog->groups, *g, f);
    return !f->original || !has_service;
}

/* Returns the group that the record was left to: `g` or one that has replaced it, or NULL if all of
 * them had ended before it. */
static const struct group *reader_of(const struct groups *groups, const struct group *g,
                                     const struct fact *record)
{
    for (size_t steps = 0; g && steps < groups->all.count; steps++) {
        if (group_still_reads(g, record->log->topic) || state_by_commit(g, record) == SERVICE_TAKEN)
            return g;
        g = groups_find(groups, g->facts.replaced_by);
    }
    return NULL;
}

bool story_has_taken(const struct story *s, const struct fact *letter, size_t record)
{
    const struct groups *groups = &s->catalog->groups;
    bool is_read = false;

    ARRAY_EACH (g, &groups->all) {
        const struct group *reader;

        if (!group_reads(*g, s->facts.items[record]->log->topic) ||
            !(same_text_or_none(letter->owner, (*g)->name) || is_suspect(groups, *g, letter)))
            continue;
        reader = reader_of(groups, *g, s->facts.items[record]);
        if (reader && view_of(s, record, reader->name).state != SERVICE_TAKEN)
            return false;
        is_read |= reader != NULL;
    }
    return is_read;
}

bool story_follows_owner(const struct story *s, const struct fact *letter)
{
    ARRAY_EACH (g, &s->catalog->groups.all) {
        if ((!letter->owner || strcmp(letter->owner, (*g)->name) == 0) &&
            group_reads(*g, letter->source))
            return true;
    }
    return false;
}
