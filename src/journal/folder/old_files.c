#include "journal/folder/journal_folder.h"

#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <time.h>

#include "base/array.h"
#include "base/disk.h"
#include "base/regex.h"

/* ---- names ---- */

static const char *time_format(bool is_limited)
{
    return is_limited ? ".%Y%m%dT%H%M%S." : ".%Y%m%d-%H%M%S.";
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
        strbuf_addf(name, "Z.%" PRId64, files->last_number + 1);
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

/* ---- the mark ---- */

static const char *mark_path(const char *path, int64_t number, struct strbuf *out)
{
    side_file_path(path, SIDE_MARK, out);
    strbuf_addf(out, "%" PRId64, number);
    return side_file_path("", SIDE_STATE, out);
}

static void read_mark(struct old_files *files, const char *path, const char *found)
{
    LOCAL_STRBUF prefix = {0}, whole = {0};
    struct stat st;
    int64_t number;

    side_file_path(path, SIDE_MARK, &prefix);
    if (strncmp(found, prefix.data, prefix.len) != 0 || lstat(found, &st) < 0)
        return;
    number = strtoll(found + prefix.len, NULL, 10);
    if (number < files->mark.number || strcmp(found, mark_path(path, number, &whole)) != 0)
        return;
    files->mark = (struct old_file){.path = arena_strdup(&files->arena, found),
                                    .written_ms = (int64_t)st.st_mtime * 1000,
                                    .number = number};
    files->last_number = MAX(files->last_number, number);
}

int old_files_mark(struct old_files *files, const char *path, const struct old_file *file)
{
    struct old_file *mark = &files->mark;
    int64_t number = MAX(mark->number, file->number);
    int64_t written_ms = MAX(mark->written_ms, file->written_ms);
    const struct timespec time = {.tv_sec = (time_t)((written_ms + 999) / 1000)};
    LOCAL_STRBUF name = {0};
    LOCAL_FD fd = -1;

    if (file->number > 0 && file->number < files->last_number)
        return 0;
    fd = open(mark_path(path, number, &name), O_RDONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW,
              FILE_MODE);
    if (fd < 0 || disk_sync_folder(name.data) < 0)
        return -1;
    /* Some shared volumes allow no other time. Then a few more backups are left out. */
    futimens(fd, (const struct timespec[]){time, time});
    if (mark->path && mark->number != number)
        remove(mark->path); /* if it stays, the higher number counts */
    *mark = (struct old_file){
        .path = arena_strdup(&files->arena, name.data), .written_ms = written_ms, .number = number};
    return 0;
}

bool old_files_are_cut(const struct old_files *files)
{
    return files->mark.path || files->first_limited.number > 1;
}

/* ---- finding them ---- */

/* orders.2.log may be the log of another tracker. Among journals, the state files tell that. */
static bool is_spared(const struct old_file *file, const char *path)
{
    if (file_name_is_backup(file->plain))
        return true;
    return strncmp(file->plain, path, strlen(path)) != 0 && !side_file_exists(path, SIDE_STATE);
}

/* A file that has just lost its name is listed, too, since it may have been compressed. */
static void add_file(struct old_files *files, const char *path, const char *found,
                     enum old_files_choice choice)
{
    struct old_file file = {.path = arena_strdup(&files->arena, found)};
    struct stat st = {0};

    file.packing = strrchr(file.path, file_name_is_packed(found) ? '.' : '\0');
    file.plain = arena_strndup(&files->arena, found, (size_t)(file.packing - file.path));
    if (choice != OLD_TORN &&
        (!file_name_is_rotated(file.plain, path) || side_file_exists(file.plain, SIDE_STATE)))
        return;
    file.is_regular = lstat(found, &st) == 0 && S_ISREG(st.st_mode);
    file.is_spared = !file.is_regular || (choice != OLD_TORN && is_spared(&file, path));
    file.bytes = st.st_size;
    file.written_ns = st.st_mtim.tv_nsec;
    file.ended_ms = file.written_ms = (int64_t)st.st_mtime * 1000 + file.written_ns / 1000000;
    if (!file.is_spared)
        read_suffix(&file, file.plain + strlen(path));
    if (!file.is_spared || choice < OLD_DELETABLE)
        *array_add(files) = file;
    if (file.number == 0)
        return;
    files->limited_bytes += file.bytes;
    files->last_number = MAX(files->last_number, file.number);
    if (!files->first_limited.path || file.ended_ms < files->first_limited.ended_ms)
        files->first_limited = file;
}

/* Returns "" for a file that cannot be read. */
static const char *read_beginning(const struct old_file *file, struct strbuf *out)
{
    LOCAL_FD fd = file->is_regular ? open(file->path, O_RDONLY | O_CLOEXEC | O_NONBLOCK) : -1;

    return fd >= 0 && disk_read(fd, 0, 64, out) > 0 ? out->data : "";
}

/* The times of files advance in steps of milliseconds, so two files that were rotated in quick
 * succession may have the same one. Then their first lines decide, which begin with a timestamp. */
static int by_end(const void *left, const void *right)
{
    const struct old_file *a = left;
    const struct old_file *b = right;
    LOCAL_STRBUF of_a = {0}, of_b = {0};

    if (a->ended_ms != b->ended_ms)
        return COMPARE(a->ended_ms, b->ended_ms);
    if (a->written_ns != b->written_ns)
        return COMPARE(a->written_ns, b->written_ns);
    return strcmp(read_beginning(a, &of_a), read_beginning(b, &of_b));
}

int old_files_find(struct old_files *files, const char *path, enum old_files_choice choice)
{
    const char *name = disk_file_name(path);
    size_t folder_len = (size_t)(name - path);
    LOCAL_STRBUF found = {0}, prefix = {0};
    DIR *folder;

    if (choice == OLD_TORN)
        side_file_path(name, SIDE_TORN, &prefix);
    else /* the regular expressions are too slow for all files */
        strbuf_add(&prefix, name, strcspn(name, "."));
    strbuf_add(&found, path, folder_len);
    folder = opendir(folder_len > 0 ? found.data : ".");
    for (const struct dirent *entry; folder && (entry = readdir(folder));) {
        strbuf_cut(&found, folder_len);
        strbuf_adds(&found, entry->d_name);
        if (strncmp(entry->d_name, strbuf_text(&prefix), prefix.len) != 0)
            continue;
        read_mark(files, path, found.data);
        add_file(files, path, found.data, choice);
    }
    if (choice != OLD_UNSORTED)
        array_sort(files, by_end);
    return folder ? closedir(folder) : -1;
}

bool old_file_is_cut_off(const struct old_files *files, const char *path,
                         const struct old_file *file)
{
    const struct old_file *first = &files->first_limited;
    const struct old_file *mark = &files->mark;

    if (mark->path && file_name_is_backup(file->plain) && file->written_ms <= mark->written_ms)
        return true;
    /* After the mark, the tracker may have run without tracker.keep_mb for a while. */
    return first->number > mark->number + 1 && file_name_is_older(path, file->path, first->path);
}

void old_files_release(struct old_files *files)
{
    free(files->items);
    arena_release(&files->arena);
    *files = (struct old_files){0};
}
