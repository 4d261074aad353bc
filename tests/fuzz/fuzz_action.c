/* libFuzzer target: the files of actions, and the records of tracker.actions_topic. Corpus:
 * tests/fuzz/corpus/action; dictionary: action.dict.
 *
 * An action keeps its identity when it is relayed, or else a file would get it twice. The bounds
 * of a rule are the same after they are packed and unpacked. */

#include <stdint.h>
#include <string.h>

#include "record/actions/order_rule.h"
#include "record/actions/packed_bounds.h"
#include "record/actions/relay_record.h"

#include "expect.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_bounds(const struct action *rule)
{
    const struct rule_subject record = {.offset = 7};
    LOCAL_STRBUF room = {0}, text = {0};
    struct action packed = *rule;

    packed.bounds = packed_bounds_of(rule->bounds, &room);
    EXPECT(strcmp(packed_bounds_text(packed.bounds, &text), rule->bounds) == 0);
    EXPECT(order_rule_judge(&packed, record) == order_rule_judge(rule, record));
}

static void check_action(const struct action *a)
{
    LOCAL_STRBUF value = {0};
    struct relay_record again;

    relay_record_write_action(a, &value);
    relay_record_read(&again, value.data, value.len);
    EXPECT(again.kind == RELAY_ACTION);
    EXPECT(action_identity(&again.action) == action_identity(a));
    relay_record_release(&again);
    if (a->bounds)
        check_bounds(a);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct actions all = {0};
    struct relay_record record;

    relay_record_read(&record, (const char *)data, size);
    if (record.kind == RELAY_ACTION)
        check_action(&record.action);
    relay_record_release(&record);
    actions_add(&all, size % 2 ? FILE_OF_ACTIONS : FILE_OF_DISMISSALS, (const char *)data, size);
    actions_release(&all);
    return 0;
}
