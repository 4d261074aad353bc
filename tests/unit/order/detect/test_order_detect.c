#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "order/detect/order_detect.h"
#include "support/test.h"
#include "support/valid_order.h"

/* Returns the report in `yaml`. Frees `d`. */
static enum order_detect_result report(struct order_detect *d, struct strbuf *yaml)
{
    struct strbuf places = {0};
    enum order_detect_result result;

    strbuf_reset(yaml);
    result =
        order_detect_report(d, NULL, (struct order_source){.topic = "shop", .shows_examples = true},
                            &(struct schema_settings){"", "", "", ""}, yaml, &places);
    assert_int_equal(places.len > 0, result == ORDER_DETECT_NO_ID);
    assert_non_null(strstr(yaml->data, strbuf_text(&places)));
    strbuf_release(&places);
    order_detect_free(d);
    return result;
}

/* Adds ten records with this value, and returns the report in `yaml`. */
static enum order_detect_result detect(const char *key, const char *value, size_t len,
                                       struct strbuf *yaml)
{
    const struct message v = {
        .key = key, .key_len = key ? strlen(key) : 0, .value = value, .value_len = len};
    struct order_detect *d = order_detect_new();

    for (int i = 0; i < 10; i++)
        order_detect_add(d, &v);
    return report(d, yaml);
}

static void assert_proposal(const char *key, const char *value, const char *expected)
{
    struct strbuf yaml = {0};

    assert_int_equal(detect(key, value, strlen(value), &yaml), ORDER_DETECT_PROPOSAL);
    assert_string_equal(yaml.data, expected);
    strbuf_release(&yaml);
}

/* ---- JSON objects ---- */

TEST(a_proposal_is_a_section_that_says_what_was_seen)
{
    assert_proposal(
        NULL,
        "{\"id\":\"evt-1\",\"createdAt\":\"2026-05-04 12:00:00\",\"data\":{\"order-no\":7,"
        "\"a.b\":{\"grandTotal\":\"1.50\"},\"state\":\"new\",\"status\":\"paid\\n#\"}}",
        "# The newest 10 records of the topic shop\n"
        "# 10 of them are JSON objects, 10 with an id\n"
        "order:\n"
        "  format: json\n"
        "  id_path: data.order-no  # for example 7\n"
        "  # time_path: \"\"  no time was recognized; the timestamp of the record is used; "
        "createdAt "
        "(2026-05-04 12:00:00) is not a time in a known format with a time zone\n"
        "  status_path: data.status  # for example paid #; another candidate is data.state (new)\n"
        "  # customer_path: \"\"  no customer was recognized\n"
        "  total_path: /data/a.b/grandTotal  # for example 1.50\n"
        "  # currency_path: \"\"  no currency was recognized\n");
}

/* The tracker looks for a field with the whole name before it reads a path as a list. */
TEST(a_name_with_a_comma_is_proposed_unless_the_settings_refuse_it)
{
    static const struct {
        const char *value, *proposed;
    } cases[] = {
        {"{\"order, id\":\"A-1\"}", "id_path: \"order, id\""},
        {"{\"order, v2\":{\"orderId\":\"A-1\"}}", "id_path: \"order, v2.orderId\""},
        {"{\"orderId\":\"A-1\",\"order,status\":\"new\"}", "status_path: \"order,status\""},
        {"{\",orderId\":\"A-1\"}", NULL},
        {"{\"orderId,\":\"A-1\"}", NULL},
        {"{\"order,,id\":\"A-1\"}", NULL},
        {"{\"order,\":{\"orderId\":\"A-1\"}}", NULL},
    };
    LOCAL_STRBUF yaml = {0};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const char *value = cases[i].value, *proposed = cases[i].proposed;
        enum order_detect_result result = detect(NULL, value, strlen(value), &yaml);

        if (proposed ? !strstr(yaml.data, proposed) : result != ORDER_DETECT_NO_ID)
            fail_msg("%s gives %s", value, yaml.data);
    }
}

TEST(the_paths_are_those_of_the_order)
{
    static const struct {
        const char *key;
        const char *value;
        const char *settings[3]; /* lines that must be there */
    } cases[] = {
        /* an order in an envelope with an id of its own, and with a customer and items */
        {NULL,
         "{\"id\":1,\"order\":{\"id\":2,\"customer\":{\"id\":3},\"items\":[{\"id\":4,\"total\":5}]}"
         "}",
         {"id_path: order.id ", "customer_path: order.customer.id ", "# total_path"}},
        {NULL,
         "{\"metadata\":{\"id\":\"m\",\"timestamp\":1700000000},\"number\":\"N1\"}",
         {"id_path: number ", "time_path: metadata.timestamp ", NULL}},
        {NULL,
         "{\"orderId\":1,\"total\":{\"value\":5,\"currency\":\"EUR\"},\"totalItems\":3}",
         {"id_path: orderId ", "total_path: total.value ", "currency_path: total.currency "}},
        /* the key of the records tells the id */
        {"x-17", "{\"folio\":\"x-17\"}", {"id_path: folio ", NULL, NULL}},
        {"c-1", "{\"customerId\":\"c-1\"}", {"# no id was recognized", NULL, NULL}},
        {"x-17", "{\"folio\":\"x\"}", {"# id_path: \"\"", NULL, NULL}},
        /* letters with accents, in names of many languages */
        {NULL,
         "{\"Číslo objednávky\":\"17\",\"měna\":\"CZK\",\"Größe\":1}",
         {"id_path: \"Číslo objednávky\" ", "currency_path: \"měna\" ", NULL}},
        {NULL, "{\"SİPARİŞ_NO\":\"17\",\"Zákazník\":1}", {"id_path: \"SİPARİŞ_NO\" ", NULL, NULL}},
        /* a name that is there twice */
        {NULL,
         "{\"id\":1,\"ref\":\"a\",\"ref\":\"b\",\"ref\":\"c\"}",
         {"id_path: id ", NULL, NULL}},
        /* a pointer for a name with a dot */
        {NULL,
         "{\"order\":{\"order.id/~\":\"1\"}}",
         {"id_path: \"/order/order.id~1~0\" ", NULL, NULL}},
    };
    struct strbuf yaml = {0};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        detect(cases[i].key, cases[i].value, strlen(cases[i].value), &yaml);
        for (size_t k = 0; k < 3 && cases[i].settings[k]; k++)
            if (!strstr(yaml.data, cases[i].settings[k]))
                fail_msg("no %s in\n%s", cases[i].settings[k], yaml.data);
    }
    strbuf_release(&yaml);
}

