/* The lists of orders and of refusals. The query is put together from the conditions that are set;
 * all that users have typed goes in as a parameter. */

#include "monitor/store/store_internal.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "order/status_words.h"
#include "record/field_filter.h"

/* ---- statuses in SQL ---- */

static const struct status *step_of(const struct store *s, int64_t status)
{
    return statuses_at(&s->catalog.statuses, status);
}

static const struct status_summary *row_of(const struct store *s, int64_t status)
{
    return order_summary_status(&s->answers.orders, step_of(s, status));
}

static bool is_open(const struct store *s, int64_t status)
{
    return !step_of(s, status) || !step_of(s, status)->is_final;
}

static struct db_value status_name(void *self, int64_t status)
{
    const struct store *s = self;

    return DB_TEXT(order_summary_name(&s->answers.orders, step_of(s, status)));
}

static struct db_value status_is_open(void *self, int64_t status)
{
    return DB_INT(is_open(self, status));
}

static struct db_value status_ending_name(void *self, int64_t status)
{
    return DB_TEXT(ending_name(status_ending(step_of(self, status))));
}

/* An order that has had the status since before this time is overdue. */
static struct db_value status_deadline(void *self, int64_t status)
{
    const struct store *s = self;
    int64_t limit_ms = is_open(s, status) ? row_of(s, status)->limit_ms : 0;

    return DB_INT(limit_ms ? s->now_ms - limit_ms : INT64_MIN);
}

static void list_numbers(void *self, const void *bytes, size_t len, struct db_cells *out)
{
    (void)self;
    for (struct unpacker u = unpack_begin(bytes, len); unpack_has_more(&u);) {
        int64_t number = unpack_number(&u);

        db_add_row(out, DB_INT(number));
    }
}

void store_list_add_functions(struct store *s)
{
    s->functions[0] = (struct db_function){"status_name", status_name, s};
    s->functions[1] = (struct db_function){"status_is_open", status_is_open, s};
    s->functions[2] = (struct db_function){"status_deadline", status_deadline, s};
    s->functions[3] = (struct db_function){"status_ending", status_ending_name, s};
    for (size_t i = 0; i < sizeof(s->functions) / sizeof(*s->functions); i++)
        db_add_function(&s->db, &s->functions[i]);
    db_add_table(&s->db, "numbers_in", "n INT", list_numbers, NULL);
}

/* ---- conditions ---- */

struct query {
    struct store *store;
    const struct list_query *list;
    struct strbuf from; /* and the conditions */
    ARRAY(struct db_value) values;
    struct arena *arena;
    bool has_only_failed; /* statuses */
};

static void add_condition(struct query *q, const char *sql, struct db_value value)
{
    strbuf_addf(&q->from, " AND %s", sql);
    *array_add(&q->values) = value;
}

/* The name of a row of the summary means just that row. Otherwise any spelling will do. */
static void choose_statuses(const struct store *s, const char *name, bool *is_chosen)
{
    size_t count = s->catalog.statuses.all.count + 1;
    char label[STATUS_SIZE];
    bool is_a_row = false;

    for (size_t i = 0; i < count; i++) {
        const struct status *step = step_of(s, (int64_t)i);

        if ((!step || step->step == step) && strcmp(row_of(s, (int64_t)i)->name, name) == 0)
            is_chosen[i] = is_a_row = true;
    }
    status_label(name, strlen(name), label);
    for (size_t i = 0; !is_a_row && i < count; i++) {
        const struct status *step = step_of(s, (int64_t)i);

        is_chosen[i] |= (step && step->key == status_key(label)) ||
                        status_is_same(row_of(s, (int64_t)i)->label, label);
    }
}

