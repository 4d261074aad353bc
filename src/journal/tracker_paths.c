#include "journal/tracker_paths.h"

#include <string.h>

#include "base/disk.h"
#include "base/mem.h"
#include "base/regex.h"
#include "base/strbuf.h"

#define WILDCARDS 16            /* at most, in a pattern */
#define DATE      "[-0-9.:_TZ]" /* characters of dates and numbers */

static const char wildcards[] = "*?";

/* The text that a wildcard matches. */
struct capture {
    const char *text;
    size_t len;
};

bool tracker_path_is_pattern(const char *path)
{
    return strpbrk(path, wildcards) != NULL;
}

bool tracker_path_patterns_agree(const char *events, const char *log)
{
    int count = 0;

    for (;;) {
        events = strpbrk(events, wildcards);
        log = strpbrk(log, wildcards);
        if (!events || !log)
            return !events && !log;
        if (*events++ != *log++ || ++count > WILDCARDS)
            return false;
    }
}

/* Fills `captures` from index `at` on. A star matches as little as possible. */
static bool match(const char *pattern, const char *path, struct capture *captures, int at)
{
    for (; *pattern; pattern++, path++) {
        if (*pattern == '*' && at < WILDCARDS) {
            for (size_t len = 0;; len++) {
                captures[at] = (struct capture){path, len};
                if (match(pattern + 1, path + len, captures, at + 1))
                    return true;
                if (path[len] == '\0' || path[len] == '/')
                    return false;
            }
        }
        if (*pattern == '?' && at < WILDCARDS && *path && *path != '/')
            captures[at++] = (struct capture){path, 1};
        else if (*pattern != *path)
            return false;
    }
    return *path == '\0';
}

/* The length without the suffix: of "run/tracker-1" in "run/tracker-1.events". */
static size_t stem_len(const char *path)
{
    const char *name = disk_file_name(path);
    const char *dot = strrchr(name, '.');

    return dot && dot > name ? (size_t)(dot - path) : strlen(path);
}

char *tracker_path_log(const char *events, const char *path, const char *log)
{
    struct capture captures[WILDCARDS] = {{0}};
    struct strbuf out = {0};
    int at = 0;

    if (!log) {
        strbuf_add(&out, path, stem_len(path));
        strbuf_adds(&out, ".log");
        return strbuf_take(&out);
    }
    if (!match(events, path, captures, 0))
        return mem_strdup(log);
    for (; *log; log++) {
        if ((*log == '*' || *log == '?') && at < WILDCARDS) {
            strbuf_add(&out, captures[at].text, captures[at].len);
            at++;
        } else {
            strbuf_addc(&out, *log);
        }
    }
    return strbuf_take(&out);
}

char *tracker_path_name(const char *path)
{
    static const char usual[] = "tracker";
    const char *name = disk_file_name(path);
    size_t len = stem_len(path) - (size_t)(name - path);
    const char *folder;

    if (len != strlen(usual) || memcmp(name, usual, len) != 0 || name - path < 2)
        return mem_strndup(name, len);
    for (folder = name - 1; folder > path && folder[-1] != '/';)
        folder--;
    len = (size_t)(name - 1 - folder);
    if (len == 0 || (len == 1 && folder[0] == '.'))
        return mem_strdup(usual);
    return mem_strndup(folder, len);
}

bool tracker_path_is_other_file(const char *path)
{
    static struct regex_kept other = {
        .form = "[.]((state([.]tmp)?|dismissed|actions|pid|gz|xz|bz2|zst|lz4|Z)|torn-[^/]*)$"};

    return regex_kept_matches(path, &other);
}

bool tracker_path_is_older(const char *path, const char *journal)
{
    static struct regex_kept infix = {.form = "^([.][0-9]" DATE "*|[-_][0-9]" DATE "{7,})$"};
    static struct regex_kept suffix = {.form = "^(~|[._-](old|bak|orig|save|[0-9]" DATE "*))$"};
    size_t stem = stem_len(journal);
    size_t end = strlen(journal) - stem;
    size_t len = strlen(path);
    LOCAL_STRBUF between = {0};

    /* logrotate's `extension` keeps the end: tracker-20261215.events, tracker.1.events. A shorter
     * number after a dash is that of another tracker. */
    if (end > 0 && len > stem + end && strncmp(path, journal, stem) == 0 &&
        strcmp(path + len - end, journal + stem) == 0) {
        strbuf_add(&between, path + stem, len - stem - end);
        if (regex_kept_matches(between.data, &infix))
            return true;
    }
    return strncmp(path, journal, stem + end) == 0 &&
           regex_kept_matches(path + stem + end, &suffix);
}
