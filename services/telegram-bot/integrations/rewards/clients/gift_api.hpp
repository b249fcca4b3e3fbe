// The Bot API's calls about gifts and a bot's balance. A response that lacks what Telegram promises is a failure,
// never a zero or an empty list.
#pragma once

#include "clients/star_transactions.hpp"
#include "integrations/rewards/domain/gift.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

inline constexpr std::chrono::seconds gift_deadline{10}; // of sendGift

// nullopt: the transaction paid for no gift.
std::optional<paid_gift> parse_paid_gift(const nlohmann::json& transaction);

async::task<fetch_result<std::vector<listed_gift>>> fetch_available_gifts(
    telegram_client& telegram, std::string bot);
async::task<fetch_result<std::int64_t>> fetch_star_balance(telegram_client& telegram, std::string bot);
// The ID by which transactions name the channel "@name" or "-100…". Any other kind of chat is rejected.
async::task<fetch_result<std::int64_t>> resolve_channel_id(
    telegram_client& telegram, std::string bot, std::string channel);
// The path of a file for telegram_client::download_file(), unchecked.
async::task<fetch_result<std::string>> fetch_file_path(
    telegram_client& telegram, std::string bot, std::string file_id);

// Spends Stars. Telegram has no idempotency key for this call, so a retry pays again. A negative `chat_id` is a
// channel.
async::task<gift_outcome> send_gift(
    telegram_client& telegram, std::string bot, std::int64_t chat_id, std::string gift_id, std::string text);
gift_outcome parse_gift_outcome(const base::result<telegram_response>& api_result);

} // namespace coursegate::telegram_bot
