#include "record/log/pause_report.h"

#include "base/json_doc.h"
#include "record/log/log_member.h"

void pause_report_write(const struct pause_report *p, struct json_writer *w)
{
    if (p->until_ms == 0)
        return;
    json_begin_object(w, "paused");
    json_time(w, "since", p->since_ms);
    json_time(w, "until", p->until_ms);
    if (*p->by)
        json_text(w, "by", p->by);
    if (*p->note)
        json_text(w, "note", p->note);
    json_end_object(w);
}

void pause_report_read(struct pause_report *p, const cJSON *metadata)
{
    const cJSON *paused = json_doc_get(metadata, "paused");

    p->since_ms = log_member_time(paused, "since");
    p->until_ms = log_member_time(paused, "until");
    log_member_copy(paused, "by", p->by, sizeof(p->by));
    log_member_copy(paused, "note", p->note, sizeof(p->note));
}
