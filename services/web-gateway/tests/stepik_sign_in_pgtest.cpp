// Sign-in with Stepik, to an account created by staff or to a new one.
#include "fake_identity_providers.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

// Course 5 lists Stepik ID 900.
struct stepik_sign_in_fixture : site_with_providers
{
    stepik_sign_in_fixture()
    {
        gateway.add_course();
        enrol(900);
    }

    void enrol(int number)
    {
        gateway.sql(
            "insert into fixture.v_enrollments (course_id, stepik_user_id, first_seen_at, in_first_sweep) values (5, " +
            std::to_string(number) + ", now(), false)");
    }

    std::string create_account(const std::string& email, const std::string& more = {})
    {
        const auto created = gateway.call(
            "POST", "/v1/users", R"({"boom_code": "123456789", "email": ")" + email + "\"" + more + "}");
        REQUIRE(created.status == 201);
        return created.at("/id");
    }

    std::string session_user_id(test_browser& browser)
    {
        return gateway.query_value(
            "select user_id from accounts.sessions where token_hash = sha256('" + browser.token() + "')");
    }
};

} // namespace

TEST_CASE("an enrolled student gets an account through Stepik without entering an email")
{
    stepik_sign_in_fixture fixture;
    auto browser = fixture.new_browser();
    CHECK(fixture.sign_in("stepik", browser, "900").header("Location") == "/dashboard");
    REQUIRE(browser.is_signed_in());
    const auto row = fixture.gateway.query_value(
        "select concat_ws(' ', first_name, last_name, email, locale, created_by) from "
        "accounts.users where stepik_user_id = 900");
    CHECK(row == "Vera Petrova stepik-900@no-mail.invalid en sign-in/stepik");
    // Boomstream gets an anonymous address, and no email is sent to a placeholder.
    const auto id = fixture.gateway.query_value("select id from accounts.users");
    CHECK(fixture.gateway.query_value("select email from accounts.v_users") == id + "@watch.example.org");
    CHECK(fixture.gateway.query_value("select email from accounts.v_notification_settings") == "");
    CHECK(fixture.gateway.last_event("account_linked").at("/data/stepik_user_id") == "900");
    CHECK_FALSE(browser.get("/profile").contains("no-mail.invalid"));
    auto phone = fixture.new_browser();
    CHECK(fixture.sign_in("stepik", phone, "900").header("Location") == "/dashboard");
    CHECK(fixture.gateway.count_rows("accounts.users") == 1);
    CHECK(browser.post("/profile/delete", {{"csrf", browser.csrf()}}).status == 200);

    // Enrolled a minute ago: Stepik says so itself, and the results are read at once.
    fixture.stubs.enrolled_in[901] = {5};
    fixture.stubs.emails[901] = {"vera@example.org"};
    auto fresh = fixture.new_browser();
    CHECK(fixture.sign_in("stepik", fresh, "901").header("Location") == "/dashboard");
    CHECK(fixture.gateway.query_value("select email from accounts.users where stepik_user_id = 901") ==
          "vera@example.org");
    CHECK(fixture.gateway.query_value("select email from accounts.v_users where stepik_user_id = 901")
            .ends_with("@watch.example.org"));
    CHECK(fixture.gateway.last_event("sync_requested").at("/data/stepik_user_id") == "901");
}

