#include "handlers/subscriptions_and_timers.hpp"

#include "handlers/broadcasts/broadcast_actions.hpp"
#include "handlers/channels/channel_status_sync.hpp"
#include "handlers/delivery/cleanup_and_backlog_metrics.hpp"
#include "handlers/notifications/notification_sender.hpp"
#include "handlers/notifications/sign_in_alerts.hpp"
#include "handlers/staff/incident_alerts.hpp"
#include "handlers/students/account_linked.hpp"
#include "handlers/students/progress_refresh.hpp"
#include "storage/broadcast_recipients.hpp"
#include "storage/membership_queue.hpp"
#include "storage/notification_requests.hpp"
#include "storage/sender_identities.hpp"
#include "storage/sign_in_alerts.hpp"

#include "coursegate/runtime/account_hooks.hpp"

namespace coursegate::telegram_bot {

void subscribe_and_schedule(runtime::slice_daemon& daemon, bot_context& ctx, telegram_client& telegram)
{
    subscribe_sync_results(daemon.subscriptions(), ctx);
    subscribe_notifications(daemon.subscriptions(), ctx);
    const auto greet = [&ctx](db::transaction& tx, const base::uuid& user_id) {
        greet_linked_user(tx, ctx, user_id);
    };
    const auto erase_account = [](db::transaction& tx, const base::uuid& user_id) {
        erase_recipient(tx, user_id);
        erase_notifications_about(tx, user_id);
        erase_deleted_users(tx, user_id);
        purge_members(tx);
    };
    const auto merge_accounts = [](db::transaction& tx, const base::uuid& from, const base::uuid& to) {
        merge_recipients(tx, from, to);
        merge_notifications_about(tx, from, to);
        merge_gift_recipients(tx, from, to);
    };
    runtime::register_account_hooks(
        daemon, {.merge = merge_accounts, .erase = erase_account, .changed = greet});

    using namespace std::chrono_literals;
    daemon.run_when(
        sign_in_alert_exists, "send_security_alerts", [&ctx] { return notify_sign_in_changes(ctx); });
    daemon.run_periodically(15s, "watch_incidents", [&ctx] { return watch_incidents(ctx); });
    daemon.run_periodically(15s, "measure-backlog", [&ctx] { return update_backlog_metrics(ctx); });
    daemon.run_periodically(1min, "send_automated_messages", [&ctx] { return send_automated_messages(ctx); });
    daemon.run_periodically(5min, "check_channels", [&] { return refresh_due_channels(ctx, telegram); });
    daemon.run_periodically(10min, "sync-bots", [&ctx] { return clean_up_removed_bots(ctx); });
    daemon.run_periodically(1h, "purge_old_data", [&ctx] { return purge_old_data(ctx); });
}

} // namespace coursegate::telegram_bot
