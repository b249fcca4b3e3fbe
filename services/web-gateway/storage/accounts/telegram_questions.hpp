// accounts.telegram_questions: before the bot links a Telegram account by a phone number or a link, it says
// whose account that is and who made it, and asks. Somebody else has written the number or sent the link,
// and may want the person inside an account of their own. A yes counts only for the accounts that were named.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

inline constexpr std::chrono::minutes telegram_question_lasts{30};

struct telegram_question
{
    std::optional<std::string> token_hash{}; // of the link that was opened; nothing: a phone was shared
    std::vector<base::uuid> user_ids{};
};
// Replaces the earlier question of this Telegram account. Returns the id that the answer has to bring.
base::uuid remember_telegram_question(
    db::transaction& tx, std::int64_t telegram_id, const telegram_question& q);
// Consumes the question. Nothing if it is another account's, was replaced or is too old.
std::optional<telegram_question> take_telegram_question(
    db::transaction& tx, std::int64_t telegram_id, const base::uuid& question_id);

struct offered_account
{
    std::string name;    // may be empty
    std::string email;   // empty: the account has none
    std::string made_by; // "Clara Bell, clara@example.net"; empty: the school's operator, or the owner
    bool is_self_made = false;
};
// In the order of `user_ids`.
std::vector<offered_account> offered_accounts(db::transaction& tx, const std::vector<base::uuid>& user_ids);

int purge_telegram_questions(db::transaction& tx, int most);

} // namespace coursegate::web_gateway
