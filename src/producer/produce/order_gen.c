#include "producer/produce/order_gen.h"

#include <endian.h>
#include <string.h>

#include "base/rfc3339.h"
#include "base/rng.h"
#include "order/order.h"

#define MAX_ITEMS   5
#define COUNT(list) (sizeof(list) / sizeof((list)[0]))

/* ---- The catalogue ---- */

/* Invented countries, customers and products. Prices are in euro cents, for a country's rate. */

struct country {
    const char *currency;
    int64_t rate;                  /* price of one euro, in hundredths of the currency */
    int64_t coin;                  /* smallest coin, in hundredths of the currency */
    int64_t tax;                   /* in hundredths of a percent */
    int64_t shipping;              /* in euro cents */
    const char *const *warehouses; /* NULL-terminated */
    const char *const *payments;   /* NULL-terminated */
    const char *phone;             /* the code of the country */
};

struct customer {
    const char *name;
    const char *email; /* without @: of post.example */
    const char *phone; /* after the code of the country */
    const char *address;
    size_t country; /* index into countries */
};

struct product {
    const char *id;
    const char *name;
    int64_t price; /* in euro cents */
};

enum { DE, FR, ES, IT, PL, GB, US, BR, JP, IN, SE, CZ };

static const char *const central[] = {"LEJ-2 Leipzig", "HAJ-1 Hannover", "PRG-1 Praha", NULL};
static const char *const west[] = {"CDG-4 Roissy", "LYS-1 Lyon", "BCN-3 El Prat", NULL};
static const char *const south[] = {"MXP-5 Castel San Giovanni", "BCN-3 El Prat", NULL};
static const char *const north[] = {"ARN-1 Eskilstuna", "HAM-2 Hamburg", NULL};
static const char *const britain[] = {"BHX-4 Coventry", "MAN-1 Manchester", NULL};
static const char *const america[] = {"EWR-9 Carteret", "ONT-2 San Bernardino", "DFW-7 Fort Worth",
                                      NULL};
static const char *const brazil[] = {"GRU-5 Cajamar", NULL};
static const char *const japan[] = {"NRT-2 Ichikawa", "KIX-1 Sakai", NULL};
static const char *const india[] = {"BOM-7 Bhiwandi", "BLR-4 Hoskote", NULL};

static const char *const euro_payments[] = {"credit_card", "sepa_debit", "paypal", "klarna", NULL};
static const char *const card_payments[] = {"credit_card", "debit_card", "paypal", "apple_pay",
                                            NULL};
static const char *const brazilian_payments[] = {"pix", "boleto", "credit_card", NULL};
static const char *const polish_payments[] = {"blik", "credit_card", "bank_transfer", NULL};
static const char *const japanese_payments[] = {"credit_card", "konbini", "bank_transfer", NULL};
static const char *const indian_payments[] = {"upi", "debit_card", "cash_on_delivery", NULL};

static const struct country countries[] = {
    [DE] = {"EUR", 100, 1, 1900, 495, central, euro_payments, "+49 "},
    [FR] = {"EUR", 100, 1, 2000, 590, west, euro_payments, "+33 "},
    [ES] = {"EUR", 100, 1, 2100, 450, west, euro_payments, "+34 "},
    [IT] = {"EUR", 100, 1, 2200, 550, south, euro_payments, "+39 "},
    [PL] = {"PLN", 427, 1, 2300, 350, central, polish_payments, "+48 "},
    [GB] = {"GBP", 86, 1, 2000, 480, britain, card_payments, "+44 "},
    [US] = {"USD", 109, 1, 825, 799, america, card_payments, "+1 "},
    [BR] = {"BRL", 612, 1, 1700, 900, brazil, brazilian_payments, "+55 "},
    [JP] = {"JPY", 16300, 100, 1000, 610, japan, japanese_payments, "+81 "},
    [IN] = {"INR", 9120, 1, 1800, 240, india, indian_payments, "+91 "},
    [SE] = {"SEK", 1134, 1, 2500, 520, north, card_payments, "+46 "},
    [CZ] = {"CZK", 2520, 1, 2100, 390, central, card_payments, "+420 "},
};

