// billing.ledger: ledger transactions (domain/ledger_entries.hpp), and sums over them. Each number that a page shows is such a
// sum.
#pragma once

#include "domain/ledger_entries.hpp"
#include "domain/provider_kind.hpp"

#include "coursegate/db/pool.hpp"

#include <optional>

namespace coursegate::billing {

struct ledger_order
{
    base::uuid order_id{};
    base::uuid seller_id{};
};

// Stores the ledger transaction unless it was booked before. `provider` goes into the entry of the account
// 'provider'.
void post_to_ledger(db::transaction& tx, const ledger_order& order, std::optional<provider_kind> provider,
    const ledger_transaction& posting);

// Checks orders against their payments, refunds and ledger transactions: orders with new entries since the last check,
// orders with known imbalances, and the next batch of older orders. Any number of instances may call it. Returns the
// number of orders with imbalances; billing.ledger_errors describes each imbalance.
int check_ledger_balances(db::transaction& tx);

} // namespace coursegate::billing
