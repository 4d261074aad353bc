#include "progress.h"

#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/outlet.h"
#include "base/strbuf.h"

#define CLEAR_ROW "\r\033[K"

static bool has_row;

void progress_show(const char *row)
{
    LOCAL_STRBUF text = {0};

    if (!outlet_is_idle(STDERR_FILENO))
        return;
    strbuf_addf(&text, "\r%s\033[K", row);
    outlet_write(STDERR_FILENO, text.data, text.len);
    has_row = true;
}

void progress_clear(void)
{
    if (has_row)
        outlet_write(STDERR_FILENO, CLEAR_ROW, strlen(CLEAR_ROW));
    has_row = false;
}

void progress_end(bool prints_result)
{
    progress_clear();
    outlet_flush(clock_now_ms() + OUTLET_END_MS);
    if (prints_result)
        outlet_await(STDOUT_FILENO);
}
