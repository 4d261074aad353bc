#include "producer/redrive/redrive_partition.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "base/utf8.h"
#include "record/log/log_event.h"

#define RULE_BYTES       300 /* the longest rule and the text before it */
#define SHOWN_TEXT_BYTES 80
#define CLEARED_AT_ONCE  128 /* departures; to write the text for each would take long */

/* ---- where to begin ---- */

/* Takes over the progress that was STORED BY 0.1.0: see earlier_redrives.h. */
static void take_over(struct redrive_progress *before, const struct dead_letter_partition *d)
{
    before->next = d->low;
    for (int i = 0; i < RECORD_REASON_COUNT; i++)
        before->next = MAX(before->next, d->by_reason[i]);
    for (int i = 0; i < RECORD_REASON_COUNT; i++) {
        struct redrive_traits traits = {.reason = (enum record_reason)i};
        int64_t from = d->by_reason[i] < 0 ? d->low : d->by_reason[i];

        if (from < before->next)
            redrive_progress_keep_all_open(before, REDRIVE_BY_REASON, &traits, from);
    }
}

static int fail_foreign(const struct dead_letter_partition *d, struct err *e)
{
    LOCAL_STRBUF text = {0};

    printable_add(&text, d->description, d->description_len, SHOWN_TEXT_BYTES);
    return err_set(e, ERR_RUNTIME,
                   "partition %" PRId32 ": the offset %" PRId64
                   " was committed by another program, with the metadata \"%s\": reset the offsets "
                   "of that group with kafka-consumer-groups",
                   d->partition, d->committed, strbuf_text(&text));
}

/* Returns where to begin. The commit may belong to a topic that was recreated since, or to records
 * that have expired. */
static int64_t find_start(struct redrive_progress *before, const struct dead_letter_partition *d,
                          const struct log *log)
{
    int64_t first = redrive_progress_first(before);

    if (before->next > d->high) {
        log_with(log, EVENT_REDRIVE_TOPIC_RECREATED, NULL, LOG_INT("partition", d->partition),
                 LOG_INT("committed", before->next), LOG_INT("end", d->high));
        redrive_progress_release(before);
        before->next = d->low;
    } else if (first >= d->low) {
        return first;
    } else {
        log_with(log, EVENT_REDRIVE_OFFSETS_EXPIRED, NULL, LOG_INT("partition", d->partition),
                 LOG_INT("from", first), LOG_INT("to", d->low));
    }
    return d->low;
}

int redrive_partition_begin(struct redrive_partition *p, struct dead_letter_partition *d,
                            int64_t latest_start, const struct log *log, struct err *e)
{
    *p = (struct redrive_partition){.partition = d->partition,
                                    .low = d->low,
                                    .is_reset = d->committed >= 0 && d->description_len == 0,
                                    .end = d->high,
                                    .has_news = true};
    if (d->committed < 0)
        take_over(&p->before, d);
    else if (redrive_progress_read(&p->before, d->committed, d->description, d->description_len) <
             0)
        return fail_foreign(d, e);
    d->start = find_start(&p->before, d, log);
    d->start = MAX(MIN(d->start, latest_start), d->low);
    p->next = p->reach = p->cleared = d->start;
    /* At worst, a range of open offsets is split in two. */
    p->bytes_each = (size_t)snprintf(NULL, 0, ",2+%" PRId64, p->end - p->next);
    return 0;
}

void redrive_partition_release(struct redrive_partition *p)
{
    redrive_progress_release(&p->before);
    redrive_progress_release(&p->now);
    redrive_progress_release(&p->brief);
    free(p->planned.items);
}

/* ---- reading ---- */

/* Writes the conditions by which earlier runs have left a dead letter open. Returns true if this
 * run cannot judge them. */
static bool inherit(const struct redrive_partition *p, int64_t offset,
                    const struct redrive_traits *traits, struct strbuf *conditions)
{
    if (redrive_progress_is_open(&p->before, offset, traits, conditions) == REDRIVE_UNSURE)
        return true;
    if (p->sends && conditions->len > 0)
        redrive_conditions_remove(conditions, REDRIVE_IF_UNSENT);
    return false;
}

