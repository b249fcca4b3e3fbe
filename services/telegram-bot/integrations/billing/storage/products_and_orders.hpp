// Shop data for the bot: the products for new users, and a buyer's orders.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct star_product
{
    std::int64_t course_id = 0;
    base::uuid product_id{};
    std::string title;
    std::int64_t stars = 0;
    std::string seller;
    std::string contact;             // the seller's; may be empty
    std::optional<int> seats_left{}; // nullopt: unlimited
    bool can_renew = false;
};

// By course; whole courses first, then the cheapest.
std::vector<star_product> read_star_products(db::transaction& tx);

// Column: billing.orders.state.
BOOST_DEFINE_ENUM_CLASS(order_state, open, paid, expired, cancelled, refunded)

constexpr order_state fallback_of(order_state)
{
    return order_state::expired;
}

struct support_order
{
    base::uuid order_id{};
    std::int64_t number = 0;
    std::string title;
    order_state state = order_state::open;
    base::time_point created_at{};
    std::optional<std::int64_t> stars{}; // nullopt: the order is in another currency
    std::string seller;
    std::string contact;
    bool is_own = false;  // false: the person only paid its invoice
    std::string language; // the buyer's; empty: the account is gone
};
// The three newest orders that this Telegram account placed or paid.
std::vector<support_order> orders_of_payer(db::transaction& tx, std::int64_t telegram_id);
std::optional<support_order> order_of_payment(db::transaction& tx, const base::uuid& payment_id);

} // namespace coursegate::telegram_bot
