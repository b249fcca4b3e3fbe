// A briefly stolen session must not allow an account takeover: adding, changing or removing a sign-in method requires
// a fresh sign-in and notifies the user.
#include "classroom_fixture.hpp"

#include "handlers/sign_in/account_emails.hpp"
#include "storage/accounts/security_alerts.hpp"

#include "coursegate/db/pool.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

struct stale_session_fixture : classroom
{
    stale_session_fixture()
    {
        sign_in();
        REQUIRE(browser
                    .post("/profile/password",
                        {{"csrf", browser.csrf()}, {"password", password}, {"again", password}})
                    .status == 303);
        age_sessions();
    }

    void age_sessions()
    {
        gateway.sql("update accounts.sessions set created_at = created_at - interval '10 minutes'");
    }

    fields key_form()
    {
        return {{"csrf", browser.csrf()}, {"nonce", nonce}, {"name", "marks & <more>"}, {"scope-me", "on"},
            {"days", "30"}};
    }

    const std::string password = "correct horse battery";
    const std::string nonce = base::to_string(base::new_uuid());
};

// The next security alert, one line for each change; empty: nothing is due.
std::string next_security_alert(running_gateway& gateway)
{
    auto work = [&]() -> async::task<void> { co_await send_security_alerts(gateway.wiring()); };
    gateway.run(work);
    std::string out;
    const auto due = gateway.take_email();
    if (due && due->kind == "ways_in_changed")
        for (const auto& change : parse_security_changes(due->token))
            out += change.in_english() + "\n";
    return out;
}

} // namespace

TEST_CASE("sign-in methods cannot be changed without a fresh sign-in")
{
    stale_session_fixture school;
    const auto csrf = school.browser.csrf();
    const auto before = school.gateway.database_snapshot();
    for (const auto& [target, form] :
        std::map<std::string, fields>{
            {"/profile/api-keys", {{"nonce", school.nonce}, {"name", "x"}, {"scope-me", "on"}, {"days", ""}}},
            {"/profile/identities/google/unlink", {}},
            {"/profile/password",
                {{"now", school.password}, {"password", "another one 12"}, {"again", "another one 12"}}},
            {"/profile/password/remove", {}}, {"/profile/delete", {{"email", "anna@example.org"}}}})
    {
        INFO(target);
        auto sent = form;
        sent.emplace_back("csrf", csrf);
        CHECK(school.browser.post(target, sent).header("Location") == "/login/reauthenticate");
    }
    CHECK(school.gateway.database_snapshot() == before);
    // Before anything is typed.
    CHECK(school.browser.get("/profile/password").header("Location") == "/login/reauthenticate");
}

TEST_CASE("a submitted form resumes after reauthentication")
{
    stale_session_fixture school;
    const auto old_token = school.browser.token();
    REQUIRE(school.browser.post("/profile/api-keys", school.key_form()).header("Location") ==
            "/login/reauthenticate");
    const auto page = school.browser.get("/login/reauthenticate");
    CHECK(page.contains("Confirm your identity"));
    const auto wrong = school.browser.post(
        "/login/reauthenticate", {{"csrf", page.hidden_field("csrf")}, {"password", "a wrong one"}});
    CHECK(wrong.status == 422);
    CHECK(school.gateway.count_rows("accounts.sign_in_failures") == 1);
    const auto right = school.browser.post(
        "/login/reauthenticate", {{"csrf", page.hidden_field("csrf")}, {"password", school.password}});
    CHECK(right.header("Location") == "/login/resume");
    CHECK(school.browser.token() != old_token);
    CHECK(school.gateway.count_rows("accounts.sessions") == 1); // a copy of the old cookie no longer works

    const auto back = school.browser.get("/login/resume");
    CHECK(back.contains("action=\"/profile/api-keys\""));
    CHECK(back.contains("value=\"marks &amp; &lt;more&gt;\""));
    const auto created = school.browser.post(
        "/profile/api-keys", {{"csrf", back.hidden_field("csrf")}, {"nonce", back.hidden_field("nonce")},
                                 {"name", "marks & <more>"}, {"scope-me", back.hidden_field("scope-me")},
                                 {"days", back.hidden_field("days")}});
    CHECK(created.status == 200);
    CHECK(school.gateway.query_value("select name from accounts.api_keys") == "marks & <more>");
    CHECK(school.browser.get("/login/resume").header("Location") == "/dashboard"); // once
}

TEST_CASE("a saved form is not available to the next user of the same browser")
{
    stale_session_fixture school;
    REQUIRE(school.browser.post("/profile/api-keys", school.key_form()).header("Location") ==
            "/login/reauthenticate");
    REQUIRE(school.gateway
                .call("POST", "/v1/users", R"({"email": "boris@example.net", "boom_code": "222222222"})")
                .status == 201);
    const auto page = school.browser.get("/login?again=1&next=/login/resume");
    REQUIRE(school.browser
                .post("/login", {{"csrf", page.hidden_field("csrf")}, {"next", "/login/resume"},
                                    {"email", "boris@example.net"}, {"code", "222222222"}})
                .header("Location") == "/login/resume");
    CHECK(school.browser.get("/login/resume").header("Location") == "/dashboard");
}

