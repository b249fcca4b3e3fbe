#include "storage/accounts/passwords.hpp"

#include "storage/accounts/access_codes.hpp"
#include "storage/accounts/security_alerts.hpp"
#include "storage/accounts/sessions.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_hash{
    "accounts.select_hash", "select hash from accounts.password_hashes where user_id = $1"};

// Newest first: a password that somebody has just set on a duplicate opens that duplicate, and so cannot be used to
// guess an older account's password.
constexpr db::statement select_hashes{"accounts.select_hashes", R"(
    select user_id, hash from (select p.* from accounts.password_hashes p join accounts.users u on u.id = p.user_id
      where lower(u.email) = lower($1) order by u.has_duplicate_email, p.set_at limit $2) p order by set_at desc)"};

constexpr db::statement lock_hash{"accounts.lock_hash",
    "select 1 from accounts.password_hashes where user_id = $1 and hash = $2 for share"};

constexpr db::statement update_hash{
    "accounts.update_hash", "update accounts.password_hashes set hash = $3 where user_id = $1 and hash = $2"};

constexpr db::statement insert_reset_link{"accounts.insert_reset_link",
    "insert into accounts.password_links (token_hash, user_id, expires_at)"
    " select $1, id, now() + make_interval(mins => $3) from accounts.users where id = $2"};

constexpr db::statement select_reset_link{"accounts.select_reset_link",
    "select user_id from accounts.password_links where token_hash = $1 and expires_at > now()"};

constexpr db::statement consume_reset_link{"accounts.consume_reset_link",
    "delete from accounts.password_links where token_hash = $1 and expires_at > now() returning user_id"};

constexpr db::statement delete_reset_links{"accounts.delete_reset_links", R"(with mailed as (
    delete from accounts.sign_in_links where user_id = $1 and signed_in_by = 'mail_link'),
    email_codes as (delete from accounts.email_sign_ins where used_at is null
      and lower(email) = (select lower(email) from accounts.users where id = $1 and email_verified_at is not null))
    delete from accounts.password_links where user_id = $1)"};

// xmax is not 0 if the row was updated rather than inserted.
constexpr db::statement upsert_hash{"accounts.upsert_hash",
    "insert into accounts.password_hashes (user_id, hash) values ($1, $2)"
    " on conflict (user_id) do update set hash = $2, set_at = now() returning xmax <> 0 as had_password"};

constexpr db::statement lock_password_owner{
    "accounts.lock_password_owner", "select 1 from accounts.users where id = $1 for update"};

constexpr db::statement delete_hash{
    "accounts.delete_hash", "delete from accounts.password_hashes where user_id = $1 returning user_id"};

constexpr db::statement end_password_sessions{"accounts.end_password_sessions",
    "delete from accounts.sessions where user_id = $1 and signed_in_by = 'password'"};

constexpr db::statement delete_old_reset_links{"accounts.delete_old_reset_links",
    "delete from accounts.password_links where token_hash in"
    " (select token_hash from accounts.password_links where expires_at < now() limit $1)"};

std::optional<base::uuid> read_optional_user_id(const pqxx::result& rows)
{
    return rows.empty() ? std::nullopt : std::optional(db::get<base::uuid>(rows[0], "user_id"));
}

} // namespace

std::optional<std::string> password_hash_of(db::transaction& tx, const base::uuid& user_id)
{
    const auto rows = tx.exec(select_hash, user_id);
    return rows.empty() ? std::nullopt : std::optional(db::get<std::string>(rows[0], "hash"));
}

std::vector<stored_password> find_passwords_by_email(db::transaction& tx, const std::string& email)
{
    std::vector<stored_password> out;
    for (const auto& r : tx.exec(select_hashes, email, static_cast<int>(max_passwords_per_email)))
        out.push_back({db::get<base::uuid>(r, "user_id"), db::get<std::string>(r, "hash")});
    return out;
}

bool lock_password_if_current(db::transaction& tx, const base::uuid& user_id, const std::string& hash)
{
    return !tx.exec(lock_hash, user_id, hash).empty();
}

void update_password_hash(
    db::transaction& tx, const base::uuid& user_id, const std::string& before, const std::string& after)
{
    tx.exec(update_hash, user_id, before, after);
}

void save_password_link(db::transaction& tx, const base::uuid& user_id, const std::string& token_hash)
{
    tx.exec(insert_reset_link, db::bytea_param(token_hash), user_id, password_link_ttl.count());
}

std::optional<base::uuid> find_password_link_owner(db::transaction& tx, const std::string& token_hash)
{
    return read_optional_user_id(tx.exec(select_reset_link, db::bytea_param(token_hash)));
}

std::optional<base::uuid> consume_password_link(db::transaction& tx, const std::string& token_hash)
{
    const auto user_id = read_optional_user_id(tx.exec(consume_reset_link, db::bytea_param(token_hash)));
    if (user_id)
        tx.exec(delete_reset_links, *user_id);
    return user_id;
}

void delete_password_links(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_reset_links, user_id);
}

void set_password(db::transaction& tx, const actor& by, const base::uuid& user_id, const std::string& hash)
{
    const bool changes = password_hash_of(tx, user_id).has_value();
    queue_security_alert(tx, user_id, changes ? security_change::changed : security_change::added,
        changes ? texts::msg("Password changed") : texts::msg("Password set"));
    const bool had_password = db::get<bool>(tx.exec(upsert_hash, user_id, hash)[0], "had_password");
    write_audit(tx, by, had_password ? "password.change" : "password.set", audit_user_name(user_id), nullptr,
        nullptr);
    revoke_access_code(tx, user_id);
    end_all_sessions(tx, by, user_id);
}

remove_password_result remove_password(db::transaction& tx, const actor& by, const base::uuid& user_id,
    const std::function<bool()>& has_other_method)
{
    // Lock the user: if two methods are removed at once, the second removal must see that its method is the
    // last.
    tx.exec(lock_password_owner, user_id);
    if (!password_hash_of(tx, user_id))
        return remove_password_result::not_set;
    if (!has_other_method())
        return remove_password_result::last_method;
    queue_security_alert(tx, user_id, security_change::changed, texts::msg("Password removed"));
    tx.exec(delete_hash, user_id);
    tx.exec(delete_reset_links, user_id);
    const auto ended = static_cast<int>(tx.exec(end_password_sessions, user_id).affected_rows());
    write_audit(tx, by, "password.remove", audit_user_name(user_id), nullptr, {{"sessions_ended", ended}});
    return remove_password_result::removed;
}

void force_remove_password(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_hash, user_id);
}

int purge_password_links(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(delete_old_reset_links, limit).affected_rows());
}

} // namespace coursegate::web_gateway
