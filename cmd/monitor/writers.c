#include "writers.h"

#include <inttypes.h>
#include <string.h>

#include "actions/targets.h"
#include "base/time_units.h"
#include "choose_question.h"
#include "history/summary/cause_hint.h"
#include "history/summary/overdue.h"
#include "meant_question.h"
#include "run.h"
#include "monitor/health/health.h"
#include "monitor/health/retried.h"
#include "monitor/report/deferred_list.h"
#include "monitor/report/fields_report.h"
#include "monitor/report/incidents_report.h"
#include "monitor/report/list_report.h"
#include "monitor/report/miss_report.h"
#include "monitor/report/openmetrics.h"
#include "monitor/report/orders_text.h"
#include "monitor/report/refused_list.h"
#include "monitor/report/report.h"
#include "monitor/report/search_report.h"
#include "monitor/report/services_report.h"
#include "monitor/report/sql_doubts.h"
#include "monitor/report/story_report.h"
#include "text/line_wrap.h"
#include "text/plural.h"
#include "monitor/report/failures_report.h"

/* ---- one order ---- */

static int report_miss(const struct monitor *m, const struct search *found,
                       const struct strbuf *retried, struct strbuf *remarks, struct err *e)
{
    LOCAL_STRBUF paths = {0}, text = {0};

    if (retried->len > 0) {
        strbuf_adds(remarks, retried->data);
        return err_set(e, ERR_RUNTIME, "the journal has no line of this order yet");
    }
    if (words_refuse_option(m->options->searched_word, ERR_RUNTIME, e) < 0)
        return -1;
    store_add_paths(m->store, &paths);
    miss_report_error(found, strbuf_text(&paths), clock_utc_offset, &text);
    return err_set(e, ERR_RUNTIME, "%s", text.data);
}

static bool has_only_matches(const struct search *found)
{
    if (found->orders.count + found->related.count > 0 || found->is_older)
        return false;
    return found->matches.count > 0;
}

/* A person has found what was meant. The exit status still says that no order has this id. */
static int point_to_matches(const struct monitor *m, const struct search *found, struct err *e)
{
    LOCAL_STRBUF text = {0};

    command_add_hint(&m->invocation, HINT("for the events of an order, run ", "order ID"), &text);
    miss_report_add_doubts(found, &text);
    return err_set(e, ERR_RUNTIME, "%s", text.data);
}

static int search(struct monitor *m, const struct request *r, bool as_json, struct reply *out,
                  struct err *e)
{
    LOCAL_STRBUF retried = {0}, meant = {0};
    struct search found;
    int rc = 0;

    if (options_count(m->options, "order") > 1)
        strbuf_adds(&out->remarks, "monitor: only the last --order is shown\n");
    store_search(m->store, r->operand, m->trackers.since_ms, &found);
    retried_add_found(&m->figures, &found, &retried);
    if (!as_json && retried.len > 0)
        strbuf_addf(out->body, "%s\n", retried.data);
    if (r->width > 0 && has_only_matches(&found) && retried.len == 0)
        rc = point_to_matches(m, &found, e);
    else if (found.orders.count == 0 && (as_json || found.related.count == 0))
        rc = report_miss(m, &found, &retried, &out->remarks, e);
    else if (as_json)
        search_report_lines(&found, out->body);
    else
        story_report_text(&found, r->width, m->figures.now_ms, clock_utc_offset, out->body);
    if (rc == 0 && as_json)
        story_report_cut(&found, "monitor: ", &out->remarks);
    miss_report_matches(&found, clock_utc_offset, &out->remarks);
    meant_question_add(m->options->searched_word, &meant);
    if (rc < 0 && meant.len > 0)
        strbuf_addf(&out->remarks, "monitor: %s\n", meant.data);
    search_release(&found);
    return rc;
}

int write_story(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    return search(m, r, false, out, e);
}

int write_story_lines(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    return search(m, r, true, out, e);
}

/* ---- names that may be mistyped ---- */

