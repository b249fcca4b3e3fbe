// Redirects, streamed responses, cancelled calls and malformed responses.
#include "client_fixture.hpp"

#include "coursegate/metrics/metrics.hpp"

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/post.hpp>

#include <memory>
#include <random>
#include <string>

using namespace coursegate;
using namespace coursegate::http;
using namespace coursegate::http::tests;

TEST_CASE_METHOD(fixture, "redirects are followed only on request, and send no secrets to other hosts")
{
    std::string elsewhere;
    stub_server other_host(loop, [](const std::string&, int) { return ok_response("stranger"); });
    stub_server stub(loop, [&](const std::string& request, int) -> std::string {
        const auto target =
            request.substr(request.find(' ') + 1, request.find(" HTTP") - request.find(' ') - 1);
        if (target == "/start")
            return status_response(302, "Location: next?x=1\r\n");
        if (target == "/next?x=1")
            return status_response(307, "Location: /end\r\n");
        if (target == "/away")
            return status_response(302, "Location: " + other_host.server.url("/in") + "\r\n");
        if (target == "/secure")
            return status_response(302, "Location: https://127.0.0.1:1/\r\n");
        if (target == "/loop")
            return status_response(302, "Location: /loop\r\n");
        if (target == "/bad")
            return status_response(302, "Location: http://\r\n");
        if (target == "/see-other")
            return status_response(303, "Location: /end\r\n");
        return ok_response("the end: " + request.substr(0, request.find(' ')));
    });
    const auto follow = [&](const std::string& target, int limit, const std::string& method = "GET") {
        auto request = get(stub.server.url(target));
        request.method = method;
        request.max_redirects = limit;
        request.headers.set("Authorization", "Bearer topsecret");
        return send(request);
    };
    CHECK(follow("/start", 0)->status == 302);
    CHECK(follow("/start", 1)->status == 307);
    CHECK(follow("/start", 2)->body == "the end: GET");
    CHECK(stub.requests.back().contains("Bearer topsecret"));
    CHECK(follow("/away", 1)->body == "stranger");
    CHECK(!other_host.requests.at(0).contains("topsecret"));
    CHECK(follow("/secure", 5)->status == 302); // another scheme
    CHECK(follow("/loop", 5)->status == 302);
    CHECK(follow("/bad", 5)->status == 302);
    CHECK(follow("/see-other", 5, "POST")->body == "the end: GET");
    CHECK(follow("/next?x=1", 5, "POST")->body == "the end: POST");
}

TEST_CASE_METHOD(fixture, "a stream is delivered as it arrives, and its reader can end it")
{
    scripted_server server(loop, [&](peer& connection, int) -> async::task<void> {
        const auto request = co_await connection.read_until("\r\n\r\n");
        co_await connection.send("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\none\r\n");
        co_await testkit::yield();
        co_await connection.send("3\r\ntwo\r\n");
        co_await testkit::yield();
        if (request.contains("/cut"))
            co_return;
        co_await connection.send("5\r\nthree\r\n0\r\n\r\n");
        const auto rest = co_await connection.read_all();
    });
    std::string received;
    const auto listen = [&](const std::string& target, std::size_t enough) {
        client web(loop.get_executor());
        received.clear();
        return testkit::run(loop, [&]() -> async::task<base::result<int>> {
            auto r = get(server.url(target));
            r.deadline = 2s;
            auto out = co_await web.stream(r, [&](std::string_view chunk) {
                received += chunk;
                return received.size() < enough;
            });
            co_return out;
        });
    };
    auto result = listen("/", 100);
    REQUIRE(result.has_value());
    CHECK(*result == 200);
    CHECK(received == "onetwothree");
    result = listen("/", 4);
    REQUIRE(result.has_value());
    CHECK(received.substr(0, 6) == "onetwo");
    result = listen("/cut", 100);
    CHECK_FALSE(result.has_value());
    CHECK(result.error().code == errc::unknown_outcome);
    CHECK(received == "onetwo");

    scripted_server refusing(
        loop, respond_and_close("HTTP/1.1 404 Not Found\r\nContent-Length: 7\r\n\r\nnothing"));
    client web(loop.get_executor());
    received.clear();
    const auto refused = testkit::run(loop, [&]() -> async::task<base::result<int>> {
        auto out = co_await web.stream(get(refusing.url()), [&](std::string_view chunk) {
            received += chunk;
            return true;
        });
        co_return out;
    });
    REQUIRE(refused.has_value());
    CHECK(*refused == 404);
    CHECK(received.empty());
}

