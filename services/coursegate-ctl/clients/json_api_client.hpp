// The gateway's and the sandbox's JSON APIs, called one request at a time from the command line.
#pragma once

#include "coursegate/base/secret.hpp"
#include "coursegate/http/outbound_proxy.hpp"

#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>

namespace coursegate::ctl {

// The server returned 4xx or 5xx, or could not be reached; what() is the message to print.
class call_failed : public std::runtime_error
{
public:
    call_failed(const std::string& sentence, int status_) : std::runtime_error(sentence), status(status_) {}
    int status; // 0: not reached
};

class json_api
{
public:
    // `actor`: the user id to act for, for calls that need a person.
    json_api(std::string base_url, base::secret token, std::string actor = {},
        std::chrono::seconds timeout = std::chrono::seconds(30),
        http::destination destination = http::destination::internal);
    ~json_api();

    // Telegram's Bot API, through its proxy if there is one. `url` is TELEGRAM_API_URL, and may be empty.
    static json_api telegram(const std::string& url);

    // Throws call_failed. A null `body` sends none.
    nlohmann::json call(
        const std::string& method, const std::string& path, const nlohmann::json* body = nullptr);
    nlohmann::json get(const std::string& path);
    std::string get_text(const std::string& path); // the body, unparsed
    nlohmann::json post(const std::string& path, const nlohmann::json& body);
    nlohmann::json put(const std::string& path, const nlohmann::json& body);

    // Reads a server-sent event stream until `on_data` returns false or `max_wait` has passed. It resumes a broken
    // connection with Last-Event-ID. `on_data` gets the event's type and data.
    void follow_stream(const std::string& path, std::chrono::milliseconds max_wait,
        const std::function<bool(const std::string& type, const nlohmann::json& data)>& on_data);

private:
    struct impl;
    std::unique_ptr<impl> impl_;
};

} // namespace coursegate::ctl
