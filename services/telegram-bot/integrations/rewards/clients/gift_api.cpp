#include "integrations/rewards/clients/gift_api.hpp"

#include "coursegate/events/enums.hpp"

#include <algorithm>
#include <array>
#include <stdexcept>
#include <string_view>
#include <utility>

namespace coursegate::telegram_bot {
namespace {

using events::gift_reason;
using nlohmann::json;

struct gift_rejection
{
    std::string_view pattern; // a part of Telegram's description
    gift_reason reason;
};
constexpr std::array gift_rejections{
    gift_rejection{"BALANCE_TOO_LOW", gift_reason::not_enough_stars},
    gift_rejection{"STARGIFT_USAGE_LIMITED", gift_reason::sold_out},
    gift_rejection{"STARGIFT_USER_USAGE_LIMITED", gift_reason::bot_limit_reached},
    gift_rejection{"STARGIFT_INVALID", gift_reason::gone},
    gift_rejection{"STARGIFT_NOT_FOUND", gift_reason::gone},
    gift_rejection{"USER_DISALLOWED_STARGIFTS", gift_reason::receiver_declines},
    gift_rejection{"USER_GIFT_UNAVAILABLE", gift_reason::not_in_their_country},
    gift_rejection{"user not found", gift_reason::no_chat_with_bot},
    gift_rejection{"Have no access to the gift receiver", gift_reason::no_chat_with_bot},
    gift_rejection{"PEER_ID_INVALID", gift_reason::no_chat_with_bot},
    gift_rejection{"USER_ID_INVALID", gift_reason::no_chat_with_bot},
    gift_rejection{"chat not found", gift_reason::not_in_channel},
    gift_rejection{"bot is not a member of the channel chat", gift_reason::not_in_channel},
    gift_rejection{"STARS_FORM_AMOUNT_MISMATCH", gift_reason::price_changed},
    gift_rejection{"STARGIFT_MESSAGE_INVALID", gift_reason::text_refused},
    gift_rejection{"MESSAGE_TOO_LONG", gift_reason::text_refused},
    gift_rejection{"FORM_SUBMIT_DUPLICATE", gift_reason::unknown},
    gift_rejection{"FORM_EXPIRED", gift_reason::unknown},
};

listed_gift parse_listed_gift(const json& entry)
{
    const auto sticker = entry.value("sticker", json::object());
    listed_gift out{entry.at("id").get<std::string>(), entry.at("star_count").get<std::int64_t>(),
        sticker.value("emoji", "")};
    if (out.id.empty() || out.id.size() > 20 ||
        out.id.find_first_not_of("-0123456789") != std::string::npos || out.stars < 1)
        throw std::invalid_argument("gift has no ID or price");
    if (entry.contains("total_count")) {
        out.total = entry.at("total_count").get<std::int64_t>();
        out.remaining = entry.value("remaining_count", std::int64_t{0});
    }
    out.thumbnail_file = sticker.value("thumbnail", json::object()).value("file_id", "");
    if (sticker.value("is_animated", false))
        out.animation_file = sticker.value("file_id", "");
    return out;
}

} // namespace

std::optional<paid_gift> parse_paid_gift(const json& transaction)
{
    const auto receiver = transaction.value("receiver", json::object());
    const auto* const partner = receiver.contains("chat") ? "chat" : "user";
    if (!receiver.contains("gift") || !receiver.contains(partner))
        return std::nullopt;
    return paid_gift{transaction.at("id").get<std::string>(),
        receiver.at(partner).at("id").get<std::int64_t>(), receiver.at("gift").at("id").get<std::string>(),
        transaction.at("amount").get<std::int64_t>()};
}

async::task<fetch_result<std::vector<listed_gift>>> fetch_available_gifts(
    telegram_client& telegram, std::string bot)
{
    return fetch_from_telegram<std::vector<listed_gift>>(
        telegram, std::move(bot), "getAvailableGifts", "{}", [](const json& result) {
            std::vector<listed_gift> out;
            for (const auto& g : require_array(result, "gifts"))
                out.push_back(parse_listed_gift(g));
            return out;
        });
}

async::task<fetch_result<std::int64_t>> fetch_star_balance(telegram_client& telegram, std::string bot)
{
    return fetch_from_telegram<std::int64_t>(telegram, std::move(bot), "getMyStarBalance", "{}",
        [](const json& result) { return result.at("amount").get<std::int64_t>(); });
}

async::task<fetch_result<std::int64_t>> resolve_channel_id(
    telegram_client& telegram, std::string bot, std::string channel)
{
    const auto parameters = json{{"chat_id", channel}}.dump();
    const auto parse = +[](const json& chat) {
        return chat.at("type") == "channel" ? chat.at("id").get<std::int64_t>() : std::int64_t{0};
    };
    const auto chat_id =
        co_await fetch_from_telegram<std::int64_t>(telegram, bot, "getChat", parameters, parse);
    if (chat_id && *chat_id >= 0)
        co_return fetch_error{"chat is not a channel", pause_after_failure, /*is_refused=*/true};
    co_return chat_id;
}

async::task<fetch_result<std::string>> fetch_file_path(
    telegram_client& telegram, std::string bot, std::string file_id)
{
    return fetch_from_telegram<std::string>(telegram, std::move(bot), "getFile",
        json{{"file_id", file_id}}.dump(),
        [](const json& result) { return result.at("file_path").get<std::string>(); });
}

async::task<gift_outcome> send_gift(
    telegram_client& telegram, std::string bot, std::int64_t chat_id, std::string gift_id, std::string text)
{
    json parameters{{chat_id < 0 ? "chat_id" : "user_id", chat_id}, {"gift_id", gift_id}};
    if (!text.empty())
        parameters["text"] = text;
    const auto api_result = co_await telegram.call(bot, "sendGift", parameters.dump(), gift_deadline);
    co_return parse_gift_outcome(api_result);
}

gift_outcome parse_gift_outcome(const base::result<telegram_response>& api_result)
{
    using kind = gift_outcome::kind;
    if (!api_result && http::is_definitely_unsent(api_result.error()))
        return {kind::later, std::nullopt, api_result.error().detail, pause_after_failure};
    if (!api_result)
        return {kind::unknown, gift_reason::unknown, api_result.error().detail};
    const auto& text = api_result->description;
    if (api_result->ok && api_result->status == 200)
        return {kind::done};
    if (api_result->ok || api_result->status < 400 || api_result->status >= 500 || text.empty())
        return {
            kind::unknown, gift_reason::unknown, "HTTP " + std::to_string(api_result->status) + " " + text};
    if (api_result->status == 429)
        return {kind::later, std::nullopt, text, api_result->retry_after};
    if (api_result->is_token_rejected())
        return {kind::later, std::nullopt, text, pause_after_refused_token};
    const auto* const known_rejection = std::ranges::find_if(
        gift_rejections, [&](const gift_rejection& r) { return text.contains(r.pattern); });
    const auto reason =
        known_rejection == gift_rejections.end() ? gift_reason::refused_by_telegram : known_rejection->reason;
    return {reason == gift_reason::unknown ? kind::unknown : kind::refused, reason, text};
}

} // namespace coursegate::telegram_bot