/* Orders and their events in the formats of shops, payment services, connectors and people, with
 * values of our own. ' stands for ". */
static const struct {
    const char *value;
    const char *settings[6]; /* lines that must be there; in the order of enum order_path */
    bool is_in_cents;
} shapes[] = {
    /* Shopify: a webhook */
    {"{'id':820982911946154508,'order_number':1234,'name':'#9999','email':'jon@example.com',"
     "'created_at':'2021-12-31T19:00:00-05:00','updated_at':'2021-12-31T19:00:00-05:00',"
     "'total_price':'403.00','subtotal_price':'398.00','currency':'USD','financial_status':'paid',"
     "'customer':{'id':115310627314723954},'line_items':[{'id':866550311766439020}]}",
     {"id_path: order_number ", "time_path: updated_at ", "status_path: financial_status ",
      "customer_path: customer.id ", "total_path: total_price ", "currency_path: currency "},
     false},
    /* WooCommerce */
    {"{'id':727,'parent_id':0,'number':'727','order_key':'wc_order_58','status':'processing',"
     "'currency':'USD','date_created':'2017-03-22T16:28:02','date_modified_gmt':'2017-03-22T19:28:"
     "08',"
     "'total':'29.35','total_tax':'1.35','customer_id':26}",
     {"id_path: id ", "# time_path", "status_path: status ", "customer_path: customer_id ",
      "total_path: total ", "currency_path: currency "},
     false},
    /* Stripe: a checkout */
    {"{'id':'evt_1','object':'event','type':'checkout.session.completed','created':1700000000,"
     "'data':{'object':{'id':'cs_1','object':'checkout.session','amount_subtotal':5000,"
     "'amount_total':5999,'currency':'usd','customer':'cus_1','payment_status':'paid',"
     "'status':'complete'}}}",
     {"id_path: data.object.id ", NULL, "status_path: data.object.status ",
      "customer_path: data.object.customer ", "total_path: data.object.amount_total ",
      "currency_path: data.object.currency "},
     true},
    /* Stripe: a payment */
    {"{'id':'pi_3','object':'payment_intent','amount':2000,'amount_received':2000,'currency':'eur',"
     "'status':'succeeded','customer':null,'created':1680800504}",
     {"id_path: id ", NULL, "status_path: status ", NULL, "total_path: amount ",
      "currency_path: currency "},
     true},
    /* Square: an event, and an order */
    {"{'merchant_id':'5S9','type':'order.updated','event_id':'4b8e','created_at':"
     "'2020-04-16T23:14:26.359Z','data':{'type':'order','id':'eA3v','object':{'order_updated':{"
     "'created_at':'2020-04-16T23:14:26.129Z','location_id':'FPY','order_id':'eA3v','state':'OPEN',"
     "'updated_at':'2020-04-16T23:14:26.359Z','version':2}}}}",
     {"id_path: data.object.order_updated.order_id ",
      "time_path: data.object.order_updated.updated_at ",
      "status_path: data.object.order_updated.state "},
     false},
    {"{'order':{'id':'CAIS','location_id':'LOC','customer_id':'C1','state':'OPEN','total_money':{"
     "'amount':1150,'currency':'USD'},'updated_at':'2020-05-18T16:30:49.614Z'}}",
     {"id_path: order.id ", "time_path: order.updated_at ", "status_path: order.state ",
      "customer_path: order.customer_id ", "total_path: order.total_money.amount ",
      "currency_path: order.total_money.currency "},
     true},
    /* Adyen */
    {"{'amount':{'currency':'EUR','value':1130},'eventCode':'AUTHORISATION','eventDate':"
     "'2021-07-17T13:42:40+01:00','merchantAccountCode':'Shop','merchantReference':'A-17',"
     "'paymentMethod':'visa','pspReference':'7914073381342284','success':'true'}",
     {"id_path: merchantReference ", "time_path: eventDate ", "status_path: eventCode ", NULL,
      "total_path: amount.value ", "currency_path: amount.currency "},
     true},
    /* commercetools: a message, and an order in it */
    {"{'notificationType':'Message','projectKey':'shop','id':'e8a1','version':1,'sequenceNumber':2,"
     "'resource':{'typeId':'order','id':'7a4f'},'resourceVersion':2,'type':'OrderStateChanged',"
     "'orderId':'7a4f','orderState':'Confirmed','oldOrderState':'Open',"
     "'createdAt':'2023-01-27T15:18:48.819Z','lastModifiedAt':'2023-01-27T15:18:48.819Z'}",
     {"id_path: orderId ", "time_path: lastModifiedAt ", "status_path: orderState "},
     false},
    {"{'id':'m1','order':{'id':'7a4f','orderNumber':'O-1','orderState':'Open','customerId':'c1',"
     "'totalPrice':{'type':'centPrecision','currencyCode':'EUR','centAmount':5990,"
     "'fractionDigits':2}}}",
     {"id_path: order.orderNumber ", NULL, "status_path: order.orderState ",
      "customer_path: order.customerId ", "total_path: order.totalPrice.centAmount ",
      "currency_path: order.totalPrice.currencyCode "},
     true},
    /* Magento */
    {"{'entity_id':3,'increment_id':'000000003','state':'new','status':'pending','created_at':"
     "'2023-05-04 12:00:00','updated_at':'2023-05-04 12:00:00','grand_total':36.39,"
     "'base_grand_total':36.39,'order_currency_code':'USD','customer_id':3,'customer_email':'a@b.c'"
     "}",
     {"id_path: increment_id ", "# time_path", "status_path: status ",
      "customer_path: customer_id ", "total_path: grand_total ",
      "currency_path: order_currency_code "},
     false},
    /* SAP: an event, a sales order, and Commerce */
    {"{'type':'sap.s4.beh.salesorder.v1.SalesOrder.Changed.v1','specversion':'1.0','source':"
     "'/default/sap.s4.beh/1','id':'QgEK','time':'2023-04-15T10:00:00Z','datacontenttype':"
     "'application/json','data':{'SalesOrder':'3000001'}}",
     {"id_path: data.SalesOrder ", "time_path: time ", "status_path: type "},
     false},
    {"{'SalesOrder':'1','SalesOrderType':'OR','SoldToParty':'17100001','TotalNetAmount':'52.65',"
     "'TransactionCurrency':'EUR','LastChangeDateTime':'2023-04-15T10:00:00Z'}",
     {"id_path: SalesOrder ", "time_path: LastChangeDateTime ", NULL, "customer_path: SoldToParty ",
      "total_path: TotalNetAmount ", "currency_path: TransactionCurrency "},
     false},
    {"{'code':'00001000','status':'READY','created':'2023-04-15T10:00:00Z','totalPrice':{"
     "'currencyIso':'USD','value':99.85},'user':{'uid':'a@b.c'}}",
     {"id_path: code ", "# time_path", "status_path: status ", NULL,
      "total_path: totalPrice.value ", "currency_path: totalPrice.currencyIso "},
     false},
    /* Debezium: a table, and an outbox */
    {"{'before':null,'after':{'id':10,'customer_id':5,'amount':'12.00','status':'NEW'},'source':{"
     "'db':'shop','table':'orders','ts_ms':1700000000000},'op':'c','ts_ms':1700000000001}",
     {"id_path: after.id ", "time_path: source.ts_ms ", "status_path: after.status ",
      "customer_path: after.customer_id ", "total_path: after.amount "},
     false},
    {"{'after':{'id':'406c','aggregatetype':'Order','aggregateid':'A-17','type':'OrderCreated',"
     "'payload':'{}'},'op':'c','ts_ms':1700000000001}",
     {"id_path: after.aggregateid ", "time_path: ts_ms ", "status_path: after.type "},
     false},
    /* CloudEvents */
    {"{'specversion':'1.0','id':'e1','source':'/shop','type':'com.example.order.paid','time':"
     "'2023-04-15T10:00:00Z','data':{'orderNumber':'SO-1','customerId':'C1','total':{'amount':"
     "'99.95','currency':'EUR'}}}",
     {"id_path: data.orderNumber ", "time_path: time ", "status_path: type ",
      "customer_path: data.customerId ", "total_path: data.total.amount ",
      "currency_path: data.total.currency "},
     false},
    /* Amazon */
    {"{'AmazonOrderId':'902-1','PurchaseDate':'2023-04-15T10:00:00Z','LastUpdateDate':"
     "'2023-04-15T10:00:00Z','OrderStatus':'Unshipped','OrderTotal':{'CurrencyCode':'USD','Amount':"
     "'11.01'},'BuyerInfo':{'BuyerEmail':'x@y.z'}}",
     {"id_path: AmazonOrderId ", "time_path: LastUpdateDate ", "status_path: OrderStatus ",
      "customer_path: BuyerInfo.BuyerEmail ", "total_path: OrderTotal.Amount ",
      "currency_path: OrderTotal.CurrencyCode "},
     false},
    /* eBay */
    {"{'orderId':'12-1','creationDate':'2023-04-15T10:00:00.000Z','lastModifiedDate':"
     "'2023-04-15T10:00:00.000Z','orderFulfillmentStatus':'NOT_STARTED','orderPaymentStatus':'PAID'"
     ","
     "'buyer':{'username':'jo'},'pricingSummary':{'total':{'value':'20.5','currency':'USD'}}}",
     {"id_path: orderId ", "time_path: lastModifiedDate ", "status_path: orderPaymentStatus ",
      "customer_path: buyer.username ", "total_path: pricingSummary.total.value ",
      "currency_path: pricingSummary.total.currency "},
     false},
    /* Etsy */
    {"{'receipt_id':17,'status':'paid','buyer_user_id':5,'updated_timestamp':1700000000,"
     "'grandtotal':{'amount':5990,'divisor':100,'currency_code':'USD'}}",
     {"id_path: receipt_id ", "time_path: updated_timestamp ", "status_path: status ", NULL,
      "total_path: grandtotal.amount ", "currency_path: grandtotal.currency_code "},
     true},
    /* PrestaShop */
    {"{'id':5,'reference':'XKBKNABJK','id_customer':1,'current_state':'2','total_paid':'61.80',"
     "'date_add':'2023-04-15 10:00:00'}",
     {"id_path: id ", NULL, "status_path: current_state ", "customer_path: id_customer ",
      "total_path: total_paid "},
     false},
    /* Shopware */
    {"{'id':'6e96','orderNumber':'10001','orderDateTime':'2023-04-15T10:00:00.000+00:00',"
     "'amountTotal':59.9,'amountNet':50.34,'stateMachineState':{'technicalName':'open','name':'"
     "Open'},"
     "'orderCustomer':{'customerId':'40f1','email':'a@b.c'},'currency':{'isoCode':'EUR'}}",
     {"id_path: orderNumber ", "# time_path", "status_path: stateMachineState.technicalName ",
      "customer_path: orderCustomer.customerId ", "total_path: amountTotal ",
      "currency_path: currency.isoCode "},
     false},
    /* BigCommerce */
    {"{'id':118,'customer_id':11,'date_created':'Tue, 05 Mar 2019 21:40:11 +0000','status_id':11,"
     "'status':'Awaiting Fulfillment','total_ex_tax':'93.28','total_inc_tax':'100.98',"
     "'currency_code':'USD'}",
     {"id_path: id ", NULL, "status_path: status ", "customer_path: customer_id ",
      "total_path: total_inc_tax ", "currency_path: currency_code "},
     false},
    /* VTEX */
    {"{'Domain':'Fulfillment','OrderId':'v5-01','State':'ready-for-handling','LastState':"
     "'window-to-cancel','LastChange':'2019-08-14T17:11:39.2550122Z','CurrentChange':"
     "'2019-08-14T17:12:48.0965893Z','Origin':{'Account':'a','Key':'k'}}",
     {"id_path: OrderId ", "time_path: LastChange ", "status_path: State "},
     false},
    /* Squarespace */
    {"{'id':'5c2b','websiteId':'5f3c','topic':'order.update','createdOn':'2020-04-22T22:18+00:00',"
     "'data':{'orderId':'5f3c39','update':'FULFILLED'}}",
     {"id_path: data.orderId ", NULL, "status_path: data.update "},
     false},
    /* PayPal */
    {"{'id':'WH-1','event_type':'CHECKOUT.ORDER.APPROVED','create_time':'2018-08-17T21:41:28.032Z',"
     "'resource_type':'checkout-order','resource':{'id':'5O19','status':'APPROVED','update_time':"
     "'2018-08-17T21:41:28.000Z'}}",
     {"id_path: resource.id ", NULL, "status_path: resource.status "},
     false},
    /* Klarna */
    {"{'order_id':'f3392f8b','status':'checkout_complete','purchase_currency':'EUR','order_amount':"
     "50000,'order_tax_amount':4545,'merchant_reference1':'45aa52f3'}",
     {"id_path: order_id ", NULL, "status_path: status ", NULL, "total_path: order_amount ",
      "currency_path: purchase_currency "},
     true},
    /* Mollie */
    {"{'resource':'order','id':'ord_8wmqcHMN4U','status':'paid','amount':{'value':'1027.99',"
     "'currency':'EUR'},'createdAt':'2018-08-02T09:29:56+00:00'}",
     {"id_path: id ", "# time_path", "status_path: status ", NULL, "total_path: amount.value ",
      "currency_path: amount.currency "},
     false},
    /* German */
    {"{'id':5,'bestellnummer':'B-17','bestellstatus':'NEU','kundennummer':'K7','gesamtbetrag':59.9,"
     "'w\xc3\xa4hrung':'EUR','bestelldatum':'2023-04-15T10:00:00Z'}",
     {"id_path: bestellnummer ", "# time_path", "status_path: bestellstatus ",
      "customer_path: kundennummer ", "total_path: gesamtbetrag ",
      "currency_path: \"w\xc3\xa4hrung\" "},
     false},
    {"{'shop':'Nord','auftrag':{'nummer':'A-17','status':'offen','kunde':{'nr':7},'summe':59.9}}",
     {"id_path: auftrag.nummer ", NULL, "status_path: auftrag.status ",
      "customer_path: auftrag.kunde.nr ", "total_path: auftrag.summe "},
     false},
    /* French */
    {"{'idCommande':'17','dateCommande':'2023-04-15T10:00:00Z','statut':'EXPEDIEE','refCommande':"
     "'C-17','totalHt':50,'totalTtc':59.9,'client':{'idClient':'7','email':'a@b.c'}}",
     {"id_path: idCommande ", "# time_path", "status_path: statut ",
      "customer_path: client.idClient ", "total_path: totalTtc "},
     false},
    {"{'evenement':'maj','commande':{'num\xc3\xa9ro':'C-17','\xc3\xa9tat':'pay\xc3\xa9"
     "e',"
     "'montant_total':59.9,'devise':'EUR'}}",
     {"id_path: \"commande.num\xc3\xa9ro\" ", NULL, "status_path: \"commande.\xc3\xa9tat\" ", NULL,
      "total_path: commande.montant_total ", "currency_path: commande.devise "},
     false},
    /* Spanish */
    {"{'nroPedido':17,'fechaPedido':'2023-04-15T10:00:00Z','estado':'enviado','subTotal':50,"
     "'montoTotal':59.9,'clienteId':7,'moneda':'ARS'}",
     {"id_path: nroPedido ", "# time_path", "status_path: estado ", "customer_path: clienteId ",
      "total_path: montoTotal ", "currency_path: moneda "},
     false},
    /* Italian */
    {"{'ordine':{'codice':'O-17','stato':'spedito','totale':59.9,'valuta':'EUR','cliente':{'id':7}}"
     "}",
     {"id_path: ordine.codice ", NULL, "status_path: ordine.stato ",
      "customer_path: ordine.cliente.id ", "total_path: ordine.totale ",
      "currency_path: ordine.valuta "},
     false},
    /* Dutch */
    {"{'bestelnummer':'B-17','status':'verzonden','klantnummer':'K7','totaalbedrag':59.9,"
     "'valuta':'EUR','besteldatum':'2023-04-15T10:00:00Z'}",
     {"id_path: bestelnummer ", "# time_path", "status_path: status ",
      "customer_path: klantnummer ", "total_path: totaalbedrag ", "currency_path: valuta "},
     false},
    /* Polish */
    {"{'numerZam\xc3\xb3wienia':'Z-17','stan':'nowe','klientId':7,'kwota':59.9,'waluta':'PLN'}",
     {"id_path: \"numerZam\xc3\xb3wienia\" ", NULL, "status_path: stan ",
      "customer_path: klientId ", "total_path: kwota ", "currency_path: waluta "},
     false},
    /* Adyen: as its webhooks send it */
    {"{'live':'false','notificationItems':[{'NotificationRequestItem':{'amount':{'currency':'EUR',"
     "'value':1130},'eventCode':'AUTHORISATION','merchantReference':'A-17','pspReference':'7'}}]}",
     {"id_path: notificationItems.0.NotificationRequestItem.merchantReference ", NULL,
      "status_path: notificationItems.0.NotificationRequestItem.eventCode ", NULL,
      "total_path: notificationItems.0.NotificationRequestItem.amount.value "},
     true},
    /* Amazon: an order, and a notification */
    {"{'orderId':'1','proceeds':{'grandTotal':{'amount':'34.99','currencyCode':'GBP'}},"
     "'buyer':{'buyerEmail':'a@b.c'},'fulfillment':{'fulfillmentStatus':'SHIPPED'}}",
     {"id_path: orderId ", NULL, "status_path: fulfillment.fulfillmentStatus ",
      "customer_path: buyer.buyerEmail ", "total_path: proceeds.grandTotal.amount ",
      "currency_path: proceeds.grandTotal.currencyCode "},
     false},
    {"{'NotificationType':'ORDER_CHANGE','Payload':{'OrderChangeNotification':{'SellerId':'A3',"
     "'AmazonOrderId':'903-1','Summary':{'OrderStatus':'Unshipped'}}}}",
     {"id_path: Payload.OrderChangeNotification.AmazonOrderId ", NULL,
      "status_path: Payload.OrderChangeNotification.Summary.OrderStatus "},
     false},
    /* PayPal: the amount is in a list */
    {"{'id':'WH-1','resource':{'id':'5O19','status':'APPROVED','purchase_units':[{'shipping':{"
     "'amount':{'value':'5.00'}},'amount':{'currency_code':'USD','value':'100.00'}}]}}",
     {"id_path: resource.id ", NULL, NULL, NULL,
      "total_path: resource.purchase_units.0.amount.value ",
      "currency_path: resource.purchase_units.0.amount.currency_code "},
     false},
    /* Shopify: all orders of the sample are shipped */
    {"{'id':5,'financial_status':'paid','fulfillments':[{'id':9,'order_id':5,'status':'success'}]}",
     {"id_path: id ", NULL, "status_path: financial_status "},
     false},
    /* Paddle: nothing says that these are cents */
    {"{'data':{'id':'txn_1','details':{'totals':{'grand_total':'43549'}}}}",
     {"id_path: data.id ", NULL, NULL, NULL,
      "\n  # all amounts are whole numbers; if they are cents"},
     false},
    /* providers with minor units of their own */
    {"{'id':'pi_3','object':'payment_intent','amount':2000,'currency':'isk'}",
     {NULL, NULL, NULL, NULL, "\n  minor_units: stripe\n"},
     true},
    {"{'merchantReference':'A-17','pspReference':'7','amount':{'currency':'IDR','value':1130}}",
     {NULL, NULL, NULL, NULL, "\n  minor_units: adyen\n"},
     true},
    /* JSON in a string: SNS, Debezium's outbox, Eventuate */
    {"{'Type':'Notification','MessageId':'m','Message':'{\\'orderId\\':7,\\'status\\':\\'paid\\'}'"
     "}",
     {"id_path: Message.orderId ", NULL, "status_path: Message.status "},
     false},
    {"{'after':{'id':'406c','aggregateid':'17','type':'OrderCreated','payload':"
     "'{\\'id\\':17,\\'customerId\\':5,\\'total\\':1.5}'},'op':'c'}",
     {"id_path: after.aggregateid ", NULL, "status_path: after.type ",
      "customer_path: after.payload.customerId ", "total_path: after.payload.total "},
     false},
    {"{'payload':'{\\'orderDetails\\':{\\'customerId\\':5,\\'orderTotal\\':{\\'amount\\':1.5}}}',"
     "'headers':{'ID':'m','event-aggregate-id':'17','event-type':'shop.OrderCreatedEvent'}}",
     {"id_path: headers.event-aggregate-id ", NULL, "status_path: headers.event-type ", NULL,
      "total_path: payload.orderDetails.orderTotal.amount "},
     false},
    /* Saleor: an array with one order */
    {"[{'type':'Order','id':'T3Jk','status':'unfulfilled','total_gross_amount':'12.30'}]",
     {"0.id", NULL, "0.status", NULL, "0.total_gross_amount"},
     false},
    /* people's own */
    {"{'booking':{'id':'B-1','status':'new','total':1.5}}",
     {"id_path: booking.id ", NULL, "status_path: booking.status ", NULL,
      "total_path: booking.total "},
     false},
    {"{'transaction':{'id':'t1','order_id':'A-17','amount_in_cents':5990,'status':'paid'},'items':["
     "{'id':1,'status':'x'}]}",
     {"id_path: transaction.order_id ", NULL, "status_path: transaction.status ", NULL,
      "total_path: transaction.amount_in_cents "},
     true},
    {"{'orden':{'numero':'O1','estado':'nuevo','importe_total':10},'lineas':[{'numero':1}]}",
     {"id_path: orden.numero ", NULL, "status_path: orden.estado ", NULL,
      "total_path: orden.importe_total "},
     false},
    {"{'shop':{'purchase':{'ref':'A-17','state':'NEW'}},'at':'2023-04-15T10:00:00Z'}",
     {"id_path: shop.purchase.ref ", NULL, "status_path: shop.purchase.state "},
     false},
    {"{'order_number':'A-17','email':'a@b.c','status':'PAID','currency':'EUR','subtotal_cents':"
     "5000,"
     "'total_cents':5990,'created_at':'2023-04-15T10:00:00Z'}",
     {"id_path: order_number ", "# time_path", "status_path: status ", "customer_path: email ",
      "total_path: total_cents ", "currency_path: currency "},
     true},
    {"{'orderNo':'A-17','orderStatus':'VALID','priceTotalInPence':2400}",
     {"id_path: orderNo ", NULL, "status_path: orderStatus ", NULL,
      "total_path: priceTotalInPence "},
     true},
};

