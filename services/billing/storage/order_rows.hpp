// SQL fragments and helpers that the statements about orders share. Private to storage/.
#pragma once

#include "storage/orders.hpp"

#include "coursegate/db/transaction.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

inline constexpr std::string_view service = "billing";

// Of billing.orders o.
#define ORDER_COLUMNS                                                                                            \
    " o.order_id, o.number, o.seller_id, o.product_id, o.user_id, o.email, o.title, o.currency, o.full_price,"   \
    " o.total, o.state, o.given_by is not null as is_given, o.created_at, o.expires_at, o.paid_at, o.begins_at," \
    " o.ends_at, coalesce((select code from billing.codes where code_id = o.code_id), '') as code "

// For billing.orders o: the money that has arrived, and is neither spent nor being refunded.
#define MONEY_AT_HAND                                                                                        \
    " (coalesce((select -sum(l.amount) from billing.ledger l"                                                \
    "     where l.order_id = o.order_id and l.account = 'buyer'), 0)"                                        \
    "  - coalesce((select sum(r.amount) from billing.refunds r join billing.payments p using (payment_id)"   \
    "     where p.order_id = o.order_id and r.state <> 'returned'), 0))::bigint "

// Whether `user` already owns all of `contents`, at least up to `until`. Other daemons' goods never count as
// owned, because a buyer can always buy more of them.
#define OWNS(user, contents, until)                                                                            \
    " not exists (select from jsonb_to_recordset(" contents                                                    \
    ") as c(course_id bigint, module_id bigint, lesson_id bigint, item_id uuid)"                               \
    "   where c.item_id is not null or not exists (select from billing.entitlements e where e.user_id = " user \
    "     and e.course_id = c.course_id and coalesce(e.until, 'infinity') >= coalesce(" until                  \
    ", 'infinity')"                                                                                            \
    "     and (e.lesson_id is null or e.lesson_id = c.lesson_id or e.module_id = c.module_id))) "

// Whether the order `newer` buys the same as `older`. The seller may have added lessons to the product in
// between.
#define SAME_AGAIN(newer, older)                                                                             \
    " (" newer ".contents = " older ".contents"                                                              \
    " or " newer ".product_id = " older ".product_id and " newer ".contents @> " older ".contents) "

// Disables sequential scans in the plans that the rest of the transaction makes. A new shop may get thousands
// of orders within a minute, and a plan made for its first hundred would scan all orders at each purchase
// until PostgreSQL updates its statistics.
void plan_by_index(db::transaction& tx);

order read_order(const pqxx::row& r);
std::vector<base::uuid> order_ids(const pqxx::result& rows);

// Locks all of a buyer's orders, in id order, because what one order opens affects the others.
void lock_orders_of(db::transaction& tx, const base::uuid& user_id);

// Releases the promo code uses that these orders hold.
void release_uses(db::transaction& tx, const std::vector<base::uuid>& orders);

// entitlement_changed
events::envelope rights_changed(
    const base::uuid& user_id, std::int64_t course_id, const events::cause& because);

// Formats an amount for a text whose language is not known yet: "1 500 ₽", "$12.50".
std::string in_a_text(const money& m);

} // namespace coursegate::billing
