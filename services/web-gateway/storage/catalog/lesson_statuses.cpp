#include "storage/catalog/lesson_statuses.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(lesson_problem, (), (lesson_id, kind, students))

namespace {

constexpr db::statement select_problems_by_lesson{"catalog.select_problems_by_lesson",
    "select lesson_id, kind, students from catalog.lesson_problems where course_id = $1"};

constexpr db::statement select_boomstream_titles{"access.select_boomstream_titles",
    "select boom_media, title from access.v_media where course_id = $1 and title <> ''"};

} // namespace

std::vector<lesson_problem> list_lesson_problems(db::transaction& tx, std::int64_t course_id)
{
    return db::read_all<lesson_problem>(tx.exec(select_problems_by_lesson, course_id));
}

std::map<std::string, std::string> load_boomstream_titles(db::transaction& tx, std::int64_t course_id)
{
    std::map<std::string, std::string> out;
    for (const auto& row : tx.exec(select_boomstream_titles, course_id))
        out.emplace(db::get<std::string>(row, "boom_media"), db::get<std::string>(row, "title"));
    return out;
}

} // namespace coursegate::web_gateway
