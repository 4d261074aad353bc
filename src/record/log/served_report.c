#include "record/log/served_report.h"

#include <inttypes.h>
#include <string.h>

#include "base/json_doc.h"
#include "base/utf8.h"
#include "record/damaged_range.h"
#include "record/log/log_member.h"
#include "text/format.h"
#include "text/plural.h"

#define NAMED_MAX 3 /* further partitions are only counted */

#define NOT_SERVED "No tracker has served "
#define SEE_KAFKA  "check the brokers and this client's quota"
#define SEE_HOLDER "see its monitor, or stop it if it should not run"

/* The line of --check may have no room for the remedy, so the first words say what to do. */
#define STOP_SIMULATION \
    "Stop this tracker, which only simulates, and has shared its group with another program"
#define UNDO_SIMULATION                                                                         \
    "once this tracker is stopped, a reset of the group's offsets gets those orders back, but " \
    "also repeats what that program has processed since; see troubleshooting.md#simulated-orders"

static const struct {
    const char *name;
    const char *what; /* the partitions follow */
    const char *remedy;
} causes[UNSERVED_CAUSES] = {
    [UNSERVED_ONLY_RETRIED] = {"other_tracker", "No tracker has finished an order of ", SEE_HOLDER},
    [UNSERVED_BY_COLLEAGUE] = {"other_tracker", "No tracker has committed ", SEE_HOLDER},
    [UNSERVED_BY_UNKNOWN] = {"unknown_member", "No tracker has committed ",
                             "check the other members of the group"},
    [UNSERVED_NO_ANSWER] = {"no_answer", "Kafka has not said whether orders wait in ", SEE_KAFKA},
    [UNSERVED_TOPIC_UNKNOWN] = {"topic_unknown", "The tracker has waited for its topic",
                                "correct kafka.topic, or create the topic"},
    [UNSERVED_BY_STRANGER] = {"stranger", NOT_SERVED,
                              "stop it, or if it is a tracker, give all trackers one client.id"},
    [UNSERVED_BY_NOBODY] = {"no_member", NOT_SERVED,
                            "restart the tracker, so that Kafka assigns all partitions again"},
    [UNSERVED_BY_US] = {"this_tracker", "The tracker has got no record from ", SEE_KAFKA},
    [UNSERVED_DAMAGED] = {"damaged_batch", "The tracker has been unable to read on in ",
                          DAMAGE_REMEDY},
    [UNSERVED_SKIPPED] = {"stranger_commits", "Another program has taken the orders of ",
                          "stop it, then see troubleshooting.md#skipped-orders"},
    [UNSERVED_TOPIC_GONE] = {"topic_gone", "The tracker's topic has been missing",
                             "create the topic again, and the tracker continues by itself"},
    [UNSERVED_JOIN_DENIED] = {"join_denied", "Kafka has not let the tracker join its group",
                              "check the group's members and permissions"},
    [UNSERVED_READ_DENIED] = {"read_denied", "Kafka has not let the tracker read its topic",
                              "allow it with kafka-acls"},
};

bool unserved_is_critical(const struct unserved *u)
{
    return u->cause >= UNSERVED_BY_STRANGER;
}

int64_t unserved_waiting(const struct unserved *u)
{
    return u->cause == UNSERVED_SKIPPED ? 0 : u->records;
}

/* ---- in the log ---- */

static void write_unserved(const struct unserved *u, struct json_writer *w)
{
    json_begin_object(w, "unserved");
    json_string(w, "cause", causes[u->cause].name);
    if (u->cause == UNSERVED_ONLY_RETRIED)
        json_bool(w, "only_retries", true);
    json_time(w, "since", u->since_ms);
    json_known(w, "records", u->records > 0 ? u->records : -1);
    json_int(w, "partition_count", u->partition_count);
    json_begin_array(w, "partitions");
    for (int i = 0; i < u->listed; i++) {
        json_begin_object(w, NULL);
        json_int(w, "partition", u->partitions[i].partition);
        json_known(w, "offset", u->partitions[i].offset);
        if (u->partitions[i].to > 0)
            json_int(w, "to", u->partitions[i].to);
        json_end_object(w);
    }
    json_end_array(w);
    if (*u->member)
        json_text(w, "member", u->member);
    if (*u->command)
        json_text(w, "command", u->command);
    if (*u->error)
        json_text(w, "error", u->error);
    json_end_object(w);
}

void served_report_write(const struct served_report *r, struct json_writer *w)
{
    if (!r->is_known)
        return;
    if (r->is_served || r->unserved.cause)
        json_bool(w, "served", r->is_served);
    else
        json_null(w, "served");
    json_bool(w, "has_colleague", r->has_colleague);
    if (r->unserved.cause)
        write_unserved(&r->unserved, w);
}

/* The cause of a later version must not pass for none. */
static enum unserved_cause find_cause(const cJSON *object)
{
    const char *name = log_member_text(object, "cause");

