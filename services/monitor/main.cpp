// monitor: detects outages, lost events and slow video unlocks, and serves the status page. Wiring only.
#include "handlers/canary.hpp"
#include "handlers/status_monitor.hpp"
#include "handlers/status_pages.hpp"
#include "handlers/trace_export.hpp"
#include "storage/component_status.hpp"
#include "storage/event_log_processing.hpp"

#include "coursegate/runtime/slice_daemon.hpp"

namespace {

using namespace coursegate;
using namespace std::chrono_literals;

constexpr std::chrono::seconds unlock_target = 10min; // from a pass on Stepik to its video

struct config
{
    site::inner_settings inner_server;
    monitor::canary_settings canary;
    monitor::collector collector;
};

config read_config(runtime::environment& env)
{
    using std::chrono::seconds;
    const auto inner_server = site::read_inner_settings(env);
    const auto gateway_url = env.url("GATEWAY_URL", "URL of the web-gateway API", "http://127.0.0.1:8080");
    const auto student = env.text("CANARY_STUDENT",
        "email address of a reserved account that tests the flow from Stepik to an unlocked video; "
        "empty: disabled",
        "");
    const seconds interval(
        env.integer("CANARY_SECONDS", "for tests: interval between canary checks", 1, 3600, 120));
    const seconds unlock_interval(env.integer("CANARY_VIDEO_SECONDS",
        "for tests: interval between canary checks that really unlock a video; each creates and removes a "
        "Boomstream buyer",
        1, 86'400, 3600));
    const auto collector_url = env.url("OTEL_EXPORTER_OTLP_ENDPOINT",
        "OpenTelemetry collector that receives a trace for each passed lesson; empty: disabled", "");
    const auto collector_headers = env.secret(
        "OTEL_EXPORTER_OTLP_HEADERS", "headers sent to the collector: name=value, comma separated", false);
    if (!monitor::parse_collector_headers(collector_headers.expose()))
        env.add_error("OTEL_EXPORTER_OTLP_HEADERS must have the form name=value,name=value");
    return {.inner_server = inner_server,
        .canary = {.student = student,
            .interval = interval,
            .unlock_interval = unlock_interval,
            .gateway_url = gateway_url,
            .token = inner_server.token},
        .collector = {.url = collector_url, .headers = collector_headers}};
}

} // namespace

int main(int argc, char** argv)
try {
    ::config config;
    runtime::slice_daemon daemon{argc, argv, "monitor",
        "Monitors message loss, the end-to-end student flow and video unlock latency.",
        [&config](runtime::environment& env) { config = read_config(env); }};
    auto& database = daemon.database();
    http::client http_client{daemon.executor()};
    async::thread_pool thread_pool{{.name = "broker", .threads = 1, .queue = 4}};

    monitor::status_monitor status_monitor{database, http_client, config.canary.gateway_url, unlock_target};
    monitor::queue_monitor queue_monitor{database, thread_pool, daemon.configuration().broker};
    monitor::canary canary{database, http_client, config.canary};

    daemon.run_when(
        monitor::log_has_new_events, "event-log", [&] { return status_monitor.process_new_events(); });
    daemon.run_periodically(2s, "queues", [&] { return queue_monitor.check_queues(); });
    daemon.run_periodically(10s, "components", [&] { return status_monitor.check_components(); });
    daemon.run_periodically(30s, "unlock-latency", [&] { return status_monitor.update_latency_metrics(); });
    daemon.run_periodically(config.canary.interval, "canary", [&] { return canary.run_check(); });
    daemon.run_periodically(1h, "purge",
        [&database]() -> async::task<void> { co_await database.transact(monitor::purge_old_rows); });
    if (!config.collector.url.empty())
        daemon.run_periodically(5s, "traces", [&]() -> async::task<void> {
            for (bool has_more = true; has_more;)
                has_more = co_await monitor::export_traces(database, http_client, config.collector);
        });

    const site::pages pages;
    const monitor::context context{.db = database,
        .pages = pages,
        .queues = queue_monitor,
        .target = unlock_target,
        .has_canary = !config.canary.student.empty()};
    site::inner_server inner_server{daemon, config.inner_server, pages, monitor::monitor_pages(context)};
    return daemon.run({thread_pool}, {inner_server});
}
catch (const std::exception& error) {
    return runtime::report_fatal(error);
}
