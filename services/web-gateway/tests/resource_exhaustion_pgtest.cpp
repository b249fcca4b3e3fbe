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
    fake_daemon guests{g.executor()};
    second_gateway site{g, gateway_stubs{nullptr, {}, nullptr, {with_more_routes(guests.daemon_config())}}};
    std::string clara = g.add_user("clara@example.net");
    std::string annas_cookie;

    overload_fixture()
    {
        REQUIRE(
            g.call("PUT", "/v1/users/" + clara + "/roles", R"({"role": "author", "course_id": 5})").status ==
            200);
        REQUIRE(b.sign_in("anna@example.org", "123456789").status == 303);
        annas_cookie = "Cookie: __Host-session=" + b.token() + "\r\n";
    }

    static upstream_daemon with_more_routes(upstream_daemon d)
    {
        slices::route r;
        r.method = "POST";
        r.path = "/v1/guests/files";
        r.open_to = slices::audience::tools;
        r.scope = "me";
        r.body_limit = 1'000'000;
        d.routes.push_back(r);
        r.path = "/v1/guests/news";
        r.waits = true;
        d.routes.push_back(r);
        return d;
    }

    std::string open_mini_app() // returns Anna's token
    {
        std::string app_token(64, 'b');
        g.sql("insert into accounts.sessions (session_id, token_hash, user_id, signed_in_by, expires_at)"
              " values (gen_random_uuid(), sha256('" +
              app_token + "'), '" + anna + "', 'mini_app', now() + interval '1 hour')");
        return app_token;
    }

    raw::reply send_raw(const std::string& bytes)
    {
        raw::reply out;
        g.run([&]() -> async::task<void> { out = co_await raw_exchange(site.port(), bytes); });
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
    running_gateway g;
    fake_daemon any(g.executor());
    any.next = [](raw::peer& p, const received_request&) -> async::task<void> {
        co_await p.send(plain_response(404, ""));
    };
    gateway_stubs all;
    for (const auto& s : slices::all())
        if (!s.routes.empty())
            all.daemons.push_back(
                {s.service, any.daemon_config().url, any.daemon_config().token, s.routes, {}});
    second_gateway site(g, all);
    site.wiring().urls.has_mini_app = true;
    upstream_client behind(g.executor(), all.daemons);
    const auto table = with_upstream_routes(site.wiring(), behind, routes(site.wiring()));
    REQUIRE(std::ranges::count(table, std::string("/app/homework/{package}"), &http::route::pattern) == 1);

    // No body follows, so a server that reads on gives no response.
    const std::string declared = "Content-Length: 5000\r\n";
    const std::string secret(64, 'a');
    const std::vector<std::string> strangers{declared, declared + "Expect: 100-continue\r\n",
        "Transfer-Encoding: chunked\r\n\r\n1388", declared + "Cookie: __Host-session=" + secret + "\r\n",
        declared + api_key_header(std::string(api_key_prefix) + secret), declared + api_key_header(secret),
        declared + api_key_header("wrong")};
    const std::regex parameter("\\{[^}]*\\}");
    std::size_t turn = 0;
    for (const auto& r : table) {
        INFO(r.method << " " << r.pattern);
        REQUIRE(r.body_limit > 0);
        REQUIRE((r.admit || r.body_limit <= 4096));
        const auto target = std::regex_replace(r.pattern, parameter, "5");
        // Routes for more than a form meet every anonymous visitor, and the others one after another.
        const auto attempt_count = r.body_limit > 16 * 1024 ? strangers.size() : 1;
        g.run([&]() -> async::task<void> {
            for (std::size_t i = 0; i < attempt_count; ++i) {
                const auto& headers = strangers[turn++ % strangers.size()];
                const auto response = co_await raw_exchange(site.port(), raw_head(r.method, target, headers));
                INFO(headers);
                CHECK(response.status == 413);
            }
        });
    }
    for (const auto& one : any.received)
        CHECK((one.method == "OPTIONS" && one.body.empty()));
}