static const struct customer customers[] = {
    {"Anna Schäfer", "anna.schaefer", "30 5550101", "Gartenstraße 12, 10115 Berlin", DE},
    {"Jörg Müller", "j.mueller", "89 5550144", "Lindwurmstraße 88, 80337 München", DE},
    {"Mehmet Yıldız", "mehmet.yildiz", "221 5550178", "Venloer Straße 301, 50823 Köln", DE},
    {"Katharina Groß", "katharina.gross", "351 5550123", "Königsbrücker Straße 40, 01099 Dresden",
     DE},
    {"Lena Weiß", "lena@weiss-design.example", "40 5550190", "Große Elbstraße 145, 22767 Hamburg",
     DE},
    {"Émile Lefèvre", "emile.lefevre", "1 55 50 01 12", "18 rue de la Forêt, 75011 Paris", FR},
    {"Chloé Dubois", "chloe.dubois", "4 55 50 01 87", "7 quai Saint-Antoine, 69002 Lyon", FR},
    {"François Noël", "f.noel", "5 55 50 01 34", "22 allée Jean-Jaurès, 31000 Toulouse", FR},
    {"Amélie Rousseau", "amelie.rousseau", "2 55 50 01 66", "3 place Graslin, 44000 Nantes", FR},
    {"Íñigo Núñez", "inigo.nunez", "943 555 012", "Calle Urbieta 21, 20006 San Sebastián", ES},
    {"María José Ibáñez", "mj.ibanez", "963 555 078", "Avenida del Puerto 116, 46023 Valencia", ES},
    {"Lucía Peña", "lucia.pena", "954 555 031", "Calle Feria 59, 41003 Sevilla", ES},
    {"Jordi Güell", "jordi.guell", "932 555 099", "Carrer de Còrsega 303, 08008 Barcelona", ES},
    {"Niccolò Rossi", "niccolo.rossi", "055 555 0142", "Via dei Serragli 101, 50124 Firenze", IT},
    {"Giulia Bianchi", "giulia.bianchi", "02 5550 117", "Corso Buenos Aires 33, 20124 Milano", IT},
    {"Salvatore D'Amico", "s.damico", "091 555 0163", "Via Maqueda 217, 90133 Palermo", IT},
    {"Łukasz Wójcik", "lukasz.wojcik", "22 555 01 27", "ul. Żelazna 54, 00-852 Warszawa", PL},
    {"Małgorzata Dąbrowska", "m.dabrowska", "12 555 01 93", "ul. Długa 17, 31-147 Kraków", PL},
    {"Paweł Kamiński", "pawel.kaminski", "71 555 01 48", "ul. Świdnicka 8, 50-067 Wrocław", PL},
    {"Olivia Hughes", "olivia.hughes", "20 7946 0112", "14 Camden Passage, London N1 8EA", GB},
    {"Callum MacLeod", "callum.macleod", "131 496 0155", "27 Leith Walk, Edinburgh EH6 8LN", GB},
    {"Priya Chatterjee", "priya.c", "121 496 0133", "5 Harborne Road, Birmingham B15 3AA", GB},
    {"Seán O'Brien", "sean.obrien", "28 9649 6017", "61 Botanic Avenue, Belfast BT7 1JL", GB},
    {"Emily Carter", "emily.carter@example.com", "206 555 0118",
     "4120 Fremont Ave N, Seattle, WA 98103", US},
    {"James Washington", "jwashington@example.com", "404 555 0176",
     "885 Edgewood Ave NE, Atlanta, GA 30307", US},
    {"Sofía Ramírez", "sofia.ramirez@example.com", "512 555 0139",
     "2301 E Cesar Chavez St, Austin, TX 78702", US},
    {"Nguyễn Minh Anh", "minhanh.nguyen@example.com", "408 555 0182",
     "1655 Berryessa Rd, San Jose, CA 95133", US},
    {"Robert \"Bob\" Kowalski", "bob.kowalski@example.com", "312 555 0147",
     "3001 N Milwaukee Ave, Chicago, IL 60618", US},
    {"Zoë Goldberg", "zoe@goldberg.example", "718 555 0161", "245 Bedford Ave, Brooklyn, NY 11211",
     US},
    {"João Magalhães", "joao.magalhaes", "11 95550-1123",
     "Rua Augusta 1524, São Paulo - SP, 01304-001", BR},
    {"Luísa Araújo", "luisa.araujo", "21 95550-1187",
     "Rua das Laranjeiras 210, Rio de Janeiro - RJ", BR},
    {"Antônio Conceição", "antonio.conceicao", "71 95550-1156",
     "Ladeira da Barra 402, Salvador - BA", BR},
    {"佐藤 陽菜", "hina.sato", "3 5550 0112", "東京都世田谷区北沢2-24-5", JP},
    {"田中 健太", "kenta.tanaka", "6 5550 0145", "大阪府大阪市北区中崎西4-1-8", JP},
    {"鈴木 さくら", "sakura.suzuki", "75 5550 0178", "京都府京都市左京区吉田本町36", JP},
    {"अदिति शर्मा", "aditi.sharma", "98555 50112", "14 MG Road, Indiranagar, Bengaluru 560038", IN},
    {"Arjun Patel", "arjun.patel", "98555 50187", "B-7 Satellite Road, Ahmedabad 380015", IN},
    {"தமிழ்செல்வி முருகன்", "tamilselvi.m", "98555 50134",
     "22 Pondy Bazaar, T. Nagar, "
     "Chennai 600017",
     IN},
    {"Åsa Lindström", "asa.lindstrom", "8 555 011 24", "Götgatan 78, 118 30 Stockholm", SE},
    {"Björn Östberg", "bjorn.ostberg", "31 555 011 67", "Linnégatan 21, 413 04 Göteborg", SE},
    {"Märta Sjöberg", "marta.sjoberg", "40 555 011 92", "Södra Förstadsgatan 40, 211 43 Malmö", SE},
    {"Jiří Dvořák", "jiri.dvorak", "255 501 12", "Veverkova 11, 170 00 Praha 7", CZ},
    {"Tereza Šťastná", "tereza.stastna", "255 501 87", "Údolní 33, 602 00 Brno", CZ},
    {"Олександр Шевченко", "o.shevchenko", "255 501 45", "Nádražní 164, 702 00 Ostrava", CZ},
};