TEST_CASE_METHOD(fixture, "open returns after the response head, and the body waits for its reader")
{
    bool is_read = false;
    scripted_server server(loop, [&](peer& connection, int) -> async::task<void> {
        for (;;) {
            const auto request = co_await connection.read_until("\r\n\r\n");
            if (request.empty())
                co_return;
            co_await connection.send(
                "HTTP/1.1 201 Created\r\nETag: \"7\"\r\nContent-Length: 4000000\r\n\r\n");
            co_await connection.send(std::string(4'000'000, 'x'));
            is_read = true;
        }
    });
    client_settings settings;
    settings.connections_per_host = 1;
    client web(loop.get_executor(), settings);
    testkit::run(loop, [&]() -> async::task<void> {
        auto first = co_await web.open_stream(get(server.url()));
        REQUIRE(first.has_value());
        CHECK(first->status == 201);
        CHECK(first->headers.get("ETag") == "\"7\"");
        // A response that is read slowly holds no connection slot.
        auto second = co_await web.open_stream(get(server.url()));
        REQUIRE(second.has_value());
        CHECK_FALSE(is_read);

        std::size_t size = 0;
        bool is_whole = false;
        while (!is_whole) {
            const auto bytes = co_await first->read_chunk();
            REQUIRE(bytes.has_value());
            size += bytes->size();
            is_whole = bytes->empty();
        }
        CHECK(size == 4'000'000);
        first = co_await web.open_stream(get(server.url()));
        CHECK(first.has_value());
        CHECK(server.accepted() == 3); // the one before was in the middle of its body
    });
}

TEST_CASE_METHOD(fixture, "a fully read response frees its connection for reuse")
{
    stub_server stub(loop, [](const std::string&, int) { return ok_response("all of it"); });
    client web(loop.get_executor());
    testkit::run(loop, [&]() -> async::task<void> {
        for (int i = 0; i < 3; ++i) {
            auto reply = co_await web.open_stream(get(stub.server.url()));
            REQUIRE(reply.has_value());
            const auto bytes = co_await reply->read_chunk();
            REQUIRE(bytes.has_value());
            CHECK(*bytes == "all of it");
        }
    });
    CHECK(stub.requests.size() == 3);
    CHECK(stub.server.accepted() == 1);
}

TEST_CASE_METHOD(fixture, "closing a response ends a pending read")
{
    scripted_server server(loop, [](peer& connection, int) -> async::task<void> {
        const auto request = co_await connection.read_until("\r\n\r\n");
        co_await connection.send("HTTP/1.1 200 OK\r\n\r\n");
        const auto rest = co_await connection.read_all();
    });
    client web(loop.get_executor());
    testkit::run(loop, [&]() -> async::task<void> {
        auto reply = co_await web.open_stream(get(server.url()));
        REQUIRE(reply.has_value());
        boost::asio::post(loop, [&] { reply->close(); });
        const auto bytes = co_await reply->read_chunk();
        REQUIRE_FALSE(bytes.has_value());
        CHECK(bytes.error().code == errc::unknown_outcome);
    });
}

TEST_CASE_METHOD(fixture, "a stream may last longer than its deadline, but not be silent for so long")
{
    int chunks_sent = 0;
    scripted_server server(loop, [&](peer& connection, int) -> async::task<void> {
        const auto request = co_await connection.read_until("\r\n\r\n");
        co_await connection.send("HTTP/1.1 200 OK\r\n\r\n");
        boost::asio::steady_timer pace(connection.socket.get_executor());
        for (; chunks_sent < 8; ++chunks_sent) {
            co_await connection.send(".");
            pace.expires_after(300ms);
            co_await pace.async_wait(boost::asio::use_awaitable);
        }
        const auto rest = co_await connection.read_all();
    });
    client web(loop.get_executor());
    const auto received = testkit::run(loop, [&]() -> async::task<base::result<int>> {
        auto r = get(server.url());
        r.deadline = 2s;
        auto out = co_await web.stream(r, [](std::string_view) { return true; });
        co_return out;
    });
    CHECK(chunks_sent == 8);
    CHECK_FALSE(received.has_value());
}

