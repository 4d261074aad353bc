#include "record/commits/group_pace.h"

#include <sys/param.h>

#include "base/time_units.h"

/* When orders are rare, each waits for a random part of the commit interval. So many commits are
 * needed until the longest waits are close to the interval. */
#define KNOWN_AFTER 8

#define STUCK_MIN_MS    30000            /* a rebalance or a restart may take so long */
#define SILENT_MS       (3 * MINUTE_MS)  /* three commit intervals of Kafka Connect */
#define STUCK_ANYWAY_MS (15 * MINUTE_MS) /* for a group whose habits are not known */

void group_pace_add_wait(struct group_pace *p, int64_t wait_ms)
{
    p->waits_ms[p->commits++ % GROUP_PACE_SAMPLES] = wait_ms;
}

void group_pace_note(struct group_pace *p, const struct group_look *look)
{
    if (look->has_moved) {
        /* A consumer also commits when it leaves, so the group must have been empty before. */
        p->commits_without_members = look->members == 0 && p->has_looked && p->members == 0;
        p->to_end += look->to_end;
        p->before_end += look->before_end;
    }
    if (look->has_moved && look->wait_ms >= 0)
        group_pace_add_wait(p, look->wait_ms);
    if (look->members != 0)
        p->empty_since_ms = 0;
    else if (p->has_looked && p->members != 0)
        p->empty_since_ms = look->at_ms;
    p->had_members |= look->members > 0;
    p->members = look->members;
    p->has_looked = true;
}

/* Of enough waits the second longest counts, so that one outage does not become a habit. */
int64_t group_pace_usual_ms(const struct group_pace *p)
{
    int64_t longest = -1;
    int64_t second = -1;

    for (int64_t i = 0; i < MIN(p->commits, GROUP_PACE_SAMPLES); i++) {
        second = MAX(second, MIN(longest, p->waits_ms[i]));
        longest = MAX(longest, p->waits_ms[i]);
    }
    return p->commits >= KNOWN_AFTER ? second : longest;
}

int64_t group_pace_patience_ms(const struct group_pace *p)
{
    return MAX(group_pace_usual_ms(p) * 5 / 2,
               p->commits >= KNOWN_AFTER ? STUCK_MIN_MS : SILENT_MS);
}

bool group_pace_is_deserted(const struct group_pace *p)
{
    return p->has_looked && p->members == 0 && !p->commits_without_members;
}

bool group_pace_may_commit_one_less(const struct group_pace *p, bool is_at_an_end)
{
    if (p->to_end > 0)
        return false;
    if (p->before_end > 0)
        return true;
    return !is_at_an_end && !group_pace_is_deserted(p);
}

enum group_state group_pace_judge(const struct group_pace *p, int64_t oldest_ms,
                                  int64_t commit_since_ms, int64_t now_ms)
{
    int64_t usual_ms = group_pace_usual_ms(p);
    int64_t limit_ms = MAX(usual_ms * 5 / 2, STUCK_MIN_MS);
    int64_t still_ms = now_ms - MAX(oldest_ms, commit_since_ms);

    /* Its members have left. One more interval shows whether it continues without them. */
    if (group_pace_is_deserted(p) && p->had_members && p->empty_since_ms > 0 &&
        MIN(still_ms, now_ms - p->empty_since_ms) > MAX(usual_ms * 5 / 4, STUCK_MIN_MS))
        return GROUP_STUCK;
    if (p->commits >= KNOWN_AFTER)
        return still_ms > limit_ms ? GROUP_STUCK : GROUP_KEEPS_UP;
    /* Nobody has seen this group alive, so the age of its records is all that is known. */
    if (group_pace_is_deserted(p) && !p->had_members)
        still_ms = now_ms - oldest_ms;
    if (still_ms > MAX(limit_ms, STUCK_ANYWAY_MS))
        return GROUP_STUCK;
    return still_ms > MAX(limit_ms, SILENT_MS) ? GROUP_SILENT : GROUP_KEEPS_UP;
}
