/* The bar of keys in the last row. Each key has a row in key_bar, which says when the bar shows it.
 * What a key does is in ui.c, and panel_help.c explains it. */

#include "monitor/screen/panel.h"

#include <stdint.h>
#include <string.h>

/* When the bar shows a key. */
enum {
    /* What the screen shows. */
    ON_LISTS = 1 << 0,
    ON_WORKLIST = 1 << 1, /* a list that a key has opened */
    ON_WAITING = 1 << 2,  /* the page that waits for files */
    ON_DETAIL = 1 << 3,
    ON_STORY = 1 << 4,
    ON_HELP = 1 << 5,
    ON_ROWS = ON_LISTS | ON_WORKLIST,
    ON_PAGE = ON_DETAIL | ON_STORY | ON_HELP,

    /* The user is entering a filter. */
    ON_FILTER = 1 << 6,
    FILTER_SEARCHES = 1 << 7, /* it also searches for orders */
    ONLY_FILTER = 1 << 8,     /* or it does not */

    /* A dialog is open. */
    IN_DIALOG = 1 << 9,
    CAN_GO_ON = 1 << 10,
    OUTDATED = 1 << 11,
    DOUBTFUL = 1 << 12,
    AWAITS_YES = 1 << 13,

    /* What the user can do with the rows. */
    SORTS = 1 << 14,
    DETAILS = 1 << 15,   /* Enter leads to orders, so another key has the details */
    MARKS = 1 << 16,     /* refusals can be marked */
    ACTS = 1 << 17,      /* refusals are shown, and the screen can act */
    READ_ONLY = 1 << 18, /* or it cannot */
    ONE_ORDER = 1 << 19, /* an order is shown, and the screen can act */

    /* The rest holds only on the lists. */
    RUNNING = 1 << 20,
    FROZEN = 1 << 21,
    HELD = 1 << 22,         /* the active list is neither frozen nor follows the newest row */
    READING = 1 << 23,      /* the monitor reads history */
    SEVERAL = 1 << 24,      /* there are several trackers */
    HAS_STATUSES = 1 << 25, /* orders have a life cycle */
    TRACE = 1 << 26,        /* the journal is that of a trace */
    INCIDENT = 1 << 27,     /* one goes on */
    NO_INCIDENT = 1 << 28,
    REFUSALS = 1 << 29, /* some are open, and another list is active */
    NO_REFUSALS = 1 << 30,
};

/* An enum has no room for these. */
#define RETRYING           (UINT64_C(1) << 31) /* an order or a cause is, and the screen can act */
#define RETRYING_READ_ONLY (UINT64_C(1) << 32) /* or it cannot */
#define TRACKER_RUNS       (UINT64_C(1) << 33) /* the screen can pause it */
#define TRACKER_PAUSED     (UINT64_C(1) << 34) /* or resume it */
#define UNFINISHED         (UINT64_C(1) << 35) /* the dialog closes an order with such events */
#define DURATION           (UINT64_C(1) << 36) /* the dialog pauses or resumes */
#define ONLY_RETRYING      (UINT64_C(1) << 37) /* the inbox has retrying orders, and no refusal */

