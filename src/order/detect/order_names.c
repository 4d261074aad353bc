#include <ctype.h>
#include <math.h>
#include <stdint.h>
#include <string.h>
#include <strings.h>

#include "base/list.h"
#include "base/strbuf.h"
#include "base/utf8.h"
#include "order/detect/order_detect.h"
#include "base/words.h"

/* The names that shops and other programs give to what order.id_path and its like look for. */

/* In an object whose name is not known, only a name that leaves little doubt counts. */
#define NESTED_MAX      2 /* such objects, one in the other */
#define NESTED_SCORE    75
#define NESTED_ID_SCORE 88 /* more than a bare "id" has */

/* Names from the best to the worst, separated by spaces. The first one has the score, each later
 * one a tenth less. They are as `simplify` leaves them: small letters and digits only. A table ends
 * with a zeroed row. */
struct rank {
    int score;
    const char *names;
};

/* An order. A name may also consist of such a word and another one: bestellnummer, idpedido. */
static const struct rank orders[] = {
    {16, "purchaseorder salesorder order orders purchase sale po bestellungs bestellung bestell "
         "auftrags auftrag bestelling bestel decommande commande depedido pedido ordine "
         "zamowienia zamowienie encomenda ordre orden compra comanda objednavky siparis tilaus"},
    {0},
};

/* An order is often in one or two of these. The score is for an id in it. */
static const struct rank envelopes[] = {
    {16, "orderdata neworder"},
    {10, "ordercreated orderupdated orderchanged orderplaced orderevent"},
    {4, "payload data after body content detail resource object entity new value record current "
        "fulldocument eventdata notificationitems 0 notificationrequestitem"},
    {0, "message"},
    {-10, "event"},
    {0},
};

/* Groups within an order. An id in one of them is not the order's. */
static const struct rank groups[] = {
    {-5, "orderheader attributes orderinfo"},
    {-10, "orderdetails ordersummary"},
    {-20, "header general"},
    {-45, "info details summary pricing totals meta metadata context amounts price prices payment "
          "dates timestamps cost billing eventmetadata pricesummary pricingsummary"},
    {0},
};

static const struct rank ids[] = {
    {100, "orderid orderid.value ordernumber orderno ordernr orderuuid orderguid orderuid "
          "amazonorderid "
          "salesorderid purchaseorderid orderidentifier salesordernumber purchaseordernumber "
          "orderref orderreference ordercode orderids.0"},
    {90, "incrementid aggregateid eventaggregateid salesorder ponumber belegnummer belegnr "
         "documentnumber "
         "belnr"},
    {80, "id id.oid id.value uuid guid changeeventheader.recordids.0"},
    {70, "orderkey receiptid merchantreference"},
    {60, "number clientorderid externalorderid bookingid reference entityid numero "
         "nummer numer referencia riferimento cislo"},
    {50, "ref nr nro no num transactionid code codigo codice basketid invoiceno"},
    {40, "externalid cartid checkoutid invoiceid"},
    {30, "subject"},
    {0},
};

/* The time of the event. Names with less than EVENT_TIME are also those of the order's creation. */
static const struct rank times[] = {
    {100, "eventtime eventtimestamp occurredat occurredon timestamp eventdate timestampms tsms "
          "emittedat"},
    {90, "time ts at sentat publishedat"},
    {80, "updatedat lastupdated lastupdatedate modifiedat datemodified lastmodifiedat updated "
         "updatedtimestamp lastmodifieddate modifiedon updateddate lastchange lastchangedatetime "
         "currentchange datemodifiedgmt lastupdatedtime updatetime"},
    {40, "ordertime ordertimestamp createdat orderedat orderplacedat createdatutc created "
         "creationdate datecreated createddate createdtime createdon placedat createtime "
         "orderdate purchasedate purchasedat submittedat datetime date receivedat invoicedate "
         "when bestelldatum datecommande fechapedido fecha datum data"},
    {0},
};

