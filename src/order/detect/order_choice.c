#include "order/detect/order_choice.h"

#include <math.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "base/list.h"
#include "order/detect/order_detect.h"
#include "order/status/status_words.h"
#include "order/detect/item_rows.h"

/* Scores every place in the orders for each path, and proposes the best. Names give the first
 * score (order_names.c), and the values in the records correct it:
 *
 *   id      Every record should have it, outside of lists. It is chosen first, because it tells
 *           which records are events of the same order.
 *   status  It should change between the events of one order.
 *   time    It must change between them. */

#define CERTAIN      95 /* of names such as total and customerId, but not amount and userId */
#define ENOUGH_PAIRS 5  /* of records, to compare their values */
#define STATE_SCORE  85 /* of the names status and state, but not type */
#define SIMILAR      12 /* another path whose score is at most this much lower is named too */
#define ANY_ID_SCORE 75 /* of a name such as "id" */
#define TYPE_SCORE   56 /* more than the names type and event have, and less than paymentStatus */

struct order_field *order_choice_find(const struct order_fields *all, const char *path)
{
    for (size_t i = 0; i < all->field_count; i++) {
        struct order_field *f = &all->fields[(all->last_noted + i) % all->field_count];

        if (strcmp(f->path, path) == 0)
            return f;
    }
    return NULL;
}

static size_t count_compared(const struct order_fields *all)
{
    return all->records < ORDER_FIELD_VALUES ? all->records : ORDER_FIELD_VALUES;
}

/* Returns the last record before record `i` that has the same `id` but another value, or -1. */
static int find_previous(const struct order_field *whole, const struct order_field *id, size_t i)
{
    size_t end = id->values[i] ? i : 0;

    while (end > 0 &&
           (id->values[end - 1] != id->values[i] || whole->values[end - 1] == whole->values[i]))
        end--;
    return (int)end - 1;
}

size_t order_choice_count_again(const struct order_fields *all, const struct order_field *id,
                                const struct order_field *changed)
{
    const struct order_field *whole = order_choice_find(all, ORDER_FIELD_WHOLE);
    size_t count = 0;

    for (size_t i = 1; i < count_compared(all); i++) {
        int before = find_previous(whole, id, i);

        count += before >= 0 && (!changed || changed->values[before] != changed->values[i]);
    }
    return count;
}

/* True if record `i` has another value in this field than the event of its order before it. */
static bool changes_at(const struct order_fields *all, const struct order_field *f, size_t i)
{
    return all->previous[i] >= 0 && f->values[i] != 0 &&
           f->values[all->previous[i]] != f->values[i];
}

size_t order_choice_count_changes(const struct order_fields *all, const struct order_field *f)
{
    size_t count = 0;

    for (size_t i = 0; i < count_compared(all); i++)
        count += changes_at(all, f, i);
    return count;
}

void order_choice_set_id(struct order_fields *all, const struct order_field *id)
{
    const struct order_field *whole = order_choice_find(all, ORDER_FIELD_WHOLE);

    all->id = id;
    all->row_orders = item_rows_count_orders(all, id);
    all->events = all->max_moves = 0;
    for (size_t i = 0; i < count_compared(all); i++) {
        all->previous[i] = id && all->row_orders == 0 ? find_previous(whole, id, i) : -1;
        all->events += all->previous[i] >= 0;
    }
    for (struct order_field *f = all->fields; f < all->fields + all->field_count; f++) {
        size_t changes = f->may_be_status ? order_choice_count_changes(all, f) : 0;

        f->moves = f->vague * 2 < changes ? changes : 0;
        if (f->moves > all->max_moves && f->count * 2 >= all->objects)
            all->max_moves = f->moves;
    }
}

bool order_choice_are_siblings(const struct order_field *a, const struct order_field *b)
{
    const char *end = strrchr(a->path, '/');
    size_t len = end ? (size_t)(end - a->path) + 1 : 0;

    return len > 0 && strncmp(a->path, b->path, len) == 0 && !strchr(b->path + len, '/');
}

static bool has_sibling_named(const struct order_fields *all, const struct order_field *f,
                              enum order_path path)
{
    for (const struct order_field *o = all->fields; o < all->fields + all->field_count; o++)
        if (order_choice_are_siblings(f, o) &&
            order_names_score(path, strrchr(o->path, '/')) >= STATE_SCORE)
            return true;
    return false;
}

