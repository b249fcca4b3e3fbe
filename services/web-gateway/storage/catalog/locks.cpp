#include "storage/catalog/locks.hpp"

#include "domain/refused.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/catalog.hpp"

#include "coursegate/courses/syllabus.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/events/lesson_media_changed.hpp"
#include "coursegate/outbox/outbox.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(video_lock, (), (lesson_id, boom_media, purpose, is_ready, problem, detail))
BOOST_DESCRIBE_STRUCT(course_locks, (), (is_asked_for, exposed, former_buyers, ticked, playing))
BOOST_DESCRIBE_STRUCT(
    free_video, (), (course_title, lesson_title, title, part, boom_media, hash, poster_id, offer))

namespace {

// A shared subscription exposes all videos that stand in it, as long as one of them has no lock.
constexpr db::statement select_summary{"catalog.locks_of_course", R"(
    select c.locks_asked_at is not null as is_asked_for,
      coalesce((select count(*) filter (where v.left_former is not true) from catalog.lesson_media m
        left join access.v_media v using (course_id, boom_media)
        where m.course_id = c.course_id and coalesce(m.subscription_code, c.default_subscription) is not null
        group by coalesce(m.subscription_code, c.default_subscription)
        having count(distinct m.lesson_id) > 1 and bool_or(v.lock_code is null) order by 1 desc limit 1), 0)::int as exposed,
      coalesce((select students from access.v_former_buyers where course_id = $1), 0) as former_buyers,
      array(select lesson_id from catalog.free_lessons where course_id = $1 order by 1) as ticked,
      array(select lesson_id from access.v_free_lessons join catalog.free_lessons using (course_id, lesson_id)
        where course_id = $1 order by 1) as playing
    from catalog.courses c where c.course_id = $1)"};

constexpr db::statement select_video_locks{"access.locks", R"(
    select lesson_id, boom_media, purpose, is_ready, problem, detail from access.v_locks where course_id = $1
    order by position, purpose)"};

constexpr db::statement note_locks_asked{
    "catalog.ask_for_locks", "update catalog.courses set locks_asked_at = now() where course_id = $1"};

constexpr db::statement replace_free{"catalog.put_free_lessons", R"(
    with gone as (delete from catalog.free_lessons where course_id = $1 and lesson_id <> all ($2::bigint[]))
    insert into catalog.free_lessons (course_id, lesson_id) select $1, unnest($2::bigint[])
    on conflict (course_id, lesson_id) do update set asked_at = now())"};

// The catalog is asked, too, so that the page closes with the author's own commit.
constexpr db::statement select_free_videos{"catalog.free_videos", R"(
    select c.title as course_title, coalesce(s.lesson_title, '') as lesson_title, m.title, m.part, m.boom_media, f.hash,
      v.poster_id, coalesce((select nullif(path, '') from access.v_reserved_courses r where r.course_id = $1
        order by since limit 1), '/shop?course=' || c.course_id) as offer
    from catalog.free_lessons w join access.v_free_lessons using (course_id, lesson_id)
    join catalog.courses c using (course_id) join learning.v_structure s using (course_id, lesson_id)
    join catalog.lesson_media m using (course_id, lesson_id) join access.v_free_videos f using (course_id, lesson_id, boom_media)
    left join access.v_media v using (course_id, boom_media)
    where w.course_id = $1 and w.lesson_id = $2 and c.state = 'connected' and coalesce(c.access_until > now(), true)
    order by m.part)"};

// The event only hurries boomstream-grant, which also reads the wishes once a minute.
void tell_of_wish(
    db::transaction& tx, const actor& by, std::int64_t course_id, const std::set<std::int64_t>& lessons)
{
    if (lessons.empty())
        return;
    events::lesson_media_changed changed;
    changed.course_id = course_id;
    changed.lesson_ids.assign(lessons.begin(), lessons.end());
    outbox::add(tx, service_name, changed, cause_of(by));
}

template <class F>
int count_of_students(const std::vector<video_lock>& all, F fits)
{
    return static_cast<int>(
        std::ranges::count_if(all, [&](const video_lock& l) { return l.purpose == "students" && fits(l); }));
}

} // namespace

int course_locks::wanted() const
{
    return count_of_students(all, [](const video_lock&) { return true; });
}

int course_locks::ready() const
{
    return count_of_students(all, [](const video_lock& l) { return l.is_ready; });
}

bool course_locks::has_problem() const
{
    return count_of_students(all, [](const video_lock& l) { return l.problem.has_value(); }) > 0;
}

course_locks locks_of(db::transaction& tx, std::int64_t course_id)
{
    auto out = db::read<course_locks>(tx.exec(select_summary, course_id)[0]);
    out.all = db::read_all<video_lock>(tx.exec(select_video_locks, course_id));
    return out;
}

void ask_for_locks(db::transaction& tx, const actor& by, std::int64_t course_id)
{
    tx.exec(note_locks_asked, course_id);
    write_audit(tx, by, "course.locks", "course/" + std::to_string(course_id), nullptr, {{"locks", true}});
    std::set<std::int64_t> lessons;
    for (const auto& m : courses::media_of(tx, course_id))
        lessons.insert(m.lesson_id);
    tell_of_wish(tx, by, course_id, lessons);
}

void put_free_lessons(db::transaction& tx, const actor& by, std::int64_t course_id,
    std::vector<std::int64_t> lessons, const std::string& field)
{
    lock_course(tx, course_id);
    const auto structure = courses::structure_of(tx, course_id);
    std::set<std::int64_t> concerned(lessons.begin(), lessons.end());
    lessons.assign(concerned.begin(), concerned.end());
    for (const auto id : lessons)
        if (std::ranges::find(structure, id, &courses::lesson::id) == structure.end())
            throw refused(refusal::not_found, slug::lesson_not_found,
                "The course has no lesson " + std::to_string(id) + ".", field);
    const auto before = locks_of(tx, course_id).ticked;
    tx.exec(replace_free, course_id, lessons);
    if (before != lessons)
        write_audit(tx, by, "course.free_lessons", "course/" + std::to_string(course_id),
            {{"free_lessons", before}}, {{"free_lessons", lessons}});
    concerned.insert(before.begin(), before.end());
    tell_of_wish(tx, by, course_id, concerned);
}

std::vector<free_video> free_videos_of(db::transaction& tx, std::int64_t course_id, std::int64_t lesson_id)
{
    return db::read_all<free_video>(tx.exec(select_free_videos, course_id, lesson_id));
}

} // namespace coursegate::web_gateway
