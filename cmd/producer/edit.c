#include "edit.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/shell_command.h"
#include "base/shell_word.h"
#include "base/stop.h"
#include "base/utf8.h"
#include "producer/redrive/value_edit.h"

#define CHOICES_MAX     8
#define ERROR_BYTES     50
#define VALUE_MAX_BYTES ((size_t)64 << 20)
#define SUFFIX          ".json"

/* ---- the record ---- */

static void add_choice(struct edit *edit, const char *place, const struct refusal *r)
{
    strbuf_adds(&edit->choices, "\n    --refusal ");
    shell_word_add(&edit->choices, place);
    strbuf_adds(&edit->choices, "  ");
    printable_add(&edit->choices, r->status, strlen(r->status), ERROR_BYTES);
    strbuf_adds(&edit->choices, *r->status ? ": " : "");
    printable_add(&edit->choices, r->wording, strlen(r->wording), ERROR_BYTES);
}

static int keep_original(struct edit *edit, const struct redrive *dry,
                         const struct redrive_entry *entry, struct err *e)
{
    struct message *m = &edit->original;

    if (redrive_plan_read(&dry->plan, entry, &edit->arena, m, e) < 0)
        return -1;
    m->topic = arena_strdup(&edit->arena, m->topic);
    m->value = m->value ? m->value : "";
    edit->identity = entry->record->identity;
    return 0;
}

int edit_choose(struct edit *edit, const struct redrive *dry, struct err *e)
{
    ARRAY_EACH (each, &dry->plan) {
        const struct redrive_entry *entry = *each;
        char text[DISMISSAL_PLACE_SIZE];
        const char *place = refusal_position(&entry->refusal, text);

        if (!entry->record->sent_by)
            continue;
        *array_add(&edit->places) = arena_strdup(&edit->arena, place);
        if (entry->record->sent_by != entry)
            continue;
        if (edit->record_count == 0 && keep_original(edit, dry, entry, e) < 0)
            return -1;
        if (edit->record_count++ < CHOICES_MAX)
            add_choice(edit, place, &entry->refusal);
    }
    return 0;
}

/* ---- the editor ---- */

static const char *variable(const char *name, const char *otherwise)
{
    const char *value = getenv(name);

    return value && *value ? value : otherwise;
}

static void remove_file(struct edit *edit)
{
    if (edit->path.len > 0)
        unlink(edit->path.data);
    strbuf_reset(&edit->path);
}

/* Only this user can read the file, since it has a customer's data. */
static int write_file(struct edit *edit, const struct strbuf *text, struct err *e)
{
    LOCAL_FD fd = -1;

    strbuf_addf(&edit->path, "%s/order-XXXXXX" SUFFIX, variable("TMPDIR", "/tmp"));
    fd = mkostemps(edit->path.data, sizeof(SUFFIX) - 1, O_CLOEXEC);
    if (fd >= 0 && disk_write(fd, text->data, text->len) == text->len)
        return 0;
    err_set(e, ERR_RUNTIME, "%s: %s", edit->path.data, strerror(errno));
    if (fd >= 0)
        unlink(edit->path.data);
    strbuf_reset(&edit->path);
    return -1;
}

/* As in git, the variable is a command for the shell, such as "code --wait". */
static int run_editor(const char *path, struct err *e)
{
    const char *editor = variable("EDITOR", variable("VISUAL", "vi"));
    LOCAL_STRBUF command = {0};
    int status;

    if (shell_command_check(e) < 0)
        return err_wrap(e, "the editor cannot start");
    strbuf_addf(&command, "%s ", editor);
    shell_word_add(&command, path);
    fflush(stdout);
    status = system(command.data); // NOLINT(cert-env33-c)
    if (stop_count() > 0)
        return err_set(e, ERR_RUNTIME, "stopped");
    if (status == -1 || !WIFEXITED(status) || WEXITSTATUS(status) != 0)
        return err_set(e, ERR_RUNTIME, "the editor has failed: %s", editor);
    return 0;
}

static int check_count(const struct edit *edit, struct err *e)
{
    if (edit->record_count == 0)
        return err_set(e, ERR_RUNTIME, "no record that can be sent is selected");
    if (edit->record_count > 1)
        return err_set(e, ERR_USAGE, "%zu records are selected; choose one, for example with%s",
                       edit->record_count, edit->choices.data);
    return 0;
}

int edit_check(const struct edit *edit, const struct redrive_letter_policy *policy, struct err *e)
{
    const struct order_format format = redrive_format_of(policy, edit->original.topic);
    const struct value_edit c = {.format = &format, .original = &edit->original};
    LOCAL_STRBUF text = {0};

    return check_count(edit, e) < 0 ? -1 : value_edit_begin(&c, &text, e);
}

int edit_run(struct edit *edit, const struct redrive_letter_policy *policy, struct err *e)
{
    const struct order_format format = redrive_format_of(policy, edit->original.topic);
    const struct value_edit c = {.format = &format, .original = &edit->original};
    LOCAL_STRBUF text = {0};
    int rc;

    if (value_edit_begin(&c, &text, e) < 0 || write_file(edit, &text, e) < 0)
        return -1;
    if (!getenv("EDITOR") && !getenv("VISUAL") && !isatty(STDIN_FILENO))
        rc = err_set(e, ERR_USAGE, "there is no terminal for vi; set EDITOR");
    else
        rc = run_editor(edit->path.data, e);
    strbuf_reset(&text);
    if (strbuf_add_file(&text, edit->path.data, VALUE_MAX_BYTES, "a record", e) < 0)
        return err_wrap(e, "%s", edit->path.data);
    if (value_edit_take(&c, &text, &edit->value, rc < 0 ? NULL : e) < 0) {
        remove_file(edit);
        return -1;
    }
    if (rc < 0 || value_edit_check(&c, &edit->value, e) < 0)
        return -1;
    strbuf_reset(&text);
    value_edit_write_difference(&c, &edit->value, &text);
    fputs(text.data, stdout);
    fflush(stdout);
    return 0;
}

void edit_end(struct edit *edit, bool is_done)
{
    if (is_done)
        remove_file(edit);
    if (edit->path.len > 0)
        fprintf(stderr, "producer: your changes are kept in %s\n", edit->path.data);
    strbuf_release(&edit->choices);
    strbuf_release(&edit->value);
    strbuf_release(&edit->path);
    free(edit->places.items);
    arena_release(&edit->arena);
}
