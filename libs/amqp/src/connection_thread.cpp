#include "connection_thread.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <pthread.h>
#include <signal.h>

#include <algorithm>
#include <functional>

namespace coursegate::amqp {

namespace {

// Starts a thread with signals blocked. The main thread handles signals, and SIGPIPE, which a write to a
// broken TLS connection may raise, is never delivered.
std::thread start_without_signals(const std::string& name, std::function<void()> body)
{
    sigset_t none{};
    sigset_t before{};
    sigfillset(&none);
    for (const int error : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP})
        sigdelset(&none, error);
    pthread_sigmask(SIG_SETMASK, &none, &before);
    std::thread thread;
    try {
        thread = std::thread(std::move(body));
    }
    catch (...) {
        pthread_sigmask(SIG_SETMASK, &before, nullptr);
        throw;
    }
    pthread_sigmask(SIG_SETMASK, &before, nullptr);
    pthread_setname_np(thread.native_handle(), name.substr(0, 15).c_str());
    return thread;
}

} // namespace

worker::worker(async::executor ex, settings options, std::string role)
    : executor_(std::move(ex)), settings_(std::move(options)), role_(std::move(role)), changed_(executor_),
      backoff_({std::chrono::milliseconds(200), std::chrono::milliseconds(5'000)}),
      reconnects_(metrics::get_counter("coursegate_amqp_reconnects_total",
          "Connections to RabbitMQ that were lost or failed", {{"role", role_}})),
      blocked_(metrics::get_gauge("coursegate_amqp_blocked",
          "1 while RabbitMQ blocks this connection (memory or disk alarm)", {{"role", role_}})),
      connected_(metrics::get_gauge(
          "coursegate_amqp_connected", "1 while the connection to RabbitMQ is usable", {{"role", role_}}))
{}

worker::~worker() = default; // the owner has called join()

async::task<void> worker::start_thread()
{
    {
        const std::lock_guard lock(mutex_);
        ended_ = false;
    }
    stopping_ = false;
    const auto attempt_count = static_cast<int>(settings_.addresses.size()) + 1;
    start_deadline_ = std::chrono::steady_clock::now() + attempt_count * settings_.connect_timeout;
    thread_ = start_without_signals("amqp-" + role_, [this] { run_reconnect_loop(); });

    std::string reason;
    for (;;) {
        std::exception_ptr refused;
        bool has_connected = false;
        {
            const std::lock_guard lock(mutex_);
            if (was_ready_)
                co_return;
            refused = refused_;
            reason = status_.reason;
            has_connected = has_connected_in_time_;
        }
        const auto now = std::chrono::steady_clock::now();
        if (refused) {
            co_await stop_thread();
            std::rethrow_exception(refused);
        }
        // Checking the queues takes a round trip for each, which adds up on a distant or busy broker. Each
        // request has its own timeout.
        if (now >= start_deadline_ && !has_connected)
            break;
        const auto left = has_connected ? settings_.connect_timeout : start_deadline_ - now;
        co_await changed_.wait_for(std::chrono::duration_cast<std::chrono::microseconds>(left));
    }
    co_await stop_thread();
    // The broker's reply begins with the name of its code. No wait would cure a wrong password.
    if (reason.contains("ACCESS_REFUSED"))
        throw base::bad_configuration(
            "AMQP_URL: " + reason +
            " Correct the login, or import coursegate-ctl definitions into the broker.");
    throw base::dependency_down(reason.empty() ? "RabbitMQ is unreachable" : reason);
}

async::task<void> worker::stop_thread()
{
    stopping_ = true;
    wake_.notify();
    for (;;) {
        {
            const std::lock_guard lock(mutex_);
            if (ended_)
                break;
        }
        co_await changed_.wait_for(std::chrono::seconds(1));
    }
    join();
}

void worker::join() noexcept
{
    stopping_ = true;
    wake_.notify();
    if (thread_.joinable())
        thread_.join();
}

worker::status worker::current_status() const
{
    const std::lock_guard lock(mutex_);
    return status_;
}

void worker::mark_ready()
{
    connected_.set(1);
    {
        const std::lock_guard lock(mutex_);
        status_ = status{/*connected=*/true, /*blocked=*/false, {}};
        was_ready_ = true;
    }
    changed_.set();
}

void worker::set_blocked(bool blocked, const std::string& reason)
{
    if (blocked)
        log::warning("connection blocked by RabbitMQ", {{"role", role_}, {"reason", reason}});
    else
        log::info("connection unblocked by RabbitMQ", {{"role", role_}});
    blocked_.set(blocked ? 1 : 0);
    const std::lock_guard lock(mutex_);
    status_.blocked = blocked;
    status_.reason = reason;
}

void worker::on_connection_lost(const std::string& reason, const std::exception_ptr& refused)
{
    reconnects_.increment();
    connected_.set(0);
    blocked_.set(0);
    bool was_connected = false;
    {
        const std::lock_guard lock(mutex_);
        was_connected = status_.connected;
        status_ = status{/*connected=*/false, /*blocked=*/false, reason};
        has_connected_in_time_ = false;
        if (!was_ready_)
            refused_ = refused;
    }
    // Log the first failure as a warning, and further attempts during the outage at debug level.
    log::write(was_connected || backoff_.failures() == 0 ? log::level::warning : log::level::debug,
        "no connection to RabbitMQ",
        {{"role", role_}, {"reason", reason}, {"attempt_count", backoff_.failures() + 1}});
    changed_.set();
}

void worker::run_reconnect_loop()
{
    while (!stopping_) {
        const auto& addresses = settings_.addresses;
        try {
            if (addresses.empty())
                throw connection_lost("AMQP_URL contains no URL");
            connection broker(addresses[next_address_], settings_, role_);
            if (std::chrono::steady_clock::now() < start_deadline_) {
                const std::lock_guard lock(mutex_);
                has_connected_in_time_ = true;
            }
            serve(broker);
            broker.close();
            break;
        }
        catch (const refused_by_broker& e) {
            on_connection_lost(e.what(), std::make_exception_ptr(std::runtime_error(e.what())));
        }
        catch (const std::exception& error) {
            on_connection_lost(error.what(), nullptr);
        }
        on_disconnected(/*at_the_end=*/false);
        if (stopping_)
            break;
        // Try the next address at once; pause only after all addresses have failed.
        next_address_ = addresses.empty() ? 0 : (next_address_ + 1) % addresses.size();
        if (next_address_ == 0)
            pause(backoff_.next());
    }
    on_disconnected(/*at_the_end=*/true);
    connected_.set(0);
    {
        const std::lock_guard lock(mutex_);
        status_.connected = false;
        ended_ = true;
    }
    changed_.set();
}

void worker::pause(std::chrono::milliseconds duration)
{
    const auto until = std::chrono::steady_clock::now() + duration;
    for (auto now = std::chrono::steady_clock::now(); now < until && !stopping_;
        now = std::chrono::steady_clock::now())
    {
        // Sleep in short intervals, because the deadlines of waiting messages can expire meanwhile.
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - now);
        wait_for_work(-1, /*for_writing=*/false, wake_,
            std::min<std::chrono::milliseconds>(left, std::chrono::milliseconds(500)));
        on_disconnected(/*at_the_end=*/false);
    }
}

} // namespace coursegate::amqp
