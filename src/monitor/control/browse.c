#include "monitor/control/browse.h"

#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"
#include "monitor/health/retried.h"
#include "monitor/report/refusal_report.h"
#include "monitor/report/search_report.h"
#include "monitor/screen/paint.h"
#include "monitor/screen/term.h"
#include "story/story_retrying.h"

#define LIST_MS         1000  /* between two questions for a list */
#define INCIDENTS_MS    10000 /* the same for the incidents */
#define INCIDENTS_SHOWN 100   /* the newest ones */

/* An answer may take a while, and keys wait for it, so it gets 2 % of the time at most. */
static int64_t next_time(const struct monitor *m, int64_t began_ms, int64_t pause_ms)
{
    return began_ms + MAX(50 * (clock_mono_ms(m->clock) - began_ms), pause_ms);
}

static void add_progress(const struct completeness *completeness, struct strbuf *lines)
{
    if (completeness->lacks_store)
        strbuf_addf(lines, "%s\n", completeness->why);
    else
        strbuf_addf(lines, "reading history, %d %%\n", completeness->percent);
}

/* ---- the story of an order ---- */

/* If only one id is similar, its story is shown, and the text says that it is another id. */
static void add_story(struct monitor *m, struct strbuf *lines)
{
    struct rect size = term_size();
    LOCAL_STRBUF retried = {0};
    struct search found;

    store_search(m->store, m->story_id, m->trackers.since_ms, &found);
    retried_add_found(&m->figures, &found, &retried);
    if (retried.len == 0 && found.similar.count == 1 && found.matches.count == 0) {
        char id[ORDER_ID_SIZE];

        memcpy(id, found.similar.items[0].id, sizeof(id));
        strbuf_adds(lines, "No order \"");
        printable_adds(lines, found.id);
        strbuf_adds(lines, "\" is known. This is the only similar id:\n");
        search_release(&found);
        store_search(m->store, id, m->trackers.since_ms, &found);
    }
    m->ui.story_is_refused = found.orders.count == 1 && story_open_refusal(&found.orders.items[0]);
    m->ui.story_is_retrying = found.orders.count == 1 && story_retrying(&found.orders.items[0]);
    search_report_text(&found, strbuf_text(&retried), paint_page_width(size.width, size.height),
                       m->figures.now_ms, clock_utc_offset, lines);
    search_release(&found);
}

static void update_story(struct monitor *m)
{
    const struct store_status *status = store_status(m->store);
    int64_t began_ms = clock_mono_ms(m->clock);
    LOCAL_STRBUF lines = {0};

    if (completeness_is_read(&status->completeness))
        add_story(m, &lines);
    else
        add_progress(&status->completeness, &lines);
    holes_report(&status->holes, NULL, &lines);
    ui_show_story(&m->ui, strbuf_text(&lines));
    m->story_due_ms = next_time(m, began_ms, 0);
}

void browse_add_refusal(struct monitor *m, struct strbuf *lines)
{
    const struct refusal *r = m->ui.work ? worklist_refusal_without_id(m->ui.work) : NULL;
    struct search found;

    if (!r)
        return;
    store_search(m->store, r->place, m->trackers.since_ms, &found);
    ARRAY_EACH (story, &found.orders)
        refusal_report_text(&found, story, true, lines);
    search_release(&found);
}

/* ---- the lists ---- */

static void take_selected(struct monitor *m, struct worklist *w)
{
    struct err e = {0};
    int rc = store_find_rows(m->store, &w->spec.selection, &e);

    store_find_ids(m->store, &w->spec.selection, &w->arena);
    worklist_take(w, store_answers(m->store));
    if (rc < 0)
        strbuf_addf(&w->remarks, "%s\n", e.text);
}

static void take_found(struct monitor *m, struct worklist *w)
{
    LOCAL_STRBUF retried = {0};
    struct search found;

    store_search(m->store, w->subject, m->trackers.since_ms, &found);
    worklist_take_search(w, &found, clock_utc_offset);
    retried_add_found(&m->figures, &found, &retried);
    if (retried.len > 0 && found.orders.count == 0)
        strbuf_reset(&w->remarks); /* they say that no such order is known */
    strbuf_adds(&w->remarks, strbuf_text(&retried));
    search_release(&found);
}