TEST_CASE("\"Confirm your identity\" offers only this account's methods, says why one has failed, and keeps "
          "the form")
{
    stepik_sign_in_fixture fixture;
    fixture.enrol(901);
    auto browser = fixture.new_browser();
    fixture.sign_in("stepik", browser, "900");
    const auto id = fixture.session_user_id(browser);
    const auto grow_old = [&] {
        fixture.gateway.sql("update accounts.sessions set created_at = now() - interval '1 hour'");
    };
    const auto make_key = [&] {
        return browser.post("/profile/api-keys", {{"csrf", browser.csrf()}, {"name", "marks"}})
            .header("Location");
    };
    grow_old();
    REQUIRE(make_key() == "/login/reauthenticate");
    const auto offer = browser.get("/login/reauthenticate");
    CHECK(offer.contains("Sign in with Stepik"));
    for (const auto* other : {"Google", "Telegram", "name=\"password\"", "again=1"})
        CHECK_FALSE(offer.contains(other));

    // Stepik has another student signed in, who would get an account anywhere else.
    const auto other = fixture.sign_in("stepik", browser, "901", "/login/resume").header("Location");
    CHECK(browser.get(other).contains("A different Stepik account is linked to your profile"));
    CHECK(fixture.session_user_id(browser) == id);
    CHECK(fixture.gateway.count_rows("accounts.users") == 1);
    const auto away = browser.get("/login/stepik?next=/login/resume");
    const auto refused =
        fixture.complete_callback("stepik", away, browser, "&error=access_denied").header("Location");
    CHECK(browser.get(refused).contains("Sign-in with Stepik was cancelled"));
    for (const auto& dead : {fixture.last_callback, "/login/link?token=" + std::string(64, 'a')}) {
        REQUIRE(browser.get(dead).header("Location") == "/login/resume");
        CHECK(browser.get(browser.get("/login/resume").header("Location"))
                .contains("Sign-in timed out, or the link"));
    }
    CHECK(fixture.sign_in("stepik", browser, "900", "/login/resume").header("Location") == "/login/resume");
    CHECK(browser.get("/login/resume").contains("value=\"marks\""));

    // A Stepik ID that staff entered opens nothing.
    fixture.gateway.sql("update accounts.users set stepik_verified_at = null");
    grow_old();
    const auto none = browser.get("/login/reauthenticate");
    CHECK_FALSE(none.contains("Sign in with"));
    CHECK(none.contains("Ask your course author for a one-time link"));
    fixture.gateway.sql("insert into accounts.user_roles (user_id, role, course_id) values ('" + id +
                        "', 'author', 5), ('" + fixture.create_account("boss@example.org") +
                        "', 'admin', null)");
    CHECK(browser.get("/login/reauthenticate").contains("mailto:boss@example.org"));
}

TEST_CASE("a user in no course sees their Stepik identity and what to do")
{
    stepik_sign_in_fixture fixture;
    auto browser = fixture.new_browser();
    const auto away = fixture.sign_in("stepik", browser, "902");
    CHECK(away.header("Location") == "/login");
    const auto page = browser.get("/login");
    CHECK(page.contains("You are signed in to Stepik as Vera Petrova, 902."));
    CHECK(page.contains("This account is not enrolled in any of our courses."));
    CHECK(page.contains("<a href=\"" + fixture.stubs.url + "\">Open Stepik</a>"));
    CHECK(fixture.gateway.count_rows("accounts.users") == 0);
    CHECK_FALSE(fixture.new_browser().get("/login").contains("You are signed in to Stepik as"));
    fixture.enrol(902);
    CHECK_FALSE(browser.get("/login").contains("not enrolled in any"));
    CHECK(fixture.sign_in("stepik", browser, "902").header("Location") == "/dashboard");
}