/* The bar shows as many keys as fit, the most important first. */
static const struct {
    const char *key;
    const char *label;
    uint64_t when; /* any of the values above */
} key_bar[] = {
    {"Ctrl+C", "Quit", ON_FILTER},
    {"Enter", "Find orders, and keep the filter", FILTER_SEARCHES},
    {"Enter", "Keep the filter", ONLY_FILTER},
    {"Esc", "Clear it", ON_FILTER},
    {"y", "Yes", AWAITS_YES},
    {"Enter", "Go on", CAN_GO_ON},
    {"Esc", "Cancel", IN_DIALOG},
    {"Shift+Tab", "Doubtful in or out", DOUBTFUL},
    {"Tab", "With or without the outdated records", OUTDATED},
    {"Tab", "Refund, or only close", UNFINISHED},
    {"Tab", "Another duration", DURATION},
    {"q", "Quit", ON_ROWS | ON_WAITING | ON_PAGE},
    {"Esc", "Back", ON_PAGE | ON_WORKLIST},
    {"r", "Retry now", ON_WAITING},
    {"?", "Help", ON_ROWS | ON_WAITING | ON_PAGE},
    {"Space", "Mark", MARKS},
    {"S", "Send again", ACTS},
    {"D", "Dismiss", ACTS},
    {"X", "Give up", RETRYING},
    {"R", "Retry now", RETRYING},
    {"C", "Close/refund", ONE_ORDER},
    {"+", "Note", ONE_ORDER},
    {"S", "Send (needs --act)", READ_ONLY},
    {"X", "Give up (needs --act)", RETRYING_READ_ONLY},
    {"P", "Resume tracker", TRACKER_PAUSED},
    {"j k", "Scroll", ON_PAGE},
    {"b", "Skip history", READING},
    {"Space", "Unfreeze", FROZEN},
    {"G", "Follow", HELD},
    {"/", "Search", ON_LISTS},
    {"Enter", "Open", ON_ROWS},
    {"d", "Details", DETAILS},
    {"o", "Sort", SORTS},
    {"/", "Search", ON_WORKLIST},
    {"x", "Refused", REFUSALS},
    {"x", "Retrying", ONLY_RETRYING},
    {"P", "Pause tracker", TRACKER_RUNS},
    {"h", "This order", ON_LISTS | ON_DETAIL},
    {"i", "Incidents", INCIDENT},
    {"s", "Services", TRACE},
    {"v", "Orders", HAS_STATUSES},
    {"x", "Refused", NO_REFUSALS | ON_WORKLIST},
    {"a", "Verdict", ON_LISTS},
    {"i", "Incidents", NO_INCIDENT},
    {"f", "Only refused", ON_LISTS},
    {"Space", "Freeze", RUNNING},
    {"Tab", "List", ON_LISTS},
    {"t", "Trackers", SEVERAL},
    {"n N", "Next", ON_DETAIL | ON_STORY},
    {"z", "Zoom", ON_LISTS},
    {"w", "Write", ON_LISTS | ON_PAGE},
    {"y", "Copy", ON_ROWS | ON_DETAIL | ON_STORY},
    {"r", "Redraw", ON_LISTS},
    {"m", "Mouse", ON_LISTS},
};

#define KEYS (sizeof(key_bar) / sizeof(key_bar[0]))

static uint64_t in_dialog(const struct dialog *d)
{
    uint64_t now = IN_DIALOG;

    if (d->step == DIALOG_ARMED)
        now |= AWAITS_YES;
    if (d->step == DIALOG_NOTE && d->question.len > 0)
        now |= CAN_GO_ON;
    if (d->step == DIALOG_NOTE && d->has_outdated)
        now |= OUTDATED;
    if (d->step == DIALOG_NOTE && d->doubts)
        now |= DOUBTFUL;
    if (d->step == DIALOG_NOTE && d->has_unfinished)
        now |= UNFINISHED;
    if (d->step == DIALOG_NOTE && action_is_about_pause(d->kind))
        now |= DURATION;
    return now;
}

static uint64_t with_refusals(const struct ui *ui)
{
    return ui->can_act ? ACTS : READ_ONLY;
}

static uint64_t with_retrying(const struct ui *ui)
{
    return ui->can_act ? RETRYING : RETRYING_READ_ONLY;
}

static uint64_t in_worklist(const struct ui *ui)
{
    const struct list_row *row = worklist_row(ui->work);
    bool lists_refusals = ui->work->kind == WORKLIST_REFUSALS;
    uint64_t now = ON_WORKLIST;

    if (*worklist_sort_name(ui->work))
        now |= SORTS;
    if (lists_refusals || (row && row->refusal))
        now |= with_refusals(ui);
    if (lists_refusals && ui->can_act)
        now |= MARKS;
    if (row && row->retrying)
        now |= with_retrying(ui);
    return now;
}

