// acquire(): the interface for callers that need one call at a time.
#include "call_budget_state.hpp"
#include "coursegate/base/error.hpp"

#include <algorithm>

namespace coursegate::budget {

namespace {

// A waiter checks again after this long, whatever retry_in said: another instance may have been killed.
constexpr microseconds max_poll_delay = std::chrono::seconds(5);
constexpr microseconds min_poll_delay{500};

class category final : public std::error_category
{
public:
    const char* name() const noexcept override { return "coursegate.budget"; }
    std::string message(int code) const override
    {
        switch (static_cast<errc>(code)) {
        case errc::backoff:
            return "rate limited by the provider";
        case errc::busy:
            return "timed out waiting for the rate limiter";
        case errc::circuit_open:
            return "too many recent provider failures";
        }
        return "unknown error";
    }
};

} // namespace

const std::error_category& budget_category() noexcept
{
    static const category instance;
    return instance;
}

std::error_code make_error_code(errc code) noexcept
{
    return {static_cast<int>(code), budget_category()};
}

// Other priority classes yield while an urgent caller waits, so wake them when the last urgent caller leaves.
void call_budget::impl::leave_queue(queue& waiters)
{
    if (--waiters.inside == 0 && waiters.priority_settings.is_urgent)
        wake_waiters();
}

async::task<base::result<permit>> call_budget::acquire(priority_index priority)
{
    const auto self = impl_;
    auto& waiters = self->queues.at(priority);
    struct waiter_guard
    {
        waiter_guard(impl& budget_state, impl::queue& waiters) : owner(budget_state), joined_queue(waiters)
        {
            ++joined_queue.inside;
        }
        waiter_guard(const waiter_guard&) = delete;
        ~waiter_guard() { owner.leave_queue(joined_queue); }
        impl& owner;
        impl::queue& joined_queue;
    };
    const waiter_guard here{*self, waiters};
    const metrics::stopwatch watch{waiters.waited};
    const auto until = steady::now() + waiters.priority_settings.max_wait;
    const auto lock = co_await waiters.query_lock.acquire();
    for (;;) {
        const auto now = steady::now();
        if (now >= self->refuses_from)
            throw base::dependency_down("the daemon is stopping: no new calls to " + self->options.provider);
        const int callers = 1 + static_cast<int>(waiters.query_lock.waiting());
        const auto acquired = co_await self->try_acquire(waiters, 1, callers);
        if (acquired.calls > 0) {
            const auto give_back = [self, &waiters](void*) { self->finish_call(waiters); };
            std::shared_ptr<void> hold(static_cast<void*>(nullptr), give_back);
            co_return permit(std::move(hold));
        }
        if (acquired.reason == errc::circuit_open)
            co_return base::fail(errc::circuit_open, "calls to " + self->options.provider + " are failing");
        if (acquired.reason == errc::backoff && acquired.retry_in > waiters.priority_settings.max_backoff)
            co_return base::fail(errc::backoff, self->options.provider + " requested a backoff, retry in " +
                                                    std::to_string(acquired.retry_in.count() / 1'000'000) +
                                                    " s");
        const auto left = std::chrono::ceil<microseconds>(std::min(until, self->refuses_from) - now);
        if (now >= until)
            co_return base::fail(
                errc::busy, "call to " + self->options.provider + " timed out waiting for the rate limiter");
        const auto rest = acquired.retry_in.count() > 0 ? acquired.retry_in : max_poll_delay;
        co_await waiters.freed.wait_for(std::clamp(std::min(rest, left), min_poll_delay, max_poll_delay));
    }
}

} // namespace coursegate::budget
