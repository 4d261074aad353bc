#pragma once

#include <stdint.h>

#include "base/strbuf.h"
#include "monitor/counts/flow_summary.h"
#include "monitor/health/figures.h"
#include "monitor/screen/dialog.h"
#include "monitor/screen/worklist.h"

/* What the user has chosen to see. Keys change it, paint shows it. Pure. */

/* The lists, in the order of the key Tab. The first two show lines; where something takes `is_log`,
 * that is false for PANEL_EVENTS and true for PANEL_LOGS. The others are tables. */
enum panel {
    PANEL_EVENTS,
    PANEL_LOGS,
    PANEL_REFUSED,
    PANEL_PARTITIONS,
    PANEL_TRACKERS,
    PANEL_ORDERS,   /* the statuses */
    PANEL_SERVICES, /* of a trace */
    PANEL_COUNT,
};

/* Keys beyond plain characters. */
enum ui_key {
    UI_KEY_TAB = '\t',
    UI_KEY_ENTER = '\n',
    UI_KEY_CLEAR_LINE = 21, /* Ctrl+U */
    UI_KEY_ESCAPE = 27,
    UI_KEY_BACKSPACE = 127,
    UI_KEY_UP = 0x110000,
    UI_KEY_DOWN,
    UI_KEY_PAGE_UP,
    UI_KEY_PAGE_DOWN,
    UI_KEY_HOME,
    UI_KEY_END,
    UI_KEY_BACK_TAB,
    UI_KEY_PASTE_BEGIN, /* the keys between these two are pasted text */
    UI_KEY_PASTE_END,
};

/* What a key makes the caller do. The value is the usual key. */
enum ui_action {
    UI_NOTHING,
    UI_QUIT = 'q',
    UI_REDRAW = 'r',
    UI_DETAIL = 'd',        /* read the chosen line and call ui_show_detail */
    UI_STORY = 'h',         /* search for the order of that line and call ui_show_story */
    UI_OPEN = UI_KEY_ENTER, /* call ui_open_row */
    UI_SEARCH = '/',        /* the filter is complete: search for its orders */
    UI_COPY = 'y',          /* put the chosen line on the clipboard */
    UI_SNAPSHOT = 'w',      /* write the screen to a file */
    UI_MOUSE = 'm',         /* turn the mouse wheel on or off */
    UI_SKIP_HISTORY = 'b',

    /* These seven ask for a preview, and for dialog_show. */
    UI_SEND = 'S',
    UI_DISMISS = 'D',
    UI_CLOSE = 'C',
    UI_NOTE = '+',
    UI_GIVE_UP = 'X',
    UI_RETRY = 'R',
    UI_PAUSE = 'P',          /* or resume */
    UI_OUTPUT = 'O',         /* show what the tracker and the producer have said */
    UI_PREVIEW = UI_KEY_TAB, /* see enum dialog_result for these two */
    UI_CONFIRM = UI_KEY_PASTE_END + 1,
    UI_STRAY_PASTE, /* say that the pasted text has no place to go */
};

#define UI_FILTER_MAX WORKLIST_FILTER_MAX

/* The position in a list. While a list of lines is frozen or has a cursor, it shows a copy of the
 * rows, to which no new ones come. */
struct ui_list {
    struct row *held; /* the copy, the newest first; NULL: the list follows the newest row */
    int held_count;
    uint64_t total; /* how many rows had come by then */
    int cursor;     /* the chosen row, counted from the first one; -1: none */
};

enum ui_sort { UI_SORT_NUMBER, UI_SORT_LAG, UI_SORT_RATE, UI_SORT_FAILED, UI_SORT_COUNT };

/* A page that covers the lists or the detail until a key closes it. */
enum ui_sheet { UI_SHEET_NONE, UI_SHEET_HELP, UI_SHEET_VERDICT };

struct ui_row_name {
    char text[ORDER_ID_SIZE];
};

