#include "order/detect/field_proposal.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "base/list.h"
#include "base/utf8.h"
#include "order/detect/order_detect.h"

#define NAMES_MAX    12 /* the user needs room for a few more */
#define PATHS_MAX    36
#define SETTING_MAX  3000 /* bytes */
#define FEW_VALUES   12   /* of a field whose name says nothing, */
#define RECORDS_EACH 5    /* and so many records for each */
#define WORD_MAX     24   /* bytes of such a value */
#define TOKEN_MIN    16   /* a longer value with digits may be a token */

enum { KIND_REASON, KIND_EMAIL, KIND_NAME }; /* the first rows of `kinds` */

/* Names are in small letters, without _ and -. A name also counts together with that of its parent,
 * so "customername" is customer_name and customer.name. `endings` are last words of a name. */
static const struct kind {
    const char *title;
    enum field_use use;
    enum field_meaning meaning;
    const char *names, *endings;
} kinds[] = {
    {"Reason", FIELD_FINDS, FIELD_MEANS_CONTENT,
     "reasoncode, reasontext, reasonmessage, failuremessage, failurecode, errormessage, errorcode, "
     "declinecode, error",
     "reason, cause, grund, motif, motivo"},
    {"E-mail", FIELD_FINDS, FIELD_MEANS_CONTACT, "emailaddress, mail, courriel, correo", "email"},
    {"Name", FIELD_FINDS, FIELD_MEANS_CONTACT,
     "customername, buyername, clientname, fullname, customerinfoname, contactname, "
     "billingaddressname, shippingaddressname, billingname, shiptoname, recipientname, kundenname, "
     "kundename, receivername, consigneename, deliveryaddressname, guestname, passengername",
     ""},
    {"Last name", FIELD_FINDS, FIELD_MEANS_CONTACT, "lastname, familyname, customerlastname",
     "surname, nachname, apellido, cognome"},
    {"First name", FIELD_FINDS, FIELD_MEANS_CONTACT, "firstname, givenname, customerfirstname",
     "vorname, prenom"},
    {"Phone", FIELD_FINDS, FIELD_MEANS_CONTACT,
     "phonenumber, phoneno, mobilenumber, customerphonenumber",
     "phone, telephone, mobile, tel, telefon, telefono"},
    {"Items", FIELD_LISTS, FIELD_MEANS_CONTENT,
     "items, lineitems, orderitems, orderlines, lines, products, positions", ""},
    {"Tracking number", FIELD_FINDS, FIELD_MEANS_PLAIN,
     "trackingnumber, trackingcode, trackingno, trackingid, tracking, sendungsnummer, "
     "trackingnumbers, trackingcodes, tracknumber, parcelnumber, waybill, waybillnumber, awb",
     ""},
    {"Article", FIELD_FINDS, FIELD_MEANS_CONTENT,
     "skus, skuid, skucode, articlenumber, articleno, articleid, artikelnummer, artikelnr, "
     "itemnumber, productid, productcode, productnumber, ean, gtin, isbn",
     "sku"},
    {"Country", FIELD_GROUPS, FIELD_MEANS_PLAIN, "countrycode, countryiso",
     "country, land, pays, pais"},
    {"Provider", FIELD_GROUPS, FIELD_MEANS_CONTENT, "providername",
     "provider, psp, gateway, acquirer"},
    {"Carrier", FIELD_GROUPS, FIELD_MEANS_PLAIN,
     "carriername, carriercode, shippingprovider, trackingcompany", "carrier, courier"},
    {"Channel", FIELD_GROUPS, FIELD_MEANS_PLAIN, "", "channel, kanal, canal"},
    {"Version", FIELD_GROUPS, FIELD_MEANS_PLAIN, "", "version"},
    {"Payment method", FIELD_GROUPS, FIELD_MEANS_PLAIN, "paymentmethod, paymenttype", ""},
    {"Shipping method", FIELD_GROUPS, FIELD_MEANS_PLAIN,
     "shippingmethod, shippingtype, deliverymethod, deliverytype", ""},
};
#define KIND_COUNT (sizeof(kinds) / sizeof(kinds[0]))

