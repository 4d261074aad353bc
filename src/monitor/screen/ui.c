#include "monitor/screen/ui.h"

#include <inttypes.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "history/search/typed_id.h"

/* Keys change struct ui. Paint only reads it, with ui_rows and ui_table for the lists. */

void ui_init(struct ui *ui)
{
    *ui = (struct ui){.panel = PANEL_EVENTS, .sort = UI_SORT_LAG};
    for (int i = 0; i < PANEL_COUNT; i++)
        ui->lists[i].cursor = -1;
}

/* Chooses no row, and lets the list follow the newest line. */
static void release(struct ui_list *list)
{
    for (int i = 0; i < list->held_count; i++)
        row_release(&list->held[i]);
    free(list->held);
    *list = (struct ui_list){.cursor = -1};
}

static void close_worklists(struct ui *ui)
{
    while (ui->work)
        ui->work = worklist_close(ui->work);
}

void ui_open(struct ui *ui, struct worklist *w)
{
    w->parent = ui->work;
    ui->work = w;
}

void ui_release(struct ui *ui)
{
    close_worklists(ui);
    dialog_close(&ui->dialog);
    free(ui->shown.items);
    for (int i = 0; i < PANEL_COUNT; i++)
        release(&ui->lists[i]);
    strbuf_release(&ui->detail);
}

void ui_notice(struct ui *ui, int64_t until_ms, const char *fmt, ...)
{
    va_list ap;

    va_start(ap, fmt);
    vsnprintf(ui->notice, sizeof(ui->notice), fmt, ap);
    va_end(ap);
    utf8_trim(ui->notice);
    ui->notice_until_ms = until_ms;
}

static bool has_table(const struct ui *ui)
{
    return ui->panel > PANEL_LOGS;
}

#define TO_THE_END (INT_MAX / 4)

/* ---- which lines a list has ---- */

/* True for "@17", "orders/3" and "p3". */
static bool is_place(const char *text)
{
    return strpbrk(text, "@/") || (strchr("pP", text[0]) && text[1] >= '0' && text[1] <= '9');
}

static bool wants_event(const struct ui *ui, const struct row *row)
{
    char head[ROW_TOPIC_SIZE + 128], text[ROW_TEXT_SIZE];

    if (ui->only_failures &&
        (row->kind == ROW_OK || row->kind == ROW_SKIPPED || row->kind == ROW_REPLAY))
        return false;
    if (!*ui->filter || typed_id_shortens(ui->filter, row->order_id))
        return true;
    snprintf(head, sizeof(head), "p%d @%" PRId64 " p%d@%" PRId64 " %s/%d @%" PRId64 " ",
             row->partition, row->offset, row->partition, row->offset, row->topic, row->partition,
             row->offset);
    /* A mere number is that of an order. "@17" finds an offset. */
    return strcasestr(row_text(row, text), ui->filter) || strcasestr(row->order_id, ui->filter) ||
           (is_place(ui->filter) && strcasestr(head, ui->filter));
}

static bool wants_log(const struct ui *ui, const struct row *row)
{
    char text[ROW_TEXT_SIZE];

    if (ui->only_failures && row->level < LOG_WARN)
        return false;
    if (strcasestr(log_level_names[row->level], ui->filter))
        return true;
    return strcasestr(strbuf_text(&row->passage.text), ui->filter) ||
           strcasestr(row_text(row, text), ui->filter);
}

/* Fills `rows`, unless it is NULL, with up to `max` matching rows after the first `skip`. */
static int collect(const struct ui *ui, const struct flow_summary *d, bool is_log, int skip,
                   const struct row **rows, int max)
{
    const struct ui_list *list = &ui->lists[is_log];
    size_t at = 0;
    int count = 0;

    for (int i = 0; count < max; i++) {
        const struct row *row = !list->held            ? recent_lines_next(d, is_log, &at)
                                : i < list->held_count ? &list->held[i]
                                                       : NULL;

        if (!row)
            break;
        if (!(is_log ? wants_log : wants_event)(ui, row))
            continue;
        if (skip-- > 0)
            continue;
        if (rows)
            rows[count] = row;
        count++;
    }
    return count;
}

