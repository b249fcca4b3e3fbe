#include "public_address.hpp"

#include <boost/asio/ip/network_v4.hpp>
#include <boost/asio/ip/network_v6.hpp>

#include <algorithm>
#include <array>

namespace coursegate::http {

namespace ip = boost::asio::ip;

namespace {

bool is_public_v4(const ip::address_v4& address)
{
    static const std::array special{
        ip::make_network_v4("0.0.0.0/8"),       // this host
        ip::make_network_v4("10.0.0.0/8"),      // private
        ip::make_network_v4("100.64.0.0/10"),   // carrier-grade NAT
        ip::make_network_v4("127.0.0.0/8"),     // loopback
        ip::make_network_v4("169.254.0.0/16"),  // link-local; cloud metadata services serve secrets there
        ip::make_network_v4("172.16.0.0/12"),   // private
        ip::make_network_v4("192.0.0.0/24"),    // protocols
        ip::make_network_v4("192.0.2.0/24"),    // documentation
        ip::make_network_v4("192.88.99.0/24"),  // relays of 6to4
        ip::make_network_v4("192.168.0.0/16"),  // private
        ip::make_network_v4("198.18.0.0/15"),   // benchmarks
        ip::make_network_v4("198.51.100.0/24"), // documentation
        ip::make_network_v4("203.0.113.0/24"),  // documentation
        ip::make_network_v4("224.0.0.0/3"),     // multicast, reserved, broadcast
    };
    return std::none_of(special.begin(), special.end(), [&](const ip::network_v4& n) {
        return n.canonical() == ip::network_v4(address, n.prefix_length()).canonical();
    });
}

bool is_in_network(const ip::address_v6& address, const ip::network_v6& network)
{
    return network.canonical() == ip::network_v6(address, network.prefix_length()).canonical();
}

ip::address_v4 last_four_bytes(const ip::address_v6& address)
{
    const auto b = address.to_bytes();
    return ip::address_v4({b[12], b[13], b[14], b[15]});
}

bool is_public_v6(const ip::address_v6& address)
{
    static const auto translated = ip::make_network_v6("64:ff9b::/96"); // NAT64
    static const auto global = ip::make_network_v6("2000::/3");
    static const std::array special{
        ip::make_network_v6("2001::/23"),     // protocols; Teredo has an IPv4 address in it
        ip::make_network_v6("2001:db8::/32"), // documentation
        ip::make_network_v6("2002::/16"),     // 6to4: an IPv4 address in it
        ip::make_network_v6("3fff::/20"),     // documentation
    };
    if (address.is_v4_mapped() || is_in_network(address, translated))
        return is_public_v4(last_four_bytes(address));
    return is_in_network(address, global) &&
           std::none_of(special.begin(), special.end(),
               [&](const ip::network_v6& n) { return is_in_network(address, n); });
}

} // namespace

bool is_public(const ip::address& address)
{
    return address.is_v4() ? is_public_v4(address.to_v4()) : is_public_v6(address.to_v6());
}

} // namespace coursegate::http
