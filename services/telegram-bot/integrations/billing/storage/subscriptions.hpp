// A person's subscriptions, as billing has them.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/money.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct buyer_subscription
{
    base::uuid subscription_id{};
    std::string title;
    base::money amount; // of each renewal
    base::time_point renews_at{};
    std::optional<base::time_point> paid_until{};
    std::optional<base::uuid> unpaid_order_id{};     // set while a failed payment is in its grace period
    std::optional<base::time_point> grace_ends_at{}; // likewise
    bool is_on_hold = false;
    bool is_blocked = false; // by a ban or a manual lock
};

// Those that are not cancelled, the next renewal first.
std::vector<buyer_subscription> read_buyer_subscriptions(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::telegram_bot
