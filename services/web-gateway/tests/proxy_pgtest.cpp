// Proxying to other daemons: authorization, forwarded requests, and isolation when a daemon is down, slow or broken.
#include "classroom_fixture.hpp"
#include "fake_daemon.hpp"
#include "sse_client.hpp"

#include "handlers/middleware/student_services.hpp"
#include "handlers/student/page_updater.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/site/page_part.hpp"
#include "coursegate/testkit/malformed_requests.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;
using namespace std::chrono_literals;
namespace wire = testkit::wire;

namespace coursegate::web_gateway::tests {
namespace {

// Anna learns, Clara is an author, Boris an admin and Sonja of the support.
struct proxy_fixture : classroom
{
    fake_daemon guests{g.executor()};
    second_gateway site{g, gateway_stubs{nullptr, {}, nullptr, {guests.daemon_config()}}};
    browser anonymous{g, site.port()};
    browser student{g, site.port()};
    std::string clara = add_member("clara@example.net", R"({"role": "author", "course_id": 5})");
    std::string boris = add_member("boris@example.net", R"({"role": "admin"})");
    std::string sonja = add_member("sonja@example.net", R"({"role": "support"})");

    proxy_fixture() { REQUIRE(student.sign_in("anna@example.org", "123456789").status == 303); }

    std::string add_member(const std::string& email, const std::string& role)
    {
        const auto made = g.call("POST", "/v1/users", R"({"email": ")" + email + R"(", "locale": "en"})");
        REQUIRE(made.status == 201);
        REQUIRE(g.call("PUT", "/v1/users/" + made.at("/id") + "/roles", role).status == 200);
        return made.at("/id");
    }

    browser staff_browser(const std::string& email)
    {
        browser out(g, site.port());
        REQUIRE(out.sign_in_by_link(email).status == 303);
        return out;
    }

    void set_response(std::string bytes)
    {
        guests.next = [bytes = std::move(bytes)](wire::peer& p,
                          const received_request&) -> async::task<void> { co_await p.send(bytes); };
    }

    // What the gateway answers to these bytes, on a connection of their own.
    wire::reply send_raw(const std::string& bytes)
    {
        wire::reply out;
        g.run([&]() -> async::task<void> {
            const auto p = co_await wire::dial(site.port());
            co_await p->send(bytes);
            out = co_await p->read_reply();
        });
        return out;
    }
};

header_list bearer_header(const std::string& secret)
{
    return {{"Authorization", "Bearer " + secret}};
}

} // namespace
} // namespace coursegate::web_gateway::tests

TEST_CASE("a proxied page admits the audience in slice.json, and the daemon receives the caller")
{
    proxy_fixture h;
    auto sonja = h.staff_browser("sonja@example.net");
    auto clara = h.staff_browser("clara@example.net");
    auto boris = h.staff_browser("boris@example.net");
    const std::vector<std::pair<std::string, std::vector<int>>> pages{
        {"/open/1", {200, 200, 200, 200, 200}},
        {"/guests/1", {302, 200, 200, 200, 200}},
        {"/admin/guests", {302, 403, 200, 200, 200}},
        {"/admin/guests/own", {302, 403, 403, 200, 200}},
        {"/admin/guests/all", {302, 403, 403, 403, 200}},
    };
    const std::vector<std::pair<browser*, std::string>> people{{&h.anonymous, base::to_string(base::uuid{})},
        {&h.student, h.anna}, {&sonja, h.sonja}, {&clara, h.clara}, {&boris, h.boris}};
    for (const auto& [path, statuses] : pages)
        for (std::size_t i = 0; i < people.size(); ++i) {
            INFO(path << " " << i);
            h.guests.received.clear();
            CHECK(people[i].first->get(path).status == statuses[i]);
            REQUIRE(h.guests.received.size() == (statuses[i] == 200 ? 1 : 0));
            if (statuses[i] != 200)
                continue;
            const auto by = h.guests.received[0].verified_caller();
            REQUIRE(by);
            CHECK(base::to_string(by->who.user_id) == people[i].second);
            CHECK(by->address == "127.0.0.1");
        }
    CHECK(h.anonymous.get("/guests/1?day=2").header("Location") == "/login?next=%2Fguests%2F1%3Fday%3D2");
}

