// Deadlines, limits, retries and the circuit.
#include "client_fixture.hpp"

#include "coursegate/http/server.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <chrono>
#include <optional>
#include <vector>

using namespace coursegate;
using namespace coursegate::http;
using namespace coursegate::http::tests;

TEST_CASE_METHOD(fixture, "the deadline ends everything, and says whether the request had gone out")
{
    const auto began = std::chrono::steady_clock::now();
    const auto silent = [](peer& connection, int) -> async::task<void> {
        const auto all = co_await connection.read_all();
    };
    const auto stalls = [](peer& connection, int) -> async::task<void> {
        co_await connection.send("HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nabc");
        const auto all = co_await connection.read_all();
    };
    for (const scripted_server::script& script :
        {scripted_server::script(silent), scripted_server::script(stalls)})
    {
        scripted_server server(loop, script);
        auto request = get(server.url());
        request.deadline = 1s;
        request.retries = 5;
        CHECK(failed_with(send(request), errc::unknown_outcome));
    }
    CHECK(std::chrono::steady_clock::now() - began < 10s); // not one deadline for each try
}

TEST_CASE_METHOD(fixture,
    "an address that doesn't respond to connection attempts is not_sent after connect_timeout, or "
    "deadline before it")
{
    // A listener whose queue is full drops further connection attempts: what a black hole looks like.
    wire::tcp::acceptor full(loop);
    full.open(wire::tcp::v4());
    full.bind({boost::asio::ip::address_v4::loopback(), 0});
    full.listen(0);
    std::vector<wire::tcp::socket> fillers;
    for (int i = 0; i < 4; ++i) {
        fillers.emplace_back(loop);
        fillers.back().async_connect(full.local_endpoint(), [](boost::system::error_code) {});
    }
    loop.poll();
    const auto url = fmt::format("http://127.0.0.1:{}/", full.local_endpoint().port());
    client_settings settings;
    settings.connect_timeout = 100ms;
    CHECK(failed_with(send(get(url), settings), errc::not_sent));
    auto hurried = get(url);
    hurried.deadline = 50ms;
    CHECK(failed_with(send(hurried, settings), errc::deadline));
}

TEST_CASE_METHOD(fixture, "no more than connections_per_host at a time, first come, first served")
{
    int at_once = 0, max_at_once = 0;
    std::vector<std::string> order;
    const std::vector<route> routes = {route{"GET", "/{n}", [&](request& request) -> async::task<response> {
                                                 max_at_once = std::max(max_at_once, ++at_once);
                                                 order.push_back(request.path_parameters["n"]);
                                                 co_await testkit::yield();
                                                 co_await testkit::yield();
                                                 --at_once;
                                                 co_return response::text(200, "x");
                                             }}};
    server site(loop.get_executor(), {}, routes);
    client_settings settings;
    settings.connections_per_host = 2;
    client web(loop.get_executor(), settings);
    int done = 0, good = 0, hurried_failed = 0;
    testkit::run(loop, [&]() -> async::task<void> {
        co_await site.start();
        const auto base = fmt::format("http://127.0.0.1:{}/", site.port());
        for (int i = 0; i < 20; ++i)
            boost::asio::co_spawn(loop, web.send(get(base + std::to_string(i))),
                [&](std::exception_ptr error, send_result result) {
                    ++done;
                    good += !error && result && result->status == 200;
                });
        // Somebody who gives up waiting leaves the queue in order.
        auto hurried = get(base + "hurried");
        hurried.deadline = 0ms;
        boost::asio::co_spawn(loop, web.send(hurried), [&](std::exception_ptr error, send_result result) {
            ++done;
            hurried_failed += !error && !result && result.error().code == errc::deadline;
        });
        const bool all = co_await testkit::eventually_async(20s, [&] { return done == 21; });
        CHECK(all);
        co_await site.stop();
    });
    CHECK(good == 20);
    CHECK(hurried_failed == 1);
    CHECK(max_at_once == 2);
    REQUIRE(order.size() == 20);
    for (int i = 2; i < 20; ++i) // the first two race each other
        CHECK(std::abs(std::stoi(order[static_cast<std::size_t>(i)]) - i) <= 1);
}