TEST(orders_of_other_shops_get_the_settings_that_fit)
{
    struct strbuf yaml = {0};

    for (size_t i = 0; i < sizeof(shapes) / sizeof(shapes[0]); i++) {
        char *value = strdup(shapes[i].value);

        for (char *p = value; *p; p++)
            *p = *p == '\'' ? '"' : *p;
        detect(NULL, value, strlen(value), &yaml);
        for (size_t k = 0; k < 6; k++)
            if (shapes[i].settings[k] && !strstr(yaml.data, shapes[i].settings[k]))
                fail_msg("no %s for %s in\n%s", shapes[i].settings[k], value, yaml.data);
        if (shapes[i].is_in_cents != (strstr(yaml.data, "  total_in_cents: true\n") != NULL))
            fail_msg("the unit is wrong for %s in\n%s", value, yaml.data);
        free(value);
    }
    strbuf_release(&yaml);
}

/* As when producers move from one format to another. The registry belongs to Avro only. */
TEST(records_that_the_proposal_does_not_fit_are_named)
{
    static const char json[] = "{\"id\":\"x\"}";
    static const char schema[] = "{\"type\":\"record\",\"name\":\"O\",\"fields\":["
                                 "{\"name\":\"id\",\"type\":\"string\"}]}";
    struct order_schema known = {.is_known = true, .kind = ORDER_AVRO, .head = 5};
    const struct message values[] = {
        {.value = json, .value_len = sizeof(json) - 1},
        {.value = "\0\0\0\0\7\2A", .value_len = 7, .schema = &known},
        {.value = "\0\0\0\0\7\2A", .value_len = 7},
    };
    struct strbuf yaml = {0};

    assert_int_equal(avro_schema_add(&known.avro, schema, sizeof(schema) - 1, NULL), 0);
    for (int avros = 1; avros <= 3; avros += 2) {
        struct order_detect *d = order_detect_new();

        for (int i = 0; i < 2 + avros + 1; i++)
            order_detect_add(d, &values[i < 2 ? 0 : i < 2 + avros ? 1 : 2]);
        strbuf_reset(&yaml);
        order_detect_report(d, NULL, (struct order_source){.topic = "shop"},
                            &(struct schema_settings){"http://r", "", "", ""}, &yaml, NULL);
        order_detect_free(d);
        assert_non_null(strstr(yaml.data, avros == 1
                                              ? "# 2 of them are JSON objects, 3 with an id\n"
                                                "# 1 of them are Avro records; with these"
                                              : "# 3 of them are Avro records, 5 with an id\n"
                                                "# 2 of them are JSON objects; with these"));
        assert_non_null(strstr(yaml.data, "# 1 of them are Avro or Protobuf"));
        assert_int_equal(strstr(yaml.data, "\n  registry_url: http://r\n") != NULL, avros == 3);
    }
    strbuf_release(&yaml);
    order_schema_release(&known);
}