/* ---- keys ---- */

bool ui_has_list(const struct flow_summary *d, enum panel panel)
{
    if (panel == PANEL_SERVICES)
        return d->answers && d->answers->is_traced;
    return panel == PANEL_TRACKERS ? d->part_count > 1 : panel != PANEL_ORDERS || d->answers;
}

static void choose_panel(struct ui *ui, const struct flow_summary *d, enum panel panel)
{
    if (!ui_has_list(d, panel))
        return;
    close_worklists(ui);
    ui->shown.count = 0;
    *ui->chosen = '\0';
    if (has_table(ui)) /* only the active table has a cursor */
        ui->lists[ui->panel].cursor = -1;
    ui->panel = panel;
    ui->row_count = TO_THE_END;
}

static void step_panel(struct ui *ui, const struct flow_summary *d, int step)
{
    int to = (int)ui->panel;

    do
        to = (to + step + PANEL_COUNT) % PANEL_COUNT;
    while (!ui_has_list(d, (enum panel)to));
    choose_panel(ui, d, (enum panel)to);
}

/* Copies the rows of a list of lines. */
static void hold(struct ui_list *list, const struct flow_summary *d, bool is_log)
{
    const struct row *row;
    size_t at = 0;

    release(list);
    list->total = recent_lines_ring(d, is_log)->total;
    list->held = mem_alloc_array(recent_lines_ring(d, is_log)->count + 1, sizeof(*row));
    while ((row = recent_lines_next(d, is_log, &at)) != NULL)
        list->held[list->held_count++] = row_copy(row);
}

/* Moves the cursor. The first move stops the list, so that new lines do not move the chosen one. */
static void move(struct ui *ui, const struct flow_summary *d, int step)
{
    struct ui_list *list = &ui->lists[ui->panel];
    int to = list->cursor + step;
    int rows;

    if (!has_table(ui) && !list->held)
        hold(list, d, ui->panel == PANEL_LOGS);
    rows = has_table(ui) ? ui->row_count : collect(ui, d, ui->panel == PANEL_LOGS, 0, NULL, to + 1);
    list->cursor = MAX(MIN(to, rows - 1), 0);
    /* The next picture may have new rows above it, and ui_keep_row then finds it by its name. */
    if (has_table(ui) && (size_t)list->cursor < ui->shown.count) {
        ui->chosen_at = list->cursor;
        memcpy(ui->chosen, ui->shown.items[list->cursor].text, sizeof(ui->chosen));
    }
}

/* Chooses no row, and lets the list follow the newest line again, unless it is frozen. */
static void follow(struct ui *ui)
{
    struct ui_list *list = &ui->lists[ui->panel];

    if (ui->is_frozen && !has_table(ui))
        list->cursor = 0;
    else
        release(list);
}

static void freeze_or_unfreeze(struct ui *ui, const struct flow_summary *d)
{
    ui->is_frozen = !ui->is_frozen;
    for (int is_log = 0; is_log <= 1; is_log++) {
        release(&ui->lists[is_log]);
        if (ui->is_frozen)
            hold(&ui->lists[is_log], d, is_log);
    }
}

/* Escape undoes one thing at a time, down to the first screen, and never quits. */
static void escape(struct ui *ui, const struct flow_summary *d)
{
    if (ui->notice_until_ms)
        ui->notice_until_ms = 0;
    else if (ui->work && *ui->work->filter)
        worklist_narrow(ui->work, "");
    else if (ui->work)
        ui->work = worklist_close(ui->work);
    else if (ui->filter[0] || ui->only_failures)
        ui->filter[0] = '\0', ui->only_failures = false;
    else if (ui->is_zoomed)
        ui->is_zoomed = false;
    else if (ui->lists[ui->panel].cursor > 0 || (ui->lists[ui->panel].held && !ui->is_frozen))
        follow(ui);
    else
        choose_panel(ui, d, PANEL_EVENTS);
}

