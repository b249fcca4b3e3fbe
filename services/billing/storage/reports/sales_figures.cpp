#include "storage/reports/sales_figures.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::billing {

// The list to which a row of select_sales_figures belongs.
BOOST_DEFINE_ENUM_CLASS(figure_list, bar, product, source, all)

BOOST_DESCRIBE_STRUCT(order_source, (), (title, note, path, event_starts_at))
BOOST_DESCRIBE_STRUCT(sales_totals, (), (orders, refunded_orders, free_registrations, revenue))
BOOST_DESCRIBE_STRUCT(recent_sales, (), (today, has_sold))

namespace {

constexpr db::statement select_order_source{"billing.select_order_source", R"(
    select title, note, path, event_starts_at from billing.v_sources join billing.v_seller_courses using (course_id)
    where seller_id = $1 and tracking_tag = $2)"};

constexpr db::statement select_return_path{"billing.select_return_path", R"(
    select return_path from billing.v_sources join billing.v_seller_courses using (course_id)
    where seller_id = $1 and tracking_tag = $2 and return_path is not null)"};

// One pass over the orders serves all lists. The links of a post have one path, and so become one source.
constexpr db::statement select_sales_figures{"billing.select_sales_figures", R"(
    with named as materialized (select tracking_tag, title, note, path, event_starts_at
        from billing.v_sources join billing.v_seller_courses using (course_id) where seller_id = $1),
    sums as (select case when grouping(ordinal) = 0 then 'bar' when grouping(product_id) = 0 then 'product'
          when grouping(source) = 0 then 'source' else 'all' end as list, ordinal, product_id, source,
        min(source_title) as source_title, min(note) as note, min(path) as path, min(event_starts_at) as event_starts_at,
        (count(*) filter (where is_sale))::int as orders,
        (count(*) filter (where total > 0 and not is_sale))::int as refunded_orders,
        (count(*) filter (where is_free))::int as free_registrations, coalesce(sum(revenue), 0)::bigint as revenue
      from (select width_bucket(paid_at, $5::timestamptz[]) as ordinal, product_id, coalesce(n.path, tracking_tag) as source,
          coalesce(n.title, tracking_tag) as source_title, n.note, n.path, n.event_starts_at, total, revenue, is_sale, is_free
        from billing.v_paid_orders left join named n using (tracking_tag)
        where seller_id = $1 and (currency = $2 and total > 0 or is_free) and paid_at >= $3 and paid_at < $4) o
      group by grouping sets ((), (ordinal), (product_id), (source)))
    select list, ordinal, product_id, coalesce(p.title, source_title, '') as title, coalesce(note, '') as note,
      coalesce(path, '') as path, s.event_starts_at, orders, refunded_orders, free_registrations, revenue
    from (select *, row_number() over (partition by list order by revenue desc, free_registrations desc, source) as place
      from sums) s
    left join billing.products p using (product_id) where list <> 'source' or place <= 20 order by place)",
    db::keep_custom_plan};

// Views are stored by UTC day. A day belongs to the period that holds its noon.
constexpr db::statement select_views_and_unpaid{"billing.select_views_and_unpaid", R"(
    with placed as (select product_id, count(*) as orders, count(*) filter (where paid_at is null) as unpaid
        from billing.orders where seller_id = $1 and currency = $2 and total > 0 and granted_free_by is null
          and (paid_at is not null or coalesce(period, 1) = 1)
          and coalesce(paid_at, created_at) >= $3 and coalesce(paid_at, created_at) < $4 group by 1)
    select coalesce(sum(o.unpaid), 0)::int as unpaid, coalesce(sum(greatest(o.orders,
        (select sum(views) from billing.product_views v where v.product_id = p.product_id
          and (day + time '12:00') at time zone 'UTC' >= $3 and (day + time '12:00') at time zone 'UTC' < $4))), 0)::int as views
    from billing.products p left join placed o using (product_id)
    where p.seller_id = $1 and (o.orders > 0
      or exists (select from billing.prices r where r.product_id = p.product_id and r.currency = $2 and r.amount > 0)))"};

constexpr db::statement select_providers_used{"billing.select_providers_used", R"(
    select provider, sum(amount)::bigint as arrived from billing.ledger
    where seller_id = $1 and currency = $2 and account = 'provider' and at >= $3 and at < $4
    group by 1 order by 2 desc, 1)"};

constexpr db::statement select_recent_sales{"billing.select_recent_sales", R"(
    select (select coalesce(sum(revenue), 0)::bigint from billing.v_paid_orders
        where seller_id = $1 and currency = $2 and paid_at >= $3) as today,
      exists (select from billing.v_paid_orders
        where seller_id = $1 and total > 0 and paid_at > now() - interval '30 days') as has_sold)"};

} // namespace

std::string find_return_path(
    db::transaction& tx, const base::uuid& seller_id, const std::string& tracking_tag)
{
    const auto rows = tx.exec(select_return_path, seller_id, tracking_tag);
    return rows.empty() ? "" : db::get<std::string>(rows[0], "return_path");
}

order_source find_order_source(
    db::transaction& tx, const base::uuid& seller_id, const std::string& tracking_tag)
{
    if (tracking_tag.empty())
        return {};
    const auto rows = tx.exec(select_order_source, seller_id, tracking_tag);
    return rows.empty() ? order_source{tracking_tag, "", ""} : db::read<order_source>(rows[0]);
}

sales_figures load_sales_figures(db::transaction& tx, const base::uuid& seller_id, currency currency,
    const std::vector<base::time_point>& bounds)
{
    const auto currency_code = to_string(currency);
    const auto from = bounds.front(), to = bounds.back();
    sales_figures out;
    out.revenue_by_bar.resize(bounds.size() - 1);
    for (const auto& row : tx.exec(select_sales_figures, seller_id, currency_code, from, to,
             db::timestamp_array({bounds.begin(), bounds.end()})))
    {
        const auto totals = db::read<sales_totals>(row);
        switch (db::get<figure_list>(row, "list")) {
        case figure_list::bar:
            out.revenue_by_bar.at(static_cast<std::size_t>(db::get<int>(row, "ordinal") - 1)) =
                totals.revenue;
            break;
        case figure_list::product:
            out.products.push_back(
                {db::get<base::uuid>(row, "product_id"), db::get<std::string>(row, "title"), totals});
            break;
        case figure_list::source:
            out.sources.push_back({db::read<order_source>(row), totals});
            break;
        case figure_list::all:
            out.totals = totals;
        }
    }
    const auto funnel = tx.exec(select_views_and_unpaid, seller_id, currency_code, from, to);
    out.unpaid_orders = db::get<int>(funnel[0], "unpaid");
    out.views = db::get<int>(funnel[0], "views");
    for (const auto& r : tx.exec(select_providers_used, seller_id, currency_code, from, to))
        out.providers.push_back({db::get<provider_kind>(r, "provider"), db::get<std::int64_t>(r, "arrived")});
    return out;
}

recent_sales load_recent_sales(
    db::transaction& tx, const base::uuid& seller_id, currency currency, base::time_point midnight)
{
    return db::read<recent_sales>(tx.exec(select_recent_sales, seller_id, to_string(currency), midnight)[0]);
}

} // namespace coursegate::billing
