// Repeats a step: at once when woken, and at the latest when the sleep interval ends, because a wake-up may be lost
// with the connection that carried it.
//
//   async::loop tidying{ex, "tidying", [&]() -> async::task<std::chrono::microseconds> {
//       const bool more = co_await tidy();
//       co_return more ? 0s : 10s;
//   }};
//   db.on_commit("things", tidying.waker());
#pragma once

#include "coursegate/async/component.hpp"
#include "coursegate/async/signal.hpp"
#include "coursegate/async/task_group.hpp"
#include "coursegate/base/backoff.hpp"

#include <chrono>
#include <functional>
#include <list>
#include <memory>
#include <string>

namespace coursegate::async {

// Lives on one executor; only wake() and waker() are for any thread.
//
// An exception from a step is logged once until a step succeeds again (other than dependency_down: once for
// each distinct message), and counted in coursegate_loop_failures_total{loop}. The loop then backs off for up
// to two seconds and ignores wake-ups meanwhile, so that a bug does not cause a retry storm.
class loop final : public component
{
public:
    // Returns how long to sleep before the next step, unless woken. Zero means that more work is waiting.
    using step = std::function<task<std::chrono::microseconds>()>;

    loop(executor ex, std::string name, step body);

    // How long a successful step may be overdue before check() is not ok. The default is a minute.
    void set_stall_timeout(std::chrono::milliseconds timeout) { stall_timeout_ = timeout; }

    // A wake-up during a step starts another step afterwards.
    void wake() const { woken_->set(); }
    std::function<void()> waker() const; // may outlive the loop

    // For steps: false if only the end of the sleep started this step, so a cheap check is enough.
    bool was_woken() const { return was_woken_; }
    bool is_stopping() const { return is_stopping_; }

    std::string_view name() const override { return name_; }
    task<void> start() override; // the first step begins at once
    task<void> stop() override;  // interrupts a sleep or a backoff, and waits for a running step
    health check() const override;

private:
    friend class loops;

    task<void> run();
    void record_failure(const std::exception& error);
    task<void> wait_for_next_step();

    std::string name_;
    step step_;
    std::chrono::milliseconds stall_timeout_ = std::chrono::minutes(1);
    std::shared_ptr<signal> woken_;
    task_group tasks_;
    base::backoff pause_;
    bool was_woken_ = true;
    bool is_stopping_ = false;
    std::chrono::steady_clock::time_point due_{}; // when the next successful step is due
    std::string failure_;                         // the last step's error; empty after success
    std::optional<base::time_point> last_work_;
};

// The loops of one component. They start and stop together, and are healthy when every loop is healthy.
class loops
{
public:
    explicit loops(executor ex) : executor_(std::move(ex)) {}

    loop& add(std::string name, loop::step body); // before start()

    task<void> start();
    task<void> stop();
    health check() const;

private:
    executor executor_;
    std::list<loop> all_;
};

} // namespace coursegate::async