/* Returns the report on events of four orders, each created and then paid. `make` writes them. */
static enum order_detect_result detect_events(int (*make)(char *json, size_t size, int order,
                                                          int event),
                                              struct strbuf *yaml)
{
    struct order_detect *d = order_detect_new();
    char json[256];

    for (int i = 0; i < 8; i++) {
        struct message v = {.value = json};

        v.value_len = (size_t)make(json, sizeof(json), i % 4, i / 4);
        order_detect_add(d, &v);
    }
    return report(d, yaml);
}

static int make_with_order_date(char *json, size_t size, int order, int event)
{
    return snprintf(json, size,
                    "{\"id\":%d,\"status\":\"%s\",\"timestamp\":\"2026-05-0%dT12:00:00Z\"}", order,
                    event ? "paid" : "created", order + 1);
}

static int make_with_event_date(char *json, size_t size, int order, int event)
{
    return snprintf(json, size, "{\"id\":%d,\"createdAt\":\"2026-05-0%dT12:0%d:00Z\"}", order,
                    order + 1, event);
}

TEST(a_time_that_all_events_of_an_order_share_is_not_theirs)
{
    struct strbuf yaml = {0};

    assert_int_equal(detect_events(make_with_order_date, &yaml), ORDER_DETECT_PROPOSAL);
    assert_non_null(
        strstr(yaml.data, "timestamp (2026-05-01T12:00:00Z) is when the order was created"));
    detect_events(make_with_event_date, &yaml);
    assert_non_null(strstr(yaml.data, "  time_path: createdAt "));
    strbuf_release(&yaml);
}