static const struct rank statuses[] = {
    {100,
     "orderstatus orderstate status newstatus currentstatus status.name status.code status.value "
     "status.current statemachinestate.technicalname statut estado estatus stato etat situacao "
     "tila durum stav"},
    {90, "state currentstate zustand stan toestand"},
    {70, "financialstatus displayfinancialstatus"},
    {60, "paymentstatus phase fulfillmentstatus deliverystatus stage"},
    {50, "eventtype eventname type event eventcode messagetype typeid"},
    {40, "action update"},
    {25, "result outcome decision verdict step milestone kind"},
    {0},
};

static const struct rank customers[] = {
    {100,
     "customerid customer.id customer.customerid customerinfo.customerid customerinfo.id customer "
     "customeruuid custid customernumber customerno customer.customernumber customer.number "
     "kundennummer kundennr kundenid kunde.id kunde.nummer kunde.nr kunde klantnummer klantid "
     "klant.id"},
    {90, "userid user.id customerref buyerid purchaserid buyer.id user shopperid shopper.id "
         "purchaser buyer clientid client.id idclient client.idclient client.numero idcustomer "
         "clienteid idcliente cliente.id "
         "cliente klientid klient.id"},
    {80, "memberid consumerid consumer.id client customeremail customer.email useremail "
         "customer.emailaddress accountid account.id user.email buyeremail buyer.email"},
    {70, "soldto soldtoparty buyerinfo.buyeremail email username customername customer.name "
         "buyername buyer.name buyer.username"},
    {60, "contactemail partyid receiptemail"},
    {0},
};

static const struct rank totals[] = {
    {100, "grandtotal ordertotal total totalamount totalprice grandtotal.amount grandtotal.value "
          "total.amount total.value totalamount.amount totalamount.value totalprice.amount "
          "totalprice.value ordertotal.amount ordertotal.value amounttotal total.gross "
          "total.gross.amount orderamount totalmoney.amount gesamtbetrag gesamtsumme gesamtpreis "
          "montanttotal totalttc importetotal montototal totale totaalbedrag valortotal"},
    {90, "totalvalue totalsum totalgross grosstotal totalgrossamount totalincltax totalinctax "
         "totalcost totalinclvat totalwithtax ordervalue amount amount.value amount.amount "
         "purchaseamount pricetotal betrag montant importe importo bedrag kwota bruttobetrag "
         "summebrutto montantttc importototale totaalprijs totaal belob belopp amountincludingvat "
         "tutar celkem"},
    {80, "totalpaid finalprice"},
    {70, "amountpaid currenttotalprice totalpriceset.shopmoney.amount totaldue totalnetamount"},
    {60, "sum gross price summe summa valor"},
    {50, "amountdue paymentdue dueamount paymentamount paymenttotal payableamount amountpayable "
         "amounttopay requestedamount amountrequested loanamount claimamount invoiceamount "
         "invoicetotal bookingamount transactionamount transferamount carttotal totalfare"},
    {45, "cost revenue subtotal"},
    {35, "subtotalprice"},
    {0},
};

static const struct rank currencies[] = {
    {100,
     "currency currencycode ordercurrencycode ordercurrency total.currency total.currencycode "
     "totalamount.currency totalamount.currencycode totalprice.currency totalprice.currencycode "
     "ordertotal.currency ordertotal.currencycode grandtotal.currency grandtotal.currencycode "
     "currency.code currencyiso currencyisocode totalmoney.currency total.gross.currency "
     "wahrung waehrung devise divisa moneda valuta moeda waluta mena curcy"},
    {90, "amount.currency amount.currencycode ccy curr currency.isocode purchasecurrency "
         "transactioncurrency totalprice.currencyiso"},
    {80, "currencyid"},
    {70, "totalpriceset.shopmoney.currencycode"},
    {60, "presentmentcurrency basecurrencycode"},
    {0},
};