struct ui {
    enum panel panel; /* the active list, which gets the keys */
    struct ui_list lists[PANEL_COUNT];
    bool is_trace; /* set by the caller: the layouts and the help are those of a trace */
    bool is_frozen;
    bool is_zoomed;
    enum ui_sheet sheet;
    int sheet_scroll;
    bool only_failures;
    enum ui_sort sort;
    char chosen[ORDER_ID_SIZE];  /* what the row of the cursor is about, in a table; "": unknown */
    int chosen_at;               /* where the cursor was then */
    char example[ORDER_ID_SIZE]; /* of the chosen cause: the order that was refused last */
    int row_count;               /* of the table */
    ARRAY(struct ui_row_name) shown; /* its rows in the last picture */
    struct worklist *work;           /* the open list, which covers the others; or NULL */
    bool is_typing;                  /* the user is entering the filter, or that of `work` */
    char filter[UI_FILTER_MAX];
    bool shows_detail;
    bool shows_story;       /* the detail is the story of an order */
    bool story_is_refused;  /* set by the caller: that order has an open refusal */
    bool story_is_retrying; /* likewise: it has a deferred record */
    struct strbuf detail;   /* lines of text */
    int detail_scroll;
    char notice[160]; /* shown until `notice_until_ms`, or until Escape sets that to 0 */
    int64_t notice_until_ms;

    bool can_act; /* set by the caller */
    bool is_pasting;
    struct dialog dialog;
    char outcome[200]; /* of the latest action, shown until `outcome_until_ms`; may be "" */
    int64_t outcome_until_ms;
    bool has_trouble; /* that outcome is a warning */
};

void ui_init(struct ui *ui);
void ui_release(struct ui *ui);

/* Handles one key, a character or an ui_key. `page` is how many rows a page key moves: paint_page.
 * Returns what the caller has to do. */
enum ui_action ui_press(struct ui *ui, const struct flow_summary *d, int key, int page);

/* The rows of a table change places while it is shown. This moves the cursor to where its row is;
 * if that has gone, or a key has moved the cursor, another row is chosen. */
void ui_keep_row(struct ui *ui, const struct figures *f);

/* Shows the lines, which are copied, until Escape. */
void ui_show_detail(struct ui *ui, const char *lines);

/* Shows the story of an order in the same way. Later calls update it as the search finds more. */
void ui_show_story(struct ui *ui, const char *lines);

/* Shows the list, and owns it from now on. */
void ui_open(struct ui *ui, struct worklist *w);

/* Opens the orders of the chosen status, cause, service or incident, after ui_keep_row. Returns
 * false if there is no such row, or if it has no list. */
bool ui_open_row(struct ui *ui, const struct figures *f);

/* Shows a notice until `until_ms`. */
[[gnu::format(printf, 3, 4)]] void ui_notice(struct ui *ui, int64_t until_ms, const char *fmt, ...);

/* What the rows of a table are about, in their order. Valid until the next line is counted. */
struct ui_table {
    int count;
    const void **rows; /* inbox_cause, figure_partition, figures, status_summary or service */
};
struct ui_table ui_table(const struct ui *ui, const struct figures *f, enum panel panel);
void ui_table_release(struct ui_table *t);

/* The row under the cursor, or the first one; NULL if there is none. */
const void *ui_table_chosen(const struct ui *ui, const struct ui_table *t);

/* The cause under the cursor if the table of causes is in front, and that row is about retrying
 * orders. Otherwise NULL. Valid as long as the figures. */
const struct retrying_cause *ui_chosen_retrying(const struct ui *ui, const struct figures *f);

/* False for the trackers if there is only one, and for the orders if they are not followed. Only a
 * trace has the services. */
bool ui_has_list(const struct flow_summary *d, enum panel panel);

/* The id of the chosen event or order, as ui_keep_row has found it; of a status, the order that
 * waits longest; of a service, see service_example; of a cause, its latest order. Returns
 * false if there is none, or another list is active. */
bool ui_chosen_order(const struct ui *ui, const struct flow_summary *d, char id[ORDER_ID_SIZE]);

/* Fills `rows` with the rows to show, newest first, at most `height`, and `chosen` with the index
 * of the chosen one, or -1. Returns their number. */
int ui_rows(const struct ui *ui, const struct flow_summary *d, bool is_log, const struct row **rows,
            int height, int *chosen);

/* The chosen line, or the newest one shown if none is chosen; NULL if the list is empty or a table.
 */
const struct row *ui_chosen_line(const struct ui *ui, const struct flow_summary *d);