static void edit(char filter[UI_FILTER_MAX], int key)
{
    size_t len = strlen(filter);

    if (key == UI_KEY_BACKSPACE || key == '\b') {
        while (len && ((unsigned char)filter[--len] & 0xc0) == 0x80)
            ;
        filter[len] = '\0';
    } else if (key == UI_KEY_ESCAPE || key == UI_KEY_CLEAR_LINE) {
        filter[0] = '\0';
    } else if (key >= ' ' && key < 256 && len + 1 < UI_FILTER_MAX) {
        filter[len] = (char)key;
        filter[len + 1] = '\0';
    }
}

static void type(struct ui *ui, int key)
{
    char filter[UI_FILTER_MAX];

    ui->is_typing = key != UI_KEY_ENTER && key != UI_KEY_ESCAPE;
    if (!ui->work) {
        edit(ui->filter, key);
        return;
    }
    memcpy(filter, ui->work->filter, sizeof(filter));
    edit(filter, key);
    worklist_narrow(ui->work, filter);
}

static bool wants_search(const struct ui *ui)
{
    if (ui->work)
        return *ui->work->filter && worklist_count(ui->work) == 0;
    return *ui->filter && ui->panel != PANEL_LOGS;
}

static int step_of(int key, int page)
{
    switch (key) {
    case UI_KEY_UP:
    case 'k':
    case 'N':
        return -1;
    case UI_KEY_DOWN:
    case 'j':
    case 'n': /* the next match, as the lists have only rows that match */
        return 1;
    case UI_KEY_PAGE_UP:
        return -page;
    case UI_KEY_PAGE_DOWN:
        return page;
    case UI_KEY_HOME:
    case 'g':
        return -TO_THE_END;
    case UI_KEY_END:
    case 'G':
        return TO_THE_END;
    default:
        return 0;
    }
}

#define REDRAW 12 /* Ctrl+L */

static enum ui_action action_of(int key)
{
    static const int keys[] = {UI_QUIT,     UI_REDRAW, UI_DETAIL,       UI_STORY,  UI_COPY,
                               UI_SNAPSHOT, UI_MOUSE,  UI_SKIP_HISTORY, UI_OPEN,   UI_SEND,
                               UI_DISMISS,  UI_CLOSE,  UI_NOTE,         UI_OUTPUT, UI_GIVE_UP,
                               UI_RETRY,    UI_PAUSE};

    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
        if (key == keys[i])
            return (enum ui_action)key;
    return key == REDRAW ? UI_REDRAW : UI_NOTHING;
}

static bool shows_incidents(const struct ui *ui)
{
    return ui->work && ui->work->kind == WORKLIST_INCIDENTS;
}

/* What Enter does in a list that a key has opened. */
static enum ui_action opening_of(const struct ui *ui)
{
    if (shows_incidents(ui))
        return UI_OPEN;
    return worklist_refusal_without_id(ui->work) ? UI_DETAIL : UI_STORY;
}

/* ---- keys in the sheets and in the detail ---- */

static bool scroll(int *at, int key, int page)
{
    int step = key == ' ' ? page : step_of(key, page);

    *at = MAX(*at + step, 0);
    return step != 0;
}

static enum ui_sheet sheet_of(int key)
{
    return key == '?' ? UI_SHEET_HELP : key == 'a' ? UI_SHEET_VERDICT : UI_SHEET_NONE;
}

/* A key that does not scroll closes the sheet. Returns false if it has its usual effect too. */
static bool press_in_sheet(struct ui *ui, int key, int page)
{
    bool only_closes = key == UI_KEY_ESCAPE || key == UI_KEY_ENTER || sheet_of(key) == ui->sheet;

    if (scroll(&ui->sheet_scroll, key, page))
        return true;
    if (key != UI_SNAPSHOT) /* that writes the sheet into a file */
        ui->sheet = UI_SHEET_NONE;
    return only_closes;
}

static void close_detail(struct ui *ui)
{
    ui->shows_detail = ui->shows_story = false;
}

