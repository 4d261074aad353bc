#pragma once

#include <stdint.h>

/* The state of a file that the monitor follows, and of the tracker that writes to it. */

enum reader_state {
    READER_WAITING, /* the file does not exist yet */
    READER_OPEN,
    READER_FAILED, /* the file exists but cannot be read */
    READER_NONE,   /* no file is expected: the tracker logs to standard error */
};

/* Whether a tracker writes to the file: a tracker holds a lock on its journal. */
enum writer_state {
    WRITER_UNKNOWN, /* no lock was seen, but a lock on another machine may be invisible here */
    WRITER_THERE,
    WRITER_GONE, /* a tracker held the lock and released it */
};

/* How far a journal or a log was read, and how its writer is. */
struct reader {
    const char *path; /* borrowed */
    enum reader_state state;
    int error;             /* errno, or 0 */
    bool has_no_directory; /* the file does not exist, and neither does its directory */
    bool was_at_end;       /* has reached the end of the file at least once */
    int64_t size;
    int64_t changed_ms; /* wall clock, when it was last written to; 0: unknown */
    int64_t disk_size;  /* of the file system that has the file; 0: unknown */
    int64_t disk_free;
    bool fits_by_limit;  /* tracker.keep_mb ends the growth before the disk is full */
    bool lacks_retrying; /* the tracker has deleted files with retrying orders */
    int64_t behind;      /* unread bytes */
    int64_t behind_ms;   /* for how long there have been unread bytes; -1: there are none */
    int64_t unfinished;  /* bytes of a last line without a newline */
    enum writer_state writer;
    int64_t writer_gone_ms; /* for how long it has been gone; -1: it is not */
    /* The number of the last rotated file before which others may have been deleted unread. */
    uint32_t file_after_deleted;
    uint64_t rotations;
    uint64_t truncations;
    uint64_t oversized; /* lines too long to be read */
    uint64_t malformed; /* lines that could not be parsed; counted by the flow summary */
    uint64_t torn;      /* unfinished last lines of old files; counted by the flow summary */
};