static void leave_briefly(struct redrive_partition *p, int64_t offset,
                          const struct redrive_traits *traits)
{
    LOCAL_STRBUF conditions = {0};
    bool is_unsure;

    if (!p->sends)
        return;
    is_unsure = inherit(p, offset, traits, &conditions);
    if (!is_unsure && !traits->is_recorded) {
        strbuf_adds(&conditions, conditions.len > 0 ? "&" : "");
        redrive_condition_write(REDRIVE_IF_UNSENT, traits, NULL, &conditions);
    }
    p->stretch += is_unsure;
    redrive_progress_leave(&p->brief, offset, strbuf_text(&conditions), is_unsure);
}

void redrive_partition_leave(struct redrive_partition *p, int64_t offset,
                             const struct redrive_traits *traits, const char *condition)
{
    LOCAL_STRBUF conditions = {0};
    bool is_unsure = inherit(p, offset, traits, &conditions);

    redrive_conditions_add(&conditions, condition);
    redrive_progress_leave(&p->now, offset, strbuf_text(&conditions), is_unsure);
    leave_briefly(p, offset, traits);
}

void redrive_partition_leave_all(struct redrive_partition *p, int64_t offset,
                                 enum redrive_rule_kind kind, const struct redrive_traits *traits)
{
    LOCAL_STRBUF condition = {0};

    if (offset >= redrive_progress_open_from(&p->before, kind, traits)) {
        redrive_progress_keep_all_open(&p->now, kind, traits, offset);
        leave_briefly(p, offset, traits);
        return;
    }
    redrive_condition_write(redrive_rule_condition(kind), traits, NULL, &condition);
    redrive_partition_leave(p, offset, traits, condition.data);
}

void redrive_partition_pass(struct redrive_partition *p, const struct redrive_traits *traits)
{
    redrive_progress_pass(&p->now, traits);
    redrive_progress_pass(&p->brief, traits);
    p->stretch += !traits->is_recorded;
}

size_t redrive_partition_plan(struct redrive_partition *p, int64_t offset,
                              const struct redrive_traits *traits)
{
    struct redrive_traits afterwards = *traits;

    afterwards.is_recorded = p->sends != NULL;
    redrive_partition_pass(p, &afterwards);
    *array_add(&p->planned) = (struct redrive_planned){
        .offset = offset, .stretch = traits->is_recorded ? -1 : p->stretch};
    return p->planned.count - 1;
}

void redrive_partition_advance(struct redrive_partition *p, int64_t next)
{
    if (next > p->next) {
        p->next = MIN(next, p->end);
        p->has_news = true;
    }
}

/* ---- the text ---- */

/* Returns the offset of the planned dead letter at this place, or where the reading has ended. */
static int64_t offset_at(const struct redrive_partition *p, size_t planned)
{
    return planned < p->planned.count ? p->planned.items[planned].offset : p->next;
}

/* Adds the planned dead letters in [first, end) that are not done. They are of one stretch. */
static void add_stretch(const struct redrive_planned *first, const struct redrive_planned *end,
                        bool is_brief, struct redrive_progress *out)
{
    LOCAL_STRBUF unsent = {0};
    size_t open = 0;

    for (const struct redrive_planned *each = first; each < end; each++)
        open += !each->is_done;
    if (is_brief && first->stretch >= 0 && open > REDRIVE_SPAN_MIN) {
        redrive_condition_write(REDRIVE_IF_UNSENT, NULL, NULL, &unsent);
        redrive_progress_add_span(out, (struct redrive_range){first->offset, end[-1].offset},
                                  unsent.data);
        return;
    }
    for (const struct redrive_planned *each = first; each < end; each++)
        if (!each->is_done)
            redrive_progress_keep_open(out, each->offset);
}

static void add_planned(const struct redrive_partition *p, int64_t upto, bool is_brief,
                        struct redrive_progress *out)
{
    const struct redrive_planned *all = p->planned.items;

    for (size_t first = p->first_open, end; offset_at(p, first) < upto; first = end) {
        end = first + 1;
        while (offset_at(p, end) < upto && all[end].stretch == all[first].stretch)
            end++;
        add_stretch(&all[first], &all[end], is_brief, out);
    }
}

/* Writes the progress whose parts meet at `upto`. Returns false if it needs more than `room`. */
static bool describe(const struct redrive_partition *p, int64_t upto, bool is_brief, size_t room,
                     struct strbuf *out, int64_t *first)
{
    struct redrive_progress joined = {.next = MAX(upto, p->before.next)};
    bool may_fit;

