#pragma once

#include "config/config.h"
#include "instance/instance.h"

/* What the settings of an installed instance (instance/instance.h) mean to the programs that read
 * its files. Only monitor.events_file and monitor.log_file get other defaults, so no tracker ever
 * writes elsewhere because of this. */

/* If `cfg->file` belongs to an instance, leads the readers to its journal and its log. `program`
 * begins a remark on standard error. */
void instance_settings_follow(struct config *cfg, const char *program);

/* The settings of an instance that a monitor has found, and nobody has named. */
struct found_settings {
    struct instance instance;
    bool is_adopted;
    bool names_journal; /* so with -c, the file may lead to another one than the instance's */
    struct err problem; /* why they are ignored */
};

/* Loads them, except those that would send something or lead away from the files of the instance.
 * `cfg` borrows from `found`. The caller must check `cfg->mistakes`. */
void instance_settings_load_found(struct config *cfg, struct found_settings *found);
