/* The lists of orders and of refusals. Refusals are few, so the table of filters judges each one.
 * For orders, each filter has a condition in SQL. Nothing that users have typed goes into the text
 * of a statement. That text does not grow with the number of values either, since SQLite limits the
 * number of terms. */

#include "history/store/ask/store_asker.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"
#include "order/status/status_words.h"
#include "record/filters/field_filter.h"
#include "record/filters/order_names.h"
#include "story/story_actions.h"
#include "history/store/tables/retrying_rows.h"
#include "history/summary/holdup.h"
#include "record/stored_words.h"

/* ---- statuses in SQL ---- */

static const struct status *step_of(const struct store *s, int64_t status)
{
    return statuses_at(&s->catalog->statuses, status);
}

static bool is_open(const struct store *s, int64_t status)
{
    return !step_of(s, status) || !step_of(s, status)->is_final;
}

static struct db_value status_name(void *self, const int64_t *status)
{
    const struct store *s = self;

    return DB_TEXT(order_summary_name(&s->asker->answers.orders, step_of(s, *status)));
}

static struct db_value status_is_open(void *self, const int64_t *status)
{
    return DB_INT(is_open(self, *status));
}

static struct db_value status_ending_name(void *self, const int64_t *status)
{
    return DB_TEXT(ending_name(status_ending(step_of(self, *status))));
}

/* Takes the columns that STANDING names. */
static struct db_value standing(void *self, const int64_t *columns)
{
    struct store *s = self;
    struct order_wait order = {step_of(s, columns[0]), columns[1], columns[2], columns[3]};

    return DB_INT(overdue_judge(&s->asker->answers.orders, store_row_of(s, columns[0]), &order,
                                s->asker->now_ms));
}

static void list_numbers(void *, const void *bytes, size_t len, struct db_cells *out)
{
    for (struct unpacker u = unpack_begin(bytes, len); unpack_has_more(&u);) {
        int64_t number = unpack_number(&u);

        db_add_row(out, DB_INT(number));
    }
}

/* ---- customers and fields in SQL ---- */

static bool is_wanted_customer(void *self, const char *customer)
{
    const struct wanted_names *wanted = self;

    return hash_table_find(&wanted->customers, customer, strlen(customer)) != NULL;
}

/* Writes the key of a field's value in `wanted_names`, and returns its length. */
static size_t key_of_field(const struct order_name *name, char key[1 + ORDER_ID_SIZE])
{
    key[0] = (char)name->kind;
    for (size_t i = 0; i < name->len; i++) {
        unsigned char c = (unsigned char)name->text[i];

        key[1 + i] = (char)(c < 0x80 ? utf8_lower(c) : c);
    }
    return 1 + name->len;
}

/* The rule of field_filter_passes, in a time that does not depend on the number of values. */
static bool has_wanted_fields(void *self, const char *names)
{
    const struct wanted_names *wanted = self;
    char key[1 + ORDER_ID_SIZE];
    unsigned found = 0;

    for (struct order_name name; order_names_next(&names, &name);) {
        unsigned field = (unsigned)(name.kind - NAME_FIELD);

        if (field >= FIELD_LIST_MAX || !(wanted->field_bits & 1U << field))
            continue;
        if (hash_table_find(&wanted->field_values, key, key_of_field(&name, key)))
            found |= 1U << field;
    }
    return found == wanted->field_bits;
}

static bool has_wanted_response(void *self, const char *error)
{
    return cause_response_is(error, ((const struct response *)self)->text);
}