/* An object with an id, a status and a total is an order, whatever its name is. */
static bool is_id_of_unnamed_order(const struct order_fields *all, const struct order_field *f)
{
    return *f->path == '/' && !order_path_is_header(f->path) &&
           order_names_score(ORDER_PATH_ID, strrchr(f->path, '/')) >= ANY_ID_SCORE &&
           !order_names_is_in_part(f->path) && has_sibling_named(all, f, ORDER_PATH_STATUS) &&
           has_sibling_named(all, f, ORDER_PATH_TOTAL);
}

/* True if most values are the key of the record. */
static bool is_key(const struct order_fields *all, const struct order_field *f)
{
    return f->keys > 0 && f->keys * 10 >= all->objects * 9;
}

/* False if nearly all records have the same value. */
static bool can_be_id(const struct order_fields *all, const struct order_field *f)
{
    return order_choice_count_again(all, f, NULL) * 20 <= 19 * f->count;
}

static bool has_outside_of_lists(const struct order_fields *all, enum order_path path)
{
    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++)
        if (!order_names_is_in_list(f->path) && order_names_score(path, f->path) > 0)
            return true;
    return false;
}

/* A list may wrap the order, whatever its name is. It has only the items if the order's total or
 * customer is outside of it. And a weak name does not count there: "sale" may be a discount. */
static bool is_of_item(const struct order_fields *all, const struct order_field *f)
{
    const char *name = strrchr(f->path, '/');

    if (!order_names_is_in_list(f->path))
        return false;
    if (order_names_score(ORDER_PATH_ID, name) < ANY_ID_SCORE && strcmp(name, "/order") != 0)
        return !is_key(all, f) || order_names_is_in_part(f->path);
    if (!order_names_is_in_part(f->path) || has_sibling_named(all, f, ORDER_PATH_STATUS))
        return false;
    return has_outside_of_lists(all, ORDER_PATH_TOTAL) ||
           has_outside_of_lists(all, ORDER_PATH_CUSTOMER);
}

/* Returns how well the name fits. What is in the same object as the id needs no other names. */
static double score_by_name(const struct order_fields *all, const struct order_field *f,
                            enum order_path path)
{
    const char *end = all->id && path != ORDER_PATH_ID ? strrchr(all->id->path, '/') : NULL;
    size_t len = end ? (size_t)(end - all->id->path) : 0;
    double score = order_names_score(path, f->path);

    if (score <= 0 && len > 0 && strncmp(f->path, all->id->path, len + 1) == 0)
        score = fmax(order_names_score(path, f->path + len),
                     order_names_score_nested(path, f->path + len));
    if (score <= 0)
        score = order_names_score_nested(path, f->path);
    return score <= 0 && path == ORDER_PATH_ID && is_id_of_unnamed_order(all, f) ? 45 : score;
}

/* A status that stands still while another one moves comes after all that move. A type such as
 * "order" says what the record is about, and is no status. */
static double weigh_status(const struct order_fields *all, const struct order_field *f,
                           double score)
{
    size_t changes = order_choice_count_changes(all, f);

    if (f->operations == f->count)
        return 0;
    if (score < TYPE_SCORE && changes == 0 && strcasecmp(f->example, "order") == 0)
        return 0;
    if (all->max_moves >= 2 && (f->may_be_status ? f->moves : changes) * 4 < all->max_moves)
        return score / 20;
    return score;
}

/* Often only the first event of an order has its customer and its total. */
static bool is_told_once(enum order_path path)
{
    return path == ORDER_PATH_CUSTOMER || path == ORDER_PATH_TOTAL || path == ORDER_PATH_CURRENCY;
}

static bool is_in_first_events(const struct order_fields *all, const struct order_field *f,
                               enum order_path path)
{
    size_t first = 0;

    if (!is_told_once(path))
        return false;
    for (size_t i = 0; all->id && i < count_compared(all); i++)
        first += f->values[i] != 0 && all->previous[i] < 0;
    return all->events > 0 && first > 0 && first * 5 >= count_compared(all) - all->events;
}

/* A field that many orders lack is worth less. A value that is the key of the records too is the
 * id, even without a name that says so, unless it is the customer. The time of an event is not the
 * same in all events of an order. */
static double score_of(const struct order_fields *all, const struct order_field *f,
                       enum order_path path)
{
    bool has_rows = all->row_orders > 0 && path != ORDER_PATH_ID;
    size_t expected = has_rows ? all->row_orders : all->objects;
    size_t count = f->usable[path], again;
    double score = score_by_name(all, f, path);

