#include "monitor/health/incident_alarm.h"

#include <math.h>
#include <string.h>

#include "base/utf8.h"
#include "history/incidents/incident_words.h"
#include "monitor/health/finding.h"
#include "text/plural.h"

#define REMEDY "see monitor incidents"

static bool can_judge(const struct figures *f)
{
    return f->incidents && f->incidents->is_current && completeness_can_judge(&f->completeness) &&
           f->settings->incidents != INCIDENTS_IGNORE;
}

/* ---- which incidents raise an alarm ---- */

static bool reads(const struct service *v, const char *topic)
{
    ARRAY_EACH (name, &v->topics)
        if (strcmp(*name, topic) == 0)
            return true;
    return false;
}

/* The rule `services` then names the cause. */
static bool waits_for_stuck_service(const struct figures *f, const struct incident *i)
{
    const struct order_summary *orders = f->order_summary;

    if (!f->services || i->kind != INCIDENT_SILENCE || i->row == INCIDENT_NEW_ORDERS)
        return false;
    for (int row = 0; row < orders->status_count; row++) {
        ARRAY_EACH (v, &f->services->all) {
            if (v->state != GROUP_KEEPS_UP && reads(v, orders->statuses[row].topic) &&
                incident_step_follows(orders, row, i->row))
                return true;
        }
    }
    return false;
}

static bool is_alarm(const struct figures *f, const struct incident *i)
{
    return i->state == INCIDENT_ONGOING && !waits_for_stuck_service(f, i);
}

int incident_alarm_count(const struct figures *f, enum incident_kind kind)
{
    int count = 0;

    if (!can_judge(f))
        return -1;
    ARRAY_EACH (i, &f->incidents->all)
        count += i->kind == kind && is_alarm(f, i);
    return count;
}

/* ---- words ---- */

/* These texts reach /health and the chat, so they name no value of a single customer. */
static void add_common(const struct incident *i, struct strbuf *out)
{
    for (const struct common_value *v = i->common.items; v < i->common.items + i->common.count;
         v++) {
        if (v->is_impersonal) {
            strbuf_adds(out, "; ");
            common_value_add_text(v, i->common.is_sample, out);
            return;
        }
    }
}

static struct health_finding finding_of(const struct figures *f, const struct incident *i,
                                        int others)
{
    struct alarm alarm = {.level = f->settings->incidents == INCIDENTS_WARN ? LEVEL_WARN : LEVEL_OK,
                          .since_ms = i->began_ms,
                          .count = i->count,
                          .remedy = REMEDY};
    LOCAL_STRBUF what = {0};
    LOCAL_STRBUF cause = {0};

    if (i->kind == INCIDENT_SILENCE)
        alarm.count = llround(i->usual) - i->count;
    incident_add_what(i, &what);
    if (*what.data >= 'a' && *what.data <= 'z')
        *what.data = (char)(*what.data - 'a' + 'A');
    incident_add_usual(i, &cause);
    add_common(i, &cause);
    if (others > 0)
        strbuf_addf(&cause, "; %d more incident%s", others, PLURAL_S(others));
    alarm.what = what.data;
    alarm.cause = cause.data;
    return finding_alarm(f, alarm);
}

/* Returns false if there is no alarm. */
static bool find_newest(const struct figures *f, struct health_finding *found)
{
    int count =
        incident_alarm_count(f, INCIDENT_SILENCE) + incident_alarm_count(f, INCIDENT_FAILURES);

    if (count <= 0)
        return false;
    ARRAY_EACH (i, &f->incidents->all) {
        if (is_alarm(f, i)) {
            *found = finding_of(f, i, count - 1);
            break;
        }
    }
    return true;
}

struct health_finding incident_alarm_judge(const struct figures *f)
{
    struct health_finding found = {.is_absent = true};

    if (f->settings->incidents != INCIDENTS_WARN || !f->incidents)
        return found;
    if (!completeness_can_judge(&f->completeness))
        return finding_partial();
    if (!can_judge(f))
        return finding_unjudged(finding_make(LEVEL_OK, "the latest orders are not known"));
    if (find_newest(f, &found))
        return found;
    if (*f->incidents->blind)
        return finding_make(LEVEL_OK, "no unusual failures; a silence cannot be seen");
    return finding_make(LEVEL_OK, "orders flow as usual");
}

bool incident_alarm_note(const struct figures *f, struct note *note)
{
    struct health_finding found;

    if (f->settings->incidents != INCIDENTS_NOTE || !find_newest(f, &found))
        return false;
    utf8_copy(note->text, sizeof(note->text), found.text);
    return true;
}

/* ---- problems ---- */

static struct alarm_part key_of(enum incident_kind kind, const char *label)
{
    return finding_part("incidents/%s/%s", incident_kind_names[kind], label ? label : "");
}

static struct alarm_part name_of(const struct incident *i)
{
    if (i->kind == INCIDENT_FAILURES)
        return finding_part("unusually many orders reach the status %s", i->label);
    if (i->label)
        return finding_part("orders do not reach the status %s", i->label);
    return finding_part("new orders do not come");
}

static void add_problem(struct problems *list, const struct figures *f, const struct incident *i)
{
    struct alarm_part key = key_of(i->kind, i->label);
    struct alarm_part name = name_of(i);
    LOCAL_STRBUF address = {0};
    struct problem p = {.source = HEALTH_INCIDENTS,
                        .key = key.text,
                        .name = name.text,
                        .finding = finding_of(f, i, 0),
                        .reported_until_ms = i->began_ms + (int64_t)WEEK_SLOTS * SLOT_MS};

    strbuf_addc(&address, '?');
    p.list = incident_add_address(i, &address) ? address.data : NULL;
    p.finding.is_repeat = !is_alarm(f, i);
    problems_add(list, &p);
}

static bool is_over(const struct incidents *all, const char *label)
{
    ARRAY_EACH (i, &all->all)
        if (i->kind == INCIDENT_SILENCE && i->label && strcmp(i->label, label) == 0)
            return i->state == INCIDENT_OVER;
    return false;
}

/* A silent step that is not listed may have turned out to be the effect of another incident. */
static void hide_effects(struct problems *list, const struct figures *f)
{
    for (int row = 0; row < f->order_summary->status_count; row++) {
        const char *label = f->order_summary->statuses[row].label;

        if (!is_over(f->incidents, label))
            problems_hide(list, key_of(INCIDENT_SILENCE, label).text);
    }
}

void incident_alarm_list(struct problems *list, const struct figures *f, int rule)
{
    list->is_blind[rule] = !can_judge(f);
    if (!can_judge(f))
        return;
    ARRAY_EACH (i, &f->incidents->all) {
        if (i->state == INCIDENT_ONGOING)
            add_problem(list, f, i);
        if (i->state == INCIDENT_UNREPORTED)
            problems_hide(list, key_of(i->kind, i->label).text);
    }
    if (list->listed[rule] > 0)
        hide_effects(list, f);
}
