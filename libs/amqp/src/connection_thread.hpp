// The thread behind a publisher or a consumer: it owns the connection, tries the addresses in order, and reconnects
// forever with backoff. The derived class uses the connection in serve().
#pragma once

#include "connection.hpp"
#include "wake_up.hpp"

#include "coursegate/async/signal.hpp"
#include "coursegate/async/task.hpp"
#include "coursegate/base/backoff.hpp"

#include <atomic>
#include <chrono>
#include <exception>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

namespace coursegate::metrics {
class counter;
class gauge;
} // namespace coursegate::metrics

namespace coursegate::amqp {

class worker
{
public:
    worker(async::executor ex, settings options, std::string role);
    virtual ~worker();
    worker(const worker&) = delete;
    worker& operator=(const worker&) = delete;

    // Starts the thread; returns when serve() first calls mark_ready(). Throws base::dependency_down if no
    // connection opens and holds within one connect_timeout per address plus one more, and runtime_error at
    // once when the broker refuses the topology. After a throw the thread has ended.
    async::task<void> start_thread();

    // Asks the thread to end and waits until it has finished completely.
    async::task<void> stop_thread();

    // The blocking form of stop_thread(), for destructors.
    void join() noexcept;

    struct status
    {
        bool connected = false;
        bool blocked = false;
        std::string reason; // the last failure, or the alarm that blocks
    };
    status current_status() const; // any thread

    const settings& configuration() const { return settings_; }

protected:
    // Runs on the thread. serve() returns when stopping() is true and all work is done. An exception means
    // that the connection is lost; the worker then reconnects.
    virtual void serve(connection& broker) = 0;
    // Runs on the thread: when a connection failed or was lost, repeatedly during an outage, and once at the
    // end.
    virtual void on_disconnected(bool at_the_end) = 0;

    // Call when the broker has confirmed or accepted something. Only progress resets the backoff, so a
    // connection that keeps closing right after it opens does not cause a tight reconnect loop.
    void reset_backoff() { backoff_.reset(); }
    void mark_ready(); // serve() has declared, consumes, may publish
    void set_blocked(bool blocked, const std::string& reason);
    bool stopping() const { return stopping_; }
    void wake() { wake_.notify(); } // any thread: look for work

    const async::executor& executor() const { return executor_; }
    const std::string& role() const { return role_; }
    wake_up& wake_source() { return wake_; }

private:
    void run_reconnect_loop();
    void pause(std::chrono::milliseconds duration);
    void on_connection_lost(const std::string& reason, const std::exception_ptr& refused);

    async::executor executor_;
    settings settings_;
    std::string role_;
    wake_up wake_;
    std::atomic<bool> stopping_{false};
    async::signal changed_; // connected for the first time, refused, or ended

    std::chrono::steady_clock::time_point start_deadline_; // set before the thread starts

    mutable std::mutex mutex_; // for the five members below
    status status_;
    bool has_connected_in_time_ = false; // the open connection dates from before start_deadline_
    bool was_ready_ = false;
    std::exception_ptr refused_;
    bool ended_ = true;

    base::backoff backoff_;
    std::size_t next_address_ = 0;
    std::thread thread_;
    metrics::counter& reconnects_;
    metrics::gauge& blocked_;
    metrics::gauge& connected_;
};

} // namespace coursegate::amqp
