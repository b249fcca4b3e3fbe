// Duplicate purchases. Billing rejects an order for something the buyer owns, so they arise only when two accounts are
// merged.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

struct duplicate_purchase
{
    base::uuid order_id{}; // the later order, whose money should be refunded
    std::int64_t number = 0;
    std::int64_t first_number = 0; // of the order that stays
    std::string email;
    std::string title;
};

// Pairs of paid orders of one buyer with the same lessons and overlapping times, the oldest first. Goods such as
// homework reviews add up, so they are no duplicates. A pair is gone once the seller has decided any refund of the
// later order.
// `order_id`: look at this later order alone.
std::vector<duplicate_purchase> find_duplicate_purchases(
    db::transaction& tx, const base::uuid& seller_id, const std::optional<base::uuid>& order_id = {});

// True if the school has a bot and this account has no Telegram. The Mini App creates an account without asking, so the
// person may have bought there under another one. False for a nil ID.
bool may_have_bought_in_telegram(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::billing
