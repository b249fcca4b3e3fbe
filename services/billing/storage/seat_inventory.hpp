// billing.stocks: limited seats and inventory.
//
// Triggers on billing.orders keep `taken` in step, so code that expires, cancels or refunds an order calls nothing
// here. Seats are taken at once and freed at COMMIT. The order of locks is: buyer, orders, promo codes, the seller's
// stocks.
//
// A product has limited seats if it sets `capacity`, shares the capacity of another product, or contains goods with
// stocks. Open orders, paid orders and gifts take seats. A late payment takes an available seat or is refunded.
//
// A course counts people: a student has one seat until access ends. Goods count units, even after an account is
// deleted, because a friend may hold the ticket. Lowering a limit takes no seat away.
#pragma once

#include "storage/orders/orders.hpp"
#include "storage/products.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace coursegate::billing {

// How many items of the product this buyer can order, counting the seats that the buyer holds already; nothing:
// unlimited. Takes no lock. A nil `user_id` is a visitor who has not signed in.
std::optional<int> available_seats(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id);

// The product's title, if the product is on sale, has no seat for this buyer, and the buyer has not ordered it. Takes
// no lock.
std::optional<std::string> title_if_sold_out(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id);

// available_seats() under the lock of the seller's stocks: the result is valid until the transaction ends.
std::optional<int> lock_available_seats(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id);

// The same without the seats that belong to people on the waitlist, whose offers are about to be made.
std::optional<int> lock_unreserved_seats(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id);

// Whether the buyer has held seats without paying for so long that the remaining seats go to others.
bool has_held_unpaid_seats_too_long(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id, int quantity);

// Erases the network of up to `limit` orders that are older than a day; returns how many.
int purge_order_networks(db::transaction& tx, int limit);

// The buyer's unpaid order that holds seats of the product, if there is one.
std::optional<order> find_seat_reservation(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id);

// For late money: whether the expired order's seats are still free. Locks them, and the buyer's codes before them.
bool try_reclaim_expired_seats(db::transaction& tx, const base::uuid& order_id);

// Call last in a transaction that changes orders of several sellers: locks the sellers' stocks in one order.
void lock_stocks_of(db::transaction& tx, const std::vector<base::uuid>& orders);

// Frees the seats of at most `limit` paid orders whose term has ended. Returns their number.
int release_expired_seats(db::transaction& tx, int limit);

// Has the open payments of these orders closed at their providers, if the orders held seats.
void schedule_closing_payments(db::transaction& tx, const std::vector<base::uuid>& expired);

// Saves `capacity` and `shares_capacity_with` of a stored product. Throws `request_error` naming either.
void save_capacity(db::transaction& tx, const product& product);

// A product's stock as its seller reads it.
struct stock_level
{
    int max_count = 0;
    int taken = 0; // more than `max_count` after the limit was lowered
    int held = 0;  // the unpaid part of `taken`
};
// Of the product's stock with the fewest free seats; nothing: the product is unlimited.
std::optional<stock_level> stock_level_of(db::transaction& tx, const base::uuid& product_id);

// Compares the next stocks, and those that were wrong, with their orders. Returns each wrong stock's id and a
// description of the mismatch. The caller has locked billing.ledger_check_cursor.
std::vector<std::pair<base::uuid, std::string>> find_inconsistent_stocks(db::transaction& tx);

} // namespace coursegate::billing
