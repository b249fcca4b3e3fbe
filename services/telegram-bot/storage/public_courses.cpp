#include "storage/public_courses.hpp"

#include "coursegate/db/transaction.hpp"

#include <optional>
#include <utility>

namespace coursegate::telegram_bot {
namespace {

constexpr db::statement select_courses{"public.select_courses", R"(
    select c.course_id, c.title, c.state, concat_ws(' ', c.media_version, h.structure_synced_at,
        (select version from access.v_media_versions seen where seen.course_id = c.course_id)) as syllabus
    from catalog.v_course_titles c left join learning.v_course_health h on h.course_id = c.course_id
    where c.course_id in (select course_id from catalog.v_listed_courses) order by c.course_id)"};

// Returns nullopt if `cached_only` is set and a course's lessons are not cached.
std::optional<courses::student_snapshot> read_public_courses(db::transaction& tx, bool cached_only)
{
    courses::student_snapshot out;
    out.now = base::now();
    for (const auto& row : tx.exec(select_courses)) {
        auto& course = out.courses.emplace_back();
        course.course.id = db::get<std::int64_t>(row, "course_id");
        course.course.title = db::get<std::string>(row, "title");
        course.course.state = db::get<courses::course_state>(row, "state");
        const auto version = db::get<std::string>(row, "syllabus");
        course.syllabus = tx.shared_instance<courses::syllabus_cache>().find(course.course.id, version);
        if (!course.syllabus && cached_only)
            return std::nullopt;
        if (!course.syllabus)
            course.syllabus = courses::read_syllabus(tx, course.course, version);
        course.lessons.resize(course.syllabus->lessons.size());
    }
    return out;
}

} // namespace

async::task<courses::student_snapshot> load_public_courses(db::pool& db)
{
    auto snapshot = co_await db.read_once(
        [](db::transaction& tx) { return read_public_courses(tx, /*cached_only=*/true); });
    if (snapshot)
        co_return std::move(*snapshot);
    co_return co_await db.snapshot(
        [](db::transaction& tx) { return *read_public_courses(tx, /*cached_only=*/false); });
}

} // namespace coursegate::telegram_bot