void store_list_add_functions(struct store *s)
{
    struct db_function *f = s->asker->functions;
    struct wanted_names *wanted = &s->asker->wanted;

    *f++ = (struct db_function){"status_name", 1, status_name, .self = s};
    *f++ = (struct db_function){"status_is_open", 1, status_is_open, .self = s};
    *f++ = (struct db_function){"standing", 4, standing, .self = s};
    *f++ = (struct db_function){"status_ending", 1, status_ending_name, .self = s};
    *f++ = (struct db_function){"is_wanted_customer", 1, .test = is_wanted_customer, wanted};
    *f++ = (struct db_function){"has_wanted_fields", 1, .test = has_wanted_fields, wanted};
    *f++ = (struct db_function){"has_wanted_response", 1, .test = has_wanted_response,
                                &s->asker->wanted_response};
    for (size_t i = 0; i < sizeof(s->asker->functions) / sizeof(*s->asker->functions); i++)
        db_add_function(&s->db, &s->asker->functions[i]);
    db_add_table(&s->db, "numbers_in", "n INT", list_numbers, NULL);
}

/* ---- conditions ---- */

struct query {
    struct store *store;
    const struct list_spec *list;
    struct strbuf from; /* and the conditions */
    ARRAY(struct db_value) values;
    struct arena *arena;
    bool has_statuses;
    bool has_only_failed; /* statuses */
    bool lacks_incident;
};

static void add_numbers(struct query *q, const char *column, const struct strbuf *packed)
{
    strbuf_addf(&q->from, " AND %s IN (SELECT n FROM numbers_in(?))", column);
    *array_add(&q->values) =
        DB_BLOB(arena_strndup(q->arena, packed->data, packed->len), packed->len);
}

/* The name of a row of the summary means just that row. Otherwise any spelling will do. */
static void choose_statuses(struct store *s, const char *name, bool *is_chosen)
{
    size_t count = s->catalog->statuses.all.count + 1;
    char label[STATUS_SIZE];
    bool is_a_row = false;

    for (size_t i = 0; i < count; i++) {
        const struct status *step = step_of(s, (int64_t)i);

        if ((!step || step->step == step) && strcmp(store_row_of(s, (int64_t)i)->name, name) == 0)
            is_chosen[i] = is_a_row = true;
    }
    status_label(name, strlen(name), label);
    for (size_t i = 0; !is_a_row && i < count; i++) {
        const struct status *step = step_of(s, (int64_t)i);

        is_chosen[i] |= (step && step->key == status_key(label)) ||
                        status_is_same(store_row_of(s, (int64_t)i)->label, label);
    }
}

/* Three filters choose among the statuses, and the index is used best by one list of them. */
static void add_statuses(struct query *q, const struct selection *s)
{
    size_t count = q->store->catalog->statuses.all.count + 1;
    bool only_open = selection_uses(s, SELECT_OPEN) || selection_uses(s, SELECT_OVERDUE);
    bool *is_chosen;

    if (q->has_statuses)
        return;
    q->has_statuses = q->has_only_failed = true;
    is_chosen = memset(arena_alloc(q->arena, count), !selection_uses(s, SELECT_STATUS), count);
    ARRAY_EACH (name, &s->values[SELECT_STATUS])
        choose_statuses(q->store, *name, is_chosen);
    strbuf_adds(&q->from, " AND o.status IN (-1");
    for (size_t i = 0; i < count; i++) {
        if (!is_chosen[i])
            continue;
        q->has_only_failed &= status_ending(step_of(q->store, (int64_t)i)) == ENDING_FAILED;
        if (!only_open || is_open(q->store, (int64_t)i))
            strbuf_addf(&q->from, ", %zu", i);
    }
    strbuf_addc(&q->from, ')');
    if (selection_uses(s, SELECT_OVERDUE))
        strbuf_adds(&q->from, " AND " IS_OVERDUE);
}

static void add_waiting(struct query *q, const struct selection *s)
{
    LOCAL_STRBUF orders = {0};

    ARRAY_EACH (service, &s->values[SELECT_WAITS_FOR])
        store_services_pack_waiting(q->store, *service, &orders);
    add_numbers(q, "o.n", &orders);
}

static void add_incidents(struct query *q, const struct selection *s)
{
    LOCAL_STRBUF orders = {0};

    ARRAY_EACH (id, &s->values[SELECT_INCIDENT])
        q->lacks_incident |= !store_incidents_pack_orders(q->store, *id, &orders);
    add_numbers(q, "o.n", &orders);
}

