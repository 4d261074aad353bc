#include "tracker/view/view.h"

#include <ctype.h>
#include <string.h>
#include <sys/ioctl.h>

#include "base/outlet.h"
#include "base/time_units.h"
#include "base/utf8.h"
#include "record/letters/fault.h"
#include "record/log/log_event.h"
#include "text/format.h"
#include "text/paragraph.h"
#include "text/plural.h"

#define USUAL_WIDTH  80
#define FORGOTTEN_MS (10 * MINUTE_MS) /* a failure that was away for so long is news again */

/* ---- writing ---- */

int view_width(const struct view *v)
{
    struct winsize size;

    if (ioctl(v->fd, TIOCGWINSZ, &size) < 0 || size.ws_col == 0)
        return USUAL_WIDTH;
    return size.ws_col;
}

void view_write(struct view *v, const struct strbuf *lines)
{
    outlet_write(v->fd, lines->data, lines->len);
}

static void add_headline(const struct view *v, enum log_level level, const char *text,
                         struct strbuf *out)
{
    static const char *const colors[] = {[LOG_WARN] = "\033[1;33m", [LOG_ERROR] = "\033[1;31m"};
    int64_t wall_ms = clock_wall_ms(v->clock);
    size_t column = strlen("21:07:13  ");

    strbuf_addf(out, "%s  ", format_time(wall_ms, clock_utc_offset(wall_ms)).text);
    if (level >= LOG_WARN) {
        strbuf_addf(out, "%s%-5s%s  ", v->has_colors ? colors[level] : "", log_level_names[level],
                    v->has_colors ? "\033[0m" : "");
        column += strlen("ERROR  ");
    }
    paragraph_add(out, text, (int)column, view_width(v));
}

static void add_indented(const struct view *v, const char *text, struct strbuf *out)
{
    strbuf_adds(out, PARAGRAPH_INDENT);
    paragraph_add(out, text, (int)strlen(PARAGRAPH_INDENT), view_width(v));
}

/* The log has remedies as clauses. A capital or a full stop would spoil a command or a setting. */
static void add_remedy(const struct view *v, const char *remedy, struct strbuf *out)
{
    size_t word = strspn(remedy, "abcdefghijklmnopqrstuvwxyz");
    bool is_prose = word > 0 && remedy[word] == ' ' && !strchr(remedy, '-');
    LOCAL_STRBUF text = {0};

    strbuf_adds(&text, remedy);
    if (is_prose) {
        text.data[0] = (char)toupper((unsigned char)*remedy);
        strbuf_addc(&text, '.');
    }
    add_indented(v, strbuf_text(&text), out);
}

void view_say(struct view *v, enum log_level level, const char *text)
{
    LOCAL_STRBUF out = {0};

    add_headline(v, level, text, &out);
    view_write(v, &out);
}

void view_say_plain(struct view *v, const char *text)
{
    LOCAL_STRBUF out = {0};

    paragraph_add(&out, text, 0, view_width(v));
    view_write(v, &out);
}

void view_say_more(struct view *v, const char *text)
{
    LOCAL_STRBUF out = {0};

    add_indented(v, text, &out);
    view_write(v, &out);
}

/* ---- news ---- */

/* Returns the trouble with this hash, or else the place that was not used for the longest time. */
static struct view_trouble *find_trouble(struct view_ledger *l, uint64_t hash)
{
    struct view_trouble *oldest = l->troubles;

    for (struct view_trouble *t = l->troubles; t < l->troubles + VIEW_TROUBLES; t++) {
        if (t->one && t->hash == hash)
            return t;
        if (t->seen_ms < oldest->seen_ms)
            oldest = t;
    }
    return oldest;
}

/* The count of a trouble that loses its place goes to the new one. */
static void begin_trouble(struct view_trouble *t, const struct view_report *r, int64_t now_ms)
{
    *t = (struct view_trouble){.level = r->level,
                               .one = r->one,
                               .many = r->many,
                               .end = r->end,
                               .hash = fault_of_error(r->cause),
                               .has_others = t->count > 0,
                               .count = t->count,
                               .since_ms = now_ms};
}

static void keep_cause(struct view_trouble *t, const char *cause)
{
    size_t len = strlen(cause);
    LOCAL_STRBUF cut = {0};

    if (printable_add_marked(&cut, cause, len, sizeof(t->cause) - sizeof(CUT_MARK)) < len)
        strbuf_adds(&cut, CUT_MARK);
    t->has_others |= t->count > 0 && strcmp(t->cause, strbuf_text(&cut)) != 0;
    utf8_copy(t->cause, sizeof(t->cause), strbuf_text(&cut));
}

