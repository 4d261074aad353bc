#pragma once

/* Recognizes private keys with a pass phrase, since the errors of OpenSSL do not name this
 * cause. */

/* True if the PEM text has an encrypted private key. */
bool pem_has_pass_phrase(const char *text);

/* The same for a file. Returns false if the file cannot be read. */
bool pem_file_has_pass_phrase(const char *path);
