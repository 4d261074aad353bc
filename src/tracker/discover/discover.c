/* The way through discovery. Each stage has a file, and adds to one struct discovery (found.h):
 *
 *   discover.c       lists the topics and their offsets
 *   message_types.c  chooses the Protobuf message of each topic from a descriptor file
 *   sampling.c       reads a little of each topic, and more where orders may be
 *   start.c          chooses the topic that looks most like orders, and reads their ids
 *   known_id.c       prefers the id that people know to that of a saga
 *   rivals.c         keeps other stages, countries and counters out
 *   joins.c          finds the topics that have these ids, with order_ids.c
 *   parts.c          finds payments and parcels, and the replies that have only their ids
 *   copies.c         finds the retry and dead letter topics
 *   paths.c          chooses the format, the paths and the fields of each topic with orders
 *   groups.c         asks who reads these topics
 *   flow.c           follows the newest orders through them, with found_flow.c
 *   endings.c        guesses which statuses finish an order
 *   kinds.c          finds the field that tells slow orders from fast ones
 *
 * print.c then writes the settings, and summary.c what a person should know. All records are read
 * through windows.c. */

#include "tracker/discover/discover.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/list.h"
#include "text/plural.h"
#include "tracker/discover/sampling.h"
#include "tracker/discover/stages.h"
#include "tracker/trace/topic_name.h"

void discovery_say(const struct discover_options *o, const char *fmt, ...)
{
    char text[400];
    va_list args;

    va_start(args, fmt);
    vsnprintf(text, sizeof(text), fmt, args);
    va_end(args);
    o->progress(o->ctx, text);
}

/* ---- topics ---- */

static void read_ranges(const struct discover_options *o, struct discovery *d,
                        size_t partition_count)
{
    const struct cluster *c = o->cluster;
    struct cluster_range *all = discovery_make_array(d, partition_count, sizeof(*all)), *next = all;

    for (struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++) {
        t->ranges = next;
        for (size_t i = 0; i < t->partition_count; i++)
            *next++ = (struct cluster_range){.topic = t->name, .partition = (int32_t)i};
    }
    c->read_ranges(c->self, all, partition_count, DISCOVERY_TIMEOUT_MS);
    for (struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++)
        for (size_t i = 0; i < t->partition_count; i++)
            if (t->ranges[i].answer != CLUSTER_OK)
                t->problem = "Kafka did not report the offsets of all its partitions";
}

static bool is_searched(const struct discover_options *o, const struct trace_names *patterns,
                        const char *topic)
{
    if (o->start_topic && strcmp(topic, o->start_topic) == 0)
        return true;
    return !topic_name_is_internal(topic) && (!o->topics || trace_names_match(patterns, topic));
}

static int list_topics(const struct discover_options *o, struct discovery *d, struct err *e)
{
    const struct cluster *c = o->cluster;
    struct cluster_topic *listed;
    struct trace_names patterns = {0};
    size_t count, len, partitions = 0;

    if (c->list_topics(c->self, &d->arena, &listed, &count, DISCOVERY_TIMEOUT_MS, e) < 0)
        return -1;
    for (const char *rest = o->topics, *item; rest && list_next(&rest, &item, &len);)
        trace_names_add(&patterns, item, len);
    d->topics = discovery_make_array(d, count, sizeof(*d->topics));
    for (const struct cluster_topic *t = listed; t < listed + count; t++) {
        size_t own = t->answer == CLUSTER_OK ? (size_t)t->partition_count : 0;

        if (!is_searched(o, &patterns, t->name))
            continue;
        d->topics[d->topic_count++] = (struct found_topic){
            .name = t->name, .partition_count = own, .problem = own ? NULL : "it is unavailable"};
        partitions += own;
    }
    trace_names_release(&patterns);
    if (o->topics && d->topic_count == 0)
        return err_set(e, ERR_RUNTIME,
                       "--topics matches none of the %zu topics that this user may DESCRIBE; the "
                       "wildcards are * and ?",
                       count);
    discovery_say(o, "searching %zu topic%s%s", d->topic_count, PLURAL_S(d->topic_count),
                  o->topics ? " that --topics names" : "");
    read_ranges(o, d, partitions);
    return 0;
}

/* ---- the stages ---- */

int discover(const struct discover_options *o, struct discovery *d, struct err *e)
{
    if (list_topics(o, d, e) < 0 || discovery_choose_message_types(o, d, e) < 0 ||
        sampling_begin(o, d, e) < 0 || discovery_choose_start(o, d, e) < 0)
        return -1;
    if (d->start && discovery_prefer_known_id(o, d, e) < 0)
        return -1;
    if (d->start)
        discovery_choose_family(d, o->start_topic != NULL);
    if (!d->start)
        return 0;
    if (discovery_read_ids(o, d, e) < 0 || sampling_complete(o, d, e) < 0)
        return -1;
    discovery_follow_orders(d);
    if (discovery_guess_formats(o, d, e) < 0)
        return -1;
    discovery_choose_paths(d);
    discovery_join_empty_outcomes(d);
    discovery_list_kind_fields(d);
    if (discovery_list_groups(o, d, e) < 0 || discovery_read_flow(o, d, e) < 0)
        return -1;
    discovery_explain_copies(d);
    discovery_judge_flow(d, clock_wall_ms(o->clock));
    discovery_guess_endings(d);
    discovery_propose_fields(d);
    discovery_choose_kind(d, clock_wall_ms(o->clock));
    return 0;
}
