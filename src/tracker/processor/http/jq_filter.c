/* One process serves all orders, one after the other, so a failure belongs to the oldest one:
 *
 *   tracker   820982911946154508     The first line. jq 1.6 would change such an id.
 *   jq        820982911946154508
 *   tracker   [RECORD, NUMBER]       The number counts the records.
 *   jq        TEXT, a letter, NUMBER B: the result, U: why the result is unusable, E: jq's error */

#include "tracker/processor/http/jq_filter.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/json_reader.h"
#include "base/utf8.h"
#include "tracker/processor/answer/answer_text.h"

#define LONG_NUMBER   "820982911946154508"
#define PROCESSES_MAX 2 /* for one order; the first may have ended for another reason */
#define NUMBER_FORMAT "%08x"
#define NUMBER_LEN    8
#define ERROR_MAX     256 /* bytes */

/* Of the records that jq gets before it has replied. */
static constexpr size_t AHEAD_BYTES = 65536;

static const char before_filter[] = "def input: error(\"input cannot be used\");"
                                    "def inputs: error(\"inputs cannot be used\");"
                                    "def env: {};"
                                    "def _filter: {} as $ENV | (";

/* The line breaks end a comment, also one that ends with a backslash. */
static const char after_filter[] =
    "\n\n);"
    "def _reply: [limit(2; _filter)] |"
    "  if length == 1 then .[0] | _one elif length == 0 then _none else _several end;"
    "if type == \"number\" then tojson"
    "  else (try (.[0] | _reply) catch (tostring + \"E\")) + .[1] end"
    "| \"\\(utf8bytelength)\\n\" + .";

/* What each use makes of one value, of none and of several. */
static const char *const definitions[] = {
    [FILTER_OF_BODY] =
        "def now: error(\"now cannot be used, since each attempt must have the same body\");"
        "def _unusable: . + \" (allowed: an object, a list, or a text that is not empty)U\";"
        "def _one:"
        "  if type == \"object\" or type == \"array\" then tojson + \"B\""
        "  elif . == \"\" then \"an empty text\" | _unusable"
        "  elif type == \"string\" then . + \"B\""
        "  elif . == null then \"null\" | _unusable"
        "  else \"a \" + type | _unusable end;"
        "def _none: \"no value; to leave events out, set order.skip_statusesU\";"
        "def _several: \"several values; for a list, write [ ] around themU\";",
    [FILTER_OF_RESULT] =
        "def _one: if type == \"string\" then {result: .} else . end |"
        "  if . == null then \"B\""
        "  elif type == \"object\" and (.result | . == \"ok\" or . == \"retry\" or . == \"reject\")"
        "  then ({result, error, retry_after_ms} | tojson) + \"B\""
        "  else \"no result (allowed: ok, retry, reject, an object with such a result, null)U\""
        "  end;"
        "def _none: \"B\";"
        "def _several: \"several valuesU\";",
};

/* ---- the program ---- */

static void set_script(struct jq_filter *f, enum filter_use use, const char *filter)
{
    strbuf_reset(&f->script);
    strbuf_addf(&f->script, "%s%s%s%s", definitions[use], before_filter, filter, after_filter);
}

static int start(struct jq_filter *f, struct err *e)
{
    LOCAL_STRBUF reply = {0};

    if (jq_process_start(&f->process, f->program.data, f->script.data, e) < 0)
        return -1;
    jq_process_send(&f->process, LONG_NUMBER "\n");
    if (jq_process_wait(&f->process, &reply) != JQ_REPLIED)
        return err_set(e, ERR_RUNTIME, "%s does not start", f->program.data);
    if (strcmp(strbuf_text(&reply), LONG_NUMBER) == 0)
        return 0;
    jq_process_release(&f->process);
    return err_set(e, ERR_RUNTIME, "%s changes long numbers, such as ids", f->program.data);
}

static bool find_in_path(const char *name, struct strbuf *path)
{
    const char *rest = getenv("PATH");

    for (rest = rest ? rest : "/usr/local/bin:/usr/bin:/bin"; *rest; rest += strspn(rest, ":")) {
        size_t len = strcspn(rest, ":");

        strbuf_reset(path);
        strbuf_addf(path, "%.*s/%s", (int)len, rest, name);
        if (len > 0 && access(path->data, X_OK) == 0)
            return true;
        rest += len;
    }
    return false;
}

int jq_filter_init(struct jq_filter *f, enum filter_use use, const char *filter, struct err *e)
{
    static const char *const names[] = {"jq", "gojq"};
    struct err why = {.text = "PATH has neither"};

    set_script(f, use, ".");
    for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++) {
        if (!find_in_path(names[i], &f->program) || start(f, &why) < 0)
            continue;
        jq_process_release(&f->process);
        set_script(f, use, filter);
        return 0;
    }
    return err_set(e, ERR_USAGE,
                   "needs jq 1.7 or newer, or gojq, but %s; on Debian, run: apt-get install gojq",
                   why.text);
}

