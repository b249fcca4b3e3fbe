// Renews subscriptions: carries out the steps of domain/renewal_decision.hpp, and credits the charges that Telegram has
// made or that a restored backup has lost.
//
// A period is one order. Its ID, and that of each attempt to charge it, follow from the subscription and the period,
// and the payment worker looks for an attempt at the provider before it makes it. So neither a crash nor a restored
// backup charges a period twice.
#pragma once

#include "clients/payment_provider.hpp"
#include "storage/payments.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/events/envelope.hpp"

#include <vector>

namespace coursegate::billing {

// Leases the subscriptions that need advance_subscription(). After a crash or an error they are due again in a minute.
std::vector<base::uuid> claim_due_subscriptions(db::transaction& tx, int limit);
// Does all that is due for the subscription now, and schedules its next check. Idempotent.
void advance_subscription(db::transaction& tx, const base::uuid& subscription_id);

// Returns the ID of the next period's order, which it creates or reopens if need be. Lock the subscription first.
base::uuid open_next_period(db::transaction& tx, const base::uuid& subscription_id);

// Whether the payment worker may still start this charge of a saved method: its order is open, and its period is usable.
bool may_charge(db::transaction& tx, const base::uuid& payment_id);
// Call when such a charge has been declined.
void wake_subscription_of(db::transaction& tx, const base::uuid& order_id);

// Credits a charge that Telegram has made for the subscription. It pays the next period if that is due. It is refunded
// if it is early, or if the subscription is on hold or cancelled; `charge.order_id` is the order of its invoice.
void credit_provider_renewal(db::transaction& tx, const base::uuid& subscription_id, untracked_payment charge,
    const events::cause& cause);

// For a payment in the provider's list that a restored backup has lost. If it belongs to a renewal, stores it again
// for the payment worker to read, and returns true.
bool restore_renewal_payment(db::transaction& tx, const provider_account& account, const base::uuid& order_id,
    const provider_payment& listed);

extern const db::due_condition subscription_is_due;

} // namespace coursegate::billing