static const struct product products[] = {
    {"SKU-10012", "Wireless Ergonomic Mouse", 3490},
    {"SKU-10027", "Mechanical Keyboard, Brown Switches", 8990},
    {"SKU-10031", "27\" QHD Monitor", 26900},
    {"SKU-10044", "USB-C Docking Station", 12950},
    {"SKU-10058", "Noise Cancelling Headphones", 19900},
    {"SKU-10063", "Full HD Webcam", 5995},
    {"SKU-10079", "Laptop Stand, Aluminium", 3299},
    {"SKU-10085", "1 TB Portable SSD", 8999},
    {"SKU-10096", "65 W GaN Charger", 4495},
    {"SKU-20011", "Espresso Beans, 1 kg", 1850},
    {"SKU-20024", "Pour Over Coffee Set", 4290},
    {"SKU-20038", "Burr Coffee Grinder", 7490},
    {"SKU-20045", "Stainless Steel Water Bottle", 2195},
    {"SKU-20052", "Cast Iron Skillet 26 cm", 3890},
    {"SKU-20067", "Chef's Knife 20 cm", 6950},
    {"SKU-20073", "Sencha Green Tea, 200 g", 1290},
    {"SKU-30016", "Trail Running Shoes", 11900},
    {"SKU-30023", "Yoga Mat, Natural Rubber", 5490},
    {"SKU-30039", "Cycling Helmet", 7995},
    {"SKU-30041", "Merino Base Layer", 6490},
    {"SKU-30056", "Insulated Rain Jacket", 15990},
    {"SKU-30068", "Climbing Rope 60 m", 14950},
    {"SKU-30074", "Headlamp 400 lm", 4999},
    {"SKU-40013", "Desk Lamp, Dimmable", 4590},
    {"SKU-40029", "Office Chair, Mesh Back", 24900},
    {"SKU-40032", "Standing Desk Frame", 34900},
    {"SKU-40047", "Bookshelf, Oak", 17900},
    {"SKU-40055", "Linen Bedding Set", 12900},
    {"SKU-40061", "Wool Blanket", 8450},
    {"SKU-50018", "Fountain Pen, Fine Nib", 3650},
    {"SKU-50022", "Dotted Notebook A5", 1495},
    {"SKU-50036", "Watercolour Set, 24 Pans", 2990},
    {"SKU-50049", "Board Game \"Harbour\"", 3999},
    {"SKU-50053", "Building Bricks, 800 Pieces", 5999},
    {"SKU-50064", "Acoustic Guitar Strings", 1199},
    {"SKU-60017", "Solar Power Bank 20 Ah", 4990},
    {"SKU-60021", "Bike Repair Stand", 8995},
    {"SKU-60035", "Cordless Drill 18 V", 11950},
    {"SKU-60042", "LED Bulbs E27, Pack of 6", 1799},
    {"SKU-60059", "Smart Thermostat", 17950},
};

static const char *const notes[] = {
    "Leave at the front door, please.",
    "Ring twice, the bell is quiet.",
    "Deliver to the neighbour on the 2nd floor.",
    "Gift: no invoice in the parcel.",
    "Call before delivery.",
    "Bitte beim Nachbarn abgeben (Müller, EG).",
    "Sonner à l'interphone nº 4.",
    "不在時は宅配ボックスへお願いします。",
    NULL,
};

/* ---- Orders ---- */

