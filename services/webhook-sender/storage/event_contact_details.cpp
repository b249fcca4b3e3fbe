#include "storage/event_contact_details.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::webhook_sender {
namespace {

// $1 is the event. A person who placed an order or submitted a task has approached the course, so their details are
// included; a gift does not count. A Stepik ID that an author entered counts in that author's courses only.
constexpr db::statement select_contacts{"webhooks.select_contacts", R"(
    with e as (select * from jsonb_to_record($1::jsonb)
      as e (user_id uuid, stepik_user_id bigint, course_id bigint, order_id uuid, task_id uuid))
    select coalesce(nullif(o.email, ''), n.email) as email, u.first_name, u.last_name
    from e join accounts.v_users u on u.user_id = coalesce(e.user_id,
      (select user_id from accounts.v_students where stepik_user_id = e.stepik_user_id))
    join accounts.v_notification_settings n on n.user_id = u.user_id
    left join accounts.v_order_emails o using (order_id)
    where o.order_id is not null or e.task_id is not null
      or (e.user_id is not null
        and exists (select from accounts.v_buyers b where b.user_id = u.user_id and b.course_id = e.course_id))
      or exists (select from accounts.v_user_enrollments l where l.course_id = e.course_id and l.user_id = u.user_id))"};

} // namespace

bool add_email_and_name(db::transaction& tx, nlohmann::json& event)
{
    const auto found = tx.exec(select_contacts, event.dump());
    if (found.empty())
        return false;
    for (const auto* name : {"email", "first_name", "last_name"})
        event[name] = db::get<std::string>(found[0], name);
    return true;
}

} // namespace coursegate::webhook_sender