TEST_CASE_METHOD(
    fixture, "the rate limiter spaces requests, and rejects at once one that would miss its deadline")
{
    stub_server stub(loop, [](const std::string&, int) { return ok_response("x"); });
    client_settings settings;
    settings.requests_per_second = 20;
    client web(loop.get_executor(), settings);
    const auto began = std::chrono::steady_clock::now();
    for (int i = 0; i < 6; ++i)
        CHECK(send(web, get(stub.server.url())).has_value());
    // A burst of two, then one each 50 ms.
    CHECK(std::chrono::steady_clock::now() - began >= 190ms);

    client_settings slow;
    slow.requests_per_second = 0.01;
    client hundred_seconds(loop.get_executor(), slow);
    CHECK(send(hundred_seconds, get(stub.server.url())).has_value());
    const auto late = std::chrono::steady_clock::now();
    const auto a = send(hundred_seconds, get(stub.server.url()));
    CHECK(failed_with(a, errc::deadline));
    CHECK(is_definitely_unsent(a.error()));
    CHECK(std::chrono::steady_clock::now() - late < 5s);
}

TEST_CASE_METHOD(fixture, "retries: as many as asked, only where repeating is safe")
{
    stub_server stub(loop, [](const std::string&, int n) {
        return n < 3 ? status_response(503, "Retry-After: 0\r\n") : ok_response("at last");
    });
    client_settings settings;
    settings.circuit_after = 100;
    SECTION("a GET succeeds after retries")
    {
        auto r = get(stub.server.url());
        r.retries = 2;
        const auto a = send(r, settings);
        REQUIRE(a.has_value());
        CHECK(a->body == "at last");
        CHECK(stub.requests.size() == 3);
    }
    SECTION("one try too few gives the last response")
    {
        auto r = get(stub.server.url());
        r.retries = 1;
        const auto a = send(r, settings);
        REQUIRE(a.has_value());
        CHECK(a->status == 503);
        CHECK(stub.requests.size() == 2);
    }
    SECTION("a POST is never repeated unasked")
    {
        auto r = make_post_request(stub.server.url());
        r.retries = 5;
        const auto a = send(r, settings);
        REQUIRE(a.has_value());
        CHECK(a->status == 503);
        CHECK(stub.requests.size() == 1);
    }
    SECTION("a POST that may be repeated is, with its body")
    {
        auto request = make_post_request(stub.server.url(), "the body");
        request.retries = 2;
        request.idempotent = true;
        const auto a = send(request, settings);
        REQUIRE(a.has_value());
        CHECK(a->status == 200);
        CHECK(stub.requests.at(2).ends_with("the body"));
    }
}

TEST_CASE_METHOD(fixture, "a client error is not retried")
{
    for (const int code : {400, 401, 403, 404, 409, 501}) {
        stub_server stub(loop, [code](const std::string&, int) { return status_response(code); });
        auto r = get(stub.server.url());
        r.retries = 3;
        const auto a = send(r);
        REQUIRE(a.has_value());
        CHECK(a->status == code);
        CHECK(stub.requests.size() == 1);
    }
}

TEST_CASE_METHOD(fixture,
    "a lost connection is retried, and not_sent of the last try doesn't hide that an earlier one went out")
{
    int attempt_count = 0;
    std::optional<scripted_server> server;
    server.emplace(loop, [&](peer& connection, int connection_number) -> async::task<void> {
        attempt_count = connection_number;
        const auto request = co_await connection.read_until("\r\n\r\n");
        if (connection_number == 3)
            co_await connection.send(ok_response("third time"));
    });
    auto r = get(server->url());
    r.retries = 2;
    const auto a = send(r);
    REQUIRE(a.has_value());
    CHECK(attempt_count == 3);

    server.reset();
    std::optional<wire::tcp::acceptor> acceptor;
    // One connection is taken, read and dropped; after it nobody listens there any more.
    acceptor.emplace(loop, wire::tcp::endpoint(boost::asio::ip::address_v4::loopback(), 0));
    const auto url = fmt::format("http://127.0.0.1:{}/", acceptor->local_endpoint().port());
    boost::asio::co_spawn(
        loop,
        [&]() -> async::task<void> {
            auto socket = co_await acceptor->async_accept(boost::asio::use_awaitable);
            acceptor->close();
            peer connection(std::move(socket));
            const auto request = co_await connection.read_until("\r\n\r\n");
        },
        boost::asio::detached);
    auto again = get(url);
    again.retries = 1;
    const auto lost = send(again);
    CHECK(failed_with(lost, errc::unknown_outcome));
    CHECK_FALSE(is_definitely_unsent(lost.error()));
}