TEST_CASE("a sign-in method change is reported at once, and changes soon after are batched")
{
    classroom school;
    school.gateway.set_up_passwords();
    school.sign_in();
    const auto make_key = [&](const std::string& name) {
        const auto nonce = base::to_string(base::new_uuid());
        return school.browser
            .post("/profile/api-keys", {{"csrf", school.browser.csrf()}, {"nonce", nonce}, {"name", name},
                                           {"scope-me", "on"}, {"days", ""}})
            .status;
    };
    CHECK(make_key("first") == 200);
    CHECK(make_key("second") == 200);
    CHECK(next_security_alert(school.gateway).empty()); // it waits some seconds for related changes
    school.gateway.sql("update accounts.security_alerts set due_at = now()");
    CHECK(next_security_alert(school.gateway) == "API key created: first\nAPI key created: second\n");

    CHECK(make_key("third") == 200);
    CHECK(
        school.gateway.count_rows(
            "accounts.security_alerts where notified_at is null and due_at > now() + interval '9 minutes'") ==
        1);
    school.gateway.sql("update accounts.security_alerts set due_at = now()");
    CHECK(next_security_alert(school.gateway) == "API key created: third\n");
    CHECK(next_security_alert(school.gateway).empty());
}

TEST_CASE("a new user is not alerted about the first sign-in method, but about each later one")
{
    classroom school;
    school.sign_in();
    const std::string first = "a long first password";
    const std::string second = "a long second password";
    REQUIRE(school.browser
                .post("/profile/password",
                    {{"csrf", school.browser.csrf()}, {"password", first}, {"again", first}})
                .status == 303);
    CHECK(school.gateway.count_rows("accounts.security_alerts") == 0);
    REQUIRE(school.browser
                .post("/profile/password", {{"csrf", school.browser.csrf()}, {"now", first},
                                               {"password", second}, {"again", second}})
                .status == 303);
    CHECK(school.gateway.query_value("select changes->0->>'text' from accounts.security_alerts") ==
          "Password changed");
    // Without email, the bot alerts the previously linked Telegram account.
    school.gateway.sql("update accounts.security_alerts set due_at = now(), telegram_id = 77");
    CHECK(next_security_alert(school.gateway).empty());
    CHECK(school.gateway.query_value("select telegram_id from accounts.v_security_alerts") == "77");
}

TEST_CASE("signing out everywhere lists other credentials and revokes the unselected ones")
{
    classroom school;
    school.sign_in();
    school.create_api_key(school.anna, {"me"});
    const auto old_key =
        "key-" + school.gateway.query_value(
                     "update accounts.api_keys set created_at = now() - interval '2 days' returning key_id");
    school.create_api_key(school.anna, {"me"}); // somebody else's, made a minute ago
    school.gateway.sql(
        "update accounts.users set google_sub = 'g', google_email = 'anna@gmail.example', stepik_verified_at = now(),"
        " telegram_id = 77, telegram_verified_at = now() where id = '" +
        school.anna +
        "';"
        "insert into accounts.audit_log (request_id, actor, action, target, after) values ('x', 'x', 'identity.link', 'user/" +
        school.anna + "', '{\"method\": \"telegram\"}')");
    const auto page = school.browser.get("/profile/sessions/end-all");
    CHECK(page.contains("name=\"keep-google\" checked"));
    CHECK(page.contains("anna@gmail.example"));
    CHECK(page.contains("name=\"keep-telegram\">"));
    CHECK(page.contains("name=\"keep-" + old_key + "\" checked"));
    const auto done = school.browser.post("/profile/sessions/end-all",
        {{"csrf", page.hidden_field("csrf")}, {"keep-google", "on"}, {"keep-" + old_key, "on"}});
    CHECK(done.header("Location") == "/login");
    CHECK(school.gateway.count_rows("accounts.sessions") == 0);
    CHECK(school.gateway.query_value("select 'key-' || key_id from accounts.api_keys") == old_key);
    CHECK(school.gateway.count_rows(
              "accounts.users where google_sub = 'g' and telegram_id is null and stepik_verified_at is null"
              " and stepik_user_id = 900") == 1); // results on Stepik go on counting
}

TEST_CASE("a new password revokes unselected credentials without locking the user out")
{
    classroom school;
    school.sign_in();
    school.create_api_key(school.anna, {"me"});
    school.gateway.sql("update accounts.users set google_sub = 'g' where id = '" + school.anna + "'");
    const std::string password = "correct horse battery";
    const auto page = school.browser.get("/profile/password");
    CHECK(page.contains("name=\"keep-google\""));
    REQUIRE(school.browser
                .post("/profile/password",
                    {{"csrf", page.hidden_field("csrf")}, {"password", password}, {"again", password}})
                .status == 303);
    CHECK(school.gateway.count_rows("accounts.api_keys") == 0);
    CHECK(school.gateway.count_rows("accounts.users where google_sub is not null") == 0);

    // The password is all that is left, and they have just come by it.
    CHECK(school.browser.post("/profile/sessions/end-all", {{"csrf", school.browser.csrf()}})
              .header("Location") == "/login");
    CHECK(school.gateway.count_rows("accounts.password_hashes") == 1);
    CHECK(school.browser.get("/profile").status == 302);
}
