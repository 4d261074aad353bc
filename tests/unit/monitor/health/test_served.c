/* Stops that show no error, and their healthy twins. The trackers have real flows, this file plays
 * their Kafka, and the rules judge the files of each tracker. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "monitor/health/health.h"
#include "monitor/health/urgency.h"
#include "support/fake_action_topic.h"
#include "support/fake_watch.h"
#include "support/feed_log.h"
#include "support/flow_world.h"
#include "support/usual_settings.h"
#include "text/format.h"
#include "tracker/relay/relay.h"

#define PARTITIONS 2
#define PODS       2

/* Who is in the group. The first two are the pods. */
enum { A, B, KCAT, NOBODY };

static struct pod {
    struct world *world;
    struct flow_summary *alone; /* its own monitor */
    struct flow_summary *part;  /* of the monitor that reads both */
    size_t followed[2];
    struct figures figures;
    struct source_trouble trouble;
    bool is_frozen;
    int unserved_lines, served_lines;
} pods[PODS], watcher;

/* Tracker A uses it while it waits for tracker.actions_topic. */
static struct sharing {
    char folder[32], journal[64]; /* "" in the other scenes */
    struct fake_action_topic topic;
    struct fake_action_client client;
    struct relay relay;
} sharing;

static struct shop {
    int second;
    int pod_count;
    size_t partition_count; /* by the census */
    int every_seconds;      /* each partition gets an order so often; 0: never */
    int holders[PARTITIONS];
    struct census_member members[NOBODY];
    bool has_kcat, kcat_commits;
    bool is_silent;      /* a census gets no answer */
    bool hides_members;  /* as the embedded broker does */
    bool is_rebalancing; /* the members are named, but not their partitions */
    bool has_markers;    /* each order is followed by an offset without a record */
    bool lacks_schema;   /* A keeps the next record of partition 0 back */
    bool is_served;      /* the table's row is, so a new alarm fails the test at once */
    bool may_warn;
    bool is_uneven; /* only partition 0 gets the usual orders */
    const char *row;
    struct fake_watch *watch; /* NULL without a watcher */
    const char *watch_error;
    struct flow_summary *whole;
    struct figures figures;
} shop;

static int64_t now_ms(void)
{
    return pods[A].world->clock.wall;
}

static struct fake_partition *partition_at(int pod, int partition)
{
    return &pods[pod].world->source.partitions[partition];
}

/* ---- Kafka ---- */

static struct source_trouble find_trouble(void *source)
{
    return pods[source == &pods[A].world->source ? A : B].trouble;
}

/* As in librdkafka, a tracker that gets no answer keeps the last end that it has fetched. */
static int64_t find_high_watermark(void *source, int32_t partition)
{
    const struct fake_partition *p = &((struct fake_source *)source)->partitions[partition];

    return p->is_slow ? p->position : p->end + p->in_transaction;
}

static bool waits_for_leader(void *source, int32_t partition)
{
    return partition >= 0 && ((struct fake_source *)source)->partitions[partition].is_unknown;
}

/* Each world has a copy of the topic. */
static void share_commit(int partition)
{
    int holder = shop.holders[partition];
    const struct fake_partition *from;
    struct fake_partition *to;

    for (int pod = 0; holder == KCAT && shop.kcat_commits && pod < PODS; pod++)
        fake_source_reset(&pods[pod].world->source, partition, partition_at(pod, partition)->end);
    if (holder >= PODS || partition_at(holder, partition)->author != COMMIT_BY_US)
        return;
    from = partition_at(holder, partition);
    to = partition_at(holder == A ? B : A, partition);
    to->committed = from->committed;
    to->commit = from->commit;
    to->author = COMMIT_BY_TRACKER;
}

static void take_census(int pod)
{
    static struct census_partition partitions[PARTITIONS];
    static struct census_member members[NOBODY];
    static struct census census;
    const struct census_member *named[NOBODY + 1] = {0};

    census = (struct census){.partitions = partitions,
                             .count = shop.is_silent ? 0 : shop.partition_count,
                             .members = members,
                             .client_id = shop.members[pod].client_id,
                             .is_member = pods[pod].trouble.denial != DENIAL_OF_GROUP,
                             .knows_holders = !shop.hides_members && !shop.is_rebalancing};
    for (int who = 0; who < NOBODY && !shop.hides_members; who++) {
        if (who == KCAT ? !shop.has_kcat : !pods[who].world->is_begun)
            continue;
        named[who] = &members[census.member_count];
        members[census.member_count++] = shop.members[who];
    }
    census.us = named[pod];
    for (int i = 0; i < PARTITIONS; i++) {
        const struct fake_partition *p = partition_at(pod, i);
        int other = pod == A ? B : A;

        partitions[i] = (struct census_partition){
            .low = p->low,
            .end = p->is_unknown ? -1 : p->end,
            .position = p->committed > 0 ? p->committed : -1,
            .deferred = commit_text_count_deferred(&p->commit),
            .last_deferred = commit_text_count_last_deferred(&p->commit),
            .author = p->author,
            .tracker_hash = (uint64_t)(p->author == COMMIT_BY_US ? pod : other),
            .text_hash = p->commit.deferred_len,
            .holder = census.knows_holders ? named[shop.holders[i]] : NULL,
            .lacks_schema = shop.lacks_schema && pod == A && i == 0};
    }
    pods[pod].world->source.census = &census;
}

/* The events with the same number are those of one order. */
static void place_event(int partition, int number)
{
    struct text_buffer order = format_text("{\"id\":\"%d-%d\"}", partition, number);
    size_t len = strlen(order.text);

    if (shop.watch && !*shop.watch_error)
        fake_source_add(&watcher.world->source, partition, order.text);
    for (int pod = 0; pod < PODS; pod++) {
        struct fake_source *s = &pods[pod].world->source;

        if (s->partitions[partition].in_transaction > 0) {
            s->partitions[partition].in_transaction++;
            continue;
        }
        fake_source_add_bytes(s, partition, order.text, len, order.text, len);
        fake_source_skip(s, partition, shop.has_markers);
    }
}

static void place(int partition)
{
    place_event(partition, shop.second);
}

/* ---- the day ---- */

static void follow_log(void *pod, const struct log_entry *entry)
{
    struct pod *p = pod;

    p->unserved_lines += entry->event == &log_events[EVENT_PARTITION_UNSERVED];
    p->served_lines += entry->event == &log_events[EVENT_PARTITION_SERVED];
    feed_log_entry(p->alone, p->world->clock.wall, entry);
    feed_log_entry(p->part, p->world->clock.wall, entry);
}

static void check_no_new_alarm(const struct pod *p)
{
    const struct unserved *u = &p->world->c.serving.report.unserved;

    if (u->cause && !(shop.may_warn && u->cause == UNSERVED_BY_COLLEAGUE))
        fail_msg("%s, %d pods: cause %d after %d s", shop.row, shop.pod_count, u->cause,
                 shop.second);
}

static void step(int pod)
{
    struct pod *p = &pods[pod];

    if (p->world->is_begun && !p->is_frozen) {
        if (shop.second % 30 == 29)
            take_census(pod);
        world_settle(p->world);
    }
    feed_journal(p->alone, &p->world->journal, &p->followed[0], p->world->clock.wall);
    feed_journal(p->part, &p->world->journal, &p->followed[1], p->world->clock.wall);
    fake_clock_advance(&p->world->clock, 1000);
    if (shop.is_served)
        check_no_new_alarm(p);
}

/* world_settle would expect the dead letters and commits of a member. */
static void step_watcher(void)
{
    struct world *w = watcher.world;

    fake_watch_look(shop.watch, true, shop.watch_error);
    while (consume_turn(&w->c, &(struct err){0}) == 0 && w->c.phase != CONSUME_DONE)
        ;
    feed_journal(watcher.alone, &w->journal, &watcher.followed[0], w->clock.wall);
    fake_clock_advance(&w->clock, 1000);
}