TEST_CASE_METHOD(
    fixture, "Retry-After is honoured, and one beyond the deadline ends the call with the response")
{
    SECTION("too long, in seconds")
    {
        stub_server stub(
            loop, [](const std::string&, int) { return status_response(429, "Retry-After: 3600\r\n"); });
        auto request = get(stub.server.url());
        request.retries = 3;
        const auto began = std::chrono::steady_clock::now();
        const auto result = send(request);
        REQUIRE(result.has_value());
        CHECK(result->status == 429);
        CHECK(result->retry_after() == 3600s);
        CHECK(stub.requests.size() == 1);
        CHECK(std::chrono::steady_clock::now() - began < 5s);
    }
    SECTION("a second is waited")
    {
        stub_server stub(loop, [](const std::string&, int n) {
            return n == 1 ? status_response(429, "Retry-After: 1\r\n") : ok_response("x");
        });
        auto request = get(stub.server.url());
        request.retries = 1;
        const auto began = std::chrono::steady_clock::now();
        const auto a = send(request);
        REQUIRE(a.has_value());
        CHECK(a->status == 200);
        CHECK(std::chrono::steady_clock::now() - began >= 1s);
    }
    SECTION("as a date")
    {
        client_response response;
        CHECK_FALSE(response.retry_after());
        response.headers.set("Retry-After", "Sun, 06 Nov 1994 08:49:37 GMT");
        CHECK(response.retry_after() == 0ms);
        response.headers.set("Retry-After", "Fri, 31 Dec 2999 23:59:59 GMT");
        CHECK(response.retry_after() > 24h * 300);
        const auto soon = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now() + 60s);
        char text[64];
        std::strftime(text, sizeof text, "%a, %d %b %Y %H:%M:%S GMT", std::gmtime(&soon));
        response.headers.set("Retry-After", text);
        REQUIRE(response.retry_after());
        CHECK(*response.retry_after() > 50s);
        CHECK(*response.retry_after() <= 60s);
        for (const char* nonsense :
            {"soon", "-1", "1.5", "Sun, 06 Nov 1994", "Sun, 99 Nov 1994 08:49:37 GMT"})
        {
            response.headers.set("Retry-After", nonsense);
            CHECK_FALSE(response.retry_after());
        }
        response.headers.set("Retry-After", "99999999999999999999999");
        CHECK(response.retry_after() > 24h * 300);
    }
}

