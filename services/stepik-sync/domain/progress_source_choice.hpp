// Decides when a course's progress is read with students' own tokens instead of the gradebook. One successful sweep of
// the gradebook switches the course back.
#pragma once

#include <chrono>

namespace coursegate::stepik_sync {

// What is known when Stepik responds to a request for the gradebook with 403.
struct gradebook_denial
{
    bool needs_plan = false;      // the course object says that the gradebook is part of another plan
    bool is_admin = false;        // the application's owner administers the course, so no right is missing
    bool was_read_before = false; // the gradebook has been read completely at least once
    std::chrono::seconds duration{0}; // since the first rejection of this series
};

// A shorter rejection may be an outage of Stepik or of a proxy.
inline constexpr std::chrono::minutes min_denial_duration{15};

// False if the rejection may be transient, or if the author can fix it by granting a right.
constexpr bool switches_to_student_tokens(const gradebook_denial& denial)
{
    if (denial.needs_plan && !denial.was_read_before)
        return true;
    return (denial.needs_plan || denial.is_admin) && denial.duration >= min_denial_duration;
}

} // namespace coursegate::stepik_sync
