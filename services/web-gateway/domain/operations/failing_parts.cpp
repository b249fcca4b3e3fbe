#include "domain/operations/failing_parts.hpp"

#include <algorithm>
#include <optional>

namespace coursegate::web_gateway {
namespace {

std::optional<std::string> failing_part_of(const open_problem& problem)
{
    const auto& kind = problem.kind;
    if (kind == "sweeps_late")
        return "stepik-sync";
    if (kind == "stepik_unavailable")
        return "stepik";
    if ((kind == "videos_waiting" || kind == "revocations_failing") && problem.is_boomstream_outage)
        return "boomstream";
    if (kind == "writes_paused" || kind == "unlocking_stopped" ||
        (kind == "videos_waiting" && !problem.has_detail))
        return "boomstream-grant";
    if (kind == "emails")
        return "mail";
    if (kind.starts_with("backup"))
        return "backup";
    if (kind == "disk_low")
        return "disk";
    return std::nullopt;
}

} // namespace

std::set<std::string> failing_parts(const installation_state& state)
{
    std::set<std::string> out(state.offline_daemons.begin(), state.offline_daemons.end());
    // Every heartbeat needs the broker and a database that can write, so those are named instead of their consequences.
    if (!state.is_broker_healthy)
        out.insert("broker");
    else if (state.working_processes.empty())
        out.insert("database");
    else
        for (const auto& process : state.expected_processes)
            if (std::ranges::count(state.working_processes, process) == 0)
                out.insert(process);
    for (const auto& problem : state.problems)
        if (const auto part = failing_part_of(problem))
            out.insert(*part);
        else if (!state.can_alert_an_operator && problem.is_critical_for_operators)
            out.insert("course");
    return out;
}

} // namespace coursegate::web_gateway
