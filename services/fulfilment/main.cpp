// fulfilment: paid homework review, with daily quotas and a task queue for reviewers. Wiring only.
#include "handlers/context.hpp"
#include "storage/lease_completion.hpp"
#include "storage/tasks.hpp"
#include "storage/worker_monitoring.hpp"

#include "coursegate/db/listener.hpp"
#include "coursegate/runtime/account_hooks.hpp"
#include "coursegate/runtime/slice_daemon.hpp"
#include "coursegate/site/inner_server.hpp"

namespace coursegate::fulfilment {
namespace {

storage_limits read_storage_limits(runtime::environment& env)
{
    constexpr std::int64_t limit = 1'000'000'000;
    constexpr storage_limits defaults;
    return {.buyer = env.integer(
                "MAX_STORAGE_MB_PER_BUYER", "file storage quota per buyer, in MB", 1, limit, defaults.buyer),
        .package = env.integer("MAX_STORAGE_MB_PER_PACKAGE", "file and text storage quota per package, in MB",
            1, limit, defaults.package),
        .author = env.integer("MAX_STORAGE_MB_PER_AUTHOR", "file and text storage quota per author, in MB", 1,
            limit, defaults.author),
        .all = env.integer("MAX_STORAGE_MB",
            "total file and text storage quota, in MB; keep it below the free disk space of the database", 1,
            limit, defaults.all)};
}

} // namespace
} // namespace coursegate::fulfilment

int main(int argc, char** argv)
try {
    using namespace coursegate;
    using namespace coursegate::fulfilment;

    site::inner_settings inner_settings;
    fulfilment::storage_limits storage_limits;
    runtime::slice_daemon daemon{argc, argv, "fulfilment",
        "Manages homework review packages, enforces quotas and assigns tasks to workers.",
        [&](runtime::environment& env) {
            inner_settings = site::read_inner_settings(env);
            storage_limits = read_storage_limits(env);
        }};
    auto& db = daemon.database();
    runtime::register_account_hooks(daemon, {.merge = merge_account_data, .erase = anonymize_user_tasks});

    fulfilment::task_queue task_queue{daemon.executor(), db};
    db::listener listener{daemon.executor(), daemon.configuration().database};
    listener.on_notification(std::string(work_channel), [&task_queue] { task_queue.wake_waiting_workers(); });

    const site::pages pages;
    const fulfilment::context context{
        .db = db, .keys = daemon.keys(), .pages = pages, .work = task_queue, .limits = storage_limits};
    site::inner_server inner_server{daemon, inner_settings, pages, routes(context)};
    daemon.run_periodically(std::chrono::hours(1), "purge-old-files",
        [&db]() -> async::task<void> { co_await db.transact(purge_old_files); });
    daemon.run_periodically(std::chrono::minutes(5), "notify-pending-reviews", [&db]() -> async::task<void> {
        co_await db.transact(cancel_refunded_tasks);
        co_await db.transact(notify_pending_reviews);
    });
    daemon.run_periodically(
        std::chrono::minutes(5), "measure-storage", [&db, &storage_limits]() -> async::task<void> {
            co_await db.transact([&](db::transaction& tx) { measure_storage_usage(tx, storage_limits); });
        });
    // The task queue stops first: that releases the waiting workers, so the server has no requests to wait
    // for.
    return daemon.run({listener}, {inner_server, task_queue});
}
catch (const std::exception& error) {
    return coursegate::runtime::report_fatal(error);
}