static enum ui_action press_in_detail(struct ui *ui, const struct flow_summary *d, int key,
                                      int page)
{
    enum ui_action action = key == UI_KEY_ENTER ? UI_DETAIL : action_of(key);
    enum ui_action shown = ui->shows_story ? UI_STORY : UI_DETAIL;

    if (key == 'n' || key == 'N') {
        if (ui->work)
            worklist_move(ui->work, step_of(key, page));
        else
            move(ui, d, step_of(key, page));
        ui->shows_story = false; /* the next one begins at its first line */
        return ui->work && !shows_incidents(ui) ? opening_of(ui) : shown;
    }
    if (scroll(&ui->detail_scroll, key, page))
        return UI_NOTHING;
    if (key == UI_KEY_ESCAPE || (action == UI_DETAIL && shown == UI_DETAIL))
        close_detail(ui);
    else if (action == shown || (action == UI_DETAIL && ui->work))
        return UI_NOTHING; /* the story is open already */
    else if (action != UI_MOUSE && action != UI_SKIP_HISTORY)
        return action;
    return UI_NOTHING;
}

void ui_show_detail(struct ui *ui, const char *lines)
{
    strbuf_reset(&ui->detail);
    strbuf_adds(&ui->detail, lines);
    ui->detail_scroll = 0;
    ui->shows_detail = true;
    ui->shows_story = false;
}

void ui_show_story(struct ui *ui, const char *lines)
{
    int scroll_to = ui->shows_story ? ui->detail_scroll : 0;

    ui_show_detail(ui, lines);
    ui->detail_scroll = scroll_to;
    ui->shows_story = true;
}

/* ---- keys in the lists ---- */

static const char list_keys[] = "elxptvs1234567"; /* a letter and a digit for each list */

/* With another filter, fewer rows than the cursor's may be left. */
static void begin_filter(struct ui *ui)
{
    for (int i = 0; i < PANEL_COUNT; i++)
        ui->lists[i].cursor = MIN(ui->lists[i].cursor, 0);
}

/* A list of refusals stays, since it may have marks. The other lists that keys have opened may be
 * too long to be narrowed, so they give way to a search. */
static void begin_typing(struct ui *ui, const struct flow_summary *d)
{
    while (ui->work && ui->work->kind != WORKLIST_REFUSALS)
        ui->work = worklist_close(ui->work);
    ui->is_typing = true;
    if (ui->work) {
        worklist_narrow(ui->work, "");
        return;
    }
    if (ui->panel > PANEL_REFUSED)
        choose_panel(ui, d, PANEL_EVENTS); /* these tables have no filter */
    ui->filter[0] = '\0';
    begin_filter(ui);
}

static void press_in_lists(struct ui *ui, const struct flow_summary *d, int key, int page)
{
    const char *list = key > 0 && key < 128 ? strchr(list_keys, key) : NULL;

    if (list) {
        choose_panel(ui, d, (enum panel)((list - list_keys) % PANEL_COUNT));
        return;
    }
    switch (key) {
    case UI_KEY_TAB:
    case UI_KEY_BACK_TAB:
        step_panel(ui, d, key == UI_KEY_TAB ? 1 : -1);
        break;
    case 'g':
    case UI_KEY_HOME:
    case 'G':
    case UI_KEY_END:
        if (key == 'G' || key == UI_KEY_END) /* the newest row is the first one */
            follow(ui);
        else
            move(ui, d, TO_THE_END);
        break;
    case ' ':
        freeze_or_unfreeze(ui, d);
        break;
    case '/':
        begin_typing(ui, d);
        break;
    case 'f':
        close_worklists(ui);
        ui->only_failures = ui->panel > PANEL_LOGS || !ui->only_failures;
        if (ui->panel > PANEL_LOGS)
            choose_panel(ui, d, PANEL_EVENTS);
        begin_filter(ui);
        break;
    case 'z':
        ui->is_zoomed = !ui->is_zoomed;
        break;
    case 'o':
        ui->sort = (ui->sort + 1) % UI_SORT_COUNT;
        break;
    case UI_KEY_ESCAPE:
        escape(ui, d);
        break;
    default:
        if (step_of(key, page))
            move(ui, d, step_of(key, page));
        break;
    }
}

static void toggle_incidents(struct ui *ui)
{
    bool were_shown = shows_incidents(ui);

    close_detail(ui);
    if (were_shown)
        ui->work = worklist_close(ui->work);
    else
        ui_open(ui, worklist_new(WORKLIST_INCIDENTS, "", NULL));
}

