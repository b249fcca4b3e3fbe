// Sign-in with identity providers, linking and unlinking. One small server simulates Google, Telegram and Stepik;
// tests/e2e/test_identities.py uses more realistic providers.
#include "fake_identity_providers.hpp"

#include "handlers/sign_in/oauth_sign_in.hpp"
#include "purge.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

TEST_CASE("an unconfigured sign-in method is hidden")
{
    running_gateway gateway;
    test_browser browser(gateway);
    const auto login_page = browser.get("/login");
    for (const auto* provider : {"Sign in with Google", "Sign in with Telegram", "Sign in with Stepik"})
        CHECK_FALSE(login_page.contains(provider));
    for (const auto* path : {"/login/google", "/login/telegram", "/login/stepik", "/login/google/callback",
             "/login/telegram/callback?hash=1", "/login/stepik/callback"})
        CHECK(browser.get(path).status == 404);
    gateway.call(
        "POST", "/v1/users", R"({"email": "anna@example.org", "boom_code": "123456789", "locale": "en"})");
    browser.sign_in("anna@example.org", "123456789");
    CHECK(browser.get("/profile/identities").contains("No accounts are available to link"));
    CHECK(browser.post("/profile/identities/google/link", {{"csrf", browser.csrf()}}).status == 404);
    CHECK(browser.post("/profile/identities/nobody/link", {{"csrf", browser.csrf()}}).status == 404);
}

TEST_CASE("the sign-in page offers each provider, and each redirect carries the callback parameters")
{
    site_with_providers fixture;
    auto browser = fixture.new_browser();
    const auto page = browser.get("/login?next=%2Fme");
    for (const auto* provider : {"google", "telegram", "stepik"})
        CHECK(page.contains(std::string("href=\"/login/") + provider + "?next=%2Fme\""));
    const auto google = browser.get("/login/google");
    const auto location = google.header("Location");
    CHECK(location.starts_with(fixture.stubs.url + "/auth?response_type=code&client_id=google-client&"));
    CHECK(location.contains("redirect_uri=https%3A%2F%2Fwatch.example.org%2Flogin%2Fgoogle%2Fcallback&"));
    CHECK(location.contains("&code_challenge_method=S256"));
    const auto sent = http::query::parse(location.substr(location.find('?') + 1));
    for (const auto* name : {"state", "nonce", "code_challenge"})
        CHECK(sent.get(name).value_or("").size() == 43);
    REQUIRE(google.cookies().size() == 2);
    CHECK(google.cookies()[0] == "__Host-attempt=" + browser.cookies["__Host-attempt"] +
                                     "; Path=/; Max-Age=600; HttpOnly; Secure; SameSite=Lax");
    CHECK(browser.get("/login/stepik")
            .header("Location")
            .starts_with(
                fixture.stubs.url + "/oauth2/authorize/?response_type=code&client_id=stepik-client&"));
    fixture.stubs.is_down = true;
    CHECK(fixture.new_browser().get("/login/google").status == 303); // the discovery document is cached
}

TEST_CASE("linking Stepik needs both accounts, enables sign-in with it, and publishes an event for grants")
{
    site_with_providers fixture;
    const auto id = fixture.add_account("anna@example.org", "123456789");
    auto browser = fixture.new_browser();
    CHECK(fixture.sign_in("stepik", browser, "777").header("Location") == "/login");
    CHECK_FALSE(browser.is_signed_in());

    browser.sign_in("anna@example.org", "123456789");
    const auto events = fixture.gateway.count_events("account_linked");
    fixture.gateway.sql("update accounts.users set first_name = '', last_name = ''");
    const auto linked = fixture.link("stepik", browser, "777");
    CHECK(fixture.gateway.query_value("select first_name || '/' || last_name from accounts.users") ==
          "Vera/Petrova");
    CHECK(linked.status == 303);
    CHECK(linked.header("Location") == "/profile/identities");
    CHECK(browser.get("/profile/identities").contains("777"));
    CHECK(fixture.gateway.query_value("select stepik_user_id from accounts.users") == "777");
    CHECK(fixture.gateway.count_events("account_linked") == events + 1);
    CHECK(fixture.gateway.last_event("account_linked").at("/data/stepik_user_id") == "777");
    CHECK(fixture.gateway.last_audit().at("/action") == "identity.link");
    CHECK(fixture.gateway.last_audit().at("/actor") == "user/" + id);
    CHECK(fixture.gateway.last_audit().at("/after/subject") == "777");
    // Once more changes nothing.
    CHECK(fixture.link("stepik", browser, "777").status == 303);
    CHECK(fixture.gateway.count_events("account_linked") == events + 1);

    auto phone = fixture.new_browser();
    CHECK(fixture.sign_in("stepik", phone, "777").header("Location") == "/dashboard");
    CHECK(phone.is_signed_in());
    CHECK(fixture.gateway.last_audit().at("/after/signed_in_by") == "stepik");

    CHECK(fixture.unlink("stepik", browser).status == 409); // the code has ended, and there is nothing else
    fixture.gateway.sql("insert into accounts.password_hashes (user_id, hash) values ('" + id + "', 'x')");
    CHECK(fixture.unlink("stepik", browser).status == 303);
    CHECK(fixture.gateway.count_events("account_linked") == events + 2);
    CHECK(fixture.gateway.last_audit().at("/action") == "identity.unlink");
    CHECK(fixture.gateway.last_audit().at("/before/subject") == "777");
    CHECK(fixture.gateway.last_audit().at("/after/sessions_ended") == "1");
    CHECK_FALSE(phone.is_signed_in()); // the session began with the removed method
    CHECK(browser.is_signed_in());
    CHECK(fixture.unlink("stepik", browser).status == 303);
    CHECK(fixture.gateway.count_events("account_linked") == events + 2);
    CHECK(fixture.sign_in("stepik", phone, "777").header("Location") == "/login");
}

