#include "monitor/screen/term.h"

#define NCURSES_WIDECHAR 1
#include <curses.h>
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include "base/base64.h"
#include "base/strbuf.h"
#include "base/terminal.h"
#include "monitor/screen/escape.h"
#include "monitor/screen/ui.h"

/* Declared here because <term.h> defines `lines`, `columns` and many other words as macros. */
struct term;
int setupterm(const char *name, int fd, int *status);
struct term *set_curterm(struct term *entry);
int del_curterm(struct term *entry);

#define COPY_MAX ((size_t)100000)

/* For a terminal that terminfo does not know, for instance because it is newer than the system:
 * today's terminals understand the control sequences of xterm. */
#define USUAL_TERM "xterm-256color"

#define MARK_PASTES   "\033[?2004h"
#define UNMARK_PASTES "\033[?2004l"

#define SEQUENCE_MS 200 /* for the rest of a key that a slow connection has split */

static bool has_color;
static struct sigaction suspension; /* what curses does for Ctrl+Z */

/* For the crash handler. */
static volatile sig_atomic_t is_guarded; /* the terminal must be restored */
static struct termios saved;

/* The background may be dark or white. The basic yellow, green and cyan cannot be read on white, so
 * text has these of the 256 colours, whose contrast is above 4 on both black and white. */
#define AMBER 130
#define GREEN 28
#define TEAL  31
#define OWN   (-1) /* the terminal's own colour */

/* No information is in the colour alone: each state also has a word and a symbol. */
static const struct look {
    short color;
    short basic_color; /* for a terminal without the 256 colours */
    short background;  /* with A_REVERSE, the colour of the letters */
    attr_t attributes;
} looks[STYLE_COUNT] = {
    [STYLE_TEXT] = {OWN, OWN, OWN, A_NORMAL},
    [STYLE_STRONG] = {OWN, OWN, OWN, A_BOLD},
    [STYLE_DIM] = {OWN, OWN, OWN, A_DIM},
    [STYLE_TITLE] = {COLOR_BLUE, COLOR_BLUE, OWN, A_BOLD},
    [STYLE_HEADING] = {OWN, OWN, OWN, A_DIM | A_BOLD},
    [STYLE_OK] = {GREEN, OWN, OWN, A_NORMAL},
    [STYLE_WARN] = {AMBER, COLOR_MAGENTA, OWN, A_BOLD},
    [STYLE_CRIT] = {COLOR_RED, COLOR_RED, OWN, A_BOLD},
    [STYLE_ERROR] = {COLOR_RED, COLOR_RED, OWN, A_NORMAL},
    [STYLE_UNKNOWN] = {OWN, OWN, OWN, A_BOLD},
    [STYLE_NOTE] = {COLOR_MAGENTA, COLOR_MAGENTA, OWN, A_NORMAL},
    [STYLE_CHART] = {TEAL, OWN, OWN, A_NORMAL},
    [STYLE_FRAME] = {OWN, OWN, OWN, A_DIM},
    [STYLE_KEY] = {TEAL, OWN, OWN, A_BOLD},
    [STYLE_CHOSEN] = {OWN, OWN, OWN, A_REVERSE},
    [STYLE_BADGE] = {OWN, OWN, OWN, A_REVERSE},
    [STYLE_BADGE_OK] = {COLOR_GREEN, COLOR_GREEN, COLOR_BLACK, A_REVERSE},
    [STYLE_BADGE_WARN] = {COLOR_YELLOW, COLOR_YELLOW, COLOR_BLACK, A_REVERSE},
    [STYLE_BADGE_CRIT] = {COLOR_RED, COLOR_RED, OWN, A_REVERSE | A_BOLD},
};

static const struct {
    int curses;
    int key;
} keys[] = {
    {KEY_UP, UI_KEY_UP},           {KEY_DOWN, UI_KEY_DOWN},           {KEY_PPAGE, UI_KEY_PAGE_UP},
    {KEY_NPAGE, UI_KEY_PAGE_DOWN}, {KEY_HOME, UI_KEY_HOME},           {KEY_END, UI_KEY_END},
    {KEY_BTAB, UI_KEY_BACK_TAB},   {KEY_BACKSPACE, UI_KEY_BACKSPACE}, {KEY_ENTER, UI_KEY_ENTER},
    {'\r', UI_KEY_ENTER},          {KEY_RESIZE, TERM_RESIZE},
};

/* curses prefers COLUMNS and LINES to the real size of the terminal, and would keep to them after a
 * resize. They are useful only if the terminal does not report its size, like a serial line. */
