// Client identification and the access log.
#include "server_fixture.hpp"

#include "coursegate/base/trace.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/testkit/captured_log.hpp"

using namespace coursegate;
using namespace coursegate::http;
using namespace coursegate::http::tests;
using testkit::captured_log;

TEST_CASE("a valid request ID is reused, and generated otherwise")
{
    test_server harness({make_route("GET", "/", [](request& request) -> async::task<response> {
        co_return response::text(200, request.request_id);
    })});
    harness.run([](server& site) -> async::task<void> {
        const auto client = co_await dial(site.port());
        co_await client->send(get("/", "X-Request-Id: abc-1_2.3\r\n") + get("/", "X-Request-Id: a b\r\n") +
                              get("/") + get("/", "X-Request-Id: " + std::string(65, 'a') + "\r\n"));
        auto reply = co_await client->read_reply();
        CHECK(reply.body == "abc-1_2.3");
        CHECK(reply.headers["x-request-id"] == "abc-1_2.3");
        for (int i = 0; i < 3; ++i) {
            reply = co_await client->read_reply();
            CHECK(reply.body.size() == 36);
            CHECK(reply.headers["x-request-id"] == reply.body);
        }
    });
}

TEST_CASE("the trace id of a request is its caller's, or one of its own, and is in every line about it")
{
    std::vector<std::string> traces;
    test_server harness({make_route("GET", "/", [&](request& request) -> async::task<response> {
        traces.push_back(request.traceparent);
        const captured_log lines;
        request.log.info("handled");
        co_return response::text(200, lines.lines().back());
    })});
    const std::string callers = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    harness.run([&](server& site) -> async::task<void> {
        const auto client = co_await dial(site.port());
        co_await client->send(
            get("/", "traceparent: " + callers + "\r\n") + get("/", "traceparent: 00-x\r\n") + get("/"));
        for (int i = 0; i < 3; ++i) {
            const auto reply = co_await client->read_reply();
            REQUIRE(traces.size() > static_cast<std::size_t>(i));
            const auto trace = base::trace_id_of(traces[static_cast<std::size_t>(i)]);
            CHECK(trace.size() == 32);
            CHECK(reply.body.contains("\"trace_id\":\"" + trace + "\""));
        }
        CHECK(traces[0] == callers);
        CHECK(traces[1] != traces[2]);
    });
}

TEST_CASE("an exception in a handler is logged with its detail and answered without")
{
    const captured_log lines;
    test_server harness({make_route("GET", "/throw",
                             [](request&) -> async::task<response> {
                                 throw std::runtime_error("the secret recipe");
                                 co_return response{};
                             }),
        make_route("GET", "/odd",
            [](request&) -> async::task<response> {
                throw 7;
                co_return response{};
            }),
        make_route("GET", "/status",
            [](request&) -> async::task<response> { co_return response::text(7, "secret"); }),
        make_route("GET", "/inject", [](request& request) -> async::task<response> {
            co_return response::redirect(*request.query.get("to"));
        })});
    harness.run([&](server& site) -> async::task<void> {
        const auto client = co_await dial(site.port());
        co_await client->send(get("/throw", "X-Request-Id: r1\r\n") + get("/odd") + get("/status") +
                              get("/inject?to=%0d%0aSet-Cookie:%20a=b"));
        for (int i = 0; i < 4; ++i) {
            const auto reply = co_await client->read_reply();
            CHECK(reply.status == 500);
            CHECK(error_of(reply) == "internal_error");
            CHECK(!reply.body.contains("secret"));
            CHECK(!reply.head.contains("Set-Cookie"));
        }
    });
    CHECK(lines.has("the secret recipe"));
    CHECK(lines.has("\"request_id\":\"r1\""));
}

TEST_CASE("the address of the caller is the peer's, unless a trusted proxy says otherwise")
{
    const auto echo_address = make_route("GET", "/", [](request& request) -> async::task<response> {
        co_return response::text(200, request.remote_address);
    });
    test_server plain({echo_address});
    plain.send_raw(
        get("/", "X-Forwarded-For: 9.9.9.9\r\n"), [](const auto& r) { CHECK(r.body == "127.0.0.1"); });

    server_settings behind;
    behind.trusted_proxies = {"127.0.0.1", "10.0.0.2"};
    test_server proxied({echo_address}, behind);
    proxied.send_raw(get("/", "X-Forwarded-For: 1.1.1.1, 9.9.9.9, 10.0.0.2\r\n"),
        [](const auto& r) { CHECK(r.body == "9.9.9.9"); });
    proxied.send_raw(get("/"), [](const auto& r) { CHECK(r.body == "127.0.0.1"); });
    const captured_log log;
    proxied.run([](server& site) -> async::task<void> {
        const auto proxy = co_await dial(site.port());
        for (int i = 0; i < 3; ++i) {
            co_await proxy->send(get("/", "X-Forwarded-For: nonsense\r\n"));
            co_await expect_body(*proxy, "127.0.0.1");
        }
    });
    CHECK(log.count("\"noted\":\"nonsense\"") == 1);
}