static int check_status(const struct order_summary *orders, const char *name, struct err *e)
{
    LOCAL_STRBUF known = {0};
    char label[STATUS_SIZE];

    status_label(name, strlen(name), label);
    for (int i = 0; i < orders->shown_count; i++) {
        const struct status_summary *s = &orders->statuses[orders->shown[i]];
        char plain[STATUS_SIZE];

        status_label(s->name, *s->topic ? strcspn(s->name, "(") : strlen(s->name), plain);
        if (status_is_same(s->label, label) || status_is_same(plain, label))
            return 0;
        strbuf_addf(&known, "%s%s", i ? ", " : "; the statuses are: ", s->label);
    }
    return err_set(e, ERR_RUNTIME, "no order has had the status %s%s", name, strbuf_text(&known));
}

/* A question that does not read the refusals lacks such a group among its services. */
static bool is_share_group(const struct answers *a, const char *name)
{
    ARRAY_EACH (r, &a->services.refusers)
        if (r->is_share_group && strcmp(r->group, name) == 0)
            return true;
    return false;
}

static bool is_known_service(const struct monitor *m, const char *name)
{
    if (!*name || (m->figures.services && service_summary_find(m->figures.services, name)))
        return true;
    ARRAY_EACH (r, &store_answers(m->store)->inbox.refusals)
        if ((*r)->service && strcmp((*r)->service, name) == 0)
            return true;
    return is_share_group(store_answers(m->store), name);
}

static bool has_refused_status(const struct monitor *m, const char *name)
{
    const struct selection one = {.values[SELECT_STATUS] = {&name, 1}};

    ARRAY_EACH (r, &store_answers(m->store)->inbox.refusals)
        if (refusal_is_selected(*r, &one))
            return true;
    return false;
}

static void add_lag_doubts(const struct answers *a, const struct request *r, struct reply *out)
{
    ARRAY_EACH (name, &r->selection.values[SELECT_WAITS_FOR]) {
        const struct service *v = service_summary_find(&a->services, *name);

        if (v ? service_lag_doubt(v) != NULL : is_share_group(a, *name))
            strbuf_addf(&out->remarks,
                        "monitor: other orders may wait for %s, since its lag is unknown\n", *name);
    }
}

/* A mistyped name must not look like good news. A status that no order has had is an error if it is
 * the reason for an empty list of orders. */
static int check_names(const struct monitor *m, const struct request *r, bool may_fail,
                       struct reply *out, struct err *e)
{
    const struct answers *a = store_answers(m->store);
    const enum selection_key services[] = {SELECT_SERVICE, SELECT_WAITS_FOR};
    struct err unknown;

    for (size_t i = 0; i < sizeof(services) / sizeof(*services); i++) {
        ARRAY_EACH (name, &r->selection.values[services[i]]) {
            if (!(a->is_traced || services[i] == SELECT_WAITS_FOR) || is_known_service(m, *name))
                continue;
            strbuf_addf(&out->remarks, "monitor: --%s %s: no service has this name; ",
                        selection_option_name(services[i]), *name);
            command_add_hint(&m->invocation, HINT("", "services", " lists them\n"), &out->remarks);
        }
    }
    add_lag_doubts(a, r, out);
    ARRAY_EACH (name, &r->selection.values[SELECT_STATUS]) {
        if (check_status(&a->orders, *name, &unknown) == 0 || has_refused_status(m, *name))
            continue;
        if (may_fail && !r->is_from_route)
            return err_set(e, unknown.kind, "%s", unknown.text);
        strbuf_addf(&out->remarks, "monitor: %s\n", unknown.text);
    }
    return 0;
}

/* ---- missing history ---- */

/* Standard error names the hole, but a text is often read without it, as in a mail from cron. */
static void close_text(const struct monitor *m, struct reply *out)
{
    if (store_status(m->store)->completeness.has_hole)
        strbuf_adds(out->body, "This covers only the history that could be read.\n");
}

/* ---- lists of orders ---- */

/* What a list of the overdue orders may lack. */
static void add_doubts(const struct order_summary *orders, int64_t now_ms, struct strbuf *remarks)
{
    overdue_add_unjudged(orders, now_ms, "monitor: ", remarks);
    if (orders->has_guessed_endings)
        strbuf_adds(remarks, "monitor: " GUESSED_ENDINGS "\n");
}

