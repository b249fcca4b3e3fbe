#include "storage/requests/grant_requests.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"
#include "storage/students/dirty_students.hpp"

namespace coursegate::boomstream_grant {

namespace {

// A lock or a reset also concerns the other accounts that have the student's Stepik ID.
constexpr db::statement copy_requests{"access.copy_requests", R"(
    with recorded as (
      select *
      from accounts.v_manual_requests
      where request_id = any($1::uuid[])
    ),
    copied as (
      insert into requests as r (request_id, kind, user_id, course_id, lesson_id, actor, reason, requested_at,
        message_to_student)
      select request_id, case when undone_at is null then kind else 'undone_' || kind end, user_id, course_id,
        lesson_id, actor, reason, requested_at, message_to_student
      from recorded
      order by request_id
      on conflict (request_id) do update
      set kind = excluded.kind,
          state = 'pending',
          at = now()
      where excluded.kind = 'undone_' || r.kind
    )
    select user_id
    from recorded
    union
    select l.user_id
    from recorded
    join accounts.v_stepik_links l using (stepik_user_id))"};

constexpr db::statement select_lost{"access.select_lost", R"(
    select request_id
    from accounts.v_manual_requests h
    where requested_at > now() - interval '1 day'
      and coalesce(undone_at, requested_at) < now() - interval '1 minute'
      and not exists (
        select from requests r
        where r.request_id = h.request_id and (h.undone_at is null or r.kind <> h.kind)
      ))"};

void receive_requests(db::transaction& tx, const std::vector<base::uuid>& request_ids)
{
    if (!request_ids.empty())
        mark_users_dirty(tx, db::column<base::uuid>(tx.exec(copy_requests, request_ids), "user_id"),
            student_rank::single_change);
}

} // namespace

void receive_request(db::transaction& tx, const base::uuid& request_id)
{
    receive_requests(tx, {request_id});
}

void recover_lost_requests(db::transaction& tx)
{
    receive_requests(tx, db::column<base::uuid>(tx.exec(select_lost), "request_id"));
}

} // namespace coursegate::boomstream_grant
