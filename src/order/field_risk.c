#include "order/field_risk.h"

#include <ctype.h>
#include <string.h>
#include <sys/param.h>

#include "base/list.h"
#include "order/order_detect.h"

#define CARD_DIGITS_MIN 13
#define CARD_DIGITS_MAX 19
#define FEW_CONTACTS    12 /* a company has no more branches, as a rule, */
#define RECORDS_EACH    5  /* and so many records for each */

static const char health_words[] =
    "patient, patients, medication, medications, medicine, medikament, drug, drugs, prescription, "
    "prescriptions, prescriber, rezept, rx, diagnosis, diagnose, icd, disease, symptom, symptoms, "
    "therapy, treatment, dose, dosage, medical, health, allergy, allergies, disability, pregnant";
static const char private_words[] =
    "condition, diet, dietary, meal, gender, sex, orientation, religion, ethnicity, race, "
    "nationality, party, union, marital, birth, age, income, salary, credit, debt, risk, fraud, "
    "criminal, insurance, insurer, assistance";
static const char party_words[] =
    "customer, buyer, client, purchaser, payer, shopper, user, guest, passenger, rider, applicant, "
    "recipient, receiver, consignee, billing, bill, shipping, ship, delivery, to, kunde, kunden, "
    "empfaenger, cliente, destinataire, destinatario";
static const char company_words[] =
    "store, shop, branch, filiale, outlet, warehouse, depot, pickup, locker, location, vendor, "
    "restaurant, hotel, pharmacy, carrier, courier, agent, employee, staff, manager, support, "
    "doctor, emergency, from";

/* ---- words ---- */

void field_words_add(struct strbuf *out, const char *text, const char *gap)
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

/* The last word that tells counts: shop.customer.phone is not shipping.carrier.phone. */
enum field_owner field_risk_owner(const char *pointer)
{
    bool is_nested = strchr(pointer + 1, '/') && !order_names_is_in_envelope(pointer);
    enum field_owner owner = is_nested ? FIELD_OF_UNKNOWN : FIELD_OF_ORDER;
    LOCAL_STRBUF words = {0};

    field_words_add(&words, pointer, " ");
    for (char *rest = words.data, *word; (word = strsep(&rest, " "));) {
        if (list_has(party_words, word))
            owner = FIELD_OF_PARTY;
        else if (list_has(company_words, word))
            owner = FIELD_OF_OTHER;
    }
    return owner;
}

/* Where the name does not tell, the values do: customers are many, and branches are few. */
static bool is_callers_contact(const struct order_field *f)
{
    enum field_owner owner = field_risk_owner(strchr(f->path, '/'));

    if (owner != FIELD_OF_UNKNOWN)
        return owner != FIELD_OF_OTHER;
    return f->word_count == 1 || f->word_count > FEW_CONTACTS ||
           f->count < f->word_count * RECORDS_EACH;
}

/* ---- the decision ---- */

static bool are_about_health(const struct order_fields *all)
{
    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++)
        if (field_words_have(f->path, health_words))
            return true;
    return false;
}

enum field_risk field_risk_of(const struct order_fields *all, const struct order_field *f,
                              enum field_meaning meaning, bool is_group)
{
    if (is_secret(f, is_group))
        return FIELD_SECRET;
    if (field_words_have(f->path, health_words))
        return FIELD_SENSITIVE;
    switch (meaning) {
    case FIELD_MEANS_PLAIN:
        return FIELD_HARMLESS;
    case FIELD_MEANS_CONTACT:
        return is_callers_contact(f) ? FIELD_HARMLESS : FIELD_UNKNOWN;
    case FIELD_MEANS_CONTENT:
        return are_about_health(all) ? FIELD_SENSITIVE : FIELD_HARMLESS;
    case FIELD_MEANS_UNKNOWN:
        break;
    }
    return field_words_have(f->path, private_words) || are_about_health(all) ? FIELD_SENSITIVE
                                                                             : FIELD_UNKNOWN;
}