static int report_no_incident(const struct monitor *m, struct err *e)
{
    if (!m->options->since)
        return err_set(e, ERR_RUNTIME, UNKNOWN_INCIDENT);
    return err_set(e, ERR_RUNTIME,
                   "no incident has this id; try without --since, which leaves out the "
                   "earlier weeks that show what is usual");
}

/* Scripts take each line of a list for an order, so what the orders have in common is a remark.
 * Only an empty list gets a closing line, since it would look like good news. */
static int list_orders(struct monitor *m, const struct request *r, bool as_json, struct reply *out,
                       struct err *e)
{
    const struct answers *a = store_answers(m->store);
    struct order_list list;
    bool is_empty;

    a->list(a->self, LIST_OLDEST(r->max_rows, .selection = r->selection, .needs_common = !as_json),
            &list);
    if (list.lacks_incident) {
        order_list_release(&list);
        return report_no_incident(m, e);
    }
    fields_report_common(&list.common, "In common: ", &out->remarks);
    if (selection_uses(&r->selection, SELECT_OVERDUE) && !as_json)
        add_doubts(&a->orders, m->figures.now_ms, &out->remarks);
    report_list(&list, m->figures.now_ms, clock_utc_offset, as_json, out->body);
    is_empty = list.rows.count == 0;
    if (is_empty && !as_json)
        close_text(m, out);
    order_list_release(&list);
    return check_names(m, r, is_empty, out, e);
}

static int show_orders(struct monitor *m, const struct request *r, bool as_json, struct reply *out,
                       struct err *e)
{
    if (selection_first_option(&r->selection))
        return list_orders(m, r, as_json, out, e);
    report_orders(&store_answers(m->store)->orders, m->figures.now_ms, as_json, out->body);
    if (!as_json)
        close_text(m, out);
    return 0;
}

static int list_overdue(struct monitor *m, struct request r, bool as_json, struct reply *out,
                        struct err *e)
{
    r.selection.values[SELECT_OVERDUE] = SELECTION_OF("");
    return list_orders(m, &r, as_json, out, e);
}

int write_orders(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    return show_orders(m, r, false, out, e);
}

int write_orders_json(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    return show_orders(m, r, true, out, e);
}

int write_overdue(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    return list_overdue(m, *r, false, out, e);
}

int write_overdue_json(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    return list_overdue(m, *r, true, out, e);
}

/* ---- refusals ---- */

/* An id, a position or a row that matches nothing is often a typing error, so a remark names it.
 * Releases `matches`. */
static void name_unmatched(struct monitor *m, struct selection_matches *matches,
                           const struct selection *s, struct reply *out)
{
    selection_write_unmatched(matches, s, "monitor: ", "has no refusal that matches",
                              &out->remarks);
    cause_hint_of_inbox(&store_answers(m->store)->inbox, s, "monitor: ", &out->remarks);
    hash_table_release(&matches->values);
}

static const struct inbox *select_refusals(struct monitor *m, const struct request *r,
                                           struct inbox *part, struct reply *out)
{
    const struct inbox *box = inbox_select(&store_answers(m->store)->inbox, &r->selection, part);
    struct selection_matches matches = {0};

    if (r->is_from_route || !selection_first_option(&r->selection))
        return box;
    if (box->refusals.count == 0 && store_answers(m->store)->inbox.has_summaries &&
        selection_uses(&r->selection, SELECT_SUMMARY))
        command_add_hint(&m->invocation,
                         HINT("monitor: --summary must match the full text of a summary; ",
                              "refused --by-cause", " prints the filter of each entry\n"),
                         &out->remarks);
    ARRAY_EACH (refusal, &box->refusals)
        refusal_match(*refusal, &r->selection, &matches);
    ARRAY_EACH (a, &box->assumptions) {
        char place[DISMISSAL_PLACE_SIZE];
        const struct selectable view = inbox_selectable(a, place);

        if (a->is_open)
            selection_match(&matches, &r->selection, &view);
    }
    name_unmatched(m, &matches, &r->selection, out);
    return box;
}

int write_refusals(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    LOCAL_INBOX_PART part = {0};
    const struct inbox *box = select_refusals(m, r, &part, out);
    struct common_values common;

    refused_list(box, 0, clock_utc_offset, false, out->body);
    refused_list_unconfirmed(box, clock_utc_offset, out->body);
    close_text(m, out);
    inbox_find_common(box, NULL, &common);
    fields_report_common(&common, "In common: ", &out->remarks);
    return check_names(m, r, false, out, e);
}

