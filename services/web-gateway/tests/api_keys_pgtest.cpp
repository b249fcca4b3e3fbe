// Personal API keys: creation, revocation, scopes, roles and rate limits.
#include "classroom_fixture.hpp"
#include "sse_client.hpp"

#include "domain/middleware/api_scope.hpp"
#include "storage/accounts/api_keys.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/testkit/openapi.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;
using namespace std::chrono_literals;

namespace {

const std::vector<std::string> every_scope{"me", "read", "grants", "courses", "people"};

// Two courses: Anna is enrolled in 5, Boris in 6. Clara is the author of 6.
struct api_keys_fixture : classroom
{
    std::string boris = add_member("boris@example.net", "222222222", {}, R"(, "stepik_user_id": 901)");
    std::string clara = add_member("clara@example.net", "333333333");

    api_keys_fixture()
    {
        gateway.add_course(6);
        assign_role(clara, R"({"role": "author", "course_id": 6})");
        gateway.sql(R"(
    insert into fixture.v_enrollments values (6, 901, now(), null, now(), now(), false);
    insert into fixture.v_grants (grant_id, user_id, course_id, lesson_id, subscription_code, state,
        cause, priority, attempts) values (gen_random_uuid(), ')" +
                    boris + "', 6, 501, 'SIX', 'confirmed', 'on_pass', 'fresh', 1)");
    }
};

std::string extract_api_key(const page_response& page)
{
    const auto at = page.text.find(api_key_prefix);
    INFO(page.text);
    REQUIRE(at != std::string::npos);
    return page.text.substr(at, api_key_prefix.size() + 64);
}

} // namespace

TEST_CASE("an API key is created in the profile, shown once, and works until revoked")
{
    classroom school;
    school.sign_in();
    CHECK(school.browser.get("/profile").contains("href=\"/profile/api-keys\""));
    const auto empty = school.browser.get("/profile/api-keys");
    CHECK(empty.contains("You have no API keys."));
    CHECK_FALSE(empty.contains("scope-people")); // a student has no use for it

    const fields params{{"csrf", school.browser.csrf()}, {"nonce", empty.hidden_field("nonce")},
        {"name", "my phone <3"}, {"scope-me", "on"}, {"days", "30"}};
    const auto created = school.browser.post("/profile/api-keys", params);
    REQUIRE(created.status == 200);
    CHECK(created.header("Cache-Control") == "no-store");
    const auto key = extract_api_key(created);
    REQUIRE(is_api_key(key));
    CHECK(created.contains("my phone &lt;3"));
    CHECK(extract_api_key(school.browser.post("/profile/api-keys", params)) == key); // pressed twice: one key
    CHECK(school.gateway.count_rows("accounts.api_keys") == 1);
    CHECK(school.gateway.count_rows("accounts.api_keys where key_hash = sha256('" + key +
                                    "') and expires_at > now() + "
                                    "interval '29 days' and expires_at < now() + interval '31 days'") == 1);
    const auto row = school.gateway.last_audit();
    CHECK(row.at("/action") == "api_key.create");
    CHECK(row.at("/target") == "user/" + school.anna);
    CHECK(!row.text.contains(key.substr(12)));

    const header_list args{{"Authorization", "Bearer " + key}};
    const auto own = school.gateway.call("GET", "/v1/me/dashboard", {}, args, /*with_token=*/false);
    REQUIRE(own.status == 200);
    CHECK(own.text == school.browser.get("/v1/me/dashboard").text);
    const auto list = school.browser.get("/profile/api-keys");
    CHECK(list.contains("my phone &lt;3"));
    CHECK(list.contains(key.substr(0, 10)));
    CHECK_FALSE(list.contains(key.substr(0, 20)));
    CHECK(list.contains("last used just now"));
    CHECK(list.contains("View and edit my courses, profile and sessions"));

    const auto id = school.gateway.query_value("select key_id from accounts.api_keys");
    CHECK(school.browser.post("/profile/api-keys/revoke", {{"csrf", school.browser.csrf()}, {"key", id}})
              .status == 303);
    CHECK(school.gateway.last_audit().at("/action") == "api_key.revoke");
    CHECK(school.gateway.call("GET", "/v1/me/dashboard", {}, args, /*with_token=*/false).error_summary() ==
          "401 unauthorized ");
    CHECK(school.browser.get("/profile/api-keys?revoked=1").contains("The API key was revoked"));
}

TEST_CASE("an invalid API key form names the field and creates no key")
{
    api_keys_fixture school;
    school.sign_in();
    const auto refused = [&](const std::string& case_name, fields form, const std::string& sentence) {
        INFO(case_name);
        const auto before = school.gateway.database_snapshot();
        form.insert(
            form.begin(), {{"csrf", school.browser.csrf()}, {"nonce", base::to_string(base::new_uuid())}});
        const auto page = school.browser.post("/profile/api-keys", form);
        CHECK(page.status == 422);
        CHECK(page.contains(sentence));
        CHECK(school.gateway.database_snapshot() == before);
    };
    refused("no name", {{"name", " "}, {"scope-me", "on"}, {"days", ""}}, "Purpose");
    refused("no scope", {{"name", "x"}, {"days", ""}}, "Key permissions: this field is required.");
    refused("a scope of staff", {{"name", "x"}, {"scope-people", "on"}, {"days", ""}}, "Key permissions");
    refused("no scope of ours", {{"name", "x"}, {"scope-root", "on"}, {"days", ""}}, "Key permissions");
    refused("days", {{"name", "x"}, {"scope-me", "on"}, {"days", "0"}}, "Expires after");
    for (int i = 0; i < max_api_keys; ++i)
        school.create_api_key(school.anna, {"me"});
    refused(
        "one too many", {{"name", "x"}, {"scope-me", "on"}, {"days", ""}}, "You already have 20 API keys");
}

TEST_CASE("an expired or malformed key, or one of a deleted user, is rejected")
{
    api_keys_fixture school;
    const auto key = school.create_api_key(school.anna, {"me"});
    CHECK(school.call_with_key(key, "GET", "/v1/me/dashboard").status == 200);
    CHECK(school.call_with_key(key + "0", "GET", "/v1/me/dashboard").error_summary() == "401 unauthorized ");
    CHECK(school.call_with_key("cgk_" + std::string(64, 'a'), "GET", "/v1/courses").error_summary() ==
          "401 unauthorized ");
    // The admin token is not a user.
    CHECK(school.call_with_key(token, "GET", "/v1/me/dashboard").error_summary() == "401 unauthorized ");
    school.gateway.sql("update accounts.api_keys set expires_at = now()");
    CHECK(school.call_with_key(key, "GET", "/v1/me/dashboard").error_summary() == "401 unauthorized ");
    school.sign_in();
    CHECK(school.browser.get("/profile/api-keys").contains("expired on"));
    CHECK(school.browser.get("/profile/export").contains("\"hint\": \"cgk_\""));
    const auto gone = school.browser.post(
        "/profile/delete", {{"csrf", school.browser.csrf()}, {"email", "anna@example.org"}});
    CHECK(gone.status == 200);
    CHECK(school.gateway.count_rows("accounts.api_keys") == 0);
}

TEST_CASE("the owner of a key in use is notified once before it expires")
{
    api_keys_fixture school;
    school.create_api_key(school.anna, {"me"});
    school.create_api_key(school.anna, {"me"}); // nobody uses this one
    school.gateway.sql("update accounts.api_keys set expires_at = now() + interval '2 days'");
    school.gateway.sql(
        "update accounts.api_keys set last_used_at = now() where key_id = (select min(key_id::text)::uuid from accounts.api_keys)");
    int ending = 0;
    const auto notify = [&]() -> async::task<void> {
        ending = co_await school.gateway.db().transact(notify_expiring_api_keys);
    };
    school.gateway.run(notify);
    school.gateway.run(notify);
    CHECK(ending == 1);
    CHECK(school.gateway.count_rows("accounts.outbox where type = 'notification_requested'") == 1);
}

// Every operation of the API, as openapi.yaml has it: with all scopes but its own an admin's key is
// forbidden, with its own it gets further, and a student's key with all scopes is forbidden whatever it asks.
TEST_CASE("each operation requires the scope that openapi.yaml names", "[with-all][slow]")
{
    api_keys_fixture school;
    school.assign_role(school.boris, R"({"role": "admin"})");
    std::map<std::string, std::string> all_but;
    for (const auto& without : every_scope) {
        auto scopes = every_scope;
        std::erase(scopes, without);
        all_but.emplace(without, school.create_api_key(school.boris, scopes));
    }
    const auto all = school.create_api_key(school.boris, every_scope);
    const auto students = school.create_api_key(school.anna, every_scope);
    const auto& api = testkit::openapi::instance().root();
    int seen = 0;
    for (const auto& path : api["paths"].items())
        for (const auto& entry : path.value().items()) {
            if (entry.key() == "parameters" || !path.key().starts_with("/v1/") ||
                path.key().ends_with("/stream"))
                continue;
            auto method = entry.key();
            for (auto& ch : method)
                ch = static_cast<char>(std::toupper(ch));
            auto target = path.key();
            for (auto at = target.find('{'); at != target.npos; at = target.find('{'))
                target.replace(at, target.find('}') - at + 1, "5");
            INFO(method << " " << target);
            const auto scope = entry.value().at("x-scope").get<std::string>();
            const auto before = school.gateway.database_snapshot();
            if (scope == "none")
                CHECK(
                    school.call_with_key(all, method, target, method == "GET" ? "" : "{}").error_summary() ==
                    "403 forbidden ");
            else {
                CHECK(school.call_with_key(all_but.at(scope), method, target, method == "GET" ? "" : "{}")
                          .error_summary() == "403 forbidden ");
                const auto wrong = target.ends_with("/csv") ? "?nothing=1" : ""; // a table is no JSON
                const auto status_with_scope = school
                                                   .call_with_key(all, method, target + wrong,
                                                       method == "GET" ? "" : R"({"nothing": 1})")
                                                   .status;
                const bool asks_broker = target == "/v1/dead-letters"; // and there is none here
                CHECK((status_with_scope == 200 || status_with_scope == 400 || status_with_scope == 404 ||
                       (asks_broker && status_with_scope == 503)));
            }
            if (scope != "me")
                CHECK(school.call_with_key(students, method, target, method == "GET" ? "" : "{}")
                          .error_summary() == "403 forbidden ");
            // downloads are audited
            school.gateway.sql("delete from accounts.audit_log where action like '%.download'");
            CHECK(school.gateway.database_snapshot() == before);
            ++seen;
        }
    CHECK(seen > 20);
}

TEST_CASE("an author's key sees and changes the author's course and nobody else's")
{
    api_keys_fixture school;
    const auto key = school.create_api_key(school.clara, every_scope);
    CHECK(school.call_with_key(key, "GET", "/v1/courses").pluck("/courses", "course_id") ==
          std::vector<std::string>{"6"});
    CHECK(school.call_with_key(key, "GET", "/v1/courses/6").status == 200);
    CHECK(school.call_with_key(key, "GET", "/v1/courses/5").error_summary() ==
          "404 course_not_found course_id");
    CHECK(school.call_with_key(key, "GET", "/v1/courses/6/analytics").status == 200);
    CHECK(school.call_with_key(key, "GET", "/v1/grants").pluck("/grants", "course_id") ==
          std::vector<std::string>{"6"});
    CHECK(school.call_with_key(key, "GET", "/v1/grants?course=5").error_summary() ==
          "404 course_not_found course");
    CHECK(school.call_with_key(key, "GET", "/v1/grants?user=anna@example.org").error_summary() ==
          "404 user_not_found user");
    CHECK(school.call_with_key(key, "GET", "/v1/users").pluck("/users", "email") ==
          std::vector<std::string>{"boris@example.net"});
    CHECK(school.call_with_key(key, "GET", "/v1/users?email=anna@example.org").size("/users") == 0);
    CHECK(school.call_with_key(key, "GET", "/v1/users/" + school.anna).error_summary() ==
          "404 user_not_found id");
    CHECK(school.call_with_key(key, "GET", "/v1/users/" + school.boris).status == 200);
    CHECK(school.call_with_key(key, "GET", "/v1/access-explanation?user=boris@example.net&lesson=501")
              .at("/course/course_id") == "6");
    CHECK(school.call_with_key(key, "GET", "/v1/access-explanation?user=anna@example.org&lesson=501")
              .error_summary() == "404 user_not_found user");
    CHECK(school.call_with_key(key, "GET", "/v1/access-explanation?stepik_user=900&course=5&lesson=501")
              .error_summary() == "404 course_not_found course");
    // A user who is not enrolled in the author's course appears only as an ID.
    CHECK(school.call_with_key(key, "GET", "/v1/access-explanation?stepik_user=900&course=6&lesson=501")
              .at("/user/email") == "null");
    CHECK(school.call_with_key(key, "GET", "/v1/audit-log?course=5").error_summary() ==
          "404 course_not_found course");

    const auto before = school.gateway.database_snapshot();
    const auto rule = R"({"scope": "course", "rule": "on_enrollment"})";
    CHECK(school.call_with_key(key, "PUT", "/v1/courses/5/rules", rule).error_summary() ==
          "404 course_not_found course_id");
    CHECK(school.call_with_key(key, "PUT", "/v1/courses/5", R"({"title": "mine"})").error_summary() ==
          "404 course_not_found course_id");
    CHECK(school
              .call_with_key(key, "POST", "/v1/grants",
                  R"({"user": "boris@example.net", "course": 5, "lesson": 501, "reason": "x"})")
              .error_summary() == "404 course_not_found course");
    CHECK(school
              .call_with_key(key, "POST", "/v1/grants",
                  R"({"user": "anna@example.org", "course": 6, "lesson": 501, "reason": "x"})")
              .error_summary() == "404 user_not_found user");
    CHECK(school.call_with_key(key, "PATCH", "/v1/users/" + school.boris, R"({"first_name": "X"})")
              .error_summary() == "403 forbidden id");
    CHECK(school.call_with_key(key, "PATCH", "/v1/users/" + school.anna, R"({"first_name": "X"})")
              .error_summary() == "404 user_not_found id");
    CHECK(school.call_with_key(key, "POST", "/v1/users/" + school.boris + "/rotate-code", "{}")
              .error_summary() == "403 forbidden id");
    CHECK(school.call_with_key(key, "GET", "/v1/courses", {}, {{"X-Actor", "olga"}}).error_summary() ==
          "400 invalid_value X-Actor");
    // It would show everybody who has an account.
    CHECK(school.call_with_key(key, "PUT", "/v1/courses/6/rules", R"({"scope": "course", "rule": "always"})")
              .error_summary() == "403 forbidden rule");
    // Anna is enrolled in a course of somebody else's: an account of the author's with her Stepik ID sees nothing of
    // it, and the response does not tell.
    REQUIRE(school.gateway.call("PATCH", "/v1/users/" + school.anna, R"({"stepik_user_id": null})").status ==
            200);
    CHECK(
        school.call_with_key(key, "POST", "/v1/users", R"({"email": "x@example.net", "stepik_user_id": 900})")
            .at("/stepik_user_id") == "900");
    CHECK(school.gateway.count_rows("accounts.v_students where stepik_user_id = 900") == 0);
    REQUIRE(
        school.gateway.call("PATCH", "/v1/users/" + school.anna, R"({"stepik_user_id": 900})").status == 200);

    CHECK(school.call_with_key(key, "PUT", "/v1/courses/6/rules", rule).status == 200);
    const auto row = school.gateway.last_audit();
    CHECK(row.at("/actor") == "user/" + school.clara);
    CHECK(row.at("/api_key_id") == school.gateway.query_value("select key_id from accounts.api_keys"));
    const auto response = school.call_with_key(key, "POST", "/v1/grants",
        R"({"user": "boris@example.net", "course": 6, "lesson": 502, "reason": "was ill"})");
    REQUIRE(response.status == 202);
    CHECK(school.call_with_key(key, "GET", response.at("/poll_path")).status == 200);
    const auto foreign = school.gateway.call(
        "POST", "/v1/grants", R"({"user": "anna@example.org", "course": 5, "lesson": 501, "reason": "x"})");
    REQUIRE(foreign.status == 202);
    CHECK(school.call_with_key(key, "GET", foreign.at("/poll_path")).error_summary() ==
          "404 request_not_found request_id");
    const auto created = school.call_with_key(key, "POST", "/v1/users", R"({"email": "new@example.net"})");
    REQUIRE(created.status == 201);
    const auto path = "/v1/users/" + created.at("/id");
    CHECK(school.call_with_key(key, "PATCH", path, R"({"first_name": "Nina", "email": "nina@example.net"})")
              .status == 200);
    test_browser nina(school.gateway);
    REQUIRE(nina.sign_in("nina@example.net", created.at("/boom_code")).status == 303);
    CHECK(school.call_with_key(key, "PATCH", path, R"({"email": "clara.too@example.net"})").error_summary() ==
          "403 forbidden id");
    CHECK(school.call_with_key(key, "PATCH", path, R"({"first_name": "N", "email": "nina@example.net"})")
              .status == 200);
    const auto log = school.call_with_key(key, "GET", "/v1/audit-log?action=rule");
    CHECK(log.pluck("/rows", "actor") == std::vector<std::string>{"user/" + school.clara});

    // A role that is taken away is taken from the key at once.
    REQUIRE(school.gateway.call("DELETE", "/v1/users/" + school.clara + "/roles?role=author&course_id=6")
                .status == 200);
    CHECK(school.call_with_key(key, "GET", "/v1/courses/6").error_summary() == "403 forbidden ");
}

TEST_CASE("an admin's API key cannot be used to become an admin")
{
    api_keys_fixture school;
    school.assign_role(school.boris, R"({"role": "admin"})");
    const auto key = school.create_api_key(school.boris, {"people"});
    CHECK(school.call_with_key(key, "POST", "/v1/users/" + school.anna + "/rotate-code", "{}").status == 200);
    const auto before = school.gateway.database_snapshot();
    for (const auto& staff : {school.boris, school.clara}) {
        CHECK(
            school.call_with_key(key, "POST", "/v1/users/" + staff + "/rotate-code", "{}").error_summary() ==
            "403 forbidden id");
        for (const auto* params : {R"({"email": "thief@example.net"})", R"({"telegram_id": 666})"})
            CHECK(school.call_with_key(key, "PATCH", "/v1/users/" + staff, params).error_summary() ==
                  "403 forbidden id");
    }
    CHECK(school.gateway.database_snapshot() == before);
    CHECK(school.call_with_key(key, "PATCH", "/v1/users/" + school.clara, R"({"first_name": "Clara"})")
              .status == 200);
}

TEST_CASE("credentials that an author added to an account are revoked with its first role")
{
    api_keys_fixture school;
    const auto key = school.create_api_key(school.clara, every_scope);
    const auto created = school.call_with_key(
        key, "POST", "/v1/users", R"({"email": "new@example.net", "stepik_user_id": 777})");
    REQUIRE(created.status == 201);
    const auto id = created.at("/id");
    REQUIRE(
        school.call_with_key(key, "PATCH", "/v1/users/" + id, R"({"phone": "380501234567"})").status == 200);
    CHECK(school.call_with_key(key, "PATCH", "/v1/users/" + id, R"({"telegram_id": 666})").error_summary() ==
          "403 forbidden id");
    test_browser author(school.gateway);
    REQUIRE(author.sign_in("new@example.net", created.at("/boom_code")).status == 303);
    school.assign_role(school.add_member("emil@example.net", "555555555"), R"({"role": "admin"})");
    test_browser admin(school.gateway);
    REQUIRE(admin.sign_in("emil@example.net", "555555555").status == 303);
    CHECK(admin.get("/admin/students/" + id).contains("its first role disables all sign-in methods"));
    school.assign_role(id, R"({"role": "support"})");
    CHECK(author.get("/dashboard").status == 302);
    const auto form = author.get("/login");
    CHECK(author
              .post("/login", {{"csrf", form.hidden_field("csrf")}, {"email", "new@example.net"},
                                  {"code", created.at("/boom_code")}})
              .status == 422);
    const auto page = admin.get("/admin/students/" + id);
    const auto link = admin.post("/admin/students/" + id + "/sign-in-link",
        {{"csrf", page.hidden_field("csrf")}, {"nonce", page.hidden_field("nonce")}});
    CHECK(link.status == 200);
    const auto at = link.text.find("/login/link?token=");
    REQUIRE(at != std::string::npos);
    test_browser invited(school.gateway);
    const auto entry_page = invited.get(link.text.substr(at, link.text.find('<', at) - at));
    CHECK(invited
              .post("/login/link",
                  {{"csrf", entry_page.hidden_field("csrf")}, {"token", entry_page.hidden_field("token")}})
              .status == 303);
    CHECK(invited.get("/admin/grants").status == 200);
    CHECK(invited
              .post("/admin/students/" + id + "/sign-in-link",
                  {{"csrf", invited.csrf()}, {"nonce", page.hidden_field("nonce")}})
              .status == 403);
    CHECK(school.gateway.query_value(
              "select concat_ws(' ', email, stepik_user_id, telegram_id, phone) from accounts.users "
              "where id = '" +
              id + "'") == "new@example.net");

    school.sign_in(); // no author created Anna's account, so her session survives a role
    school.assign_role(school.anna, R"({"role": "support"})");
    CHECK(school.browser.get("/dashboard").status == 200);
}

TEST_CASE("a support key has read-only access to everything")
{
    api_keys_fixture school;
    school.assign_role(school.clara, R"({"role": "support"})");
    REQUIRE(school.gateway.call("DELETE", "/v1/users/" + school.clara + "/roles?role=author&course_id=6")
                .status == 200);
    const auto key = school.create_api_key(school.clara, every_scope);
    CHECK(school.call_with_key(key, "GET", "/v1/courses").size("/courses") == 2);
    CHECK(school.call_with_key(key, "GET", "/v1/users/" + school.anna).status == 200);
    const auto before = school.gateway.database_snapshot();
    CHECK(school.call_with_key(key, "PUT", "/v1/courses/5/rules", R"({"scope": "course", "rule": "always"})")
              .error_summary() == "403 forbidden course_id");
    CHECK(school.call_with_key(key, "POST", "/v1/courses/5/audits", "{}").error_summary() ==
          "403 forbidden course_id");
    CHECK(school
              .call_with_key(key, "POST", "/v1/revocations",
                  R"({"user": "anna@example.org", "course": 5, "lesson": 501, "reason": "x"})")
              .error_summary() == "403 forbidden course");
    CHECK(school.call_with_key(key, "POST", "/v1/syncs", R"({"user": "anna@example.org", "course": 5})")
              .error_summary() == "403 forbidden course");
    CHECK(school.call_with_key(key, "POST", "/v1/users", R"({"email": "x@example.net"})").error_summary() ==
          "403 forbidden ");
    CHECK(school.call_with_key(key, "PATCH", "/v1/users/" + school.anna, R"({"first_name": "X"})")
              .error_summary() == "403 forbidden id");
    CHECK(school.gateway.database_snapshot() == before);
}

TEST_CASE("API keys are rate limited, and each response reports the remaining quota")
{
    api_keys_fixture school;
    school.gateway.set_api_rate_limit(3);
    const auto key = school.create_api_key(school.clara, every_scope);
    const auto other = school.create_api_key(school.clara, every_scope);
    const auto first = school.call_with_key(key, "GET", "/v1/courses");
    CHECK(first.headers.get("RateLimit-Limit") == "3");
    CHECK(first.headers.get("RateLimit-Remaining") == "2");
    CHECK(first.headers.get("RateLimit-Reset") == "20");
    // Refused ones count.
    CHECK(school.call_with_key(key, "GET", "/v1/courses/5").headers.get("RateLimit-Remaining") == "1");
    CHECK(school.call_with_key(key, "GET", "/v1/me/dashboard").headers.get("RateLimit-Remaining") == "0");
    const auto over = school.call_with_key(key, "POST", "/v1/users", R"({"email": "x@example.net"})");
    CHECK(over.error_summary() == "429 too_many_requests ");
    CHECK(over.headers.get("RateLimit-Remaining") == "0");
    const auto wait = std::stoi(over.headers.get("Retry-After").value_or("0"));
    CHECK((wait >= 1 && wait <= 20));
    CHECK(school.call_with_key(key, "GET", "/v1/me/dashboard").error_summary() == "429 too_many_requests ");
    CHECK(school.call_with_key(other, "GET", "/v1/courses").status == 200);
    // The operator's own token.
    CHECK_FALSE(school.gateway.call("GET", "/v1/courses").headers.has("RateLimit-Limit"));
}

TEST_CASE("reads have an ETag and are sent again only after a change")
{
    api_keys_fixture school;
    const auto first = school.gateway.call("GET", "/v1/courses/5");
    const auto tag = first.headers.get("ETag").value_or("");
    REQUIRE_FALSE(tag.empty());
    const auto same = school.gateway.call("GET", "/v1/courses/5", {}, {{"If-None-Match", "W/" + tag}});
    CHECK(same.status == 304);
    CHECK(same.text.empty());
    CHECK(same.headers.get("ETag") == tag);
    school.add_video(501, "ZZZZZZZZ");
    const auto changed = school.gateway.call("GET", "/v1/courses/5", {}, {{"If-None-Match", tag}});
    CHECK(changed.status == 200);
    CHECK(changed.headers.get("ETag") != tag);
}

TEST_CASE("courses are paginated")
{
    api_keys_fixture school;
    const auto first = school.gateway.call("GET", "/v1/courses?limit=1");
    CHECK(first.pluck("/courses", "course_id") == std::vector<std::string>{"5"});
    const auto last = school.gateway.call("GET", "/v1/courses?limit=1&cursor=" + first.at("/next_cursor"));
    CHECK(last.pluck("/courses", "course_id") == std::vector<std::string>{"6"});
    CHECK(last.at("/next_cursor") == "null");
    CHECK(school.gateway.call("GET", "/v1/courses?cursor=x").error_summary() == "400 invalid_value cursor");
}

// The examples in openapi.yaml are what people try first. Its course is 247644, Anna's here is 5.
TEST_CASE("the example of every write works, and is done once under its Idempotency-Key", "[slow]")
{
    api_keys_fixture school;
    school.assign_role(school.boris, R"({"role": "admin"})");
    const auto admins = school.create_api_key(school.boris, every_scope);
    const auto annas = school.create_api_key(school.anna, {"me"});
    const auto spare = school.create_api_key(school.anna, {"me"});
    school.gateway.set_up_passwords(); // one of the examples sends an email
    REQUIRE(
        school.gateway.call("POST", "/v1/users", R"({"email": "oleh@example.org", "phone": "380501234567"})")
            .status == 201); // has not signed in yet
    REQUIRE(school.gateway.call("PUT", "/v1/courses/5/rules", R"({"scope": "course", "rule": "always"})")
                .status == 200);
    const auto import =
        school.call_with_key(admins, "POST", "/v1/imports", R"({"table": "email\nnew@example.org\n"})");
    REQUIRE(import.status == 201);
    const auto new_faq_entry = [&] { // one of the examples deletes an entry
        const auto entered =
            R"({"list": "school", "answer": "Now.", "question": ")" + base::to_string(base::new_uuid());
        return school.call_with_key(admins, "POST", "/v1/faq", entered + "\"}").at("/entry_id");
    };
    const auto question =
        school.call_with_key(annas, "POST", "/v1/me/questions", R"({"course_id": 5, "text": "When?"})");
    // These have their own tests. They change nothing, or need a broker (test_first_grant.py), something to undo, a
    // second account, a recording (tests/e2e/live) or Boomstream.
    const std::set<std::string> skipped_operations{"checkCourseKeys", "redriveDeadLetters", "undo",
        "mergeUsers", "uploadRecording", "migrateSubscription", "acceptCourseTransfer"};
    const auto replace = [](std::string text, const std::string& placeholder, const std::string& value) {
        for (auto at = text.find(placeholder); at != text.npos;
            at = text.find(placeholder, at + value.size()))
            text.replace(at, placeholder.size(), value);
        return text;
    };
    int seen = 0;
    for (const auto& path : testkit::openapi::instance().root()["paths"].items())
        for (const auto& entry : path.value().items()) {
            const auto& operation = entry.value();
            if (entry.key() == "parameters" || entry.key() == "get" ||
                skipped_operations.contains(operation["operationId"].get<std::string>()))
                continue;
            const auto name = operation["operationId"].get<std::string>();
            INFO(name);
            const bool is_me_route = path.key().starts_with("/v1/me");
            // One of the examples gives Anna a role.
            school.gateway.sql("delete from accounts.user_roles where user_id = '" + school.anna + "'");
            school.browser.cookies.clear();
            if (is_me_route)
                school.sign_in(); // some of the examples end sessions
            const auto id =
                path.key().starts_with("/v1/imports/")     ? import.at("/import_id")
                : path.key().starts_with("/v1/faq/")       ? new_faq_entry()
                : path.key().starts_with("/v1/questions/") ? question.at("/question_id")
                : path.key().starts_with("/v1/me/api-keys/")
                    ? school.gateway.query_value(
                          "select key_id from accounts.api_keys where key_hash = sha256('" + spare + "')")
                : path.key().starts_with("/v1/me/sessions/")
                    ? school.gateway.query_value(
                          "select session_id from accounts.sessions where user_id = '" + school.anna + "'")
                    : school.anna;
            auto target = replace(path.key(), "{id}", id);
            target = replace(target, "{course_id}", "5");
            target = replace(target, "{lesson_id}", "501");
            target = replace(target, "{code}", "SBX00001");
            for (const auto& p : operation.value("parameters", nlohmann::json::array()))
                if (p.value("required", false) && p.value("in", "") == "query")
                    target += "?" + p["name"].get<std::string>() + "=" + p["example"].get<std::string>();
            std::string body;
            if (operation.contains("requestBody"))
                body = operation["requestBody"]["content"]["application/json"]["example"].dump();
            body = replace(replace(body, "247644", "5"), "1140055", "501");

            auto method = entry.key();
            for (auto& ch : method)
                ch = static_cast<char>(std::toupper(ch));
            const bool by_key = operation["x-scope"] != "none";
            const auto key = !by_key       ? std::string(is_me_route ? token_of_bot : token)
                             : is_me_route ? annas
                                           : admins;
            header_list idempotency_headers{{"Idempotency-Key", name}};
            if (is_me_route && !by_key) {
                school.link_telegram(school.anna);
                idempotency_headers.emplace_back("X-Actor", school.anna);
            }
            if (name == "updateLessonAccess") // Earlier examples have shut her out.
                school.gateway.sql(
                    "delete from accounts.course_closures; delete from accounts.student_expiries;"
                    "update catalog.courses set access_until = null");
            if (name == "resetSecondFactor")
                school.gateway.sql(
                    "insert into accounts.second_factors (user_id, secret_ciphertext, confirmed_at) values ('" +
                    school.anna + "', 'x', now())");
            const auto first = school.call_with_key(key, method, target, body, idempotency_headers);
            INFO(method << " " << target << " " << body << " -> " << first.status << " " << first.text);
            CHECK(first.status < 300);
            const auto before = school.gateway.database_snapshot();
            const auto again = school.call_with_key(key, method, target, body, idempotency_headers);
            CHECK(again.headers.get("Idempotent-Replayed") == "true");
            CHECK(again.status == first.status);
            CHECK(again.text == first.text);
            CHECK(school.gateway.database_snapshot() == before);
            if (is_me_route && !by_key) // else her code would not let her in again
                school.gateway.sql(
                    "update accounts.users set telegram_id = null, telegram_verified_at = null where id = '" +
                    school.anna + "'");
            ++seen;
        }
    CHECK(seen > 25);
}

