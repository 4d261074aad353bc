#include "journal/old_files.h"

#include <dirent.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <time.h>

#include "base/array.h"
#include "base/disk.h"
#include "base/regex.h"
#include "journal/rotation.h"
#include "journal/state_file.h"

/* ---- names ---- */

static const char *time_format(bool is_limited)
{
    return is_limited ? ".%Y%m%dT%H%M%S." : ".%Y%m%d-%H%M%S.";
}

static int64_t highest_number(const struct old_files *files)
{
    int64_t number = 0;

    ARRAY_EACH (file, files)
        number = MAX(number, file->number);
    return number;
}

void old_files_next_name(const struct old_files *files, const char *path, bool is_limited,
                         int64_t now_ms, struct strbuf *name)
{
    int64_t last_ms = files->count > 0 ? files->items[files->count - 1].ended_ms : 0;
    int64_t at_ms = MAX(now_ms, last_ms + 1);
    time_t seconds = (time_t)(at_ms / 1000);
    char text[64];
    struct tm utc;

    strftime(text, sizeof(text), time_format(is_limited), gmtime_r(&seconds, &utc));
    strbuf_addf(name, "%s%s%03d", path, text, (int)(at_ms % 1000));
    if (is_limited)
        strbuf_addf(name, "Z.%" PRId64, highest_number(files) + 1);
}

/* Leaves `file` as it is unless old_files_next_name has made the suffix. */
static void read_suffix(struct old_file *file, const char *suffix)
{
    static struct regex_kept ours = {
        .form = "^[.][0-9]{8}(T[0-9]{6}[.][0-9]{3}Z[.][0-9]{1,15}|-[0-9]{6}[.][0-9]{3})$"};
    bool is_limited = strchr(suffix, 'Z') != NULL;
    const char *milliseconds;
    struct tm utc = {0};

    if (!regex_kept_matches(suffix, &ours))
        return;
    milliseconds = strptime(suffix, time_format(is_limited), &utc);
    if (!milliseconds)
        return;
    file->ended_ms = (int64_t)timegm(&utc) * 1000 + strtol(milliseconds, NULL, 10);
    if (is_limited)
        file->number = strtoll(strrchr(suffix, '.') + 1, NULL, 10);
}

/* ---- finding them ---- */

struct finder {
    struct old_files *files;
    const char *path;
};

static void add_file(const struct finder *finder, const char *name, const char *ending)
{
    LOCAL_STRBUF path = {0};
    struct old_file *file;
    struct stat st;

    strbuf_addf(&path, "%s%s", name, ending);
    if (lstat(path.data, &st) < 0 || !S_ISREG(st.st_mode))
        return;
    file = array_add(finder->files);
    *file = (struct old_file){.path = arena_strdup(&finder->files->arena, path.data),
                              .bytes = st.st_size};
    file->written_ms = (int64_t)st.st_mtim.tv_sec * 1000 + st.st_mtim.tv_nsec / 1000000;
    file->ended_ms = file->written_ms;
    read_suffix(file, name + strlen(finder->path));
    if (file->number > 0)
        finder->files->limited_bytes += file->bytes;
}

/* orders.2.log may be the log of another tracker. Among journals, the state files tell that. */
static bool may_be_foreign(const struct finder *finder, const char *name)
{
    bool has_whole_name = strncmp(name, finder->path, strlen(finder->path)) == 0;

    return !has_whole_name && !state_file_exists(finder->path);
}

static void add_rotated(void *finder, const char *name, const char *packing)
{
    static struct regex_kept backup = {.form = "(~|[._-](old|bak|orig|save))$"};
    static struct regex_kept compressed = {.form = "^[.](gz|xz|bz2|zst|lz4|Z)$"};

    if (regex_kept_matches(name, &backup) || may_be_foreign(finder, name))
        return;
    if (!*packing || regex_kept_matches(packing, &compressed))
        add_file(finder, name, packing);
}

static int by_age(const void *left, const void *right)
{
    const struct old_file *a = left;
    const struct old_file *b = right;

    return (a->ended_ms > b->ended_ms) - (a->ended_ms < b->ended_ms);
}

int old_files_find(struct old_files *files, const char *path)
{
    if (rotation_search(path, add_rotated, &(struct finder){files, path}) < 0)
        return -1;
    array_sort(files, by_age);
    return 0;
}

int old_files_find_torn(struct old_files *files, const char *path)
{
    const char *name = disk_file_name(path);
    LOCAL_STRBUF folder_path = {0};
    LOCAL_STRBUF prefix = {0};
    const struct dirent *entry;
    DIR *folder;

    strbuf_addf(&folder_path, "%.*s.", (int)(name - path), path);
    strbuf_addf(&prefix, "%s.torn-", name);
    folder = opendir(folder_path.data);
    if (!folder)
        return -1;
    while ((entry = readdir(folder)))
        if (strncmp(entry->d_name, prefix.data, prefix.len) == 0)
            add_file(&(struct finder){files, path}, path, entry->d_name + strlen(name));
    array_sort(files, by_age);
    return closedir(folder);
}

const char *old_files_first_kept(const struct old_files *files)
{
    ARRAY_EACH (file, files) {
        if (file->number > 0)
            return file->number > 1 ? file->path : NULL;
    }
    return NULL;
}

void old_files_release(struct old_files *files)
{
    free(files->items);
    arena_release(&files->arena);
    *files = (struct old_files){0};
}