/* Programs poll the route, so it has only the closed refusals of the last day. */
int write_refusals_json(struct monitor *m, const struct request *r, struct reply *out,
                        struct err *e)
{
    int64_t closed_since_ms = r->is_from_route ? m->figures.now_ms - DAY_MS : 0;
    LOCAL_INBOX_PART part = {0};

    refused_list(select_refusals(m, r, &part, out), closed_since_ms, NULL, true, out->body);
    return check_names(m, r, false, out, e);
}

static int list_causes(struct monitor *m, const struct request *r, bool as_json, struct reply *out,
                       struct err *e)
{
    LOCAL_INBOX_PART part = {0};

    refused_list_causes(select_refusals(m, r, &part, out), m->figures.services,
                        health_knows_refusals(&m->figures.health), clock_utc_offset, as_json,
                        out->body);
    if (!as_json)
        close_text(m, out);
    return check_names(m, r, false, out, e);
}

int write_causes(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    return list_causes(m, r, false, out, e);
}

int write_causes_json(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    return list_causes(m, r, true, out, e);
}

/* ---- lists for spreadsheets ---- */

static void name_unlisted(struct monitor *m, const struct order_list *refusals,
                          const struct selection *s, struct reply *out)
{
    struct selection_matches matches = {0};

    ARRAY_EACH (row, &refusals->rows)
        refusal_match(row->refusal, s, &matches);
    name_unmatched(m, &matches, s, out);
}

static struct csv begin_csv(const struct monitor *m, struct reply *out)
{
    struct csv csv = csv_begin(out->body, false);

    csv.zone.offset_s = clock_utc_offset(m->figures.now_ms);
    csv.zone.offset_at = clock_utc_offset;
    return csv;
}

static int list_csv(struct monitor *m, const struct request *r, bool of_refusals, struct reply *out,
                    struct err *e)
{
    const struct answers *a = store_answers(m->store);
    struct list_spec spec = {.of_refusals = of_refusals,
                             .selection = r->selection,
                             .sort = SORT_SINCE,
                             .max_rows = r->max_rows};
    struct csv csv = begin_csv(m, out);
    struct order_list list;
    int rc;

    spec.selection.fields = &m->fields;
    a->list(a->self, &spec, &list);
    list_report_csv(&list, &spec, &csv);
    if (of_refusals)
        name_unlisted(m, &list, &r->selection, out);
    if (list.lacks_incident)
        rc = report_no_incident(m, e);
    else
        rc = check_names(m, r, !of_refusals && list.rows.count == 0, out, e);
    order_list_release(&list);
    return rc;
}

int write_orders_csv(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    return list_csv(m, r, false, out, e);
}

int write_overdue_csv(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    struct request overdue = *r;

    overdue.selection.values[SELECT_OVERDUE] = SELECTION_OF("");
    add_doubts(&store_answers(m->store)->orders, m->figures.now_ms, &out->remarks);
    return list_csv(m, &overdue, false, out, e);
}

int write_refusals_csv(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    return list_csv(m, r, true, out, e);
}

/* ---- retrying events ---- */

static bool has_only_commit(const struct deferred_events *all)
{
    ARRAY_EACH (d, &all->all) {
        if ((*d)->is_traced && !(*d)->copy)
            return true;
    }
    return false;
}

/* The remarks say why the list may lack what somebody looks for. */
static int select_deferred(struct monitor *m, const struct request *r, struct deferred_events *all,
                           struct reply *out, struct err *e)
{
    all->with_trace = m->figures.services != NULL;
    if (store_select_deferred(m->store, &r->selection, all, e) < 0)
        return -1;
    selection_write_unmatched(&all->matches, &r->selection,
                              "monitor: ", "has no failing event that matches", &out->remarks);
    cause_hint_write(&all->hint, &r->selection, "monitor: ", &out->remarks);
    if (all->watched > 0)
        strbuf_addf(&out->remarks,
                    "monitor: %" PRId64 " retrying event%s left out: " RETRYING_WATCHED "\n",
                    all->watched, ONE_OR_MANY(all->watched, " is", "s are"));
    if (has_only_commit(all))
        strbuf_adds(&out->remarks, "monitor: a trace does not know why a tracker retries an event; "
                                   "give the tracker's own journal with --events\n");
    return 0;
}

