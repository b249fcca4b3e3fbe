// The table of the Lessons tab (lesson_table.part.html).
//
// A page has 100 lessons, and a row links to a form for each change. A video shows the status that
// boomstream-grant has stored.
#pragma once

#include "handlers/catalog/media_view.hpp"
#include "storage/catalog/free_lessons.hpp"
#include "storage/catalog/lesson_statuses.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::web_gateway {

struct lesson_table_view : media_view
{
    std::vector<access_rule> rules;
    free_lesson_status free;
    std::vector<lesson_problem> problems;
};

// Throws `request_error` (course_not_found).
lesson_table_view read_lesson_table(db::transaction& tx, const gateway& app, std::int64_t course_id);

// A long course has several pages. The figures above the table are always those of the whole course.
struct lesson_table_query
{
    std::int64_t lesson_id = 0; // selects the page that has this lesson; by default, the first
    bool only_problems = false;

    std::string path_in(std::int64_t course_id) const;
};

nlohmann::json lesson_table_json(
    const page_translator& tr, const lesson_table_view& view, const lesson_table_query& query);

// The forms about videos show lessons and statuses as the table does. A null `video` is "No video".
std::string numbered_lesson_title(const lesson& lesson);
std::string numbered_module_title(const lesson& lesson);
nlohmann::json video_badge_json(const page_translator& tr, const media_part* video);

} // namespace coursegate::web_gateway
