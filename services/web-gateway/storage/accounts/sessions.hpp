// accounts.sessions: who is signed in. The database knows the SHA-256 of a token and never the token, so
// neither a copy of it nor its log signs anybody in. Every start and end is one change with its audit row, in
// the caller's transaction.
#pragma once

#include "domain/names.hpp"
#include "domain/sign_in/identity_provider.hpp"
#include "domain/sign_in/session.hpp"
#include "storage/accounts/known_person.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct new_session
{
    base::uuid session_id{};
    std::string token_hash; // 32 raw bytes
    base::uuid user_id{};
    std::string signed_in_by; // "code"
    std::string user_agent;
    std::string address;
    // The session this browser had before, whoever's: it ends, so that a token never outlives a sign-in.
    std::optional<std::string> replaces{};
    std::chrono::hours lasts = session_lasts;
    // What the browser says: it counts until the person has chosen. Empty: it says nothing.
    std::string language{};
    std::string time_zone{};
    // The hash of its cookie for what Stepik has said (storage/accounts/stepik_arrivals).
    std::optional<std::string> stepik_proof{};
    // In the session that this one goes on from.
    std::optional<base::time_point> factor_at{};
};
void start_session(db::transaction& tx, const actor& by, const new_session& s);

// Whoever a token belongs to.
struct live_session : known_person
{
    base::uuid session_id{};
    std::string signed_in_by;
    base::time_point created_at{};
    std::optional<base::time_point> factor_at{}; // the second factor was shown in it
    base::time_point last_seen_at{};
    base::time_point now{}; // the database's
};
// One statement. Nothing for a token that is unknown, ended or expired.
std::optional<live_session> find_session(db::transaction& tx, const std::string& token_hash);
std::map<std::string, live_session> find_sessions(
    db::transaction& tx, const std::vector<std::string>& token_hashes);
// The Mini App's session that asked for a video (storage/student/play_links), by the hash of what stands in the link.
std::optional<live_session> find_app_session_of_link(db::transaction& tx, const std::string& link_hash);

// Puts the expiry off. Of several at the same moment one writes.
void note_seen(db::transaction& tx, const base::uuid& session_id);
// The browser's; empty: it says none.
void take_time_zone(db::transaction& tx, const base::uuid& session_id, const std::string& time_zone);

// One line of the list of one's own sessions.
struct listed_session
{
    base::uuid session_id{};
    std::string signed_in_by;
    base::time_point created_at{};
    base::time_point last_seen_at{};
    base::time_point expires_at{};
    std::string user_agent;
    std::string address;
};
// The last seen first.
std::vector<listed_session> sessions_of(db::transaction& tx, const base::uuid& user_id);
// The last begun first; `before` is the last of the page before.
std::vector<listed_session> sessions_of(
    db::transaction& tx, const base::uuid& user_id, const std::optional<base::uuid>& before, int limit);

// False when the user has no such session: it is over already, or somebody else's.
bool end_session(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const base::uuid& session_id);
// With them go the links that would still sign in or link a Telegram account.
int end_all_sessions(db::transaction& tx, const actor& by, const base::uuid& user_id);

// When an account elsewhere is no more the user's: ends what began by it, but for the session `keeps`;
// returns how many. With Telegram go the Mini App's sessions and those of the bot's links, used or not. No
// audit row: the caller's tells.
int end_sessions_by_way(db::transaction& tx, const base::uuid& user_id, identity_provider w,
    const std::optional<base::uuid>& keeps = {});

// Forgets up to `most` sessions that have expired; returns how many.
int purge_sessions(db::transaction& tx, int most);

} // namespace coursegate::web_gateway
