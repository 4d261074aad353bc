#include "support/stored_journal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/time_units.h"
#include "journal/action_file.h"
#include "support/fake_clock.h"
#include "support/test.h"

void stored_journal_open(struct stored_journal *j, const struct store_options *options)
{
    static const struct field_list no_fields;
    static struct fake_clock time;
    static struct clock clock;
    struct store_options o = options ? *options : (struct store_options){0};
    const char *folder = getenv("TMPDIR");

    *j = (struct stored_journal){0};
    snprintf(j->path, sizeof(j->path), "%s/journal-XXXXXX", folder ? folder : "/tmp");
    assert_int_equal(close(mkstemp(j->path)), 0);
    o.folder = "-";
    o.final_statuses = o.final_statuses ? o.final_statuses : "";
    o.waits.overdue_after = o.waits.overdue_after ? o.waits.overdue_after : "";
    o.fields = o.fields ? o.fields : &no_fields;
    /* The store reuses answers that took long, so its clock stands still. */
    time = (struct fake_clock){.wall = clock_wall_ms(clock_system()), .mono = 1000000};
    clock = fake_clock_port(&time);
    o.clock = &clock;
    j->store = store_new(&o);
    store_name_journal(j->store, j->path, "");
}

void stored_journal_close(struct stored_journal *j)
{
    LOCAL_STRBUF dismissals = {0}, actions = {0};

    if (!*j->path)
        return;
    unlink(action_file_path(j->path, FILE_OF_DISMISSALS, &dismissals));
    unlink(action_file_path(j->path, FILE_OF_ACTIONS, &actions));
    unlink(j->path);
    store_free(j->store);
    strbuf_release(&j->unwritten);
    *j = (struct stored_journal){0};
}

void stored_journal_buffer(struct stored_journal *j)
{
    j->is_buffered = true;
}

static void write_lines(struct stored_journal *j)
{
    FILE *file = fopen(j->path, "ae");

    assert_non_null(file);
    assert_true(fputs(strbuf_text(&j->unwritten), file) >= 0);
    assert_int_equal(fclose(file), 0);
    strbuf_reset(&j->unwritten);
}

static void append(struct stored_journal *j, const char *text, size_t len, const char *end)
{
    strbuf_add(&j->unwritten, text, strnlen(text, len));
    strbuf_adds(&j->unwritten, end);
    if (!j->is_buffered)
        write_lines(j);
}

void stored_journal_add(struct stored_journal *j, const char *lines)
{
    append(j, lines, strlen(lines), "");
}

void stored_journal_add_line(struct stored_journal *j, const char *text, size_t len)
{
    append(j, text, len, "\n");
}

void stored_journal_dismiss(struct stored_journal *j, const struct refusal *r, int64_t at_ms,
                            bool is_taken_back)
{
    char place[DISMISSAL_PLACE_SIZE];
    LOCAL_STRBUF line = {0};

    action_write(&(struct action){.at_ms = at_ms,
                                  .kind = is_taken_back ? ACTION_REOPENED : ACTION_DISMISSED,
                                  .by = "anna",
                                  .dead_letter = record_place_text(place, r->dead_letter),
                                  .failed_ms = r->refused_ms},
                 &line);
    assert_int_equal(action_file_append(j->path, FILE_OF_DISMISSALS, &line, &(struct err){0}), 0);
}

void stored_journal_act(struct stored_journal *j, struct action a)
{
    LOCAL_STRBUF line = {0};

    action_write(&a, &line);
    assert_int_equal(action_file_append(j->path, FILE_OF_ACTIONS, &line, &(struct err){0}), 0);
}

struct answers *stored_journal_take(struct stored_journal *j, int64_t now_ms)
{
    if (j->unwritten.len > 0)
        write_lines(j);
    store_look_again(j->store);
    while (store_update(j->store, 1000))
        ;
    store_take(j->store, STORE_WHOLE_REFUSALS, now_ms, now_ms - now_ms % DAY_MS);
    assert_false(store_must_recover(j->store));
    return store_answers(j->store);
}
