#include "client_fixture.hpp"

#include <string>
#include <vector>

using namespace coursegate;
using namespace coursegate::http;
using namespace coursegate::http::tests;

// The spare bytes that simdjson needs behind its input (SIMDJSON_PADDING).
constexpr std::size_t simdjson_padding = 64;

TEST_CASE_METHOD(fixture, "a request goes out as asked and its response comes back whole")
{
    stub_server stub(
        loop, [](const std::string&, int) { return ok_response("hello", "X-One: 1\r\nx-two: 2\r\n"); });
    auto request = make_post_request(stub.server.url("/a?b=c#fragment"), R"({"x":1})");
    request.headers.set("Content-Type", "application/json");
    request.headers.set("Host", "elsewhere");
    const auto result = send(request);
    REQUIRE(result.has_value());
    CHECK(result->status == 200);
    CHECK(result->body == "hello");
    CHECK(result->body.capacity() >= result->body.size() + simdjson_padding);
    CHECK(result->headers.get("X-TWO") == "2");
    CHECK(result->last_byte_at.time_since_epoch().count() > 0);
    const auto sent = stub.requests.at(0);
    CHECK(sent.substr(0, sent.find("\r\n")) == "POST /a?b=c HTTP/1.1");
    CHECK(sent.contains(fmt::format("\r\nHost: 127.0.0.1:{}\r\n", stub.server.port())));
    CHECK(!sent.contains("elsewhere"));
    CHECK(sent.contains("\r\nContent-Length: 7\r\n"));
    CHECK(sent.contains("\r\nUser-Agent: coursegate/0.1\r\n"));
    CHECK(sent.contains("\r\nAccept-Encoding: gzip\r\n"));
    CHECK(sent.ends_with("\r\n\r\n{\"x\":1}"));
}

TEST_CASE_METHOD(fixture, "invalid URLs are rejected before anything is sent")
{
    for (const std::string url : {"", "stepik.org", "ftp://x/", "http://", "http://:80/", "http://a b/",
             "http://x/\r\nEvil: 1", "http://user:pw@x/", "http://x:0/", "http://x:70000/", "http://x:8o/",
             "http://[::1/", "http://x/ä", "//x/"})
    {
        INFO(url);
        const auto a = send(get(url));
        CHECK(failed_with(a, errc::bad_url));
        CHECK(is_definitely_unsent(a.error()));
    }
    auto evil = get("http://127.0.0.1:1/");
    evil.method = "GET / HTTP/1.1\r\nX:";
    CHECK_THROWS_AS(send(evil), std::invalid_argument);
}

TEST_CASE_METHOD(fixture, "nobody listening is not_sent, for every kind of request")
{
    const auto url = fmt::format("http://127.0.0.1:{}/?key=topsecret", wire::closed_port(loop));
    for (const auto& r : {get(url), make_post_request(url)}) {
        const auto result = send(r);
        CHECK(failed_with(result, errc::not_sent));
        CHECK(is_definitely_unsent(result.error()));
        CHECK(!result.error().detail.contains("topsecret"));
    }
    const auto unknown = send(get("http://no-such-host.invalid/"));
    CHECK(failed_with(unknown, errc::not_sent));
    const auto by_name = send(get(fmt::format("http://localhost:{}/", wire::closed_port(loop))));
    CHECK(failed_with(by_name, errc::not_sent));
}

TEST_CASE_METHOD(fixture, "a client for public addresses connects to no other, by whatever name")
{
    int connections = 0;
    scripted_server server(loop, [&](peer& connection, int) -> async::task<void> {
        ++connections;
        co_await connection.read_until("\r\n\r\n");
    });
    client_settings careful;
    careful.public_addresses_only = true;
    for (const std::string host : {"127.0.0.1", "localhost", "127.1", "[::ffff:127.0.0.1]", "0"}) {
        const auto port = server.url().substr(server.url().rfind(':'));
        const auto result = send(get("http://" + host + port), careful);
        INFO(host);
        REQUIRE(failed_with(result, errc::not_sent));
        CHECK_THAT(result.error().detail, Catch::Contains("private network"));
    }
    CHECK(connections == 0);
}

