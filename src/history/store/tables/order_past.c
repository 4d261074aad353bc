/* The column `past` of an order: its steps and their times. */

#include "history/store/tables/store_tables.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

#include "base/histogram.h"

static void add_entry(struct strbuf *past, enum past_kind kind, const struct status *step,
                      int64_t value)
{
    PACK_NUMBERS(past, (int64_t)status_number(step) * PAST_KINDS + kind, value);
}

/* An event that a tracker has refused counts, too: the shop has sent it. */
static size_t find_steps(const struct story *story, const struct fact *steps[PAST_STEPS_MAX])
{
    size_t count = 0;

    ARRAY_EACH (f, &story->facts) {
        size_t known = 0;

        if (!(*f)->is_step || !fact_step(*f) || fact_is(*f, FACT_IS_TOMBSTONE))
            continue;
        while (known < count && fact_step(steps[known]) != fact_step(*f))
            known++;
        if (known == count && count < PAST_STEPS_MAX)
            steps[count++] = *f;
    }
    return count;
}

/* Notes the fields of a fact that the order has not had before. Returns how many those are. */
static size_t add_new_fields(const struct fact *f, size_t from_step, size_t room,
                             struct strbuf *seen, struct strbuf *past)
{
    const char *rest = f->names;
    size_t count = 0;

    for (struct order_name name; count < room && order_names_next(&rest, &name);) {
        size_t before = seen->len;

        if (order_name_is_field(&name))
            order_names_add(seen, name.kind, name.text, name.len);
        if (seen->len == before || from_step == 0)
            continue;
        PACK_NUMBERS(past, (int64_t)from_step * PAST_KINDS + PAST_LATE_GROUP,
                     order_group_key(&name));
        count++;
    }
    return count;
}

static void add_late_groups(const struct story *story, const struct fact *const *steps,
                            size_t count, struct strbuf *past)
{
    LOCAL_STRBUF seen = {0};
    const char *names = NULL;
    size_t room = PAST_LATE_MAX;
    size_t step = 0;

    ARRAY_EACH (f, &story->facts) {
        if (step + 1 < count && *f == steps[step + 1])
            step++;
        if (!(*f)->names || (*f)->names == names) /* the facts of a pack share equal texts */
            continue;
        names = (*f)->names;
        room -= add_new_fields(*f, step + ((*f)->at_ms > steps[step]->at_ms + STALL_MS), room,
                               &seen, past);
    }
}

/* Returns when the order began. Without a step, that is the time of its first line. */
static int64_t add_steps(const struct story *story, struct strbuf *past)
{
    const struct fact *steps[PAST_STEPS_MAX];
    size_t count = find_steps(story, steps);
    int64_t began_ms = count > 0 ? steps[0]->at_ms : story->facts.items[0]->at_ms;

    if (story->changes.count == 0 && !story->exists)
        return began_ms;
    add_entry(past, PAST_BEGINNING, count > 0 ? fact_step(steps[0]) : NULL, began_ms / 1000);
    for (size_t i = 0; i < count; i++) {
        const struct status *step = fact_step(steps[i]);

        add_entry(past, step->ending == ENDING_FAILED ? PAST_FAILED : PAST_REACHED, step,
                  MAX(steps[i]->at_ms / 1000 - began_ms / 1000, 0));
    }
    if (count > 0)
        add_late_groups(story, steps, count, past);
    return began_ms;
}

int64_t store_past_write(const struct story *story, struct strbuf *past)
{
    int64_t last_ms = story->changes.count ? story->changes.items[0].since_ms : story->now.since_ms;
    int64_t began_ms = add_steps(story, past);

    if (story->event_count > 1)
        add_entry(past, PAST_SECOND_EVENT, NULL, 0);
    ARRAY_EACH (change, &story->changes) {
        add_entry(past, change->is_first ? PAST_FIRST_CHANGE : PAST_CHANGE, change->step,
                  histogram_round(change->since_ms - last_ms));
        last_ms = change->since_ms;
    }
    ARRAY_EACH (step, &story->steps)
        add_entry(past, PAST_STEP, *step, 0);
    return began_ms;
}

void store_past_read(const void *bytes, size_t len, struct order_past *out)
{
    struct unpacker past = unpack_begin(bytes, len);
    int64_t began;

    out->first = unpack_number(&past) / PAST_KINDS;
    began = unpack_number(&past);
    out->began_ms = 1000 * began;
    out->count = 0;
    out->late_count = 0;
    while (unpack_has_more(&past)) {
        int64_t head = unpack_number(&past);
        int64_t value = unpack_number(&past);
        int64_t kind = head % PAST_KINDS;

        if ((kind == PAST_REACHED || kind == PAST_FAILED) && out->count < PAST_STEPS_MAX) {
            out->steps[out->count].status = head / PAST_KINDS;
            out->steps[out->count].is_failure = kind == PAST_FAILED;
            out->steps[out->count++].at_ms = 1000 * (began + value);
        } else if (kind == PAST_LATE_GROUP && out->late_count < PAST_LATE_MAX) {
            out->late[out->late_count].from_step = (size_t)(head / PAST_KINDS);
            out->late[out->late_count++].group = value;
        } else {
            return;
        }
    }
}

bool store_past_knows(const struct order_past *past, int64_t group, size_t step)
{
    for (size_t i = 0; i < past->late_count; i++)
        if (past->late[i].group == group)
            return step >= past->late[i].from_step;
    return true;
}

bool store_past_has_stalled(const struct order_past *past, size_t step, int64_t stall_ms)
{
    return step + 1 == past->count ||
           past->steps[step + 1].at_ms - past->steps[step].at_ms > stall_ms;
}
