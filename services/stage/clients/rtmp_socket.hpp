// A TCP connection of the RTMP guard, with or without TLS.
#pragma once

#include "coursegate/async/task.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/stream.hpp>

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace coursegate::stage {

// Operations have no deadline. They throw boost::system::system_error, also at the end of the stream.
class rtmp_socket
{
public:
    explicit rtmp_socket(boost::asio::ip::tcp::socket socket) : socket_(std::move(socket)) {}
    rtmp_socket(const rtmp_socket&) = delete;
    rtmp_socket& operator=(const rtmp_socket&) = delete;

    async::task<void> accept_tls(boost::asio::ssl::context& tls);
    // Connects to nginx on the loopback interface, and makes the RTMP handshake.
    async::task<void> connect_to_origin(unsigned short port);

    async::task<std::string_view> read_some(std::span<char> buffer);
    async::task<std::string> read(std::size_t count);
    async::task<void> write(std::string_view bytes);
    void finish_writing();

private:
    boost::asio::ip::tcp::socket socket_;
    std::optional<boost::asio::ssl::stream<boost::asio::ip::tcp::socket&>> tls_;
};

} // namespace coursegate::stage
