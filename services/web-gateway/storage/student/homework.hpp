// The homework below a lesson, read from extension views. The module behind them may be down.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

BOOST_DEFINE_ENUM_CLASS(task_state, waiting, leased, done, failed)

constexpr task_state fallback_of(task_state)
{
    return task_state::waiting;
}

struct lesson_homework
{
    struct package
    {
        std::string title;
        std::string path;           // of the submission form; it already has a query string
        bool is_used_today = false; // the daily limit of submissions is reached
    };
    struct task
    {
        std::int64_t number = 0;
        std::string sent; // the link, the file's name or the comment
        task_state state = task_state::waiting;
        std::string answer; // empty: none yet
        base::time_point updated_at{};
        std::string path;       // of the task's own page
        std::string reply_path; // of the form for a reply to the answer
    };
    std::vector<package> packages; // the student's active homework packages in this course
    std::vector<task> tasks;       // the last ten for this lesson, the oldest first
};

lesson_homework homework_of(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id, std::int64_t lesson_id);

} // namespace coursegate::web_gateway
