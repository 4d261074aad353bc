#include "monitor/screen/worklist.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "history/incidents/incident_words.h"
#include "history/search/typed_id.h"
#include "monitor/report/fields_report.h"
#include "monitor/report/incidents_report.h"
#include "monitor/report/miss_report.h"
#include "monitor/report/story_report.h"
#include "order/status/status_words.h"

#define WORKLIST_NAME_SIZE ((size_t)2 * ORDER_ID_SIZE)

#define MARKED_ROWS 10001 /* one more than a plan takes, so that it can say so */
#define MORE_ROWS   400   /* after the cursor; further ones are fetched as it moves */
#define JUMP_ROWS   10000 /* that one key fetches at most, since it waits for them */

static const struct {
    enum list_sort sort;
    bool is_descending;
    const char *name;
} sorts[] = {
    {SORT_URGENCY, false, "most urgent first"},
    {SORT_SINCE, false, "oldest first"},
    {SORT_SINCE, true, "newest first"},
    {SORT_TOTAL, true, "by value"},
    {SORT_ID, false, "by id"},
    {SORT_STATUS, false, "by status"},
    {SORT_CUSTOMER, false, "by customer"},
};

enum { OLDEST_FIRST = 1, NEWEST_FIRST = 2, SORTS = sizeof(sorts) / sizeof(*sorts) };

/* ---- opening ---- */

static struct selection_values copy_values(struct selection_values from, struct arena *arena)
{
    const char **items = arena_alloc(arena, (from.count + 1) * sizeof(*items));

    for (size_t i = 0; i < from.count; i++)
        items[i] = arena_strdup(arena, from.items[i]);
    return (struct selection_values){items, from.count};
}

struct worklist *worklist_new(enum worklist_kind kind, const char *subject,
                              const struct selection *selection)
{
    struct worklist *w = mem_alloc(sizeof(*w));

    w->kind = kind;
    w->subject = arena_strdup(&w->arena, subject);
    w->spec = (struct list_spec){.of_refusals = kind == WORKLIST_REFUSALS, .needs_sums = true};
    w->sort_step = w->spec.of_refusals ? NEWEST_FIRST : 0;
    if (!selection)
        return w;
    w->spec.selection = *selection;
    for (enum selection_key key = 0; key < SELECT_KEYS; key++)
        w->spec.selection.values[key] = copy_values(selection->values[key], &w->arena);
    return w;
}

struct worklist *worklist_close(struct worklist *w)
{
    struct worklist *parent = w->parent;

    order_list_release(&w->orders);
    free(w->unfiltered.items);
    incidents_release(&w->incidents);
    hash_table_release(&w->marks);
    strbuf_release(&w->remarks);
    arena_release(&w->arena);
    free(w);
    return parent;
}

struct worklist *worklist_of_status(const struct status_summary *status)
{
    struct selection s = {.values[SELECT_STATUS] = SELECTION_OF(status->name)};
    struct worklist *w = worklist_new(WORKLIST_ORDERS, status->label, &s);

    w->sort_step = status->is_final ? NEWEST_FIRST : OLDEST_FIRST;
    return w;
}

struct worklist *worklist_of_cause(const struct inbox_cause *cause)
{
    struct selection s = {.values[SELECT_OPEN] = SELECTION_OF(""),
                          .values[SELECT_SERVICE] =
                              SELECTION_OF(cause->service ? cause->service : "")};

    s.values[cause->filter] = SELECTION_OF(cause->cause);
    selection_set(&s, SELECT_RESPONSE, &cause->response);
    return worklist_new(WORKLIST_REFUSALS, inbox_title(cause), &s);
}

struct worklist *worklist_of_retrying(const struct retrying_cause *cause)
{
    LOCAL_STRBUF subject = {0};
    struct worklist *w;

