#include "monitor/control/screen_loop.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include "actions/one_group.h"
#include "base/disk.h"
#include "base/shell_word.h"
#include "base/stop.h"
#include "monitor/control/browse.h"
#include "monitor/health/health.h"
#include "monitor/screen/describe.h"
#include "monitor/screen/paint.h"
#include "monitor/screen/term.h"
#include "monitor/control/operate.h"
#include "text/format.h"

#define KEY_MS    25   /* shortest time between two frames when keys are pressed */
#define IDLE_MS   1000 /* longest time between two frames: the screen shows a clock */
#define BUSY_MS   500  /* after a key, another one is likely, so no list is asked for again */
#define SPEED_MS  500  /* shortest time over which the reading speed is measured */
#define FIRST_MS  100  /* longest wait for data before the first frame */
#define NOTICE_MS 30000
#define SHORT_MS  5000 /* for notices that answer a key */

#define HINT_ID_MAX 40 /* a longer id might be cut off in a notice */

/* A y confirms only after a quiet time since the question was drawn, and before another one. */
#define ARM_MS   300
#define ALONE_MS 50

#define PASTE_MS 2000 /* without input, a paste has ended even if its end was lost */

/* A smaller window cannot show what is confirmed. */
#define DIALOG_WIDTH  40
#define DIALOG_HEIGHT 10

/* The state of the loop: mostly what decides when to draw again. */
struct loop {
    const struct screen_options *options;
    int64_t drawn_ms;           /* when the last frame was drawn; monotonic */
    uint64_t rows;              /* lines counted by then */
    int64_t stored_ms;          /* the time as of which the store had the journals then */
    size_t holes;               /* in the history, that were reported */
    int left_out;               /* journals reported as left out */
    int wait_ms;                /* until the next poll of the files; 0: new lines are waiting */
    bool has_key;               /* a key was pressed since the last frame */
    bool has_mouse;             /* the mouse wheel moves the cursor */
    int64_t frames;             /* drawn so far */
    int64_t answered_ms;        /* when the first frame after the latest key was drawn; monotonic */
    struct operator_desk *desk; /* NULL: the screen is read-only */
};

/* Measures how fast the part of the journal is read whose progress the screen shows. */
static void measure_reading(struct monitor *m)
{
    int64_t now = clock_mono_ms(m->clock);
    int64_t position = m->figures.read_bytes;

    if (now - m->measured_ms < SPEED_MS)
        return;
    m->view.read_rate = 0;
    if (m->measured_ms && position > m->measured_bytes)
        m->view.read_rate =
            (double)(position - m->measured_bytes) * 1000 / (double)(now - m->measured_ms);
    m->measured_ms = now;
    m->measured_bytes = position;
}

/* ---- the loop's steps ---- */

/* How many lines have come so far. */
static uint64_t count_rows(const struct monitor *m)
{
    return recent_lines_ring(m->flow, false)->total + recent_lines_ring(m->flow, true)->total;
}

static int64_t stored_ms_of(const struct monitor *m)
{
    return store_status(m->store)->completeness.as_of_ms;
}

static void draw(struct monitor *m, struct loop *l)
{
    struct screen s = {0};
    struct rect size = term_size();

    monitor_take(m);
    browse_update(m, l->has_key || clock_mono_ms(m->clock) - l->answered_ms < BUSY_MS);
    measure_reading(m);
    ui_keep_row(&m->ui, &m->figures);
    screen_init(&s, size.width, size.height, m->ascii);
    paint(&s, &m->view);
    term_draw(&s, l->options->sync);
    screen_release(&s);
    l->drawn_ms = clock_mono_ms(m->clock);
    l->rows = count_rows(m);
    l->stored_ms = stored_ms_of(m);
    l->answered_ms = l->has_key ? l->drawn_ms : l->answered_ms;
    l->has_key = false;
    l->frames++;
}

static bool is_due(const struct monitor *m, const struct loop *l)
{
    int64_t since = clock_mono_ms(m->clock) - l->drawn_ms;
    bool is_new = l->rows != count_rows(m) || l->stored_ms != stored_ms_of(m);

    if (l->frames == 0) /* avoids an empty first frame */
        return l->wait_ms > 0 || clock_mono_ms(m->clock) - m->started_ms >= FIRST_MS;
    if (since >= IDLE_MS)
        return true;
    return (l->has_key && since >= KEY_MS) || (is_new && since >= m->cfg->monitor.ui_update_ms);
}

