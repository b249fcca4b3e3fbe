// Tells public Internet addresses from internal addresses. A URL from an untrusted source must not make this
// process connect to internal hosts (server-side request forgery).
#pragma once

#include <boost/asio/ip/address.hpp>

namespace coursegate::http {

// False for loopback, private, link-local, shared, multicast, documentation, reserved (the special-purpose
// registries of RFC 6890 and after). An IPv4 address within an IPv6 one is judged as the IPv4 address.
bool is_public(const boost::asio::ip::address& address);

} // namespace coursegate::http