TEST_CASE("HSTS is sent only when a trusted proxy reports TLS")
{
    server_settings behind;
    behind.trusted_proxies = {"127.0.0.1"};
    test_server proxied({text_route("GET", "/", "ok")}, behind);
    proxied.send_raw(get("/", "X-Forwarded-Proto: https\r\n"),
        [](const auto& r) { CHECK(r.headers.at("strict-transport-security") == "max-age=31536000"); });
    proxied.send_raw(get("/", "X-Forwarded-Proto: http\r\n"),
        [](const auto& r) { CHECK(r.headers.count("strict-transport-security") == 0); });
    test_server plain({text_route("GET", "/", "ok")});
    plain.send_raw(get("/", "X-Forwarded-Proto: https\r\n"),
        [](const auto& r) { CHECK(r.headers.count("strict-transport-security") == 0); });
}

TEST_CASE("the access log names method, path, status and bytes, never the query")
{
    const captured_log lines;
    server_settings settings;
    settings.metrics_name = "log-test";
    test_server site({text_route("GET", "/users/{id}", "12345")}, settings);
    site.send_raw(get("/users/7?email=ann%40example.org"), [](const auto& r) { CHECK(r.status == 200); });
    CHECK(lines.has("\"path\":\"/users/7\""));
    CHECK(lines.has("\"bytes\":5"));
    CHECK_FALSE(lines.has("example.org"));
    const auto shown = metrics::render_prometheus();
    const auto at = shown.find("server=\"log-test\"");
    REQUIRE(at != std::string::npos);
    CHECK(shown.contains("route=\"/users/{id}\""));
}

TEST_CASE("the access log shows no secret of a path, whatever is asked for and however")
{
    const captured_log lines;
    test_server site({text_route("GET", "/play/{secret_id}", "ok"), text_route("GET", "/users/{id}", "ok")});
    const std::string secret = "0f3a9be1c2d4e5f60718293a4b5c6d7e8f90a1b2c3d4e5f60718293a4b5c6d7e";
    const std::string end = " HTTP/1.1\r\nHost: x\r\n\r\n";
    for (const std::string& line : {"GET /play/" + secret, "HEAD /play/" + secret, "PUT /play/" + secret,
             "PROPFIND /play/" + secret, "GET /play/" + secret + "/", "GET /play%2F" + secret,
             "GET //" + secret, "GET /" + secret, "GET /users/" + secret,
             "GET /login/" + secret + "?token=" + secret, "GET http://x/play/" + secret,
             "GET /users/7?token=" + secret, "GET /play/%zz" + secret, "GET /play/" + secret + "#" + secret})
        site.send_raw(line + end, [](const auto& r) { CHECK(r.status != 0); }, line.starts_with("HEAD"));
    CHECK_FALSE(lines.has(secret.substr(0, 16)));
    CHECK(lines.has("\"method\":\"PROPFIND\",\"path\":\"/play/{secret_id}\""));
    CHECK(lines.has("\"path\":\"/login/…\""));
}

TEST_CASE("rejected requests are logged with the client's network, and the log is rate limited")
{
    const captured_log lines;
    test_server harness({make_route("GET", "/grades/{id}", [](request&) -> async::task<response> {
        co_return response::error(403, "forbidden", "This is not yours.");
    })});
    harness.run([](server& site) -> async::task<void> {
        const auto client = co_await dial(site.port());
        for (int i = 0; i < 100; ++i) {
            co_await client->send(get("/grades/" + std::to_string(i)));
            co_await expect_status(*client, 403);
        }
    });
    CHECK(lines.count("\"message\":\"refused\"") == 31);
    CHECK(lines.has("\"network\":\"127.0.0.0/24\""));
    CHECK(lines.has("\"times\":70")); // written when the server stops or the minute ends
}