/* ---- names ---- */

/* The header X-Tenant is called "Tenant". */
static const char *name_in(const char *pointer)
{
    const char *name = strrchr(pointer, '/') + 1;

    if (order_path_is_header(name - 1))
        name = strchr(name, ':') + 1;
    return (*name | 0x20) == 'x' && name[1] == '-' ? name + 2 : name;
}

/* The last two words are a known name in billingLastName and shippingTrackingId. The words before
 * a contact say whose it is. Before other names they may change the sense, as in adTrackingId. */
static size_t kind_by_last_words(const char *words)
{
    const char *gap = strrchr(words, ' ');
    const char *last_two = gap ? memrchr(words, ' ', (size_t)(gap - words)) : NULL;
    bool is_plain = field_words_have(
        words, "billing, shipping, shipment, delivery, parcel, package, carrier, courier");
    LOCAL_STRBUF name = {0};

    if (!last_two)
        return KIND_COUNT;
    field_words_add(&name, last_two, "");
    for (size_t i = 0; i < KIND_COUNT; i++)
        if (list_has(kinds[i].names, name.data) &&
            (is_plain || kinds[i].meaning == FIELD_MEANS_CONTACT))
            return i;
    return KIND_COUNT;
}

/* Returns the index in `kinds`, or KIND_COUNT. The elements of an array have its name. */
static size_t kind_of(const char *place)
{
    LOCAL_STRBUF named = {0}, name = {0}, both = {0}, words = {0};
    const char *pointer, *parent, *gap;

    strbuf_adds(&named, place);
    while (named.len > 2 && strcmp(named.data + named.len - 2, "/*") == 0)
        strbuf_cut(&named, named.len - 2);
    pointer = named.data;
    parent = memrchr(pointer, '/', (size_t)(strrchr(pointer, '/') - pointer));
    field_words_add(&name, name_in(pointer), "");
    field_words_add(&both, parent ? parent : pointer, "");
    field_words_add(&words, name_in(pointer), " ");
    if (name.len == 0)
        return KIND_COUNT;
    gap = strrchr(words.data, ' ');
    for (size_t i = 0; i < KIND_COUNT; i++)
        if (list_has(kinds[i].names, name.data) || list_has(kinds[i].names, both.data))
            return i;
    for (size_t i = 0; i < KIND_COUNT; i++)
        if (list_has(kinds[i].endings, gap ? gap + 1 : words.data))
            return i;
    return kind_by_last_words(words.data);
}

static bool is_contact(size_t kind)
{
    return kind < KIND_COUNT && kinds[kind].meaning == FIELD_MEANS_CONTACT;
}

/* delivery.name may be "Express". It is the recipient's name if the same object has a phone or a
 * street. */
static bool is_name_of_party(const struct order_fields *all, const struct order_field *f)
{
    if (*f->path != '/' || strcasecmp(strrchr(f->path, '/'), "/name") != 0 ||
        field_risk_owner(all, f) != FIELD_OF_PARTY)
        return false;
    for (const struct order_field *o = all->fields; o < all->fields + all->field_count; o++)
        if (order_choice_are_siblings(f, o) &&
            (is_contact(kind_of(o->path)) ||
             field_words_have(strrchr(o->path, '/'), "street, address, zip")))
            return true;
    return false;
}

/* A cancelReason says why an order has failed, but a visitReason says why somebody has come. */
static bool is_other_reason(const char *pointer)
{
    static const char *const stems[] = {
        "fail", "error",  "fault", "cancel", "declin", "reject", "refus",    "refund",    "return",
        "deni", "abort",  "void",  "expir",  "hold",   "delay",  "rollback", "compensat", "root",
        "stat", "change", "close", "storn",  "ablehn", "fehler", "annul"};
    LOCAL_STRBUF words = {0};
    const char *gap;

    field_words_add(&words, name_in(pointer), " ");
    gap = strrchr(strbuf_text(&words), ' ');
    if (!gap || !list_has(kinds[KIND_REASON].endings, gap + 1))
        return false;
    for (size_t i = 0; i < sizeof(stems) / sizeof(stems[0]); i++)
        if (strcasestr(pointer, stems[i]))
            return false;
    return true;
}