static int make_without_id(char *json, size_t size, int order, int event)
{
    return snprintf(json, size, "{\"folio\":\"F-%d\",\"state\":\"%s\",\"shop\":\"north\"}", order,
                    event ? "paid" : "created");
}

/* With such settings, all orders would be processed without an id. */
TEST(without_an_id_the_places_that_could_be_it_are_named)
{
    struct strbuf yaml = {0};

    assert_int_equal(detect_events(make_without_id, &yaml), ORDER_DETECT_NO_ID);
    assert_null(strstr(yaml.data, "\norder:"));
    assert_non_null(strstr(yaml.data, "\n# order:\n#   format: json\n"));
    assert_non_null(strstr(yaml.data,
                           "\n# no id was recognized; set order.format to json and "
                           "order.id_path to the path of the id, perhaps folio (F-0)\n"));
    strbuf_release(&yaml);
}

/* Returns the report on ten orders. Each has these events, whose # is its number and ' is ". */
static void detect_lives(const char *const *events, struct strbuf *yaml)
{
    struct order_detect *d = order_detect_new();

    for (int order = 0; order < 10; order++)
        for (const char *const *event = events; *event; event++) {
            char *json = strdup(*event);

            for (char *p = json; *p; p++)
                *p = *p == '\'' ? '"' : *p == '#' ? (char)('0' + order) : *p;
            order_detect_add(d, &(struct message){.value = json, .value_len = strlen(json)});
            free(json);
        }
    report(d, yaml);
}

