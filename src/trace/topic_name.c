#include "trace/topic_name.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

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
    unsigned char before = at > 0 ? (unsigned char)name[at - 1] : 0,
                  after = (unsigned char)name[at];

    return !isalnum(before) || !isalnum(after) || (islower(before) && isupper(after));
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
    static const char *const endings[] = {"-changelog", "-repartition",
                                          "-subscription-registration-topic",
                                          "-subscription-response-topic"};
    size_t len = strlen(name);

    for (size_t i = 0; i < COUNT(endings); i++)
        if (len > strlen(endings[i]) && strcmp(name + len - strlen(endings[i]), endings[i]) == 0)
            return true;
    return strncmp(name, "__", 2) == 0 || strncmp(name, "_confluent", 10) == 0 ||
           strcmp(name, "_schemas") == 0;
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
