// A subscriber changes the payment method by paying the next period early, and the subscription adopts the method that
// this payment saves. The automatic charge would pay the same order, so a period is never paid twice.
//
// The automatic charge waits about an hour for a buyer who is paying. Money that comes after it is refunded.
#pragma once

#include "storage/payments.hpp"
#include "storage/subscriptions.hpp"

namespace coursegate::billing {

// The providers that save the method which pays this order. A seller who stops offering renewal keeps it for
// existing subscribers.
std::vector<provider_kind> list_saving_providers(db::transaction& tx, const order& order);

struct method_change_offer
{
    int period = 0;                         // the one that would be paid
    std::vector<provider_kind> providers{}; // empty: the method cannot be changed now
};
method_change_offer load_method_change_offer(db::transaction& tx, const subscription& subscription);

// Returns the payment that the buyer is to make; the same one for a repeated call. Nothing if `period` or `provider`
// is no longer offered, because the automatic charge has come first, for example.
std::optional<payment> begin_method_change(db::transaction& tx, const base::uuid& subscription_id, int period,
    std::optional<provider_kind> provider);

// Whether the buyer may be on the provider's page for such a payment. The automatic charge waits meanwhile.
bool is_method_change_under_way(db::transaction& tx, const base::uuid& subscription_id);

} // namespace coursegate::billing
