#include "storage/grant_requests.hpp"

#include "coursegate/db/transaction.hpp"
#include "storage/dirty_students.hpp"

namespace coursegate::boomstream_grant {

namespace {

constexpr db::statement insert_grant_request{"access.insert_order",
    "insert into requests (request_id, kind, user_id, course_id, lesson_id, actor, reason, requested_at,"
    " message_to_student) values ($1, $2, $3, $4, $5, $6, $7, $8, $9) on conflict do nothing"};

// The request may arrive after its undo; it then finds this row and changes nothing.
constexpr db::statement undo_request{"access.undo_request", R"(
    insert into requests as r (request_id, kind, user_id, course_id, lesson_id, actor, reason, requested_at)
    values ($1, $2, $3, $4, $5, $6, '', $7) on conflict (request_id) do update
      set kind = excluded.kind, state = 'pending', at = now() where r.kind <> excluded.kind)"};

constexpr db::statement insert_lost{"access.insert_lost_requests", R"(
    insert into requests (request_id, kind, user_id, course_id, lesson_id, actor, reason, requested_at, message_to_student)
    select request_id, kind, user_id, course_id, lesson_id, actor, reason, requested_at, message_to_student
    from accounts.v_manual_requests h
    where requested_at between now() - interval '1 day' and now() - interval '1 minute'
      and not exists (select from requests r where r.request_id = h.request_id)
    on conflict do nothing returning user_id)"};

constexpr db::statement undo_lost{"access.undo_lost_requests", R"(
    update requests r set kind = 'undone_' || r.kind, state = 'pending', at = now() from accounts.v_requests h
    where r.requested_at > now() - interval '1 day' and r.kind in ('grant', 'revoke') and h.request_id = r.request_id
      and h.undone_at < now() - interval '1 minute'
    returning r.user_id)"};

constexpr db::statement redact_reasons{"access.redact_reasons", R"(
    with gone as (select user_id from accounts.v_users where user_id = any($1::uuid[]) and not has_code),
      closed as (update grants g set revoke_reason = '' from gone
        where g.user_id = gone.user_id and g.revoke_reason <> '')
    update requests r set reason = '', message_to_student = null from gone
    where r.user_id = gone.user_id and (r.reason <> '' or r.message_to_student is not null))"};

} // namespace

void add_grant_request(db::transaction& tx, const base::uuid& user_id, const grant_request& r,
    const std::optional<std::string>& message_to_student)
{
    tx.exec(insert_grant_request, r.request_id, r.grant ? "grant" : "revoke", user_id, r.course_id,
        r.lesson_id, r.actor, r.reason, r.at, message_to_student);
    mark_user_dirty(tx, user_id, call_priority::fresh);
}

void recover_lost_requests(db::transaction& tx)
{
    std::vector<base::uuid> people;
    for (const auto& lost : {insert_lost, undo_lost})
        for (const auto& row : tx.exec(lost))
            people.push_back(db::get<base::uuid>(row, "user_id"));
    if (!people.empty())
        mark_users_dirty(tx, people, call_priority::fresh);
}

void undo_grant_request(db::transaction& tx, const base::uuid& user_id, const grant_request& r)
{
    tx.exec(undo_request, r.request_id, r.grant ? "undone_grant" : "undone_revoke", user_id, r.course_id,
        r.lesson_id, r.actor, r.at);
    mark_user_dirty(tx, user_id, call_priority::fresh);
}

void redact_deleted_accounts(db::transaction& tx, const std::vector<base::uuid>& accounts)
{
    tx.exec(redact_reasons, accounts);
}

} // namespace coursegate::boomstream_grant
