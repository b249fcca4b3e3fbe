#include "storage/catalog/free_lessons.hpp"

#include "domain/catalog/subscription_change.hpp"
#include "domain/errors.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/media.hpp"
#include "storage/catalog/subscription_requests.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/json_of.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(free_video_problem, (), (lesson_id, boom_media, problem, detail))
BOOST_DESCRIBE_STRUCT(free_lesson_status, (), (subscription_code, is_subscription_pending, ticked, playing))
BOOST_DESCRIBE_STRUCT(free_video, (),
    (course_title, lesson_title, description, title, part, boom_media, hash, poster_id, offer))

namespace {

constexpr db::statement select_free_status{"catalog.select_free_status", R"(
    select c.free_lessons_subscription_code as subscription_code,
      exists (select from catalog.open_subscription_requests where (course_id, audience) = ($1, 'visitors') and not has_failed)
        as is_subscription_pending,
      array(select lesson_id from catalog.free_lessons where course_id = $1 order by 1) as ticked,
      array(select lesson_id from access.v_free_lessons join catalog.free_lessons using (course_id, lesson_id)
        where course_id = $1 order by 1) as playing
    from catalog.courses c where c.course_id = $1)"};

constexpr db::statement select_free_problems{"access.select_free_problems", R"(
    select lesson_id, boom_media, problem, detail from access.v_free_video_problems where course_id = $1 order by position)"};

constexpr db::statement set_free_subscription{"catalog.set_free_subscription",
    "update catalog.courses set free_lessons_subscription_code = $2 where course_id = $1"};

constexpr db::statement replace_free_lessons{"catalog.replace_free_lessons", R"(
    with gone as (delete from catalog.free_lessons where course_id = $1 and lesson_id <> all ($2::bigint[]))
    insert into catalog.free_lessons (course_id, lesson_id) select $1, unnest($2::bigint[])
    on conflict (course_id, lesson_id) do update set requested_at = now())"};

// Joins the author's requests as well as boomstream-grant's views, so that the public page closes as soon as the author
// stops offering the lesson.
constexpr db::statement select_free_videos{"catalog.select_free_videos", R"(
    select c.title as course_title, coalesce(s.lesson_title, '') as lesson_title, m.title, m.part, m.boom_media, f.hash,
      v.poster_id, coalesce((select nullif(path, '') from access.v_reserved_courses r where r.course_id = $1
        order by since limit 1), '') as offer, coalesce(d.description, '') as description
    from catalog.v_free_lesson_requests w join access.v_free_lessons using (course_id, lesson_id)
    join catalog.courses c using (course_id) join learning.v_structure s using (course_id, lesson_id)
    join catalog.lesson_media m using (course_id, lesson_id) join access.v_free_videos f using (course_id, lesson_id, boom_media)
    left join access.v_media v using (course_id, boom_media) left join catalog.lesson_descriptions d using (course_id, lesson_id)
    where w.course_id = $1 and c.state = 'connected' and coalesce(c.access_until > now(), true) and w.lesson_id = coalesce(
      (select successor_id from catalog.v_lesson_successors where course_id = $1 and lesson_id = $2), $2)
    order by m.part)"};

} // namespace

free_lesson_status free_lesson_status_of(db::transaction& tx, std::int64_t course_id)
{
    auto out = db::read<free_lesson_status>(tx.exec(select_free_status, course_id)[0]);
    out.problems = db::read_all<free_video_problem>(tx.exec(select_free_problems, course_id));
    return out;
}

void put_free_lessons(db::transaction& tx, const actor& by, std::int64_t course_id,
    std::vector<std::int64_t> lessons, const std::optional<std::string>& subscription,
    const std::string& field)
{
    lock_course(tx, course_id);
    const auto media = load_media_catalog(tx, require_course(tx, course_id, "course_id"));
    const auto& structure = media.structure;
    std::set<std::int64_t> affected_lessons(lessons.begin(), lessons.end());
    lessons.assign(affected_lessons.begin(), affected_lessons.end());
    for (const auto id : lessons)
        if (std::ranges::find(structure, id, &courses::lesson::id) == structure.end())
            throw request_error(error_kind::not_found, slug::lesson_not_found,
                "The course has no lesson " + std::to_string(id) + ".", field);
    const auto before = free_lesson_status_of(tx, course_id);
    const auto& code = subscription ? subscription : before.subscription_code;
    if (code != before.subscription_code) {
        if (const auto obstacle = free_subscription_error(media, *code); !obstacle.empty())
            throw invalid("subscription_code", input::error_message{std::string(obstacle), {}});
        tx.exec(set_free_subscription, course_id, code);
        register_subscriptions(tx, course_id, {*code});
    }
    if (!code && !lessons.empty())
        request_subscription(tx, course_id, subscription_audience::visitors);
    tx.exec(replace_free_lessons, course_id, lessons);
    if (before.ticked != lessons || before.subscription_code != code)
        write_audit(tx, by, "course.free_lessons", "course/" + std::to_string(course_id),
            {{"free_lessons", before.ticked}, {"subscription_code", site::json_of(before.subscription_code)}},
            {{"free_lessons", lessons}, {"subscription_code", site::json_of(code)}});
    affected_lessons.insert(before.ticked.begin(), before.ticked.end());
    // The event only hurries boomstream-grant, which also reads the list once a minute.
    publish_media_changed(
        tx, by, course_id, std::vector<std::int64_t>(affected_lessons.begin(), affected_lessons.end()));
}

std::vector<free_video> free_videos_of(db::transaction& tx, std::int64_t course_id, std::int64_t lesson_id)
{
    return db::read_all<free_video>(tx.exec(select_free_videos, course_id, lesson_id));
}

} // namespace coursegate::web_gateway
