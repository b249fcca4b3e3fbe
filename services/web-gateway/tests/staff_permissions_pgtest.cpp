// accounts.v_staff_permissions says in SQL what site::rights_of() says in C++.
#include "classroom_fixture.hpp"

#include "coursegate/site/staff_rights.hpp"

#include <fmt/format.h>

using namespace coursegate;
using namespace coursegate::web_gateway::tests;

namespace {

void compare_with_view(classroom& school, const std::set<std::string>& roles, const site::team_rights& teams)
{
    std::vector<slices::right> every{slices::right::member, slices::right::owner};
    every.insert(every.end(), slices::grantable_rights.begin(), slices::grantable_rights.end());
    for (const auto permission : every)
        for (const int course : {5, 6}) {
            const auto name = std::string(slices::to_string(permission));
            CAPTURE(roles, name, course);
            const auto allows = [&](const char* column) {
                return school.gateway.count_rows(fmt::format(
                           "accounts.v_staff_permissions where user_id = '{}' and (course_id is null or course_id = {}) and '{}' = any ({})",
                           school.anna, course, name, column)) > 0;
            };
            const auto may = site::rights_of(roles, {5}, teams, permission);
            CHECK(allows("can_view") == may.can_view(course));
            CHECK(allows("can_edit") == may.can_edit(course));
            CHECK(allows("can_repair") == may.can_repair(course));
        }
}

} // namespace

TEST_CASE("SQL and C++ agree on every role and permission")
{
    classroom school;
    school.gateway.add_course(6);
    compare_with_view(school, {}, {});
    for (const std::string role : {"author", "support", "ops", "admin"}) {
        school.gateway.sql(
            fmt::format("insert into accounts.user_roles (user_id, role, course_id) values ('{}', '{}', {})",
                school.anna, role, role == "author" ? "5" : "null"));
        compare_with_view(school, {role}, {});
        school.gateway.sql("delete from accounts.user_roles");
    }
    for (const auto held : slices::grantable_rights) {
        school.gateway.sql(fmt::format(
            "insert into accounts.team_members (course_id, user_id, permissions) values (5, '{}', '{{{}}}')",
            school.anna, slices::to_string(held)));
        compare_with_view(school, {}, {{5, {held}}});
        school.gateway.sql("delete from accounts.team_members");
    }
}