TEST_CASE_METHOD(fixture, "a request that went out without a whole response has an unknown outcome")
{
    const std::vector<std::pair<std::string, scripted_server::script>> cases = {
        {"closed after the request", respond_and_close("")},
        {"reset after the request",
            [](peer& connection, int) -> async::task<void> {
                const auto request = co_await connection.read_until("\r\n\r\n");
                connection.reset();
            }},
        {"closed unread", [](peer&, int) -> async::task<void> { co_return; }},
        {"half a status line", respond_and_close("HTTP/1.1 20")},
        {"half a head", respond_and_close("HTTP/1.1 200 OK\r\nContent-Le")},
        {"no body", respond_and_close("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n")},
        {"a cut body", respond_and_close("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nabcd")},
        {"a cut large body", respond_and_close("HTTP/1.1 200 OK\r\nContent-Length: 500000\r\n\r\n" +
                                               std::string(499'999, 'x'))},
        {"a cut chunk", respond_and_close("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nabc")},
        {"chunks without an end",
            respond_and_close("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nabcde\r\n")},
        {"a cut gzip body",
            respond_and_close("HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\nContent-Length: 500\r\n\r\n" +
                              gzip(std::string(100, 'a')))},
        {"only a 100", respond_and_close("HTTP/1.1 100 Continue\r\n\r\n")},
    };
    for (const auto& [name, script] : cases)
        for (const bool is_post : {false, true}) {
            INFO(name << (is_post ? " (POST)" : " (GET)"));
            const auto a = send_to_script(script, is_post);
            CHECK(failed_with(a, errc::unknown_outcome));
            CHECK_FALSE(is_definitely_unsent(a.error()));
        }
}

TEST_CASE_METHOD(fixture, "non-HTTP data is a bad response")
{
    for (const std::string text :
        {"SSH-2.0-OpenSSH_9.2\r\n", "<html>not http</html>", "HTTP/1.1 banana\r\n\r\n",
            "HTTP/1.1 200 OK\r\nContent-Length: many\r\n\r\n",
            "HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nab",
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nxyz\r\n", "HTTP/1.1 101 Switching\r\n\r\n"})
    {
        INFO(text);
        const auto a = send_to_script(respond_and_close(text), /*is_post=*/true);
        CHECK(failed_with(a, errc::bad_response));
        CHECK_FALSE(is_definitely_unsent(a.error()));
    }
    CHECK(failed_with(send_to_script(respond_and_close("HTTP/1.1 200 OK\r\nX: " + std::string(100'000, 'x'))),
        errc::bad_response));
    CHECK(failed_with(
        send_to_script(respond_and_close(
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n0\r\nX: " + std::string(100'000, 'x'))),
        errc::bad_response));
}

TEST_CASE_METHOD(fixture, "every way to end a body is understood")
{
    const std::string large(1'200'000, 'j');
    const std::vector<std::pair<std::string, std::string>> cases = {
        {"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello", "hello"},
        {"HTTP/1.1 200 OK\r\n\r\nhello", "hello"},
        {"HTTP/1.0 200 OK\r\n\r\nhello", "hello"},
        {"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhe\r\n3;x=y\r\nllo\r\n0\r\nTrailer: "
         "t\r\n\r\n",
            "hello"},
        {"HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\nHTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 "
         "OK\r\nContent-Length: 5\r\n\r\nhello",
            "hello"},
        {"HTTP/1.1 204 No Content\r\n\r\n", ""},
        {"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n", ""},
        {ok_response(large), large},
        {fmt::format("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n{:x}\r\n{}\r\n0\r\n\r\n",
             large.size(), large),
            large},
        {"HTTP/1.1 200 OK\r\n\r\n" + large, large},
        {ok_response(gzip("hello"), "Content-Encoding: gzip\r\n"), "hello"},
        {ok_response(gzip("hel") + gzip("lo"), "Content-Encoding: x-gzip\r\n"), "hello"},
        {ok_response(gzip(large), "Content-Encoding: gzip\r\n"), large},
        {ok_response(gzip(""), "Content-Encoding: gzip\r\n"), ""},
        {ok_response("", "Content-Encoding: gzip\r\n"), ""},
        {"HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\n\r\n" + gzip(large), large},
        {"HTTP/1.1 404 Not Found\r\nContent-Encoding: identity\r\nContent-Length: 5\r\n\r\nhello", "hello"},
    };
    for (const auto& [text, body] : cases) {
        INFO(text.substr(0, 120));
        const auto result = send_to_script(respond_and_close(text));
        REQUIRE(result.has_value());
        CHECK((result->body == body));
        CHECK(result->body.capacity() >= result->body.size() + simdjson_padding);
        CHECK_FALSE(result->headers.has("Link"));
        CHECK_FALSE(result->headers.has("Trailer"));
        CHECK(result->headers.get("Content-Encoding") != "gzip");
    }
}

TEST_CASE_METHOD(fixture, "a response to HEAD has no body, whatever its head says")
{
    stub_server stub(
        loop, [](const std::string&, int) { return "HTTP/1.1 200 OK\r\nContent-Length: 500\r\n\r\n"; });
    client web(loop.get_executor());
    for (int i = 0; i < 2; ++i) {
        auto r = get(stub.server.url());
        r.method = "HEAD";
        const auto result = send(web, r);
        REQUIRE(result.has_value());
        CHECK(result->body.empty());
        CHECK(result->headers.get("Content-Length") == "500");
    }
    CHECK(stub.server.accepted() == 1);
}

TEST_CASE_METHOD(fixture, "gzip that is broken, cut or not gzip is a bad response")
{
    auto damaged = gzip(std::string(5000, 'a') + "b");
    damaged[damaged.size() / 2] = static_cast<char>(damaged[damaged.size() / 2] ^ 0x55);
    auto wrong_sum = gzip("hello");
    wrong_sum[wrong_sum.size() - 6] = static_cast<char>(wrong_sum[wrong_sum.size() - 6] ^ 1);
    const auto whole = gzip("hello, hello, hello");
    for (const auto& body : {damaged, wrong_sum, whole.substr(0, whole.size() - 1), whole.substr(0, 12),
             whole + "junk", std::string("plain text")})
    {
        const auto a = send_to_script(respond_and_close(ok_response(body, "Content-Encoding: gzip\r\n")));
        CHECK(failed_with(a, errc::bad_response));
    }
    CHECK(failed_with(send_to_script(respond_and_close(ok_response("abc", "Content-Encoding: br\r\n"))),
        errc::bad_response));
}

TEST_CASE_METHOD(fixture, "a response larger than allowed is stopped, also one that only unpacks to it")
{
    const auto bomb = gzip(std::string(200'000'000, '\0'));
    REQUIRE(bomb.size() < 400'000);
    for (const auto& text :
        {ok_response(std::string(1001, 'x')), "HTTP/1.1 200 OK\r\n\r\n" + std::string(1001, 'x'),
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3e9\r\n" + std::string(1001, 'x') +
                "\r\n0\r\n\r\n",
            std::string("HTTP/1.1 200 OK\r\nContent-Length: 99999999999\r\n\r\n"),
            ok_response(bomb, "Content-Encoding: gzip\r\n")})
    {
        scripted_server server(loop, respond_and_close(text));
        auto request = get(server.url());
        request.max_response_bytes = 1000;
        CHECK(failed_with(send(request), errc::too_large));
        if (text.contains("99999999999"))
            continue; // promised and never sent
        request.truncate_response = true;
        const auto cut = send(request);
        REQUIRE(cut.has_value());
        CHECK(cut->status == 200);
        CHECK(cut->body.size() == 1000);
    }
    scripted_server server(
        loop, respond_and_close(ok_response(gzip(std::string(1000, 'x')), "Content-Encoding: gzip\r\n")));
    auto r = get(server.url());
    r.max_response_bytes = 1000;
    const auto a = send(r);
    REQUIRE(a.has_value());
    CHECK(a->body.size() == 1000);
}

TEST_CASE_METHOD(fixture, "a connection is kept and used again, and not kept when the response says so")
{
    stub_server stub(loop,
        [](const std::string&, int n) { return ok_response("x", n == 3 ? "Connection: close\r\n" : ""); });
    client web(loop.get_executor());
    for (int i = 0; i < 3; ++i)
        CHECK(send(web, get(stub.server.url())).has_value());
    CHECK(stub.server.accepted() == 1);
    CHECK(send(web, get(stub.server.url())).has_value());
    CHECK(stub.server.accepted() == 2);

    client_settings impatient;
    impatient.keep_idle = 0ms;
    client other(loop.get_executor(), impatient);
    CHECK(send(other, get(stub.server.url())).has_value());
    CHECK(send(other, get(stub.server.url())).has_value());
    CHECK(stub.server.accepted() == 4);
}

TEST_CASE_METHOD(fixture, "a connection with something unread on it is not used again")
{
    int connections = 0;
    scripted_server server(loop, [&](peer& connection, int connection_number) -> async::task<void> {
        connections = connection_number;
        auto request = co_await connection.read_until("\r\n\r\n");
        co_await connection.send(
            ok_response("first") +
            (connection_number == 1 ? "HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\nsecret" : ""));
        request = co_await connection.read_until("\r\n\r\n");
    });
    client web(loop.get_executor());
    for (int i = 0; i < 2; ++i) {
        const auto a = send(web, get(server.url()));
        REQUIRE(a.has_value());
        CHECK(a->body == "first");
    }
    CHECK(connections == 2);
}

TEST_CASE_METHOD(fixture, "a kept connection that the server has closed is noticed before it is used")
{
    bool closed = false;
    scripted_server server(loop, [&](peer& connection, int) -> async::task<void> {
        const auto request = co_await connection.read_until("\r\n\r\n");
        co_await connection.send(ok_response("x"));
        connection.socket.close();
        closed = true;
    });
    client web(loop.get_executor());
    for (int i = 0; i < 3; ++i) {
        const auto a = send(web, make_post_request(server.url()));
        REQUIRE(a.has_value());
        testkit::run(loop, [&]() -> async::task<void> {
            const bool has_happened = co_await testkit::eventually_async(20s, [&] { return closed; });
            CHECK(has_happened);
        });
        closed = false;
    }
    CHECK(server.accepted() == 3);
}

// The server closes the kept connection at the moment the second request arrives on it: the case that tells
// "not sent" from "may have taken effect".
TEST_CASE_METHOD(fixture,
    "when a keep-alive connection dies, idempotent requests are retried and others have an unknown "
    "outcome")
{
    int effects = 0;
    const auto script = [&](peer& connection, int connection_number) -> async::task<void> {
        auto request = co_await connection.read_until("\r\n\r\n");
        ++effects;
        co_await connection.send(ok_response("x"));
        if (connection_number == 1) {
            request = co_await connection.read_until("\r\n\r\n");
            ++effects; // done, but nobody hears of it
            connection.reset();
        }
        else
            request = co_await connection.read_until("\r\n\r\n");
    };
    SECTION("POST")
    {
        scripted_server server(loop, script);
        client web(loop.get_executor());
        CHECK(send(web, get(server.url())).has_value());
        const auto a = send(web, make_post_request(server.url(), ""));
        CHECK(failed_with(a, errc::unknown_outcome));
        CHECK(effects == 2);
    }
    SECTION("GET")
    {
        scripted_server server(loop, script);
        client web(loop.get_executor());
        CHECK(send(web, get(server.url())).has_value());
        CHECK(send(web, get(server.url())).has_value());
        CHECK(effects == 3);
    }
    SECTION("POST that says it may be repeated")
    {
        scripted_server server(loop, script);
        client web(loop.get_executor());
        CHECK(send(web, get(server.url())).has_value());
        auto r = make_post_request(server.url(), "");
        r.idempotent = true;
        CHECK(send(web, r).has_value());
        CHECK(effects == 3);
    }
}