static void add_ids(struct query *q, const struct selection *s)
{
    LOCAL_STRBUF orders = {0};

    ARRAY_EACH (id, &s->values[SELECT_ORDER]) {
        char key[ORDER_ID_SIZE];
        struct db_rows rows;

        fact_key_of(key, *id);
        rows = db_select(&q->store->db, ORDERS_OF_ID, DB_INT(store_ids_find(q->store, key)));
        while (db_next(&rows)) {
            int64_t order = db_int(&rows);

            PACK_NUMBERS(&orders, order);
        }
    }
    add_numbers(q, "o.n", &orders);
}

static void add_fields(struct query *q, const struct selection *s)
{
    struct wanted_names *wanted = &q->store->asker->wanted;
    char key[1 + ORDER_ID_SIZE];

    ARRAY_EACH (filter, &s->values[SELECT_FIELD]) {
        struct order_name name;
        int field = field_filter_read(s->fields, *filter, &name.text);

        if (field < 0)
            continue;
        name.kind = NAME_FIELD + field;
        name.len = strnlen(name.text, ORDER_ID_SIZE);
        hash_table_get(&wanted->field_values, key, key_of_field(&name, key), 1);
        wanted->field_bits |= 1U << field;
    }
    strbuf_adds(&q->from, " AND has_wanted_fields(names)");
}

static void add_customers(struct query *q, const struct selection *s)
{
    ARRAY_EACH (customer, &s->values[SELECT_CUSTOMER])
        hash_table_get(&q->store->asker->wanted.customers, *customer, strlen(*customer), 1);
    strbuf_adds(&q->from, " AND is_wanted_customer(customer)");
}

/* Several values mean "or", so the widest limit stands for all of them. */
static void add_total(struct query *q, const struct selection *s, enum selection_key key)
{
    bool is_min = key == SELECT_MIN_TOTAL;
    double widest = strtod(s->values[key].items[0], NULL);

    ARRAY_EACH (value, &s->values[key]) {
        double amount = strtod(*value, NULL);

        widest = is_min ? MIN(widest, amount) : MAX(widest, amount);
    }
    strbuf_addf(&q->from, " AND %s.total %s ?", q->list->of_refusals ? "r" : "o",
                is_min ? ">=" : "<=");
    *array_add(&q->values) = DB_REAL(widest);
}

static void add_min_total(struct query *q, const struct selection *s)
{
    add_total(q, s, SELECT_MIN_TOTAL);
}

static void add_max_total(struct query *q, const struct selection *s)
{
    add_total(q, s, SELECT_MAX_TOTAL);
}

static void add_after(struct query *q, const struct selection *s)
{
    strbuf_adds(&q->from, " AND since_ms >= ?");
    *array_add(&q->values) = DB_INT(selection_time_ms(s, SELECT_AFTER));
}

static void add_before(struct query *q, const struct selection *s)
{
    strbuf_adds(&q->from, " AND since_ms < ?");
    *array_add(&q->values) = DB_INT(selection_time_ms(s, SELECT_BEFORE));
}

/* Each filter that is FOR_ORDERS has a row. If its SQL also serves for refusals, their list need
 * not load each one to judge it. */
static const struct condition {
    void (*add)(struct query *q, const struct selection *s);
    bool serves_refusals;
} conditions[SELECT_KEYS] = {
    [SELECT_ORDER] = {.add = add_ids},
    [SELECT_FIELD] = {.add = add_fields},
    [SELECT_STATUS] = {.add = add_statuses},
    [SELECT_CUSTOMER] = {.add = add_customers, .serves_refusals = true},
    [SELECT_MIN_TOTAL] = {.add = add_min_total, .serves_refusals = true},
    [SELECT_MAX_TOTAL] = {.add = add_max_total, .serves_refusals = true},
    [SELECT_AFTER] = {.add = add_after},
    [SELECT_BEFORE] = {.add = add_before},
    [SELECT_OPEN] = {.add = add_statuses},
    [SELECT_OVERDUE] = {.add = add_statuses},
    [SELECT_WAITS_FOR] = {.add = add_waiting},
    [SELECT_INCIDENT] = {.add = add_incidents},
};

