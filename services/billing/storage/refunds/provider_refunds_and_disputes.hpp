// Reversals: refunds and disputes as the provider reports them, wherever they began. A webhook only makes the payment
// due; the payment worker then reads the payment's reversals from the provider. The hourly reconciliation finds the
// reversals whose webhook was lost.
//
// A crash before the webhook is stored: the provider resends it. A crash later: the payment is due again when its
// lease ends. Each reversal counts once, by the provider's id.
//
// Our own refunds carry our ID, so they are never confused with those that began at the provider.
#pragma once

#include "clients/payment_provider.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/envelope.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

// A commit that makes a payment's reversals due wakes this topic (db::pool::on_commit).
inline constexpr std::string_view reversals_topic = "billing.reversals";

// Makes the reversals of the payment with this provider's id due, as soon as the payment is credited.
void schedule_reversals_poll(
    db::transaction& tx, const base::uuid& account_id, const std::string& provider_object_id);

struct due_reversals
{
    provider_account account;
    payment_request payment;  // only payment_id and provider_object_id are set
    base::time_point lease{}; // its end
    int poll_count = 0;
};
// Leases the due payments for 45 seconds, or until record_reversals().
std::vector<due_reversals> claim_due_reversals(db::transaction& tx, const base::keyring& keys, int limit);
// When the next payment is due; nothing: no payment waits.
std::optional<base::time_point> next_reversals_poll_time(db::transaction& tx);
// Records the listed reversals. No list means that the provider did not respond, and the call is retried.
void record_reversals(
    db::transaction& tx, const due_reversals& due, const std::optional<transaction_page>& listed);

// Books a refund that we did not ask for, notifies the buyer, and revokes access if all of the order's money is back.
// A stuck refund of ours counts as sent, as far as this refund covers it. False: call again later, because the payment
// is not credited yet, or because a refund of ours must get its response first.
bool record_external_refund(db::transaction& tx, const base::uuid& account_id,
    const provider_refund& reported, const events::cause& cause = {});

} // namespace coursegate::billing
