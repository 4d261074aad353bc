#include "history/search/typed_id.h"

#include "support/test.h"

TEST(an_order_is_found_by_its_number_as_people_copy_it)
{
    static const struct {
        const char *typed, *id;
        int expected;
    } cases[] = {
        {"so-1", "SO-1", 2},
        {"#SO-1", "SO-1", 2},
        {"Order SO-1", "SO-1", 2},
        {"Order: #SO-1 ", "SO-1", 2},
        {"SO-1\u200b", "SO-1", 2},
        {"\u202aSO\u20111\u202c", "SO-1",
         2}, /* marks of a direction, a hyphen of a text processor */
        {"SO 118", "SO-000118", 2},
        {"11579", "CUST-11579", 2},
        {"1157", "CUST-11579", 0},
        {"SO 118", "CUST-118", 0},
        {"\u00c4-7", "\u00c4-7", 2},
        {"\u00c4-7", "\u00e4-7", 2},
        {"Order #118", "SO-118", 2},
        {"118", "SO-2026/000118", 2},
        {"2026/000118", "SO-2026/000118", 2},
        {"\uff10\uff11\uff11\uff18", "118", 2}, /* a Japanese keyboard writes wide digits */
        {"https://shop.example/admin/orders/118", "118", 2},
        {"gid://shopify/Order/118", "118", 2},
        {"Order KXQRT", "KXQRT", 2}, /* a code of letters */
        {"https://shop.example/wp-admin/post.php?post=118&action=edit", "118", 2},
        {"Re: Your order #118 has shipped", "SO-118", 2},
        {"Where is SO-118, please? 2 items", "SO-118", 2},
        {"Where is SO-118, please? 2 items", "SO-2", 0},
        {"cd16aec0ed5c", "60c7755f-c465-46f7-8743-cd16aec0ed5c", 2},
        {"AF43-CD16AEC0ED5C", "60c7755f-c465-46f7-af43-cd16aec0ed5c", 2},
        {"aec0ed5c", "60c7755f-c465-46f7-8743-cd16aec0ed5c", 0},
        {"ada", "shop-ada", 0},
        {"SO-1", "SO-12", 1},
        {"so-0001", "SO-000118", 1},
        {"SO-12", "SO-1", 0},
        {"SO-100", "SO-1", 0},
        {"O-1", "SO-1", 0},
        {"\u00c4-7", "7", 0},
        {"#", "SO-1", 0},
        {"", "SO-1", 0},
        {"SO-1", "", 0},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct typed_id typed;
        int meaning;

        typed_id_init(&typed, cases[i].typed);
        meaning = (int)typed_id_means(&typed, cases[i].id);
        typed_id_release(&typed);
        if (meaning != cases[i].expected)
            fail_msg("\"%s\" for %s: %d", cases[i].typed, cases[i].id, meaning);
    }
}
