#include "handlers/money/room.hpp"
#include "storage/money/thanks.hpp"

#include "coursegate/events/entitlement_changed.hpp"
#include "coursegate/events/subscriptions.hpp"

#include <chrono>

namespace coursegate::stage {
namespace {

// billing publishes the event with each payment. A crash before COMMIT: the event comes again. If the event is
// lost, the sweep tells the chat.
struct on_paid_thanks
{
    db::pool& db;

    async::task<events::verdict> operator()(
        const events::entitlement_changed& e, events::message_context&) const
    {
        auto tell = [&](db::transaction& tx) { tell_thanks(tx, e.user_id); };
        co_await db.transact(tell);
        co_return events::verdict::ack();
    }
};

async::task<void> sweep_thanks(const context& d)
{
    auto level = [&](db::transaction& tx) {
        list_thanks(tx, d.pages.words());
        tell_thanks(tx, std::nullopt);
    };
    co_await d.db.transact(level);
}

} // namespace

void wire_money(wiring& w)
{
    const auto& d = w.d;
    w.add(money_viewer_routes(d));
    w.add(money_staff_routes(d));
    w.daemon.subscriptions().on<events::entitlement_changed>(
        "stage.thanks", "stage.thanks.on_entitlement_changed", on_paid_thanks{d.db});
    w.daemon.every(std::chrono::seconds(5), "thanks", [&d] { return sweep_thanks(d); });
    w.daemon.every(std::chrono::hours(1), "purge-thanks",
        [&d]() -> async::task<void> { co_await d.db.transact(purge_thanks); });
}

} // namespace coursegate::stage