/* It lies on top of the open list, whose marks stay, unless that is the same one. */
static void open_named_list(struct ui *ui, struct worklist *w)
{
    close_detail(ui);
    if (ui->work && ui->work->kind == w->kind && strcmp(ui->work->subject, w->subject) == 0)
        ui->work = worklist_close(ui->work);
    ui_open(ui, w);
}

static enum ui_action press_in_worklist(struct ui *ui, const struct flow_summary *d, int key,
                                        int page)
{
    enum ui_action action = action_of(key);
    bool has_marks = ui->can_act && ui->work->kind == WORKLIST_REFUSALS;

    if (action == UI_OPEN || action == UI_DETAIL || action == UI_STORY)
        return opening_of(ui);
    if (step_of(key, page))
        worklist_move(ui->work, step_of(key, page));
    else if (key == ' ' && has_marks)
        worklist_mark(ui->work);
    else if (key == '*' && has_marks)
        worklist_mark_all(ui->work);
    else if (key == 'o')
        worklist_sort(ui->work);
    else if (action == UI_NOTHING)
        press_in_lists(ui, d, key, page);
    return action;
}

/* Enter leads to the orders of a row if it stands for some, and otherwise to its details. */
static enum ui_action enter(struct ui *ui, const struct flow_summary *d)
{
    if (ui->panel != PANEL_ORDERS && ui->panel != PANEL_REFUSED && ui->panel != PANEL_SERVICES)
        return UI_DETAIL;
    if (ui->lists[ui->panel].cursor < 0)
        move(ui, d, 1);
    return UI_OPEN;
}

/* Pasted text is never taken for keys. */
static enum ui_action paste(struct ui *ui, int key)
{
    ui->is_pasting = key != UI_KEY_PASTE_END;
    if (ui->dialog.step != DIALOG_CLOSED)
        dialog_paste(&ui->dialog, key);
    else if (!ui->is_typing)
        return key == UI_KEY_PASTE_BEGIN ? UI_STRAY_PASTE : UI_NOTHING;
    else if (key >= ' ' && key != UI_KEY_BACKSPACE)
        type(ui, key);
    return UI_NOTHING;
}

static enum ui_action press_in_dialog(struct ui *ui, int key)
{
    static const enum ui_action actions[] = {[DIALOG_NOTHING] = UI_NOTHING,
                                             [DIALOG_PREVIEW] = UI_PREVIEW,
                                             [DIALOG_CONFIRM] = UI_CONFIRM};

    return actions[dialog_press(&ui->dialog, key)];
}

/* A sheet names the keys of lists, so they work there even if a detail lies below it. */
static bool leaves_detail(const struct ui *ui, int key, bool was_in_sheet)
{
    bool is_list_key = key > 0 && key < 128 && strchr(list_keys, key);

    if (was_in_sheet && (is_list_key || key == 'f'))
        return true;
    return key == '/' || (ui->work && is_list_key);
}

enum ui_action ui_press(struct ui *ui, const struct flow_summary *d, int key, int page)
{
    enum ui_action action = action_of(key);
    bool was_in_sheet = ui->sheet != UI_SHEET_NONE;

    if (key == 3) /* Ctrl+C always quits */
        return UI_QUIT;
    if (ui->is_pasting || key == UI_KEY_PASTE_BEGIN)
        return paste(ui, key);
    if (ui->dialog.step != DIALOG_CLOSED)
        return press_in_dialog(ui, key);
    if (ui->is_typing) {
        type(ui, key);
        return key == UI_KEY_ENTER && wants_search(ui) ? UI_SEARCH : UI_NOTHING;
    }
    if (ui->sheet && press_in_sheet(ui, key, page))
        return UI_NOTHING;
    if (sheet_of(key)) {
        ui->sheet = sheet_of(key);
        ui->sheet_scroll = 0;
        return UI_NOTHING;
    }
    if (key == 'i') {
        toggle_incidents(ui);
        return UI_NOTHING;
    }
    if (key == 'u' || key == 'U') {
        open_named_list(ui, key == 'u' ? worklist_of_overdue() : worklist_of_unconfirmed());
        return UI_NOTHING;
    }
    if (leaves_detail(ui, key, was_in_sheet))
        close_detail(ui);
    if (ui->shows_detail)
        return press_in_detail(ui, d, key, page);
    if (ui->work)
        return press_in_worklist(ui, d, key, page);
    if (action == UI_OPEN || (action == UI_DETAIL && ui->panel == PANEL_ORDERS))
        return enter(ui, d);
    if (action == UI_NOTHING)
        press_in_lists(ui, d, key, page);
    return action;
}

