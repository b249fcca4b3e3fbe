// billing.waitlist_entries: waitlists of sold-out products. waitlist_offers.hpp makes the offers.
//
// A person's row is locked after that person's orders. Each change is one transaction and idempotent, so after a crash
// the same request can be sent again.
#pragma once

#include "domain/money.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <boost/describe/class.hpp>

#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

// One person's entry for one product. It has either a position or an offer.
struct waitlist_entry
{
    base::uuid product_id{};
    std::string title;
    int quantity = 1;
    base::time_point joined_at{};
    int expired_offer_count = 0;            // offers that were not taken in time
    std::optional<int> waitlist_position{}; // from 1
    std::optional<int> seats_left{};        // of the product; nothing: its limit is gone
    std::optional<base::uuid> order_id{};
    std::optional<base::time_point> offered_until{};
};
BOOST_DESCRIBE_STRUCT(waitlist_entry, (),
    (product_id, title, quantity, joined_at, expired_offer_count, waitlist_position, seats_left, order_id,
        offered_until))

// The oldest first; with `product_id`, at most one.
std::vector<waitlist_entry> list_waitlist_entries(
    db::transaction& tx, const base::uuid& user_id, const std::optional<base::uuid>& product_id = {});

// What a person can do about a product now. A nil `user_id` is a visitor who has not signed in.
struct waitlist_status
{
    int people = 0;                            // on the waitlist
    int max_quantity = 0;                      // that the person may request
    int free_seats = 0;                        // that the person can order at once, at most `max_quantity`
    std::optional<base::uuid> open_order_id{}; // the person's unpaid order of the product
    std::optional<waitlist_entry> entry{};
};
waitlist_status load_waitlist_status(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id);

struct waitlist_input
{
    base::uuid product_id{};
    base::uuid user_id{};
    int quantity = 1;
    billing::currency currency = billing::currency::rub;
    std::string tracking_tag{};           // as site::normalize_source_tag() returns it
    std::optional<std::string> network{}; // as buyer_network() returns it
};
// Puts the person at the end of the waitlist; a person on the waitlist keeps the position and changes the quantity.
// Throws `request_error`: invalid naming "quantity"; conflict with the slug not_on_sale, bought_already, not_sold_out,
// has_order (an unpaid one), held_too_long, waitlist_full or too_many_waitlists.
void join_waitlist(db::transaction& tx, const waitlist_input& params);

// Also declines an offer: its order is cancelled, and its seats are free. Does nothing if there is no entry.
void leave_waitlist(db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id);

struct waitlist_member
{
    std::string email; // empty: the account has none
    int quantity = 1;
    base::time_point joined_at{};
    int expired_offer_count = 0;
    std::optional<int> waitlist_position{};
    std::optional<base::uuid> order_id{};
    std::optional<base::time_point> offered_until{};
    // Why there is no offer yet: paused, no_place, too_few_seats, is_ordering, or due (an offer is being made).
    std::optional<std::string> reason{};
    base::uuid user_id{}; // not in the API
};
BOOST_DESCRIBE_STRUCT(waitlist_member, (),
    (email, quantity, joined_at, expired_offer_count, waitlist_position, order_id, offered_until, reason))

// For the seller: the offers, then the waitlist.
std::vector<waitlist_member> list_waitlist_members(db::transaction& tx, const base::uuid& product_id);
// The seller's products for which somebody waits or has an offer.
std::vector<base::uuid> products_with_waitlist(db::transaction& tx, const base::uuid& seller_id);

void delete_waitlist_entries(db::transaction& tx, const base::uuid& user_id);
// Where both accounts wait for one product, the entry with an offer stays, else the one further ahead.
void merge_waitlist_entries(db::transaction& tx, const base::uuid& from, const base::uuid& to);

} // namespace coursegate::billing
