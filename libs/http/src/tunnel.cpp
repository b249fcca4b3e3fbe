#include "tunnel.hpp"

#include <boost/asio/read_until.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

#include <fmt/format.h>

#include <charconv>

namespace coursegate::http {
namespace {

namespace asio = boost::asio;

constexpr std::size_t max_proxy_header_bytes = 16 * 1024;

std::string format_connect_request(
    const outbound_proxy& proxy, const std::string& name, const std::string& port)
{
    const bool is_ipv6 = name.contains(':');
    auto out =
        fmt::format("CONNECT {0}:{1} HTTP/1.1\r\nHost: {0}:{1}\r\n", is_ipv6 ? "[" + name + "]" : name, port);
    if (!proxy.credentials.empty())
        out += "Proxy-Authorization: Basic " + proxy.credentials.expose() + "\r\n";
    return out + "\r\n";
}

// Returns 0 if the text does not begin with a status line.
int status_of_proxy(std::string_view received)
{
    constexpr auto offset = std::string_view("HTTP/1.1 ").size();
    int status = 0;
    if (received.starts_with("HTTP/1.") && received.size() > offset + 3)
        std::from_chars(received.data() + offset, received.data() + offset + 3, status);
    return status;
}

} // namespace

async::task<std::string> open_tunnel(asio::ip::tcp::socket& socket, const outbound_proxy& proxy,
    std::string target_host, std::string target_port)
{
    boost::system::error_code ec;
    const auto sent = format_connect_request(proxy, target_host, target_port);
    co_await asio::async_write(socket, asio::buffer(sent), asio::redirect_error(asio::use_awaitable, ec));
    // In both HTTP and TLS the client speaks first, so this reads no byte of the target's.
    std::string received;
    if (!ec)
        co_await asio::async_read_until(socket, asio::dynamic_buffer(received, max_proxy_header_bytes),
            "\r\n\r\n", asio::redirect_error(asio::use_awaitable, ec));
    if (ec)
        co_return "no complete response to CONNECT: " + ec.message();
    const int status = status_of_proxy(received);
    if (status / 100 == 2)
        co_return std::string();
    if (status == 0)
        co_return "the response to CONNECT is not HTTP";
    const bool is_about_login = status == 401 || status == 407;
    co_return fmt::format("{} (status {})",
        is_about_login ? "the credentials are missing or wrong" : "the tunnel was refused", status);
}

} // namespace coursegate::http
