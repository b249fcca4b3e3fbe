// Brute-force protection for access codes, and who gets locked out.
#include "browser.hpp"

#include "handlers/middleware/user_concurrency_limits.hpp"
#include "purge.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

TEST_CASE("after 10 failures an account takes no code for the rest of the hour, not even the right one")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    gateway.add_user_with_code("boris@example.org", "223456789");
    test_browser browser(gateway);
    for (int i = 0; i < 10; ++i)
        CHECK(browser.sign_in("anna@example.org", "00000000" + std::to_string(i)).status == 422);
    const auto before = gateway.database_snapshot();
    const auto blocked = browser.sign_in("ANNA@example.org ", "123456789");
    CHECK(blocked.status == 429);
    CHECK(blocked.contains("Too many attempts"));
    const auto wait = std::stoi(blocked.header("Retry-After"));
    CHECK(wait > 3500);
    CHECK(wait <= 3600);
    // A try that was not allowed is no failure: the wait does not grow.
    CHECK(gateway.database_snapshot() == before);
    CHECK(browser.token().empty());

    SECTION("another user at the same IP address can still sign in")
    {
        CHECK(browser.sign_in("boris@example.org", "223456789").status == 303);
    }
    SECTION("when the oldest failure is an hour old there is one more try")
    {
        gateway.sql("update accounts.sign_in_failures set at = at - interval '59 minutes'"
                    " where failure_id = (select min(failure_id) from accounts.sign_in_failures)");
        const auto soon = browser.sign_in("anna@example.org", "123456789");
        CHECK(soon.status == 429);
        CHECK(std::stoi(soon.header("Retry-After")) <= 60);
        gateway.sql("update accounts.sign_in_failures set at = at - interval '1 minute'"
                    " where failure_id = (select min(failure_id) from accounts.sign_in_failures)");
        CHECK(browser.sign_in("anna@example.org", "000000000").status == 422);
        CHECK(browser.sign_in("anna@example.org", "123456789").status == 429);
    }
    SECTION("an unknown email address is limited in the same way")
    {
        for (int i = 0; i < 10; ++i)
            CHECK(browser.sign_in("nobody@example.org", "123456789").status == 422);
        CHECK(browser.sign_in("nobody@example.org", "123456789").status == 429);
    }
}

TEST_CASE("many failures from one IP address do not lock out other users there")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    test_browser browser(gateway);
    for (int i = 0; i < 60; ++i)
        CHECK(browser.sign_in("student" + std::to_string(i) + "@example.org", "123456789").status == 422);
    CHECK(browser.sign_in("anna@example.org", "123456789").status == 303);
}

TEST_CASE("guesses by others do not lock out a browser that has signed in before")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    gateway.add_user_with_code("boris@example.org", "223456789");
    test_browser hers(gateway);
    REQUIRE(hers.sign_in("anna@example.org", "123456789").status == 303);
    REQUIRE(hers.post("/logout", {{"csrf", hers.csrf()}}).status == 303);
    test_browser others(gateway);
    REQUIRE(others.sign_in("boris@example.org", "223456789").status == 303);
    REQUIRE(others.post("/logout", {{"csrf", others.csrf()}}).status == 303);
    for (int i = 0; i < 10; ++i)
        CHECK(others.sign_in("anna@example.org", "000000000").status == 422);
    CHECK(others.sign_in("anna@example.org", "123456789").status == 429); // known for another account
    CHECK(hers.sign_in("anna@example.org", "000000000").status == 422);
    CHECK(hers.sign_in("anna@example.org", "123456789").status == 303);
    // It has ten guesses of its own, and no more.
    REQUIRE(hers.post("/logout", {{"csrf", hers.csrf()}}).status == 303);
    const auto known = hers.cookies.at("__Host-known");
    for (int i = 0; i < 10; ++i) {
        hers.cookies["__Host-known"] = known;
        hers.sign_in("anna@example.org", "000000000");
    }
    CHECK(hers.sign_in("anna@example.org", "123456789").status == 429);
}

TEST_CASE("behind a proxy, limits use the client IP address, and an IPv6 network counts as one")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    http::server_settings trusting;
    trusting.trusted_proxies = {"127.0.0.1"};
    second_gateway behind_proxy(gateway, {}, trusting);
    test_browser browser(gateway, behind_proxy.port());
    const auto csrf = browser.get("/login").hidden_field("csrf");
    const auto attempt = [&](const std::string& from, const std::string& email) {
        test_browser browser_copy(browser);
        return browser_copy
            .post("/login", {{"csrf", csrf}, {"email", email}, {"code", "123456789"}},
                {{"X-Forwarded-For", from}})
            .status;
    };
    for (int i = 0; i < 55; ++i)
        CHECK(attempt("2001:db8:0:7::" + std::to_string(i), "nobody" + std::to_string(i) + "@example.org") ==
              422);
    auto& throttle = behind_proxy.wiring().user_limits.throttle;
    const auto wait_at = [&](const std::string& network) {
        const std::vector<sign_in_throttle::network> from{{network}};
        throttle.reserve_slot(from, "fresh", sign_in_throttle::clock::now());
        return throttle.reserve_slot(from, "fresh", sign_in_throttle::clock::now()).count();
    };
    CHECK(wait_at("20010db800000007/64") > 0);
    CHECK(wait_at("20010db800000008/64") == 0);
    CHECK(attempt("2001:db8:0:7:ffff::1", "anna@example.org") == 303);
    CHECK(gateway.last_audit().at("/address") == "2001:db8:0:7:ffff::1");
}

TEST_CASE("failures are stored anonymously and purged after an hour; expired sessions are purged too")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    test_browser browser(gateway);
    browser.sign_in("secret.address@example.org", "123456789");
    browser.sign_in("anna@example.org", "123456789");
    const auto kept =
        gateway.query_value("select string_agg(f::text, ' ') || string_agg(encode(account_hmac, 'escape') ||"
                            " encode(address_hmac, 'escape'), ' ') from accounts.sign_in_failures f");
    CHECK(!kept.contains("secret"));
    CHECK(!kept.contains("127.0.0.1"));

    gateway.run([&]() -> async::task<void> { co_await purge_expired_rows(gateway.db()); });
    CHECK(gateway.count_rows("accounts.sign_in_failures") == 1);
    CHECK(gateway.count_rows("accounts.sessions") == 1);
    gateway.sql("update accounts.sign_in_failures set at = at - interval '61 minutes';"
                "update accounts.sessions set expires_at = now() - interval '1 second'");
    CHECK_FALSE(browser.is_signed_in());
    gateway.run([&]() -> async::task<void> { co_await purge_expired_rows(gateway.db()); });
    CHECK(gateway.count_rows("accounts.sign_in_failures") == 0);
    CHECK(gateway.count_rows("accounts.sessions") == 0);
}

TEST_CASE("many guesses at the same moment count one by one")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    test_browser browser(gateway);
    const auto csrf = browser.get("/login").hidden_field("csrf");
    const auto statuses = browser.post_concurrently(
        "/login", {{"csrf", csrf}, {"email", "anna@example.org"}, {"code", "000000000"}}, 20);
    CHECK(std::count(statuses.begin(), statuses.end(), 422) == 10);
    CHECK(std::count(statuses.begin(), statuses.end(), 429) == 10);
    CHECK(gateway.count_rows("accounts.sign_in_failures") == 10);
}