static void step_relay(void)
{
    relay_begin_round(&sharing.relay, NULL);
    courier_run_round(&sharing.relay.courier);
    relay_end_round(&sharing.relay);
}

static void live(int seconds)
{
    for (; seconds > 0; seconds--, shop.second++) {
        for (int i = 0; i < (shop.is_uneven ? 1 : PARTITIONS); i++)
            if (shop.every_seconds > 0 && shop.second % shop.every_seconds == 0)
                place(i);
        for (int pod = 0; pod < PODS; pod++)
            step(pod);
        for (int i = 0; i < PARTITIONS; i++)
            share_commit(i);
        if (shop.watch)
            step_watcher();
        if (*sharing.folder)
            step_relay();
    }
}

/* The witness of a world knows only what its own tracker has deferred. */
static void inherit(int pod, int partition)
{
    for (int64_t offset = 0; offset < partition_at(pod, partition)->committed; offset++)
        pods[pod].world->records[partition][offset].is_inherited = true;
}

static void give(int partition, int holder)
{
    int before = shop.holders[partition];

    if (before == holder)
        return;
    if (before < PODS) {
        fake_source_revoke(&pods[before].world->source, partition, partition, false);
        live(3);
    }
    shop.holders[partition] = holder;
    shop.has_kcat |= holder == KCAT;
    if (holder >= PODS)
        return;
    inherit(holder, partition);
    fake_source_assign(&pods[holder].world->source, partition, partition);
}

static void give_all(int holder)
{
    for (int i = 0; i < PARTITIONS; i++)
        give(i, holder);
}

static void give_as_usual(void)
{
    give(0, A);
    give(1, shop.pod_count == 1 ? A : B);
}

static void start(int pod)
{
    struct world *w = pods[pod].world;

    log_plain(&w->log_port, EVENT_JOURNAL_OPENED, NULL);
    log_with(
        &w->log_port, EVENT_TRACKER_STARTED, NULL, LOG_JSON("reports_holds", "true"),
        LOG_TEXT("processor", w->policy.lane.processor ? "http" : "simulate"),
        LOG_TEXT("group", "group"),
        LOG_TEXT_IF_ANY("keep_trying", w->policy.lane.patience.counts_attempts ? "off" : "6h"));
    world_begin(w);
}

/* The other pod gets its partitions, if it runs. */
static void stop(int pod)
{
    int other = pod == A ? B : A;

    for (int i = 0; i < PARTITIONS; i++)
        if (shop.holders[i] == pod)
            give(i, pods[other].world->is_begun ? other : NOBODY);
    world_end(pods[pod].world);
    fake_source_leave(&pods[pod].world->source);
    log_plain(&pods[pod].world->log_port, EVENT_TRACKER_STOPPED, NULL);
}

static struct flow_summary *new_summary(const char *name)
{
    struct flow_summary *d = flow_summary_new(1, 1);

    d->name = name;
    d->events_reader.writer = WRITER_THERE;
    return d;
}

static void make_pod(struct pod *p, const char *name)
{
    static const char *const paths[ORDER_PATH_COUNT] = {[ORDER_PATH_ID] = "id"};
    struct world *w;

    *p = (struct pod){.alone = new_summary(name), .part = new_summary(name), .trouble.error = ""};
    flow_summary_join(shop.whole, p->part);
    world_set_up((void **)&p->world);
    w = p->world;
    w->log_port = (struct log){.write = follow_log, .self = p};
    w->source.stored = NULL;
    w->source_port.trouble = find_trouble;
    w->source_port.high_watermark = find_high_watermark;
    w->source_port.waits_for_kafka = waits_for_leader;
    w->policy.broker = "kafka";
    w->policy.topic_partitions = PARTITIONS;
    w->policy.max_buffered_bytes = 64 << 20;
    w->policy.lane.format = order_format_make(ORDER_JSON, paths);
    w->policy.lane.ordering = LANE_ORDER_KEY;
    w->policy.lane.window = 256;
    w->policy.lane.processor = "http";
    if (p != &watcher)
        world_keep_trying(w, DAY_MS);
}

static void make_shop(int pod_count)
{
    shop = (struct shop){.pod_count = pod_count,
                         .partition_count = PARTITIONS,
                         .every_seconds = 10,
                         .holders = {NOBODY, NOBODY},
                         .members = {{"tracker-0123456789abcdef-2-1f-x", "pod-a", "10.0.0.1"},
                                     {"tracker-fedcba9876543210-2-1f-y", "pod-b", "10.0.0.2"},
                                     {"rdkafka-z", "rdkafka", "10.0.0.9"}},
                         .whole = flow_summary_new(1, 1)};
    sharing = (struct sharing){0};
    make_pod(&pods[A], "a");
    make_pod(&pods[B], "b");
}

static void start_watcher(void)
{
    const struct fake_source *sources[] = {&pods[A].world->source,
                                           &pods[shop.pod_count - 1].world->source};
    struct world *w;

    make_pod(&watcher, "watcher");
    w = watcher.world;
    w->policy.lane.ordering = LANE_ORDER_NONE;
    shop.watch = fake_watch_new(w, sources, PARTITIONS);
    shop.watch_error = "";
    log_with(&w->log_port, EVENT_TRACKER_STARTED, NULL, LOG_JSON("reports_holds", "false"),
             LOG_TEXT("processor", "watch"));
    world_begin(w);
    fake_watch_begin(shop.watch);
    fake_source_assign(&w->source, 0, PARTITIONS - 1);
}

static void start_all(void)
{
    for (int pod = 0; pod < shop.pod_count; pod++)
        start(pod);
}

/* The trouble then begins just after a census, which is the worst moment. */
static void open_shop(void)
{
    start_all();
    give_as_usual();
    live(91);
}

static void release_pod(struct pod *p)
{
    world_tear_down((void **)&p->world);
    figures_release(&p->figures);
    flow_summary_free(p->alone);
    flow_summary_free(p->part);
}

static void end_sharing(void)
{
    LOCAL_STRBUF state = {0};

    relay_release(&sharing.relay);
    fake_action_topic_release(&sharing.topic);
    strbuf_addf(&state, "%s.relay", sharing.journal);
    remove(state.data);
    assert_int_equal(rmdir(sharing.folder), 0);
}

static void close_shop(void)
{
    figures_release(&shop.figures);
    flow_summary_free(shop.whole);
    if (*sharing.folder)
        end_sharing();
    for (int pod = 0; pod < PODS; pod++)
        release_pod(&pods[pod]);
    if (shop.watch) {
        release_pod(&watcher);
        fake_watch_free(shop.watch);
    }
}

/* The fake records have no real times, so their latency is not judged. */
static const struct alarm *judge(struct figures *f, const struct flow_summary *d)
{
    static struct figures_settings settings;

    settings = usual_settings;
    settings.latency_warn_ms = settings.latency_crit_ms = DAY_MS;
    figures_take(f, d, &settings, now_ms());
    health_take(f);
    return &f->health.alarms[f->health.reason];
}

static bool pages(const struct figures *f)
{
    const struct figures *tracker;

    for (int i = 0; (tracker = figures_tracker(f, i)); i++)
        for (int rule = 0; rule < HEALTH_RULES; rule++)
            if (urgency_is_urgent(f, tracker, rule))
                return true;
    return false;
}

