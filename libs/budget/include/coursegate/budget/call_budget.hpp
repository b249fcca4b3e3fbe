// A rate limiter for a provider's API, shared by all instances of a daemon through the database. It limits the rate of
// call starts and the number of calls in flight, lets urgent calls go first, and pauses all instances when the
// provider asks for a pause (Retry-After). Every slice has the tables (libs/slices).
//
//   budget::call_budget calls{ex, db, {.provider = "yookassa", .holder = instance, .per_second = 5, .priorities = …}};
//   auto permit = co_await calls.acquire(priority);   // waits for one call
//   const auto got = co_await calls.try_acquire(priority, 20);   // a worker learns how much work to claim
//
// Cost: one short statement, with asynchronous commit, for all calls that arrive within 50 ms. Calls in flight hold
// leased slots, and the lease is renewed while the calls last. After a crash the lease expires and frees the slots.
#pragma once

#include "coursegate/async/component.hpp"
#include "coursegate/base/circuit_state.hpp"
#include "coursegate/base/result.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

namespace coursegate::budget {

// Why no call may start.
enum class errc
{
    backoff = 1,  // the provider asked for a pause longer than the priority class's max_backoff
    busy,         // no slot became free in time
    circuit_open, // the provider failed too often lately (its circuit is open)
};
const std::error_category& budget_category() noexcept;
std::error_code make_error_code(errc code) noexcept;

// A permit for one call in flight, released on destruction. Hold it until the response is processed, so that
// there are never more responses in memory than calls allowed at once. May outlive the budget.
class permit
{
public:
    permit() = default;
    explicit permit(std::shared_ptr<void> hold) : hold_(std::move(hold)) {}
    permit(permit&&) = default;
    permit& operator=(permit&&) = default;
    permit(const permit&) = delete;

    void release() { hold_.reset(); }

private:
    std::shared_ptr<void> hold_;
};

// A priority class's index in settings::priorities, or the enumerator with that value.
class priority_index
{
public:
    priority_index(std::size_t position) : index_(position) {}
    template <class Enum>
        requires std::is_enum_v<Enum>
    priority_index(Enum priority) : index_(static_cast<std::size_t>(priority))
    {}
    operator std::size_t() const { return index_; }

private:
    std::size_t index_;
};

// The part of the budget that a provider's API client needs.
class rate_limiter
{
public:
    virtual ~rate_limiter() = default;

    // Returns when the call may start, or soon with an errc, because a waiting message keeps another message
    // from being handled. Throws base::dependency_down when the database is down or the daemon stops.
    virtual async::task<base::result<permit>> acquire(priority_index priority) = 0;

    // The provider asked for a pause: no instance starts a call for this long. If the database is down, only
    // this instance pauses, and the other instances learn of the pause from the provider.
    virtual async::task<void> pause(std::chrono::milliseconds duration) = 0;
};

// A group of callers with the same priority and timeouts.
struct priority_class
{
    std::string name;       // "urgent": for metrics
    bool is_urgent = false; // while this priority class's calls wait, other priority classes yield
    std::chrono::milliseconds max_wait{15'000};   // the longest wait; then errc::busy
    std::chrono::milliseconds max_backoff{5'000}; // a longer pause gives errc::backoff at once
};

struct settings
{
    std::string provider;         // "stepik"
    std::string holder;           // the instance
    double per_second = 1;        // starts, all instances together; 0: no limit
    int max_concurrent = 1;       // calls in flight on this instance
    int max_concurrent_total = 0; // calls in flight on all instances together; 0: not counted
    int reserved_for_urgent = 0;  // slots of `max_concurrent` reserved for urgent priority classes
    std::vector<priority_class> priorities;
    std::chrono::milliseconds lease{15'000}; // on the slots in use; renewed after a third of this time
    // Returns the provider's http::client::circuit_state. Empty: always closed.
    std::function<base::circuit_state()> circuit{};
    // If set, each pause halves the rate, down to an eighth. After the pause the rate rises linearly, by the
    // whole of `per_second` in this time. Zero: the full rate applies again at once.
    std::chrono::seconds recovery{0};
};

struct permits
{
    int calls = 0; // may start at once
    // With 0 calls: how long to wait before asking again. Zero: ask as soon as on_capacity_free is called.
    std::chrono::microseconds retry_in{};
    // With 0 calls: errc::backoff, errc::circuit_open, or empty if others use up the budget.
    std::error_code reason{};
};

// Lives on one executor. As a component it starts before its callers, and therefore stops after them.
class call_budget final : public rate_limiter, public async::component
{
public:
    call_budget(async::executor ex, db::pool& db, settings options);
    ~call_budget() override;

    async::task<base::result<permit>> acquire(priority_index priority) override;
    async::task<void> pause(std::chrono::milliseconds duration) override;

    // Takes up to `limit` calls without waiting. Release each call with finish_call() or return_unused(). Throws
    // base::dependency_down.
    async::task<permits> try_acquire(priority_index priority, int limit);
    void finish_call(priority_index priority);              // a call has ended
    void return_unused(priority_index priority, int calls); // taken and not made

    // The callback runs when capacity becomes free after try_acquire() had refused a caller.
    void on_capacity_free(std::function<void()> call);
    // Tells the budget that urgent calls are waiting for a caller of try_acquire(). Meanwhile other priority classes
    // get nothing.
    void set_urgent_waiting(bool is_waiting);

    // Once `grace` is over, acquire() throws base::dependency_down, also for callers that already wait: their
    // messages go back to the queue.
    void reject_new_calls(std::chrono::milliseconds grace = {});

    std::string_view name() const override;
    async::task<void> start() override;
    async::task<void> stop() override; // reject_new_calls(), then reports the freed slots to the database
    async::health check() const override { return {}; }

private:
    struct impl;
    std::shared_ptr<impl> impl_;
};

// Stores the rate and the circuit state for people who read the table.
void save_provider_state(
    db::transaction& tx, const std::string& provider, base::circuit_state circuit, double per_second);

} // namespace coursegate::budget

template <>
struct std::is_error_code_enum<coursegate::budget::errc> : std::true_type
{};