    if (path == ORDER_PATH_ID && is_key(all, f) && *f->path == '/' &&
        order_names_score(ORDER_PATH_CUSTOMER, f->path) <= 0)
        score += score > 0 ? 30 : 60;
    if (score <= 0 || count * 10 < f->count * 9)
        return 0;
    if (count * 2 < expected && !is_in_first_events(all, f, path))
        return 0;
    if (path == ORDER_PATH_ID && (!can_be_id(all, f) || is_of_item(all, f)))
        return 0;
    again = path == ORDER_PATH_TIME ? all->events : 0;
    if (again > 0 ? order_choice_count_again(all, all->id, f) * 2 < again
                  : path == ORDER_PATH_TIME && score < ORDER_NAMES_EVENT_TIME)
        return 0;
    score -= 40.0 * (double)(expected - MIN(count, expected)) / (double)expected;
    if (has_rows && (path == ORDER_PATH_STATUS || path == ORDER_PATH_TOTAL) &&
        item_rows_repeat(all, f))
        score /= 2; /* it is probably that of the item */
    if (path == ORDER_PATH_ID && order_names_is_in_list(f->path))
        return score / 5; /* it is a shipment's or a payment's, and the list may be empty */
    return path == ORDER_PATH_STATUS ? weigh_status(all, f, score) : score;
}

static struct order_choice choose(const struct order_fields *all, enum order_path path)
{
    struct order_choice c = {0};
    double best = 0, other = 0, unfit = 0;

    for (size_t i = 0; i < all->field_count; i++) {
        const struct order_field *f = &all->fields[i];
        double score = score_of(all, f, path);
        double by_name = order_names_score(path, f->path);

        if (score <= 0 && by_name > unfit && f->count * 2 >= all->objects) {
            unfit = by_name;
            c.unfit = f;
        }
        if (score > best) {
            other = best;
            c.other = c.best;
            best = score;
            c.best = f;
        } else if (score > other) {
            other = score;
            c.other = f;
        }
    }
    if (other + SIMILAR < best)
        c.other = NULL;
    return c;
}

/* True if two fields tell the same records apart, as far as these have both. */
static bool are_equivalent(const struct order_fields *all, const struct order_field *a,
                           const struct order_field *b)
{
    for (size_t i = 0; i < count_compared(all); i++)
        for (size_t k = 0; k < i && a->values[i] && b->values[i]; k++)
            if (a->values[k] && b->values[k] &&
                (a->values[i] == a->values[k]) != (b->values[i] == b->values[k]))
                return false;
    return true;
}

/* A record without the id becomes a dead letter, so an id that some records lack gives way to an
 * equivalent one that all have. But the id of an envelope is the event's, not the order's. */
static struct order_choice choose_named_id(const struct order_fields *all)
{
    struct order_choice c = choose(all, ORDER_PATH_ID);
    const struct order_field *partial = c.best;
    double best = TYPE_SCORE;

    if (!partial || partial->count == all->objects)
        return c;
    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++) {
        double score = f->count == all->objects ? score_of(all, f, ORDER_PATH_ID) : 0;

        if (score > best &&
            (order_choice_are_siblings(f, partial) || !order_names_is_in_envelope(partial->path)) &&
            are_equivalent(all, f, partial)) {
            best = score;
            c = (struct order_choice){.best = f, .other = partial};
        }
    }
    return c;
}

static struct order_choice choose_id(const struct order_fields *all)
{
    struct order_choice c = choose_named_id(all);
    const struct order_field *id = all->given_id;

    if (!id && !(c.best && c.best->count == all->objects))
        id = item_rows_find_id(all);
    return id && id != c.best ? (struct order_choice){.best = id, .other = c.best} : c;
}

const struct order_field *order_choice_find_id(const struct order_fields *all)
{
    const struct order_field *key = order_choice_find(all, ORDER_FIELD_KEY);
    const struct order_field *id = choose_id(all).best;

    for (size_t i = 0; i < all->field_count && key && !id; i++)
        if (is_key(all, &all->fields[i]) && &all->fields[i] != key)
            return NULL; /* it is the customer's */
    return id ? id : key && is_key(all, key) && can_be_id(all, key) ? key : NULL;
}

/* True if some orders begin with `f` in place of `best`, and no record has both. */
static bool stands_in(const struct order_fields *all, const struct order_field *f,
                      const struct order_field *best)
{
    bool begins = false;

    for (size_t i = 0; i < count_compared(all); i++) {
        if (f->values[i] && best->values[i])
            return false;
        begins |= f->values[i] && all->previous[i] < 0;
    }
    return begins;
}

