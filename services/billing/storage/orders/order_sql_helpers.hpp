// SQL fragments and helpers that the statements about orders share. Private to storage/.
#pragma once

#include "storage/orders/orders.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/texts/localizer.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

inline constexpr std::string_view service = "billing";

// Applies to statements planned during the rest of the transaction. A new shop may sell thousands within a minute, and
// a plan made for its first hundred orders scans them all at each purchase until PostgreSQL analyzes the table again.
// A purchase reads everything by key, so the plans are kept, too.
void prefer_index_scans(db::transaction& tx);

// Reads a row with the columns of billing.orders and `code`: the promo code, null without one.
order read_order(const pqxx::row& row);
std::vector<base::uuid> read_order_ids(const pqxx::result& rows);

// Locks all of a buyer's orders, in id order, because what one order unlocks affects the others.
void lock_buyer_orders(db::transaction& tx, const base::uuid& user_id);
// The same, and nobody else makes a new order for the buyer until the transaction ends.
void lock_buyer_and_orders(db::transaction& tx, const base::uuid& user_id);

// Releases the promo code uses that these orders hold.
void release_promo_uses(db::transaction& tx, const std::vector<base::uuid>& orders);

events::envelope entitlement_changed_event(
    const base::uuid& user_id, std::int64_t course_id, const events::cause& cause);

// Formats an amount for a text whose language is not known yet: "1 500 ₽", "$12.50".
std::string format_money_neutral(const money& amount);

// The defaults if the account is gone.
texts::user_locale locale_of_user(db::transaction& tx, const base::uuid& user_id);
std::string format_money_for_user(db::transaction& tx, const base::uuid& user_id, const money& amount);

} // namespace coursegate::billing
