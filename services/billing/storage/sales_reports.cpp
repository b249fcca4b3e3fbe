#include "storage/sales_reports.hpp"

#include "coursegate/db/rows.hpp"

#include <algorithm>

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(ledger_entry_view, (),
    (entry_id, booking, account, provider, order_id, title, email, at, quantity, came_by, is_test))
BOOST_DESCRIBE_STRUCT(order_source, (), (came_by, orders, earned))

namespace {

constexpr db::statement select_entries{"billing.entries", R"(
    select l.entry_id, l.booking, l.account, coalesce(l.provider, '') as provider, l.currency, l.amount,
      l.order_id, o.number, o.title, o.email, l.at, o.came_by, o.is_test,
      case when l.booking not like 'refund/%' or abs(l.amount) = o.total then o.quantity
        else (select r.pieces from billing.refunds r where r.refund_id = split_part(l.booking, '/', 2)::uuid) end as quantity
    from billing.ledger l join billing.orders o using (order_id)
    where l.seller_id = $1 and l.at >= $2 and l.at < $3 and ($4 = '' or l.account = $4)
      and ($5 = '' or l.provider = $5) and ($6 = '' or l.currency = $6)
      and ($7::uuid is null or o.product_id = $7) and ($8::uuid is null or l.order_id = $8)
      and ($9::bigint is null or l.entry_id < $9) order by l.entry_id desc limit $10)"};

constexpr db::statement select_sums{"billing.sums_of_entries", R"(
    select l.currency, sum(l.amount)::bigint as amount from billing.ledger l join billing.orders o using (order_id)
    where l.seller_id = $1 and l.at >= $2 and l.at < $3 and ($4 = '' or l.account = $4)
      and ($5 = '' or l.provider = $5) and ($6 = '' or l.currency = $6)
      and ($7::uuid is null or o.product_id = $7) and ($8::uuid is null or l.order_id = $8) group by 1 order by 1)"};

constexpr db::statement select_currencies{"billing.currencies_of", R"(
    select currency from (
      select currency, count(*) as times from billing.ledger
      where seller_id = $1 and account = 'sales' and at > now() - interval '90 days' group by 1
      union all
      select r.currency, 0 from billing.prices r join billing.products p using (product_id) where p.seller_id = $1
        and not exists (select from billing.ledger where seller_id = $1 and account = 'sales')) x
    group by 1 order by sum(times) desc, 1)"};

constexpr db::statement select_days{"billing.earned_by_day", R"(
    select width_bucket(at, $5::timestamptz[]) as nth, -sum(amount)::bigint as earned from billing.ledger
    where seller_id = $1 and currency = $2 and account = 'sales' and at >= $3 and at < $4 group by 1)"};

constexpr db::statement select_products_sold{"billing.earned_by_product", R"(
    select p.product_id, p.title, x.orders, x.earned, x.sold from (
      select o.product_id, count(distinct l.order_id) filter (where l.amount < 0)::int as orders,
        -sum(l.amount)::bigint as earned, coalesce(-sum(l.amount) filter (where l.amount < 0), 0)::bigint as sold
      from billing.ledger l join billing.orders o using (order_id)
      where l.seller_id = $1 and l.currency = $2 and l.account = 'sales' and l.at >= $3 and l.at < $4
      group by 1) x
    join billing.products p using (product_id) order by x.earned desc, p.title)"};

constexpr db::statement select_providers_used{"billing.arrived_by_provider", R"(
    select coalesce(provider, '') as provider, sum(amount)::bigint as arrived from billing.ledger
    where seller_id = $1 and currency = $2 and account = 'provider' and at >= $3 and at < $4
    group by 1 order by 2 desc, 1)"};

constexpr db::statement select_funnel{"billing.funnel_of", R"(
    select (select coalesce(sum(v.views), 0)::int from billing.product_views v join billing.products p using (product_id)
            where p.seller_id = $1 and v.day >= ($2::timestamptz at time zone 'UTC')::date) as seen,
      count(*)::int as ordered, count(paid_at)::int as paid
    from billing.orders where seller_id = $1 and created_at >= $2 and given_by is null)"};

constexpr db::statement select_sources{"billing.sources_of", R"(
    select o.came_by, count(*)::int as orders, coalesce(-sum(l.amount), 0)::bigint as earned
    from billing.orders o left join (
        select order_id, sum(amount) as amount from billing.ledger
        where seller_id = $1 and currency = $2 and account = 'sales' and at >= $3 group by 1) l using (order_id)
    where o.seller_id = $1 and o.paid_at >= $3 and o.given_by is null and (o.currency = $2 or o.total = 0)
    group by 1 order by 2 desc, 1 limit 10)"};

constexpr db::statement select_imbalances{"billing.unowned_money", R"(
    select o.order_id, o.number, f.what from billing.ledger_faults f join billing.orders o using (order_id)
    where o.seller_id = $1 order by o.number)"};

currency read_currency(const pqxx::row& r)
{
    return parse_currency(db::get<std::string>(r, "currency")).value();
}

std::string currency_code_or_empty(const std::optional<currency>& c)
{
    return c ? std::string(to_string(*c)) : std::string();
}

} // namespace

