#include "order/status/status_words.h"

#include <ctype.h>
#include <stdint.h>
#include <string.h>
#include <strings.h>

#include "base/blank.h"
#include "base/list.h"
#include "base/stable_hash.h"
#include "base/utf8.h"
#include "settings/limit_list.h"

static bool is_capital(uint32_t c)
{
    return utf8_lower(c) != c;
}

/* All others belong to words, also those of other scripts. */
static bool is_separator(uint32_t c)
{
    if (c < 0x7f)
        return (c < '0' || c > '9') && (utf8_lower(c) < 'a' || utf8_lower(c) > 'z');
    return c == 0xa0 || (c >= 0x2000 && c <= 0x206f); /* blanks and dashes */
}

/* Returns the character at the start of the text, which moves on, or 0 at its end. */
static uint32_t take(const char **text, const char *end)
{
    uint32_t c = 0;
    size_t len = *text < end ? utf8_decode(*text, (size_t)(end - *text), &c) : 0;

    if (len == 0 && *text < end)
        c = 0xfffd;
    *text += len ? len : *text < end;
    return c;
}

/* A word also begins at a capital after a small letter, and at the last one of several. Labels are
 * stored, so this keeps a rule of its own: base/words.h splits neither SMSSent nor NonÉligible. */
static bool begins_word(uint32_t before, uint32_t c, uint32_t next)
{
    return is_capital(c) &&
           (!is_capital(before) || (next && !is_capital(next) && !is_separator(next)));
}

static void write_words(const char *name, size_t len, char label[STATUS_SIZE])
{
    const char *end = name + len;
    uint32_t before = 0;
    uint32_t c = take(&name, end);
    size_t used = 0;

    while (c && used < STATUS_SIZE - 6) {
        uint32_t next = take(&name, end);
        bool is_gap = is_separator(c);

        if ((is_gap || begins_word(before, c, next)) && used > 0 && label[used - 1] != ' ')
            label[used++] = ' ';
        if (!is_gap)
            used += utf8_encode(utf8_lower(c), label + used);
        before = c;
        c = next;
    }
    while (used > 0 && label[used - 1] == ' ')
        used--;
    label[used] = '\0';
}

/* Returns where the class begins in a name such as shop.events.PaymentFailed, or 0. A class of
 * one word, as in payment.Done or payment.DoneEvent, needs its package to say what happened. */
static size_t find_class(const char *name, size_t len)
{
    size_t at = len;
    char words[STATUS_SIZE];
    const char *gap;

    while (at > 0 && !strchr(".$", name[at - 1]))
        at--;
    if (at == 0 || len - at < 2 || !isupper((unsigned char)name[at]) ||
        !islower((unsigned char)name[at + 1]) || memchr(name, ' ', len))
        return 0;
    write_words(name + at, len - at, words);
    gap = strchr(words, ' ');
    return gap && strcmp(gap, " event") != 0 ? at : 0;
}

const char *status_without_package(const char *name)
{
    const char *remark = strstr(name, " (");

    return name + find_class(name, remark ? (size_t)(remark - name) : strlen(name));
}

/* Returns where a name such as com.example.shop.order.shipped says what happened: at the last part
 * that begins with "order", or after a domain. */
static size_t find_event(const char *name, size_t len)
{
    const char *domain = memchr(name, '.', len);
    char top[4] = "";

    for (size_t i = len; i-- > 1;)
        if (strchr("./:\\", name[i - 1]) && len - i > strlen("orders") &&
            strncasecmp(name + i, "order", strlen("order")) == 0)
            return i;
    if (!domain || domain - name >= (ptrdiff_t)sizeof(top))
        return 0;
    memcpy(top, name, (size_t)(domain - name));
    domain = memchr(domain + 1, '.', len - (size_t)(domain + 1 - name));
    return domain && list_has("com, org, net, io, eu, de, fr, es, it, nl, uk, ch, at, be, pl", top)
               ? (size_t)(domain + 1 - name)
               : 0;
}

