#include <string.h>

#include "base/field_list.h"
#include "order/field_proposal.h"
#include "order/order_format.h"
#include "support/test.h"

TEST(names_addresses_items_and_parcels_are_proposed_as_a_comment)
{
    static const char *const cases[][2] = {
        {"{\"id\":1,\"name\":\"#1001\",\"email\":null,\"items\":[]}", NULL},
        {"{\"a, b\":{\"email\":\"a@b.c\"},\"x\\n\":{\"items\":[1]}}", NULL},
        {"{\"customer\":{\"name\":\"Ann\",\"email\":\"a@b.c\"},\"email\":\"a@b.c\"}",
         "E-mail=email, Name=customer.name"},
        {"{\"data\":{\"lineItems\":[{}],\"shipment\":{\"tracking_number\":7}}}",
         "Items=data.lineItems, Tracking number=data.shipment.tracking_number"},
    };
    const struct order_format json = {.kind = ORDER_JSON};

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct message m = {.value = cases[i][0], .value_len = strlen(cases[i][0])};
        struct field_proposal proposal = {0};
        struct arena arena = {0};
        struct order_facts facts = {0};
        struct field_list fields;
        LOCAL_STRBUF yaml = {0};
        LOCAL_STRBUF line = {0};

        field_proposal_add(&proposal, order_object(&json, &m, &arena, &facts, NULL));
        field_proposal_write(&proposal, &yaml);
        arena_release(&arena);
        if (!cases[i][1]) {
            assert_int_equal(yaml.len, 0);
            continue;
        }
        strbuf_addf(&line, "\n#   fields: \"%s\"\n", cases[i][1]);
        assert_non_null(strstr(yaml.data, line.data));
        assert_true(field_list_parse(&fields, cases[i][1]));
    }
}
