// Dry runs, which coursegate-ctl requests before an operator's change.
#include "running_gateway.hpp"

#include <algorithm>
#include <array>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

TEST_CASE("a dry run returns the audit rows of a write and changes nothing")
{
    running_gateway gateway;
    gateway.add_course(5);
    const auto anna = gateway.add_user("anna@example.org", 900);
    const auto path = "/v1/users/" + anna;
    const std::vector<std::array<std::string, 3>> writes{
        {"POST", "/v1/users", R"("email": "vera@example.org")"},
        {"PATCH", path, R"("first_name": "Anna")"},
        {"PUT", path + "/roles", R"("role": "support")"},
        {"POST", path + "/rotate-code", R"("reason": "seen by others")"},
        {"POST", "/v1/grants",
            R"("user": "anna@example.org", "course": 5, "lesson": 501, "reason": "was ill")"},
        {"POST", "/v1/syncs", R"("user": "anna@example.org", "course": 5)"},
        {"POST", "/v1/courses/5/sweeps", R"("reason": "permissions are there now")"},
        {"PUT", "/v1/boomstream/write-pause", R"("paused": true, "reason": "they move")"},
    };
    for (const auto& [method, target, body] : writes) {
        INFO(method << " " << target);
        const auto before = gateway.database_snapshot();
        const auto tried = gateway.call(method, target, "{" + body + R"(, "dry_run": true})");
        CHECK(tried.status == 200);
        REQUIRE(tried.size("/changes") > 0);
        CHECK(gateway.database_snapshot() == before);
        const auto done = gateway.call(method, target, "{" + body + R"(, "dry_run": false})");
        CHECK(done.status < 300);
        CHECK(gateway.last_audit().at("/action") == tried.pluck("/changes", "action").back());
    }
    CHECK(gateway.call("POST", "/v1/users", R"({"email": "vera@example.org", "dry_run": true})")
              .error_summary() == "409 duplicate email");
    CHECK(gateway.call("POST", "/v1/users", R"({"email": "olga@example.org", "dry_run": "no"})")
              .error_summary() == "400 wrong_type dry_run");
}

TEST_CASE("an operator views and erases a user's data")
{
    running_gateway gateway;
    const auto anna = gateway.add_user("anna@example.org", 900);
    const auto path = "/v1/users/" + anna;
    CHECK(gateway.call("PUT", path + "/roles", R"({"role": "support"})").status == 200);
    const auto staff = gateway.call("GET", "/v1/roles");
    CHECK(staff.pluck("/roles", "email") == std::vector<std::string>{"anna@example.org"});

    const auto before = gateway.database_snapshot();
    const auto tried = gateway.call("DELETE", path, R"({"dry_run": true, "reason": "asked for it"})");
    CHECK(tried.status == 200);
    const auto parts = tried.pluck("/stored_data", "part");
    CHECK(std::find(parts.begin(), parts.end(), "roles") != parts.end());
    CHECK(gateway.database_snapshot() == before);

    CHECK(
        gateway.call("DELETE", path, R"({"dry_run": false})").error_summary() == "400 missing_field reason");
    CHECK(gateway.call("DELETE", path, R"({"reason": "asked for it"})").status == 200);
    CHECK(gateway.count_rows("accounts.users where email = 'anna@example.org' or stepik_user_id = 900") == 0);
    CHECK(gateway.last_audit().at("/action") == "user.delete");
    CHECK(gateway.last_audit().at("/reason") == "asked for it");
    CHECK(gateway.count_events("account_linked") == 2);
    CHECK(gateway.call("DELETE", path, R"({"reason": "asked for it"})").error_summary() ==
          "404 user_not_found id");
}
