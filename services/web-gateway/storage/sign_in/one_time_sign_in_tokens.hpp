// accounts.sign_in_attempts, accounts.sign_in_links and accounts.telegram_consents: single-use proofs. The database
// stores only hashes. A proof is consumed regardless of who presents it, in the caller's transaction.
#pragma once

#include "domain/sign_in/identity_provider.hpp"
#include "domain/site_namespace.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/visitor.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

inline constexpr std::chrono::minutes attempt_ttl{10};
inline constexpr std::chrono::minutes link_ttl{10};
inline constexpr std::chrono::minutes mailed_link_ttl{60};
inline constexpr std::chrono::minutes staff_link_ttl{24 * 60};

struct sign_in_attempt
{
    std::string cookie_hash; // 32 raw bytes
    identity_provider provider = identity_provider::google;
    std::optional<base::uuid> session_id{}; // set if a signed-in person wants to link
    bool replaces = false; // replace the linked account; without a session: begin a new account
    std::string next;
    bool is_late = false; // set by consume_sign_in_attempt: the attempt has expired
};
// False if the session has ended meanwhile; then nothing is stored.
bool save_sign_in_attempt(db::transaction& tx, const sign_in_attempt& attempt);

// Consumes the attempt. Nothing if it is unknown, already taken, or for another provider.
std::optional<sign_in_attempt> consume_sign_in_attempt(
    db::transaction& tx, const std::string& cookie_hash, identity_provider provider);

struct sign_in_link
{
    std::string token_hash; // 32 raw bytes
    base::uuid user_id{};
    sign_in_kind signed_in_by = sign_in_kind::staff_link; // or bot_link, mail_link, telegram
    std::chrono::minutes ttl = link_ttl;
    std::optional<std::string> issued_by{}; // set by consume_sign_in_link: who made a "staff_link"
};
// Also writes the audit row. Returns the link's expiry; nothing if the user was deleted.
std::optional<base::time_point> save_sign_in_link(
    db::transaction& tx, const actor& by, const sign_in_link& link);

// Publishes that staff made a link, so that the bot notifies the person.
void publish_sign_in_link_issued(db::transaction& tx, const actor& by, const base::uuid& user_id);

// Stores a link to be emailed, valid for an hour. Runs the same statements whether or not the person exists.
void save_emailed_link(db::transaction& tx, const base::uuid& user_id, const std::string& token_hash);

// Does not consume the link, because email clients and messengers open links by themselves.
bool is_sign_in_link_valid(db::transaction& tx, const std::string& token_hash);
std::optional<sign_in_link> consume_sign_in_link(db::transaction& tx, const std::string& token_hash);

// Consumes a consent that Telegram signed (domain/sign_in/telegram_widget). False if it was used before.
// `proof_hash`: 32 raw bytes.
bool consume_telegram_consent(db::transaction& tx, const std::string& proof_hash);

// Each deletes up to `limit` rows that no longer count, and returns how many.
int purge_sign_in_attempts(db::transaction& tx, int limit);
int purge_sign_in_links(db::transaction& tx, int limit);
int purge_telegram_consents(db::transaction& tx, int limit);

} // namespace coursegate::web_gateway
