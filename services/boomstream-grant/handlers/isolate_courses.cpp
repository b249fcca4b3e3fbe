// Keeps the failures of one course from delaying the others: see domain/course_limiter.hpp.
#include "handlers/workers.hpp"

#include "storage/secret_encryption.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

using namespace std::chrono_literals;

namespace {

constexpr auto max_slot_wait = 15s;
constexpr auto slot_poll_interval = 50ms;

} // namespace

// For calls outside the queues, such as lists. Returns nullopt on timeout or shutdown.
async::task<std::optional<budget::permit>> workers::acquire_permit(
    std::int64_t course_id, call_priority priority)
{
    try {
        for (const auto deadline = steady::now() + max_slot_wait; steady::now() < deadline && !stopping_;) {
            if (!limiter_.has_free_slot(course_id, priority)) {
                co_await async::sleep_for(slot_poll_interval);
                continue;
            }
            // The slot is taken last, so that waiting backfill does not hold up the course's fresh calls.
            auto permit = co_await budget_.acquire(priority);
            if (!permit.has_value())
                break;
            if (auto slot = limiter_.try_acquire(course_id, priority))
                co_return budget::permit(std::make_shared<std::pair<budget::permit, course_slot>>(
                    std::move(*permit), std::move(slot)));
        }
    }
    catch (const base::dependency_down&) {
        if (!stopping_)
            throw;
    }
    co_return std::nullopt;
}

// Sets the `wait` of a 429 to the pause that was applied.
async::task<void> workers::throttle_after_call(std::int64_t course_id, std::optional<call_error>& error)
{
    if (!error || error->code != outcome::unknown)
        limiter_.record_response(course_id);
    else if (limiter_.record_failure(course_id))
        calls_.spawn("probe another course", [this, course_id] { return probe_another_course(course_id); });

    if (error && error->code == outcome::busy) {
        error->wait = std::clamp<std::chrono::milliseconds>(error->wait.value_or(1s), 100ms, 10min);
        if (limiter_.record_rate_limit(course_id, *error->wait))
            co_await budget_.pause(*error->wait);
    }
}

// All courses share one circuit breaker, which counts failures in a row. A read for another course resets that count
// if Boomstream works, and helps to open the circuit if it is down.
async::task<void> workers::probe_another_course(std::int64_t failing_course_id)
{
    auto courses = co_await db_.read_once(read_courses);
    const auto failing = std::ranges::find(courses, failing_course_id, &course_row::course_id);
    if (failing == courses.end())
        co_return;
    const auto failing_key = usable_api_key(keys_, *failing);
    courses.erase(failing);
    std::ranges::partition(courses, [&](const course_row& course) { // other projects first
        return usable_api_key(keys_, course).expose() != failing_key.expose();
    });
    for (const auto& course : courses) {
        auto key = usable_api_key(keys_, course);
        if (key.empty() || !limiter_.has_free_slot(course.course_id, call_priority::fresh))
            continue;
        const auto permit = co_await acquire_permit(course.course_id, call_priority::fresh);
        if (permit)
            co_await provider_.list_subscriptions(std::move(key));
        co_return;
    }
}

} // namespace coursegate::boomstream_grant