/* What customers read in their confirmation. */
static const struct rank numbers[] = {
    {100, "ordernumber orderno ordernr ordernum ordercode orderreference orderref ordername "
          "incrementid displayid confirmationnumber confirmationcode"},
    {60, "number reference code nummer numero numer nr no ref publicid shortid friendlyid"},
    {0},
};

static const struct rank *const tables[ORDER_PATH_COUNT] = {
    [ORDER_PATH_ID] = ids,          [ORDER_PATH_TIME] = times,
    [ORDER_PATH_STATUS] = statuses, [ORDER_PATH_CUSTOMER] = customers,
    [ORDER_PATH_TOTAL] = totals,    [ORDER_PATH_CURRENCY] = currencies,
    [ORDER_PATH_NUMBER] = numbers,
};

/* Appends the small letters and digits of a name. Letters with an accent lose it. */
static void simplify(const char *name, size_t len, struct strbuf *out)
{
    for (size_t i = 0; i < len;) {
        uint32_t c = 0;
        size_t n = utf8_decode(name + i, len - i, &c);

        c = utf8_without_accent(utf8_lower(c));
        if (c < 0x80 && isalnum((int)c))
            strbuf_addc(out, (char)c);
        i += c == '~' ? 2 : n ? n : 1; /* "~1" is a slash */
    }
}

static bool find(const struct rank *table, const char *name, size_t name_len, double *score)
{
    for (; table->names; table++) {
        size_t len;

        *score = table->score;
        for (const char *p = table->names; *p; p += len + (p[len] == ' '), *score -= 0.1) {
            len = strcspn(p, " ");
            if (len == name_len && strncmp(p, name, len) == 0)
                return true;
        }
    }
    return false;
}

/* Finds a name that consists of a word for an order and a name of the table. */
static bool find_compound(const struct rank *table, const char *name, double *score)
{
    size_t name_len = strlen(name);
    size_t len;

    for (const char *p = orders[0].names; *p; p += len + (p[len] == ' ')) {
        len = strcspn(p, " ");
        if (len < name_len &&
            ((strncmp(name, p, len) == 0 && find(table, name + len, name_len - len, score)) ||
             (strncmp(name + name_len - len, p, len) == 0 &&
              find(table, name, name_len - len, score))))
            return true;
    }
    return false;
}

/* Puts the next word of a name into `word`, and returns what follows it; NULL at the end. Digits
 * are left out, so that orders2 and line1 have the words of the tables. */
static const char *next_word(const char *text, struct strbuf *word)
{
    const char *begin;
    size_t len;

    if (!words_next(&text, WORDS_NON_ASCII, &begin, &len))
        return NULL;
    strbuf_reset(word);
    simplify(begin, len, word);
    return text;
}

static bool is_order_word(const struct strbuf *word)
{
    static const struct rank plurals[] = {
        {1, "purchases sales bestellungen auftrage auftraege bestellingen commandes pedidos ordini "
            "zamowienia encomendas ordenes compras salesorders purchaseorders"},
        {0},
    };
    const char *text = strbuf_text(word);
    double score;

    return find(orders, text, word->len, &score) || find(plurals, text, word->len, &score);
}

bool order_names_has_order_word(const char *text)
{
    LOCAL_STRBUF word = {0};
    double score;

    while ((text = next_word(text, &word)))
        if (is_order_word(&word) || find_compound(ids, strbuf_text(&word), &score))
            return true;
    return false;
}

bool order_names_is_order_topic(const char *name)
{
    static const struct rank fillers[] = {
        {1, "v event events topic stream created placed new incoming raw json avro prod"}, {0}};
    LOCAL_STRBUF word = {0};
    bool is_order = false;
    double score;

    while ((name = next_word(name, &word)))
        if (!find(fillers, strbuf_text(&word), word.len, &score))
            is_order = is_order_word(&word);
    return is_order;
}

