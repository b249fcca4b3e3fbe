// How a Telegram account and somebody here find each other by the bot: one side is proved, and remembered
// until the other is. What links them then is storage/accounts/identities.
#pragma once

#include "domain/names.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

struct telegram_account
{
    std::int64_t id = 0;
    std::string username{}; // without @; may be empty
};

// ---- A link of the site, which is opened in Telegram ----

struct telegram_invitation
{
    base::uuid user_id{};
    std::string token_hash;
    std::chrono::minutes lasts{};
    bool only_newcomer = false; // it ends when the person comes in without it
};
// In the place of the person's earlier ones.
void invite_to_telegram(db::transaction& tx, const actor& by, const telegram_invitation& i);
// Whose it was; once.
std::optional<base::uuid> take_telegram_invitation(db::transaction& tx, const std::string& token_hash);

// ---- A link of the bot, which is opened on the site ----

inline constexpr std::chrono::minutes telegram_page_lasts{30};

// A token that is there already lasts anew.
base::time_point remember_telegram_page(
    db::transaction& tx, const telegram_account& who, const std::string& token_hash);
std::optional<telegram_account> telegram_of_page(db::transaction& tx, const std::string& token_hash);

// ---- A code that is mailed, and typed in Telegram ----

inline constexpr std::chrono::minutes telegram_code_lasts{10};
inline constexpr int telegram_code_tries = 5;

// In the place of the one before. `user_id` is nothing where nobody has the e-mail.
base::time_point remember_telegram_code(db::transaction& tx, std::int64_t telegram_id,
    const std::optional<base::uuid>& user_id, const std::string& code_hmac);

struct tried_code
{
    bool is_open = false;                // there is a code to be typed, and a try was left
    std::optional<base::uuid> user_id{}; // it is the right one, and gone now
};
// Each try counts, so the transaction must be committed whatever comes of it.
tried_code try_telegram_code(db::transaction& tx, std::int64_t telegram_id, const std::string& code_hmac);

// ---- A phone number, which Telegram vouches for ----

std::optional<base::uuid> user_of_phone(db::transaction& tx, const std::string& phone);
bool has_phones(db::transaction& tx); // that anybody could be known by

// ----

void forget_telegram_codes(db::transaction& tx, const base::uuid& user_id); // that were mailed
void forget_telegram_links(db::transaction& tx, const base::uuid& user_id); // these, and the invitations
int purge_telegram_links(db::transaction& tx, int most);
int purge_telegram_codes(db::transaction& tx, int most);

} // namespace coursegate::web_gateway
