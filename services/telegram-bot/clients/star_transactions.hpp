// Reads a bot's list of transactions in Stars, in which both payments and gifts are looked up.
#pragma once

#include "clients/telegram_client.hpp"

#include <boost/system/result.hpp>
#include <nlohmann/json.hpp>

#include <chrono>
#include <string>
#include <utility>

namespace coursegate::telegram_bot {

// Why a read failed, and how long the bot should wait before the next one.
struct fetch_error
{
    std::string reason;
    std::chrono::seconds pause{5};
    bool is_refused = false; // Telegram says that the request itself is wrong
};
template <class T>
using fetch_result = boost::system::result<T, fetch_error>;

inline constexpr int transactions_per_page = 100;
inline constexpr std::chrono::seconds pause_after_failure{5}, pause_after_refused_token{60};

// Calls a method that changes nothing. `read` gets the response's result, and may throw.
template <class T>
async::task<fetch_result<T>> fetch_from_telegram(telegram_client& telegram, std::string bot,
    std::string method, std::string parameters, T (*read)(const nlohmann::json&))
{
    const auto api_result = co_await telegram.call(bot, method, parameters);
    fetch_error failure{"", pause_after_failure};
    if (!api_result)
        failure.reason = api_result.error().detail;
    else if (!api_result->ok) {
        failure.reason = api_result->description;
        failure.pause = api_result->is_token_rejected() ? pause_after_refused_token
                        : api_result->status == 429     ? api_result->retry_after
                                                        : pause_after_failure;
        failure.is_refused = api_result->status == 400 || api_result->status == 403;
    }
    else {
        try {
            co_return fetch_result<T>(
                boost::system::in_place_value, read(nlohmann::json::parse(api_result->body).at("result")));
        }
        catch (const std::exception& error) {
            failure.reason = method + ": " + error.what();
        }
    }
    co_return fetch_result<T>(boost::system::in_place_error, std::move(failure));
}

// Throws if the member is missing or is not an array.
const nlohmann::json& require_array(const nlohmann::json& object, const char* name);

// One page of the list, the oldest first: an array. `offset` is the number of transactions to skip.
async::task<fetch_result<nlohmann::json>> fetch_star_transactions(
    telegram_client& telegram, std::string bot, int offset);

} // namespace coursegate::telegram_bot
