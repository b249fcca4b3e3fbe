#include "storage/accounts/inherited_restrictions.hpp"

#include "storage/audit_log.hpp"
#include "storage/work_requests.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/entitlement_changed.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::web_gateway {
namespace {

// Copies expiries (no lesson) and closures (lesson 0). Locked lessons need no copy: their requests stay, and may still
// be undone.
constexpr db::statement insert_retained_restrictions{"accounts.insert_retained_restrictions", R"(
    insert into accounts.retained_restrictions (user_id, course_id, lesson_id, access_until)
    select $1::uuid, * from accounts.restrictions_of($1) where coalesce(lesson_id, 0) = 0)"};

constexpr db::statement insert_unverified_id{"accounts.insert_unverified_id", R"(
    insert into accounts.former_identities (user_id, identity_hmac, restriction_course_ids)
    select id, accounts.unverified_id_hmac(stepik_user_id), coalesce(stepik_id_scope_course_ids, array(select course_id from catalog.courses))
    from accounts.users where id = $1 and stepik_user_id is not null and stepik_verified_at is null
      and exists (select from accounts.restrictions_of($1))
    on conflict (user_id, identity_hmac) do update set released_at = now(), inherited_by = null, restriction_course_ids = excluded.restriction_course_ids)"};

// Makes $1 the heir of the accounts that had one of its identities before, and returns them. An account is superseded
// when its previous heir has given up the same identity since. The heir then passes on what is left of the account's
// expiries and closures. The heir of an unverified Stepik ID gives it up under another HMAC. An unverified address
// inherits nothing, because it would reveal another person's restrictions to the user who typed it.
constexpr db::statement claim_former_accounts{"accounts.claim_former_accounts", R"(
    with claimed as (update accounts.former_identities f set inherited_by = $1 from accounts.former_identities before
      where (before.user_id, before.identity_hmac) = (f.user_id, f.identity_hmac)
        and f.user_id <> $1 and f.inherited_by is distinct from $1 and f.identity_hmac = any (array(
          select h from accounts.users u, accounts.identity_hmacs(case when u.email_verified_at is null
            then jsonb_populate_record(u, '{"mailbox_id": null}') else u end) h where u.id = $1
          union all select accounts.unverified_id_hmac(stepik_user_id) from accounts.users where id = $1 and stepik_id_scope_course_ids is null))
      returning before.*)
    select user_id, exists (select from claimed heir
      where heir.user_id = f.inherited_by and heir.released_at > f.released_at and heir.restriction_course_ids is null
        and (heir.identity_hmac = f.identity_hmac or f.restriction_course_ids is not null)) as is_superseded
    from claimed f)"};

// $2: the former accounts; $3: those that are not superseded. Returns the lessons to lock, and the lesson 0 for
// each course that it has closed. Each account passes on its locks until staff lift them in another one.
constexpr db::statement copy_restrictions{"accounts.copy_restrictions", R"(
    with inherited as (select r.* from accounts.former_identities f, accounts.restrictions_of(f.user_id) r
      where f.user_id = any ($2::uuid[]) and f.inherited_by = $1::uuid and (f.restriction_course_ids is null or r.course_id = any (f.restriction_course_ids))
        and r.course_id in (select course_id from catalog.courses)
        and case when r.lesson_id <> 0 then not exists (select from accounts.v_manual_requests q
          where q.user_id = any ($2::uuid[] || $1::uuid) and q.user_id <> f.user_id and (q.course_id, q.lesson_id) = (r.course_id, r.lesson_id)
            and q.kind in ('grant', 'reset') and q.undone_at is null and q.requested_at > f.released_at)
        else f.user_id = any ($3::uuid[]) end),
    expiries as (insert into accounts.student_expiries (user_id, course_id, access_until)
      select $1::uuid, course_id, max(access_until) from inherited where lesson_id is null group by course_id
      on conflict do nothing),
    closures as (insert into accounts.course_closures (user_id, course_id)
      select $1::uuid, course_id from inherited where lesson_id = 0 on conflict do nothing returning course_id)
    select course_id, 0 as lesson_id from closures
    union select course_id, lesson_id from inherited where lesson_id <> 0
    except select course_id, lesson_id from accounts.manual_decisions where user_id = $1)"};

constexpr db::statement delete_former_identities{"accounts.delete_former_identities", R"(
    delete from accounts.former_identities where ctid = any (array(
      select ctid from accounts.former_identities where released_at < now() - interval '1 year' limit $1)))"};

constexpr db::statement delete_retained_restrictions{"accounts.delete_retained_restrictions", R"(
    delete from accounts.retained_restrictions where ctid = any (array(
      select ctid from accounts.retained_restrictions where erased_at < now() - interval '1 year' limit $1)))"};

} // namespace

void retain_restrictions(db::transaction& tx, const base::uuid& user_id)
{
    remember_unverified_stepik_id(tx, user_id);
    tx.exec(insert_retained_restrictions, user_id);
}

void remember_unverified_stepik_id(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(insert_unverified_id, user_id);
}

void inherit_restrictions(db::transaction& tx, const base::uuid& user_id)
{
    std::vector<base::uuid> former, latest;
    for (const auto& r : tx.exec(claim_former_accounts, user_id)) {
        former.push_back(db::get<base::uuid>(r, "user_id"));
        if (!db::get<bool>(r, "is_superseded"))
            latest.push_back(former.back());
    }
    if (former.empty())
        return;
    actor by;
    by.principal = "web-gateway";
    by.reason = texts::msg("Staff locked this lesson in an earlier account of the student.");
    for (const auto& r : tx.exec(copy_restrictions, user_id, former, latest)) {
        const auto course_id = db::get<std::int64_t>(r, "course_id");
        if (const auto lesson_id = db::get<std::int64_t>(r, "lesson_id"); lesson_id != 0)
            request_revoke(tx, by, user_id, course_id, lesson_id);
        else { // the account may have videos already
            events::entitlement_changed changed;
            changed.user_id = user_id;
            changed.course_id = course_id;
            outbox::add(tx, service_name, changed, site::cause_of(by));
        }
    }
}

int purge_former_identities(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(delete_former_identities, limit).affected_rows());
}

int purge_retained_restrictions(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(delete_retained_restrictions, limit).affected_rows());
}

} // namespace coursegate::web_gateway
