// Every request uses the database only in its caller's turn.
#include "all_routes_fixture.hpp"

#include "handlers/middleware/user_concurrency_limits.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <regex>
#include <set>
#include <sstream>

namespace coursegate::web_gateway::tests {
namespace {

using namespace std::chrono_literals;
using limited_call = std::function<async::task<http::response>(user_limits::work)>;

const std::string app_token(64, 'b');
const std::string play_secret(64, 'c');

// How often this process has run each statement, apart from those that identify a caller.
std::set<std::string> statement_counts()
{
    std::set<std::string> counts;
    const std::regex identifies(
        "select_active_sessions|select_tokens_of_links|accounts.select_owner|accounts.select_person");
    std::istringstream lines(metrics::render_prometheus());
    for (std::string line; std::getline(lines, line);)
        if (line.starts_with("coursegate_db_query_seconds_count") && !std::regex_search(line, identifies))
            counts.insert(line);
    return counts;
}

// The routes of all daemons belong to one fake daemon. Anna is signed in on the site and in the Mini App.
struct share_fixture : classroom
{
    fake_daemon upstream{gateway.executor()};
    second_gateway site{gateway, gateway_stubs{nullptr, {}, nullptr, {daemon_with_all_routes()}}};
    user_limits& limits = site.wiring().user_limits;
    test_browser visitor{gateway, site.port()};
    async::task_group floods{gateway.executor()};
    std::deque<http::request> flood_requests;

    share_fixture()
    {
        site.wiring().urls.has_mini_app = true;
        sign_in();
        gateway.sql(
            "insert into accounts.sessions (session_id, token_hash, user_id, signed_in_by, expires_at)"
            " values (gen_random_uuid(), sha256('" +
            app_token + "'), '" + anna + "', 'mini_app', now() + interval '1 hour')");
    }
    ~share_fixture()
    {
        gateway.run([&] { return floods.close(); });
    }

    upstream_daemon daemon_with_all_routes() const
    {
        auto daemon = upstream.daemon_config();
        daemon.routes.clear();
        for (const auto& slice : slices::all())
            daemon.routes.insert(daemon.routes.end(), slice.routes.begin(), slice.routes.end());
        return daemon;
    }

