#include <string.h>

#include "order/detect/order_detect.h"
#include "support/test.h"

/* Makes 20 orders that have the members `odd` and `even` in turn, with ' in place of ". In
 * `expected`, the fields that are only offered follow after " + ". */
static void assert_proposal(const char *odd, const char *even, const char *expected)
{
    struct order_detect *d = order_detect_new();
    struct field_proposal proposal = {0};
    LOCAL_STRBUF setting = {0}, names = {0}, offer = {0};
    struct order_guess guess;
    struct field_list fields;

    for (int n = 0; n < 20; n++) {
        LOCAL_STRBUF value = {0};

        strbuf_addf(&value, "{'orderId':%d,'status':'NEW',%s}", n, n % 2 || !even ? odd : even);
        for (char *p = value.data; (p = strchr(p, '\''));)
            *p = '"';
        order_detect_add(d, &(struct message){.value = value.data, .value_len = value.len});
    }
    order_detect_guess(d, NULL, &guess);
    order_detect_propose_fields(d, &guess, FIELD_FINDS | FIELD_GROUPS | FIELD_LISTS, &proposal);
    field_proposal_write(&proposal, &setting, &names);
    assert_true(field_list_parse(&fields, strbuf_text(&setting)));
    field_proposal_offer(&proposal, &offer);
    if (offer.len > 0) {
        strbuf_cut(&offer, offer.len - 1);
        strbuf_addf(&setting, " + %s", strrchr(offer.data, '#') + strlen("#   "));
    }
    assert_string_equal(strbuf_text(&setting), expected);
    field_proposal_release(&proposal);
    order_detect_free(d);
}

TEST(what_a_caller_knows_is_proposed_at_its_shortest_path)
{
    assert_proposal("'name':'#1001','email':null,'items':[]", NULL, "");
    assert_proposal("'a, b':{'email':'a@b.c'},'x\\n':{'items':[1]}", NULL, "");
    assert_proposal("'customer':{'name':'Ann','email':'a@b.c'},'email':'a@b.c'", NULL,
                    "E-mail=email, Name=customer.name");
    assert_proposal("'data':{'lineItems':[{}],'shipment':{'tracking_number':7}}", NULL,
                    "Items=data.lineItems, Tracking number=data.shipment.tracking_number");
    assert_proposal("'payload':'{\\'mobilePhone\\':\\'+49 30 1\\'}'", NULL,
                    "Phone=payload.mobilePhone");
}

TEST(a_reason_gets_a_path_for_each_kind_of_record)
{
    assert_proposal("'cancelReason':'late'", "'error':{'message':'no'}",
                    "Reason=error.message, Reason=cancelReason");
}

TEST(a_field_with_few_values_is_only_offered_unless_its_name_is_known)
{
    assert_proposal("'lagerOrt':'Nord','to':{'country':'DE'},'version':1,'currency':'EUR','n':1",
                    "'lagerOrt':'West','to':{'country':'FR'},'version':1,'currency':'CHF','n':2",
                    "Country=to.country + Lager ort=lagerOrt");
}

TEST(cards_passwords_and_tokens_are_never_proposed)
{
    assert_proposal("'password':'abc','pwd':'abc','accessToken':'abc','x':'tok_visa','gender':'f'",
                    "'password':'def','pwd':'def','accessToken':'def','x':'tok_amex','gender':'m'",
                    "");
    assert_proposal("'paymentMethod':'4111 1111 1111 1111','phone':4111111111111111",
                    "'paymentMethod':'5555555555554444','phone':5555555555554444", "");
    assert_proposal("'paymentMethod':'4111111111111111'", "'paymentMethod':'invoice'", "");
}

