#pragma once

#include "base/arena.h"
#include "base/err.h"
#include "base/line_reader.h"
#include "order/order_format.h"
#include "producer/input/produce_input.h"

#define ORDER_FILE_MAX_BYTES ((size_t)64 << 20) /* of one order, for the programs */

/* A file with orders, or standard input, for `producer --input` and `tracker --detect --input`.
 *
 * A file is read twice: first all of it, to find an error before anything is sent. If the first
 * line is an order, the text is JSON Lines: each line is sent unchanged, even if it is not valid,
 * and from a pipe as it comes. Blank lines are skipped. If another text consists of objects and
 * arrays of objects, each object is sent as one line. From a pipe it is first copied to a temporary
 * file, and so is UTF-16. With ORDER_BYTES each line is an order, whatever it is. */
struct order_file {
    struct produce_input input;
    bool needs_good_start; /* set by the caller: fail if the first item is not an order */
    bool has_lines;
    bool is_converted;       /* from UTF-16 */
    int64_t lines;           /* read so far, blank ones included */
    int64_t items;           /* orders that were given to the producer */
    int64_t total;           /* orders in all; 0 for a pipe that is sent as it comes */
    int64_t not_orders;      /* items that cannot be decoded or have no id */
    int64_t first_not_order; /* line number of the first of them; 0: none */
    struct err why;          /* why that one is not an order */

    /* Private. */
    const struct order_format *format;
    const char *command, *path;
    int fd;
    bool is_file;  /* `fd` can be read again, from `start` on */
    int64_t start; /* after a byte order mark */
    int copy;      /* that is being written; -1: none */
    char first;    /* that is not blank */
    size_t max_order_bytes;
    struct line_reader reader;
    size_t next_try;      /* how much must be there, to find the next object */
    int64_t line, column; /* where the text in `reader` begins; for other texts than lines */
    int64_t without_id;   /* objects */
    bool is_at_end;
    bool is_prepared;
    bool has_letters;      /* other than ASCII, in the lines so far */
    int open_arrays;       /* up to the last object */
    const char *object;    /* the last one, in the text */
    struct strbuf compact; /* and as one line */
    struct arena arena;
};

/* Opens the file, or standard input if `path` is "-", and checks what can be read at once. If the
 * file must be converted first, the error pipes it into `command`, such as "producer". The texts
 * and `format` must outlive the result. A line or object longer than `max_order_bytes` is an error.
 * Returns NULL with `e` on failure. */
struct order_file *order_file_open(const char *command, const char *path,
                                   const struct order_format *format, size_t max_order_bytes,
                                   struct err *e);

/* Sets `e` to say that the orders are in a list inside of an object, and returns -1. `list` is the
 * JSON Pointer of that list in the object. */
int order_file_refuse_list(const struct order_file *f, const char *list, struct err *e);

/* Appends how many of the items so far are not orders, and why the first of them is not. */
void order_file_write_not_orders(const struct order_file *f, struct strbuf *out);

/* NULL is accepted. */
void order_file_close(struct order_file *f);
