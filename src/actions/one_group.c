#include "actions/one_group.h"

#include <string.h>

#include "base/array.h"
#include "base/utf8.h"
#include "journal/folder/journal_folder.h"
#include "journal/state_file.h"

/* What all journals must agree on, as the first one has it that knows it. */
struct agreement {
    const char *what;
    const char *journal; /* NULL: none knows it so far */
    char value[256];
};

static int agree(struct agreement *a, const char *journal, const char *value, struct err *e)
{
    char own[sizeof(a->value)];

    if (!value || !*value)
        return 0;
    utf8_copy(own, sizeof(own), value);
    if (!a->journal) {
        a->journal = journal;
        utf8_copy(a->value, sizeof(a->value), own);
    }
    if (strcmp(a->value, own) == 0)
        return 0;
    return err_set(e, ERR_USAGE,
                   "a monitor acts for only one %s, but %s belongs to %s, and %s to %s; start a "
                   "monitor for each",
                   a->what, a->journal, a->value, journal, own);
}

static int check_journal(const char *path, struct agreement *group, struct agreement *cluster,
                         struct err *e)
{
    [[gnu::cleanup(checkpoint_release)]] struct checkpoint state = {0};

    if (state_file_read(path, &state, e) < 0) {
        e->kind = ERR_USAGE;
        return err_wrap(e, "the consumer groups of the journals cannot be compared");
    }
    if (state.group && strcmp(state.group, CHECKPOINT_TRACE) == 0)
        return err_set(e, ERR_USAGE,
                       "a monitor that acts on a trace cannot read other journals, too; start a "
                       "separate monitor for %s",
                       path);
    if (agree(group, path, state.group, e) < 0)
        return -1;
    return agree(cluster, path, state.cluster_id, e);
}

int one_group_check(const struct found_journals *journals, struct err *e)
{
    struct agreement group = {.what = "consumer group"};
    struct agreement cluster = {.what = "Kafka cluster"};

    if (journals->left_out > 0)
        return err_set(e, ERR_USAGE, "a monitor can take actions on at most %d journals",
                       JOURNALS_MAX);
    if (journals->count < 2)
        return 0;
    ARRAY_EACH (j, journals) {
        if (check_journal(j->path, &group, &cluster, e) < 0)
            return -1;
    }
    return 0;
}

bool one_group_has_both(const char *journal, const char *other)
{
    struct agreement group = {.what = "consumer group"};
    struct agreement cluster = {.what = "Kafka cluster"};
    struct err difference = {0};

    if (!side_file_exists(journal, SIDE_STATE) || !side_file_exists(other, SIDE_STATE))
        return false;
    return check_journal(journal, &group, &cluster, &difference) == 0 &&
           check_journal(other, &group, &cluster, &difference) == 0;
}