bool field_proposal_knows(const char *pointer)
{
    size_t kind = kind_of(pointer);

    return kind < KIND_COUNT && kinds[kind].use != FIELD_LISTS;
}

static bool begins_with(const char *text, const char *beginning)
{
    return strncmp(text, beginning, strlen(beginning)) == 0;
}

static bool is_about_something_else(const char *pointer)
{
    return strstr(pointer, "/source/") || strstr(pointer, "/schema/") ||
           strstr(pointer, "/header:kafka_") ||
           field_words_have(pointer,
                            "before, previous, old, seller, merchant, sender, driver, supplier");
}

/* ---- few values ---- */

/* The version of an aggregate has few values, too, but each event has the next one. */
static bool groups_orders(const struct order_fields *all, const struct order_field *f)
{
    size_t pairs = 0, changes = 0;

    for (size_t i = 0; i < all->records && i < ORDER_FIELD_VALUES; i++) {
        uint32_t before = all->previous[i] >= 0 && f->values[i] ? f->values[all->previous[i]] : 0;

        pairs += before != 0;
        changes += before != 0 && before != f->values[i];
    }
    return changes * 2 <= pairs &&
           (!f->has_more_words || order_choice_count_again(all, f, NULL) * 2 >= f->count);
}

static bool is_plain_word(const char *text)
{
    size_t digits = 0, len = strlen(text);

    for (size_t i = 0; i < len; i++)
        digits += isdigit((unsigned char)text[i]) != 0;
    return len <= (digits > 0 ? TOKEN_MIN : WORD_MAX) && digits <= 2 &&
           (isalpha((unsigned char)*text) || (unsigned char)*text >= 0x80) &&
           !strpbrk(text, "@!$%*=#");
}

/* Nobody knows what such a field has. So it is offered only if it is nothing personal, nothing
 * that the monitor shows anyway, and if its values are plain words. */
static bool is_unknown_group(const struct order_field *f)
{
    static const char unwanted[] =
        "card, cc, pan, cvv, cvc, iban, pass, key, auth, authorization, session, "
        "security, answer, nonce, hash, login, code, "
        "name, gender, sex, religion, health, diagnosis, address, street, city, note, comment, "
        "message, description, op, status, state";

    if (f->word_count < 2 || f->word_count > FEW_VALUES ||
        f->count < f->word_count * RECORDS_EACH || field_words_have(f->path, unwanted) ||
        order_names_is_in_list(f->path))
        return false;
    for (enum order_path path = 0; path < ORDER_PATH_DETECTED; path++)
        if (order_names_score(path, strrchr(f->path, '/')) > 0 ||
            order_names_score(path, f->path) > 0)
            return false;
    for (size_t i = 0; i < f->word_count; i++)
        if (!is_plain_word(f->words[i]))
            return false;
    return true;
}

/* ---- the proposal ---- */

/* Of an array, each element counts, and not only the first. But if the order's id is in the array,
 * its other elements are other orders. */
static bool is_right_element(const struct order_fields *all, const char *pointer, bool is_each)
{
    const char *first = all->id ? strstr(all->id->path, "/0/") : NULL;
    size_t len = first ? (size_t)(first - all->id->path) + 1 : 0;

    if (first && strncmp(pointer, all->id->path, len) == 0 && order_names_is_in_list(all->id->path))
        return !is_each;
    return is_each || !order_names_is_in_list(pointer);
}

static bool is_wanted(const struct order_fields *all, const struct order_field *f, size_t kind,
                      unsigned uses)
{
    enum field_use use = kind < KIND_COUNT ? kinds[kind].use : FIELD_GROUPS;
    bool is_each = begins_with(f->path, ORDER_FIELD_EACH);
    const char *beginning = use == FIELD_LISTS ? ORDER_FIELD_LIST : "/";

    if (!(uses & use) || !(is_each || begins_with(f->path, beginning)) || f == all->id ||
        (use != FIELD_LISTS && !is_right_element(all, strchr(f->path, '/'), is_each)) ||
        strpbrk(f->path, ",;|") || is_about_something_else(f->path))
        return false;
    if (use != FIELD_GROUPS)
        return true;
    return (kind < KIND_COUNT ? f->word_count > 1 : is_unknown_group(f)) && groups_orders(all, f);
}

