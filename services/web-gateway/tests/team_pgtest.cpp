// How a person comes into a team and leaves it, and what a membership does to accounts, keys and sales.
#include "classroom_fixture.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

// Clara is the author of course 5; Olga is to help.
struct team_fixture : classroom
{
    std::string clara = add_member("clara@example.net", "333333333", R"({"role": "author", "course_id": 5})");
    std::string olga = add_member("olga@example.net", "444444444");
    test_browser owner = signed_in_browser("clara@example.net", "333333333");
    test_browser curator = signed_in_browser("olga@example.net", "444444444");

    static page_response submit_form(test_browser& browser, const std::string& path, fields form = {})
    {
        form.emplace_back("csrf", browser.csrf());
        return browser.post(path, form);
    }
    static fields with_idempotency_key(fields form = {})
    {
        form.emplace_back("nonce", base::to_string(base::new_uuid()));
        return form;
    }
    std::string invite(const fields& checkboxes)
    {
        const auto page =
            submit_form(owner, "/admin/courses/5/team/invitations", with_idempotency_key(checkboxes));
        const auto at = page.text.find("/team-invitations/");
        REQUIRE(at != std::string::npos);
        return page.text.substr(at, page.text.find('"', at) - at);
    }
    void put_member(const std::string& user, int course, const std::string& rights)
    {
        const auto path = "/v1/courses/" + std::to_string(course) + "/team/members/" + user;
        REQUIRE(gateway.call("PUT", path, "{\"permissions\": [" + rights + "]}").status == 200);
    }
    // Each membership as the course ID and its permissions: "5{sales,students} 6{sales}".
    std::string stored_permissions()
    {
        return gateway.query_value(
            "select string_agg(course_id || permissions::text, ' ' order by course_id) from accounts.v_team_members");
    }
};

} // namespace

TEST_CASE("a link lets one person apply, and permissions begin when the owner confirms", "[team][with-all]")
{
    team_fixture school;
    const auto before = school.gateway.database_snapshot();
    const auto wrong = school.submit_form(school.owner, "/admin/courses/5/team/invitations",
        school.with_idempotency_key({{"right-refunds", "on"}}));
    CHECK(wrong.status == 422);
    CHECK(wrong.contains("name=\"right-refunds\" checked"));
    CHECK(school
              .submit_form(school.owner, "/admin/courses/5/team/invitations",
                  school.with_idempotency_key({{"right-owner", "on"}}))
              .status == 422);
    CHECK(school.gateway.database_snapshot() == before);

    const auto old = school.invite({{"right-course", "on"}});
    school.gateway.sql("update accounts.team_invitations set expires_at = expires_at - interval '2 days'");
    school.submit_form(school.curator, old);
    CHECK(school.curator.get(old).status == 404);

    const auto link = school.invite({{"right-students", "on"}, {"right-sales", "on"}});
    const auto id = school.gateway.call("GET", "/v1/courses/5/team").at("/invitations/0/id");
    const auto decide = [&] {
        return school.submit_form(
            school.owner, "/admin/courses/5/team/invitations/" + id, {{"intent", "confirm"}});
    };
    CHECK(decide().header("Location").ends_with("done=nothing"));
    CHECK(test_browser(school.gateway).get(link).header("Location").starts_with("/login?next="));
    school.submit_form(school.owner, link); // does not consume the invitation
    CHECK(school.curator.get(link).contains("Accept invitation"));
    school.submit_form(school.curator, link);
    school.sign_in();
    school.submit_form(school.browser, link);
    CHECK(school.browser.get(link).status == 404);
    CHECK(school.gateway.count_events("notification_requested") == 1);
    CHECK(school.gateway.last_event("notification_requested").at("/data/user_id") == school.clara);
    CHECK(school.owner.get("/admin/courses/5/team").contains("olga@example.net"));
    CHECK(school.curator.get("/admin").status == 403);

    school.gateway.sql("update accounts.sessions set created_at = now() - interval '1 hour'");
    CHECK(decide().header("Location") == "/login/reauthenticate");
    school.owner.sign_in_by_link(school.clara);
    CHECK(decide().header("Location").ends_with("done=confirm"));
    CHECK(school.gateway.last_event("notification_requested").at("/data/user_id") == school.olga);
    CHECK(school.curator.get("/admin/students/" + school.anna).status == 200);

    // `sales` follows the seller's courses.
    school.assign_role(school.clara, R"({"role": "author", "course_id": 6})");
    CHECK(school.stored_permissions() == "5{sales,students} 6{sales}");
    school.gateway.call("DELETE", "/v1/users/" + school.clara + "/roles?role=author&course_id=5");
    CHECK(school.stored_permissions() == "5{students}");
    school.assign_role(school.clara, R"({"role": "author", "course_id": 5})");
    school.submit_form(school.owner, "/admin/courses/5/team/members/" + school.olga,
        {{"intent", "save"}, {"right-course", "on"}});
    CHECK(school.stored_permissions() == "5{course}");
    CHECK(school
              .submit_form(school.owner, "/admin/courses/5/team/members/" + school.anna,
                  {{"intent", "save"}, {"right-course", "on"}})
              .status == 404);

    const auto offered = school.curator.get("/profile/api-keys");
    CHECK(offered.contains("scope-courses"));
    CHECK_FALSE((offered.contains("scope-grants") || offered.contains("scope-people")));
    const auto key = school.create_api_key(school.olga, {"read", "courses"}),
               own_key = school.create_api_key(school.olga, {"me"});
    CHECK(school.call_with_key(key, "PUT", "/v1/courses/5", R"({"title": "New"})").status == 200);
    CHECK(
        school.call_with_key(key, "PUT", "/v1/courses/5", R"({"boomstream_api_key": "mine"})").status == 403);
    CHECK(school.call_with_key(key, "GET", "/v1/courses/5/rule-preview?scope=course&rule=on_enrollment")
              .at("/people") == "[]");
    CHECK(
        school.submit_form(school.curator, "/admin/courses/5/team/leave").contains("You have left the team"));
    CHECK(school.call_with_key(key, "GET", "/v1/courses").status == 401);
    CHECK(school.call_with_key(own_key, "GET", "/v1/me").status == 200);
    CHECK(school.gateway.count_rows("accounts.user_roles where role = 'member'") == 0);
    CHECK(
        school.gateway.query_value(
            "select string_agg(action, ' ' order by id) from accounts.audit_log where action like 'team.%' and course_id = 5") ==
        "team.invite team.invite team.accept team.join team.change team.remove");
}

