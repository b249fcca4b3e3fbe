// Sales reports: sums of ledger entries, and the entries behind each sum.
#pragma once

#include "domain/money.hpp"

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
    std::string account{};  // domain/ledger_entries.hpp; empty: all
    std::string provider{}; // of the account "provider"; empty: all
    std::optional<billing::currency> currency{};
    std::optional<base::uuid> product_id{};
    std::optional<base::uuid> order_id{};
    base::time_point from = base::time_point::min();
    base::time_point to = base::time_point::max(); // not included
};

struct ledger_entry_view
{
    std::int64_t entry_id = 0;
    std::string booking; // "payment/<id>/received"
    std::string account;
    std::string provider; // empty except for the account "provider"
    money amount;         // with the ledger's sign: below 0, money leaves the account
    base::uuid order_id{};
    std::int64_t order_number = 0;
    std::string title;
    std::string email;
    base::time_point at{};
    std::optional<int> quantity{}; // items bought or refunded; none for a partial refund of an amount
    std::string came_by{};         // of the order
    bool is_test = false;          // the order
};
// The newest first; `below`: only entries with a smaller entry_id.
std::vector<ledger_entry_view> list_ledger_entries(
    db::transaction& tx, const entry_filter& f, std::optional<std::int64_t> below, int limit);
// The sums of all matching entries, one for each currency.
std::vector<money> ledger_totals(db::transaction& tx, const entry_filter& f);

// The currencies in which a seller earns, the most frequent first. Before the first sale, the currencies of
// the seller's prices.
std::vector<currency> list_seller_currencies(db::transaction& tx, const base::uuid& seller_id);

struct sales_report
{
    struct product_sales
    {
        base::uuid product_id{};
        std::string title;
        int orders = 0;
        std::int64_t earned = 0;
    };
    struct provider_sales
    {
        std::string provider;
        std::int64_t arrived = 0; // net of fees and refunds
    };
    std::vector<std::int64_t> days; // earned on each day, net of refunds
    std::int64_t earned = 0;
    std::int64_t sold = 0;               // earned before refunds
    int orders = 0;                      // the number of orders in `sold`
    std::vector<product_sales> products; // the highest earnings first
    std::vector<provider_sales> providers;
};
// `days`: the start of each day, followed by the end of the last day.
sales_report load_sales_report(
    db::transaction& tx, const base::uuid& seller_id, currency c, const std::vector<base::time_point>& days);

// The sales funnel: views of product pages, orders, paid orders.
struct sales_funnel
{
    int seen = 0;
    int ordered = 0;
    int paid = 0; // of the orders in `ordered`
};
sales_funnel load_sales_funnel(db::transaction& tx, const base::uuid& seller_id, base::time_point since);

// The paid orders, including free ones, with one ?from= tag.
struct order_source
{
    std::string came_by; // empty: the link had none
    int orders = 0;
    std::int64_t earned = 0; // in the currency that was asked for, net of refunds
};
// The ten sources with the most orders that were paid since `since`.
std::vector<order_source> top_order_sources(
    db::transaction& tx, const base::uuid& seller_id, currency c, base::time_point since);

// Orders in which check_ledger_balances() has found an imbalance.
struct ledger_imbalance
{
    base::uuid order_id{};
    std::int64_t order_number = 0;
    std::string what;
};
std::vector<ledger_imbalance> list_ledger_imbalances(db::transaction& tx, const base::uuid& seller_id);

} // namespace coursegate::billing
