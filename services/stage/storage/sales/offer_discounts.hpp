// The discounts that staff may put on an offer. The rights are those of billing's promo codes.
#pragma once

#include "domain/streams/stream.hpp"

#include "coursegate/base/money.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/visitor.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::stage {

inline constexpr int max_discount_minutes = 30 * 24 * 60;

// No discount, an existing promo code, or a new one.
struct offer_discount
{
    std::optional<base::uuid> code_id{};
    std::optional<int> percent{};
    std::optional<int> minutes{}; // how long the new code is valid
};

struct offerable_code
{
    base::uuid code_id{};
    std::string code;
    int percent = 0;                         // the discount is either a percentage,
    std::optional<base::money> amount_off{}; // or a fixed amount
    std::optional<base::uuid> product_id{};  // nullopt: it applies to all products
};

// Whether `viewer` manages the sales of all courses of the stream's seller.
bool may_give_discounts(db::transaction& tx, const site::visitor& viewer, const stream& stream);

// The usable codes of the stream's seller that `viewer` may see, among the newest 100.
std::vector<offerable_code> offerable_codes(
    db::transaction& tx, const site::visitor& viewer, const stream& stream);

// Throws `request_error` naming "code_id", "percent" or "minutes" unless `viewer` may offer the product at this
// discount. A code that `viewer` may not see is refused like an unknown one.
void authorize_discount(db::transaction& tx, const site::visitor& viewer, const stream& stream,
    const base::uuid& product_id, const offer_discount& discount);

} // namespace coursegate::stage
