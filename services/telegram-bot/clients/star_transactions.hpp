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
struct failed_read
{
    std::string why;
    std::chrono::seconds pause{5};
    bool is_refused = false; // Telegram says that the request itself is wrong
};
template <class T>
using star_reading = boost::system::result<T, failed_read>;

inline constexpr int transactions_in_a_page = 100;
inline constexpr std::chrono::seconds pause_after_failure{5}, pause_after_refused_token{60};

// Calls a method that changes nothing. `read` gets the answer's result, and may throw.
template <class T>
async::task<star_reading<T>> read_from_telegram(telegram_client& telegram, std::string bot,
    std::string method, std::string parameters, T (*read)(const nlohmann::json&))
{
    const auto heard = co_await telegram.call(bot, method, parameters);
    failed_read failure{"", pause_after_failure};
    if (!heard)
        failure.why = heard.error().detail;
    else if (!heard->ok) {
        failure.why = heard->description;
        failure.pause = heard->is_token_refused() ? pause_after_refused_token
                        : heard->status == 429    ? heard->retry_after
                                                  : pause_after_failure;
        failure.is_refused = heard->status == 400 || heard->status == 403;
    }
    else {
        try {
            co_return star_reading<T>(
                boost::system::in_place_value, read(nlohmann::json::parse(heard->body).at("result")));
        }
        catch (const std::exception& e) {
            failure.why = method + ": " + e.what();
        }
    }
    co_return star_reading<T>(boost::system::in_place_error, std::move(failure));
}

// Throws if the member is missing or is not an array.
const nlohmann::json& array_in(const nlohmann::json& object, const char* name);

// One page of the list, the oldest first: an array. `offset` is the number of transactions to skip.
async::task<star_reading<nlohmann::json>> star_transactions(
    telegram_client& telegram, std::string bot, int offset);

} // namespace coursegate::telegram_bot
