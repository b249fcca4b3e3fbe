// Restoring access and merging accounts by staff.
#include "classroom_fixture.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

// Anna is enrolled in Clara's course 5; Dora is support, Emil an admin, and Felix the author of course 6.
struct merge_fixture : classroom
{
    std::string clara = add_member("clara@example.net", "333333333", R"({"role": "author", "course_id": 5})");
    std::string dora = add_member("dora@example.net", "444444444", R"({"role": "support"})");
    std::string emil = add_member("emil@example.net", "555555555", R"({"role": "admin"})");
    std::string felix = add_member("felix@example.net", "666666666", R"({"role": "author", "course_id": 6})");

    static page_response restore_access(test_browser& by, const std::string& student)
    {
        return by.post("/admin/students/" + student + "/sign-in-link",
            {{"csrf", by.csrf()}, {"nonce", base::to_string(base::new_uuid())}});
    }
    void enrol_in_course_6()
    {
        gateway.sql("insert into fixture.v_enrollments (course_id, stepik_user_id) values (6, 900)");
    }
};

std::string extract_sign_in_link(const page_response& page)
{
    const auto at = page.text.find("/login/link?token=");
    INFO(page.text);
    REQUIRE(at != std::string::npos);
    return page.text.substr(at, 18 + 64);
}

} // namespace

