// Access codes: they allow the first sign-in, and knowing other people's codes reveals nothing more.
#include "fake_identity_providers.hpp"

#include "storage/accounts/access_codes.hpp"
#include "storage/accounts/unverified_stepik_ids.hpp"

#include "coursegate/base/encoding.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

const std::string wrong_access_code_text = "Incorrect email or access code.";
const std::string code_insufficient_text =
    "not enough for accounts with a staff role or courses from several authors";

// All sign-in methods are on. Clara is the author of course 5, Felix of course 6.
struct access_codes_fixture : site_with_providers
{
    std::string clara = add_account("clara@example.net", "333333333");
    std::string felix = add_account("felix@example.net", "666666666");

    access_codes_fixture()
    {
        for (const auto& [author, course] : std::map<std::string, int>{{clara, 5}, {felix, 6}}) {
            gateway.add_course(course);
            REQUIRE(gateway
                        .call("PUT", "/v1/users/" + author + "/roles",
                            R"({"role": "author", "course_id": )" + std::to_string(course) + "}")
                        .status == 200);
        }
    }

    void enrol(int number, int course)
    {
        gateway.sql(
            "insert into fixture.v_enrollments (course_id, stepik_user_id, first_seen_at, in_first_sweep) values (" +
            std::to_string(course) + ", " + std::to_string(number) + ", now(), false)");
        gateway.run([this]() -> async::task<void> { // as student_enrolled does
            co_await gateway.db().transact([](db::transaction& tx) { activate_pending_stepik_ids(tx); });
        });
    }

    // By an author on the site; the code that is shown.
    std::string create_student(test_browser& author, const std::string& email, const std::string& stepik = {})
    {
        const auto page = author.post(
            "/admin/students", {{"csrf", author.csrf()}, {"nonce", base::to_string(base::new_uuid())},
                                   {"email", email}, {"first_name", ""}, {"last_name", ""},
                                   {"stepik_user_id", stepik}, {"boom_code", ""}, {"locale", "en"}});
        const auto at = page.text.find("class=\"code\">");
        INFO(page.text);
        REQUIRE(at != std::string::npos);
        return page.text.substr(at + 13, 9);
    }

    std::string next_email()
    {
        const auto due = gateway.take_email();
        REQUIRE(due);
        return due->kind + " " + due->token;
    }
};

// Gives the account an access code that expires, and the other sign-in methods in `columns`.
void set_access_code(
    running_gateway& gateway, const std::string& id, const std::string& code, const std::string& columns)
{
    const auto hmac = access_code_hmac(gateway.keys(), base::parse_uuid(id).value(), base::secret(code));
    gateway.sql("update accounts.users set initial_code_hmac = '\\x" + base::to_hex(hmac) +
                "', initial_code_expires_at = now() + interval '180 days'" + columns + " where id = '" + id +
                "'");
}

// Bypasses the helper, which falls back to a link when the code alone is not enough.
page_response sign_in_by_code(test_browser& browser, const std::string& code)
{
    const auto page = browser.get("/login");
    return browser.post(
        "/login", {{"csrf", page.hidden_field("csrf")}, {"email", "anna@example.org"}, {"code", code}});
}

page_response sign_in_by_code(access_codes_fixture& fixture, const std::string& code)
{
    auto browser = fixture.new_browser();
    return sign_in_by_code(browser, code);
}

} // namespace

TEST_CASE("an access code works until its owner adds another sign-in method, which the next page offers")
{
    access_codes_fixture fixture;
    const auto code =
        fixture.gateway.call("POST", "/v1/users", R"({"email": "anna@example.org", "locale": "en"})")
            .at("/boom_code");
    auto browser = fixture.new_browser();
    const auto signed_in = browser.sign_in("anna@example.org", code, "/dashboard?course=5");
    CHECK(signed_in.header("Location") == "/profile/sign-in-methods?next=%2Fdashboard%3Fcourse%3D5");
    const auto page = browser.get(signed_in.header("Location"));
    for (const auto* offered : {"/profile/identities/stepik/link", "/profile/identities/google/link",
             "/profile/identities/telegram/link", "/profile/password", "href=\"/dashboard?course=5\""})
        CHECK(page.contains(offered));
    auto phone = fixture.new_browser();
    CHECK(phone.sign_in("anna@example.org", code).status == 303); // using the code does not invalidate it

    fixture.stubs.people["anna"] = {{"sub", "g-anna"}};
    REQUIRE(fixture.link("google", browser, "anna").status == 303);
    CHECK(browser.get("/profile/sign-in-methods?next=%2Fme").header("Location") == "/me");
    auto late = fixture.new_browser();
    const auto ended = late.sign_in("anna@example.org", code);
    CHECK(ended.status == 422);
    CHECK(ended.contains(wrong_access_code_text)); // nothing tells that it was right
    CHECK(late.token().empty());
}

