#include "history/store/ask/store_failures.h"

#include <stdlib.h>
#include <string.h>

#include "base/json_doc.h"
#include "base/mem.h"
#include "history/store/ask/store_asker.h"
#include "story/story_actions.h"

#define LONG_FACTS 32
#define KEPT_MAX   1000

struct kept_story {
    int64_t order;
    int shops;
    struct story story;
};

static void free_kept(struct kept_story *kept)
{
    story_release(&kept->story);
    free(kept);
}

/* A story holds its catalog, so the store has another catalog after any write. */
static bool is_current(const struct store_failures *f, const struct kept_story *kept)
{
    return kept->story.catalog == f->store->catalog;
}

void store_failures_reset(struct store_failures *f)
{
    bool is_full = f->stories.count >= KEPT_MAX;
    size_t count = 0;

    ARRAY_EACH (kept, &f->stories) {
        if (!is_full && is_current(f, *kept) && (*kept)->story.facts.count >= LONG_FACTS)
            f->stories.items[count++] = *kept;
        else
            free_kept(*kept);
    }
    f->stories.count = count;
    f->story = NULL;
}

void store_failures_release(struct store_failures *f)
{
    ARRAY_EACH (kept, &f->stories)
        free_kept(*kept);
    free(f->stories.items);
    *f = (struct store_failures){.store = f->store};
}

/* The order 0 has an empty story. */
static const struct story *story_of(struct store_failures *f, int64_t order, int *shops)
{
    struct kept_story *added;

    ARRAY_EACH (kept, &f->stories) {
        if ((*kept)->order == order && is_current(f, *kept)) {
            *shops = (*kept)->shops;
            return &(*kept)->story;
        }
    }
    added = mem_alloc(sizeof(*added));
    added->order = order;
    added->shops = *shops = store_facts_story(f->store, order, 0, &added->story);
    *array_add(&f->stories) = added;
    return &added->story;
}

/* ---- failures that the journal has ---- */

static const struct fact *find_in_story(struct store_failures *f, int64_t id, int64_t line)
{
    for (int shop = 0, shops = 1; shop < shops; shop++) {
        const struct story *story = story_of(f, id + shop, &shops);

        f->story = story;

        ARRAY_EACH (fact, &story->facts) {
            if ((*fact)->line == line && (*fact)->refusal)
                return *fact;
        }
    }
    return NULL;
}

const struct fact *store_failures_find(struct store_failures *f, const struct failure_query *q)
{
    struct store *s = f->store;
    const struct fact *found = NULL;
    struct db_rows rows;

    if (!store_begin(f->store, false))
        return NULL;
    rows =
        db_select(&s->db,
                  q->is_record ? "SELECT order_n, line FROM failures JOIN packs USING (line) WHERE"
                                 " record = ? AND line_ms >= ? ORDER BY line DESC"
                               : "SELECT order_n, line FROM failures JOIN packs USING (line) WHERE"
                                 " letter = ? AND line_ms >= ? ORDER BY line DESC",
                  DB_TEXT(q->place), DB_INT(q->since_ms));
    while (!found && db_next(&rows)) {
        int64_t order = db_int(&rows);

        found = find_in_story(f, order, db_int(&rows));
        if (found && q->accepts && !q->accepts(q->ctx, found))
            found = NULL;
    }
    return db_end(&s->db) ? found : NULL;
}

struct known_failure {
    int64_t refused_ms;
    const char *id;
};

static bool is_known_failure(void *ctx, const struct fact *failure)
{
    const struct known_failure *known = ctx;
    const char *id = failure->refusal->id;

    return fact_failed_ms(failure) == known->refused_ms &&
           (!id || !known->id || strcmp(id, known->id) == 0);
}

const struct fact *store_failures_find_known(struct store_failures *f, const char *place,
                                             bool is_record, int64_t refused_ms, const char *id)
{
    struct known_failure known = {refused_ms, id};

    return store_failures_find(
        f, &(struct failure_query){
               .place = place, .is_record = is_record, .accepts = is_known_failure, .ctx = &known});
}

const struct fact_line *store_failures_read(struct store_failures *f, int64_t line,
                                            struct arena *arena)
{
    const struct fact_line *text;

    if (!store_begin(f->store, false))
        return NULL;
    text = store_read_line(f->store, line, arena);
    return db_end(&f->store->db) ? text : NULL;
}

/* Returns NULL if the journal does not have the value as JSON. */
static struct cJSON *read_value(struct store *s, const struct fact *f)
{
    struct arena arena = {0};
    const struct fact_line *line = store_read_line(s, f->line, &arena);
    struct cJSON *value = NULL;

    if (line && line->parsed.order.kind == JSON_OBJECT)
        value = json_doc_read(line->parsed.order.text, line->parsed.order.len);
    arena_release(&arena);
    return value;
}

