#include "order/field_proposal.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/list.h"
#include "base/utf8.h"
#include "order/order_detect.h"

#define NAMES_MAX       12 /* the user needs room for a few more */
#define PATHS_MAX       36
#define SETTING_MAX     3000 /* bytes */
#define FEW_VALUES      12   /* of a field whose name says nothing, */
#define RECORDS_EACH    5    /* and so many records for each */
#define WORD_MAX        24   /* bytes of such a value */
#define TOKEN_MIN       16   /* a longer value with digits may be a token */
#define CARD_DIGITS_MIN 13
#define CARD_DIGITS_MAX 19

/* Names are in small letters, without _ and -. A name also counts together with that of its parent,
 * so "customername" is customer_name and customer.name. `endings` are last words of a name. */
static const struct kind {
    const char *title;
    enum field_use use;
    const char *names, *endings;
} kinds[] = {
    {"Reason", FIELD_FINDS,
     "reasoncode, reasontext, reasonmessage, failuremessage, failurecode, errormessage, errorcode, "
     "declinecode, error",
     "reason, cause, grund, motif, motivo"},
    {"E-mail", FIELD_FINDS, "emailaddress, mail, courriel, correo", "email"},
    {"Name", FIELD_FINDS,
     "customername, buyername, clientname, fullname, customerinfoname, contactname, "
     "billingaddressname, shippingaddressname, billingname, shiptoname, recipientname, kundenname, "
     "kundename",
     ""},
    {"Last name", FIELD_FINDS, "lastname, familyname, customerlastname",
     "surname, nachname, apellido, cognome"},
    {"First name", FIELD_FINDS, "firstname, givenname, customerfirstname", "vorname, prenom"},
    {"Phone", FIELD_FINDS, "phonenumber, phoneno, mobilenumber, customerphonenumber",
     "phone, telephone, mobile, tel, telefon, telefono"},
    {"Items", FIELD_LISTS, "items, lineitems, orderitems, orderlines, lines, products, positions",
     ""},
    {"Tracking number", FIELD_FINDS,
     "trackingnumber, trackingcode, trackingno, trackingid, tracking, sendungsnummer, "
     "trackingnumbers, trackingcodes, parcelnumber, waybill, waybillnumber, awb",
     ""},
    {"Article", FIELD_FINDS,
     "skus, skuid, skucode, articlenumber, articleno, articleid, artikelnummer, artikelnr, "
     "itemnumber, productid, productcode, productnumber, ean, gtin, isbn",
     "sku"},
    {"Country", FIELD_GROUPS, "countrycode, countryiso", "country, land, pays, pais"},
    {"Provider", FIELD_GROUPS, "providername", "provider, psp, gateway, acquirer"},
    {"Carrier", FIELD_GROUPS, "carriername, carriercode, shippingprovider, trackingcompany",
     "carrier, courier"},
    {"Channel", FIELD_GROUPS, "", "channel, kanal, canal"},
    {"Version", FIELD_GROUPS, "", "version"},
    {"Payment method", FIELD_GROUPS, "paymentmethod, paymenttype", ""},
};
#define KIND_COUNT (sizeof(kinds) / sizeof(kinds[0]))

/* ---- names ---- */

/* Appends the small letters and digits of a part of a path, with `gap` between its words. */
static void add_words(struct strbuf *out, const char *text, const char *gap)
{
    for (const char *p = text; *p; p++) {
        unsigned char c = (unsigned char)*p, before = p > text ? (unsigned char)p[-1] : 0;

        if (c < 0x80 && !isalnum(c))
            continue;
        if (out->len > 0 && before < 0x80 && (!isalnum(before) || (islower(before) && isupper(c))))
            strbuf_adds(out, gap);
        strbuf_addc(out, (char)tolower(c));
    }
}

static bool has_word(const char *pointer, const char *list)
{
    LOCAL_STRBUF words = {0};

    add_words(&words, pointer, " ");
    for (char *rest = words.data, *word; (word = strsep(&rest, " "));)
        if (list_has(list, word))
            return true;
    return false;
}

/* The header X-Tenant is called "Tenant". */
static const char *name_in(const char *pointer)
{
    const char *name = strrchr(pointer, '/') + 1;

    if (order_path_is_header(name - 1))
        name = strchr(name, ':') + 1;
    return (*name | 0x20) == 'x' && name[1] == '-' ? name + 2 : name;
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
    add_words(&name, name_in(pointer), "");
    add_words(&both, parent ? parent : pointer, "");
    add_words(&words, name_in(pointer), " ");
    if (name.len == 0)
        return KIND_COUNT;
    gap = strrchr(words.data, ' ');
    for (size_t i = 0; i < KIND_COUNT; i++)
        if (list_has(kinds[i].names, name.data) || list_has(kinds[i].names, both.data))
            return i;
    for (size_t i = 0; i < KIND_COUNT; i++)
        if (list_has(kinds[i].endings, gap ? gap + 1 : words.data))
            return i;
    return KIND_COUNT;
}