bool view_report(struct view *v, const struct view_report *r)
{
    struct view_ledger *l = &v->ledgers[r->subject];
    uint64_t hash = fault_of_error(r->cause);
    int64_t now_ms = clock_mono_ms(v->clock);
    LOCAL_STRBUF out = {0};
    struct view_trouble *t;
    bool is_new, is_news, is_shown;

    pthread_mutex_lock(&v->lock);
    t = find_trouble(l, hash);
    is_new = !t->one || t->hash != hash || now_ms - t->seen_ms >= FORGOTTEN_MS;
    if (is_new)
        begin_trouble(t, r, now_ms);
    is_news = r->headline && (is_new || r->is_of_new_order);
    is_shown = is_news && failure_news_add(&l->news, r->cause, true, now_ms);
    keep_cause(t, r->cause);
    t->seen_ms = now_ms;
    t->count += !is_shown;
    if (!l->reminder_ms)
        l->reminder_ms = now_ms + VIEW_REMINDER_MS;
    pthread_mutex_unlock(&v->lock);

    if (!is_shown)
        return false;
    add_headline(v, r->level, r->headline, &out);
    if (r->quote)
        printable_add_line(&out, PARAGRAPH_INDENT "| %s", r->quote);
    if (is_new && r->remedy)
        add_remedy(v, r->remedy, &out);
    view_write(v, &out);
    return true;
}

/* ---- reminders and ends ---- */

static void remind(struct view *v, struct view_trouble *t, int64_t now_ms)
{
    LOCAL_STRBUF text = {0};

    if (t->end)
        strbuf_addf(&text, "for %s now", format_wait(now_ms - t->since_ms).text);
    else
        strbuf_addf(&text, "%s more %s%s", format_count(t->count).text,
                    ONE_OR_MANY(t->count, t->one, t->many), t->has_others ? ", such as" : "");
    strbuf_addf(&text, ": %s", t->cause);
    view_say(v, t->level, text.data);
    t->count = 0;
    t->has_others = false;
}

/* An outage may change its cause, and only the latest one still holds. */
static bool is_replaced(const struct view_ledger *l, const struct view_trouble *t)
{
    for (const struct view_trouble *u = l->troubles; u < l->troubles + VIEW_TROUBLES; u++)
        if (u->end == t->end && u->seen_ms > t->seen_ms)
            return true;
    return false;
}

/* `is_early`: only counts are shown, since an outage needs no reminder before its time. */
static void remind_of(struct view *v, struct view_ledger *l, bool is_early)
{
    int64_t now_ms = clock_mono_ms(v->clock);

    pthread_mutex_lock(&v->lock);
    if (l->reminder_ms && (is_early || now_ms >= l->reminder_ms)) {
        l->reminder_ms = 0;
        for (struct view_trouble *t = l->troubles; t < l->troubles + VIEW_TROUBLES; t++) {
            if (t->end ? is_early || is_replaced(l, t) : t->count == 0)
                continue;
            remind(v, t, now_ms);
            l->reminder_ms = now_ms + VIEW_REMINDER_MS;
        }
    }
    pthread_mutex_unlock(&v->lock);
}

void view_remind(struct view *v, enum view_subject subject)
{
    remind_of(v, &v->ledgers[subject], true);
}

bool view_has_trouble(struct view *v, enum view_subject subject, const struct log_event *end)
{
    const struct view_trouble *all = v->ledgers[subject].troubles;
    bool has_any = false;

    pthread_mutex_lock(&v->lock);
    for (size_t i = 0; i < VIEW_TROUBLES; i++)
        has_any |= all[i].one && all[i].end == end;
    pthread_mutex_unlock(&v->lock);
    return has_any;
}

void view_end(struct view *v, enum view_subject subject, const struct log_event *end)
{
    struct view_ledger *l = &v->ledgers[subject];

    pthread_mutex_lock(&v->lock);
    for (size_t i = 0; i < VIEW_TROUBLES; i++)
        if (l->troubles[i].end == end)
            l->troubles[i] = (struct view_trouble){0};
    l->news = (struct failure_news){0};
    pthread_mutex_unlock(&v->lock);
}

/* ---- the turn ---- */

static void announce_stop(struct view *v)
{
    LOCAL_STRBUF text = {0};

    strbuf_addf(&text, "stopping: waiting up to %s for ", format_wait(v->stop_ms).text);
    if (view_has_trouble(v, VIEW_OTHERS, &log_events[EVENT_KAFKA_AVAILABLE]))
        strbuf_adds(&text, "Kafka");
    else if (v->waiting > 0 && v->handler != PROCESSOR_WATCH)
        strbuf_addf(&text, "the handler, with %s unfinished event%s", format_count(v->waiting).text,
                    PLURAL_S(v->waiting));
    else
        strbuf_adds(&text, "the last records");
    view_say_plain(v, ""); /* the terminal has echoed ^C */
    view_say(v, LOG_INFO, text.data);
    view_say_more(v, "A second Ctrl+C stops sooner. The next start repeats what is unfinished.");
}

void view_tick(struct view *v, bool is_stopping)
{
    if (is_stopping && !v->is_stopping)
        announce_stop(v);
    v->is_stopping = is_stopping;
    v->awaits_suspect = false;
    view_stderr_tick(v);
    view_orders_tick(v);
    for (enum view_subject subject = 0; subject < VIEW_SUBJECTS; subject++)
        remind_of(v, &v->ledgers[subject], false);
}

void view_close(struct view *v)
{
    view_status_close(v);
    view_stderr_close(v);
    for (enum view_subject subject = 0; subject < VIEW_SUBJECTS; subject++)
        view_remind(v, subject);
}
