#include "storage/people/course_closures.hpp"

#include "domain/errors.hpp"
#include "storage/accounts/profile.hpp"
#include "storage/people/student_expiry.hpp"

#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/events/entitlement_changed.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr db::statement upsert_course_closure{"accounts.upsert_course_closure", R"(
    insert into accounts.course_closures (user_id, course_id, message_to_student) values ($1, $2, $3)
    on conflict (user_id, course_id) do update set message_to_student = excluded.message_to_student)"};

// The person's erased accounts have retained the closure, and would pass it on again.
constexpr db::statement delete_course_closure{"accounts.delete_course_closure", R"(
    with retained as (delete from accounts.retained_restrictions r where course_id = $2 and lesson_id = 0
      and exists (select from accounts.former_identities f where f.user_id = r.user_id and f.inherited_by = $1))
    delete from accounts.course_closures where user_id = $1 and course_id = $2)"};

// An entitlement's source is the ID of its order, and so is the end of the order's path.
constexpr db::statement select_paid_orders_of_student{"accounts.select_paid_orders_of_student", R"(
    select distinct e.source from access.v_entitlements e
    join accounts.v_contact_activity a on a.slice = e.slice and substring(a.path from '[^/]*$') = e.source
    where e.user_id = $1 and e.course_id = $2 and (e.until is null or e.until > now()) and a.user_id = $1 and a.paid > 0
    order by 1)"};

// A group's code plays every video of its subscription.
constexpr db::statement select_courses_sharing_videos{"accounts.select_courses_sharing_videos", R"(
    select distinct g.course_id from access.v_grants g
    where g.user_id = $1 and g.course_id <> $2 and g.state = 'confirmed' and coalesce(g.end_date > now(), true)
      and g.course_id not in (select course_id from accounts.course_closures where user_id = $1)
      and exists (select from catalog.lesson_media m join catalog.courses c using (course_id)
        where m.course_id = $2 and (m.boom_media = any (g.videos)
          or g.has_group_code and g.subscription_code = coalesce(m.subscription_code, c.default_subscription)))
    order by 1)"};

courses::student_course lock_student_course(
    db::transaction& tx, const staff_member& staff, const base::uuid& user_id, std::int64_t course_id)
{
    site::require_can_edit(staff.rights, course_id, "course_id");
    lock_user_row(tx, user_id); // against a second change, a merge and the account's deletion
    return require_student_course(tx, staff, user_id, course_id);
}

nlohmann::json closure_audit_json(const std::optional<courses::course_closure>& closure)
{
    if (!closure)
        return nullptr;
    return {{"message_to_student", site::json_of(closure->message_to_student)}};
}

void record_closure_change(db::transaction& tx, const actor& by, const base::uuid& user_id,
    std::int64_t course_id, const std::optional<courses::course_closure>& before,
    const std::optional<courses::course_closure>& after)
{
    write_audit(tx, by, after ? "course_closure.set" : "course_closure.remove",
        audit_user_name(user_id) + "/course/" + std::to_string(course_id), closure_audit_json(before),
        closure_audit_json(after));
    events::entitlement_changed changed;
    changed.user_id = user_id;
    changed.course_id = course_id;
    outbox::add(tx, service_name, changed, site::cause_of(by));
}

} // namespace

void close_course(db::transaction& tx, const staff_member& staff, const actor& by, const base::uuid& user_id,
    std::int64_t course_id)
{
    const auto before = lock_student_course(tx, staff, user_id, course_id).closure;
    if (before && before->message_to_student == by.message_to_student)
        return;
    tx.exec(upsert_course_closure, user_id, course_id, by.message_to_student);
    record_closure_change(
        tx, by, user_id, course_id, before, courses::course_closure{{}, by.message_to_student});
}

void reopen_course(db::transaction& tx, const staff_member& staff, const actor& by, const base::uuid& user_id,
    std::int64_t course_id)
{
    const auto before = lock_student_course(tx, staff, user_id, course_id);
    if (!before.closure)
        return;
    tx.exec(delete_course_closure, user_id, course_id);
    record_closure_change(tx, by, user_id, course_id, before.closure, std::nullopt);
    if (courses::access_expired_at(before, base::now()))
        return;
    // The videos that come back are not new, so nothing else announces them.
    events::notification_requested notification(events::sender::course_update(course_id, false), user_id,
        "course-reopened/" + base::to_string(base::new_uuid()),
        texts::msg("“{course}” is open for you again"),
        texts::msg("The author has reopened the course. You can continue where you left off."),
        {{"course", before.course.name()}});
    notification.set_link("/dashboard?course=" + std::to_string(course_id), texts::msg("Go to lessons"));
    outbox::add(tx, service_name, notification, site::cause_of(by));
}

std::vector<std::int64_t> list_courses_sharing_videos(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id)
{
    return db::column<std::int64_t>(tx.exec(select_courses_sharing_videos, user_id, course_id), "course_id");
}

std::vector<std::string> list_paid_orders(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id)
{
    return db::column<std::string>(tx.exec(select_paid_orders_of_student, user_id, course_id), "source");
}

} // namespace coursegate::web_gateway
