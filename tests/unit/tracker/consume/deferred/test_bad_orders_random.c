/* Deferred orders that hang, crash or kill a handler, beside healthy ones. The handler is a model
 * of what the real processors report. The witness of the world checks the lines and each key's
 * sequence, and the one here that healthy orders go on. */

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/rng.h"
#include "support/flow_world.h"
#include "support/test.h"
#include "support/valid_order.h"

#define SECOND     INT64_C(1000)
#define TIMEOUT_MS SECOND
#define WORK_MS    10
#define REQUESTS   1024
#define HEALTHY    0 /* the partition of the healthy orders */
#define BAD        1

enum harm {
    HANGS_COMMAND,   /* the requests behind it in the pipe find the command unavailable */
    CRASHES_COMMAND, /* likewise */
    KILLS_ENDPOINT,  /* no open request gets an answer, and connections are refused for a second */
    HARMS,
};

enum stage { FAILING, HARMING, REPAIRED };

struct request {
    struct attempt_result result;
    int64_t due_ms;
};

struct scene {
    struct world *w;
    struct rng rng;
    enum harm harm;
    enum stage stage;
    struct request requests[REQUESTS];
    size_t count;
    int64_t free_ms;   /* the command has finished its queue */
    int64_t broken_ms; /* until then, requests are lost with the process */
    int64_t arrived_ms[WORLD_MAX_OFFSET];
    int64_t slow; /* healthy orders that took more than ten timeouts */
};

static struct scene scene;

/* ---- the handler ---- */

static void lose_open_requests(int64_t now_ms)
{
    for (size_t i = 0; i < scene.count; i++) {
        struct request *r = &scene.requests[i];

        if (r->due_ms <= now_ms || r->result.kind == ATTEMPT_UNAVAILABLE)
            continue;
        r->result.kind = ATTEMPT_RETRY;
        r->result.hint = HINT_NO_ANSWER;
        r->result.reason = RECORD_PROCESS;
    }
}

static void do_harm(struct request *r, int64_t now_ms)
{
    r->result.hint = HINT_NO_ANSWER;
    r->result.kind = scene.harm == CRASHES_COMMAND ? ATTEMPT_UNAVAILABLE : ATTEMPT_RETRY;
    r->result.is_alone = scene.harm == CRASHES_COMMAND;
    r->result.reason = scene.harm == HANGS_COMMAND ? RECORD_TIMEOUT : RECORD_PROCESS;
    if (scene.harm == KILLS_ENDPOINT) {
        lose_open_requests(now_ms);
        scene.broken_ms = now_ms + SECOND;
        return;
    }
    r->due_ms += scene.harm == HANGS_COMMAND ? TIMEOUT_MS : 200;
    scene.broken_ms = scene.free_ms = r->due_ms;
}

static enum attempt_start start(void *, const struct attempt *a, int64_t now_ms,
                                struct attempt_result *)
{
    bool is_command = scene.harm != KILLS_ENDPOINT;
    bool is_bad = a->message->partition != HEALTHY && scene.stage != REPAIRED;
    struct request *r = &scene.requests[scene.count++];

    assert_true(scene.count <= REQUESTS);
    *r = (struct request){.result = {.tag = a->tag}, .due_ms = now_ms + WORK_MS};
    if (now_ms < scene.broken_ms) {
        r->result.kind = ATTEMPT_UNAVAILABLE;
        r->due_ms = is_command ? scene.broken_ms : r->due_ms;
        return ATTEMPT_TAKEN;
    }
    if (is_command)
        r->due_ms = scene.free_ms = MAX(scene.free_ms, now_ms) + WORK_MS;
    if (is_bad && scene.stage == HARMING) {
        do_harm(r, now_ms);
    } else if (is_bad) {
        r->result.kind = ATTEMPT_RETRY;
        r->result.reason = RECORD_PROCESS;
    }
    return ATTEMPT_TAKEN;
}

static void remove_request(size_t i)
{
    scene.count--;
    memmove(&scene.requests[i], &scene.requests[i + 1],
            (scene.count - i) * sizeof(*scene.requests));
}

