/* The summary, the warnings and the advice of a reply. */

#include "actions/tracker_reply_state.h"

#include "base/time_units.h"
#include "base/utf8.h"
#include "text/format.h"
#include "text/plural.h"

static struct text_buffer until(const struct tracker_reply *r, int64_t ms)
{
    enum precision to = ms - r->wall_ms < 10 * MINUTE_MS ? TO_SECONDS : TO_MINUTES;

    if (r->omits_time)
        return (struct text_buffer){0};
    return format_text(" until %s", format_moment(ms, to, r->wall_ms, clock_utc_offset(ms)).text);
}

static struct text_buffer events(int64_t count)
{
    return format_text("%s event%s", format_count(count).text, PLURAL_S(count));
}

static void add_state(const struct tracker_reply *r, struct strbuf *out)
{
    size_t count = reply_count_obeying(r);
    int64_t until_ms = targets_paused_until(&r->targets, r->wall_ms);

    if (reply_has_relay_failed(r))
        strbuf_addf(out, "only %zu tracker%s known to be ", count,
                    ONE_OR_MANY(count, " is", "s are"));
    else if (count == 1)
        strbuf_adds(out, "the tracker is ");
    else
        strbuf_addf(out, "%zu trackers are ", count);
    if (r->kind == ACTION_RESUMED)
        strbuf_adds(out, "no longer paused");
    else
        strbuf_addf(out, "paused%s", until(r, until_ms ? until_ms : r->until_ms).text);
}

static void add_fates(const struct tracker_reply *r, struct strbuf *out)
{
    static const char *const words[FATES] = {[FATE_GIVEN_UP] = "given up",
                                             [FATE_PROCESSED] = "processed",
                                             [FATE_REFUSED] = "refused",
                                             [FATE_FAILED_AGAIN] = "failed again"};
    int64_t missed = reply_count_missed(r);
    int64_t unfinished = reply_count_unfinished(r) - missed;
    const char *comma = "";

    for (int fate = 0; fate < FATES; fate++) {
        if (r->counts[fate] == 0)
            continue;
        strbuf_addf(out, "%s%s %s", comma, events(r->counts[fate]).text, words[fate]);
        comma = ", ";
    }
    if (missed > 0) {
        strbuf_addf(out, "%s%s not found by the tracker", comma, events(missed).text);
        comma = ", ";
    }
    if (unfinished > 0)
        strbuf_addf(out, "%s%s %s", comma, events(unfinished).text,
                    reply_is_held_by_pause(r) ? "will be tried after the pause"
                                              : "not finished yet");
    else if (!*comma && reply_has_relay_failed(r))
        strbuf_adds(out, "no tracker is known to have retried an event");
    else if (!*comma)
        strbuf_adds(out, "the tracker has no event to retry");
}

static void add_for_stopped(const struct tracker_reply *r, struct strbuf *out)
{
    strbuf_addf(out, "no tracker of %s runs; ",
                targets_run(&r->targets) ? "the group" : "these journals");
    if (reply_is_only_rule(r))
        strbuf_adds(out, "the give-up is recorded for the next start");
    else if (r->kind == ACTION_GIVEN_UP)
        strbuf_addf(out, "the give-up of %s is recorded for the next start",
                    events(reply_count_unfinished(r)).text);
    else if (r->kind == ACTION_PAUSED)
        strbuf_addf(out, "at its next start, the tracker is paused%s", until(r, r->until_ms).text);
    else if (r->kind == ACTION_RESUMED)
        strbuf_adds(out, "at its next start, the tracker is not paused");
    else
        strbuf_adds(out, "nothing was retried");
}

static void add_confirmation(const struct tracker_reply *r, struct strbuf *out)
{
    struct trace_names groups = {0};

    strbuf_adds(out, "the give-up is confirmed");
    if (r->terms.has_others)
        targets_find_groups(&r->targets, &groups);
    ARRAY_EACH (group, &groups) {
        strbuf_adds(out, group == groups.items ? " only by " : ", ");
        printable_adds(out, *group);
    }
    trace_names_release(&groups);
}

void tracker_reply_add_summary(const struct tracker_reply *r, struct strbuf *out)
{
    bool has_fates = reply_count_known(r) > 0;

    if (!has_fates && !reply_any_tracker_runs(r) && !reply_has_relay_failed(r))
        add_for_stopped(r, out);
    else if (!has_fates && !r->is_final)
        strbuf_adds(out, "waiting for the tracker");
    else if (!has_fates && reply_count_obeying(r) == 0)
        strbuf_adds(out, "the action is recorded, but no tracker has confirmed it");
    else if (reply_is_only_rule(r) && tracker_reply_is_confirmed(r))
        add_confirmation(r, out);
    else if (reply_is_only_rule(r))
        strbuf_adds(out, "the action is recorded, but not all trackers have confirmed it");
    else if (action_is_about_events(r->kind))
        add_fates(r, out);
    else
        add_state(r, out);
}

