#include "history/summary/calendar.h"

#include "base/time_units.h"
#include "settings/date_list.h"

#define DAYS_MAX 3653 /* the holidays may leave no working day at all */

static int64_t offset_ms(const struct calendar *c, int64_t ms)
{
    return c->offset_at ? c->offset_at(ms) * INT64_C(1000) : 0;
}

static bool is_working_day(const struct calendar *c, int64_t day)
{
    int64_t since_monday = (day + 3) % 7; /* January 1, 1970 was a Thursday */

    return since_monday < 5 && !date_list_has(c->holidays, day);
}

int64_t calendar_span_ms(const struct calendar *c, int64_t now_ms, int64_t working_ms)
{
    int64_t local_ms = now_ms + offset_ms(c, now_ms);
    int64_t today = local_ms / DAY_MS;

    for (int64_t day = today; day > today - DAYS_MAX; day--) {
        int64_t passed_ms = is_working_day(c, day) ? local_ms - day * DAY_MS : 0;

        if (passed_ms > working_ms) {
            local_ms -= working_ms;
            break;
        }
        working_ms -= passed_ms;
        local_ms = day * DAY_MS;
    }
    /* The clocks may have been changed in between. */
    return now_ms - (local_ms - offset_ms(c, local_ms - offset_ms(c, now_ms)));
}
