#include "tracker/descriptors.h"

#include "support/test.h"

static void ignore(void *, const struct log_entry *)
{
}

static struct processor_settings share(int64_t limit, int64_t of_client, int64_t max_in_flight)
{
    struct processor_settings s = {.max_in_flight = max_in_flight};

    descriptors_share(&(struct descriptor_use){limit, 20, of_client}, &s,
                      &(struct log){ignore, NULL});
    return s;
}

TEST(the_default_fits_the_usual_limit_even_in_a_large_cluster)
{
    assert_int_equal(share(1024, 8, 64).max_in_flight, 64);
    assert_int_equal(share(1024, 200, 64).max_in_flight, 64);
}

TEST(more_brokers_leave_fewer_connections)
{
    for (int64_t of_client = 8; of_client <= 80; of_client++) {
        const struct processor_settings s = share(1024, of_client, 2000);

        assert_true(s.max_in_flight < s.max_connections);
        assert_in_range(s.max_connections + 2 * s.max_connecting + 10 * of_client, 900, 960);
    }
}

TEST(a_limit_never_becomes_zero_which_would_mean_none)
{
    const struct processor_settings s = share(20, 8, 64);

    assert_int_equal(s.max_in_flight, 1);
    assert_int_equal(s.max_connecting, 1);
}
