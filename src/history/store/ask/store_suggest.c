/* What a search offers if no order has exactly the id that was typed. */

#include <stdlib.h>
#include <string.h>

#include "base/utf8.h"
#include "history/store/ask/store_candidates.h"

/* ---- similar ids ---- */

static void add_similar(struct candidates *c, const struct typed_id *typed, enum id_meaning best,
                        struct similar_ids *out)
{
    char id[ORDER_ID_SIZE];

    while ((out->count < SIMILAR_IDS_MAX || out->meaning < best) && store_candidates_next(c))
        for (struct order_name name; order_names_next(&c->names, &name);)
            if (name.kind == NAME_ID || name.kind == NAME_CUSTOMER)
                similar_ids_add(out, typed, order_name_copy(&name, id), name.kind == NAME_CUSTOMER);
}

static void find_similar(struct store *s, struct search *out)
{
    LOCAL_CANDIDATES meant = {.store = s}, begun = {.store = s};
    struct typed_id typed;

    typed_id_init(&typed, out->id);
    for (size_t i = 0; i < typed.count; i++)
        store_candidates_ask(&meant, search_word_of_id(WORD_BACKWARDS, typed.readings[i].id.text),
                             typed.readings[i].may_be_ending ? WORD_BEGINS : WORD_IS);
    add_similar(&meant, &typed, ID_MEANT, &out->similar);
    if (typed.count > 0 && out->similar.meaning != ID_MEANT) {
        store_candidates_ask(&begun, search_word_of_id(WORD_OF_ID, out->id), WORD_BEGINS);
        add_similar(&begun, &typed, ID_BEGUN, &out->similar);
    }
    similar_ids_sort(&out->similar);
    typed_id_release(&typed);
}

/* The screen shows recent orders, so the newest come first. */
static void find_shortened(struct store *s, const char *typed, struct similar_ids *out)
{
    struct db_rows rows = db_select(&s->db, "SELECT id FROM order_rows ORDER BY n DESC", );

    while (out->count < SIMILAR_IDS_MAX && db_next(&rows)) {
        const char *id = db_text(&rows);

        if (id && typed_id_shortens(typed, id))
            utf8_copy(out->items[out->count++].id, ORDER_ID_SIZE, id);
    }
}

static void find_example(struct store *s, struct similar_ids *out)
{
    struct db_rows rows = db_select(
        &s->db,
        "SELECT customer FROM (SELECT customer FROM order_rows ORDER BY n DESC LIMIT 1000)"
        " WHERE customer GLOB '*[0-9]*' AND NOT instr(customer, '@') ORDER BY 1 LIMIT 1", );

    if (db_next(&rows))
        utf8_copy(out->example, sizeof(out->example), db_text(&rows));
}

/* ---- parts of names ---- */

static void ask_for_choice(void *self, const struct word_choice *choice)
{
    store_candidates_narrow(self, choice->words, choice->count,
                            choice->may_go_on ? WORD_BEGINS : WORD_IS_FIRST);
}

static void ask_for(struct candidates *c, const struct typed_text *t, bool is_whole)
{
    enum word_match match = is_whole && !t->is_loose ? WORD_IS_FIRST : WORD_BEGINS;

    typed_text_each_choice(t, is_whole, ask_for_choice, c);
    for (size_t i = 0; i < typed_text_spellings(t); i++) {
        const struct folded *compact = &t->compact[i];

        if (compact->len != t->words[i].len)
            store_candidates_ask(c, search_word(WORD_OF_VALUE, compact->text, compact->len), match);
        if (is_whole && compact->len > 0)
            store_candidates_ask(c, search_word(WORD_OF_ID, compact->text, compact->len), WORD_IS);
    }
    if (!is_whole && *t->digits)
        store_candidates_ask(c, search_word_of_id(WORD_BACKWARDS, typed_text_ending(t)), match);
}

static bool is_offered(const struct search *s, const char *id)
{
    for (int i = 0; i < s->similar.count; i++)
        if (!s->similar.items[i].is_customer && strcmp(s->similar.items[i].id, id) == 0)
            return true;
    ARRAY_EACH (story, &s->related) {
        if (story->id && strcmp(story->id, id) == 0)
            return true;
    }
    ARRAY_EACH (match, &s->matches) {
        if (strcmp(match->id, id) == 0)
            return true;
    }
    return false;
}

