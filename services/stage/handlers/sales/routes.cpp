#include "handlers/sales/routes.hpp"
#include "storage/sales/tips.hpp"

#include "coursegate/events/entitlement_changed.hpp"
#include "coursegate/events/subscriptions.hpp"

#include <chrono>

namespace coursegate::stage {
namespace {

// Posts a paid tip to the chat; billing publishes the event with each payment. After a crash before COMMIT the event is
// redelivered. If it is lost, reconcile_and_post_tips() posts the tip.
struct on_tip_paid
{
    db::pool& db;

    async::task<events::verdict> operator()(
        const events::entitlement_changed& event, events::message_context&) const
    {
        co_await db.transact([&](db::transaction& tx) { post_paid_tips_to_chat(tx, event.user_id); });
        co_return events::verdict::ack();
    }
};

async::task<void> reconcile_and_post_tips(const context& ctx)
{
    co_await ctx.db.transact([&](db::transaction& tx) {
        reconcile_tip_products(tx, ctx.pages.translations());
        post_paid_tips_to_chat(tx, std::nullopt);
    });
}

} // namespace

void wire_sales(wiring& wiring)
{
    const auto& ctx = wiring.ctx;
    wiring.add(viewer_sales_routes(ctx));
    wiring.add(staff_sales_routes(ctx));
    wiring.daemon.subscriptions().on<events::entitlement_changed>(
        "stage.tips", "stage.tips.on_entitlement_changed", on_tip_paid{ctx.db});
    wiring.daemon.run_periodically(
        std::chrono::seconds(5), "tip", [&ctx] { return reconcile_and_post_tips(ctx); });
    wiring.daemon.run_periodically(std::chrono::hours(1), "purge-tips",
        [&ctx]() -> async::task<void> { co_await ctx.db.transact(purge_tips); });
}

} // namespace coursegate::stage
