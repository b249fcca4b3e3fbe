#include "handlers/delivery/cleanup_and_backlog_metrics.hpp"

#include "storage/bot_state.hpp"
#include "storage/channels.hpp"
#include "storage/membership_queue.hpp"
#include "storage/notification_requests.hpp"
#include "storage/progress_sync_requests.hpp"
#include "storage/send_queue.hpp"
#include "storage/sender_identities.hpp"
#include "storage/update_inbox.hpp"

#include "coursegate/metrics/metrics.hpp"

#include <array>

namespace coursegate::telegram_bot {

async::task<void> purge_old_data(bot_context& ctx)
{
    co_await ctx.db.transact([](db::transaction& tx) { purge_old_updates(tx); });
    co_await ctx.db.transact([](db::transaction& tx) { purge_old_messages(tx); });
    co_await ctx.db.transact([](db::transaction& tx) {
        purge_sync_requests(tx);
        erase_deleted_users(tx);
        purge_unlinked_users(tx);
        purge_unused_channels(tx);
        purge_members(tx);
        erase_abandoned_requests(tx);
    });
}

async::task<void> clean_up_removed_bots(bot_context& ctx)
{
    co_await ctx.db.transact([&ctx](db::transaction& tx) { purge_removed_bots(tx, ctx.bots); });
}

async::task<void> update_backlog_metrics(bot_context& ctx)
{
    static auto& updates =
        metrics::get_gauge("coursegate_telegram_updates_waiting", "Updates not handled yet");
    static auto& age =
        metrics::get_gauge("coursegate_telegram_oldest_update_seconds", "Age of the oldest unhandled update");
    const auto inbox =
        co_await ctx.db.transact([](db::transaction& tx) { return measure_inbox_backlog(tx); });
    updates.set(static_cast<double>(inbox.waiting));
    age.set(static_cast<double>(inbox.oldest.count()));

    // By message_priority. The metrics call a reply "answer", and a notification "notice".
    static constexpr std::array priority_labels{"answer", "notice", "broadcast"};
    const auto read_queue_sizes = [](db::transaction& tx) { return queue_sizes_by_priority(tx); };
    std::array<queue_size, priority_labels.size()> by_priority{};
    for (const auto& queue : co_await ctx.db.transact(read_queue_sizes))
        by_priority.at(static_cast<std::size_t>(queue.priority)) = queue;
    for (std::size_t i = 0; i < priority_labels.size(); ++i) {
        metrics::get_gauge("coursegate_telegram_messages_waiting", "Messages not sent yet",
            {{"priority", priority_labels[i]}})
            .set(static_cast<double>(by_priority[i].waiting));
        metrics::get_gauge("coursegate_telegram_oldest_message_seconds", "Age of the oldest unsent message",
            {{"priority", priority_labels[i]}})
            .set(static_cast<double>(by_priority[i].oldest.count()));
    }
}

} // namespace coursegate::telegram_bot
