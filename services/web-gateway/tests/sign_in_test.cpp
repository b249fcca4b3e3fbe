#include "domain/people/given_role.hpp"
#include "domain/refused.hpp"
#include "domain/sign_in/session.hpp"
#include "domain/sign_in/sign_in.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace std::chrono_literals;

namespace {

const base::time_point noon = *base::parse_iso8601("2026-01-02T12:00:00Z");

// "invalid_value next"
template <class F>
std::string refusal_of(F f)
{
    try {
        f();
    }
    catch (const refused& no) {
        CHECK_FALSE(no.message().empty());
        CHECK(no.message().find("hush") == std::string::npos);
        return no.slug() + " " + no.field();
    }
    return "(accepted)";
}

} // namespace

TEST_CASE(
    "a try is allowed until the limit of its account is reached; a wait is whole seconds, and never none")
{
    failures f;
    f.of_account = 9;
    f.account_blocked_by = noon;
    CHECK_FALSE(must_wait(f, noon));
    f.of_account = 10;
    CHECK(must_wait(f, noon + 10min) == 50min);
    CHECK(must_wait(f, noon + 10min + 1us) == 50min);
    CHECK(must_wait(f, noon + 2h) == 1s);
}

TEST_CASE("a session's use is written down at most once an hour")
{
    CHECK_FALSE(is_worth_noting(noon, noon));
    CHECK_FALSE(is_worth_noting(noon, noon + 1h - 1us));
    CHECK(is_worth_noting(noon, noon + 1h));
    CHECK_FALSE(is_worth_noting(noon, noon - 5min)); // another machine's clock
}

TEST_CASE("a token is 64 hexadecimal digits and nothing else")
{
    CHECK(is_token(std::string(64, 'a')));
    CHECK_FALSE(is_token(""));
    CHECK_FALSE(is_token(std::string(63, 'a')));
    CHECK_FALSE(is_token(std::string(65, 'a')));
    CHECK_FALSE(is_token(std::string(64, 'A')));
    CHECK_FALSE(is_token(std::string(63, 'a') + "'"));
}

TEST_CASE("a sign-in leads to a path of this site")
{
    for (const auto* next : {"/", "/dashboard", "/lessons/5?part=2&x=%D0%9F#top", "/a/../b",
             "/lessons/5?u=http://x.org/", "/login?next=%2Fa"})
        CHECK(safe_next(next) == next);
}

TEST_CASE("a sign-in never leads to another site")
{
    const auto next = GENERATE(as<std::string>{}, "", "dashboard", "//evil.org", "///evil.org", "/\\evil.org",
        "\\\\evil.org", "/a\\b", "/a//evil.org", "https://evil.org", "https:/evil.org", "javascript:alert(1)",
        "data:text/html,x", "/\t/evil.org", "/\n/evil.org", "\t//evil.org", " /dashboard", "/a b", "/a\x7F",
        "/caf\xC3\xA9", "?next=/", "#/", "@evil.org", std::string("/a\0b", 4), "/" + std::string(1000, 'a'));
    CHECK(safe_next(next) == "/dashboard");
}

TEST_CASE("a cookie is found among others")
{
    CHECK(cookie_of("__Host-session=abc", session_cookie) == "abc");
    CHECK(cookie_of("lang=ru; __Host-session=abc; x=y", session_cookie) == "abc");
    CHECK(cookie_of(" __Host-session = abc ;", session_cookie) == "abc");
    CHECK(cookie_of("__Host-session=a=b", session_cookie) == "a=b");
    CHECK(cookie_of("__Host-session=", session_cookie) == "");
    for (const auto* header : {"", ";", "__Host-session", "session=abc", "x__Host-session=abc",
             "__host-session=abc", "lang=__Host-session=abc", "__Host-session=abc; __Host-session=abd"})
    {
        INFO(header);
        CHECK_FALSE(cookie_of(header, session_cookie));
    }
}

TEST_CASE("cookies are for HTTP, this host, https and no other site's forms")
{
    CHECK(set_cookie(session_cookie, "abc", session_lasts) ==
          "__Host-session=abc; Path=/; Max-Age=2592000; HttpOnly; Secure; SameSite=Lax");
    CHECK(
        clear_cookie(session_cookie) == "__Host-session=; Path=/; Max-Age=0; HttpOnly; Secure; SameSite=Lax");
}

TEST_CASE("a browser's name is cut and can't break a line")
{
    CHECK(shortened_user_agent("Mozilla/5.0 (X11)") == "Mozilla/5.0 (X11)");
    CHECK(shortened_user_agent("a\r\nb\x01\xFFz") == "a??b??z");
    CHECK(shortened_user_agent(std::string(5000, 'x')).size() == 200);
    CHECK(name_of_browser("Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0") ==
          "Firefox, Linux");
    CHECK(
        name_of_browser("Mozilla/5.0 (Linux; Android 14) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/131.0 "
                        "Mobile Safari/537.36") == "Chrome, Android");
    CHECK(name_of_browser("curl/8.5.0") == "curl/8.5.0");
}

TEST_CASE("a role is one of four, and an author's has a course")
{
    CHECK(checked_role("admin", {}).role == "admin");
    CHECK(checked_role("author", 5).course_id == 5);
    CHECK(refusal_of([] { checked_role("author", {}); }) == "missing_field course_id");
    CHECK(refusal_of([] { checked_role("author", 0); }) == "invalid_value course_id");
    CHECK(refusal_of([] { checked_role("admin", 5); }) == "invalid_value course_id");
    for (const auto* name : {"student", "", "Admin", "root"})
        CHECK(refusal_of([&] { checked_role(name, {}); }) == "invalid_value role");
}