TEST_CASE_METHOD(fixture, "a cancelled call throws, and releases what it held")
{
    client_settings settings;
    settings.connections_per_host = 1;
    client web(loop.get_executor(), settings);
    scripted_server server(loop, [&](peer& connection, int connection_number) -> async::task<void> {
        const auto request = co_await connection.read_until("\r\n\r\n");
        if (connection_number > 1)
            co_await connection.send(ok_response("x"));
        const auto rest = co_await connection.read_all();
    });
    boost::asio::cancellation_signal running, waiting;
    int cancelled = 0;
    const auto count = [&](std::exception_ptr failure, send_result) {
        try {
            if (failure)
                std::rethrow_exception(failure);
        }
        catch (const boost::system::system_error& error) {
            cancelled += error.code() == boost::asio::error::operation_aborted;
        }
    };
    testkit::run(loop, [&]() -> async::task<void> {
        boost::asio::co_spawn(
            loop, web.send(get(server.url())), boost::asio::bind_cancellation_slot(running.slot(), count));
        boost::asio::co_spawn(
            loop, web.send(get(server.url())), boost::asio::bind_cancellation_slot(waiting.slot(), count));
        const bool began = co_await testkit::eventually_async(20s, [&] { return server.accepted() == 1; });
        CHECK(began);
        waiting.emit(boost::asio::cancellation_type::terminal);
        running.emit(boost::asio::cancellation_type::terminal);
        const bool ended = co_await testkit::eventually_async(20s, [&] { return cancelled == 2; });
        CHECK(ended);
        auto r = get(server.url());
        r.deadline = 2s;
        const auto next = co_await web.send(r);
        CHECK(next.has_value());
    });
}

TEST_CASE_METHOD(fixture, "a client can be destroyed while its calls are in flight")
{
    scripted_server server(loop, [&](peer& connection, int) -> async::task<void> {
        const auto request = co_await connection.read_until("\r\n\r\n");
        co_await testkit::yield();
        co_await connection.send(ok_response("x"));
        const auto rest = co_await connection.read_all();
    });
    auto web = std::make_unique<client>(loop.get_executor());
    bool done = false;
    testkit::run(loop, [&]() -> async::task<void> {
        boost::asio::co_spawn(
            loop, web->send(get(server.url())), [&](std::exception_ptr error, send_result result) {
                CHECK_FALSE(error);
                CHECK(result.has_value());
                done = true;
            });
        co_await testkit::yield();
        web.reset();
        const bool has_happened = co_await testkit::eventually_async(20s, [&] { return done; });
        CHECK(has_happened);
    });
}

TEST_CASE_METHOD(fixture, "upstream metrics name the host and the outcome, and not the query")
{
    stub_server stub(loop, [](const std::string&, int) { return ok_response("x"); });
    CHECK(send(get(stub.server.url("/path?access_token=topsecret"))).has_value());
    const auto shown = metrics::render_prometheus();
    const auto host = "host=\"127.0.0.1:" + std::to_string(stub.server.port()) + "\",outcome=\"2xx\"";
    CHECK(shown.contains("coursegate_upstream_seconds_count{" + host));
    CHECK(!shown.contains("topsecret"));
}

TEST_CASE_METHOD(fixture, "malformed responses are never mistaken for valid ones and never crash the client")
{
    const unsigned seed = std::random_device{}();
    INFO("seed " << seed);
    std::mt19937 random(seed);
    const std::string body(3000, 'b');
    const std::string wholes[] = {ok_response(body), ok_response(gzip(body), "Content-Encoding: gzip\r\n"),
        fmt::format(
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n{:x}\r\n{}\r\n0\r\n\r\n",
            body.size(), body)};
    std::string text;
    scripted_server server(loop, [&](peer& connection, int) -> async::task<void> {
        const auto request = co_await connection.read_until("\r\n\r\n");
        co_await connection.send(text);
    });
    client_settings settings;
    settings.circuit_after = 1'000'000;
    client web(loop.get_executor(), settings);
    for (int i = 0; i < 300; ++i) {
        const auto& whole = wholes[static_cast<std::size_t>(i) % std::size(wholes)];
        text = whole;
        if (random() % 2) { // cut: never a whole response
            text.resize(random() % text.size());
            const auto a = send(web, get(server.url()));
            if (a)
                FAIL("a cut answer was taken: " << text.size() << " of " << whole.size());
            continue;
        }
        for (unsigned n = 1 + random() % 4; n > 0; --n)
            text[random() % text.size()] = static_cast<char>(random());
        auto r = get(server.url());
        r.max_response_bytes = 10'000;
        const auto a = send(web, r);
        if (a)
            CHECK(a->body.size() <= 10'000);
    }
}