    strbuf_addf(&subject, "retrying: %s", inbox_title(&cause->shown));
    w = worklist_new(WORKLIST_ORDERS, subject.data, NULL);
    w->spec.retrying = arena_strdup(&w->arena, cause->shown.cause);
    w->spec.response =
        cause_response_read(cause->shown.response ? cause->shown.response : RESPONSE_NONE);
    w->hint = "[Enter] shows the error and the record. To act on them all, go back first.";
    w->sort_step = OLDEST_FIRST;
    return w;
}

/* A few orders wait for any service that works, so its refusals matter more unless it is late. */
struct worklist *worklist_of_service(const struct service *service)
{
    bool is_late = service->state != GROUP_KEEPS_UP || service->is_behind;
    struct selection waiting = {.values[SELECT_WAITS_FOR] = SELECTION_OF(service->name)};
    struct selection refused = {.values[SELECT_OPEN] = SELECTION_OF(""),
                                .values[SELECT_SERVICE] = SELECTION_OF(service->name)};
    LOCAL_STRBUF subject = {0};
    struct worklist *w;

    if (service->refused > 0 && !(is_late && service->waiting_orders > 0))
        return worklist_new(WORKLIST_REFUSALS, service->name, &refused);
    strbuf_addf(&subject, "waiting for %s", service->name);
    w = worklist_new(WORKLIST_ORDERS, subject.data, &waiting);
    if (service->refused > 0)
        w->hint = "The service has also refused records; [x] lists them.";
    else if (service_lag_doubt(service))
        w->hint = "The lag of the service is unknown, so other orders may wait for it.";
    return w;
}

struct worklist *worklist_of_incident(const struct incident *incident)
{
    struct incident_selection list;
    LOCAL_STRBUF subject = {0};

    if (!incident_has_orders(incident))
        return NULL;
    incident_select(incident, &list);
    incident_add_what(incident, &subject);
    return worklist_new(incident->kind == INCIDENT_REFUSALS ? WORKLIST_REFUSALS : WORKLIST_ORDERS,
                        subject.data, &list.selection);
}

struct worklist *worklist_of_overdue(void)
{
    struct selection s = {.values[SELECT_OVERDUE] = SELECTION_OF("")};
    struct worklist *w = worklist_new(WORKLIST_ORDERS, "overdue", &s);

    w->sort_step = OLDEST_FIRST;
    return w;
}

struct worklist *worklist_of_unconfirmed(void)
{
    struct worklist *w = worklist_new(WORKLIST_ORDERS, "unconfirmed", NULL);

    w->spec.only_unconfirmed = true;
    w->hint = "Their success is only assumed. Check that your system has them.";
    return w;
}

bool worklist_kind_of(const struct selection *selection, enum worklist_kind *kind)
{
    unsigned uses = FOR_ORDERS | FOR_REFUSALS;

    for (enum selection_key key = 0; key < SELECT_KEYS; key++)
        if (selection_uses(selection, key))
            uses &= filter_table[key].uses;
    *kind = uses & FOR_ORDERS ? WORKLIST_ORDERS : WORKLIST_REFUSALS;
    return uses != 0;
}

/* ---- the cursor ---- */

int worklist_count(const struct worklist *w)
{
    return (int)(w->kind == WORKLIST_INCIDENTS ? w->incidents.all.count : w->orders.rows.count);
}

const struct list_row *worklist_row(const struct worklist *w)
{
    return (size_t)w->cursor < w->orders.rows.count ? &w->orders.rows.items[w->cursor] : NULL;
}

const struct incident *worklist_incident(const struct worklist *w)
{
    return (size_t)w->cursor < w->incidents.all.count ? &w->incidents.all.items[w->cursor] : NULL;
}

const struct refusal *worklist_refusal_without_id(const struct worklist *w)
{
    const struct list_row *row = worklist_row(w);

    return row && !*row->id ? row->refusal : NULL;
}

void worklist_move(struct worklist *w, int step)
{
    bool has_more = w->orders.rows.count < w->orders.count;
    int to = w->cursor + step;

    w->goal = has_more && to >= worklist_count(w) ? MIN(to, w->cursor + JUMP_ROWS) : 0;
    w->cursor = MAX(MIN(to, worklist_count(w) - 1), 0);
    if (has_more && w->cursor + MORE_ROWS / 4 > worklist_count(w))
        w->due_ms = 0;
}

