// Signing in by email and code.
#include "browser.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/testkit/captured_log.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

const std::string wrong_code_text = "Incorrect email or access code";

// The page without its variable parts: the entered values and the CSRF token.
std::string normalize_page(const page_response& page, const std::string& email)
{
    auto out = page.text;
    for (const auto& gone : {email, page.hidden_field("csrf")})
        if (const auto at = out.find(gone); at != out.npos)
            out.erase(at, gone.size());
    return out;
}

} // namespace

TEST_CASE("a correct email and access code sign in and redirect to the requested page")
{
    running_gateway gateway;
    const auto id = gateway.add_user_with_code("anna@example.org", "123456789");
    test_browser browser(gateway);
    const auto anonymous = browser.get("/dashboard?course=5");
    CHECK(anonymous.status == 302);
    CHECK(anonymous.header("Location") == "/login?next=%2Fdashboard%3Fcourse%3D5");
    CHECK(anonymous.header("Cache-Control") == "no-store");

    const auto done = browser.sign_in(" Anna@Example.org ", "123-456 789", "/dashboard?course=5");
    CHECK(done.status == 303);
    CHECK(done.header("Location") == "/profile/sign-in-methods?next=%2Fdashboard%3Fcourse%3D5");
    CHECK(browser.get(done.header("Location")).contains("href=\"/dashboard?course=5\""));
    CHECK(done.header("Cache-Control") == "no-store");
    CHECK(browser.is_signed_in());
    CHECK(browser.get("/login").header("Location") == "/dashboard");

    const auto row = gateway.last_audit();
    CHECK(row.at("/action") == "session.start");
    CHECK(row.at("/actor") == "user/" + id);
    CHECK(row.at("/target") == "user/" + id);
    CHECK(row.at("/after/signed_in_by") == "code");
    CHECK(row.at("/address") == "127.0.0.1");
}

TEST_CASE("the session cookie is HttpOnly, host-only, Secure and SameSite")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    test_browser browser(gateway);
    const auto page = browser.get("/login");
    REQUIRE(page.cookies().size() == 1);
    CHECK(page.cookies()[0] == "__Host-login=" + browser.cookies["__Host-login"] +
                                   "; Path=/; Max-Age=86400; HttpOnly; Secure; SameSite=Lax");
    const auto done = browser.sign_in("anna@example.org", "123456789");
    REQUIRE(done.cookies().size() == 4);
    CHECK(done.cookies()[0] ==
          "__Host-session=" + browser.token() + "; Path=/; Max-Age=2592000; HttpOnly; Secure; SameSite=Lax");
    CHECK(done.cookies()[1] == "__Host-login=; Path=/; Max-Age=0; HttpOnly; Secure; SameSite=Lax");
    CHECK(browser.token().size() == 64);
}

TEST_CASE("a wrong code and an unknown, codeless or invalid email get the same response")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    gateway.add_user_with_code("boris@example.org", "223456789");
    gateway.add_user_with_code("vera@example.org", "323456789");
    gateway.sql("update accounts.users set initial_code_hmac = null where email like 'vera%'");
    test_browser browser(gateway);
    const auto wrong = browser.sign_in("anna@example.org", "987654321");
    CHECK(wrong.status == 422);
    CHECK(wrong.contains(wrong_code_text));
    CHECK_FALSE(wrong.headers.has("Set-Cookie"));
    const std::vector<std::pair<std::string, std::string>> others{
        {"nobody@example.org", "123456789"}, // unknown
        {"vera@example.org", "323456789"},   // has no code
        {"anna@example.org", "223456789"},   // somebody else's code
        {"no address", "123456789"}, {"", "123456789"}};
    for (const auto& [email, code] : others) {
        INFO(email << " " << code);
        const auto same = browser.sign_in(email, code);
        CHECK(same.status == 422);
        CHECK(normalize_page(same, email) == normalize_page(wrong, "anna@example.org"));
    }
    CHECK(browser.token().empty());
    CHECK(gateway.count_rows("accounts.sessions") == 0);
    CHECK(gateway.count_rows("accounts.sign_in_failures") == 6);
    CHECK(gateway.count_rows("accounts.audit_log where action like 'session%'") == 0);
}

