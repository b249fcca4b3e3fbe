#include "storage/student/public_courses.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(public_course, (), (course_id, title, is_for_buyers, offer_path, free_lessons))

namespace {

constexpr db::statement select_public_courses{"catalog.select_public_courses", R"(
    select c.course_id, c.title, reserved.course_id is not null as is_for_buyers,
      coalesce(reserved.path, case when c.course_id not in (select course_id from learning.v_public_courses)
        then (select min(path) from catalog.v_sales_pages s where s.course_id = c.course_id) end, '') as offer_path,
      array(select lesson_id from access.v_free_lessons f join catalog.v_free_lesson_requests using (course_id, lesson_id)
        where f.course_id = c.course_id) as free_lessons,
      concat_ws(' ', c.media_version, h.structure_synced_at,
        (select version from access.v_media_versions seen where seen.course_id = c.course_id)) as syllabus_version
    from catalog.courses c join catalog.v_listed_courses listed on listed.course_id = c.course_id
    left join learning.v_course_health h on h.course_id = c.course_id
    left join (select distinct on (course_id) course_id, path from access.v_reserved_courses order by course_id, since) reserved
      on reserved.course_id = c.course_id
    where c.state = 'connected' and coalesce(c.access_until > now(), true) and c.title <> ''
    order by c.title, c.course_id)"};

} // namespace

std::vector<public_course> list_public_courses(db::transaction& tx)
{
    std::vector<public_course> out;
    for (const auto& row : tx.exec(select_public_courses)) {
        auto& course = out.emplace_back(db::read<public_course>(row));
        course.syllabus =
            courses::load_syllabus(tx, course.course_id, db::get<std::string>(row, "syllabus_version"));
    }
    return out;
}

} // namespace coursegate::web_gateway
