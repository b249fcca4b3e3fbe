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
    using namespace coursegate::stepik_sync;

    config cfg;
    runtime::slice_daemon daemon{argc, argv, "stepik-sync",
        "Syncs courses and student progress from Stepik and publishes events for passed lessons.",
        [&cfg](runtime::environment& env) { cfg = read_config(env); }};
    auto& database = daemon.database();
    const auto& keys = daemon.keys();
    const auto& instance = daemon.configuration().instance;

    http::client web{daemon.executor(), stepik_client::http_client_settings()};
    budget::call_budget budget{
        daemon.executor(), database, stepik_budget(cfg.requests_per_second, cfg.concurrency, instance)};
    course_gate gate{daemon.executor(), database, budget, cfg.concurrency};
    stepik_client::settings stepik_settings;
    stepik_settings.url = cfg.stepik_url;
    stepik_client stepik{daemon.executor(), web, budget, stepik_settings, &gate};

    health_store health{database, cfg.sweep_every};
    structure_store structure{database, cfg.sweep_every};
    sweep_store::settings sweep_settings;
    sweep_settings.instance = instance;
    sweep_settings.sweep_interval_seconds = cfg.sweep_interval_seconds;
    sweep_settings.concurrency = cfg.concurrency;
    sweep_settings.requests_per_second = cfg.requests_per_second;
    sweep_store sweeps{database, sweep_settings};
    request_store requests{database, std::chrono::seconds(min_poll_seconds)};
    request_shares shares{cfg.requests_per_second};
    connection_monitor monitor{health};
    lookup_store students{database, cfg.sweep_every};
    email_store emails{database, cfg.sweep_every};
    token_store tokens{database, keys};
    student_reader reader{stepik, database, tokens, keys,
        {{.client_id = cfg.sign_in_client_id, .client_secret = cfg.sign_in_client_secret},
            std::chrono::seconds(cfg.sweep_interval_seconds.value_or(enrollment_check_seconds))}};
    lookups lookup_runner{stepik, reader, students, emails, structure, monitor, keys};

    auto& subscriptions = daemon.subscriptions();
    subscriptions.on<events::sync_requested>("stepik-sync.requests", "stepik_sync.on_sync_requested",
        on_sync_requested{reader, requests, shares, monitor});
    subscriptions.on<events::sweep_page_due>("stepik-sync.work", "stepik_sync.on_sweep_page_due",
        on_sweep_page_due{stepik, sweeps, structure, monitor, keys});
    subscriptions.on<events::structure_sync_due>("stepik-sync.work", "stepik_sync.on_structure_sync_due",
        on_structure_sync_due{stepik, structure, monitor, keys});
    subscriptions.on<events::course_connected>(
        "stepik-sync.work", "stepik_sync.on_course_connected", on_course_connected{structure});
    if (slices::is_enabled("rewards"))
        register_exam_questions(subscriptions, {stepik, database, keys});

    daemon.run_periodically(
        std::chrono::seconds(10), "unlinked-tokens", [&tokens] { return tokens.delete_unlinked(); });
    graceful_shutdown shutdown{budget, sweeps};
    submission_reader submissions{stepik, database, keys};
    poller schedule{sweeps, reader, submissions, database};
    const timer_targets timers{schedule, sweeps, monitor, lookup_runner, students, emails};
    start_timers(daemon, timers, cfg.sweep_every);

    return daemon.run({budget}, {shutdown});
}
catch (const std::exception& e) {
    return coursegate::runtime::report_fatal(e);
}
