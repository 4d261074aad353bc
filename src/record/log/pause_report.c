#include "record/log/pause_report.h"

#include "base/json_doc.h"
#include "base/utf8.h"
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
    const char *by = json_doc_text(paused, "by");
    const char *note = json_doc_text(paused, "note");

    p->since_ms = log_member_time(paused, "since");
    p->until_ms = log_member_time(paused, "until");
    utf8_copy(p->by, sizeof(p->by), by ? by : "");
    utf8_copy(p->note, sizeof(p->note), note ? note : "");
}
