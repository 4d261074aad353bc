#include "record/letters/cause.h"

#include <ctype.h>
#include <stdint.h>
#include <string.h>
#include <sys/param.h>

#include "base/strbuf.h"
#include "base/utf8.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

/* What frameworks put in front of an error: all from `begin` to the next `end`. */
static const struct {
    const char *begin;
    const char *end;
} wrappers[] = {
    {"Listener method '", "' threw exception; "},
    {"Listener failed", "; "},
    {"error occurred in message handler [", "]; "},
    {"", "; nested exception is "},
};

/* The classes of these wrappers, which say nothing about a failure. */
static const char *const wrapper_classes[] = {"ListenerExecutionFailedException",
                                              "MessageHandlingException", "TimestampedException"};

/* Spring describes the listener in three more lines, and only then gives the error. For a payload
 * that is not valid, it then names the method once more. */
#define SPRING_DETAILS   "\nEndpoint handler details:\nMethod ["
#define SPRING_BEAN      "]\nBean ["
#define SPRING_BEAN_END  "]; "
#define SPRING_PARAMETER "Could not resolve method parameter at index "
#define SPRING_ERRORS    " error(s): "

static const char BETWEEN_WORDS[] = " \t()[]{}<>\"'`=;";
static const char AFTER_WORDS[] = ".,:!?";

/* Returns the length of the wrapper with which the text begins, or 0. */
static size_t wrapper_len(const char *text, size_t len)
{
    for (size_t i = 0; i < COUNT(wrappers); i++) {
        size_t end_len = strlen(wrappers[i].end);
        const char *end = strncmp(text, wrappers[i].begin, strlen(wrappers[i].begin)) == 0
                              ? memmem(text, len, wrappers[i].end, end_len)
                              : NULL;

        if (end && end + end_len < text + len)
            return (size_t)(end - text) + end_len;
    }
    return 0;
}

/* Returns the length of the word if the text begins with it, else 0. */
static size_t prefix_len(const char *text, size_t len, const char *word)
{
    return strlen(word) <= len && memcmp(text, word, strlen(word)) == 0 ? strlen(word) : 0;
}

/* Returns what follows Spring's description of the listener, or NULL if the text has none. */
static const char *after_spring_details(const char *text)
{
    const char *at = text + strcspn(text, "\n");

    at = prefix_len(at, strlen(at), SPRING_DETAILS) ? strstr(at, SPRING_BEAN) : NULL;
    at = at ? strstr(at, SPRING_BEAN_END) : NULL;
    return at && at[strlen(SPRING_BEAN_END)] ? at + strlen(SPRING_BEAN_END) : NULL;
}

const char *cause_skip_details(const char *error)
{
    const char *text = error, *errors;

    for (const char *after; (after = after_spring_details(text));)
        text = after;
    errors = text != error && prefix_len(text, strlen(text), SPRING_PARAMETER)
                 ? memmem(text, strcspn(text, "\n"), SPRING_ERRORS, strlen(SPRING_ERRORS))
                 : NULL;
    return errors ? errors + strlen(SPRING_ERRORS) : text;
}

const char *cause_message(const char *error, size_t *len)
{
    const char *text = error ? cause_skip_details(error + strspn(error, " \t\r\n")) : "";

    *len = strcspn(text, "\r\n");
    for (size_t skip = 1; skip > 0; text += skip, *len -= skip) {
        skip = wrapper_len(text, *len);
        if (skip == 0)
            skip = prefix_len(text, *len, "nested exception is ");
    }
    return text;
}

/* Returns the name of a class without its package, or "" if it is of no use. */
static const char *short_class(const char *exception)
{
    const char *dot = exception ? strrchr(exception, '.') : NULL;
    const char *name = dot ? dot + 1 : exception ? exception : "";

    for (size_t i = 0; i < COUNT(wrapper_classes); i++)
        if (strcmp(name, wrapper_classes[i]) == 0)
            return "";
    return name;
}

static bool is_variable(const char *word, size_t len)
{
    for (size_t i = 0; i < len; i++)
        if ((word[i] >= '0' && word[i] <= '9') || word[i] == '@')
            return true;
    return false;
}

/* Returns the length of the word with which the text begins, or 1 for a sign between words. */
static size_t word_len(const char *text, size_t len)
{
    size_t word = strcspn(text, BETWEEN_WORDS);

    word = word < len ? word : len;
    while (word > 0 && strchr(AFTER_WORDS, text[word - 1]))
        word--;
    return word ? word : 1;
}

