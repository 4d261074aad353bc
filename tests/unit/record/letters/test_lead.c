#include "record/letters/lead.h"

#include "support/test.h"

TEST(a_lead_fits_its_failure)
{
    static const struct {
        enum record_reason reason;
        int status;
        const char *error;
        enum lead lead;
    } cases[] = {
        {RECORD_TIMEOUT, 0, "no answer in 5000 ms", LEAD_TIMEOUT},
        {RECORD_TIMEOUT, 0, "no answer in 5000 ms; the order may be booked", LEAD_TIMEOUT},
        {RECORD_TIMEOUT, 0,
         "no answer before the end of a stop or a handover; the order may be booked", LEAD_NONE},
        {RECORD_PROCESS, 0, "Empty reply from server", LEAD_NO_REASON},
        {RECORD_PROCESS, 500, "answered 500", LEAD_NO_REASON},
        {RECORD_PROCESS, 500, "answered 500: no such table", LEAD_NONE},
        {RECORD_PROCESS, 422, "answered 422", LEAD_NONE},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        if (lead_of(cases[i].reason, cases[i].status, cases[i].error) != cases[i].lead)
            fail_msg("%s", cases[i].error);
}
