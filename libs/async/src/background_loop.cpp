#include "coursegate/async/background_loop.hpp"

#include "coursegate/base/error.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <algorithm>

namespace coursegate::async {

using steady = std::chrono::steady_clock;

namespace {

constexpr std::chrono::microseconds max_sleep = std::chrono::hours{24};
constexpr base::backoff::limits pauses{std::chrono::milliseconds(100), std::chrono::seconds(2)};

} // namespace

loop::loop(executor ex, std::string name, step body)
    : name_(std::move(name)), step_(std::move(body)), woken_(std::make_shared<signal>(ex)),
      tasks_(std::move(ex)), pause_(pauses)
{}

std::function<void()> loop::waker() const
{
    return [woken = woken_] { woken->set(); };
}

task<void> loop::start()
{
    due_ = steady::now();
    tasks_.spawn(name_, [this] { return run(); });
    co_return;
}

task<void> loop::stop()
{
    is_stopping_ = true;
    wake();
    co_await tasks_.close(/*cancel=*/false);
}

health loop::check() const
{
    health out;
    out.last_work = last_work_;
    if (tasks_.running() > 0 && !is_stopping_ && steady::now() - due_ > stall_timeout_) {
        out.ok = false;
        out.detail = "the loop “" + name_ + "” is stalled";
        if (!failure_.empty())
            out.detail += ": " + failure_;
    }
    return out;
}

task<void> loop::run()
{
    while (!is_stopping_) {
        std::chrono::microseconds pause{0};
        bool is_good = false;
        try {
            pause = co_await step_();
            is_good = true;
        }
        catch (const std::exception& error) {
            record_failure(error);
        }
        if (!is_good) {
            co_await wait_for_next_step();
            continue;
        }
        if (!failure_.empty())
            log::info("loop recovered", {{"loop", name_}, {"failures", pause_.failures()}});
        failure_.clear();
        pause_.reset();
        last_work_ = base::now();
        pause = std::min(pause, max_sleep);
        due_ = steady::now() + pause;
        was_woken_ = true;
        if (pause.count() > 0)
            was_woken_ = co_await woken_->wait_for(pause);
        due_ = std::min(due_, steady::now());
    }
}

void loop::record_failure(const std::exception& error)
{
    if (is_stopping_)
        return; // the step's dependencies may be stopping, too
    metrics::get_counter(
        "coursegate_loop_failures_total", "Loop iterations that ended with an exception", {{"loop", name_}})
        .increment();
    const std::string message = error.what();
    const bool is_dependency_down = dynamic_cast<const base::dependency_down*>(&error) != nullptr;
    if (failure_.empty() || (!is_dependency_down && failure_ != message))
        log::write(is_dependency_down ? log::level::warning : log::level::error,
            is_dependency_down ? "loop is waiting for an unavailable dependency" : "loop iteration failed",
            {{"loop", name_}, {"error", message}});
    failure_ = message.empty() ? "no reason given" : message;
}

task<void> loop::wait_for_next_step()
{
    const auto until = steady::now() + pause_.next();
    for (auto now = steady::now(); !is_stopping_ && now < until; now = steady::now())
        co_await woken_->wait_for(std::chrono::ceil<std::chrono::microseconds>(until - now));
    was_woken_ = true; // a wake-up may have arrived during the pause
}

loop& loops::add(std::string name, loop::step body)
{
    return all_.emplace_back(executor_, std::move(name), std::move(body));
}

task<void> loops::start()
{
    for (auto& loop : all_)
        co_await loop.start();
}

task<void> loops::stop()
{
    for (auto& loop : all_) // no loop starts a step while another loop is stopping
        loop.is_stopping_ = true;
    for (auto& loop : all_)
        co_await loop.stop();
}

health loops::check() const
{
    health out;
    for (const auto& loop : all_) {
        auto now = loop.check();
        if (!now.ok && out.ok) {
            out.ok = false;
            out.detail = std::move(now.detail);
        }
        out.last_work = std::max(out.last_work, now.last_work);
    }
    return out;
}

} // namespace coursegate::async
