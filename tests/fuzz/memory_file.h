#pragma once

#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

#include "expect.h"

/* Returns the path of a file in memory, which has these bytes until the next call. */
static inline const char *memory_file(const void *bytes, size_t len)
{
    static char path[64];
    static int fd = -1;

    if (fd < 0)
        fd = memfd_create("input", MFD_CLOEXEC);
    EXPECT(ftruncate(fd, 0) == 0);
    EXPECT(pwrite(fd, bytes, len, 0) == (ssize_t)len);
    snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
    return path;
}
