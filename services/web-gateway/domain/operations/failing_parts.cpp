#include "domain/operations/failing_parts.hpp"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

namespace coursegate::web_gateway {
namespace {

// The kinds of problem that always name the same part.
constexpr std::pair<std::string_view, std::string_view> parts_by_kind[] = {
    {"sweeps_late", "stepik-sync"},
    {"stepik_unavailable", "stepik"},
    {"writes_paused", "boomstream-grant"},
    {"unlocking_stopped", "boomstream-grant"},
    {"emails", "mail"},
    {"disk_low", "disk"},
};

std::optional<std::string> failing_part_of(const open_problem& problem)
{
    for (const auto& [kind, part] : parts_by_kind)
        if (kind == problem.kind)
            return std::string(part);
    const bool are_videos_waiting = problem.kind == "videos_waiting";           // open set
    const bool are_revocations_failing = problem.kind == "revocations_failing"; // open set
    if ((are_videos_waiting || are_revocations_failing) && problem.is_boomstream_outage)
        return "boomstream";
    if (are_videos_waiting && !problem.has_detail)
        return "boomstream-grant";
    if (problem.kind.starts_with("backup"))
        return "backup";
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
