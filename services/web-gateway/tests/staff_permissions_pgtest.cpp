// accounts.v_staff_permissions says in SQL what site::rights_of() says in C++.
#include "classroom_fixture.hpp"

#include "coursegate/site/staff_rights.hpp"

#include <fmt/format.h>

using namespace coursegate;
using namespace coursegate::web_gateway::tests;

namespace {

void compare_with_view(classroom& c, const std::set<std::string>& roles, const site::team_rights& teams)
{
    std::vector<slices::right> every{slices::right::member, slices::right::owner};
    every.insert(every.end(), slices::grantable_rights.begin(), slices::grantable_rights.end());
    for (const auto permission : every)
        for (const int course : {5, 6}) {
            const auto name = std::string(slices::to_string(permission));
            CAPTURE(roles, name, course);
            const auto allows = [&](const char* column) {
                return c.g.count_rows(fmt::format(
                           "accounts.v_staff_permissions where user_id = '{}' and (course_id is null or course_id = {}) and '{}' = any ({})",
                           c.anna, course, name, column)) > 0;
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
    classroom c;
    c.g.add_course(6);
    compare_with_view(c, {}, {});
    for (const std::string role : {"author", "support", "ops", "admin"}) {
        c.g.sql(
            fmt::format("insert into accounts.user_roles (user_id, role, course_id) values ('{}', '{}', {})",
                c.anna, role, role == "author" ? "5" : "null"));
        compare_with_view(c, {role}, {});
        c.g.sql("delete from accounts.user_roles");
    }
    for (const auto held : slices::grantable_rights) {
        c.g.sql(fmt::format(
            "insert into accounts.team_members (course_id, user_id, permissions) values (5, '{}', '{{{}}}')",
            c.anna, slices::to_string(held)));
        compare_with_view(c, {}, {{5, {held}}});
        c.g.sql("delete from accounts.team_members");
    }
}
