// fulfilment: paid homework review, with daily quotas and a task queue for reviewers. Wiring only.
#include "handlers/context.hpp"
#include "storage/lease_completion.hpp"
#include "storage/tasks.hpp"
#include "storage/worker_monitoring.hpp"

#include "coursegate/db/listener.hpp"
#include "coursegate/runtime/account_hooks.hpp"
#include "coursegate/runtime/slice_daemon.hpp"
#include "coursegate/site/inner_server.hpp"

int main(int argc, char** argv)
try {
    using namespace coursegate;
    using namespace coursegate::fulfilment;

    site::inner_settings inner;
    std::string site_url;
    storage_limits limits;
    runtime::slice_daemon daemon{argc, argv, "fulfilment",
        "Manages homework review packages, enforces quotas and assigns tasks to workers.",
        [&](runtime::environment& env) {
            inner = site::read_inner_settings(env);
            site_url = env.url("APP_URL", "public URL of the site");
            constexpr std::int64_t limit = 1'000'000'000;
            limits.buyer = env.integer(
                "MAX_STORAGE_MB_PER_BUYER", "file storage quota per buyer, in MB", 1, limit, limits.buyer);
            limits.package = env.integer("MAX_STORAGE_MB_PER_PACKAGE",
                "file and text storage quota per package, in MB", 1, limit, limits.package);
            limits.author = env.integer("MAX_STORAGE_MB_PER_AUTHOR",
                "file and text storage quota per author, in MB", 1, limit, limits.author);
            limits.all = env.integer("MAX_STORAGE_MB",
                "total file and text storage quota, in MB; keep it below the free disk space of the database",
                1, limit, limits.all);
        }};
    auto& db = daemon.database();
    runtime::register_account_hooks(daemon, {.merge = merge_account_data, .erase = anonymize_user_tasks});

    task_queue work{daemon.executor(), db};
    db::listener calls{daemon.executor(), daemon.configuration().database};
    calls.on_notification(std::string(work_channel), [&work] { work.wake_waiting_workers(); });

    const site::pages pages;
    const context ctx{db, daemon.keys(), pages, work, site_url, limits};
    site::inner_server server{daemon, inner, pages, routes(ctx)};
    daemon.run_periodically(std::chrono::hours(1), "old-files",
        [&db]() -> async::task<void> { co_await db.transact(purge_old_files); });
    daemon.run_periodically(std::chrono::minutes(5), "waiting-work",
        [&db]() -> async::task<void> { co_await db.transact(notify_pending_reviews); });
    daemon.run_periodically(std::chrono::minutes(5), "stored-bytes", [&db, &limits]() -> async::task<void> {
        co_await db.transact([&](db::transaction& tx) { measure_storage_usage(tx, limits); });
    });
    // The task queue stops first: that releases the waiting workers, so the server has no requests to wait
    // for.
    return daemon.run({calls}, {server, work});
}
catch (const std::exception& e) {
    return coursegate::runtime::report_fatal(e);
}
