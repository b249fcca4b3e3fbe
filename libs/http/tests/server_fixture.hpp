// A server with the routes of one test, and requests whose every byte the test decides.
#pragma once

#include "coursegate/http/server.hpp"
#include "coursegate/testkit/raw_socket.hpp"
#include "coursegate/testkit/run.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::http::tests {

using namespace std::chrono_literals;
namespace wire = testkit::wire;
using wire::dial;

inline route make_route(std::string method, std::string pattern, handler handle)
{
    return route{std::move(method), std::move(pattern), std::move(handle)};
}

inline route text_route(std::string method, std::string pattern, std::string text)
{
    return make_route(std::move(method), std::move(pattern),
        [text](request&) -> async::task<response> { co_return response::text(200, text); });
}

inline route echo_route(std::string pattern)
{
    return make_route("POST", std::move(pattern), [](request& request) -> async::task<response> {
        co_return response::text(200, std::to_string(request.body.size()) + ":" + request.body);
    });
}

// A server that starts and stops around one test.
struct test_server
{
    explicit test_server(std::vector<route> routes, server_settings options = {})
        : settings_(std::move(options)), routes_(std::move(routes))
    {}

    void run(std::function<async::task<void>(server&)> body)
    {
        server site(loop.get_executor(), settings_, routes_);
        testkit::run(loop, [&]() -> async::task<void> {
            co_await site.start();
            std::exception_ptr failure;
            try {
                co_await body(site);
            }
            catch (...) {
                failure = std::current_exception();
            }
            co_await site.stop();
            if (failure)
                std::rethrow_exception(failure);
        });
    }

    // Sends `text` on a new connection and passes the response to `check`. `to_head`: the request is a HEAD.
    void send_raw(std::string text, std::function<void(const wire::reply&)> check, bool to_head = false)
    {
        run([&](server& site) -> async::task<void> {
            const auto p = co_await dial(site.port());
            co_await p->send(text);
            const auto reply = co_await p->read_reply(to_head);
            check(reply);
        });
    }

    boost::asio::io_context loop{1};

private:
    server_settings settings_;
    std::vector<route> routes_;
};

inline std::string get(const std::string& target, const std::string& extra_headers = {})
{
    return "GET " + target + " HTTP/1.1\r\nHost: x\r\n" + extra_headers + "\r\n";
}

inline async::task<void> expect_body(wire::peer& client, std::string body)
{
    const auto r = co_await client.read_reply();
    CHECK(r.body == body);
}

inline async::task<void> expect_status(wire::peer& client, int status)
{
    const auto r = co_await client.read_reply();
    CHECK(r.status == status);
}

inline async::task<void> expect_rest(wire::peer& client, std::string rest)
{
    const auto r = co_await client.read_all();
    CHECK(r == rest);
}

inline async::task<void> expect_head(wire::peer& client, std::string head)
{
    const auto r = co_await client.read_until("\r\n\r\n");
    CHECK(r == head);
}

inline async::task<void> expect_soon(const bool& flag)
{
    const bool is_set = co_await testkit::eventually_async(10s, [&flag] { return flag; });
    CHECK(is_set);
}

inline std::string error_of(const wire::reply& reply)
{
    return nlohmann::json::parse(reply.body).at("error");
}

} // namespace coursegate::http::tests
