#include "storage/tickets/returns.hpp"

#include "domain/tickets/ticket_errors.hpp"
#include "domain/tickets/ticket_notifications.hpp"
#include "storage/tickets/ticket_rows.hpp"

#include "coursegate/events/goods_returned.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::box_office {
namespace {

constexpr db::statement select_requested_ticket{
    "tickets.select_requested_ticket", "select from tickets.v_requested_tickets where ticket_id = $1"};

constexpr db::statement select_return_terms{"tickets.select_return_terms",
    "select currency, piece, percent, is_by_the_piece from billing.v_return_terms where order_id = $1"};

constexpr db::statement update_returned{"tickets.update_returned", R"(
    update tickets.tickets set state = 'returned', returned_at = clock_timestamp(), returned_by = $2,
      return_requested_by = $3, return_percent = $4, transfer_token_hash = null, request = ''
    where ticket_id = $1)"};

constexpr db::statement update_request{"tickets.update_request",
    "update tickets.tickets set request = $2, requested_at = coalesce(requested_at, now()) where ticket_id = $1"};

constexpr db::statement select_requests{"tickets.select_requests", R"(
    select r.*, b.currency, b.piece from tickets.ticket_requests r join billing.v_return_terms b using (order_id)
    where r.show_id = $1 order by r.requested_at)"};

constexpr db::statement select_waiting_request{"tickets.select_waiting_request",
    "select * from tickets.ticket_requests where ticket_id = $1 and show_id = $2"};

// Only the site's staff (a null course_id) decide on tickets that the course's former author sold.
constexpr db::statement select_refund_approvers{"tickets.select_refund_approvers", R"(
    select distinct user_id from accounts.v_staff_permissions where can_edit @> '{sales,refunds}'
      and case when exists (select from tickets.shows_sold_before_transfer where show_id = $2) then course_id is null
        else course_id = $1 end)"};

// Counts paid units in billing rather than tickets, so that orders whose tickets are not issued yet are included.
constexpr db::statement select_returns{"tickets.select_returns", R"(
    select b.currency, sum(p.unit_count) as unit_count, count(*) as orders,
      coalesce(sum(b.rest * p.unit_count / (g.quantity - g.returned)) filter (where b.is_alone), 0)::bigint as amount
    from tickets.ticket_types k join billing.v_bought_goods g on g.item_id = k.ticket_type_id
    join billing.v_return_terms b using (order_id)
    cross join lateral (select g.quantity - greatest(g.returned, count(*)) as unit_count from tickets.tickets t
      where t.order_id = g.order_id and t.ticket_type_id = k.ticket_type_id and t.returned_by <> 'order') p
    where k.show_id = $1 and p.unit_count > 0 group by b.currency order by b.currency)"};

constexpr db::statement select_returned_show{
    "tickets.select_returned_show", "select from tickets.refunded_shows where show_id = $1"};

constexpr db::statement insert_returned_show{"tickets.insert_returned_show",
    "insert into tickets.refunded_shows (show_id, requested_by) values ($1, $2) on conflict do nothing"};

// A ticket that is being issued at this moment is left to the sweep.
constexpr db::statement update_all_returned{"tickets.update_all_returned", R"(
    update tickets.tickets set state = 'returned', returned_at = clock_timestamp(), returned_by = 'staff',
      return_requested_by = $2, transfer_token_hash = null, request = ''
    where ticket_id in (select ticket_id from tickets.tickets where show_id = $1 and state = 'valid'
      order by ticket_id for update))"};

constexpr db::statement select_course_of_show{
    "tickets.select_course_of_show", "select course_id from tickets.shows where show_id = $1"};

base::money unit_price(const pqxx::row& row)
{
    return {db::get<std::int64_t>(row, "piece"),
        base::parse_currency(db::get<std::string>(row, "currency")).value()};
}

std::optional<refund_policy> find_refund_policy(db::transaction& tx, const base::uuid& order_id)
{
    const auto rows = tx.exec(select_return_terms, order_id);
    if (rows.empty())
        return std::nullopt;
    if (!db::get<bool>(rows[0], "is_by_the_piece"))
        return refund_policy{.is_per_ticket = false};
    return refund_policy{.is_per_ticket = true,
        .price = unit_price(rows[0]),
        .percent = db::get_optional<int>(rows[0], "percent").value_or(0)};
}

void request_refund_approval(db::transaction& tx, const ticket& ticket)
{
    tx.exec(update_request, ticket.ticket_id, refund_request_state::requested);
    for (const auto& user_id :
        db::column<base::uuid>(tx.exec(select_refund_approvers, ticket.course_id, ticket.show_id), "user_id"))
    {
        outbox::add(tx, "box-office", refund_requested_notification(ticket, user_id));
    }
}

} // namespace

