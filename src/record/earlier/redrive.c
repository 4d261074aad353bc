#include "record/earlier/redrive.h"

#include <string.h>

#include "base/strbuf.h"

void earlier_redrive_wording(char out[CAUSE_WORDING_SIZE], const char *exception, const char *error)
{
    const char *text = error ? error + strspn(error, " \t\r\n") : "";
    LOCAL_STRBUF line = {0};

    strbuf_add(&line, text, strcspn(text, "\r\n"));
    cause_word(out, exception, strbuf_text(&line));
}
