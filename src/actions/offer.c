#include "actions/offer.h"

#include <inttypes.h>
#include <sys/param.h>

#include "actions/earlier.h"
#include "actions/preview.h"
#include "text/plural.h"

/* The limit holds for the dead letters of another program only if they count their failures. */
static bool is_over_limit(const struct refusal *r)
{
    return !r->is_foreign && r->replays >= OFFER_MAX_REPLAYS;
}

static bool can_send(const struct refusal *r, bool skips_outdated)
{
    return !is_over_limit(r) && preview_fate_of(r, skips_outdated) == PREVIEW_SEND;
}

static bool can_send_first(const void *, const struct refusal *r)
{
    return can_send(r, !r->is_end_refused) && !refusal_may_be_booked(r);
}

bool offer_sends_any(const struct refusal *const *refusals, size_t count)
{
    LOCAL_EARLIER_CHECK check = {.skips_outdated = true, .is_sent = can_send_first};

    for (size_t i = 0; i < count; i++)
        if (can_send(refusals[i], true) && !earlier_find_unsent(&check, refusals[i]))
            return true;
    return false;
}

size_t offer_count_outdated(const struct refusal *const *refusals, size_t count)
{
    LOCAL_REFUSAL_LIST outdated = {0}, earlier = {0};
    struct hash_table added = {0};
    size_t left_out = 0;

    for (size_t i = 0; i < count; i++)
        if (preview_fate_of(refusals[i], true) == PREVIEW_OUTDATED)
            *array_add(&outdated) = refusals[i];
    if (outdated.count == 0)
        return 0;
    earlier_find(refusals, count, true, &earlier);
    ARRAY_EACH (r, &earlier)
        hash_table_get(&added, &(*r)->line, sizeof((*r)->line), 1);
    ARRAY_EACH (r, &outdated)
        left_out += !hash_table_find(&added, &(*r)->line, sizeof((*r)->line));
    hash_table_release(&added);
    return left_out;
}

static void write_list(const struct refusal_list *list, const char *verb, const char *indent,
                       struct strbuf *out)
{
    if (list->count == 0)
        return;
    strbuf_addf(out, "%sthis %s %zu earlier refusal%s of the same order%s:\n", indent, verb,
                list->count, PLURAL_S(list->count), PLURAL_S(list->count));
    earlier_write(list, indent, out);
}

static void write_found(struct earlier_check *check, const struct refusal *const *refusals,
                        size_t count, const char *indent, struct strbuf *out)
{
    LOCAL_REFUSAL_LIST due = {0}, earlier = {0}, sent = {0}, outdated = {0};

    for (size_t i = 0; i < count; i++)
        if (earlier_is_due(refusals[i], true))
            *array_add(&due) = refusals[i];
    earlier_find(due.items, due.count, false, &earlier);
    ARRAY_EACH (r, &earlier) {
        if ((*r)->outdated_ms && !(*r)->is_end_refused)
            *array_add(&outdated) = *r;
        else if (can_send_first(NULL, *r) && !earlier_find_unsent(check, *r))
            *array_add(&sent) = *r;
    }
    write_list(&sent, "first sends", indent, out);
    write_list(&outdated, "needs --skip-outdated or --send outdated for", indent, out);
}

static void write_held_back(struct earlier_check *check, const struct refusal *const *refusals,
                            size_t count, const char *indent, struct strbuf *out)
{
    LOCAL_REFUSAL_LIST obstacles = {0};
    struct hash_table named = {0};
    size_t held = 0;

    for (size_t i = 0; i < count; i++) {
        const struct refusal *unsent = earlier_find_unsent(check, refusals[i]);

        if (!unsent || !can_send(refusals[i], true))
            continue;
        held++;
        hash_table_get(&named, &unsent->line, sizeof(unsent->line), 1);
        if (named.count > obstacles.count)
            *array_add(&obstacles) = unsent;
    }
    hash_table_release(&named);
    if (held == 0)
        return;
    strbuf_addf(
        out, "%sthis redrive holds back %zu event%s, because it cannot send an earlier refusal:\n",
        indent, held, PLURAL_S(held));
    earlier_write(&obstacles, indent, out);
    strbuf_addf(out,
                "%s    send or dismiss such refusals first; monitor order ID has the commands\n",
                indent);
}

static void write_over_limit(const struct refusal *const *refusals, size_t count,
                             const char *indent, struct strbuf *out)
{
    int64_t most = 0;
    size_t over = 0;

    for (size_t i = 0; i < count; i++) {
        if (!is_over_limit(refusals[i]) || preview_fate_of(refusals[i], true) != PREVIEW_SEND)
            continue;
        most = MAX(most, refusals[i]->replays);
        over++;
    }
    if (over > 0)
        strbuf_addf(out,
                    "%sthis redrive leaves out %zu that reached the replay limit; add "
                    "--max-replays %" PRId64 "\n",
                    indent, over, most + 1);
}

void offer_write_remarks(const struct refusal *const *refusals, size_t count, const char *indent,
                         struct strbuf *out)
{
    LOCAL_EARLIER_CHECK check = {.skips_outdated = true, .is_sent = can_send_first};

    write_over_limit(refusals, count, indent, out);
    if (!earlier_exists(refusals, count))
        return;
    write_found(&check, refusals, count, indent, out);
    write_held_back(&check, refusals, count, indent, out);
}