TEST_CASE("a pasted code is normalized, and a malformed one does not count as a guess")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "555000222");
    for (const auto* copied :
        {"555\u00A0000\u00A0222", "555\u2013000\u2013222", "555 000-222\u200B", " 555000222\t"})
    {
        INFO(copied);
        test_browser browser(gateway);
        CHECK(browser.sign_in("anna@example.org", copied).status == 303);
    }
    test_browser browser(gateway);
    for (const auto* none : {"x", "", "5550002222"})
        CHECK(browser.sign_in("anna@example.org", none).contains("The code has 9 digits"));
    CHECK(gateway.count_rows("accounts.sign_in_failures") == 0);
    gateway.add_user_with_code("boris@example.org", "048796695");
    CHECK(browser.sign_in("boris@example.org", "48796695").status == 303); // a spreadsheet took the zero
}

TEST_CASE("the first browser sets the language and the time zone, until the person chooses")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    const auto settings = [&] {
        return gateway.query_value("select locale || ' ' || time_zone from accounts.users");
    };
    test_browser browser(gateway);
    browser.cookies["zone"] = "Europe/Moscow";
    REQUIRE(browser.sign_in("anna@example.org", "123456789").status == 303);
    CHECK(settings() == "en Europe/Moscow");
    test_browser abroad(gateway);
    abroad.cookies["zone"] = "Asia/Tokyo";
    REQUIRE(abroad.sign_in("anna@example.org", "123456789").status == 303);
    CHECK(settings() == "en Europe/Moscow");

    // An existing session picks up the time zone at its next hourly update, and when quiet hours are saved.
    gateway.sql("update accounts.users set time_zone = 'UTC', is_time_zone_known = false");
    browser.cookies["zone"] = "../../etc/passwd";
    REQUIRE(
        browser
            .post("/profile/notifications", {{"csrf", browser.csrf()}, {"quiet_from", ""}, {"quiet_to", ""}})
            .status == 303);
    CHECK(settings() == "en UTC");
    browser.cookies["zone"] = "Europe/Kiev";
    REQUIRE(browser
                .post("/profile/notifications", {{"csrf", browser.csrf()}, {"by_email", "on"},
                                                    {"quiet_from", "15:00"}, {"quiet_to", "17:00"}})
                .status == 303);
    CHECK(settings() == "en Europe/Kyiv"); // its name today
}

TEST_CASE("what was typed is shown again as text and not as markup")
{
    running_gateway gateway;
    test_browser browser(gateway);
    const auto page = browser.sign_in("\"><script>alert(1)</script>", "1", "/\"><script>");
    CHECK(page.status == 422);
    CHECK_FALSE(page.contains("<script>alert"));
    CHECK_FALSE(page.contains("\"><script>"));
}

TEST_CASE("a sign-in form that was not shown to this browser signs nobody in")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    test_browser browser(gateway);
    test_browser other(gateway);
    const auto csrf = browser.get("/login").hidden_field("csrf");
    const auto others = other.get("/login").hidden_field("csrf");
    const auto before = gateway.database_snapshot();
    const fields good{{"email", "anna@example.org"}, {"code", "123456789"}};
    const auto with_csrf = [&](const std::string& value) {
        auto out = good;
        out.emplace_back("csrf", value);
        return out;
    };
    for (const auto& form : {good, with_csrf(""), with_csrf(others), with_csrf(csrf + "0"),
             with_csrf(browser.cookies["__Host-login"])})
    {
        const auto refused = browser.post("/login", form);
        CHECK(refused.status == 403);
        CHECK(refused.contains("This page has expired"));
        CHECK(browser.token().empty());
    }
    test_browser no_cookies(gateway);
    const auto refused = no_cookies.post("/login", with_csrf(csrf));
    CHECK(refused.status == 403);
    CHECK(refused.contains("did not save our cookie"));
    CHECK(gateway.database_snapshot() == before);
    // A second tab does not spoil the first one's form.
    CHECK(browser.get("/login").hidden_field("csrf") == csrf);
    CHECK(browser.post("/login", with_csrf(csrf)).status == 303);
}