/* Two shops may use one id, and two services may refuse one record. */
static void name_row(const struct worklist *w, int row, char name[WORKLIST_NAME_SIZE])
{
    const struct list_row *r;

    *name = '\0';
    if (row >= worklist_count(w))
        return;
    r = &w->orders.rows.items[row];
    if (w->kind == WORKLIST_REFUSALS)
        snprintf(name, WORKLIST_NAME_SIZE, "%s\n%s", r->refusal->place,
                 refusal_refuser(r->refusal));
    else
        snprintf(name, WORKLIST_NAME_SIZE, "%s\n%s", r->id, r->customer);
}

/* If the row has gone, the cursor stays where it is. */
static void find_row(struct worklist *w, const char *chosen)
{
    char name[WORKLIST_NAME_SIZE];

    for (int i = 0; *chosen && i < worklist_count(w); i++) {
        name_row(w, i, name);
        if (strcmp(name, chosen) == 0) {
            w->cursor = i;
            return;
        }
    }
    w->cursor = MAX(MIN(w->cursor, worklist_count(w) - 1), 0);
}

void worklist_sort(struct worklist *w)
{
    if (w->kind == WORKLIST_INCIDENTS)
        return;
    w->sort_step = (w->sort_step + 1) % SORTS;
    if (w->spec.of_refusals && w->sort_step == 0) /* for refusals, that is the newest first */
        w->sort_step++;
    order_list_release(&w->orders);
    w->orders = (struct order_list){0};
    w->unfiltered.count = 0;
    w->cursor = w->goal = 0;
    w->due_ms = 0;
}

const char *worklist_sort_name(const struct worklist *w)
{
    return w->kind == WORKLIST_INCIDENTS ? "" : sorts[w->sort_step].name;
}

/* ---- the filter ---- */

/* A mere number is that of an order, and "@17" finds an offset. */
static bool has_text(const struct list_row *row, const char *text)
{
    const struct refusal *r = row->refusal;
    char label[STATUS_SIZE];

    if (strcasestr(row->id, text) || typed_id_shortens(text, row->id))
        return true;
    if (strcasestr(refusal_error(r), text))
        return true;
    if (r->summary && strcasestr(r->summary, text))
        return true;
    if (strcasestr(refusal_refuser(r), text) || strcasestr(worklist_state(r).text, text))
        return true;
    if ((!*row->id || strpbrk(text, "@/")) && strcasestr(r->place, text))
        return true;
    status_label(r->status, strlen(r->status), label);
    return strcasestr(label, text) != NULL;
}

static void apply_filter(struct worklist *w)
{
    w->orders.rows.count = 0;
    ARRAY_EACH (row, &w->unfiltered) {
        if (!*w->filter || has_text(row, w->filter))
            *array_add(&w->orders.rows) = *row;
    }
    w->orders.count = w->orders.rows.count;
}

/* Returns the place that the cursor's row has without the filter. */
static int find_unfiltered(const struct worklist *w)
{
    const struct list_row *chosen = worklist_row(w);

    for (size_t i = 0; chosen && i < w->unfiltered.count; i++)
        if (w->unfiltered.items[i].refusal == chosen->refusal)
            return (int)i;
    return 0;
}

/* The first character fetches all rows, so that the others need not ask the store. */
void worklist_narrow(struct worklist *w, const char *text)
{
    if (strcmp(w->filter, text) == 0)
        return;
    if (!*w->filter || !*text)
        w->due_ms = 0;
    w->goal = *text ? 0 : find_unfiltered(w);
    w->cursor = 0;
    w->was_narrowed = true;
    snprintf(w->filter, sizeof(w->filter), "%s", text);
    apply_filter(w);
}

struct text_buffer worklist_state(const struct refusal *r)
{
    return format_text("%s%s",
                       refusal_is_refused_again(r) ? "refused again" : refusal_state_name(r->state),
                       refusal_is_outdated(r) ? ", outdated" : "");
}