/* Shows a notice until `until` if the journal was rotated or truncated since the last call. */
static void notice_file(struct monitor *m, struct follow *t, int64_t until)
{
    const struct reader *r = &t->flow->events_reader;
    bool is_truncated = r->truncations > t->truncations_noticed;

    if (is_truncated || r->rotations > t->rotations_noticed)
        ui_notice(&m->ui, until, "%s %.80s %s   [Esc] dismisses",
                  format_time(until - NOTICE_MS, clock_utc_offset(until)).text, r->path,
                  is_truncated ? "truncated; it is read from its start"
                               : "rotated; the old file was read to its end");
    t->rotations_noticed = r->rotations;
    t->truncations_noticed = r->truncations;
}

static void notice_files(struct monitor *m, struct loop *l)
{
    int64_t until = clock_wall_ms(m->clock) + NOTICE_MS;
    const struct holes *holes = &store_status(m->store)->holes;

    if (holes->texts.count > l->holes)
        ui_notice(&m->ui, until, "monitor: %s   [Esc] dismisses", holes->texts.items[0]);
    l->holes = holes->texts.count;
    for (int i = 0; i < m->trackers.count; i++)
        notice_file(m, m->trackers.items[i], until);
    if (m->trackers.found.left_out > l->left_out)
        ui_notice(&m->ui, until, "%d journals beyond the first %d are left out   [Esc] dismisses",
                  m->trackers.found.left_out, JOURNALS_MAX);
    l->left_out = m->trackers.found.left_out;
}

/* ---- actions ---- */

/* Reads the chosen line; or, in a table, describes the chosen row and reads the line that is its
 * example. Returns true if there is a line; it may be gone, then `line` stays empty. */
static bool read_chosen(const struct monitor *m, struct strbuf *description, struct strbuf *line)
{
    const struct place *place = describe_chosen(&m->view, description);

    if (place) {
        const struct follow *f = m->trackers.items[place->tracker];

        tail_read_at(place->is_log ? f->log : f->events, place->file, place->offset, place->len,
                     line);
    }
    return place != NULL;
}

static void show_detail(struct monitor *m)
{
    LOCAL_STRBUF line = {0};
    LOCAL_STRBUF lines = {0};
    bool has_line = read_chosen(m, &lines, &line);

    browse_add_refusal(m, &lines);
    if (line.len) {
        if (lines.len)
            strbuf_addc(&lines, '\n');
        detail_lines(strbuf_text(&line), line.len, &lines);
    }
    if (lines.len)
        ui_show_detail(&m->ui, strbuf_text(&lines));
    else
        ui_notice(&m->ui, clock_wall_ms(m->clock) + SHORT_MS,
                  has_line ? "that line is no longer there" : "this list is empty");
}

/* Writes the id of the order that is chosen. Returns why there is none, or NULL. */
static const char *find_chosen_order(const struct monitor *m, char id[ORDER_ID_SIZE])
{
    LOCAL_STRBUF line = {0};
    LOCAL_STRBUF description = {0};
    bool has_row = read_chosen(m, &description, &line) || description.len;
    struct journal_line parsed;

    if (!line.len && ui_chosen_order(&m->ui, m->flow, id)) /* it may be in a rotated file */
        return NULL;
    if (has_row)
        return journal_line_parse(&parsed, strbuf_text(&line), line.len) == 0 &&
                       (parsed.kind == JOURNAL_MESSAGE || parsed.is_deferred) &&
                       journal_line_id(&parsed, id)
                   ? NULL
                   : "this row belongs to no order";
    if (m->ui.work)
        return worklist_row(m->ui.work) ? "this row belongs to no order" : "this list is empty";
    order_id_copy(id, m->ui.filter); /* no row has it, but perhaps an older journal */
    return *id ? NULL : "this list is empty";
}

static void show_story(struct monitor *m)
{
    const char *why_not = find_chosen_order(m, m->story_id);

    m->story_due_ms = 0;
    m->ui.story_is_refused = m->ui.story_is_retrying = false;
    if (why_not)
        *m->story_id = '\0';
    if (!why_not || m->ui.shows_detail)
        ui_show_story(&m->ui, why_not ? why_not : "");
    else
        ui_notice(&m->ui, clock_wall_ms(m->clock) + SHORT_MS, "%s", why_not);
}

