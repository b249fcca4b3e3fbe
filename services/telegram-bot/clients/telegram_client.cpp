#include "clients/telegram_client.hpp"

#include "coursegate/base/encoding.hpp"

#include <simdjson.h>

#include <algorithm>
#include <charconv>

namespace coursegate::telegram_bot {
namespace {

namespace dom = simdjson::dom;

bool parse_response_body(telegram_response& out)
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

async::task<base::result<telegram_response>> telegram_client::call(
    std::string bot, std::string method, std::string body, std::chrono::milliseconds deadline)
{
    return post(std::move(bot), std::move(method), "application/json", std::move(body), deadline);
}

async::task<base::result<telegram_response>> telegram_client::send_photo(const std::string& bot,
    std::int64_t chat_id, const std::string& png, const std::map<std::string, std::string>& parameters,
    std::chrono::milliseconds deadline)
{
    const auto boundary = base::to_hex(base::random_bytes(16)); // so that no caption can contain it
    const auto part = [&](const std::string& name, const std::string& value,
                          const std::string& extra_headers = "") {
        return "--" + boundary + "\r\nContent-Disposition: form-data; name=\"" + name + "\"" + extra_headers +
               "\r\n\r\n" + value + "\r\n";
    };
    auto body = part("chat_id", std::to_string(chat_id));
    for (const auto& [name, value] : parameters)
        body += part(name, value);
    body += part("photo", png, "; filename=\"picture.png\"\r\nContent-Type: image/png") + "--" + boundary +
            "--\r\n";
    return post(bot, "sendPhoto", "multipart/form-data; boundary=" + boundary, std::move(body), deadline);
}

async::task<base::result<telegram_response>> telegram_client::post(std::string bot, std::string method,
    std::string type, std::string body, std::chrono::milliseconds deadline)
{
    http::client_request request;
    request.destination = http::destination::telegram;
    request.method = "POST";
    request.url = url_ + "/bot" + tokens_.at(bot).expose() + "/" + method;
    request.headers.set("Content-Type", std::move(type));
    request.body = std::move(body);
    request.deadline = deadline;
    auto api_result = co_await web_.send(std::move(request));
    if (!api_result)
        co_return api_result.error();
    telegram_response out;
    out.status = api_result->status;
    out.body = std::move(api_result->body);
    if (!parse_response_body(out))
        co_return base::fail(http::errc::unknown_outcome,
            "HTTP " + std::to_string(out.status) + " without a valid Bot API response");
    if (out.status == 429 && out.retry_after.count() == 0)
        out.retry_after = std::chrono::seconds(1);
    co_return out;
}

std::int64_t telegram_client::bot_id(const std::string& bot) const
{
    const auto& token = tokens_.at(bot).expose();
    std::int64_t out = 0;
    std::from_chars(token.data(), token.data() + token.size(), out);
    return out;
}

async::task<base::result<std::string>> telegram_client::download_file(
    std::string bot, std::string path, std::size_t limit)
{
    http::client_request request;
    request.destination = http::destination::telegram;
    request.url = url_ + "/file/bot" + tokens_.at(bot).expose() + "/" + path;
    request.max_response_bytes = limit;
    request.accept_gzip = false;
    auto api_result = co_await web_.send(std::move(request));
    if (!api_result)
        co_return api_result.error();
    if (api_result->status != 200)
        co_return base::fail(http::errc::bad_response, "HTTP " + std::to_string(api_result->status));
    co_return std::move(api_result->body);
}

} // namespace coursegate::telegram_bot