/* shipmentStatus and reservation_state, but not address.state. */
static bool ends_like_status(const struct strbuf *name)
{
    const char *text = strbuf_text(name);

    return (name->len > 6 && strcmp(text + name->len - 6, "status") == 0 &&
            !strstr(text, "http")) ||
           (name->len > 5 && strcmp(text + name->len - 5, "state") == 0 && !strchr(text, '.') &&
            !strstr(text, "ing") && !strstr(text, "address"));
}

/* Frameworks put their own name first: X-Event-Type, axon-message-type. */
static bool ends_like_type(const struct strbuf *name)
{
    return strstr(strbuf_text(name), "eventtype") || strstr(strbuf_text(name), "eventname") ||
           strstr(strbuf_text(name), "messagetype");
}

bool order_names_is_cents(const char *pointer)
{
    const char *last = strrchr(pointer, '/');

    return (strcasestr(last, "cent") && !strcasestr(last, "percent")) ||
           strcasestr(last, "minor") || strcasestr(last, "pence") ||
           strcasestr(pointer, "money/amount");
}

/* Cuts the words off that only say the unit: totalCents, amountInMinorUnits, centAmount. */
static void cut_unit(struct strbuf *name)
{
    static const char *const units[] = {"incents",    "cents", "cent",    "inminorunits",
                                        "minorunits", "minor", "inpence", "pence"};

    for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++) {
        char *at = strstr(strbuf_text(name), units[i]);
        size_t len = strlen(units[i]);

        if (at && name->len > len) {
            memmove(at, at + len, strlen(at + len) + 1);
            strbuf_cut(name, name->len - len - (at > name->data && at[-1] == '.' && !*at));
        }
    }
}

double order_names_score(enum order_path path, const char *pointer)
{
    bool is_header = order_path_is_header(pointer);
    LOCAL_STRBUF rest = {0};
    LOCAL_STRBUF name = {0};
    const char *last;
    double more = is_header ? -5 : 0;
    double score;

    if (*pointer != '/' || !tables[path])
        return 0;
    if (order_path_is_in_key(pointer)) {
        pointer += strlen("/" ORDER_PATH_KEY);
        more = -5;
    }
    if (is_header) /* also one of CloudEvents: ce_type */
        pointer += strncmp(pointer + 8, "ce_", 3) == 0 ? 10 : 7;
    do {
        size_t len = strcspn(++pointer, "/");
        bool is_last = pointer[len] == '\0';

        strbuf_reset(&name);
        simplify(pointer, len, &name);
        if (!is_last && find(orders, strbuf_text(&name), name.len, &score)) {
            more += path == ORDER_PATH_ID ? 16 : 2;
            strbuf_reset(&rest); /* whatever it is in */
        } else if (!is_last && rest.len == 0 &&
                   find(envelopes, strbuf_text(&name), name.len, &score))
            more += path == ORDER_PATH_ID ? score : 2;
        else if (!is_last && find(groups, strbuf_text(&name), name.len, &score))
            more += path == ORDER_PATH_ID ? score : -6;
        else
            strbuf_addf(&rest, "%s%s", rest.len > 0 ? "." : "", strbuf_text(&name));
        pointer += len;
    } while (*pointer == '/');
    if (path == ORDER_PATH_TOTAL)
        cut_unit(&rest);
    last = strrchr(strbuf_text(&rest), '.');
    last = last ? last + 1 : strbuf_text(&rest);
    if (find(tables[path], strbuf_text(&rest), rest.len, &score))
        return is_header && strcmp(last, "id") == 0 ? 0 : fmax(score + more, 1); /* the event's */
    if (path == ORDER_PATH_CUSTOMER
            ? strncmp(strbuf_text(&rest), "order", 5) == 0 &&
                  find(customers, rest.data + 5, rest.len - 5, &score)
            : path != ORDER_PATH_TIME && find_compound(tables[path], last, &score))
        return score + 38 + more;
    if (path == ORDER_PATH_STATUS && is_header && ends_like_type(&rest))
        return 40;
    if (path == ORDER_PATH_STATUS && !is_header && ends_like_status(&rest))
        return 28;
    return path == ORDER_PATH_ID && find(orders, last, strlen(last), &score) ? 55 + more : 0;
}

