// A connected byte stream, plain or TLS. Keeps OpenSSL out of everything but tls.cpp.
#pragma once

#include "gather_write.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/http/client.hpp"

#include <boost/asio/buffer.hpp>
#include <boost/asio/ip/tcp.hpp>

#include <memory>
#include <string>

namespace coursegate::http {

class transport
{
public:
    virtual ~transport() = default;

    // Call once, before anything else. Returns "" on success, else a message saying why it failed.
    virtual async::task<std::string> handshake() = 0;

    // `ec` is asio::error::eof only when the peer has closed the stream cleanly.
    virtual async::task<std::size_t> read_some(
        boost::asio::mutable_buffer into, boost::system::error_code& ec) = 0;

    // `written` may be 0 after an error only if the peer can't have got anything it could act on.
    virtual async::task<boost::system::error_code> write(write_buffers buffers, std::size_t& written) = 0;

    // True if neither bytes nor the end of the stream have arrived. Never blocks.
    bool has_no_input();

    void close() noexcept; // ends pending operations

protected:
    virtual boost::asio::ip::tcp::socket& socket() = 0;
};

std::shared_ptr<transport> make_plain_transport(boost::asio::ip::tcp::socket socket);

// Certificates and how they are checked.
class tls
{
public:
    // Throws base::bad_configuration when ca_file can't be used.
    explicit tls(const client_settings& options);
    ~tls();
    tls(const tls&) = delete;

    // `host` is sent as SNI and must match the certificate.
    std::shared_ptr<transport> wrap_in_tls(boost::asio::ip::tcp::socket socket, const std::string& host);

private:
    struct impl;
    std::shared_ptr<impl> impl_;
};

} // namespace coursegate::http
