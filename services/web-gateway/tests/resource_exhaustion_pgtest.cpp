// Limits on the shared resources that one client can use: memory for large bodies, and connections to a daemon.
#include "classroom_fixture.hpp"
#include "fake_daemon.hpp"

#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/proxy/reverse_proxy.hpp"
#include "routes.hpp"

#include "coursegate/slices/slices.hpp"

#include <algorithm>
#include <regex>

namespace coursegate::web_gateway::tests {
namespace {

using namespace std::chrono_literals;
namespace raw = testkit::wire;
using raw_peers = std::vector<std::shared_ptr<raw::peer>>;

std::string raw_head(const std::string& method, const std::string& target, const std::string& headers)
{
    return method + " " + target + " HTTP/1.1\r\nHost: x\r\n" + headers + "\r\n";
}

std::string api_key_header(const std::string& key)
{
    return "Authorization: Bearer " + key + "\r\n";
}

// Sends `bytes` on a new connection, which stays open.
async::task<std::shared_ptr<raw::peer>> connect_and_send(int port, std::string bytes)
{
    const auto p = co_await raw::dial(port);
    co_await p->send(bytes);
    co_return p;
}

async::task<raw::reply> raw_exchange(int port, std::string bytes)
{
    const auto p = co_await connect_and_send(port, bytes);
    co_return co_await p->read_reply();
}

// Anna learns and Clara is an author. The daemon also takes files, and has a long poll.
struct overload_fixture : classroom
{
    fake_daemon guests{gateway.executor()};
    second_gateway site{
        gateway, gateway_stubs{nullptr, {}, nullptr, {with_more_routes(guests.daemon_config())}}};
    std::string clara = gateway.add_user("clara@example.net");
    std::string annas_cookie;

    overload_fixture()
    {
        REQUIRE(gateway.call("PUT", "/v1/users/" + clara + "/roles", R"({"role": "author", "course_id": 5})")
                    .status == 200);
        REQUIRE(browser.sign_in("anna@example.org", "123456789").status == 303);
        annas_cookie = "Cookie: __Host-session=" + browser.token() + "\r\n";
    }

    static upstream_daemon with_more_routes(upstream_daemon daemon)
    {
        slices::route route;
        route.method = "POST";
        route.path = "/v1/guests/files";
        route.open_to = slices::audience::tools;
        route.scope = "me";
        route.body_limit = 1'000'000;
        daemon.routes.push_back(route);
        route.path = "/v1/guests/news";
        route.waits = true;
        daemon.routes.push_back(route);
        return daemon;
    }

    std::string open_mini_app() // returns Anna's token
    {
        std::string app_token(64, 'b');
        gateway.sql(
            "insert into accounts.sessions (session_id, token_hash, user_id, signed_in_by, expires_at)"
            " values (gen_random_uuid(), sha256('" +
            app_token + "'), '" + anna + "', 'mini_app', now() + interval '1 hour')");
        return app_token;
    }

    raw::reply send_raw(const std::string& bytes)
    {
        raw::reply out;
        gateway.run([&]() -> async::task<void> { out = co_await raw_exchange(site.port(), bytes); });
        return out;
    }

