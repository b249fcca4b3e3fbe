// billing.orders: who ordered what, at which price, and what it opens.
//
// Each change is one transaction with what it leads to: entitlements, entitlement_changed, what the buyer is told. A crash before COMMIT
// leaves nothing of it; after it the outbox has the events.
#pragma once

#include "domain/money.hpp"
#include "domain/price.hpp"
#include "domain/states.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/envelope.hpp"
#include "coursegate/site/principal.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

struct order
{
    base::uuid order_id{};
    std::int64_t number = 0;
    base::uuid seller_id{};
    base::uuid product_id{};
    base::uuid user_id{};
    std::string email;
    std::string title;
    money full_price;
    money total;
    std::string code; // the promo code; empty: none
    order_state state = order_state::open;
    bool is_given = false; // by hand, without money
    base::time_point created_at{};
    base::time_point expires_at{};
    std::optional<base::time_point> paid_at{};
    std::optional<base::time_point> begins_at{};
    std::optional<base::time_point> ends_at{};
};

std::optional<order> find_order(db::transaction& tx, const base::uuid& order_id);
// The buyer's account is gone, and the order has a pseudonym instead.
bool has_buyer_left(db::transaction& tx, const base::uuid& user_id);
// Only where there is none yet.
void note_email(db::transaction& tx, const base::uuid& order_id, const std::string& email);
// Locked until the transaction ends. Throws `refused` (not_found).
order locked_order(db::transaction& tx, const base::uuid& order_id);
std::vector<order> orders_of(db::transaction& tx, const base::uuid& user_id); // the newest first

struct order_search
{
    base::uuid seller_id{};
    std::string text{}; // a number, or a part of an e-mail or a title; empty: all
    std::optional<order_state> state{};
    std::int64_t below = 0; // the last number of the page before; 0: from the newest on
    int most = 50;
};
std::vector<order> search_orders(db::transaction& tx, const order_search& s); // the newest first

// What is still to be paid: less than the total where a part has arrived, and nothing where nobody waits for money.
money lacking(db::transaction& tx, const order& o);

// Its buyer has all that it would open, for as long.
bool is_had(db::transaction& tx, const base::uuid& order_id);

// An open order waits at least until then: for money that takes its time.
void wait_until(db::transaction& tx, const base::uuid& order_id, base::time_point t);

struct order_wish
{
    base::uuid order_id{}; // made by whoever asks: the same one again is the same order
    base::uuid product_id{};
    base::uuid user_id{};
    std::string email;
    billing::currency currency = billing::currency::rub;
    std::string code{};              // as typed; empty: none
    std::optional<money> expected{}; // what the page had shown: another price is refused
    std::string way{};               // by which to pay ("yookassa"); empty: the buyer says so later
};

struct placed_order
{
    std::optional<order_refusal> refusal{};
    billing::order order{};                 // without a refusal; paid at once where nothing is to be paid
    std::optional<base::uuid> payment_id{}; // where the order is new, and its seller takes money by that way
};

// Locks the buyer, then the buyer's orders, then the promo codes; settling takes the last two in the same order. A crash
// before COMMIT leaves no order. After COMMIT, and where nobody knows (db::in_doubt), the same order_id finds the order.
//
// A product that is sold for days, months or years goes on from the end of what its buyer has: so the buyer renews it.
// A second order of the same product expires the unpaid first one; whichever order is paid, the others expire.
placed_order place_order(db::transaction& tx, const order_wish& wish);

// What place_order would say, for a page that shows the price first.
struct quote
{
    std::optional<order_refusal> refusal{};
    money full_price;
    money total; // without a refusal
    std::optional<base::uuid> code_id{};
};
quote quoted(db::transaction& tx, const order_wish& wish);

// Money of this order was booked. An order that has enough is paid, and what was bought opens; domain/settling.hpp says
// what becomes of the rest, and the buyer is told.
void settle(db::transaction& tx, const base::uuid& order_id, const events::cause& because = {});

// All that is earned goes back, or a person has decided that what was bought closes: it does so at once, whenever the money arrives.
void take_back(db::transaction& tx, const base::uuid& order_id, const events::cause& because = {});

// The money of a refund has arrived at the buyer: publishes refund_made.
void tell_of_refund(db::transaction& tx, const base::uuid& refund_id, const events::cause& because = {});

// Opens a product to somebody without money; `wish` needs no currency, code or price. Throws `refused` naming "product" or "user".
order give(db::transaction& tx, const site::actor& by, const order_wish& wish);

// One that is not paid yet: what had arrived for it goes back. Throws `refused` (not_found, conflict).
void cancel(db::transaction& tx, const site::actor& by, const base::uuid& order_id);

} // namespace coursegate::billing