/* The amount of a refund is no total, so the name must leave no doubt. Both totals must have the
 * same unit, since the topic has only one. */
const struct order_field *order_choice_alternative(const struct order_fields *all,
                                                   enum order_path path,
                                                   const struct order_field *best)
{
    const struct order_field *found = NULL;

    if (!best || !all->id || !is_told_once(path) || strpbrk(best->path, ",["))
        return NULL;
    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++)
        if (score_by_name(all, f, path) >= CERTAIN && f->usable[path] == f->count &&
            f->count > (found ? found->count : 0) && !strpbrk(f->path, ",[") &&
            order_names_is_cents(f->path) == order_names_is_cents(best->path) &&
            stands_in(all, f, best))
            found = f;
    return found;
}

/* ---- amounts ---- */

static bool has_field_named(const struct order_fields *all, const char *last_step)
{
    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++)
        if (*f->path == '/' && strcmp(strrchr(f->path, '/'), last_step) == 0)
            return true;
    return false;
}

/* Says so, too, if another field shows whose format it is: Adyen's, Stripe's, Klarna's. */
bool order_choice_is_in_cents(const struct order_fields *all, const struct order_field *total)
{
    static const char *const siblings[] = {"/pspReference", "/object", "/purchase_currency",
                                           "/currency_minor_unit", "/divisor"};
    bool is_known = order_names_is_cents(total->path);

    for (size_t i = 0; i < sizeof(siblings) / sizeof(siblings[0]); i++)
        is_known |= has_field_named(all, siblings[i]);
    return is_known && !total->has_fraction;
}

/* Returns the member beside `f` that has one of these labels and several values, or NULL. */
static const struct order_field *find_sibling(const struct order_fields *all,
                                              const struct order_field *f, const char *labels)
{
    char label[STATUS_SIZE];

    for (const struct order_field *o = all->fields; o < all->fields + all->field_count; o++) {
        if (!order_choice_are_siblings(f, o) || o->word_count < 2)
            continue;
        status_label(strrchr(o->path, '/'), strlen(strrchr(o->path, '/')), label);
        if (list_has(labels, label))
            return o;
    }
    return NULL;
}

bool order_choice_follows(const struct order_fields *all, const struct order_field *f,
                          const struct order_field *by, const struct order_field *despite)
{
    size_t pairs = 0, same = 0;

    for (size_t i = 0; i < count_compared(all); i++) {
        size_t end = f->values[i] && by->values[i] ? i : 0;

        while (end > 0 && (by->values[end - 1] != by->values[i] ||
                           despite->values[end - 1] == despite->values[i]))
            end--;
        pairs += end > 0;
        same += end > 0 && f->values[end - 1] == f->values[i];
    }
    return pairs >= ENOUGH_PAIRS && same * 10 >= pairs * 9;
}

enum piece_price order_choice_piece_price(const struct order_fields *all,
                                          const struct order_field *total)
{
    const char *name = strrchr(total->path, '/');
    const struct order_field *quantity;

    if (!name || strcasestr(total->path, "total") || order_names_has_order_word(name) ||
        !(strcasestr(name, "price") || strcasestr(name, "cost")))
        return PIECE_PRICE_NO;
    quantity = find_sibling(all, total,
                            "quantity, qty, count, units, product count, item count, menge, "
                            "anzahl, cantidad, quantite, quantidade");
    if (!quantity)
        return PIECE_PRICE_NO;
    /* Whatever the product is called, it has one price in all quantities. */
    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++)
        if (f != total && f->word_count > 1 && order_choice_are_siblings(total, f) &&
            !f->has_fraction && order_names_score(ORDER_PATH_TOTAL, f->path) <= 0 &&
            order_choice_follows(all, total, f, quantity))
            return PIECE_PRICE_YES;
    return PIECE_PRICE_PERHAPS;
}

const char *order_choice_provider(const struct order_fields *all)
{
    const struct order_field *currency = choose(all, ORDER_PATH_CURRENCY).best;

    if (has_field_named(all, "/pspReference"))
        return "adyen";
    return has_field_named(all, "/object") && currency && *currency->example >= 'a' ? "stripe"
                                                                                    : NULL;
}

/* ---- the status ---- */