static void add_statuses(struct query *q)
{
    const struct list_query *list = q->list;
    size_t count = q->store->catalog.statuses.all.count + 1;
    bool *is_chosen = memset(arena_alloc(q->arena, count), list->status_count == 0, count);

    if (list->status_count == 0 && !list->only_open && !list->only_overdue)
        return;
    for (size_t i = 0; i < list->status_count; i++)
        choose_statuses(q->store, list->statuses[i], is_chosen);
    q->has_only_failed = true;
    for (size_t i = 0; i < count; i++)
        q->has_only_failed &=
            !is_chosen[i] || status_ending(step_of(q->store, (int64_t)i)) == ENDING_FAILED;
    strbuf_adds(&q->from, " AND o.status IN (-1");
    for (size_t i = 0; i < count; i++)
        if (is_chosen[i] &&
            (is_open(q->store, (int64_t)i) || !(list->only_open || list->only_overdue)))
            strbuf_addf(&q->from, ", %zu", i);
    strbuf_adds(&q->from, list->only_overdue ? ") AND since_ms < status_deadline(o.status)" : ")");
}

static void add_waiting(struct query *q)
{
    LOCAL_STRBUF orders = {0};

    store_services_pack_waiting(q->store, q->list->waits_for, &orders);
    add_condition(q, "o.n IN (SELECT n FROM numbers_in(?))",
                  DB_BLOB(arena_strndup(q->arena, orders.data, orders.len), orders.len));
}

static void add_ids(struct query *q)
{
    if (q->list->id_count == 0)
        return;
    strbuf_adds(&q->from, " AND o.n IN (SELECT o.n FROM " IDS_WITH_ORDERS " WHERE key IN (NULL");
    for (size_t i = 0; i < q->list->id_count; i++) {
        char *key = arena_alloc(q->arena, ORDER_ID_SIZE);

        fact_key_of(key, q->list->ids[i]);
        strbuf_adds(&q->from, ", ?");
        *array_add(&q->values) = DB_TEXT(key);
    }
    strbuf_adds(&q->from, "))");
}

/* The rule of field_filter_passes, in SQL. */
static void add_filters(struct query *q, int field)
{
    size_t before = q->values.count;

    for (size_t i = 0; i < q->list->filter_count; i++) {
        LOCAL_STRBUF line = {0};
        const char *value;

        if (field_filter_read(q->list->fields, q->list->filters[i], &value) != field)
            continue;
        strbuf_addf(&line, "\n%c%s\n", NAME_FIELD + field, value);
        strbuf_adds(&q->from, q->values.count > before ? " OR " : " AND (");
        strbuf_adds(&q->from, "instr(lower(names), lower(?))");
        *array_add(&q->values) = DB_TEXT(arena_strdup(q->arena, line.data));
    }
    strbuf_adds(&q->from, q->values.count > before ? ")" : "");
}

static void add_selection(struct query *q)
{
    struct selection selection = list_query_selection(q->list);
    LOCAL_STRBUF selected = {0};
    struct arena arena = {0};
    struct db_rows rows;

    if (!selection_first_option(&selection))
        return;
    selection.trace = q->store->options.trace;
    rows =
        db_select(&q->store->db,
                  "SELECT rowid, " REFUSAL_COLUMNS " FROM refusal_rows r WHERE state < 2 OR NOT ?",
                  DB_INT(q->list->only_open));
    while (db_next(&rows)) {
        int64_t row = db_int(&rows);

        if (refusal_is_selected(store_refusal_load(q->store, &rows, &arena), &selection))
            PACK_NUMBERS(&selected, row);
        arena_reset(&arena);
    }
    arena_release(&arena);
    add_condition(q, "r.rowid IN (SELECT n FROM numbers_in(?))",
                  DB_BLOB(arena_strndup(q->arena, selected.data, selected.len), selected.len));
}

