// Rate-limits "Refresh progress" for each course and each student, because those requests go ahead of all other calls.
#pragma once

#include "domain/usage_counter.hpp"

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>

namespace coursegate::stepik_sync {

struct student_request
{
    std::int64_t course_id = 0;
    std::int64_t stepik_user_id = 0;
    std::chrono::steady_clock::time_point received_at{};
};

class request_shares
{
public:
    explicit request_shares(double calls_per_second);

    // Null if the request exceeds a limit. Otherwise keep the result until the request is answered.
    usage_counter::use try_admit(const student_request& request, bool has_other_courses);

private:
    long max_recent_;
    std::deque<student_request> recent_;
    std::map<std::int64_t, usage_counter> open_by_course_;
};

} // namespace coursegate::stepik_sync
