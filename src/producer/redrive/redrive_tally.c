#include "producer/redrive/redrive_tally.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/utf8.h"

static const char *const fate_names[REDRIVE_FATES] = {
    [REDRIVE_SEND] = "to send",
    [REDRIVE_NO_TOPIC] = "undeliverable",
    [REDRIVE_OVER_LIMIT] = "over --max-replays",
    [REDRIVE_NO_VALUE] = "incomplete",
    [REDRIVE_DISMISSED] = "dismissed",
    [REDRIVE_GIVEN_UP] = "given up",
    [REDRIVE_OUTDATED] = "outdated",
    [REDRIVE_UNJUDGED] = "not in the journal",
    [REDRIVE_RESENT] = "sent again already",
    [REDRIVE_DIVERTED] = "sent with --to",
    [REDRIVE_CLOSED] = "closed",
    [REDRIVE_ALTERED] = "not the original",
    [REDRIVE_NO_RECORD] = "not such a record",
    [REDRIVE_UNREAD] = "original not read",
    [REDRIVE_HELD_BACK] = "held back",
    [REDRIVE_UNTRACED] = "topic unknown",
    [REDRIVE_OTHER_PROGRAM] = "of another program",
    [REDRIVE_FOREIGN] = "not a dead letter",
};

static int by_name(const void *a, const void *b)
{
    return strcmp((*(struct redrive_topic *const *)a)->name,
                  (*(struct redrive_topic *const *)b)->name);
}

struct redrive_topic *redrive_tally_topic(struct redrive_tally *t, const char *name)
{
    struct redrive_topic *added;

    name = name ? name : "-";
    ARRAY_EACH (topic, &t->topics) {
        if (strcmp((*topic)->name, name) == 0)
            return *topic;
    }
    added = mem_alloc(sizeof(*added) + strlen(name) + 1);
    memcpy(added->name, name, strlen(name) + 1);
    *array_add(&t->topics) = added;
    array_sort(&t->topics, by_name);
    return added;
}

void redrive_count_at(struct redrive_place *place, int64_t partition, int64_t offset)
{
    if (place->count++ == 0) {
        place->partition = (int32_t)partition;
        place->offset = offset;
    }
}

static void add_name(const struct refusal *r, const char *remark, struct strbuf *out)
{
    char place[DISMISSAL_PLACE_SIZE];
    LOCAL_STRBUF line = {0};

    strbuf_addf(&line, "    %s  %.100s", refusal_position(r, place), r->id ? r->id : "-");
    if (remark)
        strbuf_addf(&line, "  %s", remark);
    printable_add(out, line.data, line.len, SIZE_MAX);
    strbuf_addc(out, '\n');
}

void redrive_tally_add(struct redrive_tally *t, const struct refusal *r, enum redrive_fate fate,
                       const char *remark)
{
    if (t->totals[fate]++ < REDRIVE_NAMED)
        add_name(r, remark, &t->names[fate]);
    redrive_tally_topic(t, r->topic)->counts[r->reason][fate]++;
    if (fate == REDRIVE_GIVEN_UP)
        *array_add(&t->given_up) = r->dead_letter;
    if (fate == REDRIVE_NO_VALUE)
        redrive_count_at(&t->incomplete, r->dead_letter.partition, r->dead_letter.offset);
}

void redrive_tally_failure(struct redrive_tally *t, const struct refusal *r)
{
    t->counts.failed++;
    redrive_count_at(&redrive_tally_topic(t, r->topic)->failed, r->dead_letter.partition,
                     r->dead_letter.offset);
}

int64_t redrive_topic_count(const struct redrive_topic *t, enum redrive_fate fate)
{
    int64_t count = 0;

    for (int reason = 0; reason < RECORD_REASON_COUNT; reason++)
        count += t->counts[reason][fate];
    return count;
}

static void write_rows(const struct redrive_topic *t, enum record_reason reason, struct strbuf *out)
{
    for (int fate = 0; fate < REDRIVE_FATES; fate++)
        if (t->counts[reason][fate] > 0)
            strbuf_addf(out, "%9" PRId64 "  %-11s  %-18s  %s\n", t->counts[reason][fate],
                        record_reason_name(reason), fate_names[fate], t->name);
}

void redrive_tally_write_table(const struct redrive_tally *t, struct strbuf *out)
{
    strbuf_addf(out, "%9s  %-11s  %-18s  topic\n", "records", "reason", "");
    for (enum record_reason reason = 0; reason < RECORD_REASON_COUNT; reason++)
        ARRAY_EACH (topic, &t->topics)
            write_rows(*topic, reason, out);
}

void redrive_tally_release(struct redrive_tally *t)
{
    for (int fate = 0; fate < REDRIVE_FATES; fate++)
        strbuf_release(&t->names[fate]);
    ARRAY_EACH (topic, &t->topics)
        free(*topic);
    free(t->topics.items);
    free(t->given_up.items);
    trace_names_release(&t->guessed_headers);
}
