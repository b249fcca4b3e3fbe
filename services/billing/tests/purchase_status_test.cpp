#include "domain/purchase_status.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::billing;

TEST_CASE("the purchase status is correct whichever update arrives first")
{
    using enum purchase_status;
    const auto status_at = [](order_state state, std::optional<payment_state> last = {},
                               bool is_partially_paid = false) {
        return purchase_status_of({.order = state, .last = last, .is_partially_paid = is_partially_paid});
    };
    CHECK(status_at(order_state::open) == needs_payment_method);
    CHECK(status_at(order_state::open, payment_state::pending) == preparing);
    CHECK(status_at(order_state::open, payment_state::requested) == preparing);
    CHECK(status_at(order_state::open, payment_state::open) == awaiting_payment);
    CHECK(status_at(order_state::open, payment_state::cancelled) == payment_failed);
    CHECK(status_at(order_state::open, payment_state::failed) == payment_failed);
    CHECK(
        status_at(order_state::open, payment_state::succeeded, /*is_partially_paid=*/true) == partially_paid);
    // A payment for the rest is open.
    CHECK(status_at(order_state::open, payment_state::open, /*is_partially_paid=*/true) == awaiting_payment);
    CHECK(
        status_at(order_state::open, payment_state::cancelled, /*is_partially_paid=*/true) == partially_paid);
    // A second payment that goes on, or fails, changes nothing of what is paid.
    for (const auto last : {payment_state::open, payment_state::cancelled, payment_state::succeeded})
        CHECK(status_at(order_state::paid, last) == active);
    CHECK(status_at(order_state::expired, payment_state::open) == order_expired);
    CHECK(status_at(order_state::refunded, payment_state::succeeded) == refunded);
    CHECK(purchase_status_of(
              {.order = order_state::paid, .last = payment_state::succeeded, .is_term_over = true}) ==
          access_expired);
    for (const auto unpaid : {order_state::expired, order_state::cancelled})
        CHECK(purchase_status_of({.order = unpaid, .last = payment_state::succeeded, .is_owned = true}) ==
              already_owned);
    CHECK(is_awaiting_provider(preparing));
    CHECK_FALSE(is_awaiting_provider(active));
}
