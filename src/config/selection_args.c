#include "config/selection_args.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/usage.h"
#include "config/value.h"
#include "record/actions/dismissal.h"
#include "record/filters/selection_file.h"

#define FILE_MAX_BYTES ((size_t)SELECTION_PLACES_MAX * DISMISSAL_PLACE_SIZE)

/* ---- the options ---- */

static struct arg option_of(struct selection_args *a, enum selection_key key)
{
    const struct filter *f = &filter_table[key];
    struct arg arg = arg_texts(f->option, f->operand, &a->values[key], f->help);

    if (!f->option)
        return arg_texts(
            selection_option_name(key), "FILE|-", &a->files,
            "Select the refusals that FILE lists. Each line of FILE has one position, such as "
            "`orders-dlq/0 @17`. FILE may also be CSV from `monitor sql`, or refusals downloaded "
            "from the web UI. With `-`, read standard input. The limit is 100,000 refusals.");
    if (!f->operand)
        arg.kind = ARG_FLAG;
    else if (f->may_be_empty)
        arg.kind = ARG_ANY_TEXT;
    return arg;
}

static struct arg *find_option(const struct arg_table *table, const char *name)
{
    for (struct arg *arg = table->args; arg < table->args + table->count; arg++)
        if (arg->name && strcmp(arg->name, name) == 0)
            return arg;
    return NULL;
}

void selection_args_add(struct selection_args *a, unsigned uses, struct arg_table *table)
{
    for (enum selection_key key = 0; key < SELECT_KEYS; key++) {
        const struct arg arg = option_of(a, key);
        struct arg *same = find_option(table, arg.name);

        if (same)
            same->list = arg.list;
        else if (filter_table[key].uses & uses)
            arg_table_add(table, &arg, 1);
    }
}

unsigned selection_args_uses(const char *option)
{
    for (enum selection_key key = 0; key < SELECT_KEYS; key++)
        if (strcmp(selection_option_name(key), option) == 0)
            return filter_table[key].uses;
    return 0;
}

void selection_args_add_help(unsigned uses, struct strbuf *out)
{
    struct selection_args unused;

    for (enum selection_key key = 0; key < SELECT_KEYS; key++) {
        const struct arg arg = option_of(&unused, key);

        if (filter_table[key].uses & uses)
            usage_add_option(&arg, false, out);
    }
}

/* ---- their values ---- */

static int read_text(const char *path, struct strbuf *text, struct err *e)
{
    char block[BUFSIZ];
    size_t len;

    if (strcmp(path, "-") != 0)
        return strbuf_add_file(text, path, FILE_MAX_BYTES, "a selection", e);
    while (text->len <= FILE_MAX_BYTES && (len = fread(block, 1, sizeof(block), stdin)) > 0)
        strbuf_add(text, block, len);
    if (text->len > FILE_MAX_BYTES)
        return err_set(e, ERR_USAGE, "larger than %zu bytes, too large for a selection",
                       FILE_MAX_BYTES);
    return ferror(stdin) ? err_set(e, ERR_USAGE, "%s", strerror(errno)) : 0;
}

static int check_together(const struct selection *s, struct err *e)
{
    if (selection_has_reversed_times(s))
        return err_set(e, ERR_USAGE,
                       "--after is later than --before, so nothing would be selected");
    if (selection_has_reversed_totals(s))
        return err_set(e, ERR_USAGE,
                       "--min-total is above --max-total, so nothing would be selected");
    if (selection_uses(s, SELECT_ROW) && selection_uses(s, SELECT_PLACE))
        return err_set(
            e, ERR_USAGE,
            "--refusals: a CSV file from the web UI cannot be combined with record positions");
    return 0;
}

static void drop_earlier_value(struct selection_reader *r, enum selection_key key)
{
    ARRAY_EACH (value, &r->values[key])
        fprintf(stderr, "%s: --%s %s has no effect, because only the last one counts\n",
                program_invocation_short_name, selection_option_name(key),
                value_quote(*value).text);
    r->values[key].count = 0;
}

int selection_args_read(struct selection_args *a, const struct config *cfg, int64_t now_ms,
                        struct selection *out, struct err *e)
{
    a->reader = (struct selection_reader){.selection = {.trace = &cfg->trace, .fields = &a->fields},
                                          .now_ms = now_ms};
    if (a->values[SELECT_FIELD].count > 0)
        field_list_parse(&a->fields, cfg->monitor.fields);
    for (enum selection_key key = 0; key < SELECT_KEYS; key++) {
        ARRAY_EACH (text, &a->values[key]) {
            if (filter_table[key].last_option)
                drop_earlier_value(&a->reader, key);
            if (selection_reader_add(&a->reader, key, *text, e) < 0)
                return err_wrap(e, "--%s %s", selection_option_name(key), value_quote(*text).text);
        }
    }
    ARRAY_EACH (path, &a->files) {
        LOCAL_STRBUF text = {0};

        if (read_text(*path, &text, e) < 0 || selection_file_read(&a->reader, *path, &text, e) < 0)
            return err_wrap(e, "--refusals %s", *path);
    }
    selection_reader_finish(&a->reader);
    *out = a->reader.selection;
    return check_together(out, e);
}

void selection_args_release(struct selection_args *a)
{
    for (enum selection_key key = 0; key < SELECT_KEYS; key++)
        free(a->values[key].items);
    free(a->files.items);
    selection_reader_release(&a->reader);
    *a = (struct selection_args){0};
}