void status_label(const char *name, size_t len, char label[STATUS_SIZE])
{
    static const char event[] = " event";
    /* of ORDER_STATUS_DELIVERED, and of WooCommerce's wc-completed */
    static const char *const kinds[] = {"orders ", "order ", "status ", "wc "};
    size_t begin, used, end = len;
    const char *last;

    while (end > 2 && name[end - 1] >= '0' && name[end - 1] <= '9')
        end--;
    if (end < len && end > 2 && (name[end - 1] | 0x20) == 'v' && strchr("._-/: ", name[end - 2]))
        len = end - 2; /* a version: shipped.v2 */
    begin = find_class(name, len);
    begin = begin > 0 ? begin : find_event(name, len);
    write_words(name + begin, len - begin, label);
    used = strlen(label);
    if (used > strlen(event) && strcmp(label + used - strlen(event), event) == 0)
        label[used - strlen(event)] = '\0';
    for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
        if (strncmp(label, kinds[i], strlen(kinds[i])) == 0)
            memmove(label, label + strlen(kinds[i]), strlen(label + strlen(kinds[i])) + 1);
    last = strrchr(label, ' ');
    if (strcmp(last ? last + 1 : label, "unspecified") == 0) /* the unset value of an enum */
        *label = '\0';
}

/* ---- what is the same ---- */

/* Returns the next letter of a label without its accents, which many programs leave out. */
static uint32_t take_letter(const char **label, const char *end)
{
    uint32_t c;

    do
        c = take(label, end);
    while (blank_is(c) || (c >= 0x300 && c < 0x370)); /* an accent on its own */
    return utf8_without_accent(c);
}

static bool has_same_letters(const char *a, size_t a_len, const char *b)
{
    const char *a_end = a + a_len;
    const char *b_end = b + strlen(b);
    uint32_t x, y;

    do {
        x = take_letter(&a, a_end);
        y = take_letter(&b, b_end);
    } while (x && x == y);
    return x == y;
}

bool status_is_same(const char *a, const char *b)
{
    return has_same_letters(a, strlen(a), b);
}

uint64_t status_key(const char *label)
{
    const char *end = label + strlen(label);
    uint64_t hash = 0;

    for (uint32_t c; (c = take_letter(&label, end));)
        hash = stable_hash_number(hash + c);
    return hash;
}

/* For a list that has only labels, which is much quicker than status_is_listed. */
static bool has_label(const char *list, const char *label)
{
    const char *item;
    size_t len;

    while (list_next(&list, &item, &len))
        if (has_same_letters(item, len, label))
            return true;
    return false;
}

bool status_is_listed(const char *list, const char *label)
{
    const char *name;
    char other[STATUS_SIZE];
    struct limit limit;
    size_t len;

    while (list_next(&list, &name, &len)) {
        status_label(name, limit_read(name, len, &limit) ? limit.status_len : len, other);
        if (*other && status_is_same(other, label))
            return true;
    }
    return false;
}

/* ---- what the words mean ---- */

const char status_final_words[] =
    "delivered, completed, complete, closed, done, finished, fulfilled, cancelled, canceled, "
    "refunded, rejected, declined, expired, abandoned, voided, archived";

/* Returns the label of ORDER_STATE_CANCELLED without the name of its enum. A name with another noun
 * stays, because that enum may be about a part of the order, whose end is not the order's end. */
static const char *without_enum_name(const char *label)
{
    static const char *const names[] = {"state ", "event type "};

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        if (strncmp(label, names[i], strlen(names[i])) == 0)
            return label + strlen(names[i]);
    return label;
}

/* True if one of the label's words is in the list. */
static bool has_word(const char *label, const char *list)
{
    char words[STATUS_SIZE], *rest = words;

    utf8_copy(words, sizeof(words), label);
    for (const char *word; (word = strsep(&rest, " "));)
        if (list_has(list, word))
            return true;
    return false;
}

/* To make another word final, add its label, in lower case, to `delivered`, `cancelled` or
 * `ended`. These lists count unless the user has set order.final_statuses. status_final_words
 * appears in messages, so a change there also changes tests/e2e/monitor/stages.bats. The store
 * keeps what these lists have decided, so raise SCHEMA_VERSION in store_schema.c. */
