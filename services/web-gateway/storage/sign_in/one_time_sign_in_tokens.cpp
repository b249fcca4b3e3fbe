#include "storage/sign_in/one_time_sign_in_tokens.hpp"

#include "domain/sign_in/telegram_widget.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/sign_in_link_issued.hpp"
#include "coursegate/outbox/outbox.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(sign_in_attempt, (), (session_id, replaces, next, is_late))

namespace {

// Locks the session until the transaction ends, so a concurrent end of the session also deletes the attempt.
constexpr db::statement insert_attempt{"accounts.insert_attempt", R"(
    insert into accounts.sign_in_attempts (cookie_hash, method, session_id, next, expires_at, replaces)
    select $1, $2, $3::uuid, $4, now() + make_interval(mins => $5), $6
    where $3::uuid is null or exists (select from accounts.sessions where session_id = $3 for key share))"};

constexpr db::statement delete_attempt{"accounts.delete_attempt",
    "delete from accounts.sign_in_attempts where cookie_hash = $1 and method = $2"
    " returning session_id, next, replaces, expires_at <= now() as is_late"};

constexpr db::statement insert_sign_in_link{"accounts.insert_sign_in_link", R"(
    insert into accounts.sign_in_links (token_hash, user_id, signed_in_by, expires_at, purge_at, issued_by)
    select $1::bytea, id, $3::text, now() + make_interval(mins => $4), now() + interval '2 days',
      case when $3 = 'staff_link' then $5 end
    from accounts.users where id = $2 and deleted_at is null returning expires_at)"};

constexpr db::statement select_sign_in_link{"accounts.select_sign_in_link",
    "select 1 from accounts.sign_in_links where token_hash = $1 and used_at is null and expires_at > now()"
    " and accounts.may_issue_sign_in(issued_by, user_id)"};

constexpr db::statement mark_sign_in_link_used{"accounts.mark_sign_in_link_used",
    "update accounts.sign_in_links set used_at = now()"
    " where token_hash = $1 and used_at is null and expires_at > now() and accounts.may_issue_sign_in(issued_by, user_id)"
    " returning user_id, signed_in_by, issued_by"};

constexpr db::statement insert_consent{"accounts.insert_consent",
    "insert into accounts.telegram_consents (proof_hash, purge_at)"
    " values ($1, now() + make_interval(hours => $2)) on conflict do nothing"};

constexpr db::statement purge_attempts{"accounts.purge_attempts",
    "delete from accounts.sign_in_attempts where cookie_hash in"
    " (select cookie_hash from accounts.sign_in_attempts where expires_at < now() limit $1)"};

constexpr db::statement delete_old_sign_in_links{"accounts.delete_old_sign_in_links",
    "delete from accounts.sign_in_links where token_hash in"
    " (select token_hash from accounts.sign_in_links where purge_at < now() limit $1)"};

constexpr db::statement purge_old_consents{"accounts.purge_old_consents",
    "delete from accounts.telegram_consents where proof_hash in"
    " (select proof_hash from accounts.telegram_consents where purge_at < now() limit $1)"};

} // namespace

bool save_sign_in_attempt(db::transaction& tx, const sign_in_attempt& attempt)
{
    return tx.exec(insert_attempt, db::bytea_param(attempt.cookie_hash),
                 std::string(name_of(attempt.provider)), attempt.session_id, attempt.next,
                 static_cast<int>(attempt_ttl.count()), attempt.replaces)
               .affected_rows() == 1;
}

std::optional<sign_in_attempt> consume_sign_in_attempt(
    db::transaction& tx, const std::string& cookie_hash, identity_provider provider)
{
    const auto gone = tx.exec(delete_attempt, db::bytea_param(cookie_hash), std::string(name_of(provider)));
    if (gone.empty())
        return std::nullopt;
    auto out = db::read<sign_in_attempt>(gone[0]);
    out.cookie_hash = cookie_hash;
    out.provider = provider;
    return out;
}

std::optional<base::time_point> save_sign_in_link(
    db::transaction& tx, const actor& by, const sign_in_link& link)
{
    const auto inserted = tx.exec(insert_sign_in_link, db::bytea_param(link.token_hash), link.user_id,
        link.signed_in_by, static_cast<int>(link.ttl.count()), by.principal);
    if (inserted.empty())
        return std::nullopt;
    write_audit(tx, by, "sign_in_link.create", audit_user_name(link.user_id), nullptr,
        {{"signs_in_by", base::name_of(link.signed_in_by)}});
    return db::get<base::time_point>(inserted[0], "expires_at");
}

void publish_sign_in_link_issued(db::transaction& tx, const actor& by, const base::uuid& user_id)
{
    events::sign_in_link_issued given;
    given.user_id = user_id;
    outbox::add(tx, service_name, given, cause_of(by));
}

void save_emailed_link(db::transaction& tx, const base::uuid& user_id, const std::string& token_hash)
{
    tx.exec(insert_sign_in_link, db::bytea_param(token_hash), user_id, sign_in_kind::mail_link,
        static_cast<int>(mailed_link_ttl.count()), std::nullopt);
}

bool is_sign_in_link_valid(db::transaction& tx, const std::string& token_hash)
{
    return !tx.exec(select_sign_in_link, db::bytea_param(token_hash)).empty();
}

std::optional<sign_in_link> consume_sign_in_link(db::transaction& tx, const std::string& token_hash)
{
    const auto used = tx.exec(mark_sign_in_link_used, db::bytea_param(token_hash));
    if (used.empty())
        return std::nullopt;
    sign_in_link out;
    out.token_hash = token_hash;
    out.user_id = db::get<base::uuid>(used[0], "user_id");
    out.signed_in_by = db::get<sign_in_kind>(used[0], "signed_in_by");
    out.issued_by = db::get_optional<std::string>(used[0], "issued_by");
    return out;
}

bool consume_telegram_consent(db::transaction& tx, const std::string& proof_hash)
{
    // One extra hour: Telegram's clock may be ahead of ours, and the lifetime starts by Telegram's clock.
    constexpr std::chrono::hours remembered = widget_ttl + std::chrono::hours(1);
    return tx.exec(insert_consent, db::bytea_param(proof_hash), remembered.count()).affected_rows() == 1;
}

int purge_sign_in_attempts(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(purge_attempts, limit).affected_rows());
}

int purge_sign_in_links(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(delete_old_sign_in_links, limit).affected_rows());
}

int purge_telegram_consents(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(purge_old_consents, limit).affected_rows());
}

} // namespace coursegate::web_gateway
