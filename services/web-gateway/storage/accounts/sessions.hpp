// accounts.sessions: who is signed in. The database stores the SHA-256 of a token, never the token, so
// neither a copy of the database nor its log signs anybody in. Starting and ending a session each write an
// audit row, in the caller's transaction.
#pragma once

#include "domain/sign_in/identity_provider.hpp"
#include "domain/sign_in/session.hpp"
#include "domain/site_namespace.hpp"
#include "storage/accounts/authenticated_user.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/visitor.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct new_session
{
    base::uuid session_id{};
    std::string token_hash; // 32 raw bytes
    base::uuid user_id{};
    sign_in_kind signed_in_by{};
    std::string user_agent;
    std::string address;
    // The token hash of this browser's previous session, of any user. That session ends, so a token never
    // outlives a sign-in.
    std::optional<std::string> replaces{};
    std::chrono::hours ttl = session_ttl;
    // The browser's settings, used until the person chooses. Empty: the browser reports none.
    std::string language{};
    std::string time_zone{};
    // The hash of the browser's cookie for a Stepik proof (storage/accounts/stepik_account_lookup).
    std::optional<std::string> stepik_proof{};
    // When the second factor was given in the session that this one continues.
    std::optional<base::time_point> second_factor_verified_at{};
    std::optional<std::string> issued_by{}; // the staff member who created the sign-in link
};
// A session that an author's code or link begins is delegated: it ends as soon as the account has a role or a course
// of somebody else's, unless its holder has proved to be the owner by then (ownership_verification.hpp).
void start_session(db::transaction& tx, const actor& by, const new_session& session);

// A session and its user.
struct active_session : authenticated_user
{
    base::uuid session_id{};
    sign_in_kind signed_in_by{};
    base::time_point created_at{};
    // When the second factor was given in this session.
    std::optional<base::time_point> second_factor_verified_at{};
    base::time_point last_seen_at{};
    base::time_point now{}; // the database's clock
};
// One statement. Nothing for a token that is unknown, ended or expired.
std::optional<active_session> find_session(db::transaction& tx, const std::string& token_hash);
// The same for many tokens, in one statement. The result has one element for each hash, in their order.
std::vector<std::optional<active_session>> find_sessions(
    db::transaction& tx, const std::vector<std::string>& token_hashes);
// The same for the sessions that created play links (storage/student/play_links), by the hashes of the links' secret
// IDs.
std::vector<std::optional<active_session>> find_sessions_of_play_links(
    db::transaction& tx, const std::vector<std::string>& link_hashes);

// Extends the session. Of several concurrent calls only one writes.
void touch_session(db::transaction& tx, const base::uuid& session_id);
// Stores the browser's time zone unless the user has one. Empty: the browser reports none.
void set_time_zone_if_missing(
    db::transaction& tx, const base::uuid& session_id, const std::string& time_zone);

// One line of the list of one's own sessions.
struct listed_session
{
    base::uuid session_id{};
    sign_in_kind signed_in_by{};
    base::time_point created_at{};
    base::time_point last_seen_at{};
    base::time_point expires_at{};
    std::string user_agent;
    std::string address;
};
// The most recently used first.
std::vector<listed_session> list_sessions(db::transaction& tx, const base::uuid& user_id);
// The newest first; `before` is the last session of the previous page.
std::vector<listed_session> list_sessions(
    db::transaction& tx, const base::uuid& user_id, const std::optional<base::uuid>& before, int limit);

// False when the user has no such session: it is over already, or somebody else's.
bool end_session(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const base::uuid& session_id);
// Ends the links that the person has made in any daemon; see "Secret links" in docs/reference/security.md.
void revoke_secret_links(db::transaction& tx, const base::uuid& user_id);
// Also revokes the secret links, and those that would still sign in or link a Telegram account.
int end_all_sessions(db::transaction& tx, const actor& by, const base::uuid& user_id);

// For an external account that was unlinked: ends the sessions begun with it, except `kept_session_id`, and returns how
// many. For Telegram this includes Mini App sessions and the bot's links, both used (their sessions) and
// unused. Writes no audit row: the caller's row covers it.
int end_sessions_by_provider(db::transaction& tx, const base::uuid& user_id, identity_provider provider,
    const std::optional<base::uuid>& kept_session_id = {});

// Deletes up to `limit` sessions that have expired; returns how many.
int purge_sessions(db::transaction& tx, int limit);
// Likewise the sessions of a person beyond the 200 that were used last.
int purge_surplus_sessions(db::transaction& tx, int limit);

} // namespace coursegate::web_gateway