/* True for a name such as lineItems or shipping_address: what is in there is about a part of the
 * order, about somebody else, or about an earlier time. */
static bool names_a_part(const char *name, size_t len)
{
    static const char parts[] =
        "item, items, line, lines, lineitems, position, positions, product, products, article, "
        "articles, variant, sku, entries, tax, taxes, vat, discount, discounts, coupon, coupons, "
        "promotion, promotions, fee, fees, tip, shipping, delivery, shipment, shipments, "
        "fulfillments, refund, refunds, return, returns, breakdown, adjustments, gift, address, "
        "customer, buyer, user, seller, merchant, store, shop, before, previous, old, source, "
        "parent, original, related, page, pagination";
    LOCAL_STRBUF step = {0}, word = {0};

    strbuf_add(&step, name, len);
    for (const char *rest = strbuf_text(&step); (rest = next_word(rest, &word));)
        if (list_has(parts, strbuf_text(&word)))
            return true;
    return false;
}

static bool names_an_envelope(const char *name, size_t len)
{
    LOCAL_STRBUF simple = {0};
    double score;

    simplify(name, len, &simple);
    return is_order_word(&simple) || find(envelopes, strbuf_text(&simple), simple.len, &score);
}

bool order_names_is_list_of_orders(const char *name, size_t len)
{
    return names_an_envelope(name, len) || (len >= 3 && strncasecmp(name + len - 3, "ids", 3) == 0);
}

static bool names_the_customer(const char *name, size_t len)
{
    LOCAL_STRBUF simple = {0};
    double score;

    simplify(name, len, &simple);
    return find(customers, strbuf_text(&simple), simple.len, &score);
}

double order_names_score_nested(enum order_path path, const char *pointer)
{
    int levels = 0;

    if (*pointer != '/' || path == ORDER_PATH_STATUS) /* any name that ends in status has a score */
        return 0;
    for (const char *next; (next = strchr(pointer + 1, '/')); pointer = next) {
        size_t len = (size_t)(next - pointer - 1);
        double score;

        if (names_an_envelope(pointer + 1, len))
            continue;
        if (++levels > NESTED_MAX ||
            (names_a_part(pointer + 1, len) &&
             !(path == ORDER_PATH_CUSTOMER && names_the_customer(pointer + 1, len))))
            return 0;
        score = order_names_score(path, next);
        if (path == ORDER_PATH_ID
                ? order_names_score(path, strrchr(next, '/')) >= NESTED_ID_SCORE && score > 0
                : score >= NESTED_SCORE)
            return score - (path == ORDER_PATH_ID ? 5 : 45) - 5 * levels;
    }
    return 0;
}

bool order_names_is_in_part(const char *pointer)
{
    for (const char *next; *pointer && (next = strchr(pointer + 1, '/')); pointer = next)
        if (names_a_part(pointer + 1, (size_t)(next - pointer - 1)))
            return true;
    return false;
}

bool order_names_is_in_list(const char *pointer)
{
    for (const char *next; *pointer && (next = strchr(pointer + 1, '/')); pointer = next)
        if (strncmp(next, "/0/", 3) == 0 &&
            !names_an_envelope(pointer + 1, (size_t)(next - pointer - 1)))
            return true;
    return false;
}

bool order_names_is_in_envelope(const char *pointer)
{
    const char *last = strrchr(pointer, '/');
    const char *before = last ? memrchr(pointer, '/', (size_t)(last - pointer)) : NULL;

    return before && names_an_envelope(before + 1, (size_t)(last - before - 1));
}
