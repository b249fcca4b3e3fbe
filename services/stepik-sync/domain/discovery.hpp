// How a course finds the students who have begun to work. Each course uses the method that needs the fewest calls to
// cover all its students once.
#pragma once

#include "coursegate/base/enums.hpp"

#include <chrono>
#include <cstdint>
#include <optional>

namespace coursegate::stepik_sync {

enum class discovery_method
{
    pages,       // a call for each page of the gradebook
    students,    // a call for each student who has an account
    submissions, // a call for each lesson: the newest correct submissions of its last task
};
BOOST_DESCRIBE_ENUM(discovery_method, pages, students, submissions)

struct course_size
{
    std::optional<int> pages{}; // empty: the course has no gradebook
    int students = 0;           // who can be read, and can get a video
    int lessons = 0;            // that one of them still has to pass
    bool has_fixed_interval = false;
    bool are_submissions_suspended = false;
};

discovery_method cheapest_discovery(const course_size& course);

// A submission is only a hint, and Stepik may refuse, filter or delay the lists. So they are compared with the passes
// that we find in other ways.
struct hint_evidence
{
    int hits = 0;
    int misses = 0;
    bool is_outage = false; // the miss is a call that failed with a transient error
};

// The score rises if more than a third of the evidence is misses.
int next_miss_score(int score, const hint_evidence& evidence);

// How long the course goes back to plain polling; nullopt: its hints are still trusted.
std::optional<std::chrono::seconds> hint_suspension(int miss_score, const hint_evidence& latest);

} // namespace coursegate::stepik_sync