bool field_proposal_knows(const char *pointer)
{
    size_t kind = kind_of(pointer);

    return kind < KIND_COUNT && kinds[kind].use != FIELD_LISTS;
}

/* ---- what is never proposed ---- */

/* The check digit of Luhn. Blanks and hyphens do not count. */
static bool has_check_digit(const char *text, size_t len)
{
    int digits = 0, sum = 0;

    while (len-- > 0) {
        int digit = text[len] - '0';

        if (digit >= 0)
            sum += digits++ % 2 == 0 ? digit : digit * 2 % 10 + digit / 5;
    }
    return sum % 10 == 0;
}

/* From harmless to secret. */
enum look { LOOKS_PLAIN, LOOKS_LONG_NUMBER, LOOKS_CARD, LOOKS_TOKEN };

/* The date of expiry may follow, so the number can end after any group of digits. */
static enum look look_of_number(const char *text)
{
    size_t len = strspn(text, "0123456789 -"), digits = 0;

    for (size_t i = 0; i < len && digits < CARD_DIGITS_MAX; i++)
        if (isdigit((unsigned char)text[i]) && ++digits >= CARD_DIGITS_MIN &&
            !isalnum((unsigned char)text[i + 1]) && strchr("23456", *text) &&
            has_check_digit(text, i + 1))
            return LOOKS_CARD;
    return digits >= CARD_DIGITS_MIN ? LOOKS_LONG_NUMBER : LOOKS_PLAIN;
}

static bool begins_with_one(const char *text, const char *list)
{
    const char *item;
    size_t len;

    while (list_next(&list, &item, &len))
        if (strncmp(text, item, len) == 0)
            return true;
    return false;
}

/* A secret may be anywhere in a value, as in the message of an error. */
static enum look look_of(const char *text)
{
    const char *address = strstr(text, "://");
    bool is_mail = strchr(text, '@') && !strchr(text, ' ');
    enum look look = LOOKS_PLAIN;

    if ((address && strpbrk(address, "@=")) || strncmp(text, "Basic ", strlen("Basic ")) == 0 ||
        (!is_mail && begins_with_one(text, "sk_, pk_, pm_")))
        return LOOKS_TOKEN;
    for (const char *p = text; *p && !is_mail; p++) {
        if (p > text && (isalnum((unsigned char)p[-1]) || p[-1] == '+'))
            continue;
        if (begins_with_one(p, "tok_, sk_live, sk_test, eyJ, Bearer, password=, token="))
            return LOOKS_TOKEN;
        if (isdigit((unsigned char)*p))
            look = MAX(look, look_of_number(p));
    }
    return look;
}

static bool has_secret_name(const char *pointer)
{
    static const char *const pieces[] = {"passw",      "passphrase", "passcode",   "kennwort",
                                         "motdepasse", "contrase",   "wachtwoord", "secret",
                                         "token",      "credential", "apikey",     "accesskey",
                                         "privatekey", "cookie",     "signature",  "cardnum"};
    LOCAL_STRBUF letters = {0};

    add_words(&letters, pointer, "");
    for (size_t i = 0; i < sizeof(pieces) / sizeof(pieces[0]); i++)
        if (strstr(strbuf_text(&letters), pieces[i]))
            return true;
    return strcasestr(pointer, "cardn") || has_word(pointer, "pin, pw, pwd, otp, jwt, senha, mdp");
}

/* One tracking number in ten has the check digit of a card by chance. */
static bool is_secret(const struct order_field *f, enum field_use use)
{
    size_t counts[LOOKS_TOKEN + 1] = {0};

    for (size_t i = 0; i < f->word_count; i++)
        counts[look_of(f->words[i])]++;
    return has_secret_name(f->path) || counts[LOOKS_TOKEN] > 0 ||
           counts[LOOKS_CARD] > (use == FIELD_GROUPS ? 0 : counts[LOOKS_LONG_NUMBER]);
}