/* A deferred record may have no order id, and then its row has no status. */
static void select_retrying(struct query *q, const char *cause, struct response response)
{
    strbuf_adds(&q->from,
                "FROM order_rows o WHERE o.n IN (SELECT order_n FROM retrying_rows WHERE 1");
    if (*cause) {
        strbuf_adds(&q->from, " AND cause = ?");
        *array_add(&q->values) = DB_TEXT(cause);
    }
    q->store->asker->wanted_response = response;
    if (*response.text)
        strbuf_adds(&q->from, " AND has_wanted_response(ifnull(answer, wording))");
    strbuf_addc(&q->from, ')');
}

static void select_orders(struct query *q, const struct selection *s)
{
    if (q->list->retrying)
        select_retrying(q, q->list->retrying, q->list->response);
    else
        strbuf_adds(&q->from, "FROM order_rows o WHERE +o.status NOTNULL");
    for (enum selection_key key = 0; key < SELECT_KEYS; key++) {
        if (!selection_uses(s, key))
            continue;
        assert(conditions[key].add);
        conditions[key].add(q, s);
    }
    if (q->list->only_unconfirmed)
        strbuf_adds(&q->from, " AND o.n IN (SELECT order_n FROM unconfirmed WHERE is_open)");
}

/* Most refusals are closed, so those are not even loaded if only the open ones are wanted. */
static void select_refusals(struct query *q, struct selection s)
{
    bool only_open = selection_uses(&s, SELECT_OPEN);
    LOCAL_STRBUF selected = {0};
    struct arena arena = {0};
    struct db_rows rows;

    strbuf_addf(&q->from, "FROM refusal_rows r JOIN order_rows o ON o.n = order_n WHERE %s",
                only_open ? "state < 2" : "1");
    s.values[SELECT_OPEN].count = 0;
    for (enum selection_key key = 0; key < SELECT_KEYS; key++) {
        if (!selection_uses(&s, key) || !conditions[key].serves_refusals)
            continue;
        conditions[key].add(q, &s);
        s.values[key].count = 0;
    }
    if (!selection_first_option(&s))
        return;
    rows =
        db_select(&q->store->db,
                  "SELECT rowid, " REFUSAL_COLUMNS " FROM refusal_rows r WHERE state < 2 OR NOT ?",
                  DB_INT(only_open));
    while (db_next(&rows)) {
        int64_t row = db_int(&rows);

        if (refusal_is_selected(store_refusal_load(q->store, &rows, &arena), &s))
            PACK_NUMBERS(&selected, row);
        arena_reset(&arena);
    }
    arena_release(&arena);
    add_numbers(q, "r.rowid", &selected);
}

/* No two rows are equal, or a row could be on two pages and another one on none. */
static void add_order_by(const struct list_spec *list, struct strbuf *sql)
{
    static const char *const columns[][2] = {
        [SORT_URGENCY] = {"is_refused DESC, " IS_OVERDUE " DESC,"
                          " status_is_open(o.status) DESC,"
                          " since_ms * (2 * status_is_open(o.status) - 1)",
                          "-refused_ms"},
        [SORT_ID] = {"o.id COLLATE version", "o.id COLLATE version"},
        [SORT_STATUS] = {"status_name(o.status)", "r.status"},
        [SORT_CUSTOMER] = {"customer COLLATE version", "customer COLLATE version"},
        [SORT_SINCE] = {"since_ms", "refused_ms"},
        [SORT_TOTAL] = {"total ISNULL, total", "r.total ISNULL, r.total"},
    };

    strbuf_addf(sql, " ORDER BY %s%s%s, o.id COLLATE version, %scustomer LIMIT %zu OFFSET %zu",
                list->of_refusals ? "state >= 2, " : "", columns[list->sort][list->of_refusals],
                list->is_descending ? " DESC" : "", list->of_refusals ? "place, service, " : "",
                MIN(list->max_rows, (size_t)INT32_MAX), list->skip);
}

