#pragma once

#include "record/letters/cause.h"

/* The shape of a cause: the cause with # for each value that it quotes, and for each whole object.
 *
 *     No delivery zone for city 'Lyon'            No delivery zone for city '#'
 *     cannot ship Address[city=Bonn, zip=null]    cannot ship Address[#]
 *
 * A quoted text stays if it seems to name the fault: a sentence, a name in a program, or what
 * follows a word such as "field". So does an object with a member such as "error" or "message".
 * This is a guess, so it only decides which causes are shown together. No command changes anything
 * by a shape. Pure. */

void cause_shape(char out[CAUSE_SIZE], const char *cause);