/* Where no name says "status", the values may. Returns 3 for words that change with each event of
 * an order, 2 for a name such as parcel.state, 1 for a word such as "reserved", and otherwise 0. */
static int rank_as_status(const struct order_fields *all, const struct order_field *f)
{
    char label[STATUS_SIZE];
    size_t len;

    if (*f->path != '/' || order_path_is_header(f->path) || strcasestr(f->path, "reason") ||
        f->operations == f->count || f->count * 10 < all->objects * 9 ||
        strpbrk(f->example, "0123456789") ||
        (order_choice_count_again(all, f, NULL) * 2 < f->count && f->count >= 4))
        return 0;
    if (all->events * 4 > all->objects &&
        order_choice_count_changes(all, f) * 10 >= all->events * 9)
        return 3;
    status_label(f->example, strlen(f->example), label);
    len = strlen(label);
    if (order_names_score(ORDER_PATH_STATUS, strrchr(f->path, '/')) >= STATE_SCORE && len > 3 &&
        !strcasestr(f->path, "addr"))
        return 2;
    return status_is_final(label) || (len >= 5 && strcmp(label + len - 2, "ed") == 0);
}

const struct order_field *order_choice_status_by_value(const struct order_fields *all, int min_rank)
{
    const struct order_field *best = NULL;
    int best_rank = min_rank - 1;

    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++) {
        int rank = rank_as_status(all, f);

        if (rank > best_rank) {
            best = f;
            best_rank = rank;
        }
    }
    return best;
}

/* A field that changes with each event is better than none, or than a type that never changes. */
static struct order_choice choose_status(const struct order_fields *all)
{
    struct order_choice c = choose(all, ORDER_PATH_STATUS);
    bool is_weak = !c.best || (order_choice_count_changes(all, c.best) == 0 &&
                               score_by_name(all, c.best, ORDER_PATH_STATUS) < TYPE_SCORE);
    const struct order_field *by_value = is_weak ? order_choice_status_by_value(all, 3) : NULL;

    if (by_value)
        return (struct order_choice){.best = by_value};
    /* A state that only some events have comes before their type, and does not replace it. */
    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++)
        if (c.best && f->may_be_status && order_choice_is_new_state(all, f, c.best))
            return (struct order_choice){.best = f};
    return c;
}

static bool has_begun(const struct order_field *f, size_t record)
{
    return f->values[record] != 0 && f->values[record] != ORDER_FIELD_NOT_YET;
}

/* True if an order first moves in one field and then in the other, as it is paid and then shipped.
 * Then neither shows its whole life. */
static bool takes_over(const struct order_fields *all, const struct order_field *later,
                       const struct order_field *first)
{
    size_t before = 0, after = 0, hidden = 0;

    for (size_t i = 0; i < count_compared(all); i++) {
        /* While `later` is missing, even a status that never changes says more. */
        before += !has_begun(later, i) && has_begun(first, i) &&
                  (changes_at(all, first, i) || later->values[i] == 0);
        after += changes_at(all, later, i) && !changes_at(all, first, i);
        hidden += changes_at(all, first, i) && has_begun(later, i);
    }
    return before > 0 && after > 0 && hidden * 4 <= after;
}

/* A type names the event, so it does not take turns with a status. */
static bool can_take_turns(const struct order_field *f)
{
    return f->may_be_status && f->vague == 0 && !strchr(f->path, ',') &&
           (strcasestr(f->path, "stat") ||
            order_names_score(ORDER_PATH_STATUS, f->path) > TYPE_SCORE);
}

const struct order_field *order_choice_later_status(const struct order_fields *all,
                                                    const struct order_field **status)
{
    const struct order_field *best = *status;

    if (!best || !can_take_turns(best))
        return NULL;
    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++) {
        if (f == best || !can_take_turns(f))
            continue;
        if (takes_over(all, f, best))
            return f;
        if (takes_over(all, best, f) && f->moves >= (*status == best ? 0 : (*status)->moves + 1))
            *status = f;
    }
    return *status == best ? NULL : best;
}

bool order_choice_is_new_state(const struct order_fields *all, const struct order_field *type,
                               const struct order_field *f)
{
    static const char *const earlier[] = {"/old", "/prev", "/from", "/before", "/prior"};
    bool is_named = f->may_be_status || strcmp(f->path, "/to") == 0;
    size_t with_change = 0;

    for (size_t i = 0; i < sizeof(earlier) / sizeof(earlier[0]); i++)
        is_named &= !strcasestr(f->path, earlier[i]);
    for (size_t i = 0; is_named && i < count_compared(all); i++)
        with_change += type->is_vague[i] && f->values[i] != 0;
    return f != type && f->vague == 0 && !strchr(f->path, ',') && with_change > 0 &&
           with_change * 10 >= f->count * 9 && f->count < type->count;
}