TEST(the_events_of_an_order_show_its_id_and_its_status)
{
    static const struct {
        const char *events[5];
        const char *wanted[2];
    } cases[] = {
        /* the status that moves */
        {{"{'id':#,'status':'pending','fulfillment_status':'packed'}",
          "{'id':#,'status':'pending','fulfillment_status':'shipped'}"},
         {"status_path: fulfillment_status ",
          "other candidates for the status: status (pending; never changes)"}},
        {{"{'scope':'order/created','data':{'type':'order','id':#}}",
          "{'scope':'order/archived','data':{'type':'order','id':#}}"},
         {"status_path: scope "}},
        /* "updated" moves, but is no status */
        {{"{'op':'c','type':'order.created','after':{'id':#,'status':'new'}}",
          "{'op':'u','type':'order.updated','after':{'id':#,'status':'new'}}"},
         {"status_path: after.status "}},
        /* paid in one field, and shipped in another */
        {{"{'id':#,'financial_status':'pending','fulfillment_status':null}",
          "{'id':#,'financial_status':'paid','fulfillment_status':null}",
          "{'id':#,'financial_status':'paid','fulfillment_status':'fulfilled'}"},
         {"fulfillment_status, financial_status"}},
        {{"{'id':#,'status':'pending','payment_status':'awaiting','fulfillment_status':'not_"
          "fulfilled'}",
          "{'id':#,'status':'pending','payment_status':'captured','fulfillment_status':'not_"
          "fulfilled'}",
          "{'id':#,'status':'pending','payment_status':'captured','fulfillment_status':'shipped'}"},
         {"fulfillment_status, payment_status"}},
        /* a status that tells the whole life needs no second one */
        {{"{'id':#,'status':'paid'}", "{'id':#,'status':'shipped','parcel_status':'sent'}",
          "{'id':#,'status':'shipped','parcel_status':'near'}",
          "{'id':#,'status':'delivered','parcel_status':'near'}"},
         {"status_path: status "}},
        /* an id that all records have, but not that of the event */
        {{"{'id':#,'n':1}", "{'id':#,'order_number':1#}", "{'id':#,'order_number':1#,'n':2}",
          "{'id':#,'order_number':1#,'n':3}"},
         {"id_path: id ", "; another candidate is order_number"}},
        {{"{'id':'a#'}", "{'id':'b#','order_id':#}", "{'id':'c#','order_id':#}",
          "{'id':'d#','order_id':#}"},
         {"id_path: order_id "}},
    };
    struct strbuf yaml = {0};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        detect_lives(cases[i].events, &yaml);
        for (size_t k = 0; k < 2 && cases[i].wanted[k]; k++)
            if (!strstr(yaml.data, cases[i].wanted[k]))
                fail_msg("no %s in\n%s", cases[i].wanted[k], yaml.data);
    }
    strbuf_release(&yaml);
}

