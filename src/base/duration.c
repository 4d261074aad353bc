#include "base/duration.h"

#include <inttypes.h>
#include <stdio.h>

static const struct {
    char letter;
    int64_t ms;
} units[] = {{'d', 86400000}, {'h', 3600000}, {'m', 60000}, {'s', 1000}};

struct duration_text duration_text(int64_t ms)
{
    struct duration_text out = {"0s"};
    int64_t left_ms = ms + 999;
    size_t len = 0;

    for (size_t i = 0; i < sizeof(units) / sizeof(*units); i++) {
        if (left_ms >= units[i].ms)
            len += (size_t)snprintf(out.text + len, sizeof(out.text) - len, "%" PRId64 "%c",
                                    left_ms / units[i].ms, units[i].letter);
        left_ms %= units[i].ms;
    }
    return out;
}

int duration_read(const char *text, size_t len, int64_t *ms)
{
    const int64_t longest = 36525 * units[0].ms;
    const char *end = text + len;
    int64_t sum = 0;

    for (size_t next = 0; text < end; text++) {
        const char *digits = text;
        int64_t n = 0;

        for (; text < end && *text >= '0' && *text <= '9' && n < longest; text++)
            n = n * 10 + (*text - '0');
        while (next < 4 && (text == end || units[next].letter != *text))
            next++;
        if (text == digits || next == 4 || n > (longest - sum) / units[next].ms)
            return -1;
        sum += n * units[next++].ms;
    }
    if (sum == 0)
        return -1;
    *ms = sum;
    return 0;
}