TEST_CASE("authors and support restore access for their own students, who are notified")
{
    merge_fixture school;
    school.gateway.set_up_passwords();
    auto clara = school.signed_in_browser("clara@example.net", "333333333");
    auto dora = school.signed_in_browser("dora@example.net", "444444444");
    auto emil = school.signed_in_browser("emil@example.net", "555555555");
    auto felix = school.signed_in_browser("felix@example.net", "666666666");
    CHECK(clara.get("/admin/students/" + school.anna).contains("Restore access"));
    const auto path = extract_sign_in_link(merge_fixture::restore_access(clara, school.anna));
    CHECK(school.gateway.last_audit().at("/action") == "sign_in_link.create");
    CHECK(school.gateway.last_audit().at("/actor") == "user/" + school.clara);
    CHECK(school.gateway.last_event("sign_in_link_issued").at("/data/user_id") == school.anna);
    CHECK(school.gateway.query_value("select kind || ' ' || email from accounts.mail_queue") ==
          "restore_access anna@example.org");
    school.gateway.sql(
        "update accounts.sign_in_links set expires_at = expires_at - interval '23 hours 50 minutes'");
    test_browser browser(school.gateway);
    const auto page = browser.get(path);
    CHECK(
        browser
            .post("/login/link", {{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")}})
            .status == 303);
    CHECK(browser.get("/profile").contains("anna@example.org"));
    extract_sign_in_link(merge_fixture::restore_access(dora, school.anna));

    CHECK(merge_fixture::restore_access(felix, school.anna).status == 404); // no student of theirs
    CHECK(merge_fixture::restore_access(clara, school.clara).status >= 403);
    CHECK(merge_fixture::restore_access(dora, school.emil).status == 403); // has a role
    school.enrol_in_course_6();
    for (auto* by : {&clara, &dora, &felix})
        CHECK(merge_fixture::restore_access(*by, school.anna).status == 403);
    CHECK_FALSE(clara.get("/admin/students/" + school.anna).contains("Restore access"));
    extract_sign_in_link(merge_fixture::restore_access(emil, school.anna));

    const auto created = school.gateway.call(
        "POST", "/v1/sign-in-links", R"({"user": "anna@example.org", "restore_access": true})");
    CHECK(created.status == 201);
    CHECK(school.gateway.count_rows(
              "accounts.sign_in_links where expires_at > now() + interval '23 hours'") >= 2);
}

TEST_CASE(
    "inviting an outside user reveals only email and name, and gives no control of the account", "[with-all]")
{
    merge_fixture school;
    const auto path = "/admin/students/" + school.anna;
    auto clara = school.signed_in_browser("clara@example.net", "333333333");
    auto felix = school.signed_in_browser("felix@example.net", "666666666");
    school.gateway.sql("update accounts.users set phone = '79161234567' where id = '" + school.anna + "'");
    school.gateway.sql("insert into guests.guests (guest_id, course_id, email, user_id, accepted_at)"
                       " values (gen_random_uuid(), 6, 'anna@example.org', '" +
                       school.anna + "', now())");
    CHECK(clara.get(path).contains("79161234567"));
    const auto seen = felix.get(path);
    CHECK(seen.contains("anna@example.org"));
    CHECK_FALSE(seen.contains("79161234567"));
    CHECK_FALSE(seen.contains("Restore access"));
    CHECK(merge_fixture::restore_access(felix, school.anna).status == 403);
    // The invitation takes no control away from the student's own author.
    extract_sign_in_link(merge_fixture::restore_access(clara, school.anna));

    school.gateway.sql("create or replace view fulfilment.v_personal_data as select '" + school.anna +
                       "'::uuid as user_id, '{}'::jsonb as data, array[6::bigint] as courses");
    // What Anna has sent to Felix is not Clara's to read.
    CHECK(merge_fixture::restore_access(clara, school.anna).status == 403);
}

TEST_CASE("an author can view an invited outside user whose creator is unknown", "[with-guest-list]")
{
    merge_fixture school;
    auto felix = school.signed_in_browser("felix@example.net", "666666666");
    school.gateway.sql("update accounts.users set created_by = null where id = '" + school.anna + "'");
    school.gateway.sql("insert into guests.guests (guest_id, course_id, email, user_id, accepted_at)"
                       " values (gen_random_uuid(), 6, 'anna@example.org', '" +
                       school.anna + "', now())");
    const auto seen = felix.get("/admin/students/" + school.anna);
    CHECK(seen.contains("anna@example.org"));
    CHECK_FALSE(seen.contains("Restore access"));
}

TEST_CASE("two accounts are merged after a preview, and no unlocked lesson is lost")
{
    merge_fixture school;
    // By Stepik Anna got a second account; the first has the email, a phone, and a lesson unlocked manually.
    school.gateway.sql(
        "update accounts.users set stepik_user_id = null, phone = '380501234567', telegram_id = 42 where id = '" +
        school.anna + "'");
    const auto id = school.add_member("x@example.net", "777777777");
    school.gateway.sql("update accounts.users set email = 'stepik-900@no-mail.invalid', first_name = 'Anna', "
                       "stepik_user_id = 900, stepik_verified_at = now(), telegram_id = 43 where id = '" +
                       id + "'");
    school.gateway.sql(
        "insert into accounts.requests (request_id, kind, user_id, course_id, lesson_id, actor, reason) values (gen_random_uuid(), 'revoke', '" +
        school.anna + "', 5, 504, 'olga', '')");
    school.sign_in();
    auto clara = school.signed_in_browser("clara@example.net", "333333333");
    const auto page = clara.get("/admin/students/" + id + "/merge?from=Anna%40example.org");
    REQUIRE(page.status == 200);
    CHECK(page.contains("<dd>Email, Phone</dd>"));
    CHECK(page.contains("<dd>Telegram</dd>")); // both have one
    CHECK(page.contains("<dd>2</dd>"));        // 501 and 502 open here, too
    const auto dry_run = school.gateway.call("POST", "/v1/users/" + id + "/merge",
        R"({"from": "anna@example.org", "dry_run": true, "reason": "x"})");
    CHECK(dry_run.at("/lessons_unlocked") == "2");
    CHECK(dry_run.at("/lessons_locked") == "1");
    CHECK(dry_run.at("/merged_fields") == R"(["email","phone"])");
    CHECK(school.gateway.query_value("select email from accounts.users where id = '" + school.anna + "'") ==
          "anna@example.org");

    const fields confirmed_form{{"csrf", clara.csrf()}, {"nonce", page.hidden_field("nonce")},
        {"from", page.hidden_field("from")}, {"reason", "one person"}};
    school.gateway.sql(
        "insert into accounts.lesson_views (course_id, lesson_id, user_id, play_count) values (5, 501, '" +
        id + "', 2), (5, 501, '" + school.anna + "', 3), (5, 502, '" + school.anna + "', 4)");
    for (int i = 0; i < 2; ++i) // sent twice
        CHECK(clara.post("/admin/students/" + id + "/merge", confirmed_form).header("Location") ==
              "/admin/students/" + id + "?done=1");
    CHECK(
        school.gateway.query_value(
            "select concat_ws(' ', email, stepik_user_id, telegram_id, phone) from accounts.users where id = '" +
            id + "'") == "anna@example.org 900 43 380501234567");
    CHECK(school.gateway.query_value("select email from accounts.users where id = '" + school.anna + "'")
            .starts_with("deleted-"));
    CHECK(school.browser.get("/dashboard").status == 302);
    const auto request_for = [&](const std::string& kind, const std::string& target) {
        return school.gateway.query_value(
            "select string_agg(lesson_id::text, ' ' order by lesson_id) from accounts.requests where kind = '" +
            kind + "' and user_id = '" + target + "'");
    };
    CHECK(request_for("grant", id) == "(none)");
    CHECK(school.gateway.query_value(
              "select string_agg(distinct lesson_id::text, ' ') from accounts.v_unlocks where user_id = '" +
              id + "'") == "501 502");
    CHECK(request_for("revoke", id) == "504");
    CHECK(request_for("revoke", school.anna) == "(none)");
    CHECK(school.gateway.count_rows("accounts.audit_log where action = 'user.merge'") == 2);
    CHECK(school.gateway.query_value("select merged_into from accounts.v_merged_accounts where user_id = '" +
                                     school.anna + "'") == id);
    CHECK(
        school.gateway.query_value(
            "select string_agg(plays_of_kept_account || '+' || plays_of_merged_account, ' ' order by lesson_id)"
            " from accounts.v_merged_plays") == "2+3 0+4");
}

TEST_CASE("an author loses access to an account once a used account is merged into it")
{
    merge_fixture school;
    auto clara = school.signed_in_browser("clara@example.net", "333333333");
    auto emil = school.signed_in_browser("emil@example.net", "555555555");
    const fields nina{{"csrf", clara.csrf()}, {"nonce", base::to_string(base::new_uuid())},
        {"email", "nina@example.net"}, {"first_name", "Nina"}, {"last_name", ""}, {"stepik_user_id", ""},
        {"boom_code", ""}, {"locale", "en"}};
    REQUIRE(clara.post("/admin/students", nina).status == 200);
    const auto page =
        "/admin/students/" +
        school.gateway.query_value("select id from accounts.users where email = 'nina@example.net'");
    CHECK(clara.get(page).contains("name=\"email\""));
    school.sign_in(); // Anna has used her own account
    const auto preview = emil.get(page + "/merge?from=anna%40example.org");
    REQUIRE(emil.post(page + "/merge", {{"csrf", emil.csrf()}, {"nonce", preview.hidden_field("nonce")},
                                           {"from", preview.hidden_field("from")}, {"reason", "one person"}})
                .status == 303);
    const auto change = clara.post(
        page + "/account", {{"csrf", clara.csrf()}, {"email", "mine@example.net"}, {"reason", "a slip"}});
    CHECK(change.status == 403);
}

TEST_CASE("an author cannot take over a student's account by merging")
{
    merge_fixture school;
    auto clara = school.signed_in_browser("clara@example.net", "333333333");
    const fields nina{{"csrf", clara.csrf()}, {"nonce", base::to_string(base::new_uuid())},
        {"email", "nina@example.net"}, {"first_name", "Nina"}, {"last_name", ""}, {"stepik_user_id", ""},
        {"boom_code", ""}, {"locale", "en"}};
    REQUIRE(clara.post("/admin/students", nina).status == 200);
    const auto created_id =
        school.gateway.query_value("select id from accounts.users where email = 'nina@example.net'");
    school.sign_in(); // Anna has used her own account
    school.gateway.sql("update accounts.users set phone = null where id = '" + school.anna + "'");
    const auto into_created = clara.get("/admin/students/" + created_id + "/merge?from=anna%40example.org");
    CHECK(into_created.status == 422);
    CHECK(into_created.contains("Merge them from the page of the other account"));
    const auto into_hers = clara.get("/admin/students/" + school.anna + "/merge?from=nina%40example.net");
    CHECK(into_hers.status == 200);
    CHECK(into_hers.contains("<dd>Email</dd>")); // dropped: the author entered the address
}

TEST_CASE("only an admin merges accounts of several authors, and the account with a role is kept")
{
    merge_fixture school;
    const auto other = school.add_member("anna.k@example.net", "777777777");
    auto clara = school.signed_in_browser("clara@example.net", "333333333");
    auto emil = school.signed_in_browser("emil@example.net", "555555555");
    const auto load = [&](test_browser& browser, const std::string& target, const std::string& from) {
        return browser.get("/admin/students/" + target + "/merge?from=" + from);
    };
    CHECK(load(clara, school.anna, "anna.k%40example.net").status == 422); // whom Clara does not see
    CHECK(load(clara, school.anna, "900").status == 422);                  // the same one
    school.enrol_in_course_6();
    CHECK(load(clara, school.anna, "900").status == 403);
    CHECK(load(emil, school.anna, "anna.k%40example.net").status == 200);
    CHECK(load(emil, school.anna, "dora%40example.net").status == 422);
    CHECK(load(emil, school.dora, "anna.k%40example.net").status == 200);
    CHECK(load(emil, other, "nobody%40example.net").status == 422);
    const auto by_key = school.call_with_key(school.create_api_key(school.emil, {"people"}), "POST",
        "/v1/users/" + school.anna + "/merge",
        R"({"from": "anna.k@example.net", "dry_run": true, "reason": "x"})");
    CHECK(by_key.error_summary() == "403 forbidden ");
}
