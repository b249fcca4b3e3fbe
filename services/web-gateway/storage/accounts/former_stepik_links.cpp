#include "storage/accounts/former_stepik_links.hpp"

#include "storage/audit_log.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/entitlement_changed.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::web_gateway {
namespace {

// Returns the courses in which the other accounts lose something.
constexpr db::statement delete_former_stepik_links{"accounts.delete_former_stepik_links", R"(
    with ended as (delete from accounts.former_stepik_links
      where stepik_user_id = (select stepik_user_id from accounts.users where id = $1 and stepik_verified_at is not null)
      returning user_id, stepik_user_id)
    select user_id, accounts.has_signed_in(user_id) as is_in_use, array(select distinct course_id from accounts.v_stepik_unlocks k
      where (k.user_id, k.stepik_user_id) = (ended.user_id, ended.stepik_user_id)) as course_ids
    from ended where user_id <> $1)"};

constexpr db::statement copy_stepik_links{"accounts.copy_stepik_links", R"(
    insert into accounts.former_stepik_links as f
    select distinct on (stepik_user_id) $1::uuid, stepik_user_id, course_ids, least(unlinked_at, now())
    from accounts.v_stepik_links where user_id = $2 order by stepik_user_id, course_ids is null desc, unlinked_at desc
    on conflict (user_id, stepik_user_id) do update set unlinked_at = greatest(f.unlinked_at, excluded.unlinked_at),
      course_ids = case when f.course_ids is not null and excluded.course_ids is not null then f.course_ids || excluded.course_ids end)"};

void notify_of_moved_videos(db::transaction& tx, const base::uuid& user_id)
{
    events::notification_requested notification(events::sender::reply(), user_id,
        "stepik-moved/" + base::to_string(base::new_uuid()), texts::msg("Your Stepik videos have moved"),
        texts::msg(
            "The Stepik account that you had linked is now linked to another account here, and the videos that it earned have moved with it. Your purchases stay. Sign in with Stepik to watch those videos."));
    notification.set_link("/help", texts::msg("Get help"));
    outbox::add(tx, service_name, notification);
}

} // namespace

void end_former_stepik_links(db::transaction& tx, const base::uuid& user_id)
{
    for (const auto& link : tx.exec(delete_former_stepik_links, user_id)) {
        events::entitlement_changed changed;
        changed.user_id = db::get<base::uuid>(link, "user_id");
        const auto course_ids = db::get<std::vector<std::int64_t>>(link, "course_ids");
        for (const auto course_id : course_ids) {
            changed.course_id = course_id;
            outbox::add(tx, service_name, changed);
        }
        if (!course_ids.empty() && db::get<bool>(link, "is_in_use"))
            notify_of_moved_videos(tx, changed.user_id);
    }
}

void inherit_stepik_links(db::transaction& tx, const base::uuid& target, const base::uuid& source)
{
    tx.exec(copy_stepik_links, target, source);
}

} // namespace coursegate::web_gateway
