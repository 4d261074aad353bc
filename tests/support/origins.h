#pragma once

#include "config/setting_origin.h"

/* Origins for the settings that a test sets by itself. */

#define FROM_FILE(path, line) ((struct setting_origin){ORIGIN_FILE, (path), (line)})
#define FROM_ENV(name)        ((struct setting_origin){ORIGIN_ENV, (name), 0})
#define FROM_FLAG(name)       ((struct setting_origin){ORIGIN_FLAG, (name), 0})
#define FROM_TEST             FROM_FILE("test", 0)
