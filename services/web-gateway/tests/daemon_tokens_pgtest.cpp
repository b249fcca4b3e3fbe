// A daemon's token does what its slice.json declares and nothing else: every token on every route.
#include "all_routes_fixture.hpp"

#include <algorithm>
#include <regex>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

std::string token_of_daemon(const std::string& service)
{
    return "test-token-of-" + service;
}

// Emil is an admin, has linked Telegram, has opened the bot's commands, and is the canary: if a token is rejected for
// this person, the reason is the route.
struct daemon_tokens_fixture : all_routes_fixture
{
    test_browser program{gateway, site.port()};
    std::string emil = add_member("emil@example.net", "555555555", R"({"role": "admin"})");

    daemon_tokens_fixture()
    {
        link_telegram(emil);
        site.wiring().canary_student = "Emil@example.net";
        site.wiring().urls.has_mini_app = true;
        site.wiring().daemons.clear();
        for (const auto& slice : slices::all())
            site.wiring().daemons.push_back({slice.service, base::secret(token_of_daemon(slice.service))});
    }

    page_response send_as(const std::string& bearer, const std::string& method, const std::string& path,
        const std::string& actor)
    {
        header_list headers{{"Authorization", "Bearer " + bearer}, {"Content-Type", "application/json"}};
        if (!actor.empty())
            headers.emplace_back("X-Actor", actor);
        program.cookies.clear();
        upstream.received.clear();
        // No route takes this body, so a declared call changes nothing either.
        return program.send(method, path, method == "GET" ? "" : R"({"no_such_field": 1})", headers);
    }
};

std::string path_for_pattern(const std::string& pattern)
{
    static const std::regex parameter(R"(\{[a-z_]+\})");
    return std::regex_replace(pattern, parameter, "5");
}

bool is_api_pattern(const std::string& pattern)
{
    if (pattern == "/api/bot/status") // public, as in the older system
        return false;
    return pattern.starts_with("/v1/") || pattern.starts_with("/api/");
}

} // namespace

TEST_CASE("a daemon's token allows only the routes that its slice declares", "[with-all][slow]")
{
    daemon_tokens_fixture school;
    const auto all = school.every_route();
    const auto before = school.gateway.database_snapshot();
    for (const auto& slice : slices::all()) {
        std::size_t allowed_count = 0;
        for (const auto& route : all) {
            if (!is_api_pattern(route.second))
                continue;
            for (const auto& actor : {std::string(), school.emil}) {
                const auto response = school.send_as(
                    token_of_daemon(slice.service), route.first, path_for_pattern(route.second), actor);
                INFO(slice.service << ": " << route.first << " " << route.second << " for '" << actor
                                   << "' -> " << response.status << " " << response.text);
                const auto declares_route = [&](const slices::api_call& call) {
                    return call.method == route.first && call.path == route.second &&
                           (call.as == slices::acting_as::itself) == actor.empty();
                };
                if (std::any_of(slice.calls.begin(), slice.calls.end(), declares_route)) {
                    ++allowed_count;
                    CHECK(response.status != 401);
                    CHECK(response.status != 403);
                }
                else {
                    CHECK(response.status == 403);
                    CHECK(school.upstream.received.empty());
                }
            }
        }
        INFO(slice.service << " declares a call that is no route");
        CHECK(allowed_count == slice.calls.size());
    }
    CHECK(school.gateway.database_snapshot() == before);
}

// All pages share one authentication path, so each is tested with the tokens that act for users and one of the others
// in rotation.
TEST_CASE("outside the API a daemon's token is treated as anonymous", "[with-all][slow]")
{
    daemon_tokens_fixture school;
    std::size_t round = 0;
    for (const auto& route : school.every_route()) {
        if (is_api_pattern(route.second))
            continue;
        const auto path = path_for_pattern(route.second);
        const auto unknown_token_status =
            school.send_as("nobody-has-this-token", route.first, path, {}).status;
        const auto& next_service = slices::all()[round++ % slices::all().size()].service;
        for (const auto& slice : slices::all()) {
            if (slice.calls.empty() && slice.service != next_service)
                continue;
            INFO(slice.service << ": " << route.first << " " << route.second);
            CHECK(school.send_as(token_of_daemon(slice.service), route.first, path, school.emil).status ==
                  unknown_token_status);
            for (const auto& passed_on : school.upstream.received) {
                CHECK(passed_on.verified_caller().value().viewer.user_id.is_nil());
                CHECK(passed_on.verified_caller().value().viewer.program.empty());
            }
        }
    }
}

TEST_CASE("a daemon acts only for the users that its slice declares", "[with-all]")
{
    daemon_tokens_fixture school;
    const auto bot = token_of_daemon("telegram-bot");
    const auto monitor = token_of_daemon("monitor");
    const std::string lesson = "/v1/me/lessons/501?course=5";
    // Entered by staff, unverified.
    school.gateway.sql("update accounts.users set telegram_id = 42 where id = '" + school.anna + "'");
    CHECK(school.send_as(bot, "GET", "/v1/me", school.anna).status == 403);
    school.link_telegram(school.anna);
    CHECK(school.send_as(bot, "GET", "/v1/me", school.anna).status == 200);

    CHECK(school.send_as(monitor, "GET", lesson, school.anna).status == 403);
    school.site.wiring().canary_student = "anna@example.org";
    CHECK(school.send_as(monitor, "GET", lesson, school.anna).status == 200);
    school.site.wiring().canary_student.clear();
    CHECK(school.send_as(monitor, "GET", lesson, school.anna).status == 403);

    // A call that is declared `as` a student has no other role, no matter who the person is.
    REQUIRE(school.send_as(bot, "POST", "/v1/me/purchases", school.emil).status == 200);
    const auto buyer = school.upstream.received.at(0).verified_caller().value().viewer;
    CHECK(base::to_string(buyer.user_id) == school.emil);
    CHECK(buyer.via_daemon == "telegram-bot");
    CHECK(buyer.roles == std::set<std::string>{"student"});

    school.site.wiring().daemons.push_back({"a-tool-without-a-slice", base::secret("test-token-of-a-tool")});
    CHECK(school.send_as("test-token-of-a-tool", "GET", "/v1/me", school.anna).status == 403);
}
