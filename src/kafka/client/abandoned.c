#include "kafka/client/abandoned.h"

#include <stdlib.h>

#define EMPTY_MS 1000

void abandoned_add(struct abandoned *a, rd_kafka_t *rk)
{
    *array_add(&a->queues) = rd_kafka_queue_get_main(rk);
}

/* Unlike rd_kafka_poll, this returns an event instead of passing it to its callback. */
static void empty(rd_kafka_queue_t *queue)
{
    rd_kafka_event_t *event;

    while ((event = rd_kafka_queue_poll(queue, 0)))
        rd_kafka_event_destroy(event);
}

void abandoned_serve(struct abandoned *a, int64_t now_ms)
{
    if (now_ms < a->due_ms)
        return;
    a->due_ms = now_ms + EMPTY_MS;
    ARRAY_EACH (queue, &a->queues)
        empty(*queue);
}

void abandoned_release(struct abandoned *a)
{
    ARRAY_EACH (queue, &a->queues)
        rd_kafka_queue_destroy(*queue);
    free(a->queues.items);
    *a = (struct abandoned){0};
}
