#include "kafka/client/side_client.h"

#include <sys/param.h>

#include "kafka/client/kafka_topic_id.h"
#include "kafka/client/known_brokers.h"

#define FAILURES_MIN  2
#define FIRST_WAIT_MS 5000
#define DOUBLINGS_MAX 3

/* Before 2.1.0, librdkafka never finishes this if a topic was recreated (#4187). Some later
 * versions cannot free their memory safely then. Such a client stays until the process ends. */
static void end_client(struct side_client *c, int timeout_ms)
{
    if (c->rk && c->release)
        c->release(c->owner);
    if (c->rk && !kafka_topic_id_has_changed())
        async_call_end(kafka_destroy(c->rk, -1), timeout_ms);
    c->rk = NULL;
}

static bool keeps_failing(const struct side_client *c, int64_t now_ms)
{
    if (c->failures < (c->is_impatient ? 1 : FAILURES_MIN))
        return false;
    return now_ms - c->opened_ms >= FIRST_WAIT_MS << c->doublings;
}

int side_client_replace(struct side_client *c, int64_t now_ms, struct err *e)
{
    rd_kafka_t *next = c->open(c->owner, e);

    c->opened_ms = now_ms;
    if (!next)
        return -1;
    end_client(c, c->never_waits ? 0 : KAFKA_CLOSE_MS);
    c->rk = next;
    c->failures = 0;
    return 0;
}

int side_client_maintain(struct side_client *c, int64_t now_ms, struct err *e)
{
    if (!c->rk || known_brokers_is_astray(c->cfg, c->rk))
        return side_client_replace(c, now_ms, e) < 0 ? -1 : 1;
    if (!keeps_failing(c, now_ms))
        return 0;
    c->doublings = MIN(c->doublings + 1, DOUBLINGS_MAX);
    /* No client opens between the renewal of a certificate and that of its key. The old client may
     * still recover, and its owner reports its failures. */
    return side_client_replace(c, now_ms, NULL) == 0;
}

void side_client_note(struct side_client *c, bool has_worked)
{
    if (has_worked)
        c->failures = c->doublings = 0;
    else
        c->failures = MIN(c->failures + 1, FAILURES_MIN);
}

void side_client_close(struct side_client *c)
{
    end_client(c, KAFKA_CLOSE_MS);
}
