#include "jobs.hpp"

#include "handlers/catalog/course_title_sync.hpp"
#include "handlers/catalog/subscription_creation.hpp"
#include "handlers/catalog/subscription_type_sync.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/operations/backup_age.hpp"
#include "handlers/operations/branding.hpp"
#include "handlers/operations/disk_space.hpp"
#include "handlers/people/invitation_emails.hpp"
#include "handlers/people/student_import_routes.hpp"
#include "handlers/people/student_list_page.hpp"
#include "handlers/sign_in/account_emails.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "integrations.hpp"
#include "purge.hpp"
#include "storage/accounts/api_keys.hpp"
#include "storage/accounts/security_alerts.hpp"
#include "storage/catalog/course_titles.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/subscription_requests.hpp"
#include "storage/catalog/subscriptions.hpp"
#include "storage/lifecycle/course_copies.hpp"
#include "storage/operations/bot_username.hpp"
#include "storage/operations/database_size.hpp"
#include "storage/operations/waiting_counts.hpp"
#include "storage/people/imports.hpp"

#include "coursegate/metrics/metrics.hpp"

#include <chrono>
#include <memory>

namespace coursegate::web_gateway {
namespace {

// The timers behind the alerts about API keys, the database's size and backups.
void add_gauge_timers(runtime::slice_daemon& daemon)
{
    auto& db = daemon.database();
    // Crash before COMMIT: the next run writes the notifications. After COMMIT: the outbox has them.
    daemon.run_periodically(std::chrono::minutes(10), "expiring-keys", [&db]() -> async::task<void> {
        static auto& ending = metrics::get_gauge(
            "coursegate_api_keys_expiring", "Personal API keys in daily use that expire within three days");
        ending.set(co_await db.transact(notify_expiring_api_keys));
    });
    daemon.run_periodically(std::chrono::minutes(10), "database size", [&db]() -> async::task<void> {
        static auto& size = metrics::get_gauge("coursegate_database_bytes", "Total database size");
        size.set(static_cast<double>(co_await db.transact(database_size)));
    });
    daemon.run_periodically(std::chrono::minutes(1), "backups", [&db] { return update_backup_metrics(db); });
}

} // namespace

void schedule_jobs(runtime::slice_daemon& daemon, gateway& app)
{
    auto& db = daemon.database();
    daemon.run_periodically(std::chrono::hours(1), "purge", [&db] { return purge_expired_rows(db); });
    daemon.run_periodically(std::chrono::seconds(2), "school", [&app] { return refresh_branding(app); });
    if (!app.providers.telegram_bot_token.empty()) // a removed bot's row stays for days
        daemon.run_periodically(std::chrono::seconds(5), "bot-username", [&app]() -> async::task<void> {
            app.urls.telegram_bot = co_await app.db.read_once(load_bot_username);
        });
    daemon.run_periodically(
        std::chrono::seconds(5), "menu", [&app] { return refresh_menu_state_if_used(app); });
    daemon.run_periodically(
        std::chrono::minutes(1), "at-risk-students", [&app] { return refresh_student_segments(app); });
    daemon.run_when(waiting_count_is_due, "waiting-students",
        [&db]() -> async::task<void> { co_await db.transact(count_waiting_students); });
    add_gauge_timers(daemon);
    if (is_database_on_this_machine(daemon.configuration().database.url.expose()))
        daemon.run_periodically(disk_check_interval, "disk-space", [&db] { return check_disk_space(db); });
    daemon.run_when(security_alert_is_due, "security-alerts", [&app] { return send_security_alerts(app); });
    daemon.run_periodically(
        std::chrono::seconds(15), "invitations", [&app] { return queue_invitation_emails(app); });
    // Crash before COMMIT: the next run writes the event. After COMMIT: the outbox has it.
    daemon.run_when(course_access_has_ended, "expired-access", [&db]() -> async::task<void> {
        co_await db.transact([](db::transaction& tx) { publish_access_ended(tx); });
    });
    // Crash before COMMIT: the next run copies. After COMMIT: the outbox has the events.
    daemon.run_when(course_copy_is_due, "course-copies", [&db]() -> async::task<void> {
        co_await db.transact([](db::transaction& tx) { finish_course_copy(tx); });
    });
    daemon.run_when(
        subscription_request_is_due, "subscriptions", [&app] { return create_requested_subscription(app); });
    daemon.run_when(type_check_is_due, "subscription types", [&app] { return sync_subscription_types(app); });
    daemon.run_when(course_is_untitled, "course-titles",
        [&app, next = std::make_shared<next_title_lookups>()] { return sync_course_title(app, *next); });
    for (const auto& timer : enabled_integrations(app).timers)
        daemon.run_when(timer.condition, timer.name, timer.tick);
    daemon.run_when(import_is_running, "imports", [&app] { return process_imports(app); });
}

} // namespace coursegate::web_gateway
