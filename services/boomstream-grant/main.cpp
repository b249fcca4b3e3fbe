// boomstream-grant: grants and revokes video access in Boomstream. Wiring only.

#include "config.hpp"
#include "coursegate/runtime/slice_daemon.hpp"
#include "handlers/events/on_events.hpp"
#include "handlers/job_runner.hpp"
#include "handlers/probes/provider_probes.hpp"
#include "handlers/timers.hpp"
#include "storage/audits/audits.hpp"
#include "storage/students/dirty_students.hpp"
#include "storage/videos/video_metadata.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace std::chrono_literals;

int main(int argc, char** argv)
try {
    config configuration;
    runtime::slice_daemon daemon{argc, argv, "boomstream-grant",
        "Unlocks the Boomstream videos of a lesson when a student passes it on Stepik.",
        [&configuration](runtime::environment& env) { configuration = read_config(env); }};

    http::client http_client{daemon.executor(), configuration.web};
    boomstream_client boomstream{http_client, configuration.boomstream};
    worker_context context{
        daemon.executor(), daemon.database(), daemon.keys(), boomstream, configuration.workers};
    video_metadata_sync video_metadata{context};

    // Events mark students. The runner's workers reconcile them, and call Boomstream.
    subscribe(daemon.subscriptions(), daemon.executor(), daemon.database(), daemon.keys());
    job_runner runner{context, video_metadata};

    // Timers mark the students for whom no event comes.
    daemon.run_periodically(
        15s, "enqueue-unfinished-students", [&] { return enqueue_unfinished_students(context); });
    daemon.run_when(student_is_due, "enqueue-due-students", [&] { return enqueue_due_students(context); });
    auto receiving_since = base::now();
    daemon.run_periodically(60s, "enqueue-stale-students", [&] {
        if (!daemon.is_broker_healthy())
            receiving_since = base::now();
        return enqueue_stale_students(context, receiving_since);
    });

    // Maintenance.
    daemon.run_periodically(15s, "report", [&] { return report_health(context); });
    daemon.run_when(
        video_metadata_is_due, "fetch-video-metadata", [&] { return video_metadata.start_next_batch(); });
    // The counts are left to go stale while the broker is down, which is how the Health page learns that unlocking has
    // stopped (v_stopped_unlocking).
    daemon.run_when(video_count_is_due, "count-video-students", [&]() -> async::task<void> {
        if (daemon.is_broker_healthy())
            co_await update_student_counts(context);
    });
    daemon.run_when(
        subscription_check_is_due, "check-subscriptions", [&] { return start_subscription_check(context); });
    daemon.run_periodically(1min, "retry-rejected-calls", [&] { return retry_rejected_calls(context); });
    daemon.run_periodically(1min, "schedule-daily-audits", [&] { return request_daily_audits(context); });

    return daemon.run({runner});
}
catch (const std::exception& error) {
    return runtime::report_fatal(error);
}
