#include "order/detect/status_places.h"

#include <string.h>
#include <sys/param.h>

#include "base/list.h"
#include "order/detect/order_detect.h"
#include "order/status/status_path.h"
#include "order/status/status_words.h"

#define MEMBERS_MAX        48 /* of a oneof */
#define ANSWER_MEMBERS_MAX 6
#define FLAGS_MAX          4

/* What a service answers. A flag with such a name is a status even if it was always true. */
static const char verdicts[] = "success, successful, succeeded, ok, pass, passed, valid, approved, "
                               "accepted, authorized, authorised, available";

/* ---- names ---- */

static const char *last_word(const char *name, char label[STATUS_SIZE])
{
    const char *gap;

    status_label(name, strlen(name), label);
    gap = strrchr(label, ' ');
    return gap ? gap + 1 : label;
}

static bool is_failure(const char *name)
{
    char label[STATUS_SIZE];

    status_label(name, strlen(name), label);
    return status_is_failure(label);
}

bool status_places_is_outcome(const char *name)
{
    char label[STATUS_SIZE];
    const char *word = last_word(name, label);
    size_t len = strlen(word);

    if (status_is_event(name) || list_has("feed, speed, shared, united, unified", word))
        return false;
    return (len > 4 && strcmp(word + len - 2, "ed") == 0) || list_has(verdicts, word) ||
           list_has("paid, sent, sold, held, taken, ready, found, withdrawn", word) ||
           status_is_final(label) || status_is_failure(label);
}

static const char *pointer_of(const struct order_field *f)
{
    return strchr(f->path, '/');
}

static const char *name_of(const struct order_field *f)
{
    return strrchr(f->path, '/') + 1;
}

/* True for a field with this prefix that a status_path can name, and that is about the order. */
static bool is_place(const struct order_field *f, const char *prefix)
{
    return strncmp(f->path, prefix, strlen(prefix)) == 0 && !strpbrk(f->path, ",|") &&
           !order_names_is_in_list(pointer_of(f)) && !strstr(f->path, "/before/");
}

static bool is_nearly_all(const struct order_fields *all, size_t count)
{
    return count * 10 >= all->objects * 9;
}

static size_t count_words(const struct order_field *f, bool (*fits)(const char *word))
{
    size_t count = 0;

    for (size_t i = 0; i < f->word_count && !f->has_more_words; i++)
        count += !strpbrk(f->words[i], "0123456789") && fits(f->words[i]);
    return count;
}

/* ---- which member is there ---- */

/* Objects beside each other, of which no record has two. */
struct oneof {
    const struct order_field *members[MEMBERS_MAX];
    size_t count;
    size_t seen, outcomes; /* members that a record has had, and those of them with such a name */
    size_t records;
    const struct order_field *of_record[ORDER_FIELD_VALUES];
};

static void try_member(struct oneof *o, const struct order_field *f)
{
    if (o->count == MEMBERS_MAX)
        return;
    for (size_t i = 0; i < ORDER_FIELD_VALUES; i++)
        if (f->values[i] && o->of_record[i])
            return;
    for (size_t i = 0; i < ORDER_FIELD_VALUES; i++)
        o->of_record[i] = f->values[i] ? f : o->of_record[i];
    o->members[o->count++] = f;
    o->seen += f->count > 0;
    o->outcomes += f->count > 0 && status_places_is_outcome(name_of(f));
    o->records += f->count;
}

/* A member that was always null is a case that no order has had yet, if its name says so. */
static void gather(const struct order_fields *all, const struct order_field *first, struct oneof *o)
{
    for (int is_outcome = 1; is_outcome >= 0; is_outcome--)
        for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++)
            if (order_choice_are_siblings(first, f) && is_place(f, STATUS_PATH_WHICH) &&
                status_places_is_outcome(name_of(f)) == is_outcome &&
                (is_outcome || (f->count > 0 && f->count < all->objects)))
                try_member(o, f);
}

/* "card" and "paypal" exclude each other, too, but an order keeps the one that it has. */
static bool tells_steps(const struct order_fields *all, const struct oneof *o)
{
    size_t changes = 0;

    for (size_t i = 0; i < MIN(all->records, ORDER_FIELD_VALUES); i++)
        changes += all->previous[i] >= 0 && o->of_record[i] != o->of_record[all->previous[i]];
    return o->count > 1 && is_nearly_all(all, o->records) &&
           (o->outcomes * 2 >= o->seen || changes * 2 > all->events);
}

static const struct order_field *find_which(const struct order_fields *all, bool must_vary,
                                            struct strbuf *path)
{
    for (const struct order_field *first = all->fields; first < all->fields + all->field_count;
         first++) {
        const struct order_field *example = NULL;
        struct oneof o = {0};

        if (first->count == 0 || !is_place(first, STATUS_PATH_WHICH))
            continue;
        gather(all, first, &o);
        if (!tells_steps(all, &o) || (must_vary && o.seen < 2))
            continue;
        for (size_t i = 0; i < o.count; i++) {
            strbuf_adds(path, i == 0 ? STATUS_PATH_WHICH : "|");
            order_path_add(path, pointer_of(o.members[i]));
            example = !example || o.members[i]->count > example->count ? o.members[i] : example;
        }
        return example;
    }
    return NULL;
}

/* ---- the key ---- */

static const struct order_field *find_key(const struct order_fields *all, bool must_vary,
                                          struct strbuf *path)
{
    const struct order_field *key = order_choice_find(all, ORDER_FIELD_KEY);

