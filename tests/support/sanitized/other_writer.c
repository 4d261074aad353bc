/* Makes the store believe that another process has written before each of its questions: `PRAGMA
 * data_version` has a new result in each transaction that only reads.
 *
 * This is on if OTHER_WRITER is defined here, or set in the environment. If OTHER_WRITER_PROOF
 * names a file, that file is created, so that a test notices when the imitation has no effect. */

#include <fcntl.h>
#include <sqlite3.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

sqlite3_int64 __real_sqlite3_column_int64(sqlite3_stmt *statement, int column);
sqlite3_int64 __wrap_sqlite3_column_int64(sqlite3_stmt *statement, int column);

static bool is_on(void)
{
#ifdef OTHER_WRITER
    return true;
#else
    const char *value = getenv("OTHER_WRITER");

    return value && *value;
#endif
}

static void leave_proof(void)
{
    const char *path = getenv("OTHER_WRITER_PROOF");

    if (path && close(creat(path, 0644)) != 0)
        abort();
}

sqlite3_int64 __wrap_sqlite3_column_int64(sqlite3_stmt *statement, int column)
{
    static atomic_int writes;
    sqlite3_int64 value = __real_sqlite3_column_int64(statement, column);
    sqlite3 *db = sqlite3_db_handle(statement);

    if (!db || strcmp(sqlite3_sql(statement), "PRAGMA data_version") != 0 || !is_on())
        return value;
    /* Outside of a transaction, the store asks whether a real writer makes progress. */
    if (sqlite3_get_autocommit(db))
        return value;
    if (sqlite3_txn_state(db, "main") == SQLITE_TXN_WRITE)
        return value + writes;
    if (writes == 0)
        leave_proof();
    return value + ++writes;
}
