// Server limits: timeouts, sizes and concurrency.
#include "server_fixture.hpp"

#include "coursegate/http/address_networks.hpp"
#include "coursegate/testkit/captured_log.hpp"

#include <sys/resource.h>

using namespace coursegate;
using namespace coursegate::http;
using namespace coursegate::http::tests;

TEST_CASE("oversized headers and bodies get an error response, not just a disconnect")
{
    server_settings limits;
    limits.header_limit = 2048;
    limits.body_limit = 1000;
    const std::string chunked = "POST /echo HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n";
    std::string extensions = chunked;
    for (int i = 0; i < 400; ++i)
        extensions += "1;" + std::string(1500, 'e') + "\r\na\r\n";
    const std::vector<std::pair<std::string, int>> cases = {
        {get("/echo", "X-Long: " + std::string(4000, 'a') + "\r\n"), 431},
        {get("/" + std::string(4000, 'a')), 431},
        {"GET /" + std::string(60'000, 'a'), 431},
        {"POST /echo HTTP/1.1\r\nHost: x\r\nContent-Length: 1001\r\n\r\n" + std::string(1001, 'b'), 413},
        {"POST /echo HTTP/1.1\r\nHost: x\r\nContent-Length: 99999999999\r\n\r\n", 413},
        {chunked + "3e9\r\n" + std::string(1001, 'b') + "\r\n0\r\n\r\n", 413},
        {chunked + "1f4\r\n" + std::string(500, 'b') + "\r\n1f5\r\n" + std::string(501, 'b') +
                "\r\n0\r\n\r\n",
            413},
        {extensions, 413},
        {chunked + "0\r\nX-Trailer: " + std::string(60'000, 't'), 400},
    };
    test_server harness({echo_route("/echo")}, limits);
    harness.run([&](server& site) -> async::task<void> {
        for (const auto& [text, status] : cases) {
            INFO(text.substr(0, 100));
            const auto client = co_await dial(site.port());
            co_await client->send(text);
            const auto r = co_await client->read_reply();
            CHECK(r.status == status);
            co_await client->read_all();
            CHECK_FALSE(client->was_reset);
        }
        const auto client = co_await dial(site.port());
        co_await client->send(
            "POST /echo HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n\r\n" + std::string(1000, 'b'));
        co_await expect_body(*client, "1000:" + std::string(1000, 'b'));
    });
}

TEST_CASE("a header or body that drips is cut at the deadline, however steadily it drips")
{
    server_settings limits;
    limits.read_deadline = 150ms;
    test_server harness({echo_route("/echo")}, limits);
    harness.run([](server& site) -> async::task<void> {
        for (const std::string start : {"POST /echo HTTP/1.1\r\nHost: x\r\nX-Slow: ",
                 "POST /echo HTTP/1.1\r\nHost: x\r\nContent-Length: 100000\r\n\r\n"})
        {
            const auto client = co_await dial(site.port());
            const auto began = std::chrono::steady_clock::now();
            co_await client->send(start);
            boost::asio::steady_timer drop(client->socket.get_executor());
            bool cut = false;
            // Drips until the response is there.
            while (!cut && std::chrono::steady_clock::now() - began < 10s) {
                co_await client->send("a");
                drop.expires_after(10ms);
                co_await drop.async_wait(boost::asio::use_awaitable);
                cut = client->socket.available() > 0;
            }
            CHECK(cut);
            co_await expect_status(*client, 408);
            CHECK(std::chrono::steady_clock::now() - began >= 140ms);
        }
    });
}

TEST_CASE("a connection without a request is closed silently after its deadline")
{
    server_settings limits;
    limits.read_deadline = 100ms;
    limits.idle_deadline = 100ms;
    test_server harness({text_route("GET", "/", "ok")}, limits);
    harness.run([](server& site) -> async::task<void> {
        auto client = co_await dial(site.port());
        co_await expect_rest(*client, "");
        client = co_await dial(site.port());
        co_await client->send(get("/"));
        co_await expect_body(*client, "ok");
        co_await expect_rest(*client, "");
    });
}

TEST_CASE("a handler that times out is cancelled and its caller gets an error")
{
    server_settings limits;
    limits.handler_deadline = 100ms;
    bool cancelled = false;
    test_server site({make_route("GET", "/",
                         [&](request&) -> async::task<response> {
                             try {
                                 co_await async::sleep_for(1h);
                             }
                             catch (const std::exception&) {
                                 cancelled = true;
                                 throw;
                             }
                             co_return response{};
                         })},
        limits);
    site.send_raw(get("/"), [](auto reply) {
        CHECK(reply.status == 503);
        CHECK(error_of(reply) == "too_slow");
        CHECK(reply.headers["connection"] == "close");
    });
    CHECK(cancelled);
}

TEST_CASE("connections are limited per address, except for a trusted proxy")
{
    const bool is_proxy = GENERATE(false, true);
    server_settings limits;
    limits.connections_per_address = 1;
    if (is_proxy)
        limits.trusted_proxies = {"127.0.0.1"};
    test_server harness({text_route("GET", "/", "ok")}, limits);
    harness.run([is_proxy](server& site) -> async::task<void> {
        const auto first = co_await dial(site.port());
        co_await first->send(get("/"));
        co_await expect_body(*first, "ok");
        const auto second = co_await dial(site.port());
        co_await second->send(get("/"));
        const auto r = co_await second->read_reply();
        CHECK(r.status == (is_proxy ? 200 : 503));
    });
}

TEST_CASE("an IPv6 address counts for its networks, too, and the wider ones may have more")
{
    const auto all = networks_of("2001:db8:1:7::5");
    REQUIRE(all.size() == 3);
    CHECK(all[0].name == "20010db800010007/64");
    CHECK(all[1].name == "20010db8000100/56");
    CHECK(all[2].name == "20010db80001/48");
    CHECK(all[0].times < all[1].times);
    CHECK(all[1].times < all[2].times);
    CHECK(networks_of("203.0.113.7").size() == 1);
    CHECK(networks_of("").front().name.empty());
}

TEST_CASE("behind a proxy each client has only so many connections, however many addresses it has")
{
    server_settings limits;
    limits.connections_per_address = 2;
    limits.trusted_proxies = {"127.0.0.1"};
    test_server harness({text_route("GET", "/", "ok")}, limits);
    harness.run([](server& site) -> async::task<void> {
        std::vector<std::shared_ptr<wire::peer>> open;
        const auto status_for = [&](std::string client) -> async::task<int> {
            open.push_back(co_await dial(site.port()));
            co_await open.back()->send(get("/", "X-Forwarded-For: " + client + "\r\n"));
            const auto r = co_await open.back()->read_reply();
            co_return r.status;
        };
        const std::vector<std::pair<std::string, int>> cases = {{"203.0.113.7", 200}, {"203.0.113.7", 200},
            {"203.0.113.7", 503}, {"203.0.113.8", 200}, {"2001:db8:1:1::1", 200}, {"2001:db8:1:1::2", 200},
            {"2001:db8:1:1::3", 503}, {"2001:db8:1:2::1", 200}, {"2001:db8:1:3::1", 503},
            {"2001:db8:1:100::1", 200}, {"2001:db8:1:200::1", 503}, {"2001:db8:2::1", 200}};
        for (const auto& [client, expected] : cases) {
            INFO(client);
            const auto status = co_await status_for(client);
            CHECK(status == expected);
        }
        // A connection that carries another client's request counts against that client from then on.
        co_await open.front()->send(get("/", "X-Forwarded-For: 198.51.100.1\r\n"));
        co_await expect_body(*open.front(), "ok");
        const auto freed = co_await status_for("203.0.113.7");
        CHECK(freed == 200);
    });
}

TEST_CASE("a body above the route's limit is rejected before it arrives")
{
    int served_bodies = 0;
    const auto count = [&](request& request) -> async::task<response> {
        ++served_bodies;
        co_return response::text(200, std::to_string(request.body.size()));
    };
    server_settings limits;
    limits.body_limit = 100;
    limits.query_fields = 3;
    test_server harness({route{"POST", "/little", count, 10}, route{"POST", "/much", count, 2048},
                            route{"POST", "/usual", count}},
        limits);
    harness.run([&](server& site) -> async::task<void> {
        const auto head = [](const std::string& path, std::size_t length) {
            return "POST " + path + " HTTP/1.1\r\nHost: x\r\nContent-Length: " + std::to_string(length) +
                   "\r\n\r\n";
        };
        const std::vector<std::pair<std::string, std::size_t>> routes = {
            {"/little", 10}, {"/much", 2048}, {"/usual", 100}};
        for (const auto& [path, limit] : routes) {
            INFO(path);
            auto client = co_await dial(site.port());
            co_await client->send(head(path, limit) + std::string(limit, 'b'));
            co_await expect_body(*client, std::to_string(limit));
            co_await client->send(head(path, limit + 1)); // and nothing of the body
            const auto r = co_await client->read_reply();
            CHECK(r.status == 413);
            CHECK(error_of(r) == "body_too_large");
            client = co_await dial(site.port());
            co_await client->send(
                "POST " + path + " HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n" +
                fmt::format("{:x}\r\n", limit + 1) + std::string(limit + 1, 'b') + "\r\n0\r\n\r\n");
            co_await expect_status(*client, 413);
        }
        CHECK(served_bodies == 3);
        // A client that sends all of a large file before reading still gets the response, not a reset.
        const auto client = co_await dial(site.port());
        co_await client->send(head("/little", 3'000'000) + std::string(3'000'000, 'b'));
        const auto r = co_await client->read_reply();
        CHECK(r.status == 413);
        CHECK(r.body.contains("at most 10 bytes"));
        CHECK_FALSE(client->was_reset);
        const auto asking = co_await dial(site.port());
        co_await asking->send(get("/little?a&b&c"));
        co_await expect_status(*asking, 405);
        co_await asking->send(get("/little?a&b&c&d"));
        co_await expect_status(*asking, 400);
    });
}

TEST_CASE("a connection above the limit is asked to retry later")
{
    server_settings limits;
    limits.max_connections = 2;
    test_server harness({text_route("GET", "/", "ok")}, limits);
    harness.run([](server& site) -> async::task<void> {
        auto first = co_await dial(site.port());
        const auto second = co_await dial(site.port());
        for (const auto& p : {first, second}) {
            co_await p->send(get("/"));
            co_await expect_body(*p, "ok");
        }
        auto third = co_await dial(site.port());
        co_await third->send(get("/"));
        auto r = co_await third->read_reply();
        CHECK(r.status == 503);
        CHECK(r.headers["retry-after"] == "2");
        co_await expect_rest(*third, "");
        CHECK_FALSE(third->was_reset);

        first->socket.close();
        bool served_again = false;
        while (!served_again) { // the server may not have seen the end of the first yet
            third = co_await dial(site.port());
            co_await third->send(get("/"));
            served_again = (co_await third->read_reply()).status == 200;
        }
        CHECK(served_again);
    });
}

TEST_CASE("a low open file limit lowers the connection limit, and this is logged")
{
    struct limited
    {
        explicit limited(rlim_t files)
        {
            ::getrlimit(RLIMIT_NOFILE, &before);
            auto now = before;
            now.rlim_cur = files;
            REQUIRE(::setrlimit(RLIMIT_NOFILE, &now) == 0);
        }
        ~limited() { ::setrlimit(RLIMIT_NOFILE, &before); }
        limited(const limited&) = delete;
        rlimit before{};
    };
    const limited files(512 + 1);
    const testkit::captured_log log;
    test_server harness({text_route("GET", "/", "ok")});
    harness.run([](server& site) -> async::task<void> {
        const auto first = co_await dial(site.port());
        co_await first->send(get("/"));
        co_await expect_body(*first, "ok");
        const auto second = co_await dial(site.port());
        co_await second->send(get("/"));
        co_await expect_status(*second, 503);
    });
    CHECK(log.has("\"connections\":1,\"open_files_limit\":513"));
}

TEST_CASE("the last tenth of the connections is for addresses that have few")
{
    server_settings limits;
    limits.max_connections = 40;
    limits.connections_per_address = 20;
    limits.trusted_proxies = {"127.0.0.1"};
    test_server harness({text_route("GET", "/", "ok")}, limits);
    harness.run([](server& site) -> async::task<void> {
        std::vector<std::shared_ptr<wire::peer>> open;
        for (int i = 1; i <= 37; ++i) {
            const auto client = "203.0.113." + std::to_string(i == 37 ? 9 : i % 2);
            open.push_back(co_await dial(site.port()));
            co_await open.back()->send(get("/", "X-Forwarded-For: " + client + "\r\n"));
            const auto r = co_await open.back()->read_reply();
            CHECK(r.status == (i == 36 ? 503 : 200));
        }
    });
}

TEST_CASE("a request has at most a hundred header fields, however short they are")
{
    const int count = GENERATE(90, 101);
    std::string fields;
    for (int i = 0; i < count; ++i)
        fields += "a:\r\n";
    test_server harness({text_route("GET", "/", "ok")});
    harness.run([&](server& site) -> async::task<void> {
        const auto client = co_await dial(site.port());
        co_await client->send(get("/", fields));
        const auto r = co_await client->read_reply();
        CHECK(r.status == (count > 100 ? 431 : 200));
    });
}