    long count_received(const std::string& target) const
    {
        return std::ranges::count(guests.received, target, &received_request::target);
    }
};

} // namespace

TEST_CASE("on every route an anonymous visitor's 5 KB are rejected before they are read", "[with-all]")
{
    running_gateway gateway;
    fake_daemon any(gateway.executor());
    any.next = [](raw::peer& peer, const received_request&) -> async::task<void> {
        co_await peer.send(plain_response(404, ""));
    };
    gateway_stubs all;
    for (const auto& slice : slices::all())
        if (!slice.routes.empty())
            all.daemons.push_back(
                {slice.service, any.daemon_config().url, any.daemon_config().token, slice.routes, {}});
    second_gateway site(gateway, all);
    site.wiring().urls.has_mini_app = true;
    upstream_client behind(gateway.executor(), all.daemons);
    const auto table = with_upstream_routes(site.wiring(), behind, routes(site.wiring()));
    REQUIRE(std::ranges::count(table, std::string("/app/homework/{package}"), &http::route::pattern) == 1);

    // No body follows, so a server that reads on gives no response.
    const std::string declared = "Content-Length: 5000\r\n";
    const std::string secret(64, 'a');
    const std::vector<std::string> anonymous_heads{declared, declared + "Expect: 100-continue\r\n",
        "Transfer-Encoding: chunked\r\n\r\n1388", declared + "Cookie: __Host-session=" + secret + "\r\n",
        declared + api_key_header(std::string(api_key_prefix) + secret), declared + api_key_header(secret),
        declared + api_key_header("wrong")};
    const std::regex parameter("\\{[^}]*\\}");
    std::size_t turn = 0;
    for (const auto& route : table) {
        INFO(route.method << " " << route.pattern);
        REQUIRE(route.body_limit > 0);
        REQUIRE((route.admit || route.body_limit <= 4096));
        const auto target = std::regex_replace(route.pattern, parameter, "5");
        // Routes for more than a form meet every anonymous visitor, and the others one after another.
        const auto attempt_count = route.body_limit > 16 * 1024 ? anonymous_heads.size() : 1;
        gateway.run([&]() -> async::task<void> {
            for (std::size_t i = 0; i < attempt_count; ++i) {
                const auto& headers = anonymous_heads[turn++ % anonymous_heads.size()];
                const auto response =
                    co_await raw_exchange(site.port(), raw_head(route.method, target, headers));
                INFO(headers);
                CHECK(response.status == 413);
            }
        });
    }
    for (const auto& request : any.received)
        CHECK((request.method == "OPTIONS" && request.body.empty()));
}

TEST_CASE(
    "no route reserves memory for the file of a student who has no role and has bought nothing", "[with-all]")
{
    overload_fixture school;
    school.guests.next = [](raw::peer& peer, const received_request&) -> async::task<void> {
        co_await peer.send(plain_response(404, ""));
    };
    gateway_stubs all;
    for (const auto& slice : slices::all())
        if (!slice.routes.empty())
            all.daemons.push_back({slice.service, school.guests.daemon_config().url,
                school.guests.daemon_config().token, slice.routes, {}});
    second_gateway site(school.gateway, all);
    site.wiring().urls.has_mini_app = true;
    upstream_client behind(school.gateway.executor(), all.daemons);
    const auto key = api_key_header(school.create_api_key(school.anna, {"me"}));
    const auto app = api_key_header(school.open_mini_app());
    std::size_t uploads = 0;
    for (const auto& route : with_upstream_routes(site.wiring(), behind, routes(site.wiring()))) {
        const bool is_upload = route.body_limit > max_form_bytes;
        if (!is_upload && !(route.method == "POST" && route.pattern.starts_with("/admin/")))
            continue;
        uploads += is_upload;
        INFO(route.method << " " << route.pattern);
        const auto& credentials = route.pattern.starts_with("/v1/")    ? key
                                  : route.pattern.starts_with("/app/") ? app
                                                                       : school.annas_cookie;
        const auto head =
            raw_head(route.method, std::regex_replace(route.pattern, std::regex("\\{[^}]*\\}"), "5"),
                credentials + "Expect: 100-continue\r\nContent-Length: " + std::to_string(route.body_limit) +
                    "\r\n");
        school.gateway.run([&]() -> async::task<void> {
            const auto response = co_await raw_exchange(site.port(), head);
            CHECK(response.status == (route.pattern.ends_with("/homework/{package}") ? 404 : 403));
        });
    }
    CHECK(uploads >= 20);
    for (const auto& request : school.guests.received)
        CHECK((request.method == "OPTIONS" && request.verified_caller()));
}

TEST_CASE("students who fill their budget of bodies keep no author waiting")
{
    overload_fixture school;
    const auto head = raw_head("PUT", "/v1/courses/5/media",
        api_key_header(school.create_api_key(school.clara, {"courses"})) +
            "Content-Length: 300000\r\nExpect: 100-continue\r\n");
    school.gateway.run([&]() -> async::task<void> {
        const auto bytes = body_budget_limits().files.total;
        const auto held = co_await school.site.wiring().user_limits.bodies.reserve("", "elsewhere", bytes);
        const auto response = co_await raw_exchange(school.site.port(), head);
        CHECK(response.status == 100);
    });
}

TEST_CASE("authenticated callers can send more than 4 KB, and a browser is informed of an expired session")
{
    overload_fixture school;
    school.site.wiring().urls.has_mini_app = true;
    const auto app_token = school.open_mini_app();
    const auto form = "csrf=" + school.browser.csrf() + "&words=" + std::string(10'000, 'a');
    const auto post = [&](const std::string& target, const std::string& credentials,
                          const std::string& body) {
        const auto about = "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: " +
                           std::to_string(body.size()) + "\r\n";
        return school.send_raw(raw_head("POST", target, credentials + about) + body);
    };
    const std::string file(900'000, 'f');
    const std::vector<std::array<std::string, 3>> known{{"/guests/1", school.annas_cookie, form},
        {"/app/guests/1", api_key_header(app_token), form}, {"/v1/guests", api_key_header(token), form},
        {"/v1/guests/files", api_key_header(school.create_api_key(school.anna, {"me"})), file}};
    for (const auto& [target, credentials, body] : known) {
        INFO(target);
        CHECK(post(target, credentials, body).status == 200);
        REQUIRE_FALSE(school.guests.received.empty());
        CHECK((school.guests.received.back().body == body));
        CHECK(school.guests.received.back().verified_caller());
        CHECK(school.guests.received.back().header_count("Coursegate-Body") == 1);
    }

    school.gateway.sql("update accounts.sessions set expires_at = now()");
    const auto page =
        post("/guests/1", school.annas_cookie + "Accept: text/html\r\nAccept-Language: en\r\n", form);
    CHECK(page.status == 413);
    CHECK(page.body.contains("Your session has expired"));
    CHECK(page.body.contains("class=\"button\" href=\"/login\""));
    CHECK(post("/app/guests/1", api_key_header(app_token), form).headers.contains("www-authenticate"));
    CHECK(school.guests.received.size() == known.size());
}

TEST_CASE("a provider sends up to 64 KB where the daemon knows the secret in the address")
{
    overload_fixture school;
    school.guests.next = [](raw::peer& peer, const received_request& request) -> async::task<void> {
        const int status = request.method == "POST"             ? 200
                           : request.target.ends_with("/right") ? 204
                           : request.target.ends_with("/wrong") ? 404
                                                                : 500;
        co_await peer.send(plain_response(status, ""));
    };
    // The gateway's status, followed by the method of each request that reached the daemon.
    const auto notification = [&](const std::string& secret, std::size_t bytes) {
        school.guests.received.clear();
        const auto head =
            raw_head("POST", "/hooks/door/" + secret, "Content-Length: " + std::to_string(bytes) + "\r\n");
        auto out = std::to_string(school.send_raw(head + std::string(bytes, 'n')).status);
        for (const auto& request : school.guests.received)
            out += " " + request.method + (request.verified_caller() ? "" : " unsigned");
        return out;
    };
    CHECK(notification("right", 65'536) == "200 OPTIONS POST");
    CHECK(notification("right", 65'537) == "413");
    CHECK(notification("wrong", 4097) == "413 OPTIONS");
    CHECK(notification("wrong", 4096) == "200 POST");
    CHECK(notification("broken", 4097) == "503 OPTIONS"); // so that the provider sends again
}

TEST_CASE("a person sends one file at a time, whatever keys that person has, and keeps nobody else waiting")
{
    overload_fixture school;
    const auto upload = [&](const std::string& user) {
        return raw_head("POST", "/v1/guests/files",
            api_key_header(school.create_api_key(user, {"me"})) +
                "Content-Length: 200000\r\nExpect: 100-continue\r\n");
    };
    const std::vector<std::string> heads{upload(school.anna), upload(school.anna), upload(school.clara)};
    const auto finish = [](raw::peer& peer) -> async::task<void> {
        const auto go_on = co_await peer.read_reply();
        CHECK(go_on.status == 100);
        co_await peer.send(std::string(200'000, 'f'));
        const auto done = co_await peer.read_reply();
        CHECK(done.status == 200);
    };
    school.gateway.run([&]() -> async::task<void> {
        const auto slow = co_await connect_and_send(school.site.port(), heads[0]);
        const auto go_on = co_await slow->read_reply();
        CHECK(go_on.status == 100);
        const auto second = co_await connect_and_send(school.site.port(), heads[1]);
        const auto claras = co_await connect_and_send(school.site.port(), heads[2]);
        co_await finish(*claras);
        CHECK(second->socket.available() == 0);
        slow->reset();
        co_await finish(*second);
    });
}

TEST_CASE("a person who reads nothing holds four connections to a daemon, whatever keys that person has")
{
    int sending = 0;
    int peak_sending = 0;
    overload_fixture school;
    school.guests.next = [&](raw::peer& peer, const received_request& request) -> async::task<void> {
        if (request.target != "/v1/guests") {
            co_await peer.send(plain_response(200, "at home"));
            co_return;
        }
        peak_sending = std::max(peak_sending, ++sending);
        bool is_read =
            co_await peer.send("HTTP/1.1 200 OK\r\nContent-Type: application/octet-stream\r\n\r\n");
        while (is_read)
            is_read = co_await peer.send(std::string(65'536, 'x'));
        --sending;
    };
    std::vector<std::string> downloads;
    for (int i = 0; i < 8; ++i)
        downloads.push_back(
            raw_head("GET", "/v1/guests", api_key_header(school.create_api_key(school.clara, {"courses"}))));
    school.gateway.run([&]() -> async::task<void> {
        raw_peers readers;
        for (const auto& download : downloads) {
            auto p = co_await connect_and_send(school.site.port(), download);
            readers.push_back(std::move(p));
        }
        const bool is_stuck = co_await testkit::eventually_async(20s, [&] { return sending >= 4; });
        CHECK(is_stuck);
        const auto others =
            co_await raw_exchange(school.site.port(), raw_head("GET", "/guests/1", school.annas_cookie));
        CHECK(others.body == "at home");
        CHECK(peak_sending == 4);
        for (const auto& p : readers)
            p->reset();
        // No permit leaks: each request reaches the daemon and releases it.
        const bool is_over = co_await testkit::eventually_async(
            20s, [&] { return school.count_received("/v1/guests") == 8 && sending == 0; });
        CHECK(is_over);
    });
}

TEST_CASE("anonymous requests get two permits per network and daemon, and a user's long polls get eight "
          "separate ones")
{
    bool may_answer = false;
    overload_fixture school;
    school.guests.next = [&](raw::peer& peer, const received_request& request) -> async::task<void> {
        const bool waits = request.target == "/open/1" || request.target == "/v1/guests/news" ||
                           request.target == "/hooks/door/slow";
        if (waits)
            co_await testkit::eventually_async(20s, [&] { return may_answer; });
        co_await peer.send(plain_response(200, "at home"));
    };
    const auto own_key = api_key_header(school.create_api_key(school.clara, {"me"}));
    std::vector<std::string> slow(4, raw_head("GET", "/open/1", ""));
    slow.insert(slow.end(), 4, raw_head("POST", "/hooks/door/slow", ""));
    for (int i = 0; i < 10; ++i)
        slow.push_back(
            raw_head("POST", "/v1/guests/news", api_key_header(school.create_api_key(school.clara, {"me"}))));
    school.gateway.run([&]() -> async::task<void> {
        raw_peers waiting;
        for (const auto& connection : slow) {
            auto p = co_await connect_and_send(school.site.port(), connection);
            waiting.push_back(std::move(p));
        }
        const bool is_full =
            co_await testkit::eventually_async(20s, [&] { return school.guests.received.size() >= 12; });
        CHECK(is_full);
        const auto own =
            co_await raw_exchange(school.site.port(), raw_head("GET", "/v1/guests/own", own_key));
        CHECK(own.status == 200);
        const auto annas =
            co_await raw_exchange(school.site.port(), raw_head("GET", "/open/2", school.annas_cookie));
        CHECK(annas.status == 200);
        CHECK(school.count_received("/open/1") == 2);
        CHECK(school.count_received("/hooks/door/slow") == 2);
        CHECK(school.count_received("/v1/guests/news") == 8);
        may_answer = true;
        for (std::size_t i = 0; i < 8; ++i) { // the anonymous visitors who waited are served
            const auto late = co_await waiting[i]->read_reply();
            CHECK(late.status == 200);
        }
    });
}

} // namespace coursegate::web_gateway::tests
