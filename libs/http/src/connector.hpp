// Opens the client's connections: directly or through a proxy, with or without TLS.
#pragma once

#include "client_host_state.hpp"
#include "transport.hpp"

#include <map>
#include <memory>
#include <string>
#include <vector>

namespace coursegate::http {

class connector
{
public:
    connector(async::executor ex, const client_settings& options);

    // Tries each path until `end`. Returns null if none works, with the reason in `problem`. No byte of a request
    // has been sent then. Throws operation_aborted when it is cancelled.
    async::task<std::shared_ptr<transport>> connect(
        host& target, destination destination_kind, host::time_point end, std::string& problem);

private:
    struct path
    {
        boost::asio::ip::tcp::endpoint first_hop;
        const outbound_proxy* proxy = nullptr; // null: `first_hop` is the target
        std::string tunnel_to{};               // the name or address that the proxy is asked for
    };

    host& host_of(const outbound_proxy& proxy);
    async::task<std::vector<path>> direct_paths(
        host& target, host::time_point end, std::string& problem) const;
    async::task<std::vector<path>> proxied_paths(
        host& target, const outbound_proxy& proxy, host::time_point end, std::string& problem);
    // Returns "" once `socket` leads to the target, or else the reason.
    async::task<std::string> connect_via(boost::asio::ip::tcp::socket& socket, const path& via,
        const url& target_url, host::time_point end) const;

    async::executor executor_;
    client_settings settings_;
    outbound_proxies proxies_;
    std::map<const outbound_proxy*, std::shared_ptr<host>> proxy_hosts_; // they cache the proxies' addresses
    std::unique_ptr<tls> tls_; // made at the first https call: the certificates cost memory
};

} // namespace coursegate::http
