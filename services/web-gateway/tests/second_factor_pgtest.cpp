// Two-factor authentication: who needs it, how it is set up, and what is blocked without it.
#include "classroom_fixture.hpp"
#include "fake_totp_authenticator.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

struct two_factor_fixture : classroom
{
    two_factor_fixture() { gateway.disable_auto_second_factor(); }

    std::string add_member(const std::string& email, const std::string& role)
    {
        const auto created =
            gateway.call("POST", "/v1/users", R"({"email": ")" + email + R"(", "locale": "en"})");
        REQUIRE(created.status == 201);
        REQUIRE(
            gateway.call("PUT", "/v1/users/" + created.at("/id") + "/roles", R"({"role": ")" + role + "\"}")
                .status == 200);
        return created.at("/id");
    }

    // By a link from an operator, which opens every account.
    test_browser signed_in_browser(const std::string& email)
    {
        test_browser out(gateway);
        const auto created = gateway.call("POST", "/v1/sign-in-links", R"({"user": ")" + email + "\"}");
        REQUIRE(created.status == 201);
        const auto page = out.get(created.at("/path"));
        REQUIRE(out.post("/login/link",
                       {{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")}})
                    .status == 303);
        return out;
    }

    static page_response submit_code(test_browser& user_browser, const std::string& code)
    {
        return user_browser.post("/login/second-factor",
            {{"csrf", user_browser.get("/login/second-factor").hidden_field("csrf")}, {"code", code}});
    }

    // Returns the first recovery code.
    static std::string enable_two_factor(
        test_browser& user_browser, const authenticator& device, const page_response& page)
    {
        const auto done = user_browser.post(
            "/profile/second-factor", {{"csrf", page.hidden_field("csrf")},
                                          {"nonce", page.hidden_field("nonce")}, {"code", device.code()}});
        INFO(done.text);
        REQUIRE(done.contains("Save your recovery codes"));
        return done.text.substr(done.text.find("<li><code>") + 10, 9);
    }

    reply call_as_bot(const std::string& actor, const std::string& method, const std::string& target)
    {
        return gateway.call(method, target, method == "GET" ? "" : "{}",
            {{"Authorization", std::string("Bearer ") + token_of_bot}, {"X-Actor", actor}},
            /*with_token=*/false);
    }
};

} // namespace

TEST_CASE("an admin sets up a second factor, and is asked for it at each sign-in")
{
    two_factor_fixture school;
    school.add_member("emil@example.net", "admin");
    auto emil = school.signed_in_browser("emil@example.net");
    CHECK(emil.get("/dashboard").status == 200);
    CHECK(emil.get("/admin/students?q=x").header("Location") == "/profile/second-factor?for=staff");
    const auto page = emil.get("/profile/second-factor?for=staff");
    CHECK(page.contains("Admins must set this up"));
    const authenticator phone(page);
    // It was scanned already.
    CHECK(phone.secret == authenticator(emil.get("/profile/second-factor?for=staff")).secret);
    const auto wrong = emil.post("/profile/second-factor",
        {{"csrf", page.hidden_field("csrf")}, {"nonce", page.hidden_field("nonce")}, {"code", "000 000"}});
    CHECK(wrong.status == 422);
    CHECK(wrong.contains("Incorrect code."));
    const auto spare = two_factor_fixture::enable_two_factor(emil, phone, wrong);
    CHECK(emil.get("/login/resume").header("Location") == "/admin/students?q=x"); // the original destination
    CHECK(emil.get("/admin/students?q=x").status == 200);
    CHECK(school.gateway.query_value("select changes->0->>'text' from accounts.security_alerts") ==
          "Two-factor authentication enabled");
    CHECK(school.gateway.count_rows("accounts.recovery_codes c where c::text like '%" + spare + "%'") == 0);

    auto again = school.signed_in_browser("emil@example.net");
    CHECK(again.get("/dashboard").header("Location") == "/login/second-factor");
    CHECK(again.get("/v1/me").status == 403);
    CHECK(two_factor_fixture::submit_code(again, phone.code()).status == 422); // it was used to set it up
    CHECK(two_factor_fixture::submit_code(again, phone.code(1)).header("Location") == "/login/resume");
    CHECK(again.get("/login/resume").header("Location") == "/dashboard");
    CHECK(again.get("/admin/students").status == 200);

    auto third = school.signed_in_browser("emil@example.net");
    // Somebody read it over the shoulder.
    CHECK(two_factor_fixture::submit_code(third, phone.code(1)).status == 422);
    CHECK(two_factor_fixture::submit_code(third, " " + spare).status == 303);
    CHECK(third.get("/dashboard").status == 200);
    auto fourth = school.signed_in_browser("emil@example.net");
    CHECK(two_factor_fixture::submit_code(fourth, spare).status == 422);

    school.gateway.sql(
        "update accounts.sessions set second_factor_verified_at = now() - interval '12 hours' where second_factor_verified_at is not null");
    CHECK(third.get("/dashboard").status == 200);
    CHECK(third.get("/admin/students").header("Location") == "/login/second-factor");
}

TEST_CASE("second factor attempts are limited, and the owner is notified")
{
    two_factor_fixture school;
    school.sign_in();
    const auto page = school.browser.get("/profile/second-factor");
    const authenticator phone(page);
    two_factor_fixture::enable_two_factor(school.browser, phone, page);
    school.gateway.sql("delete from accounts.security_alerts");
    auto thief = school.signed_in_browser("anna@example.org");
    for (int i = 0; i < 10; ++i)
        CHECK(two_factor_fixture::submit_code(thief, "00000" + std::to_string(i)).status == 422);
    CHECK(two_factor_fixture::submit_code(thief, phone.code(1)).status == 429);
    CHECK(thief.get("/dashboard").header("Location") == "/login/second-factor");
    CHECK(school.browser.get("/dashboard").status == 200);
    CHECK(school.gateway.query_value("select changes->0->>'text' from accounts.security_alerts") ==
          "Someone passed the first sign-in step for your account and tried to guess the two-factor code");
}