void jq_filter_release(struct jq_filter *f)
{
    jq_process_release(&f->process);
    strbuf_release(&f->program);
    strbuf_release(&f->script);
    strbuf_release(&f->lines);
}

/* ---- the filter ---- */

/* Within our script, an error would quote that script, and a stray parenthesis might pass. */
static int compile_alone(struct jq_filter *f, const char *filter, struct err *e)
{
    LOCAL_STRBUF script = {0}, reply = {0}, line = {0};

    strbuf_addf(&script, " %s", filter); /* a minus at its beginning would make it an option */
    if (jq_process_start(&f->process, f->program.data, script.data, e) < 0)
        return -1;
    jq_process_end_input(&f->process);
    jq_process_wait(&f->process, &reply);
    if (f->process.errors.len == 0)
        return 0;
    answer_text_add_line(&line, f->process.errors.data, f->process.errors.len, false);
    return err_set(e, ERR_USAGE, "%s", strbuf_text(&line));
}

int jq_filter_check(enum filter_use use, const char *filter, struct err *e)
{
    struct jq_filter f = {0};
    int rc = jq_filter_init(&f, use, filter, e);

    if (rc == 0)
        rc = compile_alone(&f, filter, e);
    if (rc == 0 && start(&f, NULL) < 0)
        rc = err_set(e, ERR_USAGE, "must be one jq filter, without import or include");
    jq_filter_release(&f);
    return rc;
}

/* ---- an order ---- */

static enum filter_end read_reply(struct strbuf *reply, struct err *e)
{
    size_t len = reply->len - NUMBER_LEN - 1;
    char letter = reply->data[len];
    LOCAL_STRBUF line = {0};

    strbuf_cut(reply, len);
    if (letter == 'B')
        return FILTER_DONE;
    printable_add(&line, reply->data, len, ERROR_MAX);
    err_set(e, ERR_RUNTIME, "%s%s", letter == 'U' ? "the filter gives " : "", strbuf_text(&line));
    return letter == 'U' ? FILTER_UNUSABLE : FILTER_FAILED;
}

static enum filter_end judge(enum jq_end end, struct strbuf *reply, struct err *e)
{
    switch (end) {
    case JQ_REPLIED:
        return read_reply(reply, e);
    case JQ_ENDED:
        err_set(e, ERR_RUNTIME,
                "jq has ended twice at this order; the filter may need more than %d MiB",
                JQ_MEMORY_MIB);
        break;
    case JQ_TOO_SLOW:
        err_set(e, ERR_RUNTIME, "the filter needs more than %d ms of CPU time", JQ_CPU_MS);
        break;
    case JQ_TOO_LONG:
        err_set(e, ERR_RUNTIME, "the filter gives more than %d MiB", JQ_REPLY_MIB);
        break;
    }
    strbuf_release(reply);
    return FILTER_UNUSABLE;
}

/* After `halt`, some versions go on with the next record, whose result must not be taken for this
 * one. */
static enum jq_end wait_for_oldest(struct jq_filter *f, struct strbuf *reply)
{
    enum jq_end end = jq_process_wait(&f->process, reply);
    char number[NUMBER_LEN + 1];

    if (end != JQ_REPLIED)
        return end;
    snprintf(number, sizeof(number), NUMBER_FORMAT, f->taken);
    if (reply->len > NUMBER_LEN && strcmp(reply->data + reply->len - NUMBER_LEN, number) == 0)
        return JQ_REPLIED;
    jq_process_release(&f->process);
    return JQ_ENDED;
}

static enum filter_end run_oldest(struct jq_filter *f, struct strbuf *out, struct err *e)
{
    enum jq_end end = JQ_ENDED;

    for (int i = 0; i < PROCESSES_MAX && end == JQ_ENDED; i++) {
        if (f->process.pid == 0) {
            if (start(f, e) < 0)
                return FILTER_NO_PROGRAM;
            jq_process_send(&f->process, f->lines.data);
        }
        end = wait_for_oldest(f, out);
    }
    return judge(end, out, e);
}

bool jq_filter_has_room(const struct jq_filter *f)
{
    return f->lines.len < AHEAD_BYTES;
}

void jq_filter_add(struct jq_filter *f, const char *record, size_t len)
{
    size_t begin = f->lines.len;

    strbuf_addc(&f->lines, '[');
    json_minify(record, len, &f->lines); /* jq would end at half an emoji */
    strbuf_addf(&f->lines, ",\"" NUMBER_FORMAT "\"]\n", f->added++);
    if (f->process.pid != 0)
        jq_process_send(&f->process, f->lines.data + begin);
}

enum filter_end jq_filter_take(struct jq_filter *f, struct strbuf *out, struct err *e)
{
    enum filter_end result = run_oldest(f, out, e);
    size_t len = strcspn(f->lines.data, "\n") + 1;

    memmove(f->lines.data, f->lines.data + len, f->lines.len - len);
    strbuf_cut(&f->lines, f->lines.len - len);
    f->taken++;
    return result;
}