TEST_CASE("a sign-in callback works once, in the same browser, within ten minutes")
{
    site_with_providers fixture;
    fixture.add_account("anna@example.org", "123456789");
    fixture.gateway.sql("update accounts.users set stepik_user_id = 777");
    auto browser = fixture.new_browser();
    const auto away = browser.get("/login/stepik?next=%2Fme");
    auto copy = browser;
    auto anonymous = fixture.new_browser();
    CHECK(fixture.complete_callback("stepik", away, anonymous, "777").status == 403); // no cookie
    anonymous.get("/login/stepik");
    CHECK(fixture.complete_callback("stepik", away, anonymous, "777").status == 403); // another's cookie
    CHECK(browser.get("/login/stepik/callback?code=777").status == 403);              // no state
    CHECK(browser.cookies.count("__Host-attempt") == 0);
    browser.cookies = copy.cookies;
    const auto state = fixture.last_callback.substr(fixture.last_callback.find('?'));
    CHECK(browser.get("/login/google/callback" + state).status == 403); // another provider
    browser.cookies = copy.cookies;
    CHECK(fixture.complete_callback("stepik", away, browser, "777").header("Location") == "/me");
    CHECK(browser.is_signed_in());
    CHECK(fixture.complete_callback("stepik", away, copy, "777").status == 403); // once
    CHECK_FALSE(copy.is_signed_in());
    // A signed-in user who reloads is sent on to the destination.
    CHECK(browser.get(fixture.last_callback).header("Location") == "/me");
    CHECK(browser.is_signed_in());

    const auto late = copy.get("/login/stepik");
    fixture.gateway.sql("update accounts.sign_in_attempts set expires_at = now()");
    CHECK(fixture.complete_callback("stepik", late, copy, "777").status == 403);
    fixture.gateway.run([&]() -> async::task<void> { co_await purge_expired_rows(fixture.gateway.db()); });
    CHECK(fixture.gateway.count_rows("accounts.sign_in_attempts") == 0);

    // Denied consent, a guest account and an invalid code each lead to an explanatory page.
    const auto begin = [&] {
        const auto location = copy.get("/login/stepik").header("Location");
        return "/login/stepik/callback?state=" +
               http::query::parse(location.substr(location.find('?') + 1)).get("state").value_or("");
    };
    auto refusal = copy.get(begin() + "&error=access_denied");
    CHECK(refusal.status == 403);
    CHECK(refusal.contains("Sign-in with Stepik was cancelled"));
    CHECK(copy.get(begin() + "&code=bad").status == 403);
    CHECK(copy.get(begin() + "&code=13").status == 403);
    CHECK(copy.get(begin()).status == 502);
    const auto target = begin();
    fixture.stubs.is_down = true;
    refusal = copy.get(target + "&code=777");
    CHECK(refusal.status == 502);
    CHECK(refusal.contains("Stepik is not responding"));
    CHECK_FALSE(copy.is_signed_in());
}