/* Appends a path as the setting has it: parcels[*].code. A JSON Pointer keeps its plain *. */
static void add_path(struct strbuf *out, const char *pointer)
{
    LOCAL_STRBUF plain = {0};

    order_path_add(&plain, pointer);
    for (const char *p = plain.data; *p; p++) {
        bool is_each = *plain.data != '/' && p[0] == '.' && p[1] == '*' && strchr(".", p[2]);

        strbuf_add(out, is_each ? "[*]" : p, is_each ? 3 : 1);
        p += is_each;
    }
}

struct candidate {
    const struct order_field *field;
    size_t kind;
    enum field_meaning meaning;
    enum field_risk risk;
};

static void add_field(struct field_proposal *p, const struct candidate *c)
{
    const char *pointer = strchr(c->field->path, '/');
    size_t kind = c->kind;
    LOCAL_STRBUF path = {0}, words = {0}, name = {0};
    struct proposed_field *added;

    add_path(&path, pointer);
    ARRAY_EACH (f, &p->fields) {
        if (strcmp(f->path, path.data) == 0) {
            f->risk = MAX(f->risk, c->risk); /* a path counts for all topics */
            return;
        }
    }
    field_words_add(&words, name_in(pointer), " ");
    printable_add(&name, strbuf_text(&words), words.len, FIELD_NAME_SIZE / 2);
    if (kind == KIND_COUNT && name.len == 0)
        return;
    if (name.len > 0)
        *name.data = (char)toupper((unsigned char)*name.data);
    added = array_add(&p->fields);
    added->rank = kind;
    added->risk = c->risk;
    added->meaning = c->meaning;
    added->arrival = p->fields.count;
    utf8_copy(added->name, sizeof(added->name), kind < KIND_COUNT ? kinds[kind].title : name.data);
    utf8_copy(added->path, sizeof(added->path), path.data);
}

/* True if each record with `f` has `by`, too; with `is_same`, also the same value there. */
static bool comes_with(const struct order_field *f, const struct order_field *by, bool is_same)
{
    for (size_t i = 0; i < ORDER_FIELD_VALUES; i++)
        if (f->values[i] && (is_same ? f->values[i] != by->values[i] : !by->values[i]))
            return false;
    return true;
}

/* A second path of a kind is needed only for records that lack the shorter one. But the recipient
 * may be another person than the customer, and a list has more than its first value. */
static bool is_covered(const struct candidate *c, const struct candidate *other)
{
    const struct order_field *f = c->field, *by = other->field;
    size_t len = strlen(f->path), by_len = strlen(by->path);

    if (c->kind == KIND_COUNT || other->kind != c->kind || other->risk > c->risk ||
        (begins_with(f->path, ORDER_FIELD_EACH) && !begins_with(by->path, ORDER_FIELD_EACH)) ||
        !comes_with(f, by, is_contact(c->kind)))
        return false;
    return by->count > f->count || by_len < len || (by_len == len && by < f);
}

static int compare_fields(const void *a, const void *b)
{
    const struct proposed_field *x = a, *y = b;

    return x->rank != y->rank ? COMPARE(x->rank, y->rank) : COMPARE(x->arrival, y->arrival);
}

static struct candidate judge(const struct order_fields *all, const struct order_field *f,
                              size_t kind)
{
    struct candidate c = {.field = f, .kind = kind, .meaning = FIELD_MEANS_UNKNOWN};

    if (kind < KIND_COUNT && !(kind == KIND_REASON && is_other_reason(f->path)))
        c.meaning = kinds[kind].meaning;
    c.risk =
        field_risk_of(all, f, c.meaning, kind == KIND_COUNT || kinds[kind].use == FIELD_GROUPS);
    return c;
}

