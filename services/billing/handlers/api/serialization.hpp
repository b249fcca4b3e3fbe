// JSON serialization of sellers, products, promo codes and orders (see openapi.yaml), and resolving a request's
// seller.
#pragma once

#include "storage/orders/orders.hpp"
#include "storage/products.hpp"
#include "storage/sellers/sellers.hpp"

#include "coursegate/site/json_of.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/visitor.hpp"

#include <nlohmann/json.hpp>

#include <optional>
#include <string>

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(sold_course, (), (course_id, title, purchase_required_since, free_lessons))
BOOST_DESCRIBE_STRUCT(seller, (), (seller_id, name, contact, courses))

using site::json_of;
using site::json_or_null;
nlohmann::json json_of(const product& product);
nlohmann::json json_of(const promo_code& code);
nlohmann::json json_of(const order& order);

// Throws `request_error` naming the amount's or the currency's field.
money parse_money_body(site::body_reader& body);

// The seller that a request names in `seller_id`. If the request names none, the only seller that the caller sees.
// Throws `request_error` (missing_field, not_found) naming that field.
seller resolve_seller(
    db::transaction& tx, const site::visitor& viewer, const std::optional<std::string>& seller_id);

} // namespace coursegate::billing
