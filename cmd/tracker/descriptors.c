#include "descriptors.h"

#include <fcntl.h>
#include <sys/param.h>
#include <sys/resource.h>

#include "record/log/log_event.h"

/* A hard limit can be a billion, and some child processes try to close that many. */
#define USEFUL_LIMIT ((rlim_t)1 << 19)
#define GAP_MAX      256 /* the lowest free number is always used, so such a gap ends the search */

#define FOR_FILES     64 /* state files, rotation, actions, secrets, jq and the schema registry */
#define KAFKA_CLIENTS 10 /* with those that ask a question, and those that are being replaced */

int64_t descriptors_raise_limit(void)
{
    struct rlimit now = {0}, raised;

    getrlimit(RLIMIT_NOFILE, &now);
    raised = (struct rlimit){MIN(now.rlim_max, USEFUL_LIMIT), now.rlim_max};
    if (raised.rlim_cur > now.rlim_cur && setrlimit(RLIMIT_NOFILE, &raised) == 0)
        now = raised;
    return (int64_t)MIN(now.rlim_cur, USEFUL_LIMIT);
}

int64_t descriptors_count(void)
{
    int64_t count = 0;

    for (int fd = 0, last = 0; fd < last + GAP_MAX; fd++) {
        if (fcntl(fd, F_GETFD) < 0)
            continue;
        last = fd;
        count++;
    }
    return count;
}

void descriptors_share(const struct descriptor_use *use, struct processor_settings *s,
                       const struct log *log)
{
    int64_t unused = use->limit - use->open;
    int64_t reserve = FOR_FILES + KAFKA_CLIENTS * MAX(use->of_client, 0);
    /* The reserve is generous. In a large cluster, it must not leave the orders one connection. */
    int64_t room = MAX(unused - reserve, unused / 8);
    int64_t for_orders;

    /* Looking up a name, or trying two addresses, takes up to two more descriptors. */
    s->max_connecting = MAX(room / 8, 1);
    s->max_connections = MAX(room - 2 * s->max_connecting, 2);
    for_orders = s->max_connections - 1; /* one may lead to the token server */
    if (s->max_in_flight <= for_orders)
        return;
    log_with(log, EVENT_PROCESSOR_LIMIT_LOWERED, NULL, LOG_INT("from", s->max_in_flight),
             LOG_INT("to", for_orders), LOG_INT("open_files", use->limit),
             LOG_TEXT("remedy",
                      "raise the hard limit of open files (ulimit -Hn, LimitNOFILE of "
                      "systemd, or --ulimit nofile of Docker), or lower processor.max_in_flight"));
    s->max_in_flight = for_orders;
}
