#include "record/commits/reset_command.h"

#include <inttypes.h>

#include "base/shell_word.h"

void reset_command_add(struct strbuf *out, const char *broker, const char *group, const char *topic,
                       int32_t partition, int64_t offset)
{
    strbuf_addf(out, "kafka-consumer-groups --bootstrap-server %s --group ", broker);
    shell_word_add(out, group);
    strbuf_addf(out, " --topic %s:%" PRId32 " --reset-offsets --to-offset %" PRId64 " --execute",
                topic, partition, offset);
}
