#include <stddef.h>
#include <stdint.h>

#include "kafka/member/group_guard.h"
#include "record/log/log_event.h"
#include "support/test.h"

#define S PROCESSOR_SIMULATE
#define C PROCESSOR_COMMAND

#define REFUSED (-1)

TEST(no_group_is_simulated_whose_orders_code_has_processed)
{
    static const struct {
        const char *name;
        enum processor_kind kind;
        struct group_past past;
        int warning; /* REFUSED: it may not join */
    } cases[] = {
        {"a new group", S, {"", 0, false}, EVENT_NONE},
        {"a demonstration", S, {"simulate", 9, true}, EVENT_NONE},
        {"code", S, {"command", 9, true}, REFUSED},
        {"code, whose commits have expired", S, {"http", 0, false}, REFUSED},
        {"a kind of a later release", S, {"later", 9, true}, REFUSED},
        {"commits of an earlier release", S, {"", 9, true}, EVENT_GROUP_UNKNOWN},
        {"the same, and retention has deleted the records", S, {"", 0, true}, EVENT_GROUP_UNKNOWN},
        {"a new group, for code", C, {"", 0, false}, EVENT_NONE},
        {"code as before", C, {"command", 9, true}, EVENT_NONE},
        {"other code", C, {"http", 9, true}, EVENT_NONE},
        {"code after a demonstration", C, {"simulate", 9, true}, EVENT_GROUP_SIMULATED},
        {"the same after a reset of the offsets", C, {"simulate", 0, false}, EVENT_NONE},
        {"code after an earlier release", C, {"", 9, true}, EVENT_NONE},
    };

    struct config cfg = {0};

    config_init(&cfg);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct group_past *past = &cases[i].past;
        int warning = (int)group_judge(cases[i].kind, past);

        cfg.processor.kind = cases[i].kind;
        if (group_allows(&cfg, past->processor, NULL) < 0)
            warning = REFUSED;
        if (warning != cases[i].warning)
            fail_msg("%s: %d", cases[i].name, warning);
    }
    config_release(&cfg);
}
