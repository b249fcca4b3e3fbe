#include "handlers/course_gate.hpp"

#include "coursegate/base/error.hpp"
#include "domain/usage_counter.hpp"

#include <algorithm>

namespace coursegate::stepik_sync {

namespace {

using namespace std::chrono_literals;
using steady = std::chrono::steady_clock;
using stepik::call_priority;

constexpr auto max_awaited_pause = 2s; // during a longer pause, a call fails at once instead of waiting
constexpr auto slot_check_interval = 10ms;

// A call fails as `busy` if the course's slots are full and its newest call began this long ago. Scheduled calls give
// up sooner, so that the schedule can plan calls for other courses instead.
steady::duration max_wait_of(call_priority priority)
{
    return priority == call_priority::scheduled ? 3s : 15s;
}

} // namespace

struct course_gate::course_slots
{
    usage_counter in_flight;
    usage_counter urgent_waiters;
    steady::time_point last_started_at;
    // Only the head of each queue waits for the shared budget, so the courses take turns at it.
    std::map<call_priority, async::semaphore> queues;
};

course_gate::course_gate(
    async::executor executor, db::pool& pool, budget::rate_limiter& budget, int concurrency)
    : executor_(std::move(executor)), pool_(pool), budget_(budget),
      slots_per_course_(std::max(1, concurrency - 1))
{}

async::task<caller_state> course_gate::state_of(stepik::caller caller)
{
    co_return co_await pool_.autocommit(
        [caller](db::transaction& tx) { return read_caller_state(tx, caller); });
}

async::task<base::result<budget::permit>> course_gate::acquire(stepik::caller caller, call_priority priority)
{
    auto state = co_await state_of(caller);
    while (state.pause_left <= max_awaited_pause) {
        if (state.pause_left > 0ms)
            co_await async::sleep_for(state.pause_left);
        auto pending = state.has_other_courses ? acquire_within_share(caller.course_id, priority)
                                               : budget_.acquire(priority);
        auto permit = co_await std::move(pending);
        if (!permit.has_value())
            co_return permit;
        state = co_await state_of(caller); // another call may have been refused during the wait
        if (state.pause_left == 0ms)
            co_return permit;
    }
    co_return base::fail(budget::errc::backoff,
        "Stepik requested a backoff, retry in " + std::to_string(state.pause_left / 1s) + " s");
}

// Takes the course's slot only after the budget's permit. Otherwise a scheduled call would hold the slot while it waits
// for the budget, and block a student's urgent call.
async::task<base::result<budget::permit>> course_gate::acquire_within_share(
    std::int64_t course_id, call_priority priority)
{
    auto& course = courses_[course_id];
    if (!course)
        course = std::make_shared<course_slots>();
    const bool is_urgent = priority == call_priority::urgent;
    const auto is_full = [&] { return course->in_flight.count() >= slots_per_course_; };
    const auto may_start = [&] { return !is_full() && (is_urgent || course->urgent_waiters.count() == 0); };

    const auto waiting = is_urgent ? course->urgent_waiters.add() : nullptr;
    auto& queue = course->queues.try_emplace(priority, executor_, 1U).first->second;
    const auto queue_permit = co_await queue.acquire();
    while (!is_full() || steady::now() - course->last_started_at < max_wait_of(priority)) {
        if (!may_start()) {
            co_await async::sleep_for(slot_check_interval);
            continue;
        }
        auto permit = co_await budget_.acquire(priority);
        if (!permit.has_value())
            co_return permit;
        if (may_start()) {
            course->last_started_at = steady::now();
            using permit_and_slot = std::pair<budget::permit, usage_counter::use>;
            co_return budget::permit(
                std::make_shared<permit_and_slot>(std::move(*permit), course->in_flight.add()));
        }
    }
    co_return base::fail(budget::errc::busy, "Stepik has not answered the course's earlier calls");
}

async::task<void> course_gate::pause(stepik::caller caller, std::chrono::milliseconds duration)
{
    bool is_global_pause = true;
    try {
        is_global_pause = co_await pool_.transact(
            [&](db::transaction& tx) { return pause_credentials(tx, caller, duration); });
    }
    catch (const base::dependency_down&) {
        // The pause could not be stored, so pause the whole budget, which works without the database.
    }
    if (is_global_pause)
        co_await budget_.pause(duration);
}

} // namespace coursegate::stepik_sync
