#include "journal/action_feed.h"

#include <sys/param.h>

#include "base/disk.h"
#include "journal/action_file.h"
#include "record/log/log_event.h"

#define LOOK_MS 100
#define EDIT_MS 500 /* in which an editor has saved the file */

/* One reading of the file, or of its new part. */
struct reading {
    struct directives *directives;
    int64_t old_to_ms; /* see directives_add */
    bool begins_again; /* the directives are still those from before an edit */
    struct action_errors errors;
};

static void forget_old(struct reading *r)
{
    if (!r->begins_again)
        return;
    r->begins_again = false;
    r->old_to_ms = MAX(r->old_to_ms, r->directives->newest_retry_ms);
    directives_reset(r->directives);
}

static void take(void *self, const struct action *a)
{
    struct reading *r = self;

    forget_old(r);
    directives_add(r->directives, a, r->old_to_ms);
}

/* While an editor saves the file, it is missing or empty, which must end no pause. So one call
 * notes an edit, and the next one reads the file. Returns NULL, or why it cannot be read. */
static const char *read_file(struct action_feed *f, struct reading *r, const char *path)
{
    const struct action_reading what = {.journal = f->journal,
                                        .file = FILE_OF_ACTIONS,
                                        .is_for_tracker = true,
                                        .take = take,
                                        .ctx = r,
                                        .never_waits = true,
                                        .errors = &r->errors};
    enum action_cursor_step step = CURSOR_HAS_MORE;
    struct stat file = {0};
    bool has_grown;

    if (stat(path, &file) == 0 && !S_ISREG(file.st_mode))
        return "this is not a regular file";
    /* The cursor notices only an edit that moves or changes the last lines. */
    has_grown = disk_is_same_file(&file, &f->file) && file.st_size > f->file.st_size;
    if (!has_grown && f->cursor.offset > 0) {
        f->cursor = (struct action_cursor){0};
        step = CURSOR_EDITED;
    }
    f->file = file;
    r->begins_again = f->is_edited && step != CURSOR_EDITED;
    while (step == CURSOR_HAS_MORE)
        step = action_cursor_read(&f->cursor, &what, NULL);
    if (step == CURSOR_FAILED)
        return r->errors.why;
    forget_old(r);
    r->directives->file_bytes = f->cursor.offset;
    f->is_edited = step == CURSOR_EDITED;
    return NULL;
}

void action_feed_read(struct action_feed *f, struct directives *d, int64_t now_ms)
{
    struct reading r = {.directives = d, .old_to_ms = f->due_ms == 0 ? INT64_MAX : 0};
    LOCAL_STRBUF path = {0};
    const char *error;
    uint64_t version;

    if (now_ms < f->due_ms)
        return;
    f->due_ms = now_ms + LOOK_MS;
    version = action_file_version(f->journal, FILE_OF_ACTIONS);
    if (version == f->version && !f->has_failed && !f->is_edited)
        return;
    f->version = version;
    error = read_file(f, &r, action_file_path(f->journal, FILE_OF_ACTIONS, &path));
    if (f->log && ((error && !f->has_failed) || r.errors.damaged > 0))
        log_with(f->log, EVENT_ACTIONS_SKIPPED, error, LOG_TEXT("path", path.data),
                 LOG_INT("lines", (int64_t)r.errors.damaged));
    f->has_failed = error != NULL;
    if (f->is_edited)
        f->due_ms = now_ms + EDIT_MS;
}

bool action_feed_catch_up(struct action_feed *f, struct directives *d, int64_t now_ms)
{
    if (!f->is_edited)
        f->due_ms = MIN(f->due_ms, now_ms);
    action_feed_read(f, d, now_ms);
    return !f->is_edited && !f->has_failed;
}