static void prefer_real_size(void)
{
    struct winsize size = {0};

    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) < 0 || size.ws_col == 0 || size.ws_row == 0)
        return;
    unsetenv("COLUMNS");
    unsetenv("LINES");
}

/* Chooses the terminfo entry: `name`, or USUAL_TERM if there is no such entry. Returns NULL for
 * "unknown", for a hardcopy terminal, and if USUAL_TERM is missing too. */
static const char *choose_name(const char *name)
{
    int status;

    if (setupterm(name, STDOUT_FILENO, &status) == OK)
        return name;
    if (status > 0 || strcmp(name, "unknown") == 0)
        return NULL;
    return setupterm(USUAL_TERM, STDOUT_FILENO, &status) == OK ? USUAL_TERM : NULL;
}

/* ---- a crash, and Ctrl+Z ---- */

static void send_from_handler(const char *text)
{
    if (write(STDOUT_FILENO, text, strlen(text)) < 0) {
        /* the terminal is gone: nothing to restore */
    }
}

/* Restores the terminal with async-signal-safe calls only. The bytes switch synchronized updates,
 * marked pastes and the mouse off, reset the attributes, leave the alternate screen and show the
 * cursor. */
static void on_crash(int signo)
{
    static const char restore[] =
        "\033[?2026l\033[?2004l\033[?1006l\033[?1000l\033[0m\033[?1049l\033[?25h\r\n";

    if (is_guarded) {
        is_guarded = 0;
        send_from_handler(restore);
        tcsetattr(STDIN_FILENO, TCSANOW, &saved);
    }
    raise(signo); /* SA_RESETHAND restored the default action, which ends the program */
}

/* The handler of curses gives the terminal to the shell, and returns after `fg`. It knows nothing
 * of marked pastes, which a shell either does not understand or switches off. */
static void on_suspend(int signo)
{
    int saved_errno = errno;

    send_from_handler(UNMARK_PASTES);
    suspension.sa_handler(signo);
    if (is_guarded)
        send_from_handler(MARK_PASTES);
    errno = saved_errno;
}

static void wrap_suspension(void)
{
    struct sigaction wrapped;

    sigaction(SIGTSTP, NULL, &suspension);
    if (suspension.sa_handler == SIG_IGN || suspension.sa_handler == SIG_DFL)
        return;
    wrapped = suspension;
    wrapped.sa_handler = on_suspend;
    sigaction(SIGTSTP, &wrapped, NULL);
}

/* ---- the screen ---- */

static void send(const char *text)
{
    fputs(text, terminal_raw_output());
    fflush(terminal_raw_output());
}

/* Switches to the full screen, with curses' defaults. Returns 0, or -1 with `e`. */
static int start_curses(struct err *e)
{
    static const int crashes[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT};
    const struct sigaction sa = {.sa_handler = on_crash,
                                 .sa_flags = (int)(SA_RESETHAND | SA_NODEFER)};
    const char *name = getenv("TERM");
    const char *entry;

    if (!isatty(STDOUT_FILENO) || !isatty(STDIN_FILENO))
        return err_set(e, ERR_RUNTIME, "%s is not a terminal",
                       isatty(STDOUT_FILENO) ? "standard input" : "standard output");
    if (!name || !name[0])
        return err_set(e, ERR_RUNTIME, "TERM is not set");
    prefer_real_size();
    entry = choose_name(name);
    if (!entry)
        return err_set(e, ERR_RUNTIME, "TERM=%.60s is unknown", name);
    if (!tigetstr("cup"))
        return err_set(e, ERR_RUNTIME, "TERM=%.60s cannot place the cursor", name);
    /* newterm reads the entry again, and would lose this copy. */
    del_curterm(set_curterm(NULL));
    tcgetattr(STDIN_FILENO, &saved); /* while `is_guarded`, a crash first restores this state */
    for (size_t i = 0; i < sizeof(crashes) / sizeof(crashes[0]); i++)
        sigaction(crashes[i], &sa, NULL);
    if (!newterm(entry, terminal_raw_output(), stdin))
        return err_set(e, ERR_RUNTIME, "TERM=%.60s cannot be used", name);
    is_guarded = 1;
    return 0;
}

/* Some descriptions of terminals call the keypad's digits function keys. escape.h reads them. */
static void forget_keypad(void)
{
    for (int letter = ESCAPE_KEYPAD_FIRST; letter <= ESCAPE_KEYPAD_LAST; letter++)
        define_key((char[]){'\033', 'O', (char)letter, '\0'}, 0);
}

