/* The result of a refund as text and as JSON:
 *
 *     SO-302 is closed, and the tracker has confirmed it.                  the headline
 *       created   processed at 10:01
 *       paid      may be booked: its request had no response
 *     Events that waited in Kafka at 10:07 are not listed. The tracker...   the remark
 *
 * The sentences in the JSON have no time of day, since their reader may be in another zone. */

#include "actions/refund_result.h"

#include <string.h>

#include "base/utf8.h"
#include "text/format.h"
#include "text/plural.h"
#include "text/screen.h"

#define CELL_COLUMNS 40

/* ---- sentences. `when` is a text such as " at 10:07". ---- */

static void add_confirmation(const struct reply_standing *s, const struct refund_result *r,
                             struct strbuf *out)
{
    if (r->groups.count == 0) {
        strbuf_adds(out, "but nothing is given up.");
    } else if (s->is_for_next_start) {
        strbuf_adds(out, "but no tracker runs. The give-up is recorded for the next start.");
    } else if (!s->is_confirmed) {
        strbuf_addf(out, "but %s confirmed it.",
                    s->obeying > 0 ? "not all trackers have" : "no tracker has");
    } else if (s->has_others) {
        strbuf_adds(out, "and that is confirmed only by ");
        ARRAY_EACH (group, &r->groups)
            strbuf_addf(out, "%s%s", group == r->groups.items ? "" : ", ", *group);
        strbuf_addc(out, '.');
    } else {
        strbuf_addf(out, "and the %s confirmed it.",
                    ONE_OR_MANY(s->obeying, "tracker has", "trackers have"));
    }
}

static void add_headline(const struct refund_results *all, const struct refund_result *r,
                         const char *when, struct strbuf *out)
{
    if (r->events.count == 0 && r->groups.count > 0)
        strbuf_addf(out, "No journal has an order %s. Exactly this id %s given up%s, ", r->id,
                    r->is_repeat ? "was already" : "is", r->is_repeat ? when : "");
    else if (r->is_repeat)
        strbuf_addf(out, "%s was already given up%s, ", r->id, when);
    else
        strbuf_addf(out, "%s is closed, ", r->id);
    add_confirmation(&all->standing, r, out);
    if (r->dismissed > 0)
        strbuf_addf(out, " %s refusal%s dismissed.", format_count(r->dismissed).text,
                    ONE_OR_MANY(r->dismissed, " is", "s are"));
}

static bool is_watched(const struct refund_results *all, const struct refund_result *r)
{
    ARRAY_EACH (event, &r->events) {
        if (fact_is(event->latest, FACT_IS_WATCHED))
            return true;
    }
    return all->standing.has_watcher;
}

static void add_remark(const struct refund_results *all, const struct refund_result *r,
                       const char *when, struct strbuf *out)
{
    if (r->has_begun)
        printable_add_line(out, "A request for %s may have begun, so its event may be booked.",
                           r->id);
    if (all->standing.reaches_kafka && r->groups.count > 0)
        strbuf_addf(out,
                    "Events that waited in Kafka%s are not listed. The tracker gives them up, even "
                    "a refund.\n",
                    when);
    else if (all->standing.has_rule && r->groups.count > 0)
        strbuf_adds(out, "Events that wait in Kafka are not listed. A tracker that has read the "
                         "give-up gives them up, even a refund. Others may still process them.\n");
    else
        strbuf_adds(out, "Events that wait in Kafka are not listed, and may still be processed.\n");
    if (r->is_repeat)
        strbuf_adds(out, "This only repeats that give-up, so later events are still processed.\n");
    if (is_watched(all, r))
        strbuf_adds(out, "This list comes from a watcher, and may lag behind the trackers.\n");
    if (all->lacks_lines)
        strbuf_adds(out, "The journal could not be read to its end, so this list may lag.\n");
    if (all->is_cut)
        strbuf_adds(out, "Older journal files were deleted, so earlier events may be missing.\n");
}

/* ---- text ---- */

static struct text_buffer at(int64_t ms, int64_t now_ms)
{
    return format_text(" at %s", format_moment(ms, TO_MINUTES, now_ms, clock_utc_offset(ms)).text);
}

static const char *group_of(const struct fated_event *event)
{
    return event->latest->group ? event->latest->group : "";
}

static void add_events(const struct refund_result *r, int64_t now_ms, struct strbuf *out)
{
    LOCAL_STRBUF rows = {0};
    bool has_groups = r->groups.count > 1;

    ARRAY_EACH (event, &r->events)
        has_groups |= strcmp(group_of(event), group_of(r->events.items)) != 0;
    ARRAY_EACH (event, &r->events) {
        LOCAL_STRBUF status = {0};

        fact_add_status(event->latest, &status);
        strbuf_adds(&rows, "  ");
        printable_adds(&rows, status.len > 0 ? status.data : "(no status)");
        if (has_groups) {
            strbuf_addc(&rows, '\t');
            printable_adds(&rows, group_of(event));
        }
        strbuf_addf(&rows, "\t%s", refund_fate_name(event->fate));
        if (event->fate == REFUND_PROCESSED)
            strbuf_adds(&rows, at(event->proof->line_ms, now_ms).text);
        if (event->reason)
            strbuf_addf(&rows, ": %s", event->reason);
        strbuf_addc(&rows, '\n');
    }
    if (rows.len > 0)
        text_align_rows(&rows, CELL_COLUMNS, out);
}

