#include "coursegate/site/course_titles.hpp"

#include "coursegate/db/transaction.hpp"

#include <algorithm>

namespace coursegate::site {
namespace {

// $1 the courses, or null for all; $2 whether to include archived ones
constexpr db::statement select_course_titles{"site.select_course_titles",
    "select course_id, coalesce(nullif(title, ''), course_id::text) as title from catalog.v_course_titles"
    " where ($1::bigint[] is null or course_id = any ($1)) and ($2 or archived_at is null) order by title, course_id"};

std::vector<course_title> read_course_titles(const pqxx::result& rows)
{
    std::vector<course_title> out;
    for (const auto& r : rows)
        out.push_back({db::get<std::int64_t>(r, "course_id"), db::get<std::string>(r, "title")});
    return out;
}

} // namespace

std::vector<course_title> course_titles(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& course_ids)
{
    return read_course_titles(tx.exec(select_course_titles, course_ids, /*with_archived=*/true));
}

std::vector<course_title> active_course_titles(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& course_ids)
{
    return read_course_titles(tx.exec(select_course_titles, course_ids, /*with_archived=*/false));
}

std::string find_course_title(const std::vector<course_title>& all, std::int64_t course_id)
{
    const auto found = std::ranges::find(all, course_id, &course_title::course_id);
    return found == all.end() ? std::to_string(course_id) : found->title;
}

} // namespace coursegate::site