/* ---- marks ---- */

static bool can_mark(const struct worklist *w, const struct list_row *row)
{
    return row && w->kind == WORKLIST_REFUSALS && row->is_open;
}

static bool *add_key(struct hash_table *keys, const struct list_row *row)
{
    char key[REFUSAL_KEY_SIZE];

    return hash_table_get(keys, refusal_key(row->refusal, key), sizeof(key) - 1, sizeof(bool));
}

bool worklist_is_marked(const struct worklist *w, const struct list_row *row)
{
    char key[REFUSAL_KEY_SIZE];
    const bool *mark;

    if (w->mark_count == 0 || !can_mark(w, row))
        return false;
    mark = hash_table_find(&w->marks, refusal_key(row->refusal, key), sizeof(key) - 1);
    return mark && *mark;
}

static void toggle_mark(struct worklist *w, const struct list_row *row)
{
    bool *mark = add_key(&w->marks, row);

    *mark = !*mark;
    w->mark_count = *mark ? w->mark_count + 1 : w->mark_count - 1;
}

void worklist_mark(struct worklist *w)
{
    if (can_mark(w, worklist_row(w)))
        toggle_mark(w, worklist_row(w));
    worklist_move(w, 1);
}

size_t worklist_count_hidden_marks(const struct worklist *w)
{
    size_t hidden = w->mark_count;

    if (!*w->filter)
        return 0;
    ARRAY_EACH (row, &w->orders.rows)
        hidden -= worklist_is_marked(w, row);
    return hidden;
}

void worklist_unmark(struct worklist *w)
{
    hash_table_release(&w->marks);
    w->mark_count = 0;
}

static void mark_all_shown(struct worklist *w)
{
    bool has_marks = worklist_count_hidden_marks(w) < w->mark_count;

    ARRAY_EACH (row, &w->orders.rows) {
        if (has_marks ? worklist_is_marked(w, row) : can_mark(w, row))
            toggle_mark(w, row);
    }
}

void worklist_mark_all(struct worklist *w)
{
    if (*w->filter) {
        mark_all_shown(w);
        return;
    }
    w->marks_all = w->mark_count == 0;
    w->due_ms = 0;
    worklist_unmark(w);
}

void worklist_add_chosen(const struct worklist *w, struct hash_table *keys)
{
    if (w->mark_count == 0 && worklist_row(w))
        add_key(keys, worklist_row(w));
    ARRAY_EACH (row, &w->unfiltered) {
        if (worklist_is_marked(w, row))
            add_key(keys, row);
    }
}

static void renew_marks(struct worklist *w)
{
    struct hash_table kept = {0};

    ARRAY_EACH (row, &w->unfiltered) {
        if (w->marks_all ? can_mark(w, row) : worklist_is_marked(w, row))
            *add_key(&kept, row) = true;
    }
    hash_table_release(&w->marks);
    w->marks = kept;
    w->mark_count = kept.count;
    w->marks_all = false;
}

/* ---- taking the rows ---- */

static size_t count_wanted_rows(const struct worklist *w)
{
    size_t visible = (size_t)MAX(w->cursor, w->goal) + MORE_ROWS;

    if (*w->filter || (w->was_narrowed && w->mark_count > 0))
        return SIZE_MAX;
    if (w->mark_count > 0 || w->marks_all)
        return MAX(visible, MARKED_ROWS);
    return visible;
}

static void take_rows(struct worklist *w, const struct answers *answers, struct list_spec spec)
{
    char chosen[WORKLIST_NAME_SIZE];

    name_row(w, w->cursor, chosen);
    spec.sort = sorts[w->sort_step].sort;
    spec.is_descending = sorts[w->sort_step].is_descending;
    spec.max_rows = count_wanted_rows(w);
    spec.needs_common = !*w->filter; /* it would also be about the hidden rows */
    order_list_release(&w->orders);
    answers->list(answers->self, &spec, &w->orders);
    w->unfiltered.count = 0;
    ARRAY_EACH (row, &w->orders.rows)
        *array_add(&w->unfiltered) = *row;
    if (*w->filter)
        apply_filter(w);
    if (w->goal > 0)
        w->cursor = MAX(MIN(w->goal, worklist_count(w) - 1), 0);
    else
        find_row(w, chosen);
    w->goal = 0;
    renew_marks(w);
    strbuf_reset(&w->remarks);
}

