#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/outlet.h"
#include "record/log/log_event.h"
#include "support/test.h"
#include "text/format.h"
#include "tracker/files.h"

#define LINES 10000 /* more than a pipe holds */

TEST(a_final_error_does_not_wait_behind_earlier_lines_which_are_counted)
{
    const struct err failure = {.kind = ERR_RUNTIME, .text = "the journal has failed"};
    struct files files = {0};
    struct config cfg;
    int saved = dup(STDERR_FILENO);
    int ends[2], arrived = 0;
    char line[1024];
    FILE *reader;

    config_init(&cfg);
    mem_replace(&cfg.tracker.log_file, "-");
    assert_int_equal(pipe(ends), 0);
    assert_int_equal(files_open_log(&files, &cfg, NULL), 0);
    dup2(ends[1], STDERR_FILENO);
    for (int i = 0; i < LINES; i++)
        log_plain(&files.log, EVENT_TRACKER_METRICS, NULL);
    files_log_stop(&files, &(struct strbuf){0}, false, -1, &failure);
    log_file_close(files.log_file);
    dup2(saved, STDERR_FILENO);
    close(saved);
    outlet_close(ends[1]);
    close(ends[1]);

    reader = fdopen(ends[0], "r");
    while (fgets(line, sizeof(line), reader) && strstr(line, "tracker.metrics"))
        arrived++;
    assert_non_null(strstr(line, format_text("\"lost\":%d}", LINES - arrived).text));
    assert_non_null(fgets(line, sizeof(line), reader));
    assert_non_null(strstr(line, failure.text));
    assert_null(fgets(line, sizeof(line), reader));
    fclose(reader);
    config_release(&cfg);
}