static const struct fact *find_only_equal(struct store_failures *f, const struct cJSON *letter)
{
    const struct fact *found = NULL;

    ARRAY_EACH (each, &f->story->facts) {
        const struct fact *record = *each;
        struct cJSON *value;
        bool is_equal;

        if (record->kind != FACT_RECORD ||
            (found && record->value == found->value && record->log == found->log))
            continue;
        value = read_value(f->store, record);
        is_equal = value && json_doc_contains(letter, value);
        cJSON_Delete(value);
        if (is_equal && found)
            return NULL;
        found = is_equal ? record : found;
    }
    return found;
}

const struct fact *store_failures_find_equal(struct store_failures *f, const struct fact *failure)
{
    const struct fact *found = NULL;
    struct cJSON *letter;

    if (!failure || f->story->facts.count > STORY_NEAR)
        return NULL;
    if (failure->source_evidence != TOPIC_IS_UNPROVED && !failure->refusal->lacks_original)
        return NULL;
    letter = read_value(f->store, failure);
    if (letter)
        found = find_only_equal(f, letter);
    cJSON_Delete(letter);
    /* Only a send of the record that the story has guessed would close the refusal. */
    if (failure->source_evidence != TOPIC_IS_UNPROVED && found != failure->original)
        return NULL;
    return found && found->log->topic == failure->source ? found : NULL;
}

bool store_failures_is_replaced(struct store_failures *f, const struct refusal *r)
{
    struct store *s = f->store;
    bool is_replaced;

    if (!store_begin(s, false))
        return false;
    is_replaced = db_number(&s->db,
                            "SELECT 1 FROM failures own CROSS JOIN failures later USING (letter)"
                            " WHERE own.line = ? AND later.line_ms > own.line_ms"
                            " AND later.kind = own.kind AND later.value != own.value",
                            DB_INT(r->line));
    return db_end(&s->db) && is_replaced;
}

/* ---- what a trace has read at a place ---- */

static bool read_record_from(struct store *s, const struct partition_log *log, int64_t offset,
                             struct stored_record *out)
{
    LOCAL_RECORDS records = {s, log->number, .from = offset, .to = INT64_MAX};
    const struct stored_record *r = offset_index_next(&records);

    if (r)
        *out = *r;
    return r != NULL;
}

static bool is_of_other_order(struct store *s, const struct stored_record *record, const char *id)
{
    char key[ORDER_ID_SIZE];

    if (!id || !record->order)
        return false;
    fact_key_of(key, id);
    /* The key of a record without an id begins with a blank. */
    return db_number(&s->db, "SELECT 1 FROM ids WHERE n = ? AND key != ? AND key NOT LIKE ' %'",
                     DB_INT(record->order), DB_TEXT(key));
}

/* A record that is younger than the dead letter belongs to a later topic of the same name. */
static enum place_evidence look_in_log(struct store *s, const struct partition_log *log,
                                       int64_t offset, int64_t written_ms, const char *id)
{
    struct stored_record after, before;
    int64_t before_offset;

    if (!read_record_from(s, log, offset, &after))
        return PLACE_IS_UNKNOWN;
    if (after.offset == offset) {
        if (log->is_replaced || after.record_ms > written_ms)
            return PLACE_IS_UNKNOWN;
        return is_of_other_order(s, &after, id) ? PLACE_HAS_RECORD : PLACE_IS_UNKNOWN;
    }
    before_offset = after.offset - after.skipped - 1;
    if (before_offset < 0 || before_offset >= offset)
        return PLACE_IS_UNKNOWN;
    if (!read_record_from(s, log, before_offset, &before) || before.offset != before_offset)
        return PLACE_IS_UNKNOWN;
    return before.record_ms <= written_ms + FACT_SMALL_SKEW_MS ? PLACE_IS_EMPTY : PLACE_IS_UNKNOWN;
}

/* The latest epoch that knows anything about the place counts. */
static enum place_evidence look_in_topic(struct store *s, struct record_place place,
                                         int64_t written_ms, const char *id)
{
    const struct topic *topic = topics_find(&s->catalog->topics, place.topic);
    enum place_evidence found = PLACE_IS_UNKNOWN;
    int32_t epoch = -1;

    if (!topic || !topic->facts.has_orders)
        return PLACE_IS_UNKNOWN;
    ARRAY_EACH (log, &topic->logs) {
        enum place_evidence here;

        if ((*log)->partition != place.partition || (*log)->epoch < epoch)
            continue;
        here = look_in_log(s, *log, place.offset, written_ms, id);
        if (here == PLACE_IS_UNKNOWN)
            continue;
        found = here;
        epoch = (*log)->epoch;
    }
    return found;
}