    // Adds requests that never end, until the share refuses one. From then on it refuses all at once.
    void fill(limited_call call)
    {
        const auto is_full = std::make_shared<bool>(false);
        const auto flood = [call, is_full]() -> async::task<void> {
            const user_limits::work hang = []() -> async::task<http::response> {
                co_await async::sleep_for(1h);
                co_return http::response();
            };
            for (bool is_refused = false; !is_refused;) // a request that times out takes its place again
                try {
                    co_await call(hang);
                }
                catch (const async::busy& error) {
                    is_refused = std::string_view(error.what()).starts_with("too many");
                }
            *is_full = true;
        };
        const auto add_until_full = [&] {
            for (int i = 0; i < 110 && !*is_full; ++i)
                floods.spawn("flood", flood);
            return *is_full;
        };
        gateway.run([&]() -> async::task<void> {
            const bool has_filled = co_await testkit::eventually_async(60s, add_until_full);
            REQUIRE(has_filled);
        });
    }
    void fill_share_of_user(const std::string& key)
    {
        fill([this, key](auto work) { return limits.run_in_share_of(key, work); });
    }
    void fill_share_of_network(const std::string& daemon, const std::string& network)
    {
        fill([=, this](auto work) {
            return limits.run_for_anonymous(daemon, network, flood_requests.emplace_back(), work);
        });
    }
};

header_list bearer(const std::string& secret)
{
    return {{"Authorization", "Bearer " + secret}};
}

} // namespace

TEST_CASE("no route reaches the database or a daemon for a caller whose share is full", "[with-all]")
{
    share_fixture school;
    const auto daemon = school.daemon_with_all_routes();
    upstream_client client(school.gateway.executor(), {daemon});
    const auto table = with_upstream_routes(school.site.wiring(), client, routes(school.site.wiring()));
    const auto annas_key = bearer(school.create_api_key(school.anna, {"me"}));
    const header_list annas_cookie{{"Cookie", "__Host-session=" + school.browser.token()}};
    REQUIRE(school.visitor.get("/v1/me", annas_key).status == 200); // the first use of a key is recorded
    const auto app_shell = school.visitor.get("/app").text;
    const std::set<std::string> from_memory{"/assets/{file}", "/openapi.yaml", "/language"};

    for (const auto& suffix : {std::string(), " " + daemon.name}) {
        school.fill_share_of_user(school.anna + suffix);
        school.fill(
            [&, suffix](auto work) { return school.limits.run_for_program("admin-token" + suffix, work); });
    }
    school.fill_share_of_network("", "127.0.0.1");
    school.fill_share_of_network(daemon.name, "127.0.0.1");
    school.fill_share_of_network(daemon.name, "provider 127.0.0.1");

    const auto statements_before = statement_counts();
    const std::regex parameter(R"(\{[^}]*\})");
    for (const auto& route : table) {
        INFO(route.method << " " << route.pattern);
        const bool is_long_poll = std::ranges::any_of(daemon.routes,
            [&](const auto& declared) { return declared.waits && declared.path == route.pattern; });
        if (is_long_poll) // see resource_exhaustion_pgtest.cpp
            continue;
        const auto target = route.pattern == "/healthz" ? "/healthz?deep=1"
                                                        : std::regex_replace(route.pattern, parameter, "5");
        const bool is_api = target.starts_with("/v1/") || target.starts_with("/api/");
        const auto callers =
            is_api
                ? std::vector{bearer(token), annas_key}
                : std::vector{target.starts_with("/app") ? bearer(app_token) : annas_cookie, header_list{}};
        bool is_limited = from_memory.contains(route.pattern);
        for (const auto& credentials : callers) {
            school.visitor.cookies.clear();
            const auto response = school.visitor.send(route.method, target, "", credentials);
            is_limited = is_limited || response.status == 503 || response.text == app_shell;
        }
        CHECK(is_limited);
    }
    CHECK(statement_counts() == statements_before);
    CHECK(school.upstream.received.empty());
    CHECK(school.visitor.get("/healthz").status == 200);
}

TEST_CASE("a play link and the bot count as their user, and a signed-in user is not counted by address")
{
    share_fixture school;
    school.link_telegram(school.anna);
    school.gateway.sql(
        "insert into accounts.play_links (link_id, id_hash, session_id, user_id, course_id, lesson_id, part, expires_at)"
        " select gen_random_uuid(), sha256('" +
        play_secret +
        "'), session_id, user_id, 5, 501, 1, now()"
        " from accounts.sessions where signed_in_by = 'mini_app'");
    auto bot = bearer(token_of_bot);
    bot.emplace_back("X-Actor", school.anna);
    const header_list annas_cookie{{"Cookie", "__Host-session=" + school.browser.token()}};

    SECTION("her share is full")
    {
        school.fill_share_of_user(school.anna);
        CHECK(school.visitor.get("/app/play/" + play_secret).status == 503);
        CHECK(school.visitor.post("/app/play/" + play_secret + "/watched", {}).status == 503);
        CHECK(school.visitor.get("/v1/me", bot).status == 503);
        CHECK(school.visitor.get("/app/play/" + std::string(64, 'd')).status == 410);
    }
    SECTION("the share of her address is full")
    {
        school.fill_share_of_network("", "127.0.0.1");
        CHECK(school.visitor.get("/app/play/" + play_secret).status == 410);
        CHECK(school.visitor.get("/", annas_cookie).status == 200);
        CHECK(school.visitor.get("/v1/me", bot).status == 200);
        CHECK(school.visitor.get("/app/play/" + std::string(64, 'd')).status == 503);
    }
}

TEST_CASE("500 visitors behind one address are all served, also while others there wait for a provider")
{
    share_fixture school;
    school.gateway.run([&]() -> async::task<void> {
        const auto wait_for_provider = []() -> async::task<http::response> {
            co_await async::sleep_for(1h);
            co_return http::response();
        };
        for (int i = 0; i < 10; ++i)
            school.floods.spawn("sign-in", [&, wait_for_provider]() -> async::task<void> {
                const http::request request;
                const user_limits::work sign_in = [&] {
                    return school.limits.yield_share_during(request, wait_for_provider());
                };
                co_await school.limits.run_for_anonymous("", "127.0.0.1", request, sign_in);
            });
        std::vector<std::shared_ptr<testkit::wire::peer>> visitors;
        for (int i = 0; i < 500; ++i) {
            auto connection = co_await testkit::wire::dial(school.site.port());
            visitors.push_back(std::move(connection));
        }
        for (const auto& connection : visitors)
            co_await connection->send("GET /free/5/501/poster HTTP/1.1\r\nHost: x\r\n\r\n");
        for (const auto& connection : visitors) {
            const auto response = co_await connection->read_reply();
            REQUIRE(response.status == 404);
        }
    });
}

} // namespace coursegate::web_gateway::tests
