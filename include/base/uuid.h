#pragma once

#define UUID_SIZE 37 /* with its NUL */

/* Writes 16 bytes as the text of a UUID (RFC 9562). */
void uuid_text(const void *bytes, char out[UUID_SIZE]);
