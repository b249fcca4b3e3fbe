// The rule of the outside check: whatever stops videos, notifications or backups, or soon will, names a part. The one
// exception is a course's own problem, of which an operator gets a message. It would hide an outage for days.
#pragma once

#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct open_problem
{
    std::string kind; // as a slice.json declares it
    bool has_detail = false;
    bool is_boomstream_outage = false; // what its detail says
    bool is_critical_for_operators = false;
};

struct installation_state
{
    std::vector<std::string> expected_processes{};
    std::vector<std::string> working_processes{}; // with a current heartbeat
    // Without a database connection; known before the heartbeat expires.
    std::vector<std::string> offline_daemons{};
    std::vector<open_problem> problems{};
    bool is_broker_healthy = true;
    bool can_alert_an_operator = true;
};

// What an operator has to look at; empty if all is well.
std::set<std::string> failing_parts(const installation_state& state);

} // namespace coursegate::web_gateway