static bool is_about_something_else(const char *pointer)
{
    return strstr(pointer, "/source/") || strstr(pointer, "/schema/") ||
           strstr(pointer, "/header:kafka_") ||
           has_word(pointer, "before, previous, old, seller, merchant, sender, driver, supplier");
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

/* Nobody knows what such a field has. So it is proposed only if it is nothing personal, nothing
 * that the monitor shows anyway, and if its values are plain words. */
static bool is_unknown_group(const struct order_field *f)
{
    static const char unwanted[] =
        "card, cc, pan, cvv, cvc, iban, pass, key, auth, authorization, session, "
        "security, answer, nonce, hash, login, code, "
        "name, gender, sex, religion, health, diagnosis, address, street, city, note, comment, "
        "message, description, op, status, state";

    if (f->word_count < 2 || f->word_count > FEW_VALUES ||
        f->count < f->word_count * RECORDS_EACH || has_word(f->path, unwanted) ||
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
    bool is_each = begins_with_one(f->path, ORDER_FIELD_EACH);
    const char *beginning = use == FIELD_LISTS ? ORDER_FIELD_LIST : "/";

    if (!(uses & use) || !(is_each || begins_with_one(f->path, beginning)) || f == all->id ||
        (use != FIELD_LISTS && !is_right_element(all, strchr(f->path, '/'), is_each)) ||
        strpbrk(f->path, ",;|") || is_secret(f, use) || is_about_something_else(f->path))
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

static void add_field(struct field_proposal *p, size_t kind, const char *pointer)
{
    LOCAL_STRBUF path = {0}, words = {0}, name = {0};
    struct proposed_field *added;

    add_path(&path, pointer);
    ARRAY_EACH (f, &p->fields)
        if (strcmp(f->path, path.data) == 0)
            return;
    add_words(&words, name_in(pointer), " ");
    printable_add(&name, strbuf_text(&words), words.len, FIELD_NAME_SIZE / 2);
    if (kind == KIND_COUNT && name.len == 0)
        return;
    if (name.len > 0)
        *name.data = (char)toupper((unsigned char)*name.data);
    added = array_add(&p->fields);
    added->rank = kind;
    added->arrival = p->fields.count;
    utf8_copy(added->name, sizeof(added->name), kind < KIND_COUNT ? kinds[kind].title : name.data);
    utf8_copy(added->path, sizeof(added->path), path.data);
}

/* A second path of a kind is needed only for records that lack the shorter one. */
static bool is_covered(const struct order_field *f, const struct order_field *by)
{
    size_t len = strlen(f->path), by_len = strlen(by->path);
    bool is_each = begins_with_one(f->path, ORDER_FIELD_EACH);

    if (is_each && !begins_with_one(by->path, ORDER_FIELD_EACH))
        return false;
    for (size_t i = 0; i < ORDER_FIELD_VALUES; i++)
        if (f->values[i] && !by->values[i])
            return false;
    return by->count > f->count || by_len < len || (by_len == len && by < f);
}

static int compare_fields(const void *a, const void *b)
{
    const struct proposed_field *x = a, *y = b;

    return x->rank != y->rank ? COMPARE(x->rank, y->rank) : COMPARE(x->arrival, y->arrival);
}

struct candidate {
    const struct order_field *field;
    size_t kind;
};

void field_proposal_add(struct field_proposal *p, const struct order_fields *all,
                        const char *status, unsigned uses)
{
    ARRAY(struct candidate) wanted = {0};

    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++) {
        const char *pointer = strchr(f->path, '/');
        size_t kind = pointer ? kind_of(pointer) : KIND_COUNT;

        if (pointer && !(status && strcmp(f->path, status) == 0) && is_wanted(all, f, kind, uses))
            *array_add(&wanted) = (struct candidate){f, kind};
    }
    ARRAY_EACH (c, &wanted) {
        bool is_needed = true;

        ARRAY_EACH (other, &wanted)
            is_needed &= c->kind == KIND_COUNT || other->kind != c->kind ||
                         !is_covered(c->field, other->field);
        if (is_needed)
            add_field(p, c->kind, strchr(c->field->path, '/'));
    }
    free(wanted.items);
    array_sort(&p->fields, compare_fields);
}

void field_proposal_write(const struct field_proposal *p, struct strbuf *setting,
                          struct strbuf *names)
{
    size_t name_count = 0, path_count = 0;

    ARRAY_EACH (f, &p->fields) {
        bool is_new = !list_has(strbuf_text(names), f->name);

        if (path_count == PATHS_MAX || setting->len > SETTING_MAX ||
            (is_new && name_count == NAMES_MAX))
            continue;
        strbuf_addf(setting, "%s%s=%s", path_count++ > 0 ? ", " : "", f->name, f->path);
        if (is_new)
            strbuf_addf(names, "%s%s", name_count++ > 0 ? ", " : "", f->name);
    }
}

void field_proposal_release(struct field_proposal *p)
{
    free(p->fields.items);
    *p = (struct field_proposal){0};
}