void publish_goods_returned(db::transaction& tx, std::int64_t course_id)
{
    outbox::add(tx, "box-office", events::goods_returned{course_id});
}

void notify_tickets_returned(db::transaction& tx, const std::vector<ticket>& returned)
{
    const bool has_opted_in = !tx.exec(select_requested_ticket, returned.front().ticket_id).empty();
    outbox::add(tx, "box-office", tickets_returned_notification(returned, base::new_uuid(), has_opted_in));
}

refund_terms load_refund_terms(db::transaction& tx, const ticket& ticket)
{
    return calculate_refund_terms(
        ticket, ticket.can_return ? find_refund_policy(tx, ticket.order_id) : std::nullopt, base::now());
}

ticket return_ticket(db::transaction& tx, const base::keyring& keys, const site::actor& by,
    const base::uuid& ticket_id, const base::uuid& holder_id, std::int64_t amount, bool is_request)
{
    // Reconcile first: a unit that the seller has just refunded must not be counted as this one.
    reconcile_order(tx, keys, load_own_ticket(tx, ticket_id, holder_id).order_id);
    auto ticket = lock_own_ticket(tx, ticket_id, holder_id);
    if (ticket.state == ticket_state::returned ||
        (is_request && ticket.request == refund_request_state::requested))
        return ticket;
    const auto terms = load_refund_terms(tx, ticket);
    validate_return(terms, amount, is_request);
    if (terms.needs_approval)
        request_refund_approval(tx, ticket);
    else {
        tx.exec(update_returned, ticket_id, "holder", by.name(), terms.percent);
        publish_goods_returned(tx, ticket.course_id);
        audit_ticket(tx, by, "ticket.return", ticket);
    }
    return find_ticket(tx, ticket_id).value();
}

std::vector<ticket_refund_request> list_refund_requests(db::transaction& tx, const base::uuid& show_id)
{
    std::vector<ticket_refund_request> out;
    for (const auto& row : tx.exec(select_requests, show_id))
        out.push_back(
            {db::read<ticket>(row), db::get<base::time_point>(row, "requested_at"), unit_price(row)});
    return out;
}

void decide_refund_request(db::transaction& tx, const base::keyring& keys, const site::actor& by,
    const base::uuid& show_id, const base::uuid& ticket_id, bool is_granted)
{
    const auto waiting = [&] {
        auto found = db::read_first<ticket>(tx.exec(select_waiting_request, ticket_id, show_id));
        if (!found)
            throw refund_request_not_pending_error();
        return std::move(*found);
    };
    reconcile_order(tx, keys, waiting().order_id); // also locks the ticket
    const auto ticket = waiting();
    audit_ticket(tx, by, is_granted ? "ticket.approve_refund" : "ticket.decline_refund", ticket);
    if (is_granted) {
        tx.exec(update_returned, ticket_id, "staff", by.name(), /*return_percent*/ 100);
        publish_goods_returned(tx, ticket.course_id);
        if (ticket.holder_id)
            notify_tickets_returned(tx, {ticket});
        return;
    }
    tx.exec(update_request, ticket_id, refund_request_state::declined);
    if (ticket.holder_id)
        outbox::add(tx, "box-office", refund_declined_notification(ticket));
}

return_totals count_returns(db::transaction& tx, const base::uuid& show_id)
{
    return_totals out;
    out.is_ordered = !tx.exec(select_returned_show, show_id).empty();
    for (const auto& row : tx.exec(select_returns, show_id)) {
        out.tickets += db::get<std::int64_t>(row, "unit_count");
        out.orders += db::get<std::int64_t>(row, "orders");
        if (const auto amount = db::get<std::int64_t>(row, "amount"); amount > 0)
            out.money.push_back({db::get<std::string>(row, "currency"), amount});
    }
    return out;
}

return_totals return_all_tickets(db::transaction& tx, const site::actor& by, const base::uuid& show_id)
{
    auto count = count_returns(tx, show_id);
    if (tx.exec(insert_returned_show, show_id, by.name()).affected_rows() == 0)
        return count;
    tx.exec(update_all_returned, show_id, by.name());
    const auto course_id = db::get<std::int64_t>(tx.exec(select_course_of_show, show_id)[0], "course_id");
    publish_goods_returned(tx, course_id);
    site::write_audit(tx, "box-office", by, "ticket.return_all",
        "course/" + std::to_string(course_id) + "/show/" + base::to_string(show_id), nullptr,
        {{"tickets", count.tickets}, {"orders", count.orders}});
    return count;
}

} // namespace coursegate::box_office
