#include "storage/catalog/course_summaries.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(course_summary, (), (cover, lessons, students, synced_at))

namespace {

constexpr db::statement select_course_summary{"catalog.select_course_summary", R"(
    select coalesce((select '/covers/' || cover_id from learning.v_covers where course_id = $1),
        (select '/posters/' || poster_id from access.v_media join catalog.lesson_media using (course_id, boom_media)
          join learning.v_structure using (course_id, lesson_id) where course_id = $1 and poster_id is not null
          order by module_position, lesson_position, part limit 1), '') as cover,
      (select count(*)::int from learning.v_structure where course_id = $1 and not is_removed) as lessons,
      coalesce(max(students), 0)::int as students, max(last_good_sweep_at) as synced_at
    from learning.v_course_health where course_id = $1)"};

constexpr db::statement select_author_names{"accounts.select_author_names", R"(
    select coalesce(nullif(btrim(u.first_name || ' ' || u.last_name), ''), u.email, '') as name
    from accounts.user_roles r join accounts.users u on u.id = r.user_id
    where r.role = 'author' and r.course_id = $1 order by r.given_at, u.id)"};

} // namespace

std::vector<std::string> list_author_names(db::transaction& tx, std::int64_t course_id)
{
    return db::column<std::string>(tx.exec(select_author_names, course_id), "name");
}

course_summary load_course_summary(db::transaction& tx, std::int64_t course_id)
{
    return db::read<course_summary>(tx.exec(select_course_summary, course_id)[0]);
}

} // namespace coursegate::web_gateway