    if (is_brief && !p->sends)
        return false;
    redrive_progress_add_part(&joined, is_brief ? &p->brief : &p->now, 0, upto);
    add_planned(p, upto, is_brief, &joined);
    redrive_progress_seal(&joined, p->sends);
    redrive_progress_add_part(&joined, &p->before, upto, joined.next);
    may_fit = 2 * joined.left_count <= room;
    strbuf_reset(out);
    if (may_fit)
        redrive_progress_write(&joined, out);
    *first = redrive_progress_first(&joined);
    redrive_progress_release(&joined);
    return may_fit && out->len <= room;
}

/* Offsets are preferred, since any later run can judge them. */
bool redrive_partition_describe(struct redrive_partition *p, struct strbuf *out, int64_t *first)
{
    const int64_t places[] = {offset_at(p, p->after_done), p->cleared};

    for (int is_brief = 0; is_brief <= 1; is_brief++)
        for (size_t i = 0; i < sizeof(places) / sizeof(*places); i++)
            if (describe(p, places[i], is_brief, REDRIVE_PROGRESS_MAX_BYTES, out, first))
                return true;
    return false;
}

/* ---- sending ---- */

static bool fits(const struct redrive_partition *p, int64_t upto, size_t reserve)
{
    LOCAL_STRBUF text = {0};
    size_t room = REDRIVE_PROGRESS_MAX_BYTES - MIN(reserve, REDRIVE_PROGRESS_MAX_BYTES);
    int64_t first;

    return describe(p, upto, false, room, &text, &first) ||
           describe(p, upto, true, room, &text, &first);
}

/* If the only record in flight fails, what was stored before it remains true. So it is enough that
 * its success can be described. That usually makes a text that is nearly full shorter. */
static bool fits_alone(struct redrive_partition *p, size_t planned)
{
    int64_t upto = MAX(p->reach, offset_at(p, planned) + 1);
    bool has_room;

    p->planned.items[planned].is_done = true;
    has_room = fits(p, upto, 0);
    p->planned.items[planned].is_done = false;
    if (has_room)
        p->cleared = upto;
    return has_room;
}

enum redrive_room redrive_partition_room(struct redrive_partition *p, size_t planned)
{
    if (p->allowance > 0 && offset_at(p, planned) < p->cleared)
        return REDRIVE_ROOM_ENOUGH;
    p->allowance = 0;
    for (size_t count = CLEARED_AT_ONCE; count > 0; count /= 4) {
        int64_t upto = MAX(p->reach, offset_at(p, planned + count));

        if (fits(p, upto, (p->in_flight + count) * p->bytes_each + RULE_BYTES)) {
            p->cleared = upto;
            p->allowance = count;
            return REDRIVE_ROOM_ENOUGH;
        }
    }
    if (p->in_flight > 0 || p->has_news)
        return REDRIVE_ROOM_LATER;
    return fits_alone(p, planned) ? REDRIVE_ROOM_ENOUGH : REDRIVE_ROOM_NONE;
}

void redrive_partition_depart(struct redrive_partition *p, size_t planned)
{
    p->reach = MAX(p->reach, offset_at(p, planned) + 1);
    p->allowance -= p->allowance > 0;
    p->in_flight++;
}

void redrive_partition_cover(struct redrive_partition *p, size_t planned)
{
    p->planned.items[planned].is_done = true;
    p->after_done = MAX(p->after_done, planned + 1);
    while (p->first_open < p->planned.count && p->planned.items[p->first_open].is_done)
        p->first_open++;
    p->has_news = true;
}

void redrive_partition_arrive(struct redrive_partition *p, size_t planned, bool is_done)
{
    p->in_flight--;
    if (is_done)
        redrive_partition_cover(p, planned);
}

int64_t redrive_partition_leave_topic(struct redrive_partition *p, const char *topic)
{
    const struct redrive_traits traits = {.topic = topic};
    int64_t from = MAX(p->reach, redrive_progress_open_from(&p->before, REDRIVE_BY_TOPIC, &traits));

    redrive_progress_keep_all_open(&p->now, REDRIVE_BY_TOPIC, &traits, from);
    redrive_progress_keep_all_open(&p->brief, REDRIVE_BY_TOPIC, &traits, from);
    p->allowance = 0;
    return from;
}
