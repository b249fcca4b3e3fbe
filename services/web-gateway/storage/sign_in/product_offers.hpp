// The product details shown on the sign-in page.
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

BOOST_DEFINE_ENUM_CLASS(renewal_term, month, year)

constexpr renewal_term fallback_of(renewal_term)
{
    return renewal_term::month;
}

struct offer_on_sale
{
    std::string title;
    std::map<std::string, std::int64_t> prices{};        // by currency ("RUB"), in minor units
    std::map<std::string, renewal_term> renewal_terms{}; // by the currencies of a subscription
};

// Nothing for a draft, a withdrawn product, or an unknown ID.
std::optional<offer_on_sale> find_offer(db::transaction& tx, const base::uuid& product_id);

// The paths of the sellers' terms. At most two: enough to tell no seller from one, and one from several.
std::vector<std::string> list_seller_terms_paths(db::transaction& tx);

} // namespace coursegate::web_gateway