static void expect_of(struct figures *f, const struct flow_summary *d, enum level level,
                      const char *words, bool must_page)
{
    const char *text = judge(f, d)->text;

    if (f->health.level != level || !strstr(text, words) || pages(f) != must_page)
        fail_msg("%s, %d pods, after %d s: %s %s", shop.row ? shop.row : "scene", shop.pod_count,
                 shop.second, level_names[f->health.level], text);
}

static void expect_at(struct pod *p, enum level level, const char *words, bool must_page)
{
    expect_of(&p->figures, p->alone, level, words, must_page);
}

static void expect(int pod, enum level level, const char *words)
{
    expect_at(&pods[pod], level, words, level == LEVEL_CRIT);
}

/* ---- stops ---- */

static void kcat_reads(void)
{
    give(0, KCAT);
}

static void kcat_commits(void)
{
    shop.kcat_commits = true;
    give(0, KCAT);
}

static void kcat_takes_all(void)
{
    give_all(KCAT);
}

static void kcat_commits_at_dusk(void)
{
    kcat_commits();
    live(15);
    shop.every_seconds = 0;
}

static void kcat_was_first(void)
{
    shop.kcat_commits = true;
    give_all(KCAT);
    live(10);
    start_all();
}

static void hidden_kcat_reads(void)
{
    shop.hides_members = true;
    kcat_reads();
}

static void hidden_kcat_commits(void)
{
    shop.hides_members = true;
    kcat_commits();
}

static void laptop_takes_one(void)
{
    shop.members[KCAT].client_id = DEFAULT_CLIENT_ID;
    give(0, KCAT);
}

static void laptop_takes_all(void)
{
    laptop_takes_one();
    give_all(KCAT);
}

static void nobody_holds_one(void)
{
    give(0, NOBODY);
}

static void rebalance_hangs(void)
{
    give_all(NOBODY);
    shop.is_rebalancing = true;
}

static void tell(enum source_denial denial, const char *error)
{
    pods[A].trouble = pods[B].trouble = (struct source_trouble){.denial = denial, .error = error};
}

static void group_is_full(void)
{
    give_all(NOBODY);
    tell(DENIAL_OF_GROUP, "group has reached maximum size");
}

static void group_has_room_for_one(void)
{
    give_all(A);
    pods[B].trouble = (struct source_trouble){.denial = DENIAL_OF_GROUP, .error = "maximum size"};
}

static void group_has_other_assignor(void)
{
    shop.has_kcat = true;
    start_all();
    tell(DENIAL_OF_GROUP, "Inconsistent group protocol");
}

static void group_is_denied(void)
{
    give_all(NOBODY);
    shop.is_silent = true;
    log_plain(&pods[A].world->log_port, EVENT_KAFKA_READ_DENIED, "no READ permission on group");
}

static void topic_is_deleted(void)
{
    give_all(NOBODY);
    shop.is_silent = true;
    tell(DENIAL_OF_TOPIC, "no topic orders");
}

static void topic_is_mistyped(void)
{
    pods[A].world->policy.topic_partitions = 0;
    start_all();
    topic_is_deleted();
}

static void topic_went_before_restart(void)
{
    pods[A].world->policy.has_read_topic = true;
    pods[A].world->policy.topic_partitions = 0;
    start_all();
    topic_is_deleted();
}

static void mistyped_topic_is_created(void)
{
    shop.every_seconds = 0;
    open_shop();
}

static void topic_is_denied(void)
{
    topic_is_deleted();
    tell(DENIAL_OF_READING, "no READ permission");
}

static void topic_is_denied_at_start(void)
{
    topic_is_mistyped();
    topic_is_denied();
}

static void fetches_fail(void)
{
    partition_at(A, 0)->is_slow = true;
    tell(DENIAL_NONE, "Unsupported compression codec");
}

static void read_is_denied(void)
{
    fetches_fail();
    tell(DENIAL_OF_READING, "no READ permission");
}

static void read_is_denied_at_start(void)
{
    for (int i = 0; i < PODS * PARTITIONS; i++)
        partition_at(i / PARTITIONS, i % PARTITIONS)->is_slow = true;
    tell(DENIAL_OF_READING, "no READ permission");
    open_shop();
}

static void quota_throttles(void)
{
    partition_at(A, 0)->is_slow = partition_at(A, 1)->is_slow = true;
    shop.is_silent = true;
    tell(DENIAL_NONE, "throttled");
}

static void record_is_oversized(void)
{
    fetches_fail();
    tell(DENIAL_NONE, "Message size too large");
}

static void registry_is_down(void)
{
    shop.lacks_schema = partition_at(A, 0)->is_slow = true;
    log_plain(&pods[A].world->log_port, EVENT_REGISTRY_UNAVAILABLE, "the registry is down");
}

static void dead_letters_are_denied(void)
{
    pods[A].world->processor.otherwise = (struct fake_answer){ATTEMPT_REJECT, .hint = HINT_FINAL};
    pods[A].world->sink.otherwise.report_later = true;
}

static struct fake_answer reject_one(void *, const struct attempt *a)
{
    bool is_refused = a->message->partition == 0 && a->message->offset == 10;

    return (struct fake_answer){.kind = is_refused ? ATTEMPT_REJECT : ATTEMPT_OK};
}

static void one_dead_letter_waits(void)
{
    pods[A].world->processor.decide = reject_one;
    pods[A].world->sink.otherwise.report_later = true;
}

/* The flow does not begin until the relay has read the topic. */
static void actions_are_denied_at_start(void)
{
    const struct relay_state state = {.role = ROLE_MEMBER, .topic = "orders", .group = "group"};
    struct world *w = pods[A].world;

    sharing = (struct sharing){.folder = "/tmp/served-XXXXXX",
                               .topic.clock = &w->clock_port,
                               .client = {.topic = &sharing.topic, .cannot_read = true}};
    assert_non_null(mkdtemp(sharing.folder));
    snprintf(sharing.journal, sizeof(sharing.journal), "%s/a", sharing.folder);
    log_plain(&w->log_port, EVENT_JOURNAL_OPENED, NULL);
    relay_init(&sharing.relay, sharing.journal, &state, fake_action_topic_port(&sharing.client),
               &w->clock_port, &w->log_port);
}

static void watcher_is_denied_too(void)
{
    topic_is_denied();
    shop.watch_error = "Topic authorization failed";
}

static void process_is_frozen(void)
{
    pods[A].is_frozen = true;
}

/* ---- what keeps its level and its words ---- */

static void all_are_paused(void)
{
    for (int pod = 0; pod < PODS; pod++)
        world_pause(pods[pod].world, 2 * HOUR_MS);
}

static void transaction_hangs(void)
{
    partition_at(A, 0)->in_transaction = partition_at(B, 0)->in_transaction = 1;
}

static void leader_is_lost(void)
{
    for (int pod = 0; pod < PODS; pod++)
        partition_at(pod, 0)->is_unknown = partition_at(pod, 0)->is_slow = true;
}

static void handler_is_down(void)
{
    for (int pod = 0; pod < PODS; pod++)
        pods[pod].world->processor.otherwise =
            (struct fake_answer){ATTEMPT_UNAVAILABLE, .text = "connection refused"};
}

static void disk_is_full(void)
{
    pods[A].world->journal.state = JOURNAL_BLOCKED;
}

/* ---- healthy twins ---- */

static void stands_by(void)
{
    if (shop.pod_count == 1)
        start(B);
    give_all(B);
}

static void night_falls(void)
{
    shop.every_seconds = 0;
}

static void restart_in_turn(void)
{
    for (int pod = 0; pod < shop.pod_count; pod++) {
        stop(pod);
        live(5);
        pods[pod].world->source_port.trouble = find_trouble;
        start(pod);
        give_as_usual();
        live(40);
    }
}

/* A flow without this function writes the log of 0.15.0. */
static void use_old_trackers(void)
{
    pods[A].world->source_port.trouble = pods[B].world->source_port.trouble = NULL;
}

