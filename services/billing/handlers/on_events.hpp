// Handlers of the events that billing subscribes to.
#pragma once

#include "storage/checkout/guest_orders.hpp"
#include "storage/listings/listing_product_sync.hpp"
#include "storage/orders/entitlements.hpp"
#include "storage/promo_codes/requested_codes.hpp"
#include "storage/refunds/returned_item_refunds.hpp"

#include "coursegate/db/transact_each.hpp"
#include "coursegate/events/course_structure_synced.hpp"
#include "coursegate/events/goods_returned.hpp"
#include "coursegate/events/listings_changed.hpp"
#include "coursegate/events/subscriptions.hpp"
#include "coursegate/site/request_error.hpp"

namespace coursegate::billing {

// A course's lessons have changed. After a crash before COMMIT the event is redelivered; after COMMIT a redelivery
// changes nothing.
struct on_course_structure_synced
{
    db::pool& db;

    async::task<events::verdict> operator()(
        const events::course_structure_synced& event, events::message_context&) const
    {
        co_await db.transact([&](db::transaction& tx) { sync_module_entitlements(tx, event.course_id); });
        co_return events::verdict::ack();
    }
};

// One transaction for each order: refunding the hundreds of orders of a cancelled show holds no lock for long, and
// after a crash the next call goes on with the rest.
inline async::task<void> refund_due_returns(db::pool& db)
{
    const auto due = co_await db.transact(orders_with_due_returns);
    co_await db::transact_each(
        db, due, "could not refund the returned items of an order", refund_returned_items);
}

// A timer does the same, so a lost event only delays the refund.
struct on_goods_returned
{
    db::pool& db;

    async::task<events::verdict> operator()(const events::goods_returned&, events::message_context&) const
    {
        co_await refund_due_returns(db);
        co_return events::verdict::ack();
    }
};

// A request stays pending until its code is committed, so a crash neither loses nor doubles a code.
inline async::task<void> create_requested_codes(db::pool& db)
{
    const auto pending = co_await db.read_once(pending_code_requests);
    co_await db::transact_each(db, pending, "could not create a requested promo code", create_requested_code);
}

// After a crash before COMMIT the event is redelivered; after COMMIT a redelivery changes nothing.
struct on_listings_changed
{
    db::pool& db;

    async::task<events::verdict> operator()(
        const events::listings_changed& event, events::message_context&) const
    {
        co_await db.transact([&](db::transaction& tx) { sync_listings(tx, event.course_id); });
        co_await create_requested_codes(db);
        co_return events::verdict::ack();
    }
};

// After a crash before COMMIT the event is redelivered; after COMMIT a redelivery finds the order.
struct on_free_order_requested
{
    db::pool& db;

    async::task<events::verdict> operator()(
        const events::free_order_requested& event, events::message_context&) const
    {
        auto create_order_for_guest = [&](db::transaction& tx) { create_guest_order(tx, event); };
        try {
            co_await db.transact(create_order_for_guest);
            co_return events::verdict::ack();
        }
        catch (const site::request_error&) { // a retry would be refused, too
        }
        co_await db.transact([&](db::transaction& tx) { notify_guest_order_failed(tx, event); });
        co_return events::verdict::ack();
    }
};

} // namespace coursegate::billing
