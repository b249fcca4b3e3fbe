// billing.ledger: bookings (domain/ledger.hpp), and sums over them. Each number that a page shows is such a sum.
#pragma once

#include "domain/ledger.hpp"

#include "coursegate/db/pool.hpp"

#include <string>

namespace coursegate::billing {

struct booked_order
{
    base::uuid order_id{};
    base::uuid seller_id{};
};

// Writes it down once; false: it was booked before. `provider` is that of the account 'provider'.
bool book(db::transaction& tx, const booked_order& o, const std::string& provider, const booking& b);

// Compares each order with its payments, refunds and bookings: those with news since the last look, those with faults, and a part of the
// older ones. Any number of instances may call it. How many have faults; billing.ledger_faults has them in words.
int check_ledger(db::transaction& tx);

} // namespace coursegate::billing