TEST_CASE("another user's identity cannot be linked, and nothing changes")
{
    site_with_providers fixture;
    fixture.add_account("anna@example.org", "123456789");
    fixture.add_account("boris@example.org", "223456789");
    fixture.gateway.sql(
        "update accounts.users set stepik_user_id = 777, stepik_verified_at = now() where email like 'boris%'");
    auto browser = fixture.new_browser();
    browser.sign_in("anna@example.org", "123456789");
    auto before = fixture.gateway.database_snapshot();
    const auto refusal = fixture.link("stepik", browser, "777");
    CHECK(refusal.status == 409);
    CHECK(refusal.contains("linked to another user"));
    CHECK(fixture.gateway.database_snapshot() == before);

    CHECK(fixture.link("stepik", browser, "778").status == 303);
    before = fixture.gateway.database_snapshot();
    CHECK(fixture.link("stepik", browser, "779").status == 409); // one at a time
    CHECK(fixture.gateway.database_snapshot() == before);

    // The session that began must be the one that ends: not another person's, and not one that is over.
    fixture.stubs.people["anna"] = {{"sub", "g-anna"}};
    const auto away = browser.post("/profile/identities/google/link", {{"csrf", browser.csrf()}});
    auto other = browser;
    other.cookies.erase("__Host-session");
    other.sign_in("boris@example.org", "223456789");
    before = fixture.gateway.database_snapshot();
    CHECK(fixture.complete_callback("google", away, other, "anna").status == 403);
    CHECK(fixture.gateway.database_snapshot() == before);
    const auto again = browser.post("/profile/identities/google/link", {{"csrf", browser.csrf()}});
    auto gone = browser;
    gone.post("/logout", {{"csrf", gone.csrf()}});
    CHECK(fixture.gateway.count_rows("accounts.sign_in_attempts") == 0); // the request ended with the session
    CHECK(fixture.complete_callback("google", again, gone, "anna").status == 403);
    CHECK(fixture.gateway.count_rows("accounts.users where google_sub is not null") == 0);
}

TEST_CASE("the last sign-in method cannot be removed")
{
    site_with_providers fixture;
    fixture.add_account("anna@example.org", "123456789");
    auto browser = fixture.new_browser();
    browser.sign_in("anna@example.org", "123456789");
    fixture.link("stepik", browser, "777");
    const auto before = fixture.gateway.database_snapshot();
    const auto refusal = fixture.unlink("stepik", browser);
    CHECK(refusal.status == 409);
    CHECK(refusal.contains("Stepik is your only sign-in method"));
    CHECK(fixture.gateway.database_snapshot() == before);
    // Another linked account counts if its provider is enabled.
    fixture.gateway.sql("update accounts.users set google_sub = 'g-anna'");
    const auto google = std::move(fixture.providers.google);
    CHECK(fixture.unlink("stepik", browser).status == 409);
    fixture.providers.google = std::make_unique<oidc_client>(fixture.web, *fixture.settings.google);
    CHECK(fixture.unlink("stepik", browser).status == 303);
    CHECK(fixture.unlink("google", browser).status == 409);
}

TEST_CASE("Google signs in a linked user, guides a user with a known email, and signs up an unknown one")
{
    site_with_providers fixture;
    fixture.add_account("anna@example.org", "123456789");
    fixture.stubs.people["anna"] = {
        {"sub", "g-anna"}, {"email", "Anna@Example.org"}, {"email_verified", true}};
    fixture.stubs.people["vera"] = {{"sub", "g-vera"}, {"email", "vera@example.org"},
        {"email_verified", true}, {"given_name", "Vera"}, {"family_name", "Petrova"}};
    fixture.stubs.people["mallory"] = {
        {"sub", "g-mallory"}, {"email", "new@example.org"}, {"email_verified", false}};
    auto desk = fixture.new_browser();
    desk.sign_in("anna@example.org", "123456789"); // else Google's assertion would claim the account
    auto browser = fixture.new_browser();
    auto before = fixture.gateway.database_snapshot();
    const auto known = fixture.sign_in("google", browser, "anna");
    CHECK(known.status == 403);
    CHECK(known.contains("the same email address as this Google account"));
    CHECK(fixture.sign_in("google", browser, "mallory").status == 403);
    CHECK(fixture.gateway.database_snapshot() == before);

    const auto is_new = fixture.sign_in("google", browser, "vera");
    CHECK(is_new.header("Location") == "/dashboard");
    CHECK(browser.is_signed_in());
    CHECK(fixture.gateway.query_value(
              "select email || ' ' || first_name || ' ' || last_name || ' ' || google_sub || ' ' || locale"
              " from accounts.users where google_sub is not null") ==
          "vera@example.org Vera Petrova g-vera en");
    CHECK(fixture.gateway.count_rows(
              "accounts.audit_log where actor = 'sign-in/google' and action in ('user.create', "
              "'identity.link')") == 2);
    const auto last = fixture.unlink("google", browser);
    CHECK(last.status == 409);
    CHECK(last.contains("Google is your only sign-in method"));
    const auto vera =
        fixture.gateway.query_value("select id from accounts.users where google_sub is not null");
    // A user with her own sign-in method gets no access code.
    CHECK_FALSE(fixture.gateway.call("POST", "/v1/users/" + vera + "/rotate-code", "{}").has("/boom_code"));

    // The Google subject identifies the user, even after the email has changed there.
    fixture.stubs.people["vera"]["email"] = "anna@example.org";
    auto phone = fixture.new_browser();
    CHECK(fixture.sign_in("google", phone, "vera").status == 303);
    CHECK(fixture.gateway.count_rows("accounts.users") == 2);

    // Anna proves both sides; from then on Google is hers.
    CHECK(fixture.link("google", desk, "anna").status == 303);
    CHECK(desk.get("/profile/identities").contains("Anna@Example.org"));
    CHECK(fixture.sign_in("google", browser, "anna").status == 303);
    CHECK(fixture.gateway.last_audit().at("/after/replaces") != "(nothing)");
}

