#include "record/commits/commit_room.h"

#include "record/commits/commit_text.h"

#define NEARLY_FULL_PERCENT 75
#define MARGIN_PERCENT      10

/* A monitor that starts reads only the last minutes of a rotated log. */
#define REPEAT_MS 300000

enum commit_room commit_room_after(enum commit_room before, int percent)
{
    if (percent == COMMIT_TEXT_OVERFLOW)
        return COMMIT_FULL;
    if (before == COMMIT_FULL && percent >= 100 - MARGIN_PERCENT)
        return COMMIT_FULL;
    if (percent >= NEARLY_FULL_PERCENT)
        return COMMIT_NEARLY_FULL;
    if (before != COMMIT_HAS_ROOM && percent >= NEARLY_FULL_PERCENT - MARGIN_PERCENT)
        return COMMIT_NEARLY_FULL;
    return COMMIT_HAS_ROOM;
}

bool commit_rooms_need_line(struct commit_rooms now, struct commit_rooms logged, int64_t age_ms)
{
    if (now.nearly_full != logged.nearly_full || now.full != logged.full)
        return true;
    return now.nearly_full + now.full > 0 && age_ms >= REPEAT_MS;
}
