#include "order/field_proposal.h"

#include <string.h>

#include "base/list.h"
#include "base/utf8.h"

#define PATH_SIZE sizeof(((struct field_proposal *)0)->paths[0])
#define DEPTH_MAX 5

/* Names are in small letters, without _ and -. A name also counts together with that of its parent,
 * so "customername" is customer_name and customer.name. */
static const struct {
    const char *title;
    bool is_list;
    const char *names;
} kinds[FIELD_PROPOSAL_KINDS] = {
    {"E-mail", false, "email, emailaddress, customeremail, buyeremail, contactemail"},
    {"Name", false,
     "customername, buyername, fullname, customerinfoname, billingaddressname, "
     "shippingaddressname, recipientname, lastname"},
    {"Items", true, "items, lineitems, orderitems, orderlines, lines, products, positions"},
    {"Tracking number", false, "trackingnumber, trackingcode, trackingno"},
};

/* Appends the name as `kinds` has it. Returns false for one that a path with dots cannot have. */
static bool add_plain_name(const struct json_node *n, struct strbuf *out)
{
    for (size_t i = 0; i < n->name_len; i++) {
        char small = (char)(n->name[i] | 0x20);

        if ((small >= 'a' && small <= 'z') || (n->name[i] >= '0' && n->name[i] <= '9'))
            strbuf_addc(out, small);
        else if (n->name[i] != '_' && n->name[i] != '-')
            return false;
    }
    return n->name_len > 0;
}

static bool has_value(const struct json_node *n, bool is_list)
{
    if (is_list)
        return n->kind == JSON_ARRAY && n->child;
    return (n->kind == JSON_STRING || n->kind == JSON_NUMBER) && n->text_len > 0;
}

/* `path` is that of the object with a dot after it, and `parent` its plain name. */
static void look_into(struct field_proposal *p, const struct json_node *object, const char *path,
                      const char *parent, int depth)
{
    for (const struct json_node *n = object->child; n; n = n->next) {
        LOCAL_STRBUF both = {0};
        LOCAL_STRBUF place = {0};
        const char *name;

        strbuf_adds(&both, parent);
        if (!add_plain_name(n, &both) || strlen(path) + n->name_len + 1 >= PATH_SIZE)
            continue;
        name = strbuf_text(&both) + strlen(parent);
        strbuf_addf(&place, "%s%.*s", path, (int)n->name_len, n->name);
        for (int i = 0; i < FIELD_PROPOSAL_KINDS && *name; i++) {
            bool is_named = list_has(kinds[i].names, name) || list_has(kinds[i].names, both.data);

            if (is_named && has_value(n, kinds[i].is_list) &&
                (!*p->paths[i] || place.len < strlen(p->paths[i])))
                utf8_copy(p->paths[i], PATH_SIZE, place.data);
        }
        strbuf_addc(&place, '.');
        if (n->kind == JSON_OBJECT && depth < DEPTH_MAX)
            look_into(p, n, place.data, name, depth + 1);
    }
}

void field_proposal_add(struct field_proposal *p, const struct json_node *object)
{
    look_into(p, object, "", "", 1);
}

void field_proposal_write(const struct field_proposal *p, struct strbuf *yaml)
{
    LOCAL_STRBUF fields = {0};

    for (int i = 0; i < FIELD_PROPOSAL_KINDS; i++)
        if (*p->paths[i])
            strbuf_addf(&fields, "%s%s=%s", fields.len ? ", " : "", kinds[i].title, p->paths[i]);
    if (fields.len == 0)
        return;
    strbuf_addf(yaml,
                "# The monitor's page can show this personal data, and find orders by it:\n"
                "# monitor:\n"
                "#   fields: \"%s\"\n"
                "#   show_message: true\n",
                fields.data);
}
