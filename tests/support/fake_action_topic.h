#pragma once

#include "base/clock.h"
#include "port/action_topic.h"

/* A topic of actions in memory. Set `clock`, and zero the rest. */
struct fake_action_topic {
    const struct clock *clock;
    ARRAY(struct message) records;
    int64_t first; /* retention has deleted those before */
    struct group_members members;
    struct arena arena;
};

/* One tracker's access to it. */
struct fake_action_client {
    struct fake_action_topic *topic;
    bool cannot_read, cannot_write, cannot_list;
    bool loses_reports; /* a write succeeds, but seems to fail */
};

struct action_topic fake_action_topic_port(struct fake_action_client *c);

/* Key and value may be NULL. */
void fake_action_topic_add(struct fake_action_topic *t, const char *key, const char *value);

/* Returns how many records have this text. */
size_t fake_action_topic_count(const struct fake_action_topic *t, const char *text);

void fake_action_topic_release(struct fake_action_topic *t);
