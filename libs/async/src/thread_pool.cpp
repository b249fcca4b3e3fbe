#include "coursegate/async/thread_pool.hpp"

#include "coursegate/metrics/metrics.hpp"

#include <boost/asio/async_result.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/prefer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <sys/resource.h>

#include <mutex>

namespace coursegate::async {

namespace asio = boost::asio;

namespace {

// Linux counts niceness by thread.
void lower_thread_priority()
{
    constexpr int nicer = 3; // half the CPU share of other threads, not a tenth: a caller is waiting
    static thread_local const int done = ::setpriority(PRIO_PROCESS, 0, nicer);
    static_cast<void>(done);
}

} // namespace

struct thread_pool::impl
{
    explicit impl(thread_pool_settings configured)
        : options(std::move(configured)), threads(static_cast<std::size_t>(options.threads)),
          pending_gauge(metrics::get_gauge("coursegate_workers_pending",
              "Jobs running or queued in a thread pool", {{"pool", options.name}}))
    {}

    // False: full, or stopping.
    bool try_reserve_slot()
    {
        const std::lock_guard lock(mutex);
        if (stopping || pending >= static_cast<std::size_t>(options.threads) + options.queue)
            return false;
        pending_gauge.set(static_cast<double>(++pending));
        return true;
    }

    void release_slot()
    {
        const std::lock_guard lock(mutex);
        pending_gauge.set(static_cast<double>(--pending));
    }

    bool is_idle()
    {
        const std::lock_guard lock(mutex);
        return pending == 0;
    }

    thread_pool_settings options;
    asio::thread_pool threads;
    metrics::gauge& pending_gauge;
    std::mutex mutex;
    std::size_t pending = 0;
    bool stopping = false;
};

thread_pool::thread_pool(thread_pool_settings options) : impl_(std::make_shared<impl>(std::move(options))) {}

thread_pool::~thread_pool()
{
    impl_->threads.join();
}

std::string_view thread_pool::name() const
{
    return impl_->options.name;
}

task<void> thread_pool::start()
{
    co_return;
}

task<void> thread_pool::stop()
{
    const auto self = impl_;
    {
        const std::lock_guard lock(self->mutex);
        self->stopping = true;
    }
    while (!self->is_idle())
        co_await sleep_for(std::chrono::milliseconds(2));
}

health thread_pool::check() const
{
    return {};
}

task<void> thread_pool::submit(std::function<void()> work)
{
    const auto self = impl_;
    if (!self->try_reserve_slot())
        throw busy(self->options.name + " is overloaded");
    const auto initiate = [&self, &work](auto handler) {
        const auto ex = asio::prefer(asio::get_associated_executor(handler),
            asio::execution::outstanding_work.tracked); // keeps the loop alive
        auto resume = std::make_shared<decltype(handler)>(std::move(handler));
        asio::post(self->threads, [self, ex, resume, work = std::move(work)]() mutable {
            std::exception_ptr error;
            if (self->options.low_priority)
                lower_thread_priority();
            try {
                work();
            }
            catch (...) {
                error = std::current_exception();
            }
            work = nullptr; // destroys the captures before the coroutine resumes
            asio::post(
                ex, [resume, error = std::move(error)]() mutable { std::move (*resume)(std::move(error)); });
            self->release_slot();
        });
    };
    co_await asio::async_initiate<const asio::use_awaitable_t<>, void(std::exception_ptr)>(
        initiate, asio::use_awaitable);
}

} // namespace coursegate::async
