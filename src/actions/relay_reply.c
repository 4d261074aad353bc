#include "actions/relay_reply.h"

#include <inttypes.h>

#include "base/utf8.h"
#include "text/plural.h"

bool relay_reply_is_complete(const struct relay_reply *r, const struct target *target)
{
    if (target->role == ROLE_WATCHER)
        return relay_receipt_is_complete(&r->receipt);
    return r->is_sent || target->role == ROLE_ALONE;
}

int64_t relay_reply_count_obeying(const struct relay_reply *r, enum action_kind kind)
{
    if (kind == ACTION_PAUSED)
        return r->receipt.paused;
    return r->receipt.answered - (kind == ACTION_RESUMED ? r->receipt.paused : 0);
}

bool relay_reply_has_no_members(const struct relay_reply *r)
{
    return r->receipt.knows_members && r->receipt.members == 0;
}

static void explain_unsent(const struct target *target, struct strbuf *out)
{
    const struct relay_report *report = &target->known.relay;

    if (!target->runs) {
        strbuf_addf(out,
                    "the %s is stopped, and sends the action at its next start; until then, use "
                    "the monitor of a running tracker\n",
                    target->role == ROLE_WATCHER ? "watcher" : "tracker");
        return;
    }
    strbuf_adds(out, "the action is not in tracker.actions_topic yet, and reaches the group when "
                     "that works again");
    if (report->failing_ms > 0) {
        strbuf_adds(out, ": ");
        printable_adds(out, report->error);
    }
    strbuf_addc(out, '\n');
}

static void explain_unanswered(const struct relay_receipt *receipt, enum action_kind kind,
                               struct strbuf *out)
{
    int64_t silent = receipt->members - receipt->answered;

    if (!receipt->knows_members) {
        strbuf_adds(out, "Kafka has the action, but the watcher cannot tell who is in the group: ");
        printable_adds(out, *receipt->silent ? receipt->silent : "no answer yet");
        strbuf_addc(out, '\n');
        return;
    }
    strbuf_addf(out, "%" PRId64 " of %" PRId64 " members of the group %s not answered: ", silent,
                receipt->members, ONE_OR_MANY(silent, "has", "have"));
    printable_adds(out, receipt->silent);
    strbuf_addf(out,
                ". Such a tracker may have just started or died, %s. Otherwise, make sure that it "
                "has tracker.actions_topic set, and run monitor check on its machine\n",
                kind == ACTION_ORDER_GIVEN_UP ? "and each one that starts reads the action first"
                                              : "so try again");
}

void relay_reply_add_failure(const struct relay_reply *r, const struct target *target,
                             enum action_kind kind, struct strbuf *out)
{
    int64_t others = r->receipt.answered - relay_reply_count_obeying(r, kind);

    if (target->role == ROLE_ALONE)
        return;
    if (!r->is_sent)
        explain_unsent(target, out);
    else if (!relay_reply_is_complete(r, target))
        explain_unanswered(&r->receipt, kind, out);
    if (others > 0)
        strbuf_addf(out,
                    "%" PRId64 " tracker%s read the action, but %s %s paused; a later action has "
                    "replaced it, or the clocks differ\n",
                    others, ONE_OR_MANY(others, " has", "s have"), ONE_OR_MANY(others, "is", "are"),
                    kind == ACTION_PAUSED ? "not" : "still");
}
