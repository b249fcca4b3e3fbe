#include "storage/accounts/telegram_links.hpp"

#include "storage/audit_log.hpp"
#include "storage/student_scope.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(
    opened_invitation, (), (user_id, issued_by, telegram_id, session_id, allows_merge, lesson_id))

namespace {

constexpr db::statement delete_invitations{
    "accounts.delete_invitations", "delete from accounts.telegram_links where user_id = $1"};

constexpr db::statement insert_invitation{"accounts.insert_invitation",
    "insert into accounts.telegram_links (token_hash, user_id, is_for_first_sign_in, expires_at, issued_by)"
    " values ($1, $2, $3, now() + make_interval(mins => $4), $5)"};

constexpr db::statement select_invitation{"accounts.select_invitation", R"(
    select l.* from accounts.telegram_links l join accounts.users u on u.id = l.user_id
    where l.token_hash = $1 and l.expires_at > now() and u.deleted_at is null
      and not (l.is_for_first_sign_in and accounts.has_signed_in(u.id)) and accounts.may_issue_sign_in(l.issued_by, u.id)
    for update of l)"};

constexpr db::statement insert_return_link{"accounts.insert_return_link", R"(
    with replaced as (delete from accounts.telegram_links where session_id = $4 and token_hash <> $1)
    insert into accounts.telegram_links (token_hash, user_id, telegram_id, session_id, allows_merge, lesson_id, expires_at)
    values ($1, $2, $3, $4, $5, $6, $7) on conflict (token_hash) do update set lesson_id = excluded.lesson_id, expires_at = excluded.expires_at)"};

constexpr db::statement select_return_link{"accounts.select_return_link",
    "select from accounts.telegram_links where telegram_id = $1 and expires_at > now() limit 1"};

constexpr db::statement upsert_code{"accounts.upsert_code", R"(
    insert into accounts.telegram_codes (telegram_id, user_id, email, code_hmac, expires_at)
    values ($1, $2, $5, $3, now() + make_interval(mins => $4)) on conflict (telegram_id) do update set
      user_id = excluded.user_id, email = excluded.email,
      code_hmac = excluded.code_hmac, expires_at = excluded.expires_at, attempt_count = 0
    returning expires_at)"};

constexpr db::statement count_attempt{"accounts.count_attempt", R"(
    update accounts.telegram_codes set attempt_count = attempt_count + 1
    where telegram_id = $1 and expires_at > now() and attempt_count < $3
    returning case when code_hmac = $2 then email end as email)"};

constexpr db::statement delete_code{
    "accounts.delete_code", "delete from accounts.telegram_codes where telegram_id = $1"};

constexpr db::statement delete_link_codes{
    "accounts.delete_link_codes", "delete from accounts.telegram_codes where user_id = $1"};

constexpr db::statement select_any_phone{"accounts.select_any_phone",
    "select exists (select 1 from accounts.users where phone is not null) as has_any_phone"};

constexpr db::statement delete_old_telegram_links{"accounts.delete_old_telegram_links",
    "delete from accounts.telegram_links where token_hash in"
    " (select token_hash from accounts.telegram_links where expires_at < now() limit $1)"};

constexpr db::statement purge_codes{"accounts.purge_codes",
    "delete from accounts.telegram_codes where telegram_id in"
    " (select telegram_id from accounts.telegram_codes where expires_at < now() limit $1)"};

constexpr db::statement update_chat_language{"accounts.update_chat_language",
    "update accounts.users set locale = $2, is_locale_known = true where id = $1 and not is_locale_chosen"};

} // namespace

void adopt_chat_language(db::transaction& tx, const base::uuid& user_id, const telegram_account& telegram)
{
    if (telegram.language)
        tx.exec(update_chat_language, user_id, *telegram.language);
}

void invite_to_telegram(db::transaction& tx, const actor& by, const telegram_invitation& invitation)
{
    tx.exec(delete_invitations, invitation.user_id);
    tx.exec(insert_invitation, db::bytea_param(invitation.token_hash), invitation.user_id,
        invitation.first_sign_in_only, invitation.ttl.count(), invitation.issued_by);
    write_audit(tx, by, "telegram_link.create", audit_user_name(invitation.user_id), nullptr,
        {{"minutes", invitation.ttl.count()}});
}

std::optional<opened_invitation> find_telegram_invitation(db::transaction& tx, const std::string& token_hash)
{
    return db::read_first<opened_invitation>(tx.exec(select_invitation, db::bytea_param(token_hash)));
}

std::optional<opened_invitation> consume_telegram_invitation(
    db::transaction& tx, const std::string& token_hash)
{
    auto out = find_telegram_invitation(tx, token_hash);
    if (out)
        tx.exec(delete_invitations, out->user_id);
    return out;
}

void save_return_link(db::transaction& tx, const std::string& token_hash, const opened_invitation& link,
    base::time_point expires_at)
{
    tx.exec(insert_return_link, db::bytea_param(token_hash), link.user_id, link.telegram_id, link.session_id,
        link.allows_merge, link.lesson_id, expires_at);
}

bool has_return_link(db::transaction& tx, std::int64_t telegram_id)
{
    return !tx.exec(select_return_link, telegram_id).empty();
}

base::time_point save_telegram_code(db::transaction& tx, std::int64_t telegram_id,
    const std::optional<base::uuid>& user_id, const std::string& email, const std::string& code_hmac)
{
    const auto rows = tx.exec(
        upsert_code, telegram_id, user_id, db::bytea_param(code_hmac), telegram_code_ttl.count(), email);
    return db::get<base::time_point>(rows[0], "expires_at");
}

telegram_code_result verify_telegram_code(
    db::transaction& tx, std::int64_t telegram_id, const std::string& code_hmac)
{
    telegram_code_result out;
    const auto rows =
        tx.exec(count_attempt, telegram_id, db::bytea_param(code_hmac), max_telegram_code_attempts);
    out.is_pending = !rows.empty();
    if (out.is_pending)
        out.email = db::get_optional<std::string>(rows[0], "email");
    if (out.email)
        tx.exec(delete_code, telegram_id);
    return out;
}

bool any_user_has_phone(db::transaction& tx)
{
    return db::get<bool>(tx.exec(select_any_phone)[0], "has_any_phone");
}

void delete_telegram_codes(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_link_codes, user_id);
}

void delete_telegram_links(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_invitations, user_id);
    delete_telegram_codes(tx, user_id);
}

int purge_telegram_links(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(delete_old_telegram_links, limit).affected_rows());
}

int purge_telegram_codes(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(purge_codes, limit).affected_rows());
}

} // namespace coursegate::web_gateway
