// A small thread pool for blocking or CPU-heavy work that has no asynchronous form, such as inspecting a broker's
// queue. The database has its own threads (libs/db).
//
//   const auto query = [broker] { return amqp::inspector(broker).queue_depth("…"); };
//   const auto depth = co_await threads.run(query);
#pragma once

#include "coursegate/async/component.hpp"

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <utility>

namespace coursegate::async {

// The queue is full, and the work was not started. The caller should respond "try later" instead of waiting.
class busy : public std::runtime_error
{
public:
    using std::runtime_error::runtime_error;
};

struct thread_pool_settings
{
    std::string name; // names the metric and the health check
    int threads = 2;
    std::size_t queue = 32;    // jobs that may wait for a thread, besides the running jobs
    bool low_priority = false; // lowers the threads' priority: for CPU-heavy work on few processors
};

// Any coroutine may call run(). The function runs on a pool thread, and the coroutine resumes on its own
// executor. Cancelling the coroutine does not cancel started work: the work finishes and its result is
// dropped. stop() drains the queue; run() then throws busy.
class thread_pool final : public component
{
public:
    explicit thread_pool(thread_pool_settings options);
    ~thread_pool() override;

    // Throws busy, or what `work` threw.
    template <class F>
    auto run(F work) -> task<std::invoke_result_t<F&>>
    {
        using R = std::invoke_result_t<F&>;
        // Shared, since the coroutine may be gone before the work is done.
        auto state = std::make_shared<std::pair<F, std::optional<R>>>(std::move(work), std::nullopt);
        std::function<void()> erased = [state] { state->second.emplace(state->first()); };
        co_await submit(std::move(erased));
        co_return std::move(*state->second);
    }

    std::string_view name() const override;
    task<void> start() override;
    task<void> stop() override;
    health check() const override;

private:
    task<void> submit(std::function<void()> work);

    struct impl;
    std::shared_ptr<impl> impl_;
};

} // namespace coursegate::async
