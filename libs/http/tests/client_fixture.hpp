// A client in front of servers whose every byte the test decides.
#pragma once

#include "coursegate/http/client.hpp"
#include "coursegate/testkit/raw_socket.hpp"
#include "coursegate/testkit/run.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>
#include <fmt/format.h>
#include <zlib.h>

#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::http::tests {

using namespace std::chrono_literals;
namespace wire = testkit::wire;
using wire::peer;
using wire::scripted_server;

using send_result = base::result<client_response>;

inline std::string gzip(const std::string& plain)
{
    z_stream stream{};
    deflateInit2(&stream, 9, Z_DEFLATED, 16 + MAX_WBITS, 8, Z_DEFAULT_STRATEGY);
    std::string out(deflateBound(&stream, plain.size()), '\0');
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(plain.data()));
    stream.avail_in = static_cast<uInt>(plain.size());
    stream.next_out = reinterpret_cast<Bytef*>(out.data());
    stream.avail_out = static_cast<uInt>(out.size());
    deflate(&stream, Z_FINISH);
    out.resize(stream.total_out);
    deflateEnd(&stream);
    return out;
}

inline std::string ok_response(const std::string& body, const std::string& extra_headers = {})
{
    return fmt::format("HTTP/1.1 200 OK\r\n{}Content-Length: {}\r\n\r\n{}", extra_headers, body.size(), body);
}

inline std::string status_response(int code, const std::string& extra_headers = {})
{
    return fmt::format("HTTP/1.1 {} Word\r\n{}Content-Length: 0\r\n\r\n", code, extra_headers);
}

// Responds to every request with the result of `next`, and records the requests.
struct stub_server
{
    stub_server(boost::asio::io_context& loop,
        std::function<std::string(const std::string& request, int number)> next)
        : server(loop, [this, next](peer& client, int) -> async::task<void> {
              for (;;) {
                  auto request = co_await client.read_until("\r\n\r\n");
                  if (request.empty())
                      break;
                  if (const auto at = request.find("Content-Length: "); at != std::string::npos)
                      request += co_await client.read_bytes(std::stoul(request.substr(at + 16)));
                  requests.push_back(request);
                  const auto text = next(request, static_cast<int>(requests.size()));
                  const bool alive = co_await client.send(text);
                  if (!alive)
                      break;
              }
          })
    {}

    std::vector<std::string> requests;
    scripted_server server;
};

struct fixture
{
    boost::asio::io_context loop{1};

    client_request get(const std::string& url)
    {
        client_request r;
        r.url = url;
        return r;
    }
    client_request make_post_request(const std::string& url, const std::string& body = "{}")
    {
        client_request request;
        request.method = "POST";
        request.url = url;
        request.body = body;
        return request;
    }

    send_result send(client& web, client_request request)
    {
        return testkit::run(loop, [&]() -> async::task<send_result> {
            auto out = co_await web.send(request);
            co_return out;
        });
    }
    send_result send(client_request request, client_settings options = {})
    {
        client web(loop.get_executor(), std::move(options));
        return send(web, std::move(request));
    }

    // The result of a request to a server that runs `script` on its first connection.
    send_result send_to_script(scripted_server::script script, bool is_post = false)
    {
        scripted_server server(loop, std::move(script));
        auto r = is_post ? make_post_request(server.url()) : get(server.url());
        r.deadline = 20s;
        return send(r);
    }
};

inline bool failed_with(const send_result& result, errc code)
{
    if (!result)
        UNSCOPED_INFO(result.error().code.message() << ": " << result.error().detail);
    return !result && result.error().code == code;
}

inline scripted_server::script respond_and_close(std::string text)
{
    return [text](peer& client, int) -> async::task<void> {
        const auto request = co_await client.read_until("\r\n\r\n");
        co_await client.send(text);
    };
}

} // namespace coursegate::http::tests
