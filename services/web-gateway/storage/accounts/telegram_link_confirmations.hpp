// accounts.telegram_link_confirmations: before the bot links a Telegram account by a phone number or a link, it says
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

inline constexpr std::chrono::minutes link_confirmation_ttl{30};

struct link_confirmation
{
    std::optional<std::string> token_hash{}; // of the link that was opened; nullopt: a phone was shared
    std::vector<base::uuid> user_ids{};
};
// Replaces this Telegram account's previous confirmation request. Returns the ID that the reply must carry.
base::uuid save_link_confirmation(
    db::transaction& tx, std::int64_t telegram_id, const link_confirmation& confirmation);
// Consumes the confirmation request. Nothing if it is another account's, was replaced or is too old.
std::optional<link_confirmation> consume_link_confirmation(
    db::transaction& tx, std::int64_t telegram_id, const base::uuid& question_id);

struct link_candidate
{
    std::string name;    // may be empty
    std::string email;   // empty: the account has none
    std::string made_by; // "Clara Bell, clara@example.net"; empty: the school's operator, or the owner
    bool is_self_registered = false;
    bool has_stepik = false;              // verified: an author can enter any ID
    std::vector<std::string> purchases{}; // the titles of the courses in which the owner has paid
};
// In the order of `user_ids`.
std::vector<link_candidate> load_link_candidates(
    db::transaction& tx, const std::vector<base::uuid>& user_ids);

int purge_link_confirmations(db::transaction& tx, int limit);

} // namespace coursegate::web_gateway
