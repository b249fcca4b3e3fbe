// The product that an author shows below the video, and the orders that a stream has brought.
#pragma once

#include "domain/streams/stream.hpp"
#include "storage/sales/offer_discounts.hpp"

#include "coursegate/base/money.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <boost/describe/class.hpp>
#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::stage {

// The card as batches have it: {title, path, prices: {"RUB": 150000}, seats_left, discount}. Null if no product is
// shown, billing does not sell the product now, or it has yet to create the offer's promo code.
nlohmann::json load_current_offer(db::transaction& tx, const base::uuid& show_id);

// The pages of the products that would add nothing for this viewer: "/shop/<id>".
std::vector<std::string> redundant_product_paths(db::transaction& tx, const base::uuid& user_id);

struct offerable_product
{
    base::uuid product_id{};
    std::string title;
    bool is_whole_course = false; // unlocks all of the stream's course
    bool is_shown = false;
    bool is_on_sale = true; // false only for the product that is shown
};
BOOST_DESCRIBE_STRUCT(offerable_product, (), (product_id, title, is_whole_course, is_shown, is_on_sale))

// What the course's seller sells now, and the product that is shown. The stream's whole course comes first.
std::vector<offerable_product> offerable_products(db::transaction& tx, const stream& stream);

// Of the promo code of the offer that is shown. `pending`: billing has yet to create it.
BOOST_DEFINE_ENUM_CLASS(promo_code_state, none, pending, set)

promo_code_state offer_code_state(db::transaction& tx, const base::uuid& show_id);

// Replaces the card, and does nothing if it is the same. The caller has locked the stream. billing creates a new code
// after the commit. Throws `request_error` naming "product_id" for a product that the course's seller does not sell
// now, and as authorize_discount().
void show_offer(db::transaction& tx, const site::visitor& viewer, const site::actor& by, const stream& stream,
    const base::uuid& product_id, const offer_discount& discount);
// The offer's promo code stays valid until its end.
void hide_offer(db::transaction& tx, const site::actor& by, const stream& stream);

// A row of the function `stream_orders`.
struct stream_order
{
    base::uuid order_id{};
    std::string title;
    base::time_point paid_at{};
    std::string currency;
    std::int64_t amount = 0; // in minor units
    std::int64_t refunded = 0;
    bool is_tip = false;

    base::money to_money(std::int64_t parts) const { return {parts, base::parse_currency(currency).value()}; }
};
BOOST_DESCRIBE_STRUCT(stream_order, (), (order_id, title, paid_at, currency, amount, refunded, is_tip))

// The newest first.
std::vector<stream_order> list_stream_orders(db::transaction& tx, const base::uuid& show_id);

} // namespace coursegate::stage