static void make(char *out, size_t size, const char *exception, const char *error, bool hides)
{
    const char *name = short_class(exception);
    LOCAL_STRBUF text = {0};
    size_t len;
    const char *message = cause_message(error, &len);
    size_t repeated = *name ? prefix_len(message, len, exception) : 0;

    if (repeated > 0 && prefix_len(message + repeated, len - repeated, ": ")) {
        message += repeated + 2;
        len -= repeated + 2;
    }
    while (len > 0 && strchr(" \t:", message[len - 1]))
        len--;
    printable_add_marked(&text, name, strlen(name), CAUSE_SIZE / 2);
    strbuf_adds(&text, *name && len > 0 ? ": " : "");
    for (size_t at = 0, word; at < len && text.len < size; at += word) {
        word = word_len(message + at, len - at);
        if (hides && is_variable(message + at, word))
            strbuf_addc(&text, '#');
        else
            printable_add_marked(&text, message + at, word, size);
    }
    utf8_copy(out, size, text.len > 0 ? text.data : "no error text");
}

void cause_make(char out[CAUSE_SIZE], const char *exception, const char *error)
{
    make(out, CAUSE_SIZE, exception, error, true);
}

void cause_of_summary(char out[CAUSE_SIZE], const char *summary)
{
    LOCAL_STRBUF field = {0};
    size_t len = 0;

    while (isalpha((unsigned char)summary[len]) || summary[len] == '_')
        len++;
    /* With fewer letters or more digits, it is more likely an id. */
    if (len >= 4 && isdigit((unsigned char)summary[len]) &&
        strncmp(summary + len + 1, ": ", 2) == 0)
        strbuf_add(&field, summary, len + 1);
    cause_make(out, field.data, summary);
}

void cause_word(char out[CAUSE_WORDING_SIZE], const char *exception, const char *error)
{
    make(out, CAUSE_WORDING_SIZE, exception, error, false);
}

/* True if both words are the same, as far as they have room after `len` bytes of a cause. */
static bool is_same_word(const char *own, size_t a, const char *other, size_t b, size_t len)
{
    size_t room = len < CAUSE_SIZE ? CAUSE_SIZE - len : 1;

    return MIN(a, room) == MIN(b, room) && memcmp(own, other, MIN(a, room)) == 0;
}

/* The result is never longer than `shared` was, so it is written in place. */
void cause_share(char shared[CAUSE_WORDING_SIZE], const char *wording)
{
    const char *own = shared;
    size_t len = 0;

    for (size_t a, b; *own && *wording; own += a, wording += b) {
        a = word_len(own, SIZE_MAX);
        b = word_len(wording, SIZE_MAX);
        if (is_same_word(own, a, wording, b, len) && !memchr(own, '@', a)) {
            /* A word is cut only if little would be left without it. */
            if (len >= CAUSE_SIZE / 2 && len + a >= CAUSE_SIZE)
                break;
            memmove(shared + len, own, a);
            len += a;
        } else if ((*own == '#' || is_variable(own, a)) &&
                   (*wording == '#' || is_variable(wording, b))) {
            shared[len++] = '#';
        } else {
            break; /* causes are cut, so their wordings may differ further on */
        }
    }
    shared[len < CAUSE_SIZE ? len : CAUSE_SIZE - 1] = '\0';
    utf8_trim(shared);
}

static bool begins_with(const char *wording, const char *text)
{
    for (; *text && *wording; text++) {
        size_t word = *text == '#' ? word_len(wording, SIZE_MAX) : 0;

        if (is_variable(wording, word) && (*wording != '#' || !isalnum((unsigned char)text[1])))
            wording += word;
        else if (*text != *wording++)
            return false;
    }
    return *text == '\0';
}

bool cause_contains(const char *wording, const char *error, const char *text)
{
    if (strstr(wording, text) || (error && strstr(error, text)))
        return true;
    for (; *wording && strchr(text, '#'); wording++)
        if (begins_with(wording, text))
            return true;
    return false;
}

/* ---- for readers without a key ---- */

size_t cause_first_line_len(const char *error)
{
    static const char *const ends[] = {"\n", "\r", "\\n", " DETAIL: ", " Detail: "};
    const char *text = error + strspn(error, " \t\r\n");
    size_t len = strlen(error);

    for (size_t i = 0; i < COUNT(ends); i++) {
        const char *end = strstr(text, ends[i]);

        if (end)
            len = MIN(len, (size_t)(end - error));
    }
    return len;
}

const char *cause_first_line(struct strbuf *out, const char *error)
{
    if (!error)
        return NULL;
    strbuf_reset(out);
    strbuf_add(out, error, cause_first_line_len(error));
    return strbuf_text(out);
}

void cause_add_without_addresses(struct strbuf *out, const char *error, size_t len)
{
    for (size_t at = 0, word; at < len; at += word) {
        bool is_position;

        word = word_len(error + at, len - at);
        is_position = error[at] == '@' && strspn(error + at + 1, "0123456789") + 1 >= word;
        if (memchr(error + at, '@', word) && !is_position)
            strbuf_addc(out, '#');
        else
            strbuf_add(out, error + at, word);
    }
}