static void copy_chosen(struct monitor *m)
{
    LOCAL_STRBUF line = {0};
    LOCAL_STRBUF description = {0};
    const struct strbuf *what = &description;

    read_chosen(m, &description, &line);
    if (line.len && !description.len && !m->ui.shows_story)
        what = &line;
    else if (m->ui.shows_detail)
        what = &m->ui.detail;
    else if (m->ui.work)
        worklist_copy(m->ui.work, &m->figures, &description);
    ui_notice(&m->ui, clock_wall_ms(m->clock) + SHORT_MS, "%s",
              what->len ? term_copy(what->data, what->len) : "there is nothing to copy");
}

/* Writes the screen to a new file in the working directory; never replaces a file. */
static void write_snapshot(struct monitor *m)
{
    LOCAL_STRBUF text = {0};
    char name[64];
    int64_t now_ms = clock_wall_ms(m->clock);
    int64_t until = now_ms + SHORT_MS;
    time_t now = (time_t)(now_ms / 1000);
    struct tm local;
    struct rect size = term_size();
    int fd;

    monitor_screen_text(m, size.width, size.height, &text);
    localtime_r(&now, &local);
    strftime(name, sizeof(name), "monitor-%Y%m%d-%H%M%S.txt", &local);
    fd = open(name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, FILE_MODE);
    if (fd < 0 || disk_write(fd, text.data, text.len) < text.len)
        ui_notice(&m->ui, until, "%s: %s", name, strerror(errno));
    else
        ui_notice(&m->ui, until, "wrote %s", name);
    if (fd >= 0)
        close(fd);
}

/* The hint has the chosen id, so that the user need not search for the order again. */
static void say_how_to_act(struct monitor *m)
{
    const char *id = browse_chosen_id(m);
    LOCAL_STRBUF options = {0};
    struct err e = {0};

    if (one_group_check(&m->trackers.found, &e) < 0) {
        ui_notice(&m->ui, clock_wall_ms(m->clock) + SHORT_MS, "read-only: %s", e.text);
        return;
    }
    strbuf_adds(&options, "--act");
    if (*id && strlen(id) <= HINT_ID_MAX) {
        strbuf_adds(&options, " --order ");
        shell_word_add(&options, id);
    }
    if (m->trackers.since_ms)
        strbuf_adds(&options, " and without --since");
    ui_notice(&m->ui, clock_wall_ms(m->clock) + SHORT_MS,
              "read-only: quit, and start the monitor with %s", options.data);
}

static bool act(struct monitor *m, struct loop *l, enum ui_action action)
{
    if (action == UI_NOTHING && !(m->ui.work && m->ui.work->due_ms == 0))
        return true;
    monitor_catch_up(m);
    monitor_take(m); /* the figures are valid only until the next line is counted */
    /* The story is that of the row that was last shown, even if this has left the list. */
    if (action != UI_STORY || m->ui.lists[m->ui.panel].cursor != m->ui.chosen_at)
        ui_keep_row(&m->ui, &m->figures);
    switch (action) {
    case UI_NOTHING:
        break;
    case UI_QUIT:
        return l->desk && !operate_may_quit(l->desk);
    case UI_SEND:
    case UI_DISMISS:
    case UI_CLOSE:
    case UI_NOTE:
    case UI_GIVE_UP:
    case UI_RETRY:
    case UI_PAUSE:
    case UI_OUTPUT:
    case UI_PREVIEW:
    case UI_CONFIRM:
        if (l->desk)
            operate_act(l->desk, action);
        else
            say_how_to_act(m);
        break;
    case UI_STRAY_PASTE:
        ui_notice(&m->ui, clock_wall_ms(m->clock) + SHORT_MS,
                  "pasted text is not treated as keys; to search for it, press [/] first");
        break;
    case UI_REDRAW:
        term_redraw();
        break;
    case UI_DETAIL:
        show_detail(m);
        break;
    case UI_STORY:
        show_story(m);
        break;
    case UI_OPEN:
        if (!ui_open_row(&m->ui, &m->figures))
            ui_notice(&m->ui, clock_wall_ms(m->clock) + SHORT_MS, "there are no orders to list");
        break;
    case UI_SEARCH:
        browse_search(m);
        break;
    case UI_COPY:
        copy_chosen(m);
        break;
    case UI_SNAPSHOT:
        write_snapshot(m);
        break;
    case UI_SKIP_HISTORY:
        trackers_skip_history(&m->trackers);
        break;
    case UI_MOUSE:
        l->has_mouse = !l->has_mouse;
        term_mouse(l->has_mouse);
        ui_notice(&m->ui, clock_wall_ms(m->clock) + SHORT_MS,
                  l->has_mouse
                      ? "the mouse wheel moves the cursor; [m] gives it back to the terminal"
                      : "the terminal handles the mouse again");
        break;
    }
    browse_update(m, true); /* the next key may be about a row of the new list */
    return true;
}

