#include "fit.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/standard.h"
#include "text/line_wrap.h"

int fit_columns(int fd)
{
    struct winsize size;

    return ioctl(fd, TIOCGWINSZ, &size) < 0 ? 0 : size.ws_col;
}

int fit_print(const struct strbuf *lines, struct err *e)
{
    LOCAL_STRBUF rows = {0};

    line_wrap_add(&rows, strbuf_text(lines), fit_columns(STDOUT_FILENO));
    return standard_print(&rows, e);
}

void fit_say(const char *format, ...)
{
    LOCAL_STRBUF rows = {0};
    char *lines;
    va_list arguments;

    va_start(arguments, format);
    if (vasprintf(&lines, format, arguments) < 0)
        mem_die();
    va_end(arguments);
    line_wrap_add(&rows, lines, fit_columns(STDERR_FILENO));
    free(lines);
    fputs(strbuf_text(&rows), stderr);
}
