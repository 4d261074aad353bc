#include "monitor/store/store_failures.h"

#include <stdlib.h>
#include <string.h>

#include "monitor/store/store_internal.h"

#define LONG_FACTS 32
#define KEPT_MAX   1000

struct long_story {
    int64_t order;
    int shops;
    struct story story;
};

void store_failures_release(struct store_failures *f)
{
    ARRAY_EACH (kept, &f->long_stories)
        story_release(&kept->story);
    free(f->long_stories.items);
    story_release(&f->short_story);
    *f = (struct store_failures){.store = f->store};
}

static const struct story *story_of(struct store_failures *f, int64_t order, int *shops)
{
    struct long_story *added;

    ARRAY_EACH (kept, &f->long_stories) {
        if (kept->order == order) {
            *shops = kept->shops;
            return &kept->story;
        }
    }
    story_reset(&f->short_story);
    *shops = store_lines_story(f->store, order, 0, &f->short_story);
    if (f->short_story.facts.count < LONG_FACTS)
        return &f->short_story;
    added = array_add(&f->long_stories);
    *added = (struct long_story){order, *shops, f->short_story};
    f->short_story = (struct story){0};
    return &added->story;
}

static const struct fact *find_in_story(struct store_failures *f, int64_t id, int64_t line)
{
    for (int shop = 0, shops = 1; shop < shops; shop++) {
        const struct story *story = story_of(f, id + shop, &shops);

        ARRAY_EACH (fact, &story->facts) {
            if ((*fact)->line == line && (*fact)->refusal)
                return *fact;
        }
    }
    return NULL;
}

static bool fits(const struct fact *failure, const struct failure_query *q)
{
    const char *service = failure->refusal->service;

    return (!q->group || !service || strcmp(service, q->group) == 0) &&
           (!q->failed_ms || fact_failed_ms(failure) == q->failed_ms);
}

const struct fact *store_failures_find(struct store_failures *f, const struct failure_query *q)
{
    struct store *s = f->store;
    const struct fact *found = NULL;
    struct db_rows rows;

    if (!store_begin(s, false))
        return NULL;
    if (f->data_version != s->data_version || f->long_stories.count >= KEPT_MAX)
        store_failures_release(f);
    f->data_version = s->data_version;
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
        if (found && !fits(found, q))
            found = NULL;
    }
    return db_end(&s->db) ? found : NULL;
}

int store_failures_journal(const struct store_failures *f, const struct fact *fact)
{
    size_t row = (size_t)fact->journal - 1;

    return row < f->store->journal_rows.count ? f->store->journal_rows.items[row].number : 0;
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