/* Call it when no input is waiting. Only time tells a person's y from one in pasted text, since not
 * every terminal marks a paste. */
static void notice_quiet(struct monitor *m, struct loop *l)
{
    int64_t quiet_ms = l->has_key ? 0 : clock_mono_ms(m->clock) - l->answered_ms;
    struct rect size = term_size();

    if (quiet_ms >= PASTE_MS)
        m->ui.is_pasting = false;
    if (m->ui.dialog.step != DIALOG_QUESTION || quiet_ms < ARM_MS)
        return;
    if (size.width >= DIALOG_WIDTH && size.height >= DIALOG_HEIGHT)
        dialog_arm(&m->ui.dialog);
    else
        dialog_return(&m->ui.dialog, "the window is too small");
    l->has_key = true;
}

/* False also if the terminal has gone, or a signal has come. */
static bool is_key_alone(void)
{
    struct pollfd in = {.fd = STDIN_FILENO, .events = POLLIN};

    return poll(&in, 1, ALONE_MS) == 0 && stop_count() == 0;
}

static bool take_keys(struct monitor *m, struct loop *l)
{
    int key;

    if (m->ui.notice_until_ms <= clock_wall_ms(m->clock))
        m->ui.notice_until_ms = 0; /* expired: Escape has no notice to dismiss */
    if (m->ui.outcome_until_ms <= clock_wall_ms(m->clock))
        m->ui.outcome_until_ms = 0;
    while ((key = term_key()) != TERM_NO_KEY) {
        struct rect size = term_size();
        int page = paint_page(size.width, size.height, &m->ui);

        l->has_key = true;
        if (key == TERM_RESIZE || (m->ui.dialog.step == DIALOG_ARMED && !is_key_alone()))
            dialog_return(&m->ui.dialog, NULL);
        if (key == TERM_RESIZE)
            term_redraw();
        else if (!act(m, l, ui_press(&m->ui, m->flow, key, page)))
            return false;
        paint_limit_detail(size.width, size.height, m->ascii, &m->view, &m->ui);
    }
    notice_quiet(m, l);
    return true;
}

/* Waits for a key for at most `timeout_ms`. Returns false when the terminal is gone. */
static bool wait_for_input(int timeout_ms)
{
    struct pollfd in = {.fd = STDIN_FILENO, .events = POLLIN};
    int waiting = 0;
    int n = poll(&in, 1, timeout_ms);

    if (n <= 0)
        return n == 0 || errno == EINTR;
    if (in.revents & (POLLHUP | POLLERR | POLLNVAL))
        return false;
    return ioctl(STDIN_FILENO, FIONREAD, &waiting) == 0 && waiting > 0;
}

int screen_loop_run(struct monitor *m, struct operator_desk *desk,
                    const struct screen_options *options)
{
    struct loop loop = {.options = options, .desk = desk};

    while (stop_count() == 0) {
        if (!wait_for_input(loop.wait_ms) || !take_keys(m, &loop))
            break;
        loop.wait_ms = monitor_poll(m);
        m->flow = trackers_flow(&m->trackers);
        notice_files(m, &loop);
        if (desk)
            operate_poll(desk);
        monitor_notify(m);
        if (!is_due(m, &loop)) {
            loop.wait_ms = loop.has_key ? MIN(loop.wait_ms, KEY_MS) : loop.wait_ms;
            continue;
        }
        draw(m, &loop);
        if (options->frames && loop.frames >= options->frames)
            break;
    }
    return stop_exit_status();
}
