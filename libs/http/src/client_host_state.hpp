// The client's state for one upstream at one (scheme, host, port): keep-alive connections, waiting calls,
// rate limiter, circuit breaker, addresses.
#pragma once

#include "transport.hpp"
#include "url.hpp"

#include "coursegate/async/signal.hpp"
#include "coursegate/async/wait_queue.hpp"
#include "coursegate/http/client.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <boost/asio/ip/tcp.hpp>

#include <chrono>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::http {

class host : public std::enable_shared_from_this<host>
{
public:
    using time_point = std::chrono::steady_clock::time_point;

    // `upstream` as in client_request.
    host(async::executor ex, const url& target_url, const std::string& upstream,
        const client_settings& options);

    // The right to use one of connections_per_host. Empty when the deadline came first.
    async::task<async::semaphore::permit> acquire_connection_slot(time_point deadline)
    {
        return slots_.acquire_until(deadline);
    }

    // Waits for the rate limiter; false, at once, when that would be after the deadline.
    async::task<bool> wait_for_rate_limit(time_point deadline);

    // The circuit breaker. A call checks circuit_allows_attempt() early (which reserves nothing), then calls begin_attempt()
    // right before it sends. The attempt reports its outcome, or counts as `neither` if it is dropped.
    enum class outcome
    {
        good,
        bad,
        neither
    };
    class attempt
    {
    public:
        attempt(std::shared_ptr<host> owner, bool is_trial) : host_(std::move(owner)), is_trial_(is_trial) {}
        attempt(attempt&& other) noexcept : host_(std::move(other.host_)), is_trial_(other.is_trial_) {}
        attempt& operator=(attempt&&) = delete;
        ~attempt() { end(outcome::neither); }
        void end(outcome result)
        {
            if (const auto h = std::exchange(host_, nullptr))
                h->record_outcome(result, is_trial_);
        }

    private:
        std::shared_ptr<host> host_;
        bool is_trial_;
    };
    bool circuit_allows_attempt() const;
    std::optional<attempt> begin_attempt();
    base::circuit_state circuit_state() const;

    // Addresses to connect to, cached briefly. If the result is empty, `problem` holds the error, or is unchanged
    // when the deadline passed.
    async::task<std::vector<boost::asio::ip::tcp::endpoint>> resolve_addresses(
        time_point deadline, std::string& problem);
    void clear_dns_cache() { addresses_.clear(); }

    std::shared_ptr<transport> take_idle_connection(); // a usable keep-alive connection, or null
    void store_idle_connection(std::shared_ptr<transport> link);
    void close_idle();

    void record_call_metrics(std::string_view outcome, std::chrono::duration<double> elapsed);

    const url& target_url() const { return url_; }

private:
    struct idle_connection
    {
        std::shared_ptr<transport> connection;
        time_point since;
    };

    void record_outcome(outcome result, bool was_trial);
    void update_circuit_gauge();

    async::executor executor_;
    url url_;
    client_settings settings_;
    std::string name_;            // in the log
    std::string name_in_metrics_; // a label with few distinct values

    async::semaphore slots_;
    std::deque<idle_connection> idle_; // the longest unused first

    time_point next_token_at_{};

    int failures_ = 0;
    bool is_open_ = false;
    time_point open_until_{};
    bool trial_running_ = false;

    std::vector<boost::asio::ip::tcp::endpoint> addresses_;
    time_point addresses_until_{};
    bool resolving_ = false;
    std::string resolve_error_;
    async::wait_queue resolve_queue_;

    metrics::gauge& circuit_gauge_;
    std::map<std::string, metrics::histogram*, std::less<>> histograms_;
};

} // namespace coursegate::http
