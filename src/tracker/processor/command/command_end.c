#include "tracker/processor/command/command_end.h"

#include <inttypes.h>
#include <string.h>

#include "record/stored_words.h"

void command_end_add_words(const struct command_end *end, struct strbuf *out)
{
    switch (end->kind) {
    case COMMAND_NOT_STARTED:
        strbuf_adds(out, "cannot be started");
        break;
    case COMMAND_EXITED:
        strbuf_addf(out, STORED_ENDED STORED_WITH "exit status %d", end->status);
        break;
    case COMMAND_SIGNALED:
        strbuf_addf(out, STORED_ENDED "by signal %d (%s)", end->signal, strsignal(end->signal));
        break;
    case COMMAND_CLOSED_INPUT:
        strbuf_adds(out, "closed its standard input, so the tracker killed it");
        break;
    case COMMAND_CLOSED_OUTPUT:
        strbuf_adds(out, "closed its standard output, so the tracker killed it");
        break;
    case COMMAND_TOO_SLOW:
        strbuf_addf(out, "did not answer an order within %" PRId64 " ms, so the tracker killed it",
                    end->timeout_ms);
        break;
    }
}

const char *command_end_advice(const struct command_end *end)
{
    switch (end->silence) {
    case SILENCE_UNREAD:
        return "it has not read its standard input";
    case SILENCE_OF_ONE:
        return "it has never answered, others have: does it wait for them?";
    case SILENCE_UNFLUSHED:
        return "it must read line by line, and flush each answer";
    case SILENCE_UNEXPLAINED:
    case SILENCE_NO_ANSWERS:
        break;
    }
    return NULL;
}