/* An order and the memory that it points to. */
struct draft {
    struct order order;
    struct order_item items[MAX_ITEMS];
    char customer_id[16];
    char email[40];
    char phone[24];
};

static size_t pick(struct rng *rng, size_t count)
{
    return (size_t)rng_range(rng, 0, (int64_t)count - 1);
}

/* A random UUID: version 4, variant 10 (RFC 9562, 5.4). */
static void make_uuid(struct rng *rng, char out[UUID_SIZE])
{
    uint64_t high = (rng_next(rng) & ~UINT64_C(0xf000)) | UINT64_C(0x4000);
    uint64_t low = (rng_next(rng) & ~(UINT64_C(3) << 62)) | UINT64_C(2) << 62;

    uuid_text((uint64_t[]){htobe64(high), htobe64(low)}, out);
}

/* Returns value / divisor, rounded to the smallest coin of the country. */
static int64_t round_to_coins(const struct country *c, int64_t value, int64_t divisor)
{
    divisor *= c->coin;
    return (value + divisor / 2) / divisor * c->coin;
}

static int64_t in_currency_of(const struct country *c, int64_t euro_cents)
{
    return round_to_coins(c, euro_cents * c->rate, 100);
}

/* Steps through the list of products from a random start, so that no product comes twice. Small
 * orders are more common than large ones. */
static void make_items(struct draft *d, const struct country *c, struct rng *rng)
{
    static const unsigned char counts[] = {1, 1, 1, 1, 1, 2, 2, 2, 2, 3, 3, 3, 4, 4, 5};
    static const unsigned char quantities[] = {1, 1, 1, 1, 1, 1, 2, 2, 3, 4, 6, 12};
    size_t at = pick(rng, COUNT(products));
    size_t step = 1 + pick(rng, 7);

    d->order.items = d->items;
    d->order.item_count = counts[pick(rng, sizeof(counts))];
    for (size_t i = 0; i < d->order.item_count; i++) {
        const struct product *p = &products[(at + i * step) % COUNT(products)];
        struct order_item *it = &d->items[i];

        *it = (struct order_item){.item_id = p->id,
                                  .item_name = p->name,
                                  .quantity = quantities[pick(rng, sizeof(quantities))],
                                  .unit_price = in_currency_of(c, p->price),
                                  .has_quantity = true,
                                  .has_unit_price = true,
                                  .has_total_price = true};
        it->total_price = it->quantity * it->unit_price;
        d->order.subtotal += it->total_price;
    }
}

static void make_inventory(struct draft *d, const struct country *c, struct rng *rng)
{
    const struct order_item *it = &d->items[0];
    int64_t available = rng_range(rng, 0, 9) ? it->quantity + rng_range(rng, 0, 400) : 0;

    d->order.has_inventory = true;
    d->order.inventory = (struct order_inventory){.item_id = it->item_id,
                                                  .item_name = it->item_name,
                                                  .available_qty = available,
                                                  .reserved_qty = it->quantity,
                                                  .unit_price = it->unit_price,
                                                  .in_stock = available > 0,
                                                  .warehouse = rng_pick(rng, c->warehouses)};
}

/* The i-th customer has the same data in every order, including id and loyalty level. */
static void make_customer(struct draft *d, size_t i)
{
    static const char *const loyalty_levels[] = {"bronze", "silver", "gold", "platinum"};
    const struct customer *who = &customers[i];

    strcpy(d->customer_id, "CUST-00000");
    for (size_t number = 10007 + i * 131, at = 9; number > 0; number /= 10)
        d->customer_id[at--] = (char)('0' + number % 10);
    stpcpy(stpcpy(d->phone, countries[who->country].phone), who->phone);
    stpcpy(stpcpy(d->email, who->email), strchr(who->email, '@') ? "" : "@post.example");
    d->order.customer = (struct order_customer){.customer_id = d->customer_id,
                                                .name = who->name,
                                                .email = d->email,
                                                .phone = d->phone,
                                                .address = who->address,
                                                .loyalty_level = loyalty_levels[i * 7 / 3 % 4]};
}

/* ---- The life of an order ---- */

struct step {
    const char *status;
    const char *event;
    int64_t after; /* rounds since the order began */
};

/* One order begins in each round. It takes each later step `after` rounds later, or up to two more:
 * orders wait for different times. No step can come before the one above it. */
static const struct step steps[] = {
    {"created", "order.created", 0},      {"paid", "order.paid", 1},
    {"packed", "order.packed", 4},        {"shipped", "order.shipped", 8},
    {"delivered", "order.delivered", 14},
};
static const struct step cancelled = {"cancelled", "order.cancelled", 0};
static const struct step pending = {"pending", "order.created", 0}; /* without a life cycle */

