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
    browser owner = signed_in_browser("clara@example.net", "333333333");
    browser curator = signed_in_browser("olga@example.net", "444444444");

    static page_response submit_form(browser& b, const std::string& path, fields form = {})
    {
        form.emplace_back("csrf", b.csrf());
        return b.post(path, form);
    }
    static fields with_idempotency_key(fields form = {})
    {
        form.emplace_back("once", base::to_string(base::new_uuid()));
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
        REQUIRE(g.call("PUT", path, "{\"permissions\": [" + rights + "]}").status == 200);
    }
    std::string stored_permissions()
    {
        return g.query_value(
            "select string_agg(course_id || permissions::text, ' ' order by course_id) from accounts.v_team_members");
    }
};

} // namespace

TEST_CASE("a link lets one person apply, and permissions begin when the owner confirms", "[team][with-all]")
{
    team_fixture t;
    const auto before = t.g.database_snapshot();
    const auto wrong = t.submit_form(
        t.owner, "/admin/courses/5/team/invitations", t.with_idempotency_key({{"right-refunds", "on"}}));
    CHECK(wrong.status == 422);
    CHECK(wrong.contains("name=\"right-refunds\" checked"));
    CHECK(t.submit_form(
               t.owner, "/admin/courses/5/team/invitations", t.with_idempotency_key({{"right-owner", "on"}}))
              .status == 422);
    CHECK(t.g.database_snapshot() == before);

    const auto old = t.invite({{"right-course", "on"}});
    t.g.sql("update accounts.team_invitations set expires_at = expires_at - interval '2 days'");
    t.submit_form(t.curator, old);
    CHECK(t.curator.get(old).status == 404);

    const auto link = t.invite({{"right-students", "on"}, {"right-sales", "on"}});
    const auto id = t.g.call("GET", "/v1/courses/5/team").at("/invitations/0/id");
    const auto decide = [&] {
        return t.submit_form(t.owner, "/admin/courses/5/team/invitations/" + id, {{"what", "confirm"}});
    };
    CHECK(decide().header("Location").ends_with("done=nothing"));
    CHECK(browser(t.g).get(link).header("Location").starts_with("/login?next="));
    t.submit_form(t.owner, link); // does not consume the invitation
    CHECK(t.curator.get(link).contains("Accept invitation"));
    t.submit_form(t.curator, link);
    t.sign_in();
    t.submit_form(t.b, link);
    CHECK(t.b.get(link).status == 404);
    CHECK(t.g.count_events("notification_requested") == 1);
    CHECK(t.g.last_event("notification_requested").at("/data/user_id") == t.clara);
    CHECK(t.owner.get("/admin/courses/5/team").contains("olga@example.net"));
    CHECK(t.curator.get("/admin").status == 403);

    t.g.sql("update accounts.sessions set created_at = now() - interval '1 hour'");
    CHECK(decide().header("Location") == "/login/reauthenticate");
    t.owner.sign_in_by_link(t.clara);
    CHECK(decide().header("Location").ends_with("done=confirm"));
    CHECK(t.g.last_event("notification_requested").at("/data/user_id") == t.olga);
    CHECK(t.curator.get("/admin/students/" + t.anna).status == 200);

    // `sales` follows the seller's courses.
    t.assign_role(t.clara, R"({"role": "author", "course_id": 6})");
    CHECK(t.stored_permissions() == "5{sales,students} 6{sales}");
    t.g.call("DELETE", "/v1/users/" + t.clara + "/roles?role=author&course_id=5");
    CHECK(t.stored_permissions() == "5{students}");
    t.assign_role(t.clara, R"({"role": "author", "course_id": 5})");
    t.submit_form(
        t.owner, "/admin/courses/5/team/members/" + t.olga, {{"what", "save"}, {"right-course", "on"}});
    CHECK(t.stored_permissions() == "5{course}");
    CHECK(t.submit_form(
               t.owner, "/admin/courses/5/team/members/" + t.anna, {{"what", "save"}, {"right-course", "on"}})
              .status == 404);

    const auto offered = t.curator.get("/profile/api-keys");
    CHECK(offered.contains("scope-courses"));
    CHECK_FALSE((offered.contains("scope-grants") || offered.contains("scope-people")));
    const auto key = t.create_api_key(t.olga, {"read", "courses"}),
               own_key = t.create_api_key(t.olga, {"me"});
    CHECK(t.call_with_key(key, "PUT", "/v1/courses/5", R"({"title": "New"})").status == 200);
    CHECK(t.call_with_key(key, "PUT", "/v1/courses/5", R"({"boomstream_api_key": "mine"})").status == 403);
    CHECK(t.call_with_key(key, "GET", "/v1/courses/5/rule-preview?scope=course&rule=on_enrollment")
              .at("/people") == "[]");
    CHECK(t.submit_form(t.curator, "/admin/courses/5/team/leave").contains("You have left the team"));
    CHECK(t.call_with_key(key, "GET", "/v1/courses").status == 401);
    CHECK(t.call_with_key(own_key, "GET", "/v1/me").status == 200);
    CHECK(t.g.count_rows("accounts.user_roles where role = 'member'") == 0);
    CHECK(
        t.g.query_value(
            "select string_agg(action, ' ' order by id) from accounts.audit_log where action like 'team.%' and course_id = 5") ==
        "team.invite team.invite team.accept team.join team.change team.remove");
}

