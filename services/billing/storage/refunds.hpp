// billing.refunds: money on its way back. The row stands before the provider is asked; a crash between the two, or between the answer and
// what is written down of it, has the provider asked again with the same key.
#pragma once

#include "clients/provider.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

struct refund
{
    base::uuid refund_id{};
    base::uuid payment_id{};
    std::string provider;
    money amount;
    refund_state state = refund_state::decided;
    bool is_by_itself = false; // nobody decided it, and the reason is a text of the catalogue
    std::string reason;
    std::string detail; // what keeps it, in the provider's word; "by_hand"; or the proof of who has sent it
    base::time_point decided_at{};
    std::optional<base::time_point> returned_at{};
};

struct refund_decision
{
    base::uuid order_id{};
    money amount;        // all that is left closes what was bought; 0: nothing goes back, and it only closes
    bool closes = false; // a part does, too
    std::string reason;
};
// One refund for each payment that it takes, the newest first. Throws `refused` naming "amount" where that is more than what was paid and is not on its way back.
std::vector<refund> decide_refund(db::transaction& tx, const site::actor& by, const refund_decision& d);

// What came too much goes back by itself. storage/orders.cpp calls it in settle().
void return_surplus(
    db::transaction& tx, const base::uuid& order_id, const money& surplus, const std::string& reason);

std::vector<refund> refunds_of(db::transaction& tx, const base::uuid& order_id); // the newest first

struct stuck_refund
{
    billing::refund refund;
    base::uuid order_id{};
    std::int64_t order_number = 0;
    std::string email;
};
// Those that wait for a person of the seller's: returned_by_hand() or try_again(). The oldest first.
std::vector<stuck_refund> stuck_refunds(db::transaction& tx, const base::uuid& seller_id);

// A person has sent the money by other means, or wants the provider asked again. Throw `refused`: not_found, conflict for one that is not
// stuck; "proof" may not be empty.
void returned_by_hand(
    db::transaction& tx, const site::actor& by, const base::uuid& refund_id, const std::string& proof);
void try_again(db::transaction& tx, const site::actor& by, const base::uuid& refund_id);

// ---- What the payment worker does ----

struct due_refund
{
    provider_account account;
    refund_request request;
    int looks = 0;
};
std::vector<due_refund> take_due_refunds(db::transaction& tx, const base::keyring& keys, int most);
void note_answer(db::transaction& tx, const due_refund& r, const refund_answer& a);

} // namespace coursegate::billing
