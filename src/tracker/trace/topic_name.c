#include "tracker/trace/topic_name.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/list.h"
#include "order/detect/order_detect.h"
#include "base/words.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

/* The first word that a name has decides. */
static const struct {
    const char *word;
    enum topic_hint hint;
} words[] = {
    {"dlq", TOPIC_HINT_DEAD},         {"dlt", TOPIC_HINT_DEAD},
    {"dead", TOPIC_HINT_DEAD},        {"deadletter", TOPIC_HINT_DEAD},
    {"deadletters", TOPIC_HINT_DEAD}, {"deadletterqueue", TOPIC_HINT_DEAD},
    {"poison", TOPIC_HINT_DEAD},      {"retry", TOPIC_HINT_RETRY},
    {"retries", TOPIC_HINT_RETRY},    {"backoff", TOPIC_HINT_RETRY},
    {"error", TOPIC_HINT_ERROR},      {"errors", TOPIC_HINT_ERROR},
    {"failed", TOPIC_HINT_ERROR},     {"failure", TOPIC_HINT_ERROR},
    {"failures", TOPIC_HINT_ERROR},   {"invalid", TOPIC_HINT_ERROR},
    {"parked", TOPIC_HINT_ERROR},     {"parking", TOPIC_HINT_ERROR},
    {"quarantine", TOPIC_HINT_ERROR},
};

static bool is_boundary(const char *name, size_t at)
{
    return words_is_boundary(name, at, WORDS_DIGITS);
}

/* Returns where the words of `part` are in the name, from `from` on, or NULL. */
static const char *find_words(const char *name, const char *from, const char *part,
                              bool may_have_number)
{
    size_t len = strlen(part);

    for (const char *p = from; len > 0 && (p = strcasestr(p, part)); p++) {
        size_t at = (size_t)(p - name);

        if (is_boundary(name, at) &&
            (is_boundary(name, at + len) || (may_have_number && isdigit((unsigned char)p[len]))))
            return p;
    }
    return NULL;
}

enum topic_hint topic_name_hint(const char *name)
{
    for (size_t i = 0; i < COUNT(words); i++)
        if (find_words(name, name, words[i].word, true))
            return words[i].hint;
    return TOPIC_HINT_NONE;
}

bool topic_name_is_internal(const char *name)
{
    /* A join without a name has capitals and a number:
     * APP-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000014-topic. */
    static const char *const patterns[] = {"__*",
                                           "_confluent*",
                                           "_schemas",
                                           "?*-changelog",
                                           "?*-repartition",
                                           "?*-subscription-registration-topic",
                                           "?*-subscription-response-topic",
                                           "?*-FK-JOIN-SUBSCRIPTION-*-topic"};

    for (size_t i = 0; i < COUNT(patterns); i++)
        if (fnmatch(patterns[i], name, 0) == 0)
            return true;
    return false;
}

bool topic_name_mentions(const char *name, const char *other)
{
    return find_words(name, name, other, false) != NULL;
}

bool topic_name_mentions_group(const char *name, const char *source, const char *group)
{
    const char *begin = source ? find_words(name, name, source, false) : NULL;

    for (const char *p = name; (p = find_words(name, p, group, false)); p++)
        if (!begin || p < begin || p + strlen(group) > begin + strlen(source))
            return true;
    return false;
}

/* Copies the text from `begin` to `end` without separators around it. Returns false unless it is
 * one word, or none. */
static bool copy_word(char *word, size_t size, const char *name, size_t begin, size_t end)
{
    while (begin < end && !isalnum((unsigned char)name[begin]))
        begin++;
    while (end > begin && !isalnum((unsigned char)name[end - 1]))
        end--;
    if (end - begin >= size)
        return false;
    for (size_t i = begin; i < end; i++) {
        if (i > begin && is_boundary(name, i))
            return false;
        *word++ = (char)tolower((unsigned char)name[i]);
    }
    *word = '\0';
    return true;
}

bool topic_name_differs(const char *ours, const char *theirs, struct name_difference *n)
{
    size_t our_len = strlen(ours), their_len = strlen(theirs);
    size_t shorter = our_len < their_len ? our_len : their_len, head = 0, tail = 0;

    while (head < shorter && ours[head] == theirs[head])
        head++;
    while (!is_boundary(ours, head) || !is_boundary(theirs, head))
        head--;
    while (head + tail < shorter && ours[our_len - tail - 1] == theirs[their_len - tail - 1])
        tail++;
    while (!is_boundary(ours, our_len - tail) || !is_boundary(theirs, their_len - tail))
        tail--;
    return head + tail > 0 && copy_word(n->ours, sizeof(n->ours), ours, head, our_len - tail) &&
           copy_word(n->theirs, sizeof(n->theirs), theirs, head, their_len - tail) &&
           strcmp(n->ours, n->theirs) != 0;
}

/* True if the name has one of the words, or its plural. */
static bool has_any(const char *name, const char *list)
{
    const char *item;
    size_t len;

    while (list_next(&list, &item, &len)) {
        char word[32];

        snprintf(word, sizeof(word), "%.*ss", (int)len, item);
        if (topic_name_mentions(name, word))
            return true;
        word[len] = '\0';
        if (topic_name_mentions(name, word))
            return true;
    }
    return false;
}

static bool is_filler(const char *word)
{
    return !*word || isdigit((unsigned char)word[*word == 'v']) ||
           topic_name_hint(word) >= TOPIC_HINT_RETRY ||
           has_any(word, "topic, queue, letter, lot, message, record, kafka, error");
}

struct shared_words topic_name_shares(const char *name, const char *other)
{
    struct shared_words count = {0};
    const char *begin;
    size_t len;

    while (words_next(&name, WORDS_DIGITS, &begin, &len)) {
        char word[30];

        if (!copy_word(word, sizeof(word), begin, 0, len) || is_filler(word))
            continue;
        if (len > 1 && word[len - 1] == 's')
            word[len - 1] = '\0';
        if (has_any(other, word))
            count.shared++;
        else
            count.others++;
    }
    return count;
}

bool topic_name_is_like(const char *name, const char *other)
{
    struct shared_words count = topic_name_shares(other, name);

    return (count.shared > 0 && count.others == 0) || find_words(name, name, other, true);
}

/* The notifications of a bank or a carrier come to the shop, and do say how far an order is. */
bool topic_name_is_of_messages(const char *name)
{
    if (has_any(name, "carrier, tracking, parcel") || order_names_is_order_topic(name))
        return false; /* royal-mail-tracking, mail-orders */
    return has_any(name, "mail, email, mailer, sms, push, communication, audit, analytics, logs, "
                         "logging, span") ||
           (has_any(name, "notification, notify, notifier") &&
            !has_any(name, "payment, psp, bank, shipment, shipping, delivery, webhook"));
}

bool topic_name_is_of_details(const char *name)
{
    return has_any(
        name, "item, line, lineitem, position, detail, product, address, addresses, note, comment");
}