TEST_CASE("two users can have the same access code, and a code known to others expires")
{
    access_codes_fixture fixture;
    auto clara = fixture.new_browser();
    REQUIRE(clara.sign_in_by_link("clara@example.net").status == 303);
    const auto created = fixture.create_student(clara, "nina@example.org");
    fixture.add_account("anna@example.org", "123456789");
    fixture.add_account("boris@example.org", "123456789");
    CHECK(fixture.new_browser().sign_in("nina@example.org", created).status == 303);
    CHECK(fixture.new_browser().sign_in("anna@example.org", "123456789").status == 303);
    CHECK(fixture.new_browser().sign_in("boris@example.org", "123456789").status == 303);
    fixture.gateway.sql(
        "update accounts.users set initial_code_expires_at = now() where email = 'anna@example.org'");
    CHECK(fixture.new_browser()
            .sign_in("anna@example.org", "123456789")
            .contains(wrong_access_code_text)); // known to others, and expired
}

TEST_CASE("a code alone cannot sign in to an account with a role or with courses of several authors")
{
    access_codes_fixture fixture;
    const auto anna = fixture.add_account("anna@example.org", "123456789");
    const bool has_role = GENERATE(true, false);
    if (has_role)
        REQUIRE(
            fixture.gateway.call("PUT", "/v1/users/" + anna + "/roles", R"({"role": "support"})").status ==
            200);
    else {
        fixture.gateway.sql("update accounts.users set stepik_user_id = 900 where id = '" + anna + "'");
        fixture.enrol(900, 5);
        CHECK(sign_in_by_code(fixture, "123456789").status == 303);
        fixture.enrol(900, 6);
    }
    const auto alone = sign_in_by_code(fixture, "123456789");
    CHECK(alone.status == 422);
    CHECK(alone.contains(code_insufficient_text));
    CHECK(sign_in_by_code(fixture, "123456780").contains(wrong_access_code_text));

    SECTION("code plus emailed link signs in")
    {
        mail::settings nowhere;
        nowhere.url = base::secret("smtp://127.0.0.1:1");
        nowhere.from = "site@example.org";
        fixture.site.wiring().passwords.mail = nowhere;
        const auto half = sign_in_by_code(fixture, "123456789");
        CHECK(half.status == 200);
        CHECK(half.contains("open the link we just emailed you"));
        CHECK(fixture.gateway.count_rows("accounts.sessions where user_id = '" + anna +
                                         "' and signed_in_by = 'code'") == (has_role ? 0 : 1));
        const auto message = fixture.next_email();
        CHECK(message.starts_with("sign_in_link "));
        auto browser = fixture.new_browser();
        const auto page = browser.get("/login/link?token=" + message.substr(13));
        CHECK(browser
                  .post("/login/link",
                      {{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")}})
                  .status == 303);
    }
    SECTION("code plus Stepik verification signs in")
    {
        fixture.stubs.emails[900] = {"anna@example.org"};
        fixture.gateway.sql(
            "insert into accounts.audit_log (actor, action, target, request_id) values ('x', 'session.start', 'user/" +
            anna + "', 'x')"); // she has signed in before
        auto browser = fixture.new_browser();
        CHECK(fixture.sign_in("stepik", browser, "900").header("Location") == "/login");
        CHECK(sign_in_by_code(browser, "123456789").status == 303);
        CHECK(fixture.gateway.query_value(
                  "select stepik_verified_at is not null from accounts.users where id = '" + anna + "'") ==
              "t");
        CHECK(fixture.sign_in("stepik", browser, "900").header("Location") ==
              (has_role ? "/admin" : "/dashboard"));
    }
}

TEST_CASE("an access code works only for accounts without another verified sign-in method")
{
    access_codes_fixture fixture;
    const std::map<std::string, std::string> kinds{{"only-code", ""}, {"google", ", google_sub = 'g-1'"},
        {"stepik", ", stepik_user_id = 901, stepik_verified_at = now()"},
        {"stepik-noted", ", stepik_user_id = 902"},
        {"telegram", ", telegram_id = 71, telegram_verified_at = now()"},
        {"telegram-noted", ", telegram_id = 72"}, {"telegram-noted-used", ", telegram_id = 74"}};
    int number = 0;
    for (const auto& [kind, columns] : kinds) {
        const auto email = kind + "@example.org";
        const auto id = fixture.add_account(email, "12345678" + std::to_string(++number));
        set_access_code(fixture.gateway, id, "22345678" + std::to_string(number), columns);
    }
    number = 0;
    for (const auto& [kind, columns] : kinds) {
        INFO(kind);
        const auto done =
            fixture.new_browser().sign_in(kind + "@example.org", "22345678" + std::to_string(++number));
        const bool has_other = kind == "google" || kind == "stepik" || kind == "telegram";
        CHECK(done.status == (has_other ? 422 : 303));
        if (!has_other)
            CHECK(done.header("Location").starts_with("/profile/sign-in-methods"));
    }
    fixture.stubs.people["1"] = {{"sub", "g-1"}};
    for (const auto n : {71, 72, 74})
        fixture.stubs.people[std::to_string(n)] = {{"sub", "x"}, {"id", n}};
    auto browser = fixture.new_browser();
    CHECK(fixture.sign_in("google", browser, "1").status == 303);
    CHECK(fixture.sign_in("stepik", browser, "901").header("Location") == "/dashboard");
    CHECK(fixture.sign_in("telegram", browser, "71").status == 303);

    // A user with an unverified Telegram ID signs in by another method, confirms the link, and can then use Telegram.
    number = 5; // its index among the codes
    for (const auto* const noted : {"72", "74"}) {
        INFO(noted);
        auto phone = fixture.new_browser();
        const auto refusal = fixture.sign_in("telegram", phone, noted);
        CHECK(refusal.status == 403);
        CHECK(refusal.contains("/login?next=%2Flogin%2Fadd-method%3Fmethod%3Dtelegram"));
        const std::string email =
            number == 5 ? "telegram-noted@example.org" : "telegram-noted-used@example.org";
        REQUIRE(phone.sign_in(email, "22345678" + std::to_string(++number)).status == 303);
        CHECK(fixture.link("telegram", phone, noted).status == 303);
        auto again = fixture.new_browser();
        CHECK(fixture.sign_in("telegram", again, noted).status == 303);
    }

    // While Google sign-in is disabled, an account that has only Google keeps its code.
    fixture.providers.google.reset();
    CHECK(fixture.new_browser().sign_in("google@example.org", "223456781").status == 303);
    fixture.gateway.sql(
        "update accounts.users set initial_code_expires_at = initial_code_expires_at - interval '181 days'");
    CHECK(fixture.new_browser().sign_in("only-code@example.org", "223456782").status == 422);
}

TEST_CASE(
    "a Stepik ID entered by an author applies only to that author's courses until its owner verifies it")
{
    access_codes_fixture fixture;
    auto felix = fixture.new_browser();
    REQUIRE(felix.sign_in_by_link("felix@example.net").status == 303);
    fixture.site.wiring().urls.has_stepik_sign_in = false; // else the page shows no code
    // Nobody has enrolled with it yet.
    const auto code = fixture.create_student(felix, "vera@example.org", "900");
    fixture.site.wiring().urls.has_stepik_sign_in = true;
    const auto id =
        fixture.gateway.query_value("select id from accounts.users where email = 'vera@example.org'");
    fixture.enrol(900, 5); // Vera joins Clara's course
    fixture.gateway.sql(
        "insert into fixture.v_lesson_state values"
        " (5, 900, 501, true, 3, 3, '{}', now() - interval '90 s', now() - interval '60 s', now(), false)");
    auto thief = fixture.new_browser();
    REQUIRE(thief.sign_in("vera@example.org", code).status == 303);
    CHECK_FALSE(thief.get("/dashboard").contains("Hello"));
    CHECK(thief.get("/lessons/501?course=5").header("Location") == "/go/5/501");
    CHECK_FALSE(thief.get("/go/5/501").contains("Hello"));
    CHECK(thief.get("/go/5/501").status == 200);
    CHECK_FALSE(thief.get("/profile/export").contains("\"lesson_id\": 501"));
    auto clara = fixture.new_browser();
    REQUIRE(clara.sign_in_by_link("clara@example.net").status == 303);
    CHECK(clara.get("/admin/students/" + id).status == 404); // so Clara opens nothing for it manually
    fixture.enrol(900, 6);
    CHECK(thief.get("/dashboard").contains("Hello")); // of the course that is Felix's

    SECTION("an admin confirms the ID")
    {
        const auto text = fixture.gateway.call("PATCH", "/v1/users/" + id, R"({"stepik_user_id": 900})");
        CHECK(text.status == 200);
        CHECK(fixture.gateway.last_event("account_linked").at("/data/stepik_user_id") == "900");
        CHECK(fixture.gateway.count_rows("accounts.v_unverified_stepik_ids") == 0);
        CHECK_FALSE(thief.is_signed_in()); // Felix knows the code, and the account shows Clara's course now
        CHECK(fixture.new_browser().sign_in("vera@example.org", code).contains(code_insufficient_text));
    }
    SECTION("verifying the ID revokes earlier sign-in methods")
    {
        fixture.stubs.people["felix"] = {{"sub", "g-felix"}};
        REQUIRE(fixture.link("google", thief, "felix").status == 303);
        fixture.gateway.sql(
            "insert into accounts.api_keys (key_id, user_id, name, hint, key_hash, scopes) values (gen_random_uuid(), '" +
            id + "', 'x', 'cgk_', sha256('x'), '{me}')");
        fixture.stubs.emails[900] = {"vera@example.org"};
        auto vera = fixture.new_browser();
        CHECK(fixture.sign_in("stepik", vera, "900").header("Location") == "/login"); // the account is in use
        REQUIRE(vera.sign_in_by_link("vera@example.org").status == 303);              // by an email, say
        CHECK(vera.get("/lessons/501?course=5").status == 200);
        CHECK(thief.get("/dashboard").status == 302);
        CHECK(fixture.gateway.count_rows("accounts.api_keys") == 0);
        auto again = fixture.new_browser();
        CHECK(fixture.sign_in("google", again, "felix").status == 403);
    }
}
