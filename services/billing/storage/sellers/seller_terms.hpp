// billing.seller_terms: a seller's legal details and terms of sale.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

// In the order of the form.
// Column: billing.seller_terms.kind.
BOOST_DEFINE_ENUM_CLASS(business_type, self_employed, sole_proprietor, company, person)

struct seller_terms
{
    business_type kind{};
    std::string legal_name;
    std::string tax_number; // a person may have none
    std::string offer;      // offer, refunds and privacy: Markdown, or one URL
    std::string refunds;    // may be empty if there is a refund schedule
    std::string privacy;
    // The refund schedule: each tier has a number of days after payment, in ascending order, and a percentage.
    std::vector<std::int64_t> refund_tier_days{};
    std::vector<std::int64_t> refund_tier_percents{};

    // The percentage for a buyer who asks `after` the payment: 0 past the refund schedule; nothing without a refund
    // schedule.
    std::optional<std::int64_t> refund_percent(base::time_point::duration after) const;
};

// The terms that held at `as_of` or, if the seller had none yet, the first ones. Without `as_of`: today's terms.
std::optional<seller_terms> find_seller_terms(
    db::transaction& tx, const base::uuid& seller_id, std::optional<base::time_point> as_of = {});

// Throws `request_error` naming "legal_name", "tax_number", "offer", "scale", "refunds" or "privacy".
void save_seller_terms(
    db::transaction& tx, const site::actor& by, const base::uuid& seller_id, seller_terms params);

// Whether the seller has to give terms before a product goes on sale. Sellers who signed up before terms were required
// need not.
bool needs_seller_terms(db::transaction& tx, const base::uuid& seller_id);

} // namespace coursegate::billing
