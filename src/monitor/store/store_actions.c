/* What people have done. The lines of the two files stay in memory, and only their effect on the
 * orders is saved. */

#include "monitor/store/store_internal.h"

#include "journal/action_file.h"

const struct actions *store_dismissals(const struct store *s)
{
    return &s->catalog.dismissals;
}

const struct actions *store_actions(const struct store *s)
{
    return &s->catalog.actions;
}

static uint64_t read_files(struct store *s, enum action_file file, struct actions *all,
                           struct err *problem)
{
    bool has_changed = false;
    uint64_t sum = 0;

    ARRAY_EACH (j, &s->journals) {
        uint64_t version = action_file_version(j->path, file);

        has_changed |= version != j->versions[file];
        sum += j->versions[file] = version;
    }
    if (has_changed) {
        *problem = (struct err){0};
        s->good_for_ms = 0;
        actions_release(all);
        ARRAY_EACH (j, &s->journals)
            action_file_read(j->path, file, all, problem);
    }
    return sum + all->lines.count;
}

uint64_t store_actions_read(struct store *s)
{
    return read_files(s, FILE_OF_DISMISSALS, &s->catalog.dismissals, &s->status.dismissals) +
           read_files(s, FILE_OF_ACTIONS, &s->catalog.actions, &s->status.actions);
}
