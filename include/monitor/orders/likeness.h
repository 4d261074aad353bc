#pragma once

#include "monitor/orders/story.h"

/* Compares a dead letter in a trace with the record that was refused, by what the journal has of
 * both. A service may write a notice, or a copy that lacks members. Pure. */

/* Sets `likeness` and `lacks_original` of the refusal whose dead letter is at this place among the
 * facts. */
void likeness_judge(const struct story *s, size_t letter, struct refusal *r);
