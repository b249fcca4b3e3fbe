// Measures the cost of a task, without pages:  bench_tasks PORT PACKAGE BUYERS
// GET /unit: the next of BUYERS uses a unit. GET /work: a worker leases a task and reports its result. DATABASE_URL:
// fulfilment's own.
#include "handlers/task_queue.hpp"
#include "storage/submissions.hpp"

#include "coursegate/http/server.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <nlohmann/json.hpp>

#include <array>
#include <cstdio>
#include <cstdlib>
#include <string>

using namespace coursegate;
using namespace coursegate::fulfilment;

namespace {

struct use_unit_handler
{
    db::pool& db;
    const base::uuid package;
    const int buyers;
    int next = 0;

    async::task<http::response> operator()(http::request&)
    {
        std::array<char, 37> id{};
        std::snprintf(id.data(), id.size(), "00000000-0000-0000-0000-%012x", 1 + next++ % buyers);
        const buyer who{base::parse_uuid(id.data()).value(), "Europe/Berlin"};
        submission_input params;
        params.task_id = base::new_uuid();
        params.package_id = package;
        site::actor by;
        by.principal = "user/bench";
        const auto used =
            co_await db.transact([&](db::transaction& tx) { return create_submission(tx, by, who, params); });
        if (!used.created)
            co_return http::response::error(409, "refused", "No unit is left.");
        co_return http::response::json(200, {{"task", used.created->number}});
    }
};

struct complete_task_handler
{
    task_queue& work;
    std::vector<base::uuid> workers;
    std::size_t next = 0;

    async::task<http::response> operator()(http::request&)
    {
        lease_request params;
        params.assignee.worker_id = workers[next++ % workers.size()];
        const lease_filter any;
        const auto leased = co_await work.wait_and_lease_tasks(any, params, std::chrono::seconds(0));
        if (leased.empty())
            co_return http::response::error(409, "refused", "No task is left.");
        lease_report report;
        report.task_id = leased[0].task_id;
        report.token = leased[0].token;
        report.worker_id = params.assignee.worker_id;
        report.message = "Done.";
        report.by.principal = "user/bench";
        const auto response = co_await work.submit_report(report);
        if (response.outcome != report_outcome::accepted)
            co_return http::response::error(409, "refused", "The result was not accepted.");
        co_return http::response::json(200, {{"task", leased[0].number}});
    }
};

} // namespace

int main(int argc, char** argv)
{
    if (argc != 4)
        return 2;
    boost::asio::io_context loop{1};
    db::settings db_settings;
    db_settings.url = base::secret(std::getenv("DATABASE_URL"));
    db_settings.search_path = "fulfilment";
    db::pool db(loop.get_executor(), db_settings);
    task_queue work(loop.get_executor(), db);
    use_unit_handler units{db, base::parse_uuid(argv[2]).value(), std::atoi(argv[3])};
    complete_task_handler workers{work, {}};
    for (int i = 0; i < 20; ++i)
        workers.workers.push_back(base::new_uuid());

    http::server_settings settings;
    settings.port = std::atoi(argv[1]);
    settings.access_log = false;
    http::route unit, lease;
    unit.method = lease.method = "GET";
    unit.pattern = "/unit";
    unit.handler = [&units](http::request& request) { return units(request); };
    lease.pattern = "/work";
    lease.handler = [&workers](http::request& request) { return workers(request); };
    http::server server(loop.get_executor(), settings, {unit, lease});
    boost::asio::co_spawn(loop, db.start(), boost::asio::detached);
    boost::asio::co_spawn(loop, server.start(), boost::asio::detached);
    loop.run();
}
