// Products, prices and promo codes (billing.products, prices and promo_codes).
//
// A promo code never exceeds its usage limit, because that would spend the seller's money. An order counts as one use.
// An unpaid order reserves its use for ten minutes from the buyer's first order with the code. After that, another
// buyer may take the use if no other is left, and a late payment of the first order is refunded.
#pragma once

#include "domain/money.hpp"
#include "domain/term.hpp"
#include "domain/unlock_mode.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/texts/localizer.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

// Column: billing.products.state. API: ProductState.
BOOST_DEFINE_ENUM_CLASS(product_state, draft, on_sale, withdrawn)

struct content
{
    std::int64_t course_id = 0;
    std::int64_t module_id = 0; // 0: none
    std::int64_t lesson_id = 0; // 0: none; neither: the whole course
    base::uuid item_id{};       // an item of another daemon's goods; nil: the content unlocks lessons

    auto operator<=>(const content&) const = default;
};

inline constexpr int max_product_capacity = 10'000;

struct product
{
    base::uuid product_id{};
    base::uuid seller_id{};
    std::string title;
    std::string description; // Markdown
    billing::term term = billing::term::forever;
    int days = 0;                            // of the term `days`
    std::optional<base::time_point> until{}; // of the term `until`
    product_state state = product_state::draft;
    std::vector<content> contents{}; // sorted by their ids; no content includes another
    std::vector<money> prices{};     // one for each currency, in the order of `currency`
    // To save_product(), `no_videos` means "as before"; a new product then gets `on_progress` in paywalled courses.
    billing::unlock_mode unlock_mode = billing::unlock_mode::no_videos;
    std::optional<int> capacity{};                    // nothing: unlimited
    std::optional<base::uuid> shares_capacity_with{}; // a buyer also takes one of that product's seats
    std::optional<int> seats_left{}; // read only, also of other daemons' goods; nothing: unlimited
    // Read only: see billing.product_goods().
    bool is_sold_per_unit = false;
    bool is_paused = false;
    // Read only, and empty unless billing keeps the product for another daemon's listing
    // (storage/listings/listing_product_sync.hpp).
    std::string listing_path{};  // the page that sells it
    std::string listing_title{}; // of that page; empty: the product has its own card in the shop
    std::string staff_path{};    // the page on which it is edited
    std::optional<base::time_point> event_starts_at{};
    texts::event_zone zone{}; // of event_starts_at
    bool is_restricted = false;
    bool allows_custom_amount = false; // the buyer names the amount, and `prices` is empty

    bool is_purchasable() const { return state == product_state::on_sale && !is_paused; }
    bool is_free() const;
    bool unlocks_lessons() const; // false: the product has only other daemons' goods
};
// Its columns, and members of the API's response.
BOOST_DESCRIBE_STRUCT(product, (),
    (product_id, seller_id, title, description, until, state, capacity, shares_capacity_with, seats_left))

// The newest first; without those that are restricted or have a custom amount.
std::vector<product> list_seller_products(db::transaction& tx, const base::uuid& seller_id);
std::optional<product> find_product(db::transaction& tx, const base::uuid& product_id);
// The products on sale that contain part of this course, which a locked lesson's buy button leads to; `course_id` 0:
// all products on sale. Products that unlock the whole course come first, those that unlock no lesson last. A product
// whose end date has passed is not on sale. Listed products unlock no course, so only `course_id` 0 has them.
std::vector<product> list_products_on_sale(db::transaction& tx, std::int64_t course_id);

// Inserts or replaces the whole product, by its id. Contents must belong to the seller's courses, and a product on
// sale needs contents and a price. Throws `request_error`: naming the wrong field ("title", "description", "days",
// "until", "contents", "prices", "capacity", "shares_capacity_with"); not_found for another seller's product; conflict
// for a listed product.
void save_product(db::transaction& tx, const site::actor& by, const product& params);

struct promo_code
{
    base::uuid code_id{};
    base::uuid seller_id{};
    std::string code;                  // normalized by normalize_promo_code() (domain/promo_code_pricing.hpp)
    int percent = 0;                   // the discount is either a percentage,
    std::optional<money> amount_off{}; // or a fixed amount, valid for its currency only
    std::optional<base::uuid> product_id{};
    std::optional<int> max_redemptions{};
    int max_per_person = 1;
    std::optional<base::time_point> until{};
    int redemption_count = 0;
    bool is_enabled = true;
};
// Its columns, and members of the API's response.
BOOST_DESCRIBE_STRUCT(promo_code, (),
    (code_id, seller_id, code, product_id, max_redemptions, max_per_person, until, redemption_count,
        is_enabled))

// The newest first.
std::vector<promo_code> list_promo_codes(db::transaction& tx, const base::uuid& seller_id);
std::optional<promo_code> find_promo_code(
    db::transaction& tx, const base::uuid& seller_id, std::string_view raw_code);
// Inserts or updates the code by its id, and leaves `redemption_count` unchanged. Throws `request_error`: naming
// "code", "percent", "amount_off.amount", "product_id", "max_redemptions", "max_per_person" or "until"; not_found for
// another seller's code.
void save_promo_code(db::transaction& tx, const site::actor& by, const promo_code& params);

// The price with the code's discount. A fixed discount in another currency changes nothing.
money discounted_price(const money& price, const promo_code& code);

} // namespace coursegate::billing
