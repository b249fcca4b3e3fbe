#include "storage/reports/sales_reports.hpp"

#include "coursegate/db/rows.hpp"

#include <algorithm>

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(ledger_entry_view, (),
    (entry_id, transaction_key, account, provider, order_id, title, email, at, quantity, tracking_tag,
        is_test))

namespace {

// $11 applies the period from $2 to $3 to the order's payment date, and not to the entry's own date. So does $9 in
// select_sums.
constexpr db::statement select_entries{"billing.select_entries", R"(
    select l.entry_id, l.transaction_key, l.account, l.provider, l.currency, l.amount,
      l.order_id, o.number, o.title, o.email, l.at, o.tracking_tag, o.is_test,
      case when l.transaction_key not like 'refund/%' or abs(l.amount) = o.total then o.quantity
        else (select r.unit_count from billing.refunds r where r.refund_id = split_part(l.transaction_key, '/', 2)::uuid) end as quantity
    from billing.ledger l join billing.orders o using (order_id)
    where l.seller_id = $1 and l.at >= $2 and (l.at < $3 or $11) and (not $11 or o.paid_at >= $2 and o.paid_at < $3)
      and ($4 = '' or l.account = $4)
      and ($5 = '' or l.provider = $5) and ($6 = '' or l.currency = $6)
      and ($7::uuid is null or o.product_id = $7) and ($8::uuid is null or l.order_id = $8)
      and ($9::bigint is null or l.entry_id < $9) order by l.entry_id desc limit $10)"};

constexpr db::statement select_sums{"billing.select_sums", R"(
    select l.currency, sum(l.amount)::bigint as amount from billing.ledger l join billing.orders o using (order_id)
    where l.seller_id = $1 and l.at >= $2 and (l.at < $3 or $9) and (not $9 or o.paid_at >= $2 and o.paid_at < $3)
      and ($4 = '' or l.account = $4)
      and ($5 = '' or l.provider = $5) and ($6 = '' or l.currency = $6)
      and ($7::uuid is null or o.product_id = $7) and ($8::uuid is null or l.order_id = $8) group by 1 order by 1)"};

constexpr db::statement select_usual_currency{"billing.select_usual_currency", R"(
    select currency from billing.v_usual_currencies join billing.v_seller_courses using (course_id)
    where seller_id = $1 and language = $2 limit 1)"};

constexpr db::statement select_currencies{"billing.select_currencies", R"(
    select currency from (
      select currency, count(*) filter (where at > now() - interval '90 days') as times from billing.ledger
      where seller_id = $1 and account = 'sales' and at > now() - interval '366 days' group by 1
      union all
      select r.currency, 0 from billing.prices r join billing.products p using (product_id) where p.seller_id = $1
        and not exists (select from billing.ledger where seller_id = $1 and account = 'sales')) x
    group by 1 order by sum(times) desc, 1)"};

constexpr db::statement select_imbalances{"billing.select_imbalances", R"(
    select o.order_id, o.number, f.description from billing.ledger_errors f join billing.orders o using (order_id)
    where o.seller_id = $1 order by o.number)"};

currency read_currency(const pqxx::row& row)
{
    return parse_currency(db::get<std::string>(row, "currency")).value();
}

std::string currency_code_or_empty(const std::optional<currency>& filter_currency)
{
    return filter_currency ? std::string(to_string(*filter_currency)) : std::string();
}

} // namespace

std::vector<ledger_entry_view> list_ledger_entries(
    db::transaction& tx, const entry_filter& filter, std::optional<std::int64_t> before_id, int limit)
{
    std::vector<ledger_entry_view> out;
    for (const auto& row : tx.exec(select_entries, filter.seller_id, filter.from, filter.to, filter.account,
             filter.provider, currency_code_or_empty(filter.currency), filter.product_id, filter.order_id,
             before_id, limit, filter.is_by_payment_date))
    {
        auto entry = db::read<ledger_entry_view>(row);
        entry.amount = {db::get<std::int64_t>(row, "amount"), read_currency(row)};
        entry.order_number = db::get<std::int64_t>(row, "number");
        out.push_back(std::move(entry));
    }
    return out;
}

std::vector<money> ledger_totals(db::transaction& tx, const entry_filter& filter)
{
    std::vector<money> out;
    for (const auto& row : tx.exec(select_sums, filter.seller_id, filter.from, filter.to, filter.account,
             filter.provider, currency_code_or_empty(filter.currency), filter.product_id, filter.order_id,
             filter.is_by_payment_date))
        out.push_back({db::get<std::int64_t>(row, "amount"), read_currency(row)});
    return out;
}

currency find_usual_currency(db::transaction& tx, const base::uuid& seller_id, const std::string& language)
{
    const auto found = tx.exec(select_usual_currency, seller_id, language);
    return found.empty() ? currency::rub : read_currency(found[0]); // a shop without a course sells nothing
}

std::vector<currency> list_seller_currencies(db::transaction& tx, const base::uuid& seller_id)
{
    std::vector<currency> out;
    for (const auto& r : tx.exec(select_currencies, seller_id))
        out.push_back(read_currency(r));
    return out;
}

std::vector<ledger_imbalance> list_ledger_imbalances(db::transaction& tx, const base::uuid& seller_id)
{
    std::vector<ledger_imbalance> out;
    for (const auto& r : tx.exec(select_imbalances, seller_id))
        out.push_back({db::get<base::uuid>(r, "order_id"), db::get<std::int64_t>(r, "number"),
            db::get<std::string>(r, "description")});
    return out;
}

} // namespace coursegate::billing
