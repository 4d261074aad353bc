#include "config/instance_settings.h"
#include "journal/folder/journal_folder.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* Somebody may also run a tracker with these settings by hand, in a folder of their own. */
static bool is_journal_without_unit(const char *path)
{
    struct instance owner;

    if (instance_of_journal(path, &owner))
        return false;
    return access(path, F_OK) == 0 || side_file_exists(path, SIDE_STATE);
}

/* In the folder of the instance the path stays relative, since scripts find it in the reports. */
static void lead_to_journal(struct config *cfg, const struct instance *i)
{
    struct instance here;
    bool is_here =
        instance_of_journal(INSTANCE_JOURNAL, &here) && strcmp(here.folder, i->folder) == 0;

    config_set_default(cfg, "monitor.events_file", is_here ? INSTANCE_JOURNAL : i->journal);
}

static void follow_to_journal(struct config *cfg, const char *program)
{
    struct instance i;

    if (config_is_set(cfg, "monitor.events_file"))
        return;
    /* The unit's variables override the paths in the settings file, so those say little. */
    if (config_overrides_file(cfg, "tracker.events_file"))
        return;
    if (!cfg->file || !instance_of_settings(cfg->file, &i))
        return;
    if (!is_journal_without_unit(cfg->monitor.events_file))
        lead_to_journal(cfg, &i);
    else if (access(i.journal, F_OK) == 0)
        fprintf(stderr,
                "%s: the journal is %s; for the journal of the systemd service, add --events %s\n",
                program, cfg->monitor.events_file, i.journal);
}

static void follow_to_log(struct config *cfg)
{
    struct instance i;

    if (config_is_set(cfg, "monitor.log_file") || config_overrides_file(cfg, "tracker.log_file"))
        return;
    if (!instance_of_journal(cfg->monitor.events_file, &i))
        return;
    if (instance_has_own_log(&i, cfg->monitor.log_file))
        config_set_default(cfg, "monitor.log_file", i.log);
}

void instance_settings_follow(struct config *cfg, const char *program)
{
    follow_to_journal(cfg, program);
    follow_to_log(cfg);
}

void instance_settings_load_found(struct config *cfg, struct found_settings *found)
{
    const struct instance *i = &found->instance;

    load_file(cfg, i->settings, NULL);
    found->names_journal =
        config_is_set(cfg, "monitor.events_file") || config_is_set(cfg, "tracker.events_file");
    cfg->file = i->settings;
    config_set_default(cfg, "monitor.notify_url", "");
    config_set_default(cfg, "monitor.producer_settings", "");
    lead_to_journal(cfg, i);
    config_set_default(cfg, "monitor.log_file", "");
}
