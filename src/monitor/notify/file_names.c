#include "monitor/notify/file_names.h"

#include <string.h>

#include "base/regex.h"

#define WORD_ENDS " '\"`()[],;="

/* "/api/orders" may be the route of an endpoint, so a path needs more than its first slash. */
#define PATH_OF_FILE                                                              \
    "^(\\.\\.?|~)/.|^/(data|etc|home|mnt|opt|root|run|srv|tmp|usr|var)/.|^/.*[^/" \
    "]\\.[a-z]+(:[0-9]+)*$"

static size_t word_len(const char *word)
{
    size_t len = strcspn(word, WORD_ENDS);

    while (len > 0 && strchr(".:", word[len - 1]))
        len--;
    return len;
}

static const char *base_of(const char *path, size_t len)
{
    const char *slash = memrchr(path, '/', len);

    return slash ? slash + 1 : path;
}

/* Returns the length of `name` at the beginning of the text, with the suffix of a rotation, or 0. A
 * name such as "orders" is more likely an ordinary word. */
static size_t name_len(const char *text, const char *name)
{
    size_t len = strlen(name);
    size_t suffix;

    if (!strpbrk(name, "./") || strncmp(text, name, len) != 0)
        return 0;
    suffix = word_len(text + len);
    return suffix == 0 || strchr(".-", text[len]) ? len + suffix : 0;
}

/* A tracker may have another path to the file than the monitor. */
static size_t path_len(const char *text, const char *path)
{
    const char *base = base_of(text, word_len(text));
    size_t len;

    if (!path)
        return 0;
    len = name_len(text, path);
    if (len > 0)
        return len;
    len = name_len(base, base_of(path, strlen(path)));
    return len > 0 ? (size_t)(base - text) + len : 0;
}

/* Returns how much of the text it has replaced. */
static size_t add_own_file(const struct figures *f, const char *text, struct strbuf *out)
{
    const struct figures *tracker;

    for (int i = 0; (tracker = figures_tracker(f, i)); i++) {
        size_t journal = path_len(text, tracker->events_reader.path);
        size_t log = path_len(text, tracker->log_reader.path);

        if (journal + log == 0)
            continue;
        strbuf_adds(out, journal > 0 ? "the journal" : "the log");
        return journal > 0 ? journal : log;
    }
    return 0;
}

static size_t add_word(const char *text, struct strbuf *out)
{
    size_t len = strcspn(text, WORD_ENDS);
    const char *shown = text;
    LOCAL_STRBUF word = {0};

    strbuf_add(&word, text, word_len(text));
    if (strchr("/.~", *text) && regex_matches(strbuf_text(&word), PATH_OF_FILE, NULL, 0))
        shown = base_of(text, word.len - 1);
    strbuf_add(out, shown, len - (size_t)(shown - text));
    return len;
}

void file_names_shorten(const struct figures *f, const char *text, struct strbuf *out)
{
    while (*text) {
        size_t len = strspn(text, WORD_ENDS);

        strbuf_add(out, text, len);
        text += len;
        len = add_own_file(f, text, out);
        text += len > 0 ? len : add_word(text, out);
    }
}
