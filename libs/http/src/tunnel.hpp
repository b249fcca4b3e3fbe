// Asks an HTTP proxy for a tunnel to another server (CONNECT, RFC 9110, section 9.3.6).
#pragma once

#include "coursegate/async/task.hpp"
#include "coursegate/http/outbound_proxy.hpp"

#include <boost/asio/ip/tcp.hpp>

#include <string>

namespace coursegate::http {

// `socket` is connected to the proxy. Returns "" once it leads to the target, or else the reason, which quotes
// only the status of the proxy's response. The caller enforces its deadline by closing the socket.
async::task<std::string> open_tunnel(boost::asio::ip::tcp::socket& socket, const outbound_proxy& proxy,
    std::string target_host, std::string target_port);

} // namespace coursegate::http
