#include "progress.h"

#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/outlet.h"
#include "base/strbuf.h"

#define CLEAR_ROW "\r\033[K"

void progress_show(const char *row)
{
    LOCAL_STRBUF text = {0};

    if (!outlet_is_idle(STDERR_FILENO))
        return;
    strbuf_addf(&text, "\r%s\033[K", row);
    outlet_write(STDERR_FILENO, text.data, text.len);
}

void progress_end(bool is_shown, bool prints_result)
{
    if (is_shown)
        outlet_write(STDERR_FILENO, CLEAR_ROW, strlen(CLEAR_ROW));
    outlet_flush(clock_now_ms() + OUTLET_END_MS);
    if (prints_result)
        outlet_await(STDOUT_FILENO);
}
