#pragma once

#include "monitor/orders/preview.h"
#include "redrive/redrive_letter.h"

/* The preview of a redrive, made of what it has found in Kafka, and what its selection has missed.
 * A zeroed struct is empty. Pure. */
struct redrive_outlook {
    struct preview preview;
    bool has_met_any;
    struct hash_table met; /* the lines of the refusals that the redrive has met */
    struct selection_matches matched;
    struct hash_table starts; /* the first offset of each partition with dead letters */
};

/* Notes a selected, open refusal. `line` is the store's number for it, or 0. */
void redrive_outlook_meet(struct redrive_outlook *o, const struct selection *selection,
                          const struct selectable *r, int64_t line);

/* Adds a refusal whose fate is final. For `identity`, see redrive_letter_identity. */
void redrive_outlook_add(struct redrive_outlook *o, const struct refusal *r, uint64_t identity,
                         enum redrive_fate fate);

void redrive_outlook_add_start(struct redrive_outlook *o, struct record_place start);

/* Adds the selected ones of the open refusals that the redrive has not met: their dead letter is
 * gone, or, in a dry run, they were sent and still wait. */
void redrive_outlook_add_unmet(struct redrive_outlook *o, const struct selection *selection,
                               const struct order_list *open, bool is_dry);

/* One of several ids may be mistyped. Appends a line about each that has selected nothing. */
void redrive_outlook_write_unmatched(const struct redrive_outlook *o,
                                     const struct selection *selection, struct strbuf *out);

void redrive_outlook_release(struct redrive_outlook *o);