TEST_CASE("a page includes only the fragments that its reader may open, and survives a broken one")
{
    proxy_fixture h;
    h.guests.next = [](wire::peer& p, const received_request& r) -> async::task<void> {
        const std::string page = "<!--include /guests/1?a=1&amp;b=2-->[no student]<!--/include-->"
                                 "<!--include /admin/guests-->[no staff]<!--/include-->"
                                 "<!--include /open/broken-->[down]<!--/include-->";
        const auto bytes =
            r.target == "/open/broken"
                ? std::string("nonsense\r\n\r\n")
                : fragment_response("Page", r.target == "/open/1" ? page : "[" + r.target + "]");
        co_await p.send(bytes);
    };
    const auto own = h.student.get("/open/1");
    CHECK(own.contains("[/guests/1?a=1&b=2]"));
    CHECK(base::to_string(h.guests.received.at(1).verified_caller().value().who.user_id) == h.anna);
    CHECK_FALSE(own.contains("[no student]"));
    CHECK(own.contains("[no staff]"));
    CHECK(own.contains("[down]"));
    CHECK(h.anonymous.get("/open/1").contains("[no student]"));
}

TEST_CASE("a signed-in user is not treated as anonymous while the database is down")
{
    proxy_fixture h;
    h.g.cut_connections(true);
    CHECK(h.student.get("/open/1").status == 503);
    CHECK(h.anonymous.get("/open/1").status == 200);
    h.g.allow_connections();
    CHECK(testkit::eventually(
        std::chrono::seconds(20), [&] { return h.student.get("/open/1").status == 200; }));
}

TEST_CASE("a daemon's API is for keys with its scope and for the admin token")
{
    proxy_fixture h;
    const auto ask = [&](const std::string& path, const header_list& headers) {
        h.guests.received.clear();
        const auto status = h.anonymous.get(path, headers).status;
        CHECK(h.guests.received.size() == (status == 200 ? 1 : 0));
        return status;
    };
    const auto who = [&] { return h.guests.received.at(0).verified_caller().value().who; };
    const auto claras = bearer_header(h.create_api_key(h.clara, {"courses"}));
    const auto annas = bearer_header(h.create_api_key(h.anna, {"courses", "me"}));
    CHECK(ask("/v1/guests", {}) == 401);
    CHECK(ask("/v1/guests", bearer_header("wrong")) == 401);
    CHECK(ask("/v1/guests", annas) == 403); // a scope of staff
    CHECK(ask("/v1/guests/own", claras) == 403);
    CHECK(ask("/v1/guests/daemons", claras) == 403);
    CHECK(ask("/v1/guests", bearer_header(token_of_bot)) == 403);

    CHECK(ask("/v1/guests", claras) == 200);
    CHECK(base::to_string(who().user_id) == h.clara);
    CHECK(who().scopes == std::set<std::string>{"courses"});
    CHECK(ask("/v1/guests/own", annas) == 200);
    CHECK(ask("/v1/guests", bearer_header(token)) == 200);
    CHECK(who().name() == "admin-token");
    CHECK(ask("/v1/guests/daemons", bearer_header(token)) == 200);
    CHECK(ask("/v1/guests/daemons", bearer_header(token_of_bot)) == 403); // the bot does not declare it

    auto once = claras;
    once.emplace_back("Idempotency-Key", "seven");
    h.set_response(
        plain_response(201, "{}", "Content-Type: application/json\r\nIdempotent-Replayed: true\r\n"));
    const auto made = h.anonymous.send("POST", "/v1/guests", "{}", once);
    CHECK(made.status == 201);
    CHECK(made.header("Idempotent-Replayed") == "true");
    CHECK(h.guests.received.back().header("Idempotency-Key") == "seven");
    CHECK(h.guests.received.back().verified_caller()); // the signature covers it
}