static void upgrade_in_turn(void)
{
    use_old_trackers();
    open_shop();
    restart_in_turn();
}

static void scale_down(void)
{
    stands_by();
    live(40);
    stop(B);
}

static struct fake_answer answer_slowly(void *, const struct attempt *a)
{
    bool is_slow = a->message->offset == 10;

    return (struct fake_answer){.later = is_slow, .after_ms = 5 * MINUTE_MS};
}

static void one_order_is_slow(void)
{
    pods[A].world->processor.decide = answer_slowly;
}

static void rate_is_low(void)
{
    pods[A].world->policy.lane.gap_us = pods[B].world->policy.lane.gap_us = 20000000;
    open_shop();
}

static struct fake_answer fail_one(void *, const struct attempt *a)
{
    return (struct fake_answer){.kind = a->message->offset == 5 ? ATTEMPT_RETRY : ATTEMPT_OK};
}

static void orders_retry_all_night(void)
{
    for (int pod = 0; pod < PODS; pod++) {
        world_keep_trying(pods[pod].world, 6 * HOUR_MS);
        pods[pod].world->processor.decide = fail_one;
    }
    open_shop();
    night_falls();
}

static void marker_is_last(void)
{
    shop.has_markers = true;
    live(20);
    night_falls();
}

static void aborted_records_are_last(void)
{
    night_falls();
    for (int i = 0; i < PODS * PARTITIONS; i++) {
        partition_at(i / PARTITIONS, i % PARTITIONS)->end += 7;
        partition_at(i / PARTITIONS, i % PARTITIONS)->has_reported_end = false;
    }
}

static void topic_is_compacted(void)
{
    live(60);
    night_falls();
    for (int i = 0; i < PODS * PARTITIONS; i++)
        for (int offset = 1; offset < 6; offset += 2)
            fake_source_compact(&pods[i / PARTITIONS].world->source, i % PARTITIONS, offset);
    open_shop();
}

static void group_begins_at_latest(void)
{
    live(60);
    night_falls();
    pods[A].world->source.starts_at_end = pods[B].world->source.starts_at_end = true;
    open_shop();
    assert_int_equal(pods[A].world->lines, 0);
}

static void offsets_are_reset(void)
{
    for (int pod = shop.pod_count; pod-- > 0; live(2))
        stop(pod);
    live(40);
    for (int i = 0; i < PODS * PARTITIONS; i++)
        fake_source_reset(&pods[i / PARTITIONS].world->source, i % PARTITIONS, 12);
    open_shop();
}

static void broker_is_embedded(void)
{
    shop.hides_members = true;
    stands_by();
}

static void commits_are_rare(void)
{
    pods[A].world->source.delays_commits = true;
    live(20);
    night_falls();
}

static void kcat_gets_nothing(void)
{
    shop.has_kcat = true;
}

/* ---- the table ---- */

enum {
    AT_START = 1, /* the scene opens the shop itself */
    SERVED = 2,   /* no tracker ever reports an unserved partition, */
    MAY_WARN = 4, /* except one of its neighbour */
    WATCHED = 8,  /* the verdict is that of a watcher */
    NO_PAGE = 16, /* its CRIT is only a ticket */
    JOINT = 32,   /* the verdict is that of one monitor for two trackers */
};

#define OK         LEVEL_OK
#define WARN       LEVEL_WARN
#define CRIT       LEVEL_CRIT
#define SCENE(run) #run, run

/* The verdict of tracker A. The words are those of its alarm. A full standard error needs a real
 * process, so that stop is in tests/e2e/consume/stalled_readers.bats. */
static const struct scene {
    const char *name;
    void (*begin)(void);
    enum level after_3_minutes, after_an_hour;
    const char *words;
    int flags;
} rows[] = {
    {SCENE(kcat_reads), CRIT, CRIT, "records wait: rdkafka on 10.0.0.9 holds partition 0", 0},
    {SCENE(kcat_commits), CRIT, CRIT, "were skipped, because rdkafka on 10.0.0.9", 0},
    {SCENE(kcat_takes_all), CRIT, CRIT, "No tracker has served partition", 0},
    {SCENE(kcat_commits_at_dusk), CRIT, CRIT, "1 record was skipped", 0},
    {SCENE(kcat_was_first), CRIT, CRIT, "the orders of partitions 0 and 1", AT_START},
    {SCENE(hidden_kcat_reads), WARN, WARN, "unknown who holds partition 0", 0},
    {SCENE(hidden_kcat_commits), CRIT, CRIT, "because a member of the group", 0},
    {SCENE(laptop_takes_one), WARN, WARN, "order-tracker on 10.0.0.9 holds partition 0", 0},
    {SCENE(laptop_takes_all), WARN, WARN, "No tracker has committed partitions 0 and 1", 0},
    {SCENE(nobody_holds_one), CRIT, CRIT, "no member of the group holds partition 0", 0},
    {SCENE(rebalance_hangs), WARN, WARN, "unknown who holds", 0},
    {SCENE(group_is_full), CRIT, CRIT, "records wait: group has reached maximum size", 0},
    {SCENE(group_has_other_assignor), CRIT, CRIT, "Inconsistent group protocol", AT_START},
    {SCENE(group_is_denied), CRIT, CRIT, "Kafka does not allow the tracker to read", 0},
    {SCENE(topic_is_deleted), CRIT, CRIT, "topic has been missing", 0},
    {SCENE(topic_went_before_restart), CRIT, CRIT, "topic has been missing", AT_START},
    {SCENE(topic_is_mistyped), WARN, WARN, "correct kafka.topic", AT_START},
    {SCENE(topic_is_denied), CRIT, CRIT, "no READ permission", 0},
    {SCENE(topic_is_denied_at_start), CRIT, CRIT, "no READ permission", AT_START},
    {SCENE(read_is_denied), CRIT, CRIT, "records wait: no READ permission", 0},
    {SCENE(read_is_denied_at_start), CRIT, CRIT, "records wait: no READ permission", AT_START},
    {SCENE(quota_throttles), WARN, WARN, "throttled", 0},
    {SCENE(fetches_fail), CRIT, CRIT, "records wait: Unsupported compression codec", 0},
    {SCENE(record_is_oversized), CRIT, CRIT, "Message size too large", 0},
    {SCENE(registry_is_down), CRIT, CRIT, "the registry is down", SERVED | MAY_WARN},
    {SCENE(dead_letters_are_denied), CRIT, CRIT, "the dead letter of 0-100 at offset 10",
     SERVED | MAY_WARN},
    {SCENE(actions_are_denied_at_start), CRIT, CRIT, "waited to read tracker.actions_topic",
     AT_START},
    {SCENE(process_is_frozen), CRIT, CRIT, "no sign of the tracker", SERVED | MAY_WARN},
    {SCENE(mistyped_topic_is_created), OK, OK, "", AT_START}, /* rules.md of the days admits it */

    {SCENE(topic_is_denied), CRIT, CRIT, "no READ permission", JOINT},
    {SCENE(group_is_full), CRIT, CRIT, "group has reached maximum size", JOINT},
    {SCENE(group_has_room_for_one), CRIT, CRIT, "maximum size", JOINT},

    {SCENE(kcat_reads), WARN, WARN, "does not get past offset 10 of partition 0", WATCHED},
    {SCENE(kcat_takes_all), WARN, CRIT, "does not get past offset 10 of partition 0", WATCHED},
    {SCENE(watcher_is_denied_too), CRIT, CRIT, "Topic authorization failed", WATCHED | NO_PAGE},

    {SCENE(all_are_paused), WARN, WARN, "paused", SERVED},
    {SCENE(transaction_hangs), OK, WARN, "open transaction", SERVED},
    {SCENE(leader_is_lost), WARN, WARN, "unable to read partition 0", 0},
    {SCENE(handler_is_down), CRIT, CRIT, "connection refused", SERVED},
    {SCENE(disk_is_full), CRIT, CRIT, "make room", SERVED | MAY_WARN},

    {SCENE(stands_by), WARN, OK, "Another tracker of the group has taken over", SERVED},
    {SCENE(night_falls), OK, OK, "", SERVED},
    {SCENE(restart_in_turn), OK, OK, "", SERVED},
    {SCENE(upgrade_in_turn), OK, OK, "", SERVED | AT_START},
    {SCENE(scale_down), OK, OK, "", SERVED},
    {SCENE(one_order_is_slow), WARN, OK, "has not answered for an order", SERVED | MAY_WARN},
    {SCENE(rate_is_low), WARN, WARN, "max_rate", SERVED | AT_START},
    {SCENE(orders_retry_all_night), OK, WARN, "being retried", SERVED | AT_START},
    {SCENE(marker_is_last), OK, OK, "", SERVED},
    {SCENE(aborted_records_are_last), OK, OK, "", SERVED},
    {SCENE(topic_is_compacted), OK, OK, "", SERVED | AT_START},
    {SCENE(group_begins_at_latest), OK, OK, "", SERVED | AT_START},
    {SCENE(offsets_are_reset), WARN, OK, "lost or left out", SERVED},
    {SCENE(broker_is_embedded), WARN, OK, "Another tracker of the group has taken over", SERVED},
    {SCENE(commits_are_rare), OK, OK, "", SERVED | MAY_WARN},
    {SCENE(kcat_gets_nothing), OK, OK, "", SERVED},
    {SCENE(kcat_gets_nothing), OK, OK, "", SERVED | WATCHED},
};

