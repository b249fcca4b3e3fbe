// Streamed responses, and clients that disconnect.
#include "server_fixture.hpp"

#include "coursegate/testkit/captured_log.hpp"

using namespace coursegate;
using namespace coursegate::http;
using namespace coursegate::http::tests;

TEST_CASE("streams leave connections free for ordinary requests")
{
    server_settings limits;
    limits.max_connections = 4;
    const auto waits = make_route("GET", "/stream", [](request&) -> async::task<response> {
        response out;
        out.stream = [](stream_writer& to) -> async::task<void> {
            co_await to.write("begun");
            while (to.is_open())
                co_await testkit::yield();
        };
        co_return out;
    });
    test_server harness({text_route("GET", "/", "ok"), waits}, limits);
    harness.run([](server& site) -> async::task<void> {
        std::vector<std::shared_ptr<wire::peer>> open;
        for (int i = 0; i < 3; ++i) {
            open.push_back(co_await dial(site.port()));
            co_await open.back()->send(get("/stream"));
            co_await open.back()->read_until("begun");
        }
        const auto fourth = co_await dial(site.port());
        co_await fourth->send(get("/") + get("/stream"));
        co_await expect_body(*fourth, "ok");
        const auto r = co_await fourth->read_reply();
        CHECK(r.status == 503);
        CHECK(r.headers.at("retry-after") == "2");
    });
}

TEST_CASE("a stream arrives as it is written, and ends properly")
{
    test_server harness({make_route("GET", "/stream", [](request&) -> async::task<response> {
        response reply;
        reply.headers.set("Content-Type", "text/event-stream");
        reply.stream = [](stream_writer& out) -> async::task<void> {
            const bool first = co_await out.write("one ");
            const bool nothing = co_await out.write("");
            co_await testkit::yield();
            const bool second = co_await out.write("two");
            CHECK((first && nothing && second));
        };
        co_return reply;
    })});
    harness.run([](server& site) -> async::task<void> {
        auto client = co_await dial(site.port());
        co_await client->send(get("/stream"));
        auto reply = co_await client->read_reply();
        CHECK(reply.headers["transfer-encoding"] == "chunked");
        CHECK(reply.body == "one two");
        CHECK_FALSE(reply.is_truncated);
        co_await expect_rest(*client, "");

        client = co_await dial(site.port());
        co_await client->send("GET /stream HTTP/1.0\r\n\r\n");
        reply = co_await client->read_reply();
        CHECK(reply.headers.count("transfer-encoding") == 0);
        co_await expect_rest(*client, "one two");

        client = co_await dial(site.port());
        co_await client->send("HEAD /stream HTTP/1.1\r\nHost: x\r\n\r\n" + get("/nothing"));
        reply = co_await client->read_reply(/*to_head=*/true);
        CHECK(reply.status == 200);
        CHECK(reply.headers.count("content-length") == 0);
        co_await expect_status(*client, 404);
    });
}

TEST_CASE("an idle stream detects that its client has disconnected")
{
    bool ended = false, was_open = true, wrote = true;
    test_server harness({make_route("GET", "/stream", [&](request&) -> async::task<response> {
        response reply;
        reply.stream = [&](stream_writer& out) -> async::task<void> {
            co_await out.write("hello");
            co_await testkit::eventually_async(10s, [&out] { return !out.is_open(); });
            was_open = out.is_open();
            wrote = co_await out.write("anybody?");
            ended = true;
        };
        co_return reply;
    })});
    harness.run([&](server& site) -> async::task<void> {
        const auto client = co_await dial(site.port());
        co_await client->send(get("/stream"));
        co_await client->read_until("hello");
        client->socket.close();
        co_await expect_soon(ended);
        CHECK_FALSE(was_open);
        CHECK_FALSE(wrote);
    });
}

TEST_CASE("a stream that doesn't come back after its reader left is cancelled")
{
    bool cancelled = false;
    test_server harness({make_route("GET", "/stream", [&](request&) -> async::task<response> {
        response reply;
        reply.stream = [&](stream_writer& out) -> async::task<void> {
            co_await out.write("hello");
            try {
                co_await async::sleep_for(1h);
            }
            catch (const boost::system::system_error&) {
                cancelled = true;
                throw;
            }
        };
        co_return reply;
    })});
    harness.run([&](server& site) -> async::task<void> {
        const auto client = co_await dial(site.port());
        co_await client->send(get("/stream"));
        co_await client->read_until("hello");
        client->reset();
        co_await expect_soon(cancelled);
    });
}

TEST_CASE("a stream buffers a bounded amount for a client that does not read, and then gives up")
{
    server_settings limits;
    limits.write_deadline = 300ms;
    std::size_t written = 0;
    bool ended = false;
    const auto endless = make_route("GET", "/stream", [&](request&) -> async::task<response> {
        response reply;
        reply.stream = [&](stream_writer& out) -> async::task<void> {
            const std::string block(64 * 1024, 'x');
            while (co_await out.write(block))
                written += block.size();
            ended = true;
        };
        co_return reply;
    });
    test_server harness({endless}, limits);
    harness.run([&](server& site) -> async::task<void> {
        const auto p = co_await dial(site.port());
        co_await p->send(get("/stream"));
        co_await expect_soon(ended);
        CHECK(written < 64 * 1024 * 1024); // the two socket buffers, not the heap
    });
}

TEST_CASE("a reader that takes a response too slowly is cut off")
{
    server_settings limits;
    limits.write_deadline = 200ms;
    test_server harness({text_route("GET", "/", std::string(64 * 1024 * 1024, 'x'))}, limits);
    harness.run([&](server& site) -> async::task<void> {
        const auto client = co_await dial(site.port());
        co_await client->send(get("/"));
        co_await client->read_until("\r\n\r\n");
        boost::asio::steady_timer nap(client->socket.get_executor(), 400ms); // reads nothing meanwhile
        co_await nap.async_wait(boost::asio::use_awaitable);
        const auto received = co_await client->read_all();
        CHECK(received.size() < 64 * 1024 * 1024);
    });
}

TEST_CASE("a stream that fails is not ended as if it were whole")
{
    const testkit::captured_log lines;
    test_server site({make_route("GET", "/stream", [&](request&) -> async::task<response> {
        response reply;
        reply.stream = [](stream_writer& out) -> async::task<void> {
            co_await out.write("half of");
            throw std::runtime_error("the database went away");
        };
        co_return reply;
    })});
    site.send_raw(get("/stream"), [](const auto& reply) {
        CHECK(reply.body == "half of");
        CHECK(reply.is_truncated);
    });
    CHECK(lines.has("the database went away"));
}