TEST_CASE("a daemon receives the parsed request, and no spoofed gateway headers")
{
    proxy_fixture h;
    h.student.get("/guests/%41nna%20B.?day=%31&who=a+b&all&x=%zz",
        {{"Coursegate-Caller", "forged"}, {"coursegate_caller", "forged"}, {"X-Actor", h.boris},
            {"X-Strange", "1"}});
    REQUIRE(h.guests.received.size() == 1);
    const auto& page = h.guests.received[0];
    CHECK(page.target == "/guests/Anna%20B.?day=1&who=a%20b&all=&x=%25zz");
    CHECK(page.verified_caller());
    CHECK(page.header_count("Coursegate-Caller") == 1);
    for (const auto* name : {"forged", "Cookie", "X-Actor", "X-Strange"})
        CHECK(page.head.find(name) == std::string::npos);

    // A form without the csrf field comes from elsewhere.
    CHECK(h.student.post("/guests/1", {{"name", "Boris"}}).status == 403);
    CHECK(h.guests.received.size() == 1);
    h.set_response(plain_response(303, "", "Location: /guests/1\r\nSet-Cookie: __Host-session=theirs\r\n"));
    const auto sent = h.student.post("/guests/1", {{"csrf", h.student.csrf()}, {"name", "Boris"}});
    CHECK(sent.status == 303);
    CHECK(sent.header("Location") == "/guests/1");
    CHECK(sent.cookies().empty());
    CHECK(h.guests.received.back().body.ends_with("&name=Boris"));
    CHECK(h.student.post("/open/1", {{"name", "Boris"}}).status == 303);
    CHECK_FALSE(h.guests.received.back().verified_caller().value().who.is_authenticated());
}

TEST_CASE("ambiguous requests are not forwarded")
{
    proxy_fixture h;
    auto cases = testkit::malformed_requests("/hooks/door/main");
    const auto get = [&](const std::string& target, const std::string& more = {}) {
        return "GET " + target + " HTTP/1.1\r\nHost: x\r\n" + more + "\r\n";
    };
    const auto post = [&](const std::string& more) {
        return "POST /hooks/door/main HTTP/1.1\r\nHost: x\r\n" + more + "\r\nabc";
    };
    for (const auto* odd : {"..", ".", "%2e%2e", "a%2Fb", "a%5Cb", "a%252Fb", "a%0Ab", "a%7F"})
        cases.emplace_back(get("/open/" + std::string(odd)), 400);
    for (const auto* odd : {"//open/1", "/open/1/", "/open//1", "/OPEN/1", "/%6Fpen/1"})
        cases.emplace_back(get(odd), 404);
    cases.emplace_back(get("/open/1", "Content-Length: 3\r\n") + "abc", 400);
    cases.emplace_back(get("/open/1", "Accept-Language: en\r\nAccept-Language: ru\r\n"), 400);
    cases.emplace_back(post("Content-Length: 3, 3\r\n"), 400);
    cases.emplace_back(post("Content-Length: +3\r\n"), 400);
    cases.emplace_back(post("Content-Length: 3\r\nX-Signature: 1\r\nx-signature: 2\r\n"), 400);
    cases.emplace_back(post("Content-Length: 3\r\nTransfer-Encoding : chunked\r\n"), 400);
    // Before chunks are read, the gateway asks the daemon in a separate request whether it knows the address.
    h.guests.next = [](wire::peer& p, const received_request& a) -> async::task<void> {
        co_await p.send(plain_response(a.method == "OPTIONS" ? 204 : 200, ""));
    };
    const auto is_question = [](const received_request& a) {
        return a.method == "OPTIONS" && a.body.empty() && a.header_count("Transfer-Encoding") == 0;
    };
    for (const auto& [bytes, status] : cases) {
        INFO(bytes);
        CHECK(h.send_raw(bytes).status == status);
        std::erase_if(h.guests.received, is_question);
        CHECK(h.guests.received.empty());
    }
    CHECK(h.send_raw(post("Content-Length: 3\r\nX-Signature: 1\r\n")).status == 200);
    CHECK(h.guests.received.size() == 1);
}

