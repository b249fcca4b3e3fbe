// Linking a Telegram account to a user through the bot: one side is verified first, and stored here until the other
// side is verified. storage/accounts/identities then links them.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

struct telegram_account
{
    std::int64_t id = 0;
    std::string username{};                // without @; may be empty
    std::optional<std::string> language{}; // in which the bot speaks to them
};

// Does nothing if somebody has chosen the account's language.
void adopt_chat_language(db::transaction& tx, const base::uuid& user_id, const telegram_account& telegram);

// ---- A link of the site, which is opened in Telegram ----

struct telegram_invitation
{
    base::uuid user_id{};
    std::string token_hash;
    std::chrono::minutes ttl{};
    bool first_sign_in_only = false; // invalid once the person has signed in otherwise
    // The staff member who created the link, or issued the session that did. Nullopt: the owner created it.
    std::optional<std::string> issued_by{};
};
// Replaces the person's earlier invitations.
void invite_to_telegram(db::transaction& tx, const actor& by, const telegram_invitation& invitation);

struct opened_invitation
{
    base::uuid user_id{};
    std::optional<std::string> issued_by{};
    // Set for a return link (handlers/sign_in/connect_telegram.hpp).
    std::optional<std::int64_t> telegram_id{};
    std::optional<base::uuid> session_id{};
    bool allows_merge = false;
    std::optional<std::int64_t> lesson_id{};
};
// Both return nullopt for an invalid invitation. Consuming one also deletes the user's other invitations.
std::optional<opened_invitation> find_telegram_invitation(db::transaction& tx, const std::string& token_hash);
std::optional<opened_invitation> consume_telegram_invitation(
    db::transaction& tx, const std::string& token_hash);

// Replaces the session's previous return link.
void save_return_link(db::transaction& tx, const std::string& token_hash, const opened_invitation& link,
    base::time_point expires_at);
// Whether a browser has signed in for this Telegram account, and still shows a valid link back to the bot.
bool has_return_link(db::transaction& tx, std::int64_t telegram_id);

// ---- A code that is emailed, and typed in Telegram ----

inline constexpr std::chrono::minutes telegram_code_ttl{10};
inline constexpr int max_telegram_code_attempts = 5;

// Replaces the previous code. `user_id` is empty if no user has the email.
base::time_point save_telegram_code(db::transaction& tx, std::int64_t telegram_id,
    const std::optional<base::uuid>& user_id, const std::string& email, const std::string& code_hmac);

struct telegram_code_result
{
    bool is_pending = false;            // a code is pending, and an attempt was left
    std::optional<std::string> email{}; // set if the code was right; the code is then deleted
};
// Each attempt counts, so the caller must commit whatever the result.
telegram_code_result verify_telegram_code(
    db::transaction& tx, std::int64_t telegram_id, const std::string& code_hmac);

// ---- A phone number, which Telegram vouches for (unclaimed_accounts.hpp has its accounts) ----

bool any_user_has_phone(db::transaction& tx);

// ----

void delete_telegram_codes(db::transaction& tx, const base::uuid& user_id); // the emailed codes
void delete_telegram_links(db::transaction& tx, const base::uuid& user_id); // the codes and the invitations
int purge_telegram_links(db::transaction& tx, int limit);
int purge_telegram_codes(db::transaction& tx, int limit);

} // namespace coursegate::web_gateway
