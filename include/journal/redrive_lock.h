#pragma once

/* Only one redrive runs for a journal, whether a page or a person has started it. The lock needs no
 * file and no permission to write, and it ends with its process. */

/* Returns false if another redrive has the lock. Otherwise the caller has it until it closes `fd`.
 * That is -1 if the journal's folder cannot be locked, which is no reason to refuse a redrive. */
bool redrive_lock_take(const char *journal, int *fd);

/* ---- records on their way ----
 *
 * A record that Kafka's client has cannot be called back, so a dismissal can come too late:
 *
 *   redrive:  mark --> read the dismissals --> send --> record the send --> unmark
 *   person:   write the dismissal --> look for the mark --> read the sends
 *
 * Either the redrive sees the dismissal, or the person sees the mark or the send. A `place` is the
 * refusal_position of a refusal. Marks end with the lock. */

/* Sets or removes a mark. `fd` is that of redrive_lock_take; with -1, this does nothing. The time
 * of each call grows with the number of marks, so mark only what is about to be sent. */
void redrive_lock_mark(int fd, const char *journal, const char *place, bool is_on_its_way);

/* Returns a descriptor for redrive_lock_has_mark, which the caller closes, or -1 if no redrive
 * runs. */
int redrive_lock_open_marks(const char *journal);
bool redrive_lock_has_mark(int fd, const char *journal, const char *place);
