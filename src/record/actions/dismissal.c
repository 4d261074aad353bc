#include "record/actions/dismissal.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

void dismissal_place(char out[DISMISSAL_PLACE_SIZE], const char *topic, int32_t partition,
                     int64_t offset)
{
    snprintf(out, DISMISSAL_PLACE_SIZE, "%.249s/%" PRId32 " @%" PRId64, topic, partition, offset);
}

const struct action *dismissals_of_record(const struct actions *all, const char *place,
                                          const char *service, int64_t until_ms)
{
    for (const struct action_link *l = actions_at(all, place); l; l = l->older) {
        const struct action *d = l->action;

        if (d->at_ms <= until_ms && (!service || !d->service || strcmp(service, d->service) == 0))
            return d->kind == ACTION_DISMISSED ? d : NULL;
    }
    return NULL;
}

const struct action *dismissals_of_dead_letter(const struct actions *all, const char *place,
                                               int64_t until_ms)
{
    return dismissals_of_record(all, place, NULL, until_ms);
}
