#pragma once

#include <stddef.h>
#include <stdint.h>

/* A hash that is the same on every machine and in every version. Not for secrets.
 *
 * WARNING: this is a stored format, and its results must never change. They are in state files, in
 * commit metadata and in dead letters, and they are part of the record ids that users keep in their
 * own databases. With other results, a tracker would take its topic for a recreated one, and
 * handlers would not recognize the orders that they have processed. If you need a faster or a
 * better hash, add another one. */

/* The hash of the bytes. `h` is 0, or the hash of what comes before them. A plain number is no
 * such hash: 1 with "2001" has the same result as 0 with "3001". */
uint64_t stable_hash(uint64_t h, const char *bytes, size_t len);

/* The hash of a number: one step of splitmix64. */
uint64_t stable_hash_number(uint64_t x);
