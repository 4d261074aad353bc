#pragma once

#include "base/strbuf.h"

/* `monitor WORD` searches for an order, but the word may have been meant as a question: with a
 * typing error, or as other programs call it. */

/* Appends "did you mean the question `report`?" and the way to the others, or nothing. `word` may
 * be NULL. */
void meant_question_add(const char *word, struct strbuf *out);