std::vector<ledger_entry_view> list_ledger_entries(
    db::transaction& tx, const entry_filter& f, std::optional<std::int64_t> below, int limit)
{
    std::vector<ledger_entry_view> out;
    for (const auto& r : tx.exec(select_entries, f.seller_id, f.from, f.to, f.account, f.provider,
             currency_code_or_empty(f.currency), f.product_id, f.order_id, below, limit))
    {
        auto one = db::read<ledger_entry_view>(r);
        one.amount = {db::get<std::int64_t>(r, "amount"), read_currency(r)};
        one.order_number = db::get<std::int64_t>(r, "number");
        out.push_back(std::move(one));
    }
    return out;
}

std::vector<money> ledger_totals(db::transaction& tx, const entry_filter& f)
{
    std::vector<money> out;
    for (const auto& r : tx.exec(select_sums, f.seller_id, f.from, f.to, f.account, f.provider,
             currency_code_or_empty(f.currency), f.product_id, f.order_id))
        out.push_back({db::get<std::int64_t>(r, "amount"), read_currency(r)});
    return out;
}

std::vector<currency> list_seller_currencies(db::transaction& tx, const base::uuid& seller_id)
{
    std::vector<currency> out;
    for (const auto& r : tx.exec(select_currencies, seller_id))
        out.push_back(read_currency(r));
    return out;
}

sales_report load_sales_report(
    db::transaction& tx, const base::uuid& seller_id, currency c, const std::vector<base::time_point>& days)
{
    const auto in = to_string(c);
    const auto from = days.front();
    const auto to = days.back();
    sales_report out;
    out.days.resize(days.size() - 1);
    for (const auto& r :
        tx.exec(select_days, seller_id, in, from, to, db::timestamp_array({days.begin(), days.end()})))
    {
        const auto earned = db::get<std::int64_t>(r, "earned");
        out.days.at(static_cast<std::size_t>(db::get<int>(r, "nth") - 1)) = earned;
        out.earned += earned;
    }
    for (const auto& r : tx.exec(select_products_sold, seller_id, in, from, to)) {
        out.products.push_back({db::get<base::uuid>(r, "product_id"), db::get<std::string>(r, "title"),
            db::get<int>(r, "orders"), db::get<std::int64_t>(r, "earned")});
        out.orders += out.products.back().orders;
        out.sold += db::get<std::int64_t>(r, "sold");
    }
    for (const auto& r : tx.exec(select_providers_used, seller_id, in, from, to))
        out.providers.push_back({db::get<std::string>(r, "provider"), db::get<std::int64_t>(r, "arrived")});
    return out;
}

sales_funnel load_sales_funnel(db::transaction& tx, const base::uuid& seller_id, base::time_point since)
{
    const auto r = tx.exec(select_funnel, seller_id, since)[0];
    return {db::get<int>(r, "seen"), db::get<int>(r, "ordered"), db::get<int>(r, "paid")};
}

std::vector<order_source> top_order_sources(
    db::transaction& tx, const base::uuid& seller_id, currency c, base::time_point since)
{
    return db::read_all<order_source>(tx.exec(select_sources, seller_id, to_string(c), since));
}

std::vector<ledger_imbalance> list_ledger_imbalances(db::transaction& tx, const base::uuid& seller_id)
{
    std::vector<ledger_imbalance> out;
    for (const auto& r : tx.exec(select_imbalances, seller_id))
        out.push_back({db::get<base::uuid>(r, "order_id"), db::get<std::int64_t>(r, "number"),
            db::get<std::string>(r, "what")});
    return out;
}

} // namespace coursegate::billing
