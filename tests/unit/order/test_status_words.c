#include <string.h>

#include "order/status_words.h"
#include "support/test.h"

TEST(a_java_class_is_shown_without_its_package)
{
    static const char *const cases[][2] = {
        {"com.example.shop.events.PaymentFailedEvent", "payment failed"},
        {"shop.Events$StockReserved", "stock reserved"},
        {"pl.shop.base.domain.Payment", "payment"},
        {"com.example.payment.Completed", "payment completed"},
    };
    char label[STATUS_SIZE];

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        status_label(cases[i][0], strlen(cases[i][0]), label);
        assert_string_equal(label, cases[i][1]);
    }
}
