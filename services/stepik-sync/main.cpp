// stepik-sync: syncs student progress from Stepik and publishes it as events. Wiring only.
#include "clients/stepik_client.hpp"
#include "config.hpp"
#include "coursegate/runtime/slice_daemon.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "handlers/course_gate.hpp"
#include "handlers/graceful_shutdown.hpp"
#include "handlers/on_course_connected.hpp"
#include "handlers/on_structure_sync_due.hpp"
#include "handlers/on_sweep_page_due.hpp"
#include "handlers/on_sync_requested.hpp"
#include "handlers/poller.hpp"
#include "handlers/timers.hpp"
#include "integrations/rewards/on_questions_requested.hpp"

int main(int argc, char** argv)
try {
    using namespace coursegate;

    stepik_sync::config config;
    runtime::slice_daemon daemon{argc, argv, "stepik-sync",
        "Syncs courses and student progress from Stepik and publishes events for passed lessons.",
        [&config](runtime::environment& env) { config = stepik_sync::read_config(env); }};
    auto& database = daemon.database();
    const auto& keys = daemon.keys();
    const auto& instance = daemon.configuration().instance;

    // Every call to Stepik passes its course's gate, and then the budget that all instances share.
    http::client http_client{daemon.executor(), stepik::stepik_client::http_client_settings()};
    budget::call_budget call_budget{daemon.executor(), database,
        stepik_sync::stepik_budget(config.requests_per_second, config.concurrency, instance)};
    stepik_sync::course_gate course_gate{daemon.executor(), database, call_budget, config.concurrency};
    stepik::stepik_client stepik_client{
        daemon.executor(), http_client, call_budget, {.url = config.stepik_url}, &course_gate};

    // Storage.
    stepik_sync::health_store health_store{database, config.sweep_every};
    stepik_sync::structure_store structure_store{database, config.sweep_every};
    stepik_sync::sweep_store sweep_store{
        database, {.instance = instance,
                      .sweep_interval_seconds = config.sweep_interval_seconds,
                      .requests_per_second = config.requests_per_second,
                      .concurrency = config.concurrency}};
    stepik_sync::request_store request_store{database, std::chrono::seconds(stepik_sync::min_poll_seconds)};
    stepik_sync::lookup_store lookup_store{database, config.sweep_every};
    stepik_sync::email_store email_store{database, config.sweep_every};
    stepik_sync::token_store token_store{database, keys};

    // The poller runs the schedule, and its readers find and store the passed lessons.
    stepik_sync::student_reader student_reader{stepik_client, database, token_store, keys,
        {.client_id = config.sign_in_client_id, .client_secret = config.sign_in_client_secret}};
    stepik_sync::submission_reader submission_reader{stepik_client, database, keys};
    stepik_sync::poller poller{sweep_store, student_reader, submission_reader, database};
    stepik_sync::connection_monitor connection_monitor{health_store};
    stepik_sync::lookups lookups{
        stepik_client, student_reader, lookup_store, email_store, structure_store, connection_monitor, keys};
    stepik_sync::request_shares request_shares{config.requests_per_second};

    auto& subscriptions = daemon.subscriptions();
    subscriptions.on<events::sync_requested>("stepik-sync.requests", "stepik_sync.on_sync_requested",
        stepik_sync::on_sync_requested{student_reader, request_store, request_shares, connection_monitor});
    subscriptions.on<events::sweep_page_due>("stepik-sync.work", "stepik_sync.on_sweep_page_due",
        stepik_sync::on_sweep_page_due{
            stepik_client, sweep_store, structure_store, connection_monitor, keys});
    subscriptions.on<events::structure_sync_due>("stepik-sync.work", "stepik_sync.on_structure_sync_due",
        stepik_sync::on_structure_sync_due{stepik_client, structure_store, connection_monitor, keys});
    subscriptions.on<events::course_connected>("stepik-sync.work", "stepik_sync.on_course_connected",
        stepik_sync::on_course_connected{structure_store});
    if (slices::is_enabled("rewards"))
        stepik_sync::register_exam_questions(subscriptions, {stepik_client, database, keys});

    stepik_sync::start_timers(daemon,
        {.poller = poller,
            .lookups = lookups,
            .connection_monitor = connection_monitor,
            .sweep_store = sweep_store,
            .lookup_store = lookup_store,
            .email_store = email_store,
            .token_store = token_store},
        config.sweep_every);

    stepik_sync::graceful_shutdown graceful_shutdown{call_budget, sweep_store};
    return daemon.run({call_budget}, {graceful_shutdown});
}
catch (const std::exception& error) {
    return coursegate::runtime::report_fatal(error);
}
