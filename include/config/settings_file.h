#pragma once

#include "base/err.h"
#include "base/strbuf.h"

/* A settings file that a program changes for the user. The file may hold a login, and a tracker may
 * read it at any moment. The errors do not name the file. */

struct settings_file {
    struct strbuf text; /* in UTF-8, for the caller to change */

    char *path;    /* without symbolic links */
    int folder_fd; /* locked, so that two programs take turns */
};

/* Reads the file. Returns 0, or -1 with `e`. Close `f` in either case. */
int settings_file_open(struct settings_file *f, const char *path, struct err *e);

/* Replaces the file atomically by one in UTF-8 with the same owner and permissions, if the new
 * text can be loaded. Returns 0, or -1 with `e`; then the file is as it was. */
int settings_file_save(const struct settings_file *f, struct err *e);

void settings_file_close(struct settings_file *f);