TEST_CASE("a token of another sign-in is rejected, and a new key is read once")
{
    site_with_providers fixture;
    fixture.stubs.people["vera"] = {
        {"sub", "g-vera"}, {"email", "vera@example.org"}, {"email_verified", true}};
    auto browser = fixture.new_browser();
    CHECK(fixture.sign_in("google", browser, "vera").status == 303);
    CHECK(fixture.stubs.keys_read == 1);
    CHECK(fixture.sign_in("google", browser, "vera").status == 303);
    CHECK(fixture.stubs.keys_read == 1);
    fixture.stubs.key = 2;
    CHECK(fixture.sign_in("google", browser, "vera").status == 303);
    CHECK(fixture.stubs.keys_read == 2);

    auto anonymous = fixture.new_browser();
    for (const auto& change : {nlohmann::json{{"nonce", "other"}}, nlohmann::json{{"nonce", nullptr}},
             nlohmann::json{{"aud", "other"}}, nlohmann::json{{"iss", "https://evil.example.org"}},
             nlohmann::json{{"exp", 1}}, nlohmann::json{{"sub", ""}}})
    {
        fixture.stubs.people["vera"].update(change);
        CHECK(fixture.sign_in("google", anonymous, "vera").status == 502);
        fixture.stubs.people["vera"] = {{"sub", "g-vera"}};
    }
    CHECK(fixture.sign_in("google", anonymous, "vera&iss=https%3A%2F%2Fevil.example.org").status == 502);
    CHECK_FALSE(anonymous.is_signed_in());
    CHECK(fixture.sign_in("google", anonymous, "vera").status == 303);
}

TEST_CASE("a user without a Stepik account is directed to the linking page")
{
    site_with_providers fixture;
    const auto id = fixture.add_account("anna@example.org", "123456789");
    auto browser = fixture.new_browser();
    browser.sign_in("anna@example.org", "123456789");
    const std::string next_link = "href=\"/connect/stepik\">Connect Stepik</a>";
    CHECK(browser.get("/dashboard").contains(next_link));

    // Where a lesson was unlocked manually the others of its course say it, too.
    fixture.gateway.add_course();
    REQUIRE(fixture.gateway
                .call("PUT", "/v1/courses/5/lessons/502/media",
                    R"({"parts": [{"part": 1, "boom_media": "BBBBBBBB", "subscription_code": "S"}]})")
                .status == 200);
    fixture.gateway.sql(
        "insert into fixture.v_grants (grant_id, user_id, course_id, lesson_id, subscription_code, state, "
        "cause, priority, attempts) values (gen_random_uuid(), '" +
        id + "', 5, 501, 'S', 'confirmed', 'manual', 'fresh', 1)");
    fixture.gateway.sql(
        "insert into fixture.v_email_lookups select id, 5, now(), 'not_found' from accounts.users");
    CHECK(browser.get("/lessons/502").contains("/connect/stepik?next=%2Fgo%2F5%2F502\">Connect Stepik</a>"));
    CHECK(browser.get("/dashboard").contains(next_link));

    // An admin who looks at it would be led to their own profile.
    const auto emil = fixture.add_account("emil@example.net", "555555555");
    REQUIRE(
        fixture.gateway.call("PUT", "/v1/users/" + emil + "/roles", R"({"role": "admin"})").status == 200);
    auto admin = fixture.new_browser();
    admin.sign_in("emil@example.net", "555555555");
    const auto site = "/admin/students/" + id + "/view-as";
    for (const auto& page : {admin.post(site, {{"csrf", admin.csrf()}}), admin.get(site + "/5/502")}) {
        CHECK(page.contains("Connect Stepik"));
        CHECK_FALSE(page.contains("/profile/identities"));
    }
}
