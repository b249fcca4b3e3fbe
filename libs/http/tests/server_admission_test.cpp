// A route's body_check: when the server asks it, and how long the request holds what the check reserves.
#include "server_fixture.hpp"

#include "coursegate/base/error.hpp"

#include <tuple>

using namespace coursegate;
using namespace coursegate::http;
using namespace coursegate::http::tests;

namespace {

// Admits requests with the header "Known". Its responses are too long for a socket's buffers if the query says so.
struct guarded_upload
{
    std::vector<std::size_t> checked_sizes;
    std::weak_ptr<void> held;

    route as_route()
    {
        auto out = make_route("POST", "/upload", [](request& request) -> async::task<response> {
            co_return response::text(200, request.query.get("long") ? std::string(16'000'000, 'x')
                                                                    : std::to_string(request.body.size()));
        });
        out.body_limit = 100'000;
        out.admit = [this](request& request, std::size_t bytes) -> async::task<admission> {
            checked_sizes.push_back(bytes);
            if (request.headers.has("Broken"))
                throw base::dependency_down("the database");
            admission verdict;
            if (request.headers.has("Known"))
                held = verdict.held = std::make_shared<int>();
            else
                verdict.refusal = response::text(413, "who are you?");
            co_return verdict;
        };
        return out;
    }
};

std::string upload_head(const std::string& headers, const std::string& query = {})
{
    return "POST /upload" + query + " HTTP/1.1\r\nHost: x\r\n" + headers + "\r\n\r\n";
}

std::string in_one_chunk(std::size_t bytes)
{
    return fmt::format("{:x}\r\n{}\r\n0\r\n\r\n", bytes, std::string(bytes, 'b'));
}

} // namespace

TEST_CASE("more than 4 KB are read only from a sender whom the route admits")
{
    guarded_upload upload;
    server_settings settings;
    settings.render_error = [](const request&, response& reply) { reply.body = "reworded"; };
    test_server site({upload.as_route()}, settings);
    const std::string chunked = "Transfer-Encoding: chunked";
    const std::vector<std::tuple<std::string, std::string, std::size_t>> cases{
        // the request, the response, and the bytes that the check is asked for
        {upload_head("Content-Length: 4096") + std::string(4096, 'b'), "200 4096", 0},
        {upload_head("Content-Length: 4097"), "413 who are you?", 4097},
        {upload_head("Content-Length: 4097\r\nExpect: 100-continue"), "413 who are you?", 4097},
        {upload_head("Content-Length: 4097\r\nKnown: 1") + std::string(4097, 'b'), "200 4097", 4097},
        {upload_head("Content-Length: 100001\r\nKnown: 1"), "413 reworded", 0},
        {upload_head(chunked) + in_one_chunk(4096), "200 4096", 100'000},
        {upload_head(chunked) + "1001\r\n", "413 who are you?", 100'000},
        {upload_head(chunked + "\r\nKnown: 1") + in_one_chunk(100'000), "200 100000", 100'000},
        {upload_head(chunked + "\r\nKnown: 1") + in_one_chunk(100'001), "413 reworded", 100'000},
    };
    for (const auto& [sent, reply, bytes] : cases) {
        INFO(sent.substr(0, 100));
        upload.checked_sizes.clear();
        std::string received;
        site.send_raw(
            sent, [&](const wire::reply& r) { received = std::to_string(r.status) + " " + r.body; });
        CHECK(received == reply);
        CHECK(upload.checked_sizes == std::vector<std::size_t>(bytes > 0 ? 1 : 0, bytes));
    }
    site.send_raw(upload_head("Content-Length: 5000\r\nBroken: 1"),
        [](const wire::reply& r) { CHECK(r.status == 503); });
}

TEST_CASE("an admitted body holds its reservation until the handler has ended, and not while the response is "
          "read")
{
    guarded_upload upload;
    server_settings settings;
    settings.read_deadline = 1s;
    test_server harness({upload.as_route()}, settings);
    harness.run([&](server& site) -> async::task<void> {
        const auto head = upload_head("Content-Length: 5000\r\nKnown: 1\r\nExpect: 100-continue", "?long=1");
        const auto reader = co_await dial(site.port());
        co_await reader->send(head);
        co_await expect_head(*reader, "HTTP/1.1 100 Continue\r\n\r\n");
        CHECK_FALSE(upload.held.expired());
        co_await reader->send(std::string(5000, 'b'));
        const auto begun = co_await reader->read_reply(/*to_head=*/true);
        CHECK(begun.status == 200);
        CHECK(upload.held.expired());
        reader->reset();

        const auto sender = co_await dial(site.port());
        co_await sender->send(head);
        co_await expect_head(*sender, "HTTP/1.1 100 Continue\r\n\r\n");
        co_await sender->send(std::string(4999, 'b'));
        co_await expect_status(*sender, 408);
        CHECK(upload.held.expired());
    });
}

TEST_CASE("a file that does not arrive loses its reservation early, and one that is on pace keeps it")
{
    guarded_upload upload;
    auto route = upload.as_route();
    route.body_limit = 1'000'000;
    server_settings settings;
    settings.read_deadline = 1h;
    test_server harness({route}, settings);
    harness.run([&](server& site) -> async::task<void> {
        const auto head = upload_head("Content-Length: 1000000\r\nKnown: 1");
        const auto steady = co_await dial(site.port());
        co_await steady->send(head + std::string(100'000, 'b'));
        const auto stalled = co_await dial(site.port());
        co_await stalled->send(head + "b");
        co_await expect_status(*stalled, 408);
        CHECK(upload.held.expired());
        co_await steady->send(std::string(900'000, 'b'));
        co_await expect_body(*steady, "1000000");
    });
}

TEST_CASE("a small chunked file need not keep the pace of the route's largest")
{
    guarded_upload upload;
    auto route = upload.as_route();
    route.body_limit = 64 << 20;
    server_settings settings;
    settings.read_deadline = 60s;
    test_server harness({route}, settings);
    harness.run([&](server& site) -> async::task<void> {
        const auto chunked = co_await dial(site.port());
        co_await chunked->send(
            upload_head("Transfer-Encoding: chunked\r\nKnown: 1") + "40000\r\n" + std::string(0x40000, 'b'));
        // This one earns more time than the chunked file would at the pace of 64 MB.
        const auto stalled = co_await dial(site.port());
        co_await stalled->send(upload_head("Content-Length: 1000000\r\nKnown: 1") + std::string(8'000, 'b'));
        co_await expect_status(*stalled, 408);
        co_await chunked->send("\r\n0\r\n\r\n");
        co_await expect_body(*chunked, "262144");
    });
}