static void expect_of_row(const struct scene *row, enum level level)
{
    struct pod *p = row->flags & WATCHED ? &watcher : &pods[A];
    bool must_page = level == CRIT && !(row->flags & NO_PAGE);
    const char *words = level == OK ? "" : row->words;

    if (row->flags & JOINT)
        expect_of(&shop.figures, shop.whole, level, words, must_page);
    else
        expect_at(p, level, words, must_page);
}

static void play(const struct scene *row, int pod_count, bool is_old)
{
    int began;

    make_shop(pod_count);
    if (is_old)
        use_old_trackers();
    shop.row = row->name;
    shop.is_served = row->flags & SERVED;
    shop.may_warn = row->flags & MAY_WARN;
    if (row->flags & WATCHED)
        start_watcher();
    if (!(row->flags & AT_START))
        open_shop();
    began = shop.second;
    row->begin();
    live(began + 180 - shop.second);
    expect_of_row(row, row->after_3_minutes);
    live(began + 3600 - shop.second);
    expect_of_row(row, row->after_an_hour);
    close_shop();
}

TEST(each_scene_has_its_level_with_one_tracker_and_with_two)
{
    for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
        if (!(rows[i].flags & JOINT))
            play(&rows[i], 1, false);
        play(&rows[i], 2, false);
    }
}

TEST(a_dead_letter_that_kafka_does_not_acknowledge_is_named_with_its_topic)
{
    static const struct scene row = {
        SCENE(one_dead_letter_waits), WARN, WARN,
        "topic orders-dlq: Kafka has not acknowledged the dead letter of 0-100 at offset 10",
        SERVED};

    play(&row, 1, false);
}

TEST(a_scene_whose_partitions_are_served_has_the_same_alarm_without_the_census)
{
    for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++)
        if (rows[i].flags & SERVED)
            play(&rows[i], 2, true);
}

/* ---- single rules ---- */

static void open_with(int pod_count)
{
    make_shop(pod_count);
    open_shop();
}

TEST(a_member_is_a_tracker_by_its_client_id_its_static_id_or_the_last_commit)
{
    static const struct {
        struct census_member member;
        int partition; /* A has committed 0, and B has committed 1 */
        enum level level;
    } cases[] = {
        {{"x-1", "order-tracker", "h"}, 0, WARN},
        {{"x-1", "pod-a", "h"}, 0, WARN},
        {{"tracker-00112233445566ff-2-1f-z", "pod-c", "h"}, 0, WARN},
        {{"x-1", "pod-c", "h"}, 1, WARN},
        {{"x-1", "pod-c", "h"}, 0, CRIT},
        {{"tracker-1b4e28ba-2fa1-11d2-883f-0016d3cca427", "tracker", "h"}, 0, CRIT},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        open_with(2);
        shop.members[KCAT] = cases[i].member;
        give(cases[i].partition, KCAT);
        live(180);
        expect(A, cases[i].level, "holds partition");
        close_shop();
    }
}

static void begin_slow_replay(void)
{
    open_with(1);
    live(300);
    stop(A);
    fake_source_reset(&pods[A].world->source, 1, 1);
    rate_is_low();
    expect_at(&pods[A], CRIT, "offsets were reset", false);
}