static short color_of(const struct look *look)
{
    if (COLORS == 256) /* with more, the number would mean red, green and blue */
        return look->color;
    return look->basic_color;
}

int term_open(bool color, struct err *e)
{
    if (start_curses(e) < 0)
        return -1;
    cbreak();
    noecho();
    nonl();
    intrflush(stdscr, FALSE);
    keypad(stdscr, TRUE);
    forget_keypad();
    nodelay(stdscr, TRUE);
    set_escdelay(25);
    curs_set(0);
    leaveok(stdscr, TRUE); /* the cursor is hidden, so curses need not move it back */
    has_color = color && has_colors() && start_color() == OK;
    if (has_color)
        use_default_colors();
    for (int i = 0; has_color && i < STYLE_COUNT; i++)
        init_pair((short)(i + 1), color_of(&looks[i]), looks[i].background);
    wrap_suspension();
    send(MARK_PASTES);
    return 0;
}

void term_close(void)
{
    send(UNMARK_PASTES);
    endwin();
    is_guarded = 0;
}

struct rect term_size(void)
{
    return (struct rect){.width = COLS, .height = LINES};
}

static void put_cell(int x, int y, const struct cell *c)
{
    wchar_t text[2 + TEXT_MARKS] = {0};
    cchar_t wide;

    for (int i = 0; i <= TEXT_MARKS; i++)
        text[i] = (wchar_t)c->codes[i];
    setcchar(&wide, text, looks[c->style].attributes, (short)(has_color ? c->style + 1 : 0), NULL);
    mvadd_wch(y, x, &wide);
}

void term_draw(const struct screen *s, bool sync)
{
    for (int y = 0; y < s->height && y < LINES; y++) {
        for (int x = 0; x < s->width && x < COLS; x++) {
            if (screen_at(s, x, y)->width > 0) /* 0: the right half of a wide character */
                put_cell(x, y, screen_at(s, x, y));
        }
    }
    if (sync)
        send("\033[?2026h");
    refresh();
    if (sync)
        send("\033[?2026l");
}

void term_redraw(void)
{
    clear();
}

static int next_byte(void *, bool is_expected)
{
    int byte;

    timeout(is_expected ? SEQUENCE_MS : 0);
    byte = getch();
    timeout(0);
    if (byte == KEY_RESIZE) { /* it is no part of a key */
        ungetch(byte);
        return ESCAPE_NO_BYTE;
    }
    return byte == ERR ? ESCAPE_NO_BYTE : byte;
}

static void put_back(void *, int byte)
{
    ungetch(byte);
}

int term_key(void)
{
    static const struct escape_input input = {next_byte, put_back, NULL};
    int key = getch();

    if (key == UI_KEY_ESCAPE)
        return escape_read(&input);
    if (key == ERR)
        return TERM_NO_KEY;
    if (key == KEY_MOUSE) {
        MEVENT event;

        if (getmouse(&event) != OK)
            return TERM_NO_KEY;
        return event.bstate & BUTTON4_PRESSED   ? UI_KEY_UP
               : event.bstate & BUTTON5_PRESSED ? UI_KEY_DOWN
                                                : 0;
    }
    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
        if (keys[i].curses == key)
            return keys[i].key;
    }
    return key < 256 ? key : 0;
}

void term_mouse(bool on)
{
    mousemask(on ? BUTTON4_PRESSED | BUTTON5_PRESSED : 0, NULL);
}

/* Returns true if tmux has taken the text, for its paste buffer and the clipboard. */
static bool give_to_tmux(const char *bytes, size_t len)
{
    FILE *tmux = getenv("TMUX") ? popen("tmux load-buffer -w - 2>/dev/null", "we") : NULL;
    bool is_written = tmux && fwrite(bytes, 1, len, tmux) == len;

    return tmux && pclose(tmux) == 0 && is_written;
}

const char *term_copy(const char *bytes, size_t len)
{
    LOCAL_STRBUF out = {0};

    if (give_to_tmux(bytes, len))
        return "copied to tmux: its paste buffer, and the clipboard if the terminal allows it";
    strbuf_adds(&out, "\033]52;c;");
    base64_encode(&out, bytes, len < COPY_MAX ? len : COPY_MAX);
    strbuf_adds(&out, "\a");
    send(strbuf_text(&out));
    return len > COPY_MAX ? "the first 100,000 bytes were sent to the terminal; copying needs its "
                            "support for OSC 52"
                          : "sent to the terminal; copying needs its support for OSC 52";
}
