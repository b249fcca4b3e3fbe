#include "client_host_state.hpp"

#include "coursegate/log/log.hpp"

#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>

namespace coursegate::http {

namespace asio = boost::asio;
using boost::system::error_code;
using tcp = asio::ip::tcp;
using std::chrono::steady_clock;

namespace {

constexpr std::chrono::seconds dns_cache_ttl{30};

} // namespace

host::host(
    async::executor ex, const url& target_url, const std::string& upstream, const client_settings& options)
    : executor_(std::move(ex)), url_(target_url), settings_(options),
      name_(upstream.empty() ? target_url.authority() : upstream),
      name_in_metrics_(options.metrics_host.empty() ? name_ : options.metrics_host),
      slots_(executor_, std::max<std::size_t>(1, options.connections_per_host)),
      circuit_gauge_(metrics::get_gauge("coursegate_upstream_circuit",
          "Circuit breaker per host: 0 closed, 1 half-open, 2 open.", {{"host", name_in_metrics_}}))
{}

async::task<bool> host::wait_for_rate_limit(time_point deadline)
{
    if (settings_.requests_per_second <= 0)
        co_return true;
    // A token bucket written as the time of the next free token (GCRA): tokens are issued in request order.
    using seconds = std::chrono::duration<double>;
    const auto interval =
        std::chrono::duration_cast<steady_clock::duration>(seconds(1 / settings_.requests_per_second));
    const auto burst = std::max(1.0, settings_.requests_per_second / 10);
    const auto slack = std::chrono::duration_cast<steady_clock::duration>(interval * (burst - 1));
    const auto now = steady_clock::now();
    const auto start_at = next_token_at_ - slack;
    if (start_at > deadline)
        co_return false;
    next_token_at_ = std::max(next_token_at_, now) + interval;
    if (start_at <= now)
        co_return true;
    asio::steady_timer timer(executor_, start_at);
    co_await timer.async_wait(asio::use_awaitable);
    co_return true;
}

bool host::circuit_allows_attempt() const
{
    return !is_open_ || (!trial_running_ && steady_clock::now() >= open_until_);
}

std::optional<host::attempt> host::begin_attempt()
{
    if (!circuit_allows_attempt())
        return std::nullopt;
    trial_running_ = is_open_;
    update_circuit_gauge();
    return std::optional<attempt>(std::in_place, shared_from_this(), is_open_);
}

base::circuit_state host::circuit_state() const
{
    if (!is_open_)
        return base::circuit_state::closed;
    return trial_running_ || steady_clock::now() >= open_until_ ? base::circuit_state::trial
                                                                : base::circuit_state::open;
}

void host::record_outcome(outcome result, bool was_trial)
{
    if (was_trial)
        trial_running_ = false;
    if (result == outcome::good) {
        failures_ = 0;
        if (is_open_)
            log::info("upstream recovered", {{"host", name_}});
        is_open_ = false;
    }
    else if (result == outcome::bad) {
        ++failures_;
        // Failures of calls that were in flight when the circuit opened must not lengthen the pause.
        if (is_open_ ? was_trial : failures_ >= settings_.circuit_after) {
            if (!is_open_)
                log::warning(
                    "upstream is failing, circuit opened", {{"host", name_}, {"failures", failures_}});
            is_open_ = true;
            open_until_ = steady_clock::now() + settings_.circuit_open;
        }
    }
    update_circuit_gauge();
}

void host::update_circuit_gauge()
{
    circuit_gauge_.set(!is_open_ ? 0 : trial_running_ ? 1 : 2);
}

async::task<std::vector<tcp::endpoint>> host::resolve_addresses(time_point deadline, std::string& problem)
{
    const auto self = shared_from_this();
    error_code ec;
    const auto literal = asio::ip::make_address(url_.host, ec);
    const auto port = static_cast<std::uint16_t>(std::stoi(url_.port));
    if (!ec)
        co_return std::vector<tcp::endpoint>(1, tcp::endpoint(literal, port));
    if (!addresses_.empty() && steady_clock::now() < addresses_until_)
        co_return addresses_;

    // getaddrinfo can't be interrupted, so one lookup runs to completion for all waiting calls, and each call waits
    // only until its own deadline.
    if (!resolving_) {
        resolving_ = true;
        const auto resolver = std::make_shared<tcp::resolver>(executor_);
        resolver->async_resolve(url_.host, url_.port, tcp::resolver::numeric_service,
            [self, resolver](error_code failed, const tcp::resolver::results_type& found) {
                self->resolving_ = false;
                self->resolve_error_ = failed ? failed.message() : std::string{};
                self->addresses_.clear();
                for (const auto& entry : found)
                    self->addresses_.push_back(entry.endpoint());
                self->addresses_until_ = steady_clock::now() + dns_cache_ttl;
                while (!self->resolve_queue_.empty())
                    self->resolve_queue_.wake_first(self);
            });
    }
    const auto resolved = co_await resolve_queue_.wait(executor_, deadline);
    if (!resolved)
        co_return std::vector<tcp::endpoint>();
    if (addresses_.empty())
        problem = "could not resolve host name: " + (resolve_error_.empty() ? "no address" : resolve_error_);
    co_return addresses_;
}

std::shared_ptr<transport> host::take_idle_connection()
{
    close_idle();
    while (!idle_.empty()) {
        // The server is least likely to have closed the most recently used connection.
        const auto link = std::move(idle_.back().connection);
        idle_.pop_back();
        if (link->has_no_input())
            return link;
        link->close();
    }
    return nullptr;
}

void host::store_idle_connection(std::shared_ptr<transport> link)
{
    idle_.push_back(idle_connection{std::move(link), steady_clock::now()});
}

void host::close_idle()
{
    const auto oldest = steady_clock::now() - settings_.keep_idle;
    while (!idle_.empty() && idle_.front().since < oldest) {
        idle_.front().connection->close();
        idle_.pop_front();
    }
}

void host::record_call_metrics(std::string_view outcome, std::chrono::duration<double> elapsed)
{
    auto known = histograms_.find(outcome);
    if (known == histograms_.end()) {
        auto& latency = metrics::get_histogram("coursegate_upstream_seconds",
            "Outbound HTTP request attempts, by outcome.",
            {{"host", name_in_metrics_}, {"outcome", std::string(outcome)}});
        known = histograms_.emplace(std::string(outcome), &latency).first;
    }
    known->second->observe(elapsed);
}

} // namespace coursegate::http
