#include "journal/folder/journal_folder.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/regex.h"

#define DATE     "[-0-9.:_TZ]" /* characters of dates and numbers */
#define PACKINGS "gz|xz|bz2|zst|lz4|Z"
#define BACKUPS  "~|[._-](old|bak|orig|save)"

#define ENDING(kind, ending, rest) [kind] = (ending),
#define FORM(kind, ending, rest)   "|" ending rest

const char *side_file_path(const char *journal, enum side_file kind, struct strbuf *out)
{
    static const char *const endings[] = {SIDE_FILES(ENDING)};

    strbuf_addf(out, "%s.%s", journal, endings[kind]);
    return out->data;
}

bool side_file_exists(const char *journal, enum side_file kind)
{
    LOCAL_STRBUF path = {0};

    return access(side_file_path(journal, kind, &path), F_OK) == 0;
}

size_t file_name_stem_len(const char *path)
{
    const char *name = disk_file_name(path);
    const char *dot = strrchr(name, '.');

    return dot && dot > name ? (size_t)(dot - path) : strlen(path);
}

bool file_name_is_packed(const char *path)
{
    static struct regex_kept packed = {.form = "[.](" PACKINGS ")$"};

    return regex_kept_matches(path, &packed);
}

bool file_name_is_backup(const char *path)
{
    static struct regex_kept backup = {.form = "(" BACKUPS ")$"};

    return regex_kept_matches(path, &backup);
}

bool file_name_is_no_journal(const char *path)
{
    static struct regex_kept other = {
        .form = "[.](pid|" PACKINGS SIDE_FILES(FORM) ")([.]tmp|" BACKUPS ")?$"};

    return regex_kept_matches(path, &other);
}

bool file_name_is_rotated(const char *path, const char *journal)
{
    static struct regex_kept infix = {.form = "^([.][0-9]" DATE "*|[-_][0-9]" DATE "{7,})$"};
    static struct regex_kept suffix = {.form = "^(" BACKUPS "|[._-][0-9]" DATE "*)$"};
    size_t stem = file_name_stem_len(journal);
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

#define DIGITS_SIZE 32
#define DATE_DIGITS 8

/* Writes the digits that rotation has put into the name. Returns how many they are. */
static size_t digits_of(const char *path, const char *rotated, char out[DIGITS_SIZE])
{
    size_t count = 0;

    while (*path && *path == *rotated) {
        path++;
        rotated++;
    }
    for (; *rotated && count < DIGITS_SIZE - 1; rotated++) {
        if (*rotated >= '0' && *rotated <= '9')
            out[count++] = *rotated;
        else if (count > 0 && *rotated == '.' && (rotated[1] < '0' || rotated[1] > '9'))
            break; /* as in .bz2 */
    }
    out[count] = '\0';
    return count;
}

bool file_name_is_older(const char *path, const char *a, const char *b)
{
    char x[DIGITS_SIZE], y[DIGITS_SIZE];
    size_t x_len = digits_of(path, a, x);
    size_t y_len = digits_of(path, b, y);
    struct stat of_a, of_b;

    if (x_len >= DATE_DIGITS && y_len >= DATE_DIGITS)
        return strcmp(x, y) < 0;
    if (x_len > 0 && y_len > 0 && x_len < DATE_DIGITS && y_len < DATE_DIGITS)
        return strverscmp(x, y) > 0;
    return lstat(a, &of_a) == 0 && lstat(b, &of_b) == 0 && of_a.st_mtime < of_b.st_mtime;
}

bool file_name_skips_number(const char *path, const char *older, const char *newer)
{
    char x[DIGITS_SIZE], y[DIGITS_SIZE];

    if (digits_of(path, older, x) >= DATE_DIGITS || digits_of(path, newer, y) >= DATE_DIGITS)
        return false;
    return strtol(x, NULL, 10) > strtol(y, NULL, 10) + 1;
}