TEST(a_secret_is_found_inside_of_a_value_and_under_other_names)
{
    static const char *const cases[][2] = {
        {"'paymentMethod':'visa 4111111111111111'", "'paymentMethod':'invoice'"},
        {"'paymentMethod':'4111 1111 1111 1111 12/27'", "'paymentMethod':'invoice'"},
        {"'reason':'card 5555-5555-5555-4444 has expired'", "'reason':'late'"},
        {"'error':'refused: Bearer abc'", "'error':'late'"},
        {"'gateway':'https://shop:pw@pay.example'", "'gateway':'none'"},
        {"'gateway':'https://pay.example/?api_key=abc'", "'gateway':'none'"},
        {"'api_key':{'carrier':'abc'}", "'api_key':{'carrier':'def'}"},
        {"'otp':{'mobile':'123456'}", "'otp':{'mobile':'654321'}"},
        {"'passcode':'abc','motDePasse':'abc'", "'passcode':'def','motDePasse':'def'"},
        {"'senha':'abc','securityAnswer':'Rex'", "'senha':'def','securityAnswer':'Tom'"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_proposal(cases[i][0], cases[i][1], "");
    assert_proposal("'reason':'risk_check: token expired'", "'reason':'no Basic plan'",
                    "Reason=reason");
    assert_proposal("'email':'pk_rao@b.c','tracking':'4111111111111111'",
                    "'email':'a@b.c','tracking':'4111111111111112'",
                    "E-mail=email, Tracking number=tracking");
}

TEST(a_value_in_an_array_is_proposed_for_each_element)
{
    assert_proposal("'parcels':[{'trackingNumber':'a'}]",
                    "'parcels':[{'trackingNumber':'b'},{'trackingNumber':'c'}]",
                    "Tracking number=parcels[*].trackingNumber");
    assert_proposal("'to':[{'trackingNumbers':['a'],'goods':[{'sku':1}]}]", NULL,
                    "Tracking number=to[*].trackingNumbers[*], Article=to[*].goods[*].sku");
}

TEST(the_contacts_of_customer_and_recipient_are_taken_and_not_those_of_a_branch)
{
    assert_proposal("'store':{'phone':1},'customer':{'phone':2},'shipTo':{'phone':3}", NULL,
                    "Phone=customer.phone, Phone=shipTo.phone + Phone=store.phone");
    assert_proposal("'shipping':{'carrier':{'email':'a@b.c'}},'shop':{'buyer':{'email':'d@e.f'}}",
                    NULL, "E-mail=shop.buyer.email + E-mail=shipping.carrier.email");
    assert_proposal("'kiosk':{'phone':1}", "'kiosk':{'phone':2}", " + Phone=kiosk.phone");
    assert_proposal("'x':{'phone':1},'recipientPhone':2", NULL,
                    "Phone=recipientPhone + Phone=x.phone");
}

TEST(what_may_tell_of_a_patients_health_is_only_offered)
{
    assert_proposal("'email':'a@b.c','medication':'Aspirin','goods':[{'sku':1}]",
                    "'email':'a@b.c','medication':'Insulin','visitReason':'flu'",
                    "E-mail=email + Reason=visitReason, Article=goods[*].sku, "
                    "Medication=medication");
}

TEST(a_contact_of_an_unknown_owner_is_only_offered_if_the_customer_has_any)
{
    assert_proposal("'buyer':{'fullName':'Ann'},'createdBy':{'email':'a@b.c'}", NULL,
                    "Name=buyer.fullName + E-mail=createdBy.email");
    assert_proposal("'email':'a@b.c','deliveryPerson':{'phone':1},'referrerEmail':'d@e.f'", NULL,
                    "E-mail=email + E-mail=referrerEmail, Phone=deliveryPerson.phone");
    assert_proposal("'customerDto':{'email':'a@b.c','employer':{'phone':1}}", NULL,
                    "E-mail=customerDto.email + Phone=customerDto.employer.phone");
    assert_proposal("'customerName':'Ann','contactInfo':{'homePhone':1}", NULL,
                    "Name=customerName, Phone=contactInfo.homePhone");
}

TEST(a_contact_that_follows_the_id_of_a_driver_or_branch_is_only_offered)
{
    assert_proposal("'agentId':1,'phone':11", "'agentId':2,'phone':22", " + Phone=phone");
    assert_proposal("'storeId':1,'phone':11", "'storeId':1,'phone':22,'x':1", "Phone=phone");
}

TEST(the_name_next_to_a_recipients_phone_or_street_is_taken)
{
    assert_proposal("'delivery':{'name':'Ann','phone':1},'shipping':{'name':'Express'}", NULL,
                    "Name=delivery.name, Phone=delivery.phone");
    assert_proposal("'to':{'name':'Ann','street':'A'},'from':{'name':'Depot','street':'B'}", NULL,
                    "Name=to.name");
}

TEST(a_known_name_of_two_words_may_have_more_before_it)
{
    assert_proposal("'billingLastName':'A','buyerPhoneNumber':1,'storePhoneNumber':2,"
                    "'shipping_tracking_id':'a','adTrackingId':'b'",
                    NULL,
                    "Last name=billingLastName, Phone=buyerPhoneNumber, "
                    "Tracking number=shipping_tracking_id + Phone=storePhoneNumber");
}

TEST(a_known_last_word_does_not_make_a_private_field_harmless)
{
    assert_proposal("'birthCountry':'DE','insuranceProvider':'A','visitReason':'flu'",
                    "'birthCountry':'TR','insuranceProvider':'B','declineReason':'late'",
                    "Reason=declineReason + Reason=visitReason, Country=birthCountry, "
                    "Provider=insuranceProvider");
}
