#pragma once

#include "config/args.h"

/* The options that are not settings. Texts are borrowed from argv. */
struct options {
    bool detect;
    bool discover;
    bool drain;
    bool porcelain;
    bool preflight;
    bool quiet;
    bool read_again;
    const char *input; /* a file, or "-" for standard input; NULL: --detect reads the topic */
    const char *topics;
    char **argv; /* for restart.h */
};

/* Reads and checks the command line and the settings. Returns as args_load does. */
enum args_result options_read(int argc, char **argv, struct options *o, struct config *cfg,
                              struct err *e);
