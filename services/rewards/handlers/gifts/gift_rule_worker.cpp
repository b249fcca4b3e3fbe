#include "handlers/gifts/gift_rule_worker.hpp"

#include "events/certificate_issued.hpp"
#include "storage/gifts/catalog_tracking.hpp"
#include "storage/gifts/rule_processing.hpp"
#include "storage/gifts/rules.hpp"

#include "coursegate/events/gift_list_changed.hpp"
#include "coursegate/events/gift_status_changed.hpp"

#include <chrono>
#include <functional>

namespace coursegate::rewards::gifts {
namespace {

async::task<std::chrono::microseconds> process_all_bots(db::pool& db, std::int64_t max_stars_per_day)
{
    const auto bots = co_await db.read_once(list_bots);
    for (const auto& b : bots) {
        co_await db.transact([&](db::transaction& tx) { process_bot_gifts(tx, b, max_stars_per_day); });
    }
    co_return std::chrono::minutes(1);
}

struct gift_event_handler
{
    std::function<void()> wake;

    template <class Event>
    async::task<events::verdict> operator()(const Event&, events::message_context&) const
    {
        wake();
        co_return events::verdict::ack();
    }
};

} // namespace

std::unique_ptr<async::loop> make_gift_worker(runtime::slice_daemon& daemon, std::int64_t max_stars_per_day)
{
    auto& db = daemon.database();
    auto out = std::make_unique<async::loop>(daemon.executor(), "gifts",
        [&db, max_stars_per_day] { return process_all_bots(db, max_stars_per_day); });
    db.on_commit(std::string(worker_topic), out->waker());
    const gift_event_handler wakes{out->waker()};
    daemon.subscriptions().on<certificate_issued>("rewards.gifts", "gifts_on_certificate", wakes);
    daemon.subscriptions().on<events::gift_status_changed>("rewards.gifts", "gifts_on_answer", wakes);
    daemon.subscriptions().on<events::gift_list_changed>("rewards.gifts", "gifts_on_list", wakes);
    daemon.run_periodically(
        one_day, "purge-catalog-changes", [&db] { return db.transact(purge_old_catalog_changes); });
    daemon.run_periodically(std::chrono::hours(1), "purge-orphaned-gift-rules",
        [&db] { return db.transact(delete_orphaned_rules); });
    return out;
}

} // namespace coursegate::rewards::gifts