TEST(only_a_tracker_with_a_handler_says_to_stop_the_other_program)
{
    static const struct {
        bool is_simulated;
        void (*scene)(void);
        const char *words;
    } cases[] = {
        {false, kcat_commits,
         "has committed them; stop it, then see troubleshooting.md#skipped-orders"},
        {false, kcat_reads, "stop it, or if it is a tracker, give all trackers one client.id"},
        {true, kcat_commits, "a reset of the group's offsets gets those orders back"},
        {true, kcat_commits, "but also repeats what that program has processed since"},
        {true, kcat_reads, "Stop this tracker, which only simulates"},
        {true, hidden_kcat_commits, "Stop this tracker"},
        {true, nobody_holds_one, "restart the tracker, so that Kafka assigns all partitions"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF logged = {0};

        make_shop(1);
        if (cases[i].is_simulated)
            pods[A].world->policy.lane.processor = NULL;
        open_shop();
        cases[i].scene();
        live(180);
        expect(A, CRIT, cases[i].words);
        unserved_add_remedy(&pods[A].world->c.serving.report.unserved, &logged);
        expect(A, CRIT, logged.data);
        close_shop();
    }
}

TEST(nobody_is_advised_to_start_that_simulation_again)
{
    for (int is_simulated = 0; is_simulated <= 1; is_simulated++) {
        make_shop(1);
        if (is_simulated)
            pods[A].world->policy.lane.processor = NULL;
        open_shop();
        kcat_commits();
        live(180);
        stop(A);
        live(120);
        expect(A, CRIT, is_simulated ? "do not start it in that group" : "start it again");
        close_shop();
    }
}

TEST(a_replay_does_not_hide_the_page_for_a_stranger)
{
    begin_slow_replay();
    kcat_reads();
    live(180);
    expect(A, CRIT, "rdkafka on 10.0.0.9 holds partition 0");
    close_shop();
}

TEST(a_replay_does_not_hide_the_page_for_unreadable_actions)
{
    begin_slow_replay();
    stop(A);
    actions_are_denied_at_start();
    live(40);
    expect(A, CRIT, "waited to read tracker.actions_topic");
    close_shop();
}

TEST(a_monitor_of_both_trackers_shows_only_the_pause_of_the_holder)
{
    open_with(2);
    world_pause(pods[B].world, HOUR_MS);
    live(180);
    expect(A, WARN, "pod-b on 10.0.0.2 holds partition 1");
    assert_non_null(strstr(judge(&shop.figures, shop.whole)->text, "paused"));
    assert_int_equal(shop.figures.health.alarms[HEALTH_PROGRESS].problem.level, OK);
    close_shop();
}

TEST(a_monitor_of_both_trackers_counts_the_waiting_records_once)
{
    open_with(2);
    group_is_full();
    live(180);
    assert_int_equal(judge(&shop.figures, shop.whole)->problem.level, CRIT);
    assert_int_equal(judge(&shop.figures, shop.whole)->problem.count,
                     judge(&pods[A].figures, pods[A].alone)->problem.count);
    close_shop();
}

TEST(a_partition_that_leaves_a_paused_colleague_pages_only_after_two_more_minutes)
{
    static const int next_holders[] = {NOBODY, A};

    for (size_t i = 0; i < sizeof(next_holders) / sizeof(*next_holders); i++) {
        open_with(2);
        world_pause(pods[B].world, HOUR_MS);
        live(300);
        partition_at(A, 1)->is_slow = true;
        give(1, next_holders[i]);
        live(100);
        assert_int_not_equal(judge(&pods[A].figures, pods[A].alone)->problem.level, CRIT);
        live(80);
        expect(A, CRIT, "partition 1");
        close_shop();
    }
}

TEST(deferred_orders_wait_while_no_tracker_holds_their_partition)
{
    static const struct {
        void (*begin)(void);
        enum level level;
        const char *words;
    } cases[] = {
        {kcat_reads, CRIT, "1 record waits: rdkafka on 10.0.0.9 holds partition 0"},
        {kcat_commits, CRIT, "1 record waits: rdkafka on 10.0.0.9 holds partition 0"},
        {nobody_holds_one, CRIT, "1 record waits: no member of the group holds partition 0"},
        {laptop_takes_one, OK, ""},
        {hidden_kcat_reads, OK, ""}, /* rules.md of the days admits it */
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        make_shop(1);
        orders_retry_all_night();
        live(30);
        cases[i].begin();
        live(180);
        expect(A, cases[i].level, cases[i].words);
        live(cases[i].level == OK ? 240
                                  : 3600); /* after ten minutes, the retry itself is an alarm */
        expect(A, cases[i].level, cases[i].words);
        close_shop();
    }
}

TEST(a_restarted_tracker_learns_of_waiting_deferred_orders_from_the_commit_or_its_journal)
{
    void (*const strangers[])(void) = {kcat_reads, kcat_commits};

    for (size_t i = 0; i < sizeof(strangers) / sizeof(*strangers); i++) {
        make_shop(1);
        orders_retry_all_night();
        live(30);
        strangers[i]();
        stop(A);
        start(A);
        give(1, A);
        live(180);
        expect(A, CRIT, "1 record waits");
        give(0, A);
        live(60);
        expect(A, OK, "");
        close_shop();
    }
}

TEST(new_metadata_at_the_same_position_is_a_proof)
{
    open_with(2);
    pods[B].is_frozen = true;
    for (int minute = 0; minute < 10; minute++) {
        partition_at(B, 1)->commit.deferred_len++;
        live(60);
    }
    assert_int_equal(pods[A].unserved_lines, 0);
    close_shop();
}

TEST(the_time_of_an_outage_of_kafka_does_not_count_as_a_wait)
{
    open_with(1);
    partition_at(A, 0)->is_slow = true;
    live(40);
    shop.is_silent = pods[A].trouble.is_down = true;
    live(600);
    shop.is_silent = pods[A].trouble.is_down = false;
    live(30);
    assert_int_equal(pods[A].unserved_lines, 0);
    close_shop();
}

TEST(a_lag_of_0_becomes_unknown_without_answers)
{
    open_with(1);
    quota_throttles();
    live(100);
    assert_int_equal(pods[A].alone->log.metrics.lag, 0);
    live(40);
    assert_int_equal(pods[A].alone->log.metrics.lag, -1);
    close_shop();
}

TEST(no_takeover_is_claimed_without_a_colleague)
{
    open_with(1);
    night_falls();
    kcat_takes_all();
    live(180);
    expect(A, WARN, "The tracker has had no partition");
    close_shop();
}

TEST(the_log_of_an_old_tracker_keeps_its_verdict)
{
    make_shop(1);
    use_old_trackers();
    open_shop();
    kcat_takes_all();
    live(180);
    expect(A, WARN, "Another tracker of the group has taken over");
    live(900);
    expect(A, OK, "");
    close_shop();
}

TEST(a_restart_does_not_end_the_alarm)
{
    for (int commits = 0; commits < 2; commits++) {
        open_with(1);
        shop.kcat_commits = commits;
        kcat_reads();
        live(180);
        stop(A);
        start(A);
        give(1, A);
        for (int second = 0; second < 180; second++) {
            live(1);
            assert_true(judge(&pods[A].figures, pods[A].alone)->problem.level >= WARN);
        }
        expect(A, CRIT, "partition 0");
        close_shop();
    }
}

TEST(the_alarm_has_one_line_a_minute_and_ends_when_the_stranger_leaves)
{
    open_with(1);
    kcat_reads();
    live(600);
    give(0, A);
    live(5);
    expect(A, OK, "");
    assert_int_equal(pods[A].unserved_lines, 8);
    assert_int_equal(pods[A].served_lines, 1);
    close_shop();
}

TEST(the_metrics_have_the_first_skipped_offset)
{
    int64_t first;

    open_with(1);
    live(15); /* the last census has an older commit */
    kcat_commits();
    first = partition_at(A, 0)->committed;
    live(180);
    assert_int_equal(pods[A].alone->log.served.unserved.partitions[0].offset, first);
    close_shop();
}

static void expect_all_the_time(enum level level, int seconds)
{
    for (; seconds > 0; seconds--) {
        live(1);
        assert_true(judge(&pods[A].figures, pods[A].alone)->problem.level >= level);
    }
}

TEST(orders_wait_again_when_a_stranger_moves_the_commit_back)
{
    open_with(1);
    night_falls();
    kcat_reads();
    fake_source_reset(&pods[A].world->source, 0, 3);
    live(180);
    expect(A, CRIT, "7 records wait: rdkafka on 10.0.0.9 holds partition 0");
    close_shop();
}

TEST(retention_does_not_end_the_alarm_about_skipped_orders)
{
    open_with(1);
    kcat_commits_at_dusk();
    live(90);
    fake_source_expire(&pods[A].world->source, 0, partition_at(A, 0)->end);
    live(180);
    expect(A, CRIT, "1 record was skipped");
    close_shop();
}

TEST(a_reset_while_the_tracker_is_not_in_the_group_is_no_commit_of_a_stranger)
{
    open_with(1);
    group_is_full();
    live(60);
    night_falls();
    for (int i = 0; i < PARTITIONS; i++)
        fake_source_reset(&pods[A].world->source, i, partition_at(A, i)->end);
    live(60);
    tell(DENIAL_NONE, "");
    live(180);
    assert_int_equal(pods[A].alone->log.served.unserved.cause, UNSERVED_NONE);
    close_shop();
}

TEST(a_partition_that_waits_for_memory_is_served)
{
    make_shop(1);
    world_keep_trying(pods[A].world, 6 * HOUR_MS);
    pods[A].world->policy.max_buffered_bytes = 4096;
    pods[A].world->processor.otherwise.kind = ATTEMPT_RETRY;
    open_shop();
    live(600);
    assert_true(partition_at(A, 0)->committed < partition_at(A, 0)->end - 20);
    assert_int_equal(pods[A].unserved_lines, 0);
    close_shop();
}

TEST(a_partition_that_a_recreated_topic_lacks_is_forgotten)
{
    open_with(1);
    night_falls();
    give(1, NOBODY);
    shop.partition_count = 1;
    live(300);
    assert_int_equal(pods[A].unserved_lines, 0);
    close_shop();
}

TEST(a_frozen_process_does_not_blame_kafka)
{
    open_with(1);
    pods[A].is_frozen = true;
    live(300);
    pods[A].is_frozen = false;
    live(60);
    assert_int_equal(pods[A].unserved_lines, 0);
    close_shop();
}

TEST(one_rebalance_does_not_end_the_page_for_a_stranger)
{
    open_with(1);
    kcat_reads();
    live(180);
    shop.is_rebalancing = true;
    expect_all_the_time(CRIT, 60);
    close_shop();
}

TEST(an_answer_that_shows_waiting_orders_is_no_all_clear)
{
    open_with(1);
    quota_throttles();
    live(180);
    shop.is_silent = false;
    expect_all_the_time(WARN, 180);
    close_shop();
}

TEST(a_restart_does_not_end_the_warning_about_another_tracker)
{
    open_with(1);
    laptop_takes_one();
    live(180);
    stop(A);
    start(A);
    give(1, A);
    live(60);
    expect(A, WARN, "at the last finding, order-tracker on 10.0.0.9 holds");
    close_shop();
}

TEST(a_group_that_keeps_rebalancing_hides_no_stop)
{
    open_with(1);
    fetches_fail();
    for (int i = 0; i < 3; i++) {
        give(0, NOBODY);
        give(0, A);
        live(87);
    }
    expect(A, CRIT, "no record from partition 0");
    close_shop();
}

TEST(an_unknown_end_of_one_partition_does_not_hide_the_lag_of_another)
{
    open_with(1);
    night_falls();
    pods[A].world->processor.otherwise = (struct fake_answer){.later = true, .after_ms = -1};
    place(0);
    shop.is_silent = true;
    live(180);
    expect(A, CRIT, "No order has been handled");
    close_shop();
}

TEST(the_command_for_one_skipped_partition_is_not_offered_for_two)
{
    for (int count = 1; count <= PARTITIONS; count++) {
        open_with(1);
        kcat_commits();
        give(count - 1, KCAT);
        live(60);
        give_all(A);
        live(40);
        expect(A, WARN, count == 1 ? "--topic orders:0" : "a command for each partition");
        close_shop();
    }
}

TEST(a_short_pause_does_not_end_the_warning_about_a_neighbour)
{
    open_with(2);
    give(1, KCAT);
    live(180);
    world_pause(pods[A].world, 40000);
    live(50);
    expect(A, WARN, "holds partition 1");
    assert_int_equal(pods[A].served_lines, 0);
    close_shop();
}

TEST(a_restart_during_a_pause_does_not_end_the_alarm)
{
    open_with(1);
    kcat_reads();
    live(180);
    stop(A);
    world_pause(pods[A].world, 10000);
    start(A);
    give(1, A);
    live(20);
    assert_true(judge(&pods[A].figures, pods[A].alone)->problem.level >= WARN);
    close_shop();
}

/* ---- a colleague that only retries ---- */

#define POISON      9999 /* the number of an order */
#define ONLY_TRIES  "pod-b on 10.0.0.2 holds partition 1, and only retries; see its monitor, or"
#define NO_COMMIT   "No tracker has committed partition 1"
#define ANY_MEMBER  "a member of the group holds partition 1, and only retries"
#define BOTH_HALVES "No tracker has finished an order of partitions 0 and 1"

static const struct fake_answer fine = {.kind = ATTEMPT_OK};
static const struct fake_answer error_500 = {ATTEMPT_RETRY, .status = 500, .text = "answered 500"};
static const struct fake_answer error_401 = {ATTEMPT_UNAVAILABLE, .is_alone = true, .status = 401,
                                             .text = "answered 401"};

static struct fake_answer fail_poison(void *world, const struct attempt *a)
{
    bool is_poison = a->message->key_len > 5 && strstr(a->message->key, "-9999");

    return is_poison ? error_500 : ((struct world *)world)->processor.otherwise;
}

static void answer_at(int pod, struct fake_answer answer)
{
    pods[pod].world->processor.otherwise = answer;
}

static void answer_everywhere(struct fake_answer answer)
{
    answer_at(A, answer);
    answer_at(B, answer);
}

static void make_patient_shop(void)
{
    make_shop(2);
    for (int pod = 0; pod < PODS; pod++) {
        struct world *w = pods[pod].world;

        world_keep_trying(w, 6 * HOUR_MS);
        w->processor.decide = fail_poison;
        w->processor.decide_ctx = w;
    }
}

static void token_is_stale(void)
{
    answer_at(B, error_401);
}

static void token_is_stale_in_quiet_shop(void)
{
    shop.every_seconds = 25;
    token_is_stale();
}

static void stale_tracker_is_old(void)
{
    pods[B].world->source_port.trouble = NULL;
    token_is_stale();
}

static void stale_tracker_is_hidden(void)
{
    shop.hides_members = true;
    token_is_stale();
}

static void stale_tracker_takes_all(void)
{
    token_is_stale();
    give_all(B);
}

static void stale_tracker_restarts(void)
{
    token_is_stale();
    live(60);
    give(1, NOBODY);
    stop(B);
    start(B);
    give(1, B);
}

static void stale_tracker_meets_rebalance(void)
{
    token_is_stale();
    live(60);
    shop.is_rebalancing = true;
    live(60);
    shop.is_rebalancing = false;
}

static void stale_tracker_meets_our_poison(void)
{
    token_is_stale();
    live(60);
    place_event(0, POISON);
    night_falls();
    for (int i = 0; i < 10; i++, live(10))
        place(1);
}

static void stale_list_is_cut_off(void)
{
    pods[B].world->source.commit_room = 90;
    token_is_stale();
    live(300);
    assert_true(partition_at(A, 1)->committed < partition_at(A, 1)->end - 10);
}

/* The next census no longer shows a finished order. */
static void await_night(void)
{
    night_falls();
    live(30);
}

static void fail_at_night(int orders)
{
    token_is_stale();
    for (int i = 0; i < orders; i++, live(1))
        place(1);
}

static void five_fail_at_night(void)
{
    await_night();
    fail_at_night(5);
    live(180);
}

static void five_fail_after_handover(void)
{
    night_falls();
    give(1, A);
    live(10);
    give(1, B);
    fail_at_night(5);
}

static void five_fail_before_our_start(void)
{
    await_night();
    give(0, NOBODY);
    stop(A);
    fail_at_night(5);
    start(A);
    give(0, A);
    live(180);
}

static void four_fail_at_night(void)
{
    await_night();
    fail_at_night(4);
}

static void stale_tracker_has_markers(void)
{
    shop.has_markers = true;
    token_is_stale();
}

static void colleague_rejects_all(void)
{
    answer_at(B, (struct fake_answer){.kind = ATTEMPT_REJECT, .hint = HINT_FINAL});
}

static void poison_gets_events(void)
{
    for (int i = 0; i < 8; i++, live(3))
        place_event(1, POISON);
    live(10);
    assert_int_equal(commit_text_count_deferred(&partition_at(A, 1)->commit), 8);
}

static void poison_is_alone_in_its_partition(void)
{
    give_all(B);
    shop.is_uneven = true;
    live(60);
    poison_gets_events();
}

static void fail_briefly_after_quiet_time(void)
{
    night_falls();
    live(600);
    fail_at_night(6);
    live(60);
    answer_at(B, fine);
}

static void old_poison_meets_short_failure(void)
{
    await_night();
    place_event(1, POISON);
    fail_briefly_after_quiet_time();
}

static void failing_orders_move_to_us(void)
{
    token_is_stale();
    live(90);
    give(1, A);
}

static void old_failures_move_to_colleague(void)
{
    night_falls();
    give(1, A);
    poison_gets_events();
    live(60);
    give(1, B);
}

/* No order comes after the repair, so the colleague's orders wait for their next attempts. */
static void share_outage(struct fake_answer answer)
{
    answer_everywhere(answer);
    live(900);
    night_falls();
    answer_everywhere(fine);
    place(0);
}

static void all_get_500(void)
{
    share_outage(error_500);
}

static void all_get_500_in_quiet_shop(void)
{
    shop.every_seconds = 25;
    share_outage(error_500);
}

static void all_get_401(void)
{
    share_outage(error_401);
}

static void all_get_429(void)
{
    share_outage((struct fake_answer){ATTEMPT_RETRY, .status = 429, .hint = HINT_BUSY,
                                      .is_over_quota = true, .text = "answered 429"});
}

/* The colleague is asked to wait for long, and its last failures come after a census. */
static void colleague_rests_after_outage(void)
{
    struct fake_answer rest = error_500;

    rest.retry_after_ms = 10 * MINUTE_MS;
    answer_everywhere(rest);
    live(300);
    for (int i = 0; i < 6; i++, live(1))
        place(1);
    night_falls();
    answer_everywhere(fine);
    place(0);
}

static void failing_orders_are_paused(void)
{
    answer_everywhere(error_500);
    for (int i = 0; i < 6; i++, live(1))
        place(1);
    live(40);
    for (int pod = 0; pod < PODS; pod++)
        world_pause(pods[pod].world, 10 * MINUTE_MS);
    answer_everywhere(fine);
}

/* The words are those of the rule `progress` at A, three minutes after the scene has begun or when
 * it has ended, and ten minutes later. NULL: that rule never has an alarm. */
static const struct {
    const char *name;
    void (*begin)(void);
    const char *words;
} colleagues[] = {
    {SCENE(token_is_stale), ONLY_TRIES},
    {SCENE(token_is_stale_in_quiet_shop), ONLY_TRIES},
    {SCENE(stale_tracker_is_old), ONLY_TRIES},
    {SCENE(stale_tracker_is_hidden), ANY_MEMBER},
    {SCENE(stale_tracker_takes_all), BOTH_HALVES},
    {SCENE(stale_tracker_restarts), ONLY_TRIES},
    {SCENE(stale_tracker_meets_rebalance), ONLY_TRIES},
    {SCENE(stale_tracker_meets_our_poison), ONLY_TRIES},
    {SCENE(stale_list_is_cut_off), NO_COMMIT},
    {SCENE(five_fail_at_night), "5 records wait: " ONLY_TRIES},
    {SCENE(five_fail_after_handover), ONLY_TRIES},
    {SCENE(five_fail_before_our_start), ONLY_TRIES},

    {SCENE(stale_tracker_has_markers), NULL}, /* rules.md of the days admits these three */
    {SCENE(colleague_rejects_all), NULL},
    {SCENE(four_fail_at_night), NULL},

    {SCENE(night_falls), NULL},
    {SCENE(restart_in_turn), NULL},
    {SCENE(poison_gets_events), NULL},
    {SCENE(poison_is_alone_in_its_partition), NULL},
    {SCENE(fail_briefly_after_quiet_time), NULL},
    {SCENE(old_poison_meets_short_failure), NULL},
    {SCENE(failing_orders_move_to_us), NULL},
    {SCENE(old_failures_move_to_colleague), NULL},
    {SCENE(all_get_500), NULL},
    {SCENE(all_get_500_in_quiet_shop), NULL},
    {SCENE(all_get_401), NULL},
    {SCENE(all_get_429), NULL},
    {SCENE(colleague_rests_after_outage), NULL},
    {SCENE(failing_orders_are_paused), NULL},
};

static void expect_warning(const char *words)
{
    const struct alarm *found = &pods[A].figures.health.alarms[HEALTH_PROGRESS];

    judge(&pods[A].figures, pods[A].alone);
    if (found->problem.level != WARN || !strstr(found->text, words))
        fail_msg("%s, after %d s: %s %s", shop.row ? shop.row : "scene", shop.second,
                 level_names[found->problem.level], found->text);
    assert_int_equal(pods[A].figures.health.level, WARN);
    assert_false(pages(&pods[A].figures));
}

TEST(a_colleague_is_named_only_if_it_finishes_nothing_while_its_retries_grow)
{
    for (size_t i = 0; i < sizeof(colleagues) / sizeof(*colleagues); i++) {
        const char *words = colleagues[i].words;
        int began;

        make_patient_shop();
        shop.row = colleagues[i].name;
        shop.is_served = !words;
        open_shop();
        began = shop.second;
        colleagues[i].begin();
        live(began + 180 - shop.second);
        if (words)
            expect_warning(words);
        live(600);
        if (words)
            expect_warning(words);
        assert_int_equal(pods[A].served_lines, 0);
        close_shop();
    }
}

static void open_with_stale_tracker(void)
{
    make_patient_shop();
    open_shop();
    token_is_stale();
    live(180);
    expect_warning(ONLY_TRIES);
}

TEST(retries_of_less_than_two_minutes_are_no_alarm)
{
    for (int offset = 0; offset < 30; offset += 7) {
        make_patient_shop();
        shop.every_seconds = 2;
        open_shop();
        live(offset);
        token_is_stale();
        live(119);
        assert_int_equal(pods[A].unserved_lines, 0);
        close_shop();
    }
}

TEST(rare_orders_raise_the_alarm_within_three_minutes_of_the_fifth)
{
    make_patient_shop();
    open_shop();
    await_night();
    for (int i = 0; i < 5; i++) {
        live(i > 0 ? 600 : 0);
        assert_int_equal(pods[A].unserved_lines, 0);
        fail_at_night(1);
    }
    live(180);
    expect_warning(ONLY_TRIES);
    close_shop();
}

static void stale_tracker_is_stopped(void)
{
    stop(B);
}

static void token_is_renewed(void)
{
    answer_at(B, fine);
}

TEST(the_alarm_ends_when_the_colleague_is_stopped_or_repaired)
{
    void (*const repairs[])(void) = {stale_tracker_is_stopped, token_is_renewed};

    for (size_t i = 0; i < sizeof(repairs) / sizeof(*repairs); i++) {
        open_with_stale_tracker();
        repairs[i]();
        live(60);
        expect(A, OK, "");
        assert_int_equal(pods[A].served_lines, 1);
        close_shop();
    }
}

TEST(neither_our_restart_nor_our_pause_ends_the_alarm_about_retries)
{
    open_with_stale_tracker();
    give(0, NOBODY);
    stop(A);
    start(A);
    give(0, A);
    expect_all_the_time(WARN, 200);
    expect_warning(ONLY_TRIES);
    world_pause(pods[A].world, 40000);
    expect_all_the_time(WARN, 260);
    expect_warning(ONLY_TRIES);
    close_shop();
}

TEST(a_restarted_tracker_soon_knows_that_a_colleague_with_old_failures_serves)
{
    make_patient_shop();
    open_shop();
    poison_gets_events();
    give(0, NOBODY);
    stop(A);
    start(A);
    give(0, A);
    live(75);
    assert_true(pods[A].alone->log.served.is_served);
    close_shop();
}

TEST(a_monitor_of_both_trackers_shows_only_the_failures_of_the_holder)
{
    open_with_stale_tracker();
    assert_non_null(strstr(judge(&shop.figures, shop.whole)->text, "answered 401"));
    assert_int_equal(shop.figures.health.alarms[HEALTH_PROGRESS].problem.level, OK);
    close_shop();
}

TEST(a_watcher_has_its_own_alarm_about_a_tracker_that_only_retries)
{
    make_patient_shop();
    start_watcher();
    open_shop();
    token_is_stale();
    live(180);
    expect_at(&watcher, WARN, "orders are being retried", false);
    assert_int_equal(watcher.unserved_lines, 0);
    close_shop();
}