TEST_CASE("an invalid form body is rejected without a sign-in attempt")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    test_browser browser(gateway);
    const auto csrf = browser.get("/login").hidden_field("csrf");
    const auto before = gateway.database_snapshot();
    const auto good = "csrf=" + csrf + "&email=anna%40example.org&code=123456789";
    const header_list as_form{{"Content-Type", "application/x-www-form-urlencoded"}};
    for (const auto& body :
        {good + "&code=123456780", good + "&role=admin", good + "&next=%", good + "&next=%00",
            "csrf=" + csrf + "&email=anna%40example.org", std::string("{}"), std::string()})
    {
        CHECK(browser.send("POST", "/login", body, as_form).status == 403);
    }
    CHECK(browser.send("POST", "/login", good + "&next=" + std::string(20'000, 'a'), as_form).status == 413);
    CHECK(browser.send("POST", "/login", good, {{"Content-Type", "text/plain"}}).status == 403);
    CHECK(
        browser.send("POST", "/login", good, {{"Content-Type", "multipart/form-data; boundary=x"}}).status ==
        403);
    CHECK(gateway.database_snapshot() == before);
    CHECK(browser.send("POST", "/login", good, as_form).status == 303);
}

TEST_CASE("a sign-in never redirects to another site")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    for (const auto* next : {"//evil.org", "/\\evil.org", "https://evil.org/", "/\t/evil.org",
             "javascript:alert(1)", "/a\r\nSet-Cookie: x=y"})
    {
        INFO(next);
        test_browser browser(gateway);
        const auto page = browser.get("/login?next=" + base::percent_encode(next));
        CHECK_FALSE(page.contains("evil.org"));
        const auto done =
            browser.post("/login", {{"csrf", page.hidden_field("csrf")}, {"email", "anna@example.org"},
                                       {"code", "123456789"}, {"next", next}});
        CHECK(done.status == 303);
        CHECK(done.header("Location") == "/profile/sign-in-methods?next=%2Fdashboard");
        CHECK_FALSE(done.headers.has("x"));
        // Signed in already: the page itself leads on.
        CHECK(browser.get("/login?next=" + base::percent_encode(next)).header("Location") == "/dashboard");
    }
}

TEST_CASE("no session token, code or CSRF secret is in the database or the log")
{
    const testkit::captured_log log(log::level::trace);
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    const second_gateway logging(gateway); // with an access log
    test_browser browser(gateway, logging.port());
    browser.sign_in("anna@example.org", "987654321");
    const auto login_cookie_value = browser.cookies["__Host-login"];
    browser.sign_in("anna@example.org", "123456789");
    const auto csrf = browser.csrf();
    browser.post("/profile/sessions/end", {{"csrf", "wrong"}, {"session", "x"}});
    const auto kept = gateway.database_snapshot();
    CHECK(log.has("/profile/sessions/end"));
    const std::vector<std::string> secrets{
        browser.token(), login_cookie_value, csrf, "987654321", "123456789"};
    for (const auto& secret : secrets) {
        REQUIRE(secret.size() >= 9);
        CHECK(!kept.contains(secret));
        CHECK_FALSE(log.has(secret));
    }
    CHECK(gateway.query_value("select encode(token_hash, 'hex') from accounts.sessions") ==
          base::to_hex(base::sha256(browser.token())));
    // A hash stolen from the database does not work as a token.
    test_browser thief(gateway);
    thief.cookies["__Host-session"] = base::to_hex(base::sha256(browser.token()));
    CHECK_FALSE(thief.is_signed_in());
}
