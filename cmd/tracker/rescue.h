#pragma once

#include "base/async_call.h"
#include "kafka/client/fresh_client.h"

/* Decides when a restart would bring Kafka back: the running client stays stuck, while fresh ones
 * reach the same cluster.
 *
 *   running client   ------ stuck ---------------------------------------------->
 *   fresh clients      fails   fails   reaches   reaches   reaches   reaches
 *                                      \----- time to reconnect -----/ a restart helps
 *
 * In a plain outage the fresh clients fail, too. After it, the running client reconnects in that
 * time. All times are monotonic. */

#define RESCUE_TRY_MS    5000  /* between two fresh clients */
#define RESCUE_MARGIN_MS 24000 /* to reconnect, beyond the client's longest backoff */

/* Begins zeroed. */
struct rescue {
    struct async_call *call;
    int64_t next_try_ms;
    int64_t reached_since_ms; /* 0: the last fresh client has failed */
    bool would_help;
};

/* Call it in each turn. Returns true if a fresh client has just ended. */
bool rescue_turn(struct rescue *r, const struct config *cfg, const char *cluster_id);
void rescue_release(struct rescue *r);

/* The rule. `ended` is NULL unless a fresh client has just ended. Pure. */
void rescue_judge(struct rescue *r, bool is_stuck, const struct fresh_client *ended,
                  int64_t now_ms);
