#include "monitor/read/trackers.h"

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
#include "base/utf8.h"
#include "journal/state_file.h"
#include "journal/tracker_paths.h"
#include "monitor/read/tail.h"
#include "record/journal_line.h"
#include "record/log_line.h"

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

static struct place place_of(const struct follow *f, const struct tail_line *line)
{
    return (struct place){.file = line->file,
                          .tracker = f->activity->number,
                          .offset = line->offset,
                          .len = line->len};
}

static void count_event(void *self, const struct tail_line *line)
{
    struct follow *f = self;
    struct place place = place_of(f, line);
    int64_t now_ms = clock_wall_ms(f->all->clock);
    struct journal_line parsed;

    if (journal_line_parse(&parsed, line->text, line->len) < 0) {
        activity_bad_event(f->activity, line->text, line->len, &place, line->is_torn, now_ms);
        return;
    }
    /* A line about a group holds until the next one, however old it is. */
    if (parsed.timestamp_ms < f->activity->since_ms && parsed.kind != JOURNAL_STATE)
        return;
    activity_event(f->activity, &parsed, &place, now_ms);
}

static void on_log_line(void *self, const struct tail_line *line)
{
    struct follow *f = self;
    struct place place = place_of(f, line);
    struct log_line parsed;

    if (log_line_parse(&parsed, line->text, line->len) == 0)
        activity_log_line(f->activity, &parsed, &place);
    else
        activity_bad_log_line(f->activity, line->is_torn);
    log_line_release(&parsed);
}

static struct follow *follow(const struct trackers *t, const struct tracker_source *source,
                             const char *path)
{
    struct activity *activity = activity_new(t->events_kept, t->logs_kept);
    struct follow *f = mem_alloc(sizeof(*f));
    char *log = tracker_path_log(source->events, path, source->log);
    struct checkpoint state = {0};

    *f = (struct follow){.activity = activity, .all = t};
    f->events = tail_new(path, &activity->events_reader);
    if (strcmp(log, "-") != 0) {
        f->log = tail_new(log, &activity->log_reader);
    } else {
        activity->log_reader.path = "-";
        activity->log_reader.state = READER_NONE;
    }
    if (state_file_read(path, &state, NULL) > 0 && state.group) /* the log may begin later */
        utf8_copy(activity->log.group, sizeof(activity->log.group), state.group);
    checkpoint_release(&state);
    activity->name = f->name = tracker_path_name(path);
    activity->since_ms = t->since_ms;
    activity->late_ms = t->late_ms;
    activity->answers = t->answers;
    free(log);
    return f;
}

static void follow_free(struct follow *f)
{
    if (!f)
        return;
    journal_files_release(&f->older);
    tail_free(f->events);
    tail_free(f->log);
    activity_free(f->activity);
    free(f->name);
    free(f);
}

/* ---- history ---- */

/* The part of a journal that is read first: enough for the longest window and for the lists. */
#define RECENT_MS   ((WINDOW_LONGEST + 5) * INT64_C(1000))
#define RECENT_ROWS 2000
#define WEEK_MS     INT64_C(604800000)

static void on_old_event(void *self, const struct tail_line *line)
{
    struct follow *f = self;
    struct journal_line parsed;

    if (journal_line_parse(&parsed, line->text, line->len) == 0)
        activity_event(f->activity, &parsed, NULL, clock_wall_ms(f->all->clock));
    else
        f->activity->events_reader.malformed++;
}

/* Starts near the end of a big journal, so that the monitor can show the present immediately. */
static void start_near_end(struct follow *f)
{
    struct activity_history *h = &f->activity->history;
    const struct clock *clock = f->all->clock;
    int64_t since_ms = f->activity->since_ms;

    h->size =
        tail_begin_late(f->events, clock, since_ms ? since_ms : clock_wall_ms(clock) - RECENT_MS,
                        since_ms ? 0 : RECENT_ROWS);
    h->is_reading = h->size > 0 && !since_ms;
    if (h->is_reading)
        journal_files_begin_with(&f->older, path_of(f), tail_dup(f->events), h->size);
}

/* Reads the next slice of what is older. Returns true if more remains. */
static bool read_older(struct follow *f)
{
    const struct tail_sink sink = {.line = on_old_event, .self = f};
    struct activity_history *h = &f->activity->history;
    bool more = !f->activity->since_ms && journal_files_poll(&f->older, f->all->clock, &sink);

    if (h->is_reading && f->older.at > 0)
        activity_end_history(f->activity);
    else if (h->is_reading)
        h->position = journal_files_position(&f->older, NULL);
    return more;
}

/* Leaves the rest of the history unread: the totals stay incomplete. */
static void skip_history(struct follow *f)
{
    if (!f->activity->history.is_reading)
        return;
    f->activity->history.is_skipped = true;
    activity_end_history(f->activity);
    journal_files_release(&f->older);
}

/* Reads the new lines of both files, for at most 20 ms each. Returns true if more is waiting. */
static bool follow_poll(struct follow *f)
{
    const struct tail_sink events = {.line = count_event, .self = f};
    const struct tail_sink older = {.line = count_event, .self = f};
    const struct tail_sink log = {.line = on_log_line, .self = f};
    bool more = f->log && tail_poll(f->log, f->all->clock, &log);

    if (more && !f->activity->log_reader.was_at_end) /* it says which orders waited for the start */
        return true;
    if (f->activity->since_ms && journal_files_poll(&f->older, f->all->clock, &older)) {
        struct reader *r = &f->activity->events_reader;
        int64_t position = journal_files_position(&f->older, &r->size);

        r->state = READER_OPEN;
        r->behind = r->size - position;
        return true;
    }
    return tail_poll(f->events, f->all->clock, &events) || more;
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
    if (t->since_ms) {
        journal_files_add(&f->older, path, NULL); /* the store reports what cannot be read */
        journal_files_sort(&f->older, path, t->since_ms);
    }
    if (t->since_ms || t->starts_near_end)
        start_near_end(f);
    if (t->skips_history)
        skip_history(f);
    /* A log that is never rotated may grow for years. An outage is logged at its begin only. */
    if (t->skips_history && f->log)
        tail_begin_late(f->log, t->clock, clock_wall_ms(t->clock) - WEEK_MS, RECENT_ROWS);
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
        has_history |= read_older(t->items[i]);
    if (t->whole)
        activity_sum_readers(t->whole);
    return is_behind ? 0 : has_history ? HISTORY_MS : TRACKERS_IDLE_MS;
}

void trackers_skip_history(struct trackers *t)
{
    for (int i = 0; i < t->count; i++)
        skip_history(t->items[i]);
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