TEST_CASE(
    "no route reserves memory for the file of a student who has no role and has bought nothing", "[with-all]")
{
    overload_fixture c;
    c.guests.next = [](raw::peer& p, const received_request&) -> async::task<void> {
        co_await p.send(plain_response(404, ""));
    };
    gateway_stubs all;
    for (const auto& s : slices::all())
        if (!s.routes.empty())
            all.daemons.push_back(
                {s.service, c.guests.daemon_config().url, c.guests.daemon_config().token, s.routes, {}});
    second_gateway site(c.g, all);
    site.wiring().urls.has_mini_app = true;
    upstream_client behind(c.g.executor(), all.daemons);
    const auto key = api_key_header(c.create_api_key(c.anna, {"me"}));
    const auto app = api_key_header(c.open_mini_app());
    std::size_t uploads = 0;
    for (const auto& r : with_upstream_routes(site.wiring(), behind, routes(site.wiring()))) {
        const bool is_upload = r.body_limit > max_form_bytes;
        if (!is_upload && !(r.method == "POST" && r.pattern.starts_with("/admin/")))
            continue;
        uploads += is_upload;
        INFO(r.method << " " << r.pattern);
        const auto& who = r.pattern.starts_with("/v1/")    ? key
                          : r.pattern.starts_with("/app/") ? app
                                                           : c.annas_cookie;
        const auto head = raw_head(r.method, std::regex_replace(r.pattern, std::regex("\\{[^}]*\\}"), "5"),
            who + "Expect: 100-continue\r\nContent-Length: " + std::to_string(r.body_limit) + "\r\n");
        c.g.run([&]() -> async::task<void> {
            const auto response = co_await raw_exchange(site.port(), head);
            CHECK(response.status == (r.pattern.ends_with("/homework/{package}") ? 404 : 403));
        });
    }
    CHECK(uploads >= 20);
    for (const auto& one : c.guests.received)
        CHECK((one.method == "OPTIONS" && one.verified_caller()));
}

TEST_CASE("students who fill their budget of bodies keep no author waiting")
{
    overload_fixture c;
    const auto head = raw_head("PUT", "/v1/courses/5/media",
        api_key_header(c.create_api_key(c.clara, {"courses"})) +
            "Content-Length: 300000\r\nExpect: 100-continue\r\n");
    c.g.run([&]() -> async::task<void> {
        const auto bytes = body_budget_limits().files.total;
        const auto held = co_await c.site.wiring().user_limits.bodies.reserve("", "elsewhere", bytes);
        const auto response = co_await raw_exchange(c.site.port(), head);
        CHECK(response.status == 100);
    });
}

