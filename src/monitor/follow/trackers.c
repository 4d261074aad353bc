#include "monitor/follow/trackers.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/disk.h"
#include "base/mem.h"
#include "journal/state_file.h"
#include "journal/tracker_paths.h"

#define SEARCH_EVERY_MS 1000
#define HISTORY_MS      20 /* pause between two slices of history: limits them to half a core */

/* ---- what a pattern matches ---- */

/* The files that match a pattern and may be journals, sorted by name. */
struct matches {
    char **paths;
    size_t count;
};

/* errno of a folder that could not be read, or 0. Static: glob(3) passes no pointer of ours. */
static int folder_error;

static int note_folder_error(const char *path, int error)
{
    (void)path;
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
    if ((stat(whole.data, &st) < 0 ? errno != EACCES : !S_ISREG(st.st_mode)) ||
        tracker_path_is_other_file(whole.data))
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

/* ---- one tracker ---- */

static const char *path_of(const struct follow *f)
{
    return f->activity->events_reader.path;
}

static struct follow *follow(const struct trackers *t, const struct tracker_source *source,
                             const char *path)
{
    char *log = tracker_path_log(source->events, path, source->log);
    struct follow *f = follow_new(t, path, log);

    free(log);
    return f;
}

/* ---- all trackers ---- */

static bool is_followed(const struct trackers *t, const char *path)
{
    struct stat st;
    struct stat other;
    bool is_there = stat(path, &st) == 0;

    for (int i = 0; i < t->count; i++) {
        const char *journal = path_of(t->items[i]);

        if (strcmp(journal, path) == 0 ||
            (is_there && stat(journal, &other) == 0 && disk_is_same_file(&st, &other)))
            return true;
    }
    return false;
}

static void add(struct trackers *t, const struct tracker_source *source, const char *path)
{
    struct follow *f;

    if (t->count == ACTIVITY_PARTS) {
        t->left_out++;
        return;
    }
    f = follow(t, source, path);
    for (int i = 0; i < t->count; i++) {
        if (strcmp(t->items[i]->name, f->name) == 0) { /* both are shown with their paths instead */
            t->items[i]->activity->name = path_of(t->items[i]);
            f->activity->name = path_of(f);
        }
    }
    t->items[t->count++] = f;
    if (t->whole)
        activity_join(t->whole, f->activity);
    follow_free(t->placeholder);
    t->placeholder = NULL;
}

/* A rotated file of the journal, or its log? */
static bool belongs_to(const char *path, const struct tracker_source *source, const char *journal)
{
    char *log = tracker_path_log(source->events, journal, source->log);
    bool is_log = strcmp(path, log) == 0 && strcmp(path, journal) != 0;

    free(log);
    return is_log || tracker_path_is_older(path, journal);
}

/* Does the file belong to a journal, instead of being one? */
static bool is_companion(const struct trackers *t, const struct tracker_source *source,
                         const struct matches *m, const char *path)
{
    if (state_file_exists(path)) /* only a journal has one */
        return false;
    for (int i = 0; i < t->count; i++) {
        if (belongs_to(path, source, path_of(t->items[i])))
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
        bool is_renamed = tracker_path_is_older(path, journal) && state_file_exists(journal);

        free(journal);
        if (is_renamed)
            return true;
    }
    return false;
}

static void add_matches(struct trackers *t, const struct tracker_source *source)
{
    struct matches m = {0};

    find_matches(&m, source->events);
    for (size_t i = 0; i < m.count; i++) {
        if (!is_followed(t, m.paths[i]) && !is_companion(t, source, &m, m.paths[i]))
            add(t, source, m.paths[i]);
    }
    for (size_t i = 0; i < m.count; i++)
        free(m.paths[i]);
    free(m.paths);
}

static void search(struct trackers *t)
{
    t->next_search_ms = INT64_MAX; /* only a pattern can match more later */
    t->left_out = 0;
    folder_error = 0;
    for (int i = 0; i < t->source_count; i++) {
        if (tracker_path_is_pattern(t->sources[i].events)) {
            add_matches(t, &t->sources[i]);
            t->next_search_ms = clock_mono_ms(t->clock) + SEARCH_EVERY_MS;
        } else if (!is_followed(t, t->sources[i].events)) {
            add(t, &t->sources[i], t->sources[i].events);
        }
    }
    t->search_error = folder_error;
}

void trackers_open(struct trackers *t)
{
    if (t->source_count > 1 || tracker_path_is_pattern(t->sources[0].events)) {
        t->whole = activity_new(t->events_kept, t->logs_kept);
        t->whole->since_ms = t->since_ms;
        t->whole->late_ms = t->late_ms;
        t->whole->answers = t->answers;
    }
    search(t);
    if (t->count == 0)
        t->placeholder = follow(t, &t->sources[0], t->sources[0].events);
}

void trackers_release(struct trackers *t)
{
    for (int i = 0; i < t->count; i++)
        follow_free(t->items[i]);
    follow_free(t->placeholder);
    activity_free(t->whole);
}

struct activity *trackers_activity(const struct trackers *t)
{
    if (t->placeholder)
        return t->placeholder->activity;
    return t->count == 1 ? t->items[0]->activity : t->whole;
}

void trackers_find_lacks(const struct trackers *t, bool had_others, char *out, size_t size)
{
    bool is_behind = false;
    bool runs = false;
    int64_t here = 0;
    int64_t before = 0; /* what those that have stopped had: it counts only if none runs */
    int64_t all = 0;

    for (int i = 0; i < t->count; i++) {
        const struct activity_log *log = &t->items[i]->activity->log;

        is_behind |= log->metrics.is_catching_up;
        runs |= !log->stopped_ms;
        *(log->stopped_ms ? &before : &here) += log->metrics.assigned;
        all = log->metrics.topic_partitions > all ? log->metrics.topic_partitions : all;
    }
    here = runs ? here : before;
    *out = '\0';
    if (is_behind)
        snprintf(out, size, "records that the trace is still reading");
    else if (here < all)
        snprintf(out, size, "%" PRId64 " of %" PRId64 " partitions", all - here, all);
    else if (t->count == 1 && had_others)
        snprintf(out, size, "what other trackers did with these partitions");
}

int trackers_poll(struct trackers *t)
{
    bool is_behind = false;
    bool has_history = false;

    if (clock_mono_ms(t->clock) >= t->next_search_ms)
        search(t);
    if (t->placeholder)
        follow_poll(t->placeholder);
    if (t->placeholder && t->search_error) { /* shown instead of "waiting for a journal" */
        t->placeholder->activity->events_reader.state = READER_FAILED;
        t->placeholder->activity->events_reader.error = t->search_error;
    }
    for (int i = 0; i < t->count; i++)
        is_behind |= follow_poll(t->items[i]);
    for (int i = 0; !is_behind && i < t->count; i++)
        has_history |= follow_poll_history(t->items[i]);
    if (t->whole)
        activity_sum_readers(t->whole);
    return is_behind ? 0 : has_history ? HISTORY_MS : TRACKERS_IDLE_MS;
}

void trackers_skip_history(struct trackers *t)
{
    for (int i = 0; i < t->count; i++)
        follow_skip_history(t->items[i]);
}

bool trackers_poll_logs(struct trackers *t)
{
    bool has_more = false;

    for (int i = 0; i < t->count; i++)
        has_more |= follow_poll_log(t->items[i]);
    return has_more;
}

void trackers_offer(struct trackers *t, const struct stat *file, struct tail_line *line,
                    const struct journal_line *parsed)
{
    for (int i = 0; i < t->count; i++)
        if (tail_pass(t->items[i]->events, file, line))
            follow_count(t->items[i], line, parsed);
}

void trackers_leave_to_store(struct trackers *t)
{
    for (int i = 0; i < t->count; i++)
        tail_leave_to_other(t->items[i]->events);
}

int trackers_check(const struct trackers *t, const char *purpose, struct err *e)
{
    if (t->left_out)
        return err_set(e, ERR_USAGE, "%s: more than %d journals", purpose, ACTIVITY_PARTS);
    if (t->count == 0)
        return err_set(e, ERR_RUNTIME, "%s: no journal matches", t->sources[0].events);
    return 0;
}

int trackers_open_files(const struct trackers *t, const char *purpose, struct journal_files *f,
                        struct err *e)
{
    int rc = trackers_check(t, purpose, e);

    for (int i = 0; rc == 0 && i < t->count; i++)
        rc = journal_files_add(f, t->items[i]->activity->events_reader.path, e);
    return rc;
}
