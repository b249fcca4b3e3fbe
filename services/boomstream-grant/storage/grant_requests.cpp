#include "storage/grant_requests.hpp"

#include "coursegate/db/transaction.hpp"
#include "storage/dirty_students.hpp"
#include "storage/student_locks.hpp"

namespace coursegate::boomstream_grant {

namespace {

// $1 request, $2 kind, $3 student, $4 course, $5 lesson, $6 who requested it, $7 their reason, $8 when they
// did, $9 the explanation for the student
constexpr db::statement insert_grant_request{"access.insert_grant_request", R"(
    insert into requests (request_id, kind, user_id, course_id, lesson_id, actor, reason, requested_at,
      message_to_student)
    values ($1, $2, $3, $4, $5, $6, $7, $8, $9)
    on conflict do nothing)"};

// The request may arrive after its undo; it then finds this row and changes nothing.
// $1 the request to undo, $2 its new kind, $3 student, $4 course, $5 lesson, $6 who undid it, $7 when they
// did
constexpr db::statement undo_request{"access.undo_request", R"(
    insert into requests as r (request_id, kind, user_id, course_id, lesson_id, actor, reason,
      requested_at)
    values ($1, $2, $3, $4, $5, $6, '', $7)
    on conflict (request_id) do update
    set kind = excluded.kind,
        state = 'pending',
        at = now()
    where r.kind <> excluded.kind)"};

constexpr db::statement insert_lost{"access.insert_lost", R"(
    insert into requests (request_id, kind, user_id, course_id, lesson_id, actor, reason, requested_at,
      message_to_student)
    select request_id, kind, user_id, course_id, lesson_id, actor, reason, requested_at,
      message_to_student
    from accounts.v_manual_requests h
    where requested_at between now() - interval '1 day' and now() - interval '1 minute'
      and not exists (
        select from requests r
        where r.request_id = h.request_id
      )
    on conflict do nothing
    returning user_id)"};

constexpr db::statement undo_lost{"access.undo_lost", R"(
    update requests r
    set kind = 'undone_' || r.kind,
        state = 'pending',
        at = now()
    from accounts.v_requests h
    where r.requested_at > now() - interval '1 day'
      and r.kind in ('grant', 'revoke')
      and h.request_id = r.request_id
      and h.undone_at < now() - interval '1 minute'
    returning r.user_id)"};

// From here on a grant is like one whose purchase has ended (rules_source): whatever unlocks its lesson adopts it, and
// otherwise it is revoked without a lock. A later manual decision has the last word.
constexpr db::statement apply_resets{"access.apply_resets", R"(
    with ended as (
      update requests r
      set at = now(),
          state = case when kind = 'reset' then 'done' else 'refused' end,
          detail = 'The lesson follows the access rules.'
      where user_id = any ($1::uuid[])
        and state = 'pending'
        and exists (
          select from requests x
          where x.kind = 'reset'
            and (x.user_id, x.course_id, x.lesson_id) = (r.user_id, r.course_id, r.lesson_id)
            and x.requested_at >= r.requested_at
        )
      returning r.*
    ),
    forgotten as (
      update lesson_decisions d
      set carry_over = 'none',
          awaited_videos = '{}'
      from ended r
      where r.kind = 'reset' and (d.user_id, d.course_id, d.lesson_id) = (r.user_id, r.course_id, r.lesson_id)
    )
    update grants g
    set entitled_by = 'rules',
        updated_at = now(),
        revoked_by = case when g.revoked_by is not null then 'rules' end
    from ended r
    where r.kind = 'reset'
      and (g.user_id, g.course_id, g.lesson_id) = (r.user_id, r.course_id, r.lesson_id)
      and not exists (
        select from requests x
        where (x.user_id, x.course_id, x.lesson_id) = (r.user_id, r.course_id, r.lesson_id)
          and x.kind in ('grant', 'revoke')
          and x.requested_at > r.requested_at
      ))"};

// The rule's own event may come later, and the workers must not judge by the rules that they have cached. Like
// mark_course_dirty, run this before any student is queued or locked.
constexpr db::statement outdate_reset_courses{"access.outdate_reset_courses", R"(
    insert into course_versions as v (course_id)
    select distinct course_id
    from requests
    where user_id = any ($1::uuid[]) and kind = 'reset' and state = 'pending'
    order by 1
    on conflict (course_id) do update
    set version = v.version + 1)"};

void finish_resets(db::transaction& tx, const std::vector<base::uuid>& user_ids)
{
    tx.exec(lock_students, user_ids);
    tx.exec(apply_resets, user_ids);
}

constexpr db::statement redact_reasons{"access.redact_reasons", R"(
    with gone as (
      select user_id
      from accounts.v_users
      where user_id = any($1::uuid[]) and not has_code
    ),
    closed as (
      update grants g
      set revoke_reason = ''
      from gone
      where g.user_id = gone.user_id and g.revoke_reason <> ''
    )
    update requests r
    set reason = '',
        message_to_student = null
    from gone
    where r.user_id = gone.user_id and (r.reason <> '' or r.message_to_student is not null))"};

} // namespace

void add_grant_request(db::transaction& tx, const base::uuid& user_id, const grant_request& r,
    const std::optional<std::string>& message_to_student)
{
    tx.exec(insert_grant_request, r.request_id, r.grant ? "grant" : "revoke", user_id, r.course_id,
        r.lesson_id, r.actor, r.reason, r.at, message_to_student);
    mark_user_dirty(tx, user_id, student_rank::single_change);
    finish_resets(tx, {user_id}); // a later reset may have arrived first
}

void recover_lost_requests(db::transaction& tx)
{
    std::vector<base::uuid> people;
    for (const auto& lost : {insert_lost, undo_lost})
        for (const auto& row : tx.exec(lost))
            people.push_back(db::get<base::uuid>(row, "user_id"));
    if (people.empty())
        return;
    tx.exec(outdate_reset_courses, people);
    mark_users_dirty(tx, people, student_rank::single_change);
    finish_resets(tx, people);
}

void reset_lesson(db::transaction& tx, const base::uuid& user_id, const grant_request& r)
{
    tx.exec(insert_grant_request, r.request_id, "reset", user_id, r.course_id, r.lesson_id, r.actor, r.reason,
        r.at, nullptr);
    tx.exec(outdate_reset_courses, std::vector{user_id});
    mark_user_dirty(tx, user_id, student_rank::single_change);
    finish_resets(tx, {user_id});
}

void undo_grant_request(db::transaction& tx, const base::uuid& user_id, const grant_request& r)
{
    tx.exec(undo_request, r.request_id, r.grant ? "undone_grant" : "undone_revoke", user_id, r.course_id,
        r.lesson_id, r.actor, r.at);
    mark_user_dirty(tx, user_id, student_rank::single_change);
    finish_resets(tx, {user_id});
}

void redact_deleted_accounts(db::transaction& tx, const std::vector<base::uuid>& accounts)
{
    tx.exec(redact_reasons, accounts);
}

} // namespace coursegate::boomstream_grant
