#include "storage/accounts/former_stepik_links.hpp"

#include "storage/audit_log.hpp"
#include "storage/lesson_access_batches.hpp"
#include "storage/work_requests.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement end_former_stepik_links{"accounts.end_former_stepik_links", R"(
    delete from accounts.former_stepik_links
    where stepik_user_id = (select stepik_user_id from accounts.users where id = $1 and stepik_verified_at is not null)
    returning user_id, stepik_user_id, accounts.has_signed_in(user_id) as is_in_use)"};

constexpr db::statement select_lessons_of_stepik_id{"accounts.select_lessons_of_stepik_id", R"(
    select course_id, array_agg(lesson_id order by lesson_id) as lesson_ids
    from (select course_id, lesson_id from access.v_grants where user_id = $1 and state <> 'revoked' and entitled_by is null
      union select course_id, lesson_id from access.v_lesson_decision where user_id = $1 and carry_over = 'earned'
      union select course_id, lesson_id from accounts.merged_grants where user_id = $1) g
    where exists (select from learning.v_enrollments e where e.course_id = g.course_id and e.stepik_user_id = $2)
      and not accounts.has_manual_decision($1, course_id, lesson_id)
    group by course_id)"};

constexpr db::statement copy_former_stepik_links{"accounts.copy_former_stepik_links", R"(
    insert into accounts.former_stepik_links select $1::uuid, stepik_user_id from accounts.former_stepik_links where user_id = $2
    union select $1, stepik_user_id from accounts.users where id = $2 and stepik_user_id is not null on conflict do nothing)"};

constexpr db::statement insert_merged_grant{"accounts.insert_merged_grant",
    "insert into accounts.merged_grants select $1, $2, $3::bigint, $4::bigint where not accounts.has_manual_decision($5, $3, $4)"};

// $1: the new account; $2: the former one, whose own moved lessons may not be unlocked yet; $3: it is a merge.
// Otherwise manual grants and purchases stay where they are, so they must not lift a date for the new account.
// The videos of an earlier move are kept until boomstream-grant has decided on them, because no grant names them yet.
constexpr db::statement insert_moved_lessons{"accounts.insert_moved_lessons", R"(
    with held as (select * from access.v_grants where user_id = $2 and state in ('requested', 'confirmed') and revoked_by is null),
    lessons as (
      select course_id, lesson_id
      from held full join (select course_id, lesson_id from accounts.moved_lessons where user_id = $2) moved using (course_id, lesson_id)
        where $3::boolean or entitled_by is null and not accounts.has_manual_decision($2, course_id, lesson_id)
          or course_id in (select course_id from catalog.courses where state = 'paused')
      union select course_id, lesson_id from access.v_lesson_decision
        where user_id = $2 and (carry_over = 'earned' or $3::boolean and carry_over = 'entitled')),
    undecided as (
      select course_id, lesson_id, videos from accounts.moved_lessons m
      where user_id in ($1::uuid, $2) and not exists (
        select from access.v_lesson_decision d
        where (d.user_id, d.course_id) = (m.user_id, m.course_id) and d.decided_at > m.moved_at))
    insert into accounts.moved_lessons (user_id, course_id, lesson_id, videos)
    select $1::uuid, course_id, lesson_id, array(
      select boom_media from catalog.lesson_media where (course_id, lesson_id) = (l.course_id, l.lesson_id)
      union select unnest(videos) from held where (course_id, lesson_id) = (l.course_id, l.lesson_id)
      union select unnest(videos) from undecided where (course_id, lesson_id) = (l.course_id, l.lesson_id))
    from lessons l
    on conflict (user_id, course_id, lesson_id) do update set videos = excluded.videos, moved_at = excluded.moved_at)"};

void notify_of_moved_videos(db::transaction& tx, const base::uuid& user_id)
{
    events::notification_requested notification(events::sender::reply(), user_id,
        "stepik-moved/" + base::to_string(base::new_uuid()), texts::say("Your Stepik videos have moved"),
        texts::say(
            "The Stepik account that you had linked is now linked to another account here, and the videos that it earned have moved with it. Your purchases stay. Sign in with Stepik to watch those videos."));
    notification.set_link("/help", texts::say("Get help"));
    outbox::add(tx, service_name, notification);
}

} // namespace

void reset_former_accounts(db::transaction& tx, const base::uuid& user_id)
{
    actor by;
    by.who = "web-gateway";
    by.why = texts::say("Another account has verified the Stepik ID that earned this lesson.");
    for (const auto& link : tx.exec(end_former_stepik_links, user_id)) {
        const auto former = db::get<base::uuid>(link, "user_id");
        if (former == user_id)
            continue;
        tx.exec(insert_moved_lessons, user_id, former, false);
        const auto courses =
            tx.exec(select_lessons_of_stepik_id, former, db::get<std::int64_t>(link, "stepik_user_id"));
        for (const auto& course : courses) {
            std::vector<user_lesson> lessons;
            for (const auto lesson_id : db::get<std::vector<std::int64_t>>(course, "lesson_ids"))
                lessons.push_back({former, lesson_id});
            reset_to_rules(tx, by, db::get<std::int64_t>(course, "course_id"), lessons);
        }
        if (!courses.empty() && db::get<bool>(link, "is_in_use"))
            notify_of_moved_videos(tx, former);
    }
}

void carry_over_lessons(db::transaction& tx, const actor& by, const merge_plan& plan)
{
    tx.exec(copy_former_stepik_links, plan.target.id, plan.source.id);
    tx.exec(insert_moved_lessons, plan.target.id, plan.source.id, true);
    for (const auto& [course_id, lesson_id] : plan.to_unlock) {
        const auto request_id = request_grant(tx, by, plan.target.id, course_id, lesson_id);
        tx.exec(insert_merged_grant, plan.target.id, request_id, course_id, lesson_id, plan.source.id);
    }
}

} // namespace coursegate::web_gateway
