#include "clients/rtmp_socket.hpp"

#include "domain/ingest/rtmp_preamble.hpp"

#include <boost/asio/use_awaitable.hpp>

namespace coursegate::stage {

namespace asio = boost::asio;

async::task<void> rtmp_socket::accept_tls(asio::ssl::context& tls)
{
    co_await tls_.emplace(socket_, tls).async_handshake(asio::ssl::stream_base::server, asio::use_awaitable);
}

// The client's second handshake packet has to echo the server's first. nginx's first echoes ours, so both of ours are
// zeros and are sent at once.
async::task<void> rtmp_socket::connect_to_origin(unsigned short port)
{
    co_await socket_.async_connect({asio::ip::address_v4::loopback(), port}, asio::use_awaitable);
    socket_.set_option(asio::ip::tcp::no_delay(true));
    const auto handshake = '\x03' + std::string(2 * rtmp_handshake_packet_bytes, '\0');
    co_await write(handshake);
    if (!(co_await read(handshake.size())).starts_with('\x03'))
        throw rtmp_error("the origin does not speak RTMP");
}

async::task<std::string_view> rtmp_socket::read_some(std::span<char> buffer)
{
    const auto target = asio::buffer(buffer.data(), buffer.size());
    const auto size = tls_ ? co_await tls_->async_read_some(target, asio::use_awaitable)
                           : co_await socket_.async_read_some(target, asio::use_awaitable);
    co_return std::string_view(buffer.data(), size);
}

async::task<std::string> rtmp_socket::read(std::size_t count)
{
    std::string out(count, '\0');
    for (std::size_t size = 0; size < count;)
        size += (co_await read_some(std::span(out).subspan(size))).size();
    co_return out;
}

async::task<void> rtmp_socket::write(std::string_view bytes)
{
    while (!bytes.empty()) {
        const auto source = asio::buffer(bytes.data(), bytes.size());
        const auto size = tls_ ? co_await tls_->async_write_some(source, asio::use_awaitable)
                               : co_await socket_.async_write_some(source, asio::use_awaitable);
        bytes.remove_prefix(size);
    }
}

void rtmp_socket::finish_writing()
{
    socket_.shutdown(asio::socket_base::shutdown_send);
}

} // namespace coursegate::stage