TEST_CASE(
    "a member issues sign-in links only within their permission, and nobody gets into a member's account",
    "[team]")
{
    team_fixture t;
    t.put_member(t.olga, 5, R"("students", "sign_in_links")");
    const auto let_in = [&](browser& b) {
        return t.submit_form(b, "/admin/students/" + t.anna + "/sign-in-link", t.with_idempotency_key());
    };
    const auto come_by = [&](const page_response& made) {
        browser out(t.g);
        const auto at = made.text.find("/login/link");
        const auto page = out.get(made.text.substr(at, made.text.find('<', at) - at));
        out.post("/login/link", {{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")}});
        return out;
    };
    auto lent = come_by(let_in(t.curator));
    CHECK(lent.is_signed_in());
    CHECK(t.submit_form(lent, t.invite({{"right-course", "on"}}))
            .header("Location")
            .starts_with("/profile/sign-in-methods"));

    // The same author's second course is not the member's.
    t.g.add_course(6);
    t.assign_role(t.clara, R"({"role": "author", "course_id": 6})");
    t.g.sql("insert into fixture.v_enrollments (course_id, stepik_user_id) values (6, 900)");
    CHECK_FALSE(lent.is_signed_in());
    CHECK(let_in(t.curator).status == 403);
    t.g.sql("delete from fixture.v_enrollments where course_id = 6");
    t.put_member(t.olga, 5, R"("students")");
    CHECK_FALSE(lent.is_signed_in());

    auto by_owner = come_by(let_in(t.owner));
    CHECK(by_owner.is_signed_in());
    t.put_member(t.anna, 6, R"("homework")");
    CHECK_FALSE(by_owner.is_signed_in());
    CHECK(let_in(t.owner).status == 403);
    CHECK(t.g.call("POST", "/v1/users/" + t.olga + "/merge",
                 R"({"from": ")" + t.anna + R"(", "dry_run": false, "reason": "x"})")
              .status == 409);
    CHECK(t.g.count_rows("accounts.v_locked_staff where user_id = '" + t.anna + "'") == 1);

    // An address entered by an author gives no access to a team, and membership does not count as admin verification.
    const auto made = t.call_with_key(t.create_api_key(t.clara, {"people"}), "POST", "/v1/users",
                           R"({"email": "boss@example.net"})")
                          .at("/id");
    t.put_member(made, 5, R"("homework")");
    CHECK(t.g.count_rows(
              "accounts.users where email_sign_in_disabled_at is not null and id = '" + made + "'") == 1);
    t.g.sql("update accounts.users set google_sub = 'of-clara' where id = '" + made + "'");
    t.assign_role(made, R"({"role": "admin"})");
    CHECK(t.g.count_rows("accounts.users where google_sub = 'of-clara'") == 0);

    REQUIRE(t.g.call("DELETE", "/v1/users/" + t.olga, R"({"reason": "asked for"})").status == 200);
    CHECK(t.g.count_rows("accounts.team_members where user_id = '" + t.olga + "'") == 0);
}