static void take_rows(struct monitor *m, struct worklist *w)
{
    struct incidents incidents = {0};

    switch (w->kind) {
    case WORKLIST_ORDERS:
    case WORKLIST_REFUSALS:
        take_selected(m, w);
        break;
    case WORKLIST_SEARCH:
        take_found(m, w);
        break;
    case WORKLIST_INCIDENTS:
        store_find_incidents(m->store, 0, INCIDENTS_SHOWN, &incidents);
        worklist_take_incidents(w, &incidents);
        break;
    }
}

/* A list of a part of the history would look like good news, so it waits for all of it. */
static void update_list(struct monitor *m, struct worklist *w)
{
    const struct store_status *status = store_status(m->store);
    int64_t began_ms = clock_mono_ms(m->clock);

    if (!completeness_is_read(&m->figures.completeness)) {
        strbuf_reset(&w->remarks);
        add_progress(&status->completeness, &w->remarks);
        return;
    }
    take_rows(m, w);
    holes_report(&status->holes, NULL, &w->remarks);
    w->due_ms = next_time(m, began_ms, w->kind == WORKLIST_INCIDENTS ? INCIDENTS_MS : LIST_MS);
}

void browse_update(struct monitor *m, bool is_urgent)
{
    int64_t now_ms = is_urgent ? 0 : clock_mono_ms(m->clock);
    struct worklist *w = m->ui.work;

    if (!m->ui.shows_story)
        *m->story_id = '\0';
    if (*m->story_id && m->story_due_ms <= now_ms)
        update_story(m);
    if (w && w->due_ms <= (m->ui.shows_detail ? 0 : now_ms))
        update_list(m, w);
}

const char *browse_chosen_id(const struct monitor *m)
{
    const struct list_row *row = m->ui.work ? worklist_row(m->ui.work) : NULL;

    if (m->ui.shows_story)
        return m->story_id;
    return row ? row->id : "";
}

/* By itself, --order searches as it does without the screen. Returns NULL for other filters. */
static const char *searched_text(const struct selection *filters)
{
    for (enum selection_key key = 0; key < SELECT_KEYS; key++)
        if (key != SELECT_ORDER && selection_uses(filters, key))
            return NULL;
    return filters->values[SELECT_ORDER].count == 1 ? filters->values[SELECT_ORDER].items[0] : NULL;
}

void browse_filters(struct monitor *m, const struct selection *filters)
{
    const char *searched = searched_text(filters);
    LOCAL_STRBUF options = {0};
    enum worklist_kind kind;

    selection_add_options(filters, &options);
    if (searched)
        ui_open(&m->ui, worklist_new(WORKLIST_SEARCH, searched, NULL));
    else if (options.len > 0 && worklist_kind_of(filters, &kind))
        ui_open(&m->ui, worklist_new(kind, options.data + 1, filters));
}

static void search_from_tables(struct monitor *m)
{
    struct ui *ui = &m->ui;
    bool has_rows =
        ui->panel == PANEL_REFUSED ? ui->row_count > 0 : ui_chosen_line(ui, m->flow) != NULL;
    struct worklist *w;

    if (has_rows && ui->panel == PANEL_REFUSED)
        return;
    w = worklist_new(WORKLIST_SEARCH, ui->filter, NULL);
    update_list(m, w);
    if (has_rows && worklist_count(w) == 0) {
        worklist_close(w);
        return;
    }
    if (!has_rows)
        *ui->filter = '\0'; /* Escape would lead to an empty list */
    ui_open(ui, w);
}

void browse_search(struct monitor *m)
{
    struct worklist *refusals = m->ui.work;

    if (!refusals) {
        search_from_tables(m);
        return;
    }
    ui_open(&m->ui, worklist_new(WORKLIST_SEARCH, refusals->filter, NULL));
    worklist_narrow(refusals, ""); /* Escape would lead to an empty list */
}
