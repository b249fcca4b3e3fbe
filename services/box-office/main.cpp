// box-office: events, tickets, check-in and reminders. Wiring only.
#include "handlers/context.hpp"
#include "handlers/tickets/routes.hpp"
#include "handlers/wallet/wallet_routes.hpp"
#include "storage/account_merge_and_deletion.hpp"
#include "storage/reminders/reminders.hpp"
#include "storage/reports/clicks.hpp"
#include "storage/tickets/deliveries.hpp"

#include "coursegate/async/background_loop.hpp"
#include "coursegate/runtime/account_hooks.hpp"
#include "coursegate/runtime/slice_daemon.hpp"
#include "coursegate/site/inner_server.hpp"

int main(int argc, char** argv)
try {
    using namespace coursegate;
    using namespace coursegate::box_office;

    site::inner_settings inner_settings;
    std::string site_url;
    runtime::slice_daemon daemon{
        argc, argv, "box-office", "Events, tickets, check-in and reminders.", [&](runtime::environment& env) {
            inner_settings = site::read_inner_settings(env);
            site_url = env.url("APP_URL", "public URL of the site");
        }};
    auto& db = daemon.database();
    runtime::register_account_hooks(daemon, {.merge = merge_accounts, .erase = delete_account_data});
    start_ticket_reconciliation(daemon);

    const site::pages pages;
    const box_office::context context{.db = db, .keys = daemon.keys(), .pages = pages, .site_url = site_url};
    daemon.run_periodically(std::chrono::seconds(5), "reminders",
        [&context] { return send_reminders(context.db, context.keys); });
    daemon.run_periodically(std::chrono::hours(1), "purge-reminders",
        [&db]() -> async::task<void> { co_await db.transact(purge_reminders); });
    daemon.run_periodically(std::chrono::hours(1), "purge-click-fingerprints",
        [&db] { return db.autocommit(purge_click_fingerprints); });
    async::loop delivery_loop{
        daemon.executor(), "ticket-deliveries", [&context] { return deliver_next_tickets(context); }};
    db.on_commit(deliveries_topic, delivery_loop.waker());
    site::inner_server inner_server{daemon, inner_settings, pages, routes(context)};
    return daemon.run({delivery_loop}, {inner_server});
}
catch (const std::exception& error) {
    return coursegate::runtime::report_fatal(error);
}
