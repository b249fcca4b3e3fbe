#include "clients/telegram_client.hpp"

#include <simdjson.h>

#include <algorithm>
#include <charconv>

namespace coursegate::telegram_bot {
namespace {

namespace dom = simdjson::dom;

bool read(telegram_answer& out)
{
    static thread_local dom::parser parser;
    dom::element document;
    if (parser.parse(out.body).get(document) != simdjson::SUCCESS ||
        document["ok"].get(out.ok) != simdjson::SUCCESS)
        return false;
    std::string_view description;
    if (document["description"].get(description) == simdjson::SUCCESS)
        out.description = description;
    std::int64_t number = 0;
    if (document["parameters"]["retry_after"].get(number) == simdjson::SUCCESS)
        out.retry_after = std::chrono::seconds(std::clamp<std::int64_t>(number, 0, 86'400));
    if (document["parameters"]["migrate_to_chat_id"].get(number) == simdjson::SUCCESS)
        out.migrate_to = number;
    if (document["result"]["message_id"].get(number) == simdjson::SUCCESS)
        out.message_id = number;
    return true;
}

} // namespace

async::task<base::result<telegram_answer>> telegram_client::call(
    std::string bot, std::string method, std::string body, std::chrono::milliseconds deadline)
{
    http::client_request request;
    request.method = "POST";
    request.url = url_ + "/bot" + tokens_.at(bot).expose() + "/" + method;
    request.headers.set("Content-Type", "application/json");
    request.body = std::move(body);
    request.deadline = deadline;
    auto heard = co_await web_.send(std::move(request));
    if (!heard)
        co_return heard.error();
    telegram_answer out;
    out.status = heard->status;
    out.body = std::move(heard->body);
    if (!read(out))
        co_return base::fail(
            http::errc::unknown_outcome, "HTTP " + std::to_string(out.status) + " that is not Telegram's");
    if (out.status == 429 && out.retry_after.count() == 0)
        out.retry_after = std::chrono::seconds(1);
    co_return out;
}

std::int64_t telegram_client::id_of(const std::string& bot) const
{
    const auto& token = tokens_.at(bot).expose();
    std::int64_t out = 0;
    std::from_chars(token.data(), token.data() + token.size(), out);
    return out;
}

async::task<base::result<std::string>> telegram_client::download(
    std::string bot, std::string path, std::size_t most)
{
    http::client_request request;
    request.url = url_ + "/file/bot" + tokens_.at(bot).expose() + "/" + path;
    request.max_response_bytes = most;
    request.accept_gzip = false;
    auto heard = co_await web_.send(std::move(request));
    if (!heard)
        co_return heard.error();
    if (heard->status != 200)
        co_return base::fail(http::errc::bad_answer, "HTTP " + std::to_string(heard->status));
    co_return std::move(heard->body);
}

} // namespace coursegate::telegram_bot