static void warn_of_tracker(const struct tracker_reply *r, size_t i, struct strbuf *out)
{
    const struct target *target = &r->targets.items[i];
    LOCAL_STRBUF name = {0};

    strbuf_adds(&name, "the tracker of ");
    printable_adds(&name, target->journal);
    if (reply_is_silent(r, i) && r->listeners[i].log.fd < 0)
        strbuf_addf(out,
                    "%s confirms actions in its log, which the monitor cannot find: see --log\n",
                    name.data);
    else if (reply_is_silent(r, i) && target->role == ROLE_WATCHER)
        strbuf_adds(out, "the watcher has not answered, or app.log_level above info hides its "
                         "answer; use a tracker's monitor instead\n");
    else if (reply_is_silent(r, i))
        strbuf_addf(out,
                    "%s has not answered within %d seconds, or app.log_level above info hides "
                    "its answer\n",
                    name.data, TRACKER_REPLY_SILENCE_MS / 1000);
    else if (reply_is_contradicted(r, i))
        strbuf_addf(out, "%s has read the action, but is %s paused\n", name.data,
                    r->kind == ACTION_PAUSED ? "not" : "still");
    else if (!target->runs && reply_any_tracker_runs(r))
        strbuf_addf(out, "%s is stopped%s\n", name.data,
                    r->kind == ACTION_RETRIED ? "" : ", and reads the action at its next start");
}

static void warn_of_others(const struct tracker_reply *r, struct strbuf *out)
{
    if (targets_have_role(&r->targets, ROLE_WATCHER)) {
        if (reply_count_missed(r) > 0)
            strbuf_adds(out, "an event that was not found may be finished already, or be on its "
                             "way to another tracker\n");
    } else if (targets_have_role(&r->targets, ROLE_MEMBER)) {
        if (!reply_has_relay_failed(r))
            strbuf_adds(out, "the action was sent through Kafka to the other trackers; only the "
                             "group's watcher can confirm that they obey it\n");
    } else if (reply_count_missed(r) > 0) {
        strbuf_adds(out, "an event that was not found may be finished already, or be at another "
                         "tracker. Name the journals of all trackers with --events\n");
    } else if (!reply_any_tracker_runs(r)) {
        strbuf_adds(out, "a tracker with another journal hears of this only if --events names "
                         "that journal\n");
    }
}

static void warn_of_stopped(const struct tracker_reply *r, const struct target *t,
                            struct strbuf *out)
{
    if (t->runs || t->role == ROLE_WATCHER || reply_is_vouched_for(r, t) || reply_is_retired(r, t))
        return;
    if (t->known.gives_up_orders)
        printable_add_line(out,
                           "for a confirmation, start the tracker of %s, or name the journals of "
                           "the trackers that have its partitions now",
                           t->journal);
    else
        printable_add_line(out,
                           "nothing shows that the tracker of %s can give up orders. Start it once "
                           "with this version. If it will never run again, "
                           "leave its journal out of this command",
                           t->journal);
}

static void warn_of_order(const struct tracker_reply *r, struct strbuf *out)
{
    int64_t unable = reply_count_unable(r);

    begun_orders_warn(&r->orders, out);
    for (size_t i = 0; r->terms.must_confirm && i < r->targets.count; i++)
        warn_of_stopped(r, &r->targets.items[i], out);
    if (reply_lacks_bounds(r))
        strbuf_adds(out,
                    "warning: Kafka has not reported yet which records wait. Until it does, a new "
                    "event of the order is given up, too, if its timestamp is old\n");
    if (unable > 0)
        strbuf_addf(out,
                    "warning: %s tracker%s too old to give up orders, so an event that "
                    "the watcher does not list may still be booked\n",
                    format_count(unable).text, ONE_OR_MANY(unable, " is", "s are"));
    if (reply_expects_rule(r) && targets_run(&r->targets) && !reply_any_tracker_runs(r))
        strbuf_adds(out, "a tracker of an older version might "
                         "still book the events that wait in Kafka\n");
    if (!reply_expects_rule(r) && r->terms.must_confirm)
        strbuf_adds(out, "only a tracker of a newer version can "
                         "confirm the give-up of an order\n");
    if (!reply_expects_rule(r))
        targets_warn_of_unread(&r->targets, r->wall_ms, out);
}

void tracker_reply_add_warnings(const struct tracker_reply *r, struct strbuf *out)
{
    int64_t processed = r->counts[FATE_PROCESSED];

    for (size_t i = 0; i < r->targets.count; i++)
        warn_of_tracker(r, i, out);
    reply_add_relay_failures(r, out);
    if (r->kind == ACTION_GIVEN_UP && processed > 0)
        strbuf_addf(out, "warning: %s succeeded in an attempt that had already begun\n",
                    events(processed).text);
    warn_of_others(r, out);
    if (r->kind == ACTION_GIVEN_UP && !reply_has_rule(r))
        targets_warn_of_deleted(&r->targets, out);
    if (r->is_for_whole_order)
        warn_of_order(r, out);
    targets_warn_of_partitions(&r->targets, out);
}

static bool has_paused_command(const struct tracker_reply *r)
{
    ARRAY_EACH (target, &r->targets) {
        bool is_paused = target->runs && target->known.pause.until_ms > 0;

        if (is_paused && target->has_command)
            return true;
    }
    return false;
}

void tracker_reply_add_advice(const struct tracker_reply *r, struct strbuf *out)
{
    bool is_to_come = reply_count_unfinished(r) > 0 && !tracker_reply_has_failed(r);

    if (r->counts[FATE_GIVEN_UP] > 0 || is_to_come)
        strbuf_adds(out, strbuf_text(&r->advice));
    if (tracker_reply_standing(r).reaches_kafka)
        strbuf_adds(out, "every earlier event of the order that waits in Kafka will be given "
                         "up, even a refund or a cancellation\n");
    if (r->kind == ACTION_PAUSED && has_paused_command(r))
        strbuf_adds(out, "your handler still finishes the requests that it has already received\n");
}