TEST_CASE(
    "a member issues sign-in links only within their permission, and nobody gets into a member's account",
    "[team]")
{
    team_fixture school;
    school.put_member(school.olga, 5, R"("students", "sign_in_links")");
    const auto issue_sign_in_link = [&](test_browser& browser) {
        return school.submit_form(
            browser, "/admin/students/" + school.anna + "/sign-in-link", school.with_idempotency_key());
    };
    const auto follow_link = [&](const page_response& response) {
        test_browser out(school.gateway);
        const auto at = response.text.find("/login/link");
        const auto page = out.get(response.text.substr(at, response.text.find('<', at) - at));
        out.post("/login/link", {{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")}});
        return out;
    };
    auto link_browser = follow_link(issue_sign_in_link(school.curator));
    CHECK(link_browser.is_signed_in());
    CHECK(school.submit_form(link_browser, school.invite({{"right-course", "on"}}))
            .header("Location")
            .starts_with("/profile/sign-in-methods"));

    // The same author's second course is not the member's.
    school.gateway.add_course(6);
    school.assign_role(school.clara, R"({"role": "author", "course_id": 6})");
    school.gateway.sql("insert into fixture.v_enrollments (course_id, stepik_user_id) values (6, 900)");
    CHECK_FALSE(link_browser.is_signed_in());
    CHECK(issue_sign_in_link(school.curator).status == 403);
    school.gateway.sql("delete from fixture.v_enrollments where course_id = 6");
    school.put_member(school.olga, 5, R"("students")");
    CHECK_FALSE(link_browser.is_signed_in());

    auto by_owner = follow_link(issue_sign_in_link(school.owner));
    CHECK(by_owner.is_signed_in());
    school.put_member(school.anna, 6, R"("homework")");
    CHECK_FALSE(by_owner.is_signed_in());
    CHECK(issue_sign_in_link(school.owner).status == 403);
    CHECK(school.gateway
              .call("POST", "/v1/users/" + school.olga + "/merge",
                  R"({"from": ")" + school.anna + R"(", "dry_run": false, "reason": "x"})")
              .status == 409);
    CHECK(school.gateway.count_rows("accounts.v_locked_staff where user_id = '" + school.anna + "'") == 1);

    // An address entered by an author gives no access to a team, and membership does not count as admin verification.
    const auto created = school
                             .call_with_key(school.create_api_key(school.clara, {"people"}), "POST",
                                 "/v1/users", R"({"email": "boss@example.net"})")
                             .at("/id");
    school.put_member(created, 5, R"("homework")");
    CHECK(school.gateway.count_rows(
              "accounts.users where email_sign_in_disabled_at is not null and id = '" + created + "'") == 1);
    school.gateway.sql("update accounts.users set google_sub = 'of-clara' where id = '" + created + "'");
    school.assign_role(created, R"({"role": "admin"})");
    CHECK(school.gateway.count_rows("accounts.users where google_sub = 'of-clara'") == 0);

    REQUIRE(school.gateway.call("DELETE", "/v1/users/" + school.olga, R"({"reason": "asked for"})").status ==
            200);
    CHECK(school.gateway.count_rows("accounts.team_members where user_id = '" + school.olga + "'") == 0);
}
