// What a server's connections share.
#pragma once

#include "router.hpp"

#include "coursegate/async/component.hpp"
#include "coursegate/http/server.hpp"
#include "coursegate/http/trusted_proxies.hpp"
#include "coursegate/log/rate_limited_log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

#include <array>
#include <chrono>
#include <cstdint>
#include <ctime>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace coursegate::http {

class connection;

struct server_core : std::enable_shared_from_this<server_core>
{
    server_core(async::executor ex, server_settings options, std::vector<route> routes);

    async::executor executor;
    server_settings settings;
    const trusted_proxies proxies;
    http::router router;
    boost::asio::ip::tcp::acceptor acceptor;
    std::string security_lines; // "X-Content-Type-Options: nosniff\r\n"

    bool stopping = false;
    std::unordered_set<connection*> connections;
    std::size_t refusing = 0;             // connections above the limit that are getting their 503
    std::size_t streams = 0;              // connections with an open stream
    std::array<char, 64 * 1024> unread{}; // one shared buffer for the bytes that we discard
    std::chrono::steady_clock::time_point discarded_until{}; // see connection::drain_before_close
    std::size_t running = 0;             // coroutines of ours: accept loop, connections, handlers
    boost::asio::steady_timer all_ended; // cancelled when `running` reaches 0

    // Warns, at most once a minute, that all clients of this proxy count as one address.
    void warn_about_proxy(const std::string& peer, const std::string& forwarded);
    void apply_open_file_limit(); // lowers max_connections to fit the limit of open files

    // Count and uncount a connection of `address`; an empty address is not counted. try_add_connection() returns false,
    // and counts nothing, if one of the address's networks has reached its limit.
    bool try_add_connection(const std::string& address);
    void remove_connection(const std::string& address);
    // Reserves a quarter of the connections for ordinary requests, however many streams are open.
    bool can_open_stream() const { return streams < settings.max_connections - settings.max_connections / 4; }

    // The rate limits of the access log, in lines a minute: a few for refusals, and for other requests as
    // many as a busy school needs.
    log::rate_limited_log refusals{30};
    log::rate_limited_log requests{6'000};

    void task_started() { ++running; }
    void task_ended();

    async::task<void> run_accept_loop();

    const std::string& cached_date_header(); // this second's Date line
    void record_request_metrics(std::string_view method, const router::match& match, int status,
        std::chrono::duration<double> elapsed);

private:
    void start_connection(boost::asio::ip::tcp::socket socket);

    std::unordered_map<std::string, std::size_t> connections_from_; // by network, where that is limited
    std::chrono::steady_clock::time_point next_warning_at_{};
    std::time_t date_second_ = 0;
    std::string date_line_;
    std::unordered_map<std::uint64_t, metrics::histogram*> histograms_;
};

} // namespace coursegate::http
