// The problems that a member of staff reads (libs/faults), with the students whom they name.
#pragma once

#include "coursegate/faults/faults.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct staff_problem : faults::fault
{
    std::string email; // of `user_id`; empty without a student
    std::string name;
    std::optional<std::int64_t> lesson_id{}; // if the problem concerns one lesson, whose title is `detail`

    // The kinds of the view catalog.lesson_problems.
    bool is_about_lessons() const
    {
        return kind->name.starts_with("video_") || kind->name.starts_with("lesson_");
    }
};

// At most `limit`, in the order of faults::read.
std::vector<staff_problem> list_staff_problems(
    db::transaction& tx, const site::staff_rights& rights, int limit);

struct problem_student
{
    base::uuid user_id{};
    std::string email;
};
// In the order of their IDs, beginning after `after`.
std::vector<problem_student> list_problem_students(
    db::transaction& tx, std::int64_t course_id, const std::string& kind, const base::uuid& after, int limit);

} // namespace coursegate::web_gateway
