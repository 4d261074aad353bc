#include "record/commits/open_transaction.h"

#include "base/json_doc.h"
#include "base/utf8.h"

void open_transaction_add(struct open_transaction *all, const char *topic, int32_t partition,
                          int64_t age_ms, int64_t records)
{
    if (all->partitions == 0 || age_ms > all->age_ms) {
        utf8_copy(all->topic, sizeof(all->topic), topic);
        all->partition = partition;
        all->age_ms = age_ms;
    }
    all->partitions++;
    all->records += records;
}

void open_transaction_write(const struct open_transaction *t, struct json_writer *w)
{
    if (t->partitions == 0)
        return;
    json_begin_object(w, "open_transaction");
    json_string(w, "topic", t->topic);
    json_int(w, "partition", t->partition);
    json_int(w, "age_ms", t->age_ms);
    json_int(w, "partitions", t->partitions);
    json_int(w, "records", t->records);
    json_end_object(w);
}

static int64_t read_count(const cJSON *object, const char *key)
{
    int64_t number = json_doc_integer(json_doc_get(object, key), 0);

    return number > 0 ? number : 0;
}

void open_transaction_read(struct open_transaction *t, const struct cJSON *metadata)
{
    const cJSON *object = json_doc_get(metadata, "open_transaction");
    const char *topic = json_doc_text(object, "topic");

    *t = (struct open_transaction){0};
    if (!topic)
        return;
    utf8_copy(t->topic, sizeof(t->topic), topic);
    t->partition = (int32_t)read_count(object, "partition");
    t->age_ms = read_count(object, "age_ms");
    t->partitions = read_count(object, "partitions");
    t->records = read_count(object, "records");
}
