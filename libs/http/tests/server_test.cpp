// Routes, and how requests and responses are framed.
#include "server_fixture.hpp"

#include "coursegate/base/error.hpp"
#include "coursegate/testkit/malformed_requests.hpp"

#include <random>

using namespace coursegate;
using namespace coursegate::http;
using namespace coursegate::http::tests;

TEST_CASE("a route gets its path parameters and query decoded")
{
    test_server site(
        {make_route("GET", "/v1/users/{id}/lessons/{lesson}", [](request& request) -> async::task<response> {
            auto ids = request.query.get_all("ids[]");
            co_return response::text(200,
                request.path_parameters["id"] + "|" + request.path_parameters["lesson"] + "|" +
                    request.query.get("q").value_or("-") + "|" + ids.at(0) + ids.at(1) + "|" + request.path);
        })});
    site.send_raw(get("/v1/users/a%2Fb/lessons/%D1%8F?q=x+y%21&ids[]=1&ids%5B%5D=2"), [](const auto& reply) {
        CHECK(reply.status == 200);
        CHECK(reply.body == "a/b|я|x y!|12|/v1/users/a/b/lessons/я");
    });
}

TEST_CASE("cookies lose their prefix and Secure only on a server that is set up for that")
{
    const auto echo_cookies = make_route("GET", "/", [](request& request) -> async::task<response> {
        auto out = response::text(200, request.headers.get("Cookie").value_or(""));
        out.headers.add("Set-Cookie", "__Host-session=new; Path=/; HttpOnly; Secure; SameSite=Lax");
        co_return out;
    });
    const std::string cookies = "session=plain; __Host-session=stale; __Host-known=kept";
    const auto from_loopback = get("/", "X-Forwarded-Proto: http\r\nCookie: " + cookies + "\r\n");
    test_server({echo_cookies}).send_raw(from_loopback, [&](const auto& reply) {
        CHECK(reply.body == cookies);
        CHECK(reply.headers.at("set-cookie") == "__Host-session=new; Path=/; HttpOnly; Secure; SameSite=Lax");
    });
    server_settings plain;
    plain.plain_cookies = true;
    test_server({echo_cookies}, plain).send_raw(from_loopback, [](const auto& reply) {
        CHECK(reply.body == "session=plain; __Host-session=plain; __Host-known=kept");
        CHECK(reply.headers.at("set-cookie") == "session=new; Path=/; HttpOnly; SameSite=Lax");
    });
}

TEST_CASE("of two patterns that fit, the literal one answers")
{
    test_server harness({text_route("GET", "/v1/grants/{id}", "one"),
        text_route("GET", "/v1/grants/stream", "stream"), text_route("DELETE", "/v1/grants/{id}", "gone")});
    harness.run([](server& site) -> async::task<void> {
        const auto client = co_await dial(site.port());
        co_await client->send(get("/v1/grants/stream") + get("/v1/grants/7") +
                              "DELETE /v1/grants/stream HTTP/1.1\r\nHost: x\r\n\r\n");
        co_await expect_body(*client, "stream");
        co_await expect_body(*client, "one");
        co_await expect_body(*client, "gone");
    });
}

TEST_CASE("an unknown path is 404, a known one with another method 405 that says which")
{
    test_server harness({text_route("GET", "/v1/users", "list"), text_route("POST", "/v1/users", "new"),
        text_route("GET", "/v1/users/{id}", "one")});
    harness.run([](server& site) -> async::task<void> {
        const auto client = co_await dial(site.port());
        co_await client->send(
            get("/v1/nobody") + get("/v1/users/") + "DELETE /v1/users HTTP/1.1\r\nHost: x\r\n\r\n");
        for (int i = 0; i < 2; ++i) {
            const auto missing = co_await client->read_reply();
            CHECK(missing.status == 404);
            CHECK(error_of(missing) == "not_found");
        }
        auto wrong = co_await client->read_reply();
        CHECK(wrong.status == 405);
        CHECK(wrong.headers["allow"] == "GET, HEAD, POST");
        CHECK(error_of(wrong) == "method_not_allowed");
        CHECK(wrong.headers["content-type"] == "application/json; charset=utf-8");
    });
}

