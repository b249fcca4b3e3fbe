#include "storage/reports/analytics.hpp"

#include "storage/reports/attendees.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/db/rows.hpp"

#include <algorithm>

namespace coursegate::box_office {

// The grouping of a row of select_revenue.
BOOST_DEFINE_ENUM_CLASS(revenue_list, totals, days, sources)

namespace {

constexpr std::size_t max_sources_shown = 50; // anyone can invent a value for ?from=

constexpr db::statement select_ticket_type_sales{"tickets.select_ticket_type_sales", R"(
    select k.ticket_type_id, k.title, s.sold, s.held,
      case when k.is_enabled then (select seats_left::int from billing.v_seats_left where product_id = k.ticket_type_id)
        else 0 end as free,
      (select count(*)::int from billing.v_waiting where product_id = k.ticket_type_id and order_id is null) as waiting,
      k.admits_to <> 'stream' as takes_seat
    from tickets.ticket_types k, lateral (
      select coalesce(sum(quantity - returned) filter (where state = 'paid'), 0)::int as sold,
        coalesce(sum(quantity) filter (where state = 'open'), 0)::int as held
      from billing.v_goods_sales where item_id = k.ticket_type_id) s
    where k.show_id = $1 and not k.is_pass order by k.number)"};

// Returns three groupings at once: totals, by day and by source. A column is null in the groupings that do not use it.
constexpr db::statement select_revenue{"tickets.select_revenue", R"(
    select case when day is not null then 'days' when tracking_tag is not null then 'sources' else 'totals' end as list,
      coalesce(day, tracking_tag, '') as key, currency,
      coalesce(sum(quantity - returned) filter (where state = 'paid'), 0)::int as seats,
      coalesce(sum(total) filter (where is_alone), 0)::bigint as paid,
      coalesce(sum(refunded) filter (where is_alone), 0)::bigint as refunded
    from (select s.*, to_char(s.paid_at at time zone $2, 'YYYY-MM-DD') as day
      from tickets.ticket_types k join billing.v_goods_sales s on s.item_id = k.ticket_type_id
      where k.show_id = $1 and s.paid_at is not null) sales
    group by currency, grouping sets ((), (day), (tracking_tag))
    order by day desc, seats desc, key, currency)"};

constexpr db::statement count_show_tickets{"tickets.count_show_tickets", R"(
    select count(*) filter (where t.state = 'valid' and k.is_pass)::int as season_pass_tickets,
      count(*) filter (where exists (select from tickets.scans where ticket_id = t.ticket_id and is_admitted)
        or s.is_live and tickets.watched_at(t) is not null)::int as checked_in
    from tickets.tickets t join tickets.ticket_types k using (ticket_type_id) join tickets.shows s on s.show_id = t.show_id where t.show_id = $1)"};

} // namespace

show_analytics load_show_analytics(db::transaction& tx, const show& show)
{
    show_analytics out;
    int taken = 0; // of the show's seats
    bool are_all_types_limited = true;
    for (const auto& row : tx.exec(select_ticket_type_sales, show.show_id)) {
        const auto& sales = out.ticket_types.emplace_back(db::read<ticket_type_sales>(row));
        out.sold += sales.sold;
        out.held += sales.held;
        out.waiting += sales.waiting;
        if (!db::get<bool>(row, "takes_seat"))
            continue;
        taken += sales.sold + sales.held;
        are_all_types_limited = are_all_types_limited && sales.free;
        out.free = are_all_types_limited ? std::optional(out.free.value_or(0) + *sales.free) : std::nullopt;
    }
    const auto counts = tx.exec(count_show_tickets, show.show_id);
    out.season_pass_tickets = show.is_for_course() ? 0 : db::get<int>(counts[0], "season_pass_tickets");
    out.checked_in = db::get<int>(counts[0], "checked_in");
    if (out.free && show.capacity) // the ticket types and the pass share the show's seats
        out.free = std::clamp(*show.capacity - taken - out.season_pass_tickets, 0, *out.free);
    for (const auto& row : tx.exec(select_revenue, show.show_id, show.time_zone)) {
        const auto list = db::get<revenue_list>(row, "list");
        (list == revenue_list::days         ? out.days
            : list == revenue_list::sources ? out.sources
                                            : out.totals)
            .push_back(db::read<revenue_row>(row));
    }
    out.sources.resize(std::min(out.sources.size(), max_sources_shown));
    out.orders_without_ticket = static_cast<int>(list_orders_without_ticket(tx, show.show_id).size());
    return out;
}

} // namespace coursegate::box_office