TEST_CASE("buyers and invited guests get an account without a course", "[with-all]")
{
    stepik_sign_in_fixture fixture;
    fixture.stubs.emails[902] = {"vera@example.org"};
    auto browser = fixture.new_browser();
    SECTION("from the shop at once")
    {
        const auto signed_in = fixture.sign_in("stepik", browser, "902", "/shop?course=5");
        CHECK(signed_in.header("Location") == "/shop?course=5");
    }
    SECTION("by Telegram, which provides no email")
    {
        fixture.stubs.people["vera"] = {{"sub", "t-vera"}, {"id", 1902}};
        CHECK(fixture.sign_in("telegram", browser, "vera", "/dashboard").status == 403);
        // Most have an account, which Telegram is not linked to yet.
        CHECK(fixture.gateway.count_rows("accounts.users") == 0);
        CHECK(fixture.sign_in("telegram", browser, "vera", "/shop").header("Location") == "/shop");
        CHECK(fixture.gateway.query_value("select email || ' ' || telegram_id from accounts.users") ==
              "telegram-1902@no-mail.invalid 1902");
        return;
    }
    SECTION("by any verified address that waits on a guest list, until the invitation ends")
    {
        fixture.stubs.emails[902] = {"vera@work.example.org", "vera@example.org"};
        fixture.gateway.sql("insert into guests.guests (guest_id, course_id, email, until)"
                            " values (gen_random_uuid(), 5, 'Vera@example.org', now())");
        CHECK(fixture.sign_in("stepik", browser, "902").header("Location") == "/login");
        fixture.gateway.sql("update guests.guests set until = null");
        CHECK(fixture.sign_in("stepik", browser, "902").header("Location") == "/dashboard");
        CHECK(fixture.gateway.count_rows("accounts.v_emails where verified_at is not null") == 1);
    }
    SECTION("by asking for an account on the sign-in page")
    {
        REQUIRE(fixture.sign_in("stepik", browser, "902").header("Location") == "/login");
        const auto page = browser.get("/login");
        CHECK(
            browser.post("/login/stepik/account", {{"csrf", page.hidden_field("csrf")}}).header("Location") ==
            "/dashboard");
    }
    CHECK(fixture.gateway.query_value("select email from accounts.users where stepik_user_id = 902") ==
          "vera@example.org");
}

TEST_CASE("Stepik sign-in claims a pre-created account and revokes staff-issued credentials")
{
    stepik_sign_in_fixture fixture;
    const bool by_number = GENERATE(true, false);
    const auto id = by_number ? fixture.create_account("anna@example.org", R"(, "stepik_user_id": 900)")
                              : fixture.create_account("Anna@example.org");
    fixture.stubs.emails[900] = {"anna@Example.org"};
    REQUIRE(fixture.gateway.call("PATCH", "/v1/users/" + id, R"({"telegram_id": 77})").status == 200);
    const auto link =
        fixture.gateway.call("POST", "/v1/sign-in-links", R"({"user": ")" + id + "\"}").at("/path");
    auto browser = fixture.new_browser();
    CHECK(fixture.sign_in("stepik", browser, "900").header("Location") == "/dashboard");
    CHECK(fixture.session_user_id(browser) == id);
    CHECK(fixture.gateway.query_value("select stepik_user_id from accounts.users") == "900");
    // The Telegram ID, which staff entered, is removed.
    CHECK(fixture.gateway.count_rows("accounts.users where telegram_id is not null") == 0);
    CHECK(fixture.gateway.count_rows("accounts.audit_log where action = 'identity.claim'") == 1);
    CHECK(fixture.gateway.query_value("select email from accounts.v_users") ==
          fixture.gateway.query_value("select email from accounts.users"));
    auto other = fixture.new_browser();
    CHECK(other.get(link).status == 404);
    CHECK(other.sign_in("anna@example.org", "123456789").status == 422);
    // A user with their own sign-in method gets no new code.
    CHECK_FALSE(fixture.gateway.call("POST", "/v1/users/" + id + "/rotate-code", "{}").has("/boom_code"));
}

