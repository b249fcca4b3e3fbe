#include "coursegate/testkit/noon.hpp"
#include "domain/errors.hpp"
#include "domain/people/role_assignment.hpp"
#include "domain/sign_in/account_lockout.hpp"
#include "domain/sign_in/session.hpp"
#include "domain/sign_in/sign_in_host.hpp"

#include <catch2/catch.hpp>

using coursegate::testkit::noon;

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace std::chrono_literals;

namespace {

// "invalid_value next"
template <class F>
std::string thrown_error(F action)
{
    try {
        action();
    }
    catch (const request_error& error) {
        CHECK_FALSE(error.message().empty());
        CHECK(!error.message().contains("hush"));
        return error.slug() + " " + error.field();
    }
    return "(accepted)";
}

} // namespace

TEST_CASE("attempts are allowed up to the account limit; the wait is whole seconds and never zero")
{
    recent_failures failures;
    failures.of_account = 9;
    failures.account_blocked_by = noon;
    CHECK_FALSE(lockout_remaining(failures, noon));
    failures.of_account = 10;
    CHECK(lockout_remaining(failures, noon + 10min) == 50min);
    CHECK(lockout_remaining(failures, noon + 10min + 1us) == 50min);
    CHECK(lockout_remaining(failures, noon + 2h) == 1s);
}

TEST_CASE("a session's use is recorded at most once an hour")
{
    CHECK_FALSE(should_touch_session(noon, noon));
    CHECK_FALSE(should_touch_session(noon, noon + 1h - 1us));
    CHECK(should_touch_session(noon, noon + 1h));
    CHECK_FALSE(should_touch_session(noon, noon - 5min)); // another machine's clock
}

TEST_CASE("a token is 64 hexadecimal digits and nothing else")
{
    CHECK(is_well_formed_token(std::string(64, 'a')));
    CHECK_FALSE(is_well_formed_token(""));
    CHECK_FALSE(is_well_formed_token(std::string(63, 'a')));
    CHECK_FALSE(is_well_formed_token(std::string(65, 'a')));
    CHECK_FALSE(is_well_formed_token(std::string(64, 'A')));
    CHECK_FALSE(is_well_formed_token(std::string(63, 'a') + "'"));
}

TEST_CASE("a sign-in redirects to a path of this site")
{
    for (const auto* next : {"/", "/dashboard", "/lessons/5?part=2&x=%D0%9F#top", "/a/../b",
             "/lessons/5?u=http://x.org/", "/login?next=%2Fa"})
        CHECK(safe_redirect_path(next) == next);
}

TEST_CASE("a sign-in never redirects to another site")
{
    const auto next = GENERATE(as<std::string>{}, "", "dashboard", "//evil.org", "///evil.org", "/\\evil.org",
        "\\\\evil.org", "/a\\b", "/a//evil.org", "https://evil.org", "https:/evil.org", "javascript:alert(1)",
        "data:text/html,x", "/\t/evil.org", "/\n/evil.org", "\t//evil.org", " /dashboard", "/a b", "/a\x7F",
        "/caf\xC3\xA9", "?next=/", "#/", "@evil.org", std::string("/a\0b", 4), "/" + std::string(1000, 'a'));
    CHECK(safe_redirect_path(next) == "/dashboard");
}

TEST_CASE("a cookie is found among others")
{
    CHECK(find_cookie("__Host-session=abc", session_cookie) == "abc");
    CHECK(find_cookie("lang=ru; __Host-session=abc; x=y", session_cookie) == "abc");
    CHECK(find_cookie(" __Host-session = abc ;", session_cookie) == "abc");
    CHECK(find_cookie("__Host-session=a=b", session_cookie) == "a=b");
    CHECK(find_cookie("__Host-session=", session_cookie) == "");
    for (const auto* header : {"", ";", "__Host-session", "session=abc", "x__Host-session=abc",
             "__host-session=abc", "lang=__Host-session=abc", "__Host-session=abc; __Host-session=abd"})
    {
        INFO(header);
        CHECK_FALSE(find_cookie(header, session_cookie));
    }
}

TEST_CASE("cookies are HttpOnly, host-only, Secure and SameSite")
{
    CHECK(format_set_cookie(session_cookie, "abc", session_ttl) ==
          "__Host-session=abc; Path=/; Max-Age=2592000; HttpOnly; Secure; SameSite=Lax");
    CHECK(format_expired_cookie(session_cookie) ==
          "__Host-session=; Path=/; Max-Age=0; HttpOnly; Secure; SameSite=Lax");
}

TEST_CASE("a user agent is truncated and cannot contain line breaks")
{
    CHECK(truncate_user_agent("Mozilla/5.0 (X11)") == "Mozilla/5.0 (X11)");
    CHECK(truncate_user_agent("a\r\nb\x01\xFFz") == "a??b??z");
    CHECK(truncate_user_agent(std::string(5000, 'x')).size() == 200);
    CHECK(browser_display_name("Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0") ==
          "Firefox, Linux");
    CHECK(browser_display_name(
              "Mozilla/5.0 (Linux; Android 14) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/131.0 "
              "Mobile Safari/537.36") == "Chrome, Android");
    CHECK(browser_display_name("curl/8.5.0") == "curl/8.5.0");
}

TEST_CASE("a role is one of four, and an author's has a course")
{
    CHECK(parse_role_assignment("admin", {}).role == "admin");
    CHECK(parse_role_assignment("author", 5).course_id == 5);
    CHECK(thrown_error([] { parse_role_assignment("author", {}); }) == "missing_field course_id");
    CHECK(thrown_error([] { parse_role_assignment("author", 0); }) == "invalid_value course_id");
    CHECK(thrown_error([] { parse_role_assignment("admin", 5); }) == "invalid_value course_id");
    for (const auto* name : {"student", "", "Admin", "root"})
        CHECK(thrown_error([&] { parse_role_assignment(name, {}); }) == "invalid_value role");
}

TEST_CASE("a sign-in on another host moves to the site's host, at most once")
{
    using enum sign_in_start;
    const std::string site = "https://school.example";
    const auto [start, host, moves] = GENERATE(table<sign_in_start, std::string, bool>({
        {form, "www.school.example", true},
        {provider, "www.school.example", true},
        {provider, "School.Example:8443", false},
        {form, "127.0.0.1:8080", false}, // as a default nginx sends it
        {provider, "127.0.0.1:8080", true},
        {form, "", false},
        {provider, "", true},
    }));
    CAPTURE(host);
    const auto url = sign_in_redirect_url(site, {start, "/login?next=%2Fgo%2F5", host});
    CHECK(url.value_or("") == (moves ? site + "/login?redirected=1&next=%2Fgo%2F5" : ""));
    CHECK_FALSE(sign_in_redirect_url(site, {start, "/login?redirected=1&next=%2Fgo%2F5", host}));
    CHECK_FALSE(sign_in_redirect_url(site, {start, "/login", host, "school.example"}));
    CHECK_FALSE(sign_in_redirect_url("", {start, "/login", host}));
}
