#include "coursegate/async/task_group.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <cassert>
#include <exception>
#include <list>
#include <vector>

namespace coursegate::async {

namespace asio = boost::asio;

struct task_group::impl
{
    struct entry
    {
        std::string name;
        std::function<task<void>()> body; // outlives the coroutine: a lambda's captures live in here
        asio::cancellation_signal cancel;
    };

    explicit impl(executor runs_on) : ex(std::move(runs_on)) {}

    executor ex;
    bool closing = false;
    bool cancelled = false;
    std::list<std::shared_ptr<entry>> entries;
    // Pending close() calls; each waits for the last entry.
    std::vector<std::shared_ptr<asio::steady_timer>> waiting;

    void on_task_ended(const std::shared_ptr<entry>& child, const std::exception_ptr& failure)
    {
        if (failure)
            log_failure(*child, failure);
        entries.remove(child);
        if (!entries.empty())
            return;
        for (const auto& timer : waiting)
            timer->cancel();
    }

    void log_failure(const entry& child, const std::exception_ptr& failure) const
    {
        std::string message = "unknown exception type";
        try {
            std::rethrow_exception(failure);
        }
        catch (const std::exception& caught) {
            if (cancelled && is_cancellation(caught))
                return; // the expected end after a cancellation
            message = caught.what();
        }
        catch (...) {
        }
        metrics::get_counter("coursegate_background_failures_total",
            "Background coroutines that ended with an exception", {{"name", child.name}})
            .increment();
        log::error("background task failed", {{"name", child.name}, {"error", message}});
    }
};

task_group::task_group(executor ex) : impl_(std::make_shared<impl>(std::move(ex))) {}

task_group::~task_group()
{
    // During stack unwinding, don't hide the original exception behind this assertion.
    if (impl_->entries.empty() || std::uncaught_exceptions() > 0)
        return;
    log::error("task group destroyed while tasks were still running",
        {{"name", impl_->entries.front()->name}, {"running", impl_->entries.size()}});
    assert(impl_->entries.empty());
}

bool task_group::spawn(std::string name, std::function<task<void>()> body)
{
    if (impl_->closing)
        return false;
    auto child = std::make_shared<impl::entry>();
    child->name = std::move(name);
    child->body = std::move(body);
    impl_->entries.push_back(child);
    auto done = [self = impl_, child](std::exception_ptr failure) { self->on_task_ended(child, failure); };
    asio::co_spawn(
        impl_->ex, [child]() -> task<void> { return child->body(); },
        asio::bind_cancellation_slot(child->cancel.slot(), std::move(done)));
    return true;
}

bool task_group::is_closing() const
{
    return impl_->closing;
}

std::size_t task_group::running() const
{
    return impl_->entries.size();
}

task<void> task_group::close(bool cancel)
{
    const auto self = impl_; // the task group may be gone when a cancelled close resumes
    self->closing = true;
    if (cancel) {
        self->cancelled = true;
        // A copy: a cancelled coroutine may end, and leave the list, at once.
        const auto entries = self->entries;
        for (const auto& e : entries)
            e->cancel.emit(asio::cancellation_type::terminal);
    }
    while (!self->entries.empty()) {
        const auto timer =
            std::make_shared<asio::steady_timer>(self->ex, asio::steady_timer::time_point::max());
        self->waiting.push_back(timer);
        boost::system::error_code woken;
        co_await timer->async_wait(asio::redirect_error(asio::use_awaitable, woken));
        std::erase(self->waiting, timer);
    }
}

} // namespace coursegate::async
