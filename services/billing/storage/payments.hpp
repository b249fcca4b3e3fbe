// billing.payments: each payment's way from "wanted" to the order that it pays.
//
// The row stands before the provider is asked, so a crash at any point finds it: what was wanted is asked for, what was asked for is
// asked again with the same key, what is open is read again.
#pragma once

#include "clients/provider.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/envelope.hpp"
#include "coursegate/site/principal.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

struct payment
{
    base::uuid payment_id{};
    base::uuid order_id{};
    std::string provider;
    money amount;
    payment_state state = payment_state::wanted;
    std::string pay_url;  // where the buyer pays, or
    std::string pay_text; // what the buyer reads instead, in lines
    std::string detail;
    base::time_point created_at{};
    std::optional<base::time_point> succeeded_at{};
};

// By which ways a seller takes this currency: "yookassa", "transfer".
std::vector<std::string> ways_to_pay(db::transaction& tx, const base::uuid& seller_id, currency c);

bool needs_email(std::string_view provider); // it sends the receipt there

// A payment of what the order still lacks, by this way; one that waits for the same is given again. The order waits as long as that
// way takes. Throws `refused` naming "way".
payment want_payment(db::transaction& tx, const base::uuid& order_id, const std::string& way);

// The same for a new order: the payment's id. Nothing where the order is paid, or its seller does not take money this way.
std::optional<base::uuid> want_first_payment(
    db::transaction& tx, const base::uuid& order_id, const std::string& way);

std::vector<payment> payments_of(db::transaction& tx, const base::uuid& order_id); // the newest first

// ---- What staff confirm ----

struct awaited_payment
{
    billing::payment payment;
    std::int64_t order_number = 0;
    std::string email;
    std::string title;
};
// Those that nobody but the seller sees arrive: bank transfers. The oldest first.
std::vector<awaited_payment> awaited_by_hand(db::transaction& tx, const base::uuid& seller_id);
// So much has arrived, which may be less or more than was asked for. Throws `refused` naming "amount", or not_found.
void confirm_by_hand(
    db::transaction& tx, const site::actor& by, const base::uuid& payment_id, const money& arrived);

// ---- What the payment worker does ----

// Payments and refunds that are due are named in this topic (db::pool::on_commit).
inline constexpr std::string_view payments_topic = "billing.payments";

struct due_payment
{
    provider_account account;
    payment_request request;
    int looks = 0; // since something was heard of it
};
// Those whose turn it is. Nobody else takes them for a minute, or until note_answer().
std::vector<due_payment> take_due_payments(db::transaction& tx, const base::keyring& keys, int most);
// This payment, whenever its turn is. Nothing where somebody has taken it.
std::optional<due_payment> take_payment(
    db::transaction& tx, const base::keyring& keys, const base::uuid& payment_id);

// What the provider answered. Another amount, currency or order than ours is credited to nobody and becomes a difference
// for staff. A success is booked once, and settles its order (storage/orders.hpp).
void note_answer(db::transaction& tx, const due_payment& p, const payment_answer& a);

// Somebody says that something has happened to it: it is read at once, or once more after whoever reads it now.
void look_soon(db::transaction& tx, const base::uuid& payment_id);
void look_soon(db::transaction& tx, const base::uuid& account_id, const notice& n);

// How long the oldest has waited for its provider's word; 0 where none does. What waits for a buyer or for staff does not count.
struct unsettled
{
    std::chrono::seconds payments{0};
    std::chrono::seconds refunds{0};
};
unsettled longest_unsettled(db::transaction& tx);

// Money that a provider has for an order of ours, by a payment that we know nothing of: an invoice was paid twice.
struct found_payment
{
    base::uuid order_id{};
    base::uuid account_id{};
    std::string object_id;
    money amount;
};
// Booked once, and settles the order.
void credit_found(db::transaction& tx, const found_payment& f, const events::cause& because = {});

} // namespace coursegate::billing