    if (!key || key == all->id || key->has_more_words || !is_nearly_all(all, key->count) ||
        (must_vary && key->word_count < 2))
        return NULL;
    if (count_words(key, status_places_is_outcome) * 2 < key->word_count &&
        (strpbrk(key->example, "0123456789") ||
         order_choice_count_changes(all, key) * 10 <= all->events * 9))
        return NULL;
    strbuf_adds(path, ORDER_PATH_KEY);
    return key;
}

/* ---- a word for success or failure ---- */

static bool is_about_the_past(const struct order_field *f)
{
    static const char *const pieces[] = {"reason", "cause", "source", "prev", "/old", "/from"};

    for (size_t i = 0; i < sizeof(pieces) / sizeof(pieces[0]); i++)
        if (strcasestr(f->path, pieces[i]))
            return true;
    return false;
}

static bool is_sentence(const char *text)
{
    return strchr(text, ' ') != strrchr(text, ' ');
}

static const struct order_field *find_verdict(const struct order_fields *all, bool,
                                              struct strbuf *path)
{
    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++) {
        size_t failures = is_place(f, "/") ? count_words(f, is_failure) : 0;

        if (failures == 0 || failures == f->word_count || !is_nearly_all(all, f->count) ||
            is_about_the_past(f) || count_words(f, is_sentence) > 0)
            continue;
        if (!f->may_be_status && count_words(f, status_places_is_outcome) == failures)
            continue;
        order_path_add(path, f->path);
        return f;
    }
    return NULL;
}

/* ---- true or false ---- */

/* Most flags describe the order or its customer: giftWrapped, termsAccepted, customer.valid. */
static bool is_flag_of_step(const struct order_field *f, bool must_vary)
{
    static const char steps[] =
        "paid, charged, captured, confirmed, reserved, allocated, stock, validated, verified, "
        "processed, packed, shipped, delivered, completed, cancelled, canceled, rejected, "
        "declined, refunded, failed, error, fraud, fraudulent, result, status";
    static const char *const others[] = {"terms",    "mail", "phone", "marketing",
                                         "customer", "user", "coupon"};
    char label[STATUS_SIZE];
    const char *word = last_word(name_of(f), label);

    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
        if (strcasestr(f->path, others[i]))
            return false;
    if (f->word_count < 2)
        return !must_vary && list_has(verdicts, word);
    return list_has(verdicts, word) || list_has(steps, word);
}

/* Of paid, shipped and delivered, the last step is true least often, and has to come first. */
static const struct order_field *find_flags(const struct order_fields *all, bool must_vary,
                                            struct strbuf *path)
{
    const struct order_field *flags[FLAGS_MAX];
    size_t count = 0;

    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++) {
        size_t at = count;

        if (count == FLAGS_MAX || !is_place(f, STATUS_PATH_FLAG) || !is_nearly_all(all, f->count) ||
            !is_flag_of_step(f, must_vary))
            continue;
        for (count++; at > 0 && flags[at - 1]->trues > f->trues; at--)
            flags[at] = flags[at - 1];
        flags[at] = f;
    }
    for (size_t i = 0; i < count; i++) {
        strbuf_adds(path, i == 0 ? STATUS_PATH_FLAG : ", " STATUS_PATH_FLAG);
        order_path_add(path, pointer_of(flags[i]));
    }
    return count > 0 ? flags[0] : NULL;
}

/* A short answer without any status says all in its only flag, whatever that is called. A record
 * with a total is the order itself, whose flag may mean a gift. */
static const struct order_field *find_only_flag(const struct order_fields *all, struct strbuf *path)
{
    const struct order_field *flag = NULL;
    size_t flags = 0, members = 0;

    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++) {
        members += *f->path == '/' && !order_path_is_header(f->path);
        if (is_place(f, STATUS_PATH_FLAG) && f->word_count > 1 && flags++ == 0)
            flag = f;
    }
    if (flags != 1 || members > ANSWER_MEMBERS_MAX || !is_nearly_all(all, flag->count) ||
        order_choice_make(all, ORDER_PATH_TOTAL).best)
        return NULL;
    strbuf_adds(path, STATUS_PATH_FLAG);
    order_path_add(path, pointer_of(flag));
    return flag;
}

/* ---- the choice ---- */

/* A type such as CARD or PAYPAL has several values, but an order keeps the one that it has. */
static bool tells_routes_apart(const struct order_fields *all, const struct order_field *f)
{
    return f->word_count > 1 &&
           (f->has_more_words || strcasestr(name_of(f), "stat") ||
            order_choice_count_changes(all, f) > 0 || count_words(f, status_places_is_outcome) > 0);
}

const struct order_field *status_places_find(const struct order_fields *all,
                                             const struct order_field *named, struct strbuf *path)
{
    static const struct order_field *(*const finders[])(const struct order_fields *, bool,
                                                        struct strbuf *) = {find_key, find_verdict,
                                                                            find_which, find_flags};
    const struct order_field *found = NULL;

    if (named && count_words(named, is_failure) > 0)
        return NULL;
    /* The kind of a check changes with each event, but only its result says how the order goes
     * on. */
    if (named && tells_routes_apart(all, named))
        return named->may_be_status ? NULL : find_verdict(all, true, path);
    for (size_t i = 0; i < sizeof(finders) / sizeof(finders[0]) && !found; i++)
        found = finders[i](all, true, path);
    for (size_t i = 0; i < sizeof(finders) / sizeof(finders[0]) && !found && !named; i++)
        found = finders[i](all, false, path);
    return found || named ? found : find_only_flag(all, path);
}
