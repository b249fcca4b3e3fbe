// Decides which parts of the installation GET /healthz?deep reports as failing: whatever stops videos, notifications or
// backups, or soon will. A problem of a single course is left out as long as an operator can be alerted to it, because
// it could keep the check red for days and so hide a real outage.
#pragma once

#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct open_problem
{
    std::string kind; // as a slice.json declares it
    bool has_detail = false;
    bool is_boomstream_outage = false; // according to the problem's detail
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