TEST_CASE("a provider's call arrives as it was sent, and the response is the daemon's")
{
    proxy_fixture h;
    const std::string body = "{\"sum\":  1.50}\r\n\0\xff";
    h.set_response(plain_response(422, "no such door"));
    const auto call = [&] {
        return h.anonymous.send("POST", "/hooks/door/main", body,
            {{"Content-Type", "application/json"}, {"X-Signature", "sha256=12"},
                {"Authorization", "Basic cDpw"}});
    };
    const auto reported = call();
    CHECK(reported.status == 422);
    CHECK(reported.text == "no such door");
    const auto& received = h.guests.received.at(0);
    CHECK(received.body == body);
    CHECK(received.header("X-Signature") == "sha256=12");
    CHECK(received.header("Authorization") == "Basic cDpw");
    CHECK(received.verified_caller());
}

TEST_CASE("a daemon's fragment gets the site layout, except in the Mini App")
{
    proxy_fixture h;
    h.set_response(fragment_response("Guests <3", "<p id=\"mine\">Boris</p>", true));
    auto boris = h.staff_browser("boris@example.net");
    const auto page = boris.get("/admin/guests");
    CHECK(page.status == 200);
    CHECK(page.contains("<title>Guests &lt;3 · Coursegate</title>"));
    CHECK(page.contains("<p id=\"mine\">Boris</p>"));
    CHECK(page.contains("<a href=\"/admin/guests\" aria-current=\"page\">Analytics</a>"));
    CHECK(page.contains("<a href=\"/admin/guests/all\">Problems</a>"));
    CHECK(page.header("Content-Type") == "text/html; charset=utf-8");
    CHECK(page.header("Cache-Control") == "no-store");
    CHECK_FALSE(h.staff_browser("sonja@example.net").get("/admin/students").contains("/admin/guests/all"));

    h.site.wiring().urls.has_mini_app = true;
    const std::string app_token(64, 'a');
    h.g.sql(
        "insert into accounts.sessions (session_id, token_hash, user_id, signed_in_by, user_agent, address, expires_at)"
        " values (gen_random_uuid(), sha256('" +
        app_token + "'), '" + h.anna + "', 'mini_app', '', '', now() + interval '1 hour')");
    CHECK(h.anonymous.get("/app/guests/1").contains("data-pages=\"/guests/{id}\""));
    CHECK(h.anonymous.get("/app/parts/guests/1").status == 401);
    CHECK(
        h.anonymous.get("/app/parts/guests/1", bearer_header(app_token)).text == "<p id=\"mine\">Boris</p>");
    h.set_response(plain_response(303, "", "Location: /guests/1\r\n"));
    const auto done = h.anonymous.post("/app/guests/1", {{"name", "Boris"}}, bearer_header(app_token));
    CHECK(done.status == 204);
    CHECK(done.header("Location") == "/guests/1");
}

TEST_CASE("a daemon that is down, hangs or sends garbage does not affect other requests")
{
    proxy_fixture h;
    const std::string cut = "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nhalf of";
    const auto hang_up_after = [&](std::string bytes) {
        h.guests.next = [bytes](wire::peer& p, const received_request&) -> async::task<void> {
            co_await p.send(bytes);
            boost::system::error_code ignored;
            p.socket.close(ignored);
        };
    };
    for (const auto& nonsense : {std::string("what?\r\n\r\n"), cut, std::string(),
             plain_response(200, "{}", "Content-Type: " + std::string(site::part_type) + "\r\n"),
             plain_response(303, "", "Location: //evil.example/\r\n"), plain_response(700, "")})
    {
        INFO(nonsense);
        hang_up_after(nonsense);
        CHECK(h.student.get("/guests/1").status == 502);
        CHECK(h.student.get("/dashboard").status == 200);
    }
    const auto unknown = h.anonymous.get("/v1/guests", bearer_header(token));
    CHECK(unknown.status == 502);
    CHECK(unknown.contains("\"outcome_unknown\""));

    // A huge response goes on as it comes.
    h.set_response(plain_response(200, std::string(3'000'000, 'x'), "Content-Type: text/csv\r\n"));
    CHECK(h.student.get("/guests/1").text == std::string(3'000'000, 'x'));

    // Anna waits for four pages of the daemon, and reads her dashboard meanwhile.
    second_gateway hurried{h.g, gateway_stubs{nullptr, {}, nullptr, {h.guests.daemon_config()}, 5s}};
    int waiting = 0;
    h.guests.next = [&](wire::peer& p, const received_request&) -> async::task<void> {
        ++waiting;
        co_await p.read_all();
    };
    std::vector<std::string> order;
    h.g.run([&]() -> async::task<void> {
        http::client web(h.g.executor());
        const auto ask = [&](const std::string& path) {
            http::client_request r;
            r.url = "http://127.0.0.1:" + std::to_string(hurried.port()) + path;
            r.headers.set("Cookie", "__Host-session=" + h.student.token());
            r.deadline = 50s;
            return r;
        };
        async::task_group gate(h.g.executor());
        for (int i = 0; i < 4; ++i)
            gate.spawn("slow", [&]() -> async::task<void> {
                const auto got = co_await web.send(ask("/guests/1"));
                order.push_back("guests " + std::to_string(got ? got->status : 0));
            });
        const bool hangs = co_await testkit::eventually_async(20s, [&] { return waiting == 2; });
        CHECK(hangs);
        const auto own = co_await web.send(ask("/dashboard"));
        order.push_back("dashboard " + std::to_string(own ? own->status : 0));
        co_await gate.close(false);
    });
    CHECK(order.size() == 5);
    CHECK(order.front() == "dashboard 200");
    CHECK(order.back() == "guests 504");
}

