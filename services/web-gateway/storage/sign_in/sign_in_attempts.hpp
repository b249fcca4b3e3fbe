// accounts.sign_in_attempts, accounts.sign_in_links and accounts.telegram_consents: what is good for once.
// The database knows hashes only; whatever is taken is gone, by whomever, in the caller's transaction.
#pragma once

#include "domain/names.hpp"
#include "domain/sign_in/identity_provider.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

inline constexpr std::chrono::minutes attempt_lasts{10};
inline constexpr std::chrono::minutes link_lasts{10};
inline constexpr std::chrono::minutes mailed_link_lasts{60};
inline constexpr std::chrono::minutes staff_link_lasts{24 * 60};

struct sign_in_attempt
{
    std::string cookie_hash; // 32 raw bytes
    identity_provider provider = identity_provider::google;
    std::optional<base::uuid> session_id{}; // of somebody who wants to link
    bool replaces = false;                  // in the place of the account that is linked
    std::string next;
    bool is_late = false; // as it was taken: it counts no more
};
// False when the session has ended meanwhile: nothing is remembered.
bool remember_attempt(db::transaction& tx, const sign_in_attempt& a);

// Once; nothing when it is unknown, taken already or of another way.
std::optional<sign_in_attempt> take_attempt(
    db::transaction& tx, const std::string& cookie_hash, identity_provider w);

struct sign_in_link
{
    std::string token_hash; // 32 raw bytes
    base::uuid user_id{};
    std::string signed_in_by; // "bot_link", "telegram", "staff_link", "mail_link"
    std::chrono::minutes lasts = link_lasts;
};
// With its audit row. Returns when it expires; nothing when the user has left.
std::optional<base::time_point> remember_link(db::transaction& tx, const actor& by, const sign_in_link& l);

// Says to the other daemons that staff made one: the bot tells the person.
void tell_link_given(db::transaction& tx, const actor& by, const base::uuid& user_id);

// The same for an hour, to be mailed; the same statements whether there is such a person or not.
void remember_mailed_link(db::transaction& tx, const base::uuid& user_id, const std::string& token_hash);

// Looks, and takes nothing: mail programs and messengers open links by themselves.
bool is_link_good(db::transaction& tx, const std::string& token_hash);
std::optional<sign_in_link> take_link(db::transaction& tx, const std::string& token_hash);

// What Telegram has signed for one of its people (domain/sign_in/telegram_widget): false when it was taken before.
// `proof_hash`: 32 raw bytes.
bool take_consent(db::transaction& tx, const std::string& proof_hash);

// Forget up to `most` that no longer count; return how many.
int purge_sign_in_attempts(db::transaction& tx, int most);
int purge_sign_in_links(db::transaction& tx, int most);
int purge_consents(db::transaction& tx, int most);

} // namespace coursegate::web_gateway
