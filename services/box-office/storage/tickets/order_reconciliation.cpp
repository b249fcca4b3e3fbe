// Reconciles tickets with paid orders (see tickets.hpp). The rules are in the SQL functions unreconciled_orders() and
// reconcile_order().
#include "storage/tickets/deliveries.hpp"
#include "storage/tickets/returns.hpp"
#include "storage/tickets/ticket_rows.hpp"

#include "coursegate/base/enums.hpp"

#include <map>
#include <tuple>
#include <utility>

namespace coursegate::box_office {

// What the SQL function reconcile_order() has done to a ticket. `made` means newly issued.
BOOST_DEFINE_ENUM_CLASS(ticket_change, made, restored, returned)

namespace {

constexpr db::statement select_unreconciled_of_buyer{"tickets.select_unreconciled_of_buyer", R"(
    select distinct order_id from tickets.unreconciled_orders(array(
      select order_id from billing.v_bought_goods where user_id = $1
      union select order_id from tickets.tickets where buyer_id = $1 and state = 'valid')) order by 1)"};

// The sweep skips shows that ended over a day ago. Their orders are still reconciled on `entitlement_changed`.
constexpr db::statement select_unreconciled_of_all{"tickets.select_unreconciled_of_all", R"(
    with live as (select show_id from tickets.shows where ends_at > now() - interval '1 day')
    select distinct order_id from tickets.unreconciled_orders(array(
      select b.order_id from live join tickets.ticket_types k using (show_id) join billing.v_bought_goods b on b.item_id = k.ticket_type_id
      union select order_id from live join tickets.tickets using (show_id) where state = 'valid')))"};

// Keeps only the last change of each ticket: a late payment for a refunded show issues a ticket and returns it at once.
constexpr db::statement call_reconcile_order{"tickets.call_reconcile_order", R"(
    select distinct on (changed) changed, what from tickets.reconcile_order($1) with ordinality
    order by changed, ordinality desc)"};

} // namespace

void reconcile_order(db::transaction& tx, const base::keyring& keys, const base::uuid& order_id)
{
    // One notification for each person, show and type of change.
    std::map<std::tuple<base::uuid, base::uuid, ticket_change>, std::vector<ticket>> changes;
    bool has_published_return = false;
    for (const auto& row : tx.exec(call_reconcile_order, order_id)) {
        auto ticket = find_ticket(tx, db::get<base::uuid>(row, "changed")).value();
        const auto change = db::get<ticket_change>(row, "what");
        if (change == ticket_change::returned && ticket.is_cancelled) {
            // Attendees know of the cancellation, and billing notifies them of the refund.
            if (!std::exchange(has_published_return, true))
                publish_goods_returned(tx, ticket.course_id);
        }
        else if (ticket.holder_id)
            changes[{*ticket.holder_id, ticket.show_id, change}].push_back(std::move(ticket));
    }
    for (const auto& [key, changed] : changes) {
        const auto& [holder_id, show_id, change] = key;
        if (change == ticket_change::returned) {
            notify_tickets_returned(tx, changed);
            continue;
        }
        ensure_signing_key(tx, keys);
        const bool is_new = change == ticket_change::made;
        const auto occasion = is_new ? delivery_occasion::made : delivery_occasion::restored;
        queue_delivery(tx,
            "tickets/" + base::to_string(order_id) + "/" + std::string(base::name_of(occasion)) + "/" +
                base::to_string(is_new ? show_id : base::new_uuid()),
            occasion, changed);
    }
}

void reconcile_tickets(db::transaction& tx, const base::keyring& keys, const base::uuid& buyer_id)
{
    for (const auto& order_id :
        db::column<base::uuid>(tx.exec(select_unreconciled_of_buyer, buyer_id), "order_id"))
        reconcile_order(tx, keys, order_id);
}

std::vector<base::uuid> list_unreconciled_orders(db::transaction& tx)
{
    return db::column<base::uuid>(tx.exec(select_unreconciled_of_all), "order_id");
}

} // namespace coursegate::box_office
