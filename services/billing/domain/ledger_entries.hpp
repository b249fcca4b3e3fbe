// Double-entry bookkeeping: each ledger transaction moves money between accounts, and its entries sum to 0.
//
//   account    balance
//   provider   above 0: money that is held at the provider
//   buyer      below 0: the buyer's money, for an order that is not paid yet or for a pending refund
//   sales      below 0: what the seller earned
//   fees       above 0: what providers kept
//   disputes   above 0: what banks took back
//
// So all money has an owner. An order's buyer account is 0 once the order is paid and no refund is pending.
#pragma once

#include "domain/money.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"

#include <string>
#include <vector>

namespace coursegate::billing {

// Column: billing.ledger.account.
BOOST_DEFINE_ENUM_CLASS(ledger_account, provider, buyer, sales, fees, disputes)

struct ledger_entry
{
    ledger_account account{};
    std::int64_t parts = 0;
};

struct ledger_transaction
{
    std::string key; // "payment/<id>/received"; each key is booked only once
    billing::currency currency = billing::currency::rub;
    std::vector<ledger_entry> entries; // without entries of amount 0
};

// A payment succeeded: the provider holds the buyer's money. The fee is booked separately, because it may
// become known later.
ledger_transaction payment_entries(const base::uuid& payment_id, const money& amount);
ledger_transaction fee_entries(const base::uuid& payment_id, const money& fee);
// The buyer's money pays the order.
ledger_transaction revenue_entries(const base::uuid& order_id, const money& total);
// A refund was decided: `amount` moves from sales back to the buyer.
ledger_transaction refund_owed_entries(const base::uuid& refund_id, const money& amount);
ledger_transaction refund_sent_entries(const base::uuid& refund_id, const money& amount);
ledger_transaction chargeback_entries(const base::uuid& dispute_id, const money& amount);

} // namespace coursegate::billing
