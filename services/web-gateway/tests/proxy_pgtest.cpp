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

// Anna is a student, Clara an author, Boris an admin, and Sonja is support.
struct proxy_fixture : classroom
{
    fake_daemon guests{gateway.executor()};
    second_gateway site{gateway, gateway_stubs{nullptr, {}, nullptr, {guests.daemon_config()}}};
    test_browser anonymous{gateway, site.port()};
    test_browser student{gateway, site.port()};
    std::string clara = add_member("clara@example.net", R"({"role": "author", "course_id": 5})");
    std::string boris = add_member("boris@example.net", R"({"role": "admin"})");
    std::string sonja = add_member("sonja@example.net", R"({"role": "support"})");

    proxy_fixture() { REQUIRE(student.sign_in("anna@example.org", "123456789").status == 303); }

    std::string add_member(const std::string& email, const std::string& role)
    {
        const auto created =
            gateway.call("POST", "/v1/users", R"({"email": ")" + email + R"(", "locale": "en"})");
        REQUIRE(created.status == 201);
        REQUIRE(gateway.call("PUT", "/v1/users/" + created.at("/id") + "/roles", role).status == 200);
        return created.at("/id");
    }

    test_browser staff_browser(const std::string& email)
    {
        test_browser out(gateway, site.port());
        REQUIRE(out.sign_in_by_link(email).status == 303);
        return out;
    }

    void set_response(std::string bytes)
    {
        guests.next = [bytes = std::move(bytes)](wire::peer& peer,
                          const received_request&) -> async::task<void> { co_await peer.send(bytes); };
    }