/* ---- the rows that the lists show ---- */

int ui_rows(const struct ui *ui, const struct flow_summary *d, bool is_log, const struct row **rows,
            int height, int *chosen)
{
    int cursor = is_log && ui->panel != PANEL_LOGS ? -1 : ui->lists[is_log].cursor;
    int first = cursor >= height ? cursor - height + 1 : 0;
    int count = collect(ui, d, is_log, first, rows, height);

    *chosen = cursor < 0 || count == 0 ? -1 : MIN(cursor - first, count - 1);
    return count;
}

/* ---- the rows of the tables ---- */

static double sort_key(const struct figure_partition *p, enum ui_sort sort)
{
    return sort == UI_SORT_LAG      ? (double)p->lag
           : sort == UI_SORT_RATE   ? p->per_second
           : sort == UI_SORT_FAILED ? (double)p->failed
                                    : 0;
}

static int compare(const void *a, const void *b, void *ui)
{
    const struct figure_partition *p = *(const struct figure_partition *const *)a;
    const struct figure_partition *q = *(const struct figure_partition *const *)b;
    double x = sort_key(p, ((const struct ui *)ui)->sort);
    double y = sort_key(q, ((const struct ui *)ui)->sort);

    return x < y ? 1 : x > y ? -1 : (p > q) - (p < q); /* the array is in order of their numbers */
}

static void add_items(struct ui_table *t, const void *items, int count, size_t size)
{
    t->rows = mem_realloc_array(t->rows, (size_t)(t->count + count) + 1, sizeof(*t->rows));
    for (int i = 0; i < count; i++)
        t->rows[t->count++] = (const char *)items + (size_t)i * size;
}

/* By number, and not by time: rows that change places with each refusal cannot be read. */
static int compare_causes(const void *a, const void *b)
{
    const struct inbox_cause *c = *(const struct inbox_cause *const *)a;
    const struct inbox_cause *d = *(const struct inbox_cause *const *)b;

    return c->open != d->open ? (c->open < d->open ? 1 : -1) : (c > d) - (c < d);
}

static bool entry_has(const struct inbox_cause *entry, const char *text)
{
    const struct refusal *example = entry->refusals[0];

    if (entry->title && strcasestr(entry->title, text))
        return true;
    return strcasestr(entry->text, text) || (example->summary && strcasestr(example->error, text));
}

/* The causes of retrying orders come first: see retrying_cause_at. */
static void add_causes(struct ui_table *t, const struct inbox *inbox, const char *filter)
{
    int retrying;

    ARRAY_EACH (c, &inbox->retrying.causes)
        if (strcasestr(inbox_title(&c->shown), filter) || strcasestr("retrying", filter))
            add_items(t, c, 1, 0);
    retrying = t->count;
    for (size_t i = 0; i < inbox->entry_count; i++)
        if (entry_has(&inbox->entries[i], filter))
            add_items(t, &inbox->entries[i], 1, 0);
    if (t->count - retrying > 1)
        qsort(t->rows + retrying, (size_t)(t->count - retrying), sizeof(*t->rows), compare_causes);
}

struct ui_table ui_table(const struct ui *ui, const struct figures *f, enum panel panel)
{
    struct ui_table t = {0};