/* Neighbors with the same remark share it. */
void refund_report_add_text(const struct refund_results *all, int64_t now_ms, struct strbuf *out)
{
    ARRAY_EACH (r, all) {
        LOCAL_STRBUF headline = {0}, remark = {0}, next_remark = {0};

        add_headline(all, r, at(r->at_ms, now_ms).text, &headline);
        printable_add_line(out, "%s", headline.data);
        add_events(r, now_ms, out);
        add_remark(all, r, at(r->at_ms, now_ms).text, &remark);
        if (r + 1 < all->items + all->count)
            add_remark(all, r + 1, at(r[1].at_ms, now_ms).text, &next_remark);
        if (strcmp(remark.data, strbuf_text(&next_remark)) != 0)
            strbuf_adds(out, remark.data);
    }
}

void refund_report_add_warnings(const struct refund_results *all, struct strbuf *out)
{
    ARRAY_EACH (r, all)
        strbuf_adds(out, strbuf_text(&r->warnings));
}

/* ---- reasons to look at an order ---- */

static bool may_be_booked(const struct refund_result *r)
{
    ARRAY_EACH (event, &r->events) {
        if (event->fate == REFUND_MAY_BE_BOOKED)
            return true;
    }
    return r->has_begun;
}

static bool withholds_final_status(const struct refund_result *r)
{
    ARRAY_EACH (event, &r->events) {
        if (event->is_withheld_final)
            return true;
    }
    return false;
}

static void add_doubt(const struct refund_result *r, const char *why, struct strbuf *out)
{
    printable_add_line(out, "look at order %s: %s", r->id, why);
}

bool refund_report_add_doubts(const struct refund_results *all, struct strbuf *out)
{
    size_t before = out->len;

    ARRAY_EACH (r, all) {
        if (r->events.count == 0)
            add_doubt(r, "no journal has this id; if it is wrong, --unclose takes the refund back",
                      out);
        if (r->was_too_late)
            add_doubt(r, "an event was booked although it was given up", out);
        if (may_be_booked(r))
            add_doubt(r, "an event may be booked", out);
        if (withholds_final_status(r))
            add_doubt(r, "an event with a final status is given up", out);
        if (refund_result_spares_events(all, r))
            add_doubt(r,
                      "this only repeats an earlier give-up, which does not stop newer events. "
                      "Such events are unfinished, or may wait unread in Kafka",
                      out);
    }
    return out->len > before;
}

/* ---- JSON ---- */

static void put_event(struct json_writer *w, const struct fated_event *event)
{
    const struct fact *f = event->latest;
    char place[DISMISSAL_PLACE_SIZE];

    json_begin_object(w, NULL);
    json_text(w, "status", f->status ? f->status->name : NULL);
    json_text(w, "part", f->part);
    json_text(w, "group", f->group);
    json_text(w, "record", record_place_text(place, fact_place(event->proof)));
    json_string(w, "fate", refund_fate_name(event->fate));
    json_text(w, "reason", event->reason);
    json_time(w, "time", event->proof->line_ms);
    json_bool(w, "is_withheld_ending", event->is_withheld_ending);
    json_end_object(w);
}

void refund_report_put(struct json_writer *w, const char *key, const struct refund_results *all,
                       const struct refund_result *r)
{
    LOCAL_STRBUF headline = {0}, remark = {0};

    add_headline(all, r, "", &headline);
    add_remark(all, r, " at the time of the give-up", &remark);
    json_begin_object(w, key);
    json_text(w, "id", r->id);
    json_time(w, "given_up_at", r->at_ms);
    json_bool(w, "is_repeat", r->is_repeat);
    json_bool(w, "is_confirmed", all->standing.is_confirmed && r->groups.count > 0);
    json_bool(w, "may_be_booked", may_be_booked(r));
    json_bool(w, "may_lag", is_watched(all, r) || all->lacks_lines);
    json_begin_array(w, "groups");
    ARRAY_EACH (group, &r->groups)
        json_text(w, NULL, *group);
    json_end_array(w);
    json_begin_array(w, "events");
    ARRAY_EACH (event, &r->events)
        put_event(w, event);
    json_end_array(w);
    json_text(w, "headline", headline.data);
    json_text(w, "remark", remark.data);
    json_text(w, "warnings", strbuf_text(&r->warnings));
    json_end_object(w);
}
