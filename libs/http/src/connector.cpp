#include "connector.hpp"

#include "public_address.hpp"
#include "tunnel.hpp"
#include "watchdog.hpp"

#include "coursegate/base/error.hpp"
#include "coursegate/log/log.hpp"

#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace coursegate::http {

namespace asio = boost::asio;
using boost::system::error_code;
using tcp = asio::ip::tcp;

namespace {

constexpr auto proxy_prefix = "proxy: ";
constexpr auto slow_resolver = "DNS lookup timed out";

void throw_if_cancelled(const asio::cancellation_state& state)
{
    if (state.cancelled() != asio::cancellation_type::none)
        throw boost::system::system_error(asio::error::operation_aborted);
}

} // namespace

connector::connector(async::executor ex, const client_settings& options)
    : executor_(std::move(ex)), settings_(options), proxies_(options.proxies.value_or(default_proxies()))
{}

host& connector::host_of(const outbound_proxy& proxy)
{
    auto& known = proxy_hosts_[&proxy];
    if (!known)
        known =
            std::make_shared<host>(executor_, url{false, proxy.host, proxy.port, "/"}, "proxy", settings_);
    return *known;
}

async::task<std::vector<connector::path>> connector::direct_paths(
    host& target, host::time_point end, std::string& problem) const
{
    problem = slow_resolver;
    const auto addresses = co_await target.resolve_addresses(end, problem);
    std::vector<path> out;
    for (const auto& address : addresses) {
        if (settings_.public_addresses_only && !is_public(address.address()))
            problem = "the host is in a private network";
        else
            out.push_back({address});
    }
    co_return out;
}

// The proxy resolves the target's name, because a network that blocks the target may block its DNS lookup too. An
// untrusted name is resolved here instead, and the proxy gets the checked address: its own lookup could lead into a
// private network.
async::task<std::vector<connector::path>> connector::proxied_paths(
    host& target, const outbound_proxy& proxy, host::time_point end, std::string& problem)
{
    std::vector<std::string> names;
    if (settings_.public_addresses_only) {
        const auto checked = co_await direct_paths(target, end, problem);
        for (const auto& address : checked)
            names.push_back(address.first_hop.address().to_string());
    }
    else
        names.push_back(target.target_url().host);
    std::vector<path> out;
    if (names.empty())
        co_return out;
    problem = slow_resolver;
    const auto addresses = co_await host_of(proxy).resolve_addresses(end, problem);
    problem = proxy_prefix + problem;
    for (const auto& name : names)
        for (const auto& address : addresses)
            out.push_back({address, &proxy, name});
    co_return out;
}

async::task<std::string> connector::connect_via(
    tcp::socket& socket, const path& via, const url& target_url, host::time_point end) const
{
    const time_limit limit(executor_, end, [&socket] {
        error_code ignored;
        socket.close(ignored);
    });
    error_code ec;
    co_await socket.async_connect(via.first_hop, asio::redirect_error(asio::use_awaitable, ec));
    std::string problem = ec ? "could not connect: " + ec.message() : "";
    if (!ec && via.proxy)
        problem = co_await open_tunnel(socket, *via.proxy, via.tunnel_to, target_url.port);
    throw_if_cancelled(co_await asio::this_coro::cancellation_state);
    if (limit.has_expired())
        problem = "connection timed out";
    if (!problem.empty())
        co_return via.proxy ? proxy_prefix + problem : problem;
    socket.set_option(tcp::no_delay(true), ec);
    socket.non_blocking(true, ec);
    co_return problem;
}

async::task<std::shared_ptr<transport>> connector::connect(
    host& target, destination destination_kind, host::time_point end, std::string& problem)
{
    const auto& target_url = target.target_url();
    try {
        if (target_url.is_tls && !tls_)
            tls_ = std::make_unique<tls>(settings_);
    }
    catch (const base::bad_configuration& e) {
        problem = e.what();
        co_return nullptr;
    }
    const auto* proxy = proxies_.proxy_for(destination_kind, target_url.host);
    auto finding = proxy ? proxied_paths(target, *proxy, end, problem) : direct_paths(target, end, problem);
    const auto paths = co_await std::move(finding);
    std::string handshake_error;
    for (std::size_t i = 0; i < paths.size(); ++i) {
        const auto now = std::chrono::steady_clock::now();
        if (now >= end)
            break;
        // Split the time, so that an unresponsive address leaves time for the remaining addresses.
        const auto share = now + (end - now) / static_cast<long>(paths.size() - i);
        tcp::socket socket(executor_);
        problem = co_await connect_via(socket, paths[i], target_url, share);
        if (!problem.empty())
            continue;
        const auto link = target_url.is_tls ? tls_->wrap_in_tls(std::move(socket), target_url.host)
                                            : make_plain_transport(std::move(socket));
        const time_limit limit(executor_, end, [link] { link->close(); });
        problem = co_await link->handshake();
        if (problem.empty() && !limit.has_expired())
            co_return link;
        throw_if_cancelled(co_await asio::this_coro::cancellation_state);
        handshake_error = limit.has_expired() ? "TLS: handshake timed out" : problem;
        link->close();
    }
    // An unreachable IPv6 address must not hide the expired certificate behind the IPv4 address.
    if (!handshake_error.empty())
        problem = handshake_error;
    if (!paths.empty())
        target.clear_dns_cache();
    if (proxy)
        host_of(*proxy).clear_dns_cache();
    // Most callers report only "not sent", which would make an operator blame the service.
    if (problem.starts_with(proxy_prefix))
        log::warning(
            "could not connect through the outbound proxy", {{"host", target_url.host}, {"detail", problem}});
    co_return nullptr;
}

} // namespace coursegate::http
