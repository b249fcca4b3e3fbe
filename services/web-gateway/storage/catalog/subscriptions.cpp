#include "storage/catalog/subscriptions.hpp"

#include "storage/audit_log.hpp"
#include "storage/catalog/media.hpp"

#include "coursegate/db/rows.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(subscription_status, (),
    (subscriptions_of_unknown_kind, videos_without_subscription_count, exposed_video_count, is_pending,
        is_gone))
BOOST_DESCRIBE_STRUCT(subscription_dependents, (), (code, has_free_lessons, has_other_courses, has_students))

namespace {

constexpr db::statement select_subscription_status{"catalog.select_subscription_status", R"(
    select array(select subscription_code from catalog.used_subscriptions where course_id = $1 and kind is null
        order by 1) as subscriptions_of_unknown_kind,
      (select count(*)::int from catalog.lesson_media where course_id = $1
        and coalesce(subscription_code, c.default_subscription) is null) as videos_without_subscription_count,
      (select coalesce(max(videos), 0) from catalog.used_subscriptions where course_id = $1 and kind = 'group'
        and lessons > 1) as exposed_video_count,
      exists (select from catalog.open_subscription_requests where (course_id, audience) = ($1, 'students') and not has_failed)
        as is_pending,
      exists (select from access.v_audit_findings f join catalog.used_subscriptions u using (course_id, subscription_code)
        where course_id = $1 and f.kind = 'subscription_gone' and u.videos > 0) as is_gone
    from catalog.courses c where c.course_id = $1)"};

constexpr db::statement assign_videos{"catalog.assign_videos", R"(
    with changed as (
      update catalog.lesson_media set subscription_code = $3::text, set_at = now()
      where course_id = $1 and boom_media = any ($2::text[]) and subscription_code is distinct from $3::text
      returning lesson_id)
    select distinct lesson_id from changed order by 1)"};

// The course's row is locked first, as by all other writers of its subscriptions.
constexpr db::statement claim_type_check{"catalog.claim_type_check", R"(
    update catalog.subscriptions set check_at = now() + case when kind is not null then interval '1 hour'
        else least(greatest(now() - set_at, interval '2 seconds'), interval '5 minutes') end
    where course_id = (select c.course_id from catalog.subscriptions s join catalog.courses c using (course_id)
      where s.check_at <= now() and c.boomstream_api_key_ciphertext is not null
        and exists (select from catalog.served_courses v where v.course_id = c.course_id)
      order by s.set_at desc limit 1 for no key update of c skip locked)
    returning course_id)"};

// min() makes the planner use the index. With `exists`, it would read all buyers to find that a subscription has none.
constexpr db::statement select_subscription_dependents{"catalog.select_subscription_dependents", R"(
    select subscription_code as code,
      exists (select from catalog.free_lessons join catalog.courses c using (course_id)
        where course_id = $1 and c.free_lessons_subscription_code = s.subscription_code) as has_free_lessons,
      exists (select from catalog.used_subscriptions o
        where o.course_id <> $1 and o.subscription_code = s.subscription_code) as has_other_courses,
      subscription_code is not distinct from (select min(b.subscription_code) from access.v_buyer_hashes b
        where b.subscription_code >= s.subscription_code) as has_students
    from catalog.subscriptions s where course_id = $1)"};

constexpr db::statement select_missing_subscriptions{"access.select_missing_subscriptions",
    "select subscription_code from access.v_audit_findings where course_id = $1 and kind = 'subscription_gone' order by 1"};

} // namespace

const db::due_condition type_check_is_due{std::chrono::seconds(1), R"(
    exists (select from catalog.subscriptions s join catalog.courses c using (course_id)
      where s.check_at <= now() and c.boomstream_api_key_ciphertext is not null
        and exists (select from catalog.served_courses v where v.course_id = c.course_id)))"};

subscription_status subscription_status_of(db::transaction& tx, std::int64_t course_id)
{
    return db::read<subscription_status>(tx.exec(select_subscription_status, course_id)[0]);
}

void apply_subscription_change(
    db::transaction& tx, const actor& by, const course& course, const subscription_change& change)
{
    put_subscription(tx, by, course, change.code, subscription_type::single);
    std::vector<std::string> videos;
    videos.reserve(change.videos.size());
    for (const auto& m : change.videos)
        videos.push_back(m.boom_media);
    const auto named = change.code == course.default_subscription ? std::nullopt : std::optional(change.code);
    const auto lessons =
        db::column<std::int64_t>(tx.exec(assign_videos, course.id, videos, named), "lesson_id");
    if (lessons.empty())
        return;
    write_audit(tx, by, "course.subscription", "course/" + std::to_string(course.id), nullptr,
        {{"subscription_code", change.code}, {"lessons", lessons}});
    publish_media_changed(tx, by, course.id, lessons);
}

std::optional<std::int64_t> claim_due_type_check(db::transaction& tx)
{
    return db::get_first<std::int64_t>(tx.exec(claim_type_check), "course_id");
}

std::vector<subscription_dependents> list_subscription_dependents(db::transaction& tx, std::int64_t course_id)
{
    return db::read_all<subscription_dependents>(tx.exec(select_subscription_dependents, course_id));
}

std::vector<std::string> list_missing_subscriptions(db::transaction& tx, std::int64_t course_id)
{
    return db::column<std::string>(tx.exec(select_missing_subscriptions, course_id), "subscription_code");
}

} // namespace coursegate::web_gateway
