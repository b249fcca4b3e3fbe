#include "storage/reports/funnel.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/db/rows.hpp"

#include <algorithm>

namespace coursegate::box_office {

// The members of funnel_figures that select_funnel_revenue fills.
BOOST_DEFINE_ENUM_CLASS(revenue_kind, tickets, tips, products, offered)

BOOST_DESCRIBE_STRUCT(funnel_counts, (), (clicked, registered, attended, bought, bought_without_attending))
BOOST_DESCRIBE_STRUCT(event_source, (), (title, note, path, event_starts_at, clicks, seats))

namespace {

constexpr db::statement select_seller_courses{"tickets.select_seller_courses", R"(
    select o.course_id from billing.v_seller_courses c join billing.v_seller_courses o using (seller_id) where c.course_id = $1)"};

constexpr db::statement select_previous_show{"tickets.select_previous_show", R"(
    select show_id, title from tickets.shows where course_id = $1 and state = 'announced' and starts_at < least($2, now())
    order by starts_at desc limit 1)"};

// A union, and no join, so that each view is read once even while the statistics don't know the show yet.
constexpr db::statement select_funnel_counts{"tickets.select_funnel_counts", R"(
    select greatest(count(*) filter (where registered), (select sum(clicks) from tickets.clicks where show_id = $1))::int as clicked,
      (count(*) filter (where registered))::int as registered, (count(*) filter (where attended))::int as attended,
      (count(*) filter (where attended and bought))::int as bought,
      (count(*) filter (where bought and not attended))::int as bought_without_attending
    from (select bool_or(step = 1) as registered, bool_or(step = 2) as attended, bool_or(step = 3) as bought
      from (select user_id, 1 as step from tickets.v_registered where show_id = $1
        union all select user_id, 2 from tickets.v_attended where show_id = $1
        union all select user_id, 3 from tickets.v_event_orders where show_id = $1 and $2) steps
      group by user_id) people)",
    db::keep_custom_plan};

constexpr db::statement select_funnel_revenue{"tickets.select_funnel_revenue", R"(
    select part, currency, count(*)::int as orders, sum(revenue)::bigint as revenue
    from (select 'tickets' as part, order_id from tickets.ticket_types k join billing.v_goods_sales s on s.item_id = k.ticket_type_id
        where k.show_id = $1 and s.is_alone and s.total > 0
      union all select 'tips', order_id from tickets.v_tips where show_id = $1
      union all select 'products', order_id from tickets.v_event_orders where show_id = $1 and $2
      union all select 'offered', order_id from tickets.shows s join billing.v_seller_courses using (course_id)
        join billing.v_paid_orders o using (seller_id)
        where s.show_id = $1 and $2 and o.tracking_tag <> '' and o.tracking_tag = 'live-' || s.number
          and o.product_id not in (select ticket_type_id from tickets.ticket_types where show_id = $1)
          and order_id not in (select order_id from tickets.v_tips where show_id = $1)) parts
    join billing.v_paid_orders using (order_id) where is_sale group by 1, 2 order by 2)",
    db::keep_custom_plan};

// A row for each source and currency. Gifts are left out, because they have no source.
constexpr db::statement select_event_sources{"tickets.select_event_sources", R"(
    with named as materialized (select * from billing.v_sources where course_id = any ($2::bigint[])),
    counts as (select tracking_tag, clicks, 0 as seats, null as currency, 0 as revenue from tickets.clicks where show_id = $1
      union all select tracking_tag, 0, case when state = 'paid' then quantity - returned else 0 end, s.currency,
        case when is_alone then total - refunded else 0 end
      from tickets.ticket_types k join billing.v_goods_sales s on s.item_id = k.ticket_type_id
      where k.show_id = $1 and s.paid_at is not null and not s.is_complimentary),
    sums as (select coalesce(n.title, tracking_tag) as title, coalesce(n.note, '') as note, coalesce(n.path, '') as path,
        n.event_starts_at, currency, sum(revenue)::bigint as revenue, sum(sum(clicks)) over source as clicks,
        sum(sum(seats)) over source as seats
      from counts left join named n using (tracking_tag) group by 1, 2, 3, 4, 5
      window source as (partition by coalesce(n.title, tracking_tag), coalesce(n.path, '')))
    select title, note, path, event_starts_at, currency, revenue, clicks::int, seats::int
    from (select *, dense_rank() over (order by seats desc, clicks desc, title, path) as ordinal from sums) ranked
    where ordinal <= 50 order by ordinal, currency)",
    db::keep_custom_plan};

base::money read_revenue(const pqxx::row& row)
{
    return {db::get<std::int64_t>(row, "revenue"),
        base::parse_currency(db::get<std::string>(row, "currency")).value()};
}

funnel_figures load_funnel_figures(
    db::transaction& tx, const base::uuid& show_id, std::string title, bool with_purchases)
{
    funnel_figures out{
        std::move(title), db::read<funnel_counts>(tx.exec(select_funnel_counts, show_id, with_purchases)[0])};
    for (const auto& row : tx.exec(select_funnel_revenue, show_id, with_purchases)) {
        const auto kind = db::get<revenue_kind>(row, "part");
        auto& part = kind == revenue_kind::tickets    ? out.tickets
                     : kind == revenue_kind::tips     ? out.tips
                     : kind == revenue_kind::products ? out.products
                                                      : out.offered;
        part.orders += db::get<int>(row, "orders");
        part.sums.push_back(read_revenue(row));
    }
    return out;
}

} // namespace

event_funnel load_event_funnel(db::transaction& tx, const show& show, const site::staff_rights& may_sell)
{
    auto courses = db::column<std::int64_t>(tx.exec(select_seller_courses, show.course_id), "course_id");
    event_funnel out;
    const auto hidden = std::erase_if(courses, [&](std::int64_t id) { return !may_sell.can_view(id); });
    out.has_purchases = hidden == 0 && !courses.empty();
    courses.push_back(show.course_id); // it may have no seller
    out.current = load_funnel_figures(tx, show.show_id, show.title, out.has_purchases);
    for (const auto& row : tx.exec(select_previous_show, show.course_id, show.starts_at))
        out.previous = load_funnel_figures(
            tx, db::get<base::uuid>(row, "show_id"), db::get<std::string>(row, "title"), out.has_purchases);
    for (const auto& row : tx.exec(select_event_sources, show.show_id, courses)) {
        auto source = db::read<event_source>(row);
        if (out.sources.empty() || out.sources.back().title != source.title ||
            out.sources.back().path != source.path)
            out.sources.push_back(std::move(source));
        if (db::get<std::int64_t>(row, "revenue") > 0)
            out.sources.back().revenue.push_back(read_revenue(row));
    }
    return out;
}

} // namespace coursegate::box_office
