// Telegram's Bot API, on behalf of each of our bots.
#pragma once

#include "coursegate/async/task.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/http/client.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

namespace coursegate::telegram_bot {

struct telegram_response
{
    int status = 0;          // HTTP's, and Telegram's error_code
    bool ok = false;         // Telegram carried out the call
    std::string description; // the reason for a rejection
    std::chrono::seconds retry_after{0};
    std::int64_t migrate_to = 0; // the chat's new id
    std::int64_t message_id = 0; // set if the result is a message
    std::string body;            // the whole response

    // The token is wrong or revoked; the message is not at fault.
    bool is_token_rejected() const { return status == 401 || status == 404; }
};

// One per process. The tokens are part of the URLs, so logs and errors never show a URL.
class telegram_client
{
public:
    telegram_client(http::client& web, std::string url, std::map<std::string, base::secret> tokens)
        : web_(web), url_(std::move(url)), tokens_(std::move(tokens))
    {}

    // `body`: the method's parameters, a JSON object. A rejection from Telegram is returned as a response. Errors:
    // http::errc; any other response, such as a proxy's page, is http::errc::unknown_outcome, because only Telegram
    // can say that a call had no effect.
    async::task<base::result<telegram_response>> call(std::string bot, std::string method, std::string body,
        std::chrono::milliseconds deadline = std::chrono::seconds(10));

    // Sends a PNG. `parameters` are sendPhoto's other fields, such as the caption. Responses and errors as for call().
    async::task<base::result<telegram_response>> send_photo(const std::string& bot, std::int64_t chat_id,
        const std::string& png, const std::map<std::string, std::string>& parameters,
        std::chrono::milliseconds deadline);

    // The bytes of a file at `path`, as getFile names it; the caller has checked the path. Errors: http::errc,
    // too_large beyond `limit` bytes, bad_response for another status than 200.
    async::task<base::result<std::string>> download_file(
        std::string bot, std::string path, std::size_t limit);

    // The bot's Telegram id, which is the part of its token before the colon.
    std::int64_t bot_id(const std::string& bot) const;

private:
    async::task<base::result<telegram_response>> post(std::string bot, std::string method, std::string type,
        std::string body, std::chrono::milliseconds deadline);

    http::client& web_;
    std::string url_;
    std::map<std::string, base::secret> tokens_;
};

} // namespace coursegate::telegram_bot
