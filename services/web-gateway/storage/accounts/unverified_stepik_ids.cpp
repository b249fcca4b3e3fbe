#include "storage/accounts/unverified_stepik_ids.hpp"

#include "storage/accounts/identities.hpp"
#include "storage/accounts/profile.hpp"
#include "storage/accounts/unclaimed_accounts.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/db/transaction.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

// For an author it looks only at the author's own accounts and courses, until such a course lists the ID.
constexpr db::statement select_stepik_id_statuses{"accounts.select_stepik_id_statuses", R"(
    with writer as materialized (select accounts.is_only_author($1) as is_author, accounts.author_course_scope($1) as courses)
    select n.id, case when not w.is_author then
          exists (select from accounts.users u where u.stepik_user_id = n.id and u.id is distinct from $3)
        else exists (select from accounts.users u where (u.stepik_user_id = n.id or u.pending_stepik_user_id = n.id)
            and u.created_by = $1 and accounts.creator_has_access(u) and u.id is distinct from $3)
          or (l.courses <> '{}' and exists (select from accounts.users u where u.stepik_user_id = n.id
            and u.id is distinct from $3 and (u.stepik_id_scope_course_ids is null or u.stepik_id_scope_course_ids && l.courses))) end as is_duplicate,
      w.is_author and (l.courses = '{}'
        or exists (select from accounts.users u where u.stepik_user_id = n.id and u.id is distinct from $3)) as is_pending
    from writer w cross join unnest($2::bigint[]) as n (id)
    cross join lateral (select array(select e.course_id from learning.v_enrollments e
      where e.stepik_user_id = n.id and e.course_id = any (w.courses)) as courses) l)"};

// If several authors entered the ID, the oldest entry wins.
constexpr db::statement activate_due_stepik_ids{"accounts.activate_due_stepik_ids", R"(
    update accounts.users u set stepik_user_id = u.pending_stepik_user_id, pending_stepik_user_id = null,
      stepik_id_scope_course_ids = accounts.author_course_scope(u.created_by), updated_at = now()
    from (select distinct on (w.pending_stepik_user_id) w.id, w.pending_stepik_user_id from accounts.users w
      join learning.v_enrollments e on e.stepik_user_id = w.pending_stepik_user_id
      join accounts.user_roles r on r.course_id = e.course_id and 'user/' || r.user_id = w.created_by
      where w.pending_stepik_user_id is not null and ($1::bigint[] is null or w.pending_stepik_user_id = any ($1))
        and not exists (select from accounts.users o where o.stepik_user_id = w.pending_stepik_user_id)
      order by w.pending_stepik_user_id, w.id) due
    where u.id = due.id and u.pending_stepik_user_id = due.pending_stepik_user_id and u.stepik_user_id is null
    returning u.id, u.stepik_user_id)",
    db::plan_each_call}; // planned for a few IDs, or for all

constexpr db::statement select_invited{"accounts.select_invited", R"(
    select distinct o.id, o.email from accounts.users w
    join accounts.users o on lower(o.email) = lower(w.email) and not o.has_duplicate_email and o.email_verified_at is not null
    where w.has_duplicate_email and w.deleted_at is null and accounts.acts_as_author(w.created_by) and not accounts.has_signed_in(w.id)
      and not exists (select from accounts.user_roles r where r.user_id = w.id)
      and exists (select from accounts.students_in_scope(false, accounts.author_course_scope(w.created_by), w.created_by) s
        where s.id = o.id)
    order by o.id limit 100)"};

// The invitations of people who have come into their author's course.
void claim_due_invitations(db::transaction& tx, const actor& by)
{
    for (const auto& row : tx.exec(select_invited)) {
        const auto id = db::get<base::uuid>(row, "id");
        lock_user_row(tx, id);
        claim_invited_accounts(tx, by, id, {db::get<std::string>(row, "email")});
    }
}

} // namespace

std::map<std::int64_t, stepik_id_status> classify_stepik_ids(db::transaction& tx, const std::string& writer,
    const std::vector<std::int64_t>& stepik_user_ids, const std::optional<base::uuid>& own_user_id)
{
    std::map<std::int64_t, stepik_id_status> out;
    for (const auto& r : tx.exec(select_stepik_id_statuses, writer, stepik_user_ids, own_user_id))
        out[db::get<std::int64_t>(r, "id")] = db::get<bool>(r, "is_duplicate") ? stepik_id_status::duplicate
                                              : db::get<bool>(r, "is_pending") ? stepik_id_status::pending
                                                                               : stepik_id_status::active;
    return out;
}

void activate_pending_stepik_ids(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& stepik_user_ids)
{
    actor by;
    by.principal = "stepik-sync";
    for (const auto& r : tx.exec(activate_due_stepik_ids, stepik_user_ids)) {
        const auto id = db::get<base::uuid>(r, "id");
        const auto stepik_user_id = db::get<std::int64_t>(r, "stepik_user_id");
        write_audit(
            tx, by, "user.change", audit_user_name(id), nullptr, {{"stepik_user_id", stepik_user_id}});
        publish_account_linked(tx, by, id, stepik_user_id);
    }
    if (!stepik_user_ids) // the run of the one-minute timer
        claim_due_invitations(tx, by);
}

} // namespace coursegate::web_gateway