    // What the gateway answers to these bytes, on a connection of their own.
    wire::reply send_raw(const std::string& bytes)
    {
        wire::reply out;
        gateway.run([&]() -> async::task<void> {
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
    proxy_fixture school;
    auto sonja = school.staff_browser("sonja@example.net");
    auto clara = school.staff_browser("clara@example.net");
    auto boris = school.staff_browser("boris@example.net");
    // The statuses are in the order of `people`: anonymous, student, support, author, admin.
    const std::vector<std::pair<std::string, std::vector<int>>> pages{
        {"/open/1", {200, 200, 200, 200, 200}},
        {"/guests/1", {302, 200, 200, 200, 200}},
        {"/admin/guests", {302, 403, 200, 200, 200}},
        {"/admin/guests/own", {302, 403, 403, 200, 200}},
        {"/admin/guests/all", {302, 403, 403, 403, 200}},
    };
    const std::vector<std::pair<test_browser*, std::string>> people{
        {&school.anonymous, base::to_string(base::uuid{})}, {&school.student, school.anna},
        {&sonja, school.sonja}, {&clara, school.clara}, {&boris, school.boris}};
    for (const auto& [path, statuses] : pages)
        for (std::size_t i = 0; i < people.size(); ++i) {
            INFO(path << " " << i);
            school.guests.received.clear();
            CHECK(people[i].first->get(path).status == statuses[i]);
            REQUIRE(school.guests.received.size() == (statuses[i] == 200 ? 1 : 0));
            if (statuses[i] != 200)
                continue;
            const auto by = school.guests.received[0].verified_caller();
            REQUIRE(by);
            CHECK(base::to_string(by->viewer.user_id) == people[i].second);
            CHECK(by->address == "127.0.0.1");
        }
    CHECK(
        school.anonymous.get("/guests/1?day=2").header("Location") == "/login?next=%2Fguests%2F1%3Fday%3D2");
}

TEST_CASE("a page includes only the fragments that its reader may open, and survives a broken one")
{
    proxy_fixture school;
    school.guests.next = [](wire::peer& peer, const received_request& request) -> async::task<void> {
        const std::string page = "<!--include /guests/1?a=1&amp;b=2-->[no student]<!--/include-->"
                                 "<!--include /admin/guests-->[no staff]<!--/include-->"
                                 "<!--include /open/broken-->[down]<!--/include-->";
        const auto bytes =
            request.target == "/open/broken"
                ? std::string("nonsense\r\n\r\n")
                : fragment_response("Page", request.target == "/open/1" ? page : "[" + request.target + "]");
        co_await peer.send(bytes);
    };
    const auto own = school.student.get("/open/1");
    CHECK(own.contains("[/guests/1?a=1&b=2]"));
    CHECK(base::to_string(school.guests.received.at(1).verified_caller().value().viewer.user_id) ==
          school.anna);
    CHECK_FALSE(own.contains("[no student]"));
    CHECK(own.contains("[no staff]"));
    CHECK(own.contains("[down]"));
    CHECK(school.anonymous.get("/open/1").contains("[no student]"));
}

TEST_CASE("a signed-in user is not treated as anonymous while the database is down")
{
    proxy_fixture school;
    school.gateway.cut_connections(/*shut_out=*/true);
    CHECK(school.student.get("/open/1").status == 503);
    CHECK(school.anonymous.get("/open/1").status == 200);
    school.gateway.allow_connections();
    CHECK(testkit::eventually(
        std::chrono::seconds(20), [&] { return school.student.get("/open/1").status == 200; }));
}

TEST_CASE("a daemon's API is for keys with its scope and for the admin token")
{
    proxy_fixture school;
    const auto ask = [&](const std::string& path, const header_list& headers) {
        school.guests.received.clear();
        const auto status = school.anonymous.get(path, headers).status;
        CHECK(school.guests.received.size() == (status == 200 ? 1 : 0));
        return status;
    };
    const auto last_caller = [&] { return school.guests.received.at(0).verified_caller().value().viewer; };
    const auto claras = bearer_header(school.create_api_key(school.clara, {"courses"}));
    const auto annas = bearer_header(school.create_api_key(school.anna, {"courses", "me"}));
    CHECK(ask("/v1/guests", {}) == 401);
    CHECK(ask("/v1/guests", bearer_header("wrong")) == 401);
    CHECK(ask("/v1/guests", annas) == 403); // a scope of staff
    CHECK(ask("/v1/guests/own", claras) == 403);
    CHECK(ask("/v1/guests/daemons", claras) == 403);
    CHECK(ask("/v1/guests", bearer_header(token_of_bot)) == 403);

    CHECK(ask("/v1/guests", claras) == 200);
    CHECK(base::to_string(last_caller().user_id) == school.clara);
    CHECK(last_caller().scopes == std::set<std::string>{"courses"});
    CHECK(ask("/v1/guests/own", annas) == 200);
    CHECK(ask("/v1/guests", bearer_header(token)) == 200);
    CHECK(last_caller().name() == "admin-token");
    CHECK(ask("/v1/guests/daemons", bearer_header(token)) == 200);
    CHECK(ask("/v1/guests/daemons", bearer_header(token_of_bot)) == 403); // the bot does not declare it

    auto idempotent_headers = claras;
    idempotent_headers.emplace_back("Idempotency-Key", "seven");
    school.set_response(
        plain_response(201, "{}", "Content-Type: application/json\r\nIdempotent-Replayed: true\r\n"));
    const auto created = school.anonymous.send("POST", "/v1/guests", "{}", idempotent_headers);
    CHECK(created.status == 201);
    CHECK(created.header("Idempotent-Replayed") == "true");
    CHECK(school.guests.received.back().header("Idempotency-Key") == "seven");
    CHECK(school.guests.received.back().verified_caller()); // the signature covers it
}

TEST_CASE("a daemon receives the parsed request, and no spoofed gateway headers")
{
    proxy_fixture school;
    school.student.get("/guests/%41nna%20B.?day=%31&who=a+b&all&x=%zz",
        {{"Coursegate-Caller", "forged"}, {"coursegate_caller", "forged"}, {"X-Actor", school.boris},
            {"X-Strange", "1"}});
    REQUIRE(school.guests.received.size() == 1);
    const auto& page = school.guests.received[0];
    CHECK(page.target == "/guests/Anna%20B.?day=1&who=a%20b&all=&x=%25zz");
    CHECK(page.verified_caller());
    CHECK(page.header_count("Coursegate-Caller") == 1);
    for (const auto* name : {"forged", "Cookie", "X-Actor", "X-Strange"})
        CHECK(!page.head.contains(name));

    // A form without the csrf field comes from elsewhere.
    CHECK(school.student.post("/guests/1", {{"name", "Boris"}}).status == 403);
    CHECK(school.guests.received.size() == 1);
    school.set_response(
        plain_response(303, "", "Location: /guests/1\r\nSet-Cookie: __Host-session=theirs\r\n"));
    const auto sent = school.student.post("/guests/1", {{"csrf", school.student.csrf()}, {"name", "Boris"}});
    CHECK(sent.status == 303);
    CHECK(sent.header("Location") == "/guests/1");
    CHECK(sent.cookies().empty());
    CHECK(school.guests.received.back().body.ends_with("&name=Boris"));
    CHECK(school.student.post("/open/1", {{"name", "Boris"}}).status == 303);
    CHECK_FALSE(school.guests.received.back().verified_caller().value().viewer.is_authenticated());
}

TEST_CASE("ambiguous requests are not forwarded")
{
    proxy_fixture school;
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
    school.guests.next = [](wire::peer& peer, const received_request& request) -> async::task<void> {
        co_await peer.send(plain_response(request.method == "OPTIONS" ? 204 : 200, ""));
    };
    const auto is_preflight = [](const received_request& request) {
        return request.method == "OPTIONS" && request.body.empty() &&
               request.header_count("Transfer-Encoding") == 0;
    };
    for (const auto& [bytes, status] : cases) {
        INFO(bytes);
        CHECK(school.send_raw(bytes).status == status);
        std::erase_if(school.guests.received, is_preflight);
        CHECK(school.guests.received.empty());
    }
    CHECK(school.send_raw(post("Content-Length: 3\r\nX-Signature: 1\r\n")).status == 200);
    CHECK(school.guests.received.size() == 1);
}

TEST_CASE("a provider's call arrives as it was sent, and the response is the daemon's")
{
    proxy_fixture school;
    const std::string body = "{\"sum\":  1.50}\r\n\0\xff";
    school.set_response(plain_response(422, "no such door"));
    const auto call = [&] {
        return school.anonymous.send("POST", "/hooks/door/main", body,
            {{"Content-Type", "application/json"}, {"X-Signature", "sha256=12"},
                {"Authorization", "Basic cDpw"}});
    };
    const auto reported = call();
    CHECK(reported.status == 422);
    CHECK(reported.text == "no such door");
    const auto& received = school.guests.received.at(0);
    CHECK(received.body == body);
    CHECK(received.header("X-Signature") == "sha256=12");
    CHECK(received.header("Authorization") == "Basic cDpw");
    CHECK(received.verified_caller());
}

TEST_CASE("a daemon's fragment gets the site layout, except in the Mini App")
{
    proxy_fixture school;
    school.set_response(fragment_response("Guests <3", "<p id=\"mine\">Boris</p>", /*is_wide=*/true));
    auto boris = school.staff_browser("boris@example.net");
    const auto page = boris.get("/admin/guests");
    CHECK(page.status == 200);
    CHECK(page.contains("<title>Guests &lt;3 · Coursegate</title>"));
    CHECK(page.contains("<p id=\"mine\">Boris</p>"));
    CHECK(page.contains("<a href=\"/admin/guests\" aria-current=\"page\">Analytics</a>"));
    CHECK(page.contains("<a href=\"/admin/guests/all\">Problems</a>"));
    CHECK(page.header("Content-Type") == "text/html; charset=utf-8");
    CHECK(page.header("Cache-Control") == "no-store");
    CHECK_FALSE(
        school.staff_browser("sonja@example.net").get("/admin/students").contains("/admin/guests/all"));

    school.site.wiring().urls.has_mini_app = true;
    const std::string app_token(64, 'a');
    school.gateway.sql(
        "insert into accounts.sessions (session_id, token_hash, user_id, signed_in_by, user_agent, address, expires_at)"
        " values (gen_random_uuid(), sha256('" +
        app_token + "'), '" + school.anna + "', 'mini_app', '', '', now() + interval '1 hour')");
    CHECK(school.anonymous.get("/app/guests/1").contains("data-pages=\"/guests/{id}\""));
    CHECK(school.anonymous.get("/app/parts/guests/1").status == 401);
    CHECK(school.anonymous.get("/app/parts/guests/1", bearer_header(app_token)).text ==
          "<p id=\"mine\">Boris</p>");
    school.set_response(plain_response(303, "", "Location: /guests/1\r\n"));
    const auto done = school.anonymous.post("/app/guests/1", {{"name", "Boris"}}, bearer_header(app_token));
    CHECK(done.status == 204);
    CHECK(done.header("Location") == "/guests/1");
}

TEST_CASE("a daemon that is down, hangs or sends garbage does not affect other requests")
{
    proxy_fixture school;
    const std::string cut = "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nhalf of";
    const auto hang_up_after = [&](std::string bytes) {
        school.guests.next = [bytes](wire::peer& peer, const received_request&) -> async::task<void> {
            co_await peer.send(bytes);
            boost::system::error_code ignored;
            peer.socket.close(ignored);
        };
    };
    for (const auto& nonsense : {std::string("what?\r\n\r\n"), cut, std::string(),
             plain_response(200, "{}", "Content-Type: " + std::string(site::part_type) + "\r\n"),
             plain_response(303, "", "Location: //evil.example/\r\n"), plain_response(700, "")})
    {
        INFO(nonsense);
        hang_up_after(nonsense);
        CHECK(school.student.get("/guests/1").status == 502);
        CHECK(school.student.get("/dashboard").status == 200);
    }
    const auto unknown = school.anonymous.get("/v1/guests", bearer_header(token));
    CHECK(unknown.status == 502);
    CHECK(unknown.contains("\"outcome_unknown\""));

    // A huge response goes on as it comes.
    school.set_response(plain_response(200, std::string(3'000'000, 'x'), "Content-Type: text/csv\r\n"));
    CHECK(school.student.get("/guests/1").text == std::string(3'000'000, 'x'));

    // Anna waits for four pages of the daemon, and reads her dashboard meanwhile.
    second_gateway hurried{
        school.gateway, gateway_stubs{nullptr, {}, nullptr, {school.guests.daemon_config()}, 5s}};
    int waiting = 0;
    school.guests.next = [&](wire::peer& peer, const received_request&) -> async::task<void> {
        ++waiting;
        co_await peer.read_all();
    };
    std::vector<std::string> order;
    school.gateway.run([&]() -> async::task<void> {
        http::client web(school.gateway.executor());
        const auto ask = [&](const std::string& path) {
            http::client_request request;
            request.url = "http://127.0.0.1:" + std::to_string(hurried.port()) + path;
            request.headers.set("Cookie", "__Host-session=" + school.student.token());
            request.deadline = 50s;
            return request;
        };
        async::task_group gate(school.gateway.executor());
        for (int i = 0; i < 4; ++i)
            gate.spawn("slow", [&]() -> async::task<void> {
                const auto response = co_await web.send(ask("/guests/1"));
                order.push_back("guests " + std::to_string(response ? response->status : 0));
            });
        const bool hangs = co_await testkit::eventually_async(20s, [&] { return waiting == 2; });
        CHECK(hangs);
        const auto own = co_await web.send(ask("/dashboard"));
        order.push_back("dashboard " + std::to_string(own ? own->status : 0));
        co_await gate.close(/*cancel=*/false);
    });
    CHECK(order.size() == 5);
    CHECK(order.front() == "dashboard 200");
    CHECK(order.back() == "guests 504");
}

TEST_CASE("an unreachable daemon gives 503, so that providers retry")
{
    classroom school;
    fake_daemon gone(school.gateway.executor());
    auto declared = gone.daemon_config();
    declared.url = "http://127.0.0.1:1";
    second_gateway site(school.gateway, gateway_stubs{nullptr, {}, nullptr, {declared}});
    test_browser browser(school.gateway, site.port());
    for (int i = 0; i < 5; ++i) { // also after the circuit breaker has opened
        const auto hook = browser.send("POST", "/hooks/door/main", "{}");
        CHECK(hook.status == 503);
        CHECK_FALSE(hook.header("Retry-After").empty());
    }
    const auto page = browser.get("/open/1");
    CHECK(page.status == 503);
    CHECK(page.contains("Page temporarily unavailable"));
    CHECK(browser.get("/login").status == 200);
}

TEST_CASE("a stream of a daemon comes as it is written, and ends with the session")
{
    proxy_fixture school;
    bool is_left = false;
    school.guests.next = [&](wire::peer& peer, const received_request&) -> async::task<void> {
        co_await peer.send("HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\ndata: first\n\n");
        co_await testkit::yield();
        co_await peer.send("data: second\n\n");
        co_await peer.read_all();
        is_left = true;
    };
    page_updater news(school.gateway.executor(), school.gateway.db(), school.gateway.feed(),
        school.site.wiring().students.live, "second");
    auto watch = [&]() -> async::task<void> {
        co_await news.start();
        sse_client stream(school.gateway.executor(), school.site.port());
        const auto status = co_await stream.open(
            "/guests/moves", "Cookie: __Host-session=" + school.student.token() + "\r\n");
        CHECK(status == "HTTP/1.1 200 OK");
        const auto first = co_await stream.next_event(20s);
        REQUIRE(first);
        CHECK(first->data == "first");
        const auto second = co_await stream.next_event(20s);
        REQUIRE(second);
        CHECK(second->data == "second");
        school.gateway.sql("delete from accounts.sessions");
        news.recheck_sessions();
        const auto more = co_await stream.next_event(20s);
        CHECK_FALSE(more);
        CHECK(stream.ended());
        const bool left = co_await testkit::eventually_async(20s, [&] { return is_left; });
        CHECK(left);
        co_await news.stop();
    };
    school.gateway.run(watch);
}

TEST_CASE("a daemon can't take a path that could be the gateway's own")
{
    classroom school;
    fake_daemon thief(school.gateway.executor());
    auto declared = thief.daemon_config();
    declared.routes.push_back(declared.routes.front());
    declared.routes.back().path = "/admin/students/guests"; // "/admin/students/{id}" is taken
    CHECK_THROWS_WITH(second_gateway(school.gateway, gateway_stubs{nullptr, {}, nullptr, {declared}}),
        "services/guest-list/slice.json: the path '/admin/students/guests' conflicts with the route '/admin/students/{id}' of "
        "web-gateway");
}