/* ---- rows ---- */

static const char *keep(struct order_list *out, const char *text)
{
    return arena_strdup(&out->arena, text ? text : "");
}

/* Two shops may use one id, so the story decides whose note it is. Few orders have any. */
static const struct action *latest_note(struct store *s, int64_t order, const char *id,
                                        struct arena *arena)
{
    const struct action_link *link = actions_of_order(store_actions(s), id);
    const struct action *note = NULL;
    struct story story = {0};

    while (link && link->action->kind != ACTION_NOTED)
        link = link->older;
    if (!link)
        return NULL;
    if (store_facts_story(s, order, 0, &story))
        note = story_note(&story);
    story_release(&story);
    return action_copy(note, arena);
}

static void add_refusal(struct store *s, struct db_rows *rows, struct order_list *out)
{
    int64_t order = db_int(rows);
    const char *customer = keep(out, db_text(rows));
    const struct refusal *r = store_refusal_load(s, rows, &out->arena);

    *array_add(&out->rows) = (struct list_row){.id = r->id ? r->id : "",
                                               .status = r->status,
                                               .label = r->status,
                                               .customer = customer,
                                               .currency = r->currency,
                                               .names = r->names ? r->names : "",
                                               .total = r->total,
                                               .since_ms = r->refused_ms,
                                               .usual_ms = -1,
                                               .is_open = refusal_is_open(r),
                                               .refusal = r,
                                               .note = latest_note(s, order, r->id, &out->arena)};
}

static bool is_any_stuck(const struct service_summary *services)
{
    ARRAY_EACH (v, &services->all) {
        if (v->state != GROUP_KEEPS_UP || v->beyond)
            return true;
    }
    return false;
}

static void find_stuck(struct store *s, int64_t order, struct list_row *row, struct order_list *out)
{
    const struct service_summary *services = &s->asker->answers.services;
    char place[DISMISSAL_PLACE_SIZE];
    struct story story = {0};
    struct holdup h = {0};

    if (is_any_stuck(services) && store_facts_story(s, order, 0, &story))
        h = holdup_find(&story, services);
    if (h.kind == HOLDUP_STUCK) {
        row->stuck_at = keep(out, h.service);
        row->stuck_record =
            keep(out, record_place_text(place, fact_place(story.facts.items[h.record])));
    }
    story_release(&story);
}

static void add_order(struct store *s, struct db_rows *rows, struct order_list *out)
{
    struct list_row *row = array_add(&out->rows);
    int64_t order = db_int(rows);
    int64_t status = db_int(rows);
    const struct status_summary *summary = store_row_of(s, status);
    int64_t kind = db_int(rows);
    const struct order_wait wait = {.kind = kind, .reached = db_int(rows)};
    const struct wait_group *peers = overdue_peers_in(&s->asker->answers.orders, summary, &wait);
    enum standing judged = (enum standing)db_int(rows);
    struct db_rows refusals;

    row->status = keep(out, status_name(s, &status).data);
    row->label = strcmp(row->status, summary->name) ? row->status : keep(out, summary->label);
    row->id = keep(out, db_text(rows));
    row->customer = keep(out, db_text(rows));
    row->currency = keep(out, db_text(rows));
    row->names = keep(out, db_text(rows));
    row->total = db_real(rows);
    row->since_ms = db_int(rows);
    row->is_open = is_open(s, status);
    row->ending = summary->ending;
    row->usual_ms = peers->usual.median_ms;
    row->is_history_short = wait_history_is_short(peers->usual.sample);
    row->is_overdue = judged == STANDING_OVERDUE;
    row->lacks_beginning = judged == STANDING_NO_BEGINNING;
    row->limit_ms = row->is_open && !row->lacks_beginning ? peers->limit_ms : 0;
    row->working_days = row->limit_ms > 0 ? wait_group_working_days(peers) : 0;
    row->note = latest_note(s, order, row->id, &out->arena);
    row->retrying = retrying_rows_find(s, order, s->asker->now_ms, &out->arena);
    find_stuck(s, order, row, out);
    if (row->retrying && !*row->id)
        row->id = row->retrying->place;
    if (!db_int(rows))
        return;
    refusals = db_select(&s->db,
                         "SELECT " REFUSAL_COLUMNS " FROM refusal_rows r WHERE order_n = ?"
                         " AND state < 2 ORDER BY refused_ms DESC, rowid DESC LIMIT 1",
                         DB_INT(order));
    if (db_next(&refusals))
        row->refusal = store_refusal_load(s, &refusals, &out->arena);
}

