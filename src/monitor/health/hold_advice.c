#include "monitor/health/hold_advice.h"

#include "record/letters/fault.h"

static const struct hold *hold_of(const struct figures *f)
{
    const struct figures *holder = f->tracker_count ? figures_holder(f) : NULL;

    return &(holder ? holder : f)->liveness.hold;
}

static void begin_clause(struct strbuf *cause)
{
    if (cause->len > 0)
        strbuf_adds(cause, "; ");
}

bool hold_advice_add_hanging(const struct figures *f, struct strbuf *cause)
{
    if (!hold_of(f)->is_hanging)
        return false;
    begin_clause(cause);
    strbuf_adds(cause,
                "hanging requests take the places of other orders (processor.max_in_flight)");
    return true;
}

enum lead hold_advice_lead(const struct figures *f, const char *error)
{
    const struct hold *hold = hold_of(f);

    return fault_of_error(hold->error) == fault_of_error(error) ? hold->lead : LEAD_NONE;
}

void hold_advice_add(const struct figures *f, enum lead lead, struct strbuf *cause)
{
    hold_advice_add_hanging(f, cause);
    if (lead == LEAD_NONE)
        return;
    begin_clause(cause);
    strbuf_adds(cause, lead_advice(lead));
}
