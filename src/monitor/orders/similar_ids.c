#include "monitor/orders/similar_ids.h"

#include <string.h>

#include "base/text_find.h"
#include "base/utf8.h"

#define GLANCE_MAX 63 /* bytes of an id; a line with a longer one is parsed */

void similar_ids_init(struct similar_ids *s, const char *id)
{
    *s = (struct similar_ids){.id = id};
    typed_id_init(&s->typed, id);
}

void similar_ids_release(struct similar_ids *s)
{
    typed_id_release(&s->typed);
}

bool similar_ids_want(const struct similar_ids *s, enum id_meaning meaning)
{
    if (meaning != s->meaning)
        return meaning > s->meaning;
    return meaning != ID_NOT_MEANT && s->count < SIMILAR_IDS_MAX;
}

bool similar_ids_is_example(const char *customer)
{
    return strpbrk(customer, "0123456789") && !strchr(customer, '@');
}

/* ---- the glance ---- */

/* Copies the value of the first member with this name, or "" if there is none. Returns false if
 * only the parser can read the value. */
static bool glance_at(const char *line, size_t len, const char *member, char id[GLANCE_MAX + 1])
{
    const char *end = line + len;
    const char *p = text_find(line, len, member, strlen(member));
    bool is_string;
    size_t n = 0;

    *id = '\0';
    if (!p)
        return true;
    for (p += strlen(member); p < end && (*p == ':' || *p == ' ');)
        p++;
    is_string = p < end && *p == '"';
    for (p += is_string; p < end && *p != '"' && (is_string || (*p != ',' && *p != '}')); p++) {
        if (*p == '\\' || *p == '{' || *p == '[' || n == GLANCE_MAX)
            return false;
        id[n++] = *p;
    }
    id[n] = '\0';
    return true;
}

static bool is_wanted(const struct similar_ids *s, const char *id)
{
    return *id && similar_ids_want(s, typed_id_means(&s->typed, id));
}

static bool may_matter(const struct similar_ids *s, const char *line, size_t len)
{
    static const char start[] = "{\"timestamp\"";
    char key[GLANCE_MAX + 1];
    char id[GLANCE_MAX + 1];
    char customer[GLANCE_MAX + 1];

    if (len < sizeof(start) || memcmp(line, start, sizeof(start) - 1) != 0 || line[len - 1] != '}')
        return true;
    if (!glance_at(line, len, "\"kafka_key\"", key) || !glance_at(line, len, "\"order_id\"", id) ||
        !glance_at(line, len, "\"order_customer\"", customer))
        return true;
    if (!*customer && !glance_at(line, len, "\"customer_id\"", customer)) /* in an older line */
        return true;
    return is_wanted(s, id) || (strcmp(key, id) != 0 && is_wanted(s, key)) ||
           is_wanted(s, customer) || (!*s->example && similar_ids_is_example(customer));
}

/* ---- the list ---- */

/* Returns true if the items have changed. */
static bool add_id(struct similar_ids *s, const char *id, bool is_customer)
{
    enum id_meaning meaning = typed_id_means(&s->typed, id);

    if (strcmp(id, s->id) == 0) {
        s->has_same = true;
        return false;
    }
    if (!similar_ids_want(s, meaning))
        return false;
    if (meaning > s->meaning)
        s->count = 0;
    s->meaning = meaning;
    for (int i = 0; i < s->count; i++)
        if (strcmp(s->items[i].id, id) == 0)
            return false;
    utf8_copy(s->items[s->count].id, ORDER_ID_SIZE, id);
    s->items[s->count++].is_customer = is_customer;
    return true;
}

bool similar_ids_add(struct similar_ids *s, const char *line, size_t len, bool has_id)
{
    struct journal_line parsed;
    struct journal_order order;
    char id[ORDER_ID_SIZE];
    bool has_changed;

    if (!has_id && !may_matter(s, line, len))
        return false;
    if (journal_line_parse(&parsed, line, len) < 0) {
        s->unread++;
        return false;
    }
    has_changed = journal_line_id(&parsed, id) && add_id(s, id, false);
    journal_line_order(&parsed, &order);
    has_changed |= *order.customer && add_id(s, order.customer, true);
    if (*s->example || !similar_ids_is_example(order.customer))
        return has_changed;
    memcpy(s->example, order.customer, sizeof(order.customer));
    return true;
}
