#include "history/files/group_change.h"

#include <string.h>

#include "base/utf8.h"
#include "history/files/journal_files.h"
#include "record/log/log_line.h"

struct search {
    int64_t from_ms, to_ms;
    char group[250]; /* of the last start that was read; "": none was */
    bool has_start;  /* between the two times */
    int64_t change_ms;
};

static bool mentions(const struct file_line *line, const char *text)
{
    return memmem(line->text, line->len, text, strlen(text)) != NULL;
}

static void take_start(struct search *s, const struct log_line *line)
{
    bool is_between = line->timestamp_ms >= s->from_ms && line->timestamp_ms <= s->to_ms;

    if (is_between && log_line_changes_group(line, s->group))
        s->change_ms = line->timestamp_ms;
    if (line->event != EVENT_TRACKER_STARTED)
        return;
    s->has_start |= is_between;
    utf8_copy(s->group, sizeof(s->group), line->group);
}

static void take_line(void *self, const struct file_line *line)
{
    struct log_line parsed;

    if (!mentions(line, "group\":") || mentions(line, "\"tracker.metrics\""))
        return;
    if (log_line_parse(&parsed, line->text, line->len) == 0)
        take_start(self, &parsed);
    log_line_release(&parsed);
}

/* Reads the files that have lines from `since_ms` to the end of the search. */
static void read_logs(const char *path, int64_t since_ms, struct search *s)
{
    struct journal_files files = {0};
    size_t end = 0;

    if (journal_files_add(&files, path, NULL) < 0)
        journal_files_add_rotated(&files, path, NULL);
    journal_files_sort(&files, "", since_ms);
    while (end < files.count && files.items[end].first_ms <= s->to_ms)
        end++;
    journal_files_keep(&files, 0, end);
    *s->group = '\0';
    while (journal_files_read(&files, &(struct line_sink){take_line, s}))
        ;
    journal_files_release(&files);
}

int64_t group_change_find(const char *path, int64_t from_ms, int64_t to_ms)
{
    struct search s = {.from_ms = from_ms, .to_ms = to_ms};

    read_logs(path, from_ms, &s);
    if (s.has_start && !s.change_ms) /* the start before it may be weeks older */
        read_logs(path, 0, &s);
    return s.change_ms;
}