/* A group goes on without its watcher, or without one of its trackers. */
static void note_untried(struct monitor *m, struct deferred_events *all)
{
    int64_t now_ms = m->figures.now_ms;
    LOCAL_TARGETS targets = {0};

    targets_find(&targets, m->store, now_ms);
    ARRAY_EACH (t, &targets) {
        const struct targets one = {.items = t, .count = 1};
        const char *why = NULL;

        if (targets_paused_until(&one, now_ms))
            why = "its tracker is paused";
        else if (!t->runs && t->role == ROLE_ALONE)
            why = "its tracker is stopped";
        ARRAY_EACH (d, &all->all) {
            if (!(*d)->is_traced && (size_t)(*d)->journal == t->number)
                (*d)->why_untried = why;
        }
    }
}

int write_retrying(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    LOCAL_DEFERRED_EVENTS all = {0};

    if (r->is_by_cause)
        return write_failures(m, r, out, e);
    if (select_deferred(m, r, &all, out, e) < 0)
        return -1;
    note_untried(m, &all);
    deferred_list_text(&all, selection_first_option(&r->selection) || r->since_ms,
                       m->figures.now_ms, clock_utc_offset, out->body);
    close_text(m, out);
    return 0;
}

int write_retrying_json(struct monitor *m, const struct request *r, struct reply *out,
                        struct err *e)
{
    LOCAL_DEFERRED_EVENTS all = {0};

    if (r->is_by_cause)
        return write_failures_json(m, r, out, e);
    if (select_deferred(m, r, &all, out, e) < 0)
        return -1;
    deferred_list_json(&all, m->figures.now_ms, out->body);
    return 0;
}

int write_retrying_csv(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    LOCAL_DEFERRED_EVENTS all = {0};
    struct csv csv = begin_csv(m, out);

    if (select_deferred(m, r, &all, out, e) < 0)
        return -1;
    deferred_list_csv(&all, m->figures.now_ms, &csv);
    return 0;
}

/* ---- all failures ---- */

static int select_failures(struct monitor *m, const struct request *r, struct failure_list *l,
                           struct reply *out, struct err *e)
{
    const struct selection *s = &r->selection;
    const struct figures *tracker;

    *l = (struct failure_list){
        .selection = &r->selection, .since_ms = r->since_ms, .is_of_retrying = r->is_by_cause};
    if (store_select_failures(m->store, l, e) < 0)
        return -1;
    for (int i = 0; !l->is_of_retrying && (tracker = figures_tracker(&m->figures, i)); i++)
        failure_list_add_outages(l, &tracker->flow->log, m->figures.now_ms);
    if (l->rows.count == 0 &&
        (selection_uses(s, SELECT_CAUSE) || selection_uses(s, SELECT_EXACT_CAUSE) ||
         selection_uses(s, SELECT_SUMMARY)))
        command_add_hint(&m->invocation,
                         HINT("monitor: a filter must match the error, not the title; ", "failures",
                              " prints the filter of each open cause\n"),
                         &out->remarks);
    return check_names(m, r, false, out, e);
}

int write_failures(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    LOCAL_FAILURE_LIST l = {0};

    if (select_failures(m, r, &l, out, e) < 0)
        return -1;
    failures_report_text(&l, &store_answers(m->store)->inbox, m->figures.services,
                         health_knows_refusals(&m->figures.health), clock_utc_offset, out->body);
    close_text(m, out);
    return 0;
}

int write_failures_json(struct monitor *m, const struct request *r, struct reply *out,
                        struct err *e)
{
    LOCAL_FAILURE_LIST l = {0};

    if (select_failures(m, r, &l, out, e) < 0)
        return -1;
    failures_report_json(&l, &store_answers(m->store)->inbox, out->body);
    return 0;
}

int write_failures_csv(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    LOCAL_FAILURE_LIST l = {0};
    struct csv csv = begin_csv(m, out);

    if (select_failures(m, r, &l, out, e) < 0)
        return -1;
    failures_report_csv(&l, &store_answers(m->store)->inbox, &csv);
    return 0;
}