TEST_CASE("the server's own error responses can be customized")
{
    server_settings settings;
    settings.render_error = [](const request& request, response& reply) {
        reply.headers.set("Content-Type", "text/html");
        reply.body = "<p>" + request.path + " " + std::to_string(reply.status);
    };
    test_server harness({text_route("GET", "/v1/users", "list"), make_route("GET", "/broken",
                                                                     [](request&) -> async::task<response> {
                                                                         throw std::runtime_error("secret");
                                                                     })},
        settings);
    harness.run([](server& site) -> async::task<void> {
        const auto client = co_await dial(site.port());
        co_await client->send(get("/nobody") + "DELETE /v1/users HTTP/1.1\r\nHost: x\r\n\r\n" +
                              get("/broken") + get("/v1/users"));
        co_await expect_body(*client, "<p>/nobody 404");
        auto wrong = co_await client->read_reply();
        CHECK(wrong.status == 405);
        CHECK(wrong.headers["allow"] == "GET, HEAD");
        CHECK(wrong.headers["content-type"] == "text/html");
        CHECK(wrong.body == "<p>/v1/users 405");
        co_await expect_body(*client, "<p>/broken 500");
        co_await expect_body(*client, "list"); // a handler's own response stays as it is
    });
}

TEST_CASE("HEAD is answered by the GET route, without the body")
{
    test_server harness({text_route("GET", "/page", "twelve bytes")});
    harness.run([](server& site) -> async::task<void> {
        const auto client = co_await dial(site.port());
        co_await client->send("HEAD /page HTTP/1.1\r\nHost: x\r\n\r\n" + get("/page"));
        auto head = co_await client->read_reply(/*to_head=*/true);
        CHECK(head.status == 200);
        CHECK(head.headers["content-length"] == "12");
        co_await expect_body(*client, "twelve bytes");
    });
}

TEST_CASE("duplicate and malformed routes are rejected at once")
{
    boost::asio::io_context loop;
    const std::vector<route> twice = {text_route("GET", "/a/{x}", ""), text_route("GET", "/a/{y}", "")};
    CHECK_THROWS_AS(server(loop.get_executor(), {}, twice), std::logic_error);
    const std::vector<route> no_slash = {text_route("GET", "a", "")};
    CHECK_THROWS_AS(server(loop.get_executor(), {}, no_slash), std::logic_error);
    const std::vector<route> same_name = {text_route("GET", "/{a}/{a}", "")};
    CHECK_THROWS_AS(server(loop.get_executor(), {}, same_name), std::logic_error);
}

TEST_CASE("an address that is in use is reported")
{
    boost::asio::io_context loop;
    wire::tcp::acceptor taken(loop, {boost::asio::ip::address_v4::loopback(), 0});
    server_settings settings;
    settings.port = taken.local_endpoint().port();
    server site(loop.get_executor(), settings, {});
    testkit::run(loop, [&]() -> async::task<void> {
        std::string text;
        try {
            co_await site.start();
        }
        catch (const base::bad_configuration& e) {
            text = e.what();
        }
        CHECK(text == "could not listen on 127.0.0.1:" + std::to_string(settings.port) +
                          " (HOST, PORT): Address already in use");
        CHECK_FALSE(site.check().ok);
        co_await site.stop();
    });
}

TEST_CASE("a malformed request is rejected and the connection closed")
{
    test_server harness({echo_route("/echo"), text_route("GET", "/{any}", "")});
    const auto cases = testkit::malformed_requests("/echo");
    harness.run([&](server& site) -> async::task<void> {
        for (const auto& [text, status] : cases) {
            INFO(text);
            const auto client = co_await dial(site.port());
            co_await client->send(text);
            auto reply = co_await client->read_reply();
            CHECK(reply.status == status);
            CHECK(reply.headers["connection"] == "close");
            CHECK(reply.headers.count("x-request-id") == 1);
            CHECK(reply.headers["x-content-type-options"] == "nosniff");
            co_await expect_rest(*client, "");
            CHECK_FALSE(client->was_reset);
        }
    });
}

TEST_CASE("a request means the same however its bytes are cut into packets")
{
    const std::string text = "POST /echo?a=1 HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n"
                             "4;ext=1\r\nabcd\r\n6\r\nefghij\r\n0\r\nTrailer: x\r\n\r\n"
                             "POST /echo HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\nxyz";
    test_server harness({echo_route("/echo")});
    harness.run([&](server& site) -> async::task<void> {
        for (std::size_t cut = 0; cut < text.size(); ++cut) {
            INFO(cut);
            const auto client = co_await dial(site.port());
            client->socket.set_option(wire::tcp::no_delay(true));
            co_await client->send(text.substr(0, cut));
            co_await testkit::yield();
            co_await testkit::yield();
            co_await client->send(text.substr(cut));
            co_await expect_body(*client, "10:abcdefghij");
            co_await expect_body(*client, "3:xyz");
        }
    });
}

TEST_CASE("a trailer can't smuggle in a header")
{
    test_server site({make_route("POST", "/who", [](request& request) -> async::task<response> {
        co_return response::text(200, request.headers.get("Authorization").value_or("nobody"));
    })});
    site.send_raw(
        "POST /who HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\nAuthorization: "
        "admin\r\n\r\n",
        [](const auto& r) { CHECK(r.body == "nobody"); });
}