TEST_CASE("an active account is linked to Stepik after signing in to it in the same browser")
{
    stepik_sign_in_fixture fixture;
    const auto id = fixture.create_account("anna@example.org", R"(, "stepik_user_id": 900)");
    auto desk = fixture.new_browser();
    REQUIRE(desk.sign_in("anna@example.org", "123456789").status == 303);
    fixture.stubs.emails[900] = {"anna@example.org"};

    auto browser = fixture.new_browser();
    CHECK(fixture.sign_in("stepik", browser, "900").header("Location") == "/login");
    const auto page = browser.get("/login");
    CHECK(page.contains("You already have an account with the email address anna@example.org."));
    CHECK(page.contains("value=\"anna@example.org\""));

    SECTION("signing in links them")
    {
        REQUIRE(browser.sign_in("anna@example.org", "123456789").status == 303);
        CHECK(fixture.gateway.count_rows("accounts.pending_stepik_links") == 0);
        auto phone = fixture.new_browser();
        CHECK(fixture.sign_in("stepik", phone, "900").header("Location") == "/dashboard");
        CHECK(fixture.session_user_id(phone) == id);
    }
    SECTION("another person at the same computer gets nothing")
    {
        fixture.gateway.call(
            "POST", "/v1/users", R"({"email": "boris@example.org", "boom_code": "223456789"})");
        REQUIRE(browser.sign_in("boris@example.org", "223456789").status == 303);
        CHECK(fixture.gateway.count_rows("accounts.users where stepik_verified_at is not null") == 0);
        auto phone = fixture.new_browser();
        CHECK(fixture.sign_in("stepik", phone, "900").header("Location") == "/login");
    }
    SECTION("a user who cannot sign in creates a new account, which takes the Stepik ID")
    {
        CHECK(fixture.new_browser()
                  .post("/login/stepik/account", {{"csrf", page.hidden_field("csrf")}})
                  .header("Location") == "/login");
        CHECK(fixture.gateway.count_rows("accounts.users") == 1);
        CHECK(
            browser.post("/login/stepik/account", {{"csrf", page.hidden_field("csrf")}}).header("Location") ==
            "/dashboard");
        CHECK(fixture.session_user_id(browser) != id);
        CHECK(fixture.gateway.query_value(
                  "select stepik_user_id from accounts.users where id = '" + id + "'") == "(none)");
        CHECK(fixture.gateway.query_value("select email from accounts.users where stepik_user_id = 900") ==
              "stepik-900@no-mail.invalid");
        CHECK(desk.get("/dashboard").status == 200);
    }
    SECTION("an expired pending link is not applied")
    {
        fixture.gateway.sql("update accounts.pending_stepik_links set expires_at = now()");
        CHECK_FALSE(browser.get("/login").contains("You are signed in to Stepik as"));
        REQUIRE(browser.sign_in("anna@example.org", "123456789").status == 303);
        CHECK(fixture.gateway.count_rows("accounts.users where stepik_verified_at is not null") == 0);
    }
}

TEST_CASE("a user in no course is not offered a new account")
{
    stepik_sign_in_fixture fixture;
    fixture.create_account("anna@example.org");
    auto desk = fixture.new_browser();
    REQUIRE(desk.sign_in("anna@example.org", "123456789").status == 303);
    fixture.stubs.emails[902] = {"anna@example.org"};
    auto browser = fixture.new_browser();
    CHECK(fixture.sign_in("stepik", browser, "902").header("Location") == "/login");
    const auto page = browser.get("/login");
    CHECK(page.contains("You already have an account"));
    CHECK_FALSE(page.contains("/login/stepik/account"));
    fixture.enrol(902);
    CHECK(browser.get("/login").contains("/login/stepik/account"));
}

TEST_CASE("an account with a role is claimed by nobody")
{
    stepik_sign_in_fixture fixture;
    const auto id = fixture.create_account("anna@example.org", R"(, "stepik_user_id": 900)");
    REQUIRE(fixture.gateway.call("PUT", "/v1/users/" + id + "/roles", R"({"role": "admin"})").status == 200);
    auto browser = fixture.new_browser();
    CHECK(fixture.sign_in("stepik", browser, "900").header("Location") == "/login");
    CHECK_FALSE(browser.is_signed_in());
    CHECK(browser.get("/login").contains("An active account with this Stepik ID"));
}

TEST_CASE("a user who linked the wrong Stepik account is warned and can replace it")
{
    stepik_sign_in_fixture fixture;
    const auto id = fixture.create_account("anna@example.org");
    auto browser = fixture.new_browser();
    REQUIRE(browser.sign_in("anna@example.org", "123456789").status == 303);
    REQUIRE(fixture.link("stepik", browser, "902").status == 303);
    CHECK(browser.get("/dashboard").contains("I use a different Stepik account"));
    CHECK(browser.get("/profile/identities")
            .contains("This Stepik account is not enrolled in any of our courses."));
    const fields replaced{{"csrf", browser.csrf()}, {"replace", "on"}};
    const auto done = fixture.complete_callback(
        "stepik", browser.post("/profile/identities/stepik/link", replaced), browser, "900");
    CHECK(done.header("Location") == "/profile/identities");
    CHECK(fixture.gateway.query_value("select stepik_user_id from accounts.users") == "900");
    CHECK(fixture.gateway.last_event("account_linked").at("/data/stepik_user_id") == "900");
    CHECK_FALSE(browser.get("/profile/identities").contains("not enrolled in any"));
    // An unverified ID on another account moves to the user who verifies it.
    auto other = fixture.new_browser();
    fixture.gateway.call("POST", "/v1/users",
        R"({"email": "boris@example.org", "boom_code": "223456789", "stepik_user_id": 903})");
    const auto again = fixture.complete_callback(
        "stepik", browser.post("/profile/identities/stepik/link", replaced), browser, "903");
    CHECK(again.status == 303);
    CHECK(fixture.gateway.query_value("select id from accounts.users where stepik_user_id = 903") == id);
}