struct candidates {
    struct candidate *items;
    size_t count, capacity;
};

/* Once the customer or the recipient is known, a contact of an unknown owner is somebody else's. */
static void doubt_contacts(struct field_proposal *p, const struct order_fields *all,
                           struct candidates *wanted)
{
    ARRAY_EACH (c, wanted)
        p->has_contact |= is_contact(c->kind) && c->risk == FIELD_HARMLESS &&
                          field_risk_owner(all, c->field) != FIELD_OF_UNKNOWN;
    ARRAY_EACH (c, wanted)
        if (p->has_contact && is_contact(c->kind) &&
            field_risk_owner(all, c->field) == FIELD_OF_UNKNOWN)
            c->risk = MAX(c->risk, FIELD_UNKNOWN);
}

/* The article of a parcel tells as much as the medication of its order, on whichever topic. */
static void doubt_contents(struct field_proposal *p, const struct order_fields *all)
{
    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++)
        p->is_about_health |= field_risk_speaks_of_health(f->path);
    ARRAY_EACH (f, &p->fields)
        if (p->is_about_health &&
            (f->meaning == FIELD_MEANS_CONTENT || f->meaning == FIELD_MEANS_UNKNOWN))
            f->risk = FIELD_SENSITIVE;
}

void field_proposal_add(struct field_proposal *p, const struct order_fields *all,
                        const char *status, unsigned uses)
{
    struct candidates wanted = {0};

    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++) {
        const char *pointer = strchr(f->path, '/');
        size_t kind = pointer ? kind_of(pointer) : KIND_COUNT;

        if (is_name_of_party(all, f))
            kind = KIND_NAME;
        if (pointer && !(status && strcmp(f->path, status) == 0) && is_wanted(all, f, kind, uses))
            *array_add(&wanted) = judge(all, f, kind);
    }
    doubt_contacts(p, all, &wanted);
    ARRAY_EACH (c, &wanted) {
        bool is_needed = c->risk != FIELD_SECRET;

        ARRAY_EACH (other, &wanted)
            is_needed &= !is_covered(c, other);
        if (is_needed)
            add_field(p, c);
    }
    free(wanted.items);
    doubt_contents(p, all);
    array_sort(&p->fields, compare_fields);
}

void field_proposal_insist(struct field_proposal *p, struct proposed_field *field)
{
    struct proposed_field first = *field;

    first.risk = FIELD_HARMLESS;
    memmove(p->fields.items + 1, p->fields.items,
            (size_t)(field - p->fields.items) * sizeof(*field));
    p->fields.items[0] = first;
}

static void write_fields(const struct field_proposal *p, bool are_harmless, struct strbuf *setting,
                         struct strbuf *names)
{
    size_t name_count = 0, path_count = 0;

    ARRAY_EACH (f, &p->fields) {
        bool is_new = !list_has(strbuf_text(names), f->name);

        if ((f->risk == FIELD_HARMLESS) != are_harmless || path_count == PATHS_MAX ||
            setting->len > SETTING_MAX || (is_new && name_count == NAMES_MAX))
            continue;
        strbuf_addf(setting, "%s%s=%s", path_count++ > 0 ? ", " : "", f->name, f->path);
        if (is_new)
            strbuf_addf(names, "%s%s", name_count++ > 0 ? ", " : "", f->name);
    }
}

void field_proposal_write(const struct field_proposal *p, struct strbuf *setting,
                          struct strbuf *names)
{
    write_fields(p, true, setting, names);
}

void field_proposal_offer(const struct field_proposal *p, struct strbuf *yaml)
{
    LOCAL_STRBUF offers = {0}, names = {0};

    write_fields(p, false, &offers, &names);
    if (offers.len == 0)
        return;
    strbuf_adds(yaml, "# The records have these values, too. Add those to monitor.fields that the "
                      "web UI's users may see:\n#   ");
    printable_add(yaml, offers.data, offers.len, SIZE_MAX);
    strbuf_addc(yaml, '\n');
}

void field_proposal_release(struct field_proposal *p)
{
    free(p->fields.items);
    *p = (struct field_proposal){0};
}
