#pragma once

/* Some programs make up the name of their consumer group at each start. Pure. */

/* Returns the name with a * for each generated part, which the caller frees: anonymous.* for
 * anonymous.UUID. Returns NULL if the name has no such part, or no letter besides them.
 *
 * Generated are a UUID, eight or more hex digits that mix digits and letters, the two last words in
 * the name of a Kubernetes pod (7d9f8b6c5-x7k2p), and a Unix time. A short number is not: billing-1
 * and billing-2 may be two services. */
char *group_name_pattern(const char *name);

/* True if such a pattern has no word that could be the name of a service. */
bool group_name_is_anonymous(const char *pattern);