/* ---- other records ---- */

TEST(other_records_are_named)
{
    static const struct {
        const char *value;
        size_t len;
        const char *name;
    } cases[] = {
        {"\0\0\0\1\2\4abc", 9, "Avro or Protobuf with the id of a schema in a registry (258)"},
        {"\x1f\x8b\x08\0", 4, "compressed with gzip"},
        {"<order/>", 8, "XML"},
        {"[{},{}]", 7, "JSON arrays instead of single objects"},
        {"\xff\xfe{\0", 4, "text in UTF-16"},
        {"1;2;3", 5, "plain text, not JSON"},
        {"\1\2\3", 3, "binary, in an unknown format"},
        {"{\0}\0", 4, "binary, in an unknown format"}, /* UTF-16 without a mark */
    };
    struct strbuf yaml = {0};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_int_equal(detect(NULL, cases[i].value, cases[i].len, &yaml), ORDER_DETECT_PROPOSAL);
        assert_non_null(strstr(yaml.data, cases[i].name));
        assert_non_null(strstr(yaml.data, "\norder:\n  format: bytes\n"));
    }
    strbuf_release(&yaml);
}

TEST(orders_of_the_built_in_format_need_no_settings)
{
    static const char broken[] = "{\"order_id\":\"1\",\"sequence\":-1}";
    struct strbuf yaml = {0};

    assert_int_equal(detect(NULL, VALID_ORDER, sizeof(VALID_ORDER) - 1, &yaml),
                     ORDER_DETECT_BUILTIN);
    assert_null(strstr(yaml.data, "\norder:"));
    assert_int_equal(detect(NULL, broken, sizeof(broken) - 1, &yaml), ORDER_DETECT_BUILTIN);
    strbuf_release(&yaml);
}

