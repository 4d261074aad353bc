#pragma once

#include "story/story.h"

/* An id is one order, wherever its events come from. But if the topics of two trackers have no
 * customer in common for that id, two shops use it. The topics of a trace belong to one shop, which
 * may write its customers in several ways. Pure. */

#define SHOPS_MAX 64

/* Takes a story with all facts of an id, in any order, and keeps those of one shop. The shops are
 * numbered from 0 by the time of their first line. Shop 0 also has the lines of a topic that has
 * not named a customer yet. Returns how many shops there are, which is at least 1. */
int id_collisions_keep_shop(struct story *s, int shop);