/* ---- services ---- */

static int list_services(const struct monitor *m, const struct request *r, bool as_json,
                         struct reply *out, struct err *e)
{
    if (!m->figures.services)
        return err_set(e, ERR_RUNTIME, "the journal contains no lines written by a trace");
    services_report(m->figures.services, m->figures.now_ms, as_json, r->width, out->body);
    if (!as_json)
        close_text(m, out);
    return 0;
}

int write_services(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    return list_services(m, r, false, out, e);
}

int write_services_json(struct monitor *m, const struct request *r, struct reply *out,
                        struct err *e)
{
    return list_services(m, r, true, out, e);
}

/* ---- incidents ---- */

int write_incidents(struct monitor *m, const struct request *r, struct reply *out, struct err *)
{
    LOCAL_INCIDENTS all = {0};

    store_find_incidents(m->store, r->since_ms, r->max_rows, &all);
    incidents_report_text(&all, m->figures.inbox, m->figures.now_ms, clock_utc_offset, out->body);
    if (all.is_too_young_for_stalls)
        strbuf_addf(&out->remarks,
                    "Stalled orders cannot be detected yet: that needs %d days of history.\n",
                    STALL_HISTORY / DAY_SLOTS);
    close_text(m, out);
    return 0;
}

/* Leaves only the incident with this id in `all`. Returns false if there is none. */
static bool find_incident(struct monitor *m, const char *text, struct incidents *all)
{
    const struct incident *found;
    struct incident_id id;

    if (!incident_id_read(text, &id))
        return false;
    store_find_incidents(m->store, id.began_ms - DAY_MS, SIZE_MAX, all);
    found = incidents_get(all, id);
    if (!found)
        return false;
    all->all.items[0] = *found;
    all->all.count = 1;
    return true;
}

int write_incidents_json(struct monitor *m, const struct request *r, struct reply *out,
                         struct err *e)
{
    LOCAL_INCIDENTS all = {0};

    if (!r->operand)
        store_find_incidents(m->store, r->since_ms, r->max_rows, &all);
    else if (!find_incident(m, r->operand, &all))
        return err_set(e, ERR_RUNTIME, UNKNOWN_INCIDENT);
    incidents_report_json(&all, out->body);
    if (*all.blind)
        strbuf_addf(&out->remarks, "monitor: %s\n", all.blind);
    return 0;
}

/* ---- SQL ---- */

static int run_sql(struct monitor *m, const struct request *r,
                   void (*report)(const struct sql_result *, struct strbuf *), struct reply *out,
                   struct err *e)
{
    struct sql_result result = {0};
    int rc = store_sql(m->store, r->operand, &result, e);

    if (rc == 0) {
        report(&result, out->body);
        if (r->width > 0 && !line_wrap_fits(strbuf_text(out->body), r->width)) {
            strbuf_reset(out->body);
            sql_report_list(&result, out->body);
        }
        sql_doubts_write(r->operand, &result, &out->remarks);
    }
    sql_result_release(&result);
    return rc;
}

int write_sql(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    return run_sql(m, r, sql_report_table, out, e);
}

int write_sql_json(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    return run_sql(m, r, sql_report_json, out, e);
}

int write_sql_csv(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    return run_sql(m, r, sql_report_csv, out, e);
}

/* ---- the health ---- */

int write_report(struct monitor *m, const struct request *r, struct reply *out, struct err *)
{
    if (m->options->size)
        monitor_screen_text(m, m->options->width, m->options->height, out->body);
    else
        report_text(&m->figures, r->width, out->body);
    return 0;
}

int write_report_json(struct monitor *m, const struct request *, struct reply *out, struct err *)
{
    report_json(&m->figures, out->body);
    return 0;
}

int write_verdict(struct monitor *m, const struct request *, struct reply *out, struct err *)
{
    report_short_check(&m->figures, out->body);
    return 0;
}

int write_metrics(struct monitor *m, const struct request *, struct reply *out, struct err *)
{
    openmetrics_write(&m->figures, m->options->output ? METRICS_CLASSIC : METRICS_BOTH, out->body);
    return 0;
}