    if (panel == PANEL_REFUSED) {
        add_causes(&t, f->inbox, ui->filter);
    } else if (panel == PANEL_PARTITIONS) {
        add_items(&t, f->partitions, f->partition_count, sizeof(*f->partitions));
        qsort_r(t.rows, (size_t)t.count, sizeof(*t.rows), compare, (void *)(uintptr_t)ui);
    } else if (panel == PANEL_TRACKERS) {
        add_items(&t, f->trackers, f->tracker_count, sizeof(*f->trackers));
    } else if (panel == PANEL_SERVICES) {
        if (f->services)
            add_items(&t, f->services->all.items, (int)f->services->all.count,
                      sizeof(struct service));
    } else {
        for (int i = 0; f->order_summary && i < f->order_summary->shown_count; i++)
            add_items(&t, &f->order_summary->statuses[f->order_summary->shown[i]], 1, 0);
    }
    return t;
}

void ui_table_release(struct ui_table *t)
{
    free(t->rows);
}

const void *ui_table_chosen(const struct ui *ui, const struct ui_table *t)
{
    int row = MIN(ui->lists[ui->panel].cursor, t->count - 1);

    return t->count ? t->rows[MAX(row, 0)] : NULL;
}

/* Returns NULL unless the row of the active table is about retrying orders. */
static const struct retrying_cause *retrying_of(const struct ui *ui, const struct figures *f,
                                                const void *row)
{
    return ui->panel == PANEL_REFUSED ? retrying_cause_at(&f->inbox->retrying, row) : NULL;
}

const struct retrying_cause *ui_chosen_retrying(const struct ui *ui, const struct figures *f)
{
    struct ui_table t;
    const void *row;

    if (ui->panel != PANEL_REFUSED || ui->work || ui->shows_story || !f->inbox)
        return NULL;
    t = ui_table(ui, f, ui->panel);
    row = ui_table_chosen(ui, &t);
    ui_table_release(&t);
    return row ? retrying_of(ui, f, row) : NULL;
}

static const char *or_empty(const char *text)
{
    return text ? text : "";
}

static void name_row(const struct ui *ui, const struct figures *f, const void *row,
                     char name[ORDER_ID_SIZE])
{
    const struct retrying_cause *retrying = retrying_of(ui, f, row);
    const struct figure_partition *p = row;
    const struct inbox_cause *c = row;

    if (!row)
        *name = '\0';
    else if (retrying)
        snprintf(name, ORDER_ID_SIZE, "retrying\n%.12s %.160s", or_empty(retrying->shown.response),
                 retrying->shown.cause);
    else if (ui->panel == PANEL_PARTITIONS)
        snprintf(name, ORDER_ID_SIZE, "%" PRId64 " %.200s", p->number, p->topic);
    else if (ui->panel == PANEL_REFUSED)
        snprintf(name, ORDER_ID_SIZE, "%.60s %.12s %.160s", or_empty(c->service),
                 or_empty(c->response), c->cause);
    else if (ui->panel == PANEL_TRACKERS)
        utf8_copy(name, ORDER_ID_SIZE, ((const struct figures *)row)->name);
    else if (ui->panel == PANEL_SERVICES)
        utf8_copy(name, ORDER_ID_SIZE, ((const struct service *)row)->name);
    else
        utf8_copy(name, ORDER_ID_SIZE, ((const struct status_summary *)row)->name);
}

static void keep_example(struct ui *ui, const struct figures *f, const void *row)
{
    const struct retrying_cause *retrying = retrying_of(ui, f, row);
    const char *id = NULL;

    if (retrying)
        id = retrying_name(retrying->example);
    else if (ui->panel == PANEL_REFUSED && row)
        id = ((const struct inbox_cause *)row)->refusals[0]->id;
    utf8_copy(ui->example, sizeof(ui->example), id ? id : "");
}

/* The alarm names the latest cause, which is the first one of the inbox. So its key leads there,
 * unless an order has begun to retry since. */
static int row_of_latest_cause(const struct ui_table *t, const struct retrying *retrying)
{
    int best = 0;

    while (best < t->count && retrying_cause_at(retrying, t->rows[best]))
        best++;
    if (best == t->count)
        return 0;
    for (int i = best + 1; i < t->count; i++) {
        const struct inbox_cause *c = t->rows[i], *latest = t->rows[best];

        if (c < latest)
            best = i;
    }
    if (retrying_cause_at(retrying, t->rows[0]) &&
        retrying->sum.latest_ms > ((const struct inbox_cause *)t->rows[best])->latest_ms)
        return 0;
    return best;
}

