#include "handlers/operations/health_check.hpp"

#include "domain/operations/failing_parts.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "storage/operations/offline_daemons.hpp"

#include "coursegate/faults/boomstream_errors.hpp"
#include "coursegate/slices/enabled_modules.hpp"

#include <nlohmann/json.hpp>

#include <set>

namespace coursegate::web_gateway {
namespace {

async::task<std::set<std::string>> find_failing_parts(gateway& app)
{
    installation_state state{.expected_processes = {"keep-queues"}};
    for (const auto& slice : slices::enabled_slices())
        state.expected_processes.push_back(slice.service);
    try {
        if (cached_problems(app) == nullptr)
            co_await refresh_menu_state(app);
        co_await app.db.snapshot([&state](db::transaction& tx) {
            state.offline_daemons = list_offline_daemons(tx);
            state.working_processes = list_working_processes(tx);
            state.can_alert_an_operator = can_alert_an_operator(tx);
        });
    }
    catch (const base::dependency_down&) {
        std::set<std::string> out{"database"};
        if (!app.is_broker_healthy())
            out.insert("broker");
        co_return out;
    }
    for (const auto& problem : *cached_problems(app))
        state.problems.push_back({.kind = problem.kind->name,
            .has_detail = !problem.detail.empty(),
            .is_boomstream_outage = faults::is_outage(problem.detail),
            .is_critical_for_operators =
                problem.is_critical() && faults::is_visible_to(*problem.kind, "operator")});
    state.is_broker_healthy = app.is_broker_healthy();
    co_return failing_parts(state);
}

} // namespace

async::task<http::response> health_check(gateway& app, http::request& request)
{
    std::set<std::string> failing;
    if (request.query.get("deep"))
        failing = co_await find_failing_parts(app);
    auto response = failing.empty() ? http::response::json(200, nlohmann::json{{"status", "ok"}})
                                    : http::response::json(
                                          503, nlohmann::json{{"status", "failing"}, {"failing", failing}});
    response.headers.set("Cache-Control", "no-store");
    co_return response;
}

} // namespace coursegate::web_gateway
