#pragma once

#include "history.h"
#include "monitor/orders/preview.h"
#include "produce/redrive.h"

/* Makes the preview of a redrive from what Kafka has. A zeroed struct is empty. */
struct outlook {
    struct preview preview;
    struct hash_table seen;    /* the lines of the refusals that the redrive has met */
    struct hash_table matched; /* the values of --order and --refusal that have selected one */
    struct hash_table starts;  /* the first offset of each partition with dead letters */
};

/* Returns the refusal for which a dead letter stands, also if the journal has none. Its topic is
 * the one to which the record goes. */
struct refusal outlook_refusal_of(const struct redrive_record_policy *policy,
                                  const struct redrive_record *record, struct arena *arena);

void outlook_add_letter(struct outlook *o, const struct redrive_policy *policy,
                        const struct redrive_record *record, enum redrive_fate fate);
void outlook_add_start(struct outlook *o, struct record_place start);

/* Adds the selected refusals that the redrive has not met: their dead letter is gone, or, in a dry
 * run, they were sent and still wait. */
void outlook_add_unseen(struct outlook *o, const struct redrive_policy *policy,
                        struct history *history);

/* Asks Kafka which groups read the topics. If it does not tell, this appends a line to
 * `problem`. */
void outlook_add_readers(struct outlook *o, const struct config *cfg, const struct log *log,
                         int timeout_ms, struct strbuf *problem);

/* One of several ids may be mistyped. outlook_match notes those that select a refusal, and
 * outlook_write_unmatched appends a line about each of the others. */
void outlook_match(struct outlook *o, const struct selection *selection,
                   const struct selectable *r);
void outlook_write_unmatched(const struct outlook *o, const struct selection *selection,
                             struct strbuf *out);

void outlook_release(struct outlook *o);
