/* Where the orders lack the values of monitor.fields. */

#include "history/store/ask/store_asker.h"

void store_take_fields(struct store *s)
{
    struct db_rows rows = db_select(
        &s->db, "SELECT a, count FROM tallies WHERE kind = ? AND count > 0", DB_INT(TALLY_FIELDS));
    struct field_gaps *gaps = &s->asker->answers.field_gaps;

    *gaps = (struct field_gaps){0};
    for (unsigned filled = 0; s->options.fields->count > 0 && db_next(&rows);) {
        unsigned fields = (unsigned)db_int(&rows);

        filled |= fields;
        gaps->empty_fields = ~filled;
        gaps->bare_orders += fields ? 0 : db_int(&rows);
    }
}