TEST_CASE("the bot's token or a stolen Telegram account gives no staff permissions")
{
    two_factor_fixture school;
    const auto emil = school.add_member("emil@example.net", "admin");
    const auto dora = school.add_member("dora@example.net", "support");
    for (const auto& user_id : {emil, dora}) {
        school.link_telegram(user_id);
        const auto created = school.call_as_bot(user_id, "POST", "/v1/me/sign-in-links");
        REQUIRE(created.status == 201);
        test_browser thief(school.gateway);
        const auto page = thief.get(created.at("/path"));
        REQUIRE(thief
                    .post("/login/link",
                        {{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")}})
                    .status == 303);
        CHECK(thief.get("/dashboard").status == 200);
        const auto csrf = thief.csrf();
        const auto before = school.gateway.database_snapshot();
        const auto closed = thief.get("/admin/students").header("Location");
        CHECK(closed == (user_id == emil ? "/profile/second-factor?for=staff" : "/login/reauthenticate"));
        CHECK(thief.post("/profile/second-factor/bot", {{"csrf", csrf}}).header("Location") == closed);
        // Nor may they give themselves another sign-in method, or the factor.
        CHECK(thief.get("/profile/second-factor").header("Location") == "/login/reauthenticate");
        CHECK(thief.get("/login/reauthenticate").contains("You signed in with Telegram"));
        CHECK(thief
                  .post("/profile/password",
                      {{"csrf", csrf}, {"password", "a long password"}, {"again", "a long password"}})
                  .header("Location") == "/login/reauthenticate");
        CHECK(thief
                  .post("/admin/students/" + school.anna + "/roles",
                      {{"csrf", csrf}, {"intent", "give"}, {"role", "admin"}})
                  .status == 303);
        CHECK(school.gateway.database_snapshot() == before);
    }
    // All staff open the bot's commands on the site. Support needs no second factor for that, an admin does.
    CHECK(school.call_as_bot(dora, "GET", "/v1/users").status == 403);
    auto doras = school.signed_in_browser("dora@example.net");
    CHECK(doras
            .post("/profile/second-factor/bot",
                {{"csrf", doras.get("/profile/second-factor/bot").hidden_field("csrf")}})
            .contains("Staff commands are enabled for 12 hours."));
    CHECK(school.call_as_bot(dora, "GET", "/v1/users").status == 200);
    school.gateway.sql(
        "update accounts.user_roles set bot_unlocked_until = case when role = 'admin' then 'infinity' else now() end");
    CHECK(school.call_as_bot(dora, "GET", "/v1/users").status == 403);
    CHECK(school.call_as_bot(emil, "GET", "/v1/users").status == 403);
    CHECK(school.call_as_bot(emil, "GET", "/v1/me").status == 200);

    auto at_desk = school.signed_in_browser("emil@example.net");
    CHECK(at_desk.get("/profile/second-factor/bot").header("Location") == "/profile/second-factor?for=staff");
    const auto offer = at_desk.get("/profile/second-factor?for=staff");
    two_factor_fixture::enable_two_factor(at_desk, authenticator(offer), offer);
    const auto page = at_desk.get("/profile/second-factor/bot");
    CHECK(at_desk.post("/profile/second-factor/bot", {{"csrf", page.hidden_field("csrf")}})
            .contains("Staff commands are enabled for 12 hours."));
    CHECK(school.call_as_bot(emil, "GET", "/v1/users").status == 200);
    school.gateway.sql("update accounts.second_factors set bot_unlocked_until = now()");
    CHECK(school.call_as_bot(emil, "GET", "/v1/users").status == 403);
}

TEST_CASE("a second factor is disabled by its owner, and reset by an operator")
{
    two_factor_fixture school;
    school.sign_in();
    const auto page = school.browser.get("/profile/second-factor");
    two_factor_fixture::enable_two_factor(school.browser, authenticator(page), page);
    const auto on = school.browser.get("/profile/second-factor");
    CHECK(on.contains("10 recovery codes left."));
    const auto renewed = school.browser.post("/profile/second-factor/codes",
        {{"csrf", on.hidden_field("csrf")}, {"nonce", on.hidden_field("nonce")}});
    CHECK(renewed.contains("Save your recovery codes"));
    CHECK(school.gateway.count_rows("accounts.recovery_codes") == 10);
    CHECK(
        school.browser.post("/profile/second-factor/off", {{"csrf", on.hidden_field("csrf")}}).status == 303);
    CHECK(school.gateway.count_rows("accounts.second_factors") == 0);

    const auto path = "/v1/users/" + school.anna + "/second-factor";
    CHECK(school.gateway.call("DELETE", path, "{}").error_summary() == "404 not_found id");
    const auto offer = school.browser.get("/profile/second-factor");
    two_factor_fixture::enable_two_factor(school.browser, authenticator(offer), offer);
    CHECK(school.gateway.call("DELETE", path, R"({"reason": "the phone fell into a lake"})").status == 204);
    CHECK(school.browser.get("/dashboard").status == 302); // signed out
    CHECK(school.gateway.count_rows("accounts.recovery_codes") == 0);
    CHECK(
        school.gateway.count_rows(
            "accounts.audit_log where action = 'second_factor.reset' and reason = 'the phone fell into a lake'") ==
        1);
    CHECK(school.signed_in_browser("anna@example.org").get("/dashboard").status == 200);
}
