#include "history/files/journal_search.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/array.h"
#include "base/disk.h"
#include "base/mem.h"
#include "instance/instance.h"
#include "journal/folder/journal_folder.h"
#include "journal/tracker_paths.h"
#include "record/lines/journal_line.h"

#define HEAD_BYTES ((size_t)64 << 10)

/* ---- what a pattern matches ---- */

/* The files that match a pattern and may be journals, sorted by name. */
struct matches {
    char **paths;
    size_t count;
};

/* errno of a folder that could not be read, or 0. Static: glob(3) passes no pointer of ours. */
static int folder_error;

static int note_folder_error(const char *, int error)
{
    if (error != ENOENT && error != ENOTDIR)
        folder_error = error;
    return 0;
}

/* A path in a folder that we may not search counts as a file: its reader will report the error. */
static void add_match(struct matches *m, const char *path, const char *rest)
{
    LOCAL_STRBUF whole = {0};
    struct stat st;

    strbuf_addf(&whole, "%s%s", path, rest);
    if (stat(whole.data, &st) < 0 ? errno != EACCES : !S_ISREG(st.st_mode))
        return;
    if (file_name_is_no_journal(whole.data) && !side_file_exists(whole.data, SIDE_STATE))
        return;
    m->paths = mem_realloc_array(m->paths, m->count + 1, sizeof(char *));
    m->paths[m->count++] = strbuf_take(&whole);
}

/* If the last part of the pattern has no wildcard, glob searches only for the folders, and the last
 * part is added here: in a folder that we may not search, glob would take the file for missing. */
static void find_matches(struct matches *m, const char *pattern)
{
    const char *slash = strrchr(pattern, '/');
    bool has_plain_name = slash && slash > pattern && !tracker_path_is_pattern(slash);
    size_t len = has_plain_name ? (size_t)(slash - pattern) : strlen(pattern);
    LOCAL_STRBUF text = {0};
    glob_t found = {0};

    for (size_t i = 0; i < len; i++) {
        if (pattern[i] == '[' || pattern[i] == '\\') /* special for glob(3) only */
            strbuf_addc(&text, '\\');
        strbuf_addc(&text, pattern[i]);
    }
    if (glob(strbuf_text(&text), 0, note_folder_error, &found) == 0) {
        for (size_t i = 0; i < found.gl_pathc; i++)
            add_match(m, found.gl_pathv[i], has_plain_name ? slash : "");
    }
    globfree(&found);
}

/* ---- which of them are journals ---- */

static bool is_known(const struct found_journals *found, const char *path)
{
    struct stat st;
    struct stat other;
    bool is_there = stat(path, &st) == 0;

    ARRAY_EACH (j, found) {
        if (strcmp(j->path, path) == 0)
            return true;
        if (is_there && stat(j->path, &other) == 0 && disk_is_same_file(&st, &other))
            return true;
    }
    return false;
}

/* An installed instance does not have its log next to its journal. The caller frees the path. */
static char *find_log(const struct tracker_source *source, const char *journal)
{
    char *log = tracker_path_log(source->events, journal, source->log);
    struct instance instance;

    if (source->log || !instance_of_journal(journal, &instance))
        return log;
    if (instance_has_own_log(&instance, log))
        mem_replace(&log, instance.log);
    return log;
}

static void add(struct found_journals *found, const struct tracker_source *source, const char *path)
{
    if (found->count == JOURNALS_MAX) {
        found->left_out++;
        return;
    }
    *array_add(found) =
        (struct found_journal){.path = mem_strdup(path), .log = find_log(source, path)};
}

/* A rotated file of the journal, or its log? */
static bool belongs_to(const char *path, const struct tracker_source *source, const char *journal)
{
    char *log = tracker_path_log(source->events, journal, source->log);
    bool is_log = strcmp(path, log) == 0 && strcmp(path, journal) != 0;

    free(log);
    return is_log || file_name_is_rotated(path, journal);
}

/* Does the file belong to a journal, instead of being one? */
static bool is_companion(const struct found_journals *found, const struct tracker_source *source,
                         const struct matches *m, const char *path)
{
    if (side_file_exists(path, SIDE_STATE)) /* only a journal has one */
        return false;
    ARRAY_EACH (j, found) {
        if (belongs_to(path, source, j->path))
            return true;
    }
    for (size_t i = 0; i < m->count; i++) {
        if (belongs_to(path, source, m->paths[i]))
            return true;
    }
    /* Rotation renames a journal before the new one is created. In between, the state file alone
     * shows that there is a journal of the old name, to which `path` belongs. */
    for (size_t len = strlen(path); len > 0 && path[len] != '/'; len--) {
        char *journal = mem_strndup(path, len);
        bool is_renamed =
            file_name_is_rotated(path, journal) && side_file_exists(journal, SIDE_STATE);

        free(journal);
        if (is_renamed)
            return true;
    }
    return false;
}

/* A pattern such as tracker.* also matches settings, other logs and copies of side files. What is
 * unreadable may be a journal, and so may the zeros that a truncation has left. Of an empty file,
 * such as nohup.out, only the name is known. */
static bool has_other_content(const char *pattern, const char *path)
{
    LOCAL_STRBUF head = {0};
    LOCAL_FD fd = -1;

    if (pattern[strlen(pattern) - 1] != '*' || side_file_exists(path, SIDE_STATE))
        return false;
    fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0 || disk_read(fd, 0, HEAD_BYTES, &head) < 0)
        return false;
    if (head.len == 0)
        return !strstr(disk_file_name(path), "events");
    if (*head.data == '\0')
        return false;
    for (const char *at = head.data, *end; (end = strchr(at, '\n')); at = end + 1) {
        struct journal_line line;

        if (journal_line_parse(&line, at, (size_t)(end - at)) == 0)
            return false;
    }
    /* A first line may be very long, or unfinished. */
    return strchr(head.data, '\n') || journal_line_time(head.data, head.len) < 0;
}

static void add_matches(struct found_journals *found, const struct tracker_source *source)
{
    struct matches m = {0};

    find_matches(&m, source->events);
    for (size_t i = 0; i < m.count; i++) {
        if (is_known(found, m.paths[i]) || is_companion(found, source, &m, m.paths[i]))
            continue;
        if (!has_other_content(source->events, m.paths[i]))
            add(found, source, m.paths[i]);
    }
    for (size_t i = 0; i < m.count; i++)
        free(m.paths[i]);
    free(m.paths);
}

void journal_search(struct found_journals *found, const struct tracker_source *sources, int count)
{
    found->left_out = 0;
    folder_error = 0;
    for (const struct tracker_source *source = sources; source < sources + count; source++) {
        if (tracker_path_is_pattern(source->events))
            add_matches(found, source);
        else if (!is_known(found, source->events))
            add(found, source, source->events);
    }
    found->folder_error = folder_error;
}

void found_journals_release(struct found_journals *found)
{
    ARRAY_EACH (j, found) {
        free(j->path);
        free(j->log);
    }
    free(found->items);
    *found = (struct found_journals){0};
}

int found_journals_check(const struct found_journals *found, const char *purpose,
                         const char *pattern, struct err *e)
{
    if (found->left_out)
        return err_set(e, ERR_USAGE, "%s: more than %d journals", purpose, JOURNALS_MAX);
    if (found->count == 0)
        return err_set(e, ERR_RUNTIME, "%s: no journal matches", pattern);
    return 0;
}
