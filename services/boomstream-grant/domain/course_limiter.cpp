#include "domain/course_limiter.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <mutex>
#include <utility>

namespace coursegate::boomstream_grant {

namespace {

using steady = std::chrono::steady_clock;

constexpr int failures_before_pause = 2;
constexpr std::chrono::seconds pause_after_failure{1};

} // namespace

struct course_limiter::state
{
    struct course_state
    {
        std::shared_ptr<int> token = std::make_shared<int>(); // each slot holds one copy
        int failures_in_a_row = 0;
        steady::time_point failing_until{}, rate_limited_until{};

        long calls_in_flight() const { return token.use_count() - 1; }
        bool is_paused() const { return steady::now() < std::max(failing_until, rate_limited_until); }
    };

    bool can_admit(std::int64_t course_id, call_priority priority)
    {
        const auto& course = courses[course_id];
        const int max_calls = std::max(1, concurrency - (priority == call_priority::fresh ? 1 : 2));
        const bool is_denied =
            has_several_courses && (course.is_paused() || course.calls_in_flight() >= max_calls);
        has_denied = has_denied || is_denied;
        return !is_denied;
    }

    std::mutex mutex;
    std::map<std::int64_t, course_state> courses;
    int concurrency = 0;
    bool has_several_courses = false;
    bool has_denied = false;
};

course_limiter::course_limiter() : course_limiter(std::numeric_limits<int>::max()) {}

course_limiter::course_limiter(int concurrency) : state_(std::make_shared<state>())
{
    state_->concurrency = concurrency;
}

void course_limiter::set_course_count(std::ptrdiff_t count)
{
    const std::lock_guard lock(state_->mutex);
    state_->has_several_courses = count > 1;
}

bool course_limiter::has_free_slot(std::int64_t course_id, call_priority priority)
{
    const std::lock_guard lock(state_->mutex);
    return state_->can_admit(course_id, priority);
}

course_slot course_limiter::try_acquire(std::int64_t course_id, call_priority priority)
{
    const std::lock_guard lock(state_->mutex);
    if (!state_->can_admit(course_id, priority))
        return nullptr;
    return std::make_shared<std::shared_ptr<int>>(state_->courses[course_id].token);
}

bool course_limiter::take_denial()
{
    const std::lock_guard lock(state_->mutex);
    return std::exchange(state_->has_denied, false);
}

bool course_limiter::record_rate_limit(std::int64_t course_id, std::chrono::milliseconds pause)
{
    const std::lock_guard lock(state_->mutex);
    const auto now = steady::now();
    auto& until = state_->courses[course_id].rate_limited_until;
    until = std::max(until, now + pause);
    return !state_->has_several_courses || std::ranges::any_of(state_->courses, [&](const auto& other) {
        return other.first != course_id && other.second.rate_limited_until > now;
    });
}

bool course_limiter::record_failure(std::int64_t course_id)
{
    const std::lock_guard lock(state_->mutex);
    auto& course = state_->courses[course_id];
    if (++course.failures_in_a_row < failures_before_pause || !state_->has_several_courses)
        return false;
    course.failing_until = steady::now() + pause_after_failure;
    return true;
}

void course_limiter::record_response(std::int64_t course_id)
{
    const std::lock_guard lock(state_->mutex);
    state_->courses[course_id].failures_in_a_row = 0;
}

} // namespace coursegate::boomstream_grant