    if (log_member_is_true(object, "only_retries"))
        return UNSERVED_ONLY_RETRIED;
    for (enum unserved_cause c = UNSERVED_BY_COLLEAGUE; c < UNSERVED_CAUSES; c++)
        if (strcmp(causes[c].name, name) == 0)
            return c;
    return UNSERVED_BY_UNKNOWN;
}

static void read_unserved(struct unserved *u, const cJSON *object)
{
    const cJSON *partitions = json_doc_get(object, "partitions");
    const cJSON *p;

    u->cause = find_cause(object);
    u->since_ms = log_member_time(object, "since");
    u->records = log_member_count(object, "records");
    u->partition_count = log_member_count(object, "partition_count");
    log_member_copy(object, "member", u->member, sizeof(u->member));
    log_member_copy(object, "error", u->error, sizeof(u->error));
    log_member_copy(object, "command", u->command, sizeof(u->command));
    cJSON_ArrayForEach(p, partitions)
    {
        if (u->listed == UNSERVED_LISTED)
            break;
        u->partitions[u->listed++] =
            (struct unserved_partition){.partition = (int32_t)log_member_count(p, "partition"),
                                        .offset = json_doc_integer(json_doc_get(p, "offset"), -1),
                                        .to = log_member_count(p, "to")};
    }
}

void served_report_read(struct served_report *r, const cJSON *metadata)
{
    const cJSON *unserved = json_doc_get(metadata, "unserved");

    *r = (struct served_report){.is_known = cJSON_IsBool(json_doc_get(metadata, "has_colleague")),
                                .is_served = log_member_is_true(metadata, "served"),
                                .has_colleague = log_member_is_true(metadata, "has_colleague")};
    if (cJSON_IsObject(unserved))
        read_unserved(&r->unserved, unserved);
}

/* ---- in words ---- */

bool unserved_is_intruder(const struct unserved *u)
{
    return u->is_simulated && (u->cause == UNSERVED_BY_STRANGER || u->cause == UNSERVED_SKIPPED);
}

void unserved_add_what(const struct unserved *u, struct strbuf *out)
{
    int named = u->listed < NAMED_MAX ? u->listed : NAMED_MAX;

    if (unserved_is_intruder(u)) {
        strbuf_adds(out, STOP_SIMULATION);
        return;
    }
    strbuf_adds(out, causes[u->cause].what);
    if (named == 0)
        return;
    strbuf_addf(out, "partition%s ", PLURAL_S(u->partition_count));
    for (int i = 0; i < named; i++) {
        if (i > 0)
            strbuf_adds(out, i == u->partition_count - 1 ? " and " : ", ");
        strbuf_addf(out, "%" PRId32, u->partitions[i].partition);
    }
    if (u->partition_count > named)
        strbuf_addf(out, " and %" PRId64 " more", u->partition_count - named);
}

void unserved_add_cause(const struct unserved *u, struct strbuf *out)
{
    int32_t first = u->partitions[0].partition;
    const struct damaged_range damage = {first, u->partitions[0].offset, u->partitions[0].to};
    LOCAL_STRBUF member = {0};

    printable_adds(&member, *u->member ? u->member : "a member of the group");
    if (unserved_is_intruder(u))
        strbuf_addf(out, "%s does not get the orders that this tracker commits", member.data);
    else if (u->cause == UNSERVED_SKIPPED)
        strbuf_addf(out, "up to %s record%s skipped, because %s has committed %s",
                    format_count(u->records).text, ONE_OR_MANY(u->records, " was", "s were"),
                    member.data, ONE_OR_MANY(u->records, "it", "them"));
    else if (u->cause == UNSERVED_DAMAGED)
        strbuf_adds(out, damaged_range_words(&damage, NULL).text);
    else if (u->cause == UNSERVED_BY_STRANGER)
        strbuf_addf(out, "%s holds partition %" PRId32 ", and does not look like a tracker",
                    member.data, first);
    else if (u->cause == UNSERVED_ONLY_RETRIED)
        strbuf_addf(out, "%s holds partition %" PRId32 ", and only retries", member.data, first);
    else if (u->cause == UNSERVED_BY_COLLEAGUE)
        strbuf_addf(out, "%s holds partition %" PRId32, member.data, first);
    else if (u->cause == UNSERVED_BY_UNKNOWN)
        strbuf_addf(out, "it is unknown who holds partition %" PRId32, first);
    else if (u->cause == UNSERVED_BY_NOBODY)
        strbuf_addf(out, "no member of the group holds partition %" PRId32, first);
    else
        printable_adds(out, *u->error ? u->error : "Kafka has reported no error");
}

void unserved_add_remedy(const struct unserved *u, struct strbuf *out)
{
    strbuf_adds(out, unserved_is_intruder(u) ? UNDO_SIMULATION : causes[u->cause].remedy);
    if (*u->command) {
        strbuf_adds(out, ", or else lose the batch's orders: stop the group, keep each tracker's "
                         "files for its retrying orders, then ");
        printable_adds(out, u->command);
    } else if (u->cause == UNSERVED_DAMAGED) {
        strbuf_adds(out, ", or see troubleshooting.md#damaged-batches");
    }
}