enum place_evidence store_failures_look_at(struct store_failures *f, const char *place,
                                           int64_t written_ms, const char *id)
{
    char topic[DISMISSAL_PLACE_SIZE];
    struct record_place at = record_place_read(place, topic);
    enum place_evidence found;

    if (!at.topic || !store_begin(f->store, false))
        return PLACE_IS_UNKNOWN;
    found = look_in_topic(f->store, at, written_ms, id);
    return db_end(&f->store->db) ? found : PLACE_IS_UNKNOWN;
}

enum place_evidence store_failures_place_of(struct store_failures *f, const struct refusal *r)
{
    if (r->record.topic)
        return PLACE_IS_UNKNOWN;
    return store_failures_look_at(f, r->origin, r->refused_ms, r->id);
}

/* ---- the order of a dead letter that the journal lacks ---- */

static int64_t number_of(struct store *s, const char *id)
{
    char key[ORDER_ID_SIZE];

    if (!id)
        return 0;
    fact_key_of(key, id);
    return store_ids_find(s, key);
}

static bool has_topic_of(const struct story *story, const char *place)
{
    ARRAY_EACH (each, &story->facts) {
        if (action_place_is_on(place, fact_place(*each).topic))
            return true;
    }
    return false;
}

bool store_failures_is_order_closed(struct store_failures *f, const char *id, const char *place)
{
    struct store *s = f->store;
    bool is_closed = false;
    int64_t order;

    if (!actions_of_order(store_actions(s), id) || !store_begin(f->store, false))
        return false;
    order = number_of(s, id);
    if (!order)
        is_closed = story_closing(&(struct story){.catalog = s->catalog, .id = id}) != NULL;
    for (int shop = 0, shops = 1; order && shop < shops; shop++) {
        const struct story *story = story_of(f, order + shop, &shops);

        if (has_topic_of(story, place)) {
            is_closed = story_closing(story) != NULL;
            break;
        }
        is_closed |= story->facts.count > 0 && story_closing(story);
    }
    db_end(&s->db);
    return is_closed;
}

void store_failures_visit_order(struct store_failures *f, const char *id,
                                void (*visit)(void *ctx, const struct story *story), void *ctx)
{
    int64_t order;

    if (!store_begin(f->store, false))
        return;
    order = number_of(f->store, id);
    for (int shop = 0, shops = 1; order && shop < shops; shop++)
        visit(ctx, story_of(f, order + shop, &shops));
    db_end(&f->store->db);
}

static bool has_fact_at(const struct story *story, struct record_place place,
                        bool (*accepts)(void *ctx, const struct fact *line), void *ctx)
{
    ARRAY_EACH (fact, &story->facts) {
        const struct record_place at = fact_place(*fact);

        if (at.offset == place.offset && at.partition == place.partition &&
            strcmp(at.topic, place.topic) == 0 && (!accepts || accepts(ctx, *fact)))
            return true;
    }
    return false;
}

bool store_failures_has_record(struct store_failures *f, const char *id, struct record_place place,
                               bool (*accepts)(void *ctx, const struct fact *line), void *ctx)
{
    bool has = false;
    int64_t order;

    if (!store_begin(f->store, false))
        return false;
    order = number_of(f->store, id);
    for (int shop = 0, shops = 1; order && shop < shops; shop++)
        has |= has_fact_at(story_of(f, order + shop, &shops), place, accepts, ctx);
    return db_end(&f->store->db) && has;
}

struct copy_match store_failures_match(struct store_failures *f, struct copy_clues clues,
                                       const struct letter_names *names)
{
    struct store *s = f->store;
    struct copy_match match = {.evidence = TOPIC_IS_GUESSED};
    const struct story *story;
    int shops;

    if (!store_begin(f->store, false))
        return match;
    clues.named = topics_find(&s->catalog->topics, names->topic);
    clues.source = topics_find(&s->catalog->topics, names->source);
    clues.service = groups_find(&s->catalog->groups, names->service);
    story = story_of(f, number_of(s, names->id), &shops);
    match = copy_match_find(story, 0, story->facts.count, &clues);
    if (names->topic && match.original && !copy_match_is_only(story, &clues, &match))
        match.original = NULL;
    db_end(&s->db);
    return match;
}

/* ---- all records of a topic ---- */

void store_failures_visit_records(struct store_failures *f, const char *topic,
                                  void (*visit)(void *ctx, const struct fact *record), void *ctx)
{
    struct store *s = f->store;
    struct arena arena = {0};
    const struct topic *wanted;
    struct db_rows rows;

    if (!store_begin(s, false))
        return;
    wanted = topics_find(&s->catalog->topics, topic);
    rows = db_select(&s->db, "SELECT facts FROM packs", );
    while (wanted && db_next(&rows)) {
        struct pack_reader pack = store_facts_open(s, &rows, &arena);

        for (const struct fact *record; (record = store_facts_next(&pack));)
            if (record->log->topic == wanted && record->kind != FACT_COPY && record->key)
                visit(ctx, record);
        arena_reset(&arena);
    }
    db_end(&s->db);
    arena_release(&arena);
}