/* ---- times ---- */

/* Returns the time of an event with the best name for which `fits` is true, or NULL. */
static const struct order_field *find_time(const struct order_fields *all,
                                           bool (*fits)(const struct order_field *f))
{
    const struct order_field *best = NULL;
    double best_score = 0;

    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++) {
        double score = fits(f) ? score_of(all, f, ORDER_PATH_TIME) : 0;

        if (score > best_score &&
            score_by_name(all, f, ORDER_PATH_TIME) >= ORDER_NAMES_EVENT_TIME) {
            best = f;
            best_score = score;
        }
    }
    return best;
}

static bool is_often_old(const struct order_field *f)
{
    return f->old * 20 >= f->count;
}

/* A column without a time zone is hours away from its records. */
static bool is_recent_column(const struct order_field *f)
{
    return strstr(f->path, "/after/") && f->recent * 2 >= f->count;
}

static bool agrees(const struct order_field *f)
{
    return (f->agreeing + f->old) * 10 >= f->count * 9;
}

static bool is_any_time(const struct order_field *f)
{
    return f->usable[ORDER_PATH_TIME] > 0;
}

/* It may be only one of the services that write to the topic. */
bool order_choice_is_in_other_zone(const struct order_field *f)
{
    return f->hours_off > 0 && f->hours_off * 10 > f->count;
}

/* Debezium's ts_ms says when the connector read a change. After a crash it reads some again, and
 * with their new times they would move their orders back. `f` may be NULL. */
static const struct order_field *prefer_database_time(const struct order_fields *all,
                                                      const struct order_field *f)
{
    const char *name = f ? strrchr(f->path, '/') : NULL;
    const struct order_field *source;
    LOCAL_STRBUF path = {0};

    if (!name || strcmp(name, "/ts_ms") != 0)
        return f;
    strbuf_addf(&path, "%.*s/source/ts_ms", (int)(name - f->path), f->path);
    source = order_choice_find(all, path.data);
    return source && source->usable[ORDER_PATH_TIME] * 10 >= f->count * 9 ? source : f;
}

struct time_choice order_choice_time(const struct order_fields *all)
{
    struct time_choice c = {.lacks_timestamps = all->untimed * 20 > all->records};
    const struct order_field *f;

    if ((f = find_time(all, is_often_old)))
        c.reason = TIME_IS_OLD;
    else if (c.lacks_timestamps && (f = find_time(all, is_any_time)))
        c.reason = TIME_IS_ALONE;
    else if ((f = find_time(all, agrees)))
        c.reason = TIME_AGREES;
    c.path = f ? prefer_database_time(all, f)->path : NULL;
    if (!f || order_choice_is_in_other_zone(f))
        c.in_other_zone = f ? f : find_time(all, order_choice_is_in_other_zone);
    return c;
}

const char *order_choice_row_time(const struct order_fields *all)
{
    const struct order_field *f = find_time(all, is_recent_column);

    return f ? f->path : NULL;
}

struct order_choice order_choice_make(const struct order_fields *all, enum order_path path)
{
    struct order_choice c;

    if (path == ORDER_PATH_ID)
        return choose_id(all);
    if (path == ORDER_PATH_STATUS)
        return choose_status(all);
    c = choose(all, path);
    if (path == ORDER_PATH_TIME)
        c.best = prefer_database_time(all, c.best);
    return c;
}

static bool differs_from_previous(const struct order_fields *all, const struct order_field *f,
                                  size_t i)
{
    return changes_at(all, f, i) && f->values[all->previous[i]] != 0;
}

size_t order_choice_count_shared_ids(const struct order_fields *all)
{
    const struct order_field *key = order_choice_find(all, ORDER_FIELD_KEY);
    const struct order_field *customer = order_choice_make(all, ORDER_PATH_CUSTOMER).best;
    size_t count = 0;

    if (!key)
        return 0;
    for (size_t i = 0; i < count_compared(all); i++) {
        if (!differs_from_previous(all, key, i))
            continue;
        if (customer)
            count += differs_from_previous(all, customer, i);
        else
            count += all->id->keys_around == all->id->count;
    }
    return count;
}
