/* Reads a file with the producer's code, so that the settings fit the records that the producer
 * will make of it. Of the section `order`, only an id that the user has chosen counts. */

#include "detect_file.h"

#include <stdio.h>
#include <string.h>

#include "base/stop.h"
#include "producer/input/order_file.h"
#include "tracker/preflight/proposal.h"

#define PIPE_WAIT_MS 20

struct look {
    struct order_file *file;
    struct order_detect *detect;
    struct other_events sample;
};

/* A record of a file has no key, no headers and no timestamp. */
static void take_item(struct look *l, const struct produce_item *item)
{
    const struct message m = {.value = item->value, .value_len = item->value_len};

    order_detect_add(l->detect, &m);
    other_events_add(&l->sample, &m);
}

/* The sample ends the reading, since a pipe may never end. Returns 0, or -1 with `e`. */
static int read_sample(struct look *l, struct err *e)
{
    const struct produce_input *input = &l->file->input;
    struct produce_item item;

    while (l->file->items < PROPOSAL_SAMPLE_MAX) {
        if (stop_count() > 0)
            return err_set(e, ERR_RUNTIME, "stopped before the end of the input");
        switch (input->next(input->self, 0, &item, e)) {
        case PRODUCE_ITEM:
            take_item(l, &item);
            break;
        case PRODUCE_NOTHING_YET:
            stop_wait(-1, -1, PIPE_WAIT_MS);
            break;
        case PRODUCE_END:
            return 0;
        case PRODUCE_FAILED:
            return -1;
        }
    }
    return 0;
}

/* For a topic with mostly other values, --detect proposes the format bytes. The producer would then
 * make a record of each line of a file, whatever the lines are. */
static int check_items(const struct order_file *file, const char *path, struct err *e)
{
    LOCAL_STRBUF others = {0};

    if (file->items == 0)
        return err_set(e, ERR_RUNTIME, "%s: it has no orders", path);
    if (file->not_orders == 0)
        return 0;
    order_file_write_not_orders(file, &others);
    if (file->not_orders * 2 > file->items)
        return err_set(e, ERR_RUNTIME, "%s: %s", path, others.data);
    fprintf(stderr, "tracker: %s\n", others.data);
    return 0;
}

static bool has_any_id_at(const struct other_events *sample, const char *pointer)
{
    const char *const paths[ORDER_PATH_COUNT] = {[ORDER_PATH_ID] = pointer};
    const struct order_format format = order_format_make(ORDER_JSON, paths);
    struct arena arena = {0};
    struct order_facts facts = {0};

    for (size_t i = 0; i < sample->records.count && !facts.id; i++) {
        arena_reset(&arena);
        format.read(&format, &sample->records.items[i], &arena, &facts, NULL);
    }
    arena_release(&arena);
    return facts.id != NULL;
}

/* An export may have all its orders in one object, as in {"count": 2, "orders": [...]}. With the id
 * at orders.0.id, the producer would send it as one order. */
static int check_list(struct look *l, struct err *e)
{
    LOCAL_STRBUF list = {0}, second = {0};
    struct order_guess guess;
    const char *id, *element;

    order_detect_guess(l->detect, NULL, &guess);
    id = guess.paths[ORDER_PATH_ID];
    element = id ? strstr(id, "/0/") : NULL;
    if (!element)
        return 0;
    strbuf_add(&list, id, (size_t)(element - id));
    strbuf_addf(&second, "%s/1%s", strbuf_text(&list), element + strlen("/0"));
    if (!has_any_id_at(&l->sample, second.data))
        return 0;
    return order_file_refuse_list(l->file, strbuf_text(&list), e);
}

static int propose(const struct config *cfg, const char *path, struct look *l, struct err *e)
{
    if (read_sample(l, e) < 0 || check_items(l->file, path, e) < 0 || check_list(l, e) < 0)
        return -1;
    /* Only the user can tell an export with other names from one order with its items. */
    if (l->file->items == 1)
        fputs("tracker: warning: the input has only one object, which counts as one order; if "
              "several orders are inside of it, take them out, as with jq -c '.NAME[]' FILE\n",
              stderr);
    return proposal_print(cfg, l->detect, &l->sample, (struct order_source){.file = path}, e);
}

int detect_file_run(const struct config *cfg, const char *path, struct err *e)
{
    const char *const no_paths[ORDER_PATH_COUNT] = {0};
    const struct order_format format = order_format_make(ORDER_JSON, no_paths);
    struct look l = {0};
    int rc;

    if (proposal_check_output(cfg, e) < 0)
        return -1;
    l.file = order_file_open("tracker --detect", path, &format, ORDER_FILE_MAX_BYTES, e);
    if (!l.file)
        return -1;
    l.detect = order_detect_new();
    rc = propose(cfg, path, &l, e);
    order_detect_free(l.detect);
    other_events_release(&l.sample);
    order_file_close(l.file);
    return rc;
}
