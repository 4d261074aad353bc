#include "order/detect/field_risk.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "base/list.h"
#include "order/detect/order_detect.h"
#include "base/words.h"

#define CARD_DIGITS_MIN 13
#define CARD_DIGITS_MAX 19
#define ORDERS_EACH     5 /* a branch or a clerk has so many, and the usual customer has not */

static const char health_words[] =
    "patient, patients, medication, medications, medicine, medikament, drug, drugs, prescription, "
    "prescriptions, prescriber, rezept, rx, diagnosis, diagnose, icd, disease, symptom, symptoms, "
    "therapy, treatment, dose, dosage, medical, health, allergy, allergies, disability, pregnant, "
    "pregnancy, pharmacy, apotheke, doctor, physician, clinic, hospital, vaccine, specimen";
static const char private_words[] =
    "condition, diet, dietary, meal, gender, sex, orientation, religion, ethnicity, race, "
    "nationality, party, union, marital, birth, age, income, salary, credit, debt, risk, fraud, "
    "criminal, insurance, insurer, assistance";
static const char party_words[] =
    "customer, buyer, client, purchaser, payer, shopper, user, guest, passenger, applicant, "
    "recipient, receiver, consignee, consumer, subscriber, traveler, traveller, borrower, "
    "kunde, kunden, empfaenger, cliente, destinataire, destinatario";
/* These mean the customer or the recipient, but not in a name such as deliveryPerson. */
static const char role_words[] = "billing, bill, shipping, ship, delivery, to";
static const char company_words[] =
    "store, shop, branch, filiale, outlet, warehouse, depot, pickup, locker, location, vendor, "
    "restaurant, hotel, pharmacy, carrier, courier, agent, employee, staff, manager, support, "
    "doctor, emergency, from, driver, partner, seller, merchant, supplier";
/* These say which contact it is, and not whose. */
static const char neutral_words[] =
    "contact, contacts, address, addresses, info, information, details, detail, data, profile, "
    "order, primary, main, default, home, work, cell, mobile, phone, telephone, e, email, mail, "
    "first, last, full, given, family, name, notification, confirmation, receipt, header, 0";

/* ---- words ---- */

void field_words_add(struct strbuf *out, const char *text, const char *gap)
{
    const char *word;
    size_t len;

    while (words_next(&text, WORDS_DIGITS | WORDS_NON_ASCII, &word, &len)) {
        if (out->len > 0)
            strbuf_adds(out, gap);
        for (size_t i = 0; i < len; i++)
            strbuf_addc(out, (char)tolower((unsigned char)word[i]));
    }
}

bool field_words_have(const char *pointer, const char *list)
{
    LOCAL_STRBUF words = {0};

    field_words_add(&words, pointer, " ");
    for (char *rest = words.data, *word; (word = strsep(&rest, " "));)
        if (list_has(list, word))
            return true;
    return false;
}

/* ---- secrets ---- */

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

    field_words_add(&letters, pointer, "");
    for (size_t i = 0; i < sizeof(pieces) / sizeof(pieces[0]); i++)
        if (strstr(strbuf_text(&letters), pieces[i]))
            return true;
    return strcasestr(pointer, "cardn") ||
           field_words_have(pointer, "pin, pw, pwd, otp, jwt, senha, mdp");
}

/* One tracking number in ten has the check digit of a card by chance. */
static bool is_secret(const struct order_field *f, bool is_group)
{
    size_t counts[LOOKS_TOKEN + 1] = {0};

    for (size_t i = 0; i < f->word_count; i++)
        counts[look_of(f->words[i])]++;
    return has_secret_name(f->path) || counts[LOOKS_TOKEN] > 0 ||
           counts[LOOKS_CARD] > (is_group ? 0 : counts[LOOKS_LONG_NUMBER]);
}

/* ---- contacts ---- */

/* Returns the owner after one more step of a path. The last word that tells counts, so
 * shop.customer.phone is not shipping.carrier.phone. An unknown word may name anybody, as in
 * customer.employer.phone, unless it only describes the customer, as in customerDto. */
static enum field_owner owner_after(enum field_owner owner, const char *step, bool is_last)
{
    LOCAL_STRBUF words = {0};
    bool is_party = false;

