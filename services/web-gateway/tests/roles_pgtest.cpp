#include "browser.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/site/staff_rights.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

TEST_CASE("assigning and removing a role are idempotent and audited")
{
    running_gateway gateway;
    const auto id = gateway.add_user("anna@example.org");
    const auto path = "/v1/users/" + id + "/roles";

    auto reply = gateway.call("PUT", path, R"({"role": "support", "reason": "she answers the mail"})");
    CHECK(reply.status == 200);
    CHECK(reply.at("/user_id") == id);
    CHECK(reply.at("/roles") == R"([{"course_id":null,"role":"support"}])");
    auto row = gateway.last_audit();
    CHECK(row.at("/action") == "role.assign");
    CHECK(row.at("/target") == "user/" + id);
    CHECK(row.at("/after") == R"({"role":"support"})");
    CHECK(row.at("/reason") == "she answers the mail");
    CHECK(row.at("/address") == "127.0.0.1");

    const auto before = gateway.database_snapshot();
    CHECK(gateway.call("PUT", path, R"({"role": "support"})").status == 200);
    CHECK(gateway.database_snapshot() == before);

    CHECK(gateway.call("PUT", path, R"({"role": "admin"})").size("/roles") == 2);
    reply = gateway.call("DELETE", path + "?role=support");
    CHECK(reply.status == 200);
    CHECK(reply.pluck("/roles", "role") == std::vector<std::string>{"admin"});
    row = gateway.last_audit();
    CHECK(row.at("/action") == "role.remove");
    CHECK(row.at("/before") == R"({"role":"support"})");

    const auto after = gateway.database_snapshot();
    CHECK(gateway.call("DELETE", path + "?role=support").status == 200);
    CHECK(gateway.database_snapshot() == after);
}

TEST_CASE("the author role applies to specific courses")
{
    running_gateway gateway;
    gateway.add_course(5);
    gateway.add_course(6);
    const auto path = "/v1/users/" + gateway.add_user("anna@example.org") + "/roles";
    CHECK(gateway.call("PUT", path, R"({"role": "author", "course_id": 5})").status == 200);
    const auto both = gateway.call("PUT", path, R"({"role": "author", "course_id": 6})");
    CHECK(both.pluck("/roles", "course_id") == std::vector<std::string>{"5", "6"});
    CHECK(gateway.call("DELETE", path + "?role=author&course_id=5").pluck("/roles", "course_id") ==
          std::vector<std::string>{"6"});
}

TEST_CASE("an invalid role is rejected with its field name and changes nothing")
{
    running_gateway gateway;
    const auto path = "/v1/users/" + gateway.add_user("anna@example.org") + "/roles";
    const auto before = gateway.database_snapshot();
    CHECK(gateway.call("PUT", path, R"({"role": "root"})").error_summary() == "400 invalid_value role");
    CHECK(gateway.call("PUT", path, R"({"role": "student"})").error_summary() == "400 invalid_value role");
    CHECK(gateway.call("PUT", path, "{}").error_summary() == "400 missing_field role");
    CHECK(
        gateway.call("PUT", path, R"({"role": "author"})").error_summary() == "400 missing_field course_id");
    CHECK(gateway.call("PUT", path, R"({"role": "admin", "course_id": 5})").error_summary() ==
          "400 invalid_value course_id");
    CHECK(gateway.call("DELETE", path).error_summary() == "400 missing_field role");
    const auto nobody = "/v1/users/" + base::to_string(base::new_uuid()) + "/roles";
    CHECK(gateway.call("PUT", nobody, R"({"role": "admin"})").error_summary() == "404 user_not_found id");
    CHECK(gateway.call("DELETE", nobody + "?role=admin").error_summary() == "404 user_not_found id");
    CHECK(gateway.database_snapshot() == before);
}

TEST_CASE("concurrent assignments of the same role store it once")
{
    running_gateway gateway;
    const auto path = "/v1/users/" + gateway.add_user("anna@example.org") + "/roles";
    for (const auto& r :
        gateway.call_concurrently(std::vector<std::string>(4, "PUT " + path), R"({"role": "ops"})"))
        CHECK(r.status == 200);
    CHECK(gateway.count_rows("accounts.user_roles") == 1);
    CHECK(gateway.count_rows("accounts.audit_log where action = 'role.assign'") == 1);
}

TEST_CASE("the admin area is for people with a role, and everybody sees their own courses only")
{
    running_gateway gateway;
    gateway.add_course(5);
    test_browser anna(gateway);
    test_browser outsider(gateway);
    const auto created =
        gateway.call("POST", "/v1/users", R"({"email": "anna@example.org", "boom_code": "123456789"})");
    REQUIRE(created.status == 201);
    CHECK(outsider.get("/admin").status == 302);
    REQUIRE(anna.sign_in("anna@example.org", "123456789").status == 303);
    CHECK(anna.get("/admin").status == 403);
    CHECK_FALSE(anna.get("/dashboard").contains("href=\"/admin\""));
    REQUIRE(
        gateway
            .call("PUT", "/v1/users/" + created.at("/id") + "/roles", R"({"role": "author", "course_id": 5})")
            .status == 200);
    CHECK(anna.get("/admin").status == 200);
    CHECK(anna.get("/dashboard").contains("href=\"/admin\""));
}

TEST_CASE("each role's permissions")
{
    const std::set<std::int64_t> no_courses;
    const auto author = rights_of({"student", "author"}, {5});
    CHECK((author.can_view(5) && author.can_edit(5) && author.can_repair(5)));
    CHECK_FALSE((author.can_view(6) || author.can_edit(6) || author.can_repair(6) || author.changes_all));
    CHECK(author.viewable_courses() == std::vector<std::int64_t>{5});
    const auto support = rights_of({"support"}, no_courses);
    CHECK((support.can_view(5) && !support.can_edit(5) && !support.can_repair(5)));
    const auto ops = rights_of({"ops"}, no_courses);
    CHECK((ops.can_view(5) && !ops.can_edit(5) && ops.can_repair(5)));
    const auto admin = rights_of({"admin"}, no_courses);
    CHECK((admin.can_view(5) && admin.can_edit(5) && admin.can_repair(5) && admin.changes_all));
    CHECK_FALSE(rights_of({"student"}, no_courses).is_staff());
    CHECK_FALSE(rights_of({"student"}, {5}).can_view(5)); // not an author any more
    CHECK(admin.viewable_courses() == std::nullopt);
    const auto of_nothing = rights_of({"author"}, no_courses).viewable_courses();
    REQUIRE(of_nothing.has_value());
    CHECK(of_nothing->empty()); // and not all
}