enum status_meaning status_meaning(const char *label)
{
    static const char delivered[] =
        "delivered, shipment delivered, parcel delivered, fulfillment delivered, zugestellt, "
        "geliefert, livré, livrée, colis livré, commande livrée, entregado, entregada, consegnato, "
        "consegnata, dostarczone, dostarczono, doręczone, entregue, afgeleverd, geleverd, bezorgd, "
        "levererad, doručeno, доставлено, доставлен, teslim edildi, 配達完了, 配達済み, 配送完了, "
        "已签收, 배송완료, वितरित";
    static const char cancelled[] =
        "cancelled, canceled, refunded, rejected, cancelled by customer, canceled by customer, "
        "cancelled by seller, auto cancelled, fully refunded, storniert, rückerstattet, erstattet, "
        "annulé, annulée, remboursé, remboursée, cancelado, cancelada, anulado, reembolsado, "
        "annullato, annullata, rimborsato, anulowane, anulowano, zwrócone, geannuleerd, "
        "terugbetaald, annullerad, avbeställd, återbetald, avbruten, zrušeno, stornováno, "
        "скасовано, отменен, отменён, отменено, iptal edildi, 返金済み, 注文取消し, キャンセル, "
        "キャンセル済み, 已取消, 已退款, 취소, रद्द";
    static const char ended[] =
        "abgeschlossen, komplett abgeschlossen, erledigt, fertiggestellt, geschlossen, clôturé, "
        "clôturée, terminé, terminée, completado, completada, completato, zrealizowane, concluído, "
        "concluída, voltooid, afgerond, slutförd, färdigbehandlad, dokončeno, vyřízeno, виконано, "
        "завершено, 取引完了, 完了, 已完成";
    static const char waiting[] =
        "new, open, pending, waiting, awaiting, hold, review, processing, progress, started, "
        "initiated, requested, retry, retrying, backorder, backordered, delayed, transit, "
        "exception, customs, stuck, blocked";

    label = without_enum_name(label);
    if (has_label(delivered, label))
        return STATUS_DELIVERED;
    if (has_label(cancelled, label))
        return STATUS_CANCELLED;
    if (has_label(status_final_words, label) || has_label(ended, label))
        return STATUS_ENDED;
    return has_word(label, waiting) ? STATUS_WAITING : STATUS_UNKNOWN;
}

bool status_is_final(const char *label)
{
    return status_meaning(label) >= STATUS_ENDED;
}

bool status_is_failure(const char *label)
{
    static const char failures[] =
        "cancelled, canceled, cancel, cancellation, rejected, reject, refunded, refund, declined, "
        "expired, failed, fail, failure, abandoned, voided, void, aborted, denied, refused, "
        "returned, error, invalid, timeout, rollback, compensated, insufficient, unavailable, "
        "unsuccessful, undeliverable, lost, not";

    /* "not paid" is one, but the flag "not rejected" is none. */
    if (strncmp(label, "not ", strlen("not ")) == 0 && list_has(failures, label + strlen("not ")))
        return false;
    return status_meaning(label) == STATUS_CANCELLED || has_word(label, failures) ||
           strstr(label, "out of stock") || strstr(label, "timed out") ||
           strstr(label, "rolled back");
}

bool status_is_payment(const char *label)
{
    return !status_is_failure(label) && status_meaning(label) == STATUS_UNKNOWN &&
           has_word(label, "paid, payment, captured, authorized, authorised, charged, bezahlt, "
                           "payé, payée, pagado, pagato, pago, betaald");
}

bool status_is_operation(const char *name, size_t len)
{
    char words[STATUS_SIZE];

    write_words(name, len, words);
    return list_has("insert, update, delete, create, read, upsert, replace", words) ||
           (len == 1 && strchr("cudr", *name));
}

bool status_is_event(const char *name)
{
    char words[STATUS_SIZE];
    const char *last;

    write_words(name, strlen(name), words);
    last = strrchr(words, ' ');
    if (list_has("updated, update, changed, change, modified, edited, synced",
                 last ? last + 1 : words))
        return true;
    return last && (list_has("added, removed, note, noted, comment, commented, viewed", last + 1) ||
                    strstr(words, "mail ") || strstr(words, "notification "));
}

bool status_is_not_yet(const char *name, size_t len)
{
    char words[STATUS_SIZE];

    write_words(name, len, words);
    return strncmp(words, "not ", strlen("not ")) == 0 ||
           list_has("unfulfilled, unshipped, unpaid, none", words);
}