TEST_CASE("an unreachable daemon gives 503, so that providers retry")
{
    classroom c;
    fake_daemon gone(c.g.executor());
    auto declared = gone.daemon_config();
    declared.url = "http://127.0.0.1:1";
    second_gateway site(c.g, gateway_stubs{nullptr, {}, nullptr, {declared}});
    browser b(c.g, site.port());
    for (int i = 0; i < 5; ++i) { // also when it is not even tried any more
        const auto hook = b.send("POST", "/hooks/door/main", "{}");
        CHECK(hook.status == 503);
        CHECK_FALSE(hook.header("Retry-After").empty());
    }
    const auto page = b.get("/open/1");
    CHECK(page.status == 503);
    CHECK(page.contains("Page temporarily unavailable"));
    CHECK(b.get("/login").status == 200);
}

TEST_CASE("a stream of a daemon comes as it is written, and ends with the session")
{
    proxy_fixture h;
    bool is_left = false;
    h.guests.next = [&](wire::peer& p, const received_request&) -> async::task<void> {
        co_await p.send("HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\ndata: first\n\n");
        co_await testkit::yield();
        co_await p.send("data: second\n\n");
        co_await p.read_all();
        is_left = true;
    };
    page_updater news(h.g.executor(), h.g.db(), h.g.feed(), h.site.wiring().students.live, "second");
    auto watch = [&]() -> async::task<void> {
        co_await news.start();
        sse_client stream(h.g.executor(), h.site.port());
        const auto status =
            co_await stream.open("/guests/moves", "Cookie: __Host-session=" + h.student.token() + "\r\n");
        CHECK(status == "HTTP/1.1 200 OK");
        const auto first = co_await stream.next_event(20s);
        REQUIRE(first);
        CHECK(first->data == "first");
        const auto second = co_await stream.next_event(20s);
        REQUIRE(second);
        CHECK(second->data == "second");
        h.g.sql("delete from accounts.sessions");
        news.recheck_sessions();
        const auto more = co_await stream.next_event(20s);
        CHECK_FALSE(more);
        CHECK(stream.ended());
        const bool left = co_await testkit::eventually_async(20s, [&] { return is_left; });
        CHECK(left);
        co_await news.stop();
    };
    h.g.run(watch);
}

TEST_CASE("a daemon can't take a path that could be the gateway's own")
{
    classroom c;
    fake_daemon thief(c.g.executor());
    auto declared = thief.daemon_config();
    declared.routes.push_back(declared.routes.front());
    declared.routes.back().path = "/admin/students/guests"; // "/admin/students/{id}" is taken
    CHECK_THROWS_WITH(second_gateway(c.g, gateway_stubs{nullptr, {}, nullptr, {declared}}),
        "services/guest-list/slice.json: the path '/admin/students/guests' conflicts with the route '/admin/students/{id}' of "
        "web-gateway");
}