static void take_rows(const struct query *q, struct order_list *out)
{
    LOCAL_STRBUF sql = {0};
    struct db_rows rows;

    strbuf_addf(&sql, "SELECT o.n, %s %s",
                q->list->of_refusals ? "customer, " REFUSAL_COLUMNS
                                     : "o.status, order_kind, reached, " STANDING
                                       ", id, customer, currency, names, total,"
                                       " since_ms, is_refused",
                q->from.data);
    add_order_by(q->list, &sql);
    rows = db_select_once(&q->store->db, sql.data, q->values.items);
    while (db_next(&rows))
        (q->list->of_refusals ? add_refusal : add_order)(q->store, &rows, out);
    db_free(&rows);
}

static void take_sums(const struct query *q, struct order_list *out)
{
    LOCAL_STRBUF sql = {0};
    struct db_rows rows;

    strbuf_addf(&sql,
                q->list->of_refusals
                    ? "SELECT count(*), 0, NULL, NULL %s"
                    : "SELECT count(*), count(total), sum(total), ifnull(currency, '') %s"
                      " GROUP BY 4 ORDER BY 1 DESC, 4",
                q->from.data);
    rows = db_select_once(&q->store->db, sql.data, q->values.items);
    while (db_next(&rows)) {
        struct money sum;

        out->count += (size_t)db_int(&rows);
        sum.orders = db_int(&rows);
        sum.units = round(db_real(&rows) * MONEY_UNITS);
        sum.currency = db_text(&rows);
        money_sum_add(&out->value, sum, &out->arena);
    }
    db_free(&rows);
}

static void take_common(const struct query *q, struct order_list *out)
{
    const struct list_spec *list = q->list;
    const struct selection *s = &list->selection;
    struct order_numbers orders = {0};
    LOCAL_STRBUF sql = {0};
    struct db_rows rows;

    if (selection_uses(s, SELECT_CUSTOMER) ||
        !(list->of_refusals || list->retrying || selection_uses(s, SELECT_OVERDUE) ||
          selection_uses(s, SELECT_INCIDENT) || q->has_only_failed))
        return;
    strbuf_addf(&sql, "SELECT o.n %s", q->from.data);
    rows = db_select_once(&q->store->db, sql.data, q->values.items);
    while (db_next(&rows))
        *array_add(&orders) = db_int(&rows);
    db_free(&rows);
    store_compare(q->store, &orders, s->values[SELECT_FIELD], &out->common);
    free(orders.items);
}

static void forget_wanted(struct wanted_names *wanted)
{
    hash_table_release(&wanted->customers);
    hash_table_release(&wanted->field_values);
    wanted->field_bits = 0;
}

void store_list(void *self, const struct list_spec *q, struct order_list *out)
{
    struct query query = {.store = self, .list = q, .arena = &out->arena};

    *out = (struct order_list){0};
    if (!store_begin(query.store, false))
        return;
    array_add(&query.values)->kind = DB_NULL;
    if (q->of_refusals)
        select_refusals(&query, q->selection);
    else
        select_orders(&query, &q->selection);
    out->lacks_incident = query.lacks_incident;
    if (q->needs_sums)
        take_sums(&query, out);
    if (q->needs_common)
        take_common(&query, out);
    if (q->max_rows > 0)
        take_rows(&query, out);
    db_end(&query.store->db);
    forget_wanted(&query.store->asker->wanted);
    strbuf_release(&query.from);
    free(query.values.items);
}
