#include "coursegate/http/server.hpp"
#include "coursegate/http/content_security_policy.hpp"

#include "server_connection.hpp"
#include "server_core.hpp"
#include "text.hpp"

#include "coursegate/base/error.hpp"
#include "coursegate/http/address_networks.hpp"
#include "coursegate/log/log.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <sys/resource.h>

#include <algorithm>
#include <array>

namespace coursegate::http {

namespace asio = boost::asio;
using boost::system::error_code;
using tcp = asio::ip::tcp;

namespace {

constexpr std::chrono::seconds stop_timeout{10};
constexpr std::chrono::milliseconds accept_pause{100};
constexpr std::chrono::minutes proxy_warning_interval{1};
constexpr std::size_t max_refusals = 256;
// The daemon's other descriptors: database, broker, outgoing calls, and connections being refused.
constexpr std::size_t other_descriptors = 2 * max_refusals;

// A fixed list, so that a client can't invent label values.
constexpr std::array<const char*, 8> methods = {
    "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "other"};

} // namespace

server_core::server_core(async::executor ex, server_settings options, std::vector<route> routes)
    : executor(ex), settings(std::move(options)), proxies(settings.trusted_proxies),
      router(std::move(routes)), acceptor(ex), all_ended(ex, asio::steady_timer::time_point::max())
{
    if (settings.security_headers)
        security_lines = "X-Content-Type-Options: nosniff\r\n"
                         "Referrer-Policy: strict-origin\r\n"
                         "Cross-Origin-Opener-Policy: same-origin\r\n"
                         "Permissions-Policy: camera=(), microphone=(), geolocation=()\r\n"
                         "Content-Security-Policy: " +
                         std::string(default_content_security_policy) + "\r\n";
}

void server_core::warn_about_proxy(const std::string& peer, const std::string& forwarded)
{
    const auto now = std::chrono::steady_clock::now();
    if (now < next_warning_at_)
        return;
    next_warning_at_ = now + proxy_warning_interval;
    log::warning("proxy does not forward client IP addresses: all its clients are treated as one",
        {{"server", settings.metrics_name}, {"proxy", peer}, {"noted", forwarded.substr(0, 100)}});
}

// Above the limit of open files accept() itself would fail, and no client could be told to retry.
void server_core::apply_open_file_limit()
{
    rlimit files{};
    if (::getrlimit(RLIMIT_NOFILE, &files) != 0)
        return;
    const auto limit = static_cast<std::size_t>(files.rlim_cur);
    const auto capacity = std::max(limit, other_descriptors + 1) - other_descriptors;
    if (capacity >= settings.max_connections)
        return;
    log::warning("connection limit reduced to fit the open file limit",
        {{"server", settings.metrics_name}, {"wanted", settings.max_connections}, {"connections", capacity},
            {"open_files_limit", limit}});
    settings.max_connections = capacity;
}

void server_core::task_ended()
{
    if (--running == 0)
        all_ended.cancel();
}

const std::string& server_core::cached_date_header()
{
    const auto now = std::chrono::system_clock::now();
    const auto second = std::chrono::system_clock::to_time_t(now);
    if (second != date_second_) {
        date_second_ = second;
        date_line_ = "Date: " + to_http_date(now) + "\r\n";
    }
    return date_line_;
}

void server_core::record_request_metrics(
    std::string_view method, const router::match& match, int status, std::chrono::duration<double> elapsed)
{
    const auto known = std::find(methods.begin(), methods.end() - 1, method);
    const auto route_key = match.found ? match.index + 1 : 0;
    const auto key = (static_cast<std::uint64_t>(route_key) << 32) |
                     (static_cast<std::uint64_t>(known - methods.begin()) << 16) |
                     static_cast<std::uint64_t>(status);
    auto& histogram = histograms_[key];
    if (!histogram)
        histogram = &metrics::get_histogram("coursegate_http_requests_seconds",
            "Request duration, from the first request byte to the last response byte.",
            {{"server", settings.metrics_name}, {"method", *known},
                {"route", match.found ? match.found->pattern : "none"}, {"status", std::to_string(status)}});
    histogram->observe(elapsed);
}

// One machine or network must not use up the connections of all other clients. Neither must a few of them together, so
// the last tenth of the connections is reserved for addresses that have no more than one browser needs.
bool server_core::try_add_connection(const std::string& address)
{
    if (settings.connections_per_address == 0 || address.empty())
        return true;
    const auto networks = networks_of(address);
    constexpr std::size_t of_one_browser = 8;
    const bool is_scarce = connections.size() >= settings.max_connections - settings.max_connections / 10;
    const auto share = is_scarce ? std::min(of_one_browser, settings.connections_per_address)
                                 : settings.connections_per_address;
    const bool has_enough = std::any_of(networks.begin(), networks.end(), [&](const network& known) {
        const auto at = connections_from_.find(known.name);
        const auto limit = known.times * static_cast<double>(share);
        return at != connections_from_.end() && static_cast<double>(at->second) >= limit;
    });
    if (has_enough)
        return false;
    for (const auto& n : networks)
        ++connections_from_[n.name];
    return true;
}

void server_core::remove_connection(const std::string& address)
{
    if (settings.connections_per_address == 0 || address.empty())
        return;
    for (const auto& n : networks_of(address))
        if (const auto at = connections_from_.find(n.name); --at->second == 0)
            connections_from_.erase(at);
}

void server_core::start_connection(tcp::socket socket)
{
    error_code ec;
    socket.set_option(tcp::no_delay(true), ec);
    socket.non_blocking(true, ec);
    if (ec)
        return; // the peer reset the connection before we got to it
    const auto accepted = std::make_shared<connection>(shared_from_this(), std::move(socket));
    const bool is_full = connections.size() >= settings.max_connections || !accepted->count_against_peer();
    if (is_full && refusing >= max_refusals)
        return;
    accepted->begin();
    if (is_full)
        ++refusing;
    else
        connections.insert(accepted.get());
    asio::co_spawn(
        executor, [accepted, is_full] { return is_full ? accepted->reject_overloaded() : accepted->serve(); },
        [accepted, is_full, self = shared_from_this()](std::exception_ptr failure) {
            if (is_full)
                --self->refusing;
            accepted->end();
            if (failure)
                try {
                    std::rethrow_exception(failure);
                }
                catch (const std::exception& error) {
                    log::error("connection failed",
                        {{"server", self->settings.metrics_name}, {"detail", error.what()}});
                }
        });
}

async::task<void> server_core::run_accept_loop()
{
    asio::steady_timer pause(executor);
    while (!stopping) {
        tcp::socket socket(executor);
        error_code ec;
        co_await acceptor.async_accept(socket, asio::redirect_error(asio::use_awaitable, ec));
        if (stopping)
            break;
        if (!ec) {
            start_connection(std::move(socket));
            continue;
        }
        if (ec == asio::error::connection_aborted)
            continue;
        // Out of file descriptors or memory. Retrying at once would only spin, so wait for open connections
        // to free some.
        log::error(
            "could not accept connections", {{"server", settings.metrics_name}, {"detail", ec.message()}});
        pause.expires_after(accept_pause);
        co_await pause.async_wait(asio::redirect_error(asio::use_awaitable, ec));
    }
}

struct server::impl
{
    std::shared_ptr<server_core> core;
    int port = 0;
};

server::server(async::executor ex, server_settings options, std::vector<route> routes)
    : impl_(std::make_shared<impl>())
{
    impl_->core = std::make_shared<server_core>(std::move(ex), std::move(options), std::move(routes));
}

server::~server()
{
    auto& core = *impl_->core;
    core.stopping = true;
    error_code ignored;
    core.acceptor.close(ignored);
    const auto open = core.connections;
    for (auto* c : open)
        c->abort();
}

async::task<void> server::start()
{
    const auto core = impl_->core;
    const auto& options = core->settings;
    const auto listen_address = (options.host.contains(':') ? "[" + options.host + "]" : options.host) + ":" +
                                std::to_string(options.port);
    const auto refuse = [&](const std::string& problem) {
        error_code ignored;
        core->acceptor.close(ignored);
        throw base::bad_configuration(
            "could not listen on " + listen_address + " (" + options.set_by + "): " + problem);
    };

    if (options.port < 0 || options.port > 65535)
        refuse("the port must be 0 to 65535");
    error_code ec;
    tcp::endpoint endpoint;
    const auto address = asio::ip::make_address(options.host, ec);
    if (!ec)
        endpoint = {address, static_cast<std::uint16_t>(options.port)};
    else {
        ec = {};
        tcp::resolver resolver(core->executor);
        const auto found = co_await resolver.async_resolve(options.host, std::to_string(options.port),
            tcp::resolver::passive | tcp::resolver::numeric_service,
            asio::redirect_error(asio::use_awaitable, ec));
        if (ec || found.empty())
            refuse("invalid address");
        endpoint = found.begin()->endpoint();
    }
    auto& acceptor = core->acceptor;
    acceptor.open(endpoint.protocol(), ec);
    if (!ec)
        acceptor.set_option(tcp::acceptor::reuse_address(true), ec);
    if (!ec)
        acceptor.bind(endpoint, ec);
    if (!ec)
        acceptor.listen(asio::socket_base::max_listen_connections, ec);
    if (ec)
        refuse(ec.message());
    core->apply_open_file_limit();
    impl_->port = acceptor.local_endpoint().port();
    core->stopping = false;

    core->task_started();
    asio::co_spawn(
        core->executor, [core] { return core->run_accept_loop(); },
        [core](std::exception_ptr failure) {
            core->task_ended();
            if (!failure)
                return;
            try {
                std::rethrow_exception(failure);
            }
            catch (const std::exception& error) {
                error_code ignored;
                core->acceptor.close(ignored); // shows in check()
                log::error("stopped accepting connections",
                    {{"server", core->settings.metrics_name}, {"detail", error.what()}});
            }
        });
}

async::task<void> server::stop()
{
    const auto core = impl_->core;
    core->stopping = true;
    error_code ignored;
    core->acceptor.close(ignored);
    const auto open = core->connections;
    for (auto* c : open)
        c->begin_shutdown();

    if (core->running > 0) {
        asio::steady_timer timeout(core->executor, stop_timeout);
        timeout.async_wait([core](error_code ec) {
            if (ec)
                return;
            log::warning("requests aborted by shutdown",
                {{"server", core->settings.metrics_name}, {"connections", core->connections.size()}});
            const auto left = core->connections;
            for (auto* c : left)
                c->abort();
        });
        // Keep waiting even after the abort: none of our coroutines may run once stop() has returned.
        while (core->running > 0)
            co_await core->all_ended.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
    }
    core->refusals.flush_summaries();
    core->requests.flush_summaries();
}

async::health server::check() const
{
    async::health out;
    out.ok = impl_->core->acceptor.is_open() && !impl_->core->stopping;
    if (!out.ok)
        out.detail = "The HTTP server is not listening.";
    return out;
}

int server::port() const
{
    return impl_->port;
}

} // namespace coursegate::http
