#include "history/store/tables/fact_pack.h"

#include <math.h>
#include <stdckdint.h>
#include <string.h>

static const size_t text_members[FACT_TEXTS] = {
    offsetof(struct fact, part),  offsetof(struct fact, customer), offsetof(struct fact, currency),
    offsetof(struct fact, names), offsetof(struct fact, group),
};

/* A packed fact begins with the set of the optional parts that follow. */
enum {
    HAS_FIRST = 1 << 0,
    HAS_DETAIL = 1 << 1,
    NEW_KEY = 1 << 2,
    NEW_TOTAL = 1 << 3,
    HAS_EVENT = 1 << 4,
    NEW_TEXT = 1 << 5, /* and one more bit for each further text */
};

static const char *text_of(const struct fact *f, size_t i)
{
    return *(const char *const *)((const char *)f + text_members[i]);
}

static int parts_of(const struct fact_pack *pack, const struct fact *f)
{
    bool is_same_total = f->total == pack->total || (isnan(f->total) && isnan(pack->total));
    int parts = (f->first_ms ? HAS_FIRST : 0) | (f->detail ? HAS_DETAIL : 0) |
                (f->key != pack->key ? NEW_KEY : 0) | (is_same_total ? 0 : NEW_TOTAL);

    if (f->event)
        parts |= HAS_EVENT;
    for (size_t i = 0; i < FACT_TEXTS; i++) {
        const char *before = pack->texts[i] ? pack->bytes.data + pack->texts[i] : NULL;
        const char *text = text_of(f, i);

        if (text && before ? strcmp(text, before) != 0 : text != before)
            parts |= NEW_TEXT << i;
    }
    return parts;
}

static void pack_detail(struct strbuf *out, const struct fact_detail *d)
{
    pack_text(out, d->error);
    pack_text(out, d->error_class);
    pack_text(out, d->summary);
    pack_text(out, d->masked);
    pack_text(out, d->other.topic);
    PACK_NUMBERS(out, d->other.partition, d->other.offset);
    pack_text(out, d->source);
    pack_text(out, d->service);
    PACK_NUMBERS(out, d->since_ms, d->until_ms, d->next_attempt_ms, d->kafka_ms);
}

static const struct fact_detail *unpack_detail(struct unpacker *u, struct arena *arena)
{
    struct fact_detail *d = arena_alloc(arena, sizeof(*d));

    d->error = unpack_text(u, NULL);
    d->error_class = unpack_text(u, NULL);
    d->summary = unpack_text(u, NULL);
    d->masked = unpack_text(u, NULL);
    d->other.topic = unpack_text(u, NULL);
    d->other.partition = unpack_number(u);
    d->other.offset = unpack_number(u);
    d->source = unpack_text(u, NULL);
    d->service = unpack_text(u, NULL);
    d->since_ms = unpack_number(u);
    d->until_ms = unpack_number(u);
    d->next_attempt_ms = unpack_number(u);
    d->kafka_ms = unpack_number(u);
    return d;
}

void fact_pack_add(struct fact_pack *pack, const struct fact *f)
{
    struct strbuf *out = &pack->bytes;
    int parts = parts_of(pack, f);

    PACK_NUMBERS(out, parts, f->log->number, f->kind, f->flags, f->journal, f->offset,
                 status_number(f->status), f->line - pack->line, f->record_ms - pack->record_ms,
                 f->line_ms - f->record_ms, f->own_ms - f->record_ms);
    strbuf_add(out, (const char *)&f->value, sizeof(f->value));
    if (parts & HAS_EVENT)
        strbuf_add(out, (const char *)&f->event, sizeof(f->event));
    if (parts & NEW_KEY)
        strbuf_add(out, (const char *)&f->key, sizeof(f->key));
    if (parts & NEW_TOTAL)
        strbuf_add(out, (const char *)&f->total, sizeof(f->total));
    if (parts & HAS_FIRST)
        PACK_NUMBERS(out, f->first_ms, f->first_partition, f->first_offset);
    if (f->detail)
        pack_detail(out, f->detail);
    for (size_t i = 0; i < FACT_TEXTS; i++) {
        const char *text = text_of(f, i);

        if (!(parts & NEW_TEXT << i))
            continue;
        pack_text(out, text);
        pack->texts[i] = text ? out->len - strlen(text) - 1 : 0;
    }
    pack->count++;
    pack->line = f->line;
    pack->record_ms = f->record_ms;
    pack->key = f->key;
    pack->total = f->total;
}

/* Reads a number that was packed as its difference from `base`. */
static int64_t unpack_after(struct unpacker *u, int64_t base)
{
    int64_t difference = unpack_number(u);
    int64_t sum;

    u->is_damaged |= ckd_add(&sum, base, difference);
    return sum;
}

static bool makes_sense(const struct fact *f)
{
    bool needs_detail = f->kind == FACT_COPY || fact_is(f, FACT_IS_NOT_TAKEN | FACT_IS_ASSUMED);

    return f->log && f->kind <= FACT_COPY && (f->detail || !needs_detail);
}

bool fact_pack_next(struct unpacker *u, const struct catalog *catalog, struct fact *f,
                    struct arena *arena)
{
    int64_t parts;
    uint64_t log;

    if (!unpack_has_more(u))
        return false;
    parts = unpack_number(u);
    log = (uint64_t)unpack_number(u);
    f->log = log < catalog->topics.logs.count ? catalog->topics.logs.items[log] : NULL;
    f->kind = (enum fact_kind)unpack_number(u);
    f->flags = (unsigned)unpack_number(u);
    f->journal = (int)unpack_number(u);
    f->offset = unpack_number(u);
    f->status = statuses_at(&catalog->statuses, unpack_number(u));
    f->line = unpack_after(u, f->line);
    f->record_ms = unpack_after(u, f->record_ms);
    f->line_ms = unpack_after(u, f->record_ms);
    f->own_ms = unpack_after(u, f->record_ms);
    unpack_raw(u, &f->value, sizeof(f->value));
    f->event = 0;
    if (parts & HAS_EVENT)
        unpack_raw(u, &f->event, sizeof(f->event));
    if (parts & NEW_KEY)
        unpack_raw(u, &f->key, sizeof(f->key));
    if (parts & NEW_TOTAL)
        unpack_raw(u, &f->total, sizeof(f->total));
    f->first_ms = parts & HAS_FIRST ? unpack_number(u) : 0;
    f->first_partition = parts & HAS_FIRST ? unpack_number(u) : -1;
    f->first_offset = parts & HAS_FIRST ? unpack_number(u) : -1;
    f->detail = parts & HAS_DETAIL ? unpack_detail(u, arena) : NULL;
    for (size_t i = 0; i < FACT_TEXTS; i++)
        if (parts & NEW_TEXT << i)
            *(const char **)((char *)f + text_members[i]) = unpack_text(u, NULL);
    u->is_damaged |= !makes_sense(f);
    return !u->is_damaged;
}
