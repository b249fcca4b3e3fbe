// fulfilment: packages that contain work. Keeps the quota, and hands tasks out. Wiring only.
#include "handlers/context.hpp"
#include "storage/lease_ends.hpp"
#include "storage/tasks.hpp"

#include "coursegate/db/listener.hpp"
#include "coursegate/runtime/accounts.hpp"
#include "coursegate/runtime/slice_daemon.hpp"
#include "coursegate/site/inner_server.hpp"

int main(int argc, char** argv)
try {
    using namespace coursegate;
    using namespace coursegate::fulfilment;

    site::inner_settings inner;
    std::string site_url;
    runtime::slice_daemon daemon{argc, argv, "fulfilment",
        "Packages that contain work: keeps the quota, and hands tasks to workers.",
        [&](runtime::environment& env) {
            inner = site::read_inner_settings(env);
            site_url = env.url("APP_URL", "where people reach the site");
        }};
    auto& db = daemon.database();
    runtime::follow_accounts(daemon, {.join = follow_account, .forget = forget_person});

    task_queue work{daemon.executor(), db};
    db::listener calls{daemon.executor(), daemon.configuration().database};
    calls.on(std::string(work_channel), [&work] { work.wake(); });

    const site::pages pages;
    const context d{db, daemon.keys(), pages, work, site_url};
    site::inner_server server{daemon, inner, pages, routes(d)};
    daemon.every(std::chrono::hours(1), "old-files",
        [&db]() -> async::task<void> { co_await db.transact(forget_old_files); });
    // The task queue stops first: that releases the waiting workers, so the server has no requests to wait
    // for.
    return daemon.run({calls}, {server, work});
}
catch (const std::exception& e) {
    return coursegate::runtime::report_fatal(e);
}
