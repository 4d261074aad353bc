#pragma once

#include <limits.h>

#include "base/strbuf.h"

/* Where the Debian package keeps the files of the tracker order-tracker@NAME, its "instance". The
 * paths are those of deploy/systemd/order-tracker@.service. An instance exists once systemd has
 * made its folder, so the image, whose journal is directly in INSTANCE_FOLDERS, has none. */

#define INSTANCE_SETTINGS "/etc/order-tracker"
#define INSTANCE_SECRETS  INSTANCE_SETTINGS "/secrets"
#define INSTANCE_FOLDERS  "/var/lib/order-tracker"
#define INSTANCE_LOGS     "/var/log/order-tracker"
#define INSTANCE_JOURNAL  "tracker.events"

#define INSTANCE_ALL_JOURNALS INSTANCE_FOLDERS "/*/" INSTANCE_JOURNAL
#define INSTANCE_ALL_LOGS     INSTANCE_LOGS "/*.log"

#define INSTANCE_PATH_SIZE (NAME_MAX + sizeof(INSTANCE_ALL_JOURNALS))

/* Only the folder is known to exist. */
struct instance {
    char settings[INSTANCE_PATH_SIZE];
    char folder[INSTANCE_PATH_SIZE];
    char journal[INSTANCE_PATH_SIZE];
    char log[INSTANCE_PATH_SIZE];
};

/* Find the instance that has this file, however its path is written. Return false if none has. */
bool instance_of_settings(const char *path, struct instance *out);
bool instance_of_journal(const char *path, struct instance *out);

/* Returns true if exactly one instance has a journal. */
bool instance_find_only(struct instance *out);

/* Appends the names of the other instances that have a journal, with commas. */
void instance_add_others(const struct instance *own, struct strbuf *names);

/* False after a purge, which leaves only the journal. Unreadable settings count as present. */
bool instance_has_settings(const struct instance *i);

/* False if a tracker without the unit writes into this folder, and has `other_log` instead. */
bool instance_has_own_log(const struct instance *i, const char *other_log);

/* With the settings file of an instance, $CREDENTIALS_DIRECTORY gets INSTANCE_SECRETS as its
 * default, also before the first start. `settings` may be NULL. No other thread may be running. */
void instance_offer_secrets(const char *settings);