enum {
    DELAYS = 3,
    STUCK_EVERY = 25,
    STUCK_FIRST = 8, /* soon enough to be seen within minutes */
    CANCELLED_OF = 50,
};

static uint64_t luck(const struct order_gen *g, int64_t number, size_t step)
{
    return rng_mix(rng_mix(g->seed) ^ ((uint64_t)number * COUNT(steps) + step));
}

/* What happens to the order at step `i`; NULL if it has ended or is stuck, as some are for ever. */
static const struct step *step_of(const struct order_gen *g, int64_t number, size_t i)
{
    bool is_stuck = number % STUCK_EVERY == STUCK_FIRST;
    size_t end = is_stuck ? 2 + (size_t)number % 2 : 1 + luck(g, number, 0) % CANCELLED_OF;

    if (i < end)
        return &steps[i];
    return i == end && !is_stuck ? &cancelled : NULL;
}

/* Finds the next event, and sets `sequence` to the number of its order. */
static const struct step *next_step(struct order_gen *g)
{
    const struct step *step = NULL;

    while (!step) {
        int64_t turn = g->turn++;
        int64_t delay = turn % DELAYS;
        size_t i = (size_t)(turn / DELAYS) % COUNT(steps);
        int64_t round = turn / DELAYS / (int64_t)COUNT(steps);

        g->sequence = round + 1 - steps[i].after - delay;
        if (g->sequence > 0 && delay == (i ? (int64_t)(luck(g, g->sequence, i) % DELAYS) : 0))
            step = step_of(g, g->sequence, i);
    }
    return step;
}

/* ---- Messages ---- */

static void make_order(struct draft *d, struct order_gen *g, const struct step *step,
                       int64_t now_ms, struct rng *rng)
{
    size_t who = pick(rng, COUNT(customers));
    const struct country *c = &countries[customers[who].country];
    struct order *o = &d->order;

    *o = (struct order){.order_id = g->order_id,
                        .sequence = g->sequence,
                        .has_sequence = true,
                        .status = step->status,
                        .currency = c->currency,
                        .metadata = {.timestamp = rfc3339_text(&g->timestamp, now_ms),
                                     .timestamp_ms = now_ms,
                                     .version = "1.0",
                                     .event_type = step->event,
                                     .source = "producer-service",
                                     .correlation_id = g->correlation_id}};
    make_uuid(rng, g->order_id);
    make_uuid(rng, g->correlation_id);
    make_customer(d, who);
    make_items(d, c, rng);
    make_inventory(d, c, rng);
    o->has_subtotal = o->has_tax = o->has_shipping_fee = o->has_total = true;
    o->tax = round_to_coins(c, o->subtotal * c->tax, 10000);
    if (o->subtotal < in_currency_of(c, 25000)) /* it is free for large orders */
        o->shipping_fee = in_currency_of(c, c->shipping);
    o->total = o->subtotal + o->tax + o->shipping_fee;
    o->payment_method = rng_pick(rng, c->payments);
    if (rng_range(rng, 0, 9) < 3)
        o->delivery_notes = rng_pick(rng, notes);
}

enum produce_next order_gen_next(void *gen, int64_t now_ms, struct produce_item *item, struct err *)
{
    struct order_gen *g = gen;
    const struct step *step = &pending;
    struct draft d;
    struct rng rng;

    if (g->has_life_cycle)
        step = next_step(g);
    else
        g->sequence++;
    rng_seed(&rng, rng_mix(g->seed) ^ (uint64_t)g->sequence);
    make_order(&d, g, step, now_ms, &rng);
    if (g->has_life_cycle) /* else all events of an order would be broken, or none */
        rng_seed(&rng, luck(g, g->turn, 0));
    g->corruptor = g->invalid_rate > 0 && rng_unit(&rng) < g->invalid_rate
                       ? &order_corruptors[pick(&rng, order_corruptor_count)]
                       : NULL;
    strbuf_reset(&g->value);
    order_encode_broken(&d.order, g->corruptor, &rng, &g->value);
    *item = (struct produce_item){.key = g->order_id,
                                  .key_len = UUID_SIZE - 1,
                                  .value = strbuf_text(&g->value),
                                  .value_len = g->value.len,
                                  .correlation_id = g->correlation_id,
                                  .event_type = step->event,
                                  .is_broken = g->corruptor != NULL,
                                  .timestamp_ms = now_ms};
    if (g->corruptor && g->corruptor->reason == RECORD_NULL_VALUE)
        item->value = NULL;
    return PRODUCE_ITEM;
}
