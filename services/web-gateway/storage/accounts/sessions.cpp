#include "storage/accounts/sessions.hpp"

#include "storage/accounts/authenticated_user_row.hpp"
#include "storage/accounts/passwords.hpp"
#include "storage/accounts/stepik_account_lookup.hpp"
#include "storage/accounts/telegram_links.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/db/rows.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(
    active_session, (), (session_id, signed_in_by, created_at, second_factor_verified_at, last_seen_at, now))
BOOST_DESCRIBE_STRUCT(
    listed_session, (), (session_id, signed_in_by, created_at, last_seen_at, expires_at, user_agent, address))

namespace {

// The account's creator counts as the issuer of its access code.
constexpr db::statement insert_session{"accounts.insert_session", R"(
    insert into accounts.sessions (session_id, token_hash, user_id, signed_in_by, user_agent, address,
        expires_at, second_factor_verified_at, delegated_by)
    values ($1, $2, $3, $4, $5, $6, now() + make_interval(hours => $7), $8,
      (select issuer from (select case when $4 = 'code' then created_by else $9 end as issuer from accounts.users where id = $3) u
       where issuer is not null and accounts.is_only_author(issuer))))"};

constexpr db::statement delete_by_token{
    "accounts.delete_by_token", "delete from accounts.sessions where token_hash = $1 returning session_id"};

// The inner SELECT hides the list from the planner, which would otherwise plan again for each short list.
// LIMIT gives each token the plan of a single look-up, instead of a join over whole tables.
constexpr db::statement select_active_sessions{"accounts.select_active_sessions", R"(
    select t.ordinal, found.* from unnest((select $1::bytea[])) with ordinality as t (token_hash, ordinal), lateral (
      select s.session_id, s.signed_in_by, s.created_at, s.second_factor_verified_at, s.last_seen_at,
        statement_timestamp() as now, u.*
      from accounts.sessions s join accounts.known_people u using (user_id)
      where s.expires_at > statement_timestamp() and s.token_hash = t.token_hash
        and (s.delegated_by is null or accounts.may_issue_sign_in(s.delegated_by, s.user_id)) limit 1) found)"};

constexpr db::statement select_tokens_of_links{"accounts.select_tokens_of_links", R"(
    select l.ordinal, found.token_hash from unnest((select $1::bytea[])) with ordinality as l (id_hash, ordinal), lateral (
      select s.token_hash from accounts.play_links p join accounts.sessions s using (session_id)
      where p.id_hash = l.id_hash limit 1) found)"};

constexpr db::statement update_seen{"accounts.update_seen", R"(
    update accounts.sessions set last_seen_at = now(), expires_at = least(now() +
      case signed_in_by when 'mini_app' then make_interval(hours => $4) else make_interval(hours => $2) end,
      created_at + make_interval(hours => $5))
    where session_id = $1 and expires_at > now() and last_seen_at <= now() - make_interval(hours => $3))"};

// Sets only values that nobody has chosen.
constexpr db::statement init_user_settings{"accounts.init_user_settings", R"(
    update accounts.users set locale = case when is_locale_known or $2 = '' then locale else $2 end,
      is_locale_known = is_locale_known or $2 <> '',
      time_zone = case when is_time_zone_known or $3 = '' then time_zone else $3 end,
      is_time_zone_known = is_time_zone_known or $3 <> ''
    where id = $1 and (not is_locale_known and $2 <> '' or not is_time_zone_known and $3 <> ''))"};

constexpr db::statement init_time_zone{"accounts.init_time_zone", R"(
    update accounts.users set time_zone = $2, is_time_zone_known = true
    where id = (select user_id from accounts.sessions where session_id = $1) and not is_time_zone_known)"};

constexpr db::statement select_own_sessions{"accounts.select_own_sessions", R"(
    select * from accounts.sessions where user_id = $1 and expires_at > now()
    order by last_seen_at desc, session_id desc)"};

constexpr db::statement select_own_sessions_page{"accounts.select_own_sessions_page", R"(
    select * from accounts.sessions where user_id = $1 and expires_at > now()
      and ($2::uuid is null or session_id < $2) order by session_id desc limit $3)"};

constexpr db::statement delete_own_session{"accounts.delete_own_session",
    "delete from accounts.sessions where session_id = $1 and user_id = $2 returning signed_in_by"};

constexpr db::statement delete_user_sessions{
    "accounts.delete_user_sessions", "delete from accounts.sessions where user_id = $1"};

constexpr db::statement delete_by_method{"accounts.delete_by_method",
    "delete from accounts.sessions where user_id = $1 and ($3::uuid is null or session_id <> $3)"
    " and (signed_in_by = $2 or ($2 = 'telegram' and signed_in_by in ('mini_app', 'bot_link')))"};

constexpr db::statement delete_sign_in_links{
    "accounts.delete_sign_in_links", "delete from accounts.sign_in_links where user_id = $1"};

constexpr db::statement update_links_revoked{"accounts.update_links_revoked", R"(
    with transfers as (delete from catalog.transfers where author_id = $1),
      invitations as (delete from accounts.team_invitations where invited_by = $1 and not is_approved_by_owner)
    update accounts.users set links_revoked_at = clock_timestamp() where id = $1)"};

constexpr db::statement purge_expired{"accounts.purge_expired",
    "delete from accounts.sessions where session_id in"
    " (select session_id from accounts.sessions where expires_at < now() limit $1)"};

constexpr int max_sessions = 200; // of one person

constexpr db::statement purge_surplus{"accounts.purge_surplus", R"(
    delete from accounts.sessions where session_id in (
      select old.session_id from (select user_id from accounts.sessions group by user_id having count(*) > $2::int) many,
        lateral (select session_id from accounts.sessions s where s.user_id = many.user_id
          order by last_seen_at desc, session_id offset $2::int) old
      limit $1))"};

active_session read_active_session(const pqxx::row& row)
{
    auto out = db::read<active_session>(row);
    static_cast<authenticated_user&>(out) = read_authenticated_user(row);
    return out;
}

} // namespace