/* A caller with a common name asks about the order that is stuck, which may be older than those of
 * all her namesakes. */
struct stuck_orders {
    struct order_numbers refused, overdue;
};

static void find_stuck(struct store *s, struct stuck_orders *out)
{
    struct db_rows rows = db_select(&s->db, "SELECT order_n FROM refusal_rows WHERE state < 2", );

    while (db_next(&rows))
        *array_add(&out->refused) = db_int(&rows);
    for (int64_t status = 0; status <= (int64_t)s->catalog->statuses.all.count; status++) {
        if (store_row_of(s, status)->overdue == 0)
            continue;
        rows = db_select(&s->db, "SELECT n FROM order_rows o WHERE status = ? AND " IS_OVERDUE,
                         DB_INT(status));
        while (db_next(&rows))
            *array_add(&out->overdue) = db_int(&rows);
    }
    order_numbers_sort(&out->refused);
    order_numbers_sort(&out->overdue);
}

static void add_matches_among(struct store *s, const struct typed_text *t, struct search_match like,
                              const struct order_numbers *among, struct search *out)
{
    LOCAL_CANDIDATES c = {.store = s, .among = among};
    LOCAL_STRBUF matched = {0};

    if (among && among->count == 0)
        return;
    ask_for(&c, t, like.is_whole);
    while (!out->has_more_matches && store_candidates_next(&c)) {
        if (!typed_text_matches(t, c.names, like.is_whole, &matched) || is_offered(out, c.id))
            continue;
        out->has_more_matches = out->matches.count == SEARCH_MATCHES_MAX;
        if (out->has_more_matches)
            return;
        like.id = arena_strdup(&out->arena, c.id);
        like.names = arena_strdup(&out->arena, matched.data);
        like.since_ms = c.since_ms;
        *array_add(&out->matches) = like;
    }
}

static void add_matches(struct store *s, const struct typed_text *t, bool is_whole,
                        const struct stuck_orders *stuck, struct search *out)
{
    const struct order_numbers *const among[] = {[URGENCY_REFUSED] = &stuck->refused,
                                                 [URGENCY_OVERDUE] = &stuck->overdue,
                                                 [URGENCY_NONE] = NULL};

    if (t->words[SPELLING_TYPED].len < (is_whole ? 1 : TYPED_PART_MIN))
        return;
    for (enum urgency u = URGENCY_REFUSED; u <= URGENCY_NONE; u++)
        add_matches_among(s, t, (struct search_match){.is_whole = is_whole, .urgency = u}, among[u],
                          out);
}

static int best_first(const void *left, const void *right)
{
    const struct search_match *a = left;
    const struct search_match *b = right;

    if (a->is_whole != b->is_whole)
        return b->is_whole - a->is_whole;
    if (a->urgency != b->urgency)
        return COMPARE(a->urgency, b->urgency);
    return a->since_ms != b->since_ms ? COMPARE(b->since_ms, a->since_ms) : strcmp(a->id, b->id);
}

/* Whole words come first, or the Lindbergs would leave no room for Mrs Lin. For the same reason,
 * the text as it was typed comes before its variants. */
static void find_matches(struct store *s, struct search *out)
{
    struct typed_text typed, loose;
    struct stuck_orders stuck = {0};
    bool has_variants;

    find_stuck(s, &stuck);
    typed_text_init(&typed, out->id);
    loose = typed;
    has_variants = typed_text_loosen(&loose);
    add_matches(s, &typed, true, &stuck, out);
    if (has_variants)
        add_matches(s, &loose, true, &stuck, out);
    add_matches(s, &typed, false, &stuck, out);
    if (has_variants)
        add_matches(s, &loose, false, &stuck, out);
    array_sort(&out->matches, best_first);
    free(stuck.refused.items);
    free(stuck.overdue.items);
}

void store_suggest(struct store *s, struct search *out)
{
    if (out->related.count == 0 && typed_id_is_shortened(out->id))
        find_shortened(s, out->id, &out->similar);
    if (out->similar.count > 0)
        return;
    if (out->related.count == 0)
        find_similar(s, out);
    find_matches(s, out);
    if (out->related.count == 0 && out->similar.count == 0 && out->matches.count == 0)
        find_example(s, &out->similar);
}
