#include "domain/request_shares.hpp"

#include <algorithm>
#include <cmath>

namespace coursegate::stepik_sync {

namespace {

constexpr int window_seconds = 10;
constexpr double share_of_budget = 0.5;
// Below the prefetch of the queue stepik-sync.requests, so that other courses' requests are still delivered.
constexpr int max_open_per_course = 3;

} // namespace

request_shares::request_shares(double calls_per_second)
    : max_recent_(std::max(1L, std::lround(calls_per_second * window_seconds * share_of_budget)))
{}

usage_counter::use request_shares::try_admit(const student_request& request, bool has_other_courses)
{
    while (!recent_.empty() &&
           request.received_at - recent_.front().received_at >= std::chrono::seconds(window_seconds))
        recent_.pop_front();
    const auto is_used_up = [&](auto owner) {
        return std::ranges::count(recent_, request.*owner, owner) >= max_recent_;
    };
    auto& open = open_by_course_[request.course_id];
    if (is_used_up(&student_request::course_id) || is_used_up(&student_request::stepik_user_id) ||
        (has_other_courses && open.count() >= max_open_per_course))
        return nullptr;
    recent_.push_back(request);
    return open.add();
}

} // namespace coursegate::stepik_sync
