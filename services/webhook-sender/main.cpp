// webhook-sender: delivers course events to authors' webhook endpoints. Wiring only.
#include "handlers/sender.hpp"
#include "purge.hpp"
#include "routes.hpp"
#include "storage/event_log.hpp"
#include "storage/webhooks.hpp"

#include "coursegate/db/listener.hpp"
#include "coursegate/runtime/account_hooks.hpp"
#include "coursegate/runtime/slice_daemon.hpp"
#include "coursegate/site/inner_server.hpp"

int main(int argc, char** argv)
try {
    using namespace coursegate;
    using namespace coursegate::webhook_sender;

    site::inner_settings inner_settings;
    bool allow_private = false;
    runtime::slice_daemon daemon{argc, argv, "webhook-sender",
        "Sends course events to webhook endpoints as signed HTTP requests.", [&](runtime::environment& env) {
            inner_settings = site::read_inner_settings(env);
            allow_private = env.flag("WEBHOOK_PRIVATE_ADDRESSES",
                "allow webhook URLs in private networks and over http://", false);
        }};
    auto& db = daemon.database();
    runtime::register_account_hooks(daemon, {.erase = erase_user_data});
    const site::pages pages;
    const context ctx{.db = db, .keys = daemon.keys(), .pages = pages, .allow_private = allow_private};

    webhook_sender::sender sender{daemon.executor(), db, daemon.keys(), allow_private};
    db::listener listener{daemon.executor(), daemon.configuration().database};
    listener.on_notification(std::string(log_channel), [&sender] { sender.wake(); });
    listener.on_notification(std::string(due_channel), [&sender] { sender.wake(); });
    site::inner_server server{daemon, inner_settings, pages, routes(ctx)};

    daemon.run_periodically(std::chrono::hours(1), "purge", [&db] { return purge_old_deliveries(db); });
    return daemon.run({listener, sender}, {server});
}
catch (const std::exception& error) {
    return coursegate::runtime::report_fatal(error);
}