    if (strncasecmp(step, "header:x-", strlen("header:x-")) == 0)
        step += strlen("header:x-");
    field_words_add(&words, step, " ");
    for (char *rest = words.data, *word; (word = strsep(&rest, " "));) {
        bool is_kind_of_contact = is_last && !rest;

        if (list_has(party_words, word))
            is_party = true;
        if (list_has(party_words, word) || list_has(role_words, word))
            owner = FIELD_OF_PARTY;
        else if (list_has(company_words, word))
            owner = FIELD_OF_OTHER;
        else if (!is_party && !is_kind_of_contact && owner != FIELD_OF_OTHER &&
                 !list_has(neutral_words, word))
            owner = FIELD_OF_UNKNOWN;
    }
    return owner;
}

/* The object that has the order's id is the order, whatever its name is. */
static const char *path_in_order(const struct order_fields *all, const struct order_field *f)
{
    const char *pointer = strchr(f->path, '/');
    const char *end = all->id ? strrchr(all->id->path, '/') : NULL;
    size_t len = end ? (size_t)(end - all->id->path) : 0;

    return len > 0 && strncmp(pointer, all->id->path, len + 1) == 0 ? pointer + len : pointer;
}

enum field_owner field_risk_owner(const struct order_fields *all, const struct order_field *f)
{
    enum field_owner owner = FIELD_OF_ORDER;
    LOCAL_STRBUF steps = {0};

    strbuf_adds(&steps, path_in_order(all, f));
    for (char *rest = steps.data, *step; (step = strsep(&rest, "/"));) {
        if (!rest || !order_names_is_list_of_orders(step, strlen(step)))
            owner = owner_after(owner, step, !rest || strcmp(rest, "*") == 0);
        else if (owner == FIELD_OF_UNKNOWN)
            owner = FIELD_OF_ORDER;
    }
    return owner;
}

/* A bare "phone" is the agent's if each agentId always comes with the same phone. */
static bool follows_other_id(const struct order_fields *all, const struct order_field *f)
{
    for (const struct order_field *o = all->fields; o < all->fields + all->field_count; o++)
        if (*o->path == '/' && field_words_have(o->path, "id") &&
            field_risk_owner(all, o) == FIELD_OF_OTHER && order_choice_follows(all, f, o, all->id))
            return true;
    return false;
}

/* Customers are many, and branches and clerks are few. */
static bool has_few_values(const struct order_fields *all, const struct order_field *f)
{
    size_t orders = 0, values = 0;

    for (size_t i = 0; i < MIN(all->records, ORDER_FIELD_VALUES); i++) {
        size_t first = 0;

        if (!f->values[i] || (all->previous[i] >= 0 && f->values[all->previous[i]] == f->values[i]))
            continue;
        while (f->values[first] != f->values[i])
            first++;
        orders++;
        values += first == i;
    }
    return orders >= values * ORDERS_EACH;
}

/* Where the name does not tell, the values do, unless all are the same, as in a trial. */
static bool is_callers_contact(const struct order_fields *all, const struct order_field *f)
{
    enum field_owner owner = field_risk_owner(all, f);

    if (owner == FIELD_OF_OTHER)
        return false;
    if (owner == FIELD_OF_PARTY || f->word_count == 1)
        return true;
    if (all->id && follows_other_id(all, f))
        return false;
    return owner == FIELD_OF_ORDER || !has_few_values(all, f);
}

/* ---- the decision ---- */

bool field_risk_speaks_of_health(const char *name)
{
    return field_words_have(name, health_words);
}

enum field_risk field_risk_of(const struct order_fields *all, const struct order_field *f,
                              enum field_meaning meaning, bool is_group)
{
    if (is_secret(f, is_group))
        return FIELD_SECRET;
    if (field_risk_speaks_of_health(f->path))
        return FIELD_SENSITIVE;
    if (meaning == FIELD_MEANS_CONTACT)
        return is_callers_contact(all, f) ? FIELD_HARMLESS : FIELD_UNKNOWN;
    if (field_words_have(f->path, private_words))
        return FIELD_SENSITIVE;
    return meaning == FIELD_MEANS_UNKNOWN ? FIELD_UNKNOWN : FIELD_HARMLESS;
}