static int next_result(void *, int64_t now_ms, struct attempt_result *r)
{
    for (size_t i = 0; i < scene.count; i++) {
        if (scene.requests[i].due_ms > now_ms)
            continue;
        *r = scene.requests[i].result;
        if (r->kind != ATTEMPT_OK)
            snprintf(r->text, sizeof(r->text), "it failed");
        remove_request(i);
        return 1;
    }
    return 0;
}

static int64_t deadline_ms(void *)
{
    int64_t due_ms = INT64_MAX;

    for (size_t i = 0; i < scene.count; i++)
        due_ms = MIN(due_ms, scene.requests[i].due_ms);
    return due_ms;
}

/* ---- a scene ---- */

static void add_order(int32_t partition)
{
    int64_t offset = scene.w->source.partitions[partition].end;
    const char *value;
    char key[24];

    snprintf(key, sizeof(key), "%d", (int)offset);
    value = valid_order_named(key, strlen(key));
    fake_source_add_bytes(&scene.w->source, partition, key, strlen(key), value, strlen(value));
    if (partition == HEALTHY)
        scene.arrived_ms[offset] = scene.w->clock.mono;
}

static void start_tracker(void)
{
    scene.count = 0;
    world_begin(scene.w);
    fake_source_assign(&scene.w->source, HEALTHY, BAD);
}

static void set_scene(struct world *w, uint64_t seed)
{
    static const size_t limits[] = {1, 2, 8, 64};

    scene = (struct scene){.w = w, .harm = (enum harm)(seed % HARMS)};
    rng_seed(&scene.rng, seed);
    world_keep_trying(w, 3600 * SECOND);
    w->policy.lane.ordering = rng_range(&scene.rng, 0, 1) ? LANE_ORDER_KEY : LANE_ORDER_NONE;
    w->policy.lane.max_in_flight = limits[rng_range(&scene.rng, 0, 3)];
    w->policy.lane.window = 256;
    w->policy.lane.timeout_ms = scene.harm == KILLS_ENDPOINT ? TIMEOUT_MS : 0;
    w->policy.lane.retry.initial_delay_ms = 100;
    w->policy.lane.payload = LANE_PAYLOAD_NONE;
    w->policy.max_buffered_bytes = (size_t)64 << 20;
    w->processor_port = (struct processor){.self = &w->processor,
                                           .start = start,
                                           .next_result = next_result,
                                           .deadline_ms = deadline_ms};
}

static void count_slow_orders(void)
{
    for (int64_t i = 0; i < scene.w->source.partitions[HEALTHY].end; i++) {
        bool is_overdue = scene.w->clock.mono - scene.arrived_ms[i] > 10 * TIMEOUT_MS;

        if (scene.arrived_ms[i] == 0 || !is_overdue)
            continue;
        scene.slow += !scene.w->records[HEALTHY][i].has_ended;
        scene.arrived_ms[i] = 0;
    }
}

static void send_healthy_orders(int count)
{
    for (int i = 0; i < count; i++) {
        add_order(HEALTHY);
        world_run_for(scene.w, rng_range(&scene.rng, 1, 400));
        count_slow_orders();
    }
}

static void run_scene(struct world *w, uint64_t seed)
{
    const int healthy = 150;
    int64_t bad;

    set_scene(w, seed);
    bad = rng_range(&scene.rng, 1, 40);
    for (int64_t i = 0; i < bad; i++)
        add_order(BAD);
    start_tracker();
    world_run_for(w, 10 * SECOND);
    scene.stage = HARMING;
    if (rng_range(&scene.rng, 0, 1)) {
        world_end(w);
        fake_source_leave(&w->source);
        start_tracker();
    }
    send_healthy_orders(healthy);
    if (scene.slow > healthy / 10)
        fail_msg("seed %d: %d healthy orders were slow", (int)seed, (int)scene.slow);
    scene.stage = REPAIRED;
    world_run_for(w, 60 * SECOND);
    assert_int_equal(w->processed, healthy + bad);
}

EACH_TEST(world_set_up, world_tear_down)

TEST(healthy_orders_go_on_whatever_deferred_ones_do_to_the_handler)
{
    for (uint64_t seed = 1; seed <= 45; seed++) {
        run_scene(*state, seed);
        world_tear_down(state);
        world_set_up(state);
    }
}