static uint64_t in_story(const struct ui *ui)
{
    uint64_t now = ON_STORY;

    if (ui->can_act)
        now |= ONE_ORDER;
    if (ui->story_is_refused)
        now |= with_refusals(ui);
    if (ui->story_is_retrying)
        now |= with_retrying(ui);
    return now;
}

static uint64_t with_inbox(const struct view *v)
{
    const struct inbox *inbox = v->figures->inbox;
    bool is_active = v->ui->panel == PANEL_REFUSED;

    if (!inbox)
        return NO_REFUSALS;
    if (inbox->entry_count > 0)
        return is_active ? NO_REFUSALS : REFUSALS;
    if (inbox->retrying.causes.count > 0)
        return is_active ? 0 : ONLY_RETRYING;
    return NO_REFUSALS;
}

static bool has_incident(const struct figures *f)
{
    for (size_t i = 0; f->incidents && i < f->incidents->all.count; i++)
        if (f->incidents->all.items[i].state == INCIDENT_ONGOING)
            return true;
    return false;
}

/* What the shop has to show decides which keys lead anywhere. */
static uint64_t in_shop(const struct view *v)
{
    const struct figures *f = v->figures;
    uint64_t now = 0;

    now |= has_incident(f) ? INCIDENT : NO_INCIDENT;
    now |= with_inbox(v);
    if (v->ui->is_trace)
        now |= TRACE;
    if (f->tracker_count > 1)
        now |= SEVERAL;
    if (f->order_summary && f->order_summary->shown_count > 1)
        now |= HAS_STATUSES;
    if (f->flow->history.is_reading)
        now |= READING;
    if (ui_chosen_retrying(v->ui, f))
        now |= with_retrying(v->ui);
    if (v->ui->can_act && !v->ui->is_trace)
        now |= figures_any_pause(f) ? TRACKER_PAUSED : TRACKER_RUNS;
    return now;
}

static uint64_t in_active_list(const struct ui *ui)
{
    uint64_t now = ON_LISTS;

    if (ui->panel == PANEL_PARTITIONS)
        now |= SORTS;
    if (ui->panel == PANEL_REFUSED || ui->panel == PANEL_SERVICES)
        now |= DETAILS;
    if (ui->is_frozen)
        return now | FROZEN;
    if (ui->lists[ui->panel].held)
        now |= HELD;
    return now | RUNNING;
}

/* Returns the conditions of key_bar that hold now. What lies on top of the lists comes first. */
static uint64_t situation_of(const struct view *v)
{
    const struct ui *ui = v->ui;

    if (ui->dialog.step != DIALOG_CLOSED)
        return in_dialog(&ui->dialog);
    if (ui->is_typing && (ui->work ? worklist_count(ui->work) > 0 : ui->panel == PANEL_LOGS))
        return ON_FILTER | ONLY_FILTER;
    if (ui->is_typing)
        return ON_FILTER | FILTER_SEARCHES;
    if (ui->sheet)
        return ON_HELP;
    if (ui->shows_story)
        return in_story(ui);
    if (ui->shows_detail)
        return ON_DETAIL;
    if (v->figures->state == FLOW_WAITING)
        return ON_WAITING;
    if (ui->work)
        return in_worklist(ui);
    return in_active_list(ui) | in_shop(v);
}

void panel_key_bar(struct screen *s, const struct view *v)
{
    uint64_t now = situation_of(v);
    int y = s->height - 1;
    int x = 1;

    for (size_t i = 0; i < KEYS; i++) {
        const char *label = key_bar[i].label;
        int width = (int)(strlen(key_bar[i].key) + 1 + strlen(label));

        if (!(key_bar[i].when & now))
            continue;
        if (x + width > s->width)
            break;
        screen_put(s, x, y, s->width - x, STYLE_KEY, key_bar[i].key);
        screen_put(s, x + width - (int)strlen(label), y, s->width - x, STYLE_DIM, label);
        x += width + 2;
    }
    if (x == 1) /* not even the first key fits */
        screen_put(s, 0, y, s->width, STYLE_KEY, "q");
}