void worklist_take(struct worklist *w, const struct answers *answers)
{
    struct err gap = {0};

    take_rows(w, answers, w->spec);
    if (w->orders.lacks_incident)
        strbuf_adds(&w->remarks, UNKNOWN_INCIDENT "\n");
    if (field_gaps_check(&answers->field_gaps, &w->spec.selection, &gap) < 0)
        strbuf_addf(&w->remarks, "%s\n", gap.text);
    fields_report_common(&w->orders.common, "In common: ", &w->remarks);
    if (w->hint)
        strbuf_addf(&w->remarks, "%s\n", w->hint);
}

void worklist_take_search(struct worklist *w, const struct search *found,
                          int (*offset_at)(int64_t ms))
{
    ARRAY(const char *) ids = {0};
    struct list_spec spec = w->spec;

    *array_add(&ids) = found->id; /* without any id, the list would have all orders */
    ARRAY_EACH (story, &found->orders)
        *array_add(&ids) = story->id ? story->id : found->id;
    ARRAY_EACH (story, &found->related)
        *array_add(&ids) = story->id ? story->id : found->id;
    ARRAY_EACH (match, &found->matches)
        *array_add(&ids) = match->id;
    for (int i = 0; i < found->similar.count; i++)
        if (!found->similar.items[i].is_customer)
            *array_add(&ids) = found->similar.items[i].id;
    spec.selection.values[SELECT_ORDER] = (struct selection_values){ids.items, ids.count};
    take_rows(w, found->answers, spec);
    free(ids.items);
    ARRAY_EACH (row, &w->orders.rows)
        row->names = search_shown_names(found, row->id, row->names, &w->orders.arena);
    if (found->similar.count > 0 && typed_id_is_shortened(found->id)) {
        strbuf_adds(&w->remarks, "These are the newest orders whose ids match.\n");
    } else if (found->orders.count + found->related.count + found->matches.count == 0) {
        miss_report_text(found, offset_at, &w->remarks);
        strbuf_addc(&w->remarks, '\n');
    } else if (worklist_count(w) == 0) {
        strbuf_adds(&w->remarks, "Records match, but their order has no status: it was deleted, or "
                                 "none could be read. [Enter] shows them.\n");
    }
    if (found->has_more_matches)
        strbuf_adds(&w->remarks, "More orders match; type more of the name.\n");
    story_report_cut(found, "", &w->remarks);
}

void worklist_take_incidents(struct worklist *w, struct incidents *all)
{
    const struct incident *old = worklist_incident(w);
    const struct incident *same = old ? incidents_get(all, incident_id(old)) : NULL;

    if (same)
        w->cursor = (int)(same - all->all.items);
    incidents_release(&w->incidents);
    w->incidents = *all;
    *all = (struct incidents){0};
    worklist_move(w, 0);
    strbuf_reset(&w->remarks);
}

void worklist_describe(const struct worklist *w, const struct figures *f, struct strbuf *out)
{
    struct incidents chosen = w->incidents;

    strbuf_adds(out, strbuf_text(&w->remarks));
    if (w->kind != WORKLIST_INCIDENTS || (w->remarks.len > 0 && chosen.all.count == 0))
        return;
    if (chosen.all.count > 0) {
        chosen.all.items += w->cursor;
        chosen.all.count = 1;
    }
    incidents_report_text(&chosen, f->inbox, f->now_ms, f->settings->offset_at, out);
}

/* The id may be pasted into a shell, where a line break in it would run a command. */
void worklist_copy(const struct worklist *w, const struct figures *f, struct strbuf *out)
{
    const struct list_row *row = worklist_row(w);

    if (row)
        printable_adds(out, row->id);
    else
        worklist_describe(w, f, out);
}
