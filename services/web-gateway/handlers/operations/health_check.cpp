#include "handlers/operations/health_check.hpp"

#include "handlers/middleware/admin_menu.hpp"
#include "storage/operations/offline_daemons.hpp"

#include "coursegate/faults/boomstream_errors.hpp"

#include <nlohmann/json.hpp>

#include <set>

namespace coursegate::web_gateway {
namespace {

// The part that an operator has to look at. An author's own problem has none, or it would hide an outage.
std::optional<std::string> failing_part_of(const faults::fault& problem)
{
    const auto& kind = problem.kind->name;
    if (kind == "sweeps_late")
        return "stepik-sync";
    if (kind == "stepik_unavailable")
        return "stepik";
    if ((kind == "videos_waiting" || kind == "revocations_failing") && faults::is_outage(problem.detail))
        return "boomstream";
    if (kind == "writes_paused" || kind == "unlocking_stopped" ||
        (kind == "videos_waiting" && problem.detail.empty()))
        return "boomstream-grant";
    return std::nullopt;
}

async::task<std::set<std::string>> failing_parts(gateway& g)
{
    std::set<std::string> out;
    try {
        if (cached_problems(g) == nullptr)
            co_await refresh_menu_state(g);
        const auto offline = co_await g.db.snapshot(list_offline_daemons);
        out.insert(offline.begin(), offline.end());
        for (const auto& problem : *cached_problems(g))
            if (const auto part = failing_part_of(problem))
                out.insert(*part);
    }
    catch (const base::dependency_down&) {
        out.insert("database");
    }
    if (!g.is_broker_healthy())
        out.insert("broker");
    co_return out;
}

} // namespace

async::task<http::response> health_check(gateway& g, http::request& request)
{
    std::set<std::string> failing;
    if (request.query.get("deep"))
        failing = co_await failing_parts(g);
    auto response = failing.empty() ? http::response::json(200, nlohmann::json{{"status", "ok"}})
                                    : http::response::json(
                                          503, nlohmann::json{{"status", "failing"}, {"failing", failing}});
    response.headers.set("Cache-Control", "no-store");
    co_return response;
}

} // namespace coursegate::web_gateway