TEST_CASE("a sign-in stores the Stepik tokens encrypted, for as long as the account is linked", "[free]")
{
    stepik_sign_in_fixture fixture;
    auto browser = fixture.new_browser();
    fixture.gateway.sql(
        "insert into fixture.v_course_health (course_id) select course_id from catalog.courses;"
        " update fixture.v_course_health set last_good_sweep_at = now()");
    fixture.sign_in("stepik", browser, "900");
    CHECK(fixture.gateway.count_rows("accounts.stepik_connections") == 0); // every course has a gradebook
    fixture.gateway.sql(
        "insert into learning.courses (course_id, progress_source) values (5, 'student_tokens')");
    fixture.sign_in("stepik", browser, "900");
    const auto id = fixture.session_user_id(browser);
    REQUIRE(fixture.gateway.count_rows(
                "accounts.v_stepik_tokens where position('of-900' in access_token_ciphertext) = 0") == 1);

    SECTION("unlinking deletes them")
    {
        fixture.gateway.sql("update accounts.users set google_sub = 'g'");
        CHECK(browser.post("/profile/identities/stepik/unlink", {{"csrf", browser.csrf()}}).status == 303);
        CHECK(fixture.gateway.count_rows("accounts.stepik_connections") == 0);
    }
    SECTION("erasure deletes them")
    {
        CHECK(browser.post("/profile/delete", {{"csrf", browser.csrf()}}).status == 200);
        CHECK(fixture.gateway.count_rows("accounts.stepik_connections") == 0);
    }
    SECTION("a merge moves them with the link")
    {
        const auto other = fixture.create_account("vera@example.org");
        fixture.gateway.sql("update accounts.users set email_verified_at = now()");
        REQUIRE(fixture.gateway
                    .call("POST", "/v1/users/" + other + "/merge",
                        R"({"reason": "x", "dry_run": false, "from": "900"})")
                    .status == 200);
        CHECK(fixture.gateway.query_value("select user_id from accounts.v_stepik_tokens") == other);
    }
    SECTION("those of a person without an account are not published")
    {
        auto outsider = fixture.new_browser();
        fixture.sign_in("stepik", outsider, "902");
        CHECK(fixture.gateway.query_value("select array_agg(stepik_user_id) from accounts.v_stepik_tokens") ==
              "{900}");
    }
}

TEST_CASE("a student whose token was lost is asked to connect, and is then read at once", "[free]")
{
    stepik_sign_in_fixture fixture;
    fixture.gateway.sql(
        "insert into learning.courses (course_id, progress_source) values (5, 'student_tokens')");
    auto browser = fixture.new_browser();
    fixture.sign_in("stepik", browser, "900");
    CHECK(browser.get("/connect/stepik?next=/profile").header("Location") == "/profile");

    fixture.gateway.sql(
        "insert into learning.student_tokens (stepik_user_id, connection_id, connected_at, lost_at) "
        "select stepik_user_id, connection_id, now(), now() from accounts.stepik_connections");
    CHECK(browser.get("/connect/stepik").contains("href=\"/login/stepik"));
    fixture.stubs.enrolled_in[900] = {5};
    fixture.sign_in("stepik", browser, "900");
    CHECK(browser.get("/connect/stepik").status == 303);
    CHECK(fixture.gateway.last_event("sync_requested").at("/data/stepik_user_id") == "900");
}
