#include "storage/accounts/unclaimed_accounts.hpp"

#include "storage/accounts/email_verification.hpp"
#include "storage/accounts/merges.hpp"
#include "storage/accounts/profile.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_is_unclaimed{"accounts.select_is_unclaimed", R"(
    select from accounts.users u where id = $1 and deleted_at is null and not accounts.has_signed_in(id)
      and not exists (select from accounts.user_roles r where r.user_id = u.id))"};

// Only one Stepik ID can stay, so an account with an active ID goes first.
constexpr db::statement select_by_phone{"accounts.select_by_phone", R"(
    select id from (
      select id, stepik_user_id, created_by from accounts.users u
      where phone = $1 and deleted_at is null and not accounts.has_signed_in(id)
        and not exists (select from accounts.user_roles r where r.user_id = u.id)
      order by row_number() over (partition by created_by order by id), id limit $2) u
    order by stepik_user_id is null, accounts.acts_as_author(created_by), id)"};

// The unclaimed accounts to merge into $1. Skips addresses that another account has verified: their invitations belong
// to that account. A merge reveals the owner to the inviting author, so an address that was verified before this
// transaction claims only the invitations of authors who see the owner anyway.
constexpr db::statement select_invitations{"accounts.select_invitations", R"(
    select u.id from accounts.users u
    where lower(u.email) = any (array(select lower(e) from unnest($2::text[]) as e)) and u.id <> $1
      and u.deleted_at is null and not accounts.has_signed_in(u.id)
      and not exists (select from accounts.user_roles r where r.user_id = u.id)
      and not exists (select from accounts.users o where lower(o.email) = lower(u.email) and o.id <> $1
        and not o.has_duplicate_email and o.email_verified_at is not null)
      and (not exists (select from accounts.users o where o.id = $1 and lower(o.email) = lower(u.email)
          and o.email_verified_at < now())
        or exists (select from accounts.students_in_scope(false, accounts.author_course_scope(u.created_by), u.created_by) s
          where s.id = $1))
    order by u.id limit $3)"};

// A Stepik ID from the author's course would make the owner that author's student, whose access the author may
// restore.
constexpr db::statement clear_unverified_id{"accounts.clear_unverified_id",
    "update accounts.users set stepik_user_id = null, stepik_id_scope_course_ids = null"
    " where id = $1 and stepik_user_id is not null and accounts.has_signed_in($2)"
    " and (accounts.acts_as_author(created_by) or stepik_id_scope_course_ids is not null)"};

} // namespace

bool is_unclaimed_account(db::transaction& tx, const base::uuid& user_id)
{
    lock_user_row(tx, user_id);
    return !tx.exec(select_is_unclaimed, user_id).empty();
}

std::vector<base::uuid> unclaimed_accounts_by_phone(db::transaction& tx, const std::string& phone)
{
    return db::column<base::uuid>(tx.exec(select_by_phone, phone, max_unclaimed_accounts), "id");
}

void claim_invited_accounts(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const std::vector<std::string>& emails)
{
    if (emails.empty())
        return;
    for (const auto& id :
        db::column<base::uuid>(tx.exec(select_invitations, user_id, emails, max_unclaimed_accounts), "id"))
    {
        if (!is_unclaimed_account(tx, id))
            continue; // it has just been claimed
        tx.exec(clear_unverified_id, id, user_id);
        merge_unclaimed_account(tx, by, user_id, id);
    }
}

void merge_unclaimed_account(
    db::transaction& tx, actor by, const base::uuid& target, const base::uuid& source)
{
    by.reason = texts::msg("The invited user signed in.");
    disable_email_sign_in(tx, source);
    merge_accounts(tx, by, target, source, merge_authority::author);
}

} // namespace coursegate::web_gateway
