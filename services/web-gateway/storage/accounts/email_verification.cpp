#include "storage/accounts/email_verification.hpp"

#include "storage/accounts/access_codes.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement insert_verification_link{"accounts.insert_verification_link",
    "insert into accounts.email_links (token_hash, user_id, email, expires_at)"
    " values ($1, $2, $3, now() + make_interval(mins => $4))"};

constexpr db::statement select_verification_link{"accounts.select_verification_link",
    "select email from accounts.email_links where token_hash = $1 and user_id = $2 and expires_at > now()"};

constexpr db::statement consume_verification_link{"accounts.consume_verification_link",
    "delete from accounts.email_links where token_hash = $1 and user_id = $2 and expires_at > now()"
    " returning email"};

constexpr db::statement delete_verification_links{
    "accounts.delete_verification_links", "delete from accounts.email_links where user_id = $1"};

constexpr db::statement delete_old_verification_links{"accounts.delete_old_verification_links",
    "delete from accounts.email_links where token_hash in"
    " (select token_hash from accounts.email_links where expires_at < now() limit $1)"};

// is_vouched_for: an admin wrote the address or gave the account its role, and nobody signs in with the code. The outer
// join returns one row even for an unknown address.
constexpr db::statement select_recipient{"accounts.select_recipient", R"(
    select u.id, u.email_verified_at is not null as is_verified, u.email_sign_in_disabled_at is not null as is_sign_in_disabled,
      (not accounts.acts_as_author(u.created_by) or exists (select from accounts.v_roles r where r.user_id = u.id))
      and not (u.initial_code_hmac is not null and coalesce(u.initial_code_expires_at > now(), true)
        and exists (select from accounts.audit_log a where a.target = 'user/' || u.id and a.action = 'session.start'
          and a.after->>'signed_in_by' = 'code')) as is_vouched_for
    from (select) one left join accounts.users u on lower(u.email) = lower($1) and u.deleted_at is null
      and ($2::uuid is null or u.id = $2)
    order by u.email_verified_at is null, u.has_duplicate_email, u.email_sign_in_disabled_at is not null, u.id limit 1)"};

// Finds an account that keeps the address against a claimant: it has verified the address, has a role, or got the
// address from somebody other than an author and may still sign in with it.
constexpr db::statement select_permanent_holder{"accounts.select_permanent_holder", R"(
    select from accounts.users u where lower(email) = lower($1) and not has_duplicate_email and id is distinct from $2
      and (email_verified_at is not null or exists (select from accounts.v_roles r where r.user_id = u.id)
        or (email_sign_in_disabled_at is null and not accounts.acts_as_author(created_by))))"};

constexpr db::statement update_released{"accounts.update_released",
    "update accounts.users set has_duplicate_email = true"
    " where lower(email) = lower($1) and not has_duplicate_email and id is distinct from $2 and email_verified_at is null"};

// email_verified_at keeps the time of the first verification, so that a later sign-in by email does not accept the
// invitations made since.
constexpr db::statement update_verified{"accounts.update_verified", R"(
    update accounts.users u set email_verified_at = coalesce(email_verified_at, now()), email_sign_in_disabled_at = null,
      email_last_verified_at = now(),
      notify_by_email = notify_by_email or (email_sign_in_disabled_at is not null and accounts.acts_as_author(created_by)),
      has_duplicate_email = has_duplicate_email and exists (select from accounts.users o
        where lower(o.email) = lower(u.email) and not o.has_duplicate_email)
    where id = $1)"};

// Notifications to an address that an author wrote would tell the author what the owner learns and buys elsewhere.
constexpr db::statement update_email_sign_in_disabled{"accounts.update_email_sign_in_disabled", R"(
    update accounts.users set email_verified_at = null, email_sign_in_disabled_at = now(),
      notify_by_email = notify_by_email and not accounts.acts_as_author(created_by)
    where id = $1 and email_sign_in_disabled_at is null and email not like '%.invalid')"};

std::optional<std::string> read_optional_email(const pqxx::result& rows)
{
    return rows.empty() ? std::nullopt : std::optional(db::get<std::string>(rows[0], "email"));
}

} // namespace

void save_email_link(
    db::transaction& tx, const base::uuid& user_id, const std::string& email, const std::string& token_hash)
{
    tx.exec(insert_verification_link, db::bytea_param(token_hash), user_id, email, email_link_ttl.count());
}

std::optional<std::string> find_email_to_verify(
    db::transaction& tx, const base::uuid& user_id, const std::string& token_hash)
{
    return read_optional_email(tx.exec(select_verification_link, db::bytea_param(token_hash), user_id));
}

std::optional<std::string> consume_email_link(
    db::transaction& tx, const base::uuid& user_id, const std::string& token_hash)
{
    auto email =
        read_optional_email(tx.exec(consume_verification_link, db::bytea_param(token_hash), user_id));
    if (email)
        tx.exec(delete_verification_links, user_id);
    return email;
}

email_recipient find_email_recipient(
    db::transaction& tx, const std::string& email, const std::optional<base::uuid>& only_user_id)
{
    const auto row = tx.exec(select_recipient, email, only_user_id)[0];
    email_recipient out;
    out.user_id = db::get_optional<base::uuid>(row, "id");
    out.is_verified = db::get<bool>(row, "is_verified");
    // If the access code alone is not enough, neither is an email to an unverified address.
    const bool needs_more = needs_extra_verification(tx, out.user_id.value_or(base::uuid{}));
    const bool may_use_unverified_address =
        !db::get<bool>(row, "is_sign_in_disabled") && (!needs_more || db::get<bool>(row, "is_vouched_for"));
    out.can_sign_in = out.user_id && (out.is_verified || may_use_unverified_address);
    return out;
}

bool is_email_available(
    db::transaction& tx, const std::string& email, const std::optional<base::uuid>& claimant_id)
{
    return tx.exec(select_permanent_holder, email, claimant_id).empty();
}

bool release_email(
    db::transaction& tx, const std::string& email, const std::optional<base::uuid>& claimant_id)
{
    if (!is_email_available(tx, email, claimant_id))
        return false;
    tx.exec(update_released, email, claimant_id);
    return true;
}

void mark_email_verified(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(update_verified, user_id);
}

bool disable_email_sign_in(db::transaction& tx, const base::uuid& user_id)
{
    return tx.exec(update_email_sign_in_disabled, user_id).affected_rows() > 0;
}

int purge_email_links(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(delete_old_verification_links, limit).affected_rows());
}

} // namespace coursegate::web_gateway
