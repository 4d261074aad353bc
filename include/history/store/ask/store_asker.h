#pragma once

#include "history/store/tables/store_tables.h"
#include "history/summary/overdue.h"

/* What the questions to the store share. They read the tables, and know nothing of the loader. */

/* What the list that is being made asks for. Functions in its SQL look the names up here. */
struct wanted_names {
    struct hash_table customers;
    struct hash_table field_values;
    unsigned field_bits; /* one for each field that has a value there */
};

struct store_asker {
    struct answers answers;
    int64_t now_ms, taken_ms, good_for_ms;
    struct known_until known_until;
    int64_t incidents_due_ms; /* monotonic */
    struct response wanted_response;
    struct db_function functions[7];
    struct wanted_names wanted;
    struct arena line_arena; /* for one line at a time */
};

/* The row of the summary that the status with this number has. */
static inline struct status_summary *store_row_of(struct store *s, int64_t status)
{
    struct order_summary *r = &s->asker->answers.orders;

    return &r->statuses[order_summary_status(r, statuses_at(&s->catalog->statuses, status)) -
                        r->statuses];
}

/* ---- store_answers.c ---- */

struct store_asker *store_asker_new(struct store *s);
void store_asker_free(struct store_asker *asker);

/* ---- store_sample.c ---- */

/* The `sample` of struct status_sampler, within a transaction. */
struct status_sample store_sample_statuses(void *store, const struct topic *topic, size_t count,
                                           bool of_newest);

/* ---- store_suggest.c and store_compare.c ---- */

void store_suggest(struct store *s, struct search *out);

/* Sorts `chosen`. The second is for the inbox, and has its own transaction. */
void store_compare(struct store *s, struct order_numbers *chosen, struct selection_values filters,
                   struct common_values *out);
void store_compare_of_refusals(void *self, const struct refusal *const *refusals, size_t count,
                               struct selection_values filters, struct common_values *out);

/* ---- store_bad_orders.c ---- */

struct stored_source {
    struct order_source source;
    struct store *store;
    const struct traffic *traffic;
    struct group_keys groups; /* those that are judged */
};
void stored_source_init(struct stored_source *out, struct store *s, const struct traffic *t);
void stored_source_release(struct stored_source *source);

/* Goes through bad orders, the newest first. After store_bad_orders_next, `rows` has three more
 * columns: the order's number, its total and its currency. */
struct bad_order_cursor {
    struct store *store;
    const struct bad_orders *which;
    struct db_rows rows;
    const char *names, *customer; /* of the present order; both may be NULL */
    bool has_recovered;
    int64_t found, undecided; /* so far: see struct inspection */
};
struct bad_order_cursor store_bad_orders_open(struct store *s, const struct bad_orders *which);
bool store_bad_orders_next(struct bad_order_cursor *c);

/* ---- store_traffic.c and store_incidents.c ---- */

/* Up to the horizon. The caller releases `out`. */
void store_traffic_load(struct store *s, int64_t since_ms, struct traffic *out);
int64_t store_traffic_until_ms(struct store *s); /* where that traffic ends */

/* Packs the numbers of the orders that an incident has hit. Returns false if there is none with
 * this id. */
bool store_incidents_pack_orders(struct store *s, const char *id, struct strbuf *out);

/* ---- the questions, within a transaction ---- */

void store_take_orders(struct store *s, int64_t midnight_ms);

/* Parts of that. The last two are for each open status, before and after order_summary_finish. */
void store_take_beginnings(struct store *s);
void store_take_waits(struct store *s, int64_t status, int64_t orders);
void store_take_overdue(struct store *s, int64_t status);

void store_take_services(struct store *s, bool with_refusals);
void store_take_inbox(struct store *s, enum store_scope scope);

/* Packs the numbers of the orders of which a record waits for the service. */
void store_services_pack_waiting(struct store *s, const char *service, struct strbuf *out);

/* The enum standing of a row of the table `order_rows o`. */
#define STANDING   "standing(o.status, o.since_ms, o.order_kind, o.reached)"
#define IS_OVERDUE "(" STANDING " = 2)"
static_assert(STANDING_OVERDUE == 2, "the SQL has this number");

/* Adds the functions numbers_in, status_name, status_is_open, status_ending and standing to SQL. */
void store_list_add_functions(struct store *s);
void store_list(void *self, const struct list_spec *q, struct order_list *out);
