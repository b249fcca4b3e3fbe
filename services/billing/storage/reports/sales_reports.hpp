// The ledger entries behind the figures of sales_figures.hpp, and their sums.
#pragma once

#include "domain/ledger_entries.hpp"
#include "domain/money.hpp"
#include "domain/provider_kind.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

struct entry_filter
{
    base::uuid seller_id{};
    std::string account{};  // a ledger_account as the URL has it; empty: all
    std::string provider{}; // a provider_kind, likewise
    std::optional<billing::currency> currency{};
    std::optional<base::uuid> product_id{};
    std::optional<base::uuid> order_id{};
    base::time_point from = base::time_point::min();
    base::time_point to = base::time_point::max(); // not included
    bool is_by_payment_date = false; // `from` and `to` apply to the payment of the order, as in reports
};

struct ledger_entry_view
{
    std::int64_t entry_id = 0;
    std::string transaction_key; // "payment/<id>/received"
    ledger_account account{};
    std::optional<provider_kind> provider{}; // of the account `provider` only
    money amount;                            // with the ledger's sign: below 0, money leaves the account
    base::uuid order_id{};
    std::int64_t order_number = 0;
    std::string title;
    std::string email;
    base::time_point at{};
    std::optional<int> quantity{}; // items bought or refunded; none for a partial refund of an amount
    std::string tracking_tag{};    // of the order
    bool is_test = false;          // of the order
};
// The newest first; `before_id`: only entries with a smaller entry_id.
std::vector<ledger_entry_view> list_ledger_entries(
    db::transaction& tx, const entry_filter& filter, std::optional<std::int64_t> before_id, int limit);
// The sums of all matching entries, one for each currency.
std::vector<money> ledger_totals(db::transaction& tx, const entry_filter& filter);

// The currencies in which a seller earns, the most frequent first. Before the first sale, the currencies of
// the seller's prices.
std::vector<currency> list_seller_currencies(db::transaction& tx, const base::uuid& seller_id);
// As v_usual_currencies has it.
currency find_usual_currency(db::transaction& tx, const base::uuid& seller_id, const std::string& language);

// Orders in which check_ledger_balances() has found an imbalance.
struct ledger_imbalance
{
    base::uuid order_id{};
    std::int64_t order_number = 0;
    std::string description;
};
std::vector<ledger_imbalance> list_ledger_imbalances(db::transaction& tx, const base::uuid& seller_id);

} // namespace coursegate::billing
