// The site's paths that notifications, billing and pages link to.
#pragma once

#include "coursegate/base/uuid.hpp"

#include <cstdint>
#include <string>

namespace coursegate::fulfilment {

// The buyer has one page. It shows all the buyer's packages, or one package's form, or one unit's status.
inline std::string path_of_packages()
{
    return "/homework";
}
inline std::string path_of_package(const base::uuid& package_id) // must match the path in v_goods
{
    return "/homework?package=" + base::to_string(package_id);
}
inline std::string path_of_own_task(const base::uuid& task_id)
{
    return "/homework?task=" + base::to_string(task_id);
}
inline std::string path_of_reply(
    const base::uuid& package_id, const base::uuid& task_id) // as in v_lesson_tasks
{
    return path_of_package(package_id) + "&reply_to=" + base::to_string(task_id);
}
inline std::string path_of_lesson(std::int64_t course_id, std::int64_t lesson_id) // web-gateway's page
{
    return "/lessons/" + std::to_string(lesson_id) + "?course=" + std::to_string(course_id);
}

// The staff's pages.
inline std::string path_of_tasks()
{
    return "/admin/homework";
}
inline std::string path_of_task(const base::uuid& task_id)
{
    return "/admin/homework/tasks/" + base::to_string(task_id);
}

} // namespace coursegate::fulfilment
