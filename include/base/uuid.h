#pragma once

#define UUID_SIZE 37 /* with its NUL */

/* Writes 16 bytes as the text of a UUID (RFC 9562). */
void uuid_text(const void *bytes, char out[UUID_SIZE]);

/* True for the text of a UUID, in small letters or capitals. */
bool uuid_is_text(const char *text);

#define TRACEPARENT_SIZE 56

/* Writes a traceparent header (W3C Trace Context: version, trace id, parent id, flags). The trace
 * id is the 32 hex digits of the UUID, the parent id the last 16 of them. Returns false if `uuid`
 * is not a UUID in lower case, or ends in 16 zeros, which the standard forbids. */
bool uuid_traceparent(const char *uuid, char out[TRACEPARENT_SIZE]);
