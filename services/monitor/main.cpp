// monitor: detects outages, lost events and slow video unlocks, and serves the status page. Wiring only.
#include "handlers/canary.hpp"
#include "handlers/status_monitor.hpp"
#include "handlers/status_pages.hpp"
#include "handlers/trace_export.hpp"
#include "storage/component_status.hpp"
#include "storage/event_log_processing.hpp"

#include "coursegate/runtime/slice_daemon.hpp"

int main(int argc, char** argv)
try {
    using namespace coursegate;
    using namespace coursegate::monitor;
    using namespace std::chrono_literals;

    site::inner_settings inner;
    canary_settings canary_config;
    std::chrono::seconds target{0};
    collector traces;
    runtime::slice_daemon daemon{argc, argv, "monitor",
        "Monitors message loss, the end-to-end student flow and video unlock latency.",
        [&](runtime::environment& env) {
            inner = site::read_inner_settings(env);
            canary_config.gateway_url =
                env.url("GATEWAY_URL", "URL of the web-gateway API", "http://127.0.0.1:8080");
            canary_config.student = env.text("CANARY_STUDENT",
                "email address of a reserved account that tests the flow from Stepik to an unlocked video; "
                "empty: disabled",
                "");
            canary_config.interval = std::chrono::seconds(
                env.integer("CANARY_SECONDS", "interval between canary checks", 1, 3600, 120));
            canary_config.unlock_interval = std::chrono::seconds(env.integer("CANARY_VIDEO_SECONDS",
                "interval between canary checks that really unlock a video; each creates and removes a "
                "Boomstream buyer",
                1, 86'400, 3600));
            target = std::chrono::seconds(env.integer("ACCESS_TARGET_SECONDS",
                "target time to unlock a video after its lesson is passed on Stepik", 1, 86'400, 600));
            traces.url = env.text("OTEL_EXPORTER_OTLP_ENDPOINT",
                "OpenTelemetry collector that receives a trace for each passed lesson; empty: disabled", "");
            traces.headers = env.secret("OTEL_EXPORTER_OTLP_HEADERS",
                "headers sent to the collector: name=value, comma separated", false);
        }};
    canary_config.token = inner.token;
    auto& db = daemon.database();
    http::client web{daemon.executor()};
    async::thread_pool threads{{"broker", 1, 4}};

    status_monitor parts{db, web, canary_config.gateway_url, target};
    queue_monitor queues{db, threads, daemon.configuration().broker};
    canary student{db, web, canary_config};
    daemon.run_when(log_has_new_events, "event-log", [&] { return parts.process_new_events(); });
    daemon.run_periodically(2s, "queues", [&] { return queues.check_queues(); });
    daemon.run_periodically(10s, "parts", [&] { return parts.check_components(); });
    daemon.run_periodically(30s, "pace", [&] { return parts.update_latency_metrics(); });
    daemon.run_periodically(canary_config.interval, "canary", [&] { return student.run_check(); });
    daemon.run_periodically(
        1h, "forget", [&db]() -> async::task<void> { co_await db.transact(purge_old_rows); });
    if (!traces.url.empty())
        daemon.run_periodically(5s, "traces", [&]() -> async::task<void> {
            for (bool more = true; more;)
                more = co_await export_traces(db, web, traces);
        });

    const site::pages pages;
    const context ctx{db, pages, queues, target, !canary_config.student.empty()};
    site::inner_server server{daemon, inner, pages, monitor_pages(ctx)};
    return daemon.run({threads}, {server});
}
catch (const std::exception& e) {
    return coursegate::runtime::report_fatal(e);
}
