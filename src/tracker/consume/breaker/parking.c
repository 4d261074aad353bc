/* The parked orders of all lanes together. They stay in the windows of their lanes, but the handler
 * is the same for all, so one choice across all lanes says which order goes next. The rule is step
 * 3 in breaker.c; this file finds the orders and changes their state. */

#include "tracker/consume/breaker/parking.h"

#define UNFIT_MS 100 /* until a record is compared with the settings again */

/* What one pass over the windows has found. */
struct survey {
    uint64_t in_progress; /* orders that were parked, and now have attempts */
    uint64_t sending;     /* those of them that do not wait for a backoff */
    struct parked next;   /* to release, */
    uint64_t width;       /* if fewer than this are in progress */
    struct parked probe;
};

/* The order has no deadline: parking_release decides. */
void parking_add(struct lane *lane, struct slot *slot, struct lane_env *env)
{
    breaker_park(&env->breaker, &slot->breaker, env->now_ms);
    slots_park(&lane->slots, &env->pool, slot, INT64_MAX);
}

void parking_add_unfit(struct lane *lane, struct slot *slot, struct lane_env *env)
{
    breaker_note_failure(&env->breaker, &slot->breaker, env->now_ms, lane_up_ms(env));
    slots_park(&lane->slots, &env->pool, slot, env->now_ms + UNFIT_MS);
}

/* If its oldest record is settled, the line follows in this turn and makes room. */
bool parking_is_stuck(const struct lane *lane, const struct slot *slot, const struct lane_env *env)
{
    if (breaker_needs_evidence(&slot->breaker, env->now_ms))
        return false;
    return env->window_bytes > 0 && lane->slots.held_bytes >= env->window_bytes &&
           slots_at(&lane->slots, 0)->state != SLOT_SETTLED;
}

/* A record that fits no settings waits for no success. */
static bool is_parked_order(const struct slot *slot)
{
    return slot->state == SLOT_PARKED && slot->breaker.parkings > 0;
}

static bool is_in_progress(const struct slot *slot)
{
    return slot->breaker.parkings > 0 &&
           (slot->state == SLOT_READY || slot->state == SLOT_ATTEMPTING ||
            slot->state == SLOT_WAITING);
}

static void begin_round(struct parked p, const struct lane_env *env)
{
    breaker_release(&p.slot->breaker, lane_up_ms(env));
    p.slot->line.attempts = 0;
    p.slot->failing_mark = 0;
    slots_set(&p.lane->slots, p.slot, SLOT_READY);
}

/* The attempt has the number of the last one, so that the order again has none left. */
static void repeat_last_attempt(struct parked p)
{
    p.slot->line.attempts--;
    slots_set(&p.lane->slots, p.slot, SLOT_READY);
}

/* Compares a parked order with the best ones so far. One that can wait no longer is made ready. */
static void consider(struct survey *s, struct parked p, const struct lane_env *env)
{
    const struct breaker *b = &env->breaker;
    const struct breaker_order *o = &p.slot->breaker;
    uint64_t width = breaker_width(b, o, parking_is_stuck(p.lane, p.slot, env));

    if (p.lane->is_ending || breaker_has_waited_too_long(b, o, lane_up_ms(env))) {
        repeat_last_attempt(p);
        return;
    }
    if (width > 0 && (!s->next.slot || breaker_releases_before(b, o, &s->next.slot->breaker))) {
        s->next = p;
        s->width = width;
    }
    if (!s->probe.slot || breaker_probes_before(o, &s->probe.slot->breaker))
        s->probe = p;
}

static struct survey survey_lanes(struct lane *const *lanes, size_t count,
                                  const struct lane_env *env)
{
    struct survey s = {0};

    for (size_t i = 0; i < count; i++) {
        for (size_t k = 0; !lane_is_leaving(lanes[i]) && k < lanes[i]->slots.count; k++) {
            struct parked p = {lanes[i], slots_at(&lanes[i]->slots, k)};

            if (is_parked_order(p.slot))
                consider(&s, p, env);
            if (!is_in_progress(p.slot))
                continue;
            s.in_progress++;
            s.sending += p.slot->state != SLOT_WAITING;
        }
    }
    return s;
}

static bool has_parked(struct lane *const *lanes, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (lanes[i]->slots.counts[SLOT_PARKED] > 0)
            return true;
    return false;
}

void parking_release(struct lane *const *lanes, size_t count, struct lane_env *env)
{
    struct breaker *b = &env->breaker;
    uint64_t max = pace_limit(&env->pace) > 0 ? pace_limit(&env->pace) : UINT64_MAX;
    struct survey s;

    if (env->pace.is_held || !has_parked(lanes, count))
        return;
    s = survey_lanes(lanes, count, env);
    while (s.next.slot && s.in_progress < s.width && s.sending < max) {
        begin_round(s.next, env);
        s = survey_lanes(lanes, count, env);
    }
    if (s.probe.slot && s.sending == 0 && env->now_ms >= b->probe_ms) {
        breaker_probe(b, &s.probe.slot->breaker, env->now_ms);
        repeat_last_attempt(s.probe);
    }
}

struct parked parking_worst(struct lane *const *lanes, size_t count)
{
    struct parked worst = {0};

    for (size_t i = 0; i < count; i++) {
        for (size_t k = 0; k < lanes[i]->slots.count; k++) {
            struct slot *slot = slots_at(&lanes[i]->slots, k);

            if (!is_parked_order(slot))
                continue;
            if (!worst.slot || breaker_is_less_suspicious(&worst.slot->breaker, &slot->breaker))
                worst = (struct parked){lanes[i], slot};
        }
    }
    return worst;
}

bool parking_is_used(const struct lane *lane)
{
    for (size_t i = 0; lane->slots.counts[SLOT_PARKED] == 0 && i < lane->slots.count; i++)
        if (is_in_progress(slots_at(&lane->slots, i)))
            return true;
    return lane->slots.counts[SLOT_PARKED] > 0;
}