TEST_CASE("requests in one packet are answered one after another")
{
    int at_once = 0, max_at_once = 0;
    test_server harness({make_route("GET", "/{n}", [&](request& request) -> async::task<response> {
        max_at_once = std::max(max_at_once, ++at_once);
        co_await testkit::yield();
        --at_once;
        co_return response::text(200, request.path_parameters["n"]);
    })});
    harness.run([&](server& site) -> async::task<void> {
        const auto client = co_await dial(site.port());
        std::string all;
        for (int i = 0; i < 50; ++i)
            all += get("/" + std::to_string(i));
        co_await client->send(all);
        for (int i = 0; i < 50; ++i)
            co_await expect_body(*client, std::to_string(i));
        CHECK(max_at_once == 1);
    });
}

TEST_CASE("a connection is kept or ended as the request asks")
{
    test_server harness({text_route("GET", "/", "ok")});
    harness.run([](server& site) -> async::task<void> {
        auto client = co_await dial(site.port());
        co_await client->send(get("/", "Connection: close\r\n"));
        auto reply = co_await client->read_reply();
        CHECK(reply.headers["connection"] == "close");
        co_await expect_rest(*client, "");

        client = co_await dial(site.port());
        co_await client->send("GET / HTTP/1.0\r\n\r\n");
        reply = co_await client->read_reply();
        CHECK(reply.body == "ok");
        co_await expect_rest(*client, "");

        client = co_await dial(site.port());
        co_await client->send("GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
        reply = co_await client->read_reply();
        CHECK(reply.headers["connection"] == "keep-alive");
        co_await client->send("\r\n" + get("http://elsewhere/"));
        co_await expect_body(*client, "ok");
    });
}

TEST_CASE("Expect: 100-continue is answered before the body, and not where the body isn't wanted")
{
    server_settings limits;
    limits.body_limit = 10;
    test_server harness({echo_route("/echo")}, limits);
    harness.run([](server& site) -> async::task<void> {
        auto client = co_await dial(site.port());
        co_await client->send(
            "POST /echo HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 3\r\n\r\n");
        co_await expect_head(*client, "HTTP/1.1 100 Continue\r\n\r\n");
        co_await client->send("abc");
        co_await expect_body(*client, "3:abc");

        client = co_await dial(site.port());
        co_await client->send(
            "POST /echo HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 11\r\n\r\n");
        co_await expect_status(*client, 413);
        client = co_await dial(site.port());
        co_await client->send(
            "POST /nowhere HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 3\r\n\r\n");
        co_await expect_status(*client, 404);
    });
}

TEST_CASE("an unavailable dependency gives 503 with Retry-After")
{
    test_server site({make_route("GET", "/", [](request&) -> async::task<response> {
        throw base::dependency_down("no PostgreSQL at 10.0.0.5");
        co_return response{};
    })});
    site.send_raw(get("/"), [](auto reply) {
        CHECK(reply.status == 503);
        CHECK(reply.headers["retry-after"] == "2");
        CHECK(error_of(reply) == "unavailable");
        CHECK(!reply.body.contains("10.0.0.5"));
    });
}

TEST_CASE("every response carries the security headers, and a handler may choose its own")
{
    test_server harness(
        {text_route("GET", "/", "ok"), make_route("GET", "/own", [](request&) -> async::task<response> {
             auto r = response::html(200, "<p>");
             r.headers.set("content-security-policy", "default-src 'none'");
             co_return r;
         })});
    harness.run([](server& site) -> async::task<void> {
        const auto client = co_await dial(site.port());
        co_await client->send(get("/") + get("/missing") + get("/own"));
        for (int i = 0; i < 3; ++i) {
            auto reply = co_await client->read_reply();
            CHECK(reply.headers["x-content-type-options"] == "nosniff");
            CHECK(reply.headers["referrer-policy"] == "strict-origin");
            if (i == 2)
                CHECK(reply.headers["content-security-policy"] == "default-src 'none'");
            else
                CHECK(reply.headers["content-security-policy"].contains("frame-ancestors 'none'"));
            CHECK(reply.headers.count("server") == 0);
            CHECK(reply.headers["date"].size() == 29);
        }
    });
}

TEST_CASE("stopping lets requests finish, closes the idle and the streams, and accepts nobody")
{
    boost::asio::io_context loop{1};
    bool go_on = false, stream_saw_it = false;
    const std::vector<route> routes = {make_route("GET", "/slow",
                                           [&](request&) -> async::task<response> {
                                               co_await testkit::eventually_async(10s, [&] { return go_on; });
                                               co_return response::text(200, "finished");
                                           }),
        make_route("GET", "/stream",
            [&](request&) -> async::task<response> {
                response reply;
                reply.stream = [&](stream_writer& out) -> async::task<void> {
                    co_await out.write("hello");
                    co_await testkit::eventually_async(10s, [&out] { return !out.is_open(); });
                    stream_saw_it = true;
                };
                co_return reply;
            }),
        text_route("GET", "/", "ok")};
    server site(loop.get_executor(), {}, routes);
    testkit::run(loop, [&]() -> async::task<void> {
        co_await site.start();
        CHECK(site.check().ok);
        const auto slow = co_await dial(site.port());
        const auto idle = co_await dial(site.port());
        const auto stream = co_await dial(site.port());
        const auto half = co_await dial(site.port());
        co_await idle->send(get("/"));
        co_await expect_body(*idle, "ok");
        co_await stream->send(get("/stream"));
        co_await stream->read_until("hello\r\n");
        co_await half->send("GET / HTTP/1.1\r\nHo");
        co_await slow->send(get("/slow") + get("/slow"));

        bool stopped = false;
        boost::asio::co_spawn(loop, site.stop(), [&](std::exception_ptr) { stopped = true; });
        co_await expect_rest(*idle, "");
        co_await expect_rest(*stream, "0\r\n\r\n");
        CHECK(stream_saw_it);
        CHECK_FALSE(site.check().ok);
        CHECK_FALSE(stopped);
        boost::system::error_code refused;
        wire::tcp::socket late(loop);
        late.connect(
            {boost::asio::ip::address_v4::loopback(), static_cast<std::uint16_t>(site.port())}, refused);
        CHECK(refused);

        go_on = true;
        auto reply = co_await slow->read_reply();
        CHECK(reply.body == "finished");
        CHECK(reply.headers["connection"] == "close");
        co_await expect_rest(*slow, ""); // the second one was not begun
        co_await half->send("st: x\r\n\r\n");
        reply = co_await half->read_reply();
        CHECK(reply.body == "ok");
        CHECK(reply.headers["connection"] == "close");
        half->socket.close();
        slow->socket.close();
        co_await expect_soon(stopped);
        co_await site.stop();
    });
}

TEST_CASE("a server that was stopped and started again serves")
{
    boost::asio::io_context loop{1};
    server site(loop.get_executor(), {}, {text_route("GET", "/", "ok")});
    testkit::run(loop, [&]() -> async::task<void> {
        for (int i = 0; i < 2; ++i) {
            co_await site.start();
            CHECK(site.check().ok);
            const auto p = co_await dial(site.port());
            co_await p->send(get("/", "Connection: close\r\n"));
            co_await expect_body(*p, "ok");
            co_await site.stop();
        }
    });
}

TEST_CASE("stopping a server that never started does nothing")
{
    boost::asio::io_context loop{1};
    server site(loop.get_executor(), {}, {});
    testkit::run(loop, [&]() -> async::task<void> {
        co_await site.stop();
        co_await site.stop();
    });
}

TEST_CASE("no damaged request stops the server from answering the next one")
{
    const unsigned seed = std::random_device{}();
    INFO("seed " << seed);
    std::mt19937 random(seed);
    const std::string whole =
        "POST /echo?a=%20b HTTP/1.1\r\nHost: x\r\nConnection: close\r\nX-Request-Id: r\r\n"
        "Transfer-Encoding: chunked\r\n\r\n5;e=1\r\nhello\r\n0\r\nT: x\r\n\r\n";
    server_settings limits;
    limits.header_limit = 1024;
    limits.body_limit = 1000;
    limits.read_deadline = 5s;
    limits.access_log = false;
    test_server harness({echo_route("/echo")}, limits);
    harness.run([&](server& site) -> async::task<void> {
        for (int i = 0; i < 300; ++i) {
            auto text = whole;
            for (unsigned n = 1 + random() % 4; n > 0; --n) {
                const auto at = random() % text.size();
                switch (random() % 4) {
                case 0:
                    text[at] = static_cast<char>(random());
                    break;
                case 1:
                    text.erase(at, 1 + random() % 8);
                    break;
                case 2:
                    text.insert(at, text.substr(random() % text.size(), random() % 200));
                    break;
                default:
                    text.insert(at, 1 + random() % 300, "\r\n0: "[random() % 5]);
                }
                if (text.empty())
                    text = "x";
            }
            const auto client = co_await dial(site.port());
            co_await client->send(text);
            boost::system::error_code ignored;
            client->socket.shutdown(wire::tcp::socket::shutdown_send, ignored);
            const auto message = co_await client->read_all();
            if (!message.empty() && message.substr(0, 9) != "HTTP/1.1 ")
                FAIL(text << " was answered " << message);
        }
        const auto p = co_await dial(site.port());
        co_await p->send(whole);
        co_await expect_body(*p, "5:hello");
    });
}