void ui_keep_row(struct ui *ui, const struct figures *f)
{
    int *cursor = &ui->lists[ui->panel].cursor;
    int was = *cursor; /* a key has moved it if this is another row than before */
    struct ui_table t = {0};

    if (has_table(ui))
        t = ui_table(ui, f, ui->panel);
    ui->shown.count = 0;
    for (int i = 0; i < t.count; i++) {
        char *name = array_add(&ui->shown)->text;

        name_row(ui, f, t.rows[i], name);
        if (was >= 0 && was == ui->chosen_at && strcmp(name, ui->chosen) == 0)
            *cursor = i;
    }
    if (ui->panel == PANEL_REFUSED && was < 0 && !*ui->chosen &&
        row_of_latest_cause(&t, &f->inbox->retrying) > 0)
        *cursor = row_of_latest_cause(&t, &f->inbox->retrying);
    if (has_table(ui) && *cursor >= t.count)
        *cursor = t.count - 1;
    name_row(ui, f, ui_table_chosen(ui, &t), ui->chosen);
    keep_example(ui, f, ui_table_chosen(ui, &t));
    ui->chosen_at = *cursor;
    ui->row_count = t.count;
    ui_table_release(&t);
}

static struct worklist *list_of_row(const struct ui *ui, const struct figures *f)
{
    struct ui_table t = ui_table(ui, f, ui->panel);
    const void *row = ui_table_chosen(ui, &t);

    ui_table_release(&t);
    if (!row)
        return NULL;
    if (retrying_of(ui, f, row))
        return worklist_of_retrying(row);
    if (ui->panel == PANEL_REFUSED)
        return worklist_of_cause(row);
    return ui->panel == PANEL_SERVICES ? worklist_of_service(row) : worklist_of_status(row);
}

bool ui_open_row(struct ui *ui, const struct figures *f)
{
    struct worklist *w = NULL;

    if (!ui->work)
        w = list_of_row(ui, f);
    else if (worklist_incident(ui->work))
        w = worklist_of_incident(worklist_incident(ui->work));
    if (w)
        ui_open(ui, w);
    return w != NULL;
}

static const char *example_of(const char *service, const struct flow_summary *d)
{
    const struct service *v = service_summary_find(&d->answers->services, service);

    return v ? service_example(v) : "";
}

bool ui_chosen_order(const struct ui *ui, const struct flow_summary *d, char id[ORDER_ID_SIZE])
{
    const struct order_summary *r = d->answers ? &d->answers->orders : NULL;
    const struct row *event;

    *id = '\0';
    if (ui->work) {
        const struct list_row *row = worklist_row(ui->work);

        if (row || ui->work->kind == WORKLIST_SEARCH)
            utf8_copy(id, ORDER_ID_SIZE, row ? row->id : ui->work->subject);
        return *id;
    }
    if (ui->panel == PANEL_EVENTS && ui_rows(ui, d, false, &event, 1, &(int){0}))
        utf8_copy(id, ORDER_ID_SIZE, event->order_id);
    if (ui->panel == PANEL_REFUSED)
        utf8_copy(id, ORDER_ID_SIZE, ui->example);
    if (ui->panel == PANEL_SERVICES)
        utf8_copy(id, ORDER_ID_SIZE, example_of(ui->chosen, d));
    for (int i = 0; r && ui->panel == PANEL_ORDERS && i < r->shown_count; i++)
        if (strcmp(r->statuses[r->shown[i]].name, ui->chosen) == 0)
            utf8_copy(id, ORDER_ID_SIZE, r->statuses[r->shown[i]].oldest_id);
    return *id;
}

const struct row *ui_chosen_line(const struct ui *ui, const struct flow_summary *d)
{
    const struct row *row;
    int chosen;

    return !has_table(ui) && ui_rows(ui, d, ui->panel == PANEL_LOGS, &row, 1, &chosen) ? row : NULL;
}
