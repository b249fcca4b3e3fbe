#include "handlers/tickets/routes.hpp"
#include "storage/tickets/tickets.hpp"

#include "coursegate/db/transact_each.hpp"
#include "coursegate/events/entitlement_changed.hpp"
#include "coursegate/runtime/slice_daemon.hpp"

#include <chrono>

namespace coursegate::box_office {
namespace {

struct ticket_purchase_handler
{
    db::pool& db;
    const base::keyring& keys;

    async::task<events::verdict> operator()(
        const events::entitlement_changed& event, events::message_context&) const
    {
        co_await db.transact([&](db::transaction& tx) { reconcile_tickets(tx, keys, event.user_id); });
        co_return events::verdict::ack();
    }
};

async::task<void> reconcile_all_tickets(db::pool& db, const base::keyring& keys)
{
    const auto unreconciled = co_await db.transact([&](db::transaction& tx) {
        ensure_signing_key(tx, keys); // an entrance that is made before the first sale needs the key, too
        return list_unreconciled_orders(tx);
    });
    auto reconcile = [&](db::transaction& tx, const base::uuid& order_id) {
        reconcile_order(tx, keys, order_id);
    };
    co_await db::transact_each(db, unreconciled, "could not issue tickets for an order", reconcile);
}

} // namespace

void start_ticket_reconciliation(runtime::slice_daemon& daemon)
{
    daemon.subscriptions().on<events::entitlement_changed>("box-office.tickets",
        "box-office.tickets.on_entitlement_changed",
        ticket_purchase_handler{daemon.database(), daemon.keys()});
    daemon.run_periodically(std::chrono::seconds(10), "ticket-sweep",
        [&daemon] { return reconcile_all_tickets(daemon.database(), daemon.keys()); });
}

} // namespace coursegate::box_office