static void add_conditions(struct query *q)
{
    const struct list_query *list = q->list;
    bool of_refusals = list->of_refusals;

    array_add(&q->values)->kind = DB_NULL;
    strbuf_adds(&q->from, of_refusals
                              ? "FROM refusal_rows r JOIN order_rows o ON o.n = order_n WHERE 1"
                              : "FROM order_rows o WHERE +o.status NOTNULL");
    (of_refusals ? add_selection : add_ids)(q);
    if (list->customer)
        add_condition(q, "ifnull(customer, '') = ?", DB_TEXT(list->customer));
    if (!of_refusals && list->from_ms)
        add_condition(q, "since_ms >= ?", DB_INT(list->from_ms));
    if (!of_refusals && list->to_ms)
        add_condition(q, "since_ms < ?", DB_INT(list->to_ms));
    if (!isnan(list->min))
        add_condition(q, of_refusals ? "r.total >= ?" : "total >= ?", DB_REAL(list->min));
    if (!isnan(list->max))
        add_condition(q, of_refusals ? "r.total <= ?" : "total <= ?", DB_REAL(list->max));
    if (of_refusals && list->only_open)
        strbuf_adds(&q->from, " AND state < 2");
    if (!of_refusals)
        add_statuses(q);
    if (!of_refusals && list->waits_for)
        add_waiting(q);
    for (int field = 0; !of_refusals && field < FIELD_LIST_MAX; field++)
        add_filters(q, field);
}

/* No two rows are equal, or a row could be on two pages and another one on none. */
static void add_order_by(const struct list_query *list, struct strbuf *sql)
{
    static const char *const columns[][2] = {
        [SORT_URGENCY] = {"is_refused DESC, since_ms < status_deadline(o.status) DESC,"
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

static void add_refusal(struct store *s, struct db_rows *rows, struct order_list *out)
{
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
                                               .refusal = r};
}

static void add_order(struct store *s, struct db_rows *rows, struct order_list *out)
{
    struct list_row *row = array_add(&out->rows);
    int64_t status = db_int(rows);
    const struct status_summary *summary = row_of(s, status);
    struct db_rows refusals;

    row->status = keep(out, status_name(s, status).data);
    row->label = strcmp(row->status, summary->name) ? row->status : keep(out, summary->label);
    row->id = keep(out, db_text(rows));
    row->customer = keep(out, db_text(rows));
    row->currency = keep(out, db_text(rows));
    row->names = keep(out, db_text(rows));
    row->total = db_real(rows);
    row->since_ms = db_int(rows);
    row->is_open = is_open(s, status);
    row->usual_ms = summary->median_ms;
    row->limit_ms = row->is_open ? summary->limit_ms : 0;
    row->is_overdue = row->since_ms < status_deadline(s, status).integer;
    if (!db_int(rows))
        return;
    refusals = db_select(&s->db,
                         "SELECT " REFUSAL_COLUMNS " FROM refusal_rows r WHERE order_n = ?"
                         " AND state < 2 ORDER BY refused_ms DESC, rowid DESC LIMIT 1",
                         DB_INT(db_int(rows)));
    if (db_next(&refusals))
        row->refusal = store_refusal_load(s, &refusals, &out->arena);
}

static void take_rows(const struct query *q, struct order_list *out)
{
    LOCAL_STRBUF sql = {0};
    struct db_rows rows;

    strbuf_addf(&sql, "SELECT %s %s",
                q->list->of_refusals
                    ? "customer, " REFUSAL_COLUMNS
                    : "o.status, id, customer, currency, names, total, since_ms, is_refused, n",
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
    const struct list_query *list = q->list;
    struct order_numbers orders = {0};
    LOCAL_STRBUF sql = {0};
    struct db_rows rows;

    if (list->customer || !(list->of_refusals || list->only_overdue || q->has_only_failed))
        return;
    strbuf_addf(&sql, "SELECT o.n %s", q->from.data);
    rows = db_select_once(&q->store->db, sql.data, q->values.items);
    while (db_next(&rows))
        *array_add(&orders) = db_int(&rows);
    db_free(&rows);
    store_common(q->store, &orders, list_query_selection(list).values[SELECT_FIELD], &out->common);
    free(orders.items);
}

void store_list(void *self, const struct list_query *q, struct order_list *out)
{
    struct query query = {.store = self, .list = q, .arena = &out->arena};

    *out = (struct order_list){0};
    if (!store_begin(query.store, false))
        return;
    add_conditions(&query);
    if (q->needs_sums)
        take_sums(&query, out);
    if (q->needs_common)
        take_common(&query, out);
    if (q->max_rows > 0)
        take_rows(&query, out);
    db_end(&query.store->db);
    strbuf_release(&query.from);
    free(query.values.items);
}
