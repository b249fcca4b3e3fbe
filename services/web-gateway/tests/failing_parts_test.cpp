#include "domain/operations/failing_parts.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::web_gateway;

namespace {

using part_names = std::set<std::string>;

installation_state healthy_installation()
{
    const std::vector<std::string> processes{"keep-queues", "telegram-bot", "web-gateway"};
    return {.expected_processes = processes, .working_processes = processes};
}

part_names parts_failing_with(const open_problem& problem, bool can_alert_an_operator)
{
    auto state = healthy_installation();
    state.can_alert_an_operator = can_alert_an_operator;
    state.problems = {problem};
    return failing_parts(state);
}

} // namespace

TEST_CASE("the outside check names each process without a heartbeat, or their common cause")
{
    auto state = healthy_installation();
    CHECK(failing_parts(state).empty());
    state.working_processes = {"web-gateway"};
    CHECK(failing_parts(state) == part_names{"keep-queues", "telegram-bot"});
    state.working_processes.clear();
    CHECK(failing_parts(state) == part_names{"database"});
    state.is_broker_healthy = false;
    state.offline_daemons = {"telegram-bot"};
    CHECK(failing_parts(state) == part_names{"broker", "telegram-bot"});
}

TEST_CASE("a course's problem fails the outside check only if no operator can be alerted, unlike a server's")
{
    for (const auto* const kind : {"backup", "backup_proof", "backup_archive"})
        CHECK(parts_failing_with({kind}, /*can_alert_an_operator=*/true) == part_names{"backup"});
    CHECK(parts_failing_with({"disk_low"}, /*can_alert_an_operator=*/true) == part_names{"disk"});
    CHECK(parts_failing_with({"emails"}, /*can_alert_an_operator=*/true) == part_names{"mail"});
    const open_problem rejected_key{.kind = "boomstream", .is_critical_for_operators = true};
    CHECK(parts_failing_with(rejected_key, /*can_alert_an_operator=*/true).empty());
    CHECK(parts_failing_with(rejected_key, /*can_alert_an_operator=*/false) == part_names{"course"});
    CHECK(parts_failing_with({"email_budget"}, /*can_alert_an_operator=*/false)
            .empty()); // a stranger can cause it
}