void start_session(db::transaction& tx, const actor& by, const new_session& session)
{
    nlohmann::json after{{"session_id", base::to_string(session.session_id)},
        {"signed_in_by", base::name_of(session.signed_in_by)}};
    if (session.replaces) {
        const auto gone = tx.exec(delete_by_token, db::bytea_param(*session.replaces));
        if (!gone.empty())
            after["replaces"] = base::to_string(db::get<base::uuid>(gone[0], "session_id"));
    }
    tx.exec(insert_session, session.session_id, db::bytea_param(session.token_hash), session.user_id,
        session.signed_in_by, session.user_agent, session.address, session.ttl.count(),
        session.second_factor_verified_at, session.issued_by);
    write_audit(tx, by, "session.start", audit_user_name(session.user_id), nullptr, after);
    if (!session.language.empty() || !session.time_zone.empty())
        tx.exec(init_user_settings, session.user_id, session.language, session.time_zone);
    if (session.stepik_proof)
        link_verified_stepik(tx, by, session.user_id, session.session_id, *session.stepik_proof);
}

std::optional<active_session> find_session(db::transaction& tx, const std::string& token_hash)
{
    return find_sessions(tx, {token_hash}).front();
}

std::vector<std::optional<active_session>> find_sessions(
    db::transaction& tx, const std::vector<std::string>& token_hashes)
{
    std::vector<std::optional<active_session>> out(token_hashes.size());
    for (const auto& row : tx.exec(select_active_sessions, db::bytea_array_param(token_hashes)))
        out.at(static_cast<std::size_t>(db::get<int>(row, "ordinal") - 1)) = read_active_session(row);
    return out;
}

std::vector<std::optional<active_session>> find_sessions_of_play_links(
    db::transaction& tx, const std::vector<std::string>& link_hashes)
{
    std::vector<std::string> token_hashes(link_hashes.size());
    for (const auto& row : tx.exec(select_tokens_of_links, db::bytea_array_param(link_hashes)))
        token_hashes.at(static_cast<std::size_t>(db::get<int>(row, "ordinal") - 1)) =
            db::get_bytes(row, "token_hash");
    return find_sessions(tx, token_hashes);
}

void set_time_zone_if_missing(db::transaction& tx, const base::uuid& session_id, const std::string& time_zone)
{
    if (!time_zone.empty())
        tx.exec(init_time_zone, session_id, time_zone);
}

void touch_session(db::transaction& tx, const base::uuid& session_id)
{
    tx.exec(update_seen, session_id, session_ttl.count(), session_touch_interval.count(),
        app_session_ttl.count(), max_session_lifetime.count());
}

std::vector<listed_session> list_sessions(db::transaction& tx, const base::uuid& user_id)
{
    return db::read_all<listed_session>(tx.exec(select_own_sessions, user_id));
}

std::vector<listed_session> list_sessions(
    db::transaction& tx, const base::uuid& user_id, const std::optional<base::uuid>& before, int limit)
{
    return db::read_all<listed_session>(tx.exec(select_own_sessions_page, user_id, before, limit));
}

bool end_session(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const base::uuid& session_id)
{
    const auto gone = tx.exec(delete_own_session, session_id, user_id);
    if (gone.empty())
        return false;
    write_audit(tx, by, "session.end", audit_user_name(user_id),
        {{"session_id", base::to_string(session_id)},
            {"signed_in_by", db::get<std::string>(gone[0], "signed_in_by")}},
        nullptr);
    return true;
}

void revoke_secret_links(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(update_links_revoked, user_id);
}

int end_all_sessions(db::transaction& tx, const actor& by, const base::uuid& user_id)
{
    // Somebody who is being signed out may have made the links. Delete the links first, so that a session
    // that a link starts at this moment is ended, too.
    revoke_secret_links(tx, user_id);
    tx.exec(delete_sign_in_links, user_id);
    delete_telegram_links(tx, user_id);
    delete_password_links(tx, user_id);
    const auto gone = static_cast<int>(tx.exec(delete_user_sessions, user_id).affected_rows());
    if (gone > 0)
        write_audit(tx, by, "session.end_all", audit_user_name(user_id), {{"sessions", gone}}, nullptr);
    return gone;
}

int end_sessions_by_provider(db::transaction& tx, const base::uuid& user_id, identity_provider provider,
    const std::optional<base::uuid>& kept_session_id)
{
    if (provider == identity_provider::telegram)
        tx.exec(delete_sign_in_links, user_id);
    return static_cast<int>(
        tx.exec(delete_by_method, user_id, std::string(name_of(provider)), kept_session_id).affected_rows());
}

int purge_sessions(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(purge_expired, limit).affected_rows());
}

int purge_surplus_sessions(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(purge_surplus, limit, max_sessions).affected_rows());
}

} // namespace coursegate::web_gateway
