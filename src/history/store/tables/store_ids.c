/* The table `id_hashes` is the index of the table `ids`. It has a quarter of the size that an index
 * of the texts would have. */

#include "history/store/tables/store_tables.h"

#include <string.h>

#include "base/stable_hash.h"

/* The last two characters decide only the lowest byte, so ids that count up share a page. */
int32_t store_ids_hash(const char *key)
{
    size_t len = strlen(key);
    size_t start_len = len < 2 ? 0 : len - 2;
    uint32_t hash = (uint32_t)stable_hash(0, key, start_len) >> 9;

    for (size_t i = start_len; i < len; i++)
        hash = hash << 4 | (key[i] & 0xf);
    return (int32_t)hash;
}

int64_t store_ids_find(struct store *s, const char *key)
{
    return db_number(&s->db,
                     "SELECT n FROM id_hashes h CROSS JOIN ids USING (n)"
                     " WHERE h.hash = ? AND key = ?",
                     DB_INT(store_ids_hash(key)), DB_TEXT(key));
}
