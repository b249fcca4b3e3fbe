#include "storage/ledger.hpp"
#include "storage/seat_inventory.hpp"

#include "coursegate/db/transaction.hpp"

#include <utility>

namespace coursegate::billing {
namespace {

constexpr db::statement insert_entries{"billing.insert_entries", R"(
    insert into billing.ledger (transaction_key, account, seller_id, provider, currency, amount, order_id)
    select $1, account, $2, case when account = 'provider' then $3::text end, $4, amount, $5
    from unnest($6::text[], $7::bigint[]) as entries(account, amount)
    on conflict (transaction_key, account) do nothing)"};

constexpr db::statement lock_check_cursor{"billing.lock_check_cursor",
    "select last_entry_id, last_order_number from billing.ledger_check_cursor for update skip locked"};

constexpr db::statement select_new_entries{"billing.select_new_entries", R"(
    select max(entry_id) as last, array_agg(distinct order_id)::text[] as orders
    from (select entry_id, order_id from billing.ledger where entry_id > $1 order by entry_id limit $2) e having count(*) > 0)"};

constexpr db::statement select_older_orders{"billing.select_older_orders", R"(
    select max(ordinal) as last, array_agg(order_id)::text[] as orders
    from (select ordinal, order_id from billing.orders where ordinal > $1 order by ordinal limit $2) o having count(*) > 0)"};

constexpr db::statement update_check_cursor{"billing.update_check_cursor",
    "update billing.ledger_check_cursor set last_entry_id = $1, last_order_number = $2, checked_at = now()"};

// For each order, the ledger's sums next to the payments and refunds that they must equal.
constexpr db::statement compare_orders{"billing.compare_orders", R"(
    select o.order_id, o.number, o.currency, o.state = 'open' as is_open, o.total,
      case when o.state in ('paid', 'refunded') then o.total else 0 end as due, l.*, p.*, r.*
    from billing.orders o
    cross join lateral (select coalesce(-sum(amount) filter (where account = 'buyer'), 0)::bigint as buyer_balance,
        coalesce(sum(amount) filter (where account = 'buyer' and transaction_key like 'order/%'), 0)::bigint as earned,
        coalesce(sum(amount) filter (where account = 'provider' and transaction_key like '%/received'), 0)::bigint as received,
        coalesce(-sum(amount) filter (where account = 'provider' and transaction_key like '%/returned'), 0)::bigint as returned,
        coalesce(sum(amount), 0)::bigint as sum, count(distinct currency) filter (where currency <> o.currency) as other_currencies
      from billing.ledger where order_id = o.order_id) l
    cross join lateral (select coalesce(sum(amount), 0)::bigint as paid from billing.payments
      where order_id = o.order_id and state = 'succeeded') p
    cross join lateral (select coalesce(sum(r.amount) filter (where r.state = 'returned'), 0)::bigint as refunds_sent,
        coalesce(sum(r.amount) filter (where r.state <> 'returned'), 0)::bigint as in_progress
      from billing.refunds r join billing.payments using (payment_id) where order_id = o.order_id) r
    where o.order_id = any ($1) or o.order_id in (select order_id from billing.ledger_errors))"};

constexpr db::statement write_imbalances{"billing.write_imbalances", R"(
    with good as (delete from billing.ledger_errors where order_id <> all ($1))
    insert into billing.ledger_errors as f (order_id, description) select * from unnest($1::uuid[], $2::text[])
    on conflict (order_id) do update set description = excluded.description where f.description <> excluded.description)"};

constexpr db::statement count_imbalances{
    "billing.count_imbalances", "select count(*) as imbalances from billing.ledger_errors"};

constexpr int new_entries_per_check = 20'000;
constexpr int older_orders_per_check = 500;

// Empty: the order balances.
std::string describe_imbalance(const pqxx::row& row)
{
    const auto order_currency = parse_currency(db::get<std::string>(row, "currency")).value();
    const auto column_value = [&](const char* column) { return db::get<std::int64_t>(row, column); };
    const auto format_amount = [&](std::int64_t parts) {
        return to_decimal_string({parts, order_currency}) + " " + std::string(to_string(order_currency));
    };
    const auto describe_difference = [&](const char* label, std::int64_t in_ledger, std::int64_t recorded) {
        return std::string(label) + ": " + format_amount(in_ledger) + " in the ledger, " +
               format_amount(recorded) + " recorded";
    };
    const auto number = "order " + std::to_string(column_value("number")) + ", ";
    if (column_value("other_currencies") > 0)
        return number + "ledger entries in another currency";
    if (column_value("sum") != 0)
        return number + "ledger total: " + format_amount(column_value("sum")) + " out of balance";
    if (column_value("received") != column_value("paid"))
        return number + describe_difference("payments", column_value("received"), column_value("paid"));
    if (column_value("returned") != column_value("refunds_sent"))
        return number +
               describe_difference("refunds", column_value("returned"), column_value("refunds_sent"));
    if (column_value("earned") != column_value("due"))
        return number + describe_difference("earned", column_value("earned"), column_value("due"));
    // The buyer's money that is not being refunded. An open order may hold less than its total, and any other order
    // none.
    const auto waiting = column_value("buyer_balance") - column_value("in_progress");
    const bool is_enough = waiting >= column_value("total") && waiting > 0;
    if (waiting < 0 || (db::get<bool>(row, "is_open") ? is_enough : waiting > 0))
        return number + describe_difference(
                            "buyer balance", column_value("buyer_balance"), column_value("in_progress"));
    return "";
}

std::vector<base::uuid> read_uuid_array(const pqxx::row& row, const char* column)
{
    std::vector<base::uuid> out;
    for (const auto& text : db::get<std::vector<std::string>>(row, column))
        out.push_back(base::parse_uuid(text).value());
    return out;
}

int known_imbalance_count(db::transaction& tx)
{
    return db::get<int>(tx.exec(count_imbalances)[0], "imbalances");
}

} // namespace

void post_to_ledger(db::transaction& tx, const ledger_order& order, std::optional<provider_kind> provider,
    const ledger_transaction& posting)
{
    std::vector<std::string> accounts;
    std::vector<std::int64_t> amounts;
    for (const auto& e : posting.entries) {
        accounts.emplace_back(base::name_of(e.account));
        amounts.push_back(e.parts);
    }
    tx.exec_deferred(insert_entries, posting.key, order.seller_id, provider, to_string(posting.currency),
        order.order_id, accounts, amounts);
}

int check_ledger_balances(db::transaction& tx)
{
    const auto cursor = tx.exec(lock_check_cursor);
    if (cursor.empty()) // another instance is checking
        return known_imbalance_count(tx);
    auto entry = db::get<std::int64_t>(cursor[0], "last_entry_id");
    std::int64_t number = 0; // if no older orders are left, start over
    std::vector<base::uuid> orders;
    for (const auto& r : tx.exec(select_new_entries, entry, new_entries_per_check)) {
        entry = db::get<std::int64_t>(r, "last");
        orders = read_uuid_array(r, "orders");
    }
    for (const auto& row : tx.exec(select_older_orders, db::get<std::int64_t>(cursor[0], "last_order_number"),
             older_orders_per_check))
    {
        number = db::get<std::int64_t>(row, "last");
        const auto older = read_uuid_array(row, "orders");
        orders.insert(orders.end(), older.begin(), older.end());
    }
    std::vector<base::uuid> order_ids;
    std::vector<std::string> descriptions;
    for (const auto& r : tx.exec(compare_orders, orders))
        if (auto imbalance = describe_imbalance(r); !imbalance.empty()) {
            order_ids.push_back(db::get<base::uuid>(r, "order_id"));
            descriptions.push_back(std::move(imbalance));
        }
    for (auto& [stock_id, imbalance] : find_inconsistent_stocks(tx)) { // stored in the column order_id
        order_ids.push_back(stock_id);
        descriptions.push_back(std::move(imbalance));
    }
    tx.exec(write_imbalances, order_ids, descriptions);
    tx.exec(update_check_cursor, entry, number);
    return known_imbalance_count(tx);
}

} // namespace coursegate::billing