TEST(without_values_nothing_is_proposed)
{
    struct strbuf yaml = {0};

    assert_int_equal(detect("k", NULL, 0, &yaml), ORDER_DETECT_NOTHING);
    assert_string_equal(
        yaml.data, "# The newest 10 records of the topic shop, 10 of them with a null value\n");
    strbuf_release(&yaml);
}

/* Whatever names and values the orders have, the proposal is YAML, and its paths lead to them. */
TEST(a_proposal_can_be_read_as_settings)
{
    static const struct {
        const char *value, *wanted, *unwanted;
    } cases[] = {
        {"{\"id\":1,\"customerId\":\"\\ufffe\\uffffC\"}", "for example ??C", "\xef\xbf"},
        {"{\"id\":1,\"status\\n\":\"new\"}", "no status was recognized", "\n  status_path"},
        {"{\"id\":1,\"status \":\"new\"}", "no status was recognized", "\n  status_path"},
        {"{\" id\":1}", "id_path: / id ", "id_path: \" id"},
        {"{\"$\":{\"orderId\":1}}", "id_path: \"/$/orderId\"", "$.orderId"},
    };
    struct strbuf yaml = {0};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        detect(NULL, cases[i].value, strlen(cases[i].value), &yaml);
        if (!strstr(yaml.data, cases[i].wanted) || strstr(yaml.data, cases[i].unwanted))
            fail_msg("%s gives\n%s", cases[i].value, yaml.data);
    }
    strbuf_release(&yaml);
}

/* Each number comes twice. The first key and the first customer begin with "de". */
static bool warns_of_shared_ids(const char *second_key, const char *second_customer)
{
    struct order_detect *d = order_detect_new();
    LOCAL_STRBUF yaml = {0};

    for (int i = 0; i < 20; i++) {
        LOCAL_STRBUF key = {0}, value = {0};

        strbuf_addf(&key, "%s-%d", i < 10 ? "de" : second_key, 1000 + i % 10);
        strbuf_addf(&value, "{\"orderId\":%d,\"at\":%d,\"customerId\":\"%s-%d\"}", 1000 + i % 10, i,
                    i < 10 ? "de" : second_customer, i % 10);
        order_detect_add(d, &(struct message){.key = key.data,
                                              .key_len = key.len,
                                              .value = value.data,
                                              .value_len = value.len});
    }
    report(d, &yaml);
    return strstr(yaml.data, "# Warning: 10 of them have the id of an earlier record") != NULL;
}

TEST(a_number_with_two_keys_and_two_customers_gets_a_warning)
{
    assert_true(warns_of_shared_ids("fr", "fr"));
    assert_false(warns_of_shared_ids("fr", "de"));
    assert_false(warns_of_shared_ids("de", "fr"));
}

TEST(a_time_that_is_whole_hours_away_from_its_record_gets_a_warning)
{
    static const char value[] = "{\"orderId\":7,\"occurredAt\":1700000000000}";
    static const struct {
        int64_t late_s;
        bool warns;
    } cases[] = {{5 * 3600 + 2, true}, {5 * 3600 + 600, false}, {2, false}, {48 * 3600, false}};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct message m = {.value = value,
                                  .value_len = strlen(value),
                                  .timestamp_ms = (1700000000 + cases[i].late_s) * 1000};
        struct order_detect *d = order_detect_new();
        LOCAL_STRBUF yaml = {0};

        order_detect_add(d, &m);
        report(d, &yaml);
        assert_int_equal(strstr(yaml.data, "time zone may be wrong") != NULL, cases[i].warns);
        assert_true(!cases[i].warns || strstr(yaml.data, "occurredAt is 5 hours earlier"));
    }
}

static bool proposes(const char *before_number, const char *after_number, const char *wanted)
{
    struct order_detect *d = order_detect_new();
    LOCAL_STRBUF yaml = {0};

    for (int i = 0; i < 20; i++) {
        LOCAL_STRBUF value = {0};

        strbuf_addf(&value, "%s%d%s", before_number, 100 + i, after_number);
        order_detect_add(d, &(struct message){.value = value.data, .value_len = value.len});
    }
    report(d, &yaml);
    return strstr(yaml.data, wanted) != NULL;
}

TEST(an_id_may_be_in_a_list_that_wraps_the_order_but_not_in_its_items)
{
    assert_true(proposes("{\"order_uid\":", "}", "\n  id_path: order_uid"));
    assert_true(proposes("{\"events\":[{\"orderId\":", "}]}", "\n  id_path: events"));
    assert_false(proposes("{\"items\":[{\"sale\":", "}]}", "\n  id_path: items"));
    assert_true(proposes("{\"entries\":[{\"order\":{\"id\":", "}}]}", "\n  id_path: entries"));
    assert_false(proposes("{\"goods\":[{\"status\":2,\"sale\":", "}]}", "\n  id_path: goods"));
    assert_false(proposes("{\"cart\":[{\"sale\":", "}]}", "\n  id_path: cart"));
}
