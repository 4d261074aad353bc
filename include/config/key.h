#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "base/strbuf.h"

/* The keys of the settings. Each is a row of the table in key_table.c, from which parsing, range
 * checks, environment variables, --help and --print-config are derived. After a change of the
 * table, run `make reference`. */

struct config;

enum key_type {
    KEY_INT,    /* int64_t, min..max */
    KEY_NUMBER, /* double, min..max */
    KEY_BOOL,   /* bool */
    KEY_CHOICE, /* an enum; its constants are in the order of `choices` */
    KEY_TEXT,   /* char *, as `check` allows */
    KEY_MAP,    /* kafka.properties */
};

/* Which parts of a KEY_TEXT people may not see. See secret.h. */
enum key_secrets {
    SECRETS_IN_WORDS, /* only those of a URL that it happens to have */
    SECRETS_OF_URL,
    SECRETS_OF_PATH,
    SECRETS_OF_COMMAND,
};

struct key {
    const char *name; /* "retry.max_attempts" */
    enum key_type type;
    const char *value; /* the default, as text */
    int64_t min, max;
    /* NULL: min..max bytes of UTF-8 without control characters. */
    int (*check)(const char *text, struct err *e);
    const char *choices[6]; /* ends with NULL */
    size_t offset;          /* of the member in struct config */
    bool is_secret;         /* a KEY_TEXT that is masked; its `check` must not quote it */
    enum key_secrets secrets;
    bool takes_pairs;    /* a KEY_TEXT that a file may have as a mapping: see header_list.h */
    const char *help;    /* see config/help.h */
    const char *follows; /* while the value is empty, the key takes the value of this one */
    /* Used if key_variable is not set in the environment; or NULL. It is set for other programs,
     * too: a value that the key does not know is ignored. */
    const char *other_variable;
    const char *const *synonyms; /* of choices: pairs of a word and its choice, ends with NULL */
};

extern const struct key key_table[]; /* the keys of a section are neighbours */
extern const size_t key_count;

/* Returns the row of that name, or NULL. */
const struct key *key_find(const char *name);

/* Returns the length of the section's name: 5 for "retry.max_attempts". */
size_t key_section_len(const struct key *key);

/* Returns the name without its section: "max_attempts". */
const char *key_leaf(const struct key *key);

/* The environment variable that sets the key: "RETRY_MAX_ATTEMPTS". Not for KEY_MAP. */
struct key_variable {
    char name[64];
};
struct key_variable key_variable(const struct key *key);

/* Returns true if `name` is one letter away from a variable of ours that is not set, and fills
 * `meant` with it. More letters prove nothing: Kubernetes sets KAFKA_PORT, Kafka's image
 * KAFKA_OPTS. */
bool key_misspelt_variable(const char *name, struct key_variable *meant);

/* Returns the row of that name, or the one for which it is probably a typing error, or NULL. */
const struct key *key_meant(const char *name);

/* Fills `e` for a name that is not in the table and suggests the nearest key. Returns -1. */
int key_unknown(const char *name, struct err *e);

/* Parses `text` and stores the value in the member of `cfg`. Returns 0, or -1 with ERR_USAGE, which
 * shows the value and what is allowed; then the member is unchanged. Not for KEY_MAP. */
int key_store(const struct key *key, struct config *cfg, const char *text, struct err *e);

/* Appends the value as text that key_store accepts. Appends nothing for KEY_MAP. */
void key_format(const struct key *key, const struct config *cfg, struct strbuf *out);

/* Returns the value of a KEY_TEXT. */
const char *key_text(const struct key *key, const struct config *cfg);

/* True for order.id_path and its like. */
bool key_is_path(const struct key *key);

/* True for processor.headers, which has a secret in each of its elements. */
bool key_is_headers(const struct key *key);