TEST_CASE("authenticated callers can send more than 4 KB, and a browser is informed of an expired session")
{
    overload_fixture c;
    c.site.wiring().urls.has_mini_app = true;
    const auto app_token = c.open_mini_app();
    const auto form = "csrf=" + c.b.csrf() + "&words=" + std::string(10'000, 'a');
    const auto post = [&](const std::string& target, const std::string& who, const std::string& body) {
        const auto about = "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: " +
                           std::to_string(body.size()) + "\r\n";
        return c.send_raw(raw_head("POST", target, who + about) + body);
    };
    const std::string file(900'000, 'f');
    const std::vector<std::array<std::string, 3>> known{{"/guests/1", c.annas_cookie, form},
        {"/app/guests/1", api_key_header(app_token), form}, {"/v1/guests", api_key_header(token), form},
        {"/v1/guests/files", api_key_header(c.create_api_key(c.anna, {"me"})), file}};
    for (const auto& [target, who, body] : known) {
        INFO(target);
        CHECK(post(target, who, body).status == 200);
        REQUIRE_FALSE(c.guests.received.empty());
        CHECK((c.guests.received.back().body == body));
        CHECK(c.guests.received.back().verified_caller());
        CHECK(c.guests.received.back().header_count("Coursegate-Body") == 1);
    }

    c.g.sql("update accounts.sessions set expires_at = now()");
    const auto page =
        post("/guests/1", c.annas_cookie + "Accept: text/html\r\nAccept-Language: en\r\n", form);
    CHECK(page.status == 413);
    CHECK(page.body.find("Your session has expired") != std::string::npos);
    CHECK(page.body.find("class=\"button\" href=\"/login\"") != std::string::npos);
    CHECK(post("/app/guests/1", api_key_header(app_token), form).headers.contains("www-authenticate"));
    CHECK(c.guests.received.size() == known.size());
}

TEST_CASE("a provider sends up to 64 KB where the daemon knows the secret in the address")
{
    overload_fixture c;
    c.guests.next = [](raw::peer& p, const received_request& a) -> async::task<void> {
        const int status = a.method == "POST"             ? 200
                           : a.target.ends_with("/right") ? 204
                           : a.target.ends_with("/wrong") ? 404
                                                          : 500;
        co_await p.send(plain_response(status, ""));
    };
    const auto notification = [&](const std::string& secret, std::size_t bytes) {
        c.guests.received.clear();
        const auto head =
            raw_head("POST", "/hooks/door/" + secret, "Content-Length: " + std::to_string(bytes) + "\r\n");
        auto out = std::to_string(c.send_raw(head + std::string(bytes, 'n')).status);
        for (const auto& one : c.guests.received)
            out += " " + one.method + (one.verified_caller() ? "" : " unsigned");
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
    overload_fixture c;
    const auto upload = [&](const std::string& user) {
        return raw_head("POST", "/v1/guests/files",
            api_key_header(c.create_api_key(user, {"me"})) +
                "Content-Length: 200000\r\nExpect: 100-continue\r\n");
    };
    const std::vector<std::string> heads{upload(c.anna), upload(c.anna), upload(c.clara)};
    const auto finish = [](raw::peer& p) -> async::task<void> {
        const auto go_on = co_await p.read_reply();
        CHECK(go_on.status == 100);
        co_await p.send(std::string(200'000, 'f'));
        const auto done = co_await p.read_reply();
        CHECK(done.status == 200);
    };
    c.g.run([&]() -> async::task<void> {
        const auto slow = co_await connect_and_send(c.site.port(), heads[0]);
        const auto go_on = co_await slow->read_reply();
        CHECK(go_on.status == 100);
        const auto second = co_await connect_and_send(c.site.port(), heads[1]);
        const auto claras = co_await connect_and_send(c.site.port(), heads[2]);
        co_await finish(*claras);
        CHECK(second->socket.available() == 0);
        slow->reset();
        co_await finish(*second);
    });
}

TEST_CASE("a person who reads nothing holds four connections to a daemon, whatever keys that person has")
{
    int sending = 0;
    int limit = 0;
    overload_fixture c;
    c.guests.next = [&](raw::peer& p, const received_request& a) -> async::task<void> {
        if (a.target != "/v1/guests") {
            co_await p.send(plain_response(200, "at home"));
            co_return;
        }
        limit = std::max(limit, ++sending);
        bool is_read = co_await p.send("HTTP/1.1 200 OK\r\nContent-Type: application/octet-stream\r\n\r\n");
        while (is_read)
            is_read = co_await p.send(std::string(65'536, 'x'));
        --sending;
    };
    std::vector<std::string> downloads;
    for (int i = 0; i < 8; ++i)
        downloads.push_back(
            raw_head("GET", "/v1/guests", api_key_header(c.create_api_key(c.clara, {"courses"}))));
    c.g.run([&]() -> async::task<void> {
        raw_peers readers;
        for (const auto& one : downloads) {
            auto p = co_await connect_and_send(c.site.port(), one);
            readers.push_back(std::move(p));
        }
        const bool is_stuck = co_await testkit::eventually_async(20s, [&] { return sending >= 4; });
        CHECK(is_stuck);
        const auto others =
            co_await raw_exchange(c.site.port(), raw_head("GET", "/guests/1", c.annas_cookie));
        CHECK(others.body == "at home");
        CHECK(limit == 4);
        for (const auto& p : readers)
            p->reset();
        // No permit leaks: each request reaches the daemon and releases it.
        const bool is_over = co_await testkit::eventually_async(
            20s, [&] { return c.count_received("/v1/guests") == 8 && sending == 0; });
        CHECK(is_over);
    });
}

TEST_CASE("anonymous requests get two permits per network and daemon, and a user's long polls get eight "
          "separate ones")
{
    bool may_answer = false;
    overload_fixture c;
    c.guests.next = [&](raw::peer& p, const received_request& a) -> async::task<void> {
        const bool waits =
            a.target == "/open/1" || a.target == "/v1/guests/news" || a.target == "/hooks/door/slow";
        if (waits)
            co_await testkit::eventually_async(20s, [&] { return may_answer; });
        co_await p.send(plain_response(200, "at home"));
    };
    const auto own_key = api_key_header(c.create_api_key(c.clara, {"me"}));
    std::vector<std::string> slow(4, raw_head("GET", "/open/1", ""));
    slow.insert(slow.end(), 4, raw_head("POST", "/hooks/door/slow", ""));
    for (int i = 0; i < 10; ++i)
        slow.push_back(
            raw_head("POST", "/v1/guests/news", api_key_header(c.create_api_key(c.clara, {"me"}))));
    c.g.run([&]() -> async::task<void> {
        raw_peers waiting;
        for (const auto& one : slow) {
            auto p = co_await connect_and_send(c.site.port(), one);
            waiting.push_back(std::move(p));
        }
        const bool is_full =
            co_await testkit::eventually_async(20s, [&] { return c.guests.received.size() >= 12; });
        CHECK(is_full);
        const auto own = co_await raw_exchange(c.site.port(), raw_head("GET", "/v1/guests/own", own_key));
        CHECK(own.status == 200);
        const auto annas = co_await raw_exchange(c.site.port(), raw_head("GET", "/open/2", c.annas_cookie));
        CHECK(annas.status == 200);
        CHECK(c.count_received("/open/1") == 2);
        CHECK(c.count_received("/hooks/door/slow") == 2);
        CHECK(c.count_received("/v1/guests/news") == 8);
        may_answer = true;
        for (std::size_t i = 0; i < 8; ++i) { // the anonymous visitors who waited are served
            const auto late = co_await waiting[i]->read_reply();
            CHECK(late.status == 200);
        }
    });
}

} // namespace coursegate::web_gateway::tests
