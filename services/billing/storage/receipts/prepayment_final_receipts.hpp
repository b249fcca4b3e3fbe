// billing.final_receipts: the receipt that settles a prepayment on the day for which the money was paid.
//
// The amount is committed before the provider is called, and the payment's id is the call's key. After a crash
// at any point the receipt is looked up at the provider first, so it is issued once.
#pragma once

#include "clients/payment_provider.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

struct due_receipt
{
    provider_account account;
    payment_request payment; // `amount` is what the receipt settles
    int poll_count = 0;
};
// Fixes the amounts of the prepayments whose day has come, and leases up to `limit` receipts for 90 seconds.
std::vector<due_receipt> claim_due_receipts(db::transaction& tx, const base::keyring& keys, int limit);
void record_provider_response(db::transaction& tx, const due_receipt& due, const receipt_response& response);

// Column: billing.final_receipts.state.
enum class final_receipt_state
{
    waiting, // for the day of the event
    due,
    issued,
    manual,     // the provider has not issued it, so the seller must
    not_needed, // nothing is left of the payment
};
BOOST_DESCRIBE_ENUM(final_receipt_state, waiting, due, issued, manual, not_needed)

// What the seller has to know or to do about a prepayment.
struct final_receipt
{
    final_receipt_state state = final_receipt_state::waiting;
    bool is_automatic = true; // the provider makes the receipts
    money amount;             // of the payment while it waits, then of the final receipt
    std::optional<base::time_point> event_starts_at{}; // nothing: the event was cancelled
};
std::vector<final_receipt> final_receipts_of(db::transaction& tx, const base::uuid& order_id);

extern const db::due_condition final_receipt_is_due;

} // namespace coursegate::billing
