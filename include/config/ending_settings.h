#pragma once

#include "config/config.h"

/* Writes a correction of the endings into the settings. */

struct ending_settings {
    const struct lists_change *lists;
    size_t count;
    bool confirms; /* remove "endings: guessed" */
    const struct confirmed_change *confirmed;
    size_t confirmed_count;
};

/* Changes the file from which `cfg` was loaded. Returns 0, or -1 with `e`; then the file is as it
 * was. */
int ending_settings_save(const struct config *cfg, const struct ending_settings *change,
                         struct err *e);

/* Appends the keys that change, as YAML. The file's own lines are not shown, because in flow style
 * they may also hold a password. */
void ending_settings_print(const struct ending_settings *change, struct strbuf *out);

/* Appends the comments in which discovery has named the topics that it left out, indented and safe
 * to print. Only the settings file has that. */
void ending_settings_left_out(const struct config *cfg, struct strbuf *out);
