#include "producer/redrive/journal_copy.h"

#include <string.h>

#include "base/stable_hash.h"
#include "record/letters/dialect.h"
#include "record/letters/hand_made.h"
#include "record/lines/journal_line_write.h"

#define NUL_ESCAPE "\\u0000"

static struct scan_value member(const struct scan_value *line, enum journal_key key)
{
    return line->kind == JSON_OBJECT ? scan_find(line, journal_keys[key].name)
                                     : (struct scan_value){0};
}

/* scan_text replaces NUL, which a key or a schema's id may have. So it gets the parts between. */
static const char *unescape(const struct scan_value *v, struct arena *arena, size_t *len)
{
    const size_t nul_len = sizeof(NUL_ESCAPE) - 1;
    char *out = arena_alloc(arena, v->len + nul_len);
    size_t from = 0;

    *len = 0;
    for (size_t at = 0; at <= v->len;) {
        bool is_nul = v->len - at >= nul_len && memcmp(v->text + at, NUL_ESCAPE, nul_len) == 0;

        if (at < v->len && !is_nul) {
            at += v->text[at] == '\\' ? 2 : 1;
            continue;
        }
        *len += scan_text(&(struct scan_value){JSON_STRING, v->text + from, at - from}, out + *len,
                          at - from + nul_len);
        *len += is_nul;
        from = at += nul_len;
    }
    return out;
}

static const char *read_bytes(const struct scan_value *line, enum journal_key key,
                              enum journal_key encoding, struct arena *arena, size_t *len)
{
    struct scan_value v = member(line, key);
    const char *text;

    *len = 0;
    if (v.kind != JSON_STRING)
        return NULL;
    text = unescape(&v, arena, len);
    return member(line, encoding).kind == JSON_STRING
               ? hand_made_from_base64(text, *len, arena, len)
               : text;
}

/* The value is NULL unless the line has all of it. */
static struct message read_message(const struct scan_value *line, struct arena *arena)
{
    struct scan_value size = member(line, JOURNAL_KEY_SIZE);
    struct message m = {.topic = ""};
    int64_t bytes;

    m.key = read_bytes(line, JOURNAL_KEY_KEY, JOURNAL_KEY_KEY_ENCODING, arena, &m.key_len);
    m.value = read_bytes(line, JOURNAL_KEY_RAW, JOURNAL_KEY_RAW_ENCODING, arena, &m.value_len);
    if (scan_int(&size, &bytes) < 0 || (uint64_t)bytes != m.value_len)
        m.value = NULL;
    return m;
}

static bool is_original(const struct journal_copy *copy, const char *value, size_t len)
{
    return value && copy->value_hash && stable_hash(0, value, len) == copy->value_hash;
}

/* A trace usually keeps only the value of the dead letter. The rules are those of a redrive: a part
 * of a wrapper is sent only if the trace has seen the same bytes in the record. */
static bool unwrap(const struct journal_copy *copy, const struct order_format *format,
                   struct arena *arena, struct message *letter)
{
    struct copy_facts facts;
    struct order_facts order;
    struct message inner;
    bool is_order;

    if (is_original(copy, letter->value, letter->value_len))
        return true;
    dialect_read(letter, arena, &facts);
    is_order = dialect_read_order(letter, &facts, format, arena, &inner, &order);
    if (inner.value == letter->value && !facts.wrapped)
        return is_order && hand_made_unwrap(letter, arena).member_count == 0;
    letter->value = facts.wrapped ? facts.wrapped : inner.value;
    letter->value_len = facts.wrapped ? facts.wrapped_len : inner.value_len;
    return is_original(copy, letter->value, letter->value_len);
}

int journal_copy_restore(const struct journal_copy *copy, const struct order_format *format,
                         struct arena *arena, struct message *out, struct err *e)
{
    const struct message record = read_message(&copy->record, arena);
    struct message letter = read_message(&copy->letter, arena);
    const struct message *with_key = copy->record.kind == JSON_OBJECT ? &record : &letter;
    const struct message *with_value = record.value ? &record : &letter;

    if (!with_value->value)
        return err_set(e, ERR_RUNTIME,
                       "the journal does not have its whole value; see tracker.events_payload");
    if (!record.value && !unwrap(copy, format, arena, &letter))
        return err_set(e, ERR_RUNTIME,
                       "the journal has only its dead letter, from which the original cannot be "
                       "restored with certainty");
    out->key = with_key->key;
    out->key_len = with_key->key_len;
    out->value = with_value->value;
    out->value_len = with_value->value_len;
    return 0;
}
