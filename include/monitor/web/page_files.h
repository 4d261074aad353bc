#pragma once

/* The files in src/monitor/page/, which the assembler makes a part of the program. */

struct page_file {
    const char *path; /* in a request */
    const char *type;
    const char *text;
};

/* Returns NULL if the page has no such file. */
const struct page_file *page_file_find(const char *path);
