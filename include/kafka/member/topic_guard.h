#pragma once

/* A deferred record stays only in its own topic, so Kafka must not delete it meanwhile. */

#include "base/strbuf.h"
#include "config/config.h"
#include "settings/settings.h"

struct topic_fit {
    struct patience patience; /* that of the settings, as far as the topic's retention allows */
    bool is_known;            /* false if Kafka does not tell the topic's settings */
    struct strbuf problem;    /* empty unless the topic is compacted, or has shortened the time */
    struct strbuf remedy;
};

/* With a handler, asks Kafka for the settings of the topic, for some seconds at most. No answer
 * prevents a start: a tracker that does not run would lose the same records. */
struct topic_fit topic_fit_of(const struct config *cfg);
void topic_fit_release(struct topic_fit *fit);
#define LOCAL_TOPIC_FIT [[gnu::cleanup(topic_fit_release)]] struct topic_fit