TEST_CASE("a late repetition under an Idempotency-Key does not undo what came after")
{
    api_keys_fixture school;
    const auto path = "/v1/users/" + school.boris;
    const header_list key{{"Idempotency-Key", "change-1"}};
    const auto first = school.gateway.call("PATCH", path, R"({"first_name": "Borys"})", key);
    REQUIRE(first.status == 200);
    REQUIRE(school.gateway.call("PATCH", path, R"({"first_name": "Bo"})").status == 200);
    const auto again = school.gateway.call("PATCH", path, R"({"first_name": "Borys"})", key);
    CHECK(again.headers.get("Idempotent-Replayed") == "true");
    CHECK(again.text == first.text);
    CHECK(school.gateway.call("GET", path).at("/first_name") == "Bo");
    CHECK(school.gateway.call("PUT", path + "/roles", R"({"role": "ops"})", key).error_summary() ==
          "409 idempotency_key_reused Idempotency-Key");
}

TEST_CASE("a stream opened with an API key shows its owner's courses, and ends when the key is deleted")
{
    api_keys_fixture school;
    const auto key = school.create_api_key(school.clara, {"read"});
    const auto append = [&](int course) {
        school.gateway.sql(
            "insert into accounts.event_log (event_id, type, course_id, event) select id, 'grant_issued', " +
            std::to_string(course) +
            ", jsonb_build_object('id', id, 'type', 'grant_issued', 'data', "
            "jsonb_build_object('course_id', " +
            std::to_string(course) + ")) from gen_random_uuid() as id; NOTIFY feed");
    };
    auto watch = [&]() -> async::task<void> {
        sse_client stream(school.gateway.executor(), school.gateway.port());
        const auto header = "Authorization: Bearer " + key + "\r\n";
        const auto status = co_await stream.open("/v1/grants/stream", header);
        CHECK(status == "HTTP/1.1 200 OK");
        const bool follows = co_await testkit::eventually_async(
            20s, [&] { return school.gateway.feed().follower_count() == 1; });
        CHECK(follows);
        append(5);
        append(6);
        const auto seen = co_await stream.next_event(20s);
        REQUIRE(seen);
        CHECK(nlohmann::json::parse(seen->data)["course_id"] == 6);
        school.gateway.sql("delete from accounts.api_keys");
        // The key is looked at once a second at most.
        const bool ended = co_await testkit::eventually_async(20s, [&] {
            append(6);
            return school.gateway.feed().follower_count() == 0;
        });
        CHECK(ended);
    };
    school.gateway.run(watch);
}