TEST_CASE_METHOD(
    fixture, "the circuit opens after consecutive failures, lets one trial through, and closes on success")
{
    bool is_healthy = false;
    stub_server stub(
        loop, [&](const std::string&, int) { return is_healthy ? ok_response("x") : status_response(500); });
    client_settings settings;
    settings.circuit_after = 3;
    settings.circuit_open = 1s;
    client web(loop.get_executor(), settings);
    const auto url = stub.server.url();

    CHECK(web.circuit_state(url) == base::circuit_state::closed);
    for (int i = 0; i < 3; ++i)
        CHECK(send(web, get(url)).has_value());
    CHECK(web.circuit_state(url) == base::circuit_state::open);
    const auto refused = send(web, get(url));
    CHECK(failed_with(refused, errc::circuit_open));
    CHECK(is_definitely_unsent(refused.error()));
    CHECK(stub.requests.size() == 3);

    const auto wait_for_trial = [&] {
        testkit::run(loop, [&]() -> async::task<void> {
            const bool has_happened = co_await testkit::eventually_async(
                20s, [&] { return web.circuit_state(url) == base::circuit_state::trial; });
            CHECK(has_happened);
        });
    };
    wait_for_trial();
    CHECK(send(web, get(url)).has_value()); // the trial fails: open again at once
    CHECK(stub.requests.size() == 4);
    CHECK(web.circuit_state(url) == base::circuit_state::open);

    wait_for_trial();
    is_healthy = true;
    int replies = 0, refusals = 0;
    testkit::run(loop, [&]() -> async::task<void> {
        for (int i = 0; i < 5; ++i) // all at once: one goes, the others don't
            boost::asio::co_spawn(loop, web.send(get(url)),
                [&](std::exception_ptr, send_result result) { (result ? replies : refusals) += 1; });
        const bool all = co_await testkit::eventually_async(20s, [&] { return replies + refusals == 5; });
        CHECK(all);
    });
    CHECK(replies == 1);
    CHECK(refusals == 4);
    CHECK(web.circuit_state(url) == base::circuit_state::closed);
    CHECK(send(web, get(url)).has_value());
    CHECK(metrics::render_prometheus().contains(
        "coursegate_upstream_circuit{host=\"127.0.0.1:" + std::to_string(stub.server.port())));
}

TEST_CASE_METHOD(fixture, "refused connections open the circuit, 429 and 4xx don't, and a success in between "
                          "starts the count again")
{
    client_settings settings;
    settings.circuit_after = 2;
    client web(loop.get_executor(), settings);
    const auto dead = fmt::format("http://127.0.0.1:{}/", wire::closed_port(loop));
    CHECK(failed_with(send(web, get(dead)), errc::not_sent));
    CHECK(failed_with(send(web, get(dead)), errc::not_sent));
    CHECK(failed_with(send(web, get(dead)), errc::circuit_open));

    const int codes[] = {429, 429, 429, 404, 404, 500, 200, 500, 200, 500, 500};
    stub_server stub(loop, [&](const std::string&, int n) { return status_response(codes[n - 1]); });
    for (std::size_t i = 0; i < std::size(codes); ++i) {
        CHECK(web.circuit_state(stub.server.url()) == base::circuit_state::closed);
        CHECK(send(web, get(stub.server.url())).has_value());
    }
    CHECK(web.circuit_state(stub.server.url()) == base::circuit_state::open);
}

TEST_CASE_METHOD(fixture, "two upstreams at one address have separate circuits")
{
    stub_server stub(loop, [](const std::string& request, int) {
        return request.starts_with("GET /ill ") ? status_response(500) : ok_response("x");
    });
    client_settings settings;
    settings.circuit_after = 2;
    client web(loop.get_executor(), settings);
    const auto ask = [&](const std::string& upstream_name) {
        auto r = get(stub.server.url("/" + upstream_name));
        r.upstream = upstream_name;
        return send(web, r);
    };
    CHECK(ask("ill")->status == 500);
    CHECK(ask("ill")->status == 500);
    CHECK(failed_with(ask("ill"), errc::circuit_open));
    CHECK(ask("well")->status == 200);
    CHECK(metrics::render_prometheus().contains("coursegate_upstream_circuit{host=\"ill\"} 2"));
}

TEST_CASE_METHOD(fixture, "when only connection failures count, no response opens the circuit")
{
    client_settings settings;
    settings.circuit_after = 2;
    settings.responses_open_circuit = false;
    client web(loop.get_executor(), settings);
    stub_server stub(loop, [](const std::string&, int n) {
        return n < 4 ? status_response(500) : std::string("nonsense\r\n\r\n");
    });
    for (int i = 0; i < 3; ++i)
        CHECK(send(web, get(stub.server.url()))->status == 500);
    for (int i = 0; i < 3; ++i)
        CHECK(failed_with(send(web, get(stub.server.url())), errc::bad_response));
    const auto dead = fmt::format("http://127.0.0.1:{}/", wire::closed_port(loop));
    CHECK(failed_with(send(web, get(dead)), errc::not_sent));
    CHECK(failed_with(send(web, get(dead)), errc::not_sent));
    CHECK(failed_with(send(web, get(dead)), errc::circuit_open));
}
