// boomstream-grant: grants and revokes video access in Boomstream. Wiring only.

#include "config.hpp"
#include "coursegate/runtime/slice_daemon.hpp"
#include "handlers/on_events.hpp"
#include "storage/dirty_students.hpp"
#include "storage/video_metadata.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;

int main(int argc, char** argv)
try {
    config cfg;
    runtime::slice_daemon daemon{argc, argv, "boomstream-grant",
        "Unlocks the Boomstream videos of a lesson when a student passes it on Stepik.",
        [&cfg](runtime::environment& env) { cfg = read_config(env); }};

    http::client web{daemon.executor(), cfg.web};
    boomstream_client boomstream{web, cfg.boomstream};
    workers grants{daemon.executor(), daemon.database(), daemon.keys(), boomstream, cfg.workers};
    subscribe(daemon.subscriptions(), daemon.executor(), daemon.database(), daemon.keys());

    using namespace std::chrono_literals;
    grants.sleep_until_work_is_due();
    daemon.run_periodically(
        15s, "enqueue-unfinished-students", [&] { return grants.enqueue_unfinished_students(); });
    daemon.run_when(student_is_due, "enqueue-due-students", [&] { return grants.enqueue_due_students(); });
    daemon.run_periodically(60s, "enqueue-stale-students", [&] { return grants.enqueue_stale_students(); });
    daemon.run_periodically(15s, "report", [&] { return grants.report_health(); });
    daemon.run_periodically(15s, "migrate-shared-codes", [&] { return grants.migrate_shared_codes(); });
    daemon.run_periodically(15s, "migrate-group-buyers", [&] { return grants.migrate_from_groups(); });
    daemon.run_when(
        video_metadata_is_due, "fetch-video-metadata", [&] { return grants.sync_video_metadata(); });
    daemon.run_when(video_count_is_due, "count-video-students", [&] { return grants.count_students(); });
    daemon.run_when(
        subscription_check_is_due, "check-subscriptions", [&] { return grants.start_subscription_check(); });
    daemon.run_periodically(1min, "retry-rejected-calls", [&] { return grants.retry_rejected_calls(); });
    daemon.run_periodically(1min, "schedule-daily-audits", [&] { return grants.request_daily_audits(); });

    return daemon.run({grants});
}
catch (const std::exception& e) {
    return runtime::report_fatal(e);
}
