#include "tracker/trace/group_name.h"

#include <ctype.h>
#include <string.h>

#include "base/mem.h"
#include "base/strbuf.h"
#include "tracker/trace/topic_name.h"

#define DIGITS "0123456789"
#define HEX    DIGITS "abcdefABCDEF"
/* Kubernetes leaves out the vowels, so that it never makes up a word. */
#define POD_SIGNS DIGITS "bcdfghjklmnpqrstvwxz"

#define HEX_MIN      8
#define POD_HASH_MIN 8
#define POD_HASH_MAX 10
#define POD_END      5

static size_t word_len(const char *text)
{
    size_t len = 0;

    while (isalnum((unsigned char)text[len]))
        len++;
    return len;
}

/* Each of these returns the length of such a part at the beginning of the text, or 0. */

static size_t uuid_len(const char *text)
{
    static const size_t words[] = {8, 4, 4, 4, 12};
    size_t len = 0;

    for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++) {
        if (i > 0 && text[len] != '-' && text[len] != '_')
            return 0;
        len += i > 0;
        if (strspn(text + len, HEX) < words[i])
            return 0;
        len += words[i];
    }
    return len;
}

static bool is_mixed(const char *text, size_t len, const char *signs)
{
    return strspn(text, signs) >= len && strspn(text, DIGITS) < len && strcspn(text, DIGITS) < len;
}

static size_t pod_len(const char *text)
{
    size_t hash = word_len(text);

    if (hash < POD_HASH_MIN || hash > POD_HASH_MAX || text[hash] != '-' ||
        word_len(text + hash + 1) != POD_END)
        return 0;
    return is_mixed(text, hash, HEX) || (strspn(text, POD_SIGNS) == hash &&
                                         strspn(text + hash + 1, POD_SIGNS) == POD_END)
               ? hash + 1 + POD_END
               : 0;
}

static size_t number_len(const char *text)
{
    size_t len = word_len(text);
    bool is_time = *text == '1' && strspn(text, DIGITS) == len && (len == 10 || len == 13);

    return is_time || (len >= HEX_MIN && is_mixed(text, len, HEX)) ? len : 0;
}

char *group_name_pattern(const char *name)
{
    LOCAL_STRBUF pattern = {0};
    bool has_generated = false, has_letter = false;

    for (const char *p = name; *p;) {
        bool begins_word = p == name || !isalnum((unsigned char)p[-1]);
        size_t len = uuid_len(p);

        if (len == 0 && begins_word)
            len = pod_len(p);
        if (len == 0 && begins_word)
            len = number_len(p);
        has_generated |= len > 0;
        has_letter |= len == 0 && isalpha((unsigned char)*p);
        strbuf_add(&pattern, len > 0 ? "*" : p, 1);
        p += len > 0 ? len : 1;
    }
    return has_generated && has_letter ? mem_strdup(pattern.data) : NULL;
}

bool group_name_is_anonymous(const char *pattern)
{
    return topic_name_shares(pattern, "anonymous-consumer-group-client-id-tmp-temp").others == 0;
}
